// Detects calls that are probably mistakes ("Strict mode" in the README). Existing programs make such calls, so each
// causes one process warning, and fails with INVALID only from its strict level on. The text of a generated or binary
// key is rejected at every level.

import { types } from 'node:util';
import { byOperation, OPERATION_FIELDS, OPERATIONS, type OperationKind } from '../../protocol/account-operations.ts';
import { TIME_MIN } from '../../protocol/account-tags.ts';
import type { WireKey } from '../../protocol/messages.ts';
import type { Writable } from '../../protocol/transaction.ts';
import type { CallOptions, KeyInput, RetryInput, TransactionInput } from '../api/api.ts';
import type { ConnectOptions } from '../api/api-connect.ts';
import type { HandlerContext } from '../api/api-derive.ts';
import { EARLIER_ATTEMPT, invalid, LedgerlineError } from '../api/errors.ts';
import { NO_OPTIONS, shown } from './arguments.ts';
import { EMPTY_LIMIT } from './empty-limits.ts';
import { ENCODED_KEY_TEXT, hasText } from './key-forms.ts';
import { isKeyHandle } from './keys.ts';
import { nearestName } from './nearest-name.ts';
import { type CallName, namesOf, OPTION_NAMES, type OptionNames } from './option-names.ts';

/** Bounds the memory and the output of a client whose option names come from its users. */
const WARNINGS_MAX = 1_000;
const TIME_FIELDS = byOperation((_, kind) => OPERATION_FIELDS[kind].filter(({ type }) => type === 'time'));
const CONTEXT_FIELDS = [...namesOf<HandlerContext>()('attempt', 'idempotencyKey', 'signal')];
const RETRY_PAYS_TWICE = 'so every retry runs again and may pay twice. Pass an idempotency key as `key`.';
/** Matches every key that a guard reports, and few others. */
const SUSPICIOUS_KEY = /undefined|null|NaN|None|nil|%!|[[{]/;
const KEY_JSON = /^\{.*"(?:named|generated)":/;
const KEY_JSON_SUBJECT = 'an idempotency key is the JSON of another key, which it does not refer to. Parse that JSON first';
/** The parts of a key are its runs of letters and digits. */
const ABSENT_PART = /(?<![\p{L}\p{N}])(?:undefined|null|NaN)(?![\p{L}\p{N}])/u;
const ABSENT_SUBJECT = 'an idempotency key contains undefined, null or NaN';
/** How Python and Go format an absent value. No level refuses these, because `order-17-None` can be unique. */
const FOREIGN_ABSENT_PART = /(?<![\p{L}\p{N}])(?:None|nil)(?![\p{L}\p{N}])|%!/u;
const FOREIGN_ABSENT_SUBJECT = 'an idempotency key contains None, nil or %!, so different requests may share it';
export const ABSENT_PART_HINT =
  'this key may already be paid: `resolve` it before you choose another. Build keys only from values that are always present';
const OBJECT_KEY_HINT = 'this key may already be paid: `resolve` it in a client without `strict` before you choose another';
const UNSET_TIME_HINT = `correct the time${EARLIER_ATTEMPT}. KEY_REUSED then means that the earlier attempt was processed`;
const EMPTY_LIMIT_HINT = `pass a value, or omit the property if you intend its default${EARLIER_ATTEMPT}`;
/** The options and nested objects of writes. Every level refuses `replaces` there: ignoring it can pay twice. */
const WRITE_PARTS: readonly string[] = ['submit', 'transfers.pay', 'the key', 'a lock', 'a delta'] satisfies CallName[];
const TIME_OPTIONS: ReadonlySet<string> = new Set(['effectiveAt', 'effectiveBefore', 'asOf', 'since', 'until']);
/** An unset time may have been given any time zone, which moves it by less than a day. */
const UNSET_TIME_MARGIN_MS = 86_400_000;

/** The gateway's internal option of `connect`: a listener that replaces the process warnings of the guards. */
export const ON_WARNING = Symbol.for('ledgerline.onWarning');
/** A `subject` never contains an idempotency key. */
export type WarningListener = (warning: { readonly code: string; readonly subject: string }) => void;

/** The key of a transaction to reverse. `isReturned` is set if the SDK has returned it. */
export type OriginalKey = WireKey & { readonly isReturned?: boolean };

/** A key that is refused for a write may be committed already, so it must remain usable as a reference. */
type KeyUse = 'write' | 'reference';

/** The guards of one client, or of one call that has no client. */
export class Guards {
  /** The strict level. At 0, every guard only warns. */
  readonly level: number;
  /** The subjects of the warnings so far. */
  readonly #warned = new Set<string>();
  readonly #onWarning: WarningListener | undefined;

  constructor(options: Pick<ConnectOptions, 'strict'> = {}) {
    const { strict = false } = options;
    this.#onWarning = Reflect.get(options, ON_WARNING);
    if (![false, true, 0, 1, 2, 3].includes(strict))
      throw invalid(`strict: expected true or false, or a level from 0 to 3, found ${shown(strict)}`);
    this.level = Number(strict);
  }

  /** Reports the options that a call of a client would ignore, and returns `options`. */
  checkOptions<T>(call: CallName, options: T): T {
    return this.checkNames(call, options, OPTION_NAMES[call]);
  }

  /** Like `checkOptions`, for a function with its own list. An option that is `undefined` is absent. */
  checkNames<T>(call: string, options: T, names: OptionNames): T {
    if (typeof options !== 'object' || Array.isArray(options)) return options;
    // These have no fields to check, so `totals(date)` would pass for a call without options.
    if (options instanceof Date || options instanceof Map || options instanceof Promise) this.#reportInstance(call, options);
    for (const name in options) {
      if (!names.has(name) && options[name] !== undefined && !isContextField(name, options)) this.#reportOption(call, name, names);
      else if (TIME_OPTIONS.has(name)) this.checkTime(name, options[name]);
    }
    return options;
  }

  /** The `idempotencyKey` of a handler context does not become the key of the transaction. */
  checkSubmitOptions({ key }: TransactionInput | RetryInput, options: CallOptions): CallOptions {
    if (options === NO_OPTIONS) return options;
    if (key === undefined && isContextField('idempotencyKey', options)) this.#reportOption('submit', 'idempotencyKey', OPTION_NAMES.submit);
    return this.checkOptions('submit', options);
  }

  /** Checks the field names of a transaction, its locks and its deltas. */
  checkFields<T extends TransactionInput | RetryInput>(call: 'the transaction' | 'begin', input: T): T {
    const { locks, deltas } = this.checkOptions(call, input);
    if (Array.isArray(locks)) for (const lock of locks) this.checkOptions('a lock', lock);
    if (Array.isArray(deltas)) for (const delta of deltas) this.checkOptions('a delta', delta);
    return input;
  }

  /** Reports a key that contains the text of an object or an absent value. A key that the SDK returned passes. */
  checkKey(key: string | Uint8Array | KeyInput | undefined, use: KeyUse = 'reference'): void {
    if (!isKeyHandle(key)) this.#checkKeyName(key, use);
    else if (!hasText(key)) this.#checkKeyName(Reflect.get(this.checkOptions('the key', key), 'named'), use);
  }

  checkWriteTimes({ annotations, accountOperations = [] }: Pick<Writable, 'annotations' | 'accountOperations'>): void {
    this.checkTime('effectiveAt', annotations?.effectiveAt);
    for (const operation of accountOperations) {
      for (const { name, property } of TIME_FIELDS[operation.kind]) this.checkTime(name, Reflect.get(operation, property));
    }
  }

  /** Reports a field that limits money, and that the caller passed as `undefined`. */
  checkLimits(operations: readonly { readonly kind: OperationKind; readonly [EMPTY_LIMIT]?: string }[] | undefined): void {
    for (const { kind, [EMPTY_LIMIT]: name } of operations ?? []) {
      if (name === undefined) continue;
      const problem = `${kind === 'leg' ? 'transfer' : kind}: \`${name}\` is undefined`;
      if (this.level >= 3)
        throw new LedgerlineError('INVALID', `${problem}, so strict level 3 refuses the call`, { hint: EMPTY_LIMIT_HINT });
      const subject = `${problem}, so its default applies`;
      this.warn('LEDGERLINE_EMPTY_LIMIT', subject, `${subject}: pass a value, or omit the property. Strict level 3 refuses this`);
    }
  }

  /** Reports the value that Go and .NET write for a time that was never set. */
  checkTime(name: string, time: unknown): void {
    const ms = typeof time === 'object' && types.isDate(time) ? time.getTime() : time;
    if (typeof ms !== 'number' || !(Math.abs(ms - TIME_MIN) < UNSET_TIME_MARGIN_MS)) return;
    const subject = `\`${name}\` is 0001-01-01, the value of an unset time`;
    this.reportAtLevel2('LEDGERLINE_SUSPICIOUS_TIME', subject, `${subject}: omit it, or pass the intended time`, UNSET_TIME_HINT);
  }

  /** Like `checkKey`, for the `of` of a reversal. It is not the key of this call, so nothing is in doubt. */
  checkOriginal({ kind, bytes, isReturned }: OriginalKey): void {
    if (kind === 'generated' || isReturned === true) return;
    const text = Buffer.from(bytes).toString();
    if (ENCODED_KEY_TEXT.test(text))
      throw invalid(`\`of\`: ${shown(text)} is only the text of a generated or binary key: pass the key itself, or its parsed JSON`);
    this.#checkKeyName(text, 'reference');
  }

  /** Reports a transaction without an idempotency key if it moves money. */
  checkKeyless(type: string, operations: readonly { readonly kind: OperationKind }[] | undefined): void {
    if (operations?.some(({ kind }) => OPERATIONS[kind].movesMoney))
      this.#report(
        'LEDGERLINE_PAYMENT_WITHOUT_KEY',
        `keyless ${type}`,
        `a transaction (type ${type}) moves money but has no \`key\`, ${RETRY_PAYS_TWICE}`,
      );
  }

  /** A `transact` with `request` and without `key` looks idempotent, but is not. */
  reportKeylessRequest(type: string): void {
    this.#report(
      'LEDGERLINE_REQUEST_WITHOUT_KEY',
      `keyless ${type}`,
      `transact (type ${type}) has a \`request\` but no \`key\`, ${RETRY_PAYS_TWICE}`,
    );
  }

  /** Throws `INVALID` at level 2. Below it, warns once for each `subject`. */
  reportAtLevel2(code: string, subject: string, message: string, hint?: string): void {
    if (this.level >= 2) throw new LedgerlineError('INVALID', message, { hint });
    this.warn(code, subject, message);
  }

  #checkKeyName(name: unknown, use: KeyUse): void {
    const text = name instanceof Uint8Array ? Buffer.from(name).toString() : name;
    if (typeof text !== 'string' || !SUSPICIOUS_KEY.test(text)) return;
    if (text.includes('[object ')) {
      const problem = 'was built from an object, so different requests share it and only the first takes effect. Build it from an id';
      const message = `the idempotency key ${shown(text)} ${problem}`;
      // A caller of the gateway cannot lower the level to resolve such a key.
      const isExempt = use === 'reference' && this.#onWarning !== undefined;
      if (this.level >= 1 && !isExempt) throw new LedgerlineError('INVALID', message, { hint: OBJECT_KEY_HINT });
      this.warn('LEDGERLINE_SUSPICIOUS_KEY', 'an idempotency key was built from an object', message);
    } else if (ENCODED_KEY_TEXT.test(text)) {
      // As a name, the text is an unused key: `resolve` would report a void, and a retry would pay again.
      throw new LedgerlineError('INVALID', `${shown(text)} is only the text of a generated or binary key`, {
        outcome: 'unknown',
        unknownHint: 'its transaction may be in the log: pass the key itself, or its parsed JSON. To derive another key, add a prefix',
      });
    }
    if (KEY_JSON.test(text)) this.warn('LEDGERLINE_SUSPICIOUS_KEY', KEY_JSON_SUBJECT, `${KEY_JSON_SUBJECT}: ${shown(text)}`);
    if (use === 'write' && this.isNew(FOREIGN_ABSENT_SUBJECT) && FOREIGN_ABSENT_PART.test(withoutDigests(text)))
      this.warn('LEDGERLINE_SUSPICIOUS_KEY', FOREIGN_ABSENT_SUBJECT, `${FOREIGN_ABSENT_SUBJECT}: ${shown(text)}`);
    const hasAbsentPart = use === 'write' && ABSENT_PART.test(withoutDigests(text));
    if (!hasAbsentPart && !text.includes('undefined')) return;
    const problem = 'may be built from an absent value, such as a key that a grant hides, so different requests would share it';
    const message = `the idempotency key ${shown(text)} ${problem}`;
    if (hasAbsentPart) this.reportAtLevel2('LEDGERLINE_SUSPICIOUS_KEY', ABSENT_SUBJECT, message, ABSENT_PART_HINT);
    else this.warn('LEDGERLINE_SUSPICIOUS_KEY', ABSENT_SUBJECT, message);
  }

  #reportOption(call: string, name: string, names: OptionNames): void {
    if (name === 'replaces' && WRITE_PARTS.includes(call))
      throw invalid(`${call}: \`replaces\` is not an option here: pass it beside the \`key\` of a single write`);
    const subject = `${call}: unknown option \`${name}\``;
    if (!this.isNew(subject)) return;
    const nearest = nearestName(name, names);
    const advice = nearest === undefined ? `The options are ${[...names].join(', ')}` : `Did you mean \`${nearest}\`?`;
    this.#report('LEDGERLINE_UNKNOWN_OPTION', subject, `${subject}. ${advice}`);
  }

  #reportInstance(call: string, options: object): void {
    const subject = `${call}: a ${options.constructor.name} was passed as the options`;
    this.#report('LEDGERLINE_UNKNOWN_OPTION', subject, `${subject}, and is ignored. Pass an object with named fields`);
  }

  /** Whether `warn` would emit a warning about `subject`. */
  isNew(subject: string): boolean {
    return this.#warned.size < WARNINGS_MAX && !this.#warned.has(subject);
  }

  #report(code: string, subject: string, message: string): void {
    if (this.level >= 1) throw invalid(message);
    this.warn(code, subject, message);
  }

  /** Emits one process warning for each `subject`. */
  warn(code: string, subject: string, message: string): void {
    if (!this.isNew(subject)) return;
    this.#warned.add(subject);
    if (this.#onWarning === undefined) process.emitWarning(message, { type: 'LedgerlineWarning', code });
    else this.#onWarning({ code, subject });
  }
}

/** A handler may pass its whole context as options, for the sake of `signal`. */
function isContextField(name: string, options: unknown): boolean {
  return CONTEXT_FIELDS.includes(name) && CONTEXT_FIELDS.every((field) => field in Object(options));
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
