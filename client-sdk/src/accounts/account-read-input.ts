// Validates the arguments of account reads, and defines the cursors of statements and holds. Failures throw INVALID.
import { types } from 'node:util';
import type {
  WireLinePosition,
  WireLogBound,
  WireOpenHold,
  WireStatementLine,
  WireStatementQuery,
  WireTreeQuery,
} from '../../protocol/codec-account-reads.ts';
import { ACCOUNT_SCAN_IDS_MAX, ACCOUNT_TREE_CHILDREN_MAX, ACCOUNT_TREE_DELIMITERS } from '../../protocol/codec-account-reads.ts';
import { type ByteString, byteStringOf } from '../../protocol/messages-accounts.ts';
import type { CallOptions } from '../api/api.ts';
import type { AccountStatementOptions, AccountTreeOptions } from '../api/api-account-reads.ts';
import { invalid } from '../api/errors.ts';
import { checkDeadline } from '../cluster/call-scope.ts';
import { checkOptions, shown } from '../input/arguments.ts';
import { checkOffset } from '../input/transaction-input.ts';
import type { AccountReadOptions } from './account-read-calls.ts';

const ID_BYTES_MAX = 256;
/** The maximum total size of the ids of one `get`, which must fit in one request. */
const IDS_BYTES_MAX = 8 * 1024 * 1024;
/**
 * Partition, offset, leg, and `-e` for the account's last line of that transaction. Programs store cursors, so another
 * format must begin with something other than `s1`.
 */
const CURSOR = /^s1-([1-9]\d{0,9})-([1-9]\d{0,14})-(\d{1,9})(-e)?$/;
const LEG_AFTER_ALL = 2 ** 32 - 1;
/** Partition, offset of the placing transaction, and the hold's id in base64url. */
const HOLD_CURSOR = /^h1-([1-9]\d{0,9})-([1-9]\d{0,14})-([\w-]{2,})$/;
const TREE_DELIMITERS = ':/';
const TREE_LIMIT = 100;

export type HoldPosition = Pick<WireOpenHold, 'placedAt' | 'id'>;

type Cursor = Pick<WireStatementLine, 'offset' | 'leg' | 'isLastOfTransaction'>;

/** Validates the options that all reads share. The partition is that of the handle, and cannot be overridden. */
export function checkReadOptions(options: CallOptions, partition: number): AccountReadOptions {
  const { deadlineMs, signal } = checkOptions(options);
  const given: unknown = Reflect.get(options, 'partition');
  if (given !== undefined && given !== partition)
    throw invalid(`this handle reads partition ${partition}: use \`accounts({ partition: ${shown(given)} })\``);
  return { partition, deadlineMs: deadlineMs === undefined ? undefined : checkDeadline(deadlineMs), signal };
}

export function checkAccountId(id: unknown): ByteString {
  const bytes = textBytes(id, 'an account id');
  if (bytes.length < 1 || bytes.length > ID_BYTES_MAX)
    throw invalid(`an account id has 1 to ${ID_BYTES_MAX} bytes, but ${shown(id)} has ${bytes.length}`);
  return bytes;
}

export function checkAccountIds(ids: readonly unknown[]): ByteString[] {
  const checked = Array.from(ids, checkAccountId);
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

export function checkBound(bound: unknown, what: string): WireLogBound | undefined {
  if (bound === undefined) return undefined;
  if (typeof bound === 'number') return { kind: 'offset', offset: checkOffset(bound, { min: 0, what }) };
  if (!types.isDate(bound) || Number.isNaN(bound.getTime()))
    throw invalid(`${what}: expected an offset or a valid Date, found ${shown(bound)}`);
  return { kind: 'time', time: Math.max(0, bound.getTime()) };
}

export function checkStatement(id: unknown, options: AccountStatementOptions, partition: number): WireStatementQuery {
  const { since, until, after, limit, newestFirst = false } = options;
  if (typeof newestFirst !== 'boolean') throw invalid(`newestFirst: expected true or false, found ${shown(newestFirst)}`);
  for (const [wrong, right] of Object.entries({ from: 'since', to: 'until', cursor: 'after' })) {
    if (Reflect.get(options, wrong) !== undefined && Reflect.get(options, right) === undefined)
      throw invalid(`a statement has no option \`${wrong}\`: write \`${right}\``);
  }
  return {
    kind: 'statement',
    account: checkAccountId(id),
    since: checkBound(since, 'since'),
    until: checkBound(until, 'until'),
    after: after === undefined ? undefined : positionAfter(parseCursor(after, partition), newestFirst),
    limit: checkLimit(limit),
    newestFirst,
  };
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
  const found = matchCursor(cursor, partition, { format: CURSOR, of: 'a statement line' });
  return { offset: Number(found[2]), leg: Number(found[3]), isLastOfTransaction: found[4] !== undefined };
}

/** The first group of `format` is the partition. */
function matchCursor(cursor: unknown, partition: number, { format, of }: { readonly format: RegExp; readonly of: string }): string[] {
  // Some databases pad columns with spaces.
  const found = typeof cursor === 'string' ? format.exec(cursor.trim()) : null;
  if (found === null) throw invalid(`after is ${shown(cursor)}: expected the \`cursor\` of ${of}`);
  if (Number(found[1]) !== partition)
    throw invalid(`the cursor belongs to partition ${found[1]}, but this handle reads partition ${partition}`);
  return found;
}
