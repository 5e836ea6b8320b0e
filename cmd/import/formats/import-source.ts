// A re-readable source of import data: either a file, up to its size when it was opened, or a temporary copy of a pipe.
// The temporary file is unlinked while it is open, so it is removed even after a crash.

import { randomUUID } from 'node:crypto';
import { closeSync, createReadStream, fstatSync, openSync, read, unlinkSync, writeSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addAbortSignal, pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { createGunzip } from 'node:zlib';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { CommandError, usageError } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';

/** The file argument that selects standard input. */
const STANDARD_INPUT = '-';

/** An open file descriptor. */
export interface OpenFile {
  readonly fd: number;
  close(): Promise<void>;
}

interface UnsupportedFile {
  /** E.g. `an Excel workbook`. */
  readonly what: string;
  readonly nextStep: string;
}

const SAVE_AS_CSV = "open it in a spreadsheet, save the sheet as 'CSV UTF-8', and import that file";
const UNPACK = 'unpack it, and import the extracted file';
const EXPORT_AS_CSV = 'ask the bank or provider for its CSV or JSON export, and import that';

/** The magic bytes of unsupported file types, so that the error can name the type and the next step. */
const KINDS: readonly (readonly [beginning: RegExp, UnsupportedFile])[] = [
  // The first entry of an Office or OpenDocument package has a fixed name.
  [/^PK[^ -~]{2}.{26}mimetypeapplication\/vnd\.oasis/s, { what: 'an OpenDocument spreadsheet (.ods)', nextStep: SAVE_AS_CSV }],
  [/^PK[^ -~]{2}.{26}(?:\[Content_Types\]\.xml|_rels\/|docProps\/|xl\/)/s, { what: 'an Excel workbook (.xlsx)', nextStep: SAVE_AS_CSV }],
  [/^PK[^ -~]{2}/, { what: 'a ZIP archive', nextStep: UNPACK }],
  [/^\xd0\xcf[^ -~]\xe0\xa1\xb1/, { what: 'an old Excel workbook (.xls)', nextStep: SAVE_AS_CSV }],
  [/^%PDF-/, { what: 'a PDF', nextStep: EXPORT_AS_CSV }],
  [/^(?:BZh\d1AY|\xfd7zXZ|\(\xb5\/\xfd|7z\xbc\xaf|Rar!)/, { what: 'a compressed archive', nextStep: UNPACK }],
  [/^.{257}ustar/s, { what: 'a TAR archive', nextStep: UNPACK }],
  [/^(?:\xef\xbb\xbf)?\s*<(?:!doctype html|html|table)/i, { what: 'a web page (HTML)', nextStep: SAVE_AS_CSV }],
  [/^(?:\xef\xbb\xbf)?\s*<(?:\?xml|document[ >]|ofx>)/i, { what: 'XML', nextStep: EXPORT_AS_CSV }],
  [/^(?:\xef\xbb\xbf)?\s*(?:OFXHEADER|!Type:|:20:|\{1:F01)/, { what: 'an OFX, QIF or MT940 file', nextStep: EXPORT_AS_CSV }],
];

/** The number of leading bytes needed to recognize a file. */
const KIND_BYTES = 512;

/** Opens a text file. For an unsupported file type, throws a usage error that names the type. */
export async function openImport(file: string, signal: AbortSignal): Promise<ImportSource> {
  const name = file === STANDARD_INPUT ? 'standard input' : file;
  const handle = await openSeekable(file, { name, signal });
  try {
    const source = new ImportSource(handle, { name, bytes: fstatSync(handle.fd).size, signal });
    await source.inspect();
    return source;
  } catch (error) {
    await handle.close();
    throw error;
  }
}

/** Returns a seekable file. */
async function openSeekable(file: string, { name, signal }: { readonly name: string; readonly signal: AbortSignal }): Promise<OpenFile> {
  if (file === STANDARD_INPUT) return await spool(addAbortSignal(signal, process.stdin), name);
  let handle: FileHandle;
  let isFile: boolean;
  try {
    if (file === '') throw new Error('its name is empty');
    handle = await open(pathOf(file), 'r');
    const found = await handle.stat();
    isFile = found.isFile();
    if (found.isDirectory()) {
      await handle.close();
      throw new Error('it is a directory');
    }
  } catch (cause) {
    throw usageError(
      `${name}: cannot be read: ${messageOf(cause)}`,
      'give the path of an NDJSON, JSON or CSV file, or - for standard input',
    );
  }
  return isFile ? handle : await spool(createReadStream('', { fd: handle, signal }), name);
}

/** Copies a pipe to a temporary file, because format and duplicate detection need several passes. */
async function spool(input: AsyncIterable<Buffer>, name: string): Promise<OpenFile> {
  const copy = openUnnamed();
  try {
    for await (const chunk of input) for (let at = 0; at < chunk.length; ) at += writeSync(copy.fd, chunk, at);
    return copy;
  } catch (cause) {
    await copy.close();
    if (cause instanceof Error && cause.name === 'AbortError') throw cause;
    throw new CommandError(`${name}: cannot be copied to ${tmpdir()}: ${messageOf(cause)}`, {
      code: 'SPOOL',
      hint: 'name a directory with space in TMPDIR, or give the path of a file',
      cause,
    });
  }
}

/** Creates a temporary file and unlinks it, so that it disappears when it is closed or the process exits. */
export function openUnnamed(): OpenFile {
  const path = join(tmpdir(), `ledgerline-import-${randomUUID()}`);
  const fd = openSync(path, 'wx+', 0o600);
  unlinkSync(path);
  return { fd, close: async () => closeSync(fd) };
}

const readAt = promisify(read);

/** The part of a source that an import reads. */
export type ImportInput = Pick<ImportSource, 'name' | 'bytes' | 'position' | 'read'>;

export class ImportSource {
  /** For messages. */
  readonly name: string;
  /** Bytes to read in one pass, before decompression. */
  readonly bytes: number;
  /** The number of those bytes that the current pass has read. */
  position = 0;
  readonly #file: OpenFile;
  readonly #signal: AbortSignal;
  #isGzip = false;

  constructor(file: OpenFile, options: { readonly name: string; readonly bytes: number; readonly signal: AbortSignal }) {
    this.name = options.name;
    this.bytes = options.bytes;
    this.#file = file;
    this.#signal = options.signal;
  }

  async inspect(): Promise<void> {
    this.#isGzip = isGzip(await this.#head());
    const found = detectUnsupportedFile(await this.#head(), this.name);
    if (found === undefined) return;
    throw usageError(`${this.name}: it is ${found.what}, neither CSV nor JSON`, found.nextStep);
  }

  async #head(): Promise<Buffer> {
    let head: Buffer = Buffer.alloc(0);
    for await (const chunk of this.read()) {
      head = Buffer.concat([head, chunk]);
      if (head.length >= KIND_BYTES) break;
    }
    return head;
  }

  /** Starts a new pass, and decompresses gzip. */
  async *read(): AsyncGenerator<Buffer> {
    this.position = 0;
    const raw = this.#raw();
    if (!this.#isGzip) {
      yield* raw;
      return;
    }
    try {
      // An error in either stream destroys both, and is thrown by the iteration.
      yield* pipeline(raw, createGunzip(), () => {});
    } catch (cause) {
      if (cause instanceof Error && cause.name === 'AbortError') throw cause;
      throw usageError(`${this.name}: cannot be decompressed: ${messageOf(cause)}`, 'the file is damaged or truncated: fetch it again');
    }
  }

  /** Reads only up to the file's size when it was opened, because lines appended later have not been validated. */
  async *#raw(): AsyncGenerator<Buffer> {
    // A pass may start while another is suspended.
    for (let position = 0; position < this.bytes; ) {
      this.#signal.throwIfAborted();
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, this.bytes - position));
      const { bytesRead } = await readAt(this.#file.fd, chunk, 0, chunk.length, position);
      if (bytesRead === 0)
        throw usageError(`${this.name}: it became shorter while it was read`, 'import a file that is not being modified');
      position += bytesRead;
      this.position = position;
      yield chunk.subarray(0, bytesRead);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
  }
}

const CHUNK_BYTES = 65_536;

/**
 * Returns the unsupported file type, or `undefined` if the file may be importable text. Also recognizes a spreadsheet
 * with the wrong extension.
 */
function detectUnsupportedFile(head: Uint8Array, name: string): UnsupportedFile | undefined {
  const beginning = Buffer.from(head.subarray(0, KIND_BYTES)).toString('latin1');
  const found = KINDS.find(([pattern]) => pattern.test(beginning))?.[1];
  if (found === undefined || !beginning.startsWith('PK')) return found;
  // Some programs write the entries of a workbook in another order.
  if (/\.xls[xm]$/i.test(name)) return { what: 'an Excel workbook (.xlsx)', nextStep: SAVE_AS_CSV };
  return /\.ods$/i.test(name) ? { what: 'an OpenDocument spreadsheet (.ods)', nextStep: SAVE_AS_CSV } : found;
}

function isGzip(head: Uint8Array): boolean {
  return head[0] === 0x1f && head[1] === 0x8b;
}
