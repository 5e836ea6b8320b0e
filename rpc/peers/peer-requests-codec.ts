// Converts peer requests and their responses between the wire format (`Ask` in peer.proto) and the domain types
// (`PeerRequests`). All incoming data is validated here, once: a request against the limits, and a response against its
// request.

import { ledgerline } from '#gen/peer.js';
import { asBuffer, checkUint } from '#protocol';
import type { PeerLogEnd } from '../../consensus/ports/peer-requests.ts';
import {
  DAMAGED_COPY_BYTES_MAX,
  MEMBERSHIP_NODES_MAX,
  PARTITIONS_MAX,
  PEER_FRAME_BYTES_MAX,
  PEER_HELLO_BYTES_MAX,
  PEER_SNAPSHOTS_MAX,
  SNAPSHOT_FETCH_BYTES,
} from '../../consensus/vocabulary/limits.ts';
import type { DamagedCopy, EntryBody, LogPosition, NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import type { PeerRefusal } from '../events.ts';
import { readArchiveReport, wireArchiveReportOf } from './archive-report-codec.ts';
import { decoded, readEntries, readNodeId, wireEntryOf } from './peer-codec.ts';
import { type PeerHello, readHello, readRefusal, wireHello, wireRefusal } from './peer-service.ts';
import { ProtocolError, readDigest, readInteger } from './wire-numbers.ts';

const wire = ledgerline.peer.v1;
type WireReply = ledgerline.peer.v1.AskReply.$Properties;
type WireRequest = ledgerline.peer.v1.AskRequest.$Properties;

/** The details of a failure are truncated to this length. */
const DETAIL_CHARACTERS_MAX = 1_000;

/** One request of `PeerRequests`. Ranges are inclusive; lengths are bytes. */
export type PeerRequest = { readonly partition: number } & (
  | { readonly kind: 'log-end' | 'committed-offset' }
  | { readonly kind: 'snapshots'; readonly isThin?: true }
  | { readonly kind: 'entries'; readonly from: number; readonly to: number; readonly bytesMax: number }
  | { readonly kind: 'damaged-copy'; readonly index: number }
  | { readonly kind: 'snapshot-bytes'; readonly index: number; readonly position: number; readonly length: number }
);

export type PeerResponse =
  | { readonly kind: 'log-end'; readonly logEnd: PeerLogEnd }
  | { readonly kind: 'entries'; readonly entries: readonly EntryBody[] }
  | { readonly kind: 'committed-offset'; readonly offset: number | undefined }
  | { readonly kind: 'snapshots'; readonly snapshots: readonly SnapshotInfo[] }
  | { readonly kind: 'damaged-copy'; readonly copy: DamagedCopy | undefined }
  | { readonly kind: 'snapshot-bytes'; readonly bytes: Uint8Array };

/** A response or an error. `refused`: the peer does not accept this node. `failed`: it could not serve the request. */
export type AskReply =
  | PeerResponse
  | { readonly kind: 'refused'; readonly refusal: PeerRefusal }
  | { readonly kind: 'failed'; readonly detail: string };

// ---- Requests

export function encodeAsk(hello: PeerHello, question: PeerRequest): Buffer {
  const request: WireRequest = {
    hello: wireHello(hello),
    partition: checkUint(question.partition, 'partition'),
    ...wireRequestOf(question),
  };
  return asBuffer(wire.AskRequest.encode(request).finish());
}

function wireRequestOf(question: PeerRequest): WireRequest {
  const uint = checkUint;
  switch (question.kind) {
    case 'log-end':
      return { logEnd: {} };
    case 'committed-offset':
      return { committedOffset: {} };
    case 'snapshots':
      return { snapshots: question.isThin ? { thin: true } : {} };
    case 'entries': {
      const bytesMax = Math.min(uint(question.bytesMax, 'bytesMax'), PEER_FRAME_BYTES_MAX);
      return { entries: { from: uint(question.from, 'from'), to: uint(question.to, 'to'), bytesMax } };
    }
    case 'damaged-copy':
      return { damagedCopy: { index: uint(question.index, 'index') } };
    case 'snapshot-bytes': {
      const { index, position, length } = question;
      return {
        snapshotBytes: {
          index: uint(index, 'index'),
          position: uint(position, 'position'),
          length: Math.min(uint(length, 'length'), SNAPSHOT_FETCH_BYTES),
        },
      };
    }
  }
}

/** Decodes a request and its hello. The sender is not authorized yet. Throws `ProtocolError`. */
export function decodeAsk(bytes: Uint8Array): { readonly hello: PeerHello; readonly question: PeerRequest } {
  if (bytes.length > PEER_HELLO_BYTES_MAX) throw new ProtocolError(`a request of ${bytes.length} bytes`);
  const request = decoded(() => wire.AskRequest.decode(bytes));
  if (!request.hello) throw new ProtocolError('a request without a Hello');
  const partition = readInteger(request.partition, 1, 'partition');
  if (partition > PARTITIONS_MAX) throw new ProtocolError(`partition is ${partition}, more than ${PARTITIONS_MAX}`);
  return { hello: readHello(request.hello), question: { partition, ...readRequest(request) } };
}

function readRequest(request: WireRequest): DistributiveOmit<PeerRequest, 'partition'> {
  if (request.logEnd) return { kind: 'log-end' };
  if (request.committedOffset) return { kind: 'committed-offset' };
  if (request.snapshots) return request.snapshots.thin ? { kind: 'snapshots', isThin: true } : { kind: 'snapshots' };
  if (request.entries) {
    const from = readInteger(request.entries.from, 1, 'from');
    const to = readInteger(request.entries.to, from, 'to');
    const bytesMax = readInteger(request.entries.bytesMax, 1, 'bytes_max');
    if (bytesMax > PEER_FRAME_BYTES_MAX) throw new ProtocolError(`bytes_max is ${bytesMax}, more than ${PEER_FRAME_BYTES_MAX}`);
    return { kind: 'entries', from, to, bytesMax };
  }
  if (request.damagedCopy) return { kind: 'damaged-copy', index: readInteger(request.damagedCopy.index, 1, 'index') };
  if (request.snapshotBytes) {
    const index = readInteger(request.snapshotBytes.index, 1, 'index');
    const position = readInteger(request.snapshotBytes.position, 0, 'position');
    const length = readInteger(request.snapshotBytes.length, 1, 'length');
    if (length > SNAPSHOT_FETCH_BYTES) throw new ProtocolError(`length is ${length}, more than ${SNAPSHOT_FETCH_BYTES}`);
    if (!Number.isSafeInteger(position + length)) throw new ProtocolError('a chunk that ends past byte 2^53 - 1');
    return { kind: 'snapshot-bytes', index, position, length };
  }
  throw new ProtocolError('a request of an unknown kind');
}

type DistributiveOmit<T, K extends PropertyKey> = T extends unknown ? Omit<T, K> : never;

// ---- Responses

export function encodeAskReply(reply: AskReply): Buffer {
  return asBuffer(wire.AskReply.encode(wireReplyOf(reply)).finish());
}

function wireReplyOf(reply: AskReply): WireReply {
  switch (reply.kind) {
    case 'refused':
      return { refusal: wireRefusal(reply.refusal) };
    case 'failed':
      return { failure: reply.detail };
    case 'log-end':
      return { logEnd: wireLogEndOf(reply.logEnd) };
    case 'entries':
      return { entries: { entries: reply.entries.map(wireEntryOf) } };
    case 'committed-offset':
      return { committedOffset: reply.offset === undefined ? {} : { leads: true, offset: checkUint(reply.offset, 'offset') } };
    case 'snapshots':
      return { snapshots: { snapshots: reply.snapshots.map(wireSnapshotOf) } };
    case 'damaged-copy':
      return { damagedCopy: { ...reply.copy } };
    case 'snapshot-bytes':
      return { snapshotBytes: { bytes: reply.bytes } };
  }
}

function wireLogEndOf({ last, firstIndex, claim, electors, leads, archive }: PeerLogEnd): ledgerline.peer.v1.LogEndAnswer.$Properties {
  return {
    lastIndex: checkUint(last.index, 'last index'),
    lastTerm: checkUint(last.term, 'last term'),
    firstIndex: checkUint(firstIndex, 'first index'),
    electors: [...electors],
    leads,
    ...(archive && { archive: wireArchiveReportOf(archive) }),
    ...(claim === undefined ? {} : { claim: { index: checkUint(claim.index, 'claim index'), term: checkUint(claim.term, 'claim term') } }),
  };
}

function wireSnapshotOf(info: SnapshotInfo): ledgerline.peer.v1.SnapshotInfo.$Properties {
  return {
    index: checkUint(info.index, 'index'),
    term: checkUint(info.term, 'term'),
    timestamp: checkUint(info.timestamp, 'timestamp'),
    digest: info.digest,
    nextOffset: checkUint(info.nextOffset, 'nextOffset'),
    bytes: checkUint(info.bytes, 'bytes'),
    stateDigest: info.stateDigest,
    fileDigest: info.fileDigest,
    stateKeys: checkUint(info.stateKeys, 'stateKeys'),
    namedKeys: checkUint(info.namedKeys, 'namedKeys'),
  };
}

/**
 * Decodes the response to `question`. Entries and snapshot chunks are subarrays of `bytes`. Throws `ProtocolError` if
 * it is malformed or does not match the request.
 */
export function decodeAskReply(bytes: Uint8Array, question: PeerRequest): AskReply {
  const reply = decoded(() => wire.AskReply.decode(bytes));
  if (reply.refusal) return { kind: 'refused', refusal: readRefusal(reply.refusal) };
  if (typeof reply.failure === 'string') return { kind: 'failed', detail: reply.failure.slice(0, DETAIL_CHARACTERS_MAX) };
  switch (question.kind) {
    case 'log-end':
      if (reply.logEnd) return { kind: 'log-end', logEnd: readLogEnd(reply.logEnd) };
      break;
    case 'entries':
      if (reply.entries) return { kind: 'entries', entries: readResponseEntries(reply.entries, question) };
      break;
    case 'committed-offset':
      if (reply.committedOffset) return { kind: 'committed-offset', offset: readCommittedOffset(reply.committedOffset) };
      break;
    case 'snapshots':
      if (reply.snapshots) return { kind: 'snapshots', snapshots: readSnapshots(reply.snapshots, question.partition) };
      break;
    case 'damaged-copy':
      if (reply.damagedCopy) return { kind: 'damaged-copy', copy: readDamagedCopy(reply.damagedCopy) };
      break;
    case 'snapshot-bytes':
      if (reply.snapshotBytes) return { kind: 'snapshot-bytes', bytes: readChunk(reply.snapshotBytes, question.length) };
      break;
  }
  throw new ProtocolError(`no response to a request of kind ${question.kind}`);
}

function readLogEnd(answer: ledgerline.peer.v1.LogEndAnswer.$Properties): PeerLogEnd {
  const last: LogPosition = { index: readInteger(answer.lastIndex, 0, 'last_index'), term: readInteger(answer.lastTerm, 0, 'last_term') };
  if ((last.index === 0) !== (last.term === 0)) throw new ProtocolError(`last: index ${last.index} with term ${last.term}`);
  const firstIndex = readInteger(answer.firstIndex, 1, 'first_index');
  if (firstIndex > last.index + 1) throw new ProtocolError(`first_index ${firstIndex} is beyond last_index ${last.index}`);
  const electors = readElectors(answer.electors ?? []);
  const leads = answer.leads === true;
  const archive = answer.archive ? { archive: readArchiveReport(answer.archive) } : {};
  if (!answer.claim) return { last, firstIndex, claim: undefined, electors, leads, ...archive };
  const claim = { index: readInteger(answer.claim.index, 1, 'claim index'), term: readInteger(answer.claim.term, 0, 'claim term') };
  return { last, firstIndex, claim, electors, leads, ...archive };
}

/**
 * Every configuration has at least one elector (voter). With an empty list, this node could resolve its claim
 * (consensus/core/claim.ts) without a response from any other node.
 */
function readElectors(texts: readonly string[]): NodeId[] {
  if (texts.length === 0 || texts.length > MEMBERSHIP_NODES_MAX) {
    throw new ProtocolError(`${texts.length} electors, not 1 to ${MEMBERSHIP_NODES_MAX}`);
  }
  const electors = texts.map((text) => readNodeId(text, 'an elector'));
  if (new Set(electors).size !== electors.length) throw new ProtocolError('an elector is named twice');
  return electors;
}

function readResponseEntries(
  answer: ledgerline.peer.v1.EntriesAnswer.$Properties,
  question: { readonly from: number; readonly to: number },
): EntryBody[] {
  const entries = answer.entries ?? [];
  const requested = question.to - question.from + 1;
  if (entries.length > requested) throw new ProtocolError(`${entries.length} entries, ${requested} were requested`);
  return readEntries(entries, { previousTerm: 0, term: Number.MAX_SAFE_INTEGER });
}

function readCommittedOffset(answer: ledgerline.peer.v1.CommittedOffsetAnswer.$Properties): number | undefined {
  return answer.leads === true ? readInteger(answer.offset, 0, 'offset') : undefined;
}

/** The snapshots must be sorted newest first, without duplicates. */
function readSnapshots(answer: ledgerline.peer.v1.SnapshotsAnswer.$Properties, partition: number): SnapshotInfo[] {
  const snapshots = answer.snapshots ?? [];
  if (snapshots.length > PEER_SNAPSHOTS_MAX) throw new ProtocolError(`${snapshots.length} snapshots, more than ${PEER_SNAPSHOTS_MAX}`);
  let previousIndex = Number.POSITIVE_INFINITY;
  return snapshots.map((wireInfo) => {
    const info = readSnapshot(wireInfo, partition);
    if (info.index >= previousIndex) throw new ProtocolError('snapshots that are not newest first');
    previousIndex = info.index;
    return info;
  });
}

function readSnapshot(info: ledgerline.peer.v1.SnapshotInfo.$Properties, partition: number): SnapshotInfo {
  return {
    partition,
    index: readInteger(info.index, 1, 'index'),
    term: readInteger(info.term, 1, 'term'),
    timestamp: readInteger(info.timestamp, 0, 'timestamp'),
    digest: readDigest(info.digest, 'digest'),
    nextOffset: readInteger(info.nextOffset, 1, 'next_offset'),
    bytes: readInteger(info.bytes, 1, 'bytes'),
    stateDigest: readDigest(info.stateDigest, 'state_digest'),
    fileDigest: readDigest(info.fileDigest, 'file_digest'),
    stateKeys: readInteger(info.stateKeys, 0, 'state_keys'),
    namedKeys: readInteger(info.namedKeys, 0, 'named_keys'),
  };
}

function readDamagedCopy({ seed, bytes }: ledgerline.peer.v1.DamagedCopyAnswer.$Properties): DamagedCopy | undefined {
  if (!bytes || bytes.length === 0) return undefined;
  if (bytes.length > DAMAGED_COPY_BYTES_MAX)
    throw new ProtocolError(`${bytes.length} bytes of a damaged entry, more than ${DAMAGED_COPY_BYTES_MAX}`);
  return { seed: seed ?? 0, bytes };
}

function readChunk(answer: ledgerline.peer.v1.SnapshotBytesAnswer.$Properties, length: number): Uint8Array {
  const bytes = answer.bytes ?? new Uint8Array(0);
  if (bytes.length > Math.min(length, SNAPSHOT_FETCH_BYTES)) {
    throw new ProtocolError(`a chunk of ${bytes.length} bytes, ${length} were requested`);
  }
  return bytes;
}
