// The membership of a partition: its Raft configuration and the addresses of its members. In partition 1 it also holds
// the intended set, on which all partitions converge (docs/internals/consensus.md). This file has the serialization
// used in membership entries and snapshots, and the pure rules for the next configuration, which the driver proposes.

import {
  type Configuration,
  compareIds,
  hasDuplicates,
  isJoint,
  isSameConfiguration,
  isSameSet,
  participantsOf,
  sorted,
} from '../vocabulary/configuration.ts';
import { MEMBERSHIP_BYTES_MAX, MEMBERSHIP_NODES_MAX, NODES_RETIRED_MAX } from '../vocabulary/limits.ts';
import { isAddress, isIncarnation, isNodeId } from '../vocabulary/node-id.ts';
import type { Genesis, Member, NodeId } from '../vocabulary/types.ts';

const CLUSTER_LINE = /^([0-9a-f]{64})\n/;
const CLUSTER_LINE_BYTES = 65;

/** The target membership, as operators have requested it. */
export interface IntendedSet {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /** Ids of removed nodes. See docs/internals/consensus.md, "Node ids are never reused". */
  readonly retired: readonly NodeId[];
}

/** An entry of the member list. */
export interface MemberRecord extends Member {
  /**
   * The index in partition 1 of the entry that added the member to the intended set, or last changed its addresses; 0
   * for the genesis. Of two records for one member, the one with the higher index is newer.
   */
  readonly memberSince: number;
}

/** The content of a membership entry. It takes effect at that entry, whether or not the entry is committed. */
export interface Membership extends Configuration {
  /** Exactly the nodes of the configuration and of the intended set, sorted by id. */
  readonly members: readonly MemberRecord[];
  /** Always set in partition 1, and never in other partitions. */
  readonly intended?: IntendedSet;
}

/** A serialized membership is invalid or unsupported. The message gives the reason. */
export class MembershipError extends Error {
  override readonly name = 'MembershipError';
}

/** The membership before the first membership entry: the members of the genesis, all as voters. */
export function genesisMembership({ members }: Pick<Genesis, 'members'>, partition: number): Membership {
  const voters = members.map(({ id }) => id).sort();
  const records = members.map((member) => ({ ...member, memberSince: 0 }));
  return membershipOf({ voters, outgoing: [], learners: [] }, partition === 1 ? { voters, learners: [], retired: [] } : undefined, records);
}

/** Builds a membership, taking the records of its members from `records`. */
export function membershipOf(
  configuration: Configuration,
  intended: IntendedSet | undefined,
  records: readonly MemberRecord[],
): Membership {
  const named = new Set(namesOf(configuration, intended));
  const members = records.filter(({ id }) => named.has(id)).sort((left, right) => compareIds(left.id, right.id));
  return {
    voters: sorted(configuration.voters),
    outgoing: sorted(configuration.outgoing),
    learners: sorted(configuration.learners),
    members,
    ...(intended === undefined ? {} : { intended: sortedSet(intended) }),
  };
}

function sortedSet({ voters, learners, retired }: IntendedSet): IntendedSet {
  return { voters: sorted(voters), learners: sorted(learners), retired: sorted(retired) };
}

// ---- Convergence

/**
 * The next step from the committed configuration `current` toward the intended set. Returns `undefined` if the
 * configuration already matches that set, or a learner must catch up first. `isCaughtUp` returns whether a learner is
 * ready for promotion.
 */
export function nextConfiguration(options: {
  readonly current: Configuration;
  readonly intended: Pick<IntendedSet, 'voters' | 'learners'>;
  readonly isCaughtUp: (learner: NodeId) => boolean;
  /**
   * Other partitions have not yet converged on this partition's intended set. A leaving node then stays a learner here,
   * because it may lead one of them and must learn of the change.
   */
  readonly areOthersBehind: boolean;
}): Configuration | undefined {
  const { current, intended, isCaughtUp, areOthersBehind } = options;
  if (isJoint(current)) return { voters: current.voters, outgoing: [], learners: current.learners };
  const known = new Set(participantsOf(current));
  const isIntended = (id: NodeId) => intended.voters.includes(id) || intended.learners.includes(id);
  const staying = areOthersBehind ? participantsOf(current).filter((id) => !isIntended(id)) : [];
  const learners = sorted([...intended.learners, ...staying]);
  const promoting = intended.voters.filter((id) => !current.voters.includes(id));
  const missing = [...promoting, ...intended.learners].filter((id) => !known.has(id));
  if (missing.length > 0) return { voters: current.voters, outgoing: [], learners: sorted([...current.learners, ...missing]) };
  if (!promoting.every(isCaughtUp)) return undefined;
  if (!isSameSet(intended.voters, current.voters)) {
    return { voters: sorted(intended.voters), outgoing: current.voters, learners };
  }
  const next = { voters: current.voters, outgoing: [], learners };
  return isSameConfiguration(current, next) ? undefined : next;
}

// ---- Serialization

/** Serializes a membership as canonical JSON without white space. */
export function membershipTextOf({ voters, outgoing, learners, members, intended }: Membership): string {
  return JSON.stringify({
    voters,
    outgoing,
    learners,
    members: members.map(({ id, incarnation, peerAddress, clientAddress, memberSince }) => ({
      id,
      incarnation,
      peerAddress,
      clientAddress,
      memberSince,
    })),
    ...(intended === undefined ? {} : { intended: { voters: intended.voters, learners: intended.learners, retired: intended.retired } }),
  });
}

/**
 * Encodes the payload of a membership entry or snapshot record, in ASCII: cluster id, line feed, serialized membership.
 * The id is needed because a cluster restored from a backup has the original cluster's membership entries in its log.
 * Its nodes, including those that join later and replicate that log, must ignore those entries.
 */
export function encodeMembership(membership: Membership, cluster: string): Uint8Array {
  return Uint8Array.from(`${cluster}\n${membershipTextOf(membership)}`, (character) => character.charCodeAt(0));
}

/**
 * Decodes a membership payload. Returns `undefined` if it belongs to another cluster, from whose backup `cluster` was
 * restored. Throws `MembershipError`.
 */
export function decodeMembership(payload: Uint8Array, cluster: string): Membership | undefined {
  const decoded = readMembership(payload);
  return decoded.cluster === cluster ? decoded.membership : undefined;
}

/** Decodes a payload of any cluster, for tools. To apply one, use `decodeMembership`. Throws `MembershipError`. */
export function readMembership(payload: Uint8Array): { readonly cluster: string; readonly membership: Membership } {
  if (payload.length > MEMBERSHIP_BYTES_MAX + CLUSTER_LINE_BYTES)
    throw new MembershipError(`membership: ${payload.length} bytes, which is too large`);
  let text = '';
  for (const byte of payload) text += String.fromCharCode(byte);
  const cluster = CLUSTER_LINE.exec(text)?.[1];
  if (cluster === undefined) throw new MembershipError('membership: it does not begin with a cluster id');
  return { cluster, membership: parseMembership(text.slice(cluster.length + 1)) };
}

/** Parses and validates a serialized membership. Throws `MembershipError` if the text is invalid or not canonical. */
export function parseMembership(text: string): Membership {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new MembershipError('membership: not JSON', { cause });
  }
  const root = recordOf(value, 'membership');
  const configuration = { voters: idsOf(root.voters), outgoing: idsOf(root.outgoing), learners: idsOf(root.learners) };
  const intended = root.intended === undefined ? undefined : intendedOf(recordOf(root.intended, 'membership.intended'));
  if (!Array.isArray(root.members)) throw new MembershipError('membership.members: not an array');
  const members = root.members.map((member: unknown) => memberOf(recordOf(member, 'membership.members')));
  const membership = membershipOf(configuration, intended, members);
  if (membershipTextOf(membership) !== text) {
    throw new MembershipError(
      'membership: not the canonical text (order of keys or ids, white space, an unknown key or an unreferenced member)',
    );
  }
  checkMembership(membership);
  return membership;
}

function checkMembership(membership: Membership): void {
  const { voters, outgoing, learners, members, intended } = membership;
  const { retired = [] } = intended ?? {};
  const lists = [voters, outgoing, learners, intended?.voters ?? [], intended?.learners ?? [], retired, members.map(({ id }) => id)];
  if (lists.some(hasDuplicates)) throw new MembershipError('membership: a node is named twice');
  if (voters.length === 0 || intended?.voters.length === 0) throw new MembershipError('membership: no voters');
  const isBoth = learners.some((id) => voters.includes(id)) || intended?.learners.some((id) => intended.voters.includes(id));
  if (isBoth === true) throw new MembershipError('membership: a node is both voter and learner');
  if (retired.some((id) => intended?.voters.includes(id) === true || intended?.learners.includes(id) === true))
    throw new MembershipError('membership: a retired node is in the intended set');
  if (retired.length > NODES_RETIRED_MAX)
    throw new MembershipError(`membership: ${retired.length} retired nodes, more than ${NODES_RETIRED_MAX}`);
  if (members.length > MEMBERSHIP_NODES_MAX)
    throw new MembershipError(`membership: ${members.length} nodes, more than ${MEMBERSHIP_NODES_MAX}`);
  const missing = namesOf(membership, intended).find((id) => incarnationOf(members, id) === undefined);
  if (missing !== undefined) throw new MembershipError(`membership: no member record for ${missing}`);
}

function intendedOf(record: Record<string, unknown>): IntendedSet {
  return { voters: idsOf(record.voters), learners: idsOf(record.learners), retired: idsOf(record.retired) };
}

function memberOf({ id, incarnation, peerAddress, clientAddress, memberSince }: Record<string, unknown>): MemberRecord {
  const isValid =
    typeof id === 'string' &&
    typeof incarnation === 'string' &&
    typeof peerAddress === 'string' &&
    typeof clientAddress === 'string' &&
    typeof memberSince === 'number' &&
    Number.isSafeInteger(memberSince) &&
    memberSince >= 0 &&
    isNodeId(id) &&
    isIncarnation(incarnation) &&
    isAddress(peerAddress) &&
    isAddress(clientAddress);
  if (!isValid) throw new MembershipError('membership: a member without a valid id, incarnation, address or memberSince');
  return { id, incarnation, peerAddress, clientAddress, memberSince };
}

function idsOf(value: unknown): NodeId[] {
  const isIds = Array.isArray(value) && value.every((id: unknown): id is NodeId => typeof id === 'string' && isNodeId(id));
  if (!isIds) throw new MembershipError('membership: not a list of node ids');
  return value;
}

function recordOf(value: unknown, what: string): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new MembershipError(`${what}: not an object`);
  return value as Record<string, unknown>;
}

function namesOf(configuration: Configuration, intended: IntendedSet | undefined): NodeId[] {
  return [...participantsOf(configuration), ...(intended?.voters ?? []), ...(intended?.learners ?? [])];
}

function incarnationOf(members: readonly Member[], id: NodeId): string | undefined {
  return members.find((member) => member.id === id)?.incarnation;
}

/** Extracts the Raft configuration, which is all that the core needs of a membership. */
export function configurationOf({ voters, outgoing, learners }: Configuration): Configuration {
  return { voters, outgoing, learners };
}
