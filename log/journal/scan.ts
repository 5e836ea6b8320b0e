// Scans a segment write by write, and classifies an invalid write as torn by a crash (truncated and reported), bit rot
// (`CORRUPT`) or unclear (`UNCLEAR`). The rules are in log/RECOVERY.md ("Classifying invalid data"), and
// log/journal/FORMAT.md explains why they apply here.

import { FileWindow } from '../disk/file-window.ts';
import type { LogEnd } from '../format/log-end.ts';
import { damageOf, forEachLaterHeader, hasDataAfterWrite, type InvalidTail, looksTorn } from '../recovery/torn-write.ts';
import type { InvalidWrite } from '../segments/write-reader.ts';
import { corrupt, type JournalErrorLocation, unclear } from './errors.ts';
import type { JournalSegment } from './segment.ts';
import { JOURNAL_HEADER_BYTES } from './segment-header.ts';
import { readJournalWrite } from './write-reader.ts';

/** The bytes discarded after the last complete write. */
export interface TruncatedRange {
  readonly position: number;
  readonly bytes: number;
  readonly why: 'torn' | 'unclear';
}

export interface JournalScan {
  readonly end: LogEnd;
  /** The position after the last complete write. */
  readonly endPosition: number;
  /** The last complete write, if any. In the newest segment it may not have been fsynced. */
  readonly lastWrite: { readonly position: number; readonly bytes: number } | undefined;
  readonly cut: TruncatedRange | undefined;
}

/**
 * Verifies every live transaction of `segment`. `nextOffset` is the first offset of the next segment, whose header
 * proves that this one was fsynced up to there. It is `undefined` for the newest segment.
 */
export async function scanJournalSegment(options: {
  readonly segment: JournalSegment;
  readonly nextOffset: number | undefined;
  readonly onUnclear: 'refuse' | 'cut';
}): Promise<JournalScan> {
  const { segment, nextOffset, onUnclear } = options;
  const window = new FileWindow(segment.file, segment.header.capacity);
  let end = segment.header.start;
  let position = JOURNAL_HEADER_BYTES;
  let lastWrite: JournalScan['lastWrite'];
  while (end.nextOffset < (nextOffset ?? Number.POSITIVE_INFINITY)) {
    const write = await readJournalWrite(segment, { window, position, end });
    if (write.kind !== 'whole') {
      const bad: BadWrite = { file: segment.path, position, offset: end.nextOffset, write };
      if (nextOffset !== undefined) throw bitRotError(bad, 'the next segment');
      const tail = { ...bad, window, seed: segment.seed, dataEnd: await window.endOfData(position) };
      return { end, endPosition: position, lastWrite, cut: await classify(tail, onUnclear) };
    }
    end = write.end;
    lastWrite = { position, bytes: write.bytes };
    position += write.bytes;
  }
  return { end, endPosition: position, lastWrite, cut: undefined };
}

interface BadWrite {
  readonly file: string;
  /** The start of the write. */
  readonly position: number;
  /** The first missing offset. */
  readonly offset: number;
  readonly write: InvalidWrite;
}

/**
 * Classifies the end of the newest segment. Returns `undefined` for a clean end, or the range to discard. Throws for
 * bit rot, and for an unclear write unless `onUnclear` is `cut`.
 */
async function classify(tail: BadWrite & InvalidTail, onUnclear: 'refuse' | 'cut'): Promise<TruncatedRange | undefined> {
  const { position, write, dataEnd } = tail;
  if (dataEnd === position) return undefined;
  if (hasDataAfterWrite(tail)) throw bitRotError(tail, 'a later write');
  // The size of the write is unknown, so only a valid later header can prove that it was fsynced.
  if (write.kind === 'no-header') {
    await forEachLaterHeader(tail, ({ syncedTo }) => {
      if (syncedTo > position) throw bitRotError(tail, 'a later write');
    });
  }
  const isTorn = await looksTorn(tail);
  if (!isTorn && onUnclear === 'refuse') throw unclear(damageOf(tail).why, damagedAt(tail));
  return { position, bytes: dataEnd - position, why: isTorn ? 'torn' : 'unclear' };
}

function bitRotError(bad: BadWrite, proof: string): Error {
  return corrupt(`${damageOf(bad).why}, and ${proof} proves that it was synced`, damagedAt(bad));
}

function damagedAt({ file, position, offset, write }: BadWrite): JournalErrorLocation {
  return write.kind === 'bad' ? { file, position: write.position, offset: write.index } : { file, position, offset };
}
