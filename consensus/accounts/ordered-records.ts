// The ids and contents of the ordered records in the key index, which index transactions by tag, by hold and by
// value date (log/FORMAT.md, "Account effects"). Their numbers are big-endian, so that ids sort by date and offset.

import { tagBytes } from '#model/annotations.js';
import { ByteReader, ByteWriter, byteString, bytesOf, int32At } from '#model/bytes.js';
import type { ByteString } from '../vocabulary/accounts.ts';
import { ID_BYTES } from '../vocabulary/batch.ts';
import { hashWord } from '../vocabulary/key-rows.ts';
import { NO_CONTENT } from './derived-records.ts';

/** Added to a value date, which makes it positive. */
const DATE_BIAS = 2 ** 47;
/** Before and after every value date that can be logged until the year 6000. */
export const EARLIEST = -(2 ** 46);
export const LATEST = 2 ** 47 - 1;
/** An id is a prefix followed by an offset. */
const PREFIX_BYTES = 10;

/** Readers compare ids as strings. Writers pass them as bytes. */
export interface OrderedRecord<Id = ByteString> {
  readonly id: Id;
  readonly offset: number;
  readonly content: Uint8Array;
  /** In a tag record: the transaction is a decline. In a date or hold record: the amount is negative. */
  readonly isMarked: boolean;
}

export interface OrderedSink {
  /** Copies a record into the key index. The caller may reuse it afterwards. */
  deriveOrdered(record: OrderedRecord<Uint8Array>): void;
}

/** The state of an account's chain of transactions just before a dated one. */
export interface ChainHead {
  readonly lastOffset: number;
  readonly transactions: number;
}

const writer = new ByteWriter();

export function orderedId(prefix: ByteString, offset: number): ByteString {
  return prefix + bigEndian48(offset);
}

export function offsetInId(id: ByteString): number {
  return numberIn(id.slice(PREFIX_BYTES));
}

/** `tag` is the encoding of one tag. The hash is not cryptographic, so a reader must check the transaction's tags. */
export function tagPrefix(tag: ByteString): ByteString {
  const id = new Uint8Array(PREFIX_BYTES);
  writeTagPrefix(new DataView(id.buffer), bytesOf(tag), 0, tag.length);
  return byteString(id);
}

/** Computes `hashId` with three seeds over the tag from `start` up to `end`, padded with zeros to a multiple of 16. */
function writeTagPrefix(id: DataView, bytes: Uint8Array, start: number, end: number): void {
  let first = 1;
  let second = 2;
  let third = 3;
  for (let at = start; at < end || (at - start) % ID_BYTES !== 0; at += 4) {
    let word = 0;
    if (at + 4 <= end) word = int32At(bytes, at);
    else for (let byte = end - 1; byte >= at; byte--) word = (word << 8) | (bytes[byte] as number);
    first = hashWord(first, word);
    second = hashWord(second, word);
    third = hashWord(third, word);
  }
  id.setInt32(0, first | 0x8000_0000);
  id.setInt32(4, second);
  id.setUint16(8, third >>> 16);
}

/** Derives the tag records of transactions without allocating. */
export class TagIndexer {
  readonly #record = { id: new Uint8Array(ID_BYTES), offset: 0, content: NO_CONTENT, isMarked: false };
  readonly #id = new DataView(this.#record.id.buffer);
  /** The prefixes of the current transaction's tags, as three numbers each. */
  readonly #prefixes: number[] = [];

  /** The encoded tags are the bytes from `start` up to, but not including, `end`. */
  index(bytes: Uint8Array, start: number, end: number, transaction: { offset: number; isDecline: boolean }, sink: OrderedSink): void {
    const { offset, isDecline } = transaction;
    this.#record.offset = offset;
    this.#record.isMarked = isDecline;
    this.#id.setUint16(PREFIX_BYTES, offset / 2 ** 32);
    this.#id.setInt32(PREFIX_BYTES + 2, offset | 0);
    for (let at = start, position = 0; at < end; position++) {
      const next = at + tagBytes(bytes[at + 1] as number);
      writeTagPrefix(this.#id, bytes, at, next);
      if (this.#addPrefix(position)) sink.deriveOrdered(this.#record);
      at = next;
    }
  }

  /** Stores the prefix of the tag at `position`. Returns false if an earlier tag of the transaction has it too. */
  #addPrefix(position: number): boolean {
    const prefixes = this.#prefixes;
    const own = 3 * position;
    prefixes[own] = this.#id.getInt32(0);
    prefixes[own + 1] = this.#id.getInt32(4);
    prefixes[own + 2] = this.#id.getUint16(8);
    for (let at = 0; at < own; at += 3)
      if (prefixes[at] === prefixes[own] && prefixes[at + 1] === prefixes[own + 1] && prefixes[at + 2] === prefixes[own + 2]) return false;
    return true;
  }
}

/** The prefix of the date records of an account at one value date. */
export function datePrefix(account: number, effectiveAt: number): ByteString {
  return bigEndian48(account).slice(2) + bigEndian48(Math.min(effectiveAt, LATEST) + DATE_BIAS);
}

/** A date record holds the net amount of its transaction on the account. */
export function dateRecord(link: { account: number; offset: number; effectiveAt: number }, amount: bigint): OrderedRecord<Uint8Array> {
  const { account, offset, effectiveAt } = link;
  return amountRecord(datePrefix(account, effectiveAt), offset, amount);
}

/** The first two bits are 01, which no tag and no account number has. */
export function holdPrefix(digest: ByteString): ByteString {
  return String.fromCharCode(0x40 | (digest.charCodeAt(0) & 0x3f)) + digest.slice(1, PREFIX_BYTES);
}

export function amountRecord(prefix: ByteString, offset: number, amount: bigint): OrderedRecord<Uint8Array> {
  writer.u128(amount < 0n ? -amount : amount);
  return { id: bytesOf(orderedId(prefix, offset)), offset, content: writer.take(), isMarked: amount < 0n };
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
export function linkRecord({ account, offset }: { account: number; offset: number }, before: ChainHead): OrderedRecord<Uint8Array> {
  writer.u64(before.lastOffset);
  writer.u64(before.transactions);
  return { id: bytesOf(orderedId(linkPrefix(account), offset)), offset, content: writer.take(), isMarked: false };
}

export function chainHeadOf({ content }: OrderedRecord): ChainHead {
  const reader = new ByteReader(content);
  return { lastOffset: reader.u64(), transactions: reader.u64() };
}

/** Six bytes. The bitwise operators take the low 32 bits of a larger number. */
function bigEndian48(value: number): ByteString {
  const high = Math.floor(value / 2 ** 32);
  return String.fromCharCode((high >>> 8) & 0xff, high & 0xff, value >>> 24, (value >>> 16) & 0xff, (value >>> 8) & 0xff, value & 0xff);
}

function numberIn(text: ByteString): number {
  let value = 0;
  for (let at = 0; at < text.length; at++) value = value * 256 + text.charCodeAt(at);
  return value;
}
