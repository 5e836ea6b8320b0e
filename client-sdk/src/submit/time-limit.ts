// The errors of a submit that has a `commitBefore` (docs/time-limits.md).

import type { WireRefusal } from '../../protocol/codec-parts.ts';
import type { ErrorCode, KeyInput } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';

export interface TimeLimit {
  readonly commitBefore: number;
  /** An earlier call under the key is in doubt. It may have had a later limit, or none. */
  readonly hasEarlierCall: boolean;
}

/** The members of `SubmitCall` from which an error is built. */
interface RejectedCall {
  readonly key: KeyInput;
  readonly attempts: number;
  readonly isKeyInDoubt: boolean;
  error(code: ErrorCode, message: string, cause?: unknown, hint?: string): LedgerlineError;
}

/** The error with which earlier releases reject `Transaction.commit_before`. */
const UNKNOWN_FIELD = 'field 9 is unknown';

export const UPGRADE_HINT = 'upgrade all nodes, then retry with the same key: an earlier call may have committed under it';

/** The error for a rejection that concerns the time limit, or `undefined` for any other. */
export function maybeTimeLimitError(call: RejectedCall, limit: TimeLimit, refusal: WireRefusal): LedgerlineError | undefined {
  // A leader on an earlier release has not checked the key, so its rejection does not resolve earlier attempts.
  if (refusal.code === 'INVALID' && refusal.detail?.startsWith(UNKNOWN_FIELD) === true)
    return call.error('VERSION_SKEW', 'the leader runs an earlier release, which cannot enforce `commitBefore`', undefined, UPGRADE_HINT);
  if (refusal.code !== 'TOO_LATE') return undefined;
  // The rejection is final for every attempt of this call, because they all have the same limit.
  return new LedgerlineError('TOO_LATE', `the cluster's time has reached \`commitBefore\`, ${new Date(limit.commitBefore).toJSON()}`, {
    outcome: limit.hasEarlierCall || call.isKeyInDoubt ? 'unknown' : 'none',
    attempts: call.attempts,
    key: call.key,
    unknownHint: 'an earlier call under this key may still commit: call `resolve(error.key)`',
  });
}
