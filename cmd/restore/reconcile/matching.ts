// Finds the restored transaction that corresponds to one of the source, and states how the two differ.
import { latin1 } from '#protocol';
import { isOrdered, isUnpaid, type LoggedTransaction } from '../source/logged-changes.ts';
import type { ReconcileContext } from './context.ts';
import { amountsOf, contentOf, hasContent } from './fingerprint.ts';
import { OffsetSet } from './offset-set.ts';
import type { Partition } from './partition.ts';
import { keylessListsOf, type Restored } from './restored-log.ts';

export type Match = Restored & {
  readonly isSubstitute?: true;
  /** It has another generated key, and corresponds only because it is equal. */
  readonly isPaired?: true;
};

/** Serves one pass, in log order. */
export class Matching {
  /** The restored transactions that correspond to one of the source. The comparison adds them. */
  readonly matched: OffsetSet;
  readonly #partition: Partition;
  readonly #pass: number;

  constructor(partition: Partition, pass: number) {
    this.#partition = partition;
    this.#pass = pass;
    this.matched = new OffsetSet(partition.fork + 1);
  }

  /** Call it before the first match. If pairing needs them, it indexes the generated keys of the source, once. */
  async prepare({ signal }: ReconcileContext): Promise<void> {
    const { old, fork, restored, scratch } = this.#partition;
    if (!restored.hasKeyless || scratch.increment('source keys') > 1) return;
    for await (const transactions of old.transactions(fork + 1)) {
      signal.throwIfAborted();
      for (const { fields } of transactions) if (fields.key.kind === 'generated') scratch.set(`source ${latin1(fields.key.bytes)}`, '');
      await scratch.spill();
    }
  }

  matchOf(transaction: LoggedTransaction, isExcluded: boolean): Match | undefined {
    const { restored } = this.#partition;
    const own = restored.underKeyOf(transaction);
    const isNamed = transaction.row.keyKind === 'named';
    const mayHaveSubstitute = (own === undefined || isUnpaid(own)) && (!isNamed || transaction.kind === 'change');
    const substitute = mayHaveSubstitute ? restored.underSubstituteOf(transaction) : undefined;
    if (substitute !== undefined) return { ...substitute, isSubstitute: true };
    if (isNamed || isUnpaid(transaction) || transaction.kind === 'expiry') return own;
    if (own !== undefined && !isUnpaid(own)) {
      // After an exclusion, a replayed update can leave other settings.
      const isNarrowed = transaction.changes.some(isOrdered) && own.amounts === amountsOf(transaction);
      return isNarrowed ? { ...own, isSubstitute: true } : own;
    }
    // It would take the resubmission of an equal transaction, which a replay would then pay again.
    if (isExcluded) return own;
    // A replay voids the key of a transaction that was resubmitted under another one.
    return this.#resubmissionOf(transaction) ?? own;
  }

  /** A resubmission generates another key. Equal transactions are therefore paired in order, each at most once. */
  #resubmissionOf(transaction: LoggedTransaction): Match | undefined {
    const { restored, isParent } = this.#partition;
    if (!restored.hasKeyless) return undefined;
    const { effectiveAt } = transaction.outcome;
    const { exact, undated, dated } = keylessListsOf(contentOf(transaction) + amountsOf(transaction), effectiveAt);
    const found = this.#nextIn(exact);
    if (found !== undefined) return found;
    // A replay adds a value date: to this transaction if it has one, or to its resubmission in a later cluster.
    if (effectiveAt !== undefined) return this.#nextIn(undated);
    return isParent ? undefined : this.#nextIn(dated);
  }

  #nextIn(list: string): Match | undefined {
    const { restored, scratch } = this.#partition;
    for (;;) {
      const found = restored.keyless(list, scratch.increment(`${this.#pass} ${list}`));
      if (found === undefined) return undefined;
      const isTaken = this.matched.has(found.offset) || scratch.get(`source ${found.key}`) !== undefined;
      if (!isTaken) return { ...found, isPaired: true };
    }
  }
}

export function differenceOf(transaction: LoggedTransaction, match: Match): string | undefined {
  if (isUnpaid(transaction)) return isUnpaid(match) ? undefined : 'it had no effect, but its key has now committed';
  if (isUnpaid(match)) return `it had committed, but is now ${match.kind === 'void' ? 'void' : 'declined'}`;
  if (match.isSubstitute) return undefined;
  if (amountsOf(transaction) !== match.amounts) return 'it now has other amounts or accounts';
  // The hash of a named key covers the requested value date.
  if (match.isPaired && (transaction.outcome.effectiveAt ?? match.date) !== match.date) return 'it now has other content';
  return hasContent(transaction, match.content) ? undefined : 'it now has other content';
}
