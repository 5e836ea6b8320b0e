// Loads the server's configuration: one YAML or JSON file, validated against config-schema.ts. LEDGERLINE_* variables
// override individual keys. Every error names the file, the key and the expected value. Whether the values match the
// node's cluster is checked later, at startup.

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TlsOptions } from '@ledgerline/client';
import type * as z from 'zod';
import type { StorageOptions } from '../../consensus/ports/storage-options.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { ClusterLimits, NodeId } from '../../consensus/vocabulary/types.ts';
import { parseArchiveUrl } from '../../log/archive/stores/archive-url.ts';
import { nodeDisk } from '../../log/disk/node-disk.ts';
import { readTextFile } from '../../log/disk/text-file.ts';
import { hasCode } from '../../log/format/errors.ts';
import { IDENTITY_FILE, loadIdentity } from '../../log/identity/identity-file.ts';
import { KEY_INDEX_DIRECTORY, STATE_DIRECTORY } from '../../log/level/directories.ts';
import type { LimitsRole } from '../../rpc/clients/account-guard.ts';
import type { ClientLimits } from '../../rpc/limits/client-usage.ts';
import { CommandError } from '../shared/exit.ts';
import { dataDirectoryOf } from '../shared/output-paths.ts';
import { pathOf } from '../shared/paths.ts';
import { RETIRED_NODE_KEYS, removeRetiredKeys } from '../shared/retired-names.ts';
import { type ArchiveConfig, archiveConfigOf, type HistoryConfig, historyConfigOf, logSizingOf } from './archive/archive-config.ts';
import { causesIn } from './config-causes.ts';
import { configError, issueText, parseDocument } from './config-document.ts';
import { type ACKNOWLEDGE, CONFIG_VARIABLES, type LOG_LEVELS, schema } from './config-schema.ts';
import { newNodeIdFor, otherPods, type PodIdentity, podIdentityOf } from './pod-identity.ts';
import type { RaftSettings } from './raft-schema.ts';

export interface Endpoints {
  /** host:port for clients. */
  readonly client: string;
  /** host:port for the other nodes. */
  readonly peer: string;
}

/** The settings of a new cluster. They must be equal on all of its nodes. */
export interface FormingCluster {
  readonly kind: 'form';
  readonly initialMembers: readonly InitialMember[];
  readonly partitions: number;
  readonly limits: ClusterLimits;
  readonly acknowledge: (typeof ACKNOWLEDGE)[number];
}

/**
 * The settings for joining a running cluster. Omitted values come from its genesis, and explicit ones must match it.
 */
export interface JoiningCluster {
  readonly kind: 'join';
  /** Peer addresses of running nodes of the cluster, at least one. */
  readonly join: readonly string[];
  readonly partitions: number | undefined;
  readonly limits: { readonly [Key in keyof ClusterLimits]?: number | undefined };
  readonly acknowledge: (typeof ACKNOWLEDGE)[number] | undefined;
}

export interface InitialMember extends Endpoints {
  readonly id: NodeId;
}

/** The validated configuration of one node. */
export interface ServerConfig {
  /** The absolute path of the configuration file. */
  readonly file: string;
  /** `data` is an absolute path. */
  readonly node: { readonly id: NodeId; readonly data: string };
  /**
   * The addresses to bind. Peers and clients dial the advertised addresses instead, from `initialMembers` or from
   * `members add`.
   */
  readonly listen: Endpoints;
  readonly cluster: FormingCluster | JoiningCluster;
  /** The pod identity, with `cluster.places`. Until `resolvePodNodeId` has run, `node.id` is then the pod's name. */
  readonly pod?: PodIdentity | undefined;
  /** Absent for the default timing. */
  readonly raft?: RaftSettings;
  readonly storage: StorageOptions & { readonly keyMemoryBytes?: number };
  /** The capacity of new segments, if it differs from the default. */
  readonly segmentBytes?: number | undefined;
  readonly archive?: ArchiveConfig | undefined;
  readonly history?: HistoryConfig | undefined;
  /** Absolute paths, or `undefined` if TLS is off on both ports. */
  readonly tls?: (TlsOptions & { readonly revoked?: string | undefined }) | undefined;
  readonly log: {
    readonly level: (typeof LOG_LEVELS)[number];
    /** An absolute path, or `undefined` for standard output. */
    readonly file?: string | undefined;
  };
  /** An absolute path, or `undefined` to disable the audit log. */
  readonly audit: { readonly file?: string | undefined };
  /** The per-client limits on this node. */
  readonly limits: ClientLimits;
  /** host:port for /metrics, /livez, /readyz and /caught-up, or `undefined` to disable them. */
  readonly metrics: { readonly listen?: string | undefined };
  /** The URL to export spans to. If `undefined`, the OTEL_* variables apply (tracing-settings.ts). */
  readonly tracing: { readonly endpoint?: string | undefined };
  /** The other values of this section are kept in `storage`. */
  readonly accounts: { readonly limitsRole: LimitsRole };
  /** Of the retired keys with an unsafe value. Absent if there is none. */
  readonly notices?: readonly string[];
}

const NON_ASCII = /[\u0080-\uffff]/g;

/**
 * Reads, merges and validates a configuration. Throws a `CommandError` with the file, key and expected value. A reload
 * passes the `running` configuration.
 */
export async function loadConfig(file: string, env: NodeJS.ProcessEnv, running?: ServerConfig): Promise<ServerConfig> {
  const path = pathOf(file);
  let text: string;
  try {
    text = await readTextFile(path);
  } catch (cause) {
    throw configError(`${path}: cannot be read: ${messageOf(cause)}`, cause);
  }
  const config = parseConfig(text, { file: path, env, running });
  if (running !== undefined || config.node.data.search(NON_ASCII) === -1 || existsSync(join(config.node.data, IDENTITY_FILE)))
    return config;
  // Versions before 0.1.0 accepted a file in Windows-1252, and created a data directory with a garbled name. It
  // contains acknowledged transactions, so it stays in use after the file is saved as UTF-8.
  const garbled = parseConfig(text.replace(NON_ASCII, '\ufffd'), { file: path, env }).node.data;
  return existsSync(garbled) ? { ...config, node: { ...config.node, data: garbled } } : config;
}

/** Like `loadConfig`, for text that the caller has already read. */
export function parseConfig(
  text: string,
  options: { readonly file: string; readonly env: NodeJS.ProcessEnv; readonly running?: ServerConfig | undefined },
): ServerConfig {
  try {
    return configOf(parseDocument(text, options.file), options);
  } catch (error) {
    const causes = error instanceof CommandError ? causesIn(text, options.file) : [];
    throw causes.length === 0 ? error : configError([...causes, messageOf(error)].join('\n'), error);
  }
}

/**
 * A section whose keys are all commented out is null in YAML, and is treated as absent. `tls` and `archive` are
 * exceptions, because an indentation mistake must not turn them off.
 */
function dropEmptySections(document: Record<string, unknown>): void {
  for (const name of ['listen', 'raft', 'storage', 'history', 'log', 'audit', 'limits', 'metrics', 'tracing', 'accounts'])
    if (document[name] === null) delete document[name];
  const { cluster } = document;
  if (typeof cluster === 'object' && cluster !== null && 'limits' in cluster && cluster.limits === null) delete cluster.limits;
}

function configOf(document: Record<string, unknown>, { file, env, running }: Parameters<typeof parseConfig>[1]): ServerConfig {
  dropEmptySections(document);
  const notices = removeRetiredKeys(document, RETIRED_NODE_KEYS).map((notice) => `${file}: ${notice}`);
  const origins = applyVariables(document, env);
  const result = schema.safeParse(document);
  if (!result.success)
    throw configError(result.error.issues.map((issue) => issueText(issue, { file, schema, document, origins })).join('\n'));
  const { node, listen, storage, archive, history, tls, log, audit, limits, metrics, tracing, accounts } = result.data;
  const pod = configuredPod(result.data, file);
  const cluster = clusterOf(result.data.cluster, { file, pod });
  const own = pod?.own ?? (cluster.kind === 'form' ? ownEndpoints(cluster.initialMembers, { id: node.id, file }) : undefined);
  // A path in the file is relative to the file. A path in a variable is relative to the working directory.
  const pathAt = (key: string, text: string): string => {
    const origin = origins.get(key);
    try {
      return pathOf(text, origin === undefined ? dirname(file) : process.cwd());
    } catch (cause) {
      throw configError(`${origin ?? file}: ${key}: ${messageOf(cause)}`, cause);
    }
  };
  const data = pathAt('node.data', node.data);
  const auditFile = audit.file === undefined ? defaultAuditFile(env) : pathAt('audit.file', audit.file);
  const { segmentBytes, ...sizing } = logSizingOf(result.data);
  const config: ServerConfig = {
    file,
    node: { id: node.id, data },
    listen: { client: endpoint('client', listen.client ?? own?.client, file), peer: endpoint('peer', listen.peer ?? own?.peer, file) },
    cluster,
    pod,
    ...(result.data.raft === undefined ? {} : { raft: result.data.raft }),
    storage: {
      ...sizing,
      spaceReserveBytes: storage.spaceReserve,
      scrubBytesPerSecond: storage.scrubRate,
      ...(storage.keyMemory === undefined ? {} : { keyMemoryBytes: storage.keyMemory }),
      ...(accounts.memory === undefined ? {} : { accountsMemoryBytes: accounts.memory }),
    },
    ...(archive && {
      segmentBytes,
      archive: archiveConfigOf(archive, { origin: origins.get('archive.url') ?? file, pathAt, configError }),
    }),
    ...(history && { history: historyConfigOf(history, { origin: file, pathAt, configError }) }),
    ...(tls === undefined
      ? {}
      : {
          tls: {
            ...tls,
            ca: pathAt('tls.ca', tls.ca),
            certificate: pathAt('tls.certificate', tls.certificate),
            key: pathAt('tls.key', tls.key),
            ...(tls.passphraseFile === undefined ? {} : { passphraseFile: pathAt('tls.passphraseFile', tls.passphraseFile) }),
            ...(tls.revoked === undefined ? {} : { revoked: pathAt('tls.revoked', tls.revoked) }),
          },
        }),
    log: log.file === undefined ? log : { ...log, file: pathAt('log.file', log.file) },
    audit: { file: auditFile },
    limits,
    metrics,
    tracing,
    accounts: { limitsRole: accounts.limitsRole },
    ...(notices.length > 0 && { notices }),
  };
  // The check blocks the event loop if a volume hangs, so a reload checks only the path that it changes.
  if (running === undefined) checkOutputPaths(config, origins);
  else if (config.log.file !== running.log.file) checkOutputPaths({ file, node: config.node, log: config.log }, origins);
  return config;
}

type OutputPaths = Pick<ServerConfig, 'file' | 'node' | 'log'> & Partial<ServerConfig>;

/** Throws if the node would create a file that prevents it, or another node, from starting. */
function checkOutputPaths({ file, node, log, audit, archive }: OutputPaths, origins: ReadonlyMap<string, string>): void {
  const url = archive && parseArchiveUrl(archive.settings.url);
  const outputs = [
    { key: 'log.file', kind: 'file', path: log.file },
    { key: 'audit.file', kind: 'file', path: audit?.file },
    { key: 'archive.url', kind: 'directory', path: url?.kind === 'file' ? url.path : undefined },
  ];
  for (const { key, kind, path } of outputs) {
    const data = path === undefined ? undefined : dataDirectoryOf(path, node.data);
    // An existing node may run inside the abandoned directory of the one that it replaced.
    if (data === undefined || node.data.startsWith(`${data.path}/`)) continue;
    // The stores ignore unknown files, but may be deleted for a rebuild.
    if (key === 'log.file' && [STATE_DIRECTORY, KEY_INDEX_DIRECTORY].includes(data.entry)) continue;
    throw configError(`${origins.get(key) ?? file}: ${key}: expected a ${kind} outside node.data, found ${path}, which is in ${data.path}`);
  }
  const outer = existsSync(node.data) ? undefined : dataDirectoryOf(node.data);
  if (outer === undefined) return;
  const origin = origins.get('node.data') ?? file;
  throw configError(`${origin}: node.data: expected a directory outside the data directory ${outer.path}, found ${node.data}`);
}

/** systemd sets LOGS_DIRECTORY to the unit's log directory. */
function defaultAuditFile({ LOGS_DIRECTORY }: NodeJS.ProcessEnv): string | undefined {
  const [directory] = LOGS_DIRECTORY?.split(':') ?? [];
  return directory === undefined || directory === '' ? undefined : `${directory}/audit.log`;
}

function configuredPod({ node, cluster }: z.infer<typeof schema>, file: string): PodIdentity | undefined {
  const { places, join, initialMembers } = cluster;
  if (places === undefined) return undefined;
  if (join !== undefined || initialMembers !== undefined)
    throw configError(`${file}: cluster: expected only one of places, initialMembers and join, found places and another one`);
  const pod = podIdentityOf(node.id, places);
  if (typeof pod === 'string') throw configError(`${file}: node.id: with cluster.places, ${pod}, found '${node.id}'`);
  return pod;
}

function clusterOf(
  cluster: z.infer<typeof schema>['cluster'],
  { file, pod }: { readonly file: string; readonly pod: PodIdentity | undefined },
): FormingCluster | JoiningCluster {
  const { join, partitions, limits, acknowledge } = cluster;
  if (pod !== undefined && !pod.first.includes(pod.own)) return joinSettingsFor(pod, { partitions, limits, acknowledge });
  const initialMembers = pod?.first ?? cluster.initialMembers;
  if (join !== undefined && initialMembers !== undefined) {
    throw configError(
      `${file}: cluster: expected initialMembers, to bootstrap a new cluster, or join, to join a running one, found both; a node that joined keeps join`,
    );
  }
  if (join !== undefined) return { kind: 'join', join, partitions, limits, acknowledge };
  if (initialMembers === undefined) {
    throw configError(
      `${file}: cluster: expected initialMembers, a list of {id, peer, client}, or join, a list of peer addresses, found neither`,
    );
  }
  checkMembers(initialMembers, file);
  const all = {
    transactionBytesMax: limits.transactionBytesMax ?? DEFAULT_CLUSTER_LIMITS.transactionBytesMax,
    locksMax: limits.locksMax ?? DEFAULT_CLUSTER_LIMITS.locksMax,
    lockRows: limits.lockRows ?? DEFAULT_CLUSTER_LIMITS.lockRows,
    recentKeys: limits.recentKeys ?? DEFAULT_CLUSTER_LIMITS.recentKeys,
  };
  return { kind: 'form', initialMembers, partitions: partitions ?? 1, limits: all, acknowledge: acknowledge ?? 'durable' };
}

function ownEndpoints(members: readonly InitialMember[], { id, file }: { readonly id: string; readonly file: string }): Endpoints {
  const own = members.find((member) => member.id === id);
  if (own !== undefined) return own;
  const names = members.map((member) => member.id).join(', ');
  throw configError(`${file}: node.id: expected one of cluster.initialMembers (${names}), found '${id}'`);
}

/** A joining node has no member list, so its listen addresses have no default. */
function endpoint(key: keyof Endpoints, value: string | undefined, file: string): string {
  if (value !== undefined) return value;
  throw configError(`${file}: listen.${key}: expected host:port, since a node with cluster.join has no default, found nothing`);
}

/** Applies the environment overrides to the document. Returns the variable that set each overridden key. */
function applyVariables(document: Record<string, unknown>, env: NodeJS.ProcessEnv): ReadonlyMap<string, string> {
  const origins = new Map<string, string>();
  for (const [variable, [section, key]] of Object.entries(CONFIG_VARIABLES)) {
    const value = env[variable];
    if (value === undefined || value === '' || section === undefined || key === undefined) continue;
    const inner = document[section];
    document[section] = { ...(typeof inner === 'object' && inner !== null ? inner : {}), [key]: value };
    origins.set(`${section}.${key}`, variable);
  }
  return origins;
}

function checkMembers(members: readonly InitialMember[], file: string): void {
  const seen = new Map<string, string>();
  for (const [position, member] of members.entries()) {
    for (const field of ['id', 'peer', 'client'] as const) {
      const key = `cluster.initialMembers.${position}.${field}`;
      const value = `${field === 'id' ? 'id' : 'address'} ${member[field]}`;
      const before = seen.get(value);
      if (before !== undefined) throw configError(`${file}: ${key}: expected a unique value, found '${member[field]}' as in ${before}`);
      seen.set(value, key);
    }
  }
}

/** The cluster settings of a node that joins instead of bootstrapping. */
function joinSettingsFor(pod: PodIdentity, { partitions, limits, acknowledge }: Omit<JoiningCluster, 'kind' | 'join'>): JoiningCluster {
  return { kind: 'join', join: otherPods(pod).map(({ peer }) => peer), partitions, limits, acknowledge };
}

/**
 * Returns the configuration with the id of the pod's current node, as stored in the data directory. With a new
 * directory, the id is the pod's name if the node bootstraps the cluster, and a fresh id otherwise. Writes nothing.
 * Throws `LogError`.
 */
export async function resolvePodNodeId(config: ServerConfig): Promise<ServerConfig> {
  const { pod, node, cluster } = config;
  if (pod === undefined) return config;
  const stored = await storedId(node.data);
  if (stored === undefined && cluster.kind === 'form') return config;
  const id = stored ?? newNodeIdFor(pod);
  // If the directory belongs to another pod, keep the configured id, so that opening the directory fails.
  if (id === pod.name || !id.startsWith(`${pod.name}-`)) return config;
  return { ...config, node: { ...node, id }, cluster: joinSettingsFor(pod, cluster) };
}

async function storedId(path: string): Promise<NodeId | undefined> {
  const disk = nodeDisk();
  try {
    const names = await disk.list(path);
    return names.includes(IDENTITY_FILE) ? (await loadIdentity(disk, path)).nodeId : undefined;
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return undefined;
    throw error;
  }
}
