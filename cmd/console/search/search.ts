// Looks up a text as an idempotency key, an account id and an offset, in every partition.
import type { LookupAnswer } from '@ledgerline/client';
import { getJson, type Parameters, type ProblemDocument, problemOf, withQuery } from '../api/http.ts';
import type { Account, List, Transaction } from '../api/ledger.ts';
import type { Outcome } from '../transactions/verdict.tsx';

const KEY_BYTES_MAX = 64;
const ACCOUNT_ID_BYTES_MAX = 256;
/** The number of accounts that are listed for a prefix, in each partition. */
export const ACCOUNTS_MAX = 10;

export interface TransactionMatch {
  readonly by: 'key' | 'offset';
  readonly outcome: Outcome;
  /** Absent if the key is known but its transaction could not be read. */
  readonly transaction: Transaction | undefined;
}

export interface AccountMatches extends List<Account> {
  readonly partition: number;
  readonly prefix: string;
}

export interface Findings {
  readonly transactions: readonly TransactionMatch[];
  readonly accounts: readonly AccountMatches[];
  /** Set if a lookup failed. The absence of a match then proves nothing. */
  readonly problem: ProblemDocument | undefined;
}

export async function search(text: string, partitions: readonly number[], signal: AbortSignal): Promise<Findings> {
  let problem: ProblemDocument | undefined;
  const get = <T>(path: string, parameters: Parameters): Promise<T | undefined> =>
    getJson<T>(withQuery(path, parameters), signal).catch((error) => {
      const failure = problemOf(error);
      if (failure.status !== 404 || !path.startsWith('v1/transactions/')) problem ??= failure;
      return undefined;
    });
  const byKey = async (partition: number, key: Parameters): Promise<TransactionMatch[]> => {
    const answer = await get<LookupAnswer>('v1/keys/-', { ...key, partition });
    if (answer?.kind !== 'committed') return [];
    const transaction = await get<Transaction>(`v1/transactions/${answer.offset}`, { partition });
    return [{ by: 'key', outcome: { ...answer, partition }, transaction }];
  };
  const byOffset = async (partition: number, offset: string): Promise<TransactionMatch[]> => {
    const transaction = await get<Transaction>(`v1/transactions/${offset}`, { partition });
    return transaction === undefined ? [] : [{ by: 'offset', outcome: transaction, transaction }];
  };
  const byPrefix = async (partition: number, prefix: string): Promise<AccountMatches[]> => {
    const list = await get<List<Account>>('v1/accounts', { prefix, partition, limit: ACCOUNTS_MAX });
    return list === undefined || list.items.length === 0 ? [] : [{ ...list, partition, prefix }];
  };

  // Pasted text often has surrounding spaces, but they can also be part of a key.
  const trimmed = text.trim();
  const texts = (bytesMax: number): string[] =>
    [...new Set([text, trimmed])].filter((one) => one !== '' && new TextEncoder().encode(one).length <= bytesMax);
  const keys = [...texts(KEY_BYTES_MAX).map((key) => ({ key })), ...(/^[0-9a-f]{32}$/.test(trimmed) ? [{ generated: trimmed }] : [])];
  const offsets = /^[1-9]\d{0,14}$/.test(trimmed) ? [trimmed] : [];
  const everywhere = async <Input, Match>(inputs: readonly Input[], find: (partition: number, input: Input) => Promise<Match[]>) =>
    (await Promise.all(partitions.flatMap((partition) => inputs.map((input) => find(partition, input))))).flat();
  const [keyMatches, offsetMatches, accounts] = await Promise.all([
    everywhere<Parameters, TransactionMatch>(keys, byKey),
    everywhere(offsets, byOffset),
    everywhere(texts(ACCOUNT_ID_BYTES_MAX), byPrefix),
  ]);
  return { transactions: [...keyMatches, ...offsetMatches], accounts, problem };
}
