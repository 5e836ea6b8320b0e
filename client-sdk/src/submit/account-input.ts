// Validates the arguments of account writes, and copies them into operations. Unlike `submit`, it rejects unknown
// fields: ignoring a misspelled `amount` would capture a whole hold. Failures throw INVALID.
import { isUtf8 } from 'node:buffer';
import {
  ACCOUNT_AMOUNT_MAX,
  ACCOUNT_ID_BYTES_MAX,
  ACCOUNT_METADATA_BYTES_MAX,
  ASSET_BYTES_MAX,
  HOLD_EXPIRY_MS_MAX,
} from '../../protocol/account-operations.ts';
import { type ByteString, byteStringOf, type WireAccountOperation } from '../../protocol/messages-accounts.ts';
import { latin1 } from '../../protocol/wire.ts';
import type {
  AccountCapture,
  AccountHoldInput,
  AccountKey,
  AccountLegInput,
  AccountOpen,
  AccountRelease,
  AccountReverse,
  AccountTransfer,
  AccountUpdate,
} from '../api/api-accounts.ts';
import { invalid } from '../api/errors.ts';
import { checkList, checkRecord, shown } from '../input/arguments.ts';
import { isKeyHandle, partitionedKey } from '../input/keys.ts';
import { bytesOf, isAscii, namedKey } from '../input/transaction-input.ts';
import { canonicalJson, hasBigint } from '../payload/json.ts';

/** The fields that an argument may have in addition to those of its operation. */
type OtherFields = readonly string[];

const NO_OTHER_FIELDS: OtherFields = [];

const LEG_FIELDS = ['from', 'to', 'amount', 'upTo'];
const TRANSFER_FIELDS = [...LEG_FIELDS, 'legs'];
const OPEN_FIELDS = ['id', 'asset', 'min', 'max', 'metadata'];
const UPDATE_FIELDS = ['id', 'min', 'max', 'status', 'metadata'];
const HOLD_FIELDS = ['from', 'to', 'amount', 'id', 'expiresInMs'];
const CAPTURE_FIELDS = ['hold', 'amount', 'keepRest'];
const RELEASE_FIELDS = ['hold'];
const REVERSE_FIELDS = ['of'];
/** Bounds the cost of parsing. The largest amount has 39 digits; the rest allows for leading zeros. */
const DIGITS_MAX = 128;

/** Returns `input`, which must be an object with no other fields than these. A field that is `undefined` is absent. */
export function checkFields<T extends object>(input: T, what: string, fields: readonly string[], others = NO_OTHER_FIELDS): T {
  for (const name in checkRecord(input, what)) {
    if (fields.includes(name) || others.includes(name) || input[name] === undefined) continue;
    const advice = name === 'partition' ? '; select it with `ledger.accounts({ partition })`' : '';
    throw invalid(`${what}: unknown field \`${name}\`: expected ${[...fields, ...others].join(', ')}${advice}`);
  }
  return input;
}

/** `others` apply only to a single account, not to the items of a list. */
export function openOperations(input: AccountOpen | readonly AccountOpen[], others = NO_OTHER_FIELDS): WireAccountOperation[] {
  if (!Array.isArray(input)) return [openOperation(input as AccountOpen, 'open', others)];
  if (checkList(input, 'open').length === 0) throw invalid('open: the list of accounts is empty');
  return input.map((account, at) => openOperation(account, `open[${at}]`, NO_OTHER_FIELDS));
}

function openOperation(input: AccountOpen, what: string, others: OtherFields): WireAccountOperation {
  const { id, asset, min = 0n, max = null, metadata } = checkFields(input, what, OPEN_FIELDS, others);
  const operation = {
    kind: 'open',
    id: checkId(id, what, 'id'),
    asset: checkText(asset, what, 'asset', ASSET_BYTES_MAX),
    min: checkLimit(min, what, 'min'),
    max: checkLimit(max, what, 'max'),
    metadata: metadata === undefined ? '' : checkMetadata(metadata, what),
  } as const;
  checkLimitOrder(operation, what);
  return operation;
}

export function updateOperations(input: AccountUpdate, others = NO_OTHER_FIELDS): WireAccountOperation[] {
  const what = 'update';
  const { id, min, max, status, metadata } = checkFields(input, what, UPDATE_FIELDS, others);
  if (status !== undefined && status !== 'open' && status !== 'frozen' && status !== 'closed')
    throw invalid(`${what}: \`status\` is ${shown(status)}: expected 'open', 'frozen' or 'closed'`);
  const operation = {
    kind: 'update',
    id: checkId(id, what, 'id'),
    min: min === undefined ? undefined : checkLimit(min, what, 'min'),
    max: max === undefined ? undefined : checkLimit(max, what, 'max'),
    status,
    metadata: metadata === undefined ? undefined : checkMetadata(metadata, what),
  } as const;
  checkLimitOrder(operation, what);
  return [operation];
}

export function transferOperations(input: AccountTransfer, others = NO_OTHER_FIELDS): WireAccountOperation[] {
  const { legs } = checkFields(input, 'transfer', TRANSFER_FIELDS, others);
  return legs === undefined ? [legOperation(input as AccountLegInput, 'transfer')] : legOperations(input, legs);
}

function legOperations(input: AccountTransfer, legs: readonly AccountLegInput[]): WireAccountOperation[] {
  const { from, to, amount, upTo } = input as Partial<AccountLegInput>;
  if (from !== undefined || to !== undefined || amount !== undefined || upTo !== undefined) {
    const name = LEG_FIELDS.find((field) => Reflect.get(input, field) !== undefined);
    throw invalid(`transfer: \`${name}\` cannot be combined with \`legs\`: put it in a leg`);
  }
  if (checkList(legs, 'transfer: `legs`').length === 0) throw invalid('transfer: `legs` is empty');
  return legs.map((leg, at) => {
    const what = `transfer: legs[${at}]`;
    return legOperation(checkFields(leg, what, LEG_FIELDS), what);
  });
}

function legOperation({ from, to, amount, upTo }: AccountLegInput, what: string): WireAccountOperation {
  const leg = {
    kind: 'leg',
    from: checkId(from, what, 'from'),
    to: checkId(to, what, 'to'),
    amount: checkAmount(amount, what),
    upTo: checkFlag(upTo, what, 'upTo'),
  } as const;
  checkDistinct(from, to, what);
  return leg;
}

/** `key` is the default hold id. It is `undefined` in `begin` and `transact`, which may place several holds. */
export function holdOperations(input: AccountHoldInput, others = NO_OTHER_FIELDS, key?: AccountKey): WireAccountOperation[] {
  const what = 'hold';
  const { from, to, amount, id, expiresInMs } = checkFields(input, what, HOLD_FIELDS, others);
  if (expiresInMs !== undefined && !(Number.isInteger(expiresInMs) && expiresInMs >= 0 && expiresInMs <= HOLD_EXPIRY_MS_MAX))
    throw invalid(`${what}: \`expiresInMs\` is ${shown(expiresInMs)}: expected an integer from 0 to 2^52, or omit it for no expiry`);
  const operation = {
    kind: 'hold',
    hold: id === undefined && key !== undefined ? holdIdOf(key) : checkId(id, what, 'id'),
    from: checkId(from, what, 'from'),
    to: checkId(to, what, 'to'),
    amount: checkAmount(amount, what),
    expiresInMs,
  } as const;
  checkDistinct(from, to, what);
  return [operation];
}

function holdIdOf(key: AccountKey): ByteString {
  const { bytes } = isKeyHandle(key) ? partitionedKey(key, undefined, key.partition ?? 1).wire : namedKey(key);
  if (!isUtf8(bytes)) throw invalid('hold: the key is not UTF-8, so it cannot be the id of the hold: pass an `id`');
  return latin1(bytes);
}

export function captureOperations(input: AccountCapture, others = NO_OTHER_FIELDS): WireAccountOperation[] {
  const what = 'capture';
  const { hold, amount, keepRest } = checkFields(input, what, CAPTURE_FIELDS, others);
  return [
    {
      kind: 'capture',
      hold: checkId(hold, what, 'hold'),
      amount: amount === undefined ? undefined : checkAmount(amount, what),
      keepRest: checkFlag(keepRest, what, 'keepRest'),
    },
  ];
}

export function releaseOperations(input: AccountRelease, others = NO_OTHER_FIELDS): WireAccountOperation[] {
  return [{ kind: 'release', hold: checkId(checkFields(input, 'release', RELEASE_FIELDS, others).hold, 'release', 'hold') }];
}

export function reverseOperations(input: AccountReverse, partition: number, others = NO_OTHER_FIELDS): WireAccountOperation[] {
  const { of } = checkFields(input, 'reverse', REVERSE_FIELDS, others);
  if (of === undefined) throw invalid('reverse: `of` is missing: pass the key of the transaction to reverse');
  if (!isKeyHandle(of)) return [{ kind: 'reverse', of: namedKey(of, 'reverse: `of`') }];
  if (of.partition !== undefined && of.partition !== partition)
    throw invalid(`reverse: \`of\` is a key of partition ${shown(of.partition)}, so it cannot be reversed in partition ${partition}`);
  return [{ kind: 'reverse', of: partitionedKey(of, partition, partition).wire }];
}

function checkId(id: unknown, what: string, name: string): ByteString {
  return checkText(id, what, name, ACCOUNT_ID_BYTES_MAX);
}

function checkText(text: unknown, what: string, name: string, bytesMax: number): ByteString {
  if (typeof text !== 'string') throw wrongValue(text, { what, name, expected: 'a string' });
  const bytes = isAscii(text) ? text : latin1(bytesOf(text, `${what}: \`${name}\``));
  if (bytes.length < 1 || bytes.length > bytesMax)
    throw invalid(`${what}: \`${name}\` has ${bytes.length} bytes: expected 1 to ${bytesMax}`);
  return bytes;
}

function checkDistinct(from: string, to: string, what: string): void {
  if (from === to) throw invalid(`${what}: \`from\` and \`to\` are both ${shown(from)}: they must be different accounts`);
}

function checkFlag(flag: unknown, what: string, name: string): boolean {
  if (flag !== undefined && typeof flag !== 'boolean') throw wrongValue(flag, { what, name, expected: 'true or false' });
  return flag === true;
}

function checkAmount(value: unknown, what: string): bigint {
  const amount = maybeInteger(value);
  if (amount !== undefined && amount >= 0n && amount <= ACCOUNT_AMOUNT_MAX && (typeof value !== 'string' || value[0] !== '-'))
    return amount;
  const expected = 'an integer from 0 to 2^128 - 1 in the smallest unit of the asset, as a bigint, a safe integer or a string of digits';
  throw wrongValue(value, { what, name: 'amount', expected });
}

function checkLimit(value: unknown, what: string, name: string): bigint | null {
  if (value === null) return null;
  const limit = maybeInteger(value);
  if (limit !== undefined && limit >= -ACCOUNT_AMOUNT_MAX && limit <= ACCOUNT_AMOUNT_MAX) return limit;
  const expected =
    'null for no limit, or an integer within ±(2^128 - 1) in the smallest unit of the asset, as a bigint, a safe integer or a string of digits';
  throw wrongValue(value, { what, name, expected });
}

function checkLimitOrder(
  { min, max }: { readonly min: bigint | null | undefined; readonly max: bigint | null | undefined },
  what: string,
): void {
  if (typeof min === 'bigint' && typeof max === 'bigint' && max < min) throw invalid(`${what}: \`max\` (${max}) is below \`min\` (${min})`);
}

/** `BigInt` alone would also accept an empty string, white space and hexadecimal. */
function maybeInteger(value: unknown): bigint | undefined {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : undefined;
  if (typeof value !== 'string' || value.length > DIGITS_MAX) return undefined;
  const start = value[0] === '-' ? 1 : 0;
  for (let at = start; at < value.length; at++) {
    const code = value.charCodeAt(at);
    if (code < 0x30 || code > 0x39) return undefined;
  }
  return value.length > start ? BigInt(value) : undefined;
}

/** The keys are sorted, so that a retry has the same content however its object was built. */
function checkMetadata(metadata: object, what: string): ByteString {
  const name = `${what}: \`metadata\``;
  const json = canonicalJson(checkRecord(metadata, name), name);
  if (hasBigint(json)) throw invalid(`${name} contains a bigint, which is not JSON: convert it to a string`);
  const bytes = byteStringOf(json);
  if (bytes.length > ACCOUNT_METADATA_BYTES_MAX)
    throw invalid(`${name} has ${bytes.length} bytes as JSON: at most ${ACCOUNT_METADATA_BYTES_MAX} are allowed`);
  return bytes;
}

function wrongValue(value: unknown, { what, name, expected }: Readonly<Record<'what' | 'name' | 'expected', string>>): Error {
  return invalid(`${what}: \`${name}\` is ${value === undefined ? 'missing' : shown(value)}: expected ${expected}`);
}
