// The grpc-js definition of the `Peer` service (peer.proto), with the codecs for hellos, introductions and refusals.
// All methods exchange raw bytes, so that a malformed message fails in this code, with a clear reason, and not inside
// grpc-js.

import type { MethodDefinition } from '@grpc/grpc-js';
import { FORMATS, isClusterFormat } from '#model/formats.js';
import { description, type Field, isOutdatedNode, OLDEST_NODE_VERSION, scalars, versionField } from '#protocol';
import { type LocalFormat, NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { FormingHello } from '../../consensus/ports/forming-protocol.ts';
import { isRun, type LogEnds } from '../../consensus/ports/log-ends.ts';
import type { MembershipAt, Sender } from '../../consensus/ports/members-view.ts';
import { type Membership, MembershipError, membershipTextOf, parseMembership } from '../../consensus/ports/membership.ts';
import { FORMING_TEXT_BYTES_MAX, MEMBERSHIP_BYTES_MAX, PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { isAddress, isIncarnation } from '../../consensus/vocabulary/node-id.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { PeerRefusal, PeerRefusalCode } from '../events.ts';
import { VERSION } from '../version.ts';
import { integer, nodeId, peerCodec, text, validated } from './peer-fields.ts';
import { ProtocolError } from './wire-numbers.ts';

const { checked, convert, group, message, nonDefault, omitted, oneof, optional, optionalKey, repeated, required } = description;
const { enumeration, openEnumeration, string } = scalars;

/** The peer protocol versions that a node supports, inclusive. Version N carries data of cluster format N. */
export interface ProtocolRange {
  readonly protocolMin: number;
  readonly protocolMax: number;
}

/** A node supports no version below its cluster format. Without a `LocalFormat`, it supports only 1. */
export function protocolsOf(format: LocalFormat | undefined): ProtocolRange {
  return { protocolMin: format?.current ?? 1, protocolMax: format === undefined ? 1 : NEWEST_CLUSTER_FORMAT };
}

function raw(bytes: Buffer): Buffer {
  return bytes;
}

function method(name: string): MethodDefinition<Buffer, Buffer> {
  return {
    path: `/ledgerline.peer.v1.Peer/${name}`,
    requestStream: false,
    responseStream: false,
    requestSerialize: raw,
    requestDeserialize: raw,
    responseSerialize: raw,
    responseDeserialize: raw,
  };
}

export const peerService = {
  introduce: method('Introduce'),
  ask: method('Ask'),
};

/** The membership details that a node reports to the peers that it dials. */
export interface OwnMembership {
  /** The index in partition 1 of the entry that made the node a member, or 0 for a member of the genesis. */
  readonly memberSince: number;
  /** host:port. */
  readonly peerAddress: string;
  readonly clientAddress: string;
}

/** Identifies the node that opens a stream, and the node that it intends to reach. */
export interface PeerHello extends Sender, OwnMembership, ProtocolRange {
  readonly cluster: string;
  readonly to: NodeId;
  /** The software version. A peer that reports none, or a malformed one, is refused. */
  readonly version?: string;
}

/** The part that all hellos of a node have in common. */
export interface DialingNode {
  readonly clusterId: string;
  readonly id: NodeId;
  readonly incarnation: string;
  /** Called before each hello, because the node's own membership can change while it runs. */
  readonly own: () => OwnMembership;
  readonly format?: LocalFormat | undefined;
}

/** The hello that this node sends to `to`. */
export function helloOf({ clusterId, id, incarnation, own, format }: DialingNode, to: NodeId): PeerHello {
  const { memberSince, peerAddress, clientAddress } = own();
  const protocol = protocolsOf(format);
  return { cluster: clusterId, node: id, incarnation, ...protocol, to, memberSince, peerAddress, clientAddress, version: VERSION };
}

/** An introduction with the protocol range of its sender. */
export interface Introduction extends ProtocolRange {
  readonly hello: FormingHello;
  readonly ancestry?: string | undefined;
}

export type IntroduceReply =
  | { readonly kind: 'introduction'; readonly introduction: Introduction }
  | { readonly kind: 'refused'; readonly refusal: PeerRefusal };

/** The first release that supports a cluster format, and that this node accepts as a peer. */
export function firstReleaseOf(format: number): string {
  const { release } = FORMATS[isClusterFormat(format) ? format : NEWEST_CLUSTER_FORMAT];
  return isOutdatedNode(release) ? OLDEST_NODE_VERSION : release;
}

/** Returns a refusal if the two nodes have no protocol version in common. */
export function protocolRefusal(other: ProtocolRange, format?: LocalFormat): PeerRefusal | undefined {
  const own = protocolsOf(format);
  if (other.protocolMin <= own.protocolMax && other.protocolMax >= own.protocolMin) return undefined;
  if (other.protocolMax >= 1 && other.protocolMax < own.protocolMin) {
    // The outdated node logs this text verbatim.
    const needs = `the cluster has format ${own.protocolMin}, which needs version ${firstReleaseOf(own.protocolMin)} or later`;
    return { code: 'PROTOCOL', detail: `${needs}: upgrade the refused node, and start it again` };
  }
  const detail =
    `it speaks versions ${other.protocolMin} to ${other.protocolMax} of the peer protocol, this node ${own.protocolMin} to ${own.protocolMax}: ` +
    'run releases that have a version in common';
  return { code: 'PROTOCOL', detail };
}

// ---- Hello

/** The content of the first frame of a stream. */
export interface StreamStart {
  readonly hello: PeerHello;
  readonly logEnds: LogEnds;
}

const incarnation = text(isIncarnation, '32 hexadecimal digits');
const address = text(isAddress, 'host:port');
const protocolRange = { protocolMin: integer(0), protocolMax: integer(0) };

export const helloField: Field<PeerHello> = message({
  cluster: text((id) => /^[0-9a-f]{64}$/.test(id), '64 hexadecimal digits'),
  node: nodeId,
  incarnation,
  ...protocolRange,
  to: nodeId,
  memberSince: integer(0),
  peerAddress: address,
  clientAddress: address,
  version: omitted(convert(optional(string), { decode: (reported) => versionField(reported).version, encode: (own) => own })),
});

const indexes = checked(repeated(integer(0, { what: 'the end of a log' })), ({ length }) =>
  length < 1 || length > PARTITIONS_MAX ? `LogEnds has ${length} indexes, not 1 to ${PARTITIONS_MAX}` : undefined,
);
const firstFrame = message({
  hello: required(optional(helloField), 'the first frame has no Hello'),
  logEnds: required(optional(message({ run: text(isRun, '16 hexadecimal digits'), indexes })), 'the first frame has no LogEnds'),
  messages: omitted(checked(nonDefault(repeated(message({}))), (messages) => messages && 'messages in the first frame')),
});

/** The first frame of a stream contains exactly a hello and the log ends. */
export const { encode: encodeStreamStart, decode: decodeStreamStart } = peerCodec<StreamStart>('Frame', firstFrame);

// ---- Refusals

/** Indexed by the value of `RefusalCode` on the wire. */
const REFUSAL_CODES: readonly (PeerRefusalCode | undefined)[] = [
  undefined,
  'OTHER_CLUSTER',
  'UNKNOWN_NODE',
  'OTHER_INCARNATION',
  'WRONG_NODE',
  'PROTOCOL',
  'FORMING',
  'MALFORMED',
  'REPLACED',
  'REMOVED',
  'ROLLED_BACK',
];
/** The details of a refusal or failure are truncated to this length. */
const DETAIL_CHARACTERS_MAX = 1_000;

export const detailField = validated(string, (detail) => detail.slice(0, DETAIL_CHARACTERS_MAX));

/** An unknown code from a later version is mapped to `MALFORMED`. Its detail still describes the problem. */
export const refusalField: Field<PeerRefusal> = message({
  code: validated(openEnumeration(REFUSAL_CODES), (code) => code ?? 'MALFORMED'),
  detail: detailField,
});

/** Why the peer closed a stream, or `undefined` if it gave no reason. */
export const { encode: encodeStreamEnd, decode: decodeStreamEnd } = peerCodec(
  'StreamEnd',
  convert(message({ refusal: optional(refusalField) }), { decode: ({ refusal }) => refusal, encode: (refusal) => ({ refusal }) }),
);

/**
 * A key for deduplicating refusals in the log. The detail of `REMOVED` is excluded, because it contains an index that
 * keeps changing.
 */
export function dedupKeyOf({ code, detail }: PeerRefusal): string {
  return code === 'REMOVED' ? code : detail;
}

// ---- Introductions

const membershipAt = convert(group({ membership: nonDefault(string), membershipIndex: optional(integer(0)) }), {
  decode: ({ membership, membershipIndex: index = 0 }): MembershipAt | undefined =>
    membership === undefined ? undefined : { index, membership: readMembership(membership) },
  encode: (at) => ({ membership: at && membershipTextOf(at.membership), membershipIndex: at?.index }),
});

function readMembership(membership: string): Membership {
  if (membership.length > MEMBERSHIP_BYTES_MAX) throw new ProtocolError(`a membership of more than ${MEMBERSHIP_BYTES_MAX} bytes`);
  try {
    return parseMembership(membership);
  } catch (cause) {
    if (!(cause instanceof MembershipError)) throw cause;
    throw new ProtocolError(cause.message, { cause });
  }
}

/** The configuration and the genesis are not parsed here. */
const formingHello: Field<FormingHello> = group({
  node: nodeId,
  incarnation,
  configuration: string,
  state: enumeration([undefined, 'unformed', 'saving', 'formed'], 'forming state'),
  genesis: convert(string, { decode: (genesis) => genesis || undefined, encode: (genesis) => genesis ?? '' }),
  membership: membershipAt,
});

function formingProblem({ configuration, state, genesis = '', membership }: FormingHello): string | undefined {
  if (configuration.length > FORMING_TEXT_BYTES_MAX || genesis.length > FORMING_TEXT_BYTES_MAX)
    return `a configuration or genesis of more than ${FORMING_TEXT_BYTES_MAX} bytes`;
  if ((state === 'formed') !== (genesis !== '')) return `state ${state} ${genesis === '' ? 'without' : 'with'} a genesis`;
  return membership !== undefined && state !== 'formed' ? `state ${state} with a membership` : undefined;
}

const introduction: Field<Introduction> = message({
  hello: checked(formingHello, formingProblem),
  ...protocolRange,
  ancestry: optionalKey(omitted(nonDefault(string))),
});
export const { encode: encodeIntroduction, decode: decodeIntroduction } = peerCodec('Introduction', introduction);

export const { encode: encodeIntroduceReply, decode: decodeIntroduceReply } = peerCodec<IntroduceReply>(
  'IntroduceReply',
  oneof({ introduction: group({ introduction }), refused: group({ refusal: refusalField }) }, 'neither an introduction nor a refusal'),
);
