// Calls that must commit in order. They are sent in one message, which a leader admits in order and without gaps
// (docs/protocol.md). Those that need a retry are resent together, once none is in flight.

import type { BufferPool } from '../../protocol/buffer-pool.ts';
import type { ErrorCode } from '../api/api.ts';
import { isOutOfScope, type LedgerlineError } from '../api/errors.ts';
import { OutgoingMessage, TRANSACTIONS_MAX } from './outgoing-message.ts';
import type { OrderedCalls, SubmitCall } from './submit-call.ts';

/** The same request would fail again with these codes, so later calls gain nothing by waiting for it. */
const FINAL_CODES: readonly ErrorCode[] = ['DECLINED', 'KEY_REUSED', 'VOID', 'INVALID', 'TOO_LARGE', 'TOO_LATE'];

/** The size of a transfer with one leg and typical ids. A message grows if it needs more. */
const CALL_BYTES = 128;

/** Whether the calls after a failed one must not be sent, because a retry of the failed call could still commit. */
export function stopsSequence(error: LedgerlineError): boolean {
  return !FINAL_CODES.includes(error.code) && !isOutOfScope(error);
}

/** The error message of a call that is not sent because of `cause`. The error has the code of `cause`. */
export function stoppedText(cause: LedgerlineError): string {
  return `stopped to keep the order, because an earlier item of the list failed: ${cause.message}`;
}

export class CallSequence implements OrderedCalls {
  /** All calls, in order. This is also the message of the first attempt, unless a call has completed before then. */
  readonly staging: OutgoingMessage;
  readonly #buffers: BufferPool;
  /** True until the first send, while every call is waiting. Afterwards, `#waiting` lists the waiting calls. */
  #isNew = true;
  readonly #waiting = new Set<SubmitCall>();
  readonly #failures = new Map<SubmitCall, LedgerlineError>();

  /** `count` is the expected number of calls. All must be added synchronously. */
  constructor(count: number, buffers: BufferPool) {
    this.#buffers = buffers;
    this.staging = new OutgoingMessage(Math.min(count, TRANSACTIONS_MAX) * CALL_BYTES, buffers);
  }

  /** Marks the call as needing an attempt. */
  addWaiting(call: SubmitCall): void {
    if (!this.#isNew) this.#waiting.add(call);
  }

  noteFailure(call: SubmitCall, error: LedgerlineError): void {
    if (stopsSequence(error)) this.#failures.set(call, error);
  }

  get hasWaiting(): boolean {
    for (const call of this.#isNew ? this.staging.calls : this.#waiting) if (!call.isDone) return true;
    return false;
  }

  get isInFlight(): boolean {
    return this.staging.calls.some((call) => call.isInFlight);
  }

  /** Returns the waiting calls in order, as a message. Those that follow a failed call are failed instead. */
  takeMessage(): OutgoingMessage | undefined {
    const isNew = this.#isNew;
    this.#isNew = false;
    if (isNew && !this.staging.calls.some((call) => call.isDone)) return this.staging;
    const message = new OutgoingMessage(this.staging.bytes, this.#buffers);
    let failure: LedgerlineError | undefined;
    for (const call of this.staging.calls) {
      failure ??= this.#failures.get(call);
      if (!(isNew || this.#waiting.delete(call)) || call.isDone) continue;
      if (failure === undefined) message.copy(call);
      else call.cancel(call.error(failure.code, stoppedText(failure), failure, failure.hint));
    }
    return message.calls.length === 0 ? undefined : message;
  }
}
