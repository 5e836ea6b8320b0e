// Reads a partition's log across its segments, and records the corruption that it finds. Read-only: repairs are in
// segment-log.ts.

import type { DiskFile } from '../../consensus/ports/disk.ts';
import { DamagedEntriesError } from '../../consensus/ports/errors.ts';
import type { EntryRange } from '../../consensus/ports/partition-storage.ts';
import { assert, checkInteger, defined } from '../../consensus/vocabulary/assert.ts';
import { DAMAGED_COPY_BYTES_MAX, FRAME_SEARCH_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { DamagedCopy, DamagedRange, Entry } from '../../consensus/vocabulary/types.ts';
import { FileWindow } from '../disk/file-window.ts';
import { readWithFiller } from '../disk/unreadable.ts';
import { corrupt, ioFailed, LogError } from '../format/errors.ts';
import { FRAME_HEADER_BYTES, frameBytes } from '../format/frame.ts';
import { logEndAfter, mismatch } from '../format/log-end.ts';
import { encodeSegmentHeader, SEGMENT_HEADER_BYTES } from '../format/segment-header.ts';
import { WRITE_ALIGNMENT, WRITE_HEADER_BYTES } from '../format/write-unit.ts';
import { mergeRanges, RangeProof } from '../repair/segment-repair.ts';
import { closeRange } from '../segments/frame-scan.ts';
import { FrameWalk } from '../segments/frame-walk.ts';
import type { LiveSegment, LiveSegments } from '../segments/live-segments.ts';
import type { ReadAheads } from '../segments/read-aheads.ts';
import { SealDigest } from '../segments/seal-digest.ts';
import { type ScanPosition, type SegmentScan, scanSegment } from '../segments/sealing.ts';
import { type SegmentFiles, withHeld } from '../segments/segment-files.ts';
import { BadFrameError, readBatchAt, SegmentReader } from '../segments/segment-reader.ts';
import { DamageList } from './damage-list.ts';

/** `to` must be in the same segment as `from`. */
interface ReadInOptions extends EntryRange {
  /** Whether this is the first segment of the read. Only then is damage reported as an error. */
  readonly isFirst: boolean;
}

/**
 * How far to read past the entry to include the next frame header, which holds this entry's digest. At most the end of
 * a write and the next write header lie in between.
 */
const TRAILING_BYTES = 2 * WRITE_ALIGNMENT + WRITE_HEADER_BYTES + FRAME_HEADER_BYTES;

export class LogReads {
  readonly damage: DamageList;
  readonly #segments: LiveSegments;
  readonly #files: SegmentFiles;
  readonly #reader: SegmentReader;
  /** Where the last `readUnverified` stopped, so that a caller that reads a range in batches does not rescan it. */
  #lastUnverifiedRead: { readonly segment: LiveSegment; readonly location: ScanPosition } | undefined;

  constructor(segments: LiveSegments, files: SegmentFiles, damage: readonly DamagedRange[], readAheads: ReadAheads) {
    this.#reader = new SegmentReader(readAheads);
    this.#segments = segments;
    this.#files = files;
    this.damage = new DamageList(damage);
  }

  /** As `PartitionStorage.read`. */
  async read(options: EntryRange): Promise<Entry[]> {
    const { from, to, bytesMax } = options;
    const { start, end, version } = this.#segments;
    assert(
      from > start.lastIndex && from <= to && to <= end.lastIndex,
      `entries ${from}..${to} are in the log, which goes from ${start.lastIndex + 1} to ${end.lastIndex}`,
    );
    const damaged = this.damage.at(from);
    if (damaged !== undefined) throw new DamagedEntriesError(damaged);
    const last = this.damage.lastValidBefore(from, to);
    const entries: Entry[] = [];
    let bytesLeft = bytesMax;
    // Stop if the log has changed meanwhile, so that all returned entries belong to one history.
    while (from + entries.length <= last && (entries.length === 0 || this.#segments.version === version)) {
      const next = from + entries.length;
      const segment = this.#segments.of(next);
      const upTo = Math.min(last, segment.lastIndex);
      const isFirst = entries.length === 0;
      const read = await this.#readIn(segment, { ...options, from: next, to: upTo, bytesMax: bytesLeft, isFirst });
      const first = read[0];
      if (first === undefined || (!isFirst && first.payload.length > bytesLeft)) break;
      checkContinues(entries.at(-1), first, segment.path);
      for (const entry of read) {
        entries.push(entry);
        bytesLeft -= entry.payload.length;
      }
      if (read.length < upTo - next + 1 || bytesLeft <= 0) break;
    }
    return entries;
  }

  async #readIn(segment: LiveSegment, options: ReadInOptions): Promise<Entry[]> {
    // A valid frame in a damaged range may belong to another history, and so may the digest in its header.
    const usesStoredDigests = options.usesStoredDigests && !this.damage.isIn(segment);
    // Retry once if the scan finds no damage, because the read error may have been transient.
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#withFile(segment, (file) =>
          this.#reader.read(segment, file, { ...options, usesStoredDigests, isRetry: attempt > 1 }),
        );
      } catch (error) {
        if (!(error instanceof BadFrameError)) throw error;
        if (!options.isFirst) return [];
        const range = await this.#findDamageAt(segment, options.from);
        if (!this.#segments.includes(segment)) return this.#retryInCurrentSegment(options);
        if (range !== undefined) throw new DamagedEntriesError(range, { cause: error });
        if (attempt > 1) throw corrupt(error.message, { file: segment.path, position: error.position, index: error.index }, error);
      }
    }
  }

  /** Scans the segment for the damaged range that contains `index`, unless the segment is no longer live. */
  async #findDamageAt(segment: LiveSegment, index: number): Promise<DamagedRange | undefined> {
    if (!this.#segments.includes(segment)) return undefined;
    return (await this.findDamage(segment)).ranges.find(({ from, to }) => from <= index && index <= to);
  }

  /** Retries after the segment was repaired, truncated or dropped during the read. The entries may no longer exist. */
  async #retryInCurrentSegment(options: ReadInOptions): Promise<Entry[]> {
    const { from, to } = options;
    const { start, end } = this.#segments;
    if (from <= start.lastIndex || from > end.lastIndex) return [];
    const segment = this.#segments.of(from);
    return this.#readIn(segment, { ...options, to: Math.min(to, segment.lastIndex) });
  }

  /** As `PartitionStorage.indexOfOffset`. */
  async indexOfOffset(offset: number): Promise<number | undefined> {
    checkInteger(offset, 1, 'an offset');
    const { start, end } = this.#segments;
    if (offset < start.nextOffset || offset >= end.nextOffset) return undefined;
    const segment = this.#segments.ofOffset(offset);
    const missing = segment.isMissing ? this.damage.at(segment.firstIndex) : undefined;
    if (missing !== undefined) throw new DamagedEntriesError(missing);
    // Retry once, as in `#readIn`.
    for (let attempt = 1; ; attempt++) {
      try {
        const index = await this.#withFile(segment, (file) => this.#reader.indexOfOffset(segment, file, offset));
        const damaged = this.damage.at(index);
        // An entry in a damaged range may be superseded even if its checksums are valid.
        if (damaged !== undefined) throw new DamagedEntriesError(damaged);
        return index;
      } catch (error) {
        if (!(error instanceof BadFrameError)) throw error;
        const range = this.damage.at(error.index) ?? (await this.#findDamageAt(segment, error.index));
        if (!this.#segments.includes(segment)) return this.indexOfOffset(offset);
        if (range !== undefined) throw new DamagedEntriesError(range, { cause: error });
        if (attempt > 1) throw corrupt(error.message, { file: segment.path, position: error.position, index: error.index }, error);
      }
    }
  }

  /** As `PartitionStorage.batchAtOffset`. */
  async batchAtOffset(offset: number): Promise<Entry | undefined> {
    const { start, end } = this.#segments;
    if (offset < start.nextOffset || offset >= end.nextOffset) return undefined;
    const segment = this.#segments.ofOffset(offset);
    // A valid frame in a damaged range may belong to another history.
    if (segment.isMissing || this.damage.isIn(segment)) return undefined;
    return this.#withFile(segment, (file) => readBatchAt(segment, file, offset));
  }

  /** As `PartitionStorage.readUnverified`. */
  async readUnverified({
    from,
    to,
    bytesMax,
  }: {
    readonly from: number;
    readonly to: number;
    readonly bytesMax: number;
  }): Promise<Entry[]> {
    const range = this.damage.at(from);
    if (range === undefined) return [];
    const segment = this.#segments.of(from);
    if (segment.isMissing) return [];
    const { path, header } = segment;
    const entries: Entry[] = [];
    let bytesLeft = bytesMax;
    let shouldStop = false;
    const visit = (entry: Entry): void => {
      if (entry.index < from) return;
      // Stop at the first gap.
      shouldStop = entry.index !== from + entries.length;
      if (shouldStop) return;
      entries.push(entry);
      bytesLeft -= entry.payload.length;
      shouldStop = bytesLeft <= 0;
    };
    const limit = Math.min(to, range.to) + 1;
    const last = this.#lastUnverifiedRead;
    const after = last?.segment === segment && last.location.end.lastIndex === from - 1 ? last.location : undefined;
    const scan = this.#withFile(segment, (file) =>
      scanSegment({ file, path, header, limit, end: undefined, visit, shouldStop: () => shouldStop, after }),
    );
    const { end, endPosition } = (await scan).index;
    const endsHere = end.lastIndex === entries.at(-1)?.index;
    this.#lastUnverifiedRead = endsHere ? { segment, location: { position: endPosition, end } } : undefined;
    return entries;
  }

  /** As `PartitionStorage.readDamaged`. */
  async readDamaged(index: number): Promise<DamagedCopy | undefined> {
    if (this.damage.at(index) === undefined) return undefined;
    const segment = this.#segments.of(index);
    return segment.isMissing ? undefined : this.#withFile(segment, (file) => readDamagedCopy(segment, file, index));
  }

  /** The position and header fields of an entry, or `undefined` if it is damaged. */
  async locationOf(
    index: number,
  ): Promise<{ readonly position: number; readonly firstOffset: number; readonly previousDigest: Uint8Array } | undefined> {
    const segment = this.#segments.of(index);
    if (segment.isMissing || this.damage.at(index) !== undefined) return undefined;
    try {
      const { header, position } = await this.#withFile(segment, (file) => this.#reader.readHeader(segment, file, index));
      return { position, firstOffset: header.firstOffset, previousDigest: header.previousDigest };
    } catch (error) {
      if (error instanceof BadFrameError) return undefined;
      throw error;
    }
  }

  /**
   * Scans a whole segment and replaces its known damaged ranges with the result. An existing range stays listed until
   * all of it verifies, because its valid-looking entries may be superseded. The returned `digest` is the seal digest,
   * computed with the expected header.
   */
  async findDamage(segment: LiveSegment): Promise<Pick<SegmentScan, 'index' | 'ranges'> & { readonly digest: SealDigest }> {
    const { path, header, lastIndex } = segment;
    const { end } = segment.index;
    const known = this.damage.in(segment);
    const proof = new RangeProof(known);
    // If the tail is damaged, its entries may be superseded, so their chain need not match the segment's end digest.
    const isEndDamaged = known.some(({ to }) => to === lastIndex);
    const digest = new SealDigest(encodeSegmentHeader(header));
    const scan = await this.#withFile(segment, (file) =>
      scanSegment({ file, path, header, limit: lastIndex + 1, end: isEndDamaged ? undefined : end, visit: proof.visit, digest }),
    );
    const { index, open } = scan;
    if (open !== undefined) index.extendTo(end);
    const found =
      open === undefined ? scan.ranges : [...scan.ranges, ...closeRange(open, { index: lastIndex, digest: end.lastDigest }, path)];
    const left = this.damage.in(segment).filter((range) => !proof.isProven(range));
    const ranges = mergeRanges(left, found);
    if (this.#segments.includes(segment)) {
      this.damage.replaceIn(segment, ranges);
      segment.index.mergeMemberships(index.memberships.filter((at) => !ranges.some(({ from, to }) => from <= at && at <= to)));
      if (known.some((range) => proof.isProven(range))) segment.index.adoptTerms(index, ranges);
      if (ranges.length + known.length > 0) segment.index.adoptLocations(index);
    }
    return { index, ranges, digest };
  }

  /** The file of a segment that is no longer live may be deleted, so callers must check again after every `await`. */
  async #withFile<T>(segment: LiveSegment, use: Parameters<typeof withHeld<T>>[1]): Promise<T> {
    try {
      return await withHeld(this.#files.hold(segment.path), use);
    } catch (error) {
      if (error instanceof BadFrameError || error instanceof LogError) throw error;
      throw ioFailed('cannot read the log', segment.path, error);
    }
  }
}

/** Checks that the chain continues across a segment boundary. */
function checkContinues(last: Entry | undefined, first: Entry, file: string): void {
  if (last === undefined) return;
  const problem = mismatch(logEndAfter(last), first);
  if (problem !== undefined) throw corrupt(problem, { file, index: defined(first, 'an entry').index });
}

/**
 * Reads the raw bytes that contain a damaged entry. Its frame header gives the byte range if it is valid. Otherwise the
 * range lies between the valid frames before and after the entry.
 */
async function readDamagedCopy(segment: LiveSegment, file: DiskFile, index: number): Promise<DamagedCopy> {
  const { path, seed } = segment;
  const position = segment.index.locationBefore(index)?.position ?? SEGMENT_HEADER_BYTES;
  const window = new FileWindow(file, await file.size(), FRAME_SEARCH_BYTES);
  const { from, to } = await byteRangeOf(new FrameWalk({ window, path, seed, position }), window, { index, from: position });
  const length = Math.min(to + TRAILING_BYTES - from, DAMAGED_COPY_BYTES_MAX);
  return { seed, bytes: await readWithFiller(file, from, length) };
}

async function byteRangeOf(
  walk: FrameWalk,
  window: FileWindow,
  wanted: { readonly index: number; readonly from: number },
): Promise<{ readonly from: number; readonly to: number }> {
  let { from } = wanted;
  for (;;) {
    const step = await walk.next({ payload: false });
    if (step.kind === 'no-frame') {
      if (!(await walk.resync(step.position, window.size))) return { from, to: await window.endOfData(from) };
    } else if (step.header.index === wanted.index) {
      return { from: step.position, to: step.position + frameBytes(step.header.payloadBytes) };
    } else if (step.header.index > wanted.index) return { from, to: step.position };
    else from = walk.position;
  }
}
