// Checks the shape of what programs hand in: objects, names of fields, and the options that all calls share. Everything
// here throws INVALID. Unknown fields are ignored, since programs pass whole objects. A misspelt name of a known field
// is refused. transaction-input.ts and keys.ts check the values.
import { inspect } from 'node:util';
import type { CallOptions } from '../api/api.ts';
import type { Tracer } from '../api/api-tracing.ts';
import { invalid } from '../api/errors.ts';

/** From names as programs may write them (in lower case, without signs between words) to the names of the fields. */
type Names = ReadonlyMap<string, string>;

const TRANSACTION_NAMES: Names = new Map([
  ['type', 'type'],
  ['header', 'header'],
  ['data', 'data'],
  ['locks', 'locks'],
  ['lock', 'locks'],
  ['deltas', 'deltas'],
  ['delta', 'deltas'],
  ['key', 'key'],
  ['keys', 'key'],
  ['idempotencykey', 'key'],
  ['idempotencekey', 'key'],
  ['idempotentkey', 'key'],
  ['idempotencytoken', 'key'],
  ['deduplicationkey', 'key'],
  ['deduplicationid', 'key'],
  ['messagededuplicationid', 'key'],
  ['dedupekey', 'key'],
  ['dedupkey', 'key'],
  ['commitBefore', 'commitBefore'],
  ['commitbefore', 'commitBefore'],
  ['commitbeforems', 'commitBefore'],
  ['seen', 'seen'],
  ['sceen', 'seen'],
  ['seenoffset', 'seen'],
  ['expectedoffset', 'seen'],
  ['expectedversion', 'seen'],
  ['expectedrevision', 'seen'],
  ['partition', 'partition'],
  ['partitions', 'partition'],
  ['partion', 'partition'],
  ['partitionid', 'partition'],
  ['partitionnumber', 'partition'],
]);

const OPTION_NAMES: Names = new Map([
  ['deadlineMs', 'deadlineMs'],
  ['deadlinems', 'deadlineMs'],
  ['deadline', 'deadlineMs'],
  ['timeoutms', 'deadlineMs'],
  ['timeout', 'deadlineMs'],
  ['signal', 'signal'],
  ['abortsignal', 'signal'],
  ['partition', 'partition'],
  ['partitions', 'partition'],
  ['partion', 'partition'],
  ['partitionid', 'partition'],
  ['partitionnumber', 'partition'],
  ['from', 'from'],
  ['fromoffset', 'from'],
  ['after', 'after'],
  ['afterplace', 'after'],
  ['place', 'after'],
  ['to', 'to'],
  ['tooffset', 'to'],
  ['node', 'node'],
  ['nodeid', 'node'],
]);

/** A short text for any value. Never throws. */
export function shown(value: unknown): string {
  return inspect(value, { depth: 0, maxStringLength: 64, maxArrayLength: 3, breakLength: Number.POSITIVE_INFINITY, customInspect: false });
}

/** `value`, which must be an object with fields. */
export function checkRecord<T extends object>(value: T, what: string): T {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw invalid(`${what}: expected an object, found ${shown(value)}`);
  return value;
}

/** `value`, which must be a list. */
export function checkList<T>(value: readonly T[], what: string): readonly T[] {
  if (!Array.isArray(value)) throw invalid(`${what}: expected a list, found ${shown(value)}`);
  if (value.includes(undefined)) throw invalid(`${what}: one of the list is undefined`);
  return value;
}

/** `text`, which must be one if it is given. */
export function checkOptionalText(text: unknown, what: string): string | undefined {
  if (text !== undefined && typeof text !== 'string') throw invalid(`${what}: expected a text, found ${shown(text)}`);
  return text;
}

/** Refuses a misspelt field if the field with the right name is missing. */
function checkNames(value: object, names: Names, what: string): void {
  for (const name in value) {
    if (names.get(name) === name) continue;
    // Other products have a field `_key` in their documents: that is no misspelt `key`.
    const field = names.get(name.toLowerCase().replace(/(?!^)[_-]/g, ''));
    if (field === undefined || Reflect.get(value, field) !== undefined) continue;
    const given: unknown = Reflect.get(value, name);
    if (given === undefined || typeof given === 'function') continue;
    throw invalid(`${what}: there is no field \`${name}\`: write \`${field}\``);
  }
}

/** The object that describes a transaction, its names checked. */
export function checkTransactionRecord<T extends object>(input: T): T {
  checkNames(checkRecord(input, 'the transaction'), TRANSACTION_NAMES, 'the transaction');
  return input;
}

/**
 * The options of any call: an object, its names checked, and its signal one. Numbers are checked where they are used.
 */
export function checkOptions<T extends object>(options: T): T {
  checkNames(checkRecord(options, 'the options'), OPTION_NAMES, 'the options');
  const signal: unknown = Reflect.get(options, 'signal');
  if (signal !== undefined && !isSignal(signal)) throw invalid(`signal: expected an AbortSignal, found ${shown(signal)}`);
  checkOptionalText(Reflect.get(options, 'node'), 'node');
  return options;
}

/**
 * The options of a submit. Fields of the transaction are refused here, unless the transaction has them too. The reason:
 * other calls have `partition` in their options.
 */
export function checkSubmitOptions(input: object, options: CallOptions): void {
  checkOptions(options);
  for (const field in options) {
    if (field !== 'key' && field !== 'seen' && field !== 'partition' && field !== 'commitBefore') continue;
    const value: unknown = Reflect.get(options, field);
    const isHarmless = value === undefined || Reflect.get(input, field) !== undefined || (field === 'partition' && value === 1);
    if (!isHarmless) throw invalid(`\`${field}\` is a field of the transaction, the first argument, and no option of submit`);
  }
}

/** Throws INVALID if it is not one. */
export function checkTracer(tracer: Tracer | undefined): Tracer | undefined {
  if (tracer === undefined || (typeof tracer === 'object' && tracer !== null && typeof tracer.startSpan === 'function')) return tracer;
  throw invalid(`tracer: expected what \`trace.getTracer(name)\` of @opentelemetry/api returns, found ${shown(tracer)}`);
}

/** Also accepts a signal of another realm, or of a library. */
function isSignal(signal: unknown): boolean {
  if (typeof signal !== 'object' || signal === null || !('aborted' in signal)) return false;
  return ['addEventListener', 'removeEventListener'].every((method) => typeof Reflect.get(signal, method) === 'function');
}
