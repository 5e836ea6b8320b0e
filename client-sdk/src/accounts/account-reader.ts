// Implements the account reads of one partition: paginates them, and converts the responses to the public types.
import { isUtf8 } from 'node:buffer';
import type {
  WireAccountState,
  WireAssetTotal,
  WireLogBound,
  WireStatementLine,
  WireStatementQuery,
  WireTreeChild,
} from '../../protocol/codec-account-reads.ts';
import { ACCOUNT_READ_IDS_MAX } from '../../protocol/codec-account-reads.ts';
import type { WireKey } from '../../protocol/messages.ts';
import { type ByteString, textOfBytes } from '../../protocol/messages-accounts.ts';
import type { CallOptions, KeyInput } from '../api/api.ts';
import type {
  Account,
  AccountAsOfOptions,
  AccountAssetTotals,
  AccountBalance,
  AccountGetOptions,
  AccountHold,
  AccountHoldsOptions,
  AccountListOptions,
  AccountPrefixOptions,
  AccountReads,
  AccountStatementLine,
  AccountStatementOptions,
  AccountTotals,
  AccountTree,
  AccountTreeOptions,
} from '../api/api-account-reads.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { checkAsOfSpelling, checkNoAsOf } from '../input/as-of.ts';
import { CursorFormatter } from '../input/cursor.ts';
import { type AccountReadOptions, type Answered, queryAccounts, scanAccounts, unexpectedAnswer } from './account-read-calls.ts';
import {
  checkAccountId,
  checkAccountIds,
  checkBound,
  checkIdPart,
  checkLimit,
  checkReadOptions,
  checkStatement,
  checkTree,
  cursorOf,
  type HoldPosition,
  holdCursorOf,
  parseHoldCursor,
  positionAfter,
} from './account-read-input.ts';

const UINT32_MAX = 2 ** 32 - 1;
const PAST_BALANCES = 'for past balances, pass the ids to `get` with `asOf`';

type Found = Account | AccountBalance | undefined;

interface Page<Position> {
  readonly after: Position;
  readonly limit: number | undefined;
}

export class AccountReader implements AccountReads {
  readonly #context: ClientContext;
  readonly #partition: number;

  constructor(context: ClientContext, partition: number) {
    this.#context = context;
    this.#partition = partition;
  }

  get(id: string, options?: CallOptions & { readonly asOf?: undefined }): Promise<Account | undefined>;
  get(ids: readonly string[], options?: CallOptions & { readonly asOf?: undefined }): Promise<(Account | undefined)[]>;
  get(id: string, options: AccountAsOfOptions): Promise<AccountBalance | undefined>;
  get(ids: readonly string[], options: AccountAsOfOptions): Promise<(AccountBalance | undefined)[]>;
  get(id: string, options?: AccountGetOptions): Promise<Found>;
  get(ids: readonly string[], options?: AccountGetOptions): Promise<Found[]>;
  async get(idOrIds: string | readonly string[], options: AccountGetOptions = {}): Promise<Found | Found[]> {
    const call = checkReadOptions(options, this.#partition);
    checkAsOfSpelling(options);
    const asOf = checkBound(options.asOf, 'asOf');
    const isList = Array.isArray(idOrIds);
    const ids = checkAccountIds(isList ? idOrIds : [idOrIds]);
    const found = await (asOf === undefined ? this.#accounts(ids, call) : this.#balances(ids, asOf, call));
    if (found.length !== ids.length) throw unexpectedAnswer();
    return isList ? found : found[0];
  }

  list(options: AccountListOptions = {}): AsyncIterable<Account> {
    const call = checkReadOptions(options, this.#partition);
    checkNoAsOf(options, PAST_BALANCES);
    const prefix = checkIdPart(options.prefix, 'prefix');
    const page = { after: checkIdPart(options.after, 'after'), limit: checkLimit(options.limit) };
    return { [Symbol.asyncIterator]: () => this.#list(prefix, page, call) };
  }

  holds(id: string, options: AccountHoldsOptions = {}): AsyncIterable<AccountHold> {
    const call = checkReadOptions(options, this.#partition);
    checkNoAsOf(options, 'it lists only the holds that are open now');
    const account = checkAccountId(id);
    const after = options.after === undefined ? undefined : parseHoldCursor(options.after, this.#partition);
    const page = { after, limit: checkLimit(options.limit) };
    return { [Symbol.asyncIterator]: () => this.#holds(account, page, call) };
  }

  statement(id: string, options: AccountStatementOptions = {}): AsyncIterable<AccountStatementLine> {
    const call = checkReadOptions(options, this.#partition);
    checkNoAsOf(options, 'end the statement with `until`, which is exclusive');
    const query = checkStatement(id, options, this.#partition);
    return { [Symbol.asyncIterator]: () => this.#statement(query, call) };
  }

  async totals(options: AccountPrefixOptions = {}): Promise<AccountTotals> {
    const call = checkReadOptions(options, this.#partition);
    checkNoAsOf(options, PAST_BALANCES);
    const prefix = checkIdPart(options.prefix, 'prefix');
    let totals: WireAssetTotal[] = [];
    let offset = 0;
    const restart = () => {
      totals = [];
      return { kind: 'totals', prefix } as const;
    };
    for await (const part of scanAccounts(this.#context, restart, call)) {
      offset = part.offset;
      totals.push(...part.totals);
    }
    return { offset, assets: assetsOf(totals) };
  }

  async tree(options: AccountTreeOptions = {}): Promise<AccountTree> {
    const call = checkReadOptions(options, this.#partition);
    checkNoAsOf(options, PAST_BALANCES);
    const query = checkTree(options);
    let found: (WireTreeChild & { readonly totals: WireAssetTotal[] })[] = [];
    let offset = 0;
    const restart = () => {
      found = [];
      return query;
    };
    for await (const part of scanAccounts(this.#context, restart, call)) {
      offset = part.offset;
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
    return { offset, children };
  }

  async #accounts(ids: readonly ByteString[], call: AccountReadOptions): Promise<(Account | undefined)[]> {
    const query = { kind: 'get', ids } as const;
    if (ids.length <= ACCOUNT_READ_IDS_MAX) {
      const { answer } = await queryAccounts(this.#context, { query, kind: 'accounts' }, call);
      return answer.accounts.map((account) => account && accountOf(account, answer.offset));
    }
    let accounts: (Account | undefined)[] = [];
    // A retry reads at a different offset, so it starts from the beginning.
    const restart = () => {
      accounts = [];
      return query;
    };
    for await (const part of scanAccounts(this.#context, restart, call))
      for (const account of part.accounts) accounts.push(account && accountOf(account, part.offset));
    return accounts;
  }

  async #balances(ids: readonly ByteString[], bound: WireLogBound, call: AccountReadOptions): Promise<(AccountBalance | undefined)[]> {
    const balances: (AccountBalance | undefined)[] = [];
    let asOf = bound;
    let node: NodeConnection | undefined;
    do {
      const query = { kind: 'balances', ids: ids.slice(balances.length, balances.length + ACCOUNT_READ_IDS_MAX), asOf } as const;
      const page: Answered<'balances'> = await queryAccounts(this.#context, { query, kind: 'balances', node }, call);
      const { offset, balances: found } = page.answer;
      if (found.length === 0 && query.ids.length > 0) throw unexpectedAnswer();
      for (const [at, one] of found.entries()) {
        const id = textOfBytes(query.ids[at] ?? '');
        balances.push(one && withJson({ id, asset: textOfBytes(one.asset), balance: one.balance, offset }));
      }
      asOf = { kind: 'offset', offset };
      node = page.node;
    } while (balances.length < ids.length);
    return balances;
  }

  async *#list(prefix: ByteString, page: Page<ByteString>, call: AccountReadOptions): AsyncGenerator<Account, void> {
    let { after, limit: left = Number.POSITIVE_INFINITY } = page;
    if (left === 0) return;
    const rest = () => ({ kind: 'list', prefix, after, limit: left > UINT32_MAX ? undefined : left }) as const;
    for await (const { accounts, offset } of scanAccounts(this.#context, rest, call)) {
      for (const account of accounts) {
        if (account === undefined) throw unexpectedAnswer();
        checkNotAborted(call);
        after = account.id;
        yield accountOf(account, offset);
        if (--left === 0) return;
      }
    }
  }

  async *#holds(account: ByteString, page: Page<HoldPosition | undefined>, call: AccountReadOptions): AsyncGenerator<AccountHold, void> {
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
      for (const hold of holds.toSorted(compareHolds)) {
        if (after !== undefined && compareHolds(hold, after) <= 0) continue;
        checkNotAborted(call);
        after = hold;
        const { id, from, to, amount, expiresAt } = hold;
        const cursor = holdCursorOf(this.#partition, hold);
        yield withJson({ id: textOfBytes(id), from: textOfBytes(from), to: textOfBytes(to), amount, expiresAt, cursor, offset });
        if (--left === 0) return;
      }
    }
  }

  async *#statement(first: WireStatementQuery, call: AccountReadOptions): AsyncGenerator<AccountStatementLine, void> {
    let query = first;
    let node: NodeConnection | undefined;
    for (let left = first.limit ?? Number.POSITIVE_INFINITY; left > 0; ) {
      const limit = left > UINT32_MAX ? undefined : left;
      const page: Answered<'statement'> = await queryAccounts(this.#context, { query: { ...query, limit }, kind: 'statement', node }, call);
      const { lines, more, untilOffset } = page.answer;
      const cursors = new CursorFormatter(this.#context.cluster.hello().cluster ?? '', this.#partition);
      for (const line of lines) {
        checkNotAborted(call);
        yield lineOf(line, this.#partition, cursors);
      }
      if (!more) return;
      const last = lines.at(-1);
      if (last === undefined) throw unexpectedAnswer();
      const after = positionAfter(last, query.newestFirst);
      // In ascending order, the last line implies `since`. Omitting it saves the node a search by time.
      query = { ...query, after, until: { kind: 'offset', offset: untilOffset }, since: query.newestFirst ? query.since : undefined };
      left -= lines.length;
      node = page.node;
    }
  }
}

/** Checked before each item, so that an abort also stops iteration over a page that has already arrived. */
function checkNotAborted({ signal }: CallOptions): void {
  if (signal?.aborted) throw new LedgerlineError('ABORTED', 'the call was aborted by its signal', { cause: signal.reason });
}

/**
 * Orders the holds of one transaction by id. Their position within the transaction is not stored, and their position
 * among its open holds changes whenever one of them ends, so neither can serve as a cursor.
 */
function compareHolds(left: HoldPosition, right: HoldPosition): number {
  return left.placedAt - right.placedAt || Number(left.id > right.id) - Number(left.id < right.id);
}

function assetsOf(totals: readonly WireAssetTotal[]): Record<string, AccountAssetTotals> {
  return Object.fromEntries(
    totals.map(({ asset, debits, credits }) => [textOfBytes(asset), withJson({ debits, credits, balance: credits - debits })]),
  );
}

function accountOf(state: WireAccountState, offset: number): Account {
  const { debits, credits, heldDebits, heldCredits, min, max, status } = state;
  const balance = credits - debits;
  return withJson({
    id: textOfBytes(state.id),
    asset: textOfBytes(state.asset),
    balance,
    available: balance - heldDebits,
    debits,
    credits,
    heldDebits,
    heldCredits,
    min,
    max,
    status,
    metadata: state.metadata === '' ? {} : JSON.parse(textOfBytes(state.metadata)),
    offset,
  });
}

function lineOf(line: WireStatementLine, partition: number, cursors: CursorFormatter): AccountStatementLine {
  const { offset, timestamp, type, amount, balance } = line;
  return withJson({
    offset,
    place: cursors.cursorAt(offset, line.entry) ?? '',
    cursor: cursorOf(partition, line),
    timestamp,
    key: keyOf(line.key, partition),
    type,
    counterparty: textOfBytes(line.counterparty),
    amount,
    balance,
  });
}

/** Copies the bytes, so that a stored key does not keep its whole page in memory. */
function keyOf({ kind, bytes }: WireKey, partition: number): string | KeyInput {
  const copy = Buffer.from(bytes);
  if (kind === 'generated') return { generated: copy, partition };
  return isUtf8(copy) ? copy.toString() : { named: copy, partition };
}

function toJSON(this: object): object {
  return Object.fromEntries(Object.entries(this).map(([name, value]) => [name, typeof value === 'bigint' ? String(value) : value]));
}

/** Adds a `toJSON` method that serializes amounts as decimal strings. It is not enumerable, so comparisons skip it. */
function withJson<T extends object>(value: T): T {
  return Object.defineProperty(value, 'toJSON', { value: toJSON, writable: true, configurable: true });
}
