// Limits the long account reads of all partitions to a share of the node's time while it appends entries. A read is
// charged after it has run, and later reads wait until that time is earned. A node without writes delays no read.
import type { Timers } from '../../ports/timers.ts';
import { TimeBudget } from '../../vocabulary/time-budget.ts';

/** Writers keep at least 70% of their rate. A smaller share would make every report beside them take longer. */
export const READ_SHARE = 0.25;
/** Unused time is saved for this long, so that an occasional read does not wait. */
export const READ_CREDIT_MS = 200;
/** The longest delay, which is well within a client's timeout. Very many readers can therefore exceed the share. */
export const READ_DELAY_MS_MAX = 200;
/** A node counts as idle this long after its last entry. Under load, two writes can be tens of milliseconds apart. */
export const WRITES_IDLE_MS = 50;

export class ReadThrottle {
  readonly #timers: Pick<Timers, 'monotonic'>;
  readonly #countEntries: () => number;
  readonly #budget = new TimeBudget({ creditMs: READ_CREDIT_MS, delayMsMax: READ_DELAY_MS_MAX });
  #entryCount = 0;
  /** When a read last found that the count had changed. */
  #writtenAt = Number.NEGATIVE_INFINITY;

  /** `countEntries` returns the number of entries that the node has appended. */
  constructor(timers: Pick<Timers, 'monotonic'>, countEntries: () => number) {
    this.#timers = timers;
    this.#countEntries = countEntries;
  }

  /** How long a read must wait if it starts now. */
  delayMs(): number {
    const now = this.#timers.monotonic();
    return this.#hasWrites(now) ? this.#budget.delayMs(now) : 0;
  }

  charge(ms: number): void {
    const now = this.#timers.monotonic();
    if (this.#hasWrites(now)) this.#budget.charge(ms, { now, share: READ_SHARE });
  }

  #hasWrites(now: number): boolean {
    const count = this.#countEntries();
    if (count !== this.#entryCount) this.#writtenAt = now;
    this.#entryCount = count;
    return now - this.#writtenAt < WRITES_IDLE_MS;
  }
}
