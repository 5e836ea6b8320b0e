// Encodes and verifies a chunk: a segment followed by a trailer. No I/O. See FORMAT.md ("Chunk").

import { setImmediate } from 'node:timers/promises';
import type { DiskFile } from '../../consensus/ports/disk.ts';
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import type { Entry, LogBase } from '../../consensus/vocabulary/types.ts';
import { checksum, equalBytes, fromHex, toHex, viewOf } from '../format/bytes.ts';
import { chainDigest, entryOf } from '../format/chain-digest.ts';
import { decodeFrameHeader, FRAME_HEADER_BYTES, frameBytes } from '../format/frame.ts';
import { baseOf, endOf, isSameEnd, type LogEnd, logEndAfter, mismatch } from '../format/log-end.ts';
import {
  decodeSegmentHeader,
  encodeSegmentHeader,
  INCARNATION_BYTES,
  SEGMENT_HEADER_BYTES,
  segmentSeed,
  startOf,
} from '../format/segment-header.ts';
import { encodeWrite, WRITE_HEADER_BYTES, writeBytes } from '../format/write-unit.ts';
import { walkSegment } from '../inspect/segment-walk.ts';
import { decodeIn, objectDamaged, objectTooNew } from './archive-errors.ts';
import { ArchiveError, type Chunk, type ChunkHead, type ObjectLocation } from './archive-types.ts';
import { STEP_BYTES } from './objects.ts';

/** A reader holds a whole chunk in memory. Writers aim at 4 MiB, and one entry can add 8 MiB. */
export const CHUNK_BYTES_MAX = 32 * 1024 * 1024;
const FIRST_FRAME_AT = SEGMENT_HEADER_BYTES + WRITE_HEADER_BYTES;
/** The segment header, the first write header and the first frame header. */
export const CHUNK_HEAD_BYTES = FIRST_FRAME_AT + FRAME_HEADER_BYTES;
const TRAILER_MAGIC = Buffer.from('LLCHUNKT');
const TRAILER_BYTES = 80;
const CLUSTER_AT = 16;
const LAST_DIGEST_AT = 48;
const VERSION = 1;
/** The event loop is also yielded after this many entries, because small entries cost more per byte. */
const STEP_ENTRIES = 256;

/** Throws `DAMAGED` unless the entries form a chain and match their digests. */
export async function encodeChunk(entries: readonly Entry[], location: ObjectLocation): Promise<Uint8Array> {
  const first = defined(entries[0], 'the first entry of a chunk');
  const writes = splitIntoWrites(entries);
  const segmentBytes = writes.reduce((sum, write) => sum + writeBytes(write), SEGMENT_HEADER_BYTES);
  assert(segmentBytes + TRAILER_BYTES <= CHUNK_BYTES_MAX, 'a chunk is within its size limit');
  const header = {
    ...ownerOf(location),
    firstIndex: first.index,
    // The entries do not reveal the term before them.
    previousTerm: 0,
    firstOffset: first.firstOffset,
    previousDigest: first.previousDigest,
    reason: 'full',
    edition: 0,
    capacity: segmentBytes,
  } as const;
  const seed = segmentSeed(header);
  const bytes = new Uint8Array(segmentBytes + TRAILER_BYTES);
  bytes.set(encodeSegmentHeader(header));
  let position = SEGMENT_HEADER_BYTES;
  let end = startOf(header);
  for (const write of writes) {
    if (position > SEGMENT_HEADER_BYTES) await setImmediate();
    end = checkChain(write, end, location.url);
    for (const part of encodeWrite(write, { seed, position }).parts) {
      bytes.set(part, position);
      position += part.length;
    }
  }
  const trailer = bytes.subarray(position);
  trailer.set(TRAILER_MAGIC);
  viewOf(trailer).setUint32(12, VERSION, true);
  trailer.set(fromHex(location.cluster), CLUSTER_AT);
  trailer.set(end.lastDigest, LAST_DIGEST_AT);
  viewOf(trailer).setUint32(8, checksum(trailer.subarray(12), seed), true);
  return bytes;
}

function ownerOf({ cluster, partition, number }: ObjectLocation): { incarnation: string; partition: number; sequence: number } {
  return { incarnation: cluster.slice(0, 2 * INCARNATION_BYTES), partition, sequence: number };
}

function splitIntoWrites(entries: readonly Entry[]): Entry[][] {
  const writes: Entry[][] = [];
  let write: Entry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (write.length === 0) writes.push(write);
    write.push(entry);
    bytes += frameBytes(entry.payload.length);
    if (bytes < STEP_BYTES && write.length < STEP_ENTRIES) continue;
    write = [];
    bytes = 0;
  }
  return writes;
}

/** The digests are recomputed, because a chunk is never replaced, and retention deletes the originals. */
function checkChain(entries: readonly Entry[], start: LogEnd, url: string): LogEnd {
  let end = start;
  for (const entry of entries) {
    const isIntact = equalBytes(chainDigest(entry.previousDigest, entry.index, entry), entry.digest);
    const problem = mismatch(end, entry) ?? (isIntact ? undefined : `entry ${entry.index} does not match its digest`);
    if (problem !== undefined) {
      const next = 'Check the log of the node that supplied the entries with ledgerline log verify.';
      throw new ArchiveError('DAMAGED', { what: `${url} was not uploaded: ${problem}`, next });
    }
    end = logEndAfter(entry);
  }
  return end;
}

/** Decodes the first `CHUNK_HEAD_BYTES` bytes of a chunk. Throws `DAMAGED`, `VERSION`. */
export function decodeChunkHead(bytes: Uint8Array, location: ObjectLocation): ChunkHead {
  const { url, number } = location;
  if (bytes.length < CHUNK_HEAD_BYTES) throw objectDamaged(url, 'it is truncated');
  const header = decodeIn(url, () => decodeSegmentHeader(bytes.subarray(0, SEGMENT_HEADER_BYTES), url));
  if (header.incarnation !== ownerOf(location).incarnation) throw objectDamaged(url, 'it belongs to another cluster');
  if (header.partition !== location.partition || header.sequence !== number)
    throw objectDamaged(url, `it is chunk ${header.sequence} of partition ${header.partition}`);
  const frame = decodeFrameHeader(bytes.subarray(FIRST_FRAME_AT, CHUNK_HEAD_BYTES), {
    seed: segmentSeed(header),
    position: FIRST_FRAME_AT,
  });
  if (frame.kind === 'unknown-type') throw objectTooNew(url, `an entry has the unknown type ${frame.code}`);
  if (frame.kind === 'bad') throw objectDamaged(url, frame.why);
  const problem = mismatch(startOf(header), frame.header);
  if (problem !== undefined) throw objectDamaged(url, problem);
  return { number, base: baseOf(startOf(header)), timestamp: frame.header.timestamp };
}

/** Verifies every byte. The payloads share memory with `bytes`. Throws `DAMAGED`, `VERSION`. */
export async function decodeChunk(bytes: Uint8Array, location: ObjectLocation): Promise<Omit<Chunk, 'bytes'>> {
  const { url } = location;
  const head = decodeChunkHead(bytes, location);
  const seed = segmentSeed(ownerOf(location));
  const lastDigest = decodeTrailer(bytes.subarray(-TRAILER_BYTES), { ...location, seed });
  const segment = bytes.subarray(0, -TRAILER_BYTES);
  const entries: Entry[] = [];
  let end = endOf(head.base);
  for await (const record of walkSegment({ file: fileOf(segment), size: segment.length, seed })) {
    if (record.kind === 'end') throw objectDamaged(url, 'its last write does not end at the trailer');
    // The walker would scan the claimed size, up to 4 GiB.
    if (record.kind === 'write' && record.position + record.header.bytes > segment.length)
      throw objectDamaged(url, 'a write extends past the trailer');
    if (record.kind === 'damage') {
      const { position, what } = record;
      const header = segment.subarray(position, position + FRAME_HEADER_BYTES);
      const isNewer = header.length === FRAME_HEADER_BYTES && decodeFrameHeader(header, { seed, position }).kind === 'unknown-type';
      throw isNewer ? objectTooNew(url, 'an entry has an unknown type') : objectDamaged(url, `${what} (byte ${position})`);
    }
    if (record.kind === 'write-end') {
      if (record.position === segment.length) break;
      await setImmediate();
    }
    if (record.kind !== 'frame') continue;
    const { header, payload } = record;
    if (!record.payloadChecksumHolds || !record.paddingHolds) throw objectDamaged(url, `entry ${header.index} does not match its checksum`);
    const problem = mismatch(end, header);
    if (problem !== undefined) throw objectDamaged(url, problem);
    const entry = entryOf(header, payload);
    entries.push(entry);
    end = logEndAfter(entry);
  }
  if (entries.length === 0 || !equalBytes(end.lastDigest, lastDigest))
    throw objectDamaged(url, 'its entries do not lead to the digest in its trailer');
  return { ...head, entries, last: baseOf(end) };
}

/** Returns the chain digest of the last entry. */
function decodeTrailer(trailer: Uint8Array, { url, cluster, seed }: ObjectLocation & { readonly seed: number }): Uint8Array {
  const view = viewOf(trailer);
  const isValid = equalBytes(trailer.subarray(0, 8), TRAILER_MAGIC) && view.getUint32(8, true) === checksum(trailer.subarray(12), seed);
  if (!isValid) throw objectDamaged(url, 'it does not end with a valid trailer');
  const version = view.getUint32(12, true);
  if (version !== VERSION) throw objectTooNew(url, `it has format ${version}, this version supports ${VERSION}`);
  if (toHex(trailer.subarray(CLUSTER_AT, LAST_DIGEST_AT)) !== cluster) throw objectDamaged(url, 'it belongs to another cluster');
  return trailer.subarray(LAST_DIGEST_AT);
}

/** A read-only file over `bytes`. Reads do not copy. */
function fileOf(bytes: Uint8Array): DiskFile {
  const refuse = async (): Promise<void> => assert(false, 'a chunk is only read');
  return {
    size: async () => bytes.length,
    read: async (position, length) => bytes.subarray(position, position + length),
    write: refuse,
    sync: refuse,
    close: async () => undefined,
  };
}

/** Whether two positions in the chunks are the same. Terms are ignored, because a head does not record one. */
export function isSamePosition(left: LogBase, right: LogBase): boolean {
  return isSameEnd(endOf(left), endOf(right));
}
