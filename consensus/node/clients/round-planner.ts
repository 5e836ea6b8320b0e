// Lists the reads that the next submissions of a message need before the ledger can decide them. It records at once the
// keys that the Bloom filters of the index rule out. message-lookups.ts schedules and runs the reads.

import { checkRequest } from '../../accounts/request-checks.ts';
import { AccountLookup, needsAccountLookup } from '../../ledger/account-lookup.ts';
import type { Ledger, NamedKeyLookup } from '../../ledger/ledger.ts';
import { defined } from '../../vocabulary/assert.ts';
import type { Submission } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { screenKeys } from './key-screen.ts';
import type { WantedKey } from './shared-key-reads.ts';
import { roundsAtPosition, type WaitingMessage } from './waiting-messages.ts';

/**
 * After this many rounds for one submission, each round reads all of its absent keys again. Otherwise frequent flushes
 * could make their results expire in turn, for ever.
 */
const REUSING_ROUNDS_MAX = 4;

export interface Round {
  readonly keys: WantedKey[];
  /** The transactions to read from the log. */
  readonly offsets: Set<number>;
  /** The position after the last submission that the round covers. */
  end: number;
}

interface PlannedRound extends Round {
  /** The ids that account operations have requested, as byte strings. */
  readonly probed: Set<string>;
  mayShare: boolean;
}

export class RoundPlanner {
  readonly #context: Pick<PartitionContext, 'keyIndex' | 'partition'>;
  readonly #ledger: Ledger;

  constructor(context: Pick<PartitionContext, 'keyIndex' | 'partition'>, ledger: Ledger) {
    this.#context = context;
    this.#ledger = ledger;
  }

  /** Needs no I/O, so it is repeated if the memtable has been flushed while the message was waiting. */
  screen(message: WaitingMessage): void {
    const { submissions, next, lookups, screened } = message;
    if (screened !== undefined && this.#ledger.isLookupValid(screened)) return;
    const { keyIndex, partition } = this.#context;
    const absent = this.#ledger.absentFromIndex();
    message.screened = absent;
    screenKeys(submissions, next, { keyIndex, partition, onAbsent: (position) => (lookups[position] = absent) });
  }

  /** If this returns false, the rest of the message can be decided without a read. */
  mayNeedReads(message: WaitingMessage): boolean {
    this.screen(message);
    for (let at = message.next; at < message.submissions.length; at++)
      if (this.#needsKeyRead(message, at) || hasProbes(message.submissions[at] as Submission)) return true;
    return false;
  }

  /** Covers whole submissions, until they need `keysMax` keys. The reads must start in the same synchronous step. */
  plan(message: WaitingMessage, keysMax: number): Round {
    const { submissions, lookups, next } = message;
    const earlierRounds = roundsAtPosition(message);
    const round: PlannedRound = {
      keys: [],
      offsets: new Set(),
      end: next,
      probed: new Set(),
      mayShare: earlierRounds < REUSING_ROUNDS_MAX,
    };
    // Frees the mutations that were loaded, if the message has advanced since the previous read.
    if (earlierRounds === 0) message.accountLookup?.forgetTransactions();
    if (!round.mayShare) lookups[next] = undefined;
    this.screen(message);
    for (let at = next; at < submissions.length && round.keys.length < keysMax; at++) {
      const submission = submissions[at] as Submission;
      if (this.#needsKeyRead(message, at))
        round.keys.push({ id: submission.key.id, mayShare: round.mayShare, onResult: (lookup) => (lookups[at] = lookup) });
      if (hasProbes(submission) && !this.#isForbidden(submission)) this.#addProbes(message, submission, round);
      round.mayShare = true;
      round.end = at + 1;
    }
    return round;
  }

  #needsKeyRead({ submissions, lookups }: WaitingMessage, position: number): boolean {
    const submission = submissions[position] as Submission;
    if (this.#isUsable(lookups[position]) || !this.#ledger.needsLookup(submission)) return false;
    lookups[position] = this.#maybeRuleOut(submission.key.id);
    // The delay of a read would reveal that another caller's key is used.
    return lookups[position] === undefined && !this.#isForbidden(submission);
  }

  #addProbes(message: WaitingMessage, submission: Submission, { keys, offsets, probed, mayShare }: PlannedRound): void {
    message.accountLookup ??= new AccountLookup();
    const { accountLookup } = message;
    const { records } = accountLookup;
    const ids = new Map<string, Uint8Array>();
    this.#ledger.listRequiredLookups(defined(submission.accounts, 'operations'), accountLookup, { ids, offsets }, submission);
    for (const [text, id] of ids) {
      if (probed.has(text) || (mayShare && this.#isUsable(records.get(text)))) continue;
      probed.add(text);
      const absent = this.#maybeRuleOut(id);
      if (absent === undefined) keys.push({ id, mayShare, onResult: (lookup) => records.set(text, lookup) });
      else records.set(text, absent);
    }
  }

  /** The id must be in neither the memtable nor the overlay. */
  #maybeRuleOut(id: Uint8Array): NamedKeyLookup | undefined {
    const { keyIndex, partition } = this.#context;
    return keyIndex.mayContain(partition, id) ? undefined : { record: undefined, appliedOffset: this.#ledger.appliedOffset };
  }

  #isUsable(lookup: NamedKeyLookup | undefined): boolean {
    return lookup !== undefined && (lookup.record !== undefined || this.#ledger.isLookupValid(lookup));
  }

  /** Whether the ledger would now refuse the submission for what it names, which needs no lookup. */
  #isForbidden(submission: Submission): boolean {
    if (submission.scope === undefined) return false;
    const grant = this.#ledger.pendingGrant(submission.scope);
    return grant === undefined || checkRequest(grant, submission) !== undefined;
  }
}

/** Whether the account operations can depend on the key index or the log. */
function hasProbes({ accounts }: Submission): boolean {
  return accounts !== undefined && accounts.transfer === undefined && accounts.operations.some(needsAccountLookup);
}
