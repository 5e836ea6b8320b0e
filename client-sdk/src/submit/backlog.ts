// The single calls and sequences that wait for room in the send window. It selects them oldest first while all can
// still meet their deadlines, and otherwise newest first: in order of arrival, each would then expire in flight.

import type { Ticker } from '../cluster/ticker.ts';
import { Fifo } from './fifo.ts';
import { BYTES_MAX, TRANSACTIONS_MAX } from './outgoing-message.ts';
import { type OrderedCalls, SubmitCall } from './submit-call.ts';

/** A waiting call is late once only this share of its deadline is left. */
const LATE_SHARE = 1 / 4;

export type BacklogItem = SubmitCall | OrderedCalls;

export class Backlog {
  /** Each is in order of arrival. Retries count as older than all first attempts. */
  readonly retries = new Fifo<BacklogItem>();
  readonly firstAttempts = new Fifo<BacklogItem>();
  #isShedding = false;

  /** Whether the oldest calls are left to expire. */
  get isShedding(): boolean {
    return this.#isShedding;
  }

  get isEmpty(): boolean {
    return this.#oldest() === undefined;
  }

  /** Starts shedding if the oldest call is late. It lasts until the backlog is empty. */
  shedIfLate(ticker: Pick<Ticker, 'remainingMs'>): void {
    const oldest = this.#oldest();
    this.#isShedding ||= oldest !== undefined && ticker.remainingMs(oldest) < LATE_SHARE * oldest.deadlineMs;
  }

  /** Removes the items of one message, in order of arrival. A sequence is never split, so it may exceed `callsMax`. */
  take(callsMax: number): BacklogItem[] {
    const isNewestFirst = !this.isEmpty && this.#isShedding;
    const [preferred, other] = isNewestFirst ? [this.firstAttempts, this.retries] : [this.retries, this.firstAttempts];
    const taken: BacklogItem[] = [];
    for (let calls = 0, bytes = 0; calls < callsMax; ) {
      const items = preferred.size > 0 ? preferred : other;
      const item = isNewestFirst ? items.last : items.first;
      if (item === undefined) break;
      if (firstWaiting(item) !== undefined) {
        calls += item instanceof SubmitCall ? 1 : item.count;
        bytes += item instanceof SubmitCall ? item.length : item.bytes;
        if (taken.length > 0 && (calls > TRANSACTIONS_MAX || bytes > BYTES_MAX)) break;
        taken.push(item);
      }
      if (isNewestFirst) items.dropLast();
      else items.shift();
    }
    return isNewestFirst ? taken.reverse() : taken;
  }

  #oldest(): SubmitCall | undefined {
    const [retry, firstAttempt] = [dropCompleted(this.retries), dropCompleted(this.firstAttempts)];
    const oldest = retry ?? firstAttempt;
    if (oldest === undefined) this.#isShedding = false;
    return oldest;
  }
}

/** Drops the completed items at the head, and returns the first call that still waits. */
function dropCompleted(items: Fifo<BacklogItem>): SubmitCall | undefined {
  while (items.first !== undefined && firstWaiting(items.first) === undefined) items.shift();
  return items.first && firstWaiting(items.first);
}

function firstWaiting(item: BacklogItem): SubmitCall | undefined {
  if (item instanceof SubmitCall) return item.isDone ? undefined : item;
  return item.firstWaiting;
}
