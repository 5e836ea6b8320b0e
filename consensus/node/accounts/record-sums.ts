// Sums over ranges of ordered records, which can take longer than a client's attempt. A sum advances only while a call
// waits for it. Equal sums share their reads, and a retry continues an unfinished one.
import type { OrderedRecord } from '../../accounts/ordered-records.ts';
import type { ArchiveWait } from '../log/archive-fetches.ts';
import { UNAVAILABLE } from './account-history.ts';
import { HistoryError } from './leg-chain.ts';

/** The most unfinished sums that are remembered. Each keeps one slice of records. */
const UNFINISHED_MAX = 32;

export interface SumRequest {
  /** Requests with the same key must have the same result. */
  readonly key: string;
  readonly slices: AsyncIterator<readonly OrderedRecord[], void>;
  readonly amountOf: (record: OrderedRecord) => bigint;
}

interface Sum extends SumRequest {
  total: bigint;
  /** The read in progress, or the last one if that ended the sum. It resolves with whether records remain. */
  step: Promise<boolean> | undefined;
}

export class RecordSums {
  /** The oldest first. */
  readonly #unfinished = new Map<string, Sum>();

  /** Rejects with `HistoryError`. */
  async sum(request: SumRequest, { isAbandoned }: ArchiveWait): Promise<bigint> {
    const sum = this.#unfinished.get(request.key) ?? { ...request, total: 0n, step: undefined };
    this.#unfinished.set(sum.key, sum);
    if (this.#unfinished.size > UNFINISHED_MAX) this.#unfinished.delete(this.#unfinished.keys().next().value as string);
    do {
      if (isAbandoned?.()) throw new HistoryError(UNAVAILABLE);
      sum.step ??= this.#advance(sum);
    } while (await sum.step);
    return sum.total;
  }

  async #advance(sum: Sum): Promise<boolean> {
    let hasMore = false;
    try {
      const slice = await sum.slices.next();
      for (const record of slice.done ? [] : slice.value) sum.total += sum.amountOf(record);
      hasMore = !slice.done;
      return hasMore;
    } finally {
      if (hasMore) sum.step = undefined;
      else if (this.#unfinished.get(sum.key) === sum) this.#unfinished.delete(sum.key);
    }
  }
}
