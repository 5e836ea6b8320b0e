// The steps of the scripts of a bundle, which run as root on its machine.

import { existsSync } from 'node:fs';
import { chown, mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { RestoreRequest } from '../../restore/request.ts';
import type { Restored } from '../../restore/restore.ts';
import { usageError } from '../../shared/exit.ts';
import { outputPathOf } from '../../shared/output-paths.ts';
import { pathOf } from '../../shared/paths.ts';
import type { Report, WorkContext } from '../../shared/progress.ts';
import type { Problem } from '../../shared/status/node-problems.ts';
import { checkFilters } from '../installed-feed.ts';
import { DATA, NODE_UNIT, RESTORE_PAGE } from './bundle.ts';
import { type Installation, refusal } from './installation.ts';
import {
  bundledConfig,
  checkCanRestore,
  checkCanStart,
  isBootstrapped,
  nodeVariables,
  waitUntilCaughtUp,
  waitUntilStoppable,
} from './node-checks.ts';
import { checkPause, forgetPause, recordPause } from './restore-pause.ts';
import { checkRevocations } from './revocations.ts';
import { checkDatabases, installedFeeds, knownProblems, nodeProblems, readinessProblems, verify } from './service-checks.ts';

interface BundleRestore extends Pick<RestoreRequest['target'], 'to' | 'until'> {
  /** Default: `restore.from`. */
  readonly backup?: string | undefined;
  readonly discard?: readonly string[] | undefined;
}

export async function install(installation: Installation): Promise<void> {
  const { node, services, host } = installation.manifest;
  await installation.checkOwner();
  checkDatabases(installation);
  const recordRevocations = await checkRevocations(installation);
  if (node !== undefined) await checkCanStart(installation);
  const endPause = await checkPause(installation);
  const isServing = isBootstrapped(installation) && (await installation.isActive(NODE_UNIT));
  if (node === undefined && isServing)
    throw refusal('this bundle has no node, but one is running', 'remove it first with `ledgerline members remove`, which stops it');
  const others = services.map(({ unit }) => unit).filter((unit) => unit !== NODE_UNIT);
  const outdated = new Map<string, Problem[]>();
  for (const unit of others)
    if (!(await installation.isCurrent(unit))) outdated.set(unit, await knownProblems(installation, unit, { isServing }));
  await checkFilters(installedFeeds(installation, [...outdated.keys()]), installation.machine.filterRefusal);
  // A running node reads its key file on demand, so the file must not change unless the node can restart.
  if (isServing && (await installation.replacedKey()) !== undefined) await waitUntilStoppable(installation);
  await recordRevocations();
  // The files come before `can-stop`, because a cluster with expired certificates needs them to respond.
  await installation.writeFiles();
  if (node !== undefined) await updateNode(installation, { isServing });
  // A scoped webhook or publisher cannot start during the pause.
  await endPause?.();
  // All stop before any starts, because a feed can take over the port of another.
  for (const unit of outdated.keys()) await installation.execute(['systemctl', 'stop', unit]);
  for (const [unit, known] of outdated) await installation.restart(unit, known);
  const unverified = others.filter((unit) => installation.record?.unverified[unit] !== undefined);
  const checks = unverified.map((unit) => verify(installation, unit, () => readinessProblems(installation, unit)));
  await Promise.allSettled(checks);
  for (const [at, unit] of unverified.entries()) await checks[at]?.then(() => installation.markVerified(unit));
  installation.machine.report(`${host} is up to date`);
}

async function updateNode(installation: Installation, { isServing }: { isServing: boolean }): Promise<void> {
  // A node has no status before it has bootstrapped or joined.
  const hasStatus = isBootstrapped(installation);
  if (!(await installation.isCurrent(NODE_UNIT))) {
    if (isServing) await waitUntilStoppable(installation);
    await installation.restart(NODE_UNIT, hasStatus ? await knownProblems(installation, NODE_UNIT, { isServing }) : []);
  }
  if (installation.record?.unverified[NODE_UNIT] === undefined) return;
  if (isServing) await waitUntilCaughtUp(installation);
  await verify(installation, NODE_UNIT, async () => (hasStatus ? nodeProblems(installation, { isServing }) : []));
  await installation.markVerified(NODE_UNIT);
}

export async function salvageInto(
  installation: Installation,
  args: { readonly backup: string; readonly directories: readonly string[] },
  context: WorkContext,
): Promise<Report> {
  const from = sourceOf(installation);
  await installation.checkOwner();
  // The backup passes this path on to the restored nodes, which cannot read the bundle.
  const keyFiles = await installation.writeArchiveKeys();
  const node = { ...context, env: nodeVariables(installation), config: await bundledConfig(installation) };
  const { archiveOptionsFor, salvage } = await import('../../restore/backup/salvage.ts');
  const options = from.startsWith('/') ? {} : await archiveOptionsFor(from, keyFiles, node);
  // Without an archive, restore.from may name the backup that this command creates.
  const fromData = from === pathOf(args.backup) ? args.directories : [...args.directories, from];
  await createForOperator(outputPathOf(args.backup), context.env);
  return salvage({ directory: args.backup, sources: fromData, options }, node);
}

/** Restores the node. `install` then starts it. */
export async function restoreNode(installation: Installation, args: BundleRestore, context: WorkContext): Promise<Restored> {
  const from = sourceOf(installation);
  await installation.checkOwner();
  const { isDrill = false, pause, version } = installation.manifest;
  if (pause === undefined || (isDrill && version < 3))
    throw refusal('an earlier version wrote this bundle', 'nothing was changed. Run ledgerline deploy init again, and use the new bundles');
  if (isDrill && args.discard?.length) throw usageError('a drill discards nothing', 'omit --discard');
  await checkCanRestore(installation);
  const recordRevocations = await checkRevocations(installation);
  const { parseSource } = await import('../../restore/request.ts');
  const named = from.startsWith('/') ? undefined : parseSource(from);
  const archive = named?.kind === 'archive' ? named.url.url : undefined;
  const replace = isDrill ? undefined : { discard: args.discard ?? [], archive };
  const target = { to: args.to, until: args.until };
  const request = { source: parseSource(args.backup ?? from), options: {}, target, isDrill, replace };
  const [{ bundleHost }, { restore }] = await Promise.all([import('./bundle-host.ts'), import('../../restore/restore.ts')]);
  const host = await bundleHost(installation, { ...context, env: nodeVariables(installation) }, async () => {
    await recordRevocations();
    // The restored node records the path of the archive's key, so it must be the installed one.
    await installation.writeFiles();
    await mkdir(installation.path(DATA), { recursive: true, mode: 0o700 });
    await chown(installation.path(DATA), await installation.ensureUser('ledgerline'), -1);
    await recordPause(installation);
  });
  return restore(request, host);
}

/** Withdraws the restore. `install` then starts the old node. */
export async function abandonOnNode(
  installation: Installation,
  { force }: { readonly force: boolean },
  context: WorkContext,
): Promise<void> {
  const { node, restoreFrom, isDrill } = installation.manifest;
  if (isDrill) throw refusal('a drill has replaced no cluster', `remove it instead: ${RESTORE_PAGE}#drills`);
  if (node === undefined) throw refusal('this bundle has no node', 'run install.sh instead');
  if (restoreFrom !== undefined) throw refusal('this bundle still has the restore', 'follow docs/operating/restore.md#abandon-a-restore');
  await installation.checkOwner();
  if (await installation.isActive(NODE_UNIT)) throw refusal('the node is running', 'first run: systemctl stop ledgerline');
  const recordRevocations = await checkRevocations(installation);
  const [{ withRecord }, { abandon }] = await Promise.all([import('./bundle-host.ts'), import('../../restore/abandon.ts')]);
  const config = await bundledConfig(installation);
  await withRecord(installation, (store) =>
    abandon({ config, options: {}, force, store }, { ...context, env: nodeVariables(installation) }),
  );
  await recordRevocations();
  await forgetPause(installation);
  // This records that the machine belongs to the old cluster again.
  await installation.writeFiles();
}

/** The files of a backup belong to the owner of its directory, and the user of sudo must copy them. */
async function createForOperator(directory: string, { SUDO_UID }: NodeJS.ProcessEnv): Promise<void> {
  if (!SUDO_UID || existsSync(directory)) return;
  await mkdir(dirname(directory), { recursive: true });
  await mkdir(directory, { mode: 0o700 });
  await chown(directory, Number(SUDO_UID), -1);
}

function sourceOf({ manifest }: Installation): string {
  if (manifest.node === undefined) throw refusal('this bundle has no node', 'run install.sh instead');
  if (manifest.restoreFrom !== undefined) return manifest.restoreFrom;
  throw refusal('this bundle has no restore, or it is already reconciled', `follow ${RESTORE_PAGE}`);
}
