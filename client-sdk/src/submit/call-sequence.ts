// Calls that must commit in order. They are sent in one message, which a leader admits in order and without gaps
// (docs/reference/encodings.md). Those that need a retry are resent together, once none is in flight.

import type { ErrorCode } from '../api/api.ts';
import { isOutOfScope, type LedgerlineError } from '../api/errors.ts';
import { TRANSACTIONS_MAX } from './outgoing-message.ts';
import type { MessageBuilder, OrderedCalls, SubmitCall } from './submit-call.ts';

/** The same request would fail again with these codes, so later calls gain nothing by waiting for it. */
const FINAL_CODES: readonly ErrorCode[] = ['DECLINED', 'KEY_REUSED', 'VOID', 'INVALID', 'TOO_LARGE', 'TOO_LATE'];

/** Whether the calls after a failed one must not be sent, because a retry of the failed call could still commit. */
export function stopsSequence(error: LedgerlineError): boolean {
  return !FINAL_CODES.includes(error.code) && !isOutOfScope(error);
}

/** The error message of a call that is not sent because of `cause`. The error has the code of `cause`. */
export function stoppedText(cause: LedgerlineError): string {
  return `stopped to keep the order, because an earlier item of the list failed: ${cause.message}`;
}

export class CallSequence implements OrderedCalls {
  readonly #calls: SubmitCall[] = [];
  bytes = 0;
  /** True until the first send, while every call is waiting. Afterwards, `#waiting` lists the waiting calls. */
  #isNew = true;
  readonly #waiting = new Set<SubmitCall>();
  readonly #failures = new Map<SubmitCall, LedgerlineError>();

  get count(): number {
    return this.#calls.length;
  }

  get isNew(): boolean {
    return this.#isNew;
  }

  markSent(): void {
    this.#isNew = false;
  }

  /** New calls must be added synchronously, and their transactions must be adjacent in one buffer. */
  addWaiting(call: SubmitCall): boolean {
    if (this.isNew) {
      this.bytes += call.length;
      return this.#calls.push(call) === 1;
    }
    this.#waiting.add(call);
    return true;
  }

  noteFailure(call: SubmitCall, error: LedgerlineError): void {
    if (stopsSequence(error)) this.#failures.set(call, error);
  }

  get firstWaiting(): SubmitCall | undefined {
    for (const call of this.isNew ? this.#calls : this.#waiting) if (!call.isDone) return call;
    return undefined;
  }

  get isInFlight(): boolean {
    return this.#calls.some((call) => call.isInFlight);
  }

  moveTo(message: MessageBuilder): void {
    const { isNew } = this;
    this.markSent();
    if (isNew && !this.#calls.some((call) => call.isDone)) {
      message.copyAdjacent(this.#calls, this.bytes);
      return;
    }
    let failure: LedgerlineError | undefined;
    let copied = 0;
    for (const call of this.#calls) {
      // A busy leader may never have room for a larger retry.
      if (!isNew && copied === TRANSACTIONS_MAX) return;
      failure ??= this.#failures.get(call);
      if (!(isNew || this.#waiting.delete(call)) || call.isDone) continue;
      if (failure === undefined) {
        message.copy(call);
        copied++;
      } else cancelAfterSend(call, failure);
    }
  }
}

/**
 * A cancellation runs event listeners and the tracer. If one of them aborted a call of the unsent message, that call
 * would fail with the outcome `none`, and then commit.
 */
function cancelAfterSend(call: SubmitCall, failure: LedgerlineError): void {
  queueMicrotask(() => {
    if (!call.isDone) call.cancel(call.error(failure.code, stoppedText(failure), failure, failure));
  });
}
