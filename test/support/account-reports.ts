// The reads of the naive model: statements, past reports and searches. Each scans the whole history, without an index.
import type { Random } from '../../cmd/shared/random.ts';
import { type Account, type RefundLinks, type Tags, totalsOf, type Version } from './account-books.ts';
import { YEAR_1 } from './account-labels.ts';
import type { AccountModel } from './account-model.ts';
import { refundLinksOf } from './refund-model.ts';

export interface StatementLine extends RefundLinks, Pick<Version, 'offset' | 'timestamp' | 'key' | 'effectiveAt' | 'tags' | 'reverses'> {
  /** The position among the legs of the transaction. */
  readonly leg: number;
  readonly counterparty: string;
  readonly amount: bigint;
  readonly balance: bigint;
}

export type DatePosition = Pick<StatementLine, 'effectiveAt' | 'offset' | 'leg'>;

export interface PastBounds {
  /** The last offset that counts. */
  readonly asOf: number;
  readonly effectiveBefore?: number | undefined;
}

export function compareBytes(one: string, other: string): number {
  return Buffer.compare(Buffer.from(one), Buffer.from(other));
}

export function compareByDate(one: DatePosition, other: DatePosition): number {
  return one.effectiveAt - other.effectiveAt || one.offset - other.offset || one.leg - other.leg;
}

/** One line for each posted leg of the account up to the offset `asOf`, oldest first. */
export function statementOf(model: AccountModel, id: string, { asOf = Number.POSITIVE_INFINITY, isByDate = false } = {}): StatementLine[] {
  const lines: Omit<StatementLine, 'balance'>[] = [];
  for (const version of model.versions) {
    const { offset, timestamp, key, effectiveAt, tags, reverses, legs } = version;
    for (const [leg, { from, to, amount }] of legs.entries()) {
      if (offset > asOf || (from !== id && to !== id)) continue;
      const side = from === id ? { counterparty: to, amount: -amount } : { counterparty: from, amount };
      lines.push({ offset, timestamp, key, effectiveAt, tags, reverses, ...refundLinksOf(version), leg, ...side });
    }
  }
  let balance = 0n;
  return (isByDate ? lines.sort(compareByDate) : lines).map((line) => {
    balance += line.amount;
    return { ...line, balance };
  });
}

/** The accounts that exist at `asOf`, whose debits and credits count only the postings within the bounds. */
export function pastAccountsOf(model: AccountModel, bounds: PastBounds): Map<string, Account> {
  const { asOf, effectiveBefore = Number.POSITIVE_INFINITY } = bounds;
  const accounts = new Map([...model.booksAt(asOf).accounts].map(([id, account]) => [id, { ...account, debits: 0n, credits: 0n }]));
  for (const { offset, effectiveAt, legs } of model.versions) {
    if (offset > asOf || effectiveAt >= effectiveBefore) continue;
    for (const { from, to, amount } of legs) {
      (accounts.get(from) as { debits: bigint }).debits += amount;
      (accounts.get(to) as { credits: bigint }).credits += amount;
    }
  }
  return accounts;
}

/** One level of the hierarchy below `prefix`, with `:` as the delimiter. */
export function treeOf(accounts: ReadonlyMap<string, Account>, prefix: string) {
  const children = new Map<string, Map<string, Account>>();
  for (const [id, account] of accounts) {
    if (!id.startsWith(prefix)) continue;
    const name = id.slice(0, id.indexOf(':', prefix.length) + 1) || id;
    children.set(name, (children.get(name) ?? new Map<string, Account>()).set(id, account));
  }
  return [...children]
    .sort(([one], [other]) => compareBytes(one, other))
    .map(([name, members]) => ({
      name,
      isGroup: name.includes(':', prefix.length),
      accounts: members.size,
      assets: totalsOf({ accounts: members }),
    }));
}

/** What `getHold` returns right after this offset. */
export function holdAt(model: AccountModel, id: string, asOf: number) {
  const hold = model.booksAt(asOf).holds.get(id);
  if (hold === undefined) return undefined;
  const history = model.historyOf(id).filter(({ offset }) => offset <= asOf);
  const captured = history
    .flatMap(({ captures }) => captures)
    .reduce((sum, capture) => sum + (capture.hold === id ? capture.amount : 0n), 0n);
  return { ...hold, amount: hold.state === 'open' ? hold.amount : 0n, captured, offset: history[0]?.offset };
}

/** The transactions that have all of the tags and, if there is a `hold`, are in its history. In log order. */
export function matchesOf(
  model: AccountModel,
  { tags, declined, hold }: { tags: Tags; declined: boolean; hold?: string | undefined },
): Version[] {
  const wanted = Object.entries(tags);
  return (hold === undefined ? model.versions : model.historyOf(hold)).filter(
    (version) => (declined || !('declined' in version.outcome)) && wanted.every(([name, value]) => version.tags[name] === value),
  );
}

/** The asset of each account that a transaction touches, which includes those of its legs and holds. */
export function assetsOf({ outcome, books }: Version): Record<string, string> {
  const ids = 'declined' in outcome ? [] : Object.keys(outcome.balances);
  return Object.fromEntries(ids.map((id) => [id, (books.accounts.get(id) as Account).asset]));
}

/** The id of a hold, usually a recent one or one with several changes, and occasionally of none. */
export function someHold({ versions }: AccountModel, random: Random): string {
  const ids = versions.flatMap(({ outcome }) => ('holds' in outcome ? outcome.holds.map(({ id }) => id) : []));
  return ids.length === 0 || random.chance(0.05) ? 'hold-unused' : random.pick(random.chance(0.5) ? ids : ids.slice(-20));
}

/** Like `Random.pick`, but an option may be `undefined`. */
export function anyOf<T>(random: Random, options: readonly T[]): T {
  return options[random.integer(0, options.length - 1)] as T;
}

/** A timestamp or value date of the history, or a millisecond beside it. Half of them are of recent transactions. */
export function someTime({ versions }: AccountModel, random: Random): number {
  if (versions.length === 0) return 0;
  const { timestamp, effectiveAt } = random.pick(random.chance(0.5) ? versions : versions.slice(-20));
  return Math.max(YEAR_1, random.pick([timestamp, effectiveAt]) + random.pick([0, 0, 1, 1, -1]));
}

/** Some tags of one transaction, and occasionally one of another, so that no transaction may have them all. */
export function someTags({ versions }: AccountModel, random: Random): Tags {
  const tagged = versions.filter(({ tags }) => Object.keys(tags).length > 0);
  if (tagged.length === 0 || random.chance(0.15)) return {};
  const some = (count: number) =>
    random.shuffle(Object.entries(random.pick(random.chance(0.5) ? tagged : tagged.slice(-20)).tags)).slice(0, count);
  return Object.fromEntries([...some(random.integer(1, 3)), ...(random.chance(0.2) ? some(1) : [])]);
}
