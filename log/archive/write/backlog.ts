// Tracks the age and size of what a node has applied but does not know to be archived. It works from periodic samples,
// so the commit path does no work for each entry.
import type { LogBase } from '../../../consensus/vocabulary/types.ts';

/** During a long outage, neighbouring marks are merged beyond this number. Merging only overstates an age. */
const MARKS_MAX = 1_024;

export interface Sample {
  /** When the first of the newly applied entries was applied. */
  readonly at: number;
  readonly appliedOffset: number;
  /** The entry that the chunks must reach even without transactions, for a snapshot, retention or a first chunk. */
  readonly requiredIndex: number;
  /** The size of the log on disk. */
  readonly logBytes: number;
}

/** Work that is done when the archive reaches both `offset` and `index`. */
interface Mark {
  readonly at: number;
  readonly offset: number;
  readonly index: number;
  /** `#grownBytes` before this work. */
  readonly bytesBefore: number;
}

/** Entries without transactions, such as the no-op of each election, are not work: they wait for the next chunk. */
export class Backlog {
  /** An estimate of the bytes appended since the first sample. */
  #grownBytes = 0;
  #marks: Mark[] = [];
  #offset = 0;
  #index = 0;
  #logBytes: number | undefined;
  #archived: LogBase | undefined;

  add({ at, appliedOffset, requiredIndex, logBytes }: Sample): void {
    const bytesBefore = this.#grownBytes;
    this.#grownBytes += Math.max(0, logBytes - (this.#logBytes ?? logBytes));
    this.#logBytes = logBytes;
    if (appliedOffset <= this.#offset && requiredIndex <= this.#index) return;
    this.#offset = Math.max(this.#offset, appliedOffset);
    this.#index = Math.max(this.#index, requiredIndex);
    const mark = { at, offset: this.#offset, index: this.#index, bytesBefore };
    if (!this.#isArchived(mark)) this.#marks.push(mark);
    if (this.#marks.length > MARKS_MAX) this.#merge();
  }

  /** Records the verified end of the archive. */
  archivedThrough(end: LogBase): void {
    this.#archived = end;
    this.#marks = this.#marks.filter((mark) => !this.#isArchived(mark));
  }

  /** Called when the archive has lost its end. Everything counts as unarchived again. */
  forgetArchived(now: number): void {
    this.#archived = undefined;
    const mark = { at: now, offset: this.#offset, index: this.#index, bytesBefore: this.#grownBytes };
    if (this.#marks.length === 0 && !this.#isArchived(mark)) this.#marks.push(mark);
  }

  /** When the oldest unarchived work arose. */
  get oldestAt(): number | undefined {
    return this.#marks[0]?.at;
  }

  /** When the oldest unarchived transaction was applied. */
  get oldestTransactionAt(): number | undefined {
    return this.#marks.find(({ offset }) => offset >= (this.#archived?.nextOffset ?? 1))?.at;
  }

  get waitingBytes(): number {
    return this.#grownBytes - (this.#marks[0]?.bytesBefore ?? this.#grownBytes);
  }

  #isArchived({ offset, index }: Mark): boolean {
    return offset < (this.#archived?.nextOffset ?? 1) && index <= (this.#archived?.index ?? 0);
  }

  #merge(): void {
    this.#marks = this.#marks.flatMap((mark, at, marks) => {
      const { offset, index } = marks[at + 1] ?? mark;
      return at % 2 === 0 ? [{ ...mark, offset, index }] : [];
    });
  }
}
