// The request that `ledgerline webhook run` sends: its schemas for /openapi.json, and the encoder of its body.
import type { CommittedTransaction } from '@ledgerline/client';
import { z } from 'zod';
import { transactionText } from './response-json.ts';
import { Transaction } from './response-schemas.ts';

export const WebhookHeaders = z.object({
  'webhook-id': z.string().describe('The same for every delivery of an event. Ignore an id that you have already processed.'),
  'webhook-timestamp': z.string().describe('The time of this attempt, in seconds since 1970.'),
  'webhook-signature': z
    .string()
    .describe('For each secret, `v1,` and the HMAC-SHA256 of `ID.TIMESTAMP.BODY` in base64. A space separates two signatures.'),
});

export const WebhookEvent = z
  .object({
    type: z.enum(['transaction.committed', 'transaction.declined']),
    timestamp: z.string().meta({ format: 'date-time', description: 'The time of the commit.' }),
    data: Transaction,
  })
  .meta({ id: 'WebhookEvent', description: 'The body of a webhook. `data` is an item of `/v1/log`, with `assets`.' });

/** Takes a transaction as the handler of a consumer receives it. */
export function webhookEventText(transaction: CommittedTransaction): string {
  const { key, tags = {}, declined, timestamp } = transaction;
  // A handler gets empty `tags` where a grant hides them all, and the log has none.
  const { tags: _, ...untagged } = transaction;
  const data = transactionText(key === undefined && Object.keys(tags).length === 0 ? untagged : transaction);
  const type = declined === undefined ? 'transaction.committed' : 'transaction.declined';
  return `{"type":"${type}","timestamp":"${new Date(timestamp).toISOString()}","data":${data}}`;
}
