// Converts Raft messages between the wire format (peer.proto) and the domain types (consensus/vocabulary/messages.ts).
// All incoming data is validated here, once: a decoded message is well-formed, but its content may still be wrong.
// Payloads are not copied: they are subarrays of an incoming frame, and chunks of an outgoing one.

import { ledgerline } from '#gen/peer.js';
import { asBuffer, checkUint, ENTRY_TYPES, varintBytes, writeVarint } from '#protocol';
import { MembershipError, readMembership } from '../../consensus/ports/membership.ts';
import { isBatch } from '../../consensus/vocabulary/batch.ts';
import {
  type AddressReport,
  type FitnessReport,
  type KeyReport,
  UNFIT_REASONS,
  type UnfitReason,
} from '../../consensus/vocabulary/fitness.ts';
import {
  ENTRY_OVERHEAD_BYTES,
  ENTRY_PAYLOAD_BYTES_MAX,
  PARTITIONS_MAX,
  PEER_APPEND_ENTRIES_MAX,
} from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { ClockSample, Message, PeerMessage } from '../../consensus/vocabulary/messages.ts';
import { isNodeId } from '../../consensus/vocabulary/node-id.ts';
import { isCompletePoint } from '../../consensus/vocabulary/snapshot-point.ts';
import { DIGEST_BYTES, type EntryBody, type EntryType, type NodeId } from '../../consensus/vocabulary/types.ts';
import { ProtocolError, readInteger } from './wire-numbers.ts';

const wire = ledgerline.peer.v1;
type WireMessage = ledgerline.peer.v1.Message.$Properties;
type WireEntry = ledgerline.peer.v1.Entry.$Properties;

/** Tags of the length-delimited fields written by hand: field number and wire type 2, as in peer.proto. */
const TAG_FRAME_MESSAGE = (2 << 3) | 2;
const TAG_MESSAGE_FROM = (2 << 3) | 2;
const TAG_MESSAGE_TO = (3 << 3) | 2;
const TAG_MESSAGE_APPEND = (9 << 3) | 2;
const TAG_MESSAGE_ACCEPTED = (10 << 3) | 2;
const TAG_MESSAGE_FITNESS = (18 << 3) | 2;
const TAG_FITNESS_REASON = (1 << 3) | 2;
const TAG_FITNESS_STALLED_PEER = (6 << 3) | 2;
const TAG_FITNESS_DOWN_PEER = (7 << 3) | 2;
const TAG_FITNESS_KEYS = (8 << 3) | 2;
const TAG_FITNESS_ADDRESSES = (9 << 3) | 2;
const TAG_ADDRESSES_REACHED = (1 << 3) | 2;
const TAG_ADDRESSES_MISSED = (2 << 3) | 2;
const TAG_ADDRESSES_SUSPECT = (3 << 3) | 2;
const TAG_APPEND_DIGEST = (4 << 3) | 2;
const TAG_APPEND_ENTRY = (5 << 3) | 2;
const TAG_ENTRY_PAYLOAD = (6 << 3) | 2;

/** Validates a node id received from a peer. Throws `ProtocolError`. */
export function readNodeId(text: string, what: string): NodeId {
  if (!isNodeId(text)) throw new ProtocolError(`${what} is not a node id`);
  return text;
}

// ---- Encoding

/** An encoded message as a sequence of chunks. Numbers are written as varints, and byte arrays verbatim. */
interface Parts {
  readonly pieces: (number | Uint8Array)[];
  bytes: number;
}

/** Appends a tag, and the value or the length of its field. */
function pushTagged(parts: Parts, tag: number, value: number): void {
  parts.pieces.push(tag, value);
  parts.bytes += varintBytes(tag) + varintBytes(value);
}

/** Appends an integer field, unless it has the default value. */
function pushUint(parts: Parts, field: number, value: number, name: string): void {
  if (checkUint(value, name) !== 0) pushTagged(parts, field << 3, value);
}

/** Each ASCII character is its own varint. */
function pushAscii(parts: Parts, tag: number, text: string): void {
  pushTagged(parts, tag, text.length);
  for (let at = 0; at < text.length; at++) parts.pieces.push(text.charCodeAt(at));
  parts.bytes += text.length;
}

/** Starts a nested message, and returns the position of its length. That holds the start until `endNested`. */
function beginNested(parts: Parts, tag: number): number {
  parts.bytes += varintBytes(tag);
  return parts.pieces.push(tag, parts.bytes) - 1;
}

function endNested(parts: Parts, lengthAt: number): void {
  const bytes = parts.bytes - (parts.pieces[lengthAt] as number);
  parts.pieces[lengthAt] = bytes;
  parts.bytes += varintBytes(bytes);
}

function pushBytes(parts: Parts, bytes: Uint8Array): void {
  if (bytes.length === 0) return;
  parts.pieces.push(bytes);
  parts.bytes += bytes.length;
}

/** Larger chunks are passed by reference, because copying them would cost more than an extra chunk. */
const COPIED_BYTES_MAX = 2 * 1024;

/** Encodes the messages as the chunks of one frame. Large payloads are referenced, not copied. */
export function encodeChunks(messages: readonly PeerMessage[]): Buffer[] {
  const frame: Parts = { pieces: [], bytes: 0 };
  for (const message of messages) pushMessage(frame, message);
  let copied = frame.bytes;
  for (const piece of frame.pieces) if (isLarge(piece)) copied -= piece.length;
  const target = Buffer.allocUnsafe(copied);
  const pieces: Buffer[] = [];
  let start = 0;
  let at = 0;
  for (const piece of frame.pieces) {
    if (typeof piece === 'number') {
      at = writeVarint(target, at, piece);
    } else if (piece.length > COPIED_BYTES_MAX) {
      pieces.push(target.subarray(start, at), asBuffer(piece));
      start = at;
    } else {
      target.set(piece, at);
      at += piece.length;
    }
  }
  if (start < at || pieces.length === 0) pieces.push(target.subarray(start, at));
  return pieces;
}

/** A frame without messages, of a little more than `bytes` bytes. */
export function encodePadding(bytes: number): Buffer {
  return asBuffer(wire.Frame.encode({ padding: new Uint8Array(bytes) }).finish());
}

function isLarge(piece: number | Uint8Array): piece is Uint8Array {
  return typeof piece !== 'number' && piece.length > COPIED_BYTES_MAX;
}

/** The two messages of a commit are encoded by hand, with the field numbers of peer.proto. */
function pushMessage(parts: Parts, peerMessage: PeerMessage): void {
  const lengthAt = beginNested(parts, TAG_FRAME_MESSAGE);
  const { from, to, term } = peerMessage.message;
  pushUint(parts, 1, peerMessage.partition, 'partition');
  pushAscii(parts, TAG_MESSAGE_FROM, from);
  pushAscii(parts, TAG_MESSAGE_TO, to);
  pushUint(parts, 4, term, 'term');
  if ('entries' in peerMessage) {
    pushAppend(parts, peerMessage);
  } else {
    const { message, clock, isFull, canWait, fitness } = peerMessage;
    if (message.kind === 'append-accepted') pushAccepted(parts, message.matchIndex);
    else pushBytes(parts, wire.Message.encode(wireKindOf(message)).finish());
    if (clock !== undefined) pushBytes(parts, wire.Message.encode({ clock: checkedClock(clock) }).finish());
    if (isFull === true) pushUint(parts, 16, 1, 'isFull');
    if (canWait === true) pushUint(parts, 17, 1, 'canWait');
    if (fitness !== undefined) pushFitness(parts, fitness);
  }
  endNested(parts, lengthAt);
}

function pushAccepted(parts: Parts, matchIndex: number): void {
  const lengthAt = beginNested(parts, TAG_MESSAGE_ACCEPTED);
  pushUint(parts, 1, matchIndex, 'matchIndex');
  endNested(parts, lengthAt);
}

function pushFitness(parts: Parts, report: FitnessReport): void {
  const lengthAt = beginNested(parts, TAG_MESSAGE_FITNESS);
  if (report.reason !== undefined) pushAscii(parts, TAG_FITNESS_REASON, report.reason);
  pushUint(parts, 2, report.appliedIndex, 'appliedIndex');
  pushUint(parts, 3, report.waitMs, 'waitMs');
  pushUint(parts, 4, report.logWriteMs, 'logWriteMs');
  pushUint(parts, 5, report.stateWriteMs, 'stateWriteMs');
  for (const node of report.stalledPeers) pushAscii(parts, TAG_FITNESS_STALLED_PEER, node);
  for (const node of report.downPeers) pushAscii(parts, TAG_FITNESS_DOWN_PEER, node);
  if (report.keys !== undefined) pushKeyReport(parts, report.keys);
  if (report.addresses !== undefined) pushAddressReport(parts, report.addresses);
  if (report.order !== undefined) {
    pushUint(parts, 10, report.order.run, 'run');
    pushUint(parts, 11, report.order.sequence, 'sequence');
  }
  endNested(parts, lengthAt);
}

function pushAddressReport(parts: Parts, { reached, missed, suspects }: AddressReport): void {
  const lengthAt = beginNested(parts, TAG_FITNESS_ADDRESSES);
  for (const node of reached) pushAscii(parts, TAG_ADDRESSES_REACHED, node);
  for (const node of missed) pushAscii(parts, TAG_ADDRESSES_MISSED, node);
  for (const node of suspects) pushAscii(parts, TAG_ADDRESSES_SUSPECT, node);
  endNested(parts, lengthAt);
}

function pushKeyReport(parts: Parts, report: KeyReport): void {
  const lengthAt = beginNested(parts, TAG_FITNESS_KEYS);
  pushUint(parts, 1, Number(report.isMissing), 'isMissing');
  pushUint(parts, 2, report.flushedOffset, 'flushedOffset');
  pushUint(parts, 3, report.replicatedOffset, 'replicatedOffset');
  endNested(parts, lengthAt);
}

function checkedClock(clock: ClockSample): ClockSample {
  for (const [name, value] of Object.entries(clock)) checkUint(value, name);
  return clock;
}

function pushAppend(parts: Parts, { message, entries, digestBefore }: Extract<PeerMessage, { readonly entries: unknown }>): void {
  const lengthAt = beginNested(parts, TAG_MESSAGE_APPEND);
  pushUint(parts, 1, message.previousIndex, 'previousIndex');
  pushUint(parts, 2, message.previousTerm, 'previousTerm');
  pushUint(parts, 3, message.commit, 'commit');
  pushTagged(parts, TAG_APPEND_DIGEST, digestBefore.length);
  pushBytes(parts, digestBefore);
  for (const { term, type, timestamp, firstOffset, count, payload } of entries) {
    const entryLengthAt = beginNested(parts, TAG_APPEND_ENTRY);
    pushUint(parts, 1, term, 'term');
    pushUint(parts, 2, ENTRY_TYPES.indexOf(type), 'type');
    pushUint(parts, 3, timestamp, 'timestamp');
    pushUint(parts, 4, firstOffset, 'firstOffset');
    pushUint(parts, 5, count, 'count');
    if (payload.length > 0) pushTagged(parts, TAG_ENTRY_PAYLOAD, payload.length);
    pushBytes(parts, payload);
    endNested(parts, entryLengthAt);
  }
  endNested(parts, lengthAt);
}

/** Converts an entry for the generated encoder. */
export function wireEntryOf(entry: EntryBody): WireEntry {
  return {
    term: checkUint(entry.term, 'term'),
    type: ENTRY_TYPES.indexOf(entry.type),
    timestamp: checkUint(entry.timestamp, 'timestamp'),
    firstOffset: checkUint(entry.firstOffset, 'firstOffset'),
    count: checkUint(entry.count, 'count'),
    payload: entry.payload,
  };
}

function wireKindOf(message: Exclude<Message, { readonly kind: 'append' | 'append-accepted' }>): WireMessage {
  const uint = checkUint;
  switch (message.kind) {
    case 'pre-vote-request':
      return { preVoteRequest: { lastIndex: uint(message.lastIndex, 'lastIndex'), lastTerm: uint(message.lastTerm, 'lastTerm') } };
    case 'pre-vote-reply':
      return { preVoteReply: { granted: message.granted } };
    case 'vote-request':
      return {
        voteRequest: {
          lastIndex: uint(message.lastIndex, 'lastIndex'),
          lastTerm: uint(message.lastTerm, 'lastTerm'),
          isTransfer: message.isTransfer,
        },
      };
    case 'vote-reply':
      return { voteReply: { granted: message.granted } };
    case 'append-received':
      return { appendReceived: { matchIndex: uint(message.matchIndex, 'matchIndex') } };
    case 'append-rejected':
      return {
        appendRejected: {
          rejectedIndex: uint(message.rejectedIndex, 'rejectedIndex'),
          hintIndex: uint(message.hintIndex, 'hintIndex'),
          hintTerm: uint(message.hintTerm, 'hintTerm'),
        },
      };
    case 'install-snapshot':
      return { installSnapshot: { index: uint(message.index, 'index'), indexTerm: uint(message.indexTerm, 'indexTerm') } };
    case 'timeout-now':
      return { timeoutNow: {} };
    case 'heartbeat':
      return { heartbeat: { commit: uint(message.commit, 'commit'), round: uint(message.round, 'round'), ...quietFlagOf(message) } };
    case 'heartbeat-reply':
      return { heartbeatReply: { round: uint(message.round, 'round') } };
  }
}

/** The flag is absent unless it is set, both on the wire and in a decoded heartbeat. */
function quietFlagOf({ isQuiet }: { readonly isQuiet?: boolean }): { readonly isQuiet?: true } {
  return isQuiet === true ? { isQuiet } : {};
}

// ---- Decoding

/** Decodes the messages of one frame. Payloads and digests are subarrays of `bytes`. Throws only `ProtocolError`. */
export function decodeFrame(bytes: Uint8Array): PeerMessage[] {
  let frame: ledgerline.peer.v1.Frame.$Properties;
  try {
    frame = wire.Frame.decode(bytes);
  } catch (cause) {
    throw new ProtocolError(`not a message of this protocol: ${messageOf(cause)}`, { cause });
  }
  if (frame.hello) throw new ProtocolError('a Hello in a later frame');
  return (frame.messages ?? []).map(readMessage);
}

function readMessage(message: WireMessage): PeerMessage {
  const partition = readInteger(message.partition, 1, 'partition');
  if (partition > PARTITIONS_MAX) throw new ProtocolError(`partition is ${partition}, more than ${PARTITIONS_MAX}`);
  const addressed = {
    from: readNodeId(message.from ?? '', 'from'),
    to: readNodeId(message.to ?? '', 'to'),
    term: readInteger(message.term, 1, 'term'),
  };
  if (message.append) return readAppend(partition, message.append, addressed);
  const small: Writable<Exclude<PeerMessage, { readonly entries: unknown }>> = {
    partition,
    message: Object.assign(addressed, readKind(message, addressed.term)),
  };
  if (message.clock) small.clock = readClock(message.clock);
  if (message.isFull) small.isFull = true;
  if (message.canWait) small.canWait = true;
  if (message.fitness) small.fitness = readFitness(message.fitness);
  return small;
}

function readFitness(report: ledgerline.peer.v1.Fitness.$Properties): FitnessReport {
  const run = readInteger(report.run, 0, 'run');
  return {
    reason: Object.hasOwn(UNFIT_REASONS, report.reason ?? '') ? (report.reason as UnfitReason) : undefined,
    appliedIndex: readInteger(report.appliedIndex, 0, 'applied_index'),
    waitMs: readInteger(report.waitMs, 0, 'wait_ms'),
    logWriteMs: readInteger(report.logWriteMs, 0, 'log_write_ms'),
    stateWriteMs: readInteger(report.stateWriteMs, 0, 'state_write_ms'),
    stalledPeers: (report.stalledPeers ?? []).map((node) => readNodeId(node, 'a stalled peer')),
    downPeers: (report.downPeers ?? []).map((node) => readNodeId(node, 'a down peer')),
    ...(report.keys && { keys: readKeyReport(report.keys) }),
    ...(report.addresses && { addresses: readAddressReport(report.addresses) }),
    ...(run > 0 && { order: { run, sequence: readInteger(report.sequence, 0, 'sequence') } }),
  };
}

function readAddressReport({ reached, missed, suspects }: ledgerline.peer.v1.AddressReport.$Properties): AddressReport {
  const read = (nodes: typeof reached) => (nodes ?? []).map((node) => readNodeId(node, 'a probed peer'));
  return { reached: read(reached), missed: read(missed), suspects: read(suspects) };
}

function readKeyReport({ missing, flushedOffset, replicatedOffset }: ledgerline.peer.v1.KeyReport.$Properties): KeyReport {
  return {
    isMissing: missing === true,
    flushedOffset: readInteger(flushedOffset, 0, 'flushed_offset'),
    replicatedOffset: readInteger(replicatedOffset, 0, 'replicated_offset'),
  };
}

function readClock({ time, asks, answers, majority }: ledgerline.peer.v1.Clock.$Properties): ClockSample {
  return {
    time: readInteger(time, 0, 'time'),
    asks: readInteger(asks, 0, 'asks'),
    answers: readInteger(answers, 0, 'answers'),
    majority: readInteger(majority, 0, 'majority'),
  };
}

type Writable<T> = { -readonly [Field in keyof T]: T[Field] };
type Unaddressed<T> = T extends unknown ? Omit<T, 'from' | 'to' | 'term'> : never;
type SmallMessage = Exclude<Message, { readonly kind: 'append' }>;

function readKind(message: WireMessage, term: number): Unaddressed<SmallMessage> {
  if (message.preVoteRequest) {
    if (message.preVoteRequest.isTransfer) throw new ProtocolError('a pre-vote request with is_transfer set');
    return { kind: 'pre-vote-request', ...readLast(message.preVoteRequest, term) };
  }
  if (message.voteRequest) {
    const isTransfer = message.voteRequest.isTransfer ?? false;
    return { kind: 'vote-request', ...readLast(message.voteRequest, term), isTransfer };
  }
  if (message.preVoteReply) return { kind: 'pre-vote-reply', granted: message.preVoteReply.granted ?? false };
  if (message.voteReply) return { kind: 'vote-reply', granted: message.voteReply.granted ?? false };
  if (message.appendAccepted) {
    return { kind: 'append-accepted', matchIndex: readInteger(message.appendAccepted.matchIndex, 0, 'match_index') };
  }
  if (message.appendReceived) {
    return { kind: 'append-received', matchIndex: readInteger(message.appendReceived.matchIndex, 0, 'match_index') };
  }
  if (message.appendRejected) return readRejected(message.appendRejected);
  if (message.heartbeat) {
    const commit = readInteger(message.heartbeat.commit, 0, 'commit');
    return { kind: 'heartbeat', commit, round: readInteger(message.heartbeat.round, 0, 'round'), ...quietFlagOf(message.heartbeat) };
  }
  if (message.installSnapshot) {
    const { index, indexTerm } = message.installSnapshot;
    return { kind: 'install-snapshot', index: readInteger(index, 1, 'index'), indexTerm: readInteger(indexTerm, 1, 'indexTerm') };
  }
  if (message.timeoutNow) return { kind: 'timeout-now' };
  if (message.heartbeatReply) return { kind: 'heartbeat-reply', round: readInteger(message.heartbeatReply.round, 0, 'round') };
  throw new ProtocolError('a message of an unknown kind');
}

/** Reads the position of a candidate's last entry. Its term must be below the term of the election. */
function readLast(request: ledgerline.peer.v1.VoteRequest.$Properties, term: number): { lastIndex: number; lastTerm: number } {
  const lastIndex = readInteger(request.lastIndex, 0, 'last_index');
  const lastTerm = readInteger(request.lastTerm, 0, 'last_term');
  checkPosition(lastIndex, lastTerm, 'last');
  if (lastTerm >= term) throw new ProtocolError(`last_term ${lastTerm} is not below term ${term}`);
  return { lastIndex, lastTerm };
}

/** Index 0 and term 0 occur only together, as the position before the first entry. */
function checkPosition(index: number, term: number, what: string): void {
  if ((index === 0) !== (term === 0)) throw new ProtocolError(`${what}: index ${index} with term ${term}`);
}

function readRejected(rejected: ledgerline.peer.v1.AppendRejected.$Properties): Unaddressed<SmallMessage> {
  const rejectedIndex = readInteger(rejected.rejectedIndex, 0, 'rejected_index');
  const hintIndex = readInteger(rejected.hintIndex, 0, 'hint_index');
  const hintTerm = readInteger(rejected.hintTerm, 0, 'hint_term');
  checkPosition(hintIndex, hintTerm, 'hint');
  if (hintIndex > rejectedIndex) throw new ProtocolError(`hint_index ${hintIndex} is above rejected_index ${rejectedIndex}`);
  return { kind: 'append-rejected', rejectedIndex, hintIndex, hintTerm };
}

function readAppend(
  partition: number,
  append: ledgerline.peer.v1.Append.$Properties,
  addressed: { readonly from: NodeId; readonly to: NodeId; readonly term: number },
): PeerMessage {
  const previousIndex = readInteger(append.previousIndex, 0, 'previous_index');
  const previousTerm = readInteger(append.previousTerm, 0, 'previous_term');
  const commit = readInteger(append.commit, 0, 'commit');
  checkPosition(previousIndex, previousTerm, 'previous');
  const digestBefore = append.digestBefore ?? new Uint8Array(0);
  if (digestBefore.length !== DIGEST_BYTES) throw new ProtocolError(`digest_before has ${digestBefore.length} bytes, not ${DIGEST_BYTES}`);
  const entries = readEntries(append.entries ?? [], { previousTerm, term: addressed.term });
  if (!Number.isSafeInteger(previousIndex + entries.length)) throw new ProtocolError('entries past index 2^53 - 1');
  return {
    partition,
    message: {
      kind: 'append',
      from: addressed.from,
      to: addressed.to,
      term: addressed.term,
      previousIndex,
      previousTerm,
      terms: entries.map((entry) => entry.term),
      sizes: entries.map((entry) => entry.payload.length + ENTRY_OVERHEAD_BYTES),
      commit,
    },
    entries,
    digestBefore,
  };
}

/** Decodes entries: terms must not decrease or exceed `term`; offsets must be contiguous. Throws `ProtocolError`. */
export function readEntries(entries: readonly WireEntry[], limits: { readonly previousTerm: number; readonly term: number }): EntryBody[] {
  if (entries.length > PEER_APPEND_ENTRIES_MAX) throw new ProtocolError(`${entries.length} entries, more than ${PEER_APPEND_ENTRIES_MAX}`);
  const bodies: EntryBody[] = [];
  let termMin = Math.max(1, limits.previousTerm);
  let nextOffset: number | undefined;
  if (limits.previousTerm > limits.term) throw new ProtocolError(`previous_term ${limits.previousTerm} is above term ${limits.term}`);
  for (const entry of entries) {
    const body = readEntry(entry, termMin);
    if (body.term > limits.term) throw new ProtocolError(`an entry of term ${body.term} in a message of term ${limits.term}`);
    if (nextOffset !== undefined && body.firstOffset !== nextOffset) {
      throw new ProtocolError(`first_offset is ${body.firstOffset}, not ${nextOffset}: offsets must be contiguous`);
    }
    termMin = body.term;
    nextOffset = body.firstOffset + body.count;
    bodies.push(body);
  }
  return bodies;
}

function readEntry(entry: WireEntry, termMin: number): EntryBody {
  const payload = entry.payload ?? new Uint8Array(0);
  const count = readInteger(entry.count, 0, 'count');
  if (payload.length > ENTRY_PAYLOAD_BYTES_MAX) throw new ProtocolError(`a payload of ${payload.length} bytes`);
  const type = ENTRY_TYPES[entry.type ?? 0];
  if (type === undefined) throw new ProtocolError(`an entry of unknown type ${entry.type}; upgrade this node`);
  checkPayload(type, payload, count);
  return {
    term: readInteger(entry.term, termMin, 'term of an entry'),
    type,
    timestamp: readInteger(entry.timestamp, 0, 'timestamp'),
    firstOffset: readInteger(entry.firstOffset, 1, 'first_offset'),
    count,
    payload,
  };
}

/**
 * The cluster id is not checked here, because the log of a restored cluster contains membership entries of the original
 * cluster. It is checked when the membership is applied.
 */
function checkPayload(type: EntryType, payload: Uint8Array, count: number): void {
  if (type === 'batch') {
    if (!isBatch(payload, count)) throw new ProtocolError(`a payload that is not a batch of ${count} transactions`);
    return;
  }
  if (count !== 0) throw new ProtocolError(`a ${type} of ${count} transactions`);
  if (type !== 'membership') {
    if (payload.length !== 0 && !(type === 'snapshot-point' && isCompletePoint(payload)))
      throw new ProtocolError(`a ${type} that is not empty`);
    return;
  }
  try {
    readMembership(payload);
  } catch (cause) {
    if (!(cause instanceof MembershipError)) throw cause;
    throw new ProtocolError(`a payload that is not a membership: ${cause.message}`, { cause });
  }
}
