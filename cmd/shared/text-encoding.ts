// Detects the text encoding of imports and configuration files. A byte-order mark takes precedence. Otherwise the text
// is UTF-8 if all of it is valid UTF-8, or Windows-1252 if that decoding is plausible. If neither applies, the caller
// rejects the file. The decoders are loaded on demand, because every start reads a file that is usually UTF-8.
import { accentedWords, isWestern } from './western-text.ts';

export interface TextEncoding {
  /** The decoder's name for the encoding. */
  readonly name: string;
  /** The display name. */
  readonly label: string;
}

/** The result if the encoding cannot be detected. */
export interface UndetectedEncoding {
  readonly line: number;
  /** The first implausible word, decoded as Windows-1252. */
  readonly word: string;
}

export const UTF_8: TextEncoding = { name: 'utf-8', label: 'UTF-8' };
export const WINDOWS_1252: TextEncoding = { name: 'windows-1252', label: 'Windows-1252' };

const BYTE_ORDER_MARKS: readonly (readonly [TextEncoding, readonly number[]])[] = [
  [{ name: 'utf-32le', label: 'UTF-32' }, [0xff, 0xfe, 0, 0]],
  [{ name: 'utf-16le', label: 'UTF-16' }, [0xff, 0xfe]],
  [{ name: 'utf-16be', label: 'UTF-16' }, [0xfe, 0xff]],
];

/** One implausible word in this many is tolerated, because merchant names follow no language's rules. */
const WORDS_PER_IMPLAUSIBLE_WORD = 100;

/** Longer text without a space is split arbitrarily, to bound memory use. */
const WORD_CHARACTERS_MAX = 65_536;

/** Detects the encoding of the whole input, in up to three passes. */
export async function detectEncoding(read: () => AsyncIterable<Uint8Array>): Promise<TextEncoding | UndetectedEncoding> {
  const marked = markedEncoding(await headOf(read()));
  if (marked !== undefined) return marked;
  const strict = new TextDecoder('utf-8', { fatal: true });
  try {
    for await (const chunk of read()) strict.decode(chunk, { stream: true });
    strict.decode();
    return UTF_8;
  } catch (error) {
    if (!isDecodingError(error)) throw error;
    return (await findImplausibleWord(decoded(read(), WINDOWS_1252))) ?? WINDOWS_1252;
  }
}

async function headOf(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  let head: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    head = Buffer.concat([head, chunk.subarray(0, 4)]);
    if (head.length >= 4) break;
  }
  return head;
}

function isDecodingError(error: unknown): boolean {
  return error instanceof TypeError && 'code' in error && error.code === 'ERR_ENCODING_INVALID_ENCODED_DATA';
}

/** Detects the encoding from a byte-order mark, or from the zero bytes that UTF-16 has in ASCII characters. */
function markedEncoding(head: Buffer): TextEncoding | undefined {
  const marked = BYTE_ORDER_MARKS.find(([, mark]) => mark.length <= head.length && mark.every((byte, at) => head[at] === byte));
  if (marked !== undefined) return marked[0];
  const zeros = [...head.subarray(0, 4)].map((byte) => (byte === 0 ? '0' : 'x')).join('');
  if (zeros === 'x0x0') return { name: 'utf-16le', label: 'UTF-16' };
  return zeros === '0x0x' ? { name: 'utf-16be', label: 'UTF-16' } : undefined;
}

async function findImplausibleWord(texts: AsyncIterable<string>): Promise<UndetectedEncoding | undefined> {
  let first: UndetectedEncoding | undefined;
  let words = 0;
  let implausible = 0;
  let line = 1;
  let rest = '';
  const scan = (text: string): void => {
    for (const { word, at } of accentedWords(text)) {
      words++;
      if (isWestern(word)) continue;
      implausible++;
      first ??= { line: line + lineEnds(text.slice(0, at)), word };
    }
    line += lineEnds(text);
  };
  for await (const text of texts) {
    // A word or a CR LF may be split across chunks.
    const whole = rest + text;
    const blank = Math.max(whole.lastIndexOf(' '), whole.lastIndexOf('\n')) + 1;
    const end = whole.length - blank > WORD_CHARACTERS_MAX ? whole.length : blank;
    scan(whole.slice(0, end));
    rest = whole.slice(end);
  }
  scan(rest);
  return implausible * WORDS_PER_IMPLAUSIBLE_WORD > words ? first : undefined;
}

/** Counts the line endings in the text: CR LF, LF or CR. */
export function lineEnds(text: string): number {
  let count = 0;
  for (let at = text.search(/[\r\n]/); at !== -1 && at < text.length; at++) {
    const character = text.charCodeAt(at);
    if (character === 0x0a || (character === 0x0d && text.charCodeAt(at + 1) !== 0x0a)) count++;
  }
  return count;
}

/** Decodes the chunks, drops a leading byte-order mark, and never splits a CR LF. Undecodable bytes become U+FFFD. */
export async function* decoded(chunks: AsyncIterable<Uint8Array>, encoding: TextEncoding): AsyncGenerator<string> {
  const { default: iconv } = await import('iconv-lite');
  const decoder = iconv.getDecoder(encoding.name);
  let held = '';
  for await (const chunk of chunks) {
    const text = held + decoder.write(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength));
    held = text.endsWith('\r') ? '\r' : '';
    yield text.slice(0, text.length - held.length);
  }
  yield held + (decoder.end() ?? '');
}

/** Decodes a small file. If the encoding cannot be detected, throws a `RangeError` that names the line. */
export async function decodeText(bytes: Uint8Array): Promise<string> {
  const encoding = await detectEncoding(async function* () {
    yield bytes;
  });
  if ('word' in encoding)
    throw new RangeError(
      `line ${encoding.line} is not UTF-8, and '${encoding.word}' is implausible in Windows-1252: save the file as UTF-8`,
    );
  if (encoding === UTF_8) return new TextDecoder().decode(bytes);
  const { default: iconv } = await import('iconv-lite');
  return iconv.decode(bytes, encoding.name);
}
