// Decides whether the records of a JSON file are its top-level objects or the elements of a list inside them. If both
// interpretations are plausible, the import is refused: the wrong one would commit the payments under other keys.

import { usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { BrokenRowError } from './broken-row.ts';
import { fieldValueCount, parseField } from './field-path.ts';
import { EVERY_ELEMENT, JsonLists, type JsonPart, partsOf } from './json-lists.ts';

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

/** Names of lists whose elements have ids, as payments do, but did not move money. */
const NOT_PAYMENTS = /(?:^|\.)(?:pending|removed|deleted|modified|failed|errors?|warnings|included)[^.]*$/i;
/**
 * An object whose empty list has one of these names is an empty page of an API response. With any other name, it is
 * treated as a record that lacks its key.
 */
const USUAL_LISTS =
  /(?:^|\.)(?:data|results?|records|rows|items|values?|entries|booked|[^.]*(?:transactions|payments|payouts|transfers))$/i;
/** Maximum nesting depth of a detected list, which bounds the recursion. */
const OUTER_LISTS_MAX = 3;

/** What a list contains across all pages, in increasing order of precedence. `keyed`: objects with the key fields. */
const KINDS = ['empty', 'values', 'objects', 'keyed'] as const;
type Lists = Map<string, (typeof KINDS)[number]>;
type HasKey = (value: unknown) => boolean;

interface Outline {
  readonly lists: Lists;
  /** How many top-level objects there are, and whether one of them has the key. */
  readonly objects: 'one' | 'one keyed' | 'several' | 'several keyed';
}

/** Returns the path of the list that holds the records, or `undefined` for the top level. Throws a usage error. */
export async function findRecordsPath(texts: AsyncIterable<string>, options: RecordsPathOptions): Promise<string | undefined> {
  const { file, keyFields, otherFields } = options;
  const fields = keyFields.map(parseField);
  const outline = await outlineOf(texts, (value) => fields.every((field) => fieldValueCount(value, field) === 1));
  if (outline === undefined || outline.objects === 'several keyed') return undefined;
  const paths = [...outline.lists.keys()];
  // A flag that points into a list, such as `postings.*.account`, shows that the list is part of a record.
  if (paths.some((path) => [...keyFields, ...otherFields].some((name) => `${name}.`.startsWith(`${path}.`)))) return undefined;
  const ofKind = (kind: (typeof KINDS)[number]): string[] => paths.filter((path) => outline.lists.get(path) === kind);
  const [keyed, empty, ofObjects] = [ofKind('keyed'), ofKind('empty'), ofKind('objects')];
  const choose = (path = ''): string => shellLine(['--records', path]);

  if (outline.objects === 'one keyed') {
    if (keyed.length === 0 || options.isDeclaredNdjson) return undefined;
    throw usageError(
      `${file}: both the object and the elements of its list ${listed(keyed)} have a key`,
      `choose the records: ${choose(keyed[0])} for the elements, or ${choose(TOP_LEVEL)} to import the object as one transaction`,
    );
  }
  if (keyed.length > 1)
    throw usageError(`${file}: the lists ${listed(keyed)} may hold the records`, `choose one, e.g. ${choose(keyed[0])}`);
  const [only] = keyed;
  if (only !== undefined) {
    if (empty.length === 0 || !NOT_PAYMENTS.test(only)) return only;
    throw usageError(
      `${file}: the elements of '${only}' may not be payments, and ${listed(empty)} has none`,
      `choose the list, e.g. ${choose(empty[0])}`,
    );
  }
  if (ofObjects.length === 0) return empty.length === paths.length ? empty.find((path) => USUAL_LISTS.test(path)) : undefined;
  if (outline.objects === 'several') return undefined;
  throw usageError(
    `${file}: neither the object nor the elements of ${listed(ofObjects)} have the field ${listed(keyFields)}`,
    `name the list and the key of its elements, e.g. ${choose(ofObjects[0])} --key-field NAME`,
  );
}

/**
 * Reads every page, because a list that is empty on the first may have payments on a later one. Returns `undefined` if
 * the file does not start with a valid object; the record parser then reports the line.
 */
async function outlineOf(texts: AsyncIterable<string>, hasKey: HasKey): Promise<Outline | undefined> {
  const reader = new JsonLists();
  const lists: Lists = new Map();
  let objects: Outline['objects'] | undefined;
  try {
    for await (const text of texts) {
      for (const part of reader.push(text, { isEnd: false })) {
        const isKeyed = part.kind === 'envelope' && hasKey(JSON.parse(part.text));
        if (objects === 'one keyed' || (isKeyed && objects !== undefined)) return { lists, objects: 'several keyed' };
        addPart(part, { lists, hasKey, outer: [] });
        if (part.kind === 'envelope') objects = objects !== undefined ? 'several' : isKeyed ? 'one keyed' : 'one';
      }
    }
    return objects && { lists, objects };
  } catch (error) {
    if (!(error instanceof BrokenRowError || error instanceof SyntaxError)) throw error;
    return objects && { lists, objects: objects === 'one keyed' ? 'several keyed' : 'several' };
  }
}

/** `outer`: the paths of the lists that enclose the part. Lists inside an element with a key belong to that record. */
function addPart(part: JsonPart, scan: { readonly lists: Lists; readonly hasKey: HasKey; readonly outer: readonly string[] }): void {
  const { lists, hasKey, outer } = scan;
  const fullPath = (path: string): string => (outer.length === 0 ? path : [...outer, path].join(EVERY_ELEMENT));
  const promote = (path: string, kind: (typeof KINDS)[number]): void => {
    if (KINDS.indexOf(kind) >= KINDS.indexOf(lists.get(fullPath(path)) ?? 'empty')) lists.set(fullPath(path), kind);
  };
  if (part.kind === 'envelope') {
    for (const path of part.lists) promote(path, 'empty');
    return;
  }
  if (lists.get(fullPath(part.path)) === 'keyed') return;
  const kind = hasKey(JSON.parse(part.text)) ? 'keyed' : /^[{[]/.test(part.text) ? 'objects' : 'values';
  promote(part.path, kind);
  if (kind !== 'objects' || !part.text.startsWith('{') || outer.length === OUTER_LISTS_MAX) return;
  for (const inner of partsOf(part)) addPart(inner, { ...scan, outer: [...outer, part.path] });
}

function listed(names: readonly string[]): string {
  return names.map((name) => `'${name}'`).join(', ');
}
