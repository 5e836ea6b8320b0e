// Reads the durable log directly from a node's disk: every valid frame of every live segment, regardless of corruption
// around it. The nemesis needs this, and must not rely on the node. This file uses the formats of log/, but none of its
// recovery logic.
import { checksum } from '../../log/format/bytes.ts';
import { decodeFrameHeader, FRAME_HEADER_BYTES, frameBytes } from '../../log/format/frame.ts';
import { decodeSegmentHeader, parseSegmentName, SEGMENT_HEADER_BYTES, segmentSeed } from '../../log/format/segment-header.ts';
import { decodeWriteHeader, WRITE_ALIGNMENT, WRITE_HEADER_BYTES } from '../../log/format/write-unit.ts';
import type { DirectoryImage, FileImage } from '../support/disk-image.ts';

export interface FrameImage {
  readonly index: number;
  readonly term: number;
  readonly position: number;
  /** The size of the header and payload. */
  readonly bytes: number;
  /** The payload matches its checksum. */
  readonly isValid: boolean;
}

/** A write with a valid header. */
export interface WriteImage {
  readonly position: number;
  readonly end: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly frames: readonly FrameImage[];
}

export interface SegmentImage {
  readonly name: string;
  readonly file: FileImage;
  readonly sequence: number;
  readonly firstIndex: number;
  /** Entries at or above this index are superseded. */
  readonly limit: number;
  readonly isHeaderSound: boolean;
  readonly isNewest: boolean;
  readonly writes: readonly WriteImage[];
}

/** The live segments of a partition's directory, oldest first, as a power loss would leave them now. */
export function readLogImage(
  directory: DirectoryImage,
  owner: { readonly incarnation: string; readonly partition: number },
): SegmentImage[] {
  const found: { name: string; file: FileImage; sequence: number; firstIndex: number; isHeaderSound: boolean; isAnew: boolean }[] = [];
  for (const [name, node] of directory.durable()) {
    const key = parseSegmentName(name);
    if (key === undefined || node.kind !== 'file') continue;
    const header = headerOf(node);
    found.push({ name, file: node, ...key, isHeaderSound: header !== undefined, isAnew: header?.reason === 'snapshot' });
  }
  found.sort((left, right) => left.sequence - right.sequence);
  let live: typeof found = [];
  for (const segment of found) {
    if (segment.isAnew) live = [];
    while ((live.at(-1)?.firstIndex ?? 0) >= segment.firstIndex) live.pop();
    live.push(segment);
  }
  return live.map(({ name, file, sequence, firstIndex, isHeaderSound }, at) => {
    const limit = live[at + 1]?.firstIndex ?? Number.POSITIVE_INFINITY;
    const seed = segmentSeed({ ...owner, sequence });
    return { name, file, sequence, firstIndex, limit, isHeaderSound, isNewest: at === live.length - 1, writes: writesOf(file, seed) };
  });
}

/** The number of segment files, including those that are not live. */
export function segmentCount(directory: DirectoryImage | undefined): number {
  return [...(directory?.durable().keys() ?? [])].filter((name) => parseSegmentName(name) !== undefined).length;
}

function headerOf(file: FileImage) {
  try {
    return decodeSegmentHeader(file.durable().slice(0, SEGMENT_HEADER_BYTES), '');
  } catch {
    return undefined;
  }
}

export function writesOf(file: FileImage, seed: number): WriteImage[] {
  const bytes = file.durable();
  const writes: WriteImage[] = [];
  for (let at = SEGMENT_HEADER_BYTES; at + WRITE_HEADER_BYTES <= bytes.length; ) {
    // Check the header's mark first, which is cheaper than decoding.
    const header =
      bytes[at + WRITE_HEADER_BYTES - 1] === 0
        ? undefined
        : decodeWriteHeader(bytes.subarray(at, at + WRITE_HEADER_BYTES), { seed, position: at });
    if (header === undefined) {
      at += WRITE_ALIGNMENT;
      continue;
    }
    const end = at + header.bytes;
    const { firstIndex, frames } = header;
    writes.push({ position: at, end, firstIndex, lastIndex: firstIndex + frames - 1, frames: framesOf(bytes, { at, end, seed }) });
    at = end;
  }
  return writes;
}

function framesOf(bytes: Uint8Array, write: { readonly at: number; readonly end: number; readonly seed: number }): FrameImage[] {
  const frames: FrameImage[] = [];
  for (let position = write.at + WRITE_HEADER_BYTES; position + FRAME_HEADER_BYTES <= Math.min(write.end, bytes.length); ) {
    const decoded = decodeFrameHeader(bytes.subarray(position, position + FRAME_HEADER_BYTES), { seed: write.seed, position });
    if (decoded.kind !== 'frame') break;
    const { index, term, payloadBytes, payloadChecksum } = decoded.header;
    const payload = bytes.subarray(position + FRAME_HEADER_BYTES, position + FRAME_HEADER_BYTES + payloadBytes);
    const isValid = payload.length === payloadBytes && checksum(payload) === payloadChecksum;
    frames.push({ index, term, position, bytes: FRAME_HEADER_BYTES + payloadBytes, isValid });
    position += frameBytes(payloadBytes);
  }
  return frames;
}

/**
 * Whether one of these segments has a live, valid copy of this entry. A copy does not count if recovery may drop it as
 * part of an unclear last write.
 */
export function holdsSound(segments: readonly SegmentImage[], entry: { readonly index: number; readonly term: number }): boolean {
  return segments.some(
    ({ limit, writes, isNewest }) =>
      entry.index < limit &&
      writes.some((write) =>
        (isNewest && write === writes.at(-1) ? validPrefixOf(write) : write.frames).some(
          ({ index, term, isValid }) => isValid && index === entry.index && term === entry.term,
        ),
      ),
  );
}

/**
 * Of a corrupt last write, recovery keeps only the frames before the first corrupt one (RECOVERY.md, "Classifying
 * invalid data").
 */
function validPrefixOf({ frames }: WriteImage): readonly FrameImage[] {
  const bad = frames.findIndex(({ isValid }) => !isValid);
  return bad < 0 ? frames : frames.slice(0, bad);
}

/** Whether the header is valid, and its content can also be derived from the first frame. */
export function isHeaderKept({ isHeaderSound, firstIndex, writes }: SegmentImage): boolean {
  return isHeaderSound && writes[0]?.firstIndex === firstIndex && writes[0].frames[0]?.isValid === true;
}

/**
 * Whether the last write is valid and followed only by zeros, which proves that the earlier writes were synced. Without
 * that proof, zeros in their place would look like the result of a crash (RECOVERY.md, "Classifying invalid data").
 */
export function endsSound({ writes, file }: SegmentImage): boolean {
  const last = writes.at(-1);
  return (
    last !== undefined &&
    isValid(last) &&
    last.end <= file.durable().length &&
    file
      .durable()
      .subarray(last.end)
      .every((byte) => byte === 0)
  );
}

/** Whether every write is valid and starts where the previous one ends. */
export function isContiguous({ writes }: SegmentImage): boolean {
  return writes.every((write, at) => isValid(write) && write.position === (writes[at - 1]?.end ?? SEGMENT_HEADER_BYTES));
}

export function isValid({ frames, firstIndex, lastIndex }: WriteImage): boolean {
  return frames.length === lastIndex - firstIndex + 1 && frames.every((frame) => frame.isValid);
}

export function isIn(index: number, { firstIndex, lastIndex }: WriteImage): boolean {
  return firstIndex <= index && index <= lastIndex;
}
