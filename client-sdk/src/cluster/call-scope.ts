// The deadline, signal, attempts and final error of one call other than a submit. `withScope` opens and closes it.

import { setMaxListeners } from 'node:events';
import type { CallOptions, ErrorCode, KeyInput } from '../api/api.ts';
import type { Tracer } from '../api/api-tracing.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { SpareBuffers } from '../codec/spare-buffers.ts';
import { shown } from '../input/arguments.ts';
import type { Payloads } from '../payload/payloads.ts';
import { type Abortable, AbortHub } from './abort-hub.ts';
import { backoffMs, sleep, spaceMs } from './backoff.ts';
import type { Cluster } from './cluster.ts';
import { Ticker, type Timed } from './ticker.ts';

const DEADLINE_MS_MAX = 2 ** 31 - 1;
/** The hint after the deadline of a call that has no key. */
export const READ_AGAIN = 'try again, or raise `deadlineMs`';

/** What all calls of one client share. */
export interface ClientContext {
  readonly cluster: Cluster;
  readonly ticker: Ticker;
  readonly aborts: AbortHub;
  /** Who must be told when the client closes. */
  readonly closing: Set<{ onClose(): void }>;
  readonly defaultDeadlineMs: number;
  readonly payloads: Payloads;
  readonly tracer: Tracer | undefined;
  /** For messages of submits. */
  readonly buffers: SpareBuffers;
}

export function clientContext(cluster: Cluster, options: Pick<ClientContext, 'defaultDeadlineMs' | 'payloads' | 'tracer'>): ClientContext {
  const { defaultDeadlineMs, payloads, tracer } = options;
  return {
    cluster,
    payloads,
    tracer,
    ticker: new Ticker(),
    aborts: new AbortHub(),
    closing: new Set(),
    buffers: new SpareBuffers(),
    defaultDeadlineMs: checkDeadline(defaultDeadlineMs),
  };
}

/** Milliseconds, an integer from 1 to 2^31 - 1. Throws INVALID. */
export function checkDeadline(deadlineMs: number): number {
  if (typeof deadlineMs !== 'number' || !(deadlineMs >= 1 && deadlineMs <= DEADLINE_MS_MAX))
    throw invalid(`deadlineMs is ${shown(deadlineMs)}, not a number between 1 and ${DEADLINE_MS_MAX}`);
  return deadlineMs;
}

/** What a call is about. */
export interface CallSubject {
  readonly partition: number;
  readonly key?: KeyInput | undefined;
  /** The one node that may answer. */
  readonly node?: string | undefined;
}

export class CallScope implements Timed, Abortable {
  dueTick = 0;
  /** How often the call was sent. */
  attempts = 0;
  /** An attempt was sent, and no answer said that it wrote nothing. */
  isUnsettled = false;
  /** What went wrong last. */
  lastFailure: unknown;
  /** The last attempt was refused by a node that was too busy at that moment. */
  lastBusy: { readonly code: 'OVERLOADED' | 'NO_SPACE'; readonly message: string; readonly hint?: string | undefined } | undefined;
  /** What to do when the outcome is unknown. `undefined`: the hint for a transaction. */
  unknownHint: string | undefined;
  readonly partition: number;
  readonly key: KeyInput | undefined;
  readonly #node: string | undefined;
  readonly #context: ClientContext;
  readonly #deadlineMs: number;
  readonly #userSignal: AbortSignal | undefined;
  readonly #controller = new AbortController();
  #startedAt = performance.now();
  #end: { readonly code: 'DEADLINE' | 'ABORTED' | 'CLOSED'; readonly cause: unknown } | undefined;

  constructor(context: ClientContext, options: CallOptions, about: CallSubject) {
    this.#context = context;
    this.#deadlineMs = checkDeadline(options.deadlineMs ?? context.defaultDeadlineMs);
    this.#userSignal = options.signal;
    this.partition = about.partition;
    this.key = about.key;
    this.#node = about.node;
    // One `status()` makes a call for each node and partition, and all of them listen to this signal: so there is no
    // limit.
    setMaxListeners(0, this.#controller.signal);
    context.ticker.add(this, this.#deadlineMs);
    context.closing.add(this);
    if (options.signal?.aborted) this.onAbort(options.signal.reason);
    else if (options.signal !== undefined) context.aborts.watch(options.signal, this);
  }

  /** Aborted when the call's time is over, its signal aborted, or the client closed. */
  get signal(): AbortSignal {
    return this.#controller.signal;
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

  /** Restarts the deadline of a call that is not over, for calls that time out on lack of progress. */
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
    this.#controller.abort();
  }

  /** Throws the error of a call that is over. */
  check(): void {
    if (this.#end !== undefined) throw this.failure();
  }

  /** Waits before the next attempt. Rejects when the call is over. */
  async backoff(failures: number): Promise<void> {
    this.check();
    await sleep(this.lastBusy?.code === 'NO_SPACE' ? spaceMs() : backoffMs(failures), this.signal);
    this.check();
  }

  /** The error of a call whose time is over, or that cannot go on because of `code`. */
  failure(code?: ErrorCode, message?: string): LedgerlineError {
    const end = this.#end;
    const details = {
      outcome: this.isUnsettled ? ('unknown' as const) : ('none' as const),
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
    const { code: trouble, message: why, hint } = this.#context.cluster.trouble(this.partition, this.#deadlineMs, this.#node);
    // A call to the whole cluster, such as `status`, needs no leader.
    if (trouble === 'NO_QUORUM' && this.partition === 0)
      return new LedgerlineError('DEADLINE', `not every node answered within ${this.#deadlineMs} ms`, { ...details, hint: READ_AGAIN });
    const again = trouble === 'DEADLINE' && this.key === undefined ? READ_AGAIN : undefined;
    return new LedgerlineError(trouble, why, { ...details, hint: hint ?? again });
  }

  dispose(): void {
    this.#context.ticker.remove(this);
    this.#context.closing.delete(this);
    if (this.#userSignal !== undefined) this.#context.aborts.unwatch(this.#userSignal, this);
  }
}

/** Runs `call` in a scope of its own. */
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
