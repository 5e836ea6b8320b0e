// Remembers why a tail makes no progress, for callers that give it a deadline. A tail retries indefinitely, and its
// last state may be an attempt that has not failed yet.
import type { TailState } from '../api/api-tail.ts';
import { LedgerlineError } from '../api/errors.ts';
import { overloadOf } from '../cluster/diagnosis.ts';

export class TailOverload {
  /** The last rejection by a running node since the tail made progress. */
  error: LedgerlineError | undefined;

  onState(state: TailState): void {
    if (state.kind === 'live') this.onProgress();
    if (state.kind !== 'reconnecting') return;
    const overload = overloadOf(state.cause);
    if (overload !== undefined)
      this.error = new LedgerlineError(overload.code, overload.message, { hint: overload.hint, cause: state.cause });
  }

  onProgress(): void {
    this.error = undefined;
  }
}
