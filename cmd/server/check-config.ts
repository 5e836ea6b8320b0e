// Checks the configuration, the certificates and the data directory of a node, for `serve --check-config` and `doctor`.
// It changes nothing, so the node may be running.
import { checkNoForeignFiles, readDataDirectory } from '../../log/data-directory.ts';
import type { ArchiveSource } from '../../log/identity/archive-source-file.ts';
import { readOnlyDisk } from '../../log/inspect/read-only-disk.ts';
import { expiryWarning, ownPath } from '../../rpc/tls/chain.ts';
import { checkUsableDirectory } from './directory-guard.ts';
import { inspectOwnTls } from './own-certificate.ts';
import { clusterEntryOf } from './serve-cluster.ts';
import { loadConfig, resolvePodNodeId, type ServerConfig } from './server-config.ts';

/** A configuration that is consistent with its data directory. */
export interface CheckedConfig {
  readonly config: ServerConfig;
  /** The data directory belongs to no cluster yet. */
  readonly isNew: boolean;
  /** `cluster.initialMembers` differs from the list that the cluster was bootstrapped with. */
  readonly hasOtherMembers: boolean;
  readonly archiveSource: ArchiveSource | undefined;
}

/** Checks the configuration and data directory, but not the certificates. Throws the error that `serve` would. */
export async function readChecked(file: string, env: NodeJS.ProcessEnv): Promise<CheckedConfig> {
  const config = await resolvePodNodeId(await loadConfig(file, env));
  const { id, data } = config.node;
  await checkUsableDirectory(data);
  const stored = await readDataDirectory({ disk: readOnlyDisk(), path: data, nodeId: id });
  await checkNoForeignFiles(readOnlyDisk(), data);
  const changed = stored === undefined ? undefined : clusterEntryOf(config, stored, { newestMembership: () => undefined }).changedMembers;
  return { config, isNew: stored?.genesisText === undefined, hasOtherMembers: changed !== undefined, archiveSource: stored?.archiveSource };
}

/** Returns the warnings about the node's certificates. Throws if peers would reject them. */
export async function tlsWarnings({ tls, node }: ServerConfig): Promise<string[]> {
  if (tls === undefined) return [];
  const { options, warnings } = await inspectOwnTls(tls, node, Date.now());
  const expiry = expiryWarning(ownPath(options), Date.now());
  return expiry === undefined ? warnings : [expiry, ...warnings];
}
