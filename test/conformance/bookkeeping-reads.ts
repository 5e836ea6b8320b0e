// Compares the reads by key, by tag, by value date and at a past time with the model, between the rounds of a history.
// Statements and searches are read in small pages, so transactions commit between their pages.
import assert from 'node:assert/strict';
import type { AccountGetOptions, AccountReads, AccountTransaction } from '@ledgerline/client';
import type { MemoryLedger } from '@ledgerline/client/testing';
import type { Random } from '../../cmd/shared/random.ts';
import { balanceOf, totalsOf, type Version } from '../support/account-books.ts';
import { collect } from '../support/account-journal.ts';
import {
  anyOf,
  assetsOf,
  compareByDate,
  compareBytes,
  type DatePosition,
  matchesOf,
  pastAccountsOf,
  someTags,
  someTime,
  statementOf,
  treeOf,
} from '../support/account-reports.ts';
import { refundLinksOf, refundStatusOf } from '../support/refund-model.ts';
import { comparableLine, expectedLine, PREFIXES, type ReplayedHistory } from './account-reads.ts';

/** Compares one page, and returns the comparison of the next, if there may be one. */
type Paging = () => Promise<Paging | undefined>;

const PAGE_LIMITS = [1, 2, 3, 7, 40];
/** The number of statements and of searches that are in progress at once. */
const PAGINGS = 2;
/** More than the interval of statement checkpoints. */
const LONG_STATEMENT_TRANSACTIONS = 33;

export class BookkeepingReads {
  /** The cases that it adds to `seen`. */
  static readonly CASES = ['final by asOf', 'final by a close', 'not final', 'late posting before a cursor', 'long statement'];

  readonly #testing: MemoryLedger;
  readonly #accounts: AccountReads;
  readonly #history: ReplayedHistory;
  readonly #random: Random;
  readonly #seen: Set<string>;
  readonly #pagings: (Paging | undefined)[] = [];
  /** The bounds of the final results, and their balances other than zero. An account that is opened later has zero. */
  readonly #finals: { readonly bounds: AccountGetOptions; readonly balances: unknown }[] = [];
  #lastBounds: AccountGetOptions | undefined;

  constructor(testing: MemoryLedger, history: ReplayedHistory, { random, seen }: { readonly random: Random; readonly seen: Set<string> }) {
    this.#testing = testing;
    this.#accounts = testing.ledger.accounts();
    this.#history = history;
    this.#random = random;
    this.#seen = seen;
  }

  /** No write may be in flight. */
  async compareSome(): Promise<void> {
    for (let at = 0; at < 2 * PAGINGS; at++)
      this.#pagings[at] = await (this.#pagings[at] ?? (at < PAGINGS ? this.#startStatement() : this.#startSearch()))();
    // The node may have kept the sums of the previous report.
    this.#lastBounds = this.#lastBounds !== undefined && this.#random.chance(0.25) ? this.#lastBounds : this.#bounds();
    await this.#comparePast(this.#lastBounds);
  }

  /** Called at the end of the history. */
  async compareAll(): Promise<void> {
    const { model, log } = this.#history;
    const all = await collect(this.#accounts.transactions({ declined: true }));
    assert.equal(all.length, model.versions.length);
    for (const [at, version] of model.versions.entries()) this.#assertTransactions(all.slice(at, at + 1), [version]);
    for (const expected of this.#random.shuffle(all).slice(0, 50))
      assert.deepEqual(await this.#accounts.transaction(expected.key ?? ''), expected);
    for (const id of model.books.accounts.keys()) {
      const lines = statementOf(model, id, { isByDate: true });
      if (new Set(lines.map(({ offset }) => offset)).size >= LONG_STATEMENT_TRANSACTIONS) this.#seen.add('long statement');
      for (const newestFirst of [false, true]) {
        const found = await collect(this.#accounts.statement(id, { by: 'effectiveAt', newestFirst }));
        assert.deepEqual(
          found.map(comparableLine),
          (newestFirst ? lines.toReversed() : lines).map((line) => expectedLine(line, log)),
        );
      }
    }
    for (const { bounds, balances } of this.#finals)
      assert.deepEqual({ bounds, balances: await this.#nonZero(bounds) }, { bounds, balances });
  }

  #startStatement(): Paging {
    const { model, log } = this.#history;
    const random = this.#random;
    const ids = [...model.books.accounts.keys(), 'unknown'];
    const id = random.pick(random.chance(0.7) ? ids.slice(0, 3) : ids);
    const [since, until] = this.#timeRange();
    const newestFirst = random.chance(0.5);
    const pageAfter =
      (after?: { cursor: string; position: DatePosition; lastOffset: number }): Paging =>
      async () => {
        const limit = random.pick(PAGE_LIMITS);
        const options = { by: 'effectiveAt', since, until, newestFirst, limit, after: after?.cursor } as const;
        const all = statementOf(model, id, { isByDate: true });
        if (after !== undefined && all.some((line) => line.offset > after.lastOffset && compareByDate(line, after.position) < 0))
          this.#seen.add('late posting before a cursor');
        const lines = (newestFirst ? all.toReversed() : all)
          .filter(({ effectiveAt }) => (since === undefined || effectiveAt >= +since) && (until === undefined || effectiveAt < +until))
          .filter((line) => after === undefined || compareByDate(line, after.position) * (newestFirst ? -1 : 1) > 0)
          .slice(0, limit);
        const found = await collect(this.#accounts.statement(id, options));
        assert.deepEqual(
          { id, options, lines: found.map(comparableLine) },
          { id, options, lines: lines.map((line) => expectedLine(line, log)) },
        );
        const [position, cursor] = [lines.at(-1), found.at(-1)?.cursor];
        if (position === undefined || cursor === undefined || random.chance(0.1)) return undefined;
        return pageAfter({ cursor, position, lastOffset: log.length });
      };
    return pageAfter();
  }

  #startSearch(): Paging {
    const { model, log } = this.#history;
    const random = this.#random;
    const offsets = [random.integer(1, log.length + 1), random.integer(1, log.length + 1)].sort((one, other) => one - other);
    const [since, until] = random.chance(0.7) ? this.#timeRange(0) : offsets;
    const query = { tags: someTags(model, random), since, until, newestFirst: random.chance(0.5), declined: random.chance(0.5) };
    const isBefore = ({ offset, timestamp }: Version, bound: Date | number) =>
      bound instanceof Date ? timestamp < +bound : offset < bound;
    const pageAfter =
      (after?: AccountTransaction): Paging =>
      async () => {
        const limit = random.pick(PAGE_LIMITS);
        const matches = matchesOf(model, query)
          .filter((version) => (since === undefined || !isBefore(version, since)) && (until === undefined || isBefore(version, until)))
          .filter(({ offset }) => after === undefined || (query.newestFirst ? offset < after.offset : offset > after.offset));
        const found = await collect(this.#accounts.transactions({ ...query, limit, after: after?.cursor }));
        this.#assertTransactions(found, (query.newestFirst ? matches.toReversed() : matches).slice(0, limit), query);
        return found.length === limit && random.chance(0.7) ? pageAfter(found.at(-1)) : undefined;
      };
    return pageAfter();
  }

  #assertTransactions(found: readonly AccountTransaction[], versions: readonly Version[], query?: unknown): void {
    const { model, log } = this.#history;
    const expected = versions.map((version, at) => {
      const { offset, timestamp, outcome, legs, effectiveAt, tags, changed, reverses, attempt, operations, books } = version;
      const { place, type, data } = log[offset - 1] ?? assert.fail(`offset ${offset} is in the log`);
      // The keys of `open` and of expiries are generated.
      const key = version.key.startsWith('key-') ? version.key : found[at]?.key;
      const details = {
        offset,
        cursor: place,
        key,
        type,
        timestamp,
        data: Buffer.from(data),
        effectiveAt,
        tags,
        changed,
        reverses,
        ...refundLinksOf(version),
        ...refundStatusOf(model.books, version),
        legs,
        assets: Object.fromEntries(Object.entries(assetsOf(version)).filter(([id]) => isMoved(version, id))),
      };
      if ('declined' in outcome)
        return { ...details, status: 'declined', holds: [], balances: {}, declined: { ...outcome.declined, ...attempt } };
      const closed = operations[0]?.kind === 'closePeriod' && { closedBefore: books.closedBefore };
      return {
        ...details,
        status: 'committed',
        holds: outcome.holds,
        balances: outcome.balances,
        ...(version.refundedLegs.length > 0 && { refundedLegs: version.refundedLegs }),
        ...(version.forcedLegs.length > 0 && { forcedLegs: version.forcedLegs }),
        ...closed,
      };
    });
    assert.deepEqual({ query, transactions: found }, { query, transactions: expected });
  }

  async #comparePast(bounds: AccountGetOptions): Promise<void> {
    const { model, log } = this.#history;
    const { asOf = log.length, effectiveBefore } = bounds;
    const offset = asOf instanceof Date ? log.findLastIndex(({ timestamp }) => timestamp <= +asOf) + 1 : asOf;
    const accounts = pastAccountsOf(model, { asOf: offset, effectiveBefore: effectiveBefore?.getTime() });
    const prefix = this.#random.pick(['', ...PREFIXES]);
    const totals = await this.#accounts.totals({ ...bounds, prefix });
    const final = this.#checkFinal(bounds, { offset, final: totals.final });
    const ids = [...model.books.accounts.keys(), 'unknown'].sort(compareBytes);
    const balances = ids
      .map((id) => accounts.get(id))
      .map((account) => account && { id: account.id, asset: account.asset, balance: balanceOf(account), offset, final });
    const found = {
      totals,
      get: await this.#accounts.get(ids, bounds),
      list: await collect(this.#accounts.list({ ...bounds, prefix })),
      tree: await this.#accounts.tree({ ...bounds, prefix }),
    };
    const { closedBefore } = model.books;
    const expected = {
      totals: { offset, final, ...(Number.isFinite(closedBefore) && { closedBefore }), assets: totalsOf({ accounts }, prefix) },
      get: balances,
      list: balances.filter((balance) => balance?.id.startsWith(prefix)),
      tree: { offset, final, children: treeOf(accounts, prefix) },
    };
    assert.deepEqual({ bounds, prefix, ...found }, { bounds, prefix, ...expected });
    if (final) this.#finals.push({ bounds, balances: nonZeroOf(found.get) });
  }

  /** Returns the expected `final`. An empty entry may have passed `asOf`, so sometimes either is valid. */
  #checkFinal({ asOf, effectiveBefore }: AccountGetOptions, found: { offset: number; final: boolean | undefined }): boolean {
    const { model, log } = this.#history;
    const isClosed = effectiveBefore !== undefined && +effectiveBefore <= model.books.closedBefore;
    const isPast =
      asOf instanceof Date ? found.offset < log.length || (found.final === true && +asOf < this.#testing.clock.now()) : asOf !== undefined;
    this.#seen.add(isPast ? 'final by asOf' : isClosed ? 'final by a close' : 'not final');
    return isPast || isClosed;
  }

  async #nonZero(bounds: AccountGetOptions): Promise<unknown> {
    return nonZeroOf(await collect(this.#accounts.list(bounds)));
  }

  /** At least one of the bounds is set. */
  #bounds(): AccountGetOptions {
    const { model, log } = this.#history;
    const random = this.#random;
    const times = [Math.max(0, someTime(model, random)), this.#testing.clock.now() + random.integer(-1, 1)];
    const asOf = anyOf(random, [undefined, undefined, random.integer(0, log.length), ...times.map((time) => new Date(time))]);
    const closed =
      Number.isFinite(model.books.closedBefore) && random.chance(0.2) ? model.books.closedBefore + random.integer(0, 1) : undefined;
    return { asOf, effectiveBefore: asOf === undefined || random.chance(0.6) ? new Date(closed ?? someTime(model, random)) : undefined };
  }

  #timeRange(earliest = Number.NEGATIVE_INFINITY): (Date | undefined)[] {
    const time = () => Math.max(earliest, someTime(this.#history.model, this.#random));
    return [time(), time()].sort((one, other) => one - other).map((bound) => (this.#random.chance(0.5) ? new Date(bound) : undefined));
  }
}

function nonZeroOf(balances: readonly ({ readonly id: string; readonly balance: bigint } | undefined)[]): unknown {
  return balances.flatMap((account) => (account === undefined || account.balance === 0n ? [] : [[account.id, account.balance]]));
}

function isMoved({ outcome }: Parameters<typeof assetsOf>[0], id: string): boolean {
  return 'legs' in outcome && [...outcome.legs, ...outcome.holds].some(({ from, to }) => from === id || to === id);
}
