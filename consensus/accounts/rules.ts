// The rules of accounts: what each operation does, and in which order its reasons for a decline are checked. A pure
// function of the operations, the earlier state and the timestamp. Only the leader runs it.
// hold-rules.ts has the operations on holds.
import type { AmountBounds } from '#model/account-operations.gen.js';
import { LEG_BYTES } from '#model/posting-layout.js';
import type { AccountOperation } from '../vocabulary/accounts.ts';
import { unreachable } from '../vocabulary/assert.ts';
import { EFFECTS_BYTES_MAX } from '../vocabulary/batch.ts';
import { legsIn, tagsIn } from '../vocabulary/effects.ts';
import type { Draft } from './draft.ts';
import { adjust, capture, expire, hold, release } from './hold-rules.ts';
import { checkMovement, largestAllowed } from './movement-checks.ts';
import { declined, type Failure, LOOKUP_NEEDED, type OperationOf, type RuleContext } from './rule-context.ts';
import { settingsOf } from './settings.ts';

/** How far a value date may be ahead of the timestamp, to allow for the client's clock. Reads depend on this bound. */
export const FUTURE_DATE_MS_MAX = 60_000;

const POSTING_KINDS: readonly AccountOperation['kind'][] = ['leg', 'capture', 'reverse'];

export function isFutureDate(effectiveAt: number, timestamp: number): boolean {
  return effectiveAt > timestamp + FUTURE_DATE_MS_MAX;
}

/** Runs the operations on the draft, in order. Unless the result is `undefined`, the draft must be discarded. */
export function runOperations(operations: readonly AccountOperation[], context: RuleContext): Failure | undefined {
  const { draft, timestamp, effectiveAt = timestamp } = context;
  if (operations.some((operation) => operation.kind === 'closePeriod' && operation.before > timestamp)) return 'future-close';
  const firstPosting = draft.isClosed(effectiveAt) ? operations.findIndex(({ kind }) => POSTING_KINDS.includes(kind)) : -1;
  if (firstPosting >= 0) return declineClosed(operations.slice(0, firstPosting + 1), context);
  let leg = 0;
  for (const [index, operation] of operations.entries()) {
    const legsBefore = draft.legCount;
    const failure = run(operation, context);
    if (failure !== undefined) return typeof failure === 'string' ? failure : { ...failure, leg: leg + failure.leg, operation: index };
    leg += Math.max(1, draft.legCount - legsBefore);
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
  switch (operation.kind) {
    case 'leg':
      return transfer(operation, context);
    case 'open':
      return open(operation, context.draft);
    case 'update':
      return update(operation, context.draft);
    case 'hold':
      return hold(operation, context);
    case 'adjust':
      return adjust(operation, context);
    case 'capture':
      return capture(operation, context);
    case 'release':
      return release(operation, context);
    case 'expire':
      return expire(operation, context);
    case 'reverse':
      return reverse(operation, context);
    case 'require':
      return checkCondition(operation, context.draft);
    case 'closePeriod':
      context.draft.close(operation.before);
      return undefined;
    case 'grant':
    case 'revoke':
      context.draft.setGrant(operation.name, operation.kind === 'grant' ? operation : undefined);
      return undefined;
    default:
      return unreachable(operation);
  }
}

function open({ id, asset, min, max, metadata }: OperationOf<'open'>, draft: Draft): Failure | undefined {
  const existing = draft.account(id)?.settings;
  if (existing === undefined) {
    draft.open(id, settingsOf({ asset, status: 'open', min, max, minAtOpening: min, maxAtOpening: max, metadata }));
    return undefined;
  }
  const hasLimits = (existing.minAtOpening === min && existing.maxAtOpening === max) || (existing.min === min && existing.max === max);
  return existing.asset === asset && hasLimits ? undefined : declined('ACCOUNT_EXISTS', id);
}

function update(operation: OperationOf<'update'>, draft: Draft): Failure | undefined {
  const account = draft.account(operation.id);
  if (account === undefined) return declined('UNKNOWN_ACCOUNT', operation.id);
  const { settings } = account;
  const { min = settings.min, max = settings.max, status = settings.status, metadata = settings.metadata } = operation;
  draft.update(account, settingsOf({ ...settings, min, max, status, metadata }));
  return undefined;
}

function checkCondition(condition: OperationOf<'require'>, draft: Draft): Failure | undefined {
  const account = draft.account(condition.account);
  if (account === undefined) return declined('UNKNOWN_ACCOUNT', condition.account);
  const { settings, credits, debits, heldDebits, heldCredits } = account;
  const isMet =
    (condition.status ?? settings.status) === settings.status &&
    isWithin(credits - debits, condition.balance) &&
    isWithin(credits - debits - heldDebits, condition.available) &&
    isWithin(heldDebits, condition.heldDebits) &&
    isWithin(heldCredits, condition.heldCredits);
  return isMet ? undefined : declined('CONDITION_FAILED', account.id);
}

function isWithin(value: bigint, bounds: AmountBounds | undefined): boolean {
  const { eq = value, gte = value, lte = value } = bounds ?? {};
  return value === eq && value >= gte && value <= lte;
}

function transfer(leg: OperationOf<'leg'>, { draft, grant }: RuleContext): Failure | undefined {
  const from = draft.account(leg.from);
  if (from === undefined) return declined('UNKNOWN_ACCOUNT', leg.from);
  const to = draft.account(leg.to);
  if (to === undefined) return declined('UNKNOWN_ACCOUNT', leg.to);
  const amount = leg.upTo ? largestAllowed(from, to, leg.amount) : leg.amount;
  const failure = checkMovement(from, to, amount, { force: leg.force, grant });
  if (failure === undefined) draft.post(from, to, amount, { isForced: leg.force });
  return failure;
}

function reverse(operation: OperationOf<'reverse'>, { draft, lookups, grant }: RuleContext): Failure | undefined {
  const offset = lookups.offsetOf(operation.of);
  if (typeof offset !== 'number') return offset ?? declined('UNKNOWN_TRANSFER');
  const isReversed = draft.isReversalPending(offset) || lookups.isReversed(offset);
  if (isReversed === LOOKUP_NEEDED) return isReversed;
  const postings = lookups.postingsAt(offset);
  // A decline lacks its details rather than wait for history that is unreadable.
  if (typeof postings === 'string') return isReversed && postings !== LOOKUP_NEEDED ? declined('ALREADY_REVERSED') : postings;
  draft.postingsRead += postings.length;
  draft.inheritedTags.add(tagsIn(postings));
  const legs = legsIn(postings);
  if (legs.every(({ isReversal }) => isReversal)) return declined('UNKNOWN_TRANSFER');
  for (const [leg, { amount, ...original }] of legs.toReversed().entries()) {
    const from = draft.accountAt(original.to);
    const to = draft.accountAt(original.from);
    draft.attempts.push({ from: from.id, to: to.id, amount });
    const failure = isReversed ? declined('ALREADY_REVERSED') : checkMovement(from, to, amount, { force: operation.force, grant });
    if (failure !== undefined) return { ...failure, leg };
    draft.post(from, to, amount, { isReversal: true, isForced: operation.force });
  }
  draft.markReversed(offset, operation.of);
  return undefined;
}
