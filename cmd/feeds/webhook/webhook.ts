// One instance of a webhook: a consumer whose handler posts each transaction. It checks the grant and the checkpoints
// before anything is written or sent.
import {
  type CommittedTransaction,
  type ConsumeOptions,
  type HandlerContext,
  type Ledgerline,
  LedgerlineError,
  type TailFilter,
} from '@ledgerline/client';
import {
  CONSUMER_KIND,
  type ConsumerKind,
  type ConsumerPlan,
  callerRefusalOf,
  checkOffsetInLineage,
  consumerPlanOf,
  isOffsetOnly,
  offsetOf,
  presentRights,
  readsAnyWithPrefix,
} from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { webhookEventText } from '../../../rpc/http/webhook-event.ts';
import { CommandError, usageError } from '../../shared/exit.ts';
import type { Feed } from '../run-feed.ts';
import { Destination, Gone, Rejection } from './destination.ts';
import { Activity } from './webhook-activity.ts';
import type { WebhookDatabase } from './webhook-database.ts';
import {
  type InheritedCheckpoint,
  KIND,
  type Selection,
  type StoredCheckpoint,
  type WebhookIdentity,
  type WebhookRecords,
} from './webhook-records.ts';

/** Turns off the warning about a slow handler, which may be waiting for `Retry-After`. It is the longest timer. */
const SLOW_MS = 2 ** 31 - 1;
const OFFSET_HINT = ', with the next offset that `ledgerline webhook status` shows, or an earlier one to replay events';

export type DeliveryOptions = Omit<ConsumeOptions, 'store' | 'handle'> & { readonly concurrency: number };

export interface WebhookClient {
  readonly ledger: Ledgerline;
  readonly signal: AbortSignal;
  /** Rejects with OTHER_HISTORY unless the log has the transaction of the cursor. */
  readonly checkCursor: (cursor: string) => Promise<void>;
  /** Rejects with FORBIDDEN if the caller is scoped and may not read this tail. `end` is the committed offset. */
  readonly checkGrant: (tail: { readonly partition: number; readonly filter: TailFilter; readonly end: number }) => Promise<void>;
}

export interface Webhook extends WebhookIdentity {
  readonly client: WebhookClient;
  readonly records: WebhookRecords;
  readonly database: WebhookDatabase;
}

interface WebhookSettings {
  /** The receiver. */
  readonly url: URL;
  /** Each key signs every request. */
  readonly keys: readonly Buffer[];
  readonly options: DeliveryOptions;
}

export async function startWebhook(webhook: Webhook, { url, keys, options }: WebhookSettings, log: Logger): Promise<Feed> {
  const selection = await prepare(webhook, options, log);
  const fields = { receiver: url.origin, signatures: keys.length, filters: selection.filters };
  log.info({ event: 'webhook-started', ...fields }, 'starting the webhook');
  return consume(webhook, options, { selection, destination: new Destination(url, keys) });
}

/** The plan has sorted each list and removed its duplicates. The partitions come last. */
function filtersOf({ types, accounts, accountPrefixes, tags = {}, callers, declined, partitions }: ConsumerPlan): string[] {
  const flags = (flag: string, values: readonly (string | number)[] = []): string[] => values.flatMap((value) => [flag, String(value)]);
  const pairs = Object.entries(tags).map((pair) => pair.join('='));
  return [
    ...[flags('--type', types), flags('--account', accounts), flags('--account-prefix', accountPrefixes), flags('--tag', pairs)].flat(),
    ...[flags('--caller', callers), declined ? ['--declined'] : [], flags('--partition', partitions)].flat(),
  ];
}

/** Checks every partition, and only then stores the definition and the missing checkpoints. */
async function prepare(webhook: Webhook, options: DeliveryOptions, log: Logger): Promise<Selection> {
  const { records, cluster, database, client } = webhook;
  const plan = consumerPlanOf({ ...options, store: database.store, handle: () => {} }, client.ledger.partitions);
  const { types, accounts, accountPrefixes, tags, callers } = plan;
  const filter = { types, accounts, accountPrefixes, tags, callers };
  const stored = await records.checkpoints();
  const first = new Map<number, number>();
  const inherited: InheritedCheckpoint[] = [];
  let unreadable = accountPrefixes ?? [];
  for (const partition of plan.partitions) {
    try {
      const checkpoint = stored.get(partition);
      if (checkpoint !== undefined && checkpoint.cluster !== cluster)
        inherited.push(await inherit(client, { ...checkpoint, partition }, plan));
      const end = await client.ledger.committedOffset({ partition, signal: client.signal });
      // A filter that cannot match must be refused before it is stored, or its correction would be refused too.
      client.ledger.tail({ partition, ...filter }).close();
      await client.checkGrant({ partition, filter, end });
      unreadable = await unreadablePrefixes(client, partition, unreadable);
      first.set(partition, plan.from === 'now' ? end : 0);
    } catch (error) {
      throw explain(webhook, error, partition);
    }
  }
  // This is not refused at any level, because a prefix may select the counterparties of readable accounts.
  for (const prefix of unreadable)
    log.warn(
      { event: 'webhook-prefix-outside-grant', prefix },
      `the grant has no \`read\` on accounts with --account-prefix ${prefix}, so their transactions are sent only if the grant shows them through another account or a key: check the prefix and the grant`,
    );
  const selection = { filters: filtersOf(plan), partitions: plan.partitions };
  for (const partition of await records.start(selection, first, inherited)) {
    const fields = { event: 'webhook-without-checkpoint', database: database.label, partition, offset: (first.get(partition) ?? 0) + 1 };
    const skipped = plan.from === 'now' ? ', and earlier transactions are not sent' : '';
    log.warn(fields, `the database has no checkpoint, so --from ${plan.from} applies${skipped}`);
  }
  for (const { partition, position, fork } of inherited) {
    const fields = { event: 'webhook-rewound', partition, offset: fork, previousOffset: offsetOf(position) };
    if (fork !== undefined) log.warn(fields, 'a restore has lost the checkpoint, so delivery continues after the restored offset');
  }
  return selection;
}

/** Rejects with OTHER_HISTORY if the connected cluster can neither continue the checkpoint nor rewind it. */
async function inherit(
  client: WebhookClient,
  checkpoint: StoredCheckpoint & { readonly partition: number },
  { rewind }: ConsumerPlan,
): Promise<InheritedCheckpoint> {
  const { position, cluster, partition } = checkpoint;
  try {
    if (isOffsetOnly(position)) await checkOffsetInLineage(client.ledger, { cluster, partition, offset: offsetOf(position) });
    else await client.checkCursor(position);
    return { ...checkpoint, fork: undefined };
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'OTHER_HISTORY') throw error;
    const fork = error.restoredOffset;
    if (fork !== undefined && rewind) return { ...checkpoint, fork };
    if (fork !== undefined || !isOffsetOnly(position)) throw error;
    throw new LedgerlineError('OTHER_HISTORY', `its checkpoint, offset ${position}, belongs to the cluster ${cluster}`);
  }
}

/** The prefixes under which the caller may read no account of the partition. */
async function unreadablePrefixes(
  { ledger, signal }: WebhookClient,
  partition: number,
  prefixes: readonly string[],
): Promise<readonly string[]> {
  if (prefixes.length === 0) return [];
  const grant = (await presentRights(ledger, { partition, signal }))?.grant;
  return grant === undefined ? [] : prefixes.filter((prefix) => !readsAnyWithPrefix(grant, prefix));
}

function consume(
  webhook: Webhook,
  options: DeliveryOptions,
  { selection, destination }: { readonly selection: Selection; readonly destination: Destination },
): Feed {
  const activity = new Activity();
  let gone: CommandError | undefined;
  const handle = async (
    transaction: CommittedTransaction,
    { idempotencyKey: webhookId, attempt, signal }: HandlerContext,
  ): Promise<void> => {
    const { partition, offset } = transaction;
    const failures = activity.failuresOf(partition, signal);
    try {
      await destination.deliver({ id: webhookId, body: webhookEventText(transaction) }, signal);
      failures.delete(offset);
    } catch (cause) {
      const [reason, response] = [messageOf(cause), cause instanceof Rejection ? cause.response : undefined];
      if (!signal.aborted) failures.set(offset, { partition, offset, webhookId, attempts: attempt + 1, reason, response });
      const message = `offset ${offset} of partition ${partition} was not delivered: ${reason}`;
      if (cause instanceof Gone) {
        gone ??= new CommandError(`${message} (webhook-id ${webhookId}, response ${JSON.stringify(response)})`, {
          code: 'GONE',
          hint: 'correct --to or the receiver; the next run sends this event again',
        });
        // `ended` reports a failure to close.
        consumer.close().catch(() => {});
      }
      throw Object.assign(new Error(message, { cause }), { logFields: { webhookId, response } });
    }
  };
  // With the usual read-ahead, thousands of events would each be retried against a receiver that is down.
  const kind: ConsumerKind = {
    kind: KIND,
    pendingMax: options.concurrency,
    explain: (...failure) => explain(webhook, ...failure),
    forwardsBodies: true,
    acceptHint: (partition, next) =>
      `run \`${webhook.moveCommand(partition, next ?? 'OFFSET')}\` while no instance runs${next === undefined ? OFFSET_HINT : ''}`,
  };
  // `prepare` has applied `--from`. If a checkpoint is deleted later, repeating events is safer than skipping them.
  const fixed = { from: 'beginning', assets: true, attempts: Number.MAX_SAFE_INTEGER, slowMs: SLOW_MS, [CONSUMER_KIND]: kind } as const;
  const consumer = webhook.client.ledger.consume({ ...options, ...fixed, store: webhook.records.fencedStore(selection, activity), handle });
  const ended = consumer.ended.then(() => (gone === undefined ? undefined : Promise.reject(gone)));
  return { ended, status: (call) => consumer.status(call), close: () => consumer.close() };
}

/** Gives the errors that need an operator their next step. */
function explain({ name, records, moveCommand }: Webhook, error: unknown, partition: number): unknown {
  if (!LedgerlineError.is(error) || callerRefusalOf(error) !== undefined) return error;
  const { code, message, offset = 'OFFSET', restoredOffset, denial } = error;
  if (code === 'OTHER_HISTORY' && restoredOffset === undefined) return records.otherHistory(partition, message);
  if (code === 'INVALID') return usageError(message, 'correct the filters: only --account-prefix matches a prefix, and none takes `*`');
  const stop = (hint: string): CommandError =>
    new CommandError(`the webhook ${name} cannot continue in partition ${partition}: ${message}`, { code, hint, cause: error });
  if (restoredOffset !== undefined)
    return stop(
      `start it with --rewind, which sends the restored log from offset ${restoredOffset + 1}, or run \`${moveCommand(partition, 'OFFSET')}\``,
    );
  if (code === 'COMPACTED')
    return stop(`reconcile what the receiver has missed, run \`${moveCommand(partition, offset)}\`, and start again`);
  if (code === 'FORBIDDEN' && denial === 'scope')
    return stop(
      'add the grant and start again, or change --partition or --account, which after a first run needs `ledgerline webhook move`',
    );
  return error;
}
