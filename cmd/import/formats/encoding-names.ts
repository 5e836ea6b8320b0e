// Resolves the name of a character encoding that the user gives for an import.
import iconv from 'iconv-lite';
import { type TextEncoding, UTF_8, WINDOWS_1252 } from '../../shared/text-encoding.ts';

/** The library's binary-to-text codecs, which are not character encodings. */
const BINARY_CODECS = /^(?:base64|hex|binary|internal)/;

/** Looks up an encoding by name. Returns `undefined` if it is unknown. */
export function encodingNamed(text: string): TextEncoding | undefined {
  const name = text.trim().toLowerCase();
  // Files labelled Latin-1 nearly always use the euro sign or quotes of its superset, Windows-1252.
  if (/^(?:ansi|latin-?1|iso-?8859-?1|windows-?1252|cp-?1252|1252)$/.test(name)) return WINDOWS_1252;
  if (/^utf-?8$/.test(name)) return UTF_8;
  return BINARY_CODECS.test(name) || !iconv.encodingExists(name) ? undefined : { name, label: text.trim() };
}
