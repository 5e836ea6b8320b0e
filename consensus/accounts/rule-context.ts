// What the rules of accounts can read, and how they report a failure.

import type { AccountOperation, ByteString, Decline, DeclineReason } from '../vocabulary/accounts.ts';
import type { Mutation } from '../vocabulary/effects.ts';
import type { Key } from '../vocabulary/types.ts';
import type { Calendar } from './calendar.ts';
import type { Draft } from './draft.ts';
import type { Grant } from './grant.ts';
import type { EndedHold } from './holds.ts';
import type { ReportedHolds } from './reported-holds.ts';
import type { ReversalState } from './reversal-state.ts';

/** The result is not in memory, and must first be read from the key index or the log. */
export const LOOKUP_NEEDED = 'lookup-needed';
export type LookupOutcome<T> = T | typeof LOOKUP_NEEDED;

/** The lookups that the rules need from the key index and the log. */
export interface RuleLookups {
  /** `undefined`: no hold with this digest has ended in an applied transaction. */
  endedHold(digest: ByteString): LookupOutcome<EndedHold | undefined>;
  /** Whether an applied transaction has posted a late clearing against the hold. */
  isCleared(digest: ByteString): LookupOutcome<boolean>;
  /** The offset of the applied or pending transaction with this key. `undefined` if there is none or it is a void. */
  offsetOf(key: Key): LookupOutcome<number | undefined | 'compacted'>;
  /** What applied transactions have returned of the one at this offset. */
  reversalState(offset: number): LookupOutcome<ReversalState | UnreadableLegs>;
  /** Includes `reversalState` of this offset in the next round of lookups, if there is one. */
  probeStateLater(offset: number): void;
  mutationsAt(offset: number): LookupOutcome<readonly Mutation[] | UnreadableLegs>;
  /** Requests the mutations at this offset, unless it is 0 or pending. Returns those that are already loaded. */
  probeMutations(offset: number): readonly Mutation[];
  /** The holds that an applied transaction changed, if any. `mutationsAt` must have returned its mutations. */
  holdsAt(offset: number): ReportedHolds | undefined;
}

export interface RuleContext {
  readonly draft: Draft;
  readonly lookups: RuleLookups;
  /** The timestamp of the entry that will hold the transaction. */
  readonly timestamp: number;
  /** The time at which budgets count the transaction: its timestamp, or the original one of a replay. */
  readonly calendar: Calendar;
  /** The value date, if the request has one. */
  readonly effectiveAt?: number | undefined;
  /** The rights of the caller, if it is scoped. */
  readonly grant?: Grant | undefined;
  /** The transaction was acknowledged before a restore, possibly by a release that refused fewer refunds. */
  readonly isReplay?: boolean;
  /** The partition is paused after a restore, so no open hold counts as expired, and no budget is enforced. */
  readonly isPaused?: boolean;
}

/** The reason why the operations can be neither accepted nor declined. The key stays unused. */
export type Undecided =
  | typeof LOOKUP_NEEDED
  | UnreadableLegs
  | 'too-large'
  | 'future-close'
  | 'other-effects'
  | 'hold-compacted'
  | 'refunds-compacted'
  | 'hold-lost'
  | 'refunds-lost'
  | 'too-many-clearings'
  | 'too-many-originals'
  | DependentRefusal;

/** A refusal that may depend on a pending transaction. */
export type DependentRefusal =
  | 'incomplete-clearing'
  | 'unknown-zone'
  | 'mixed-original'
  | 'circular-original'
  | 'topped-up-payer'
  | 'contains-refund'
  | 'wrong-amounts'
  | 'too-many-refunded-legs'
  | 'too-many-refunds';

/** Why the legs of a transaction cannot be read. `lost`: its entry is corrupt, and has no intact copy. */
export type UnreadableLegs = 'compacted' | 'lost' | 'unavailable' | 'archive-unavailable';

/** Whether waiting will not make the transaction readable. */
export function isGone(outcome: unknown): outcome is 'compacted' | 'lost' {
  return outcome === 'compacted' || outcome === 'lost';
}

/** In a decline, `leg` is relative to the first leg of the operation. */
export type Failure = Decline | Undecided;
export type OperationOf<Kind> = Extract<AccountOperation, { readonly kind: Kind }>;

export function declined(reason: DeclineReason, account: ByteString = ''): Decline {
  return { reason, leg: 0, account };
}
