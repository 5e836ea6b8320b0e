// Looks up and resolves a key that a URL names. The `Idempotency-Key` header drops quotes and outer white space, and
// the SDK keeps them, so one text can stand for two keys. The URL does not show which was used, so both are covered.
import { isUtf8 } from 'node:buffer';
import type { Accounts, AccountTransaction, CallOptions, KeyInput, Ledgerline, LookupAnswer, ResolveAnswer } from '@ledgerline/client';
import { LedgerlineError } from '@ledgerline/client';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { headerForm, KEY_BYTES_MAX } from './idempotency-key.ts';

const [SPACE, TAB, DELETE] = [0x20, 0x09, 0x7f];

type Key = string | KeyInput;

interface KeyOptions {
  readonly deadlineMs: number;
  readonly partition: number | undefined;
}

/** The keys that `key` can stand for. The literal one is first, unless it is too long to be a key. */
function formsOf(key: Key): readonly [Key] | readonly [Key, Key] {
  if (typeof key !== 'string' && !('named' in key)) return [key];
  const literal = Buffer.from(typeof key === 'string' ? key : key.named);
  const named = Buffer.from(headerForm(literal.toString('latin1')), 'latin1');
  if (!fitsInHeader(named) || named.equals(literal)) return [key];
  return literal.length > KEY_BYTES_MAX ? [{ named }] : [key, { named }];
}

/** A header cannot carry binary data, so the outer bytes of a binary key are never dropped. */
function fitsInHeader(key: Buffer): boolean {
  return key.length > 0 && isUtf8(key) && key.every((byte) => (byte >= SPACE && byte !== DELETE) || byte === TAB);
}

function firstByte(key: Key): number | undefined {
  return Buffer.from(typeof key === 'string' ? key : 'named' in key ? key.named : key.generated)[0];
}

/**
 * Reads each form that the caller can use. If the forms differ in their first byte, at most one of them has the key
 * prefix of a scoped caller, and the other is omitted. Any other refusal could hide a payment, so it is thrown.
 */
async function readForms<T>(key: Key, read: (form: Key) => Promise<T>): Promise<Map<Key, T>> {
  const forms: readonly Key[] = formsOf(key);
  const results = await Promise.allSettled(forms.map(async (form) => [form, await read(form)] as const));
  const found = new Map(results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : [])));
  const errors: unknown[] = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
  for (const error of errors) if (!LedgerlineError.is(error) || error.denial !== 'scope') throw error;
  if (errors.length > 0 && (found.size === 0 || new Set(forms.map(firstByte)).size === 1)) throw errors.at(-1);
  return found;
}

function lookupForms(ledger: Ledgerline, key: Key, options: KeyOptions): Promise<Map<Key, LookupAnswer>> {
  return readForms(key, (form) => ledger.lookup(form, { ...options, linearizable: true }));
}

export async function lookupKey(ledger: Ledgerline, key: Key, options: KeyOptions): Promise<LookupAnswer> {
  return combined([...(await lookupForms(ledger, key, options)).values()]);
}

/** A payment under either form takes precedence, and then a decline or a refusal. */
function combined(answers: readonly LookupAnswer[]): LookupAnswer {
  const isRejection = (answer: LookupAnswer) => answer.kind === 'void' && (answer.declined !== undefined || answer.isRefused);
  return answers.find(({ kind }) => kind === 'committed') ?? answers.find(isRejection) ?? defined(answers[0], 'a lookup');
}

/** With the same precedence as `lookupKey`. */
export async function transactionOfKey(accounts: Accounts, key: Key, options: CallOptions): Promise<AccountTransaction | undefined> {
  const found = [...(await readForms(key, (form) => accounts.transaction(form, options))).values()];
  return found.find((one) => one?.status === 'committed') ?? found.find((one) => one?.status === 'declined') ?? found[0];
}

/** Returns `void` only if nothing can commit under either form. Writes nothing if one of them is already paid. */
export async function resolveKey(ledger: Ledgerline, key: Key, options: KeyOptions): Promise<ResolveAnswer> {
  const [first, second] = formsOf(key);
  if (second === undefined) return ledger.resolve(first, options);
  const end = performance.now() + options.deadlineMs;
  const resolve = (form: Key) => ledger.resolve(form, { ...options, deadlineMs: Math.max(1, Math.ceil(end - performance.now())) });
  const lookups = await lookupForms(ledger, key, options);
  const found = combined([...lookups.values()]);
  if (found.kind === 'committed') {
    const { isVoid: _, ...commit } = found;
    return commit;
  }
  if (lookups.size === 1) return resolve(lookups.has(first) ? first : second);
  // `lookupKey` reports the literal form's void. That is written last, so an interrupted call never appears complete.
  const ofHeader = await resolve(second);
  if (ofHeader.kind === 'committed') return ofHeader;
  const ofLiteral = await resolve(first);
  return ofLiteral.kind === 'void' && ofLiteral.declined === undefined && !ofLiteral.isRefused ? ofHeader : ofLiteral;
}
