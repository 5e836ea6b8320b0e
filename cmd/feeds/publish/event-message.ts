// Encodes a transaction as the message for a broker (docs/brokers.md, "Messages").
import type { CommittedTransaction } from '@ledgerline/client';
import { idempotencyKeyOf } from '@ledgerline/client/internal';
import { WebhookEventEncoder } from '../../../rpc/http/webhook-event.ts';
import type { Message } from './broker.ts';

export interface EventMessage extends Message, Pick<CommittedTransaction, 'partition' | 'place' | 'timestamp'> {}

export function messageEncoder(keyTag: string | undefined): (transaction: CommittedTransaction) => EventMessage {
  const encoder = new WebhookEventEncoder();
  return (transaction) => {
    const { partition, offset, place, timestamp, tags = {} } = transaction;
    const tag = keyTag !== undefined && Object.hasOwn(tags, keyTag) ? tags[keyTag] : undefined;
    const body = Buffer.from(encoder.encode(transaction));
    return { partition, offset, place, timestamp, id: idempotencyKeyOf(transaction), key: tag ?? String(partition), body };
  };
}

/** The message that replaces an oversized event. It has only what every reader of the event may see. */
export function referenceTo(message: EventMessage): EventMessage {
  const { partition, offset, place, timestamp } = message;
  const event = { type: 'transaction.oversize', timestamp: new Date(timestamp).toISOString(), data: { partition, offset, place } };
  return { ...message, body: Buffer.from(JSON.stringify(event)) };
}
