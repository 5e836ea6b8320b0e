// The in-memory list of the segments that make up the log, oldest first. It maps indexes and offsets to segments and
// tracks the end of the log. It does no I/O.
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import { countLeading } from '../../consensus/vocabulary/binary-search.ts';
import type { TermRun } from '../../consensus/vocabulary/types.ts';
import type { LogEnd } from '../format/log-end.ts';
import { type SegmentHeader, segmentSeed, startOf } from '../format/segment-header.ts';
import type { SegmentIndex } from './segment-index.ts';

/**
 * The live entries of one segment file. Truncation and repair create a new object, so a holder of the old one keeps a
 * consistent view.
 */
export class LiveSegment {
  readonly path: string;
  readonly header: SegmentHeader;
  /** The seed of the segment's checksums. */
  readonly seed: number;
  readonly index: SegmentIndex;
  /** The file is missing, so all of its entries count as damaged. */
  readonly isMissing: boolean;
  /** Size of the file. */
  bytes: number;
  /** The seal's digest, once the segment is sealed. */
  digest: Uint8Array | undefined;

  constructor(segment: {
    readonly path: string;
    readonly header: SegmentHeader;
    readonly index: SegmentIndex;
    readonly bytes: number;
    readonly digest?: Uint8Array | undefined;
    readonly isMissing?: boolean;
  }) {
    this.path = segment.path;
    this.header = segment.header;
    this.seed = segmentSeed(segment.header);
    this.index = segment.index;
    this.bytes = segment.bytes;
    this.digest = segment.digest;
    this.isMissing = segment.isMissing ?? false;
  }

  get firstIndex(): number {
    return this.header.firstIndex;
  }

  /** `firstIndex` - 1 if the segment is empty. */
  get lastIndex(): number {
    return this.index.end.lastIndex;
  }
}

export class LiveSegments {
  #all: LiveSegment[];
  /** Changes whenever segments are added, truncated, dropped or replaced. */
  #version = 0;

  /** Requires at least one segment, and each must continue the previous one. */
  constructor(segments: readonly LiveSegment[]) {
    this.#all = [];
    for (const segment of segments) this.add(segment);
  }

  get all(): readonly LiveSegment[] {
    return this.#all;
  }

  get version(): number {
    return this.#version;
  }

  /** The segment that receives appends. */
  get newest(): LiveSegment {
    return defined(this.#all.at(-1), 'the newest segment');
  }

  get end(): LogEnd {
    return this.newest.index.end;
  }

  /** The state of the log before its first entry. */
  get start(): LogEnd {
    return startOf(defined(this.#all[0], 'the oldest segment').header);
  }

  get termRuns(): readonly TermRun[] {
    const runs: TermRun[] = [];
    for (const { index } of this.#all) {
      for (const run of index.termRuns) if (runs.at(-1)?.term !== run.term) runs.push(run);
    }
    return runs;
  }

  /** Indexes of the membership entries, ascending. Entries in damaged ranges may be missing. */
  get memberships(): readonly number[] {
    return this.#all.flatMap(({ index }) => index.memberships);
  }

  /** The segment that contains the live entry `index`. */
  of(index: number): LiveSegment {
    assert(index > this.start.lastIndex && index <= this.end.lastIndex, `entry ${index} is in the log`);
    return this.#lastWhere((segment) => segment.firstIndex <= index);
  }

  /** The segment that contains the transaction at `offset`, which must be in the log. */
  ofOffset(offset: number): LiveSegment {
    return this.#lastWhere((segment) => segment.header.firstOffset <= offset);
  }

  includes(segment: LiveSegment): boolean {
    return this.#all.includes(segment);
  }

  add(segment: LiveSegment): void {
    const previous = this.#all.at(-1);
    assert(previous === undefined || previous.lastIndex + 1 === segment.firstIndex, 'a segment continues the previous segment');
    this.#all.push(segment);
    this.#version++;
  }

  /**
   * Truncates the log after `end`. `endPosition` is the byte at which the superseded entries start. Returns the
   * segments that were dropped entirely, and the new object for the segment that was truncated.
   */
  cutTo(end: LogEnd, endPosition: number): { readonly dropped: readonly LiveSegment[]; readonly cut: LiveSegment | undefined } {
    const dropped = this.#all.filter((segment) => segment.firstIndex > end.lastIndex);
    this.#all = this.#all.filter((segment) => segment.firstIndex <= end.lastIndex);
    this.#version++;
    const last = this.#all.pop();
    if (last === undefined || last.lastIndex === end.lastIndex) {
      if (last !== undefined) this.#all.push(last);
      return { dropped, cut: undefined };
    }
    const { path, header, bytes, isMissing } = last;
    const cut = new LiveSegment({ path, header, index: last.index.cutTo(end, endPosition), bytes, isMissing });
    this.#all.push(cut);
    return { dropped, cut };
  }

  /** Drops all segments to restart the log. The caller must add the next segment immediately. */
  dropAll(): readonly LiveSegment[] {
    const dropped = this.#all;
    this.#all = [];
    this.#version++;
    return dropped;
  }

  /** Drops and returns the segments before the one that starts at `firstIndex`. */
  dropBefore(firstIndex: number): readonly LiveSegment[] {
    const at = this.#all.findIndex((segment) => segment.firstIndex === firstIndex);
    assert(at >= 0, 'a segment starts at the given index');
    const dropped = this.#all.splice(0, at);
    this.#version++;
    return dropped;
  }

  replace(segment: LiveSegment, by: LiveSegment): void {
    const at = this.#all.indexOf(segment);
    assert(at >= 0, 'the replaced segment is live');
    this.#all[at] = by;
    this.#version++;
  }

  /** Binary search for the last segment that satisfies `isBefore`. The first segment must satisfy it. */
  #lastWhere(isBefore: (segment: LiveSegment) => boolean): LiveSegment {
    const later = countLeading(this.#all.length - 1, (at) => isBefore(defined(this.#all[at + 1], 'a segment')));
    return defined(this.#all[later], 'a segment');
  }
}
