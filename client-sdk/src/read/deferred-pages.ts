// The pages of a tail that needs calls before it can start: to convert a time, or to check its filter. They are made
// when the first page is requested.
import type { TailPage } from '../api/api-tail.ts';
import { LedgerlineError } from '../api/errors.ts';
import { backoffMs, sleep } from '../cluster/backoff.ts';
import type { PageSource } from './log-pages.ts';

export interface DeferredStart {
  /** Resolves the start offset. Rejects with LedgerlineError. */
  readonly find: (signal: AbortSignal) => Promise<number>;
  readonly open: (from: number) => PageSource;
}

export class DeferredPages implements PageSource {
  readonly #start: DeferredStart;
  readonly #closing = new AbortController();
  #pages: PageSource | undefined;
  #isCancelled = false;

  constructor(start: DeferredStart) {
    this.#start = start;
  }

  get isComplete(): boolean {
    return this.#pages?.isComplete === true;
  }

  get isCancelled(): boolean {
    return this.#pages?.isCancelled ?? this.#isCancelled;
  }

  async next(transactionsMin: number): Promise<TailPage | undefined> {
    if (this.#pages === undefined) {
      const from = await this.#find();
      if (from === undefined) return undefined;
      this.#pages = this.#start.open(from);
    }
    return this.#pages.next(transactionsMin);
  }

  close(): void {
    this.#closing.abort();
    this.#pages?.close();
  }

  cancel(): void {
    this.#isCancelled = true;
    this.#closing.abort();
    this.#pages?.cancel();
  }

  /** Retries indefinitely, as every tail does. Returns `undefined` if the source was closed. */
  async #find(): Promise<number | undefined> {
    const { signal } = this.#closing;
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        const from = await this.#start.find(signal);
        return signal.aborted ? undefined : from;
      } catch (error) {
        if (signal.aborted) return undefined;
        if (!LedgerlineError.is(error) || !error.retryable || error.code === 'ABORTED') {
          this.#isCancelled = true;
          throw error;
        }
        await sleep(backoffMs(failures), signal);
      }
    }
    return undefined;
  }
}
