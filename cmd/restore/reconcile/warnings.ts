// What the operator must know about a transaction, although its result needs no action or does not explain it.
import { isOrdered, isUnpaid, type LoggedTransaction } from '../source/logged-changes.ts';
import type { Dependents } from './dependents.ts';
import { blockerOf, type Finding } from './finding.ts';
import type { Match } from './matching.ts';
import type { Partition } from './partition.ts';

/** The steps of a saga, as `ledger.transfers()` of clients up to 0.8.0 logs them. */
const SAGA_TYPE = /^transfer\.(?:debit|credit|return)$/;

export type Judged = Pick<Finding, 'verdict' | 'isExcluded'> & { readonly match: Match | undefined };

/** Serves one pass, in log order. */
export class Warnings {
  readonly #partition: Partition;
  readonly #dependents: Dependents;
  /** The old timestamp of the first payment that gets a new value date. */
  #redatedFrom = Number.POSITIVE_INFINITY;

  constructor(partition: Partition, dependents: Dependents) {
    this.#partition = partition;
    this.#dependents = dependents;
  }

  /** Call it after `warningOf`. */
  add({ kind, outcome, timestamp }: LoggedTransaction, { verdict, match, isExcluded }: Judged): void {
    const keepsDate = outcome.effectiveAt !== undefined || match?.date === timestamp || verdict.action === 'replay';
    if (kind === 'payment' && !isExcluded && !keepsDate) this.#redatedFrom = Math.min(this.#redatedFrom, timestamp);
  }

  warningOf(transaction: LoggedTransaction, { verdict, match, isExcluded }: Judged): string | undefined {
    const { kind, fields, changes, outcome } = transaction;
    if (isExcluded) {
      const replacement = isUnpaid({ kind })
        ? '. It had not paid, so an attempt that replaced it pays too: exclude that, or refund one'
        : '';
      if (match !== undefined && !isUnpaid(match))
        return `it has committed at offset ${match.offset}, which --exclude does not undo${replacement}`;
      return SAGA_TYPE.test(fields.type) ? 'it is one step of a payment between partitions: exclude its other steps too' : undefined;
    }
    const blocker = blockerOf(verdict);
    if (blocker !== undefined) return `it ${blocker}, and is not replayed`;
    const lostDebit = verdict.result === 'same' ? this.#dependents.lostDebitOf(transaction) : undefined;
    if (lostDebit !== undefined) return `it has committed, although its debit is lost with ${lostDebit}: correct that under a new key`;
    if (match?.isPaired && !this.#partition.isParent)
      return `the equal transaction at new offset ${match.offset} counts as its resubmission. If that is another one of a later cluster, repeat this one under a new key`;
    if (verdict.result === 'same' && match !== undefined && match.date < (outcome.effectiveAt ?? 0))
      return 'its value date was in the future, so its new timestamp has replaced it';
    if (outcome.closedBefore !== undefined && outcome.closedBefore > this.#redatedFrom)
      return 'the closed period has other totals, because resubmitted payments without a value date fall after it';
    if (verdict.result === 'same' && match?.isSubstitute && fields.key.kind === 'named' && changes.some(isOrdered))
      return 'it was repeated under another key, so a retry would apply it again: its service must record it as done';
    return undefined;
  }
}
