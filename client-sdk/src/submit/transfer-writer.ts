// Validates and encodes a typical transfer in one pass: legs without flags, ASCII ids and an ASCII key, and any type,
// data, tags and value date. It reports no errors. Any other input takes the general path, which starts in
// account-input.ts and produces the same bytes.

import { ACCOUNT_ID_BYTES_MAX } from '../../protocol/account-fields.ts';
import { encodeAnnotations, type WireAnnotations } from '../../protocol/account-tags.ts';
import { KEY_BYTES_MAX } from '../../protocol/codec-parts.ts';
import type { WireLeg } from '../../protocol/messages-accounts.ts';
import { PACKED_AMOUNT_MAX, PACKED_LEGS_MAX, PACKED_LEGS_TAG, writePackedLeg } from '../../protocol/packed-legs.ts';
import { TRANSACTION_TAG } from '../../protocol/stream-codec.ts';
import { DATA_TAG, NAMED_KEY_TAG, TRANSFER_TYPE, TYPE_TAG } from '../../protocol/transaction.ts';
import { bytesField, type MeasuredText, writeContent, writeLatin1, writeVarint } from '../../protocol/wire.ts';
import type { ClientContext } from '../cluster/call-scope.ts';
import { checkAnnotations } from '../input/annotations.ts';
import { isPlainKey } from '../input/suspicious-keys.ts';
import { dataOf, isAscii, type KnownTypes } from '../input/transaction-input.ts';

/** The largest transaction that is written here. Its length has at most two bytes. */
export const TRANSFER_BYTES_MAX = 8 * 1024;

/** Upper bounds of what the canonical encoding adds to a transaction, and to each of its packed legs. */
const CANONICAL_EXTRA_BYTES = 32;
const CANONICAL_LEG_EXTRA_BYTES = 20;
/** The most that a packed leg adds to its ids: their lengths, and the amount. */
const PACKED_LEG_EXTRA_BYTES = 2 + 2 + 8;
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
      | 'sources'
      | 'atLeast'
      | 'legs'
      | 'type'
      | 'data'
      | 'tags'
      | 'effectiveAt'
      | 'payload'
      | 'commitBefore'
      | 'replaces'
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
    if (!isText(key, KEY_BYTES_MAX) || !isAscii(key) || !isPlainKey(key)) return undefined;
    if (typeof type !== 'string' || this.#context.payloads.has(type)) return undefined;
    let at = type === TRANSFER_TYPE ? start + 2 : writeBytes(buffer, start + 2, TYPE_TAG, this.#types.bytesOf(type));
    at = writeBytes(buffer, at, NAMED_KEY_TAG, { text: key, length: key.length });
    if (data !== undefined) at = writeBytes(buffer, at, DATA_TAG, dataOf(data as string));
    if (legs !== undefined && !isLegList(legs, input)) return undefined;
    const count = legs === undefined ? 1 : legs.length;
    const operations = receipts ? new Array<WireLeg>(count) : undefined;
    const annotations = checkAnnotations(input, 'transfer');
    const encoded = annotations === undefined ? '' : encodeAnnotations(annotations);
    if (at + encoded.length > buffer.length) return undefined;
    const legsAt = writeLatin1(buffer, at, encoded);
    at = legsAt + 2;
    for (let position = 0; position < count; position++) {
      const given = legs === undefined ? input : legs[position];
      if (legs !== undefined && !hasOnlyLegFields(given)) return undefined;
      const { from, to, amount, upTo, force } = given as Fields;
      if (!isText(from, ACCOUNT_ID_BYTES_MAX) || !isText(to, ACCOUNT_ID_BYTES_MAX) || from === to) return undefined;
      if (!isOff(upTo) || !isOff(force) || at + from.length + to.length + PACKED_LEG_EXTRA_BYTES > buffer.length) return undefined;
      const packed = { from, to, amount: amountOf(amount), upTo: false };
      at = packed.amount < 0 ? -1 : writePackedLeg(buffer, at, packed, 'ascii');
      if (at < 0) return undefined;
      if (operations === undefined) continue;
      const leg = { kind: 'leg', from, to, amount: typeof amount === 'bigint' ? amount : BigInt(amount as number), upTo: false } as const;
      // A copy, to avoid pretenuring: see `receiptOf` in receipts.ts.
      operations[position] = { ...leg };
    }
    at = endField(buffer, { fieldTag: PACKED_LEGS_TAG, start: legsAt, end: at });
    const end = endField(buffer, { fieldTag: TRANSACTION_TAG, start, end: at });
    // The limit applies to the canonical encoding. Near it, the general path computes the exact size.
    const canonicalBytesMax = end - start + CANONICAL_EXTRA_BYTES + count * CANONICAL_LEG_EXTRA_BYTES;
    if (end === UNSUPPORTED || canonicalBytesMax > (this.#context.cluster.limits?.transactionBytesMax ?? 0)) return undefined;
    return { end, key, type, operations, annotations };
  }
}

function isRecord(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isText(text: unknown, lengthMax: number): text is string {
  return typeof text === 'string' && text.length > 0 && text.length <= lengthMax;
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
  return (
    input.payload === undefined &&
    input.commitBefore === undefined &&
    input.replaces === undefined &&
    input.deadlineMs === undefined &&
    input.signal === undefined &&
    isFixed(input)
  );
}

function hasOnlyLegFields(leg: unknown): boolean {
  if (!isRecord(leg)) return false;
  for (const name in leg) if (!isLegField(name)) return false;
  return isFixed(leg);
}

function isFixed(leg: Fields): boolean {
  return leg.sources === undefined && leg.atLeast === undefined;
}

function isLegList(legs: unknown, { from, to, amount, upTo, force }: Fields): legs is readonly unknown[] {
  const hasOwnLeg = from !== undefined || to !== undefined || amount !== undefined || upTo !== undefined;
  return Array.isArray(legs) && legs.length > 0 && legs.length <= PACKED_LEGS_MAX && !hasOwnLeg && isOff(force);
}

/** An amount that can be packed, or -1. A string must be in its shortest form. */
function amountOf(given: unknown): number {
  const amount = typeof given === 'bigint' || typeof given === 'string' ? Number(given) : given;
  if (typeof amount !== 'number' || !Number.isInteger(amount) || amount < 0 || amount > PACKED_AMOUNT_MAX) return -1;
  return typeof given !== 'string' || given === `${amount}` ? amount : -1;
}

/** Writes the tag and the length of a field, for which two bytes were reserved at `start`. Returns its new end. */
function endField(buffer: Buffer, { fieldTag, start, end }: Readonly<Record<'fieldTag' | 'start' | 'end', number>>): number {
  const length = end - (start + 2);
  const bytes = bytesField(length);
  if (bytes > TRANSFER_BYTES_MAX || start + bytes > buffer.length) return UNSUPPORTED;
  if (length >= 0x80) buffer.copyWithin(start + 3, start + 2, end);
  buffer[start] = fieldTag;
  writeVarint(buffer, start + 1, length);
  return start + bytes;
}

function writeBytes(buffer: Buffer, start: number, fieldTag: number, content: Uint8Array | MeasuredText): number {
  if (content.length === 0) return start;
  if (start + bytesField(content.length) > buffer.length) return UNSUPPORTED;
  buffer[start] = fieldTag;
  return writeContent(buffer, writeVarint(buffer, start + 1, content.length), content);
}
