// The errors for a write that is refused before it is sent, although another client may have committed the same
// request: an earlier release, or one that uses gRPC. The outcome `none` would invite a second payment under a new key.
import type { KeyInput } from '../api/api.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';

/** Registered, because a process can have several copies of the SDK. */
const REFUSAL = Symbol.for('ledgerline.refusal');

const KEYLESS_ATTEMPT =
  'If this request was sent before without a key, it may have committed, and a new key would repeat it: first resolve the `key` of that error, or search the log';

export interface Refusal {
  /** What the caller must change. A corrected request keeps its key, whereas a refused key is resolved first. */
  readonly subject: 'request' | 'key';
  /** The correction, in the imperative. */
  readonly advice: string;
}

/** INVALID with the outcome `unknown`. `Submits.unsent` adds the key, or finds that the write has none. */
export function refusedWrite(message: string, advice: string): LedgerlineError {
  return errorOf(message, { subject: 'request', advice }, undefined);
}

/** Like `refusedWrite`, if the idempotency key itself is the mistake. */
export function refusedKey(message: string, advice: string): LedgerlineError {
  return errorOf(message, { subject: 'key', advice }, undefined);
}

/** For a write that needs a key and has none. `problem` is the reason, as a clause. */
export function keylessError(problem: string): LedgerlineError {
  const hint = `pass an idempotency key as \`key\`, derived from your own record. ${KEYLESS_ATTEMPT}`;
  return invalid(`${problem} but has no \`key\`, so every retry would run again and could pay twice`, hint);
}

/** `undefined` unless the error is such a refusal, of a write that has a key. */
export function refusalOf(error: unknown): Refusal | undefined {
  return LedgerlineError.is(error) ? Reflect.get(error, REFUSAL) : undefined;
}

/** `resolve` is how the caller's interface resolves the key, as in "call `resolve(error.key)`". */
export function refusedWriteHint({ subject, advice }: Refusal, resolve = 'call `resolve(error.key)`'): string {
  if (subject === 'request')
    return `${advice}, and keep the key and its partition, because an earlier attempt may have committed. KEY_REUSED without \`declined\` then means that it has: check what it did, and do not send it again under another key`;
  return `this key may already have paid, so first ${resolve}, and do the same for any other attempt of this payment. If every result is \`void\`, ${advice}. If one is \`committed\`, that transaction may be this payment: use another key only if your records prove that it is not`;
}

/** Completes a refusal with the key of its write. Without one, there is no key to be in doubt. */
export function withKeyOfWrite(error: LedgerlineError, refusal: Refusal, key: KeyInput | undefined): LedgerlineError {
  if (error.key !== undefined) return error;
  if (key !== undefined) return errorOf(error.message, refusal, key);
  return invalid(error.message, `${refusal.advice}. ${KEYLESS_ATTEMPT}`);
}

function errorOf(message: string, refusal: Refusal, key: KeyInput | undefined): LedgerlineError {
  const error = new LedgerlineError('INVALID', message, { outcome: 'unknown', key, unknownHint: refusedWriteHint(refusal) });
  return Object.defineProperty(error, REFUSAL, { value: refusal });
}
