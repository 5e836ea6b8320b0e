// Compares the outputs of a schema. A transform can return anything: class instances, functions, cycles.
import { isDeepStrictEqual, types } from 'node:util';

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** An array or an object without a class, of any realm. */
export function isPlain(value: unknown): value is object {
  if (!isObject(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return Array.isArray(value) || prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** A built-in object whose content is not in its properties, but which Node.js can compare. */
function isBuiltIn(value: object): boolean {
  return types.isDate(value) || types.isRegExp(value) || types.isMap(value) || types.isSet(value) || ArrayBuffer.isView(value);
}

/**
 * The path of the first visible difference, or `undefined` if there is none. Functions and private fields are not
 * compared.
 */
export function firstDifference(one: unknown, other: unknown, visited = new Set<object>()): string[] | undefined {
  if (Object.is(one, other) || (typeof one === 'function' && typeof other === 'function')) return undefined;
  if (!isObject(one) || !isObject(other)) return [];
  if (isBuiltIn(one) || isBuiltIn(other)) return isDeepStrictEqual(one, other) ? undefined : [];
  if (visited.has(one)) return undefined;
  visited.add(one);
  for (const name of new Set([...Object.keys(one), ...Object.keys(other)])) {
    const path = firstDifference(Reflect.get(one, name), Reflect.get(other, name), visited);
    if (path !== undefined) return [name, ...path];
  }
  visited.delete(one);
  return undefined;
}

/** Whether the value may hold state that `firstDifference` cannot see, in a closure or in private fields. */
export function hasHiddenState(value: unknown, visited = new Set<object>()): boolean {
  if (!isObject(value)) return typeof value === 'function';
  if (visited.has(value)) return false;
  visited.add(value);
  if (types.isMap(value) || types.isSet(value)) return hasHiddenState([...value.values()], visited);
  if (isBuiltIn(value)) return false;
  return !isPlain(value) || Object.values(value).some((field) => hasHiddenState(field, visited));
}

/**
 * Identifies the fields that `output` has and `input` lacks, at any depth: defaults, and results of transforms. The
 * number of input fields is part of the ID, because a renamed field is added whether or not its default was used.
 */
export function addedFields(input: unknown, output: unknown, ids = new Set<string>()): Set<string> {
  if (!isObject(input) || !isPlain(output)) return ids;
  let given: number | undefined;
  for (const [name, field] of Object.entries(output)) {
    if (Object.hasOwn(input, name)) addedFields(Reflect.get(input, name), field, ids);
    else if (!Array.isArray(output)) {
      given ??= Object.keys(input).length;
      ids.add(`${name} ${given}`);
    }
  }
  return ids;
}
