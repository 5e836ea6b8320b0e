// Validates and encodes a typical transfer in one pass: plain legs with ASCII ids and an ASCII key, and any type, data,
// tags and value date. It reports no errors. Any other input takes the general path, which starts in account-input.ts
// and produces the same bytes.

import { ACCOUNT_OPERATION_TAG } from '../../protocol/account-operation-writer.ts';
import { encodeAnnotations, type WireAnnotations } from '../../protocol/account-tags.ts';
import { KEY_BYTES_MAX } from '../../protocol/codec-parts.ts';
import type { WireLeg } from '../../protocol/messages-accounts.ts';
import { TRANSACTION_TAG } from '../../protocol/stream-codec.ts';
import { DATA_TAG, NAMED_KEY_TAG, TRANSFER_TYPE, TYPE_TAG } from '../../protocol/transaction.ts';
import { bytesField, type MeasuredText, tag, WIRE_BYTES, writeContent, writeLatin1, writeVarint } from '../../protocol/wire.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { checkAnnotations } from '../input/annotations.ts';
import { dataOf, type KnownTypes } from '../input/transaction-input.ts';

/** The largest transaction that is written here. Its length has at most two bytes. */
export const TRANSFER_BYTES_MAX = 8 * 1024;

const TRANSFER_TYPE_BYTES = Buffer.from(TRANSFER_TYPE);
const LEG_TAG = tag(1, WIRE_BYTES);
const FROM_TAG = tag(1, WIRE_BYTES);
const TO_TAG = tag(2, WIRE_BYTES);
const AMOUNT_TAG = tag(3, WIRE_BYTES);
/** A position beyond every limit. A step returns it for input that it cannot write, and the later steps pass it on. */
const UNSUPPORTED = 2 ** 29;

type Fields = Readonly<
  Partial<
    Record<
      | 'key'
      | 'from'
      | 'to'
      | 'amount'
      | 'upTo'
      | 'force'
      | 'legs'
      | 'type'
      | 'data'
      | 'tags'
      | 'effectiveAt'
      | 'payload'
      | 'commitBefore'
      | 'deadlineMs'
      | 'signal',
      unknown
    >
  >
>;

export interface TransferTarget {
  readonly buffer: Buffer;
  readonly start: number;
  /** Whether to return the operations, which only a receipt needs. */
  readonly receipts: boolean;
}

export interface WrittenTransfer {
  readonly end: number;
  readonly key: string;
  readonly type: string;
  readonly operations: readonly WireLeg[] | undefined;
  readonly annotations: WireAnnotations | undefined;
}

export class TransferWriter {
  readonly #context: ClientContext;
  readonly #types: KnownTypes;

  constructor(context: ClientContext, types: KnownTypes) {
    this.#context = context;
    this.#types = types;
  }

  /** Returns `undefined` if the input needs the general path, or does not fit. It may still write after `start`. */
  maybeWrite(input: unknown, target: TransferTarget): WrittenTransfer | undefined {
    try {
      return isRecord(input) && hasOnlySupportedFields(input) ? this.#write(input, target) : undefined;
    } catch {
      // The general path decides which of several errors is reported.
      return undefined;
    }
  }

  #write(input: Fields, { buffer, start, receipts }: TransferTarget): WrittenTransfer | undefined {
    const { key, type = TRANSFER_TYPE, data, legs } = input;
    if (typeof key !== 'string' || key.length > KEY_BYTES_MAX) return undefined;
    if (typeof type !== 'string' || this.#context.payloads.has(type)) return undefined;
    let at = writeBytes(buffer, start + 2, TYPE_TAG, type === TRANSFER_TYPE ? TRANSFER_TYPE_BYTES : this.#types.bytesOf(type));
    at = writeAscii(buffer, at, NAMED_KEY_TAG, key);
    if (data !== undefined) at = writeBytes(buffer, at, DATA_TAG, dataOf(data as string));
    if (legs !== undefined && !isLegList(legs, input)) return undefined;
    const count = legs === undefined ? 1 : legs.length;
    const operations = receipts ? new Array<WireLeg>(count) : undefined;
    for (let position = 0; position < count && at !== UNSUPPORTED; position++) {
      const given = legs === undefined ? input : legs[position];
      if (legs !== undefined && !hasOnlyLegFields(given)) return undefined;
      const { from, to, amount, upTo, force } = given as Fields;
      if (typeof from !== 'string' || typeof to !== 'string' || from === to || !isOff(upTo) || !isOff(force)) return undefined;
      at = writeLeg(buffer, at, { from, to, digits: digitsOf(amount) });
      if (operations === undefined || at === UNSUPPORTED) continue;
      const leg = { kind: 'leg', from, to, amount: typeof amount === 'bigint' ? amount : BigInt(amount as number), upTo: false } as const;
      // A copy, to avoid pretenuring: see `receiptOf` in receipts.ts.
      operations[position] = { ...leg };
    }
    const annotations = checkAnnotations(input, 'transfer');
    const suffix = annotations === undefined ? '' : encodeAnnotations(annotations);
    const body = at + suffix.length - (start + 2);
    const bytes = bytesField(body);
    if (bytes > Math.min(TRANSFER_BYTES_MAX, buffer.length - start, this.#context.cluster.limits?.transactionBytesMax ?? 0))
      return undefined;
    if (suffix !== '') at = writeLatin1(buffer, at, suffix);
    // One byte was reserved for the length.
    if (body >= 0x80) buffer.copyWithin(start + 3, start + 2, at);
    buffer[start] = TRANSACTION_TAG;
    writeVarint(buffer, start + 1, body);
    return { end: start + bytes, key, type, operations, annotations };
  }
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isOff(flag: unknown): boolean {
  return flag === undefined || flag === false;
}

function isLegField(name: string): boolean {
  return name === 'from' || name === 'to' || name === 'amount' || name === 'upTo' || name === 'force';
}

function hasOnlySupportedFields(input: Fields): boolean {
  for (const name in input) {
    if (name === 'key' || isLegField(name) || name === 'legs' || name === 'type' || name === 'data') continue;
    if (name !== 'tags' && name !== 'effectiveAt' && input[name as keyof Fields] !== undefined) return false;
  }
  // The loop does not visit the getters of a class.
  return input.payload === undefined && input.commitBefore === undefined && input.deadlineMs === undefined && input.signal === undefined;
}

function hasOnlyLegFields(leg: unknown): boolean {
  if (!isRecord(leg)) return false;
  for (const name in leg) if (!isLegField(name)) return false;
  return true;
}

function isLegList(legs: unknown, { from, to, amount, upTo, force }: Fields): legs is readonly unknown[] {
  const hasOwnLeg = from !== undefined || to !== undefined || amount !== undefined || upTo !== undefined;
  return Array.isArray(legs) && legs.length > 0 && !hasOwnLeg && isOff(force);
}

/** The digits of a non-negative safe integer, or the empty string. A string must be in its shortest form. */
function digitsOf(amount: unknown): string {
  const number = typeof amount === 'bigint' || typeof amount === 'string' ? Number(amount) : amount;
  const digits = Number.isSafeInteger(number) && (number as number) >= 0 ? `${number}` : '';
  return typeof amount !== 'string' || amount === digits ? digits : '';
}

/** Does not support a leg whose lengths need more than one byte. That also enforces the maximum size of an id. */
function writeLeg(buffer: Buffer, start: number, { from, to, digits }: Readonly<Record<'from' | 'to' | 'digits', string>>): number {
  const bytes = 6 + from.length + to.length + digits.length;
  if (bytes + 2 >= 0x80 || start + 4 > buffer.length) return UNSUPPORTED;
  buffer[start] = ACCOUNT_OPERATION_TAG;
  buffer[start + 1] = bytes + 2;
  buffer[start + 2] = LEG_TAG;
  buffer[start + 3] = bytes;
  const at = writeAscii(buffer, start + 4, FROM_TAG, from);
  return writeAscii(buffer, writeAscii(buffer, at, TO_TAG, to), AMOUNT_TAG, digits);
}

/** `text` has fewer than 128 characters. It is unsupported if it is empty or not ASCII. */
function writeAscii(buffer: Buffer, start: number, fieldTag: number, text: string): number {
  const { length } = text;
  const at = start + 2;
  if (length === 0 || at + length > buffer.length) return UNSUPPORTED;
  buffer[start] = fieldTag;
  buffer[start + 1] = length;
  let bits = 0;
  for (let position = 0; position < length; position++) {
    const code = text.charCodeAt(position);
    bits |= code;
    buffer[at + position] = code;
  }
  return bits < 0x80 ? at + length : UNSUPPORTED;
}

function writeBytes(buffer: Buffer, start: number, fieldTag: number, content: Uint8Array | MeasuredText): number {
  if (content.length === 0) return start;
  if (start + bytesField(content.length) > buffer.length) return UNSUPPORTED;
  buffer[start] = fieldTag;
  return writeContent(buffer, writeVarint(buffer, start + 1, content.length), content);
}
