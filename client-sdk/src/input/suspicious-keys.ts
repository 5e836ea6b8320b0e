// Recognizes idempotency keys that were built from an absent value, such as `fee:undefined`. Different requests would
// share such a key, and all but the first would be acknowledged without paying. Only writes are checked, so a key that
// has paid can still be read, resolved, reversed and replaced. submit/first-use.ts handles the keys that may be valid.
import type { KeyInput } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { shown } from './arguments.ts';
import { ENCODED_KEY_TEXT, hasText, keyFromJson } from './key-forms.ts';
import { isKeyHandle } from './keys.ts';
import { refusedKey } from './refused-write.ts';
import { checkOptionNames } from './unknown-options.ts';

/**
 * An internal option of `connect`, for a client that repeats its keys on purpose and checks them itself, such as
 * the importer. Registered, because a process can have several copies of the SDK.
 */
export const REPEATS_KEYS = Symbol.for('ledgerline.repeatsKeys');

/** Matches every key that this file acts on, and few others. */
const CANDIDATE = /undefined|null|NaN|None|nil|Invalid Date|%!|[[{]/;
/** The parts of a key are its runs of letters and digits. */
const UNDEFINED_PART = /(?<![\p{L}\p{N}])undefined(?![\p{L}\p{N}])/u;
/** How JavaScript, Python and Go format an absent value. These also occur in names and in random ids. */
const SUSPICIOUS_TEXT = /(?<![\p{L}\p{N}])(?:null|NaN|None|nil)(?![\p{L}\p{N}])|undefined|Invalid Date|%!/u;
const KEY_JSON = /^\{(?:"partition":\d+,)?"(?:named|generated)":["{].*["}](?:,"partition":\d+)?\}$/s;
const BUILD_KEY = 'send the request under a key that is built from values that are always present';

type Key = string | Uint8Array | KeyInput | undefined;

/** Whether the key certainly needs none of the checks below. This is the only cost for a typical transfer. */
export function isPlainKey(key: string): boolean {
  return !CANDIDATE.test(key);
}

/** The error for a write under a key that is certainly a mistake, or `undefined`. */
export function maybeKeyRefusal(key: Key): LedgerlineError | undefined {
  const text = candidateText(key);
  if (text === undefined) return undefined;
  const shared = (source: string): LedgerlineError =>
    refusedKey(`the idempotency key ${shown(text)} was built from ${source}, so different requests would share it`, BUILD_KEY);
  if (text.includes('[object ')) return shared('an object');
  if (UNDEFINED_PART.test(text)) return shared('an absent value');
  if (!KEY_JSON.test(text)) return undefined;
  return refusedKey(
    `the idempotency key ${shown(text)} is the JSON of another key, so it would not recognize a retry of that write`,
    'pass the parsed JSON to retry that write, or add a prefix to derive another key',
  );
}

/** Whether the key is valid for its first use, but may have been built from an absent value. */
export function isSuspiciousKey(key: Key): boolean {
  const text = candidateText(key);
  return text !== undefined && SUSPICIOUS_TEXT.test(withoutDigests(text));
}

/** For every call that takes a key. Refuses unknown fields of the key, and the text of a generated or binary key. */
export function checkKeyForm(key: Key): void {
  if (isKeyHandle(key) && hasText(key)) return;
  const text = candidateText(isKeyHandle(key) ? checkOptionNames('the key', key) : key);
  if (text === undefined || !ENCODED_KEY_TEXT.test(text)) return;
  // As a name, the text is an unused key: `resolve` would report a void, and a retry would pay again.
  throw new LedgerlineError('INVALID', `${shown(text)} is only the text of a generated or binary key`, {
    outcome: 'unknown',
    unknownHint: 'its transaction may be in the log: pass the key itself, or its parsed JSON. To derive another key, add a prefix',
  });
}

/** `undefined` for a plain, generated or invalid key. */
function candidateText(key: Key): string | undefined {
  const name: unknown = isKeyHandle(key) ? Reflect.get(keyFromJson(key), 'named') : key;
  const text = name instanceof Uint8Array ? Buffer.from(name).toString() : name;
  return typeof text === 'string' && !isPlainKey(text) ? text : undefined;
}

/**
 * Removes SHA-256 digests in base64url, of which one in 4 million has the part `NaN` or `null` by chance. Unlike most
 * text, a digest often alternates between the cases. Its last character encodes only four bits.
 */
function withoutDigests(key: string): string {
  const isDigest = (run: string) =>
    /^.{42}[AEIMQUYcgkosw048]$/.test(run) && !run.includes('undefined') && run.split(/[a-z][\d_-]*[A-Z]/).length > 4;
  return key.replace(/[\w-]+/g, (run) => (isDigest(run) ? '' : run));
}
