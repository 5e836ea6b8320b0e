// The server's configuration: one YAML or JSON file, checked against a schema. LEDGERLINE_* variables replace single
// keys. Every error names the file, the key, and what was expected. The node checks later whether the values fit to its
// cluster.

import { isUtf8 } from 'node:buffer';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { TlsOptions } from '@ledgerline/client';
import * as z from 'zod';
import { DEFAULT_STORAGE_OPTIONS, type StorageOptions } from '../../consensus/ports/storage-options.ts';
import { DEFAULT_CLUSTER_LIMITS, MEMBERS_MAX, PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { isAddress, isNodeId } from '../../consensus/vocabulary/node-id.ts';
import type { ClusterLimits, NodeId } from '../../consensus/vocabulary/types.ts';
import { type ClientLimits, DEFAULT_CLIENT_LIMITS } from '../../rpc/limits/client-use.ts';
import { CommandError } from '../shared/exit.ts';
import { pathOf } from '../shared/paths.ts';
import { decodeText } from '../shared/text-encoding.ts';
import { parseBytes, parseMilliseconds } from '../shared/units.ts';
import { causesIn } from './config-causes.ts';
import { configError, issueText, parseDocument } from './config-document.ts';
import { joiningAt, type Place, placeOf, placesSchema } from './places.ts';

export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;

/** `received` acknowledges before the disks have it: see docs/acknowledge-received.md. */
export const ACKNOWLEDGE = ['durable', 'received'] as const;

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

/** A running cluster that this node joins. Missing values come from its genesis. Given values must agree with it. */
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

/** A checked configuration of one node. */
export interface ServerConfig {
  /** Absolute path of the file it came from. */
  readonly file: string;
  readonly node: { readonly id: NodeId /** Absolute path. */; readonly data: string };
  /**
   * The addresses that this process opens. The other nodes and the clients use those in `initialMembers`, or those with
   * which the node was added.
   */
  readonly listen: Endpoints;
  readonly cluster: FormingCluster | JoiningCluster;
  /** With `cluster.places`: where this node lives. `node.id` is then the name of the place until `settlePlace`. */
  readonly place?: Place | undefined;
  readonly storage: StorageOptions;
  /** Absolute paths. `undefined`: neither port has TLS. */
  readonly tls?: (TlsOptions & { readonly revoked?: string | undefined }) | undefined;
  readonly log: {
    readonly level: (typeof LOG_LEVELS)[number];
    /** Absolute path. `undefined`: standard output. */
    readonly file?: string | undefined;
  };
  /** Absolute path. `undefined`: there is no audit log. */
  readonly audit: { readonly file?: string | undefined };
  /** What each client may use of this node. */
  readonly limits: ClientLimits;
  /** host:port for /metrics, /livez, /readyz and /caught-up. `undefined`: there are none. */
  readonly metrics: { readonly listen?: string | undefined };
  /** The URL to which the node sends its spans. `undefined`: the OTEL_* variables decide (tracing-settings.ts). */
  readonly tracing: { readonly endpoint?: string | undefined };
}

/** The variables that override single keys of the file. */
export const CONFIG_VARIABLES: Readonly<Record<string, readonly string[]>> = {
  LEDGERLINE_NODE_ID: ['node', 'id'],
  LEDGERLINE_NODE_DATA: ['node', 'data'],
  LEDGERLINE_LISTEN_CLIENT: ['listen', 'client'],
  LEDGERLINE_LISTEN_PEER: ['listen', 'peer'],
  LEDGERLINE_STORAGE_RETENTION: ['storage', 'retention'],
  LEDGERLINE_TLS_CA: ['tls', 'ca'],
  LEDGERLINE_TLS_CERTIFICATE: ['tls', 'certificate'],
  LEDGERLINE_TLS_KEY: ['tls', 'key'],
  LEDGERLINE_TLS_PASSPHRASE_FILE: ['tls', 'passphraseFile'],
  LEDGERLINE_LOG_LEVEL: ['log', 'level'],
  LEDGERLINE_LOG_FILE: ['log', 'file'],
  LEDGERLINE_AUDIT_FILE: ['audit', 'file'],
  LEDGERLINE_METRICS_LISTEN: ['metrics', 'listen'],
  LEDGERLINE_TRACING_ENDPOINT: ['tracing', 'endpoint'],
};

const nodeId = z.string('expected a name such as n1').refine(isNodeId, 'expected 1 to 64 characters of a-z, 0-9 and -, e.g. n1');

const address = z
  .string('expected host:port, e.g. 10.0.0.1:7401')
  .refine(isAddress, 'expected host:port with a port from 1 to 65535, e.g. 10.0.0.1:7401 or [::1]:7401');

/** A port alone is one of this machine only. */
const localAddress = z.preprocess((value) => (/^\d+$/.test(String(value)) ? `127.0.0.1:${value}` : value), address);

function count(min: number, max: number): z.ZodNumber {
  const expected = `expected a whole number from ${min} to ${max}`;
  return z.number(expected).int(expected).min(min, expected).max(max, expected);
}

function inUnits(expected: string, parseValue: (value: string | number) => number | undefined, range: { readonly min: number }) {
  return z.union([z.string(), z.number()], expected).transform((value, context) => {
    const parsed = parseValue(value);
    if (parsed !== undefined && parsed >= range.min) return parsed;
    context.addIssue({ code: 'custom', message: expected });
    return z.NEVER;
  });
}

const byteSize = (min: number, example: string) =>
  inUnits(`expected a size with its unit, e.g. ${example}`, (value) => parseBytes(value), { min });
const RETENTION = 'expected everything, snapshot, { bytes: 10GiB } or { age: 30d }';

const retention = z.union(
  [
    z.enum(['everything', 'snapshot']).transform((keep) => ({ keep })),
    z.strictObject({ bytes: byteSize(0, '10GiB') }).transform(({ bytes }) => ({ keep: 'bytes' as const, bytes })),
    z
      .strictObject({ age: inUnits('expected a time with its unit, e.g. 30d for 30 days', parseMilliseconds, { min: 0 }) })
      .transform(({ age }) => ({ keep: 'age' as const, ms: age })),
  ],
  RETENTION,
);

const storage = z.strictObject({
  retention: retention.default(DEFAULT_STORAGE_OPTIONS.retention),
  snapshotInterval: byteSize(64 * 1024, '24MiB').default(DEFAULT_STORAGE_OPTIONS.snapshotIntervalBytes),
  spaceReserve: byteSize(0, '256MiB').default(DEFAULT_STORAGE_OPTIONS.spaceReserveBytes),
  // A scrub rate may be small. So any plain number counts as bytes.
  scrubRate: inUnits('expected a size, e.g. 1MiB', (value) => parseBytes(value, { plainMin: 0 }), { min: 0 }).default(
    DEFAULT_STORAGE_OPTIONS.scrubBytesPerSecond,
  ),
});

const limits = z.strictObject({
  transactionBytesMax: count(1024, 4 * 1024 * 1024).optional(),
  locksMax: count(1, 4096).optional(),
  lockRows: count(1024, 16 * 1024 * 1024).optional(),
  recentKeys: count(1024, 64 * 1024 * 1024).optional(),
});

const anyFile = z.string('expected the path of a file').min(1, 'expected the path of a file');
/** A rate that cannot hold one message a second would make clients believe that the node is gone. */
const RATE_BYTES_MIN = 1024 * 1024;

const clientLimits = z.strictObject({
  connections: count(1, 1_000_000).default(DEFAULT_CLIENT_LIMITS.connections),
  streams: count(1, 1_000_000).default(DEFAULT_CLIENT_LIMITS.streams),
  requestsPerSecond: count(1, 1_000_000_000).default(DEFAULT_CLIENT_LIMITS.requestsPerSecond),
  bytesPerSecond: byteSize(RATE_BYTES_MIN, '10MiB, and at least 1MiB').default(DEFAULT_CLIENT_LIMITS.bytesPerSecond),
});

const pemFile = z.string('expected the path of a PEM file').min(1, 'expected the path of a PEM file');

const COLLECTOR_URL = 'expected the URL that takes spans, e.g. http://127.0.0.1:4318/v1/traces';
const collectorUrl = z.string(COLLECTOR_URL).refine((url) => URL.canParse(url) && /^https?:$/.test(new URL(url).protocol), COLLECTOR_URL);

const schema = z.strictObject({
  node: z.strictObject({ id: nodeId, data: z.string('expected the path of a directory').min(1, 'expected the path of a directory') }),
  listen: z.strictObject({ client: address, peer: address }).partial().prefault({}),
  cluster: z.strictObject({
    join: z
      .array(address, 'expected a list of peer addresses')
      .min(1, 'expected at least one peer address')
      .max(MEMBERS_MAX, `expected at most ${MEMBERS_MAX} peer addresses`)
      .optional(),
    initialMembers: z
      .array(z.strictObject({ id: nodeId, peer: address, client: address }), 'expected a list of {id, peer, client}')
      .min(1, 'expected at least one member')
      .max(MEMBERS_MAX, `expected at most ${MEMBERS_MAX} members`)
      .optional(),
    places: placesSchema.optional(),
    partitions: count(1, PARTITIONS_MAX).optional(),
    limits: limits.prefault({}),
    acknowledge: z.enum(ACKNOWLEDGE, `expected one of ${ACKNOWLEDGE.join(', ')}`).optional(),
  }),
  storage: storage.prefault({}),
  tls: z
    .strictObject({
      ca: pemFile,
      certificate: pemFile,
      key: pemFile,
      passphraseFile: anyFile.optional(),
      revoked: pemFile.optional(),
      plain: z.literal('accepted', 'expected accepted, or no such key').optional(),
    })
    .optional(),
  log: z
    .strictObject({
      level: z.enum(LOG_LEVELS, `expected one of ${LOG_LEVELS.join(', ')}`).default('info'),
      file: anyFile.optional(),
    })
    .prefault({}),
  audit: z.strictObject({ file: anyFile.optional() }).prefault({}),
  limits: clientLimits.prefault({}),
  metrics: z.strictObject({ listen: localAddress.optional() }).prefault({}),
  tracing: z.strictObject({ endpoint: collectorUrl.optional() }).prefault({}),
});

/** Reads, merges and checks a configuration. Throws a `CommandError` that names file, key and what was expected. */
export async function loadConfig(file: string, env: NodeJS.ProcessEnv): Promise<ServerConfig> {
  const path = pathOf(file);
  let bytes: Buffer;
  let text: string;
  try {
    bytes = await readFile(path);
    text = await decodeText(bytes);
  } catch (cause) {
    throw configError(`${path}: cannot be read: ${messageOf(cause)}`, cause);
  }
  const config = parseConfig(text, { file: path, env });
  if (isUtf8(bytes) || bytes.includes(0)) return config;
  // The first release read every file as UTF-8. It may have made a data directory with a garbled name, which holds
  // acknowledged transactions.
  const garbled = parseConfig(bytes.toString('utf8'), { file: path, env }).node.data;
  return existsSync(garbled) ? { ...config, node: { ...config.node, data: garbled } } : config;
}

/** As `loadConfig`, for a text that the caller has read. */
export function parseConfig(text: string, options: { readonly file: string; readonly env: NodeJS.ProcessEnv }): ServerConfig {
  try {
    return configOf(parseDocument(text, options.file), options);
  } catch (error) {
    const causes = error instanceof CommandError ? causesIn(text, options.file) : [];
    throw causes.length === 0 ? error : configError([...causes, messageOf(error)].join('\n'), error);
  }
}

/**
 * A section whose keys are all commented out is null in YAML, and counts as absent. Not so `tls`, because a mistake in
 * its indentation must not turn TLS off.
 */
function dropEmptySections(document: Record<string, unknown>): void {
  for (const name of ['listen', 'storage', 'log', 'audit', 'limits', 'metrics', 'tracing'])
    if (document[name] === null) delete document[name];
  const { cluster } = document;
  if (typeof cluster === 'object' && cluster !== null && 'limits' in cluster && cluster.limits === null) delete cluster.limits;
}

function configOf(document: Record<string, unknown>, { file, env }: Parameters<typeof parseConfig>[1]): ServerConfig {
  dropEmptySections(document);
  const origins = applyVariables(document, env);
  const result = schema.safeParse(document);
  if (!result.success)
    throw configError(result.error.issues.map((issue) => issueText(issue, { file, schema, document, origins })).join('\n'));
  const { node, listen, storage, tls, log, audit, limits, metrics, tracing } = result.data;
  const place = placeIn(result.data, file);
  const cluster = clusterOf(result.data.cluster, { file, place });
  const own = place?.own ?? (cluster.kind === 'form' ? ownEndpoints(cluster.initialMembers, { id: node.id, file }) : undefined);
  // A path in the file is relative to the file. A path in a variable is relative to the working directory.
  const base = origins.has('node.data') ? process.cwd() : dirname(file);
  const pathAt = (key: string, text: string): string => {
    const place = origins.get(key);
    return absolutePath(text, { key, base: place === undefined ? dirname(file) : process.cwd(), place: place ?? file });
  };
  const data = absolutePath(node.data, { key: 'node.data', base, place: origins.get('node.data') ?? file });
  const auditFile = audit.file === undefined ? defaultAuditFile(env) : pathAt('audit.file', audit.file);
  if (auditFile?.startsWith(`${data}/`) === true) {
    // A start refuses a data directory with a file that it does not know.
    throw configError(`${origins.get('audit.file') ?? file}: audit.file: expected a file outside of node.data, found ${auditFile}`);
  }
  return {
    file,
    node: { id: node.id, data },
    listen: { client: endpoint('client', listen.client ?? own?.client, file), peer: endpoint('peer', listen.peer ?? own?.peer, file) },
    cluster,
    place,
    storage: {
      retention: storage.retention,
      snapshotIntervalBytes: storage.snapshotInterval,
      spaceReserveBytes: storage.spaceReserve,
      scrubBytesPerSecond: storage.scrubRate,
    },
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
    log:
      log.file === undefined
        ? log
        : { ...log, file: absolutePath(log.file, { key: 'log.file', base, place: origins.get('log.file') ?? file }) },
    audit: { file: auditFile },
    limits,
    metrics,
    tracing,
  };
}

/** systemd names the directory that a unit has for its logs. */
function defaultAuditFile({ LOGS_DIRECTORY }: NodeJS.ProcessEnv): string | undefined {
  const [directory] = LOGS_DIRECTORY?.split(':') ?? [];
  return directory === undefined || directory === '' ? undefined : `${directory}/audit.log`;
}

function absolutePath(text: string, { key, base, place }: { readonly key: string; readonly base: string; readonly place: string }): string {
  try {
    return pathOf(text, base);
  } catch (cause) {
    throw configError(`${place}: ${key}: ${messageOf(cause)}`, cause);
  }
}

function placeIn({ node, cluster }: z.infer<typeof schema>, file: string): Place | undefined {
  const { places, join, initialMembers } = cluster;
  if (places === undefined) return undefined;
  if (join !== undefined || initialMembers !== undefined)
    throw configError(`${file}: cluster: expected places, or else initialMembers or join, found places and another one`);
  const place = placeOf(node.id, places);
  if (typeof place === 'string') throw configError(`${file}: node.id: with cluster.places, ${place}, found '${node.id}'`);
  return place;
}

function clusterOf(
  cluster: z.infer<typeof schema>['cluster'],
  { file, place }: { readonly file: string; readonly place: Place | undefined },
): FormingCluster | JoiningCluster {
  const { join, partitions, limits, acknowledge } = cluster;
  if (place !== undefined && !place.first.includes(place.own)) return joiningAt(place, { partitions, limits, acknowledge });
  const initialMembers = place?.first ?? cluster.initialMembers;
  if (join !== undefined && initialMembers !== undefined) {
    throw configError(
      `${file}: cluster: expected initialMembers, to form a new cluster, or join, to join one that runs, found both; a node that joined keeps join`,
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

/** A node that joins is in no list of members that could say which address it opens. */
function endpoint(key: keyof Endpoints, value: string | undefined, file: string): string {
  if (value !== undefined) return value;
  throw configError(`${file}: listen.${key}: expected host:port, since cluster.join does not say what this node binds, found nothing`);
}

/** Replaces keys of the document by variables. Returns which key came from which variable. */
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
      if (before !== undefined) throw configError(`${file}: ${key}: expected a value of its own, found '${member[field]}' as in ${before}`);
      seen.set(value, key);
    }
  }
}
