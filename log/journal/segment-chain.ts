// The segments of an open journal, oldest first. Starts new segments, retires applied ones, and reads transactions
// back. It is driven by commit-queue.ts and applying.ts.

import type { Disk } from '../../consensus/ports/disk.ts';
import { assert, defined } from '../../consensus/vocabulary/assert.ts';
import { FileWindow } from '../disk/file-window.ts';
import { emptyLogEnd, type LogEnd } from '../format/log-end.ts';
import { corrupt, noSpace } from './errors.ts';
import { JournalSegment } from './segment.ts';
import { JOURNAL_HEADER_BYTES, type JournalSegmentReason, journalSegmentName } from './segment-header.ts';
import type { Spares } from './spares.ts';
import type { StateFile } from './state-file.ts';
import type { JournalTransaction } from './types.ts';
import { readJournalWrite } from './write-reader.ts';

/** The dependencies of a chain. The chain owns only its segments. */
export interface ChainParts {
  readonly disk: Disk;
  readonly journalId: string;
  readonly directories: readonly string[];
  readonly segmentBytes: number;
  readonly state: StateFile;
  readonly spares: Spares;
  /** Called when a background write or fsync fails. */
  readonly onFailure: (error: unknown) => unknown;
}

/** A reader's position, which is always the start of a write. */
export interface ReadPosition {
  readonly sequence: number;
  readonly position: number;
  readonly end: LogEnd;
}

/** A write that was read back. */
export interface ReadWrite {
  readonly transactions: readonly JournalTransaction[];
  readonly bytes: number;
  readonly next: ReadPosition;
}

export class SegmentChain {
  readonly #parts: ChainParts;
  readonly #segments: JournalSegment[];
  /** The number of active readers. No segment is removed while there are any. */
  #pins = 0;

  constructor(parts: ChainParts, segments: readonly JournalSegment[]) {
    this.#parts = parts;
    this.#segments = [...segments];
  }

  get count(): number {
    return this.#segments.length;
  }

  /** The active segment. */
  get current(): JournalSegment {
    return defined(this.#segments.at(-1), 'the newest segment');
  }

  /** The end of the journal after its last durable transaction. */
  get end(): LogEnd {
    return this.current.end;
  }

  /** Offset of the last transaction before the current segment. */
  get switchedOffset(): number {
    return this.current.header.start.lastIndex;
  }

  /** The bytes used in the live segments. */
  get liveBytes(): number {
    let bytes = 0;
    for (const segment of this.#segments) bytes += segment.endPosition;
    return bytes;
  }

  /** The start of the oldest live segment. */
  get start(): ReadPosition {
    const { sequence, start } = defined(this.#segments[0], 'the oldest segment').header;
    return { sequence, position: JOURNAL_HEADER_BYTES, end: start };
  }

  /**
   * Starts the next segment. When the promise resolves, the segment is durable and recorded in the state file, and a
   * spare is being prepared for its successor. If there is no space for a spare, rejects with `NO_SPACE` and changes
   * nothing. Other file system errors are passed through.
   */
  async beginNext(reason: JournalSegmentReason): Promise<void> {
    const { disk, journalId, directories, segmentBytes, state, spares } = this.#parts;
    const sequence = state.record.newestSegment + 1;
    const directory = this.#directoryOf(sequence);
    const path = defined(directories[directory], 'a directory');
    const spare = await spares.take(directory);
    if ('noSpace' in spare) throw noSpace(spare.noSpace, path);
    const start = this.#segments.at(-1)?.end ?? emptyLogEnd();
    const header = { journalId, sequence, capacity: segmentBytes, reason, start };
    const segment = await JournalSegment.begin(disk, { spare, directory: path, name: journalSegmentName(sequence), header });
    this.#segments.push(segment);
    await state.update({ newestSegment: sequence });
    this.prepareNext();
  }

  /**
   * Prepares a spare for the next segment in the background, so that the switch does not wait. A full disk is reported
   * at the switch.
   */
  prepareNext(): void {
    const { spares, onFailure } = this.#parts;
    spares.prepare(this.#directoryOf(this.current.header.sequence + 1)).catch(onFailure);
  }

  /** Whether saving `offset` as applied would free a segment. */
  canRetire(offset: number): boolean {
    const oldest = defined(this.#segments[0], 'the oldest segment');
    return this.#pins === 0 && oldest !== this.current && oldest.end.lastIndex <= offset;
  }

  /** Saves `offset` as applied, then retires the segments that contain only applied transactions. */
  async saveApplied(offset: number): Promise<void> {
    assert(offset <= this.end.lastIndex, 'the applied offset does not exceed the committed offset');
    const retired: JournalSegment[] = [];
    while (this.canRetire(offset)) retired.push(defined(this.#segments.shift(), 'a segment'));
    const oldest = defined(this.#segments[0], 'the oldest segment');
    const { state, spares, onFailure } = this.#parts;
    try {
      // Update the state before touching the files. A file numbered below `oldestSegment` is never read again.
      await state.update({ appliedOffset: offset, oldestSegment: oldest.header.sequence });
    } catch (error) {
      this.#segments.unshift(...retired);
      throw error;
    }
    for (const { header, path, file } of retired) {
      spares.recycle(this.#directoryOf(header.sequence), { path, file, capacity: header.capacity }).catch(onFailure);
    }
  }

  /** Prevents the removal of segments until the matching `unpin`. */
  pin(): void {
    this.#pins++;
  }

  unpin(): void {
    this.#pins--;
  }

  /**
   * Reads and verifies transactions from position `from`, one write at a time, through the write that contains the
   * durable offset `to`. Skips transactions at or below `applied`. Each result includes the position at which a later
   * call can resume. Throws `CORRUPT`.
   */
  async *read(from: ReadPosition, range: { readonly applied: number; readonly to: number }): AsyncGenerator<ReadWrite> {
    const { applied, to } = range;
    assert(to <= this.end.lastIndex, 'only durable transactions are read');
    let at = from;
    while (at.end.lastIndex < to) {
      const segment = this.#segmentOf(at);
      const { header } = segment;
      if (at.sequence !== header.sequence) {
        assert(header.start.lastIndex <= Math.max(at.end.lastIndex, applied), 'only applied transactions are skipped');
        at = { sequence: header.sequence, position: JOURNAL_HEADER_BYTES, end: header.start };
      }
      const window = new FileWindow(segment.file, segment.endPosition);
      while (at.position < window.size && at.end.lastIndex < to) {
        const write = await readJournalWrite(segment, { window, position: at.position, end: at.end });
        if (write.kind !== 'whole') throw damaged(segment, at);
        at = { sequence: at.sequence, position: at.position + write.bytes, end: write.end };
        yield { transactions: write.items.filter(({ offset }) => offset > applied), bytes: write.bytes, next: at };
      }
    }
  }

  /**
   * Returns the segment to read next from position `at`: the segment that `at` points into, the following one if `at`
   * is at its end, or the oldest live segment if those have been retired.
   */
  #segmentOf(at: ReadPosition): JournalSegment {
    const hasUnreadWrites = (segment: JournalSegment): boolean =>
      segment.header.sequence > at.sequence || (segment.header.sequence === at.sequence && at.position < segment.endPosition);
    return defined(this.#segments.find(hasUnreadWrites), 'a segment with the next transaction');
  }

  #directoryOf(sequence: number): number {
    return sequence % this.#parts.directories.length;
  }

  async close(): Promise<void> {
    for (const segment of this.#segments) await segment.close();
  }
}

function damaged(segment: JournalSegment, at: ReadPosition): Error {
  const location = { file: segment.path, position: at.position, offset: at.end.nextOffset };
  return corrupt('a previously verified or fsynced write now fails verification', location);
}
