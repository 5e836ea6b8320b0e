// Reads a transaction from the log, and adds what only other reads return: later refunds, the leg that a decline
// attempted, and the present state of its holds.
import { ApiError, getJson, ignoring, type ProblemDocument, problemOf, withQuery } from '../api/http.ts';
import {
  type AccountTransaction,
  type HoldDetails,
  holdPath,
  type Key,
  keyParameter,
  type List,
  linksOf,
  type Transaction,
} from '../api/ledger.ts';
import { type Outcome, outcomeDetails } from './verdict.tsx';

/** Each hold takes a request. The others are only linked. */
const READ_HOLDS_MAX = 10;

export interface ReadTransaction {
  readonly transaction: Transaction & Outcome;
  /** Set if one of the other reads failed, for example without a quorum. */
  readonly problem?: ProblemDocument;
}

interface ReadOptions {
  readonly partition: number;
  readonly isScoped: boolean;
  /** The key of the transaction, if it is known. */
  readonly key?: Key | undefined;
  readonly signal: AbortSignal;
}

/** Converts a result of a search to the form in which the log has it. */
export function asLogged(found: AccountTransaction, partition: number): Transaction & Outcome {
  return { ...found, ...outcomeDetails(found), partition, isVoid: found.status !== 'committed', seen: undefined };
}

/** A scoped user cannot get a transaction by its offset, but can search a range of one offset. */
export async function findAtOffset(
  offset: number | string,
  { partition, signal }: Pick<ReadOptions, 'partition' | 'signal'>,
): Promise<AccountTransaction | undefined> {
  const search = { partition, since: offset, until: Number(offset) + 1, declined: true };
  return (await getJson<List<AccountTransaction>>(withQuery('v1/account-transactions', search), signal)).items[0];
}

function readByKey(key: Key, { partition, signal }: ReadOptions): Promise<AccountTransaction> {
  return getJson(withQuery('v1/account-transactions/-', { ...keyParameter(key), partition }), signal);
}

/** Only a read by key applies `reverseKeys`, which can reveal the transaction itself or the keys of its originals. */
async function readVisible(offset: number | string, options: ReadOptions): Promise<Transaction & Outcome> {
  const searched = await findAtOffset(offset, options);
  const isComplete = searched?.key !== undefined && linksOf(searched).every(({ to }) => to.key !== undefined);
  const key = isComplete ? undefined : (searched?.key ?? options.key);
  const keyed = key === undefined ? undefined : await readByKey(key, options).catch(ignoring('NOT_FOUND', 'FORBIDDEN', 'KEY_EXPIRED'));
  const found = keyed?.offset === Number(offset) ? keyed : searched;
  if (found !== undefined) return asLogged(found, options.partition);
  throw new ApiError({ status: 404, code: 'NOT_FOUND', detail: `your grant covers no transaction at offset ${offset}` });
}

export async function readTransaction(offset: number | string, options: ReadOptions): Promise<ReadTransaction> {
  const { partition, isScoped, signal } = options;
  const transaction = isScoped
    ? await readVisible(offset, options)
    : await getJson<Transaction>(withQuery(`v1/transactions/${encodeURIComponent(offset)}`, { partition }), signal);
  const { key, legs = [], holds = [], declined } = transaction;
  if (legs.length + holds.length === 0 && declined === undefined) return { transaction };
  try {
    const found = isScoped || key === undefined ? undefined : await readByKey(key, options).catch(ignoring('NOT_FINALIZED', 'KEY_EXPIRED'));
    const ids = [...new Set(holds.flatMap(({ id }) => id ?? []))].slice(0, READ_HOLDS_MAX);
    const unreadable = ignoring('NOT_FINALIZED', 'COMPACTED', ...(isScoped ? ['FORBIDDEN'] : []));
    const readHold = (id: string) => getJson<HoldDetails>(holdPath(id, partition), signal).catch(unreadable);
    const presentHolds = (await Promise.all(ids.map(readHold))).filter((hold) => hold !== undefined);
    // The gateway also looks up a key without its outer spaces, which can belong to another transaction.
    return { transaction: { ...transaction, ...(found?.offset === transaction.offset && outcomeDetails(found)), presentHolds } };
  } catch (error) {
    const problem = problemOf(error);
    return { transaction, problem: { ...problem, detail: `a reversal or other details may be missing: ${problem.detail}` } };
  }
}
