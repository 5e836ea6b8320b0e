// Reads a transaction from the log, and adds what only other reads return: a later reversal, the leg that a decline
// attempted, and the present state of its holds.
import { getJson, ignoring, type ProblemDocument, problemOf, withQuery } from '../api/http.ts';
import { type AccountTransaction, type HoldDetails, holdPath, keyParameter, type Transaction } from '../api/ledger.ts';
import { type Outcome, outcomeDetails } from './verdict.tsx';

/** Each hold takes a request. The others are only linked. */
const READ_HOLDS_MAX = 10;

export interface ReadTransaction {
  readonly transaction: Transaction & Outcome;
  /** Set if one of the other reads failed, for example without a quorum. */
  readonly problem?: ProblemDocument;
}

export async function readTransaction(partition: number, offset: number | string, signal: AbortSignal): Promise<ReadTransaction> {
  const transaction = await getJson<Transaction>(withQuery(`v1/transactions/${encodeURIComponent(offset)}`, { partition }), signal);
  const { key, legs = [], holds = [], declined } = transaction;
  if (legs.length + holds.length === 0 && declined === undefined) return { transaction };
  try {
    const path = withQuery('v1/account-transactions/-', { ...keyParameter(key), partition });
    const found = await getJson<AccountTransaction>(path, signal).catch(ignoring('NOT_FINALIZED', 'KEY_EXPIRED'));
    const ids = [...new Set(holds.map(({ id }) => id))].slice(0, READ_HOLDS_MAX);
    const readHold = (id: string) => getJson<HoldDetails>(holdPath(id, partition), signal).catch(ignoring('NOT_FINALIZED', 'COMPACTED'));
    const presentHolds = (await Promise.all(ids.map(readHold))).filter((hold) => hold !== undefined);
    // The gateway also looks up a key without its outer spaces, which can belong to another transaction.
    return { transaction: { ...transaction, ...(found?.offset === transaction.offset && outcomeDetails(found)), presentHolds } };
  } catch (error) {
    const problem = problemOf(error);
    return { transaction, problem: { ...problem, detail: `a reversal or other details may be missing: ${problem.detail}` } };
  }
}
