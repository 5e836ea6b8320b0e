// Reads one write of a log segment or a journal segment, and verifies its frame positions, checksums, digest chain and
// end mark. recovery/torn-write.ts classifies a write that fails verification.
import type { FileWindow } from '../disk/file-window.ts';
import { checksum } from '../format/bytes.ts';
import { decodeFrameHeader, FRAME_HEADER_BYTES, type FrameHeader, frameBytes } from '../format/frame.ts';
import { type LogEnd, mismatch } from '../format/log-end.ts';
import {
  decodeWriteHeader,
  END_MARK_BYTES,
  isConsistentAt,
  isEndMark,
  WRITE_HEADER_BYTES,
  type WriteHeader,
} from '../format/write-unit.ts';

/** `no-header`: the 64 bytes are not a valid write header. `bad`: the header is valid, but the contents are not. */
export type InvalidWrite =
  | { readonly kind: 'no-header'; readonly bytes: Uint8Array }
  | { readonly kind: 'bad'; readonly header: WriteHeader; readonly position: number; readonly index: number; readonly why: string };

/** `bytes` includes the header and the end mark. */
export type ReadWrite<Item> =
  | { readonly kind: 'whole'; readonly bytes: number; readonly items: readonly Item[]; readonly end: LogEnd }
  | InvalidWrite;

/** The write to read. It starts at `position`, must continue from `end`, and must not extend past `positionMax`. */
export interface WriteLocation {
  readonly window: FileWindow;
  readonly path: string;
  /** The segment's checksum seed. */
  readonly seed: number;
  readonly position: number;
  readonly positionMax: number;
  readonly end: LogEnd;
}

export interface FrameLocation {
  readonly file: string;
  readonly position: number;
  readonly index: number;
}

/** What differs between the log and the journal: the content of a frame, and the errors. */
export interface FrameContent<Item> {
  /** The name of a frame's content in messages, such as "an entry". */
  readonly name: string;
  inconsistentHeader(what: string, location: FrameLocation): Error;
  unknownType(code: number, location: FrameLocation): Error;
  /** Throws if only a later version writes such a frame. */
  checkVersion(header: FrameHeader, location: FrameLocation): void;
  /** Decodes a verified frame. `end` is the end of the log after it. */
  decode(header: FrameHeader, payload: Uint8Array, location: FrameLocation): DecodedItem<Item>;
}

interface DecodedItem<Item> {
  readonly item: Item;
  readonly end: LogEnd;
}

/** Reads one write. Throws the errors of `content`, for data that neither a crash nor bit rot explains. */
export async function readWrite<Item>(location: WriteLocation, content: FrameContent<Item>): Promise<ReadWrite<Item>> {
  const { window, path, seed, position, positionMax } = location;
  let { end } = location;
  const headerBytes = await window.bytes(position, WRITE_HEADER_BYTES);
  const header = decodeWriteHeader(headerBytes, { seed, position });
  if (header === undefined) return { kind: 'no-header', bytes: headerBytes };
  if (position + header.bytes > positionMax || !isConsistentAt(header, { position, lastIndex: end.lastIndex })) {
    const what = 'the header of a write is inconsistent with the preceding data';
    throw content.inconsistentHeader(what, { file: path, position, index: end.lastIndex + 1 });
  }
  const endMarkAt = position + header.bytes - END_MARK_BYTES;
  const items: Item[] = [];
  let at = position + WRITE_HEADER_BYTES;
  for (let frame = 0; frame < header.frames; frame++) {
    const read = await readFrame({ location, end, at, endMarkAt }, content);
    if (typeof read === 'string') return { kind: 'bad', header, position: at, index: end.lastIndex + 1, why: read };
    items.push(read.item);
    end = read.end;
    at += read.bytes;
  }
  if (!isEndMark(await window.bytes(endMarkAt, END_MARK_BYTES))) {
    return { kind: 'bad', header, position: endMarkAt, index: end.lastIndex, why: 'the mark at the end of a write is missing or wrong' };
  }
  return { kind: 'whole', bytes: header.bytes, items, end };
}

/** Returns the content and size of the frame at `at`, or the reason why the frame is invalid. */
async function readFrame<Item>(
  { location, end, at, endMarkAt }: { location: WriteLocation; end: LogEnd; at: number; endMarkAt: number },
  content: FrameContent<Item>,
): Promise<(DecodedItem<Item> & { readonly bytes: number }) | string> {
  const { window, path, seed } = location;
  if (at + FRAME_HEADER_BYTES > endMarkAt) return 'the frames of a write do not fit into it';
  const decoded = decodeFrameHeader(await window.bytes(at, FRAME_HEADER_BYTES), { seed, position: at });
  if (decoded.kind === 'bad') return decoded.why;
  const where = { file: path, position: at, index: end.lastIndex + 1 };
  if (decoded.kind === 'unknown-type') throw content.unknownType(decoded.code, where);
  const { header } = decoded;
  const bytes = frameBytes(header.payloadBytes);
  if (at + bytes > endMarkAt) return 'a frame extends past the end of its write';
  content.checkVersion(header, where);
  const problem = mismatch(end, header);
  if (problem !== undefined) return problem;
  const payload = await window.bytes(at + FRAME_HEADER_BYTES, header.payloadBytes);
  if (checksum(payload) !== header.payloadChecksum) return `the payload of ${content.name} does not match its checksum`;
  const read = content.decode(header, payload, where);
  return { item: read.item, end: read.end, bytes };
}
