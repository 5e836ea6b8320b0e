// Limits the packers of all partitions to a share of the node's time. Their work is spread over I/O callbacks and
// cannot be timed, so each step is charged an estimate.
import type { Timers } from '../../../consensus/ports/timers.ts';
import { TimeBudget } from '../../../consensus/vocabulary/time-budget.ts';

/** The milliseconds that a unit of work takes on a slow core. */
const COSTS_MS = { chunks: 1.2, bytes: 40e-6, transactions: 3e-3, accounts: 5e-3 };
const IDLE_SHARE = 0.6;
/** Writers keep 90% of their rate, even if the store runs on the same machine. */
const BUSY_SHARE = 0.03;
/** A node is busy above this many transactions a second, which are measured over at least `SAMPLE_MS`. */
const BUSY_RATE = 200;
const SAMPLE_MS = 250;
/** Unused time is saved for this long, so that the wait for a request counts as a pause. */
const CREDIT_MS = 50;

export type Work = Partial<Record<keyof typeof COSTS_MS, number>>;

export class PackPacer {
  readonly #timers: Pick<Timers, 'monotonic'>;
  readonly #appliedOffsets: (() => number)[] = [];
  readonly #budget = new TimeBudget({ creditMs: CREDIT_MS, debtMsMax: Number.POSITIVE_INFINITY });
  #sample = { at: Number.NEGATIVE_INFINITY, transactions: 0, isBusy: false };

  constructor(timers: Pick<Timers, 'monotonic'>) {
    this.#timers = timers;
  }

  /** Adds the transactions of a partition to the load. */
  watch(appliedOffset: () => number): void {
    this.#appliedOffsets.push(appliedOffset);
  }

  /** Charges work that has been done, and returns how long the packer must pause. */
  charge({ chunks = 0, bytes = 0, transactions = 0, accounts = 0 }: Work): number {
    const costMs = chunks * COSTS_MS.chunks + bytes * COSTS_MS.bytes + transactions * COSTS_MS.transactions + accounts * COSTS_MS.accounts;
    const now = this.#timers.monotonic();
    this.#budget.charge(costMs, { now, share: this.#isBusy(now) ? BUSY_SHARE : IDLE_SHARE });
    return this.#budget.delayMs(now);
  }

  #isBusy(now: number): boolean {
    const elapsedMs = now - this.#sample.at;
    if (elapsedMs >= SAMPLE_MS) {
      const transactions = this.#appliedOffsets.reduce((sum, appliedOffset) => sum + appliedOffset(), 0);
      this.#sample = { at: now, transactions, isBusy: (1000 * (transactions - this.#sample.transactions)) / elapsedMs > BUSY_RATE };
    }
    return this.#sample.isBusy;
  }
}
