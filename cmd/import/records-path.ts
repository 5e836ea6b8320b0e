// Decides whether the records of a JSON file are its top-level objects or the elements of a list inside them. If both
// readings are plausible, the import is refused: the wrong one would commit the payments under other keys.

import { usageError } from '../shared/exit.ts';
import { shellLine } from '../shared/shell.ts';
import { BrokenRowError } from './csv-rows.ts';
import { fieldValues, parseField } from './field-path.ts';
import { JsonLists } from './json-lists.ts';

/** The value of `--records` that selects the top-level objects. */
export const TOP_LEVEL = '.';

export interface RecordsPathOptions {
  /** For messages. */
  readonly file: string;
  readonly keyFields: readonly string[];
  /** The paths of locks and deltas. */
  readonly otherFields: readonly string[];
  /** The file's name or `--format` declares one record per line. */
  readonly isDeclaredNdjson: boolean;
}

interface FirstObject {
  /** With empty lists. */
  readonly envelope: unknown;
  /** The first element of each list, by path; `undefined` for an empty list. */
  readonly lists: ReadonlyMap<string, unknown>;
  readonly isOnly: boolean;
}

/** Returns the path of the list that holds the records, or `undefined` for the top level. Throws a usage error. */
export async function findRecordsPath(texts: AsyncIterable<string>, options: RecordsPathOptions): Promise<string | undefined> {
  const first = await firstObjectOf(texts);
  if (first === undefined) return undefined;
  const { file, keyFields, otherFields } = options;
  const hasKey = (value: unknown): boolean => keyFields.every((name) => fieldValues(value, parseField(name)).length === 1);
  const paths = [...first.lists.keys()];
  // A flag that points into a list, such as `postings.*.account`, shows that the list is part of a record.
  if (paths.some((path) => [...keyFields, ...otherFields].some((name) => `${name}.`.startsWith(`${path}.`)))) return undefined;
  const keyed = paths.filter((path) => hasKey(first.lists.get(path)));
  const choose = (path = ''): string => shellLine(['--records', path]);

  if (hasKey(first.envelope)) {
    if (keyed.length === 0 || !first.isOnly || options.isDeclaredNdjson) return undefined;
    throw usageError(
      `${file}: both the object and the elements of its list ${listed(keyed)} have a key`,
      `choose the records: ${choose(keyed[0])} for the elements, or ${choose(TOP_LEVEL)} to import the object as one transaction`,
    );
  }
  if (keyed.length === 1) return keyed[0];
  if (keyed.length > 1)
    throw usageError(`${file}: the lists ${listed(keyed)} may hold the records`, `choose one, e.g. ${choose(keyed[0])}`);
  if (!first.isOnly) return undefined;
  const ofObjects = paths.filter((path) => typeof first.lists.get(path) === 'object');
  if (ofObjects.length === 0) return paths.length === 1 && first.lists.get(paths[0] ?? '') === undefined ? paths[0] : undefined;
  throw usageError(
    `${file}: neither the object nor the elements of ${listed(ofObjects)} have the field ${listed(keyFields)}`,
    `name the list and the key of its elements, e.g. ${choose(ofObjects[0])} --key-field NAME`,
  );
}

/** Returns `undefined` if the file does not start with a valid object. Reading its records then names the line. */
async function firstObjectOf(texts: AsyncIterable<string>): Promise<FirstObject | undefined> {
  const reader = new JsonLists();
  const elements = new Map<string, unknown>();
  let first: Omit<FirstObject, 'isOnly'> | undefined;
  try {
    for await (const text of texts) {
      for (const part of reader.push(text, { isEnd: false })) {
        if (first !== undefined) return { ...first, isOnly: false };
        if (part.kind === 'envelope')
          first = { envelope: JSON.parse(part.text), lists: new Map(part.lists.map((path) => [path, elements.get(path)])) };
        else if (!elements.has(part.path)) elements.set(part.path, JSON.parse(part.text));
      }
    }
    return first && { ...first, isOnly: true };
  } catch (error) {
    if (!(error instanceof BrokenRowError || error instanceof SyntaxError)) throw error;
    return first && { ...first, isOnly: false };
  }
}

function listed(names: readonly string[]): string {
  return names.map((name) => `'${name}'`).join(', ');
}
