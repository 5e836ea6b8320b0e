// Splits admitted transactions into batches of bounded size, and tracks the budget of one event-loop iteration.

import { type BatchItem, batchBytesOf, itemHasEffects } from '../../vocabulary/batch.ts';
import {
  ACCOUNT_BATCH_BYTES_MAX,
  BATCH_BYTES_MAX,
  BATCH_TRANSACTIONS_MAX,
  FEW_TRANSACTIONS,
  FEW_TRANSACTIONS_BYTES_MAX,
  ITERATION_BYTES_MAX,
  ITERATION_TRANSACTIONS_MAX,
} from '../../vocabulary/limits.ts';

export class BatchBuilder {
  #iterationTransactions = 0;
  #iterationBytes = 0;
  readonly batches: BatchItem[][] = [];
  /** The timestamp of all entries of this iteration. It is fixed as soon as a transaction is checked against it. */
  timestamp: number | undefined;
  /** A transaction of this iteration has missed its `commitBefore`. */
  hasLate = false;
  #current: BatchItem[] = [];
  #bytes = 0;
  #hasEffects = false;
  /**
   * The transaction that opens the first account must end its batch. Versions up to 0.1.0 reject effects only if the
   * batch has the effects mark, which their `restore --to` drops when it truncates a batch.
   */
  #endsAfterEffects: boolean;

  /** `hasAccounts`: the partition already has an account, so a batch with effects is already committed. */
  constructor({ hasAccounts } = { hasAccounts: true }) {
    this.#endsAfterEffects = !hasAccounts;
  }

  get isBudgetSpent(): boolean {
    return this.#iterationTransactions >= ITERATION_TRANSACTIONS_MAX || this.#iterationBytes >= ITERATION_BYTES_MAX;
  }

  /** Counts a submission that was examined, whether or not it is appended. */
  count(bytes: number): void {
    this.#iterationTransactions++;
    this.#iterationBytes += bytes;
  }

  add(submission: BatchItem): void {
    const bytes = batchBytesOf(submission);
    const count = this.#current.length;
    const hasEffects = itemHasEffects(submission);
    this.#hasEffects ||= hasEffects;
    if (count === 0 || count === BATCH_TRANSACTIONS_MAX || this.#bytes + bytes > this.#bytesMax()) {
      this.#current = [];
      this.batches.push(this.#current);
      this.#bytes = 0;
      this.#hasEffects = hasEffects;
    }
    this.#current.push(submission);
    this.#bytes += bytes;
    if (this.#endsAfterEffects && hasEffects && !submission.isVoid) {
      this.#endsAfterEffects = false;
      this.#current = [];
    }
  }

  #bytesMax(): number {
    if (this.#hasEffects) return ACCOUNT_BATCH_BYTES_MAX;
    return this.#current.length < FEW_TRANSACTIONS ? FEW_TRANSACTIONS_BYTES_MAX : BATCH_BYTES_MAX;
  }
}
