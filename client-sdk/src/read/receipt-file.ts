// The text of a receipt: a transaction, with all entries of the log from it to a later one. It is written, read
// and held against the digest of an auditor here, without a cluster. docs/receipts.md has the format.
import { createHash } from 'node:crypto';
import type { CommittedTransaction } from '../api/api.ts';
import type { PayloadTypes, TypedTransaction } from '../api/api-payload.ts';
import type { LogEntry } from '../api/api-storage.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { ENTRY_TYPES } from '../codec/codec-snapshots.ts';
import { splitTransactions } from '../codec/stream-codec.ts';
import { WireError } from '../codec/wire.ts';
import { type Place, parsePlace, shortenedDigest } from '../input/place.ts';
import { decodeJson, encodeJson } from '../payload/json.ts';
import { Payloads } from '../payload/payloads.ts';
import { committedTransaction } from './committed-transaction.ts';

const TITLE = 'ledgerline receipt 1';
/** The chain digest is that of these bytes, the digest before, and the link (log/FORMAT.md, "Chain digest"). */
const DOMAIN = 'LLENTRY1';
/** A link is what the digest of an entry covers of the entry itself: a header of this size, and the payload. */
export const LINK_HEADER_BYTES = 48;
const TYPE_AT = 40;

/** A digest that an auditor holds: all of it, or the part that a place has. */
export interface HeldDigest {
  /** 64 or 32 hexadecimal digits. */
  readonly digits: string;
  /** The place, if it was given as one. */
  readonly place: Place | undefined;
}

/** The end of a history: an entry and its chain digest, 64 hexadecimal digits. */
export interface HistoryEnd {
  readonly index: number;
  readonly digest: string;
}

export interface Receipt {
  /** Its partition, and the cluster in its place, are what the file says: no digest covers them. */
  readonly transaction: CommittedTransaction;
  /** For each entry, the first of which holds the transaction. The digests are computed. */
  readonly ends: readonly [HistoryEnd, ...HistoryEnd[]];
  /** The transactions that any reader of the file can decode in full, its own included. The range is inclusive. */
  readonly discloses: { readonly fromOffset: number; readonly toOffset: number; readonly otherTransactions: number };
}

/** A proven transaction, read without schemas. */
export interface ProvenTransaction extends CommittedTransaction {
  /** The payload as it was committed, with its `bigint`s and without transforms. `undefined` if there is none. */
  readonly payload: unknown;
}

export interface VerifyReceiptOptions<Types> {
  /** The schemas by transaction type, as for `connect`. */
  readonly types: Types;
}

/** Reads 64 hexadecimal digits, or a place. Throws INVALID. */
export function parseHeldDigest(text: string): HeldDigest {
  if (typeof text === 'string' && /^[0-9a-f]{64}$/i.test(text.trim())) return { digits: text.trim().toLowerCase(), place: undefined };
  if (typeof text !== 'string' || !/^\s*p\d+-/.test(text))
    throw new LedgerlineError('INVALID', `${JSON.stringify(text)} is neither a chain digest, which has 64 digits, nor a place`, {
      hint: '`ledgerline status -o json` shows all digits of a digest',
    });
  const place = parsePlace(text);
  return { digits: place.digest, place };
}

/** Whether this is the end of the history that the auditor knows. */
export function isHeld({ digits, place }: HeldDigest, end: HistoryEnd): boolean {
  return end.digest.startsWith(digits) && (place === undefined || place.index === end.index);
}

/** `entries` follow each other. The first one holds the transaction at `place`. */
export function receiptText(place: string, entries: readonly LogEntry[]): string {
  const [first] = entries;
  if (first === undefined) throw new RangeError('a receipt has an entry');
  const lines = [TITLE, `place ${place}`, `after ${Buffer.from(first.previousDigest).toString('hex')}`];
  for (const entry of entries) lines.push(`entry ${linkOf(entry).toString('base64')}`);
  const text = `${lines.join('\n')}\n`;
  return `${text}checksum ${sha256(text).toString('hex')}\n`;
}

/**
 * Reads a receipt. That shows that it is whole, and no more: anybody can write one. Throws INVALID, and VERSION_SKEW if
 * it was made by a later version.
 */
export function readReceipt(text: string): Receipt {
  const [placeLine = '', afterLine = '', ...entryLines] = checkedLines(text);
  const place = parsePlace(fieldOf(placeLine, 'place'));
  const after = fieldOf(afterLine, 'after');
  if (!/^[0-9a-f]{64}$/.test(after)) throw unsound('its first digest is not one');
  let digest: Uint8Array = Buffer.from(after, 'hex');
  let first: { readonly link: Link; readonly digest: Uint8Array } | undefined;
  const ends: HistoryEnd[] = [];
  let count = 0;
  for (const line of entryLines) {
    const link = readLink(fieldOf(line, 'entry'));
    if (link.index !== place.index + ends.length) throw unsound(`entry ${link.index} is where ${place.index + ends.length} belongs`);
    digest = sha256(DOMAIN, digest, link.bytes);
    first ??= { link, digest };
    count += link.count;
    ends.push({ index: link.index, digest: Buffer.from(digest).toString('hex') });
  }
  const [end, ...later] = ends;
  if (first === undefined || end === undefined) throw unsound('it has no entry');
  if (shortenedDigest(first.digest) !== place.digest) throw unsound('its first entry is not the one that its place names');
  const fromOffset = first.link.firstOffset;
  const discloses = { fromOffset, toOffset: fromOffset + count - 1, otherTransactions: count - 1 };
  return { transaction: transactionIn(first.link, place, fieldOf(placeLine, 'place')), ends: [end, ...later], discloses };
}

/** The end that the auditor knows. Throws OTHER_HISTORY if the receipt does not lead there. */
export function heldEnd({ transaction, ends }: Receipt, held: HeldDigest): HistoryEnd {
  const end = ends.find((candidate) => isHeld(held, candidate));
  if (end === undefined || (held.place !== undefined && held.place.partition !== transaction.partition))
    throw notHeld(held, { from: ends[0].index, to: ends[0].index + ends.length - 1 });
  return end;
}

export function notHeld({ digits }: HeldDigest, { from, to }: { readonly from: number; readonly to: number }): LedgerlineError {
  return new LedgerlineError('OTHER_HISTORY', `none of the entries ${from} to ${to} has the digest ${digits}`, {
    hint: 'the digest must be of this log, and not older than the transaction. If it is, the receipt is not of this log',
  });
}

/**
 * Checks a receipt against a chain digest or a place that the caller holds, and returns the transaction, which is then
 * proven to be in the log with that digest. Needs no cluster. With `types`, `payload` is parsed by its schema.
 * Throws LedgerlineError: INVALID if the file is damaged or `types` lacks the type, OTHER_HISTORY if it does not lead
 * to the digest.
 */
export function verifyReceipt<Types extends PayloadTypes>(
  receipt: string,
  digest: string,
  options: VerifyReceiptOptions<Types>,
): TypedTransaction<Types, keyof Types>;
export function verifyReceipt(receipt: string, digest: string): ProvenTransaction;
export function verifyReceipt(receipt: string, digest: string, options?: VerifyReceiptOptions<PayloadTypes>): CommittedTransaction {
  const held = parseHeldDigest(digest);
  const read = readReceipt(receipt);
  heldEnd(read, held);
  const { transaction } = read;
  // Not enumerable, like the payload of a transaction from a tail.
  if (options?.types === undefined) return Object.defineProperty(transaction, 'payload', { value: writtenPayload(transaction) });
  const payloads = new Payloads(options.types);
  if (!payloads.has(transaction.type)) throw invalid(`the receipt is valid, but its type ${transaction.type} is not among \`types\``);
  payloads.attach(transaction);
  return transaction;
}

/** Only JSON that the client itself would write counts: other JSON may hold numbers that parsing would round. */
function writtenPayload({ deltas: [first], data }: CommittedTransaction): unknown {
  const bytes = Buffer.from(first?.kind === 'record' ? first.data : data);
  try {
    const payload = decodeJson(bytes.toString());
    return bytes.equals(Buffer.from(encodeJson(payload))) ? payload : undefined;
  } catch {
    return undefined;
  }
}

/** The lines between title and checksum. Mail may have changed the ends of lines. */
function checkedLines(received: string): string[] {
  if (typeof received !== 'string') throw invalid(`a receipt is a text, not ${typeof received}`);
  const text = received.replaceAll('\r\n', '\n');
  const [title = ''] = text.split('\n', 1);
  if (title !== TITLE && /^ledgerline receipt \d+$/.test(title))
    throw new LedgerlineError('VERSION_SKEW', `'${title}' is of a later version`, { hint: 'update the program that reads it' });
  if (title !== TITLE) throw unsound(`it does not begin with '${TITLE}'`);
  const end = text.lastIndexOf('\nchecksum ') + 1;
  if (text.slice(end) !== `checksum ${sha256(text.slice(0, end)).toString('hex')}\n`) throw unsound('it is not as it was written');
  return text.slice(title.length + 1, end - 1).split('\n');
}

function fieldOf(line: string, name: 'place' | 'after' | 'entry'): string {
  if (!line.startsWith(`${name} `)) throw unsound(`a line does not begin with '${name}'`);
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
  if (bytes.toString('base64') !== base64) throw unsound('an entry is not in base64');
  const payload = bytes.subarray(LINK_HEADER_BYTES);
  if (bytes.length < LINK_HEADER_BYTES || bytes.readUInt32LE(36) !== payload.length)
    throw unsound('an entry has another length than it says');
  const [index = 0, term = 0, firstOffset = 0, timestamp = 0] = [0, 8, 16, 24].map((at) => Number(bytes.readBigUInt64LE(at)));
  if (![index, term, firstOffset, timestamp].every(Number.isSafeInteger)) throw unsound('a number is too large');
  const isBatch = ENTRY_TYPES[Number(bytes[TYPE_AT])] === 'batch';
  return { index, term, firstOffset, timestamp, count: bytes.readUInt32LE(32), payload, isBatch, bytes };
}

/** A batch has rows for the nodes before its transactions (log/FORMAT.md, "Batch"). */
function transactionIn(link: Link, { partition, offset }: Place, place: string): CommittedTransaction {
  const { index, term, timestamp, firstOffset, count, payload, isBatch } = link;
  try {
    const transactions =
      isBatch && payload.length >= 4 ? splitTransactions(payload.subarray(4 + Buffer.from(payload).readUInt32LE(0))) : [];
    const bytes = transactions[offset - firstOffset];
    if (bytes === undefined || transactions.length !== count) throw unsound(`its first entry does not hold offset ${offset}`);
    return committedTransaction(bytes, { partition, offset, place, index, term, timestamp });
  } catch (cause) {
    if (cause instanceof WireError) throw unsound(cause.message);
    throw cause;
  }
}

function sha256(...parts: readonly (string | Uint8Array)[]): Buffer {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest();
}

function unsound(why: string): LedgerlineError {
  return new LedgerlineError('INVALID', `the receipt is damaged: ${why}`, { hint: 'get the file once more from where it was made' });
}
