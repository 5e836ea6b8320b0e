// Runs the account operations of a transaction. A pure function of the operations, the earlier state and the timestamp.
// Only the leader runs it. operations.ts has the rules of each operation.
import { OPERATION_TRAITS } from '#model/account-operations.gen.js';
import { LEG_BYTES } from '#model/effects-layout.js';
import type { AccountOperation } from '../vocabulary/accounts.ts';
import { EFFECTS_BYTES_MAX } from '../vocabulary/batch.ts';
import { rulesOf } from './operations.ts';
import { declined, type Failure, LOOKUP_NEEDED, type RuleContext } from './rule-context.ts';

/** How far a value date may be ahead of the timestamp, to allow for the client's clock. Reads depend on this bound. */
export const FUTURE_DATE_MS_MAX = 60_000;

export function isFutureDate(effectiveAt: number, timestamp: number): boolean {
  return effectiveAt > timestamp + FUTURE_DATE_MS_MAX;
}

/** Runs the operations on the draft, in order. Unless the result is `undefined`, the draft must be discarded. */
export function runOperations(operations: readonly AccountOperation[], context: RuleContext): Failure | undefined {
  const { draft, timestamp, effectiveAt = timestamp } = context;
  if (operations.some((operation) => operation.kind === 'closePeriod' && operation.before > timestamp)) return 'future-close';
  const firstPosting = draft.isClosed(effectiveAt)
    ? operations.findIndex(({ kind }) => kind !== 'expire' && OPERATION_TRAITS[kind].posts)
    : -1;
  if (firstPosting >= 0) return declineClosed(operations.slice(0, firstPosting + 1), context);
  let leg = 0;
  for (const [index, operation] of operations.entries()) {
    const legsBefore = draft.legCount;
    const failure = run(operation, context);
    if (failure !== undefined) return typeof failure === 'string' ? failure : { ...failure, leg: leg + failure.leg, operation: index };
    // A decline has no posted legs, so a leg with sources counts as in the request.
    leg += operation.kind === 'leg' ? 1 : Math.max(1, draft.legCount - legsBefore);
    // Reversals can expand a small request without bound.
    if (draft.legCount * LEG_BYTES > EFFECTS_BYTES_MAX) return 'too-large';
  }
  return undefined;
}

/** Runs the operations up to the first that posts, whatever their results, to learn its first leg and its tags. */
function declineClosed(operations: readonly AccountOperation[], context: RuleContext): Failure {
  for (const operation of operations) if (run(operation, context) === LOOKUP_NEEDED) return LOOKUP_NEEDED;
  context.draft.attempts.splice(1);
  return { ...declined('PERIOD_CLOSED'), leg: operations.length - 1, operation: operations.length - 1 };
}

function run(operation: AccountOperation, context: RuleContext): Failure | undefined {
  context.draft.attempts = 'from' in operation ? [operation] : [];
  return rulesOf(operation).run(operation, context);
}
