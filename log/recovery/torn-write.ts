// The evidence that distinguishes a write torn by a crash from bit rot, for the log and the journal. RECOVERY.md
// ("Classifying invalid data") gives the rules and their rationale.
import type { FileWindow } from '../disk/file-window.ts';
import { alignUp } from '../format/bytes.ts';
import { countZeroParts, decodeWriteHeader, hasMark, WRITE_ALIGNMENT, WRITE_HEADER_BYTES, type WriteHeader } from '../format/write-unit.ts';
import type { InvalidWrite } from '../segments/write-reader.ts';

/** An invalid write, and the data from its start to the end of its segment. */
export interface InvalidTail {
  readonly window: FileWindow;
  /** The segment's checksum seed. */
  readonly seed: number;
  readonly write: InvalidWrite;
  /** The start of the write. */
  readonly position: number;
  /** The position after the last nonzero byte of the segment, or `position` if there is none after it. */
  readonly dataEnd: number;
}

/** Whether a crash during the write explains its bytes. The caller has found no proof that it was fsynced. */
export async function looksTorn(tail: InvalidTail): Promise<boolean> {
  const { window, position, write, dataEnd } = tail;
  // The header is still zero but later bytes are not, so part of the write never reached the disk.
  if (write.kind === 'no-header') return !hasMark(write.bytes);
  if (hasDataAfterWrite(tail)) return false;
  const { header } = write;
  const writeEnd = position + header.bytes;
  // The last byte of the end mark is zero, or the file ends before it.
  if (dataEnd < writeEnd) return true;
  // Counts the all-zero 512-byte parts, whether they were written as zeros or never written.
  let zeroParts = 0;
  await window.forEachChunk(position, writeEnd, (chunk, at) => {
    zeroParts += countZeroParts(chunk, at);
  });
  return zeroParts > header.zeroParts;
}

/**
 * Whether data follows a write whose size is known. It belongs to a later write, which can only have started after this
 * one was fsynced.
 */
export function hasDataAfterWrite({ position, write, dataEnd }: InvalidTail): boolean {
  return write.kind === 'bad' && dataEnd > position + write.header.bytes;
}

/** Visits the valid write headers after the start of the invalid write, in order. */
export function forEachLaterHeader({ window, seed, position, dataEnd }: InvalidTail, visit: (header: WriteHeader) => void): Promise<void> {
  return window.forEachChunk(position + WRITE_ALIGNMENT, alignUp(dataEnd, WRITE_ALIGNMENT), (chunk, chunkAt) => {
    for (let at = 0; at < chunk.length; at += WRITE_ALIGNMENT) {
      const header = decodeWriteHeader(chunk.subarray(at, at + WRITE_HEADER_BYTES), { seed, position: chunkAt + at });
      if (header !== undefined) visit(header);
    }
  });
}

/** The position of the first invalid part of the write, and what is wrong with it. */
export function damageOf({ position, write }: Pick<InvalidTail, 'position' | 'write'>): { position: number; why: string } {
  return write.kind === 'bad' ? { position: write.position, why: write.why } : { position, why: 'the header of a write is damaged' };
}
