// The checks before a bundle starts, restores or stops a node. An empty ledger, or a restore that runs twice, would pay
// old idempotency keys again.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterStatus } from '@ledgerline/client';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { holdsHistory } from '../../../log/archive/archive.ts';
import { AccessDeniedError } from '../../../log/archive/stores/object-store.ts';
import { checkStoreWrites, openStore, parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { RESTORED_FROM_FILE } from '../../../log/identity/backup-markers-file.ts';
import { GENESIS_FILE } from '../../../log/identity/genesis-file.ts';
import { loadConfig, type ServerConfig } from '../../server/server-config.ts';
import { usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { DATA, NODE_CONFIG, NODE_UNIT, RESTORE_PAGE } from './bundle.ts';
import { type Installation, refusal } from './installation.ts';

/** Attempts are a second apart. This leaves time for the previous machine of a rolling restart to catch up. */
const ATTEMPTS_MAX = 30;
/** The limit while the restarted node responds. A node of a large ledger needs minutes to load its keys. */
const LOADING_ATTEMPTS_MAX = 600;
const AFTER_LOSS = `if the other nodes have a quorum, replace this one (docs/operating/maintenance.md#with-bundles); otherwise follow ${RESTORE_PAGE}`;

/** The environment for reading the node's configuration. The operator's own variables would override its keys. */
export function nodeVariables(installation: Installation): Record<string, string> {
  return { ...installation.manifest.node?.variables, LEDGERLINE_NODE_DATA: installation.path(DATA) };
}

export function bundledConfig(installation: Installation): Promise<ServerConfig> {
  return loadConfig(join(installation.directory, NODE_CONFIG), nodeVariables(installation));
}

/** Whether the data directory belongs to a cluster that has bootstrapped. */
export function isBootstrapped(installation: Installation): boolean {
  return existsSync(installation.path(`${DATA}/${GENESIS_FILE}`));
}

export async function checkCanStart(installation: Installation): Promise<void> {
  const { manifest, record, machine } = installation;
  const config = await bundledConfig(installation);
  // While a restore is pending, only restore.sh can have created the right directory, and it leaves a record.
  const origin = record?.origin ?? (manifest.restoreFrom === undefined ? manifest.origin : '');
  const isRestored = existsSync(installation.path(`${DATA}/${RESTORED_FROM_FILE}`));
  if (origin !== manifest.origin && (isBootstrapped(installation) || isRestored))
    throw refusal(`${DATA} and this bundle belong to different clusters`, `use the latest bundle, or follow ${RESTORE_PAGE}`);
  const checked = await machine.run(['ledgerline', 'serve', '--check-config', '--config', config.file], nodeVariables(installation));
  if (!checked.isOk) throw refusal(checked.output, 'nothing was installed');
  // A renewal must not depend on the store.
  if (await installation.isCurrent(NODE_UNIT)) return;
  const isUsed = (await checkArchiveLocation(installation, config)) === 'used';
  if (config.cluster.kind === 'join' || isBootstrapped(installation)) return;
  if (isUsed) throw refusal(`${config.archive?.settings.url} holds a ledger that ${DATA} is not part of`, AFTER_LOSS);
  if (isRestored || !manifest.node?.needsData) return;
  const hint = `${AFTER_LOSS}. Only if the site has never bootstrapped, delete its state.json, and run deploy init again`;
  throw refusal(`${DATA} has no data, so the node could start an empty ledger`, manifest.restoreFrom ? 'run restore.sh instead' : hint);
}

export async function checkCanRestore(installation: Installation): Promise<void> {
  const config = await bundledConfig(installation);
  if ((await checkArchiveLocation(installation, config)) === 'used')
    throw usageError(
      `a restore needs an unused archive.url, but ${config.archive?.settings.url} already holds a ledger, which may be newer than the source`,
      AFTER_LOSS,
    );
  if (isBootstrapped(installation) || (await installation.isActive(NODE_UNIT)))
    throw refusal(`the node is running, or ${DATA} belongs to a cluster`, `stop the node, and move the directory away: ${RESTORE_PAGE}`);
  // A restored node is not ready before this one has started, so a ready node belongs to another cluster.
  const { output } = await query(installation, config, ['health', '--check', 'readiness', '--timeout', '3s', '--output', 'json']);
  if (/"health":\s*"serving"/.test(output))
    throw refusal('a cluster still serves on these hosts', `stop all old nodes first: ${RESTORE_PAGE}`);
}

/** Throws unless the node can use the archive's location. Returns whether that holds a ledger. */
async function checkArchiveLocation(installation: Installation, { archive }: ServerConfig): Promise<'used' | 'unused'> {
  if (archive === undefined) return 'unused';
  const url = parseArchiveUrl(archive.settings.url);
  if (url.kind === 'file') {
    await installation.ensureUser('ledgerline');
    if (!(await installation.machine.run(['runuser', '-u', 'ledgerline', '--', 'test', '-w', url.path])).isOk)
      throw refusal(
        `${url.path} is not writable by the user ledgerline`,
        `mount the shared volume, and run: ${shellLine(['sudo', 'install', '-d', '--owner=ledgerline', url.path])}`,
      );
  }
  try {
    const env = nodeVariables(installation);
    await checkStoreWrites(archive.settings, env).catch((error: unknown) => {
      // On NFS, root may have less access than the node's user, which has just been tested.
      if (url.kind !== 'file' || !(error instanceof AccessDeniedError)) throw error;
    });
    const store = await openStore(archive.settings, { env, isReadOnly: true });
    return (await holdsHistory(store).finally(() => store.close())) ? 'used' : 'unused';
  } catch (error) {
    throw refusal(`${url.url} cannot be used: ${messageOf(error)}`, 'nothing was installed; check the store, and the archive in site.yaml');
  }
}

export async function waitUntilStoppable(installation: Installation): Promise<void> {
  const config = await bundledConfig(installation);
  const hint = 'run install.sh again when the cluster is healthy. To accept an outage, first run: systemctl stop ledgerline';
  await waitFor(installation, ['can-stop', config.node.id], hint);
}

export async function waitUntilCaughtUp(installation: Installation): Promise<void> {
  const hint =
    'do not continue with the next machine; see ledgerline status and journalctl -u ledgerline. If the node is fetching keys, run install.sh again when it has them';
  await waitFor(installation, ['health', '--check', 'caught-up', '--url', 'ledgerline://127.0.0.1:7401'], hint);
}

/** Repeats a client command until it succeeds, and returns its output. `checkFailure` throws to stop earlier. */
export async function waitFor(
  installation: Installation,
  words: readonly string[],
  hint: string,
  checkFailure?: (output: string) => void,
): Promise<string> {
  const config = await bundledConfig(installation);
  for (let attempt = 1; ; attempt++) {
    const { isOk, output } = await query(installation, config, [...words, '--timeout', '5s']);
    if (isOk) return output;
    checkFailure?.(output);
    if (attempt >= (output.includes('not-serving') ? LOADING_ATTEMPTS_MAX : ATTEMPTS_MAX)) throw refusal(output, hint);
    if (attempt === 1) installation.machine.report(`waiting for: ledgerline ${words.join(' ')}`);
    await installation.machine.pause();
  }
}

export async function queryStatus(installation: Installation) {
  const result = await query(installation, await bundledConfig(installation), ['status', '--timeout', '5s', '--output', 'json']);
  // Without a quorum the command fails, but it still prints the status.
  const [json] = /^\{"cluster":.*/m.exec(result.output) ?? [];
  const status: ClusterStatus | undefined = json && JSON.parse(json, (_, value) => value ?? undefined);
  return { ...result, status };
}

/** Runs a client command with the node's certificate. */
function query({ machine, manifest }: Installation, { tls }: ServerConfig, words: readonly string[]) {
  return machine.run(['ledgerline', ...words], {
    LEDGERLINE_URL: manifest.node?.url ?? '',
    LEDGERLINE_TLS_CA: String(tls?.ca),
    LEDGERLINE_TLS_CERTIFICATE: String(tls?.certificate),
    LEDGERLINE_TLS_KEY: String(tls?.key),
  });
}
