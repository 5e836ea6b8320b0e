// Encodes and verifies a pack: an index, followed by compressed blocks of entries. No I/O. See FORMAT.md ("Pack").

import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import { DIGEST_BYTES, type Entry, type LogBase } from '../../consensus/vocabulary/types.ts';
import { getUint64, setUint64, viewOf } from '../format/bytes.ts';
import { chainDigest } from '../format/chain-digest.ts';
import { codeOfType, typeOfCode } from '../format/entry-codes.ts';
import { baseOf, logEndAfter } from '../format/log-end.ts';
import { objectDamaged, objectTooNew } from './archive-errors.ts';
import type { Chunk, ChunkHead, ObjectLocation } from './archive-types.ts';
import { CHUNK_BYTES_MAX, isSamePosition } from './chunk-format.ts';
import { checkHeader, sealHeader } from './derived-objects.ts';

const MAGIC = 'LLARPACK';
export const PACK_BLOCKS_MAX = 64;
const INDEX_AT = { firstChunk: 64, lastChunk: 68, blocks: 72, rows: 80 } as const;
const ROW_AT = { index: 0, nextOffset: 8, timestamp: 16, storedBytes: 24, plainBytes: 28, digest: 32 } as const;
const ROW_BYTES = 64;
/** The first row describes the start of the pack. */
export const PACK_INDEX_BYTES = INDEX_AT.rows + (1 + PACK_BLOCKS_MAX) * ROW_BYTES;
const ENTRY_AT = { term: 0, timestamp: 8, count: 16, payloadBytes: 20, type: 24, payload: 25 } as const;

/** Consecutive entries that are compressed together. The terms of its positions are not recorded. */
export interface PackBlock {
  readonly base: LogBase;
  readonly last: LogBase;
  readonly lastTimestamp: number;
  readonly storedBytes: number;
  readonly plainBytes: number;
}

export interface PackIndex extends ChunkHead {
  /** The chunks that held its first and its last entry when it was written. A repair may have moved them since. */
  readonly firstChunk: number;
  readonly lastChunk: number;
  /** At least one. */
  readonly blocks: readonly PackBlock[];
  readonly last: LogBase;
}

/** The size of an entry in a block, before compression. */
export function packedBytesOf({ payload }: Entry): number {
  return ENTRY_AT.payload + payload.length;
}

/** The entries must form a chain. */
export function encodeBlock(entries: readonly Entry[]): { readonly block: PackBlock; readonly stored: Uint8Array } {
  const first = defined(entries[0], 'the first entry of a block');
  const last = defined(entries.at(-1), 'the last entry of a block');
  const plain = new Uint8Array(entries.reduce((sum, entry) => sum + packedBytesOf(entry), 0));
  const view = viewOf(plain);
  let at = 0;
  for (const entry of entries) {
    setUint64(view, at + ENTRY_AT.term, entry.term);
    setUint64(view, at + ENTRY_AT.timestamp, entry.timestamp);
    view.setUint32(at + ENTRY_AT.count, entry.count, true);
    view.setUint32(at + ENTRY_AT.payloadBytes, entry.payload.length, true);
    plain[at + ENTRY_AT.type] = codeOfType(entry.type);
    plain.set(entry.payload, at + ENTRY_AT.payload);
    at += packedBytesOf(entry);
  }
  const stored = deflateRawSync(plain, { level: constants.Z_BEST_SPEED });
  const base = { index: first.index - 1, term: 0, nextOffset: first.firstOffset, digest: first.previousDigest };
  const sizes = { storedBytes: stored.length, plainBytes: plain.length };
  return { block: { base, last: baseOf(logEndAfter(last)), lastTimestamp: last.timestamp, ...sizes }, stored };
}

/** Recomputes the digest chain through the block. The payloads share one buffer. Throws `DAMAGED`, `VERSION`. */
export function decodeBlock(stored: Uint8Array, block: PackBlock, { number, url }: Pick<ObjectLocation, 'number' | 'url'>): Chunk {
  const damaged = (why: string, cause?: unknown) => objectDamaged(url, `block ${number} ${why}`, cause);
  let plain: Uint8Array;
  try {
    const size = Math.max(block.plainBytes, constants.Z_MIN_CHUNK);
    const { buffer, byteOffset, length } = inflateRawSync(stored, { maxOutputLength: size, chunkSize: size + 1 });
    plain = new Uint8Array(buffer, byteOffset, length);
  } catch (error) {
    throw damaged('cannot be decompressed', error);
  }
  const view = viewOf(plain);
  const entries: Entry[] = [];
  let { index, nextOffset: firstOffset, digest: previousDigest } = block.base;
  for (let at = 0; at < plain.length; ) {
    const payloadAt = at + ENTRY_AT.payload;
    const end = payloadAt + (payloadAt > plain.length ? 0 : view.getUint32(at + ENTRY_AT.payloadBytes, true));
    if (end > plain.length) throw damaged('ends inside an entry');
    const type = typeOfCode(view.getUint8(at + ENTRY_AT.type));
    if (type === undefined) throw objectTooNew(url, `an entry of block ${number} has an unknown type`);
    const term = getUint64(view, at + ENTRY_AT.term);
    const timestamp = getUint64(view, at + ENTRY_AT.timestamp);
    if (!Number.isSafeInteger(term) || !Number.isSafeInteger(timestamp)) throw damaged('has a number above 2^53');
    const count = view.getUint32(at + ENTRY_AT.count, true);
    const payload = plain.subarray(payloadAt, end);
    const digest = chainDigest(previousDigest, ++index, { term, type, timestamp, firstOffset, count, payload });
    entries.push({ index, term, type, timestamp, firstOffset, count, payload, previousDigest, digest });
    firstOffset += count;
    previousDigest = digest;
    at = end;
  }
  const [first, last] = [entries[0], entries.at(-1)];
  if (first === undefined || last?.timestamp !== block.lastTimestamp || !isSamePosition(baseOf(logEndAfter(last)), block.last))
    throw damaged('does not lead to its chain digest');
  return { number, base: block.base, timestamp: first.timestamp, entries, last: baseOf(logEndAfter(last)), bytes: plain.length };
}

export function encodePackIndex(pack: Omit<PackIndex, 'number' | 'base' | 'last'>, location: ObjectLocation): Uint8Array {
  const { firstChunk, lastChunk, timestamp, blocks } = pack;
  assert(blocks.length <= PACK_BLOCKS_MAX, 'the index has a row for each block');
  const bytes = new Uint8Array(PACK_INDEX_BYTES);
  const view = viewOf(bytes);
  view.setUint32(INDEX_AT.firstChunk, firstChunk, true);
  view.setUint32(INDEX_AT.lastChunk, lastChunk, true);
  view.setUint32(INDEX_AT.blocks, blocks.length, true);
  const start = { last: defined(blocks[0], 'the first block of a pack').base, lastTimestamp: timestamp, storedBytes: 0, plainBytes: 0 };
  for (const [row, { last, lastTimestamp, storedBytes, plainBytes }] of [start, ...blocks].entries()) {
    const at = INDEX_AT.rows + row * ROW_BYTES;
    setUint64(view, at + ROW_AT.index, last.index);
    setUint64(view, at + ROW_AT.nextOffset, last.nextOffset);
    setUint64(view, at + ROW_AT.timestamp, lastTimestamp);
    view.setUint32(at + ROW_AT.storedBytes, storedBytes, true);
    view.setUint32(at + ROW_AT.plainBytes, plainBytes, true);
    bytes.set(last.digest, at + ROW_AT.digest);
  }
  return sealHeader(bytes, MAGIC, location);
}

/** Decodes `PACK_INDEX_BYTES` bytes. Throws `DAMAGED`, `VERSION`. */
export function decodePackIndex(bytes: Uint8Array, location: ObjectLocation): PackIndex {
  checkHeader(bytes, MAGIC, location);
  const view = viewOf(bytes);
  const firstChunk = view.getUint32(INDEX_AT.firstChunk, true);
  const lastChunk = view.getUint32(INDEX_AT.lastChunk, true);
  const count = view.getUint32(INDEX_AT.blocks, true);
  const invalid = () => objectDamaged(location.url, 'its index is inconsistent');
  if (count === 0 || count > PACK_BLOCKS_MAX || firstChunk === 0 || firstChunk > lastChunk) throw invalid();
  const rowOf = (row: number): Omit<PackBlock, 'base'> => {
    const at = INDEX_AT.rows + row * ROW_BYTES;
    const index = getUint64(view, at + ROW_AT.index);
    const nextOffset = getUint64(view, at + ROW_AT.nextOffset);
    const lastTimestamp = getUint64(view, at + ROW_AT.timestamp);
    const storedBytes = view.getUint32(at + ROW_AT.storedBytes, true);
    const plainBytes = view.getUint32(at + ROW_AT.plainBytes, true);
    if (![index, nextOffset, lastTimestamp].every(Number.isSafeInteger) || Math.max(storedBytes, plainBytes) > CHUNK_BYTES_MAX)
      throw invalid();
    const digest = bytes.slice(at + ROW_AT.digest, at + ROW_AT.digest + DIGEST_BYTES);
    return { last: { index, term: 0, nextOffset, digest }, lastTimestamp, storedBytes, plainBytes };
  };
  const start = rowOf(0);
  const blocks: PackBlock[] = [];
  let { last } = start;
  for (let row = 1; row <= count; row++) {
    const block = { ...rowOf(row), base: last };
    if (block.last.index <= last.index || block.last.nextOffset < last.nextOffset) throw invalid();
    blocks.push(block);
    last = block.last;
  }
  return { number: location.number, base: start.last, timestamp: start.lastTimestamp, firstChunk, lastChunk, blocks, last };
}
