// Recognizes a step that an earlier call has posted. Under a key such as `top-up:customer-null`, the SDK reports that
// as KEY_REUSED instead of a duplicate receipt, and a recipe that stopped there could never finish.
import { LedgerlineError } from '@ledgerline/client';

/** An id that is nothing but an absent value is shared by different requests, so its error stands. */
const ABSENT_ID = /:(?:null|NaN|None|nil)(?::|$)/;

export function isRepeat(error: unknown): boolean {
  if (!LedgerlineError.is(error) || error.code !== 'KEY_REUSED' || error.declined !== undefined) return false;
  return error.duplicate === true && !ABSENT_ID.test(String(error.key));
}

/** For the `catch` of a write. */
export function ignoreRepeat(error: unknown): undefined {
  if (!isRepeat(error)) throw error;
  return undefined;
}
