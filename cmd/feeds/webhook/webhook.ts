// One instance of a webhook: a delivery whose handler posts each transaction.
import type { CommittedTransaction, HandlerContext } from '@ledgerline/client';
import type { Logger } from 'pino';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { WebhookEventEncoder } from '../../../rpc/http/webhook-event.ts';
import { CommandError } from '../../shared/exit.ts';
import { consume, type Delivery, type DeliveryOptions, prepare } from '../delivery/delivery.ts';
import { Activity } from '../delivery/delivery-activity.ts';
import type { Feed } from '../run-feed.ts';
import { Destination, Gone, Rejection } from './destination.ts';

interface WebhookSettings {
  /** The receiver. */
  readonly url: URL;
  /** Each key signs every request. */
  readonly keys: readonly Buffer[];
  readonly options: DeliveryOptions & { readonly concurrency: number };
}

export async function startWebhook(webhook: Delivery, { url, keys, options }: WebhookSettings, log: Logger): Promise<Feed> {
  const selection = await prepare(webhook, options, log);
  const fields = { receiver: url.origin, signatures: keys.length, filters: selection.filters };
  log.info({ event: 'webhook-started', ...fields }, 'starting the webhook');
  const destination = new Destination(url, keys);
  const encoder = new WebhookEventEncoder();
  const activity = new Activity();
  const handle = async (
    transaction: CommittedTransaction,
    { idempotencyKey: webhookId, attempt, signal }: HandlerContext,
  ): Promise<void> => {
    const { partition, offset } = transaction;
    const failures = activity.failuresOf(partition, signal);
    try {
      await destination.deliver({ id: webhookId, body: encoder.encode(transaction) }, signal);
      failures.delete(offset);
    } catch (cause) {
      const [reason, response] = [messageOf(cause), cause instanceof Rejection ? cause.response : undefined];
      if (!signal.aborted) failures.set(offset, { partition, offset, webhookId, attempts: attempt + 1, reason, response });
      const message = `offset ${offset} of partition ${partition} was not delivered: ${reason}`;
      if (cause instanceof Gone)
        running.stop(
          new CommandError(`${message} (webhook-id ${webhookId}, response ${JSON.stringify(response)})`, {
            code: 'GONE',
            hint: 'correct --to or the receiver; the next run sends this event again',
          }),
        );
      throw Object.assign(new Error(message, { cause }), { logFields: { webhookId, response } });
    }
  };
  // With the usual read-ahead, thousands of events would each be retried against a receiver that is down.
  const running = consume(webhook, options, { selection, activity, handle, pendingMax: options.concurrency });
  return running;
}
