// Implements the account reads of one partition, and paginates them. account-results.ts converts the responses.

import { withJson } from '../../protocol/account-json.ts';
import type {
  WireAccountScan,
  WireAccountState,
  WireAssetTotal,
  WireOpenHold,
  WireReport,
  WireScanPart,
  WireStatementLine,
  WireTreeChild,
} from '../../protocol/codec-account-reads.ts';
import { ACCOUNT_READ_IDS_MAX } from '../../protocol/codec-account-reads.ts';
import { type ByteString, textOfBytes } from '../../protocol/messages-accounts.ts';
import type { CallOptions } from '../api/api.ts';
import type { AccountKey } from '../api/api-account-inputs.gen.ts';
import type {
  Account,
  AccountBalance,
  AccountGetOptions,
  AccountGrant,
  AccountHold,
  AccountHoldDetails,
  AccountHoldsOptions,
  AccountListOptions,
  AccountMovement,
  AccountMovementsOptions,
  AccountPrefixOptions,
  AccountStatementLine,
  AccountStatementOptions,
  AccountTotals,
  AccountTransaction,
  AccountTransactionsOptions,
  AccountTree,
  AccountTreeOptions,
} from '../api/api-account-reads.ts';
import { invalid, unexpectedAnswer } from '../api/errors.ts';
import { type ClientContext, withScope } from '../cluster/call-scope.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { boundToCluster, CursorFormatter, positionInCluster } from '../input/cursor.ts';
import { isKeyHandle, partitionedKey } from '../input/keys.ts';
import { checkKeyForm } from '../input/suspicious-keys.ts';
import { namedKey } from '../input/transaction-input.ts';
import { checkOptionNames } from '../input/unknown-options.ts';
import { checkEndTimes } from '../input/unset-time.ts';
import { BatchedReads } from '../read/batched-reads.ts';
import { type Listing, listAccounts, listMovements } from './account-listings.ts';
import {
  type AccountReadOptions,
  type Answered,
  checkCursorHistory,
  checkNotAborted,
  queryAccounts,
  queryInScope,
  scanAccounts,
} from './account-read-calls.ts';
import {
  checkAccountId,
  checkAccountIds,
  checkIdPart,
  checkLimit,
  checkPast,
  checkPeriod,
  checkReadOptions,
  checkReportOptions,
  checkSearch,
  checkStatement,
  checkTree,
  cursorOf,
  datedCursorOf,
  type HoldPosition,
  holdCursorOf,
  type PastBounds,
  parseHoldCursor,
  positionAfter,
  type Search,
  type StatementQuery,
} from './account-read-input.ts';
import { accountOf, assetsOf, grantOf, lineOf, type PageSource, transactionOf } from './account-results.ts';
import { boundToLine, checkRestored, checkRolledBack, type LineMark, markOfLine } from './line-history.ts';
import { PageReader } from './page-reader.ts';

const UINT32_MAX = 2 ** 32 - 1;
/** Begins the substitute for a hold id that is hidden from a scoped caller. UTF-8 never contains this byte. */
const HIDDEN_ID = '\xff';

/**
 * An internal option of `get` for a list of up to `ACCOUNT_READ_IDS_MAX` ids: it returns each `WireAccountState`.
 * Parsing the metadata would round its large numbers.
 */
export const RAW_ACCOUNTS = Symbol.for('ledgerline.rawAccounts');

type Found = Account | AccountBalance | undefined;

interface Page<Position> {
  readonly after: Position;
  readonly limit: number | undefined;
}

/** `AccountReads` declares the overloads of `get` and `list`. */
export class AccountReader {
  readonly #context: ClientContext;
  readonly #partition: number;
  readonly #gets: BatchedReads<ByteString, WireAccountState | undefined>;

  constructor(context: ClientContext, partition: number) {
    this.#context = context;
    this.#partition = partition;
    this.#gets = new BatchedReads(context, partition, async ({ keys: ids, scope }) => {
      const { answer } = await queryInScope(context, { query: { kind: 'get', ids }, kind: 'accounts' }, scope);
      if (answer.accounts.length !== ids.length) throw unexpectedAnswer();
      return { values: answer.accounts, offset: answer.offset };
    });
  }

  async get(idOrIds: string | readonly string[], options: AccountGetOptions = {}): Promise<Found | Found[]> {
    checkOptionNames('accounts.get', options);
    const call = checkReadOptions(options, this.#partition);
    const past = checkPast(options);
    const isList = Array.isArray(idOrIds);
    const ids = checkAccountIds(isList ? idOrIds : [idOrIds]);
    if (RAW_ACCOUNTS in options)
      return (await queryAccounts(this.#context, { query: { kind: 'get', ids }, kind: 'accounts' }, call)).answer.accounts as never;
    const found = await (past === undefined ? this.#accounts(ids, call) : this.#balances(ids, past, call));
    if (found.length !== ids.length) throw unexpectedAnswer();
    return isList ? found : found[0];
  }

  list(options: AccountListOptions & AccountGetOptions = {}): AsyncIterable<Account | AccountBalance> {
    checkOptionNames('accounts.list', options);
    const call = checkReportOptions(options, this.#partition);
    const past = checkPast(options, { allowsNull: true });
    const prefix = checkIdPart(options.prefix, 'prefix');
    const page = { after: checkIdPart(options.after, 'after'), limit: checkLimit(options.limit), past };
    return { [Symbol.asyncIterator]: () => this.#list({ prefix, ...page }, call) };
  }

  holds(id: string, options: AccountHoldsOptions = {}): AsyncIterable<AccountHold> {
    checkOptionNames('accounts.holds', options);
    const call = checkReadOptions(options, this.#partition);
    const account = checkAccountId(id);
    const after = options.after === undefined ? undefined : parseHoldCursor(options.after, this.#partition);
    const page = { after, cursor: options.after, limit: checkLimit(options.limit) };
    return { [Symbol.asyncIterator]: () => this.#holds(account, page, call) };
  }

  async getHold(id: string, options: CallOptions = {}): Promise<AccountHoldDetails | undefined> {
    checkOptionNames('accounts.getHold', options);
    const call = checkReadOptions(options, this.#partition);
    const query = { kind: 'hold', id: checkAccountId(id, 'a hold id') } as const;
    const { hold } = (await queryAccounts(this.#context, { query, kind: 'hold' }, call)).answer;
    if (hold === undefined) return undefined;
    const { from, to, state, amount, captured, expiresAt, placedAt } = hold;
    return withJson({ id, from: textOfBytes(from), to: textOfBytes(to), state, amount, captured, expiresAt, offset: placedAt });
  }

  statement(id: string, options: AccountStatementOptions = {}): AsyncIterable<AccountStatementLine> {
    checkOptionNames('accounts.statement', options);
    const call = checkReadOptions(options, this.#partition);
    const query = checkStatement(id, options, this.#partition);
    const mark = markOfLine(options.after);
    return { [Symbol.asyncIterator]: () => this.#statement(query, mark, call) };
  }

  async transaction(key: AccountKey, options: CallOptions = {}): Promise<AccountTransaction | undefined> {
    checkOptionNames('accounts.transaction', options);
    const partition = this.#partition;
    const call = checkReadOptions(options, partition);
    checkKeyForm(key);
    const query = { kind: 'transaction', key: isKeyHandle(key) ? partitionedKey(key, partition, partition).wire : namedKey(key) } as const;
    const [found] = (await queryAccounts(this.#context, { query, kind: 'transactions' }, call)).answer.transactions;
    return found && transactionOf(found, this.#pageSource());
  }

  transactions(options: AccountTransactionsOptions = {}): AsyncIterable<AccountTransaction> {
    const call = checkReadOptions(options, this.#partition);
    const search = checkSearch(options, this.#partition);
    checkEndTimes(options);
    return { [Symbol.asyncIterator]: () => this.#transactions(search, call) };
  }

  async totals(options: AccountPrefixOptions & AccountGetOptions = {}): Promise<AccountTotals> {
    checkOptionNames('accounts.totals', options);
    const call = checkReportOptions(options, this.#partition);
    const past = checkPast(options, { allowsNull: true });
    const prefix = checkIdPart(options.prefix, 'prefix');
    let totals: WireAssetTotal[] = [];
    let end: Omit<AccountTotals, 'assets'> = { offset: 0 };
    const restart = () => {
      totals = [];
      return reportOf({ kind: 'totals', prefix }, past);
    };
    for await (const part of scanAccounts(this.#context, restart, call)) {
      const { closedBefore } = part;
      end = { ...endOf(part, past), ...(closedBefore !== undefined && { closedBefore }) };
      totals.push(...part.totals);
    }
    return { ...end, assets: assetsOf(totals) };
  }

  async tree(options: AccountTreeOptions = {}): Promise<AccountTree> {
    checkOptionNames('accounts.tree', options);
    const call = checkReportOptions(options, this.#partition);
    const past = checkPast(options, { allowsNull: true });
    const query = checkTree(options);
    let found: (WireTreeChild & { readonly totals: WireAssetTotal[] })[] = [];
    let end = { offset: 0 };
    const restart = () => {
      found = [];
      return reportOf(query, past);
    };
    for await (const part of scanAccounts(this.#context, restart, call)) {
      end = endOf(part, past);
      for (const child of part.children) {
        const previous = found.at(-1);
        if (previous?.name === child.name) previous.totals.push(...child.totals);
        else found.push({ ...child, totals: [...child.totals] });
      }
    }
    const children = found.map(({ name, isGroup, accounts, totals }) => ({
      name: textOfBytes(name),
      isGroup,
      accounts,
      assets: assetsOf(totals),
    }));
    return { ...end, children };
  }

  movements(options: AccountMovementsOptions): AsyncIterable<AccountMovement> {
    checkOptionNames('accounts.movements', options);
    const call = checkReportOptions(options, this.#partition);
    const period = checkPeriod(options);
    const prefix = checkIdPart(options.prefix, 'prefix');
    const page = { prefix, after: checkIdPart(options.after, 'after'), limit: checkLimit(options.limit) };
    return { [Symbol.asyncIterator]: () => listMovements(this.#context, { ...page, ...period }, call) };
  }

  async grants(options: CallOptions = {}): Promise<AccountGrant[]> {
    checkOptionNames('accounts.grants', options);
    const call = checkReadOptions(options, this.#partition);
    const { answer } = await queryAccounts(this.#context, { query: { kind: 'grants' }, kind: 'grants' }, call);
    return answer.grants.map(grantOf);
  }

  async #accounts(ids: readonly ByteString[], call: AccountReadOptions): Promise<(Account | undefined)[]> {
    if (ids.length <= ACCOUNT_READ_IDS_MAX) {
      const { values, offset } = await withScope(this.#context, call, (scope) =>
        this.#gets.read({ keys: ids, isLinearizable: true, scope }),
      );
      return values.map((account) => account && accountOf(account, offset));
    }
    let accounts: (Account | undefined)[] = [];
    // A retry reads at a different offset, so it starts from the beginning.
    const restart = () => {
      accounts = [];
      return { kind: 'get', ids } as const;
    };
    for await (const part of scanAccounts(this.#context, restart, call))
      for (const account of part.accounts) accounts.push(account && accountOf(account, part.offset));
    return accounts;
  }

  async #balances(ids: readonly ByteString[], past: PastBounds, call: AccountReadOptions): Promise<(AccountBalance | undefined)[]> {
    const balances: (AccountBalance | undefined)[] = [];
    let bounds = past;
    let final: boolean | undefined;
    let node: NodeConnection | undefined;
    do {
      const rest = ids.slice(balances.length, balances.length + ACCOUNT_READ_IDS_MAX);
      const query =
        bounds.effectiveBefore === undefined
          ? ({ kind: 'balances', ids: rest, asOf: bounds.asOf } as const)
          : ({ kind: 'datedBalances', ids: rest, ...bounds } as const);
      const page: Answered<'balances'> = await queryAccounts(this.#context, { query, kind: 'balances', node }, call);
      const { offset, balances: found } = page.answer;
      if (found.length === 0 && rest.length > 0) throw unexpectedAnswer();
      final ??= page.answer.final;
      for (const [at, one] of found.entries()) {
        const id = textOfBytes(rest[at] ?? '');
        balances.push(one && withJson({ id, asset: textOfBytes(one.asset), balance: one.balance, offset, final }));
      }
      bounds = { ...past, asOf: { kind: 'offset', offset } };
      node = page.node;
    } while (balances.length < ids.length);
    return balances;
  }

  async *#list(listing: Listing, call: AccountReadOptions): AsyncGenerator<Account | AccountBalance, void> {
    for await (const batch of listAccounts(this.#context, listing, call)) {
      for (const { account, offset, final } of batch) {
        checkNotAborted(call);
        const { id, asset, debits, credits } = account;
        if (listing.past === undefined) yield accountOf(account, offset);
        else yield withJson({ id: textOfBytes(id), asset: textOfBytes(asset), balance: credits - debits, offset, final });
      }
    }
  }

  async *#holds(
    account: ByteString,
    page: Page<HoldPosition | undefined> & { readonly cursor: string | undefined },
    call: AccountReadOptions,
  ): AsyncGenerator<AccountHold, void> {
    positionInCluster(page.cursor, this.#context.cluster.id);
    let { after, limit: left = Number.POSITIVE_INFINITY } = page;
    if (left === 0) return;
    // The transaction of the last hold is read again, because it may have placed further holds.
    const rest = () => ({ kind: 'holds', account, afterOffset: after === undefined ? 0 : after.placedAt - 1 }) as const;
    for await (const { holds, offset, isLast } of scanAccounts(this.#context, rest, call)) {
      if (isLast && after !== undefined && after.placedAt > offset)
        throw invalid(
          `the cursor is at offset ${after.placedAt}, but the log ends at offset ${offset}: it is from another cluster or history`,
        );
      // A node never splits the holds of one transaction across parts.
      for (const hold of withPositions(holds).sort(compareHolds)) {
        if (after !== undefined && compareHolds(hold, after) <= 0) continue;
        checkNotAborted(call);
        after = hold;
        const { id, from, to, amount, expiresAt } = hold;
        const cursor = boundToCluster(holdCursorOf(this.#partition, hold), this.#context.cluster.id);
        const fields = { from: textOfBytes(from), to: textOfBytes(to), amount, expiresAt, cursor, offset };
        yield withJson(id.startsWith(HIDDEN_ID) ? (fields as AccountHold) : { id: textOfBytes(id), ...fields });
        if (--left === 0) return;
      }
    }
  }

  async *#statement(
    first: StatementQuery,
    mark: LineMark | undefined,
    call: AccountReadOptions,
  ): AsyncGenerator<AccountStatementLine, void> {
    if (mark !== undefined) await checkRestored(this.#context, mark, first.account, call);
    const cursorAt = first.kind === 'statement' ? cursorOf : datedCursorOf;
    const pages = new PageReader(this.#context, 'statement', call);
    let left = first.limit ?? Number.POSITIVE_INFINITY;
    let query = withLimit(first, left);
    try {
      for (let unchecked = mark; left > 0; unchecked = undefined) {
        const { answer, node } = await pages.read(query);
        if (unchecked !== undefined && node !== undefined) await checkRolledBack(this.#context, unchecked, node, call);
        const { lines, more, untilOffset } = answer;
        const last = lines.at(-1);
        left = more ? left - lines.length : 0;
        if (left > 0) {
          if (last === undefined) throw unexpectedAnswer();
          query = withLimit(statementAfter(query, last, untilOffset), left);
          await pages.readAhead(query);
        }
        const source = this.#pageSource();
        for (const line of lines) {
          checkNotAborted(call);
          yield lineOf(line, boundToLine(cursorAt(this.#partition, line), line, this.#context.cluster.id), source);
        }
      }
    } finally {
      pages.close();
    }
  }

  async *#transactions({ query: first, mark, onEnd }: Search, call: AccountReadOptions): AsyncGenerator<AccountTransaction, void> {
    if (mark !== undefined) await checkCursorHistory(this.#context, mark, call);
    const pages = new PageReader(this.#context, 'transactions', call);
    let query = first;
    let isBeyondTimes = false;
    try {
      for (let left = first.limit ?? Number.POSITIVE_INFINITY; left > 0; ) {
        const { transactions, rest, end } = (await pages.read(withLimit(query, left))).answer;
        if (rest !== undefined) {
          query = { ...query, since: { kind: 'offset', offset: rest.since }, until: { kind: 'offset', offset: rest.until } };
          // With a limit, the size of the next page depends on what this one yields.
          if (first.limit === undefined) await pages.readAhead(query);
        }
        const source = this.#pageSource();
        for (const logged of transactions) {
          checkNotAborted(call);
          isBeyondTimes = !isWithinTimes(logged.timestamp, first);
          if (isBeyondTimes) continue;
          const transaction = transactionOf(logged, source);
          // Like a decline, a refused `transact` must not be mistaken for the payment.
          if (transaction.status !== 'committed' && !query.declined) continue;
          left--;
          yield transaction;
        }
        const cursor = end && source.cursors.cursorAt(end.offset, end.entry);
        if (cursor !== undefined && !isBeyondTimes) onEnd?.(cursor);
        if (rest === undefined) return;
      }
    } finally {
      pages.close();
    }
  }

  #pageSource(): PageSource {
    return { partition: this.#partition, cursors: new CursorFormatter(this.#context.cluster.hello().cluster ?? '', this.#partition) };
  }
}

function withLimit<Query>(query: Query, left: number): Query {
  return { ...query, limit: left > UINT32_MAX ? undefined : left };
}

/** A node widens a time that precedes its log. Its `rest` can then select too much on a node that retains more. */
function isWithinTimes(timestamp: number, { since, until }: Search['query']): boolean {
  return (since?.kind !== 'time' || timestamp >= since.time) && (until?.kind !== 'time' || timestamp < until.time);
}

/** The query for the page after the line `last`. It ignores the transactions from `untilOffset` on. */
function statementAfter(query: StatementQuery, last: WireStatementLine, untilOffset: number): StatementQuery {
  const { offset, leg, timestamp, effectiveAt = timestamp } = last;
  if (query.kind === 'datedStatement') return { ...query, after: { effectiveAt, offset, leg }, untilOffset };
  // In ascending order, the last line implies `since`. Omitting it saves the node a search by time.
  const since = query.newestFirst ? query.since : undefined;
  return { ...query, after: positionAfter(last, query.newestFirst), since, until: { kind: 'offset', offset: untilOffset } };
}

function reportOf(report: WireReport, past: PastBounds | undefined): WireAccountScan {
  return past === undefined ? report : { kind: 'past', ...past, report };
}

function endOf({ offset, final }: WireScanPart, past: PastBounds | undefined): Pick<AccountTotals, 'offset' | 'final'> {
  return past === undefined ? { offset } : { offset, final };
}

/**
 * Orders the holds of one transaction by id. Their position within the transaction is not stored, and their position
 * among its open holds changes whenever one of them ends, so neither can serve as a cursor.
 */
function compareHolds(left: HoldPosition, right: HoldPosition): number {
  return left.placedAt - right.placedAt || Number(left.id > right.id) - Number(left.id < right.id);
}

/**
 * Gives the holds with a hidden id distinct positions. They are counted from the last one of their transaction, so if
 * one ends between two pages, another may be repeated, but none is skipped.
 */
function withPositions(holds: readonly WireOpenHold[]): WireOpenHold[] {
  let later = 0;
  return holds.toReversed().map((hold, at, reversed) => {
    if (reversed[at - 1]?.placedAt !== hold.placedAt) later = 0;
    return hold.id === '' ? { ...hold, id: `${HIDDEN_ID}${UINT32_MAX - later++}` } : hold;
  });
}
