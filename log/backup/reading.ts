// Reads the history in a backup without modifying or locking it. Entries are read in order and verified against their
// checksums, their positions and the digest chain up to the digest in the manifest. Several nodes can be restored from
// one backup concurrently, even from a read-only medium.

import { createHash } from 'node:crypto';
import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import { batchPrefix } from '../../consensus/vocabulary/batch.ts';
import { SEGMENT_READ_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { Entry, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { equalBytes, toHex } from '../format/bytes.ts';
import { chainDigest } from '../format/chain-digest.ts';
import { hasCode, LogError, type LogErrorLocation } from '../format/errors.ts';
import { endOf, isSameEnd, type LogEnd, logEndAfter, mismatch } from '../format/log-end.ts';
import {
  decodeSegmentHeader,
  parseSegmentName,
  SEGMENT_HEADER_BYTES,
  type SegmentHeader,
  segmentSeed,
  startOf,
} from '../format/segment-header.ts';
import { walkSegment } from '../inspect/segment-walk.ts';
import { parseSnapshotName } from '../snapshots/snapshot-format.ts';
import { readSnapshotInfo } from '../snapshots/snapshot-reader.ts';
import type { BackedUpPartition, BackupFile, BackupManifest } from './manifest.ts';

/** An open backup. */
export interface BackupSource {
  readonly disk: Disk;
  /** The absolute path of the backup directory. */
  readonly path: string;
  readonly manifest: BackupManifest;
}

/** The error for corrupt or missing data in a backup. */
export function backupDamaged(what: string, location: LogErrorLocation, cause?: unknown): LogError {
  const next = 'Use another backup, or save again into another directory; ledgerline backup verify reports what else is damaged.';
  return new LogError('CORRUPT', { what, next, location, cause });
}

/** The segment files in order, each with `limit`, the index after its last entry. */
export function segmentsOf({ files, last }: BackedUpPartition): { readonly file: BackupFile; readonly limit: number }[] {
  const segments = files.flatMap((file) => {
    const named = parseSegmentName(file.name.slice(file.name.indexOf('/') + 1));
    return named === undefined ? [] : [{ file, firstIndex: named.firstIndex }];
  });
  return segments.map(({ file }, at) => ({ file, limit: segments[at + 1]?.firstIndex ?? last.index + 1 }));
}

/** Returns the entry without its transactions from `nextOffset` on. At least one must be kept and one dropped. */
export function entryBefore(entry: Entry, nextOffset: number): Entry {
  const { index, previousDigest, firstOffset } = entry;
  const count = nextOffset - firstOffset;
  assert(count > 0, 'the entry keeps at least one transaction');
  assert(count < entry.count, 'the entry drops at least one transaction');
  const body = { ...entry, count, payload: batchPrefix(entry.payload, count) };
  return { ...body, digest: chainDigest(previousDigest, index, body) };
}

/**
 * Yields the entries from `from`, which must be above the base, to the last one in the manifest. If the partition was
 * truncated within an entry (cutting.ts), the dropped transactions are removed from it. Throws `CORRUPT` with file,
 * position and index, including when valid entries lead to the wrong digest.
 */
export async function* readBackupEntries(
  source: BackupSource,
  partition: BackedUpPartition,
  from: number,
): AsyncGenerator<Entry, void, undefined> {
  const { last } = partition;
  let end: LogEnd | undefined = from === partition.base.index + 1 ? endOf(partition.base) : undefined;
  for (const { file, limit } of segmentsOf(partition)) {
    if (limit <= from) continue;
    const path = `${source.path}/${source.manifest.data}/${file.name}`;
    for await (const found of readSegmentEntries(source.disk, { path, partition: partition.partition, limit })) {
      const entry = entryUpTo(found, last.nextOffset);
      const problem = end === undefined ? undefined : mismatch(end, entry);
      if (problem !== undefined) throw backupDamaged(problem, { file: path, index: entry.index });
      end = logEndAfter(entry);
      if (entry.index >= from) yield entry;
    }
  }
  if (!isSameEnd(end ?? endOf(partition.base), endOf(last))) {
    throw backupDamaged('the entries do not lead to the digest in the manifest', {
      file: `${source.path}/${source.manifest.data}`,
      index: last.index,
    });
  }
}

/** Truncates the entry if it has transactions on both sides of `nextOffset`, and returns it unchanged otherwise. */
export function entryUpTo(entry: Entry, nextOffset: number): Entry {
  const { firstOffset, count } = entry;
  return firstOffset < nextOffset && nextOffset < firstOffset + count ? entryBefore(entry, nextOffset) : entry;
}

/**
 * Yields the entries of one segment below `limit`, all of which must exist. Returns the position after the write that
 * contains the last one. Throws `CORRUPT`, `VERSION`.
 */
export async function* readSegmentEntries(
  disk: Disk,
  segment: { readonly path: string; readonly partition: number; readonly limit: number },
): AsyncGenerator<Entry, number, undefined> {
  const { path, partition, limit } = segment;
  await using file = await openBackupFile(disk, path);
  const header = decodeSegmentHeader(await file.read(0, SEGMENT_HEADER_BYTES), path);
  if (header.partition !== partition) throw backupDamaged(`it is a segment of partition ${header.partition}`, { file: path, position: 0 });
  return yield* entriesBelow(file, { header, path, limit });
}

async function* entriesBelow(
  file: DiskFile,
  segment: { readonly header: SegmentHeader; readonly path: string; readonly limit: number },
): AsyncGenerator<Entry, number, undefined> {
  const { header, path, limit } = segment;
  let end = startOf(header);
  let position = SEGMENT_HEADER_BYTES;
  for await (const record of walkSegment({ file, size: await file.size(), seed: segmentSeed(header) })) {
    const location = { file: path, position: record.position, index: end.lastIndex + 1 };
    if (record.kind === 'write-end') position = record.position;
    if (end.lastIndex + 1 >= limit) {
      if (record.kind === 'write-end' || record.kind === 'end') return position;
      continue;
    }
    if (record.kind === 'damage' && record.part !== 'padding') throw backupDamaged(record.what, location);
    if (record.kind === 'end') throw backupDamaged('the segment ends before its last entry', location);
    if (record.kind !== 'frame') continue;
    if (!record.payloadChecksumHolds) throw backupDamaged('the payload of an entry does not match its checksum', location);
    const { index, term, type, timestamp, firstOffset, count, previousDigest } = record.header;
    const body = { term, type, timestamp, firstOffset, count, payload: record.payload.slice() };
    const entry = { ...body, index, previousDigest, digest: chainDigest(previousDigest, index, body) };
    const problem = mismatch(end, entry);
    if (problem !== undefined) throw backupDamaged(problem, location);
    end = logEndAfter(entry);
    yield entry;
  }
  return position;
}

/** The hexadecimal SHA-256 of the first `bytes` bytes of a file, or `undefined` if the file is shorter. */
export async function digestOfFile(disk: Disk, path: string, bytes: number): Promise<string | undefined> {
  const hash = createHash('sha256');
  await using file = await openBackupFile(disk, path);
  for (let position = 0; position < bytes; ) {
    const chunk = await file.read(position, Math.min(SEGMENT_READ_BYTES, bytes - position));
    if (chunk.length === 0) return undefined;
    hash.update(chunk);
    position += chunk.length;
  }
  return hash.digest('hex');
}

/** Throws `CORRUPT` if a file does not match the manifest. */
export async function checkBackupFile(source: BackupSource, file: BackupFile): Promise<void> {
  const path = `${source.path}/${source.manifest.data}/${file.name}`;
  const digest = await digestOfFile(source.disk, path, file.bytes);
  if (digest === undefined) throw backupDamaged('the file is shorter than its size in the manifest', { file: path });
  if (digest !== file.sha256) throw backupDamaged('the file does not match the digest in the manifest', { file: path });
}

/** Locates and checks the snapshot that a partition starts with. Throws `CORRUPT`. */
export async function backupSnapshot(
  source: BackupSource,
  partition: BackedUpPartition,
): Promise<{ readonly path: string; readonly info: SnapshotInfo }> {
  const { base } = partition;
  const found = partition.files.find(({ name }) => parseSnapshotName(name.slice(name.indexOf('/') + 1))?.index === base.index);
  const { name } = defined(found, 'the snapshot of the base');
  const path = `${source.path}/${source.manifest.data}/${name}`;
  const info = await snapshotInfoOf(source.disk, path);
  const matchesBase = info.partition === partition.partition && info.index === base.index && equalBytes(info.digest, base.digest);
  if (!matchesBase) {
    throw backupDamaged(`the snapshot does not match the base of the log, which has digest ${toHex(base.digest)}`, { file: path });
  }
  return { path, info };
}

async function snapshotInfoOf(disk: Disk, path: string): Promise<SnapshotInfo> {
  await using file = await openBackupFile(disk, path);
  return await readSnapshotInfo({ file, path });
}

/** Yields the bytes of a file in chunks, starting at `from`. */
export async function* fileBytes(disk: Disk, path: string, from: number): AsyncGenerator<Uint8Array, void, undefined> {
  await using file = await openBackupFile(disk, path);
  for (let position = from; ; ) {
    const chunk = await file.read(position, SEGMENT_READ_BYTES);
    if (chunk.length === 0) return;
    position += chunk.length;
    yield chunk;
  }
}

/** Opens a file, and reports it as corrupt if it is missing or unreadable. The caller disposes of it. */
async function openBackupFile(disk: Disk, path: string): Promise<DiskFile & AsyncDisposable> {
  const file = await mapReadErrors(path, () => disk.open(path, { create: false }));
  return {
    size: () => file.size(),
    read: (position, length) => mapReadErrors(path, () => file.read(position, length)),
    write: (position, parts) => file.write(position, parts),
    sync: () => file.sync(),
    close: () => file.close(),
    [Symbol.asyncDispose]: () => file.close(),
  };
}

async function mapReadErrors<T>(path: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    if (hasCode(error, 'ENOENT')) throw backupDamaged('the file is missing', { file: path }, error);
    if (hasCode(error, 'EIO')) throw backupDamaged('the disk cannot read the file', { file: path }, error);
    throw error;
  }
}
