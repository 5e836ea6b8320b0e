// Schedules the disk reads of waiting messages in short rounds, in which the streams take turns. A large message is
// thus admitted in parts, a small client waits only for its turn, and a closed stream leaves little work behind
// (docs/internals/overload.md).

import type { Ledger } from '../../ledger/ledger.ts';
import { KeysUnavailableError } from '../../ports/errors.ts';
import { LOOKUP_KEYS_IN_FLIGHT_MAX, LOOKUP_ROUND_KEYS_MAX, LOOKUP_STREAM_READS_MAX } from '../../vocabulary/limits.ts';
import type { AccountHistory } from '../accounts/account-history.ts';
import { runAccountLookups } from '../accounts/lookup-reader.ts';
import type { PartitionContext } from '../background/context.ts';
import { expectedOffset, findRepeatedKeys } from './repeated-batch.ts';
import { type Round, RoundPlanner } from './round-planner.ts';
import { SharedKeyReads } from './shared-key-reads.ts';
import { isFinished, roundsAtPosition, type Stream, type WaitingMessage } from './waiting-messages.ts';

export interface MessageLookupsParts {
  readonly ledger: Ledger;
  readonly history: AccountHistory;
  /** Called when a message can advance, or `start` can start more rounds. */
  readonly onProgress: () => void;
}

export class MessageLookups {
  readonly #context: PartitionContext;
  readonly #parts: MessageLookupsParts;
  readonly #planner: RoundPlanner;
  readonly #keyReads: SharedKeyReads;
  /** The streams that may have a round to start, in the order of their turns. */
  readonly #turns = new Set<Stream>();
  #keysInFlight = 0;

  constructor(context: PartitionContext, parts: MessageLookupsParts) {
    this.#context = context;
    this.#parts = parts;
    this.#planner = new RoundPlanner(context, parts.ledger);
    this.#keyReads = new SharedKeyReads(context, parts.ledger);
  }

  /** See `RoundPlanner.screen`. */
  screen(message: WaitingMessage): void {
    this.#planner.screen(message);
  }

  /** Queues a round, unless the message needs none. The message is new, or the first of its stream. */
  maybeQueue(message: WaitingMessage): boolean {
    const { stream } = message;
    if (!this.#planner.mayNeedReads(message)) return false;
    message.isLookingUp = true;
    if (message === stream.messages[0]) stream.queued.unshift(message);
    else stream.queued.push(message);
    this.release(message);
    return true;
  }

  /** Called when the reads of a message have been used or discarded, which lets its stream read further ahead. */
  release(message: WaitingMessage): void {
    const { stream } = message;
    stream.reads -= message.reads;
    message.reads = 0;
    while (stream.queued[0] !== undefined && isFinished(stream.queued[0])) stream.queued.shift();
    if (stream.queued.length > 0) this.#turns.add(stream);
    else this.#turns.delete(stream);
  }

  /** Starts as many queued rounds as the limits allow. */
  start(): void {
    for (const stream of this.#turns) {
      if (this.#keysInFlight >= LOOKUP_KEYS_IN_FLIGHT_MAX) return;
      // Rounds are shorter among many streams, so that each gets results before its client resends.
      const keysMax = Math.min(LOOKUP_ROUND_KEYS_MAX, Math.ceil(LOOKUP_KEYS_IN_FLIGHT_MAX / this.#turns.size));
      this.#turns.delete(stream);
      this.#takeTurn(stream, keysMax);
    }
  }

  /** Called on loss of leadership, because a follower may replace its key index. */
  forget(): void {
    this.#keyReads.clear();
  }

  /** Small messages share a turn, so that their stream gets as many reads as one with large messages. */
  #takeTurn(stream: Stream, keysMax: number): void {
    const end = this.#keysInFlight + keysMax;
    for (let message = stream.queued[0]; message !== undefined; message = stream.queued[0]) {
      if (message !== stream.messages[0] && stream.reads >= LOOKUP_STREAM_READS_MAX) return;
      if (this.#keysInFlight >= end) break;
      stream.queued.shift();
      if (!isFinished(message)) this.#run(message, this.#planner.plan(message, keysMax)).catch(this.#context.fatal);
    }
    if (stream.queued.length > 0) this.#turns.add(stream);
  }

  /** A round without reads ends synchronously. */
  async #run(message: WaitingMessage, round: Round): Promise<void> {
    const { stream } = message;
    message.reads = round.keys.length + round.offsets.size;
    if (message.reads > 0) {
      stream.reads += message.reads;
      message.rounds = { position: message.next, count: roundsAtPosition(message) + 1 };
      await this.#read(message, round).catch((error: unknown) => {
        // Without a result, the key is looked up again once the index is repaired.
        if (!(error instanceof KeysUnavailableError)) throw error;
      });
      stream.servedAt = this.#context.timers.monotonic();
    }
    message.isLookingUp = false;
    this.#parts.onProgress();
  }

  async #read(message: WaitingMessage, { keys, offsets, end }: Round): Promise<void> {
    // One transaction can need thousands of keys, and must not keep the other streams from their turns.
    const counted = Math.min(keys.length, LOOKUP_ROUND_KEYS_MAX);
    this.#keysInFlight += counted;
    try {
      await this.#keyReads.read(keys);
    } finally {
      this.#keysInFlight -= counted;
    }
    if (expectedOffset(message, end) !== undefined && !isFinished(message)) {
      if (this.#turns.size > 0) this.#parts.onProgress();
      await findRepeatedKeys(message, end, this.#parts);
    }
    const into = message.accountLookup;
    if (into === undefined || offsets.size === 0 || isFinished(message)) return;
    if (this.#turns.size > 0) this.#parts.onProgress();
    await runAccountLookups(this.#context, this.#parts.history, { offsets, into, isAbandoned: () => isFinished(message) });
  }
}
