// The admission checks of a replayed transaction, which replace those of its conditions (docs/internals/restores.md).
import { isFutureDate } from '../accounts/rules.ts';
import type { AccountRequest } from '../vocabulary/accounts.ts';
import type { ClusterLimits, Replay, Submission } from '../vocabulary/types.ts';
import type { AdmissionDecision } from './admission.ts';
import type { KeyHolder } from './overlay.ts';
import { answered, LOOKUP_NEEDED, refusalByLimits, refused } from './responses.ts';

/** The state of the ledger, including its pending transactions. */
interface ReplayTarget {
  readonly lastOffset: number;
  readonly limits: ClusterLimits;
  readonly holder: KeyHolder | undefined | 'lookup-needed';
}

/** A key is never too old for a replay: its sender has compared the log up to the offset that it requests. */
export function refusalOfReplay(submission: Submission, { offset }: Replay, target: ReplayTarget): AdmissionDecision | undefined {
  const { key } = submission;
  const { lastOffset, limits, holder } = target;
  if (offset !== lastOffset + 1 || (key.kind === 'generated' && key.creationOffset > lastOffset))
    return answered(refused({ code: 'SEEN_AHEAD', offset: lastOffset }));
  const refusal = refusalByLimits(submission, limits);
  if (refusal !== undefined) return answered(refusal);
  if (holder === 'lookup-needed') return LOOKUP_NEEDED;
  return holder && answered(refused({ code: holder.isVoid ? 'VOID' : 'KEY_REUSED', offset: holder.offset }));
}

/**
 * Adds the default value date. Unlike a requested one, it does not need cluster format 3. If the old clock was ahead,
 * the new timestamp replaces the date, because reads depend on the bound of future dates.
 */
export function datedRequest(request: AccountRequest, { outcome, timestamp }: Replay, now: number): AccountRequest {
  const logged = outcome.effectiveAt ?? (outcome.legs.length > 0 ? timestamp : undefined);
  const effectiveAt = logged !== undefined && isFutureDate(logged, now) ? undefined : logged;
  return { ...request, annotations: { effectiveAt, tags: outcome.tags } };
}

/** Names the transaction that the sender must supply. */
export function withGoneOffset(decision: AdmissionDecision, offset: number | undefined): AdmissionDecision {
  const isCompacted = decision.kind === 'answered' && decision.result.kind === 'refused' && decision.result.code === 'COMPACTED';
  return isCompacted && offset !== undefined ? { ...decision, result: { ...decision.result, offset } } : decision;
}
