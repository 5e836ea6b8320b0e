// `ledgerline serve --check-config`: checks the configuration, the certificates and the data directory of a node. It
// changes nothing, so the node may be running.
import { readDataDirectory } from '../../log/data-directory.ts';
import { readOnlyDisk } from '../../log/inspect/read-only-disk.ts';
import { ownPath } from '../../rpc/tls/chain.ts';
import { outputFormat } from '../shared/client-settings.ts';
import type { Context } from '../shared/context.ts';
import { EXIT, type ExitCode } from '../shared/exit.ts';
import { Renderer } from '../shared/render.ts';
import { expiryWarning } from './certificate-watch.ts';
import { inspectOwnTls } from './own-certificate.ts';
import { checkOurs } from './own-directory.ts';
import { settlePlace } from './places.ts';
import { clusterEntryOf } from './serve-cluster.ts';
import { loadConfig, type ServerConfig } from './server-config.ts';

/** A configuration that fits its data directory. */
export interface CheckedConfig {
  readonly config: ServerConfig;
  /** The data directory belongs to no cluster yet. */
  readonly isNew: boolean;
  /** `cluster.initialMembers` is not what the cluster was formed with. */
  readonly hasOtherMembers: boolean;
}

/** Reads both, but not the certificates. Throws the error with which `serve` would exit. */
export async function readChecked(file: string, env: NodeJS.ProcessEnv): Promise<CheckedConfig> {
  const config = await settlePlace(await loadConfig(file, env));
  const { id, data } = config.node;
  await checkOurs(data);
  const held = await readDataDirectory({ disk: readOnlyDisk(), path: data, nodeId: id });
  const changed = held === undefined ? undefined : clusterEntryOf(config, held, () => undefined).changedMembers;
  return { config, isNew: held?.genesisText === undefined, hasOtherMembers: changed !== undefined };
}

/** Throws the error with which `serve` would exit, or why other nodes would refuse this one. */
export async function checkConfig(
  { config: file, output }: { readonly config: string; readonly output?: string | undefined },
  context: Context,
): Promise<ExitCode> {
  const { config, isNew, hasOtherMembers } = await readChecked(file, context.env);
  const warnings = await tlsWarnings(config);
  const render = new Renderer(outputFormat(output, context.env), context.streams);
  const { id, data } = config.node;
  // Only a start gives an id to a new node at a place.
  const node = isNew ? (config.place?.name ?? id) : id;
  render.document({ file: config.file, node, data, isNew, hasFirstMembers: !hasOtherMembers }, () => {
    const place = isNew ? `${data} belongs to no cluster yet` : `it agrees with ${data}`;
    return `${config.file} can be read, and ${place}`;
  });
  if (hasOtherMembers) render.note('cluster.initialMembers is not what the cluster was formed with: the node compares it with its log');
  for (const warning of warnings) render.note(warning);
  return EXIT.ok;
}

async function tlsWarnings({ tls, node }: ServerConfig): Promise<string[]> {
  if (tls === undefined) return [];
  const { options, warnings } = await inspectOwnTls(tls, node, Date.now());
  const expiry = expiryWarning(ownPath(options), Date.now());
  return expiry === undefined ? warnings : [expiry, ...warnings];
}
