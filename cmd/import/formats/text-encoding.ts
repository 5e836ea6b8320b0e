// Decodes an import as UTF-8, or in the encoding that the user names. No encoding is guessed, because a wrong guess
// changes keys.
import iconv from 'iconv-lite';
import { usageError } from '../../shared/exit.ts';

export interface TextEncoding {
  /** The decoder's name for the encoding. */
  readonly name: string;
  /** The display name. */
  readonly label: string;
}

export const UTF_8: TextEncoding = { name: 'utf-8', label: 'UTF-8' };
export const WINDOWS_1252: TextEncoding = { name: 'windows-1252', label: 'Windows-1252' };

/** The library's binary-to-text codecs, which are not character encodings. */
const BINARY_CODECS = /^(?:base64|hex|binary|internal)/;
/** U+FFFD replaces an undecodable byte, and could make two keys equal. Zero bytes are the other halves of UTF-16. */
const UNDECODED = /[\0\ufffd]/;

/** Looks up an encoding by name. Returns `undefined` if it is unknown. */
export function encodingNamed(text: string): TextEncoding | undefined {
  const name = text.trim().toLowerCase();
  // Files labelled Latin-1 nearly always use the euro sign or quotes of its superset, Windows-1252.
  if (/^(?:ansi|latin-?1|iso-?8859-?1|windows-?1252|cp-?1252|1252)$/.test(name)) return WINDOWS_1252;
  if (/^utf-?8$/.test(name)) return UTF_8;
  return BINARY_CODECS.test(name) || !iconv.encodingExists(name) ? undefined : { name, label: text.trim() };
}

/** Decodes the chunks, drops a leading byte-order mark, and never splits a CR LF. Undecodable bytes become U+FFFD. */
export async function* decoded(chunks: AsyncIterable<Uint8Array>, encoding: TextEncoding): AsyncGenerator<string> {
  const decoder = iconv.getDecoder(encoding.name);
  let held = '';
  for await (const chunk of chunks) {
    const text = held + decoder.write(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength));
    held = text.endsWith('\r') ? '\r' : '';
    yield text.slice(0, text.length - held.length);
  }
  yield held + (decoder.end() ?? '');
}

export interface Bytes {
  readonly name: string;
  read(): AsyncIterable<Uint8Array>;
}

/** Throws a usage error unless the whole file is text in this encoding. */
export async function checkEncoding(file: Bytes, encoding: TextEncoding): Promise<void> {
  // Only a strict decoder distinguishes a U+FFFD that the file contains.
  if (encoding === UTF_8 && (await isUtf8Text(file.read()))) return;
  let line = 1;
  for await (const text of decoded(file.read(), encoding)) {
    const at = text.search(UNDECODED);
    line += lineEnds(at === -1 ? text : text.slice(0, at));
    if (at === -1) continue;
    throw usageError(
      `${file.name}: line ${line} is not ${encoding.label}${text[at] === '\0' ? ' text, because it has a zero byte' : ''}`,
      "name the file's encoding: --encoding windows-1252 (Western Europe and the Americas), windows-1250 (Central Europe), windows-1251 (Cyrillic), windows-1254 (Turkish), shift_jis, gbk, macintosh or utf-16 (Excel's Unicode text), for example",
    );
  }
}

async function isUtf8Text(chunks: AsyncIterable<Uint8Array>): Promise<boolean> {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  try {
    for await (const chunk of chunks) if (decoder.decode(chunk, { stream: true }).includes('\0')) return false;
    decoder.decode();
    return true;
  } catch (error) {
    if (error instanceof TypeError) return false;
    throw error;
  }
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
