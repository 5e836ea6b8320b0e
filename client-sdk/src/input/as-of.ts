// Rejects an `asOf` that a read would ignore, because the caller would mistake the current figures for past ones.
import { invalid } from '../api/errors.ts';
import { checkRecord } from './arguments.ts';

/** Likely spellings, in lower case and without separators: `as_of`, `asOff`, `asFo`, `asAt`, `asOfDate`. */
const SPELLING = /^(?:a+s+o+f+|saof|aosf|asfo|as0f|asat)(?:date|day|time|datetime|timestamp|ms|offset)?$/;

/** Returns the name under which the options request a past time or offset, if they do. */
function asOfName(options: object): string | undefined {
  const isSet = (name: string): boolean => {
    const value: unknown = Reflect.get(options, name);
    return value !== undefined && value !== null && typeof value !== 'function';
  };
  if (isSet('asOf')) return 'asOf';
  for (const name in options) if (SPELLING.test(name.toLowerCase().replace(/(?!^)[ _-]/g, '')) && isSet(name)) return name;
  return undefined;
}

/** For a read that supports `asOf`. Throws INVALID if the option is misspelled. */
export function checkAsOfSpelling(options: object): void {
  const name = asOfName(options);
  if (name !== undefined && name !== 'asOf') throw invalid(`the options: there is no field \`${name}\`: write \`asOf\``);
}

/** For every other read. Throws INVALID, with `advice` as the next step, if the options have `asOf` in any spelling. */
export function checkNoAsOf(options: object, advice: string): void {
  const name = asOfName(checkRecord(options, 'the options'));
  if (name !== undefined) throw invalid(`this read does not support \`${name}\`: ${advice}`);
}
