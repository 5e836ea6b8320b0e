// One client's random reads by tag, by key and by value date, with the model's result for each. A statement or a search
// that has more pages is continued by a later read, on any node.

import { isDeepStrictEqual } from 'node:util';
import { byteStringOf, textOfBytes } from '@ledgerline/client/internal';
import type { Random } from '../../cmd/shared/random.ts';
import type {
  AssetTotal,
  DatedStatementQuery,
  FoundTransaction,
  LogBound,
  PastQuery,
  SearchQuery,
  StatementLine,
} from '../../consensus/ports/account-reads.ts';
import { AHEAD_MS_MAX, balanceOf, type Reference, totalsOf, type Version } from '../support/account-books.ts';
import type { AccountModel } from '../support/account-model.ts';
import {
  anyOf,
  assetsOf,
  compareByDate,
  compareBytes,
  matchesOf,
  pastAccountsOf,
  someTags,
  someTime,
  statementOf,
  treeOf,
} from '../support/account-reports.ts';
import { amountsOf, refundLinksOf, refundStatusOf } from '../support/refund-model.ts';
import type { AccountQueries, Read } from './account-queries.ts';
import { encodedTagsOf, holdIdOf, referenceOf, tagsOf } from './account-wire.ts';
import { type CommittedLog, textOf } from './committed-log.ts';

type PastBounds = Pick<PastQuery, 'asOf' | 'effectiveBefore'>;
type NextRead = (node: AccountQueries) => Promise<Read | undefined>;
type Refunds = Pick<FoundTransaction, 'reversible' | 'reversalOffsets'> & { readonly reversedBy: Reference | undefined };

const PAGE_LIMITS = [1, 2, 3, 10, 40];
const RECENT_CURSORS = 4;
const NO_REFUNDS: Refunds = { reversedBy: undefined, reversible: [], reversalOffsets: [] };

export class BookkeepingReads {
  readonly #committed: CommittedLog;
  readonly #model: AccountModel;
  readonly #random: Random;
  #nextPage: NextRead | undefined;
  /** The queries for later pages of statements, whose running balances the nodes may have kept. */
  readonly #cursors: DatedStatementQuery[] = [];

  constructor(committed: CommittedLog, random: Random) {
    this.#committed = committed;
    this.#model = committed.accounts.model;
    this.#random = random;
  }

  /** Returns the read of the next page, if the last statement or search has one. */
  takeNextPage(): NextRead | undefined {
    const read = this.#nextPage;
    this.#nextPage = undefined;
    return read;
  }

  async balances(node: AccountQueries, ids: readonly string[]): Promise<Read | undefined> {
    const { asOf } = this.#bounds(node);
    const bounds = { asOf, effectiveBefore: someTime(this.#model, this.#random) };
    const query = { kind: 'datedBalances', ids: ids.map(byteStringOf), ...bounds } as const;
    const answer = await node.query(query, () => this.#firstNeeded(bounds, 0));
    if (answer?.kind !== 'balances') return undefined;
    const { offset, final, balances } = answer;
    const expected = (model: AccountModel) => {
      const accounts = pastAccountsOf(model, { ...bounds, asOf: offset });
      const asked = ids.slice(0, Math.max(1, balances.length)).map((id) => accounts.get(id));
      return { ...this.#expectedEnd(node, bounds, answer), balances: asked.map((account) => account && balanceOf(account)) };
    };
    const found = { offset, final, balances: balances.map((past) => past?.balance) };
    return { kind: 'dated balances', offset: undefined, found, expected };
  }

  /** Often repeats the bounds of an earlier report, whose sums the node may have kept. */
  async report(node: AccountQueries, bounds = this.#bounds(node)): Promise<Read | undefined> {
    const random = this.#random;
    const prefix = random.pick(['', 'users:']);
    const report = random.pick([
      { kind: 'totals', prefix },
      { kind: 'list', prefix, after: '' },
      { kind: 'tree', prefix, delimiters: ':', after: '', limit: 100 },
    ] as const);
    const answer = await node.scan({ kind: 'past', ...bounds, report }, () => this.#firstNeeded(bounds, AHEAD_MS_MAX));
    if (answer === undefined) return undefined;
    if (random.chance(0.4)) this.#nextPage = (next) => this.report(next, bounds);
    const { offset, final } = answer;
    const items = {
      totals: assetTotalsOf(answer.totals),
      list: answer.accounts.map((account) => account && [textOfBytes(account.id), account.debits, account.credits]),
      tree: answer.children.map(({ name, totals, ...child }) => ({ ...child, name: textOfBytes(name), assets: assetTotalsOf(totals) })),
    }[report.kind];
    const expected = (model: AccountModel) => {
      const accounts = pastAccountsOf(model, { ...bounds, asOf: offset });
      const listed = [...accounts.values()].filter(({ id }) => id.startsWith(prefix)).sort((one, other) => compareBytes(one.id, other.id));
      const reports = {
        totals: totalsOf({ accounts }, prefix),
        list: listed.map(({ id, debits, credits }) => [id, debits, credits]),
        tree: treeOf(accounts, prefix),
      };
      return { ...this.#expectedEnd(node, bounds, answer), items: reports[report.kind] };
    };
    return { kind: 'past report', offset: undefined, found: { offset, final, items }, expected };
  }

  statement(node: AccountQueries, id: string): Promise<Read | undefined> {
    const random = this.#random;
    if (this.#cursors.length > 0 && random.chance(0.4)) return this.#statementPage(node, random.pick(this.#cursors.slice(-RECENT_CURSORS)));
    // Late postings precede only the cursors that are near the present, because earlier periods are closed.
    const isPresent = random.chance(0.5);
    const [since, until] = isPresent ? [undefined, this.#committed.timestamp + 1] : this.#timeRange();
    const order = isPresent ? { limit: 1, newestFirst: true } : { limit: random.pick(PAGE_LIMITS), newestFirst: random.chance(0.3) };
    const page = { ...order, after: undefined, untilOffset: undefined };
    return this.#statementPage(node, { kind: 'datedStatement', account: byteStringOf(id), since, until, ...page });
  }

  search(node: AccountQueries, hold?: string): Promise<Read | undefined> {
    const random = this.#random;
    const [sinceTime, untilTime] = this.#timeRange();
    const since = anyOf(random, [timeBound(sinceTime), offsetBound(Math.min(node.firstOffset, node.floor + 1))]);
    const until = anyOf(random, [undefined, timeBound(untilTime), offsetBound(random.integer(1, node.floor + 1))]);
    const afterOffset = node.floor > 0 && random.chance(0.2) ? random.integer(1, node.floor) : undefined;
    const page = { limit: random.pick(PAGE_LIMITS), newestFirst: random.chance(0.5), declined: random.chance(0.5) };
    const query: SearchQuery = {
      kind: 'transactions',
      tags: encodedTagsOf(someTags(this.#model, random)),
      since,
      until,
      afterOffset,
      ...page,
    };
    const whole = { tags: '', since: undefined, until: undefined, afterOffset: undefined };
    const asked = hold === undefined ? query : { ...query, ...(random.chance(0.6) && whole), hold: holdIdOf(hold) };
    return this.#searchPage(node, asked, (version) => isWithin(version, asked));
  }

  /** Reads the named key of any committed transaction, which may be a void or have no account operations. */
  async transaction(node: AccountQueries): Promise<Read | undefined> {
    const committed = this.#committed.transactions[this.#someOffset(node)];
    const named = committed?.key.startsWith('named:') === true ? committed : undefined;
    const id = named === undefined ? new Uint8Array(16) : Buffer.from(named.key.slice('named:'.length), 'latin1');
    const answer = await node.query(
      { kind: 'transaction', key: { kind: 'named', id, bytes: new Uint8Array(0) } },
      named && (() => named.offset),
    );
    if (answer?.kind !== 'transactions') return undefined;
    const expected = () => (named === undefined ? [] : [this.#expectedTransaction(node, named.offset, answer.transactions[0])]);
    return { kind: 'transaction', offset: undefined, found: answer.transactions.map(transactionOf), expected };
  }

  async #statementPage(node: AccountQueries, query: DatedStatementQuery): Promise<Read | undefined> {
    const { since = Number.NEGATIVE_INFINITY, until = Number.POSITIVE_INFINITY, after, newestFirst, limit } = query;
    const remaining = (asOf: number) => {
      const lines = statementOf(this.#model, textOfBytes(query.account), { asOf, isByDate: true })
        .filter(({ effectiveAt }) => effectiveAt >= since && effectiveAt < until)
        .filter((line) => after === undefined || compareByDate(line, after) * (newestFirst ? -1 : 1) > 0);
      return newestFirst ? lines.toReversed() : lines;
    };
    const firstNeeded = () => {
      const times = [query.since, query.until, after?.effectiveAt].filter((time) => time !== undefined);
      const offsets = [after?.offset, query.untilOffset].filter((offset) => offset !== undefined);
      const lines = remaining(Number.POSITIVE_INFINITY);
      return Math.min(...times.map((time) => this.#lastOffsetAt(time - 1)), ...offsets, ...lines.map(({ offset }) => offset));
    };
    const answer = await node.query(query, firstNeeded);
    if (answer?.kind !== 'statement') return undefined;
    const { untilOffset, more } = answer;
    const lines = answer.lines.map(lineOf);
    const last = lines.at(-1);
    if (more && last !== undefined) {
      // With a cursor alone, the next page also reflects the postings that have committed meanwhile.
      const position = { effectiveAt: last.effectiveAt, offset: last.offset, leg: last.leg };
      const next = { ...query, after: position, untilOffset: undefined };
      this.#cursors.push(next);
      const isPinned = this.#random.chance(0.4);
      this.#nextPage = (other) => this.#statementPage(other, isPinned ? { ...next, untilOffset } : next);
    }
    const expected = () => ({
      untilOffset: query.untilOffset ?? untilOffset,
      lines: remaining(untilOffset - 1).slice(0, more ? Math.min(Math.max(1, lines.length), limit ?? lines.length) : undefined),
    });
    const offset = query.untilOffset === undefined ? untilOffset - 1 : undefined;
    return { kind: after === undefined ? 'dated statement' : 'later page', offset, found: { untilOffset, lines }, expected };
  }

  /**
   * `isWanted` has the bounds of the first page, and excludes what earlier pages have returned. `widened` has the times
   * that preceded the log of the first node. As client.proto requires, the reader applies them to later pages.
   */
  async #searchPage(
    node: AccountQueries,
    query: SearchQuery,
    isWanted: (version: Version) => boolean,
    widened: Partial<Pick<SearchQuery, 'since' | 'until'>> = {},
  ): Promise<Read | undefined> {
    const hold = query.hold && textOfBytes(query.hold.id);
    const matches = () => matchesOf(this.#model, { tags: tagsOf(query.tags), declined: query.declined, hold });
    const firstNeeded = () => {
      // A time in the compacted part of the log has no known offset, so every earlier match is a candidate.
      const { since } = query;
      const from = since?.kind === 'offset' ? since.offset : 1;
      if (hold !== undefined) return this.#model.placementOf(hold)?.offset ?? Number.POSITIVE_INFINITY;
      const first = query.tags === '' ? from : matches().find(({ offset }) => offset >= from)?.offset;
      return Math.max(first ?? Number.POSITIVE_INFINITY, since?.kind === 'time' ? this.#lastOffsetAt(since.time - 1) : 0);
    };
    const answer = await node.query(query, firstNeeded);
    if (answer?.kind !== 'transactions') return undefined;
    const { rest } = answer;
    const transactions = answer.transactions.filter((found) => isWithinBounds(found, widened));
    const isLeft = ({ offset }: Version) => rest !== undefined && offset >= rest.since && offset < rest.until;
    if (rest !== undefined) {
      const next = { ...query, since: offsetBound(rest.since), until: offsetBound(rest.until), afterOffset: undefined };
      const ifCompacted = (bound: LogBound | undefined) =>
        bound?.kind === 'time' && this.#lastOffsetAt(bound.time - 1) < node.firstOffset ? bound : undefined;
      const times = { since: ifCompacted(query.since), until: ifCompacted(query.until), ...widened };
      this.#nextPage = (other) => this.#searchPage(other, next, (version) => isWanted(version) && isLeft(version), times);
    }
    // The response has no offset. It must include at least what was committed before the call.
    const end = Math.max(node.floor, ...transactions.map(({ offset }) => offset));
    const expected = () => {
      const page = matches().filter((version) => version.offset <= end && isWanted(version) && !isLeft(version));
      return (query.newestFirst ? page.toReversed() : page).map(({ offset }, at) =>
        this.#expectedTransaction(node, offset, transactions[at]),
      );
    };
    return { kind: hold === undefined ? 'search' : 'history of a hold', offset: end, found: transactions.map(transactionOf), expected };
  }

  #expectedTransaction(node: AccountQueries, offset: number, found: FoundTransaction | undefined): ReturnType<typeof transactionOf> {
    const { bytes = '', outcome, index = 0 } = this.#committed.transactions[offset] ?? {};
    const version = this.#model.versions.find((other) => other.offset === offset);
    return {
      offset,
      timestamp: this.#committed.entries[index]?.timestamp ?? 0,
      bytes: bytes + (outcome === undefined ? '' : textOf(outcome.bytes)),
      assets: version === undefined ? {} : assetsOf(version),
      refunds: version === undefined ? NO_REFUNDS : this.#expectedRefunds(node, version, found && transactionOf(found).refunds),
    };
  }

  /** A refund that commits during the call may be missing. A node may omit `reversible` if all or nothing is left. */
  #expectedRefunds({ floor }: AccountQueries, version: Version, found = NO_REFUNDS): Refunds {
    const refundsAt = (offset: number): Refunds => {
      const { reversedBy, reversible, reversalOffsets = [] } = refundStatusOf(this.#model.booksAt(offset), version);
      const isImplied = (reversedBy ?? version.reinstates) !== undefined || isDeepStrictEqual(reversible, amountsOf(version.legs));
      return { reversedBy, reversible: isImplied && found.reversible.length === 0 ? [] : reversible, reversalOffsets };
    };
    return refundsAt(Math.max(floor, found.reversedBy?.offset ?? 0, ...found.reversalOffsets));
  }

  /**
   * The valid `offset` and `final` that are closest to those of the response. A result must be final if it was before
   * the call, and may be final only if no later transaction can change it.
   */
  #expectedEnd(node: AccountQueries, bounds: PastBounds, found: { readonly offset: number; readonly final: boolean }) {
    const { asOf, effectiveBefore = Number.POSITIVE_INFINITY } = bounds;
    if (asOf?.kind === 'offset') return { offset: asOf.offset, final: true };
    const time = asOf?.time ?? Number.POSITIVE_INFINITY;
    const last = this.#lastOffsetAt(time);
    const offset = Math.min(last, Math.max(found.offset, node.floor));
    const isClosedAt = (at: number) => this.#model.booksAt(at).closedBefore >= effectiveBefore;
    const wasFinal = last < node.floor || isClosedAt(node.floor);
    const isFinal = (offset === last && this.#committed.timestamp > time) || isClosedAt(offset);
    return { offset, final: wasFinal || (isFinal && found.final) };
  }

  /** A read by value date needs the log from `marginMs` before its bound. */
  #firstNeeded({ asOf, effectiveBefore = Number.POSITIVE_INFINITY }: PastBounds, marginMs: number): number {
    const known = asOf?.kind === 'offset' ? asOf.offset + 1 : this.#lastOffsetAt(asOf?.time ?? Number.POSITIVE_INFINITY);
    return Math.min(known, this.#lastOffsetAt(effectiveBefore - marginMs - 1));
  }

  /** The last offset whose timestamp is at most `time`. */
  #lastOffsetAt(time: number): number {
    const entry = this.#committed.entries.findLast((other) => other !== undefined && other.timestamp <= time);
    return entry === undefined ? 0 : entry.firstOffset + entry.count - 1;
  }

  /** At least one of the bounds is set. */
  #bounds(node: AccountQueries): PastBounds {
    const random = this.#random;
    const time = () => someTime(this.#model, random);
    const known = random.chance(0.5) ? Math.max(0, time()) : this.#committed.timestamp + random.pick([0, 200, 5_000]);
    const asOf = anyOf(random, [undefined, timeBound(known), timeBound(known), offsetBound(this.#someOffset(node))]);
    return { asOf, effectiveBefore: asOf === undefined || random.chance(0.5) ? time() : undefined };
  }

  /** Usually one that the node retains. */
  #someOffset({ floor, firstOffset }: AccountQueries): number {
    return this.#random.integer(Math.min(floor, Math.max(0, firstOffset - 10)), floor);
  }

  #timeRange(): (number | undefined)[] {
    const times = [someTime(this.#model, this.#random), someTime(this.#model, this.#random)].sort((one, other) => one - other);
    return times.map((time) => (this.#random.chance(0.5) ? time : undefined));
  }
}

export function lineOf({
  offset,
  timestamp,
  key,
  effectiveAt = timestamp,
  tags,
  reverses,
  leg,
  counterparty,
  amount,
  balance,
  ...links
}: StatementLine) {
  const details = { effectiveAt, tags: tagsOf(tags), reverses: reverses.map(referenceOf), ...refundLinksOf(links, referenceOf) };
  return { ...referenceOf({ key, offset }), timestamp, ...details, leg, counterparty: textOfBytes(counterparty), amount, balance };
}

export function assetTotalsOf(totals: readonly AssetTotal[]): ReturnType<typeof totalsOf> {
  return Object.fromEntries(
    totals.map(({ asset, debits, credits }) => [textOfBytes(asset), { debits, credits, balance: credits - debits }]),
  );
}

function transactionOf({ offset, timestamp, transaction, outcome, assets, reversedBy, reversible, reversalOffsets }: FoundTransaction) {
  return {
    offset,
    timestamp,
    bytes: textOf(transaction) + textOf(outcome),
    assets: Object.fromEntries(assets.map(({ id, asset }) => [textOfBytes(id), textOfBytes(asset)])),
    refunds: { reversedBy: reversedBy && referenceOf(reversedBy), reversible, reversalOffsets },
  };
}

function isWithin(version: Version, query: SearchQuery): boolean {
  const { afterOffset, newestFirst } = query;
  if (afterOffset !== undefined && (newestFirst ? version.offset >= afterOffset : version.offset <= afterOffset)) return false;
  return isWithinBounds(version, query);
}

function isWithinBounds(
  { offset, timestamp }: Pick<Version, 'offset' | 'timestamp'>,
  { since, until }: Partial<Pick<SearchQuery, 'since' | 'until'>>,
): boolean {
  const isBefore = (bound: LogBound) => (bound.kind === 'offset' ? offset < bound.offset : timestamp < bound.time);
  return (since === undefined || !isBefore(since)) && (until === undefined || isBefore(until));
}

function timeBound(time: number | undefined): LogBound | undefined {
  return time === undefined ? undefined : { kind: 'time', time };
}

function offsetBound(offset: number): LogBound {
  return { kind: 'offset', offset };
}
