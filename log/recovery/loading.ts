// Builds the log's segments from the files found. Sealed segments are loaded from their seals, and the others are
// scanned. The bounds of corrupt or missing segments are derived from their neighbours. Read-only. See RECOVERY.md
// ("Recovery").
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import type { DamagedRange } from '../../consensus/vocabulary/types.ts';
import { readWithFiller } from '../disk/unreadable.ts';
import { corrupt } from '../format/errors.ts';
import { decodeFrameHeader, FRAME_HEADER_BYTES } from '../format/frame.ts';
import { isSameEnd, type LogEnd } from '../format/log-end.ts';
import { SEGMENT_HEADER_BYTES, type SegmentHeader, segmentName, segmentSeed, startOf } from '../format/segment-header.ts';
import { WRITE_HEADER_BYTES } from '../format/write-unit.ts';
import type { SyncedPosition } from '../identity/hard-state-file.ts';
import { closeRange, type OpenDamage } from '../segments/frame-scan.ts';
import { LiveSegment } from '../segments/live-segments.ts';
import { type SegmentScan, scanSegment } from '../segments/sealing.ts';
import { capacityOf, type SegmentSizes } from '../segments/segment.ts';
import { SegmentIndex } from '../segments/segment-index.ts';
import { type NewestScan, scanNewest } from './newest-scan.ts';
import type { FilesLocation, FoundSegment } from './partition-files.ts';

export interface LoadedLog {
  /** Oldest first. */
  readonly segments: readonly LiveSegment[];
  readonly damage: readonly DamagedRange[];
  readonly newest: NewestScan;
  /** The segments whose header must be rewritten. */
  readonly withDamagedHeader: readonly LiveSegment[];
  readonly bytesRead: number;
}

/** A segment whose header is known. */
type KnownSegment = FoundSegment & { readonly header: SegmentHeader };

/** The contents of one segment, up to the start of the next. */
interface LoadedSegment {
  readonly segment: LiveSegment;
  readonly ranges: readonly DamagedRange[];
  /** Damage that extends to the end of the segment, where the state of the log is not yet known. */
  readonly open: OpenDamage | undefined;
  readonly bytesRead: number;
}

/**
 * Throws `CORRUPT` if a segment cannot be derived from its neighbours, or is valid but inconsistent with them. Throws
 * `VERSION`.
 */
export async function loadSegments(
  location: FilesLocation & { readonly sizes: SegmentSizes },
  options: { readonly live: readonly FoundSegment[]; readonly base: LogEnd; readonly synced: SyncedPosition | undefined },
): Promise<LoadedLog> {
  const { base, synced } = options;
  const live = withLostSegments(location, withFirstSegment(location, options.live, base));
  const segments: LiveSegment[] = [];
  const damage: DamagedRange[] = [];
  let bytesRead = 0;
  let at = withHeader(location, defined(live[0], 'a segment'), base);
  if (!isSameEnd(startOf(at.header), base)) throw historyMismatch(at);
  const rest = live.slice(1);
  for (let next = rest.shift(); next !== undefined; next = rest.shift()) {
    const loaded = await loadSegment(location, at, next);
    const { index } = loaded.segment;
    const start = loaded.open === undefined ? index.end : await startInFile(location, next, index.end.lastTerm);
    // Only the name of this segment is known, so the preceding damaged range extends to the following segment.
    if (start === undefined && next.header === undefined && next.bytes === undefined && rest.length > 0) continue;
    const following = withHeader(location, next, start);
    damage.push(...loaded.ranges);
    if (loaded.open !== undefined) {
      index.extendTo(startOf(following.header));
      damage.push(...closeRange(loaded.open, { index: next.firstIndex - 1, digest: following.header.previousDigest }, at.path));
    }
    if (!isSameEnd(index.end, startOf(following.header))) throw historyMismatch(following);
    segments.push(loaded.segment);
    bytesRead += loaded.bytesRead;
    at = following;
  }
  const newest = await loadNewest(location, at, synced);
  segments.push(newest.segment);
  damage.push(...newest.scan.ranges);
  const isDamaged = new Set(live.filter((found) => found.isHeaderDamaged).map((found) => found.path));
  return {
    segments,
    damage,
    newest: newest.scan,
    withDamagedHeader: segments.filter((segment) => isDamaged.has(segment.path)),
    bytesRead: bytesRead + newest.scan.bytesRead,
  };
}

/** Adds a placeholder if the first segment is missing, so that its entries are reported as damaged. */
function withFirstSegment(location: FilesLocation, live: readonly FoundSegment[], base: LogEnd): readonly FoundSegment[] {
  const first = defined(live[0], 'a segment');
  const firstIndex = base.lastIndex + 1;
  if (first.firstIndex <= firstIndex) return live;
  const key = { firstIndex, sequence: first.sequence - 1 };
  assert(key.sequence > 0, 'segment 1 starts at the beginning of the log');
  const lost = { ...key, path: `${location.directory}/${segmentName(key)}`, bytes: undefined, header: undefined, seal: undefined };
  return [{ ...lost, isHeaderDamaged: false }, ...live];
}

/**
 * Adds a placeholder for each segment that left no file. It is detected by a gap in the sequence numbers, together with
 * a seal on the preceding segment that ends before the following segment starts.
 */
function withLostSegments(location: FilesLocation, live: readonly FoundSegment[]): readonly FoundSegment[] {
  return live.flatMap((found, at) => {
    const next = live[at + 1];
    const end = found.seal?.index.end;
    if (next === undefined || end === undefined || !isGap(found, next) || end.lastIndex >= next.firstIndex - 1) return [found];
    const key = { firstIndex: end.lastIndex + 1, sequence: found.sequence + 1 };
    const path = `${location.directory}/${segmentName(key)}`;
    return [found, { ...key, path, bytes: undefined, header: undefined, seal: undefined, isHeaderDamaged: false }];
  });
}

/** Whether another segment once existed between these two. */
function isGap(found: FoundSegment, next: FoundSegment): boolean {
  return next.sequence > found.sequence + 1;
}

/** Returns the segment with its header, which is reconstructed from `start` if it is corrupt. */
function withHeader(location: FilesLocation, found: FoundSegment, start: LogEnd | undefined): KnownSegment {
  if (found.header !== undefined) return { ...found, header: found.header };
  if (start === undefined) {
    throw corrupt('the header of this segment is damaged, and cannot be reconstructed', {
      file: found.path,
      position: 0,
    });
  }
  const header: SegmentHeader = {
    ...location.owner,
    sequence: found.sequence,
    firstIndex: found.firstIndex,
    previousTerm: start.lastTerm,
    firstOffset: start.nextOffset,
    previousDigest: start.lastDigest,
    reason: found.firstIndex === 1 ? 'first' : 'full',
    edition: 0,
    capacity: undefined,
  };
  return { ...found, header };
}

async function loadSegment(location: FilesLocation, found: KnownSegment, next: FoundSegment): Promise<LoadedSegment> {
  const { path, header, seal, bytes } = found;
  const limit = next.firstIndex;
  const sealed = seal?.index.end;
  const reaches = sealed !== undefined && sealed.lastIndex === limit - 1;
  const nextStart = next.header === undefined ? undefined : startOf(next.header);
  const fits = nextStart === undefined || (sealed !== undefined && isSameEnd(sealed, nextStart));
  if (bytes === undefined) return loadMissing(found, reaches && (fits || !isGap(found, next)));
  const isFresh = reaches && fits;
  const end = nextStart ?? (reaches ? sealed : undefined);
  // Without the file's header, the seal may be that of an earlier edition, whose entries are at other positions.
  if (seal !== undefined && isFresh && !found.isHeaderDamaged && bytes >= seal.index.endPosition) {
    const { index, digest } = seal;
    return {
      segment: new LiveSegment({ path, header, index, bytes, digest }),
      ranges: [],
      open: undefined,
      bytesRead: 0,
    };
  }
  const file = await location.disk.open(path, { create: false });
  try {
    const mayBeSuperseded = isGap(found, next) && !isFresh;
    const scan = await scanSegment({ file, path, header, limit, end: mayBeSuperseded ? undefined : end });
    const { index, ranges, open, bytesRead } = scan;
    if (mayBeSuperseded) return loadUnverified(found, scan, leadsTo(scan, end ?? (await startInFile(location, next, index.end.lastTerm))));
    // The seal of a truncated file still has the correct terms.
    const known = seal !== undefined && isFresh ? seal.index : index;
    if (known !== index) known.adoptLocations(index);
    return { segment: new LiveSegment({ path, header, index: known, bytes }), ranges, open, bytesRead };
  } finally {
    await file.close();
  }
}

/** Whether the valid entries of a segment end at `end`, the state of the log after it. False if `end` is unknown. */
function leadsTo({ index, open }: SegmentScan, end: LogEnd | undefined): boolean {
  return open === undefined && end !== undefined && isSameEnd(index.end, end);
}

/**
 * Loads a segment whose successor may be lost. The first index of that successor is unknown, so any entry of this
 * segment may be superseded, even if its checksums are valid. Entries are trusted only if their digest chain continues
 * into the next existing segment (`chainsToNext`) without intervening damage. The others count as damaged until they
 * are verified against the digests on both sides, or fetched from another node. Their terms are kept as a best guess.
 */
function loadUnverified(
  { path, header, bytes = 0 }: KnownSegment,
  { index, ranges, bytesRead }: SegmentScan,
  chainsToNext: boolean,
): LoadedSegment {
  const why = 'a segment after this one is missing, and its first index is unknown';
  const from: OpenDamage = { from: header.firstIndex, digestBefore: header.previousDigest, position: SEGMENT_HEADER_BYTES, why };
  const last = ranges.at(-1);
  const { start, end, endPosition, lastTimestamp, termRuns, locations } = index;
  if (chainsToNext) {
    const damage = last === undefined ? [] : closeRange(from, { index: last.to, digest: last.digest }, path);
    const memberships = index.memberships.filter((at) => at > (last?.to ?? 0));
    const known = SegmentIndex.of({ start, end, endPosition, lastTimestamp, termRuns, locations, memberships });
    return { segment: new LiveSegment({ path, header, index: known, bytes }), ranges: damage, open: undefined, bytesRead };
  }
  const known = SegmentIndex.of({ start, end, endPosition, lastTimestamp, termRuns, locations: [], memberships: [] });
  return { segment: new LiveSegment({ path, header, index: known, bytes }), ranges: [], open: from, bytesRead };
}

/** Loads a missing segment as one damaged range. `isSealed` means that an up-to-date seal records its end. */
function loadMissing({ path, header, seal }: KnownSegment, isSealed: boolean): LoadedSegment {
  const usesSeal = seal !== undefined && isSealed;
  const index = usesSeal ? seal.index : new SegmentIndex(startOf(header));
  const segment = new LiveSegment({ path, header, index, bytes: 0, isMissing: true });
  const open: OpenDamage = { from: header.firstIndex, digestBefore: header.previousDigest, position: 0, why: 'this segment is missing' };
  if (!usesSeal) return { segment, ranges: [], open, bytesRead: 0 };
  const { lastIndex, lastDigest } = seal.index.end;
  return { segment, ranges: closeRange(open, { index: lastIndex, digest: lastDigest }, path), open: undefined, bytesRead: 0 };
}

/** The state of the log before a segment, from its header or, failing that, from its first frame. */
async function startInFile(location: FilesLocation, found: FoundSegment, previousTerm: number): Promise<LogEnd | undefined> {
  if (found.header !== undefined) return startOf(found.header);
  if (found.bytes === undefined) return undefined;
  const position = SEGMENT_HEADER_BYTES + WRITE_HEADER_BYTES;
  const file = await location.disk.open(found.path, { create: false });
  try {
    const bytes = await readWithFiller(file, position, FRAME_HEADER_BYTES);
    if (bytes.length < FRAME_HEADER_BYTES) return undefined;
    const seed = segmentSeed({ ...location.owner, sequence: found.sequence });
    const decoded = decodeFrameHeader(bytes, { seed, position });
    if (decoded.kind !== 'frame' || decoded.header.index !== found.firstIndex) return undefined;
    const { firstOffset, previousDigest } = decoded.header;
    return { lastIndex: found.firstIndex - 1, lastTerm: previousTerm, nextOffset: firstOffset, lastDigest: previousDigest };
  } finally {
    await file.close();
  }
}

async function loadNewest(
  location: FilesLocation & { readonly sizes: SegmentSizes },
  found: KnownSegment,
  synced: SyncedPosition | undefined,
): Promise<{ readonly segment: LiveSegment; readonly scan: NewestScan }> {
  const { path, header, sequence } = found;
  const file = await location.disk.open(path, { create: false });
  try {
    const capacity = capacityOf(header, location.sizes);
    const scan = await scanNewest({ file, path, header, capacity, synced: synced?.segment === sequence ? synced : undefined });
    return { segment: new LiveSegment({ path, header, index: scan.index, bytes: defined(found.bytes, 'the size of a file') }), scan };
  } finally {
    await file.close();
  }
}

function historyMismatch({ path, header }: KnownSegment): Error {
  return corrupt('the previous segment is missing or has a different history', { file: path, index: header.firstIndex });
}
