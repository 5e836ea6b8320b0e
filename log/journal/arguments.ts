// Validates the arguments of the journal's public calls, and fills in the default options. An invalid argument throws
// an `AssertionError` before anything is changed. So does an option that would be ignored.
import { isUtf8 } from 'node:buffer';
import { inspect, types } from 'node:util';
import { AssertionError } from '../../consensus/vocabulary/assert.ts';
import { WRITE_ALIGNMENT } from '../format/write-unit.ts';
import { transactionBytesOnDisk } from './commit-queue.ts';
import {
  JOURNAL_APPLY_CONCURRENCY,
  JOURNAL_DIRECTORIES_MAX,
  JOURNAL_MEMORY_BYTES_MAX,
  JOURNAL_SEGMENT_BYTES,
  JOURNAL_TRANSACTION_BYTES_MAX,
  JOURNAL_UNAPPLIED_BYTES_MAX,
} from './limits.ts';
import { JOURNAL_HEADER_BYTES } from './segment-header.ts';
import type { Applier, ApplyPolicy, JournalOptions } from './types.ts';

const LIMIT_NAMES = ['segmentBytes', 'transactionBytesMax', 'memoryBytesMax', 'unappliedBytesMax', 'applyConcurrency'] as const;
const OPTION_NAMES = ['directories', 'applyPolicy', 'applier', 'appliedOffset', 'onUnclear', ...LIMIT_NAMES];
const LOG_OPTION_NAMES = ['key'];

export type Limits = Readonly<Record<(typeof LIMIT_NAMES)[number], number>>;

/** The validated options. They are a copy, because the caller may modify its own after opening. */
export interface JournalSettings {
  readonly directories: readonly string[];
  /** `undefined` if the application applies transactions itself. */
  readonly by: { readonly applier: Applier; readonly policy: ApplyPolicy } | undefined;
  readonly appliedOffset: number | undefined;
  readonly onUnclear: 'refuse' | 'cut';
  readonly limits: Limits;
}

export function settingsOf(options: JournalOptions): JournalSettings {
  if (!isRecord(options)) throw invalid('the options of openJournal', 'an object', options);
  checkOptionNames('openJournal', options, OPTION_NAMES);
  const { appliedOffset } = options;
  if (appliedOffset !== undefined) checkNumber('appliedOffset', appliedOffset, 0);
  const onUnclear = options.onUnclear ?? 'refuse';
  if (onUnclear !== 'refuse' && onUnclear !== 'cut') throw invalid('onUnclear', "'refuse' or 'cut'", onUnclear);
  return { directories: directoriesOf(options), by: applierOf(options), appliedOffset, onUnclear, limits: limitsOf(options) };
}

function directoriesOf({ directories: given }: JournalOptions): string[] {
  const directories = typeof given === 'object' && Symbol.iterator in Object(given) ? [...given] : [];
  const { length } = directories;
  if (length === 0 || length > JOURNAL_DIRECTORIES_MAX || new Set(directories).size < length)
    throw invalid('directories', `an array of 1 to ${JOURNAL_DIRECTORIES_MAX} different paths`, given);
  for (const path of directories)
    if (typeof path !== 'string' || !/^\/.*[^/]$/.test(path)) throw invalid('directories', 'an absolute path without a final slash', path);
  return directories;
}

function applierOf(options: JournalOptions): JournalSettings['by'] {
  if (options.applyPolicy === 'none') {
    check(!Reflect.get(options, 'applier'), "openJournal: `applier` would never be called, because `applyPolicy` is 'none'");
    return undefined;
  }
  const policy = policyOf(options.applyPolicy);
  const { applier } = options;
  // Every function inherits a method `apply`, which would call it without the transaction.
  if (typeof applier?.apply !== 'function' || applier.apply === Function.prototype.apply)
    throw invalid('applier', 'an object with the method `apply`', applier);
  const sync = applier.sync ?? undefined;
  if (sync !== undefined && typeof sync !== 'function') throw invalid('applier.sync', 'a function', sync);
  return { applier, policy };
}

function policyOf(policy: ApplyPolicy): ApplyPolicy {
  if (policy === 'every-transaction' || policy === 'segment-switch') return policy;
  if (!isRecord(policy)) throw invalid('applyPolicy', "'every-transaction', { everyTransactions: N }, 'segment-switch' or 'none'", policy);
  checkOptionNames('applyPolicy', policy, ['everyTransactions']);
  return { everyTransactions: checkNumber('applyPolicy.everyTransactions', policy.everyTransactions, 1) };
}

function limitsOf(options: JournalOptions): Limits {
  const limit = (name: keyof Limits, byDefault: number): number => checkNumber(name, options[name] ?? byDefault, 1);
  const segmentBytes = limit('segmentBytes', JOURNAL_SEGMENT_BYTES);
  const payloadBytesMax = segmentBytes - JOURNAL_HEADER_BYTES - transactionBytesOnDisk(0) - WRITE_ALIGNMENT;
  const transactionBytesMax = limit('transactionBytesMax', Math.min(JOURNAL_TRANSACTION_BYTES_MAX, Math.max(1, payloadBytesMax)));
  const memoryBytesMax = limit('memoryBytesMax', JOURNAL_MEMORY_BYTES_MAX);
  const unappliedBytesMax = limit('unappliedBytesMax', Math.max(JOURNAL_UNAPPLIED_BYTES_MAX, 2 * segmentBytes));
  const concurrency = limit('applyConcurrency', JOURNAL_APPLY_CONCURRENCY);
  const segmentBytesMin = JOURNAL_HEADER_BYTES + transactionBytesOnDisk(transactionBytesMax);
  check(segmentBytes <= 2 ** 30, 'segmentBytes must be at most 1 GiB');
  check(segmentBytes >= segmentBytesMin, `segmentBytes must be at least ${segmentBytesMin}, to hold the largest transaction`);
  check(transactionBytesMax <= memoryBytesMax, 'memoryBytesMax must be at least transactionBytesMax');
  check(2 * segmentBytes <= unappliedBytesMax, 'unappliedBytesMax must be at least twice segmentBytes');
  // One offset describes a store only if delivery is in offset order. A new store may report `undefined`.
  const applyConcurrency = 'appliedOffset' in options ? 1 : concurrency;
  return { segmentBytes, transactionBytesMax, memoryBytesMax, unappliedBytesMax, applyConcurrency };
}

/** Accepts only values that are copied into a `Uint8Array` without loss. Text, for example, would become zeros. */
export function checkBytes(bytes: unknown): void {
  if (types.isTypedArray(bytes) && bytes.BYTES_PER_ELEMENT === 1) return;
  if (Array.isArray(bytes) && [...bytes].every((byte) => Number.isInteger(byte) && byte >= 0 && byte <= 255)) return;
  throw invalid('bytes', 'a Uint8Array, such as Buffer.from(text)', bytes);
}

/** Encodes the key in the options of `log`. A number or a Buffer stands for its text. */
export function keyOf(options: { readonly key?: unknown }): Uint8Array | undefined {
  if (!isRecord(options)) throw invalid('the options of log', 'an object, such as { key }', options);
  checkOptionNames('log', options, LOG_OPTION_NAMES);
  const { key } = options;
  if (key === undefined) return undefined;
  const isText = typeof key === 'string' ? !/\p{Surrogate}/u.test(key) : Buffer.isBuffer(key) && isUtf8(key);
  if (!isText && !Number.isFinite(key) && typeof key !== 'bigint') throw invalid('key', 'a well-formed string', key);
  return Buffer.from(String(key));
}

function checkOptionNames(call: string, options: object, names: readonly string[]): void {
  for (const name in options) {
    if (names.includes(name) || Reflect.get(options, name) === undefined) continue;
    throw invalidArgument(`${call}: unknown option \`${name}\`. The options are ${names.join(', ')}`);
  }
}

function checkNumber(name: string, value: number, min: number): number {
  if (!Number.isSafeInteger(value) || value < min) throw invalid(name, `a whole number of at least ${min}`, value);
  return value;
}

function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !(Symbol.iterator in value);
}

function invalid(name: string, expected: string, found: unknown): AssertionError {
  const shown = inspect(found, { depth: 0, maxStringLength: 64, maxArrayLength: 3, breakLength: Number.POSITIVE_INFINITY });
  return invalidArgument(`${name}: expected ${expected}, found ${shown}`);
}

function check(isValid: boolean, message: string): void {
  if (!isValid) throw invalidArgument(message);
}

function invalidArgument(message: string): AssertionError {
  return Object.assign(new AssertionError(message), { code: 'INVALID' });
}
