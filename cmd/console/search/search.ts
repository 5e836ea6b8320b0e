// Looks up a text as an idempotency key, an offset, a tag, a hold id and a prefix of account ids, in every partition.
import type { LookupAnswer } from '@ledgerline/client';
import { getJson, ignoring, type Parameters, type ProblemDocument, problemOf, withQuery } from '../api/http.ts';
import {
  type Account,
  type AccountTransaction,
  type HoldDetails,
  holdPath,
  type Key,
  keyParameter,
  type List,
  type Transaction,
  type TreeItem,
} from '../api/ledger.ts';
import { type Page, readPage } from '../api/paging.ts';
import { readTransaction } from '../transactions/read-transaction.ts';
import { type Outcome, verdictOf } from '../transactions/verdict.tsx';

const KEY_BYTES_MAX = 64;
const ID_BYTES_MAX = 256;
/** The number of accounts that are listed for a prefix, in each partition. */
const ACCOUNTS_MAX = 10;
/** Nodes index ids only by prefix. These limits bound the search for another part of an id, in each partition. */
const SIMILAR = { idsMax: 1_000, groupsMax: 20 };
const TAG_BYTES_MAX = { name: 32, value: 128 };
const TAGGED_PAGE_ROWS = 25;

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

export interface TagMatches extends Page<AccountTransaction> {
  readonly partition: number;
  /** The parameter of the console's URL that holds the cursor of this list. */
  readonly parameter: `cursor${string}`;
}

/** One partition's failure does not hide the matches of the others. */
export interface Findings<Match> {
  readonly matches: readonly Match[];
  /** Set if a lookup failed. The absence of a match then proves nothing. */
  readonly problem: ProblemDocument | undefined;
  /** The grant of a scoped user covers none of the lookups, so repeating them would only fill the audit log. */
  readonly isForbidden: boolean;
  /** At least one lookup was refused, so a match may exist that this user cannot see. */
  readonly hasRefusal: boolean;
}

export interface TransactionFindings extends Findings<TransactionMatch> {
  /** The partitions in which no outcome of the key was found. */
  readonly unused: readonly number[];
}

export interface Search {
  readonly text: string;
  readonly partitions: readonly number[];
  readonly isScoped: boolean;
  readonly signal: AbortSignal;
}

export async function findTransactions({ text, partitions, isScoped, signal }: Search): Promise<TransactionFindings> {
  let unreadable: ProblemDocument | undefined;
  const read = async (partition: number, offset: number, key?: Key): Promise<Transaction | undefined> => {
    const found = await readTransaction(offset, { partition, isScoped, key, signal }).catch((error) => ({
      transaction: undefined,
      problem: problemOf(error),
    }));
    if (found.problem?.status !== 404) unreadable ??= found.problem;
    return found.transaction;
  };
  const byKey = async (partition: number, key: Key): Promise<TransactionMatch | undefined> => {
    const answer = await getJson<LookupAnswer>(withQuery('v1/keys/-', { ...keyParameter(key), partition }), signal);
    if (answer.kind === 'not-yet') return undefined;
    const transaction = await read(partition, answer.offset, key);
    return { by: 'key', outcome: transaction ?? { ...answer, partition }, transaction };
  };
  const byOffset = async (partition: number, offset: number): Promise<TransactionMatch | undefined> => {
    const transaction = await read(partition, offset);
    return transaction && { by: 'offset', outcome: transaction, transaction };
  };
  const trimmed = text.trim();
  const keys: Key[] = variantsOf(text, KEY_BYTES_MAX);
  if (/^[0-9a-f]{32}$/.test(trimmed)) keys.push({ generated: trimmed });
  const { matches, problem, ...refusals } = await collect(isScoped, [
    ...partitions.flatMap((partition) => keys.map((key) => byKey(partition, key))),
    ...(/^[1-9]\d{0,14}$/.test(trimmed) ? partitions.map((partition) => byOffset(partition, Number(trimmed))) : []),
  ]);
  // The gateway also looks up a key without its outer spaces, so two variants can find one transaction.
  const distinct = new Map(matches.map((match) => [`${match.by} ${match.outcome.partition} ${match.outcome.offset}`, match]));
  const all = [...distinct.values()];
  const keyed = all.filter(({ by }) => by === 'key');
  const unused = partitions.filter((partition) => !keyed.some(({ outcome }) => outcome.partition === partition));
  return { matches: [...decisive(keyed), ...all.filter(({ by }) => by === 'offset')], unused, problem: problem ?? unreadable, ...refusals };
}

/**
 * Resolving a key voids it in each partition that has not used it. Such a void invites a new attempt, so it is shown
 * only if there is no other outcome, and then once. What took effect comes before a decline or a refusal.
 */
function decisive(matches: readonly TransactionMatch[]): TransactionMatch[] {
  const withTitle = (...titles: string[]) => matches.filter(({ outcome }) => titles.includes(verdictOf(outcome).title));
  const [voids, rejections] = [withTitle('Void'), withTitle('Declined', 'Refused')];
  const effective = matches.filter((match) => !voids.includes(match) && !rejections.includes(match));
  return voids.length === matches.length ? voids.slice(0, 1) : [...effective, ...rejections];
}

/** An account whose id is the text itself comes first. */
export function findAccounts({ text, partitions, isScoped, signal }: Search): Promise<Findings<AccountMatches>> {
  const byPrefix = async (partition: number, prefix: string): Promise<AccountMatches | undefined> => {
    const list = await getJson<List<Account>>(withQuery('v1/accounts', { prefix, partition, limit: ACCOUNTS_MAX }), signal);
    return list.items.length === 0 ? undefined : { ...list, partition, prefix };
  };
  return collect(
    isScoped,
    partitions.flatMap((partition) => variantsOf(text, ID_BYTES_MAX).map((prefix) => byPrefix(partition, prefix))),
  );
}

/** Finds `customers:alice` for `alice`. The result can be incomplete. */
export function findSimilarAccounts({ text, partitions, isScoped, signal }: Search): Promise<Findings<AccountMatches>> {
  const part = text.trim();
  const folded = (name: string): string => name.normalize().toLowerCase();
  const inPartition = async (partition: number): Promise<AccountMatches | undefined> => {
    const list = <Item>(path: string, query: Parameters) => getJson<List<Item>>(withQuery(path, { partition, ...query }), signal);
    const first = await list<Account>('v1/accounts', { limit: SIMILAR.idsMax });
    const roots = first.next === null ? [] : (await list<TreeItem>('v1/account-tree', { limit: SIMILAR.idsMax })).items;
    const groups = roots.filter(({ isGroup }) => isGroup).slice(0, SIMILAR.groupsMax);
    const found: Account[] = [];
    for (const prefix of groups.flatMap(({ name }) =>
      [part, ...otherSpellings(part)].flatMap((one) => variantsOf(name + one, ID_BYTES_MAX)),
    ))
      found.push(...(await list<Account>('v1/accounts', { prefix, limit: ACCOUNTS_MAX })).items);
    found.push(...first.items.filter(({ id }) => folded(id).includes(folded(part))));
    const items = [...new Map(found.map((account) => [account.id, account])).values()].slice(0, ACCOUNTS_MAX);
    return items.length === 0 ? undefined : { items, next: null, partition, prefix: '' };
  };
  return collect(isScoped, part === '' ? [] : partitions.map(inPartition));
}

export function findHolds({ text, partitions, isScoped, signal }: Search): Promise<Findings<HoldDetails & { readonly partition: number }>> {
  const byId = async (partition: number, id: string) => {
    const hold = await getJson<HoldDetails>(holdPath(id, partition), signal).catch(ignoring('NOT_FOUND', 'NOT_FINALIZED'));
    return hold && { ...hold, partition };
  };
  return collect(
    isScoped,
    partitions.flatMap((partition) => variantsOf(text, ID_BYTES_MAX).map((id) => byId(partition, id))),
  );
}

/** Finds the transactions with the tag `NAME:VALUE` or `NAME=VALUE`, including declines, newest first. */
export function findTagged({ text, partitions, isScoped, signal }: Search, query: URLSearchParams): Promise<Findings<TagMatches>> {
  const [, name = '', value = ''] = /^\s*([^:=]+)[:=](.+)$/s.exec(text) ?? [];
  const values = variantsOf(name, TAG_BYTES_MAX.name).includes(name) ? variantsOf(value, TAG_BYTES_MAX.value) : [];
  const byTag = async (partition: number, tag: string, at: number): Promise<TagMatches | undefined> => {
    const parameter = `cursor${partition}-${at}` as const;
    const search = { tag, partition, declined: true, limit: TAGGED_PAGE_ROWS };
    const list = await readPage(query.get(parameter), ({ cursor, isReversed }) =>
      getJson<List<AccountTransaction>>(withQuery('v1/account-transactions', { ...search, cursor, newestFirst: !isReversed }), signal),
    ).catch(ignoring('NOT_FINALIZED'));
    return list === undefined || list.items.length === 0 ? undefined : { ...list, partition, parameter };
  };
  return collect(
    isScoped,
    partitions.flatMap((partition) => values.map((one, at) => byTag(partition, `${name}:${one}`, at))),
  );
}

/** The texts that look the same, with accents as separate characters or as part of their letters. */
export function otherSpellings(text: string): string[] {
  return [...new Set([text.normalize('NFC'), text.normalize('NFD')])].filter((one) => one !== text);
}

/** Pasted text often has surrounding spaces, but they can also be part of a name. */
function variantsOf(text: string, bytesMax: number): string[] {
  return [...new Set([text, text.trim()])].filter((one) => one !== '' && new TextEncoder().encode(one).length <= bytesMax);
}

/** A scoped user does not know which keys and partitions its grant covers, so FORBIDDEN is not a failure for it. */
async function collect<Match>(isScoped: boolean, lookups: readonly Promise<Match | undefined>[]): Promise<Findings<Match>> {
  const results = await Promise.allSettled(lookups);
  const problems = results.flatMap((result) => (result.status === 'rejected' ? [problemOf(result.reason)] : []));
  const failures = problems.filter(({ code }) => !isScoped || code !== 'FORBIDDEN');
  const matches = results.flatMap((result) => (result.status === 'fulfilled' && result.value !== undefined ? [result.value] : []));
  const refusals = problems.length - failures.length;
  return { matches, problem: failures[0], isForbidden: refusals === Math.max(1, results.length), hasRefusal: refusals > 0 };
}
