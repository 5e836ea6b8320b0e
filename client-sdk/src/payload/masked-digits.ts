// Finds a long number, such as that of a card, which a schema hides from readers although the log would store all of
// it. As in strip.ts, trials on modified copies show which digits the output depends on.
import { types } from 'node:util';
import { firstDifference, hasHiddenState, isObject } from './schema-output.ts';
import type { Parse } from './strip.ts';

/**
 * Twelve or more digits, which spaces, dashes, points or slashes may group. The shortest card numbers have twelve. A
 * slash counts only between groups that are longer than those of a date.
 */
const LONG_NUMBER = /\d(?:(?:[\p{Zs}\p{Pd}]{0,3}|\.|(?<=\d{3})\p{Zs}?\/\p{Zs}?(?=\d{3}))\d){11,}/gu;
/** UUIDs and digests contain such numbers by chance. */
const RANDOM_ID = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|\b(?=[\da-f]{2,}[a-f])[\da-f]{24,}\b/gi;
/** These bound the trials of one payload. */
const NUMBERS_MAX = 16;
const DIGITS_MAX = 40;
/** Shorter groups of digits occur in the output by chance. */
const GROUP_DIGITS_MIN = 4;
/** An output of this length that changes almost entirely with one digit is a digest of the number. */
const DIGEST_CHARACTERS_MIN = 16;

type Path = readonly string[];

interface LongNumber {
  readonly path: Path;
  /** Whether `text` is the last name in `path`, instead of the value there. */
  readonly isName: boolean;
  readonly text: string;
  /** The positions of its digits in `text`. */
  readonly positions: readonly number[];
}

export function hasLongNumber(text: string): boolean {
  return text.search(LONG_NUMBER) >= 0;
}

/**
 * The path of the first string or property name with such a number, without any long number in its names. `stored` is
 * the decoded JSON that would be written.
 */
export function findMaskedDigits(stored: unknown, output: unknown, parse: Parse): Path | undefined {
  const numbers = [...leavesOf(stored)].flatMap(([path, text, isName]) =>
    typeof text === 'string' ? numbersIn({ path, text, isName }) : [],
  );
  const changed = numbers.filter(({ path, text, isName }) =>
    isName ? valueAt(output, path) === undefined : valueAt(output, path) !== text,
  );
  if (changed.length === 0) return undefined;
  const visible = [...leavesOf(output)].map(([, value]) => textOf(value).replace(/\D/g, '')).join(' ');
  const hidden = changed.filter((number) => !visible.includes(digitsOf(number).replace(/^0+/, '')));
  // The items of a list usually have the same schema.
  const distinct = new Map(hidden.map((number) => [`${number.isName} ${number.path.join('.').replace(/\d+/g, '')}`, number]));
  const masked = [...distinct.values()].slice(0, NUMBERS_MAX).find((number) => isMasked(number, { stored, output, visible }, parse));
  return masked?.path.map((name) => name.replace(LONG_NUMBER, '*'));
}

function numbersIn({ path, text, isName }: Omit<LongNumber, 'positions'>): LongNumber[] {
  if (!hasLongNumber(text)) return [];
  return [...text.replace(RANDOM_ID, (id) => 'x'.repeat(id.length)).matchAll(LONG_NUMBER)].map(({ 0: run, index }) => {
    const positions = [...run.slice(0, 4 * DIGITS_MAX).matchAll(/\d/g)].map((digit) => index + digit.index);
    return { path, text, isName, positions: positions.slice(0, DIGITS_MAX) };
  });
}

function isMasked(
  number: LongNumber,
  { stored, output, visible }: { stored: unknown; output: unknown; visible: string },
  parse: Parse,
): boolean {
  const { text, positions } = number;
  const trials = positions.map((at) => {
    const withDigit = (digit: number) => parse(() => replaced(stored, number, text.slice(0, at) + digit + text.slice(at + 1)));
    return withDigit((Number(text[at]) + 1) % 10) ?? withDigit((Number(text[at]) + 9) % 10);
  });
  if (trials.every((trial) => trial !== undefined && isOtherDigest(output, trial.value))) return true;
  // A check digit makes the schema reject every trial. Only the output then shows which digits it keeps.
  const shown = shownDigits(digitsOf(number), visible);
  const kept = trials.map((trial, at) => (trial === undefined ? shown[at] : firstDifference(output, trial.value) !== undefined));
  const count = kept.filter(Boolean).length;
  // A private field may hold the whole number.
  if (count === 0) return !hasHiddenState(output);
  // The usual mask of a card keeps its first six digits too.
  return count < kept.length / 2 || /^1{4,}0{4,}1{4}$/.test(kept.map(Number).join(''));
}

/** Whether each digit is in a group that `visible` has. Every visible digit counts once. */
function shownDigits(digits: string, visible: string): boolean[] {
  const shown = Array.from(digits, () => false);
  let rest = visible;
  for (let length = digits.length; length >= GROUP_DIGITS_MIN; length--) {
    // Masks keep the ends of a number, so those are tried first.
    const starts = new Set([digits.length - length, ...Array(digits.length - length).keys()]);
    for (const start of starts) {
      const group = digits.slice(start, start + length);
      if (shown.slice(start, start + length).includes(true) || !rest.includes(group)) continue;
      shown.fill(true, start, start + length);
      rest = rest.replace(group, ' ');
    }
  }
  return shown;
}

function isOtherDigest(output: unknown, other: unknown): boolean {
  const path = firstDifference(output, other);
  if (path === undefined) return false;
  const isRenamed = valueAt(other, path) === undefined;
  const namesIn = (value: unknown) => Object.keys(Object(valueAt(value, path.slice(0, -1))));
  const [one, two] = isRenamed
    ? [path.at(-1), namesIn(other).find((name) => !namesIn(output).includes(name))]
    : [valueAt(output, path), valueAt(other, path)];
  if (typeof one !== 'string' || typeof two !== 'string') return false;
  return [...one].filter((character, at) => character !== two[at]).length >= DIGEST_CHARACTERS_MIN;
}

function digitsOf({ text, positions }: LongNumber): string {
  return positions.map((at) => text[at]).join('');
}

/** The names of properties are leaves too. */
function* leavesOf(
  value: unknown,
  path: Path = [],
  visited = new Set<object>(),
): Generator<readonly [path: Path, leaf: unknown, isName: boolean]> {
  if (!isObject(value) || types.isDate(value) || ArrayBuffer.isView(value)) yield [path, value, false];
  else if (!visited.has(value)) {
    visited.add(value);
    const parent = types.isMap(value) || types.isSet(value) ? [...value] : value;
    for (const [name, field] of Object.entries(parent)) {
      if (!Array.isArray(parent)) yield [[...path, name], name, true];
      yield* leavesOf(field, [...path, name], visited);
    }
  }
}

function textOf(leaf: unknown): string {
  if (types.isDate(leaf)) return `${leaf.getTime()}${leaf.toJSON()}`;
  return ['string', 'number', 'bigint'].includes(typeof leaf) ? String(leaf) : '';
}

function valueAt(value: unknown, path: Path): unknown {
  return path.reduce((parent, name) => (isObject(parent) ? Reflect.get(parent, name) : undefined), value);
}

/** A deep copy, because a schema may modify its input. */
function replaced(value: unknown, { path, isName }: LongNumber, text: string): unknown {
  const name = path.at(-1);
  if (name === undefined) return text;
  const copy: unknown = structuredClone(value);
  const parent = valueAt(copy, path.slice(0, -1)) as object;
  if (!isName) Reflect.set(parent, name, text);
  // The order of the properties stays the same, because the output can depend on it.
  for (const [old, field] of isName ? Object.entries(parent) : []) {
    Reflect.deleteProperty(parent, old);
    Object.defineProperty(parent, old === name ? text : old, { value: field, enumerable: true, writable: true, configurable: true });
  }
  return copy;
}
