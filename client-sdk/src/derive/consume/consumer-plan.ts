// The options of a consumer, validated and copied.
import { VOID_TYPE } from '../../../protocol/transaction.ts';
import type { ConsumeOptions } from '../../api/api-derive.ts';
import { invalid } from '../../api/errors.ts';
import { shown } from '../../input/arguments.ts';
import { checkSwitch } from '../../input/filter-input.ts';
import { checkOffset } from '../../input/transaction-input.ts';
import { type CheckedFollowOptions, checkDuration, checkFollowOptions } from '../follow-options.ts';
import type { BatchContext, BatchHandler } from './batch-queue.ts';

const ATTEMPTS = 10;
/** The read-ahead limit: the maximum number of unhandled transactions per partition. It also limits `concurrency`. */
export const PENDING_MAX = 10_000;

/** An internal option, for a command that is built on a consumer. Its value is a `ConsumerKind`. */
export const CONSUMER_KIND = Symbol.for('ledgerline.consumerKind');

/**
 * Runs under the lease whenever a checkpoint is loaded, and is retried until it resolves. Only then is the partition
 * read, from the offset `next`. `handled` is the position of the last handled transaction, which the log has.
 */
export type Prelude = (
  start: { readonly partition: number; readonly next: number; readonly handled: string },
  context: BatchContext,
) => Promise<void>;

export type Handler = ConsumeOptions['handle'] | BatchHandler;

export interface ConsumerKind {
  /** Replaces `consumer` in messages, and in the keys of the records and the lease. */
  readonly kind: string;
  /** Replaces `PENDING_MAX`. */
  readonly pendingMax: number;
  /** Replaces `handle`. A `BatchHandler` also replaces `attempts`, `concurrency` and `orderBy`. */
  readonly handler?: Handler;
  readonly prelude?: Prelude | undefined;
  /** Replaces the hints for an error that has stopped a partition, and returns the error to throw. */
  readonly explain?: (error: unknown, partition: number) => unknown;
  /** Instances may have different filters. Otherwise the kind must refuse all but one. */
  readonly mixesFilters?: boolean;
  /** See `CallerCheckOptions`. */
  readonly forwardsBodies?: boolean;
  readonly acceptHint?: (partition: number, next: number | undefined) => string;
}

const PLAIN_CONSUMER: ConsumerKind = { kind: 'consumer', pendingMax: PENDING_MAX, mixesFilters: true };

export interface ConsumerSettings
  extends CheckedFollowOptions,
    ConsumerKind,
    Pick<ConsumeOptions, 'store' | 'from' | 'orderBy' | 'timeoutMs' | 'onState'> {
  /** The name for error messages, such as `the consumer webhooks`. */
  readonly label: string;
  readonly attempts: number;
  readonly concurrency: number;
  readonly declined: boolean;
  readonly assets: boolean;
  readonly rewind: boolean;
}

export interface ConsumerPlan extends ConsumerSettings {
  readonly handler: Handler;
}

/** Throws INVALID. */
export function consumerPlanOf(options: ConsumeOptions, partitionsOfCluster: number): ConsumerPlan {
  const settings = consumerSettingsOf(options, partitionsOfCluster);
  if (settings.handler === undefined && typeof options.handle !== 'function')
    throw invalid('handle: expected a function that is called with each transaction');
  return { ...settings, handler: settings.handler ?? options.handle };
}

/** Checks every option except `handle`. Throws INVALID. */
export function consumerSettingsOf(options: Omit<ConsumeOptions, 'handle'>, partitionsOfCluster: number): ConsumerSettings {
  const followed = checkFollowOptions(options, partitionsOfCluster);
  const { store, from, orderBy, timeoutMs, onState, attempts = ATTEMPTS, concurrency = 1 } = options;
  if (!['beginning', 'now', undefined].includes(from)) throw invalid(`from: expected 'beginning' or 'now', found ${shown(from)}`);
  checkOffset(attempts, { min: 1, what: 'attempts' });
  if (!Number.isInteger(concurrency) || concurrency < 1 || concurrency > PENDING_MAX)
    throw invalid(`concurrency: expected an integer from 1 to ${PENDING_MAX}, found ${shown(concurrency)}`);
  if (orderBy !== undefined && typeof orderBy !== 'function')
    throw invalid(`orderBy: expected a function that returns the key of a transaction, found ${shown(orderBy)}`);
  if (timeoutMs !== undefined) checkDuration(timeoutMs, 'timeoutMs');
  const declined = checkSwitch(options.declined, 'declined');
  if (declined && followed.types?.includes(VOID_TYPE) === false)
    throw invalid(`declined: a decline has the type ${VOID_TYPE}, so add that to \`types\``);
  const assets = checkSwitch(options.assets, 'assets');
  const rewind = checkSwitch(options.rewind, 'rewind');
  const internal: ConsumerKind = Reflect.get(options, CONSUMER_KIND) ?? PLAIN_CONSUMER;
  const label = `the ${internal.kind} ${followed.name}`;
  return {
    ...followed,
    ...internal,
    label,
    store,
    from,
    orderBy,
    timeoutMs,
    onState,
    attempts,
    concurrency,
    declined,
    assets,
    rewind,
  };
}
