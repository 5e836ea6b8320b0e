// Reads the transactions of one write of a journal segment, with the log's write reader. scan.ts classifies a write
// that fails verification.

import type { FileWindow } from '../disk/file-window.ts';
import { type LogEnd, logEndAfter } from '../format/log-end.ts';
import { type FrameContent, type FrameLocation, type ReadWrite, readWrite } from '../segments/write-reader.ts';
import { corrupt, type JournalErrorLocation, unknownVersion } from './errors.ts';
import type { JournalSegment } from './segment.ts';
import { decodeTransaction, entryAfter, JOURNAL_TERM } from './transaction.ts';
import type { JournalTransaction } from './types.ts';

const TRANSACTIONS: FrameContent<JournalTransaction> = {
  name: 'a transaction',
  inconsistentHeader: (what, location) => corrupt(what, withOffset(location)),
  unknownType: (code, location) => unknownVersion(`a frame has the unknown type ${code}`, withOffset(location)),
  checkVersion({ type, term, count }, location) {
    if (type === 'batch' && term === JOURNAL_TERM && count === 1) return;
    throw unknownVersion('a frame does not hold exactly one transaction', withOffset(location));
  },
  decode({ index, previousDigest }, payload, location) {
    const item = decodeTransaction(index, payload);
    if (item === undefined) throw unknownVersion('a transaction has an unknown layout', withOffset(location));
    return { item, end: logEndAfter(entryAfter({ lastIndex: index - 1, lastDigest: previousDigest }, payload)) };
  },
};

/**
 * Reads the write at `position`, which must continue from `end`. Throws `CORRUPT` for a valid header that is
 * inconsistent with the preceding journal, and `VERSION` for a frame from a later version.
 */
export function readJournalWrite(
  { path, seed, header }: JournalSegment,
  location: { readonly window: FileWindow; readonly position: number; readonly end: LogEnd },
): Promise<ReadWrite<JournalTransaction>> {
  return readWrite({ ...location, path, seed, positionMax: header.capacity }, TRANSACTIONS);
}

/** In the journal, the index of an entry is the offset of its transaction. */
function withOffset({ file, position, index }: FrameLocation): JournalErrorLocation {
  return { file, position, offset: index };
}
