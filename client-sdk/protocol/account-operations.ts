// The account operations of a submitted transaction (client.proto, `AccountOperation`): the writer of their canonical
// encoding, and a parser that validates all fields of every valid encoding. packed-legs.ts has the fast parser.
import { isUtf8 } from 'node:buffer';
import { GENERATED_KEY_BYTES, KEY_BYTES_MAX } from './codec-parts.ts';
import type { WireKey } from './messages.ts';
import { type ByteString, textOfBytes, type WireAccountOperation } from './messages-accounts.ts';
import {
  bytesField,
  latin1,
  tag,
  unknownField,
  varintBytes,
  WIRE_BYTES,
  WIRE_VARINT,
  WireError,
  type WireReader,
  writeVarint,
} from './wire.ts';

/** Field 10 of a Transaction. */
export const ACCOUNT_OPERATION_TAG = 0x52;
/** The maximum number of operations in one transaction. */
export const ACCOUNT_OPERATIONS_MAX = 65_535;
/** The maximum size of an account id or a hold id. */
export const ACCOUNT_ID_BYTES_MAX = 256;
export const ASSET_BYTES_MAX = 32;
export const ACCOUNT_METADATA_BYTES_MAX = 1024;
export const ACCOUNT_AMOUNT_MAX = 2n ** 128n - 1n;
/** A timestamp plus this duration is still a safe integer. */
export const HOLD_EXPIRY_MS_MAX = 2 ** 52;

type Kind = WireAccountOperation['kind'];
export type WireLeg = Extract<WireAccountOperation, { readonly kind: 'leg' }>;

/** An item's index in these lists is its numeric value on the wire. */
const KINDS: readonly (Kind | undefined)[] = [undefined, 'leg', 'open', 'update', 'hold', 'capture', 'release', 'reverse'];
const STATUSES = [undefined, 'open', 'frozen', 'closed'] as const;

/** The types of the fields of each operation, by field number from 1. */
const FIELD_TYPES: Readonly<Record<Kind, readonly ('text' | 'number' | 'boolean' | 'key')[]>> = {
  leg: ['text', 'text', 'text', 'boolean'],
  open: ['text', 'text', 'text', 'text', 'text'],
  update: ['text', 'text', 'text', 'number', 'text'],
  hold: ['text', 'text', 'text', 'text', 'number'],
  capture: ['text', 'text', 'boolean'],
  release: ['text'],
  reverse: ['key'],
};

const F1_BYTES = tag(1, WIRE_BYTES);
const F2_BYTES = tag(2, WIRE_BYTES);
const F3_BYTES = tag(3, WIRE_BYTES);
const NO_LIMIT = 'none';
const NO_METADATA = '{}';
const AMOUNT = /^(?:0|[1-9][0-9]{0,38})$/;
const LIMIT = /^(?:0|-?[1-9][0-9]{0,38})$/;
/** Up to this length, a loop copies a string faster than `Buffer.write`. */
const LOOP_BYTES_MAX = 48;

/** The value of a field. `undefined` and the empty string are not written. */
type Value = ByteString | number | undefined;

/** The fields of the operation's message, by field number from 1. */
function valuesOf(operation: Exclude<WireAccountOperation, WireLeg>): readonly Value[] {
  switch (operation.kind) {
    case 'open': {
      const { id, asset, min, max, metadata } = operation;
      return [id, asset, min === 0n ? undefined : limitText(min), max?.toString(), metadata === NO_METADATA ? undefined : metadata];
    }
    case 'update': {
      const { id, min, max, status, metadata } = operation;
      const number = status === undefined ? undefined : STATUSES.indexOf(status);
      return [id, limitText(min), limitText(max), number, metadata === '' ? NO_METADATA : metadata];
    }
    case 'hold':
      return [operation.hold, operation.from, operation.to, operation.amount.toString(), operation.expiresInMs];
    case 'capture':
      return [operation.hold, operation.amount?.toString(), operation.keepRest ? 1 : undefined];
    case 'release':
      return [operation.hold];
    case 'reverse': {
      // A key has at most 64 bytes, so its length is one byte.
      const { kind, bytes } = operation.of;
      return [String.fromCharCode(kind === 'generated' ? F1_BYTES : F2_BYTES, bytes.length) + latin1(bytes)];
    }
  }
}

function limitText(limit: bigint | null | undefined): string | undefined {
  return limit === null ? NO_LIMIT : limit?.toString();
}

function valuesBytes(values: readonly Value[]): number {
  let bytes = 0;
  for (const value of values) {
    if (typeof value === 'number') bytes += 1 + varintBytes(value);
    else if (value !== undefined) bytes += textBytes(value);
  }
  return bytes;
}

/** The encoded size of all operations in a transaction, with their tags and lengths. */
export function accountOperationsBytes(operations: readonly WireAccountOperation[]): number {
  let bytes = 0;
  for (const operation of operations) {
    const fields = operation.kind === 'leg' ? legBytes(operation, amountText(operation.amount)) : valuesBytes(valuesOf(operation));
    bytes += bytesField(bytesField(fields));
  }
  return bytes;
}

/** A `number` converts to a string several times as fast as a bigint. */
function amountText(amount: bigint): string {
  const number = Number(amount);
  return Number.isSafeInteger(number) ? String(number) : amount.toString();
}

function legBytes({ from, to, upTo }: WireLeg, amount: string): number {
  return textBytes(from) + textBytes(to) + textBytes(amount) + (upTo ? 2 : 0);
}

function textBytes(text: ByteString): number {
  return text === '' ? 0 : bytesField(text.length);
}

/** Legs have their own writer, without a list of values, because nearly every operation is one. */
function writeLeg(target: Buffer, start: number, leg: WireLeg): number {
  const amount = amountText(leg.amount);
  let at = writeHead(target, start, F1_BYTES, legBytes(leg, amount));
  at = writeText(target, at, F1_BYTES, leg.from);
  at = writeText(target, at, F2_BYTES, leg.to);
  at = writeText(target, at, F3_BYTES, amount);
  if (!leg.upTo) return at;
  target[at] = tag(4, WIRE_VARINT);
  return writeVarint(target, at + 1, 1);
}

/** Writes the tags and lengths that precede the fields of an operation. `bytes` is the size of those fields. */
function writeHead(target: Buffer, start: number, kindTag: number, bytes: number): number {
  target[start] = ACCOUNT_OPERATION_TAG;
  const at = writeVarint(target, start + 1, bytesField(bytes));
  target[at] = kindTag;
  return writeVarint(target, at + 1, bytes);
}

/** Writes the operations at `start`, and returns the position after them. It does not validate them. */
export function writeAccountOperations(target: Buffer, start: number, operations: readonly WireAccountOperation[]): number {
  let at = start;
  for (const operation of operations) {
    if (operation.kind === 'leg') {
      at = writeLeg(target, at, operation);
      continue;
    }
    const values = valuesOf(operation);
    at = writeHead(target, at, tag(KINDS.indexOf(operation.kind), WIRE_BYTES), valuesBytes(values));
    for (let position = 0; position < values.length; position++) {
      const value = values[position];
      if (typeof value === 'string') at = writeText(target, at, tag(position + 1, WIRE_BYTES), value);
      else if (value !== undefined) {
        target[at] = tag(position + 1, WIRE_VARINT);
        at = writeVarint(target, at + 1, value);
      }
    }
  }
  return at;
}

function writeText(target: Buffer, start: number, fieldTag: number, text: ByteString): number {
  const { length } = text;
  if (length === 0) return start;
  target[start] = fieldTag;
  const at = writeVarint(target, start + 1, length);
  if (length > LOOP_BYTES_MAX) target.write(text, at, 'latin1');
  else for (let position = 0; position < length; position++) target[at + position] = text.charCodeAt(position);
  return at + length;
}

/** The canonical encoding of the operations, each with its tag and length. */
export function encodeAccountOperations(operations: readonly WireAccountOperation[]): Buffer {
  const target = Buffer.allocUnsafe(accountOperationsBytes(operations));
  writeAccountOperations(target, 0, operations);
  return target;
}

/** The fields of one operation, by field number from 1. The last occurrence of a field wins. */
class Fields {
  readonly #bytes: Uint8Array;
  /** The value of a numeric field, or the start of a string field. */
  #values: (number | undefined)[] = [];
  #ends: (number | undefined)[] = [];
  #keyTag = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  clear(): void {
    if (this.#values.length === 0) return;
    this.#values = [];
    this.#ends = [];
    this.#keyTag = 0;
  }

  merge(reader: WireReader, kind: Kind): void {
    while (!reader.isAtEnd) {
      const fieldTag = reader.varint();
      const field = Math.floor(fieldTag / 8);
      const type = FIELD_TYPES[kind][field - 1];
      if (type === undefined || fieldTag % 8 !== (type === 'text' || type === 'key' ? WIRE_BYTES : WIRE_VARINT))
        throw unknownField(`the ${kind}`, fieldTag);
      if (type === 'text') this.#readRange(reader, field);
      else if (type === 'key') this.#mergeKey(reader.field(), field);
      else this.#values[field] = type === 'number' ? reader.varint() : Number(reader.boolean());
    }
  }

  #readRange(reader: WireReader, field: number): void {
    const end = reader.fieldEnd();
    this.#values[field] = reader.at;
    this.#ends[field] = end;
    reader.at = end;
  }

  #mergeKey(reader: WireReader, field: number): void {
    while (!reader.isAtEnd) {
      this.#keyTag = reader.varint();
      if (this.#keyTag !== F1_BYTES && this.#keyTag !== F2_BYTES) throw unknownField('`of`', this.#keyTag);
      this.#readRange(reader, field);
    }
  }

  #view(field: number): Uint8Array {
    return this.#bytes.subarray(this.#values[field] ?? 0, this.#ends[field] ?? 0);
  }

  number(field: number): number | undefined {
    return this.#values[field];
  }

  isEmpty(field: number): boolean {
    return this.#values[field] === this.#ends[field];
  }

  text(field: number, name: string, bytesMax: number): ByteString {
    const view = this.#view(field);
    if (view.length < 1 || view.length > bytesMax) throw new WireError(`\`${name}\` has ${view.length} bytes: expected 1 to ${bytesMax}`);
    if (!isUtf8(view)) throw new WireError(`\`${name}\` is not valid UTF-8`);
    return latin1(view);
  }

  id(field: number, name: string): ByteString {
    return this.text(field, name, ACCOUNT_ID_BYTES_MAX);
  }

  amount(field: number): bigint {
    const text = latin1(this.#view(field));
    const amount = AMOUNT.test(text) ? BigInt(text) : undefined;
    if (amount !== undefined && amount <= ACCOUNT_AMOUNT_MAX) return amount;
    throw new WireError(`\`amount\` is ${shown(text)}: expected an integer from 0 to 2^128 - 1, without a sign or leading zeros`);
  }

  /** `undefined` if the field is empty. */
  limit(field: number, name: string): bigint | null | undefined {
    if (this.isEmpty(field)) return undefined;
    const text = latin1(this.#view(field));
    if (text === NO_LIMIT) return null;
    const limit = LIMIT.test(text) ? BigInt(text) : undefined;
    if (limit !== undefined && limit <= ACCOUNT_AMOUNT_MAX && limit >= -ACCOUNT_AMOUNT_MAX) return limit;
    throw new WireError(
      `\`${name}\` is ${shown(text)}: expected "none", or an integer from -(2^128 - 1) to 2^128 - 1 without leading zeros`,
    );
  }

  /** `undefined` if the field is empty. */
  metadata(field: number): ByteString | undefined {
    if (this.isEmpty(field)) return undefined;
    const metadata = this.text(field, 'metadata', ACCOUNT_METADATA_BYTES_MAX);
    if (!isJsonObject(textOfBytes(metadata))) throw new WireError('`metadata` is not a JSON object');
    return metadata;
  }

  key(field: number): WireKey {
    if (this.#keyTag === 0) throw new WireError('`of` is missing');
    const bytes = this.#view(field);
    if (this.#keyTag === F1_BYTES) {
      if (bytes.length !== GENERATED_KEY_BYTES) throw new WireError(`\`of\`: a generated key has ${GENERATED_KEY_BYTES} bytes`);
      return { kind: 'generated', bytes };
    }
    if (bytes.length < 1 || bytes.length > KEY_BYTES_MAX) throw new WireError(`\`of\`: a named key has 1 to ${KEY_BYTES_MAX} bytes`);
    return { kind: 'named', bytes };
  }
}

/** Quotes an invalid number for an error message, truncated to 48 bytes. */
function shown(text: ByteString): string {
  return JSON.stringify(textOfBytes(text.length > 48 ? `${text.slice(0, 48)}...` : text));
}

function isJsonObject(text: string): boolean {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null && !Array.isArray(value);
  } catch {
    return false;
  }
}

/**
 * Parses the operation in the range of `reader`, in any valid encoding. The last member of the oneof wins, and
 * consecutive occurrences of one member merge. Throws WireError, whose message names the `position` of the operation.
 */
export function parseAccountOperation(reader: WireReader, position: number): WireAccountOperation {
  try {
    const fields = new Fields(reader.bytes);
    let kind: Kind | undefined;
    while (!reader.isAtEnd) {
      const fieldTag = reader.varint();
      const next = fieldTag % 8 === WIRE_BYTES ? KINDS[Math.floor(fieldTag / 8)] : undefined;
      if (next === undefined) throw unknownField('it', fieldTag);
      if (next !== kind) fields.clear();
      kind = next;
      fields.merge(reader.field(), kind);
    }
    if (kind === undefined) throw new WireError('it is empty: set one of leg, open, update, hold, capture, release and reverse');
    return operationOf(kind, fields);
  } catch (cause) {
    if (cause instanceof WireError) throw new WireError(`account operation ${position}: ${cause.message}`);
    throw cause;
  }
}

function operationOf(kind: Kind, fields: Fields): WireAccountOperation {
  switch (kind) {
    case 'leg':
      return { kind, ...movementOf(fields, 1), upTo: fields.number(4) === 1 };
    case 'open': {
      const id = fields.id(1, 'id');
      const asset = fields.text(2, 'asset', ASSET_BYTES_MAX);
      const min = fields.isEmpty(3) ? 0n : (fields.limit(3, 'min') ?? null);
      const max = fields.limit(4, 'max') ?? null;
      checkLimits({ min, max });
      return { kind, id, asset, min, max, metadata: fields.metadata(5) ?? NO_METADATA };
    }
    case 'update': {
      const id = fields.id(1, 'id');
      const min = fields.limit(2, 'min');
      const max = fields.limit(3, 'max');
      checkLimits({ min, max });
      const number = fields.number(4) ?? 0;
      if (number >= STATUSES.length) throw new WireError(`\`status\` ${number} is unknown`);
      return { kind, id, min, max, status: STATUSES[number], metadata: fields.metadata(5) };
    }
    case 'hold': {
      const expiresInMs = fields.number(5);
      if ((expiresInMs ?? 0) > HOLD_EXPIRY_MS_MAX) throw new WireError(`\`expires_in_ms\` is ${expiresInMs}: expected at most 2^52`);
      return { kind, hold: fields.id(1, 'id'), ...movementOf(fields, 2), expiresInMs };
    }
    case 'capture':
      return {
        kind,
        hold: fields.id(1, 'hold'),
        amount: fields.isEmpty(2) ? undefined : fields.amount(2),
        keepRest: fields.number(3) === 1,
      };
    case 'release':
      return { kind, hold: fields.id(1, 'hold') };
    case 'reverse':
      return { kind, of: fields.key(1) };
  }
}

/** `from`, `to` and `amount`, which are consecutive fields in a leg and in a hold. */
function movementOf(fields: Fields, firstField: number): Pick<WireLeg, 'from' | 'to' | 'amount'> {
  const from = fields.id(firstField, 'from');
  const to = fields.id(firstField + 1, 'to');
  if (from === to) throw new WireError(`\`from\` and \`to\` are both ${JSON.stringify(textOfBytes(from))}: they must differ`);
  return { from, to, amount: fields.amount(firstField + 2) };
}

function checkLimits({ min, max }: { readonly min: bigint | null | undefined; readonly max: bigint | null | undefined }): void {
  if (typeof min === 'bigint' && typeof max === 'bigint' && max < min) throw new WireError(`\`max\` ${max} is below \`min\` ${min}`);
}
