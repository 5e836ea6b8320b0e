// Extracts the objects of JSON that is not NDJSON: an array of objects, or concatenated objects, over any number of
// lines. Objects are extracted verbatim, so that no digit changes. The caller validates their syntax.

import { BrokenRowError } from './broken-row.ts';
import { lineEnds } from './text-encoding.ts';

/** Maximum length of one object. It exceeds the largest transaction, to allow for white space that is not committed. */
export const OBJECT_CHARACTERS_MAX = 16 * 1024 * 1024;

export interface JsonText {
  readonly text: string;
  /** The line on which the object starts. */
  readonly line: number;
}

export class JsonTexts {
  #text = '';
  #line = 1;
  #isInList = false;

  /** Yields the objects that this text completes. Throws a `BrokenRowError` after yielding those before the error. */
  *push(text: string, { isEnd }: { readonly isEnd: boolean }): Generator<JsonText> {
    this.#text += text;
    for (;;) {
      this.#drop(this.#text.search(/[^\s,\ufeff]|$/));
      const next = this.#text[0];
      if (next === undefined) break;
      if (next === (this.#isInList ? ']' : '[')) {
        this.#isInList = !this.#isInList;
        this.#drop(1);
        continue;
      }
      if (next !== '{') throw new BrokenRowError(this.#line, `not a list of JSON objects: ${JSON.stringify(this.#text.slice(0, 20))}`);
      const end = objectEnd(this.#text);
      if (end === undefined) break;
      yield { text: this.#text.slice(0, end), line: this.#line };
      this.#drop(end);
    }
    if (this.#text.length > OBJECT_CHARACTERS_MAX)
      throw new BrokenRowError(this.#line, `an object of more than ${OBJECT_CHARACTERS_MAX} characters`);
    if (isEnd && this.#text !== '') throw new BrokenRowError(this.#line, 'a JSON object that is not closed: the file is truncated');
    if (isEnd && this.#isInList) throw new BrokenRowError(this.#line, 'the list is not closed: the file is truncated');
  }

  #drop(length: number): void {
    this.#line += lineEnds(this.#text.slice(0, length));
    this.#text = this.#text.slice(length);
  }
}

/** The end position of the object at the start of the text, or `undefined` if it is incomplete. */
export function objectEnd(text: string): number | undefined {
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|["{}[\]]/gs)) {
    if (token === '"') return undefined;
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (depth === 0) return index + 1;
  }
  return undefined;
}
