// One instance of a delivery: a consumer whose handler sends the transactions. It checks the grant and the checkpoints
// before anything is written or sent. Webhooks and publishers supply the handler.
import { type ConsumeOptions, type Ledgerline, LedgerlineError, type TailFilter } from '@ledgerline/client';
import {
  CONSUMER_KIND,
  type ConsumerKind,
  type ConsumerSettings,
  callerRefusalOf,
  checkCanMatch,
  checkKeepsIds,
  checkOffsetInLineage,
  consumerSettingsOf,
  isOffsetOnly,
  isUnmatchable,
  LiteralNames,
  offsetOf,
  presentRights,
  readsAnyWithPrefix,
  unmatchable,
  wouldChangeIds,
} from '@ledgerline/client/internal';
import type { Logger } from 'pino';
import { CommandError, usageError } from '../../shared/exit.ts';
import type { Feed } from '../run-feed.ts';
import type { Activity } from './delivery-activity.ts';
import type { DeliveryDatabase } from './delivery-database.ts';
import { labelOf, type StoredCheckpoint } from './delivery-records.ts';
import { type DeliveryStart, firstCheckpoint } from './delivery-start.ts';
import type { DeliveryIdentity, DeliveryRecords, InheritedCheckpoint, Selection } from './fenced-records.ts';
import { rewindPrelude, type SendNotice } from './rewind-notices.ts';

/** Turns off the warning about a slow handler, which may be waiting for `Retry-After`. It is the longest timer. */
const SLOW_MS = 2 ** 31 - 1;
export const FILTER_HINT = 'correct the filters: only --account-prefix matches a prefix, and none takes `*`';
const EVENT_TYPE = /^transaction\.(?:committed|declined)$/;

export type DeliveryOptions = Omit<ConsumeOptions, 'store' | 'handle' | 'from'> & { readonly from: DeliveryStart };

export interface DeliveryClient {
  readonly ledger: Ledgerline;
  readonly signal: AbortSignal;
  readonly isScoped: boolean;
  /** Rejects with OTHER_HISTORY unless the log has the transaction of the cursor. */
  readonly checkCursor: (cursor: string) => Promise<void>;
  /** Rejects with FORBIDDEN if the caller is scoped and may not read this tail. `end` is the committed offset. */
  readonly checkGrant: (tail: { readonly partition: number; readonly filter: TailFilter; readonly end: number }) => Promise<void>;
}

export interface Delivery extends DeliveryIdentity {
  readonly client: DeliveryClient;
  readonly records: DeliveryRecords;
  readonly database: DeliveryDatabase;
}

/** What a kind of delivery adds to the consumer. */
interface Sender extends Required<Pick<ConsumerKind, 'handler' | 'pendingMax'>> {
  readonly selection: Selection;
  readonly activity: Activity;
  readonly sendNotice: SendNotice;
}

export interface RunningDelivery extends Feed {
  /** Stores the checkpoints, and then rejects `ended` with the first of these errors. */
  readonly stop: (error: unknown) => void;
}

/** The plan has sorted each list and removed its duplicates. The partitions come last. */
function filtersOf({ types, accounts, accountPrefixes, tags = {}, callers, declined, partitions }: ConsumerSettings): string[] {
  const flags = (flag: string, values: readonly (string | number)[] = []): string[] => values.flatMap((value) => [flag, String(value)]);
  const pairs = Object.entries(tags).map((pair) => pair.join('='));
  return [
    ...[flags('--type', types), flags('--account', accounts), flags('--account-prefix', accountPrefixes), flags('--tag', pairs)].flat(),
    ...[flags('--caller', callers), declined ? ['--declined'] : [], flags('--partition', partitions)].flat(),
  ];
}

/** Checks every partition, and only then stores the definition and the missing checkpoints. */
export async function prepare(delivery: Delivery, options: DeliveryOptions, log: Logger): Promise<Selection> {
  const { kind, records, cluster, database, client } = delivery;
  const plan = consumerSettingsOf({ ...options, from: 'beginning', store: database.store }, client.ledger.partitions);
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
        inherited.push(await inherit(delivery, { ...checkpoint, partition }, plan));
      const end = await client.ledger.committedOffset({ partition, signal: client.signal });
      // A filter that cannot match must be refused before it is stored, or its correction would be refused too.
      await checkCanMatch(client.ledger, { partition, ...filter, signal: client.signal });
      if (first.size === 0) await checkTypes(client, partition, types);
      await client.checkGrant({ partition, filter, end });
      unreadable = await unreadablePrefixes(client, partition, unreadable);
      const start = checkpoint === undefined ? options.from : 'beginning';
      first.set(partition, await firstCheckpoint(start, client, { partition, database: database.label }));
    } catch (error) {
      throw isUnmatchable(error) ? await filterError(delivery, error, { stored, from: options.from }) : explain(delivery, error, partition);
    }
  }
  // This is not refused, because a prefix may select the counterparties of readable accounts.
  for (const prefix of unreadable)
    log.warn(
      { event: `${kind.noun}-prefix-outside-grant`, prefix },
      `the grant has no \`read\` on accounts with --account-prefix ${prefix}, so their transactions are sent only if the grant shows them through another account or a key: check the prefix and the grant`,
    );
  const selection = { filters: filtersOf(plan), partitions: plan.partitions };
  for (const partition of await records.start(selection, first, inherited)) {
    const fields = {
      event: `${kind.noun}-without-checkpoint`,
      database: database.label,
      partition,
      offset: (first.get(partition) ?? 0) + 1,
    };
    log.warn(fields, 'the database has no checkpoint, so --from applies');
  }
  for (const { partition, position, fork } of inherited) {
    const fields = { event: `${kind.noun}-rewound`, partition, offset: fork, previousOffset: offsetOf(position) };
    if (fork !== undefined) log.warn(fields, 'a restore has lost the checkpoint, so delivery continues after the restored offset');
  }
  return selection;
}

/** Rejects with INVALID if a type is that of an event, unless a transaction has it too. */
export async function checkTypes(
  { ledger, signal }: Pick<DeliveryClient, 'ledger' | 'signal'>,
  partition: number,
  types: readonly string[] = [],
): Promise<void> {
  const advice = 'Omit it: commits are always sent, and --declined adds declines';
  const doubtful = types
    .filter((type) => EVENT_TYPE.test(type))
    .map((type) => ({
      problem: `--type ${type} names a type of event, but --type selects by the type of the transaction, \`data.type\`. ${advice}`,
      condition: { types: [type] },
    }));
  const problem = await new LiteralNames(ledger).findProblem(doubtful, { partition, signal });
  if (problem !== undefined) throw unmatchable(problem);
}

/** A delivery that has run with such a filter has skipped events, and accepts another filter only after a `move`. */
async function filterError(
  { moveCommand, client, database }: Delivery,
  { message }: Error,
  { stored, from }: { readonly stored: ReadonlyMap<number, StoredCheckpoint>; readonly from: DeliveryStart },
): Promise<CommandError> {
  const [[partition, checkpoint] = []] = stored;
  if (partition === undefined || checkpoint === undefined) return usageError(message, FILTER_HINT);
  const unlock = moveCommand(partition, offsetOf(checkpoint.position) + 1);
  // The receiver may have booked the transactions before the start in another way.
  const moves: string[] = [];
  for (const one of stored.keys()) {
    const first = from === 'now' ? 'OFFSET' : (await firstCheckpoint(from, client, { partition: one, database: database.label })) + 1;
    moves.push(`\`${moveCommand(one, first)}\``);
  }
  const replays = moves.join(' and ') + (from === 'now' ? ', where OFFSET is the first after its first start' : '');
  return usageError(
    message,
    `${FILTER_HINT}. If it has run with these filters, stop all instances, and run \`${unlock}\` to accept new ones. To send the skipped events, and repeat any others, then run ${replays}`,
  );
}

/** Rejects with OTHER_HISTORY if the connected cluster can neither continue the checkpoint nor rewind it. */
async function inherit(
  delivery: Delivery,
  checkpoint: StoredCheckpoint & { readonly partition: number },
  { rewind }: ConsumerSettings,
): Promise<InheritedCheckpoint> {
  const { position, cluster, partition } = checkpoint;
  const { client } = delivery;
  try {
    if (isOffsetOnly(position)) await checkOffsetInLineage(client.ledger, { cluster, partition, offset: offsetOf(position) });
    else await client.checkCursor(position);
    return { ...checkpoint, fork: undefined };
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'OTHER_HISTORY') throw error;
    const fork = error.restoredOffset;
    if (fork !== undefined) await checkMayRewind(delivery, error, { partition, next: fork + 1 });
    if (fork !== undefined && rewind) return { ...checkpoint, fork };
    if (fork !== undefined || !isOffsetOnly(position)) throw error;
    throw new LedgerlineError('OTHER_HISTORY', `its checkpoint, offset ${position}, belongs to the cluster ${cluster}`);
  }
}

/** Rejects with OTHER_HISTORY if a replayed transaction would get another event id. `next` is the offset to move to. */
export async function checkMayRewind(
  delivery: Delivery,
  error: LedgerlineError,
  { partition, next }: { readonly partition: number; readonly next: number },
): Promise<void> {
  const { client, records, moveCommand } = delivery;
  const move = `run \`${moveCommand(partition, next)}\``;
  checkKeepsIds(error, { label: labelOf(delivery), partition, stored: await records.caller(partition), isScoped: client.isScoped, move });
}

/** The prefixes under which the caller may read no account of the partition. */
async function unreadablePrefixes(
  { ledger, signal }: DeliveryClient,
  partition: number,
  prefixes: readonly string[],
): Promise<readonly string[]> {
  if (prefixes.length === 0) return [];
  const grant = (await presentRights(ledger, { partition, signal }))?.grant;
  return grant === undefined ? [] : prefixes.filter((prefix) => !readsAnyWithPrefix(grant, prefix));
}

/** Starts a delivery that `prepare` has accepted. */
export function consume(
  delivery: Delivery,
  options: DeliveryOptions,
  { selection, activity, sendNotice, ...sender }: Sender,
): RunningDelivery {
  const offsetHint = `, with the next offset that \`ledgerline ${delivery.kind.command} status\` shows, or an earlier one to replay events`;
  const kind: ConsumerKind = {
    ...sender,
    kind: delivery.kind.noun,
    explain: (...failure) => explain(delivery, ...failure),
    forwardsBodies: true,
    prelude: rewindPrelude({ delivery, activity, sendNotice }),
    acceptHint: (partition, next) =>
      `run \`${delivery.moveCommand(partition, next ?? 'OFFSET')}\` while no instance runs${next === undefined ? offsetHint : ''}`,
  };
  // `prepare` has applied `--from`. If a checkpoint is deleted later, repeating events is safer than skipping them.
  const fixed = { from: 'beginning', assets: true, attempts: Number.MAX_SAFE_INTEGER, slowMs: SLOW_MS, [CONSUMER_KIND]: kind } as const;
  const store = delivery.records.fencedStore(selection, activity);
  const withoutHandle: Omit<ConsumeOptions, 'handle'> = { ...options, ...fixed, store };
  // The public type cannot express that the kind has the handler.
  const consumer = delivery.client.ledger.consume(withoutHandle as ConsumeOptions);
  let stopped: { readonly error: unknown } | undefined;
  return {
    ended: consumer.ended.then(() => (stopped === undefined ? undefined : Promise.reject(stopped.error))),
    status: (call) => consumer.status(call),
    close: () => consumer.close(),
    stop(error) {
      stopped ??= { error };
      // `ended` reports a failure to close.
      consumer.close().catch(() => {});
    },
  };
}

/** Gives the errors that need an operator their next step. */
export function explain(delivery: Delivery, error: unknown, partition: number): unknown {
  const { kind, records, moveCommand } = delivery;
  if (!LedgerlineError.is(error) || callerRefusalOf(error) !== undefined) return error;
  const { code, message, offset = 'OFFSET', restoredOffset, denial } = error;
  if (wouldChangeIds(error)) return new CommandError(message, { code, hint: error.hint, cause: error });
  if (code === 'OTHER_HISTORY' && restoredOffset === undefined) return records.otherHistory(partition, message);
  if (code === 'INVALID') return usageError(message, FILTER_HINT);
  const stop = (hint: string): CommandError =>
    new CommandError(`${labelOf(delivery)} cannot continue in partition ${partition}: ${message}`, { code, hint, cause: error });
  if (restoredOffset !== undefined)
    return stop(
      `start it with --rewind, which sends the restored log from offset ${restoredOffset + 1}, or run \`${moveCommand(partition, 'OFFSET')}\``,
    );
  if (code === 'COMPACTED')
    return stop(`reconcile what the receiver has missed, run \`${moveCommand(partition, offset)}\`, and start again`);
  if (code === 'FORBIDDEN' && denial === 'scope')
    return stop(
      `add the grant and start again, or change --partition or --account, which after a first run needs \`ledgerline ${kind.command} move\``,
    );
  return error;
}
