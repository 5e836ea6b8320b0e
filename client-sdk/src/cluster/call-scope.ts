// The deadline, signal, attempts and final error of one call other than a submit. `withScope` opens and closes it.

import { setMaxListeners } from 'node:events';
import { BufferPool } from '../../protocol/buffer-pool.ts';
import type { CallOptions, ErrorCode, KeyInput } from '../api/api.ts';
import type { Tracer } from '../api/api-tracing.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { shown } from '../input/arguments.ts';
import type { Payloads } from '../payload/payloads.ts';
import { type Abortable, AbortHub } from './abort-hub.ts';
import { backoffMs, sleep, spaceMs } from './backoff.ts';
import type { Cluster } from './cluster.ts';
import { EndSignal } from './end-signal.ts';
import { Ticker, type Timed } from './ticker.ts';

const DEADLINE_MS_MAX = 2 ** 31 - 1;
/** The hint for a call without an idempotency key that missed its deadline. */
export const READ_RETRY = 'try again, or raise `deadlineMs`';

/** The state that all calls of one client share. */
export interface ClientContext {
  readonly cluster: Cluster;
  readonly ticker: Ticker;
  readonly aborts: AbortHub;
  /** The objects to notify when the client closes. */
  readonly closing: Set<{ onClose(): void }>;
  readonly defaultDeadlineMs: number;
  readonly payloads: Payloads;
  readonly tracer: Tracer | undefined;
  /** The client repeats earlier writes, so it accepts every key and every duplicate. */
  readonly repeatsKeys?: boolean | undefined;
  /** The buffer pool for submit messages. */
  readonly buffers: BufferPool;
}

export function clientContext(
  cluster: Cluster,
  options: Pick<ClientContext, 'defaultDeadlineMs' | 'payloads' | 'tracer' | 'repeatsKeys'>,
): ClientContext {
  const { defaultDeadlineMs, payloads, tracer, repeatsKeys } = options;
  return {
    cluster,
    payloads,
    tracer,
    repeatsKeys,
    ticker: new Ticker(),
    aborts: new AbortHub(),
    closing: new Set(),
    buffers: new BufferPool(),
    defaultDeadlineMs: checkDeadline(defaultDeadlineMs),
  };
}

/** Validates a deadline of 1 to 2^31 - 1 milliseconds. Throws INVALID. */
export function checkDeadline(deadlineMs: number): number {
  if (typeof deadlineMs !== 'number' || !(deadlineMs >= 1 && deadlineMs <= DEADLINE_MS_MAX))
    throw invalid(`deadlineMs is ${shown(deadlineMs)}, not a number between 1 and ${DEADLINE_MS_MAX}`);
  return deadlineMs;
}

/** The target of a call. */
export interface CallSubject {
  readonly partition: number;
  readonly key?: KeyInput | undefined;
  /** The only node that may serve the call. */
  readonly node?: string | undefined;
}

export class CallScope implements Timed, Abortable {
  dueTick = 0;
  /** The number of times that the request was sent. */
  attempts = 0;
  /** An attempt was sent, and no response has confirmed that it wrote nothing. */
  isInDoubt = false;
  /** The cause of the most recent failure. */
  lastFailure: unknown;
  /** Set if the last attempt was rejected by a node that was overloaded or out of space. */
  lastBusy: { readonly code: 'OVERLOADED' | 'NO_SPACE'; readonly message: string; readonly hint?: string | undefined } | undefined;
  /** The hint if the outcome is unknown. `undefined` selects the hint for an in-doubt transaction. */
  unknownHint: string | undefined;
  readonly partition: number;
  readonly key: KeyInput | undefined;
  /** Like `signal`, but cheaper. */
  readonly ended = new EndSignal();
  readonly #node: string | undefined;
  readonly #context: ClientContext;
  readonly #deadlineMs: number;
  readonly #userSignal: AbortSignal | undefined;
  /** Created on first use, because it costs more than the rest of the scope. */
  #controller: AbortController | undefined;
  #startedAt = performance.now();
  #end: { readonly code: 'DEADLINE' | 'ABORTED' | 'CLOSED'; readonly cause: unknown } | undefined;

  constructor(context: ClientContext, options: CallOptions, about: CallSubject) {
    this.#context = context;
    this.#deadlineMs = checkDeadline(options.deadlineMs ?? context.defaultDeadlineMs);
    this.#userSignal = options.signal;
    this.partition = about.partition;
    this.key = about.key;
    this.#node = about.node;
    context.ticker.add(this, this.#deadlineMs);
    context.closing.add(this);
    if (context.cluster.isClosed) this.#finish('CLOSED', undefined);
    if (options.signal?.aborted) this.onAbort(options.signal.reason);
    else if (options.signal !== undefined) context.aborts.watch(options.signal, this);
  }

  /** Aborted when the deadline passes, the caller's signal is aborted, or the client closes. */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      // One `status()` makes a call for each node and partition, and all of them listen to this signal.
      setMaxListeners(0, this.#controller.signal);
      if (this.isOver) this.#controller.abort();
    }
    return this.#controller.signal;
  }

  /** Calls `listener` when the call ends, or immediately if it has ended. */
  onEnd(listener: () => void): void {
    if (this.isOver) listener();
    else this.ended.addEventListener('abort', listener);
  }

  get isOver(): boolean {
    return this.#end !== undefined;
  }

  /** The call ended because its deadline passed. */
  get hasExpired(): boolean {
    return this.#end?.code === 'DEADLINE';
  }

  get remainingMs(): number {
    return Math.max(1, this.#deadlineMs - (performance.now() - this.#startedAt));
  }

  /** Restarts the deadline of a running call, for calls that time out on lack of progress. */
  renew(): void {
    if (this.isOver) return;
    this.#startedAt = performance.now();
    this.#context.ticker.remove(this);
    this.#context.ticker.add(this, this.#deadlineMs);
  }

  onTime(): void {
    this.#finish('DEADLINE', undefined);
  }

  onAbort(reason: unknown): void {
    this.#finish('ABORTED', reason);
  }

  onClose(): void {
    this.#finish('CLOSED', undefined);
  }

  #finish(code: 'DEADLINE' | 'ABORTED' | 'CLOSED', cause: unknown): void {
    if (this.#end !== undefined) return;
    this.#end = { code, cause };
    this.#controller?.abort();
    this.ended.abort();
  }

  /** Throws if the call has timed out or was cancelled. */
  check(): void {
    if (this.#end !== undefined) throw this.failure();
  }

  /** Waits before the next attempt. Rejects if the call times out or is cancelled. */
  async backoff(failures: number): Promise<void> {
    this.check();
    await sleep(this.lastBusy?.code === 'NO_SPACE' ? spaceMs() : backoffMs(failures), this.signal);
    this.check();
  }

  /** Creates the error for a call that has timed out or was cancelled, or that cannot continue because of `code`. */
  failure(code?: ErrorCode, message?: string): LedgerlineError {
    const end = this.#end;
    const details = {
      outcome: this.isInDoubt ? ('unknown' as const) : ('none' as const),
      attempts: this.attempts,
      key: this.key,
      unknownHint: this.unknownHint,
      cause: end?.cause ?? this.lastFailure ?? this.#context.cluster.lastFailure,
    };
    if (end === undefined || code !== undefined) return new LedgerlineError(code ?? 'UNREACHABLE', message ?? 'the call failed', details);
    if (end.code === 'ABORTED') return new LedgerlineError('ABORTED', 'the call was aborted by its signal', details);
    if (end.code === 'CLOSED') return new LedgerlineError('CLOSED', 'the client was closed', details);
    if (this.lastBusy !== undefined)
      return new LedgerlineError(this.lastBusy.code, this.lastBusy.message, { ...details, hint: this.lastBusy.hint });
    const { code: diagnosis, message: why, hint, denial } = this.#context.cluster.diagnose(this.partition, this.#deadlineMs, this.#node);
    // A call to the whole cluster, such as `status`, needs no leader.
    if (diagnosis === 'NO_QUORUM' && this.partition === 0)
      return new LedgerlineError('DEADLINE', `not every node responded within ${this.#deadlineMs} ms`, { ...details, hint: READ_RETRY });
    const again = diagnosis === 'DEADLINE' && this.key === undefined ? READ_RETRY : undefined;
    return new LedgerlineError(diagnosis, why, { ...details, denial, hint: hint ?? again });
  }

  dispose(): void {
    this.#context.ticker.remove(this);
    this.#context.closing.delete(this);
    // After `closing` is rehashed, its old hash table can retain this scope until the next full garbage collection.
    this.ended.clear();
    if (this.#userSignal !== undefined) this.#context.aborts.unwatch(this.#userSignal, this);
  }
}

/** Runs `call` in a new scope, and disposes of the scope afterwards. */
export async function withScope<T>(
  context: ClientContext,
  options: CallOptions & CallSubject,
  call: (scope: CallScope) => Promise<T>,
): Promise<T> {
  const scope = new CallScope(context, options, options);
  try {
    scope.check();
    return await call(scope);
  } finally {
    scope.dispose();
  }
}
