// Streams the arrays inside JSON objects, such as `data` in an API response, without holding a whole object in memory.
// Elements are extracted verbatim, so that no digit changes. The caller validates their syntax.

import { BrokenRowError } from './broken-row.ts';
import { type JsonText, OBJECT_CHARACTERS_MAX, objectEnd } from './json-texts.ts';
import { lineEnds } from './text-encoding.ts';

export type JsonPart =
  /** An element of a list that is nested only in objects, not in other lists. `path` is the list's dotted path. */
  | (JsonText & { readonly kind: 'element'; readonly path: string })
  /** A top-level object with those lists emptied. It is yielded after their elements. `lists` has their paths. */
  | (JsonText & { readonly kind: 'envelope'; readonly lists: readonly string[] });

const STRING = /^"[^"\\]*(?:\\.[^"\\]*)*"/s;

/** The path separator between an outer list and a list inside each of its elements: `accounts.*.transactions`. */
export const EVERY_ELEMENT = '.*.';

/** The lists inside one element. */
export function partsOf({ text, line }: JsonText): Generator<JsonPart> {
  return new JsonLists(line).push(text, { isEnd: true });
}

/** Reads a sequence of objects, or a list of them. */
export class JsonLists {
  #text = '';
  #line: number;
  #isInTopList = false;
  #envelope = { text: '', line: 1, lists: [] as string[] };
  /** The member being read in each open object, outermost first. */
  readonly #members: string[] = [];
  #lastString = '""';
  #isInList = false;

  constructor(firstLine = 1) {
    this.#line = firstLine;
  }

  /** Yields the parts that this text completes. Throws a `BrokenRowError` after yielding those before the error. */
  *push(text: string, { isEnd }: { readonly isEnd: boolean }): Generator<JsonPart> {
    this.#text += text;
    for (;;) {
      const isInObject = this.#members.length > 0 && !this.#isInList;
      this.#consume(this.#text.search(isInObject ? /\S|$/ : /[^\s,\ufeff]|$/));
      const length = this.#tokenLength();
      if (length === undefined) break;
      const line = this.#line;
      const token = this.#consume(length);
      if (this.#isInList && token !== ']') yield { kind: 'element', path: this.#members.join('.'), text: token, line };
      else if (this.#members.length === 0 && token !== '{') this.#handleTopLevel(token);
      else yield* this.#handleEnvelope(token, line);
    }
    if (Math.max(this.#text.length, this.#envelope.text.length) > OBJECT_CHARACTERS_MAX)
      throw new BrokenRowError(this.#line, `a value of more than ${OBJECT_CHARACTERS_MAX} characters`);
    if (isEnd && (this.#text !== '' || this.#members.length > 0 || this.#isInTopList))
      throw new BrokenRowError(this.#line, 'a JSON value that is not closed: the file is truncated');
  }

  /** `undefined` if the next token is incomplete. In a list, a whole element is one token. */
  #tokenLength(): number | undefined {
    const first = this.#text[0];
    if (first === undefined) return undefined;
    // An incomplete string is scanned again for each chunk, and the pattern is slow to fail.
    if (first === '"') return this.#text.includes('"', 1) ? STRING.exec(this.#text)?.[0].length : undefined;
    if (this.#isInList && (first === '{' || first === '[')) return objectEnd(this.#text);
    if ('{}[]:,'.includes(first)) return 1;
    const end = this.#text.search(/[\s{}[\]:,"]/);
    return end === -1 ? undefined : end;
  }

  #handleTopLevel(token: string): void {
    if (token !== (this.#isInTopList ? ']' : '['))
      throw new BrokenRowError(this.#line, `not a JSON object: ${JSON.stringify(token.slice(0, 20))}`);
    this.#isInTopList = !this.#isInTopList;
  }

  *#handleEnvelope(token: string, line: number): Generator<JsonPart> {
    if (this.#members.length === 0) this.#envelope = { text: '', line, lists: [] };
    this.#envelope.text += `${token} `;
    if (token.startsWith('"')) this.#lastString = token;
    else if (token === ':') this.#members[this.#members.length - 1] = this.#memberName();
    else if (token === '{') this.#members.push('');
    else if (token === '}') this.#members.pop();
    else if (token === '[') this.#envelope.lists.push(this.#members.join('.'));
    this.#isInList = token === '[';
    if (this.#members.length === 0) yield { kind: 'envelope', ...this.#envelope };
  }

  #memberName(): string {
    try {
      return JSON.parse(this.#lastString) as string;
    } catch {
      throw new BrokenRowError(this.#line, `not a JSON member name: ${this.#lastString.slice(0, 20)}`);
    }
  }

  #consume(length: number): string {
    const taken = this.#text.slice(0, length);
    this.#line += lineEnds(taken);
    this.#text = this.#text.slice(length);
    return taken;
  }
}
