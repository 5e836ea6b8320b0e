// The messages of TakeSnapshot, ListSnapshots, VerifySnapshots, FetchSnapshot and ReadEntries.

import { answer, request, response } from './codec-parts.ts';
import { codec, type Field, group, message, nonDefault, optional, repeated, type ValueOf } from './description.ts';
import { bytes, digest, enumeration, string, uint32, uint64 } from './fields.ts';
import { v1 } from './generated.ts';
import type { LogEntry, Snapshot } from './types/storage.ts';

/** Indexed by the enum value on the wire, which is also the type code in the log. */
export const ENTRY_TYPES: readonly (LogEntry['type'] | undefined)[] = [undefined, 'no-op', 'batch', 'snapshot-point', 'membership'];

const snapshot: Field<Snapshot> = message({
  index: uint64,
  term: uint64,
  offset: uint64,
  timestamp: uint64,
  digest: digest('the digest'),
  bytes: uint64,
  stateDigest: digest('the digest of the state'),
  fileDigest: digest('the digest of the file'),
  stateKeys: uint64,
  namedKeys: uint64,
});
const entry: Field<LogEntry> = message({
  index: uint64,
  term: uint64,
  type: enumeration(ENTRY_TYPES, 'entry type'),
  timestamp: uint64,
  firstOffset: uint64,
  count: uint32,
  payload: bytes,
  previousDigest: digest('the digest before an entry'),
  digest: digest('the digest of an entry'),
});

/** The requests of TakeSnapshot, ListSnapshots and VerifySnapshots are identical on the wire. */
export const partitionRequestCodec = codec(v1, 'TakeSnapshotRequest', request({ partition: uint32 }));
export const { encode: encodePartitionRequest, decode: decodePartitionRequest } = partitionRequestCodec;

export const takeSnapshotResponseCodec = codec(
  v1,
  'TakeSnapshotResponse',
  response({ answer: answer({ 'snapshot-point': group({ index: uint64 }) }) }),
);
export const { encode: encodeTakeSnapshotResponse, decode: decodeTakeSnapshotResponse } = takeSnapshotResponseCodec;
export type TakeSnapshotResponse = ValueOf<typeof takeSnapshotResponseCodec>;
export type TakeSnapshotAnswer = TakeSnapshotResponse['answer'];

export const listSnapshotsResponseCodec = codec(v1, 'ListSnapshotsResponse', response({ snapshots: repeated(snapshot) }));
export const { encode: encodeListSnapshotsResponse, decode: decodeListSnapshotsResponse } = listSnapshotsResponseCodec;

const verdict = message({ index: uint64, error: nonDefault(string) });
export type SnapshotVerdict = ValueOf<typeof verdict>;
export const verifySnapshotsResponseCodec = codec(v1, 'VerifySnapshotsResponse', response({ verdicts: repeated(verdict) }));
export const { encode: encodeVerifySnapshotsResponse, decode: decodeVerifySnapshotsResponse } = verifySnapshotsResponseCodec;

export const fetchSnapshotRequestCodec = codec(v1, 'FetchSnapshotRequest', request({ partition: uint32, index: uint64, position: uint64 }));
export const { encode: encodeFetchSnapshotRequest, decode: decodeFetchSnapshotRequest } = fetchSnapshotRequestCodec;

/** A chunk without data is the first of its stream, or a heartbeat. */
export const snapshotChunkCodec = codec(v1, 'SnapshotChunk', response({ snapshot: optional(snapshot), position: uint64, data: bytes }));
export const { encode: encodeSnapshotChunk, decode: decodeSnapshotChunk } = snapshotChunkCodec;

/** Without `toIndex`, the stream ends at the index that was applied when the call started. */
export const readEntriesRequestCodec = codec(
  v1,
  'ReadEntriesRequest',
  request({ partition: uint32, fromIndex: uint64, toIndex: nonDefault(uint64) }),
);
export const { encode: encodeReadEntriesRequest, decode: decodeReadEntriesRequest } = readEntriesRequestCodec;

/** A message without entries is the first of its stream, or a heartbeat. */
export const entriesMessageCodec = codec(v1, 'EntriesMessage', response({ appliedIndex: uint64, entries: repeated(entry) }));
export const { encode: encodeEntriesMessage, decode: decodeEntriesMessage } = entriesMessageCodec;
export type EntriesMessage = ValueOf<typeof entriesMessageCodec>;
