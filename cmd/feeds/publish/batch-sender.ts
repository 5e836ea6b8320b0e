// Turns the leading transactions of a partition into one batch of messages, and sends it. It chooses the size of the
// batch, and finds an event that the broker refuses as too large.
import type { CommittedTransaction } from '@ledgerline/client';
import { type Batch, idempotencyKeyOf } from '@ledgerline/client/internal';
import { webhookEventText } from '../../../rpc/http/webhook-event.ts';
import { type Message, type MessageBatch, TooLarge } from './broker.ts';

export const BATCH_MESSAGES_MAX = 1_000;
/** Half of Kafka's default limit for a batch, which also counts keys and headers. A larger event is sent alone. */
const BATCH_BYTES_MAX = 512 * 1024;

export type Send = (messages: MessageBatch['messages']) => Promise<number>;

/** The broker has refused a single event as too large. */
export class Oversize extends Error {
  readonly refusal: TooLarge;
  readonly bytes: number;

  constructor(refusal: TooLarge, bytes: number) {
    super(refusal.message);
    this.refusal = refusal;
    this.bytes = bytes;
  }
}

export class BatchSender {
  readonly #keyTag: string | undefined;
  /** It is 1 after a failure, and then doubles, so that a retry repeats little in RabbitMQ's other queues. */
  #messagesMax = BATCH_MESSAGES_MAX;
  /** A refused batch halves it. It thus stays above half of the broker's limit, which a client cannot always read. */
  #bytesMax = BATCH_BYTES_MAX;

  constructor(keyTag: string | undefined) {
    this.#keyTag = keyTag;
  }

  /** Resolves with the number of leading transactions that are stored. Rejects with `Oversize`, or as `send`. */
  async send(batch: Batch, send: Send): Promise<number> {
    const grown = Math.min(2 * this.#messagesMax, BATCH_MESSAGES_MAX);
    const transactions = batch.slice(0, this.#messagesMax);
    this.#messagesMax = 1;
    for (;;) {
      const { messages, bytes } = this.#encode(transactions);
      try {
        const count = await send(messages);
        if (count === messages.length) this.#messagesMax = grown;
        return count;
      } catch (error) {
        if (!(error instanceof TooLarge)) throw error;
        if (messages.length === 1) throw new Oversize(error, bytes);
        this.#bytesMax = Math.floor(bytes / 2);
      }
    }
  }

  /** The message that replaces an oversized event. It has only what every reader of the event may see. */
  reference(transaction: CommittedTransaction): Message {
    const { partition, offset, place, timestamp } = transaction;
    const event = { type: 'transaction.oversize', timestamp: new Date(timestamp).toISOString(), data: { partition, offset, place } };
    return this.#message(transaction, JSON.stringify(event));
  }

  #encode(transactions: readonly CommittedTransaction[]): { readonly messages: readonly Message[]; readonly bytes: number } {
    const messages: Message[] = [];
    let bytes = 0;
    for (const transaction of transactions) {
      const message = this.#message(transaction, webhookEventText(transaction));
      if (messages.length > 0 && bytes + message.body.length > this.#bytesMax) break;
      messages.push(message);
      bytes += message.body.length;
    }
    return { messages, bytes };
  }

  #message(transaction: CommittedTransaction, text: string): Message {
    const { partition, offset, tags = {} } = transaction;
    const tag = this.#keyTag !== undefined && Object.hasOwn(tags, this.#keyTag) ? tags[this.#keyTag] : undefined;
    return { offset, id: idempotencyKeyOf(transaction), key: tag ?? String(partition), body: Buffer.from(text) };
  }
}
