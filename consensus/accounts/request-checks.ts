// What a scoped caller may write. `checkRequest` checks what a request names, before its key is looked up.
// `checkEffects` then checks the accounts behind its holds and reversals.
import { type AccountOperation, type ByteString, isForced } from '../vocabulary/accounts.ts';
import type { Submission } from '../vocabulary/types.ts';
import type { Grant } from './grant.ts';
import { checkKey, checkMovement, checkRight, type Movement, quoted, type Violation } from './grant-checks.ts';
import type { RightCheck } from './operation-rules.ts';
import { rulesOf } from './operations.ts';
import { LOOKUP_NEEDED, type RuleContext, type Undecided } from './rule-context.ts';

export function checkRequest(grant: Grant, submission: Submission): Violation {
  const { key, accounts, keyBytes } = submission;
  if (submission.isVoid && keyBytes !== undefined) return checkKey(grant, { kind: key.kind, bytes: keyBytes });
  if (submission.locks.length > 0 || submission.hasDeltas || submission.pipelining !== undefined)
    return 'locks and the key-value state need the role writer';
  if (accounts === undefined || accounts.operations.length === 0) return 'a transaction without account operations needs the role writer';
  const isExempt = key.kind === 'generated' && accounts.operations.every(({ kind }) => kind === 'open');
  let violation = isExempt ? undefined : checkKey(grant, { kind: key.kind, bytes: accounts.keyBytes });
  for (const operation of accounts.operations) violation ??= checkFields(operation, grant);
  return violation;
}

function checkFields(operation: AccountOperation, grant: Grant): Violation {
  const { rights } = rulesOf(operation);
  if (rights === 'admin') return `\`${operation.kind}\` needs the role admin`;
  let violation: Violation;
  for (const check of Object.values<RightCheck<AccountOperation>>(rights)) violation ??= check(operation, grant);
  return violation;
}

/**
 * Runs before the rules, so that no decline precedes a violation. It adds accounts to the draft, which must then be
 * discarded. It skips a hold or an original that is unknown or compacted, because the rules cannot post against those.
 */
export function checkEffects(
  grant: Grant,
  operations: readonly AccountOperation[],
  context: RuleContext,
): { violation: string } | Undecided | undefined {
  const { draft } = context;
  const placed = new Map<ByteString, Movement>();
  const maxima = new Map<ByteString, bigint | null>();
  const maxOf = (id: ByteString) => (maxima.has(id) ? maxima.get(id) : draft.account(id)?.settings.max);
  let isLookupNeeded = false;
  for (const operation of operations) {
    if (operation.kind === 'open' && maxOf(operation.id) === undefined) maxima.set(operation.id, operation.max);
    if (operation.kind === 'update' && operation.max !== undefined) maxima.set(operation.id, operation.max);
    if (operation.kind === 'hold' && !placed.has(operation.hold.id)) placed.set(operation.hold.id, operation);
    const violation =
      'to' in operation && operation.upTo && typeof maxOf(operation.to) === 'bigint' && checkRight(grant, 'read', operation.to);
    if (violation) return { violation };
    const { indirect } = rulesOf(operation);
    if (indirect === null) continue;
    const movements = indirect.movements(operation, context, placed);
    // The remaining operations are still visited, so that their lookups share one round.
    if (movements === LOOKUP_NEEDED) isLookupNeeded = true;
    else if (typeof movements === 'string') return movements;
    else {
      for (const movement of movements) {
        const found = checkMovement(grant, { ...movement, force: isForced(operation) }, indirect.subject);
        if (found !== undefined) return { violation: found };
      }
    }
  }
  return isLookupNeeded ? LOOKUP_NEEDED : checkHoldCount(grant, operations, context);
}

/**
 * Every hold that the request names has the caller's prefix. A release or a final capture either ends an open hold or
 * is declined. A forced capture does not count, because it also succeeds on a hold that has already ended.
 */
function checkHoldCount(grant: Grant, operations: readonly AccountOperation[], { draft }: RuleContext): { violation: string } | undefined {
  const { keyPrefix, holdsMax } = grant.fields;
  if (holdsMax === undefined) return undefined;
  let added = 0;
  for (const operation of operations) {
    if (operation.kind === 'release' || (operation.kind === 'capture' && !operation.keepRest && !isForced(operation))) added--;
    if (operation.kind !== 'hold' || draft.openHoldCount(keyPrefix) + ++added <= holdsMax) continue;
    const limit = `its \`holdsMax\` allows ${holdsMax} open holds with the prefix ${quoted(keyPrefix)}`;
    return { violation: `${limit}: capture or release one, then retry with the same key` };
  }
  return undefined;
}
