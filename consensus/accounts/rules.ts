// The rules of accounts: what each operation does, and in which order its reasons for a decline are checked. A pure
// function of the operations, the earlier state and the timestamp. Only the leader runs it.
import {
  type AccountOperation,
  AMOUNT_MAX,
  type ByteString,
  type Decline,
  type DeclineReason,
  type HoldId,
} from '../vocabulary/accounts.ts';
import { assert, unreachable } from '../vocabulary/assert.ts';
import { EFFECTS_BYTES_MAX } from '../vocabulary/batch.ts';
import type { Key } from '../vocabulary/types.ts';
import { byteString } from './bytes.ts';
import type { Draft, DraftAccount } from './draft.ts';
import { LEG_BYTES, legsIn, type Posting, tagsIn } from './effects.ts';
import type { EndedHold, Hold } from './holds.ts';
import { settingsOf } from './settings.ts';

/** How far a value date may be ahead of the timestamp, to allow for the client's clock. Reads depend on this bound. */
export const FUTURE_DATE_MS_MAX = 60_000;

/** The result is not in memory, and must first be read from the key index or the log. */
export const LOOKUP_NEEDED = 'lookup-needed';
export type LookupOutcome<T> = T | typeof LOOKUP_NEEDED;

/** The lookups that the rules need from the key index and the log. */
export interface RuleLookups {
  /** `undefined`: no hold with this digest has ended in an applied transaction. */
  endedHold(digest: ByteString): LookupOutcome<EndedHold | undefined>;
  /** The offset of the applied or pending transaction with this key. `undefined` if there is none or it is a void. */
  offsetOf(key: Key): LookupOutcome<number | undefined | 'compacted'>;
  /** Whether an applied transaction has reversed the one at this offset. */
  isReversed(offset: number): LookupOutcome<boolean>;
  postingsAt(offset: number): LookupOutcome<readonly Posting[] | UnreadableLegs>;
}

export interface RuleContext {
  readonly draft: Draft;
  readonly lookups: RuleLookups;
  /** The timestamp of the entry that will hold the transaction. */
  readonly timestamp: number;
  /** The value date, if the request has one. */
  readonly effectiveAt?: number | undefined;
}

/** The reason why the operations can be neither accepted nor declined. The key stays unused. */
export type Undecided = typeof LOOKUP_NEEDED | UnreadableLegs | 'too-large' | 'future-close';

/** Why the legs of a transaction cannot be read. Only `compacted` is permanent. */
export type UnreadableLegs = 'compacted' | 'unavailable' | 'archive-unavailable';

/** In a decline, `leg` is relative to the first leg of the operation. */
type Failure = Decline | Undecided;
type OperationOf<Kind> = Extract<AccountOperation, { readonly kind: Kind }>;

/** A decline examines about this many earlier postings for its details. Several operations fail in a closed period. */
const DETAIL_POSTINGS_MAX = 32 * 1024;
const POSTING_KINDS: readonly AccountOperation['kind'][] = ['leg', 'capture', 'reverse'];
const ENDED_REASONS = { captured: 'HOLD_CAPTURED', released: 'HOLD_RELEASED', expired: 'HOLD_EXPIRED' } as const;

/** Runs the operations on the draft, in order. Unless the result is `undefined`, the draft must be discarded. */
export function runOperations(operations: readonly AccountOperation[], context: RuleContext): Decline | Undecided | undefined {
  const { draft, timestamp, effectiveAt = timestamp } = context;
  if (operations.some((operation) => operation.kind === 'closePeriod' && operation.before > timestamp)) return 'future-close';
  const firstPosting = draft.isClosed(effectiveAt) ? operations.findIndex(({ kind }) => POSTING_KINDS.includes(kind)) : -1;
  if (firstPosting >= 0) return declineClosed(operations.slice(0, firstPosting + 1), context);
  let leg = 0;
  for (const operation of operations) {
    const legsBefore = draft.legCount;
    const failure = run(operation, context);
    if (failure !== undefined) return typeof failure === 'string' ? failure : { ...failure, leg: leg + failure.leg };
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
  return { ...declined('PERIOD_CLOSED'), leg: operations.length - 1 };
}

function run(operation: AccountOperation, context: RuleContext): Failure | undefined {
  context.draft.attempts = 'from' in operation ? [operation] : [];
  switch (operation.kind) {
    case 'leg':
      return transfer(operation, context.draft);
    case 'open':
      return open(operation, context.draft);
    case 'update':
      return update(operation, context.draft);
    case 'hold':
      return hold(operation, context);
    case 'capture':
      return capture(operation, context);
    case 'release':
      return release(operation, context);
    case 'expire':
      return expire(operation, context);
    case 'reverse':
      return reverse(operation, context);
    case 'closePeriod':
      context.draft.close(operation.before);
      return undefined;
    case 'adjust':
    case 'require':
      return 'unavailable';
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

function transfer(leg: OperationOf<'leg'>, draft: Draft): Failure | undefined {
  const from = draft.account(leg.from);
  if (from === undefined) return declined('UNKNOWN_ACCOUNT', leg.from);
  const to = draft.account(leg.to);
  if (to === undefined) return declined('UNKNOWN_ACCOUNT', leg.to);
  const amount = leg.upTo ? largestAllowed(from, to, leg.amount) : leg.amount;
  const failure = checkMovement(from, to, amount, leg);
  if (failure === undefined) draft.post(from, to, amount, { isForced: leg.force });
  return failure;
}

function hold(operation: OperationOf<'hold'>, context: RuleContext): Failure | undefined {
  const { draft, lookups, timestamp } = context;
  const { amount, expiresInMs } = operation;
  const digest = byteString(operation.hold.digest);
  const existing = draft.hold(digest) ?? lookups.endedHold(digest);
  if (existing !== undefined) return existing === LOOKUP_NEEDED ? existing : declined('HOLD_EXISTS');
  const from = draft.account(operation.from);
  if (from === undefined) return declined('UNKNOWN_ACCOUNT', operation.from);
  const to = draft.account(operation.to);
  if (to === undefined) return declined('UNKNOWN_ACCOUNT', operation.to);
  const failure = checkMovement(from, to, amount);
  if (failure !== undefined) return failure;
  const expiresAt = expiresInMs === undefined ? undefined : timestamp + expiresInMs;
  draft.placeHold({ digest, id: operation.hold.id, from: from.number, to: to.number, amount, expiresAt, placedAt: draft.offset, tags: '' });
  return undefined;
}

/** Limits, overflow and `frozen` were checked when the hold was placed. */
function capture(operation: OperationOf<'capture'>, context: RuleContext): Failure | undefined {
  const { draft } = context;
  const held = usableHold(operation, context);
  if (typeof held === 'string' || 'reason' in held) return held;
  const { amount = held.amount, keepRest } = operation;
  if (amount > held.amount) return declined('EXCEEDS_HOLD');
  const from = draft.accountAt(held.from);
  const to = draft.accountAt(held.to);
  const failure = checkNotClosed(from, to);
  if (failure !== undefined) return failure;
  draft.changeHold(held, keepRest && amount < held.amount ? 'open' : 'captured', amount);
  draft.post(from, to, amount);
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

function reverse(operation: OperationOf<'reverse'>, { draft, lookups }: RuleContext): Failure | undefined {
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
    const failure = isReversed ? declined('ALREADY_REVERSED') : checkMovement(from, to, amount, operation);
    if (failure !== undefined) return { ...failure, leg };
    draft.post(from, to, amount, { isReversal: true, isForced: operation.force });
  }
  draft.markReversed(offset, operation.of);
  return undefined;
}

/** A hold past its expiry time is treated as expired, even if its expiry transaction has not been proposed yet. */
function usableHold(operation: { readonly hold: HoldId; readonly amount?: bigint | undefined }, context: RuleContext): Hold | Failure {
  const { draft, lookups, timestamp } = context;
  const digest = byteString(operation.hold.digest);
  const held = draft.hold(digest) ?? lookups.endedHold(digest);
  if (held === LOOKUP_NEEDED) return held;
  const placed = held !== undefined && 'state' in held ? placementOf(digest, held, context) : held;
  if (placed === LOOKUP_NEEDED) return placed;
  const accounts = placed && { from: draft.accountAt(placed.from).id, to: draft.accountAt(placed.to).id };
  draft.attempts.push({ ...accounts, amount: operation.amount ?? placed?.amount });
  if (placed !== undefined) draft.inheritedTags.add(placed.tags);
  if (held === undefined) return declined('UNKNOWN_HOLD');
  if ('state' in held) return declined(ENDED_REASONS[held.state]);
  return isDue(held, timestamp) ? declined('HOLD_EXPIRED') : held;
}

/** An ended hold as it was placed, for the details of a decline. `undefined` if that transaction is unreadable. */
function placementOf(digest: ByteString, { placedAt }: EndedHold, { draft, lookups }: RuleContext): LookupOutcome<Hold | undefined> {
  if (placedAt === 0 || draft.postingsRead >= DETAIL_POSTINGS_MAX) return undefined;
  const postings: ReturnType<RuleLookups['postingsAt']> = placedAt === draft.offset ? draft.postings : lookups.postingsAt(placedAt);
  if (typeof postings === 'string') return postings === LOOKUP_NEEDED ? postings : undefined;
  draft.postingsRead += postings.length;
  const placement = postings.filter((posting) => posting.kind === 'hold').find(({ hold }) => hold.digest === digest);
  return placement && { ...placement.hold, placedAt, tags: tagsIn(postings) };
}

function isDue({ expiresAt }: Hold, timestamp: number): boolean {
  return expiresAt !== undefined && timestamp >= expiresAt;
}

/** The checks of a leg or a new hold, in the documented order. */
function checkMovement(
  from: DraftAccount,
  to: DraftAccount,
  amount: bigint,
  { force }: { readonly force?: boolean | undefined } = {},
): Decline | undefined {
  assert(from !== to, 'a leg has two different accounts');
  if (from.settings.asset !== to.settings.asset) return declined('ASSET_MISMATCH', from.id);
  const closed = checkNotClosed(from, to);
  if (closed !== undefined) return closed;
  if (from.settings.status === 'frozen' && !force) return declined('ACCOUNT_FROZEN', from.id);
  if (from.debits + from.heldDebits + amount > AMOUNT_MAX) return declined('OVERFLOW', from.id);
  if (to.credits + to.heldCredits + amount > AMOUNT_MAX) return declined('OVERFLOW', to.id);
  if (force) return undefined;
  if (amount > spendable(from, amount)) return declined('INSUFFICIENT_FUNDS', from.id);
  if (amount > receivable(to, amount)) return declined('LIMIT_EXCEEDED', to.id);
  return undefined;
}

function checkNotClosed(from: DraftAccount, to: DraftAccount): Decline | undefined {
  if (from.settings.status === 'closed') return declined('ACCOUNT_CLOSED', from.id);
  return to.settings.status === 'closed' ? declined('ACCOUNT_CLOSED', to.id) : undefined;
}

function largestAllowed(from: DraftAccount, to: DraftAccount, amount: bigint): bigint {
  return receivable(to, spendable(from, amount));
}

/** How much of `amount` the lower limit allows. Held debits count, and held credits do not. */
function spendable({ settings: { min }, credits, debits, heldDebits }: DraftAccount, amount: bigint): bigint {
  return min === null ? amount : clamp(credits - debits - heldDebits - min, amount);
}

/** How much of `amount` the upper limit allows. Held credits count, and held debits do not. */
function receivable({ settings: { max }, credits, debits, heldCredits }: DraftAccount, amount: bigint): bigint {
  return max === null ? amount : clamp(max - (credits - debits) - heldCredits, amount);
}

function clamp(headroom: bigint, amount: bigint): bigint {
  if (headroom >= amount) return amount;
  return headroom > 0n ? headroom : 0n;
}

function declined(reason: DeclineReason, account: ByteString = ''): Decline {
  return { reason, leg: 0, account };
}
