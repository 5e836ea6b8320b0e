// Reads the text files that an operator writes: configuration, certificates, tokens and secrets. They are UTF-8, and no
// other encoding is guessed, because a wrong guess changes paths and passwords.
import { readFile } from 'node:fs/promises';

/** Drops a byte-order mark. Throws a `RangeError` that names the line, and never quotes it. */
export function decodeText(bytes: Uint8Array): string {
  try {
    // A zero byte is valid UTF-8, but text has one only in UTF-16.
    if (!bytes.includes(0)) return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    // Reported below, with the line.
  }
  const [before = ''] = String(Buffer.from(bytes)).split(/[\0\ufffd]/, 1);
  throw new RangeError(`line ${before.split(/\r\n|\r|\n/).length} is not UTF-8: save the file as UTF-8`);
}

/** Rejects like `readFile`, or like `decodeText`. */
export async function readTextFile(path: string): Promise<string> {
  return decodeText(await readFile(path));
}
