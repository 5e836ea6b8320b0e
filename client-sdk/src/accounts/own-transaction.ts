// Reads the transaction of an idempotency key, without the rest of its log entry. Unlike
// `accounts.transaction`, it returns the header and the records, which hold the stored result of `transact`.
import type { KeyInput } from '../api/api.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { CursorFormatter } from '../input/cursor.ts';
import { partitionedKey } from '../input/keys.ts';
import { committedTransaction } from '../read/committed-transaction.ts';
import type { StoredTransaction } from '../submit/retries.ts';
import { type AccountReadOptions, queryAccounts } from './account-read-calls.ts';

/** Rejects with LedgerlineError: FORBIDDEN unless the key belongs to the caller, even if `readKeys` covers it. */
export function ownTransaction(context: ClientContext, key: KeyInput, options: AccountReadOptions): Promise<StoredTransaction | undefined> {
  return readTransaction(context, { key, ownOnly: true }, options);
}

/** Like `ownTransaction`, for every key that the caller may read. A grant can hide parts of the result. */
export function readableTransaction(
  context: ClientContext,
  key: KeyInput,
  options: AccountReadOptions,
): Promise<StoredTransaction | undefined> {
  return readTransaction(context, { key, ownOnly: false }, options);
}

async function readTransaction(
  context: ClientContext,
  { key, ownOnly }: { readonly key: KeyInput; readonly ownOnly: boolean },
  options: AccountReadOptions,
): Promise<StoredTransaction | undefined> {
  const { partition } = options;
  const query = { kind: 'transaction', key: partitionedKey(key, partition, partition).wire, ownOnly } as const;
  const [found] = (await queryAccounts(context, { query, kind: 'transactions' }, options)).answer.transactions;
  if (found === undefined) return undefined;
  const { offset, timestamp, entry, transaction, outcome } = found;
  const place = new CursorFormatter(context.cluster.hello().cluster ?? '', partition).cursorAt(offset, entry) ?? '';
  return committedTransaction(transaction, { partition, offset, place, timestamp, index: entry.index, term: 0 }, outcome);
}
