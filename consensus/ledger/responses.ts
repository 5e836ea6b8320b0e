// The results of admission for submissions that are not appended: refusals, and the responses for a key that is used.

import { equalBytes } from '#model/bytes.js';
import { writePlainContent } from '#model/posted-columns.js';
import { CONTAINS_REFUND, TOPPED_UP_PAYER } from '#model/refund-refusals.js';
import type { AccountTable } from '../accounts/account-table.ts';
import { GRANTS_MAX } from '../accounts/grant.ts';
import { PARTIAL_LEGS_MAX, PARTIAL_STEPS_MAX } from '../accounts/reversal-rules.ts';
import type { DependentRefusal, Undecided } from '../accounts/rule-context.ts';
import { LOGGED_TAGS_MAX } from '../vocabulary/accounts.ts';
import { ID_BYTES, loggedBytesOf } from '../vocabulary/batch.ts';
import type { ClusterLimits, Refusal, Submission } from '../vocabulary/types.ts';
import type { AdmissionDecision } from './admission.ts';
import type { KeyHolder } from './overlay.ts';

const plainContent = new Uint8Array(ID_BYTES);
const plainView = new DataView(plainContent.buffer);

const IS_LOST = 'is in a corrupt log entry, of which no node has an intact copy (see `ledgerline status`)';

export const LATE = { kind: 'late' } as const;
export const LOOKUP_NEEDED = { kind: 'lookup-needed' } as const;
export const UNDECIDED: Readonly<Record<Exclude<Undecided, DependentRefusal>, AdmissionDecision>> = {
  'lookup-needed': LOOKUP_NEEDED,
  compacted: answered(refused({ code: 'COMPACTED', detail: 'the transaction to be reversed is no longer retained' })),
  'refunds-compacted': answered(
    refused({ code: 'COMPACTED', detail: 'the transaction is no longer retained, and has earlier refunds: do not return it in full' }),
  ),
  'hold-compacted': answered(
    refused({
      code: 'COMPACTED',
      detail: 'the transaction that ended the hold is no longer retained: post the late clearing as a forced transfer with the same key',
    }),
  ),
  lost: answered(refused({ code: 'COMPACTED', detail: `the transaction to be reversed ${IS_LOST}` })),
  'refunds-lost': answered(
    refused({
      code: 'COMPACTED',
      detail: `the transaction or its last refund ${IS_LOST}. It has earlier refunds: do not return it in full`,
    }),
  ),
  'hold-lost': answered(refused({ code: 'COMPACTED', detail: `the transaction that ended the hold ${IS_LOST}` })),
  'too-many-clearings': answered(
    refused({ code: 'TOO_LARGE', detail: 'the ended holds of the transaction need too much of the log: split it' }),
  ),
  'too-many-originals': answered(
    refused({ code: 'TOO_LARGE', detail: 'the originals of the transaction need too much of the log: split it' }),
  ),
  unavailable: answered(refused({ code: 'OVERLOADED', blockedBy: 'read' })),
  'archive-unavailable': answered(
    refused({
      code: 'OVERLOADED',
      blockedBy: 'read',
      detail: 'a late clearing or a reversal needs the archive, which is slow or unavailable',
    }),
  ),
  'too-large': answered(refused({ code: 'TOO_LARGE', detail: 'the effects of the account operations exceed 1 MiB' })),
  'other-effects': answered(refused({ code: 'WOULD_DECLINE', detail: 'it would have other legs or holds than in the old log' })),
  'future-close': answered(refused({ code: 'INVALID', detail: "`before` is after the cluster's time: only a past period can be closed" })),
};
export const DEPENDENT_REFUSALS: Readonly<Record<DependentRefusal, Refusal>> = {
  'incomplete-clearing': refused({
    code: 'INVALID',
    detail: 'the hold was released or has expired, so its late clearing needs `amount` and no `keepRest`',
  }),
  'unknown-zone': refused({
    code: 'INVALID',
    detail: "the leader does not recognize the budget's time zone: pass an IANA name, such as Asia/Tokyo",
  }),
  'mixed-original': refused({
    code: 'INVALID',
    detail: 'the original contains a reversal, so it can only be undone whole: pass `reinstate` instead of `amount` or `amounts`',
  }),
  'circular-original': refused({
    code: 'INVALID',
    detail: 'the original credits an account after debiting it, so `amount` cannot be divided among its legs: pass `amounts`',
  }),
  'topped-up-payer': refused({ code: 'INVALID', detail: TOPPED_UP_PAYER }),
  'contains-refund': refused({ code: 'INVALID', detail: CONTAINS_REFUND }),
  'wrong-amounts': refused({ code: 'INVALID', detail: '`amounts` needs exactly one entry for each posted leg of the original' }),
  'too-many-refunded-legs': refused({
    code: 'TOO_LARGE',
    detail: `an original with more than ${PARTIAL_LEGS_MAX} legs can only be reversed whole`,
  }),
  'too-many-refunds': refused({
    code: 'TOO_LARGE',
    detail: `the original has had ${PARTIAL_STEPS_MAX} refunds and reinstatements, so only its whole rest can be reversed`,
  }),
};
export const FUTURE_DATE = answered(refused({ code: 'INVALID', detail: "`effectiveAt` is more than a minute after the cluster's time" }));
export const TOO_MANY_TAGS = answered(
  refused({ code: 'TOO_LARGE', detail: `the transaction would inherit more than ${LOGGED_TAGS_MAX} tags: split it` }),
);
export const TOO_MANY_GRANTS = answered(
  refused({ code: 'TOO_LARGE', detail: `a partition has at most ${GRANTS_MAX} grants: revoke those that are unused` }),
);
export const ACCOUNTS_FULL = answered(
  refused({ code: 'ACCOUNTS_FULL', detail: "the leader's memory for accounts and open holds is full" }),
);

export function isDependentRefusal(reason: Undecided): reason is DependentRefusal {
  return reason in DEPENDENT_REFUSALS;
}

/** The response when an applied transaction holds the key. */
export function answerFromCommitted(submission: Submission, holder: KeyHolder, accounts: AccountTable): AdmissionDecision {
  const refusal = refusalByHolder(submission, holder, accounts);
  if (refusal !== undefined) return answered(refusal);
  return { kind: 'answered', result: { kind: 'committed', offset: holder.offset, duplicate: true }, isVoid: holder.isVoid };
}

/** The response when a pending transaction holds the key. It is sent after that transaction is applied. */
export function answerFromPending(submission: Submission, holder: KeyHolder, accounts: AccountTable): AdmissionDecision {
  const { offset, isVoid } = holder;
  const refusal = refusalByHolder(submission, holder, accounts);
  if (refusal !== undefined) return waits({ offset, result: refusal, isVoid: false, ifLost: notLeaderRefusal() });
  const ifLost: Refusal = { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown' };
  return waits({ offset, result: { kind: 'committed', offset, duplicate: true }, isVoid, ifLost });
}

/** Returns a refusal unless the submission is a duplicate of the key's holder. A void matches any holder. */
function refusalByHolder(submission: Submission, holder: KeyHolder, accounts: AccountTable): Refusal | undefined {
  if (submission.isVoid) return undefined;
  const isSame =
    holder.content === undefined || isSamePlain(holder.content, submission, accounts) || equalBytes(holder.content, submission.content);
  if (!holder.isVoid) return isSame ? undefined : refused({ code: 'KEY_REUSED', offset: holder.offset });
  // The void may be the decline of this same request. The driver checks that before it responds.
  if (isSame && submission.accounts !== undefined) return refused({ code: 'VOID', offset: holder.offset, duplicate: true });
  return refused({ code: 'VOID', offset: holder.offset });
}

/**
 * A plain transfer in a transfer row is identified by its accounts and its amount. In a general row, the same request
 * has a content digest instead, so a retry must be compared with both.
 */
function isSamePlain(content: Uint8Array, submission: Submission, accounts: AccountTable): boolean {
  const leg = submission.accounts?.isPlain === true ? submission.accounts.operations[0] : undefined;
  if (leg?.kind !== 'leg') return false;
  const from = accounts.find(leg.from);
  const to = accounts.find(leg.to);
  if (from === undefined || to === undefined) return false;
  writePlainContent(plainView, 0, from, to, Number(leg.amount));
  return equalBytes(content, plainContent);
}

export function refused(refusal: Omit<Refusal, 'kind' | 'outcome'> & Partial<Pick<Refusal, 'outcome'>>): Refusal {
  return { kind: 'refused', outcome: 'none', ...refusal };
}

/** The response on loss of leadership to a submission that waits for a pending transaction but was not appended. */
export function notLeaderRefusal(): Refusal {
  return refused({ code: 'NOT_LEADER' });
}

export function answered(result: Refusal): AdmissionDecision {
  return { kind: 'answered', result, isVoid: false };
}

export function waits(reply: Omit<Extract<AdmissionDecision, { kind: 'waits' }>, 'kind'>): AdmissionDecision {
  return { kind: 'waits', ...reply };
}

export function refusalByLimits(submission: Submission, limits: ClusterLimits): Refusal | undefined {
  if (loggedBytesOf(submission) > limits.transactionBytesMax) return refused({ code: 'TOO_LARGE' });
  if (submission.locks.length > limits.locksMax) return refused({ code: 'TOO_MANY_LOCKS' });
  if (submission.seen !== undefined) return undefined;
  for (const lock of submission.locks) if (lock.mode === 'read') return refused({ code: 'READ_LOCK_WITHOUT_SEEN' });
  return undefined;
}
