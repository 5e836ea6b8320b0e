// Classifies an invalid last write of the newest segment: absent (the log ends here), torn by a crash, or unclear.
// torn-write.ts has the rules that the journal shares. See RECOVERY.md ("Classifying invalid data").
import type { LogPosition } from '../../consensus/vocabulary/types.ts';
import type { FileWindow } from '../disk/file-window.ts';
import type { SegmentHeader } from '../format/segment-header.ts';
import { zeroedTo } from '../segments/segment.ts';
import { damageOf, hasDataAfterWrite, type InvalidTail, looksTorn } from './torn-write.ts';

/** A range of bytes of one segment. */
export interface ByteRange {
  readonly position: number;
  readonly bytes: number;
}

/** An invalid last write that may or may not have been acknowledged. */
export interface UnclearWrite {
  readonly position: number;
  readonly why: string;
  /** The highest log position that it may have contained, or `undefined` if unknown. */
  readonly claim: LogPosition | undefined;
}

/** The segment to read. */
export interface NewestSource {
  readonly window: FileWindow;
  readonly path: string;
  readonly header: SegmentHeader;
  readonly seed: number;
  readonly capacity: number;
}

export interface LastWriteOutcome {
  readonly torn: ByteRange | undefined;
  readonly unclear: UnclearWrite | undefined;
}

/** The caller has found no proof that anything after the start of the write was fsynced. */
export async function classifyInvalidWrite(source: NewestSource, tail: InvalidTail): Promise<LastWriteOutcome> {
  const { position, dataEnd } = tail;
  if (!isTruncated(source, position)) {
    if (dataEnd === position) return { torn: undefined, unclear: undefined };
    if (await looksTorn(tail)) return { torn: { position, bytes: dataEnd - position }, unclear: undefined };
  }
  return { torn: undefined, unclear: { ...damageOf(tail), claim: claimOf(tail) } };
}

/** Whether the file is shorter than preallocation guarantees for a log ending at `position`. No crash causes that. */
function isTruncated({ window, header, capacity }: NewestSource, position: number): boolean {
  return header.capacity !== undefined && window.size < zeroedTo(position, capacity);
}

/**
 * The last log position that the write may have contained. `undefined` if its header is invalid, or if an unknown write
 * followed it.
 */
function claimOf(tail: InvalidTail): LogPosition | undefined {
  const { write } = tail;
  if (write.kind === 'no-header' || hasDataAfterWrite(tail)) return undefined;
  const { lastTerm, firstIndex, frames } = write.header;
  return { term: lastTerm, index: firstIndex + frames - 1 };
}
