// Refuses the options that a call would otherwise ignore, such as a misspelled filter or time limit. option-names.ts
// has the names. An option that is `undefined` is absent.
import type { CallOptions, RetryInput, TransactionInput } from '../api/api.ts';
import type { HandlerContext } from '../api/api-derive.ts';
import { invalid, type LedgerlineError } from '../api/errors.ts';
import { NO_OPTIONS } from './arguments.ts';
import { nearestName } from './nearest-name.ts';
import { type CallName, namesOf, OPTION_NAMES, type OptionNames } from './option-names.ts';
import { refusedWrite } from './refused-write.ts';
import { isRetiredOption } from './retired-options.ts';
import { checkEndTimes } from './unset-time.ts';

const CONTEXT_FIELDS = [...namesOf<HandlerContext>()('attempt', 'idempotencyKey', 'signal')];
/** The options and nested objects of writes in which `replaces` is misplaced. */
const WRITE_PARTS: readonly string[] = ['submit', 'the key', 'a lock', 'a delta'] satisfies CallName[];
const WRITES: readonly string[] = [...WRITE_PARTS, ...(['the transaction', 'begin', 'transact'] satisfies CallName[])];
/** A name can come from a request of the application's own caller. */
const NAME_LENGTH_MAX = 64;

/** Returns `options`. Throws INVALID. */
export function checkOptionNames<T>(call: CallName, options: T): T {
  return checkNames(call, options, OPTION_NAMES[call]);
}

/** Like `checkOptionNames`, for a function with its own list. */
export function checkNames<T>(call: string, options: T, names: OptionNames): T {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) return options;
  // These have no fields to check, so `totals(date)` would pass for a call without options.
  if (options instanceof Date || options instanceof Map || options instanceof Promise)
    throw refusal(call, `a ${options.constructor.name} was passed as the options`, 'pass an object with named fields');
  for (const name in options) {
    if (names.has(name) || options[name] === undefined || isContextField(name, options) || isRetiredOption(call, name)) continue;
    throw unknownOption(call, name, names);
  }
  checkEndTimes(options);
  return options;
}

/** The `idempotencyKey` of a handler context does not become the key of the transaction. */
export function checkSubmitOptionNames({ key }: TransactionInput | RetryInput, options: CallOptions): CallOptions {
  if (options === NO_OPTIONS) return options;
  if (key === undefined && isContextField('idempotencyKey', options)) throw unknownOption('submit', 'idempotencyKey', OPTION_NAMES.submit);
  return checkOptionNames('submit', options);
}

/** Checks the field names of a transaction, its locks and its deltas. */
export function checkFieldNames<T extends TransactionInput | RetryInput>(call: 'the transaction' | 'begin', input: T): T {
  const { locks, deltas } = checkOptionNames(call, input);
  if (Array.isArray(locks)) for (const lock of locks) checkOptionNames('a lock', lock);
  if (Array.isArray(deltas)) for (const delta of deltas) checkOptionNames('a delta', delta);
  return input;
}

function unknownOption(call: string, name: string, names: OptionNames): LedgerlineError {
  if (name === 'replaces' && WRITE_PARTS.includes(call))
    return invalid(`${call}: \`replaces\` is not an option here: pass it beside the \`key\` of a single write`);
  const nearest = nearestName(name, names);
  const similar = nearest === undefined ? `The options are ${[...names].join(', ')}` : `Did you mean \`${nearest}\`?`;
  // This mistake is likely, because other calls take `partition` as an option.
  const isMisplaced = call === 'submit' && OPTION_NAMES['the transaction'].has(name);
  const choice = isMisplaced ? 'It is a field of the transaction, the first argument' : similar;
  return refusal(call, `unknown option \`${name.slice(0, NAME_LENGTH_MAX)}\`. ${choice}`, 'correct or remove the option');
}

function refusal(call: string, problem: string, advice: string): LedgerlineError {
  return WRITES.includes(call) ? refusedWrite(`${call}: ${problem}`, advice) : invalid(`${call}: ${problem}`, advice);
}

/** A handler may pass its whole context as options, for the sake of `signal`. */
function isContextField(name: string, options: unknown): boolean {
  return CONTEXT_FIELDS.includes(name) && CONTEXT_FIELDS.every((field) => field in Object(options));
}
