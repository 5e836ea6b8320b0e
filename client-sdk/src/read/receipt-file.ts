// The receipt file: an inclusion proof that holds the log entries from one transaction up to a later entry. This module
// writes, parses and verifies it without a cluster. docs/reference/receipt-format.md defines the format.

import { createHash } from 'node:crypto';
import { ENTRY_TYPES } from '../../protocol/codec-snapshots.ts';
import type { LogEntry } from '../../protocol/types/storage.ts';
import { WireError } from '../../protocol/wire.ts';
import type { CommittedTransaction } from '../api/api.ts';
import type { PayloadTypes, TypedTransaction } from '../api/api-payload.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { type ParsedCursor, parseCursor, shortenedDigest } from '../input/cursor.ts';
import { namesOf } from '../input/option-names.ts';
import { checkNames } from '../input/unknown-options.ts';
import { decodeJson, encodeJson } from '../payload/json.ts';
import { Payloads } from '../payload/payloads.ts';
import { readBatch } from './batch-payload.ts';
import { committedTransaction } from './committed-transaction.ts';

const TITLE = 'ledgerline receipt 1';
/** The chain digest hashes this prefix, the previous digest, and the link (log/FORMAT.md, "Chain digest"). */
const DOMAIN = 'LLENTRY1';
/** A link is the part of an entry that its digest covers: a header of this size, and the payload. */
export const LINK_HEADER_BYTES = 48;
const TYPE_AT = 40;

/** The digest that an auditor trusts: a full one, or the truncated one of a cursor. */
export interface TrustedDigest {
  /** 64 or 32 hexadecimal digits. */
  readonly digits: string;
  /** The cursor, if the digest was given as one. */
  readonly place: ParsedCursor | undefined;
}

/** The last entry of a log prefix and its chain digest, 64 hexadecimal digits. */
export interface HistoryEnd {
  readonly index: number;
  readonly digest: string;
}

export interface Receipt {
  /** No digest covers its partition or the cluster id in its cursor, so those are unverified. */
  readonly transaction: CommittedTransaction;
  /** The computed digest of each entry. The first entry contains the transaction. */
  readonly ends: readonly [HistoryEnd, ...HistoryEnd[]];
  /** The inclusive range of transactions that any reader of the file can decode, including the proven one. */
  readonly discloses: { readonly fromOffset: number; readonly toOffset: number; readonly otherTransactions: number };
}

/** A transaction that `verifyReceipt` has verified, decoded without schemas. */
export interface ProvenTransaction extends CommittedTransaction {
  /** The payload as it was committed, with its `bigint`s and without transforms. `undefined` if there is none. */
  readonly payload: unknown;
}

/** The options of `verifyReceipt()`. */
export interface VerifyReceiptOptions<Types> {
  /** The schemas by transaction type, as for `connect`. */
  readonly types: Types;
}

/** Parses 64 hexadecimal digits, or a cursor. Throws INVALID. */
export function parseTrustedDigest(text: string): TrustedDigest {
  if (typeof text === 'string' && /^[0-9a-f]{64}$/i.test(text.trim())) return { digits: text.trim().toLowerCase(), place: undefined };
  if (typeof text !== 'string' || !/^\s*p\d+-/.test(text))
    throw new LedgerlineError('INVALID', `${JSON.stringify(text)} is neither a chain digest (64 hexadecimal digits) nor a cursor`, {
      hint: '`ledgerline status -o json` shows all digits of a digest',
    });
  const place = parseCursor(text);
  return { digits: place.digest, place };
}

/** Whether this entry has the digest that the auditor trusts. */
export function matchesTrusted({ digits, place }: TrustedDigest, end: HistoryEnd): boolean {
  return end.digest.startsWith(digits) && (place === undefined || place.index === end.index);
}

/** Encodes a receipt. `entries` are consecutive, and the first one contains the transaction at `place`. */
export function receiptText(place: string, entries: readonly LogEntry[]): string {
  const [first] = entries;
  if (first === undefined) throw new RangeError('a receipt needs at least one entry');
  const lines = [TITLE, `place ${place}`, `after ${Buffer.from(first.previousDigest).toString('hex')}`];
  for (const entry of entries) lines.push(`entry ${linkOf(entry).toString('base64')}`);
  const text = `${lines.join('\n')}\n`;
  return `${text}checksum ${sha256(text).toString('hex')}\n`;
}

/**
 * Parses a receipt. This checks integrity, not authenticity. Throws INVALID, or VERSION_SKEW if a later version wrote
 * it.
 */
export function readReceipt(text: string): Receipt {
  const [placeLine = '', afterLine = '', ...entryLines] = checkedLines(text);
  const place = parseCursor(fieldOf(placeLine, 'place'));
  const after = fieldOf(afterLine, 'after');
  if (!/^[0-9a-f]{64}$/.test(after)) throw corruptReceipt('its first digest is malformed');
  let digest: Uint8Array = Buffer.from(after, 'hex');
  let first: { readonly link: Link; readonly digest: Uint8Array } | undefined;
  const ends: HistoryEnd[] = [];
  let count = 0;
  for (const line of entryLines) {
    const link = readLink(fieldOf(line, 'entry'));
    if (link.index !== place.index + ends.length) throw corruptReceipt(`expected entry ${place.index + ends.length}, found ${link.index}`);
    digest = sha256(DOMAIN, digest, link.bytes);
    first ??= { link, digest };
    count += link.count;
    ends.push({ index: link.index, digest: Buffer.from(digest).toString('hex') });
  }
  const [end, ...later] = ends;
  if (first === undefined || end === undefined) throw corruptReceipt('it has no entry');
  if (shortenedDigest(first.digest) !== place.digest) throw corruptReceipt('its first entry is not the one that its cursor names');
  const fromOffset = first.link.firstOffset;
  const discloses = { fromOffset, toOffset: fromOffset + count - 1, otherTransactions: count - 1 };
  return { transaction: transactionIn(first.link, place, fieldOf(placeLine, 'place')), ends: [end, ...later], discloses };
}

/** Returns the entry that has the trusted digest. Throws OTHER_HISTORY if the receipt has none. */
export function trustedEnd({ transaction, ends }: Receipt, trusted: TrustedDigest): HistoryEnd {
  const end = ends.find((candidate) => matchesTrusted(trusted, candidate));
  if (end === undefined || (trusted.place !== undefined && trusted.place.partition !== transaction.partition))
    throw digestNotFound(trusted, { from: ends[0].index, to: ends[0].index + ends.length - 1 });
  return end;
}

export function digestNotFound({ digits }: TrustedDigest, { from, to }: { readonly from: number; readonly to: number }): LedgerlineError {
  return new LedgerlineError('OTHER_HISTORY', `none of the entries ${from} to ${to} has the digest ${digits}`, {
    hint: 'the digest must belong to this log, and not be older than the transaction. If both are true, the receipt is from another log',
  });
}

/**
 * Verifies an inclusion proof from `ledger.receipt()` offline, against a trusted chain digest (64 hexadecimal digits)
 * or cursor. Returns the transaction, which is then proven to be in the log that has this digest. With `types`,
 * `payload` is parsed by its schema. Throws LedgerlineError: INVALID if the file is corrupt or `types` lacks the type,
 * and OTHER_HISTORY if the proof does not lead to the digest.
 */
export function verifyReceipt<Types extends PayloadTypes>(
  receipt: string,
  digest: string,
  options: VerifyReceiptOptions<Types>,
): TypedTransaction<Types, keyof Types>;
export function verifyReceipt(receipt: string, digest: string): ProvenTransaction;
export function verifyReceipt(receipt: string, digest: string, options?: VerifyReceiptOptions<PayloadTypes>): CommittedTransaction {
  checkNames('verifyReceipt', options, namesOf<VerifyReceiptOptions<PayloadTypes>>()('types'));
  const trusted = parseTrustedDigest(digest);
  const read = readReceipt(receipt);
  trustedEnd(read, trusted);
  const { transaction } = read;
  // Not enumerable, like the payload of a transaction from a tail.
  if (options?.types === undefined) return Object.defineProperty(transaction, 'payload', { value: writtenPayload(transaction) });
  const payloads = new Payloads(options.types);
  if (!payloads.has(transaction.type)) throw invalid(`the receipt is valid, but its type ${transaction.type} is not among \`types\``);
  payloads.attach(transaction);
  return transaction;
}

/** Accepts only JSON that the client itself would write. Other JSON may hold numbers that parsing would round. */
function writtenPayload({ deltas: [first], data }: CommittedTransaction): unknown {
  const bytes = Buffer.from(first?.kind === 'record' ? first.data : data);
  try {
    const payload = decodeJson(bytes.toString());
    return bytes.equals(Buffer.from(encodeJson(payload))) ? payload : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the lines between the title and the checksum. Accepts CRLF, because email may convert line endings. */
function checkedLines(received: string): string[] {
  if (typeof received !== 'string') throw invalid(`a receipt must be a string, not ${typeof received}`);
  const text = received.replaceAll('\r\n', '\n');
  const [title = ''] = text.split('\n', 1);
  if (title !== TITLE && /^ledgerline receipt \d+$/.test(title))
    throw new LedgerlineError('VERSION_SKEW', `'${title}' was written by a later version`, { hint: 'update the program that reads it' });
  if (title !== TITLE) throw corruptReceipt(`it does not begin with '${TITLE}'`);
  const end = text.lastIndexOf('\nchecksum ') + 1;
  if (text.slice(end) !== `checksum ${sha256(text.slice(0, end)).toString('hex')}\n`) throw corruptReceipt('its checksum does not match');
  return text.slice(title.length + 1, end - 1).split('\n');
}

function fieldOf(line: string, name: 'place' | 'after' | 'entry'): string {
  if (!line.startsWith(`${name} `)) throw corruptReceipt(`a line does not begin with '${name}'`);
  return line.slice(name.length + 1);
}

interface Link extends Pick<LogEntry, 'index' | 'term' | 'timestamp' | 'firstOffset' | 'count' | 'payload'> {
  readonly isBatch: boolean;
  readonly bytes: Buffer;
}

function linkOf(entry: LogEntry): Buffer {
  const link = Buffer.alloc(LINK_HEADER_BYTES + entry.payload.length);
  for (const [at, value] of [entry.index, entry.term, entry.firstOffset, entry.timestamp].entries())
    link.writeBigUInt64LE(BigInt(value), at * 8);
  link.writeUInt32LE(entry.count, 32);
  link.writeUInt32LE(entry.payload.length, 36);
  link[TYPE_AT] = ENTRY_TYPES.indexOf(entry.type);
  link.set(entry.payload, LINK_HEADER_BYTES);
  return link;
}

function readLink(base64: string): Link {
  const bytes = Buffer.from(base64, 'base64');
  if (bytes.toString('base64') !== base64) throw corruptReceipt('an entry is not in base64');
  const payload = bytes.subarray(LINK_HEADER_BYTES);
  if (bytes.length < LINK_HEADER_BYTES || bytes.readUInt32LE(36) !== payload.length)
    throw corruptReceipt('the length of an entry does not match its header');
  const [index = 0, term = 0, firstOffset = 0, timestamp = 0] = [0, 8, 16, 24].map((at) => Number(bytes.readBigUInt64LE(at)));
  if (![index, term, firstOffset, timestamp].every(Number.isSafeInteger)) throw corruptReceipt('a number is too large');
  const isBatch = ENTRY_TYPES[Number(bytes[TYPE_AT])] === 'batch';
  return { index, term, firstOffset, timestamp, count: bytes.readUInt32LE(32), payload, isBatch, bytes };
}

function transactionIn(link: Link, { partition, offset }: ParsedCursor, place: string): CommittedTransaction {
  const { index, term, timestamp, firstOffset, count, payload, isBatch } = link;
  try {
    const logged = isBatch ? readBatch(payload, count)?.[offset - firstOffset] : undefined;
    if (logged === undefined) throw corruptReceipt(`its first entry does not hold offset ${offset}`);
    return committedTransaction(logged.transaction, { partition, offset, place, index, term, timestamp }, logged.outcome);
  } catch (cause) {
    if (cause instanceof WireError) throw corruptReceipt(cause.message);
    throw cause;
  }
}

function sha256(...parts: readonly (string | Uint8Array)[]): Buffer {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest();
}

function corruptReceipt(why: string): LedgerlineError {
  return new LedgerlineError('INVALID', `the receipt is corrupt: ${why}`, { hint: 'get a new copy of the file from its source' });
}
