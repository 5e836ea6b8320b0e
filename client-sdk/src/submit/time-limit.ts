// The errors of a submit that has a `commitBefore` (docs/node-sdk.md).

import type { WireRefusal } from '../../protocol/codec-parts.ts';
import type { KeyInput } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { InDoubtKeys } from './in-doubt-keys.ts';

export interface TimeLimit {
  readonly commitBefore: number;
  /** An earlier call under the key is in doubt, and may have had a later limit, or none. */
  readonly mayBeExceeded: boolean;
}

/** The members of `SubmitCall` from which an error is built. */
interface RejectedCall {
  readonly key: KeyInput;
  readonly attempts: number;
}

/** The error for a rejection that concerns the time limit, or `undefined` for any other. */
export function maybeTimeLimitError(
  call: RejectedCall,
  limit: TimeLimit,
  refusal: WireRefusal,
  keys: InDoubtKeys,
): LedgerlineError | undefined {
  if (refusal.code !== 'TOO_LATE') return undefined;
  // The rejection is final for every attempt that has no later limit, which includes all attempts of this call.
  return new LedgerlineError('TOO_LATE', `the cluster's time has reached \`commitBefore\`, ${new Date(limit.commitBefore).toJSON()}`, {
    outcome: limit.mayBeExceeded || keys.mayCommitAt(call.key, limit.commitBefore) ? 'unknown' : 'none',
    attempts: call.attempts,
    key: call.key,
    unknownHint: 'an earlier call under this key may still commit: call `resolve(error.key)`',
  });
}
