// Creates an inclusion proof: reads the entries from a transaction up to the digest that an auditor trusts.
// receipt-file.ts encodes them.

import type { LogEntry } from '../../protocol/types/storage.ts';
import type { CommittedTransaction, ReadOptions } from '../api/api.ts';
import type { EntriesOptions, ReceiptOptions } from '../api/api-storage.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { historyMismatch, type ParsedCursor, parseCursor, shortenedDigest } from '../input/cursor.ts';
import {
  digestNotFound,
  LINK_HEADER_BYTES,
  matchesTrusted,
  parseTrustedDigest,
  receiptText,
  type TrustedDigest,
  verifyReceipt,
} from './receipt-file.ts';

/**
 * The maximum size of the entries before base64 encoding. A receipt of this size is already too large for email, and
 * both the writer and the reader hold all of it in memory.
 */
const BYTES_MAX = 32 * 1024 * 1024;

/** The calls of the client that a receipt needs. */
export interface ReceiptCalls {
  get(offset: number, options: ReadOptions): Promise<CommittedTransaction | undefined>;
  entries(options: EntriesOptions): AsyncIterable<readonly LogEntry[]>;
}

export async function makeReceipt(calls: ReceiptCalls, text: string, { upTo, deadlineMs, signal }: ReceiptOptions): Promise<string> {
  const place = parseCursor(text);
  const trusted = parseTrustedDigest(upTo ?? text);
  if (trusted.place !== undefined && (trusted.place.partition !== place.partition || trusted.place.index < place.index))
    throw invalid('`upTo` is a cursor in another partition, or precedes the transaction');
  const options = { partition: place.partition, deadlineMs, signal };
  for (const needed of new Set([place, trusted.place ?? place])) await checkCursorExists(calls, needed, options);
  const entries = await entriesBetween(calls, { place, trusted, options });
  const receipt = receiptText(text.trim(), entries);
  try {
    verifyReceipt(receipt, upTo ?? text);
  } catch (cause) {
    throw new LedgerlineError('PROTOCOL', 'a node sent entries that do not match their digests', { cause });
  }
  return receipt;
}

/** Checks that the log contains the cursor. Otherwise the read of its entry would block. */
async function checkCursorExists(calls: ReceiptCalls, { offset, index }: ParsedCursor, options: ReadOptions): Promise<void> {
  const found = await calls.get(offset, options);
  if (found?.index !== index) throw historyMismatch(offset, found === undefined ? 'it ends before that' : 'it holds another entry there');
}

interface Wanted {
  readonly place: ParsedCursor;
  readonly trusted: TrustedDigest;
  readonly options: EntriesOptions;
}

async function entriesBetween(calls: ReceiptCalls, { place, trusted, options }: Wanted): Promise<LogEntry[]> {
  const entries: LogEntry[] = [];
  let bytes = 0;
  const { index } = place;
  // The first read waits for a node that has the transaction. The second ends at that node's last applied entry.
  const ranges =
    trusted.place === undefined ? [{ from: index, to: index }, { from: index + 1 }] : [{ from: index, to: trusted.place.index }];
  for (const range of ranges) {
    for await (const piece of calls.entries({ ...options, ...range })) {
      for (const entry of piece) {
        if (entry.index === index && shortenedDigest(entry.digest) !== place.digest)
          throw historyMismatch(place.offset, 'its entry differs');
        entries.push(entry);
        bytes += LINK_HEADER_BYTES + entry.payload.length;
        if (bytes > BYTES_MAX) throw tooLong(entries.length);
        if (matchesTrusted(trusted, { index: entry.index, digest: Buffer.from(entry.digest).toString('hex') })) return entries;
      }
    }
  }
  throw digestNotFound(trusted, { from: index, to: index + entries.length - 1 });
}

function tooLong(count: number): LedgerlineError {
  const what = `the first ${count} entries starting at the transaction exceed ${BYTES_MAX} bytes, and none has the digest`;
  return new LedgerlineError('TOO_LARGE', what, { hint: 'choose a digest that is closer to the transaction, and not older' });
}
