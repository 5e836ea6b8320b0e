// Reads a snapshot file: either just its header and trailer, or every chunk in order with full verification. Only a few
// chunks are in memory at a time. Read-only.

import { createHash } from 'node:crypto';
import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import type { RecordPrefix, SnapshotRecord } from '../../consensus/ports/snapshot-store.ts';
import { SNAPSHOT_IO_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { checksum, equalBytes } from '../format/bytes.ts';
import { hasCode } from '../format/errors.ts';
import { SnapshotContent } from './snapshot-content.ts';
import {
  asSnapshotDamage,
  CHUNK_HEADER_BYTES,
  decodeChunkHeader,
  decodeSnapshotHeader,
  decodeTrailer,
  encodeSnapshotHeader,
  infoOf,
  isSameSnapshot,
  SNAPSHOT_HEADER_BYTES,
  type SnapshotTrailer,
  snapshotDamaged,
  snapshotSeed,
  TRAILER_BYTES,
  TRAILER_DIGESTED_BYTES,
} from './snapshot-format.ts';

/** An open snapshot file, and its path for error messages. */
export interface SnapshotFile {
  readonly file: DiskFile;
  readonly path: string;
}

/** Reads only the header and the trailer. Throws `CORRUPT`, `VERSION`. */
export async function readSnapshotInfo(source: SnapshotFile): Promise<SnapshotInfo> {
  const { info } = await readEnds(source);
  return info;
}

async function readEnds({ file, path }: SnapshotFile): Promise<{ info: SnapshotInfo; trailer: SnapshotTrailer; seed: number }> {
  const size = await file.size();
  const headerBytes = await file.read(0, SNAPSHOT_HEADER_BYTES);
  const header = decodeSnapshotHeader(headerBytes, path);
  const seed = snapshotSeed(headerBytes);
  const position = Math.max(0, size - TRAILER_BYTES);
  const trailer = decodeTrailer(await file.read(position, TRAILER_BYTES), { position, seed, file: path });
  return { info: infoOf(header, trailer), trailer, seed };
}

/**
 * Yields every record in order, and checks that the file is the `expected` snapshot. The last record is withheld until
 * the whole file has been verified. Throws `CORRUPT`, `VERSION`.
 */
export async function* readSnapshotRecords(
  source: SnapshotFile,
  expected?: SnapshotInfo,
): AsyncGenerator<SnapshotRecord, SnapshotInfo, undefined> {
  const { info, trailer, seed } = await readEnds(source);
  if (expected !== undefined && !isSameSnapshot(info, expected)) throw snapshotDamaged('it is not the expected snapshot', source.path, 0);
  const hash = createHash('sha256');
  const reader = new SequentialReader(source);
  const content = new SnapshotContent(info.nextOffset);
  hash.update(await reader.take(SNAPSHOT_HEADER_BYTES));
  let held: SnapshotRecord | undefined;
  while (reader.position < trailer.position) {
    const { position } = reader;
    const { chunk, bytes } = await readChunk(reader, { seed, end: trailer.position, path: source.path });
    hash.update(bytes);
    hash.update(chunk.bytes);
    rethrowAsDamage(() => content.add(chunk.section, chunk.bytes), source.path, position);
    if (held !== undefined) yield held;
    held = chunk;
  }
  hash.update((await reader.take(TRAILER_BYTES)).subarray(0, TRAILER_DIGESTED_BYTES));
  const isSame =
    content.records === trailer.records &&
    content.namedKeys === trailer.namedKeys &&
    content.stateKeys === trailer.stateKeys &&
    equalBytes(content.stateDigest(), trailer.stateDigest) &&
    equalBytes(hash.digest(), trailer.fileDigest);
  if (!isSame) throw snapshotDamaged('its trailer does not match its contents', source.path, trailer.position);
  if (held !== undefined) yield held;
  return info;
}

/** Yields the records after a prefix, each verified by its own checksums. Throws `CORRUPT`, `VERSION`. */
export async function* readRecordsAfter(source: SnapshotFile, skipped: RecordPrefix): AsyncGenerator<SnapshotRecord, void, undefined> {
  const { trailer, seed } = await readEnds(source);
  const position = SNAPSHOT_HEADER_BYTES + skipped.records * CHUNK_HEADER_BYTES + skipped.bytes;
  if (position >= trailer.position) return;
  const header = await source.file.read(position, CHUNK_HEADER_BYTES);
  try {
    decodeChunkHeader(header, { position, seed, bytesLeft: trailer.position - position, file: source.path });
  } catch {
    // The prefix may be wrong, so only a read from the start can prove that this header is corrupt.
    return;
  }
  const reader = new SequentialReader(source);
  reader.position = position;
  while (reader.position < trailer.position) yield (await readChunk(reader, { seed, end: trailer.position, path: source.path })).chunk;
}

/** Verifies the whole file, and that it is the `expected` snapshot. Throws `CORRUPT`, `VERSION`. */
export async function verifySnapshot(source: SnapshotFile, expected?: SnapshotInfo): Promise<SnapshotInfo> {
  const records = readSnapshotRecords(source, expected);
  for (;;) {
    const next = await records.next();
    if (next.done === true) return next.value;
  }
}

/** Runs `verifySnapshot` on the file at `path`, for tools. Throws `CORRUPT`, `VERSION`, or a disk error. */
export async function verifySnapshotFile(disk: Disk, path: string): Promise<SnapshotInfo> {
  const file = await disk.open(path, { create: false });
  try {
    return await verifySnapshot({ file, path });
  } finally {
    await file.close();
  }
}

/**
 * The length of the file's valid prefix in whole chunks, which is where a transfer of snapshot `info` resumes. Equals
 * `info.bytes` if the file is complete.
 */
export async function validPrefixBytes(source: SnapshotFile, info: SnapshotInfo): Promise<number> {
  const size = await source.file.size();
  const reader = new SequentialReader(source);
  const end = info.bytes - TRAILER_BYTES;
  if (size < SNAPSHOT_HEADER_BYTES || size > info.bytes) return 0;
  const expected = encodeSnapshotHeader(info);
  if (!equalBytes(await reader.take(SNAPSHOT_HEADER_BYTES), expected)) return 0;
  const seed = snapshotSeed(expected);
  let position = SNAPSHOT_HEADER_BYTES;
  try {
    while (position < end) {
      await readChunk(reader, { seed, end, path: source.path });
      position = reader.position;
    }
    decodeTrailer(await reader.take(TRAILER_BYTES), { position: end, seed, file: source.path });
    return info.bytes;
  } catch (error) {
    if (!hasCode(error, 'CORRUPT')) throw error;
    return position;
  }
}

async function readChunk(
  reader: SequentialReader,
  location: { readonly seed: number; readonly end: number; readonly path: string },
): Promise<{ readonly chunk: SnapshotRecord; readonly bytes: Uint8Array }> {
  const { position } = reader;
  const bytes = await reader.take(CHUNK_HEADER_BYTES);
  const header = decodeChunkHeader(bytes, { position, seed: location.seed, bytesLeft: location.end - position, file: location.path });
  const record = await reader.take(header.recordBytes);
  if (checksum(record) !== header.recordCrc) throw snapshotDamaged('a record does not match its checksum', location.path, position);
  return { chunk: { section: header.section, bytes: record }, bytes };
}

function rethrowAsDamage(check: () => void, path: string, position: number): void {
  try {
    check();
  } catch (error) {
    throw asSnapshotDamage(error, path, position);
  }
}

/** A buffered sequential reader. */
class SequentialReader {
  position = 0;
  readonly #source: SnapshotFile;
  #bytes: Uint8Array = new Uint8Array(0);

  constructor(source: SnapshotFile) {
    this.#source = source;
  }

  /** Returns the next `length` bytes, or fewer at the end of the file. The result is never overwritten. */
  async take(length: number): Promise<Uint8Array> {
    // Reading the buffered remainder again costs less than copying both parts into a new buffer.
    if (this.#bytes.length < length) this.#bytes = await this.#source.file.read(this.position, Math.max(SNAPSHOT_IO_BYTES, length));
    const taken = this.#bytes.subarray(0, length);
    this.#bytes = this.#bytes.subarray(taken.length);
    this.position += taken.length;
    return taken;
  }
}
