// The messages of Describe.

import { intendedSet } from './codec-members.ts';
import { request, response } from './codec-parts.ts';
import { storage } from './codec-storage.ts';
import {
  codec,
  convert,
  type Field,
  group,
  message,
  named,
  nonDefault,
  omitted,
  optional,
  optionalKey,
  repeated,
  required,
  type ValueOf,
} from './description.ts';
import { bool, enumeration, openEnumeration, string, uint32, uint64 } from './fields.ts';
import { v1 } from './generated.ts';
import type { ClockStatus } from './types/clocks.ts';
import type { ClusterLimits } from './types/common.ts';
import type { UnfitStatus } from './types/fitness.ts';
import type { IntendedSet, Member } from './types/members.ts';

/** Makes the node delay its response until the partition has a leader other than `except`, or a timeout expires. */
const wantedLeader = group({ partition: named('leaderOf', uint32), except: nonDefault(string) });
export type WantedLeader = ValueOf<typeof wantedLeader>;
const leaderOf = convert(optional(wantedLeader), {
  decode: (wanted) => (wanted?.partition ? wanted : undefined),
  encode: (wanted) => wanted,
});
export const describeRequestCodec = codec(v1, 'DescribeRequest', request({ leaderOf: optionalKey(leaderOf) }));
export const { encode: encodeDescribeRequest, decode: decodeDescribeRequest } = describeRequestCodec;

/** `incarnation` and `peerAddress` are empty if the node's version does not send them. */
const member: Field<Member> = message({ id: string, incarnation: string, peerAddress: string, clientAddress: string });
const membership = message({
  voters: repeated(string),
  learners: repeated(string),
  outgoing: repeated(string),
  members: repeated(member),
  index: uint64,
  isCommitted: bool,
});
export type WireMembership = ValueOf<typeof membership>;

const missingKeys = message({ fetchedBytes: uint64, stalledMs: uint64 });
const unfit: Field<UnfitStatus> = message({ reason: string, forMs: uint64, canServe: bool, missingKeys: omitted(optional(missingKeys)) });
const partition = message({
  partition: uint32,
  role: enumeration([undefined, 'follower', 'pre-candidate', 'candidate', 'leader'], 'role'),
  term: uint64,
  leader: nonDefault(string),
  lastIndex: uint64,
  commitIndex: uint64,
  appliedIndex: uint64,
  appliedOffset: uint64,
  firstOffset: uint64,
  storage: required(optional(storage), 'the description of a partition has no storage field'),
  membership: optional(membership),
  followers: repeated(
    message({ id: string, matchIndex: uint64, isActive: bool, isLinkStalled: omitted(nonDefault(bool)), unfit: omitted(optional(unfit)) }),
  ),
  unfit: omitted(optional(unfit)),
  brokenLinks: omitted(nonDefault(repeated(string))),
  pause: omitted(openEnumeration([undefined, 'unknown', 'paused', 'resumed'])),
});
export interface PartitionDescription extends ValueOf<typeof partition> {
  readonly membership: WireMembership;
}
export type WireFollower = PartitionDescription['followers'][number];

const skewMs = convert(group({ aheadMs: uint64, lateMs: uint64 }), {
  decode: ({ aheadMs, lateMs }) => aheadMs - lateMs,
  encode: (ms) => (ms >= 0 ? { aheadMs: ms, lateMs: 0 } : { aheadMs: 0, lateMs: -ms }),
});
const clockStatus: Field<ClockStatus> = group({
  differences: named('clockDifferences', repeated(message({ node: string, aheadMs: skewMs, than: nonDefault(string) }))),
  ahead: named('timesAhead', repeated(message({ partition: uint32, aheadMs: uint64, until: uint64 }))),
});
/** `undefined` if there is no clock problem. */
const clocks = convert(optional(clockStatus), {
  decode: (status) => (status?.differences.length || status?.ahead.length ? status : undefined),
  encode: (status) => status,
});

const ancestor = message({
  cluster: string,
  forks: repeated(uint64),
  lastIndexes: repeated(uint64),
  hasTarget: bool,
  sourceEnds: omitted(nonDefault(repeated(uint64))),
});
export type Ancestor = ValueOf<typeof ancestor>;

const limits: Field<ClusterLimits> = message({ transactionBytesMax: uint64, locksMax: uint32, lockRows: uint32, recentKeys: uint32 });
const description = response({
  limits: required(optional(limits), 'the limits are missing'),
  protocolMin: uint32,
  protocolMax: uint32,
  members: repeated(member),
  intended: optional(intendedSet),
  partitions: repeated(partition),
  acknowledge: convert(openEnumeration([undefined, 'durable', 'received']), {
    decode: (mode) => mode ?? 'durable',
    encode: (mode) => mode,
  }),
  clocks: optionalKey(omitted(clocks)),
  isProtected: omitted(named('protection', openEnumeration<boolean>([undefined, true, false]))),
  clusterFormat: omitted(nonDefault(uint32)),
  clusterFormatMax: omitted(nonDefault(uint32)),
  dropsAccountHistory: omitted(nonDefault(bool)),
  retention: omitted(optional(message({ keep: string, limit: uint64 }))),
  hasPreservedLog: omitted(nonDefault(bool)),
  ancestry: omitted(nonDefault(repeated(ancestor))),
  isDrill: omitted(nonDefault(bool)),
  expiringClients: omitted(nonDefault(repeated(message({ name: string, expiresAt: uint64 })))),
});
export interface DescribeResponse extends ValueOf<typeof description> {
  readonly intended: IntendedSet;
  readonly partitions: readonly PartitionDescription[];
}
export const describeResponseCodec = codec(
  v1,
  'DescribeResponse',
  convert(description, { decode: withMembership, encode: (described) => described }),
);
export const { encode: encodeDescribeResponse, decode: decodeDescribeResponse } = describeResponseCodec;

/** If the node's version predates membership changes, all members are voters. */
function withMembership(described: ValueOf<typeof description>): DescribeResponse {
  const { members, intended, partitions } = described;
  const allVoters = { voters: members.map(({ id }) => id).sort(), learners: [] };
  const initial = { ...allVoters, outgoing: [], members, index: 0, isCommitted: true };
  return {
    ...described,
    intended: intended ?? allVoters,
    partitions: partitions.map((one) => ({ ...one, membership: one.membership ?? initial })),
  };
}
