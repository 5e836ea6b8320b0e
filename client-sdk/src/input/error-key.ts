// Takes the idempotency key from an error that is passed to `resolve`, possibly after a queue has serialized it. A
// missing partition is never guessed, because a paid key appears to be unused in every other partition.
import type { KeyInput } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { hasText } from './key-forms.ts';

const HINT =
  'the transaction may be in the log, so do not use a new key: pass its key and `partition`. To serialize an error, use `JSON.stringify(error)` or `structuredClone({ ...error })`';

export type FailedCall = Pick<LedgerlineError, 'key' | 'outcome'>;

/** Whether the value is an error, or what a serializer has left of one. */
export function isFailedCall(value: unknown): value is FailedCall {
  if (typeof value !== 'object' || value === null || 'named' in value || 'generated' in value) return false;
  return 'outcome' in value || 'code' in value || 'message' in value;
}

/** Throws INVALID, whose outcome is unknown unless the error shows that its call wrote nothing. */
export function keyOfError({ key, outcome }: FailedCall, { needsPartition }: { readonly needsPartition: boolean }): KeyInput {
  const refusal = (message: string): LedgerlineError =>
    new LedgerlineError('INVALID', `resolve: ${message}`, { outcome: outcome === 'none' ? 'none' : 'unknown', unknownHint: HINT });
  if (typeof key !== 'object' || key === null || !('named' in key || 'generated' in key))
    throw refusal('the error has no idempotency key: its call had none, or serialization has changed or dropped it');
  // The SDK itself omits the partition after a call that covered all partitions.
  if (needsPartition && typeof key.partition !== 'number' && !hasText(key)) throw refusal('the key of the error has no partition');
  return key;
}
