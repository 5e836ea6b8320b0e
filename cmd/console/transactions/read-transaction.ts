// Reads a transaction from the log, and adds what only a read by key returns: a later reversal, and the leg that a
// decline attempted.
import { getJson, ignoring, type ProblemDocument, problemOf, withQuery } from '../api/http.ts';
import { type AccountTransaction, keyParameter, type Transaction } from '../api/ledger.ts';
import { type Outcome, outcomeDetails } from './verdict.tsx';

export interface ReadTransaction {
  readonly transaction: Transaction & Outcome;
  /** Set if the read by key failed, for example without a quorum. */
  readonly problem?: ProblemDocument;
}

export async function readTransaction(partition: number, offset: number | string, signal: AbortSignal): Promise<ReadTransaction> {
  const transaction = await getJson<Transaction>(withQuery(`v1/transactions/${encodeURIComponent(offset)}`, { partition }), signal);
  const { key, legs = [], declined } = transaction;
  if (legs.length === 0 && declined === undefined) return { transaction };
  try {
    const path = withQuery('v1/account-transactions/-', { ...keyParameter(key), partition });
    const found = await getJson<AccountTransaction>(path, signal).catch(ignoring('NOT_FINALIZED', 'KEY_EXPIRED'));
    // The gateway also looks up a key without its outer spaces, which can belong to another transaction.
    return { transaction: found?.offset === transaction.offset ? { ...transaction, ...outcomeDetails(found) } : transaction };
  } catch (error) {
    const problem = problemOf(error);
    return { transaction, problem: { ...problem, detail: `a reversal or other details may be missing: ${problem.detail}` } };
  }
}
