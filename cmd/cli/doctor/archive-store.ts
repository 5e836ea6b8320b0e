// Checks a node's archives from its machine: the store responds, the key fits, the archive is the expected one, and an
// S3 store enforces conditional writes. It writes only the store's probe object. archive.ts reports failed uploads.
import { stat } from 'node:fs/promises';
import { openArchive, readKeyFile } from '../../../log/archive/archive.ts';
import { type Archive, ArchiveError } from '../../../log/archive/archive-types.ts';
import { AccessDeniedError, StoreError } from '../../../log/archive/stores/object-store.ts';
import { checkStoreWrites, openStore, parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { readDataDirectory } from '../../../log/data-directory.ts';
import { hasCode } from '../../../log/format/errors.ts';
import type { ArchiveSource } from '../../../log/identity/archive-source-file.ts';
import { clusterIdOf } from '../../../log/identity/genesis-file.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { type Finding, fail, ok, warn } from './finding.ts';
import type { Machine } from './subjects.ts';

const RUNBOOK = 'docs/operating/runbook.md#a-node-cannot-archive';
/** The number of hex digits of a cluster id to display. */
const CLUSTER_DIGITS = 12;

type Location = Pick<ArchiveSource, 'settings' | 'keyFile'>;
type Subject = Pick<Machine, 'config' | 'env' | 'pid'>;

/** Checks the configured archive, and the one from which the node was restored. Reports nothing if there is neither. */
export async function machineArchiveFindings(machine: Subject): Promise<readonly Finding[]> {
  const { archive, node } = machine.config;
  const stored = await readDataDirectory({ disk: readOnlyDisk(), path: node.data, nodeId: node.id });
  const cluster = stored?.genesisText === undefined ? undefined : clusterIdOf(stored.genesisText);
  const source = stored?.archiveSource;
  return [
    ...(archive === undefined ? [] : [await ownFinding(archive, cluster, machine).catch(failureOf)]),
    ...(source === undefined ? [] : [await sourceFinding(source, machine).catch(failureOf)]),
  ];
}

/** `cluster` is the id of the node's cluster, or `undefined` before its first start. */
async function ownFinding(location: Location, cluster: string | undefined, { config, env, pid }: Subject): Promise<Finding> {
  const key = await keyOf(location);
  const parsed = parseArchiveUrl(location.settings.url);
  const { url } = parsed;
  if (parsed.kind === 'file' && pid === undefined && (await isMissing(parsed.path)))
    return warn(`${url} does not exist, and the node creates it when it starts`, 'if it belongs on another volume, mount that first');
  const archive = await inspect(location, { key, env });
  // Nothing is written to the archive of another cluster.
  if (archive === undefined || archive.identity.cluster === cluster) await checkStoreWrites(location.settings, env);
  if (archive === undefined) {
    if (pid === undefined) return ok(`${url} is reachable, and holds no archive yet`);
    return warn(`${url} holds no archive, although the node is running`, 'restart it if the setting is new, or see ledgerline status');
  }
  const owner = `cluster ${archive.identity.cluster.slice(0, CLUSTER_DIGITS)}`;
  if (archive.identity.cluster === cluster) return ok(`${url} is the archive of this cluster${encryptionText(archive)}`);
  const remedy =
    `to continue that ledger after the loss of its nodes, run \`ledgerline restore ${url} --config FILE\`. ` +
    'A restored or new cluster needs an empty location of its own in archive.url';
  if (cluster !== undefined) return fail(`${url} is the archive of ${owner}, not of cluster ${cluster.slice(0, CLUSTER_DIGITS)}`, remedy);
  if (config.cluster.kind === 'join') return ok(`${url} is the archive of ${owner}${encryptionText(archive)}`);
  return warn(`${url} is the archive of ${owner}, and this node belongs to no cluster yet`, remedy);
}

async function sourceFinding(source: ArchiveSource, { env }: Subject): Promise<Finding> {
  const archive = await inspect(source, { key: await keyOf(source), env });
  const { url } = source.settings;
  if (archive !== undefined && archive.identity.cluster === source.earlier[0]?.cluster)
    return ok(`${url} is the archive from which this node was restored${encryptionText(archive)}`);
  return fail(`${url} no longer holds the archive from which this node was restored`, 'put it back: the earlier history is read from it');
}

async function keyOf({ keyFile }: Location): Promise<Uint8Array | undefined> {
  return keyFile === undefined ? undefined : readKeyFile(keyFile);
}

async function inspect(
  { settings }: Location,
  { key, env }: { readonly key: Uint8Array | undefined; readonly env: NodeJS.ProcessEnv },
): Promise<Pick<Archive, 'identity' | 'isEncrypted'> | undefined> {
  const store = await openStore(settings, { env, isReadOnly: true });
  try {
    // Nodes also need the permission to list, and only a listing distinguishes a missing bucket from an empty one.
    await store.list('');
    return await openArchive(store, { key });
  } finally {
    store.close();
  }
}

function isMissing(path: string): Promise<boolean> {
  return stat(path).then(
    () => false,
    (error: unknown) => hasCode(error, 'ENOENT'),
  );
}

function encryptionText({ isEncrypted }: Pick<Archive, 'isEncrypted'>): string {
  return isEncrypted ? ', and the key fits' : '';
}

function failureOf(error: unknown): Finding {
  if (error instanceof ArchiveError) return fail(error.message, error.next);
  // The operator's credentials may allow less than the node's.
  if (error instanceof AccessDeniedError) return warn(error.message, "if these are not the node's credentials, run doctor with those");
  if (error instanceof StoreError) return fail(error.message, RUNBOOK);
  throw error;
}
