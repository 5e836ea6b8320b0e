// The rules of the operations on holds. docs/internals/accounts.md explains expiry and late clearings.

import { byteString } from '#model/bytes.js';
import type { ByteString, HoldId } from '../vocabulary/accounts.ts';
import { assert, defined } from '../vocabulary/assert.ts';
import { type Mutation, placementIn, tagsIn } from '../vocabulary/effects.ts';
import { checkSpending, countSpending, withinBudgets } from './budget-rules.ts';
import { checkHoldId, checkRight, type Movement, movementBetween } from './grant-checks.ts';
import { type EndedHold, type Hold, isDue } from './holds.ts';
import { checkMovement, checkNotClosed, largestAllowed } from './movement-checks.ts';
import { NO_RIGHT, type OperationRules, type ProbeContext, type RightCheck } from './operation-rules.ts';
import {
  declined,
  type Failure,
  isGone,
  LOOKUP_NEEDED,
  type LookupOutcome,
  type OperationOf,
  type RuleContext,
  type Undecided,
  type UnreadableLegs,
} from './rule-context.ts';

/** A request examines about this many earlier mutations for the details of ended holds. */
const DETAIL_MUTATIONS_MAX = 32 * 1024;
const ENDED_REASONS = { captured: 'HOLD_CAPTURED', released: 'HOLD_RELEASED', expired: 'HOLD_EXPIRED' } as const;

type HoldOperation = OperationOf<'hold' | 'adjust' | 'capture' | 'release' | 'expire'>;

const ownsHold: RightCheck<HoldOperation> = (operation, grant) => checkHoldId(grant, operation.hold.id);
const HELD_MOVEMENT = { subject: 'the hold', movements };

export const HOLD: OperationRules<'hold'> = {
  run: hold,
  rights: {
    hold: ownsHold,
    from: ({ from }, grant) => checkRight(grant, 'debit', from),
    to: ({ to }, grant) => checkRight(grant, 'credit', to),
    upTo: ({ upTo, from }, grant) => (upTo ? checkRight(grant, 'read', from) : undefined),
    amount: NO_RIGHT,
    atLeast: NO_RIGHT,
    expiresInMs: NO_RIGHT,
    expiresAt: NO_RIGHT,
  },
  indirect: null,
  probe,
};

export const ADJUST: OperationRules<'adjust'> = {
  run: adjust,
  rights: { hold: ownsHold, by: NO_RIGHT, expiresAt: NO_RIGHT },
  indirect: HELD_MOVEMENT,
  probe,
};

export const CAPTURE: OperationRules<'capture'> = {
  run: capture,
  rights: { hold: ownsHold, amount: NO_RIGHT, keepRest: NO_RIGHT, excess: NO_RIGHT },
  indirect: HELD_MOVEMENT,
  probe,
};

export const RELEASE: OperationRules<'release'> = { run: release, rights: { hold: ownsHold }, indirect: HELD_MOVEMENT, probe };

export const EXPIRE: OperationRules<'expire'> = {
  run: expire,
  rights: { hold: () => 'only the leader expires a hold' },
  indirect: null,
  probe,
};

function hold(operation: OperationOf<'hold'>, context: RuleContext): Failure | undefined {
  const { draft, timestamp } = context;
  const { upTo, atLeast = 1n, expiresInMs } = operation;
  const existing = findHold(operation.hold, context);
  if (existing !== undefined) return existing === LOOKUP_NEEDED ? existing : declined('HOLD_EXISTS');
  const from = draft.account(operation.from);
  if (from === undefined) return declined('UNKNOWN_ACCOUNT', operation.from);
  const to = draft.account(operation.to);
  if (to === undefined) return declined('UNKNOWN_ACCOUNT', operation.to);
  const amount = upTo ? withinBudgets(from, largestAllowed(from, to, operation.amount), context) : operation.amount;
  const failure = checkSpending(from, to, upTo && amount < atLeast ? atLeast : amount, context);
  if (failure !== undefined) return failure;
  const expiresAt = expiresInMs === undefined ? expiryOf(operation) : timestamp + expiresInMs;
  const [digest, id] = [byteString(operation.hold.digest), operation.hold.id];
  draft.placeHold({ digest, id, from: from.number, to: to.number, amount, expiresAt, placedAt: draft.offset, tags: '' });
  countSpending(from, amount, context);
  return undefined;
}

function adjust(operation: OperationOf<'adjust'>, context: RuleContext): Failure | undefined {
  const { draft } = context;
  const { by } = operation;
  const held = usableHold({ hold: operation.hold, amount: by < 0n ? -by : by }, context);
  if (typeof held === 'string' || 'reason' in held) return held;
  const amount = held.amount + by;
  if (amount < 0n) return declined('EXCEEDS_HOLD');
  const failure = by > 0n ? checkSpending(draft.accountAt(held.from), draft.accountAt(held.to), by, context) : undefined;
  if (failure !== undefined) return failure;
  if (by > 0n) countSpending(draft.accountAt(held.from), by, context);
  if (by < 0n && amount === 0n) draft.changeHold(held, 'released', 0n);
  else draft.adjustHold(held, { amount, expiresAt: expiryOf(operation) ?? held.expiresAt });
  return undefined;
}

/** For the held amount, limits, budgets, overflow and `frozen` were checked when it was reserved. */
function capture(operation: OperationOf<'capture'>, context: RuleContext): Failure | undefined {
  const { draft, lookups, grant } = context;
  const force = operation.excess === 'forced';
  const found = findHold(operation.hold, context);
  const isUncaptured = typeof found === 'object' && ('state' in found ? found.state !== 'captured' : countsAsExpired(found, context));
  const isCleared = isUncaptured && 'state' in found && (found.isCleared ?? lookups.isCleared(byteString(operation.hold.digest)));
  if (isCleared === LOOKUP_NEEDED) return isCleared;
  if (force && isUncaptured && !isCleared) return clearLate(operation, found, context);
  const held = usableHold(operation, context);
  if (typeof held === 'string') return held;
  if ('reason' in held) return isCleared ? declined('HOLD_CAPTURED') : held;
  const { amount = held.amount, keepRest } = operation;
  if (amount > held.amount && operation.excess === undefined) return declined('EXCEEDS_HOLD');
  const from = draft.accountAt(held.from);
  const to = draft.accountAt(held.to);
  const excess = amount - held.amount;
  const checkExcess = () => (force ? checkMovement(from, to, excess, { force, grant }) : checkSpending(from, to, excess, context));
  const failure = excess > 0n ? checkExcess() : checkNotClosed(from, to);
  if (failure !== undefined) return failure;
  if (excess > 0n) countSpending(from, excess, context);
  draft.changeHold(held, keepRest && amount < held.amount ? 'open' : 'captured', amount);
  draft.post(from, to, amount, { isForced: force });
  return undefined;
}

function release(operation: OperationOf<'release'>, context: RuleContext): Failure | undefined {
  const held = usableHold(operation, context);
  if (typeof held === 'string' || 'reason' in held) return held;
  context.draft.changeHold(held, 'released', 0n);
  return undefined;
}

function expire(operation: OperationOf<'expire'>, { draft, timestamp }: RuleContext): undefined {
  const held = draft.hold(byteString(operation.hold.digest));
  assert(held !== undefined && 'id' in held && isDue(held, timestamp), 'only an open hold that is due expires');
  draft.inheritedTags.add(held.tags);
  draft.changeHold(held, 'expired', 0n);
}

/** Posts a forced leg against a hold that reserves nothing any more. A hold that is due is expired first. */
function clearLate(operation: OperationOf<'capture'>, found: Hold | EndedHold, context: RuleContext): Failure | undefined {
  const { draft } = context;
  const { amount } = operation;
  // In a closed period the request is declined instead, with the details of its hold.
  if (amount === undefined || operation.keepRest)
    return usableHold(operation, context) === LOOKUP_NEEDED ? LOOKUP_NEEDED : 'incomplete-clearing';
  const ended = 'state' in found ? found : draft.changeHold(found, 'expired', 0n);
  assert('state' in ended, 'an expired hold has ended');
  const held = 'state' in found ? lastStateOf(operation.hold, found, context) : found;
  if (typeof held === 'string') return held;
  const from = draft.accountAt(held.from);
  const to = draft.accountAt(held.to);
  draft.inheritedTags.add(held.tags);
  draft.attempts.push({ from: from.id, to: to.id, amount });
  const failure = checkMovement(from, to, amount, { force: true, grant: context.grant });
  if (failure !== undefined) return failure;
  if (amount > 0n) countSpending(from, amount, context);
  draft.clearHold(held, ended, amount);
  draft.post(from, to, amount, { isForced: true });
  return undefined;
}

/** An ended hold just before its end. It lacks its tags if its placement is compacted or lost. */
function lastStateOf(hold: HoldId, { last, placedAt, endedAt }: EndedHold, context: RuleContext): Hold | Undecided {
  const { draft, lookups } = context;
  if (last !== undefined) return last;
  const placement = placedAt === 0 ? [] : clearingSource(placedAt, context);
  if (typeof placement === 'string' && !isGone(placement)) return placement;
  const end = clearingSource(endedAt, context);
  if (typeof end === 'string') return isGone(end) ? `hold-${end}` : end;
  const { id, from, to, amount, expiresAt } = defined(lookups.holdsAt(endedAt)?.get(hold.id), 'the end of a hold');
  const numberOf = (account: ByteString): number => defined(draft.account(account), 'an account of a hold').number;
  const tags = isGone(placement) ? '' : tagsIn(placement);
  return { digest: byteString(hold.digest), id, from: numberOf(from), to: numberOf(to), amount, expiresAt, placedAt, tags };
}

/** The mutations of an applied transaction. They stay in memory until the request is decided, so they count once. */
function clearingSource(offset: number, { draft, lookups }: RuleContext): readonly Mutation[] | Undecided {
  draft.clearingSources ??= new Set();
  if (draft.clearingSources.has(offset)) return lookups.mutationsAt(offset);
  // One late clearing reads two transactions, and cannot be split.
  if (draft.clearingSources.size >= 2 && draft.mutationsRead >= DETAIL_MUTATIONS_MAX) return 'too-many-clearings';
  const mutations = lookups.mutationsAt(offset);
  if (typeof mutations !== 'string') draft.mutationsRead += mutations.length;
  draft.clearingSources.add(offset);
  return mutations;
}

function movements(operation: HoldOperation, context: RuleContext, placed: ReadonlyMap<ByteString, Movement>): Movement[] | Undecided {
  const found = findHold(operation.hold, context);
  const last = typeof found === 'object' && 'state' in found ? lastStateOf(operation.hold, found, context) : found;
  if (last === 'hold-compacted' || last === 'hold-lost') return [];
  if (last !== undefined) return typeof last === 'string' ? last : [movementBetween(context.draft, last)];
  const placement = placed.get(operation.hold.id);
  return placement === undefined ? [] : [placement];
}

/** The check of a grant also reads the end of a hold. */
function probe(operation: HoldOperation, { pending, lookups, isScoped }: ProbeContext): void {
  const digest = byteString(operation.hold.digest);
  const found = pending.hold(digest) ?? lookups.endedHold(digest);
  if (operation.kind === 'hold' || typeof found !== 'object' || !('state' in found)) return;
  lookups.probeMutations(found.placedAt);
  if (isScoped) lookups.probeMutations(found.endedAt);
  if (operation.kind !== 'capture' || found.state === 'captured') return;
  lookups.isCleared(digest);
  if (operation.excess === 'forced') lookups.probeMutations(found.endedAt);
}

function findHold(hold: HoldId, { draft, lookups }: RuleContext): LookupOutcome<Hold | EndedHold | undefined> {
  const digest = byteString(hold.digest);
  return draft.hold(digest) ?? lookups.endedHold(digest);
}

/** A hold past its expiry time is treated as expired, even if its expiry transaction has not been proposed yet. */
function usableHold(operation: { readonly hold: HoldId; readonly amount?: bigint | undefined }, context: RuleContext): Hold | Failure {
  const { draft } = context;
  const held = findHold(operation.hold, context);
  if (held === LOOKUP_NEEDED) return held;
  const placement = held !== undefined && 'state' in held ? placementOf(byteString(operation.hold.digest), held, context) : held;
  if (placement === LOOKUP_NEEDED) return placement;
  // A decline lacks its details rather than wait for history that is unreadable.
  const placed = typeof placement === 'string' ? undefined : placement;
  const accounts = placed && { from: draft.accountAt(placed.from).id, to: draft.accountAt(placed.to).id };
  draft.attempts.push({ ...accounts, amount: operation.amount ?? placed?.amount });
  if (placed !== undefined) draft.inheritedTags.add(placed.tags);
  if (held === undefined) return declined('UNKNOWN_HOLD');
  if ('state' in held) return declined(ENDED_REASONS[held.state]);
  return countsAsExpired(held, context) ? declined('HOLD_EXPIRED') : held;
}

function countsAsExpired(held: Hold, { timestamp, isPaused }: RuleContext): boolean {
  return !isPaused && isDue(held, timestamp);
}

/** An ended hold as it was placed. `undefined` if that offset is unknown, or the request has read too much. */
function placementOf(digest: ByteString, { placedAt }: EndedHold, context: RuleContext): LookupOutcome<Hold | UnreadableLegs | undefined> {
  const { draft, lookups } = context;
  if (placedAt === 0 || draft.mutationsRead >= DETAIL_MUTATIONS_MAX) return undefined;
  const mutations = placedAt === draft.offset ? draft.mutations : lookups.mutationsAt(placedAt);
  if (typeof mutations === 'string') return mutations;
  draft.mutationsRead += mutations.length;
  const placed = placementIn(mutations, digest);
  return placed && { ...placed, placedAt, tags: tagsIn(mutations) };
}

/** The log cannot record a time before 1970. */
function expiryOf({ expiresAt }: { readonly expiresAt?: number | undefined }): number | undefined {
  return expiresAt === undefined ? undefined : Math.max(0, expiresAt);
}
