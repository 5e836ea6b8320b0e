// The messages that change the cluster: ChangeMembers, TransferLeadership and FinalizeUpgrade.

import { answer, request, response } from './codec-parts.ts';
import {
  codec,
  type Field,
  group,
  message,
  named,
  nonDefault,
  omitted,
  oneof,
  optional,
  repeated,
  required,
  type ValueOf,
} from './description.ts';
import { bool, enumeration, string, uint32 } from './fields.ts';
import { v1 } from './generated.ts';
import type { IntendedSet } from './types/members.ts';

const MEMBERS_REFUSAL_CODES = [
  undefined,
  'CHANGE_UNDER_WAY',
  'NO_QUORUM',
  'UNKNOWN_MEMBER',
  'ALREADY_A_MEMBER',
  'ID_USED',
  'LAST_VOTER',
  'TOO_MANY_MEMBERS',
  'UNREACHABLE',
  'ALREADY_FORMED',
] as const;

export const intendedSet: Field<IntendedSet> = message({ voters: repeated(string), learners: repeated(string) });
const newMember = message({ id: string, peerAddress: string, clientAddress: string });
export type WireNewMember = ValueOf<typeof newMember>;

const change = oneof(
  {
    add: newMember,
    update: newMember,
    remove: message({ id: string, force: bool }),
    replace: message({ id: string, by: required(optional(newMember), 'the new node is missing') }),
    promote: group({ id: named('promote', string) }),
  },
  'the change is missing',
);
export type WireMembersChange = ValueOf<typeof change>;
export const changeMembersRequestCodec = codec(v1, 'ChangeMembersRequest', request({ change }));
export const { encode: encodeChangeMembersRequest, decode: decodeChangeMembersRequest } = changeMembersRequestCodec;

export const changeMembersResponseCodec = codec(
  v1,
  'ChangeMembersResponse',
  response({
    answer: answer({
      'members-refused': named(
        'membersRefusal',
        message({ code: enumeration(MEMBERS_REFUSAL_CODES, 'members refusal code'), detail: string }),
      ),
      'members-changed': named('changed', message({ changed: bool, intended: required(optional(intendedSet), 'the result is missing') })),
    }),
  }),
);
export const { encode: encodeChangeMembersResponse, decode: decodeChangeMembersResponse } = changeMembersResponseCodec;
export type ChangeMembersResponse = ValueOf<typeof changeMembersResponseCodec>;
export type ChangeMembersAnswer = ChangeMembersResponse['answer'];
export type WireMembersRefusal = Extract<ChangeMembersAnswer, { kind: 'members-refused' }>;
export type WireMembersRefusalCode = WireMembersRefusal['code'];

/** Without `to`, the leader picks the node that can take over soonest. */
export const transferLeadershipRequestCodec = codec(
  v1,
  'TransferLeadershipRequest',
  request({ partition: uint32, to: nonDefault(string) }),
);
export const { encode: encodeTransferLeadershipRequest, decode: decodeTransferLeadershipRequest } = transferLeadershipRequestCodec;

export const transferLeadershipResponseCodec = codec(
  v1,
  'TransferLeadershipResponse',
  response({
    answer: answer({
      'not-taken': group({ to: named('notTakenBy', required(nonDefault(string), 'the result is missing')) }),
      transferred: message({ leader: required(nonDefault(string), 'the new leader is missing'), changed: bool }),
    }),
  }),
);
export const { encode: encodeTransferLeadershipResponse, decode: decodeTransferLeadershipResponse } = transferLeadershipResponseCodec;
export type TransferLeadershipResponse = ValueOf<typeof transferLeadershipResponseCodec>;
export type TransferLeadershipAnswer = TransferLeadershipResponse['answer'];

export const finalizeUpgradeRequestCodec = codec(v1, 'FinalizeUpgradeRequest', request({ format: omitted(nonDefault(uint32)) }));
export const { encode: encodeFinalizeUpgradeRequest, decode: decodeFinalizeUpgradeRequest } = finalizeUpgradeRequestCodec;

export const finalizeUpgradeResponseCodec = codec(
  v1,
  'FinalizeUpgradeResponse',
  response({
    answer: answer({
      blocked: message({ outdated: repeated(string), unreachable: repeated(string) }),
      finalized: message({ changed: bool, pending: repeated(string), format: omitted(nonDefault(uint32)) }),
    }),
  }),
);
export const { encode: encodeFinalizeUpgradeResponse, decode: decodeFinalizeUpgradeResponse } = finalizeUpgradeResponseCodec;
export type FinalizeUpgradeResponse = ValueOf<typeof finalizeUpgradeResponseCodec>;
export type FinalizeUpgradeAnswer = FinalizeUpgradeResponse['answer'];
export type UpgradeBlocked = Extract<FinalizeUpgradeAnswer, { kind: 'blocked' }>;

/** For example `n1 runs an earlier version; n2, n3 cannot be reached`. */
export function blockedText({ outdated, unreachable }: Omit<UpgradeBlocked, 'kind'>): string {
  return [
    ...(outdated.length === 0 ? [] : [`${outdated.join(', ')} ${outdated.length === 1 ? 'runs' : 'run'} an earlier version`]),
    ...(unreachable.length === 0 ? [] : [`${unreachable.join(', ')} cannot be reached`]),
  ].join('; ');
}
