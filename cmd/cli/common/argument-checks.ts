// Argument checks for every command. They catch values that the shell or the parser would silently change.
// Also builds the message and the hint for a usage error.
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { closestMatch } from 'leven';
import type { Options } from 'yargs';
import { usageError } from '../../shared/exit.ts';

/** For each command, the arguments that may be empty or whose handler reports a more specific error. */
const MAY_BE_EMPTY: Readonly<Record<string, readonly string[]>> = {
  'state range': ['prefix', 'from', 'to'],
  submit: ['type', 'key', 'data'],
  import: ['key-field', 'keyField'],
};

/**
 * Rejects an empty value, which is usually an unset shell variable and would select a default, such as the working
 * directory or any node.
 */
export function checkValues(argv: Readonly<Record<string, unknown>>, args: readonly string[]): void {
  const command = [argv._].flat().join(' ');
  for (const [name, value] of Object.entries(argv)) {
    if (name === '_' || name.length === 1) continue;
    if (![value].flat().includes('') || MAY_BE_EMPTY[command]?.includes(name)) continue;
    const isFlag = args.some((word) => word === `--${name}` || word === `--${name}=`);
    throw usageError(`${isFlag ? `--${name}` : name.toUpperCase()} is empty`, 'check that the shell variable is set');
  }
}

/** Rejects a single-valued flag that was given more than once, because the intended value is ambiguous. */
export function checkSingle(argv: Readonly<Record<string, unknown>>, lists: readonly string[]): void {
  for (const [name, value] of Object.entries(argv)) {
    if (Array.isArray(value) && name !== '_' && name.length > 1 && !lists.includes(name)) {
      throw usageError(`--${name} was given ${value.length} times`, 'give it once');
    }
  }
}

/** Rejects `--no-NAME` for a flag that takes a value, which the parser would set to `false`. */
export function checkNotNegated(argv: Readonly<Record<string, unknown>>, flags: Readonly<Record<string, Options>>): void {
  for (const [name, { type, describe = '' }] of Object.entries(flags)) {
    if (type === 'boolean' || ![argv[name]].flat().includes(false)) continue;
    const hint = describe.includes('or none') ? `write --${name} none` : 'give it a value, or omit it';
    throw usageError(`--${name} takes a value, so --no-${name} is not a flag`, hint);
  }
}

/** A flag with an attached value: `--name=value`, `-n=value` or `-n1`. */
const WITH_VALUE = /^(?:--([^=]+)=|-[a-z]*([a-z])(?:=|(?=[^a-z])))(.*)$/is;
/** The parser turns a switch on for `true`, and off for every other value. That is correct only for these. */
const SWITCH_VALUE = { on: 'true', off: /^(?:false|f|no|n|off|0)$/i };

/** Rejects a value that the parser would misread, as in `--dry-run=1`. Every boolean in `argv` is a switch. */
export function checkSwitches(argv: Readonly<Record<string, unknown>>, args: readonly string[]): void {
  for (const word of args) {
    if (word === '--') return;
    const [, long, short, value = ''] = WITH_VALUE.exec(word) ?? [];
    const name = long ?? short;
    if (name === undefined || typeof argv[name] !== 'boolean' || value === SWITCH_VALUE.on || SWITCH_VALUE.off.test(value)) continue;
    const flag = long === undefined ? `-${name}` : `--${name}`;
    throw usageError(`${flag} is a switch, and does not take the value '${value}'`, `write ${flag} to turn it on, or ${flag}=false`);
  }
}

/**
 * Node.js replaces invalid UTF-8 in an argument with U+FFFD, so different keys could become equal. Only Linux exposes
 * the original bytes.
 */
export function checkEncoding(args: readonly string[]): void {
  const replaced = args.find((word) => word.includes('\ufffd'));
  if (replaced === undefined || !existsSync('/proc/self/cmdline') || isUtf8(readFileSync('/proc/self/cmdline'))) return;
  throw usageError(
    `the argument '${replaced}' is not valid UTF-8`,
    'convert it with iconv; pass binary data on standard input, and a binary key to lookup and resolve with --base64',
  );
}

/** yargs only counts missing positional arguments. This takes their names from the usage line, which starts `help`. */
export function usageMessage(message: string, help: string): string {
  const [, given, needed] = /^Not enough non-option arguments: got (\d+), need at least (\d+)/.exec(message) ?? [];
  if (given === undefined) return message;
  const missing = help.match(/<[^>]+>/g)?.slice(Number(given), Number(needed)) ?? [];
  return `Missing required argument${missing.length > 1 ? 's' : ''}: ${missing.join(' ')}`;
}

/** The maximum edit distance for a suggestion. */
const EDIT_DISTANCE_MAX = 2;
/** Also matches an en or em dash, because word processors replace `--` with one. */
const FLAG = /^(?:--|[–—]-?)([^=]+)/;

/**
 * Builds the hint for a usage error: the flag that was probably meant, and the `--help` command to run. `help` is the
 * help text of the deepest command that was recognized.
 */
export function usageHint(args: readonly string[], help: string): string {
  const command = /^ledgerline(?: [a-z][a-z-]*)*/.exec(help)?.[0] ?? 'ledgerline';
  const flags = [...help.matchAll(/^ {2,}(?:-\w, )?--([\w-]+)/gm)].map(([, flag = '']) => flag);
  const end = args.indexOf('--');
  const suggestions = args.slice(0, end === -1 ? undefined : end).flatMap((arg) => {
    const name = FLAG.exec(arg)?.[1] ?? '';
    return name === '' || (arg.startsWith('--') && flags.includes(name)) ? [] : (closestTo(name, flags) ?? []);
  });
  const question = suggestions.length === 0 ? '' : `did you mean ${suggestions.map((flag) => `--${flag}`).join(' and ')}? `;
  return `${question}${command} --help lists ${command === 'ledgerline' ? 'the commands' : 'its options'}`;
}

/** In a tie, prefers a flag with the same first letter, because typos rarely affect the first letter. */
function closestTo(name: string, flags: readonly string[]): string | undefined {
  const sameInitial = flags.filter((flag) => flag[0] === name[0]?.toLowerCase());
  // Swapping two adjacent letters is the likeliest mistake, but has the edit distance 2.
  const swaps = [...name].map((letter, at) => name.slice(0, at) + name.charAt(at + 1) + letter + name.slice(at + 2));
  return flags.find((flag) => swaps.includes(flag)) ?? closestMatch(name, [...sameInitial, ...flags], { maxDistance: EDIT_DISTANCE_MAX });
}
