// The committed log as an async iterator: single transactions, the batches in which they were committed, or pages for a
// program that stores checkpoints.
import type { CommittedTransaction } from '../api/api.ts';
import type { TailPage } from '../api/api-tail.ts';
import { invalid } from '../api/errors.ts';
import type { PageSource } from './log-pages.ts';
import { SerialCalls } from './serial-calls.ts';

/** A page is full at this many transactions. It can exceed the limit, because log entries are not split. */
const PAGE_TRANSACTIONS = 1_000;
/** Small entries are decoded together up to this many transactions, because each page costs several promises. */
const DECODED_TRANSACTIONS = 64;

/**
 * A subscription to the committed log, as returned by `ledger.tail()`. Iterate over it once, with `for await`. After a
 * node or network failure it resumes automatically, without gaps or duplicates. It throws LedgerlineError if it cannot
 * continue, if its signal is aborted (ABORTED), or if the client closes (CLOSED). Every later `next()` throws the
 * same error, so a failure never looks like the end of the log.
 */
export class Tail<Transaction = CommittedTransaction> implements AsyncIterable<Transaction>, AsyncDisposable {
  readonly #source: PageSource<Transaction>;
  #isIterated = false;
  #failure: { readonly error: unknown } | undefined;

  constructor(source: PageSource<Transaction>) {
    this.#source = source;
  }

  /** Yields the transactions one at a time, in log order. */
  [Symbol.asyncIterator](): AsyncIterator<Transaction, undefined> {
    this.#beginIteration();
    let transactions: readonly Transaction[] = [];
    let position = 0;
    const calls = new SerialCalls();
    const refill = async (): Promise<IteratorResult<Transaction, undefined>> => {
      const batch = await this.#nextTransactions(DECODED_TRANSACTIONS);
      const value = batch?.[0];
      if (batch === undefined || value === undefined) return { value: undefined, done: true };
      transactions = batch;
      position = 1;
      if (position === transactions.length) this.#maybeRelease();
      return { value, done: false };
    };
    const step = (): Promise<IteratorResult<Transaction, undefined>> => {
      const value = transactions[position];
      if (value === undefined || this.#source.isCancelled) return refill();
      position++;
      if (position === transactions.length) this.#maybeRelease();
      return Promise.resolve({ value, done: false });
    };
    return {
      next: () => (calls.isFree && position < transactions.length ? step() : calls.take(step)),
      return: () => this.#return(),
    };
  }

  /** Yields the transactions in the batches in which they were committed. A batch is never empty. */
  batches(): AsyncIterableIterator<readonly Transaction[], undefined> {
    return this.#iterate(() => this.#nextTransactions(1));
  }

  /**
   * Yields pages, for a program that stores checkpoints. A page has the transactions received since the previous one,
   * up to about a thousand, and the cursor from which to resume. With a filter, up to ten empty pages a second advance
   * the cursor while nothing matches.
   */
  pages(): AsyncIterableIterator<TailPage<Transaction>, undefined> {
    return this.#iterate(() => this.#nextPage(PAGE_TRANSACTIONS));
  }

  /** Closes the tail and ends the iteration. Idempotent. */
  close(): void {
    this.#failure = undefined;
    this.#source.cancel();
  }

  /** Calls `close()` at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  #beginIteration(): void {
    if (this.#isIterated) throw invalid('a tail can be iterated over once: call `tail()` again');
    this.#isIterated = true;
  }

  #iterate<T>(read: () => Promise<T | undefined>): AsyncIterableIterator<T, undefined> {
    this.#beginIteration();
    const calls = new SerialCalls();
    const iterator: AsyncIterableIterator<T, undefined> = {
      [Symbol.asyncIterator]: () => iterator,
      next: () =>
        calls.take(async () => {
          const value = await read();
          this.#maybeRelease();
          return value === undefined ? { value: undefined, done: true } : { value, done: false };
        }),
      return: () => this.#return(),
    };
    return iterator;
  }

  async #return(): Promise<IteratorReturnResult<undefined>> {
    this.#failure = undefined;
    this.#source.close();
    return { value: undefined, done: true };
  }

  /** Releases the source once the end of the range was delivered, because the consumer may never call `next` again. */
  #maybeRelease(): void {
    if (this.#source.isComplete) this.#source.close();
  }

  async #nextPage(transactionsMin: number): Promise<TailPage<Transaction> | undefined> {
    if (this.#failure !== undefined) throw this.#failure.error;
    try {
      return await this.#source.next(transactionsMin);
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }

  /** Returns the transactions of the next page that has any. With a minimum of 1, they are those of one entry. */
  async #nextTransactions(transactionsMin: number): Promise<readonly Transaction[] | undefined> {
    for (;;) {
      const page = await this.#nextPage(transactionsMin);
      if (page === undefined || page.transactions.length > 0) return page?.transactions;
    }
  }
}
