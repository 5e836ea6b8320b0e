// Validates the options common to views and consumers. Every check throws INVALID.

import { ANSWER_TYPE } from '../../protocol/transaction.ts';
import type { CommittedTransaction } from '../api/api.ts';
import type { Tags } from '../api/api-account-annotations.ts';
import type { ConsumeOptions, FollowOptions } from '../api/api-derive.ts';
import { invalid } from '../api/errors.ts';
import { checkList, checkRecord, shown } from '../input/arguments.ts';
import { checkAccountFilter, checkCallerFilter, checkPrefixFilter, checkTagFilter } from '../input/filter-input.ts';
import { checkPartition } from '../input/transaction-input.ts';
import { publicTags } from '../read/account-annotations.ts';

const NAME = /^[a-z0-9_]{1,40}$/;
const TAKEOVER_MS = 5_000;
/** With a shorter lease, a garbage collection pause looks like a crash. */
const TAKEOVER_MS_MIN = 100;
const SLOW_MS = 10_000;
/** The longest delay that `setTimeout` accepts. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** The hint when a call on a view or consumer times out in the store. */
export const STORE_HINT = 'check that the database is reachable, that its pool has free connections, and that no lock blocks its tables';

export type Conditions = Pick<FollowOptions<unknown>, 'types' | 'accounts' | 'accountPrefixes' | 'callers' | 'tags'>;

/** The validated options, with defaults applied. */
export interface CheckedFollowOptions {
  readonly name: string;
  /** Sorted, without duplicates. */
  readonly partitions: readonly number[];
  /** Sorted, without duplicates. */
  readonly types: readonly string[] | undefined;
  /** Sorted, without duplicates. */
  readonly accounts: readonly string[] | undefined;
  /** Sorted, without duplicates. */
  readonly accountPrefixes: readonly string[] | undefined;
  /** Sorted, without duplicates. */
  readonly callers: readonly string[] | undefined;
  /** In a canonical order, and not empty. */
  readonly tags: Tags | undefined;
  readonly takeoverMs: number;
  readonly slowMs: number;
  /** A transaction that fails becomes a dead letter instead of stopping the view or consumer. */
  readonly usesDeadLetters: boolean;
}

/** `partitions` is the number of partitions in the cluster. */
export function checkFollowOptions<Db>(
  options: FollowOptions<Db> & Pick<ConsumeOptions, 'onFailure'>,
  partitions: number,
): CheckedFollowOptions {
  const {
    name,
    store,
    types,
    takeoverMs = TAKEOVER_MS,
    slowMs = SLOW_MS,
    onState,
    onFailure = 'stop',
  } = checkRecord(options, 'the options');
  if (typeof name !== 'string' || !NAME.test(name)) throw invalid(`name: expected 1 to 40 characters of [a-z0-9_], found ${shown(name)}`);
  if (typeof store?.write !== 'function') throw invalid(`store: expected a store, such as \`memoryStore()\`, found ${shown(store)}`);
  if (typeof takeoverMs !== 'number' || !(takeoverMs >= TAKEOVER_MS_MIN))
    throw invalid(`takeoverMs: expected a number of at least ${TAKEOVER_MS_MIN}, found ${shown(takeoverMs)}`);
  checkDuration(slowMs, 'slowMs');
  if (onState !== undefined && typeof onState !== 'function') throw invalid('onState: expected a function');
  const usesDeadLetters = onFailure === 'dead-letter';
  if (onFailure !== 'stop' && !usesDeadLetters) throw invalid(`onFailure: expected 'stop' or 'dead-letter', found ${shown(onFailure)}`);
  const tags = checkTagFilter(options);
  return {
    name,
    partitions: checkPartitions(options.partitions, partitions),
    types: checkTypes(types),
    accounts: sortedSet(options.accounts, checkAccountFilter),
    accountPrefixes: sortedSet(options.accountPrefixes, checkPrefixFilter),
    callers: sortedSet(options.callers, checkCallerFilter),
    tags: tags === '' ? undefined : publicTags(tags),
    takeoverMs,
    slowMs,
    usesDeadLetters,
  };
}

function sortedSet(list: readonly string[] | undefined, check: (list: readonly string[]) => readonly string[]): string[] | undefined {
  return list === undefined ? undefined : [...new Set(check(list))].sort();
}

/** The fields of a plan that select transactions, as options of a tail. */
export function conditionsOf({ types, accounts, accountPrefixes, callers, tags }: Conditions): Conditions {
  return { types, accounts, accountPrefixes, callers, tags };
}

export function checkDuration(ms: number, what: string): void {
  if (typeof ms !== 'number' || !(ms >= 1 && ms <= TIMER_MS_MAX))
    throw invalid(`${what}: expected milliseconds from 1 to ${TIMER_MS_MAX}, found ${shown(ms)}`);
}

/**
 * Whether to deliver a transaction that passed the `types` filter. Of the tombstones, only declines are delivered, and
 * only on request. The stored result of a refused request is delivered only if `types` lists its type.
 */
export function shouldDeliver(
  plan: { readonly types: object | undefined; readonly declined?: boolean },
  { isVoid, declined, type }: CommittedTransaction,
): boolean {
  if (isVoid) return plan.declined === true && declined !== undefined;
  return plan.types !== undefined || type !== ANSWER_TYPE;
}

function checkPartitions(given: readonly number[] | undefined, partitions: number): readonly number[] {
  if (given === undefined) return Array.from({ length: partitions }, (_, at) => at + 1);
  const list = [...new Set(checkList(given, 'partitions').map((one) => checkPartition(one, partitions)))];
  if (list.length === 0) throw invalid('partitions: the list is empty');
  return list.sort((one, other) => one - other);
}

function checkTypes(types: readonly string[] | undefined): readonly string[] | undefined {
  if (types === undefined) return undefined;
  const wrong = checkList(types, 'types').find((type) => typeof type !== 'string' || type === '');
  if (wrong !== undefined || types.length === 0) throw invalid(`types: expected a list of strings, found ${shown(types)}`);
  return [...new Set(types)].sort();
}
