// What the results of the old cluster still promise after the fault `lose-site`.
import type { Call } from './calls.ts';
import type { SiteLoss } from './run-record.ts';

/**
 * Whether the restored cluster may lack what the call observed. The backup must contain every earlier result,
 * regardless of the offsets that the restored cluster reports.
 */
export function mayBeLost(call: Call, loss: SiteLoss): boolean {
  const { outcome, end = Infinity } = call;
  if ((outcome !== 'ok' && outcome !== 'declined') || end < loss.backupTime || end > loss.time) return false;
  return !('key' in call) || call.offset === undefined || call.offset > forkOf(call, loss);
}

/** A call of the user's commands, whose lost result promises nothing. */
export function withoutLostResult(call: Call, loss: SiteLoss | undefined): Call {
  if (loss === undefined || !mayBeLost(call, loss)) return call;
  if (call.op === 'tail') return { ...call, received: call.received.filter(({ offset }) => offset <= forkOf(call, loss)) };
  return 'key' in call ? { ...call, outcome: 'unknown', offset: undefined } : { ...call, outcome: 'unknown' };
}

/** A call of a built-in workload. Its lost result must hold again, at any offset and time. A decline becomes a void. */
export function asResubmitted(call: Call, loss: SiteLoss): Call {
  if (!('key' in call) || !mayBeLost(call, loss)) return withoutLostResult(call, loss);
  const { id, client, start, key } = call;
  if (call.outcome === 'declined') return { id, client, start, key, op: 'resolve', outcome: 'ok', result: 'void' };
  return { ...call, offset: undefined, end: undefined, ...(call.op !== 'resolve' && { duplicate: true }) };
}

function forkOf({ partition = 1 }: Call, { restoredOffsets }: SiteLoss): number {
  return restoredOffsets[partition - 1] ?? Infinity;
}
