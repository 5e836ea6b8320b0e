// Validates the arguments of account reads, and defines the cursors of statements and holds. Failures throw INVALID.
import { types } from 'node:util';
import { TIME_MAX, TIME_MIN } from '../../protocol/account-tags.ts';
import type {
  WireAccountQuery,
  WireLinePosition,
  WireLogBound,
  WireOpenHold,
  WireStatementLine,
  WireTreeQuery,
} from '../../protocol/codec-account-reads.ts';
import { ACCOUNT_SCAN_IDS_MAX, ACCOUNT_TREE_CHILDREN_MAX, ACCOUNT_TREE_DELIMITERS } from '../../protocol/codec-account-reads.ts';
import { type ByteString, byteStringOf } from '../../protocol/messages-accounts.ts';
import type { CallOptions } from '../api/api.ts';
import type {
  AccountGetOptions,
  AccountMovementsOptions,
  AccountPrefixOptions,
  AccountStatementOptions,
  AccountTransactionsOptions,
  AccountTreeOptions,
} from '../api/api-account-reads.ts';
import { invalid } from '../api/errors.ts';
import { checkDeadline } from '../cluster/call-scope.ts';
import { checkDate, checkDateBound, checkTags } from '../input/annotations.ts';
import { checkOptions, shown } from '../input/arguments.ts';
import { ON_SEARCH_END, type ParsedCursor, parseCursor as parseLogCursor, STATEMENT_OFFSET } from '../input/cursor.ts';
import { checkSwitch } from '../input/filter-input.ts';
import { checkOffset } from '../input/transaction-input.ts';
import { checkFields } from '../submit/account-input.ts';
import type { AccountReadOptions } from './account-read-calls.ts';

const ID_BYTES_MAX = 256;
/** The maximum total size of the ids of one `get`, which must fit in one request. */
const IDS_BYTES_MAX = 8 * 1024 * 1024;
/**
 * Partition, offset, leg, and `-e` for the account's last line of that transaction. Programs store cursors, so these
 * formats must stay valid. docs/internals/accounts.md defines the part from `~` on.
 */
const CURSOR = /^s1-([1-9]\d{0,9})-([1-9]\d{0,14})-(\d{1,9})(-e)?(?:~[0-9a-f]{16}-\d{1,15}(?:-[0-9a-f]{32})?)?$/;
/** In the order of value dates: partition, offset, leg, and the value date in milliseconds since `TIME_MIN`. */
const DATED_CURSOR = /^d1-([1-9]\d{0,9})-([1-9]\d{0,14})-(\d{1,9})-(\d{1,15})(?:~[0-9a-f]{16}-\d{1,15}(?:-[0-9a-f]{32})?)?$/;
const LEG_AFTER_ALL = 2 ** 32 - 1;
/** Partition, offset of the placing transaction, and the hold's id in base64url. */
const HOLD_CURSOR = /^h1-([1-9]\d{0,9})-([1-9]\d{0,14})-([\w-]{2,})(?:~[0-9a-f]{16})?$/;
const TREE_DELIMITERS = ':/';
const TREE_LIMIT = 100;
const SEARCH_FIELDS = ['tags', 'hold', 'since', 'until', 'after', 'limit', 'newestFirst', 'declined', 'deadlineMs', 'signal'];

export type HoldPosition = Pick<WireOpenHold, 'placedAt' | 'id'>;

export type StatementQuery = Extract<WireAccountQuery, { kind: 'statement' | 'datedStatement' }>;

/** The bounds of a read of past balances. At least one is set. */
export type PastBounds =
  | { readonly asOf: WireLogBound; readonly effectiveBefore: undefined }
  | { readonly asOf: WireLogBound | undefined; readonly effectiveBefore: number };

export interface Search {
  readonly query: Extract<WireAccountQuery, { kind: 'transactions' }>;
  /** The cursor in `after`. */
  readonly mark: ParsedCursor | undefined;
  /** See `ON_SEARCH_END`. */
  readonly onEnd: ((cursor: string) => void) | undefined;
}

type Cursor = Pick<WireStatementLine, 'offset' | 'leg' | 'isLastOfTransaction'>;

/** Validates the options that all reads share. The partition is that of the handle, and cannot be overridden. */
export function checkReadOptions(options: CallOptions, partition: number): AccountReadOptions {
  const { deadlineMs, signal } = checkOptions(options);
  const given: unknown = Reflect.get(options, 'partition');
  if (given !== undefined && given !== partition)
    throw invalid(`this handle reads partition ${partition}: use \`accounts({ partition: ${shown(given)} })\``);
  return { partition, deadlineMs: deadlineMs === undefined ? undefined : checkDeadline(deadlineMs), signal };
}

/** Like `checkReadOptions`, for a report over the accounts with a prefix. */
export function checkReportOptions(options: AccountPrefixOptions, partition: number): AccountReadOptions {
  const call = checkReadOptions(options, partition);
  const { onProgress } = options;
  if (onProgress !== undefined && typeof onProgress !== 'function')
    throw invalid(`onProgress: expected a function, found ${shown(onProgress)}`);
  return { ...call, onProgress };
}

export function checkAccountId(id: unknown, what = 'an account id'): ByteString {
  const bytes = textBytes(id, what);
  if (bytes.length < 1 || bytes.length > ID_BYTES_MAX)
    throw invalid(`${what} has 1 to ${ID_BYTES_MAX} bytes, but ${shown(id)} has ${bytes.length}`);
  return bytes;
}

export function checkAccountIds(ids: readonly unknown[]): ByteString[] {
  const checked = Array.from(ids, (id) => checkAccountId(id));
  if (checked.length > ACCOUNT_SCAN_IDS_MAX || checked.reduce((bytes, id) => bytes + id.length, 0) > IDS_BYTES_MAX)
    throw invalid(`one \`get\` takes at most ${ACCOUNT_SCAN_IDS_MAX} ids with ${IDS_BYTES_MAX} bytes together: use \`list\` for more`);
  return checked;
}

/** Validates a string that is compared with ids. Default: the empty string. */
export function checkIdPart(text: unknown, what: 'prefix' | 'after'): ByteString {
  const bytes = text === undefined ? '' : textBytes(text, what);
  if (bytes.length > ID_BYTES_MAX) throw invalid(`${what} has ${bytes.length} bytes, but an account id has at most ${ID_BYTES_MAX}`);
  return bytes;
}

/** Returns `undefined` if there is no limit. */
export function checkLimit(limit: number | undefined): number | undefined {
  return limit === undefined || limit === Number.POSITIVE_INFINITY ? undefined : checkOffset(limit, { min: 0, what: 'limit' });
}

export function checkTree({ prefix, delimiters = TREE_DELIMITERS, after, limit = TREE_LIMIT }: AccountTreeOptions): WireTreeQuery {
  if (typeof delimiters !== 'string' || !ACCOUNT_TREE_DELIMITERS.test(delimiters))
    throw invalid(`delimiters is ${shown(delimiters)}: expected a string of 1 to 8 ASCII characters, such as ':/'`);
  if (checkOffset(limit, { min: 1, what: 'limit' }) > ACCOUNT_TREE_CHILDREN_MAX)
    throw invalid(`limit is ${limit}, but a page has at most ${ACCOUNT_TREE_CHILDREN_MAX} children: use \`after\` for more`);
  return { kind: 'tree', prefix: checkIdPart(prefix, 'prefix'), delimiters, after: checkIdPart(after, 'after'), limit };
}

function textBytes(text: unknown, what: string): ByteString {
  if (typeof text !== 'string') throw invalid(`${what}: expected a string, found ${shown(text)}`);
  if (/\p{Surrogate}/u.test(text)) throw invalid(`${what} is not well-formed text`);
  return byteStringOf(text);
}

function checkBound(bound: unknown, what: string): WireLogBound | undefined {
  if (bound === undefined) return undefined;
  if (typeof bound === 'number') return { kind: 'offset', offset: checkOffset(bound, { min: 0, what }) };
  if (!types.isDate(bound) || Number.isNaN(bound.getTime()))
    throw invalid(`${what}: expected an offset or a valid Date, found ${shown(bound)}`);
  return { kind: 'time', time: Math.max(0, bound.getTime()) };
}

/** Returns `undefined` for the current state. `list`, `totals` and `tree` treat an `asOf` of null as absent. */
export function checkPast(options: AccountGetOptions, { allowsNull = false } = {}): PastBounds | undefined {
  const asOf = allowsNull && options.asOf === null ? undefined : checkBound(options.asOf, 'asOf');
  const effectiveBefore = checkDateBound(options.effectiveBefore, 'effectiveBefore');
  return effectiveBefore === undefined ? asOf && { asOf, effectiveBefore } : { asOf, effectiveBefore };
}

/** Returns the bounds of the listings at the start and at the end of a period. */
export function checkPeriod(options: AccountMovementsOptions): { readonly opening: PastBounds; readonly closing: PastBounds } {
  const { since, until, asOf } = options;
  if (checkDate(since, 'since') > checkDate(until, 'until')) throw invalid('since is later than until: swap them');
  const boundsAt = (effectiveBefore: Date) => checkPast({ asOf, effectiveBefore }, { allowsNull: true }) as PastBounds;
  return { opening: boundsAt(since), closing: boundsAt(until) };
}

export function checkStatement(id: unknown, options: AccountStatementOptions, partition: number): StatementQuery {
  const { by, since, until, after } = options;
  const newestFirst = checkSwitch(options.newestFirst, 'newestFirst');
  const withData = checkSwitch(options.withData, 'withData') || undefined;
  const shared = { account: checkAccountId(id), limit: checkLimit(options.limit), newestFirst, withData };
  if (by === undefined) {
    const position = after === undefined ? undefined : positionAfter(parseCursor(after, partition), newestFirst);
    return { kind: 'statement', ...shared, since: checkBound(since, 'since'), until: checkBound(until, 'until'), after: position };
  }
  if (by !== 'effectiveAt') throw invalid(`by is ${shown(by)}: expected 'effectiveAt', or omit it for the order of the log`);
  const lastOffset: number | undefined = Reflect.get(options, STATEMENT_OFFSET);
  return {
    kind: 'datedStatement',
    ...shared,
    since: checkDateBound(since, "with `by: 'effectiveAt'`, since is a value date, not an offset. It"),
    until: checkDateBound(until, "with `by: 'effectiveAt'`, until is a value date, not an offset. It"),
    untilOffset: lastOffset === undefined ? undefined : lastOffset + 1,
    after: after === undefined ? undefined : parseDatedCursor(after, partition),
  };
}

/** Rejects unknown options, because a search that ignored a condition would return other transactions. */
export function checkSearch(options: AccountTransactionsOptions, partition: number): Search {
  const { tags, hold, since, until, after, limit, newestFirst, declined } = checkFields(options, 'transactions', SEARCH_FIELDS, [
    'partition',
  ]);
  const mark = after === undefined ? undefined : parseLogCursor(after);
  if (mark !== undefined) checkCursorPartition(mark.partition, partition);
  const onEnd: Search['onEnd'] = Reflect.get(options, ON_SEARCH_END);
  const query = {
    kind: 'transactions',
    tags: checkTags(tags, 'transactions'),
    hold: hold === undefined ? undefined : checkAccountId(hold, 'a hold id'),
    since: checkBound(since, 'since'),
    until: checkBound(until, 'until'),
    afterOffset: mark?.offset,
    limit: checkLimit(limit),
    newestFirst: checkSwitch(newestFirst, 'newestFirst'),
    declined: checkSwitch(declined, 'declined'),
    reportEnd: onEnd && true,
  } as const;
  return { query, mark, onEnd };
}

export function datedCursorOf(partition: number, { offset, leg, timestamp, effectiveAt = timestamp }: WireStatementLine): string {
  return `d1-${partition}-${offset}-${leg}-${effectiveAt - TIME_MIN}`;
}

export function cursorOf(partition: number, { offset, leg, isLastOfTransaction }: Cursor): string {
  return `s1-${partition}-${offset}-${leg}${isLastOfTransaction ? '-e' : ''}`;
}

/** Returns the position to request for the lines after a cursor. */
export function positionAfter({ offset, leg, isLastOfTransaction }: Cursor, newestFirst: boolean): WireLinePosition {
  return { offset, leg: isLastOfTransaction && !newestFirst ? LEG_AFTER_ALL : leg };
}

export function holdCursorOf(partition: number, { placedAt, id }: HoldPosition): string {
  return `h1-${partition}-${placedAt}-${Buffer.from(id, 'latin1').toString('base64url')}`;
}

export function parseHoldCursor(cursor: unknown, partition: number): HoldPosition {
  const found = matchCursor(cursor, partition, { format: HOLD_CURSOR, of: 'a hold' });
  return { placedAt: Number(found[2]), id: Buffer.from(found[3] as string, 'base64url').toString('latin1') };
}

function parseCursor(cursor: unknown, partition: number): Cursor {
  const found = matchCursor(cursor, partition, { format: CURSOR, of: 'a statement line in log order' });
  return { offset: Number(found[2]), leg: Number(found[3]), isLastOfTransaction: found[4] !== undefined };
}

function parseDatedCursor(cursor: unknown, partition: number): WireLinePosition & { readonly effectiveAt: number } {
  const found = matchCursor(cursor, partition, { format: DATED_CURSOR, of: "a line of a statement with `by: 'effectiveAt'`" });
  return { effectiveAt: Math.min(Number(found[4]) + TIME_MIN, TIME_MAX), offset: Number(found[2]), leg: Number(found[3]) };
}

/** The first group of `format` is the partition. */
function matchCursor(cursor: unknown, partition: number, { format, of }: { readonly format: RegExp; readonly of: string }): string[] {
  // Some databases pad columns with spaces.
  const found = typeof cursor === 'string' ? format.exec(cursor.trim()) : null;
  if (found === null) throw invalid(`after is ${shown(cursor)}: expected the \`cursor\` of ${of}`);
  checkCursorPartition(Number(found[1]), partition);
  return found;
}

function checkCursorPartition(found: number, partition: number): void {
  if (found !== partition) throw invalid(`the cursor belongs to partition ${found}, but this handle reads partition ${partition}`);
}
