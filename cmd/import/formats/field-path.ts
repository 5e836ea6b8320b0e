// Field paths for `import`: names separated by dots, where `*` matches every element of a list or every value of an
// object. For example, `postings.*.account` selects the accounts of all postings in a record.

export type FieldPath = readonly string[];

/**
 * Maximum number of values that a path may select in one record, which bounds the cost of hostile input. A transaction
 * has at most 256 locks by default.
 */
const VALUES_MAX = 65_536;

/** Parses `a.b.*.c`. Throws a `RangeError` if the path is malformed. */
export function parseFieldPath(text: string): FieldPath {
  const steps = text.split('.');
  for (const step of steps) {
    if (step === '')
      throw new RangeError(`path '${text}' has an empty name: write names separated by single dots, such as postings.*.account`);
  }
  return steps;
}

/** A field that a flag selects, either by path or by the literal name of a member or column. */
export interface Field {
  readonly name: string;
  /** `undefined` if the text is not a path, such as `Transaction no.` */
  readonly path: FieldPath | undefined;
}

/** Parses a field name. Throws a `RangeError` if it has only dots and white space. */
export function parseField(text: string): Field {
  if (!/[^\s.]/.test(text)) throw new RangeError(`'${text}' is not a field name`);
  return { name: text, path: text.split('.').includes('') ? undefined : parseFieldPath(text) };
}

/** Returns all values of the field. If the path matches nothing, its text is fuzzy-matched as a member name. */
export function fieldValues(root: unknown, field: Field): unknown[] {
  const found = field.path === undefined ? [] : valuesAt(root, field.path);
  if (found.length > 0 || typeof root !== 'object' || root === null || Array.isArray(root)) return found;
  const names = Object.keys(root);
  const [position, ...others] = positionsOf(names, field.name);
  const name = names[position ?? -1];
  return name === undefined || others.length > 0 ? [] : [Reflect.get(root, name)];
}

/** The number of values of the field. It is infinite if `fieldValues` throws because there are too many. */
export function fieldValueCount(root: unknown, field: Field): number {
  try {
    return fieldValues(root, field).length;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return Number.POSITIVE_INFINITY;
  }
}

/** Finds `name` in `names`. Exact matches take precedence over those that ignore case, spaces and punctuation. */
export function positionsOf(names: readonly string[], name: string, forms: readonly NameForm[] = NAME_FORMS): number[] {
  for (const form of forms) {
    const wanted = form(name);
    const found = names.flatMap((candidate, at) => (wanted !== '' && form(candidate) === wanted ? [at] : []));
    if (found.length > 0) return found;
  }
  return [];
}

type NameForm = (name: string) => string;
const exactName = (name: string): string => name.trim().normalize('NFC');
const looseName: NameForm = (name) =>
  name
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]+/gu, '');
export const NAME_FORMS: readonly NameForm[] = [exactName, looseName];

/** Returns all values that the path selects, in document order. A step that matches nothing yields nothing. */
export function valuesAt(root: unknown, path: FieldPath): unknown[] {
  let values: unknown[] = [root];
  for (const step of path) {
    const next: unknown[] = [];
    for (const value of values) {
      for (const child of childrenOf(value, step)) next.push(child);
      if (next.length > VALUES_MAX) throw new RangeError(`path '${path.join('.')}' finds more than ${VALUES_MAX} values`);
    }
    values = next;
  }
  return values;
}

function childrenOf(value: unknown, step: string): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  if (step === '*') return Object.values(value);
  if (Array.isArray(value)) return /^\d+$/.test(step) && Number(step) < value.length ? [value[Number(step)]] : [];
  return Object.hasOwn(value, step) ? [Reflect.get(value, step)] : [];
}
