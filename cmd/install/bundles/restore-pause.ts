// Decides whether a bundle ends the pause of a restored cluster. restore.sh records the id of its restore on the
// machine. Only a reconciled bundle with that id resumes, and only once, so a value from an earlier restore never does.
import { readdir, rm } from 'node:fs/promises';
import { unless } from '../../../log/format/errors.ts';
import { readOrigin } from '../../../log/identity/backup-markers-file.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { connectTls } from '../../server/serve-tls.ts';
import { textIn } from '../../shared/authority.ts';
import { DATA, RESTORE_PAGE } from './bundle.ts';
import { type Installation, refusal } from './installation.ts';
import { bundledConfig, isBootstrapped, queryStatus, waitFor } from './node-checks.ts';

const PAUSE_FILE = '/etc/ledgerline/paused-restore';

/** Call it before the data directory is written. */
export async function recordPause(installation: Installation): Promise<void> {
  const { pause } = installation.manifest;
  if (pause !== undefined) await installation.write(PAUSE_FILE, pause, { mode: 0o600 });
}

export function forgetPause(installation: Installation): Promise<void> {
  return rm(installation.path(PAUSE_FILE), { force: true });
}

/** Throws if the bundle does not match the pause of its node. Returns the function that resumes, if that is due. */
export async function checkPause(installation: Installation): Promise<(() => Promise<void>) | undefined> {
  const { node, restoreFrom, pause, resumes } = installation.manifest;
  if (node === undefined) return undefined;
  const recorded = await textIn(installation.path(PAUSE_FILE));
  const isPaused = recorded !== '' && (await isRestoredPaused(installation));
  if (restoreFrom !== undefined) {
    // A cluster that was restored without a pause keeps running, but no new one may start so.
    if (isPaused ? pause !== undefined : isBootstrapped(installation)) return undefined;
    throw refusal(
      isPaused ? 'this bundle is older than the restore of its node' : 'the node was restored without a pause',
      `use the latest bundle. If the cluster has not started, restore all nodes again: ${RESTORE_PAGE}`,
    );
  }
  if (!isPaused) return () => forgetPause(installation);
  if (!isBootstrapped(installation))
    throw refusal('the restored cluster has not started, so it cannot be reconciled yet', 'first run restore.sh on all nodes');
  if (resumes === recorded) {
    const { tls } = connectTls(await bundledConfig(installation));
    const early = tls && (await installation.machine.earlyRefusal?.({ url: node.url, tls }));
    if (early !== undefined) throw refusal(early.message, `nothing was installed: ${early.hint}. Then run install.sh again`);
    return () => resume(installation);
  }
  const { isOk, status } = await queryStatus(installation);
  if (isOk && status?.partitions.every(({ paused }) => !paused)) return () => forgetPause(installation);
  throw refusal(
    'the cluster may still be paused, and this bundle does not have restore.reconciled: true for its restore',
    `nothing was installed. Reconcile the cluster, and then use the latest bundle, or run ledgerline resume: ${RESTORE_PAGE}`,
  );
}

async function resume(installation: Installation): Promise<void> {
  const hint = 'the cluster may still be paused. Start its other nodes, check its archive, and run install.sh again';
  const output = await waitFor(installation, ['resume'], hint, checkNotRefused);
  for (const warning of output.match(/WARNING: .*/g) ?? []) installation.machine.report(warning);
  await forgetPause(installation);
  installation.machine.report('the cluster is resumed');
}

/** A guard of `resume` that only an operator can satisfy has the code `NOT_READY`. */
function checkNotRefused(output: string): void {
  if (/\bNOT_READY\b/.test(output))
    throw refusal(output, "the cluster is still paused. Do that with the operator's certificate, and run install.sh again");
}

async function isRestoredPaused(installation: Installation): Promise<boolean> {
  const data = installation.path(DATA);
  const { restoredFrom } = await readOrigin(readOnlyDisk(), data, new Set(await unless('ENOENT', readdir(data))));
  return restoredFrom?.isPaused === true;
}
