// The grpc-js definition of the `Peer` service (peer.proto), with the codecs for hellos, introductions and refusals.
// All methods exchange raw bytes, so that a malformed message fails in this code, with a clear reason, and not inside
// grpc-js.
import type { MethodDefinition } from '@grpc/grpc-js';
import { ledgerline } from '#gen/peer.js';
import { asBuffer, checkUint, versionField } from '#protocol';
import { type LocalFormat, NEWEST_CLUSTER_FORMAT } from '../../consensus/ports/cluster-format.ts';
import type { FormingHello, FormingState } from '../../consensus/ports/forming-protocol.ts';
import { isRun, type LogEnds } from '../../consensus/ports/log-ends.ts';
import type { MembershipAt, Sender } from '../../consensus/ports/members-view.ts';
import { MembershipError, membershipTextOf, parseMembership } from '../../consensus/ports/membership.ts';
import { FORMING_TEXT_BYTES_MAX, MEMBERSHIP_BYTES_MAX, PARTITIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import { isAddress, isIncarnation } from '../../consensus/vocabulary/node-id.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { PeerRefusal, PeerRefusalCode } from '../events.ts';
import { VERSION } from '../version.ts';
import { decoded, readNodeId } from './peer-codec.ts';
import { ProtocolError, readInteger } from './wire-numbers.ts';

const wire = ledgerline.peer.v1;

/** The peer protocol versions that a node supports, inclusive. Version N carries data of cluster format N. */
export interface ProtocolRange {
  readonly protocolMin: number;
  readonly protocolMax: number;
}

/** A node supports no version below its cluster format. Without a `LocalFormat`, it supports only 1. */
export function protocolsOf(format: LocalFormat | undefined): ProtocolRange {
  return { protocolMin: format?.current ?? 1, protocolMax: format === undefined ? 1 : NEWEST_CLUSTER_FORMAT };
}

/** Key of the initial metadata with which a node accepts a stream. */
export const ACCEPTED_METADATA = 'ledgerline-accepted';

function raw(bytes: Buffer): Buffer {
  return bytes;
}

function method(name: string, requestStream: boolean): MethodDefinition<Buffer, Buffer> {
  return {
    path: `/ledgerline.peer.v1.Peer/${name}`,
    requestStream,
    responseStream: false,
    requestSerialize: raw,
    requestDeserialize: raw,
    responseSerialize: raw,
    responseDeserialize: raw,
  };
}

export const peerService = {
  introduce: method('Introduce', false),
  control: method('Control', true),
  bulk: method('Bulk', true),
  ask: method('Ask', false),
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
  /** The software version. Nodes before 0.1.0 do not report it. */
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
}

export type IntroduceReply =
  | { readonly kind: 'introduction'; readonly introduction: Introduction }
  | { readonly kind: 'refused'; readonly refusal: PeerRefusal };

/** The first release that supports a cluster format above 1. */
export function firstReleaseOf(format: number): string {
  return format === 2 ? '0.2.0' : '0.3.0';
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

/** Encodes the first frame of a stream. */
export function encodeStreamStart({ hello, logEnds }: StreamStart): Buffer {
  const indexes = logEnds.indexes.map((index) => checkUint(index, 'the end of a log'));
  return asBuffer(wire.Frame.encode({ hello: wireHello(hello), logEnds: { run: logEnds.run, indexes } }).finish());
}

export function wireHello(hello: PeerHello): ledgerline.peer.v1.Hello.$Properties {
  return { ...hello, memberSince: checkUint(hello.memberSince, 'memberSince') };
}

/** Throws `ProtocolError` unless the frame contains exactly a hello and the log ends. */
export function decodeStreamStart(bytes: Uint8Array): StreamStart {
  const frame = decoded(() => wire.Frame.decode(bytes));
  const { hello, logEnds } = frame;
  if (!hello) throw new ProtocolError('the first frame has no Hello');
  if (!logEnds) throw new ProtocolError('the first frame has no LogEnds');
  if (frame.messages !== undefined && frame.messages.length > 0) throw new ProtocolError('messages in the first frame');
  return { hello: readHello(hello), logEnds: readLogEnds(logEnds) };
}

function readLogEnds({ run, indexes }: ledgerline.peer.v1.LogEnds.$Properties): LogEnds {
  if (typeof run !== 'string' || !isRun(run)) throw new ProtocolError('run is not 16 hexadecimal digits');
  const count = indexes?.length ?? 0;
  if (count < 1 || count > PARTITIONS_MAX) throw new ProtocolError(`LogEnds has ${count} indexes, not 1 to ${PARTITIONS_MAX}`);
  return { run, indexes: (indexes ?? []).map((index) => readInteger(index, 0, 'the end of a log')) };
}

/** Throws `ProtocolError`. */
export function readHello(hello: ledgerline.peer.v1.Hello.$Properties): PeerHello {
  const cluster = hello.cluster ?? '';
  const incarnation = hello.incarnation ?? '';
  if (!/^[0-9a-f]{64}$/.test(cluster)) throw new ProtocolError('cluster is not 64 hexadecimal digits');
  if (!isIncarnation(incarnation)) throw new ProtocolError('incarnation is not 32 hexadecimal digits');
  return {
    cluster,
    node: readNodeId(hello.node ?? '', 'node'),
    incarnation,
    protocolMin: readInteger(hello.protocolMin, 0, 'protocol_min'),
    protocolMax: readInteger(hello.protocolMax, 0, 'protocol_max'),
    to: readNodeId(hello.to ?? '', 'to'),
    memberSince: readInteger(hello.memberSince, 0, 'member_since'),
    peerAddress: readAddress(hello.peerAddress, 'peer_address'),
    clientAddress: readAddress(hello.clientAddress, 'client_address'),
    ...versionField(hello.version),
  };
}

function readAddress(text: string | null | undefined, what: string): string {
  if (typeof text !== 'string' || !isAddress(text)) throw new ProtocolError(`${what} is not host:port`);
  return text;
}

// ---- Introductions

export function encodeIntroduction(introduction: Introduction): Buffer {
  return asBuffer(wire.Introduction.encode(wireIntroduction(introduction)).finish());
}

function wireIntroduction({ hello, protocolMin, protocolMax }: Introduction): ledgerline.peer.v1.Introduction.$Properties {
  return {
    node: hello.node,
    incarnation: hello.incarnation,
    protocolMin,
    protocolMax,
    configuration: hello.configuration,
    state: WIRE_STATES[hello.state],
    genesis: hello.genesis ?? '',
    ...(hello.membership === undefined
      ? {}
      : {
          membership: membershipTextOf(hello.membership.membership),
          membershipIndex: checkUint(hello.membership.index, 'membershipIndex'),
        }),
  };
}

const WIRE_STATES: Record<FormingState, ledgerline.peer.v1.FormingState> = {
  unformed: wire.FormingState.FORMING_STATE_UNFORMED,
  saving: wire.FormingState.FORMING_STATE_SAVING,
  formed: wire.FormingState.FORMING_STATE_FORMED,
};

/** Throws `ProtocolError`. The configuration and the genesis are not parsed here. */
export function decodeIntroduction(bytes: Uint8Array): Introduction {
  return readIntroduction(decoded(() => wire.Introduction.decode(bytes)));
}

function readIntroduction(introduction: ledgerline.peer.v1.Introduction.$Properties): Introduction {
  const incarnation = introduction.incarnation ?? '';
  if (!isIncarnation(incarnation)) throw new ProtocolError('incarnation is not 32 hexadecimal digits');
  const configuration = introduction.configuration ?? '';
  const genesis = introduction.genesis ?? '';
  if (configuration.length > FORMING_TEXT_BYTES_MAX || genesis.length > FORMING_TEXT_BYTES_MAX) {
    throw new ProtocolError(`a configuration or genesis of more than ${FORMING_TEXT_BYTES_MAX} bytes`);
  }
  const state = readState(introduction.state);
  if ((state === 'formed') !== (genesis !== '')) throw new ProtocolError(`state ${state} ${genesis === '' ? 'without' : 'with'} a genesis`);
  return {
    hello: {
      node: readNodeId(introduction.node ?? '', 'node'),
      incarnation,
      configuration,
      state,
      genesis: genesis === '' ? undefined : genesis,
      membership: readMembershipAt(introduction, state),
    },
    protocolMin: readInteger(introduction.protocolMin, 0, 'protocol_min'),
    protocolMax: readInteger(introduction.protocolMax, 0, 'protocol_max'),
  };
}

function readMembershipAt(
  { membership, membershipIndex }: ledgerline.peer.v1.Introduction.$Properties,
  state: FormingState,
): MembershipAt | undefined {
  if (typeof membership !== 'string' || membership === '') return undefined;
  if (state !== 'formed') throw new ProtocolError(`state ${state} with a membership`);
  if (membership.length > MEMBERSHIP_BYTES_MAX) throw new ProtocolError(`a membership of more than ${MEMBERSHIP_BYTES_MAX} bytes`);
  try {
    return { index: readInteger(membershipIndex, 0, 'membership_index'), membership: parseMembership(membership) };
  } catch (cause) {
    if (!(cause instanceof MembershipError)) throw cause;
    throw new ProtocolError(cause.message, { cause });
  }
}

function readState(state: number | undefined): FormingState {
  if (state === WIRE_STATES.unformed) return 'unformed';
  if (state === WIRE_STATES.saving) return 'saving';
  if (state === WIRE_STATES.formed) return 'formed';
  throw new ProtocolError(`an unknown forming state ${state}`);
}

export function encodeIntroduceReply(reply: IntroduceReply): Buffer {
  const message =
    reply.kind === 'introduction' ? { introduction: wireIntroduction(reply.introduction) } : { refusal: wireRefusal(reply.refusal) };
  return asBuffer(wire.IntroduceReply.encode(message).finish());
}

/** Throws `ProtocolError`. */
export function decodeIntroduceReply(bytes: Uint8Array): IntroduceReply {
  const reply = decoded(() => wire.IntroduceReply.decode(bytes));
  if (reply.introduction) return { kind: 'introduction', introduction: readIntroduction(reply.introduction) };
  if (reply.refusal) return { kind: 'refused', refusal: readRefusal(reply.refusal) };
  throw new ProtocolError('neither an introduction nor a refusal');
}

// ---- Refusals

const WIRE_CODES: Record<PeerRefusalCode, ledgerline.peer.v1.RefusalCode> = {
  OTHER_CLUSTER: wire.RefusalCode.REFUSAL_CODE_OTHER_CLUSTER,
  UNKNOWN_NODE: wire.RefusalCode.REFUSAL_CODE_UNKNOWN_NODE,
  OTHER_INCARNATION: wire.RefusalCode.REFUSAL_CODE_OTHER_INCARNATION,
  WRONG_NODE: wire.RefusalCode.REFUSAL_CODE_WRONG_NODE,
  PROTOCOL: wire.RefusalCode.REFUSAL_CODE_PROTOCOL,
  FORMING: wire.RefusalCode.REFUSAL_CODE_FORMING,
  MALFORMED: wire.RefusalCode.REFUSAL_CODE_MALFORMED,
  REPLACED: wire.RefusalCode.REFUSAL_CODE_REPLACED,
  REMOVED: wire.RefusalCode.REFUSAL_CODE_REMOVED,
  ROLLED_BACK: wire.RefusalCode.REFUSAL_CODE_ROLLED_BACK,
};
const CODES: ReadonlyMap<number, PeerRefusalCode> = new Map(
  Object.entries(WIRE_CODES).map(([code, number]) => [number, code as PeerRefusalCode] as const),
);

export function wireRefusal(refusal: PeerRefusal): ledgerline.peer.v1.Refusal.$Properties {
  return { code: WIRE_CODES[refusal.code], detail: refusal.detail };
}

/** An unknown code from a later version is mapped to `MALFORMED`. Its detail still describes the problem. */
export function readRefusal(refusal: ledgerline.peer.v1.Refusal.$Properties): PeerRefusal {
  return { code: CODES.get(refusal.code ?? 0) ?? 'MALFORMED', detail: (refusal.detail ?? '').slice(0, 1_000) };
}

/**
 * A key for deduplicating refusals in the log. The detail of `REMOVED` is excluded, because it contains an index that
 * keeps changing.
 */
export function dedupKeyOf({ code, detail }: PeerRefusal): string {
  return code === 'REMOVED' ? code : detail;
}

export function encodeStreamEnd(refusal: PeerRefusal | undefined): Buffer {
  return asBuffer(wire.StreamEnd.encode(refusal === undefined ? {} : { refusal: wireRefusal(refusal) }).finish());
}

/** Decodes why the peer closed a stream. Returns `undefined` if it gave no reason. Throws `ProtocolError`. */
export function decodeStreamEnd(bytes: Uint8Array): PeerRefusal | undefined {
  const end = decoded(() => wire.StreamEnd.decode(bytes));
  return end.refusal ? readRefusal(end.refusal) : undefined;
}
