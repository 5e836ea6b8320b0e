// One submit, from the caller's promise to its result: how often it was sent, whether an attempt has no answer yet, and
// the error that says so. The submitter moves it between the queue and the streams.

import { AsyncResource } from 'node:async_hooks';
import type { ErrorCode, KeyInput, SubmitReceipt } from '../api/api.ts';
import { isWatched, type LedgerlineEvents, tell } from '../api/api-events.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { Abortable } from '../cluster/abort-hub.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Timed } from '../cluster/ticker.ts';
import { canonicalTransaction } from '../codec/canonical.ts';
import { GENERATED_KEY_BYTES } from '../codec/codec-parts.ts';
import type { KeyGenerator } from '../codec/generated-key.ts';
import type { Outcome, WireRefusal } from '../codec/messages.ts';
import { type ParsedTransaction, parseTransaction } from '../codec/transaction.ts';
import { copyKey } from '../input/keys.ts';
import type { RetryCheck } from './retries.ts';
import type { SubmitSpan } from './submit-span.ts';
import { maybeTimeLimitError, type TimeLimit } from './time-limit.ts';
import type { UnsettledKeys } from './unsettled-keys.ts';

const NOTHING = Buffer.alloc(0);

/** Told when the time of the call is over, or its signal is aborted. */
export interface SubmitCallOwner {
  readonly unsettledKeys: UnsettledKeys;
  expire(call: SubmitCall): void;
  abort(call: SubmitCall, reason: unknown): void;
}

export interface SubmitCallOptions {
  readonly owner: SubmitCallOwner;
  readonly partition: number;
  /** `undefined`: a generated one. */
  readonly givenKey: KeyInput | undefined;
  /** An earlier call under this key may have written something. */
  readonly isUnsettled: boolean;
  readonly seen: number | undefined;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  readonly span: SubmitSpan | undefined;
  /** If absent, KEY_REUSED ends the call without a comparison. */
  readonly retry?: RetryCheck | undefined;
  readonly resolve: (receipt: SubmitReceipt) => void;
  readonly reject: (error: unknown) => void;
}

/** What holds the memory of transactions. */
export interface TransactionHolder {
  /** One of them is in the log, and is not read here any more. */
  isInLog(): void;
}

/** Where a transaction stands, with its tag and length. */
export interface TransactionPlace {
  /** `undefined`: the memory is that of one call. */
  readonly holder: TransactionHolder | undefined;
  readonly buffer: Buffer;
  readonly start: number;
  readonly end: number;
  /** Where its key begins. */
  readonly keyAt: number;
}

type SubmitEnd = Pick<LedgerlineEvents['ledgerline:submit'], 'outcome' | 'code' | 'offset'>;

export class SubmitCall implements Timed, Abortable {
  dueTick = 0;
  previous: Timed | undefined;
  next: Timed | undefined;
  /** On the stream that has it. */
  sentId = 0;
  /** The caller's. `undefined`: it is a generated one, which stands in the transaction. */
  givenKey: KeyInput | undefined;
  attempts = 0;
  /** Sent, and the stream has not answered yet. */
  isInFlight = false;
  /** An earlier attempt got no answer, or the answer `unknown`. So the transaction may be in the log. */
  isUnsettled: boolean;
  /** Set if the transaction has a `commitBefore`. */
  timeLimit: TimeLimit | undefined;
  isDone = false;
  /** The refusal of the last attempt. `undefined` if it was not refused, or got no answer. */
  refusal: WireRefusal | undefined;
  /** The time of the call is over. It waits a moment longer for the answer to its last attempt. */
  isOverdue = false;
  /**
   * When the node first said that its log does not reach `seen` or the birth of the key, milliseconds on the monotonic
   * clock.
   */
  aheadSince: number | undefined;
  readonly partition: number;
  /** The message that it was written into last, and its place there. */
  #holder: TransactionHolder | undefined;
  #buffer: Buffer = NOTHING;
  #startsAt = 0;
  #endsAt = 0;
  #keyAt = 0;
  readonly seen: number | undefined;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  readonly retry: RetryCheck | undefined;
  readonly #owner: SubmitCallOwner;
  readonly #span: SubmitSpan | undefined;
  readonly #resolve: (receipt: SubmitReceipt) => void;
  readonly #reject: (error: unknown) => void;
  /** Only there if somebody wants to know how submits end. */
  readonly #tellEnd: ((end: SubmitEnd) => void) | undefined;

  constructor(options: SubmitCallOptions) {
    this.#owner = options.owner;
    this.partition = options.partition;
    this.givenKey = options.givenKey;
    this.isUnsettled = options.isUnsettled;
    this.seen = options.seen;
    this.deadlineMs = options.deadlineMs;
    this.signal = options.signal;
    this.retry = options.retry;
    this.#span = options.span;
    this.#resolve = options.resolve;
    this.#reject = options.reject;
    if (isWatched('ledgerline:submit')) this.#tellEnd = this.#endTeller();
  }

  /** Its transaction was written there. */
  place({ holder, buffer, start, end, keyAt }: TransactionPlace): void {
    this.#holder = holder;
    this.#buffer = buffer;
    this.#startsAt = start;
    this.#endsAt = end;
    this.#keyAt = keyAt;
  }

  /** The call has ended, and its transaction is in the log: its bytes are not read again. */
  letGo(): void {
    this.#buffer = NOTHING;
    this.#holder?.isInLog();
    this.#holder = undefined;
  }

  /** The transaction with its tag and length. */
  get bytes(): Buffer {
    return this.#buffer.subarray(this.#startsAt, this.#endsAt);
  }

  /** The transaction as the leader logs it. */
  get transaction(): ParsedTransaction {
    return parseTransaction(this.timeLimit === undefined ? this.bytes : canonicalTransaction(this.bytes).bytes);
  }

  /** Of the transaction. */
  get length(): number {
    return this.#endsAt - this.#startsAt;
  }

  /** Where its key stands in `bytes`. */
  get keyAt(): number {
    return this.#keyAt - this.#startsAt;
  }

  get key(): KeyInput {
    if (this.givenKey !== undefined) return this.givenKey;
    const generated = Buffer.alloc(GENERATED_KEY_BYTES);
    // `copy` takes several times as long for so few.
    for (let at = 0; at < GENERATED_KEY_BYTES; at++) generated[at] = this.#buffer[this.#keyAt + at] ?? 0;
    return { generated, partition: this.partition };
  }

  /** Writes a new key into the transaction, which nobody has sent yet. */
  generateKey(keys: KeyGenerator, birth: number): void {
    keys.write(this.#buffer, this.#keyAt, birth);
  }

  #endTeller(): (end: SubmitEnd) => void {
    const startedAt = performance.now();
    return AsyncResource.bind((end: SubmitEnd) =>
      tell('ledgerline:submit', () => {
        const { partition, key, attempts } = this;
        const { type } = this.transaction;
        return { partition, type, key: copyKey(key), ...end, attempts, durationMs: performance.now() - startedAt };
      }),
    );
  }

  #end(end: SubmitEnd): void {
    this.#tellEnd?.(end);
    this.#span?.end({ ...end, attempts: this.attempts });
  }

  /** Of the span of this call, if it is recorded. */
  get traceparent(): string | undefined {
    return this.#span?.traceparent;
  }

  isOf(owner: SubmitCallOwner): boolean {
    return this.#owner === owner;
  }

  onTime(): void {
    this.#owner.expire(this);
  }

  onAbort(reason: unknown): void {
    this.#owner.abort(this, reason);
  }

  get isGenerated(): boolean {
    return this.givenKey === undefined || 'generated' in this.givenKey;
  }

  /** The outcome of all attempts together. */
  get outcome(): Outcome {
    return this.isUnsettled || this.isInFlight || this.isKeyInDoubt ? 'unknown' : 'none';
  }

  /** Another call under the key has ended with an unknown outcome, possibly after this one started. */
  get isKeyInDoubt(): boolean {
    return this.#owner.unsettledKeys.has(this.givenKey);
  }

  /**
   * Replaces the generated key by a new one. Only allowed while every attempt was answered `none`: then nothing is in
   * the log under the old key. The message that was sent stays as it is.
   */
  rekey(keys: KeyGenerator, birth: number): void {
    const { keyAt } = this;
    const buffer = Buffer.from(this.bytes);
    this.place({ holder: undefined, buffer, start: 0, end: buffer.length, keyAt });
    this.givenKey = undefined;
    this.generateKey(keys, birth);
  }

  succeed({ offset, duplicate, durable, place }: Omit<SubmitReceipt, 'partition' | 'key'>): void {
    this.isDone = true;
    const { partition, key } = this;
    this.#end({ outcome: 'committed', code: undefined, offset });
    this.#resolve(
      place === undefined ? { partition, offset, duplicate, durable, key } : { partition, offset, place, duplicate, durable, key },
    );
  }

  fail(error: LedgerlineError): void {
    this.isDone = true;
    this.#end({ outcome: error.outcome, code: error.code, offset: undefined });
    this.#reject(error);
  }

  /**
   * The error for a refusal that ends the call. If no later attempt can get another answer, it settles all earlier
   * attempts, too.
   */
  refusalError(refusal: WireRefusal, isStable: boolean): LedgerlineError {
    const missed = this.timeLimit === undefined ? undefined : maybeTimeLimitError(this, this.timeLimit, refusal);
    if (missed !== undefined) return missed;
    const code: ErrorCode = errorCode(refusal);
    return new LedgerlineError(code, refusalText(refusal), {
      outcome: isStable ? 'none' : this.outcome,
      attempts: this.attempts,
      key: this.key,
      lock: refusal.lock,
      offset: refusal.offset,
      hint: refusalHint(refusal, this.partition),
    });
  }

  error(code: ErrorCode, message: string, cause?: unknown, hint?: string): LedgerlineError {
    return new LedgerlineError(code, message, { outcome: this.outcome, attempts: this.attempts, key: this.key, cause, hint });
  }
}

/** The error for a refusal that ends a call which is not a submit. */
export function refusalError(scope: CallScope, refusal: WireRefusal): LedgerlineError {
  return new LedgerlineError(errorCode(refusal), refusalText(refusal), {
    outcome: scope.isUnsettled ? 'unknown' : refusal.outcome,
    attempts: scope.attempts,
    key: scope.key,
    unknownHint: scope.unknownHint,
    offset: refusal.offset,
  });
}

/** Some refusals only say that this node is not the right one. If such a refusal ends a call, it becomes NO_QUORUM. */
function errorCode(refusal: WireRefusal): ErrorCode {
  switch (refusal.code) {
    case 'READ_LOCK_WITHOUT_SEEN':
      return 'INVALID';
    case 'NOT_LEADER':
    case 'LEADERSHIP_LOST':
    case 'SHUTTING_DOWN':
      return 'NO_QUORUM';
    default:
      return refusal.code;
  }
}

/** A sentence for people. */
function refusalText(refusal: WireRefusal): string {
  const { offset } = refusal;
  switch (refusal.code) {
    case 'CONFLICT':
      return `lock ${printable(refusal.lock)} was taken at offset ${offset}`;
    case 'STALE':
      return `\`seen\` is below the horizon ${offset}: conflicts can no longer be ruled out`;
    case 'SEEN_AHEAD':
      return `\`seen\` is beyond the committed offset ${offset}`;
    case 'VOID':
      return `the key was settled as void at offset ${offset}`;
    case 'KEY_REUSED':
      return `a transaction with this key is committed at offset ${offset}, with other content`;
    case 'KEY_EXPIRED':
      return `the key was born before offset ${offset}, the oldest that is remembered`;
    case 'READ_LOCK_WITHOUT_SEEN':
      return 'a read lock needs `seen`';
    default:
      return refusal.detail ?? `refused: ${refusal.code}`;
  }
}

/**
 * A retry is often built again, with a later time stamp, or with a balance that the first attempt has changed. A caller
 * that is told to use another key would then pay twice.
 */
function refusalHint({ code, offset }: WireRefusal, partition: number): string | undefined {
  if (code !== 'KEY_REUSED') return undefined;
  const call = partition === 1 ? `get(${offset})` : `get(${offset}, { partition: ${partition} })`;
  return `another transaction has this key: compare with \`${call}\`. If it is the same payment, it is done; if not, use another key`;
}

function printable(name: Uint8Array | undefined): string {
  return name === undefined ? '' : JSON.stringify(Buffer.from(name).toString('utf8'));
}
