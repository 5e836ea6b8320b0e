// The single calls and sequences that wait for room in the send window. It selects them oldest first while most can
// still meet their deadlines, and otherwise newest first: in order of arrival, each would then expire in flight.

import { Fifo } from './fifo.ts';
import { BYTES_MAX, TRANSACTIONS_MAX } from './outgoing-message.ts';
import { type OrderedCalls, SubmitCall } from './submit-call.ts';

/**
 * Shedding ends after this many reviews, a second apart, have found no need for it. A fixed number of workers would
 * otherwise keep the backlog filled, and its oldest calls waiting, for ever.
 */
const SHEDDING_REVIEWS = 10;

export interface Load {
  readonly resultsPerSecond: number;
  readonly inFlight: number;
}

export type BacklogItem = SubmitCall | OrderedCalls;

export class Backlog {
  /** Retries come first, because they may be in doubt, or be the rest of a list. */
  readonly retries = new Fifo<BacklogItem>();
  readonly firstAttempts = new Fifo<BacklogItem>();
  #sheddingReviews = 0;
  #wasBlockedLast = false;

  /** Whether the oldest first attempts are left to expire. */
  get isShedding(): boolean {
    return this.#sheddingReviews > 0;
  }

  /** Drops the completed items at the heads. Returns whether any items remain. */
  hasWork(): boolean {
    for (const items of [this.retries, this.firstAttempts]) while (items.first !== undefined && !isWaiting(items.first)) items.shift();
    const hasWork = this.retries.size + this.firstAttempts.size > 0;
    if (!hasWork) this.#sheddingReviews = 0;
    return hasWork;
  }

  /** Drops all completed items, and sheds load if the others need longer than the whole deadline of most of them. */
  review({ resultsPerSecond, inFlight }: Load): void {
    this.retries.retain(isWaiting);
    this.firstAttempts.retain(isWaiting);
    const items = this.retries.toArray().concat(this.firstAttempts.toArray());
    const drainMs = (1_000 * items.reduce((calls, item) => calls + callsIn(item), inFlight)) / resultsPerSecond;
    const late = items.filter((item) => (firstWaiting(item)?.deadlineMs ?? 0) < drainMs);
    const isTooLong = resultsPerSecond > 0 && 2 * late.length > items.length;
    this.#sheddingReviews = isTooLong ? SHEDDING_REVIEWS : Math.max(0, this.#sheddingReviews - 1);
  }

  /** Removes the items of one message, in order of arrival. A sequence is never split, so it may exceed `callsMax`. */
  take(callsMax: number): BacklogItem[] {
    if (!this.hasWork()) return [];
    const items = this.#takeTurn();
    const isNewestFirst = this.isShedding && items === this.firstAttempts;
    const taken: BacklogItem[] = [];
    for (let calls = 0, bytes = 0; calls < callsMax; ) {
      const item = isNewestFirst ? items.last : items.first;
      if (item === undefined) break;
      if (isWaiting(item)) {
        calls += callsIn(item);
        bytes += item instanceof SubmitCall ? item.length : item.bytes;
        if (taken.length > 0 && (calls > TRANSACTIONS_MAX || bytes > BYTES_MAX)) break;
        taken.push(item);
      }
      if (isNewestFirst) items.dropLast();
      else items.shift();
    }
    return isNewestFirst ? taken.reverse() : taken;
  }

  /** Retries that a read has blocked get every other turn. They would fill the window while an archive hangs. */
  #takeTurn(): Fifo<BacklogItem> {
    const retry = this.retries.first;
    if (retry === undefined) return this.firstAttempts;
    const isBlocked = firstWaiting(retry)?.refusal?.blockedBy !== undefined;
    const yields = isBlocked && this.#wasBlockedLast && this.firstAttempts.size > 0;
    this.#wasBlockedLast = isBlocked && !yields;
    return yields ? this.firstAttempts : this.retries;
  }
}

function callsIn(item: BacklogItem): number {
  return item instanceof SubmitCall ? 1 : item.count;
}

function isWaiting(item: BacklogItem): boolean {
  return firstWaiting(item) !== undefined;
}

function firstWaiting(item: BacklogItem): SubmitCall | undefined {
  if (item instanceof SubmitCall) return item.isDone ? undefined : item;
  return item.firstWaiting;
}
