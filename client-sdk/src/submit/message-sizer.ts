// Chooses the number of items in each message of a list, from how quickly the partition has answered earlier messages.

import { messageTransactionsMax, PROTOCOL_MIN } from '../../protocol/hello.ts';
import { TRANSACTIONS_MAX } from './outgoing-message.ts';
import type { SubmitSender } from './submit-sender.ts';

/**
 * The leader is idle while a list waits for the results of a message, so larger messages are faster. They are used only
 * at this rate or above, and with this default deadline, because a message must complete even under a rate limit.
 */
const FAST_ITEMS_PER_MS = 5;
const LARGE_MESSAGE_DEADLINE_MS_MIN = 5_000;
/** A sequence is built before its stream is known, so it keeps to the limit of every protocol version. */
const LARGE_ITEMS = messageTransactionsMax(PROTOCOL_MIN);
/** Messages of twice that size, and a large first message, need twice the deadline. */
const LARGEST_MESSAGE_DEADLINE_MS_MIN = 2 * LARGE_MESSAGE_DEADLINE_MS_MIN;
/** For this long after a fast message of `LARGE_ITEMS`, other lists need not begin with a small one. */
const MEASUREMENT_TTL_MS = 1_000;

interface CompletedMessage {
  readonly count: number;
  readonly elapsedMs: number;
  /** A failure has stopped the list. */
  readonly hasFailed: boolean;
}

/** The lists of a partition share one sizer. Each list keeps its own limit, because they may run concurrently. */
export class MessageSizer {
  readonly #sender: SubmitSender;
  readonly #deadlineMs: number;
  /** Until this time on the monotonic clock, a new list may begin with a large message. */
  #largeUntil = 0;

  constructor(sender: SubmitSender, defaultDeadlineMs: number) {
    this.#sender = sender;
    this.#deadlineMs = defaultDeadlineMs;
  }

  /** The most items in the first message of a list. */
  firstLimit(listLength: number): number {
    if (listLength <= TRANSACTIONS_MAX || this.#deadlineMs < LARGEST_MESSAGE_DEADLINE_MS_MIN) return TRANSACTIONS_MAX;
    if (performance.now() >= this.#largeUntil) return TRANSACTIONS_MAX;
    // Several large messages at once could exceed what was measured.
    const { stream, queue, unsentBulkItems } = this.#sender;
    const isBusy = (stream !== undefined && stream.outstanding + unsentBulkItems > stream.packedTransactionsMax) || queue.hasWork();
    return isBusy ? TRANSACTIONS_MAX : LARGE_ITEMS;
  }

  /** Records a message that was sent under `limit`, and returns the limit for the next message of its list. */
  nextLimit(limit: number, { count, elapsedMs, hasFailed }: CompletedMessage): number {
    // A short message may have fitted into the burst of a rate limit, and a failed one may also end quickly.
    const isFast = count < TRANSACTIONS_MAX ? limit === LARGE_ITEMS : count >= FAST_ITEMS_PER_MS * elapsedMs;
    const isLarge = isFast && !hasFailed && this.#deadlineMs >= LARGE_MESSAGE_DEADLINE_MS_MIN;
    if (count >= LARGE_ITEMS) this.#largeUntil = isLarge ? performance.now() + MEASUREMENT_TTL_MS : 0;
    return isLarge ? LARGE_ITEMS : TRANSACTIONS_MAX;
  }

  /**
   * A bulk attempt is sent only on the current stream, so a large one may have as many items as that node accepts.
   * That is 0 if no stream accepts packed legs.
   */
  bulkLimit(limit: number): number {
    if (limit < LARGE_ITEMS || this.#deadlineMs < LARGEST_MESSAGE_DEADLINE_MS_MIN) return limit;
    return this.#sender.stream?.packedTransactionsMax ?? 0;
  }
}
