// What the leader has read from the key index and the log to decide the account operations of one client message.
// Records and mutations are immutable, so a positive result stays valid. A negative one can expire (named-keys.ts).

import { rulesOf } from '../accounts/operations.ts';
import type { ReportedHolds } from '../accounts/reported-holds.ts';
import { lastStepsIn } from '../accounts/reversal-state.ts';
import type { UnreadableLegs } from '../accounts/rule-context.ts';
import type { AccountOperation } from '../vocabulary/accounts.ts';
import { defined } from '../vocabulary/assert.ts';
import type { Mutation, ReversalStep } from '../vocabulary/effects.ts';
import type { NamedKeyLookup } from './admission.ts';

export class AccountLookup {
  /** Keyed by the id as a byte string. */
  readonly records = new Map<string, NamedKeyLookup>();
  /** Keyed by the offset of a transaction to be reversed, or of one that placed or ended a hold. */
  readonly mutations = new Map<number, readonly Mutation[] | UnreadableLegs>();
  /** The holds in the outcomes of those transactions, if they changed any. */
  readonly holds = new Map<number, ReportedHolds>();
  /** Offsets whose mutations the rules have missed. A probe cannot foresee a hold that ends in the same request. */
  readonly missed = new Set<number>();
  /** The originals whose reversal states the rules need, and which no probe lists. */
  readonly unprobed = new Set<number>();
  readonly #steps = new Map<readonly Mutation[], Map<number, ReversalStep>>();

  /** One transaction can have steps of thousands of originals, so its mutations are indexed once. */
  lastStepIn(mutations: readonly Mutation[], original: number): ReversalStep {
    const steps = this.#steps.get(mutations) ?? lastStepsIn(mutations);
    this.#steps.set(mutations, steps);
    return defined(steps.get(original), 'the mutation of a recorded step');
  }

  forgetTransactions(): void {
    this.mutations.clear();
    this.holds.clear();
    this.#steps.clear();
  }
}

/** The lookups that are required before account operations can be decided. */
export interface RequiredLookups {
  /** Keyed by the id as a byte string. */
  readonly ids: Map<string, Uint8Array>;
  /** The offsets of the transactions whose mutations are needed. */
  readonly offsets: Set<number>;
}

/** Whether the decision can depend on the key index or the log. */
export function needsAccountLookup(operation: AccountOperation): boolean {
  return rulesOf(operation).probe !== null;
}
