// The translations for earlier releases: the decline codes that their clients know, and what a leader logs in cluster
// format 2, until the upgrade is finalized. That format also has no annotations.
import { DECLINE_REASONS, type Decline, type DeclineReason } from './account-codes.ts';
import type { SubmittedOperation } from './account-operations.gen.ts';

/** The fields of a grant, with one character for each byte of text. */
export type GrantFields = Omit<Extract<SubmittedOperation<never, never>, { readonly kind: 'grant' }>, 'kind'>;

/**
 * Clients of version 0.2.0 reject a reason that they do not know. A later reason is therefore sent as LIMIT_EXCEEDED,
 * with its exact code in a field that they skip. `exactCode` is 0 if `code` is exact.
 */
export function declineCodesOf(reason: DeclineReason): { readonly code: number; readonly exactCode: number } {
  const code = DECLINE_REASONS.indexOf(reason);
  if (code <= DECLINE_REASONS.indexOf('ALREADY_REVERSED')) return { code, exactCode: 0 };
  return { code: DECLINE_REASONS.indexOf('LIMIT_EXCEEDED'), exactCode: code };
}

export function declineReasonOf(code: number, exactCode: number): DeclineReason | undefined {
  return DECLINE_REASONS[exactCode] ?? DECLINE_REASONS[code];
}

/** Holds are not indexed, and a change of a hold records neither the captured amount nor the expiry. */
export function format2Mutation<Mutation extends { readonly kind: string }>(mutation: Mutation): Mutation {
  if (mutation.kind === 'hold') return { ...mutation, isIndexed: false };
  return mutation.kind === 'revision' ? { ...mutation, kind: 'change' } : mutation;
}

/** A decline does not record the index of its operation. */
export function format2Decline({ reason, leg, account }: Decline): Decline {
  return { reason, leg, account };
}
