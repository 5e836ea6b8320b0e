// Finds the last complete line of an audit log, so that the node can continue the chain at startup. After a crash, a
// torn line may follow it. The torn line stays in the file, and the next line records its digest.
import type { FileThread } from '../file-thread.ts';
import { type AuditPosition, type AuditRecord, CHAIN_START, digestOf, readLine } from './audit-line.ts';

/** The initial and the maximum size of the tail that is searched for the last line. */
const READ_BYTES = 64 * 1024;
const READ_BYTES_MAX = 1024 * 1024;

const LINE_END = 0x0a;

export interface LogEnd {
  readonly last: AuditPosition;
  /** The bytes after the last complete line. */
  readonly rest: Buffer;
  /** True if the file ends with a newline. */
  readonly endsWithNewline: boolean;
}

export async function readEnd(thread: FileThread, { fd, size }: { readonly fd: number; readonly size: number }): Promise<LogEnd> {
  if (size === 0) return { last: CHAIN_START, rest: Buffer.alloc(0), endsWithNewline: true };
  for (let wanted = READ_BYTES; ; wanted *= 4) {
    const length = Math.min(wanted, size);
    const bytes = Buffer.from(await thread.call('read', fd, { position: size - length, length }));
    const found = endOf(bytes);
    if (found !== undefined) return found;
    if (length === size || length >= READ_BYTES_MAX) {
      return { last: CHAIN_START, rest: bytes, endsWithNewline: bytes.length === 0 || bytes.at(-1) === LINE_END };
    }
  }
}

function endOf(bytes: Buffer): LogEnd | undefined {
  const endsWithNewline = bytes.at(-1) === LINE_END;
  // `to` is the position after the newline of the current line.
  for (let to = endsWithNewline ? bytes.length : bytes.length + 1; to > 0; ) {
    const from = to === 1 ? 0 : bytes.lastIndexOf(LINE_END, to - 2) + 1;
    const line = readLine(bytes.subarray(from, to - 1));
    if (line?.isValid === true) return { last: line, rest: bytes.subarray(to), endsWithNewline };
    to = from;
  }
  return undefined;
}

/** The `interrupted` record that must be written next, or `undefined` if the log ends cleanly. */
export function interruptionOf({ rest, endsWithNewline }: LogEnd): AuditRecord | undefined {
  if (rest.length === 0) return undefined;
  return { event: 'interrupted', bytes: rest.length, torn: tornDigest([endsWithNewline ? rest.subarray(0, -1) : rest]) };
}

/** The digest of the torn fragments between two complete lines, joined by newlines. */
export function tornDigest(pieces: readonly Buffer[]): string {
  return digestOf(Buffer.concat(pieces.flatMap((piece, at) => (at === 0 ? [piece] : [Buffer.of(LINE_END), piece]))));
}
