// Keeps refunds by `amount` from a leader that does not confirm `strict_refunds`, and so could return too much.

import { LedgerlineError } from '../api/errors.ts';
import type { SubmitCall } from './submit-call.ts';

const MESSAGE = 'the leader runs an earlier release, which does not check a refund by `amount`';
const HINT = 'upgrade every node, then retry with the same key: an earlier attempt may have committed';

/** The key has not been checked, so the outcome is unknown. */
export function maybeFailUncheckedRefund(call: SubmitCall): boolean {
  // Only transfers have no receipt, and reading their operations would parse them.
  if (!call.wantsReceipt || !call.accountOperations?.some((one) => one.kind === 'reverse' && one.amount !== undefined)) return false;
  call.cancel(
    new LedgerlineError('VERSION_SKEW', MESSAGE, { outcome: 'unknown', key: call.key, attempts: call.attempts, unknownHint: HINT }),
  );
  return true;
}
