// Per-second counts and latency percentiles of the submits that a node has answered, for the last five minutes. The
// current second has a histogram, which the first write or read of a later second summarizes. There is no timer.
import type { ActivityInterval } from '@ledgerline/client';

const RETAINED_MS = 5 * 60_000;
/** Four buckets for each power of two estimate a latency to within 10%. */
const BUCKETS_PER_DOUBLING = 4;
/** The buckets cover 1 to 2^32 microseconds. */
const BUCKETS = 32 * BUCKETS_PER_DOUBLING;

/** The results of the transactions of one message. */
export interface AnsweredMessage {
  readonly acknowledged: number;
  readonly failed: number;
  /** The time from the arrival of the message to its last result. */
  readonly latencyMs: number;
}

export class WriteStatistics {
  /** Oldest first. */
  #completed: ActivityInterval[] = [];
  readonly #histogram = new Uint32Array(BUCKETS);
  /** The start of the current second. */
  #at = 0;
  #acknowledged = 0;
  #failed = 0;

  /** `now` is in milliseconds since 1970. */
  record({ acknowledged, failed, latencyMs }: AnsweredMessage, now: number): void {
    this.#advance(now);
    this.#acknowledged += acknowledged;
    this.#failed += failed;
    const bucket = Math.min(Math.floor(Math.log2(Math.max(1, latencyMs * 1_000)) * BUCKETS_PER_DOUBLING), BUCKETS - 1);
    this.#histogram[bucket] = (this.#histogram[bucket] ?? 0) + acknowledged;
  }

  /** The completed seconds that had writes, and did not start before `since`. */
  intervals(since: number, now: number): ActivityInterval[] {
    this.#advance(now);
    return this.#completed.filter(({ at }) => at >= since);
  }

  #advance(now: number): void {
    const second = now - (now % 1_000);
    if (second === this.#at) return;
    if (this.#acknowledged + this.#failed > 0) {
      const counts = { at: this.#at, acknowledged: this.#acknowledged, failed: this.#failed };
      this.#completed.push({ ...counts, p50Ms: this.#quantileMs(0.5), p99Ms: this.#quantileMs(0.99) });
    }
    // Seconds that are in the future after the clock was set back are dropped too, which keeps the order.
    this.#completed = this.#completed.filter(({ at }) => at < second && at >= second - RETAINED_MS);
    this.#at = second;
    this.#acknowledged = 0;
    this.#failed = 0;
    this.#histogram.fill(0);
  }

  /** The geometric middle of the bucket that holds the quantile, or 0 if nothing was acknowledged. */
  #quantileMs(quantile: number): number {
    if (this.#acknowledged === 0) return 0;
    let remaining = quantile * this.#acknowledged;
    const bucket = this.#histogram.findIndex((count) => {
      remaining -= count;
      return remaining <= 0;
    });
    return 2 ** ((bucket + 0.5) / BUCKETS_PER_DOUBLING) / 1_000;
  }
}
