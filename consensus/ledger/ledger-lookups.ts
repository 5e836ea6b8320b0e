// Serves the lookups that the account rules need, from the ledger's memory and from what the leader has read from disk.
// It can also list the lookups that a request still requires, so that they can run in one batch.

import { byteString } from '#model/bytes.js';
import { clearedHoldId, endedHoldId, endedHoldOf, reversedId, stepId, stepIsEmpty } from '../accounts/derived-records.ts';
import type { EndedHold } from '../accounts/holds.ts';
import type { PendingAccounts } from '../accounts/pending-accounts.ts';
import { type ReportedHolds, reportedHolds } from '../accounts/reported-holds.ts';
import { INTACT, lastStepNumber, lastStepsIn, REVERSED, type ReversalState } from '../accounts/reversal-state.ts';
import { isGone, LOOKUP_NEEDED, type LookupOutcome, type RuleLookups, type UnreadableLegs } from '../accounts/rule-context.ts';
import type { ByteString } from '../vocabulary/accounts.ts';
import { defined } from '../vocabulary/assert.ts';
import { type Mutation, readMutations } from '../vocabulary/effects.ts';
import type { Key, Replay } from '../vocabulary/types.ts';
import type { AccountLookup, RequiredLookups } from './account-lookup.ts';
import type { NamedKeyLookup } from './admission.ts';
import type { KeyHolder } from './overlay.ts';

export interface LookupSources {
  readonly pending: () => PendingAccounts;
  readonly appliedOffset: () => number;
  readonly holderOf: (key: Key, lookup: NamedKeyLookup | undefined) => LookupOutcome<KeyHolder | undefined>;
  readonly isEvicted: (key: Key) => boolean;
}

interface LookupOptions {
  readonly wanted?: RequiredLookups;
  readonly replay: Replay | undefined;
}

export class LedgerLookups implements RuleLookups {
  readonly #sources: LookupSources;
  readonly #lookup: AccountLookup | undefined;
  /** If set, lookups that have no result yet are added to it. */
  readonly #wanted: RequiredLookups | undefined;
  readonly #supplied: Replay['earlier'] | undefined;
  /** The last transaction whose mutations were needed, and are neither retained nor supplied. */
  goneOffset: number | undefined;

  constructor(sources: LookupSources, lookup: AccountLookup | undefined, { wanted, replay }: LookupOptions) {
    this.#supplied = replay?.earlier;
    this.#sources = sources;
    this.#lookup = lookup;
    this.#wanted = wanted;
  }

  probeMutations(offset: number): readonly Mutation[] {
    const mutations = offset > 0 && offset <= this.#sources.appliedOffset() ? this.mutationsAt(offset) : [];
    return typeof mutations === 'string' ? [] : mutations;
  }

  endedHold(digest: ByteString): LookupOutcome<EndedHold | undefined> {
    const record = this.#holderOf({ kind: 'named', id: endedHoldId(digest) });
    return typeof record === 'object' ? { ...endedHoldOf(record.content as Uint8Array), endedAt: record.offset } : record;
  }

  isCleared(digest: ByteString): LookupOutcome<boolean> {
    return this.#hasRecord(clearedHoldId(digest));
  }

  offsetOf(key: Key): LookupOutcome<number | undefined | 'compacted'> {
    const holder = this.#holderOf(key);
    if (holder === undefined) return this.#sources.isEvicted(key) ? 'compacted' : undefined;
    if (holder === LOOKUP_NEEDED) return holder;
    return holder.isVoid ? undefined : holder.offset;
  }

  /** The search continues past a missing result, so that one round makes all the lookups that it probably needs. */
  reversalState(offset: number): LookupOutcome<ReversalState | UnreadableLegs> {
    if (offset > this.#sources.appliedOffset()) return INTACT;
    let last: KeyHolder | undefined;
    let isComplete = true;
    const number = lastStepNumber((step) => {
      const record = this.#holderOf({ kind: 'named', id: stepId(offset, step) });
      if (record === LOOKUP_NEEDED) isComplete = false;
      if (typeof record === 'object') last = record;
      return typeof record === 'object';
    });
    // The first step is usually the last. Any other is read from the log only once it is known to be.
    if (!isComplete && number > 1) return LOOKUP_NEEDED;
    const state = last === undefined ? this.#stateWithoutSteps(offset) : this.#stateAfter(last, { offset, number });
    return isComplete ? state : LOOKUP_NEEDED;
  }

  #stateWithoutSteps(offset: number): LookupOutcome<ReversalState> {
    const isReversed = this.#hasRecord(reversedId(offset));
    if (isReversed === LOOKUP_NEEDED) return isReversed;
    return isReversed ? REVERSED : INTACT;
  }

  #stateAfter(step: KeyHolder, { offset, number }: { offset: number; number: number }): LookupOutcome<ReversalState | UnreadableLegs> {
    if (stepIsEmpty(step.content as Uint8Array)) return { ...REVERSED, number };
    const mutations = this.mutationsAt(step.offset);
    if (typeof mutations === 'string') return mutations;
    // Unlike the log, a replay can supply a transaction that lacks the step.
    if (this.#supplied?.has(step.offset)) return lastStepsIn(mutations).get(offset) ?? 'compacted';
    return defined(this.#lookup, 'the lookup of loaded mutations').lastStepIn(mutations, offset);
  }

  probeStateLater(offset: number): void {
    this.#lookup?.unprobed.add(offset);
  }

  mutationsAt(offset: number): LookupOutcome<readonly Mutation[] | UnreadableLegs> {
    if (offset > this.#sources.appliedOffset()) return this.#sources.pending().mutationsAt(offset);
    const mutations = this.#lookup?.mutations.get(offset);
    if (mutations === undefined) (this.#wanted?.offsets ?? this.#lookup?.missed)?.add(offset);
    if (!isGone(mutations)) return mutations ?? LOOKUP_NEEDED;
    const supplied = this.#supplied?.get(offset);
    // The outcome of the replay already has the tags that it has inherited.
    if (supplied !== undefined) return readMutations(supplied.mutations).filter(({ kind }) => kind !== 'tags');
    this.goneOffset = offset;
    return mutations;
  }

  holdsAt(offset: number): ReportedHolds | undefined {
    const supplied = this.#supplied?.get(offset);
    return this.#lookup?.holds.get(offset) ?? (supplied && reportedHolds(supplied.outcome));
  }

  #hasRecord(id: Uint8Array): LookupOutcome<boolean> {
    const record = this.#holderOf({ kind: 'named', id });
    return record === LOOKUP_NEEDED ? record : record !== undefined;
  }

  #holderOf(key: Key): LookupOutcome<KeyHolder | undefined> {
    const text = byteString(key.id);
    const holder = this.#sources.holderOf(key, this.#lookup?.records.get(text));
    // A missing key is looked up again in every round, because a negative result can expire while other lookups run.
    if (key.kind === 'named' && typeof holder !== 'object') this.#wanted?.ids.set(text, key.id);
    return holder;
  }
}
