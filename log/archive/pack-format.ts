// Encodes and verifies a pack: an index, followed by compressed blocks of entries. No I/O. See FORMAT.md ("Pack").

import { constants, deflateRawSync, inflateRawSync } from 'node:zlib';
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import { sharedDigestQueueFactory } from '../../consensus/vocabulary/digest-queue.ts';
import { DIGEST_BYTES, type Entry, type LogBase } from '../../consensus/vocabulary/types.ts';
import { equalBytes, getUint64, setUint64, viewOf } from '../format/bytes.ts';
import { ChainDigestQueue } from '../format/chain-digest.ts';
import { codeOfType, typeOfCode } from '../format/entry-codes.ts';
import { baseOf, logEndAfter } from '../format/log-end.ts';
import { objectDamaged, objectTooNew } from './archive-errors.ts';
import type { ChunkHead, EntryRun, ObjectLocation } from './archive-types.ts';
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
/** A block begins with the digest before each of its quarters but the first, so that they can be hashed together. */
const QUARTERS = [0, 1, 2, 3];
const ENTRIES_AT = (QUARTERS.length - 1) * DIGEST_BYTES;

/** Created by the first read of a block. */
let digestQueue: ChainDigestQueue | undefined;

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

function quarterStarts(count: number): number[] {
  return QUARTERS.map((quarter) => Math.floor((quarter * count) / QUARTERS.length));
}

/** The entries must form a chain. */
export function encodeBlock(entries: readonly Entry[]): { readonly block: PackBlock; readonly stored: Uint8Array } {
  const first = defined(entries[0], 'the first entry of a block');
  const last = defined(entries.at(-1), 'the last entry of a block');
  const plain = new Uint8Array(entries.reduce((sum, entry) => sum + packedBytesOf(entry), ENTRIES_AT));
  for (const [at, position] of quarterStarts(entries.length).slice(1).entries())
    plain.set((entries[position] as Entry).previousDigest, at * DIGEST_BYTES);
  const view = viewOf(plain);
  let at = ENTRIES_AT;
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

/** Recomputes the digest chain through the block. Its entries share memory. Throws `DAMAGED`, `VERSION`. */
export function decodeBlock(stored: Uint8Array, block: PackBlock, { number, url }: Pick<ObjectLocation, 'number' | 'url'>): EntryRun {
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
  const starts = [ENTRIES_AT];
  for (let at = ENTRIES_AT; at < plain.length; starts.push(at)) {
    const payloadAt = at + ENTRY_AT.payload;
    const end = payloadAt + (payloadAt > plain.length ? 0 : view.getUint32(at + ENTRY_AT.payloadBytes, true));
    if (end > plain.length) throw damaged('ends inside an entry');
    if (typeOfCode(view.getUint8(at + ENTRY_AT.type)) === undefined)
      throw objectTooNew(url, `an entry of block ${number} has an unknown type`);
    if (Math.max(getUint64(view, at + ENTRY_AT.term), getUint64(view, at + ENTRY_AT.timestamp)) > Number.MAX_SAFE_INTEGER)
      throw damaged('has a number above 2^53');
    at = end;
  }
  const entries = new BlockEntries(plain, starts, block.base);
  const areQuartersLinked = entries.computeDigests();
  const [first, last] = [entries.at(0), entries.at(entries.length - 1)];
  if (
    first === undefined ||
    last?.timestamp !== block.lastTimestamp ||
    !(areQuartersLinked && isSamePosition(baseOf(logEndAfter(last)), block.last))
  )
    throw damaged('does not lead to its chain digest');
  const end = { ...baseOf(logEndAfter(last)), digest: last.digest.slice() };
  return { number, base: block.base, timestamp: first.timestamp, entries, last: end, bytes: plain.length };
}

/** The entries of a block, with the offsets and chain digests that it does not store. */
class BlockEntries {
  readonly length: number;
  readonly #plain: Uint8Array;
  readonly #view: DataView;
  readonly #baseIndex: number;
  readonly #firstOffsets: Float64Array;
  /** These two have one more item than there are entries. */
  readonly #starts: readonly number[];
  readonly #previousDigests: Uint8Array;
  #recent: { readonly end: number; readonly digest: Uint8Array };

  /** `starts` has the position of each entry in `plain`, and its length. */
  constructor(plain: Uint8Array, starts: readonly number[], base: LogBase) {
    this.length = starts.length - 1;
    this.#plain = plain;
    this.#view = viewOf(plain);
    this.#baseIndex = base.index;
    this.#starts = starts;
    this.#firstOffsets = new Float64Array(this.length);
    for (let position = 0, offset = base.nextOffset; position < this.length; position++) {
      this.#firstOffsets[position] = offset;
      offset += this.#view.getUint32((starts[position] as number) + ENTRY_AT.count, true);
    }
    this.#previousDigests = new Uint8Array(starts.length * DIGEST_BYTES);
    this.#previousDigests.set(base.digest);
    this.#recent = { end: 0, digest: base.digest };
  }

  /** Returns whether each quarter leads to the stored digest from which the next one starts. */
  computeDigests(): boolean {
    const firsts = quarterStarts(this.length);
    const stored = firsts
      .slice(1)
      .map((position, at) => ({ position, digest: this.#plain.subarray(at * DIGEST_BYTES, (at + 1) * DIGEST_BYTES) }));
    for (const { position, digest } of stored) if (position > 0) this.#digestBefore(position).set(digest);
    const target = viewOf(this.#previousDigests);
    digestQueue ??= new ChainDigestQueue(sharedDigestQueueFactory());
    for (let step = 0; step * QUARTERS.length < this.length; step++) {
      for (const quarter of QUARTERS) {
        const position = (firsts[quarter] as number) + step;
        if (position >= (firsts[quarter + 1] ?? this.length)) continue;
        const previousDigest = this.#digestBefore(position);
        digestQueue.add(this.#entry(position, previousDigest, previousDigest), target, (position + 1) * DIGEST_BYTES);
      }
      digestQueue.flush();
    }
    // The last entry of a quarter has replaced the stored digest by the computed one.
    return stored.every(({ position, digest }) => equalBytes(this.#digestBefore(position), digest));
  }

  at(position: number): Entry | undefined {
    if (position < 0 || position >= this.length) return undefined;
    // Consecutive entries share the view of a digest, which spares the comparison of its bytes.
    const previousDigest = this.#recent.end === position ? this.#recent.digest : this.#digestBefore(position);
    this.#recent = { end: position + 1, digest: this.#digestBefore(position + 1) };
    return this.#entry(position, previousDigest, this.#recent.digest);
  }

  #digestBefore(position: number): Uint8Array {
    return this.#previousDigests.subarray(position * DIGEST_BYTES, (position + 1) * DIGEST_BYTES);
  }

  #entry(position: number, previousDigest: Uint8Array, digest: Uint8Array): Entry {
    const view = this.#view;
    const at = this.#starts[position] as number;
    return {
      index: this.#baseIndex + position + 1,
      term: getUint64(view, at + ENTRY_AT.term),
      type: typeOfCode(view.getUint8(at + ENTRY_AT.type)) as Entry['type'],
      timestamp: getUint64(view, at + ENTRY_AT.timestamp),
      firstOffset: this.#firstOffsets[position] as number,
      count: view.getUint32(at + ENTRY_AT.count, true),
      payload: this.#plain.subarray(at + ENTRY_AT.payload, this.#starts[position + 1]),
      previousDigest,
      digest,
    };
  }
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
