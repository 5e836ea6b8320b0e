// The input and result types of the leader's admission check.

import type { TransferRow } from '#model/transfer-row.js';
import type { Decided } from '../accounts/logged.ts';
import type { Decline } from '../vocabulary/accounts.ts';
import type { NamedKeyRecord, Refusal, SubmitResult } from '../vocabulary/types.ts';

/**
 * The result of a key index lookup for one named key. `appliedOffset` is the ledger's applied offset when the lookup
 * started. It must be read in the same synchronous step in which `needsLookup`, `admit` or `lookup` requested the
 * lookup, because the proof in named-keys.ts depends on that.
 */
export interface NamedKeyLookup {
  readonly record: NamedKeyRecord | undefined;
  readonly appliedOffset: number;
}

/**
 * The leader's decision about one submission.
 *
 * `isVoid` is true if the committed transaction in `result` is a void. Only a void submission gets that result; all
 * others are refused with `VOID`.
 */
export type AdmissionDecision = Decision & {
  /** The number of mutations of earlier transactions that the account rules have examined, if any. */
  readonly mutationsRead?: number;
};

type Decision =
  /** Added to the overlay of pending transactions. The caller must append it to the log at exactly this offset. */
  | { readonly kind: 'admitted'; readonly offset: number }
  /** Like `admitted`, for account operations: append `logged` (a void, if declined) instead of the submission. */
  | {
      readonly kind: 'decided';
      readonly offset: number;
      readonly logged: Decided | TransferRow;
      readonly decline: Decline | undefined;
    }
  /** Decided from committed state alone, so the response can be sent immediately. */
  | { readonly kind: 'answered'; readonly result: SubmitResult; readonly isVoid: boolean }
  /**
   * Depends on the pending transaction at `offset`. `result` is sent after that transaction is applied, or `ifLost` if
   * leadership is lost first.
   */
  | {
      readonly kind: 'waits';
      readonly offset: number;
      readonly result: SubmitResult;
      readonly isVoid: boolean;
      readonly ifLost: Refusal;
    }
  /**
   * The key is unused and `commitBefore` has passed. The refusal may be sent once an entry with the current timestamp
   * is committed: before that, another leader could still commit an attempt with an earlier timestamp.
   */
  | { readonly kind: 'late' }
  /**
   * A named key, or a record that the account operations need, is neither in memory nor in a lookup that is still
   * valid. The caller must look it up and call `admit` again. No state has changed.
   */
  | { readonly kind: 'lookup-needed' };

/** The result of checking the accounts behind a request against a grant. */
export type CheckedEffects = { readonly decision?: AdmissionDecision; readonly mutationsRead?: number };
