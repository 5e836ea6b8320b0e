// The decline codes that clients of every protocol version know, and the fields of a grant.
import { DECLINE_REASONS, type DeclineReason } from './account-codes.ts';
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
