// Writes the canonical encoding of account operations (client.proto, `AccountOperation`), from their description.
import type { AmountBounds, LegSource } from '../model/account-operations.gen.ts';
import { type Budget, budgetFields } from '../model/budget.ts';
import { BOUND_NAMES, type Field, type FieldValue, NO_LIMIT, numberedValues, SOURCE_NAMES } from './account-fields.ts';
import { hasOnlyPackedFields, OPERATION_FIELDS, OPERATIONS } from './account-operations.ts';
import { zigzag } from './account-tags.ts';
import type { WireKey } from './messages.ts';
import type { ByteString, WireAccountOperation, WireLeg } from './messages-accounts.ts';
import { bytesField, latin1, tag, varintBytes, WIRE_BYTES, WIRE_VARINT, writeLatin1, writeVarint } from './wire.ts';

/** Field 10 of a Transaction. */
export const ACCOUNT_OPERATION_TAG = 0x52;
/** The maximum number of operations in one transaction. */
export const ACCOUNT_OPERATIONS_MAX = 65_535;

/** A length-delimited field, which may be repeated, or a varint. `undefined` and the empty string are not written. */
type Encoded = ByteString | readonly ByteString[] | number | undefined;

function encoded(field: Field, operation: WireAccountOperation): Encoded {
  const given: FieldValue = (operation as Readonly<Record<string, FieldValue>>)[field.property];
  // Empty metadata stands for `{}`. Unwritten, it would leave the metadata unchanged in an update.
  const value = field.type === 'metadata' && given === '' ? '{}' : given;
  if (value === undefined || value === field.default) return undefined;
  switch (field.type) {
    case 'accountId':
    case 'holdId':
    case 'asset':
    case 'name':
    case 'metadata':
      return value as ByteString;
    case 'amount':
    case 'signedAmount':
      return amountText(value as bigint);
    case 'patterns':
    case 'names':
    case 'tagNames':
      return value as readonly ByteString[];
    case 'amounts':
      return (value as readonly bigint[]).map(amountText);
    case 'sources':
      return (value as readonly LegSource[]).map((source) => nestedMessage(SOURCE_NAMES.map((name) => source[name])));
    case 'bounds':
      return nestedMessage(BOUND_NAMES.map((name) => (value as AmountBounds)[name]));
    case 'limit':
      return String(value ?? NO_LIMIT);
    case 'budget':
      return value === null ? trueField(5) : nestedMessage(budgetFields(value as Budget));
    case 'groups':
      return (value as readonly ByteString[]).map((id) => nestedField(1, id)).join('') || trueField(2);
    case 'flag':
      return value ? 1 : undefined;
    case 'count':
    case 'duration':
      return Number(value);
    case 'time':
      return zigzag(Number(value));
    case 'enum':
      return numberedValues(field.enumeration).indexOf(String(value));
    case 'key': {
      const { kind, bytes } = value as WireKey;
      return nestedField(kind === 'generated' ? 1 : 2, latin1(bytes));
    }
  }
}

/** A message of strings, numbered from 1. */
function nestedMessage(members: readonly (ByteString | bigint | undefined)[]): ByteString {
  return members.map((member, at) => nestedField(at + 1, String(member ?? ''))).join('');
}

/** The text has at most 256 bytes, so its length has at most two. */
function nestedField(number: number, text: ByteString): ByteString {
  const length = text.length < 0x80 ? [text.length] : [0x80 | (text.length & 0x7f), text.length >> 7];
  return text === '' ? '' : String.fromCharCode(tag(number, WIRE_BYTES), ...length) + text;
}

function trueField(number: number): ByteString {
  return String.fromCharCode(tag(number, WIRE_VARINT), 1);
}

function fieldsBytes(operation: WireAccountOperation): number {
  let bytes = 0;
  for (const field of OPERATION_FIELDS[operation.kind]) {
    const value = encoded(field, operation);
    if (typeof value === 'number') bytes += 1 + varintBytes(value);
    else if (typeof value === 'string') bytes += textBytes(value);
    else if (value !== undefined) for (const text of value) bytes += textBytes(text);
  }
  return bytes;
}

function writeOperation(target: Buffer, start: number, operation: WireAccountOperation): number {
  let at = writeHead(target, start, tag(OPERATIONS[operation.kind].number, WIRE_BYTES), fieldsBytes(operation));
  for (const field of OPERATION_FIELDS[operation.kind]) {
    const value = encoded(field, operation);
    if (typeof value === 'string') at = writeText(target, at, tag(field.number, WIRE_BYTES), value);
    else if (typeof value === 'object') for (const text of value) at = writeText(target, at, tag(field.number, WIRE_BYTES), text);
    else if (value !== undefined) {
      target[at] = tag(field.number, WIRE_VARINT);
      at = writeVarint(target, at + 1, value);
    }
  }
  return at;
}

/** The encoded size of all operations in a transaction, with their tags and lengths. */
export function accountOperationsBytes(operations: readonly WireAccountOperation[]): number {
  let bytes = 0;
  for (const operation of operations) {
    const fields = operation.kind === 'leg' && hasOnlyPackedFields(operation) ? legBytes(operation) : fieldsBytes(operation);
    bytes += bytesField(bytesField(fields));
  }
  return bytes;
}

/** Writes the operations at `start`, and returns the position after them. It does not validate them. */
export function writeAccountOperations(target: Buffer, start: number, operations: readonly WireAccountOperation[]): number {
  let at = start;
  for (const operation of operations)
    at =
      operation.kind === 'leg' && hasOnlyPackedFields(operation) && !operation.upTo
        ? writeLeg(target, at, operation)
        : writeOperation(target, at, operation);
  return at;
}

/** The canonical encoding of the operations, each with its tag and length. */
export function encodeAccountOperations(operations: readonly WireAccountOperation[]): Buffer {
  const target = Buffer.allocUnsafe(accountOperationsBytes(operations));
  writeAccountOperations(target, 0, operations);
  return target;
}

/** A `number` converts to a string several times as fast as a bigint. */
function amountText(amount: bigint): string {
  const number = Number(amount);
  return Number.isSafeInteger(number) ? String(number) : amount.toString();
}

/** A faster `fieldsBytes`. The size limit applies to this encoding, so even a leg that is sent packed is measured. */
function legBytes({ from, to, amount, upTo }: WireLeg): number {
  return textBytes(from) + textBytes(to) + textBytes(amountText(amount)) + (upTo ? 2 : 0);
}

/** A faster `writeOperation`, for a leg with only its accounts and its amount. */
function writeLeg(target: Buffer, start: number, leg: WireLeg): number {
  let at = writeHead(target, start, tag(OPERATIONS.leg.number, WIRE_BYTES), legBytes(leg));
  at = writeText(target, at, tag(1, WIRE_BYTES), leg.from);
  at = writeText(target, at, tag(2, WIRE_BYTES), leg.to);
  return writeText(target, at, tag(3, WIRE_BYTES), amountText(leg.amount));
}

function textBytes(text: ByteString): number {
  return text === '' ? 0 : bytesField(text.length);
}

/** Writes the tags and lengths that precede the fields of an operation. `bytes` is the size of those fields. */
function writeHead(target: Buffer, start: number, kindTag: number, bytes: number): number {
  target[start] = ACCOUNT_OPERATION_TAG;
  const at = writeVarint(target, start + 1, bytesField(bytes));
  target[at] = kindTag;
  return writeVarint(target, at + 1, bytes);
}

function writeText(target: Buffer, start: number, fieldTag: number, text: ByteString): number {
  const { length } = text;
  if (length === 0) return start;
  target[start] = fieldTag;
  return writeLatin1(target, writeVarint(target, start + 1, length), text);
}
