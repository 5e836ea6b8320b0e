// The accounts of a caller that has chosen no partition, in a cluster with several. Payments and reads by id use
// partition 1. A call that could be mistaken for one on the whole ledger covers all partitions, or asks for one.
import { VOID_TYPE } from '../../protocol/transaction.ts';
import type { CallOptions } from '../api/api.ts';
import type { AccountKey } from '../api/api-account-inputs.gen.ts';
import type { AccountTransaction } from '../api/api-account-reads.ts';
import type { Accounts } from '../api/api-accounts.ts';
import { asUnknown, isOutOfScope, LedgerlineError } from '../api/errors.ts';
import { ON_SEARCH_END } from '../input/cursor.ts';
import { isKeyHandle } from '../input/keys.ts';
import { refusedWrite } from '../input/refused-write.ts';

export const CHOOSE_PARTITION = 'choose a partition with `ledger.accounts({ partition })`';
const PARTLY_REVOKED = 'the caller may still have its grant in some partitions';
/** With these, the key can never revoke the grant in that partition. */
const USED_KEY_CODES: readonly string[] = ['KEY_REUSED', 'VOID', 'ALREADY_PAID'];

type Overrides = Pick<
  Accounts,
  'list' | 'totals' | 'tree' | 'movements' | 'transactions' | 'grants' | 'transaction' | 'closePeriod' | 'revoke'
>;
type Selection = CallOptions & { readonly prefix?: string | undefined };

export interface DefaultPartitionParts {
  /** The accounts of each partition, in order. */
  readonly partitions: readonly [Accounts, ...Accounts[]];
  /** Runs a write that is sent only after a read, and completes the errors that precede it. */
  deferWrite<T>(key: AccountKey | undefined, prepare: () => Promise<void>, write: () => Promise<T>): Promise<T>;
}

/** The methods that differ from those of partition 1. Each validates its arguments as it does there. */
export function defaultPartitionMethods({ partitions, deferWrite }: DefaultPartitionParts): Overrides {
  const [first, ...others] = partitions;
  const checkComplete = async (name: string, hasMore: (other: Accounts) => Promise<boolean>): Promise<void> => {
    const omitted = await findPartition(others, hasMore);
    if (omitted !== undefined)
      throw new LedgerlineError('INVALID', `${name} would leave out partition ${omitted}`, {
        hint: `${CHOOSE_PARTITION}, and call it for each`,
      });
  };
  const checkAccounts = (name: string, selection: Selection = {}) => checkComplete(name, (other) => hasAccounts(other, selection));
  const report = async <T>(name: string, selection: Selection | undefined, read: Promise<T>): Promise<T> => {
    const result = await read;
    await checkAccounts(name, selection);
    return result;
  };
  return {
    list: ((options) => checkedFirst(first.list(options), () => checkAccounts('list', options))) as Accounts['list'],
    movements: (options) => checkedFirst(first.movements(options), () => checkAccounts('movements', options)),
    totals: (options) => report('totals', options, first.totals(options)),
    tree: (options) => report('tree', options, first.tree(options)),
    transactions(options = {}) {
      const found = first.transactions(options);
      // A cursor names its partition.
      if (options.after !== undefined) return found;
      const probe = { ...options, limit: 1, [ON_SEARCH_END]: undefined };
      return checkedFirst(found, () => checkComplete('transactions', (other) => hasItems(other.transactions(probe))));
    },
    async grants(options) {
      const grants = await first.grants(options);
      await checkComplete('grants', async (other) => (await other.grants(options)).length > 0);
      return grants;
    },
    transaction: (key, options) => transactionAnywhere(partitions, key, options),
    closePeriod(input, options) {
      const copy = typeof input === 'object' && input !== null ? { ...input } : input;
      const checkAlone = async (): Promise<void> => {
        const omitted = await findPartition(others, (other) => hasAccounts(other, { ...copy, ...options }));
        if (omitted !== undefined)
          throw refusedWrite(`closePeriod would leave the books of partition ${omitted} open`, `${CHOOSE_PARTITION}, and close each`);
      };
      return deferWrite(copy?.key, checkAlone, () => first.closePeriod(copy, options));
    },
    async revoke(input, options) {
      // The key of an error names the partition that failed.
      const key = isKeyHandle(input?.key) && 'named' in input.key ? input.key.named : input?.key;
      const results = await Promise.allSettled(partitions.map((accounts) => accounts.revoke({ ...input, key }, options)));
      const [receipt] = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
      const failure = results.find((result) => result.status === 'rejected');
      if (failure === undefined && receipt !== undefined) return receipt;
      const error: unknown = failure?.reason;
      if (receipt === undefined || !LedgerlineError.is(error) || error.key === undefined) throw error;
      const next = USED_KEY_CODES.includes(error.code) ? 'a new key, and without `replaces`' : 'the same key';
      throw asUnknown(error, error.key, `${PARTLY_REVOKED}: repeat the call with ${next}`);
    },
  };
}

/** The first of these partitions that passes the test. One in which a scoped caller has no rights does not count. */
export async function findPartition<T extends { readonly partition: number }>(
  candidates: readonly T[],
  test: (candidate: T) => Promise<boolean>,
): Promise<number | undefined> {
  const results = await Promise.all(candidates.map((candidate) => test(candidate).catch(ignoreOutOfScope)));
  return candidates[results.indexOf(true)]?.partition;
}

export function hasAccounts(accounts: Accounts, { prefix, deadlineMs, signal }: Selection): Promise<boolean> {
  return hasItems(accounts.list({ prefix, deadlineMs, signal, limit: 1 }));
}

async function hasItems(items: AsyncIterable<unknown>): Promise<boolean> {
  for await (const _ of items) return true;
  return false;
}

function checkedFirst<T>(items: AsyncIterable<T>, check: () => Promise<void>): AsyncIterable<T> {
  return {
    async *[Symbol.asyncIterator]() {
      await check();
      yield* items;
    },
  };
}

/** With the precedence of `lookup`: a commit, then a decline, then a void. */
async function transactionAnywhere(
  partitions: DefaultPartitionParts['partitions'],
  key: AccountKey,
  options: CallOptions | undefined,
): Promise<AccountTransaction | undefined> {
  const [first, ...others] = partitions;
  if (isKeyHandle(key) && key.partition !== undefined) return transactionIn(partitions[key.partition - 1] ?? first, key, options);
  const own = await first.transaction(key, options);
  if (own?.status === 'committed') return own;
  const found = [own, ...(await Promise.all(others.map((other) => transactionIn(other, key, options).catch(ignoreOutOfScope))))];
  // The void of a `resolve` in another partition does not keep the key from committing in partition 1.
  const isResult = (one: AccountTransaction | undefined) => one !== undefined && (one.declined !== undefined || one.type !== VOID_TYPE);
  return found.find((one) => one?.status === 'committed') ?? found.find(isResult) ?? own;
}

async function transactionIn(
  accounts: Accounts,
  key: AccountKey,
  options: CallOptions | undefined,
): Promise<AccountTransaction | undefined> {
  const found = await accounts.transaction(key, options);
  return found === undefined || accounts.partition === 1 ? found : Object.assign(found, { partition: accounts.partition });
}

function ignoreOutOfScope(error: unknown): undefined {
  if (!LedgerlineError.is(error) || !isOutOfScope(error)) throw error;
  return undefined;
}
