// The rules of reversals, partial refunds and reinstatements (docs/internals/accounts.md). No leg ever returns more
// than it moved: every step starts from the remainders that the previous one logged.
import type { LegPosting } from '#model/effects-layout.js';
import type { Decline } from '../vocabulary/accounts.ts';
import { assert } from '../vocabulary/assert.ts';
import { legsIn, type Mutation, type ReversalStep, tagsIn } from '../vocabulary/effects.ts';
import type { Draft } from './draft.ts';
import { checkOriginalKey, isDelegatedRefund, type Movement, movementBetween } from './grant-checks.ts';
import { checkMovement } from './movement-checks.ts';
import { NO_RIGHT, type OperationRules, type ProbeContext } from './operation-rules.ts';
import { cumulativeShares, flowsForward, hasToppedUpPayer, payersTotal, type SharedLeg } from './refund-shares.ts';
import type { ReversalState } from './reversal-state.ts';
import { declined, type Failure, isGone, LOOKUP_NEEDED, type OperationOf, type RuleContext, type Undecided } from './rule-context.ts';

/** The mutations of originals that one request may read for a grant or for partial refunds. */
const ORIGINAL_MUTATIONS_MAX = 64 * 1024;
/**
 * Probes run for all waiting requests, outside the budget of an iteration. The originals of a refund with more
 * mutations are therefore looked up only when the rules reach its reinstatement.
 */
const PROBED_MUTATIONS_MAX = 32;
/** Each partial step logs amounts for every leg of its original. */
export const PARTIAL_LEGS_MAX = 256;
export const PARTIAL_STEPS_MAX = 255;

type Reverse = OperationOf<'reverse'>;

/** The transaction that `of` names. */
interface Original {
  readonly offset: number;
  readonly mutations: readonly Mutation[];
  readonly legs: readonly LegPosting[];
  readonly state: ReversalState;
  /** What each leg can still return. */
  readonly left: readonly bigint[];
}

type Refund = Pick<ReversalStep, 'returned' | 'shares'>;

export const REVERSE: OperationRules<'reverse'> = {
  run: reverse,
  // `movements` checks the accounts, which the other fields select.
  rights: { of: ({ of }, grant) => checkOriginalKey(grant, of), force: NO_RIGHT, amount: NO_RIGHT, amounts: NO_RIGHT, reinstate: NO_RIGHT },
  indirect: { subject: 'the reversal', movements },
  probe,
};

function reverse(operation: Reverse, context: RuleContext): Failure | undefined {
  const original = findOriginal(operation, context);
  if (typeof original === 'string' || 'reason' in original) return original;
  const { legs, state } = original;
  if (!(operation.reinstate ? isReinstatable(original) : isReversible(original))) return declined('UNKNOWN_TRANSFER');
  const invalid = checkDivisible(operation, legs) ?? (context.isReplay ? undefined : checkIntent(operation, legs));
  if (invalid !== undefined) return invalid;
  if (!state.isEmpty) return operation.reinstate ? reinstate(operation, original, context) : refund(operation, original, context);
  const last = legs.at(-1) as LegPosting;
  context.draft.attempts.push({ ...opposite(last, context.draft), amount: last.amount });
  return declined('ALREADY_REVERSED');
}

function findOriginal({ of }: Reverse, context: RuleContext): Original | Failure {
  const { draft, lookups } = context;
  const offset = lookups.offsetOf(of);
  if (typeof offset !== 'number') return offset ?? declined('UNKNOWN_TRANSFER');
  const state = stateOf(offset, context);
  if (typeof state === 'string') return state;
  const mutations = lookups.mutationsAt(offset);
  if (typeof mutations === 'string') {
    // A decline lacks its details rather than wait for history that is unreadable.
    if (state.isEmpty && mutations !== LOOKUP_NEEDED) return declined('ALREADY_REVERSED');
    return isGone(mutations) && state.remaining.length > 0 ? `refunds-${mutations}` : mutations;
  }
  draft.mutationsRead += mutations.length;
  draft.inheritedTags.add(tagsIn(mutations));
  const legs = legsIn(mutations);
  return { offset, mutations, legs, state, left: legs.map(({ amount }, at) => state.remaining[at] ?? amount) };
}

function stateOf(offset: number, { draft, lookups }: RuleContext): ReversalState | Undecided {
  const state = draft.pendingReversal(offset) ?? lookups.reversalState(offset);
  return isGone(state) ? `refunds-${state}` : state;
}

/** Reversing a step would move its money without changing what its original can still return. */
function isReversible({ mutations, legs }: Original): boolean {
  const hasStep = mutations.some((mutation) => mutation.kind === 'step');
  return !hasStep && legs.some(({ isReversal }) => !isReversal);
}

function isReinstatable({ mutations, legs }: Original): boolean {
  return hasReversals(legs) && !mutations.some((mutation) => mutation.kind === 'step' && mutation.isRestoring);
}

function hasReversals(legs: readonly LegPosting[]): boolean {
  return legs.some(({ isReversal }) => isReversal);
}

function checkDivisible({ amount, amounts }: Reverse, legs: readonly LegPosting[]): Undecided | undefined {
  if (amount === undefined && amounts === undefined) return undefined;
  if (hasReversals(legs)) return 'mixed-original';
  if (amounts !== undefined) return amounts.length === legs.length ? undefined : 'wrong-amounts';
  return flowsForward(legs) ? undefined : 'circular-original';
}

/** Refuses the refunds whose effects differ from what their request suggests. */
function checkIntent({ amount, reinstate }: Reverse, legs: readonly LegPosting[]): Undecided | undefined {
  if (amount !== undefined && hasToppedUpPayer(legs)) return 'topped-up-payer';
  return !reinstate && hasReversals(legs) ? 'contains-refund' : undefined;
}

function refund(operation: Reverse, original: Original, context: RuleContext): Failure | undefined {
  const { draft } = context;
  const { offset, legs, state, left } = original;
  const planned =
    operation.amount === undefined
      ? listedRefund(operation.amounts ?? left, original, draft)
      : sharedRefund(operation.amount, original, draft);
  if (typeof planned === 'string' || 'reason' in planned) return planned;
  const { returned, shares } = planned;
  const remaining = left.map((amount, at) => amount - (returned[at] as bigint));
  const isEmpty = remaining.every((amount) => amount === 0n);
  const isWhole = returnsWhole(legs, returned);
  const tooLarge = isEmpty ? undefined : checkPartialSize(original, draft);
  const failure = tooLarge ?? postOpposite(operation, original, isWhole ? undefined : returned, context);
  if (failure !== undefined) return failure;
  draft.link(isEmpty ? 'reverses' : 'partlyReverses', offset, operation.of);
  if (isWhole) draft.markReversed(offset, state);
  else draft.addStep(offset, state, isEmpty ? { isEmpty, returned } : { returned, remaining, shares });
  return undefined;
}

function returnsWhole(legs: readonly LegPosting[], returned: readonly bigint[]): boolean {
  return legs.every(({ amount }, at) => amount === returned[at]);
}

function checkPartialSize({ legs, state }: Original, draft: Draft): Undecided | undefined {
  if (legs.length > PARTIAL_LEGS_MAX) return 'too-many-refunded-legs';
  if (state.number >= PARTIAL_STEPS_MAX) return 'too-many-refunds';
  return draft.mutationsRead > ORIGINAL_MUTATIONS_MAX ? 'too-many-originals' : undefined;
}

/** The remainders become the base of later shares. */
function listedRefund(returned: readonly bigint[], { legs, left }: Original, draft: Draft): Refund | Decline {
  const excess = returned.findLastIndex((amount, at) => amount > (left[at] as bigint));
  if (excess < 0) return { returned, shares: [] };
  draft.attempts.push({ ...opposite(legs[excess] as LegPosting, draft), amount: returned[excess] });
  return { ...declined('EXCEEDS_ORIGINAL'), leg: returned.slice(excess + 1).filter((amount) => amount > 0n).length };
}

/** The `amount` of a refund whose shares are the `amounts` of this one. */
export function amountOfShares(operation: Reverse, context: RuleContext): bigint | Failure {
  const { draft } = context;
  const { mutationsRead } = draft;
  const original = findOriginal(operation, context);
  if (typeof original === 'string' || 'reason' in original) return original;
  // The refund itself counts them.
  draft.mutationsRead = mutationsRead;
  return payersTotal(sharedLegs(original, draft), operation.amounts ?? []);
}

function sharedLegs({ legs, left, state }: Original, draft: Draft): SharedLeg[] {
  return legs.map((leg, at) => ({
    from: leg.from,
    to: leg.amount === 0n ? undefined : leg.to,
    asset: draft.assetOf(leg.from),
    amount: (left[at] as bigint) + (state.shares[at] ?? 0n),
  }));
}

function sharedRefund(amount: bigint, original: Original, draft: Draft): Refund | Failure {
  const { legs, left, state } = original;
  const earlier = (at: number): bigint => state.shares[at] ?? 0n;
  const base = sharedLegs(original, draft);
  const refundable = payersTotal(base, left);
  if (amount === refundable) return { returned: left, shares: [] };
  if (amount > refundable) {
    draft.attempts.push({ ...opposite(legs[0] as LegPosting, draft), amount });
    return declined('EXCEEDS_ORIGINAL');
  }
  const tooLarge = checkPartialSize(original, draft);
  if (tooLarge !== undefined) return tooLarge;
  const shares = cumulativeShares(base, payersTotal(base, state.shares) + amount);
  return { returned: shares.map((share, at) => share - earlier(at)), shares };
}

/** Undoes all legs of a transaction, and gives back to each of its originals what it had returned. */
function reinstate(operation: Reverse, original: Original, context: RuleContext): Failure | undefined {
  const { draft, lookups } = context;
  const failure = postOpposite(operation, original, undefined, context);
  if (failure !== undefined) return failure;
  const refunds = refundsIn(original.mutations);
  if (original.mutations.length > PROBED_MUTATIONS_MAX) for (const { offset } of refunds) lookups.probeStateLater(offset);
  for (const { offset, returned } of refunds) {
    const state = stateOf(offset, context);
    if (typeof state === 'string') return state;
    const remaining = returned.map((amount, at) => amount + (state.remaining[at] ?? 0n));
    draft.addStep(offset, state, { isRestoring: true, remaining });
  }
  draft.link('reinstates', original.offset, operation.of);
  draft.markReversed(original.offset, original.state);
  return undefined;
}

function refundsIn(mutations: readonly Mutation[]): Pick<ReversalStep, 'offset' | 'returned'>[] {
  return mutations.flatMap((mutation) => (mutation.kind === 'reversed' || mutation.kind === 'step' ? { returned: [], ...mutation } : []));
}

/** Posts the last leg first. With `parts`, it posts those amounts instead of the whole legs, and omits zeros. */
function postOpposite(
  { force }: Reverse,
  original: Original,
  parts: readonly bigint[] | undefined,
  { draft, grant }: RuleContext,
): Decline | undefined {
  const { offset, legs, left } = original;
  const legsBefore = draft.legCount;
  for (let at = legs.length - 1; at >= 0; at--) {
    const leg = legs[at] as LegPosting;
    const amount = parts?.[at] ?? leg.amount;
    assert(amount >= 0n && amount <= (left[at] as bigint), 'a leg returns at most what is left of it');
    if (parts !== undefined && amount === 0n) continue;
    const from = draft.accountAt(leg.to);
    const to = draft.accountAt(leg.from);
    draft.attempts.push({ from: from.id, to: to.id, amount });
    const failure = amount === 0n ? undefined : checkMovement(from, to, amount, { force, grant });
    if (failure !== undefined) return { ...failure, leg: draft.legCount - legsBefore };
    draft.post(from, to, amount, { isReversal: true, isForced: force, original: parts && { offset, leg: at } });
  }
  return undefined;
}

function opposite({ from, to }: LegPosting, draft: Draft): Movement {
  return movementBetween(draft, { from: to, to: from });
}

function movements(operation: Reverse, { draft, lookups, grant }: RuleContext): Movement[] | Undecided {
  if (draft.mutationsRead > ORIGINAL_MUTATIONS_MAX) return 'too-many-originals';
  const offset = lookups.offsetOf(operation.of);
  const mutations = typeof offset === 'number' ? lookups.mutationsAt(offset) : offset;
  if (mutations === undefined || isGone(mutations)) return [];
  if (typeof mutations === 'string') return mutations;
  draft.mutationsRead += mutations.length;
  const legs = legsIn(mutations);
  const isDelegated = grant !== undefined && isDelegatedRefund(grant, operation) && !hasReversals(legs);
  const { amounts } = operation;
  const posted = amounts === undefined || returnsWhole(legs, amounts) ? legs : legs.filter((_, at) => amounts[at] !== 0n);
  return posted.map((leg) => ({ ...opposite(leg, draft), isDelegated }));
}

function probe(operation: Reverse, { pending, lookups }: ProbeContext): void {
  const probeState = (original: number) => pending.pendingReversal(original) ?? lookups.reversalState(original);
  const offset = lookups.offsetOf(operation.of);
  if (typeof offset !== 'number') return;
  probeState(offset);
  // The originals of a pending refund have pending states, and need no lookup.
  const mutations = lookups.probeMutations(offset);
  if (operation.reinstate && mutations.length <= PROBED_MUTATIONS_MAX)
    for (const refunded of refundsIn(mutations)) probeState(refunded.offset);
}
