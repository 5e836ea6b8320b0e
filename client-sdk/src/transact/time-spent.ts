// Where the time of one `transact` call went. The step that happens to be running at the deadline is rarely the cause,
// so its error is restated here. The outcome is never changed.
import { LedgerlineError } from '../api/errors.ts';

const CONTENTION_HINT =
  'concurrent transactions change the same keys, and the cluster is working: call `transact` again, raise `deadlineMs`, or spread the writes over more keys';
const SLOW_HINT = 'make the transaction function faster, or raise `deadlineMs`';

export class TimeSpent {
  readonly #deadlineMs: number;
  readonly #startedAt = performance.now();
  #runStartedAt = this.#startedAt;
  #requestStartedAt = this.#startedAt;
  #conflict: LedgerlineError | undefined;
  #conflicts = 0;
  /** Spent in reads of the state and in commits. */
  #waitedMs = 0;

  constructor(deadlineMs: number) {
    this.#deadlineMs = deadlineMs;
  }

  /** A run lost to a concurrent transaction, and the pause before the next run is over. */
  noteConflict(conflict: LedgerlineError): void {
    this.#conflict = conflict;
    this.#conflicts++;
    this.#runStartedAt = performance.now();
  }

  /** A request to the cluster or to a view starts. */
  noteRequest(): void {
    this.#requestStartedAt = performance.now();
  }

  /** Counts the time until `request` settles as spent waiting for the cluster. */
  async waitFor<T>(request: Promise<T>): Promise<T> {
    const startedAt = performance.now();
    try {
      return await request;
    } finally {
      this.#waitedMs += performance.now() - startedAt;
    }
  }

  /** The error if the deadline passes while no request is pending. */
  expired(key: LedgerlineError['key']): LedgerlineError {
    return new LedgerlineError('DEADLINE', `the transaction function did not finish within ${this.#deadlineMs} ms`, {
      key,
      hint: SLOW_HINT,
    });
  }

  /** Restates DEADLINE with what took most of the time. Other codes already name a cause, such as NO_QUORUM. */
  explain(error: unknown): unknown {
    if (!LedgerlineError.is(error) || error.code !== 'DEADLINE') return error;
    const { outcome, key, attempts } = error;
    const half = (this.#startedAt + performance.now()) / 2;
    const conflict = this.#conflict;
    if (conflict !== undefined && this.#runStartedAt > half) {
      const message = `${conflict.message}; no run committed within ${this.#deadlineMs} ms (conflicts: ${this.#conflicts})`;
      const { code, lock, offset } = conflict;
      if (outcome === 'unknown')
        return new LedgerlineError('DEADLINE', `${message}, and the last run has no result yet`, { outcome, key, attempts, cause: error });
      return new LedgerlineError(code, message, {
        key: key ?? conflict.key,
        attempts: conflict.attempts,
        lock,
        offset,
        hint: CONTENTION_HINT,
      });
    }
    if (this.#waitedMs > half - this.#startedAt) {
      const message = `the cluster was slow: reads and commits took most of the ${this.#deadlineMs} ms (conflicts: ${this.#conflicts})`;
      return new LedgerlineError('DEADLINE', message, { outcome, key, attempts, cause: error });
    }
    if (this.#requestStartedAt <= half || error.hint === SLOW_HINT) return error;
    const message = `the transaction function took most of the ${this.#deadlineMs} ms`;
    return new LedgerlineError('DEADLINE', message, { outcome, key, attempts, hint: SLOW_HINT, cause: error });
  }
}
