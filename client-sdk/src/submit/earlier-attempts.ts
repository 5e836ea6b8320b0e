// Resolves the keys in `replaces`, and decides whether the new attempt may be sent. docs/internals/restores.md has the
// safety argument, and input/replaced-keys.ts validates the list.
import { isUtf8 } from 'node:buffer';
import type { CallOptions, KeyInput } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import { shown } from '../input/arguments.ts';
import type { NamedKey, Replacement } from '../input/replaced-keys.ts';
import type { KeyReadOptions, RetryCalls } from './retries.ts';
import { isStoredRefusal } from './stored-refusal.ts';

/** The keys of one write that are resolved at once, so that a long list does not flood the leader. */
const RESOLVES_MAX = 16;
export const COMPACTED_ATTEMPT_HINT =
  'that attempt has paid, unless it was a refusal of `transact`: check your records. Do not pay under another key, or without the list';
const KEEP_LIST = 'An earlier attempt may have paid, so repeat the call with the same key and `replaces`';

type Finding =
  | { readonly kind: 'unpaid' }
  | { readonly kind: 'paid'; readonly key: NamedKey; readonly offset: number }
  | { readonly kind: 'unknown'; readonly key: NamedKey; readonly cause: LedgerlineError };

/**
 * Resolves once the write cannot pay beside an earlier attempt. Otherwise rejects with ALREADY_PAID, or the code of
 * the request that failed. The error has the key of the write and the outcome `none`, because the write was not sent.
 */
export async function resolveEarlierAttempts(
  calls: RetryCalls,
  { partition, key, earlier }: Replacement,
  { scope, signal }: { readonly scope: CallScope } & Pick<CallOptions, 'signal'>,
): Promise<void> {
  const options = (): KeyReadOptions => ({ partition, signal, deadlineMs: Math.ceil(scope.remainingMs) });
  let compacted: LedgerlineError | undefined;
  for (let start = 0; start < earlier.length; start += RESOLVES_MAX) {
    const findings = await Promise.all(earlier.slice(start, start + RESOLVES_MAX).map((one) => resolveAttempt(calls, one, options)));
    const paid = findings.find((finding) => finding.kind === 'paid');
    if (paid !== undefined) throw alreadyPaidError(key, paid);
    for (const finding of findings) {
      if (finding.kind !== 'unknown') continue;
      if (finding.cause.code !== 'COMPACTED') throw unresolvedError(key, finding);
      compacted ??= unresolvedError(key, finding);
    }
    scope.check();
  }
  if (compacted === undefined) return;
  // Under a used key, the leader writes nothing and returns the first result.
  const own = await calls.lookup(key, options());
  const hasResult = own.kind === 'committed' && (!own.isVoid || own.declined !== undefined);
  if (!hasResult) throw compacted;
}

async function resolveAttempt(calls: RetryCalls, key: NamedKey, options: () => KeyReadOptions): Promise<Finding> {
  try {
    const answer = await calls.resolve(key, options());
    if (answer.kind === 'void') return { kind: 'unpaid' };
    const { offset } = answer;
    const stored = await calls.readStored(key, offset, options());
    if (stored === undefined) throw new LedgerlineError('PROTOCOL', `offset ${offset} is committed, but was not found`);
    return isStoredRefusal(stored) ? { kind: 'unpaid' } : { kind: 'paid', key, offset };
  } catch (cause) {
    if (!LedgerlineError.is(cause)) throw cause;
    return { kind: 'unknown', key, cause };
  }
}

function alreadyPaidError(key: KeyInput, { key: paid, offset }: Finding & { readonly kind: 'paid' }): LedgerlineError {
  const bytes = Buffer.from(paid.named);
  const message = `the earlier attempt ${shown(String(paid))} has paid, at offset ${offset}`;
  return new LedgerlineError('ALREADY_PAID', message, { key, offset, paidKey: isUtf8(bytes) ? bytes.toString() : bytes });
}

function unresolvedError(key: KeyInput, { key: listed, cause }: Finding & { readonly kind: 'unknown' }): LedgerlineError {
  const { code, offset, snapshot } = cause;
  const message = `the earlier attempt ${shown(String(listed))} could not be checked: ${cause.message}`;
  const hint = code === 'COMPACTED' ? COMPACTED_ATTEMPT_HINT : `this attempt was not sent. ${KEEP_LIST}`;
  return new LedgerlineError(code, message, { key, offset, snapshot, hint, cause });
}
