// Limits how many transactions are parsed in one event-loop iteration, across all submit streams, so that timers,
// heartbeats and other sockets are not starved. A stream that exceeds the budget waits for a later iteration. Waiting
// clients get equal shares, however many streams they have, subject to their rate limits. A stream with only a
// few transactions in flight has a reserve, so that a lone payment does not wait for a bulk job.
import { ITERATION_BYTES_MAX, ITERATION_TRANSACTIONS_MAX } from '../../consensus/vocabulary/limits.ts';
import type { ClientUsage } from '../limits/client-usage.ts';

/** A stream is light while it has at most this many unanswered transactions, and bytes of them. */
export const LIGHT_STREAM_TRANSACTIONS_MAX = 16;
export const LIGHT_STREAM_BYTES_MAX = 64 * 1024;
/** The reserve of light streams is the budget of an iteration divided by this number. */
export const RESERVE_PARTS = 8;
/**
 * For `SHORT_ITERATIONS_MS` after a light stream has overtaken others, the budget is divided by this number. A payment
 * takes several iterations on the leader and on a follower, so its latency depends on their length.
 */
export const SHORT_ITERATION_PARTS = 4;
export const SHORT_ITERATIONS_MS = 1_000;

/** What a stream has received and not answered yet. */
export interface StreamLoad {
  readonly transactions: number;
  readonly bytes: number;
}

export function isLight({ transactions, bytes }: StreamLoad): boolean {
  return transactions <= LIGHT_STREAM_TRANSACTIONS_MAX && bytes <= LIGHT_STREAM_BYTES_MAX;
}

/** The remaining budget of one iteration, or of one client's share of it. */
class Budget {
  #transactions: number;
  #bytes: number;
  #isUsed = false;

  constructor(parts: number) {
    this.#transactions = Math.ceil(ITERATION_TRANSACTIONS_MAX / parts);
    this.#bytes = ITERATION_BYTES_MAX / parts;
  }

  /** Whether the budget allows a transaction of this size. The first one is always allowed, however large it is. */
  has(bytes: number): boolean {
    return !this.#isUsed || (this.#transactions > 0 && bytes <= this.#bytes);
  }

  take(bytes: number): void {
    this.#isUsed = true;
    this.#transactions--;
    this.#bytes -= bytes;
  }
}

export class SubmitScheduler {
  readonly #now: () => number;
  #budget = new Budget(1);
  #reserve = new Budget(RESERVE_PARTS);
  #shortIterationsUntil = Number.NEGATIVE_INFINITY;
  /** The share of the client whose callbacks are running. */
  #clientBudget: Budget | undefined;
  #isScheduled = false;
  #throttleTimer: NodeJS.Timeout | undefined;
  readonly #waiting = new Map<ClientUsage, (() => void)[]>();

  /** `now` is a monotonic clock in milliseconds. */
  constructor(now = (): number => performance.now()) {
    this.#now = now;
  }

  /**
   * Whether a transaction of this size may be parsed in this iteration. If so, charges it to the budget. The first one
   * is always allowed, unless its client has exceeded its rate limit.
   */
  take(client: ClientUsage, bytes: number): boolean {
    if (!this.#budget.has(bytes) || this.#clientBudget?.has(bytes) === false || client.submits.waitMs() > 0) return false;
    this.#budget.take(bytes);
    this.#clientBudget?.take(bytes);
    this.#charge(client, bytes);
    return true;
  }

  /** Like `take`, for a stream that `isLight`. It uses the reserve first. */
  takeLight(client: ClientUsage, bytes: number): boolean {
    if (!this.#reserve.has(bytes) || client.submits.waitMs() > 0) return this.take(client, bytes);
    if (this.#waiting.size > 0) this.#shortIterationsUntil = this.#now() + SHORT_ITERATIONS_MS;
    this.#reserve.take(bytes);
    this.#charge(client, bytes);
    return true;
  }

  #charge({ submits }: ClientUsage, bytes: number): void {
    submits.countRequest();
    submits.countBytes(bytes);
    this.#schedule();
  }

  /** Calls back in a later iteration. The callbacks of one client run in order. */
  wait(client: ClientUsage, callback: () => void): void {
    const callbacks = this.#waiting.get(client);
    if (callbacks === undefined) this.#waiting.set(client, [callback]);
    else callbacks.push(callback);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => this.#startIteration());
  }

  #startIteration(): void {
    this.#isScheduled = false;
    const parts = this.#now() < this.#shortIterationsUntil ? SHORT_ITERATION_PARTS : 1;
    this.#budget = new Budget(parts);
    this.#reserve = new Budget(RESERVE_PARTS);
    const clients = [...this.#waiting.keys()].filter((client) => client.submits.waitMs() === 0);
    for (const client of clients) {
      this.#clientBudget = new Budget(parts * clients.length);
      this.#runCallbacks(client);
    }
    this.#clientBudget = undefined;
    this.#rotate(clients[0]);
    this.#scheduleThrottled();
  }

  /** A callback that finds the budget exhausted is queued again, ahead of the later callbacks of its client. */
  #runCallbacks(client: ClientUsage): void {
    const callbacks = this.#waiting.get(client) ?? [];
    this.#waiting.delete(client);
    for (const callback of callbacks) callback();
  }

  /** Rotates the order of the clients. Otherwise a transaction that needs a whole budget could starve. */
  #rotate(first: ClientUsage | undefined): void {
    const callbacks = first === undefined ? undefined : this.#waiting.get(first);
    if (first === undefined || callbacks === undefined) return;
    this.#waiting.delete(first);
    this.#waiting.set(first, callbacks);
  }

  /** If all waiting clients are throttled, sets a timer for the first one that may continue. */
  #scheduleThrottled(): void {
    clearTimeout(this.#throttleTimer);
    if (this.#isScheduled || this.#waiting.size === 0) return;
    const delayMs = Math.min(...[...this.#waiting.keys()].map((client) => client.submits.waitMs()));
    this.#throttleTimer = setTimeout(() => this.#schedule(), delayMs).unref();
  }
}
