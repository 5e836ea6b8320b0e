// The serialized genesis, which is hashed to the cluster id, stored in every data directory, and exchanged during
// bootstrap. It is canonical JSON, with a fixed key order and no white space, so each genesis has exactly one
// serialization. This file does no I/O and no hashing.

import { MEMBERS_MAX, PARTITIONS_MAX } from '../vocabulary/limits.ts';
import { isAddress, isIncarnation, isNodeId } from '../vocabulary/node-id.ts';
import type { ClusterLimits, Genesis, Member, NodeId } from '../vocabulary/types.ts';

/** The format version of the genesis and of the data stored under it. A node rejects any other version. */
export const GENESIS_FORMAT_VERSION = 1;

/**
 * The cluster settings that an operator configures: the genesis without the incarnations, which bootstrap discovers.
 */
export interface ClusterConfiguration {
  readonly partitions: number;
  readonly limits: ClusterLimits;
  /** As in `Genesis`. */
  readonly acknowledge?: 'received';
  readonly restoredFrom?: string;
  readonly paused?: true;
  readonly drill?: true;
  readonly members: readonly Omit<Member, 'incarnation'>[];
}

/** A serialized genesis or configuration is invalid or unsupported. The message names the field and the reason. */
export class GenesisError extends Error {
  override readonly name = 'GenesisError';
}

const LIMIT_KEYS = ['transactionBytesMax', 'locksMax', 'lockRows', 'recentKeys'] as const;
/** Upper bounds of the limits: what one entry (8 MiB), a `u16` count of locks and typed arrays can hold. */
const LIMITS_MAX: ClusterLimits = { transactionBytesMax: 4 * 1024 * 1024, locksMax: 65_535, lockRows: 2 ** 28, recentKeys: 2 ** 28 };
const DIGEST = /^[0-9a-f]{64}$/;

/** Serializes a genesis canonically, with members sorted by id. Its hexadecimal SHA-256 is the cluster id. */
export function genesisTextOf(genesis: Omit<Genesis, 'clusterId'>): string {
  return JSON.stringify({
    formatVersion: genesis.formatVersion,
    partitions: genesis.partitions,
    limits: orderedLimits(genesis.limits),
    ...optionalFields(genesis),
    members: sortedById(genesis.members).map((member) => ({
      id: member.id,
      incarnation: member.incarnation,
      peerAddress: member.peerAddress,
      clientAddress: member.clientAddress,
    })),
  });
}

/**
 * Serializes a configuration canonically, with members sorted by id. Bootstrap requires it to be equal on all nodes.
 */
export function configurationTextOf(configuration: ClusterConfiguration): string {
  return JSON.stringify({
    formatVersion: GENESIS_FORMAT_VERSION,
    partitions: configuration.partitions,
    limits: orderedLimits(configuration.limits),
    ...optionalFields(configuration),
    members: sortedById(configuration.members).map((member) => ({
      id: member.id,
      peerAddress: member.peerAddress,
      clientAddress: member.clientAddress,
    })),
  });
}

type OptionalFields = Pick<Genesis, 'acknowledge' | 'restoredFrom' | 'paused' | 'drill'>;

/** The optional fields, in a fixed order. They are serialized only if they are set. */
function optionalFields({ acknowledge, restoredFrom, paused, drill }: OptionalFields): OptionalFields {
  return {
    ...(acknowledge === undefined ? {} : { acknowledge }),
    ...(restoredFrom === undefined ? {} : { restoredFrom }),
    ...(paused && { paused }),
    ...(drill && { drill }),
  };
}

function orderedLimits(limits: ClusterLimits): ClusterLimits {
  return {
    transactionBytesMax: limits.transactionBytesMax,
    locksMax: limits.locksMax,
    lockRows: limits.lockRows,
    recentKeys: limits.recentKeys,
  };
}

function sortedById<T extends { readonly id: NodeId }>(members: readonly T[]): T[] {
  return [...members].sort((left, right) => (left.id < right.id ? -1 : left.id > right.id ? 1 : 0));
}

/**
 * Parses and validates a genesis, and computes its cluster id with `hash` (the hexadecimal SHA-256 of the UTF-8 text).
 * Throws `GenesisError` if the text is invalid or not canonical.
 */
export function parseGenesis(text: string, hash: (text: string) => string): Genesis {
  const root = parseRecord(text, 'genesis');
  const version = root.formatVersion;
  if (version !== GENESIS_FORMAT_VERSION) {
    throw new GenesisError(
      `genesis: formatVersion is ${JSON.stringify(version)}, but this version supports only ${GENESIS_FORMAT_VERSION}; run the version that created the cluster, or a later one`,
    );
  }
  const members = arrayAt(root, 'members').map(readMember);
  const genesis = {
    formatVersion: GENESIS_FORMAT_VERSION,
    partitions: integerAt(root, 'partitions', PARTITIONS_MAX),
    limits: readLimits(root.limits),
    ...readOptionalFields(root),
    members,
  };
  if (members.length < 1 || members.length > MEMBERS_MAX)
    throw new GenesisError(`genesis: ${members.length} members, not 1 to ${MEMBERS_MAX}`);
  if (new Set(members.map((member) => member.id)).size !== members.length) throw new GenesisError('genesis: two members have the same id');
  if (genesisTextOf(genesis) !== text)
    throw new GenesisError('genesis: not the canonical text (order of keys or members, white space or an unknown key)');
  return { ...genesis, clusterId: hash(text) };
}

function readOptionalFields({ acknowledge, restoredFrom, paused, drill }: Record<string, unknown>): OptionalFields {
  if (acknowledge !== undefined && acknowledge !== 'received') throw new GenesisError('genesis: acknowledge must be absent or "received"');
  if (restoredFrom !== undefined && !(typeof restoredFrom === 'string' && DIGEST.test(restoredFrom))) {
    throw new GenesisError('genesis: restoredFrom is not 64 hexadecimal digits');
  }
  if (paused !== undefined && (paused !== true || restoredFrom === undefined))
    throw new GenesisError('genesis: paused must be absent, or true in a restored cluster');
  if (drill !== undefined && (drill !== true || paused === undefined))
    throw new GenesisError('genesis: drill must be absent, or true in a paused cluster');
  return optionalFields({
    ...(acknowledge === undefined ? {} : { acknowledge }),
    ...(restoredFrom === undefined ? {} : { restoredFrom }),
    ...(paused === true && { paused }),
    ...(drill === true && { drill }),
  });
}

function readLimits(value: unknown): ClusterLimits {
  const record = asRecord(value, 'genesis.limits');
  const limit = (key: (typeof LIMIT_KEYS)[number]) => integerAt(record, key, LIMITS_MAX[key]);
  return {
    transactionBytesMax: limit('transactionBytesMax'),
    locksMax: limit('locksMax'),
    lockRows: limit('lockRows'),
    recentKeys: limit('recentKeys'),
  };
}

function readMember(value: unknown): Member {
  const record = asRecord(value, 'genesis.members');
  const id = stringAt(record, 'id');
  const incarnation = stringAt(record, 'incarnation');
  const peerAddress = stringAt(record, 'peerAddress');
  const clientAddress = stringAt(record, 'clientAddress');
  if (!isNodeId(id)) throw new GenesisError(`genesis: member id ${JSON.stringify(id)} is not 1 to 64 characters of a-z, 0-9 and -`);
  if (!isIncarnation(incarnation)) throw new GenesisError(`genesis: incarnation of ${id} is not 32 hexadecimal digits`);
  if (!isAddress(peerAddress) || !isAddress(clientAddress)) throw new GenesisError(`genesis: an address of ${id} is not host:port`);
  return { id, incarnation, peerAddress, clientAddress };
}

/**
 * The first difference between two serialized configurations, as a path with both values; `undefined` if they are
 * equal.
 */
export function configurationDifference(
  ours: string,
  theirs: string,
): { readonly key: string; readonly ours: string; readonly theirs: string } | undefined {
  if (ours === theirs) return undefined;
  const left = flatten(parseRecord(ours, 'configuration'));
  let right: Map<string, string>;
  try {
    right = flatten(parseRecord(theirs, 'configuration'));
  } catch {
    return { key: 'configuration', ours: 'JSON', theirs: 'unreadable' };
  }
  for (const key of new Set([...left.keys(), ...right.keys()])) {
    const [mine, other] = [left.get(key) ?? 'absent', right.get(key) ?? 'absent'];
    if (mine !== other) return { key, ours: mine, theirs: other };
  }
  return { key: 'configuration', ours: 'canonical', theirs: 'another order of keys' };
}

/** The leaves of a configuration by path, such as `members.n2.peerAddress`. A configuration is two levels deep. */
function flatten(root: Record<string, unknown>): Map<string, string> {
  const leaves = new Map<string, string>();
  for (const [key, value] of Object.entries(root)) {
    const children: [string, unknown][] = Array.isArray(value)
      ? value.map((member: unknown, at) => [`${key}.${memberName(member, at)}`, member])
      : [[key, value]];
    for (const [path, child] of children) {
      if (typeof child !== 'object' || child === null) leaves.set(path, JSON.stringify(child) ?? 'absent');
      else for (const [name, leaf] of Object.entries(child)) leaves.set(`${path}.${name}`, JSON.stringify(leaf) ?? 'absent');
    }
  }
  return leaves;
}

function memberName(member: unknown, at: number): string {
  const id = typeof member === 'object' && member !== null && 'id' in member ? member.id : undefined;
  return typeof id === 'string' ? id : String(at);
}

function parseRecord(text: string, what: string): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new GenesisError(`${what}: not JSON`, { cause });
  }
  return asRecord(value, what);
}

function asRecord(value: unknown, what: string): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new GenesisError(`${what}: not an object`);
  return value as Record<string, unknown>;
}

function arrayAt(record: Record<string, unknown>, key: string): readonly unknown[] {
  const value = record[key];
  if (!Array.isArray(value)) throw new GenesisError(`genesis.${key}: not an array`);
  return value;
}

function stringAt(record: Record<string, unknown>, key: string): string {
  const value = record[key];
  if (typeof value !== 'string') throw new GenesisError(`genesis: ${key} of a member is not a string`);
  return value;
}

function integerAt(record: Record<string, unknown>, key: string, max: number): number {
  const value = record[key];
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 1 || value > max) {
    throw new GenesisError(`genesis: ${key} is ${JSON.stringify(value)}, not an integer from 1 to ${max}`);
  }
  return value;
}
