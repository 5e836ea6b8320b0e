// The ids and contents of the ordered records in the key index, which index transactions by tag, by hold and by
// value date (log/FORMAT.md, "Account effects"). Their numbers are big-endian, so that ids sort by date and offset.
import type { ByteString } from '../vocabulary/accounts.ts';
import { ID_BYTES } from '../vocabulary/batch.ts';
import { ByteReader, ByteWriter, bytesOf } from '../vocabulary/bytes.ts';
import { hashId } from '../vocabulary/key-rows.ts';

/** Added to a value date, which makes it positive. */
const DATE_BIAS = 2 ** 47;
/** Before and after every value date that can be logged until the year 6000. */
export const EARLIEST = -(2 ** 46);
export const LATEST = 2 ** 47 - 1;
/** An id is a prefix followed by an offset. */
const PREFIX_BYTES = 10;

export interface OrderedRecord {
  readonly id: ByteString;
  readonly offset: number;
  readonly content: Uint8Array;
  /** In a tag record: the transaction is a decline. In a date or hold record: the amount is negative. */
  readonly isMarked: boolean;
}

/** The state of an account's chain of transactions just before a dated one. */
export interface ChainHead {
  readonly lastOffset: number;
  readonly transactions: number;
}

const writer = new ByteWriter();

export function orderedId(prefix: ByteString, offset: number): ByteString {
  return prefix + bigEndian(offset, ID_BYTES - PREFIX_BYTES);
}

export function offsetInId(id: ByteString): number {
  return numberIn(id.slice(PREFIX_BYTES));
}

/** `tag` is the encoding of one tag. The hash is not cryptographic, so a reader must check the transaction's tags. */
export function tagPrefix(tag: ByteString): ByteString {
  const bytes = bytesOf(tag.padEnd(Math.ceil(tag.length / ID_BYTES) * ID_BYTES, '\0'));
  let [first, second, third] = [1, 2, 3];
  for (let at = 0; at < bytes.length; at += ID_BYTES) {
    first = hashId(bytes, at, first);
    second = hashId(bytes, at, second);
    third = hashId(bytes, at, third);
  }
  return bigEndian((first | 0x8000_0000) >>> 0, 4) + bigEndian(second >>> 0, 4) + bigEndian(third >>> 16, 2);
}

/** The prefix of the date records of an account at one value date. */
export function datePrefix(account: number, effectiveAt: number): ByteString {
  return bigEndian(account, 4) + bigEndian(Math.min(effectiveAt, LATEST) + DATE_BIAS, 6);
}

/** A date record holds the net amount of its transaction on the account. */
export function dateRecord(link: { account: number; offset: number; effectiveAt: number }, amount: bigint): OrderedRecord {
  const { account, offset, effectiveAt } = link;
  return amountRecord(datePrefix(account, effectiveAt), offset, amount);
}

/** The first two bits are 01, which no tag and no account number has. */
export function holdPrefix(digest: ByteString): ByteString {
  return String.fromCharCode(0x40 | (digest.charCodeAt(0) & 0x3f)) + digest.slice(1, PREFIX_BYTES);
}

export function amountRecord(prefix: ByteString, offset: number, amount: bigint): OrderedRecord {
  writer.u128(amount < 0n ? -amount : amount);
  return { id: orderedId(prefix, offset), offset, content: writer.take(), isMarked: amount < 0n };
}

export function amountOf({ content, isMarked }: OrderedRecord): bigint {
  const magnitude = new ByteReader(content).u128();
  return isMarked ? -magnitude : magnitude;
}

/** The prefix of the link records of an account. It precedes every value date. */
export function linkPrefix(account: number): ByteString {
  return datePrefix(account, -DATE_BIAS);
}

/** A link record lets a reader of an account's chain skip a dated transaction without reading the log. */
export function linkRecord({ account, offset }: { account: number; offset: number }, before: ChainHead): OrderedRecord {
  writer.u64(before.lastOffset);
  writer.u64(before.transactions);
  return { id: orderedId(linkPrefix(account), offset), offset, content: writer.take(), isMarked: false };
}

export function chainHeadOf({ content }: OrderedRecord): ChainHead {
  const reader = new ByteReader(content);
  return { lastOffset: reader.u64(), transactions: reader.u64() };
}

function bigEndian(value: number, bytes: number): ByteString {
  let text = '';
  for (let rest = value; text.length < bytes; rest = Math.floor(rest / 256)) text = String.fromCharCode(rest % 256) + text;
  return text;
}

function numberIn(text: ByteString): number {
  let value = 0;
  for (let at = 0; at < text.length; at++) value = value * 256 + text.charCodeAt(at);
  return value;
}
