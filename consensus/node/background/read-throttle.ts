// Limits the long account reads of all partitions to a share of the node's time while it appends entries. The share
// follows the measured load. A read is charged after it has run, and later reads wait until that time is earned.
import type { Timers } from '../../ports/timers.ts';
import { TimeBudget } from '../../vocabulary/time-budget.ts';
import type { NodeLoad } from './node-load.ts';

/** Writers keep at least 70% of their rate. A smaller share would make every report beside them take longer. */
export const READ_SHARE_MIN = 0.25;
/** At this share, reads are not charged at all. It exceeds 1, because charges are estimates for a slow machine. */
export const READ_SHARE_MAX = 8;
/**
 * The change of the share after each window of `NodeLoad`. Throttled readers leave the node idle, so the share must
 * rise slowly: lifting the limit at once would overload the node in every other window.
 */
const SHARE_FACTORS = { low: 1.15, near: 1, short: 0.5, queued: 0.5 } as const;
/** Unused time is saved for this long, so that an occasional read does not wait. */
export const READ_CREDIT_MS = 200;
/** The longest delay, which is well within a client's timeout. Very many readers can therefore exceed the share. */
export const READ_DELAY_MS_MAX = 200;
/** The same while payments queue for the disk, where each page displaces payments. It is half of a first attempt. */
export const QUEUED_READ_DELAY_MS_MAX = 1_000;
/** A long read stays charged after one delay has passed, so it also delays the next reads, up to the longest delay. */
const READ_DEBT_MS_MAX = QUEUED_READ_DELAY_MS_MAX;
/** A node counts as idle this long after its last entry. Under load, two writes can be tens of milliseconds apart. */
export const WRITES_IDLE_MS = 50;

export class ReadThrottle {
  readonly #timers: Pick<Timers, 'monotonic'>;
  readonly #load: NodeLoad;
  readonly #countEntries: () => number;
  readonly #budget = new TimeBudget({ creditMs: READ_CREDIT_MS, debtMsMax: READ_DEBT_MS_MAX });
  #share = READ_SHARE_MIN;
  #delayMsMax = READ_DELAY_MS_MAX;
  #entryCount = 0;
  /** When a read last found that the count had changed. */
  #writtenAt = Number.NEGATIVE_INFINITY;

  /** `countEntries` returns the number of entries that the node has appended. */
  constructor(timers: Pick<Timers, 'monotonic'>, load: NodeLoad, countEntries: () => number) {
    this.#timers = timers;
    this.#load = load;
    this.#countEntries = countEntries;
  }

  /** Adapts the share to the load. The node calls it on every tick. */
  check(): void {
    const pressure = this.#load.check({ areReadsMinimal: this.#share === READ_SHARE_MIN });
    if (pressure === undefined) return;
    this.#share = Math.min(Math.max(this.#share * SHARE_FACTORS[pressure], READ_SHARE_MIN), READ_SHARE_MAX);
    this.#delayMsMax = pressure === 'queued' ? QUEUED_READ_DELAY_MS_MAX : READ_DELAY_MS_MAX;
  }

  /** How long a read must wait if it starts now. */
  delayMs(): number {
    const now = this.#timers.monotonic();
    return this.#hasWrites(now) ? Math.min(this.#budget.delayMs(now), this.#delayMsMax) : 0;
  }

  charge(ms: number): void {
    const now = this.#timers.monotonic();
    if (this.#hasWrites(now) && this.#share < READ_SHARE_MAX) this.#budget.charge(ms, { now, share: this.#share });
  }

  #hasWrites(now: number): boolean {
    const count = this.#countEntries();
    if (count !== this.#entryCount) this.#writtenAt = now;
    this.#entryCount = count;
    return now - this.#writtenAt < WRITES_IDLE_MS;
  }
}
