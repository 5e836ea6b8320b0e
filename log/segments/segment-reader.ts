// Reads entries from one segment through its sparse index, verifying each frame. Remembers the positions of sequential
// readers and reads ahead for them.

import type { DiskFile } from '../../consensus/ports/disk.ts';
import type { EntryRange } from '../../consensus/ports/partition-storage.ts';
import {
  ENTRY_PAYLOAD_BYTES_MAX,
  FRAME_SEARCH_BYTES,
  SEGMENT_READ_BYTES,
  SEQUENTIAL_READERS_MAX,
} from '../../consensus/vocabulary/limits.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
import { FileWindow } from '../disk/file-window.ts';
import { readWithFiller } from '../disk/unreadable.ts';
import { entryOf } from '../format/chain-digest.ts';
import { FRAME_HEADER_BYTES, type FrameHeader } from '../format/frame.ts';
import { logEndAfter, mismatch } from '../format/log-end.ts';
import { FrameWalk, type Step } from './frame-walk.ts';
import type { LiveSegment } from './live-segments.ts';
import type { ReadAheads } from './read-aheads.ts';
import type { FrameLocation, SegmentIndex } from './segment-index.ts';

/** A frame failed verification. The caller scans the whole segment to determine which entries are damaged. */
export class BadFrameError extends Error {
  override readonly name = 'BadFrameError';
  readonly position: number;
  readonly index: number;

  constructor(why: string, location: { readonly position: number; readonly index: number }) {
    super(why);
    this.position = location.position;
    this.index = location.index;
  }
}

/** An upper bound for the distance between two indexed locations, unless there is damage between them. */
const CHUNK_BYTES_MAX = SEGMENT_READ_BYTES + ENTRY_PAYLOAD_BYTES_MAX;

interface ReadOptions extends EntryRange {
  /** This is a retry after a verification failure, so read-ahead data must not be used. */
  readonly isRetry: boolean;
}

/** A run of whole frames that is fetched with one read. */
interface Chunk {
  readonly bytes: number;
  /** Index of its last entry. */
  readonly last: number;
  /** The start of the next chunk, if the requested range extends into it. */
  readonly next: FrameLocation | undefined;
}

/** The position at which a sequential reader continues. */
interface ReaderCursor {
  readonly segment: LiveSegment;
  readonly position: number;
  /** The read-ahead of the chunk at this position, pending or complete. */
  ahead?: { readonly chunk: Chunk; readonly bytes: Promise<Uint8Array | undefined> } | undefined;
}

export class SegmentReader {
  /** The positions of sequential readers, keyed by their next index, least recently used first. */
  readonly #locations = new Map<number, ReaderCursor>();
  readonly #readAheads: ReadAheads;

  constructor(readAheads: ReadAheads) {
    this.#readAheads = readAheads;
  }

  /**
   * Reads verified, consecutive entries from `from` up to at most `to`. Returns at least one entry, and further entries
   * from the same chunk while their payloads fit in `bytesMax`. Throws `BadFrameError` only if the first frame is
   * invalid: otherwise it returns the entries before the invalid frame. For a sequential reader, the next chunk is read
   * ahead while this one is verified and consumed.
   */
  async read(segment: LiveSegment, file: DiskFile, options: ReadOptions): Promise<Entry[]> {
    const { from, to, isRetry } = options;
    const remembered = isRetry ? undefined : this.#take(from, segment);
    const location = remembered ?? { segment, position: await this.#positionOf(segment, file, from) };
    const chunk = location.ahead?.chunk ?? chunkAt(segment.index, { index: from, position: location.position }, options);
    const walk = await loadChunk(chunk, location, file);
    const next = chunk.next !== undefined && chunk.next.index <= to ? chunk.next : undefined;
    const ahead = remembered === undefined || next === undefined ? undefined : readAhead(next, { segment, file, options });
    const collected: Entry[] = [];
    const error = await collectEntries(walk, { ...options, to: Math.min(to, chunk.last) }, collected);
    if (collected.length === 0 && error !== undefined) throw error;
    const end = from + collected.length;
    if (error === undefined)
      this.#remember(end, end === next?.index ? { segment, position: next.position, ahead } : { segment, position: walk.position });
    return collected;
  }

  /** Reads the frame header of entry `index` and its position. Throws `BadFrameError`. */
  async readHeader(
    segment: LiveSegment,
    file: DiskFile,
    index: number,
  ): Promise<{ readonly header: FrameHeader; readonly position: number }> {
    const location = requireLocation(segment, segment.index.locationBefore(index));
    const walk = walkFrom(segment, file, location);
    for (let at = location.index; ; at++) {
      const frame = frameOf(await walk.next({ payload: false }), at);
      if (frame instanceof BadFrameError) throw frame;
      if (at === index) return frame;
    }
    /* c8 ignore next: the loop never falls through */
  }

  /**
   * Finds the last entry of a segment whose first offset is at most `offset`. One must exist. Throws `BadFrameError`.
   */
  async indexOfOffset(segment: LiveSegment, file: DiskFile, offset: number): Promise<number> {
    const location = requireLocation(segment, segment.index.locationBeforeOffset(offset));
    // A large entry is the only one between two locations, so no header has to be read.
    if (segment.index.locationAfter(location.index)?.index === location.index + 1) return location.index;
    const walk = walkFrom(segment, file, location);
    let found = location.index;
    for (let index = found; index <= segment.lastIndex; index++) {
      const frame = frameOf(await walk.next({ payload: false }), index);
      if (frame instanceof BadFrameError) throw frame;
      const { firstOffset, count } = frame.header;
      if (firstOffset <= offset) found = index;
      // Stop here: later frames are irrelevant and may be corrupt.
      if (offset < firstOffset + count) break;
    }
    return found;
  }

  async #positionOf(segment: LiveSegment, file: DiskFile, index: number): Promise<number> {
    const location = segment.index.locationBefore(index);
    return location?.index === index ? location.position : (await this.readHeader(segment, file, index)).position;
  }

  /** Removes and returns the remembered position for `index`, so that only one reader uses it. */
  #take(index: number, segment: LiveSegment): ReaderCursor | undefined {
    const location = this.#locations.get(index);
    this.#locations.delete(index);
    if (location !== undefined) this.#readAheads.remove(location);
    return location?.segment === segment ? location : undefined;
  }

  #remember(index: number, location: ReaderCursor): void {
    // If two readers are at the same index, keep the position that has read-ahead data.
    const other = this.#take(index, location.segment);
    const kept = location.ahead === undefined && other !== undefined ? other : location;
    this.#locations.set(index, kept);
    if (kept.ahead !== undefined) this.#readAheads.add(kept);
    const [oldest] = this.#locations.keys();
    if (oldest !== undefined && this.#locations.size > SEQUENTIAL_READERS_MAX) this.#take(oldest, location.segment);
  }
}

/**
 * Reads the batch that holds `offset`, which must be in the segment, and verifies no other payload. Returns `undefined`
 * if a frame is invalid. It leaves the positions of sequential readers alone.
 */
export async function readBatchAt(segment: LiveSegment, file: DiskFile, offset: number): Promise<Entry | undefined> {
  const location = segment.index.locationBeforeOffset(offset);
  if (location === undefined) return undefined;
  const after = segment.index.locationAfter(location.index);
  // The header at the next location has the digest of the entry before it.
  const end = after === undefined ? segment.index.endPosition : after.position + FRAME_HEADER_BYTES;
  const window = new FileWindow(file, end, SEGMENT_READ_BYTES);
  const walk = new FrameWalk({ window, path: segment.path, seed: segment.seed, position: location.position });
  for (let { index } = location; ; ) {
    const step = walk.tryNextFor(offset);
    if (step === undefined) {
      await walk.load();
      continue;
    }
    if (step.kind !== 'frame' || step.header.index !== index++) return undefined;
    if (offset >= step.header.firstOffset + step.header.count) continue;
    const next = walk.peekHeader();
    return entryOf(step.header, step.payload, next?.index === index ? next.previousDigest : undefined);
  }
  /* c8 ignore next: the loop never falls through */
}

/**
 * Appends the entries `from`..`to` to `collected` while they fit in `bytesMax`. The walk must be positioned at `from`.
 * Returns an error if it reaches an invalid or unexpected frame.
 */
async function collectEntries(
  walk: FrameWalk,
  { from, to, bytesMax, usesStoredDigests }: EntryRange,
  collected: Entry[],
): Promise<BadFrameError | undefined> {
  let bytesLeft = bytesMax;
  for (let index = from; index <= to; ) {
    const step = walk.tryNextWithin(index === from ? Number.POSITIVE_INFINITY : bytesLeft);
    if (step === undefined) {
      await walk.load();
      continue;
    }
    if (step.kind === 'longer') return undefined;
    const frame = frameOf(step, index);
    if (frame instanceof BadFrameError) return frame;
    const next = usesStoredDigests ? walk.peekHeader() : undefined;
    const entry = entryOf(frame.header, frame.payload, next?.index === index + 1 ? next.previousDigest : undefined);
    const last = collected.at(-1);
    const problem = last === undefined ? undefined : mismatch(logEndAfter(last), entry);
    if (problem !== undefined) return new BadFrameError(problem, { position: step.position, index });
    bytesLeft -= entry.payload.length;
    collected.push(entry);
    index++;
  }
  return undefined;
}

/** The window has the segment's expected size. Bytes past the end of the file read as zeros, and fail to decode. */
function windowOf(segment: LiveSegment, file: DiskFile, chunkBytes = 1): FileWindow {
  return new FileWindow(file, segment.index.endPosition, chunkBytes);
}

/**
 * Chooses the chunk to read from the frame of entry `index`. It ends at the last indexed location within `bytesMax`, or
 * at the next location if there is none, and is limited to the entries up to `to`. With `usesStoredDigests` it also
 * has the next frame header.
 */
function chunkAt(
  segmentIndex: SegmentIndex,
  { index, position }: Pick<FrameLocation, 'index' | 'position'>,
  { to, bytesMax, usesStoredDigests }: EntryRange,
): Chunk {
  const within = segmentIndex.locationUpTo(position + Math.min(bytesMax, SEGMENT_READ_BYTES));
  const after = within !== undefined && within.index > index ? within : segmentIndex.locationAfter(index);
  const next = after === undefined || after.index > to ? undefined : after;
  const end = (next?.position ?? segmentIndex.boundAfter(to)) + (usesStoredDigests ? FRAME_HEADER_BYTES : 0);
  return { bytes: Math.min(end - position, CHUNK_BYTES_MAX), last: next === undefined ? to : next.index - 1, next };
}

function readAhead(
  location: FrameLocation,
  { segment, file, options }: { readonly segment: LiveSegment; readonly file: DiskFile; readonly options: ReadOptions },
): NonNullable<ReaderCursor['ahead']> {
  const chunk = chunkAt(segment.index, location, options);
  // Ignore errors here: the reader that needs the chunk repeats the read.
  return { chunk, bytes: readWithFiller(file, location.position, chunk.bytes).catch(() => undefined) };
}

/** Loads a chunk, or as much of it as the file contains, and returns a walk over it. */
async function loadChunk({ bytes }: Chunk, { segment, position, ahead }: ReaderCursor, file: DiskFile): Promise<FrameWalk> {
  const window = windowOf(segment, file);
  const prefetched = await ahead?.bytes;
  if (prefetched !== undefined) window.fill(position, prefetched);
  else await window.bytes(position, bytes);
  return new FrameWalk({ window, path: segment.path, seed: segment.seed, position });
}

/** Returns `location`. Throws `BadFrameError` if there is none because the segment starts with damaged entries. */
function requireLocation({ firstIndex }: LiveSegment, location: FrameLocation | undefined): FrameLocation {
  if (location === undefined) throw new BadFrameError('the first entries are damaged', { position: 0, index: firstIndex });
  return location;
}

/** Returns a walk for reading headers only. */
function walkFrom(segment: LiveSegment, file: DiskFile, location: FrameLocation): FrameWalk {
  const { path, seed } = segment;
  const bytes = Math.min(segment.index.boundAfter(location.index) - location.position, FRAME_SEARCH_BYTES);
  return new FrameWalk({ window: windowOf(segment, file, bytes), path, seed, position: location.position });
}

/** Returns the frame if it is valid and holds entry `index`, and an error otherwise. */
function frameOf(step: Step, index: number): Extract<Step, { readonly kind: 'frame' }> | BadFrameError {
  const { position } = step;
  if (step.kind !== 'frame') return new BadFrameError(step.why, { position, index });
  if (step.header.index === index) return step;
  return new BadFrameError(`entry ${step.header.index} is at the position of another entry`, { position, index });
}
