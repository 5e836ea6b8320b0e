// Validates the shape of arguments: objects, field names, and the options that all calls share. Failures throw INVALID.
// The common misspellings of a field are rejected here, and unknown-options.ts refuses any other unknown field.
// transaction-input.ts and keys.ts validate the values.
import { inspect } from 'node:util';
import type { CallOptions } from '../api/api.ts';
import type { Tracer } from '../api/api-tracing.ts';
import { invalid } from '../api/errors.ts';

/** Maps likely spellings, in lower case and without separators, to the real field names. */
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
  ['onBehalfOf', 'onBehalfOf'],
  ['onbehalfof', 'onBehalfOf'],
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

/** The default of an `options` argument. It needs no validation. */
export const NO_OPTIONS: CallOptions = Object.freeze({});

/** Formats any value briefly for an error message. Never throws. */
export function shown(value: unknown): string {
  return inspect(value, { depth: 0, maxStringLength: 64, maxArrayLength: 3, breakLength: Number.POSITIVE_INFINITY, customInspect: false });
}

/** Returns `value`, which must be an object other than an array. */
export function checkRecord<T extends object>(value: T, what: string): T {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw invalid(`${what}: expected an object, found ${shown(value)}`);
  return value;
}

/** Returns `value`, which must be an array without `undefined` items. */
export function checkList<T>(value: readonly T[], what: string): readonly T[] {
  if (!Array.isArray(value)) throw invalid(`${what}: expected a list, found ${shown(value)}`);
  if (value.includes(undefined)) throw invalid(`${what}: an item of the list is undefined`);
  return value;
}

/** Returns `text`, which must be a string or `undefined`. */
export function checkOptionalText(text: unknown, what: string): string | undefined {
  if (text !== undefined && typeof text !== 'string') throw invalid(`${what}: expected a string, found ${shown(text)}`);
  return text;
}

/** Rejects a misspelled field if the correctly spelled one is missing. */
function checkNames(value: object, names: Names, what: string): void {
  for (const name in value) {
    if (names.get(name) === name) continue;
    // A leading underscore is kept: `_key` is a document field in other databases, not a misspelling of `key`.
    const field = names.get(name.toLowerCase().replace(/(?!^)[_-]/g, ''));
    if (field === undefined || Reflect.get(value, field) !== undefined) continue;
    const given: unknown = Reflect.get(value, name);
    if (given === undefined || typeof given === 'function') continue;
    throw invalid(`${what}: there is no field \`${name}\`: write \`${field}\``);
  }
}

/** Validates the type and field names of a transaction object. */
export function checkTransactionRecord<T extends object>(input: T): T {
  checkNames(checkRecord(input, 'the transaction'), TRANSACTION_NAMES, 'the transaction');
  return input;
}

/** Validates the field names, `signal` and `node` of any call's options. Numbers are validated where they are used. */
export function checkOptions<T extends object>(options: T): T {
  checkNames(checkRecord(options, 'the options'), OPTION_NAMES, 'the options');
  const signal: unknown = Reflect.get(options, 'signal');
  if (signal !== undefined && !isSignal(signal)) throw invalid(`signal: expected an AbortSignal, found ${shown(signal)}`);
  checkOptionalText(Reflect.get(options, 'node'), 'node');
  return options;
}

/** Throws INVALID if the value is not a tracer. */
export function checkTracer(tracer: Tracer | undefined): Tracer | undefined {
  if (tracer === undefined || (typeof tracer === 'object' && tracer !== null && typeof tracer.startSpan === 'function')) return tracer;
  throw invalid(`tracer: expected what \`trace.getTracer(name)\` of @opentelemetry/api returns, found ${shown(tracer)}`);
}

/** Also accepts a signal from another realm, or from a polyfill. */
function isSignal(signal: unknown): boolean {
  if (typeof signal !== 'object' || signal === null || !('aborted' in signal)) return false;
  return ['addEventListener', 'removeEventListener'].every((method) => typeof Reflect.get(signal, method) === 'function');
}
