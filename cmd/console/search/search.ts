// Looks up a text as an idempotency key, an offset and a prefix of account ids, in every partition.
import type { LookupAnswer } from '@ledgerline/client';
import { getJson, type Parameters, type ProblemDocument, problemOf, withQuery } from '../api/http.ts';
import type { Account, List, Transaction } from '../api/ledger.ts';
import type { Outcome } from '../transactions/verdict.tsx';

const KEY_BYTES_MAX = 64;
const ACCOUNT_ID_BYTES_MAX = 256;
/** The number of accounts that are listed for a prefix, in each partition. */
const ACCOUNTS_MAX = 10;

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

/** One partition's failure does not hide the matches of the others. */
export interface Findings<Match> {
  readonly matches: readonly Match[];
  /** Set if a lookup failed. The absence of a match then proves nothing. */
  readonly problem: ProblemDocument | undefined;
}

export interface Search {
  readonly text: string;
  readonly partitions: readonly number[];
  readonly signal: AbortSignal;
}

export async function findTransactions({ text, partitions, signal }: Search): Promise<Findings<TransactionMatch>> {
  let unreadable: ProblemDocument | undefined;
  const read = (partition: number, offset: number): Promise<Transaction | undefined> =>
    getJson<Transaction>(withQuery(`v1/transactions/${offset}`, { partition }), signal).catch((error) => {
      if (problemOf(error).status !== 404) unreadable ??= problemOf(error);
      return undefined;
    });
  const byKey = async (partition: number, key: Parameters): Promise<TransactionMatch | undefined> => {
    const answer = await getJson<LookupAnswer>(withQuery('v1/keys/-', { ...key, partition }), signal);
    if (answer.kind !== 'committed') return undefined;
    return { by: 'key', outcome: { ...answer, partition }, transaction: await read(partition, answer.offset) };
  };
  const byOffset = async (partition: number, offset: number): Promise<TransactionMatch | undefined> => {
    const transaction = await read(partition, offset);
    return transaction && { by: 'offset', outcome: transaction, transaction };
  };
  const trimmed = text.trim();
  const keys: Parameters[] = variantsOf(text, KEY_BYTES_MAX).map((key) => ({ key }));
  if (/^[0-9a-f]{32}$/.test(trimmed)) keys.push({ generated: trimmed });
  const { matches, problem } = await collect([
    ...partitions.flatMap((partition) => keys.map((key) => byKey(partition, key))),
    ...(/^[1-9]\d{0,14}$/.test(trimmed) ? partitions.map((partition) => byOffset(partition, Number(trimmed))) : []),
  ]);
  // The gateway also looks up a key without its outer spaces, so two variants can find one transaction.
  const distinct = new Map(matches.map((match) => [`${match.by} ${match.outcome.partition} ${match.outcome.offset}`, match]));
  return { matches: [...distinct.values()], problem: problem ?? unreadable };
}

/** An account whose id is the text itself comes first. */
export function findAccounts({ text, partitions, signal }: Search): Promise<Findings<AccountMatches>> {
  const byPrefix = async (partition: number, prefix: string): Promise<AccountMatches | undefined> => {
    const list = await getJson<List<Account>>(withQuery('v1/accounts', { prefix, partition, limit: ACCOUNTS_MAX }), signal);
    return list.items.length === 0 ? undefined : { ...list, partition, prefix };
  };
  return collect(partitions.flatMap((partition) => variantsOf(text, ACCOUNT_ID_BYTES_MAX).map((prefix) => byPrefix(partition, prefix))));
}

/** Pasted text often has surrounding spaces, but they can also be part of a name. */
function variantsOf(text: string, bytesMax: number): string[] {
  return [...new Set([text, text.trim()])].filter((one) => one !== '' && new TextEncoder().encode(one).length <= bytesMax);
}

async function collect<Match>(lookups: readonly Promise<Match | undefined>[]): Promise<Findings<Match>> {
  const results = await Promise.allSettled(lookups);
  const failure = results.find((result) => result.status === 'rejected');
  const matches = results.flatMap((result) => (result.status === 'fulfilled' && result.value !== undefined ? [result.value] : []));
  return { matches, problem: failure && problemOf(failure.reason) };
}
