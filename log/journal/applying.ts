// Applies committed transactions to the application's store according to the policy, or tracks the progress of an
// application that applies them itself. Saves the applied offset after the store has been synced, which allows segments
// to be removed.
import { assert, checkInteger } from '../../consensus/vocabulary/assert.ts';
import { applierFailed, failed, type JournalError } from './errors.ts';
import { KeyedQueue } from './keyed-queue.ts';
import { JOURNAL_APPLIED_SAVE_BYTES, JOURNAL_APPLY_WINDOW, JOURNAL_APPLY_WINDOW_BYTES } from './limits.ts';
import type { ReadPosition, SegmentChain } from './segment-chain.ts';
import { keysOf } from './transaction.ts';
import type { Applier, ApplyPolicy, JournalTransaction } from './types.ts';

export interface ApplyingParts {
  readonly chain: SegmentChain;
  /** `undefined` if the application applies transactions itself. */
  readonly by: { readonly applier: Applier; readonly policy: ApplyPolicy } | undefined;
  /** With 1, transactions are delivered in offset order, and no two calls of the applier overlap. */
  readonly concurrency: number;
  readonly appliedOffset: number;
  /** The offset in the state file. */
  readonly savedOffset: number;
  /** Whether the journal has grown so large that everything must be applied now, regardless of the policy. */
  readonly isUrgent: () => boolean;
  readonly hasFailed: () => boolean;
  readonly onFailure: (error: JournalError) => void;
  /** Called after the applied offset has been saved, which may have freed segments. */
  readonly onSaved: () => void;
}

export class Applying {
  readonly #parts: ApplyingParts;
  /** Everything before this position has been read and queued. */
  #readAt: ReadPosition;
  #applied: number;
  #saved: number;
  #bytesSinceSave = 0;
  /** Everything up to this offset must be applied and saved, regardless of the policy. */
  #forcedOffset = 0;
  #work: Promise<void> | undefined;

  constructor(parts: ApplyingParts) {
    this.#parts = parts;
    this.#readAt = parts.chain.start;
    this.#applied = parts.appliedOffset;
    this.#saved = Math.min(parts.savedOffset, parts.appliedOffset);
  }

  get appliedOffset(): number {
    return this.#applied;
  }

  get savedOffset(): number {
    return this.#saved;
  }

  /** Starts any pending work in the background. Call this after every commit and segment switch. */
  kick(): void {
    if (this.#work !== undefined || this.#parts.hasFailed() || !this.#hasWork()) return;
    this.#work = this.#run().finally(() => {
      this.#work = undefined;
      // Pick up work that arrived while the last step was finishing.
      this.kick();
    });
  }

  /** Resolves when everything committed so far is applied and saved, or the journal has failed. Callers check which. */
  async applyAll(): Promise<void> {
    const to = this.#parts.chain.end.lastIndex;
    this.#forcedOffset = Math.max(this.#forcedOffset, to);
    while (this.#saved < to && !this.#parts.hasFailed()) {
      this.kick();
      await this.#work;
    }
  }

  /** Records that the application has applied everything up to `offset` itself. */
  reported(offset: number): void {
    checkInteger(offset, this.#applied, 'the new applied offset');
    assert(offset <= this.#parts.chain.end.lastIndex, 'the applied offset does not exceed the committed offset');
    this.#applied = offset;
    this.kick();
  }

  /** Finishes the work that the policy requires, and saves the applied offset. */
  async close(): Promise<void> {
    this.kick();
    while (this.#work !== undefined) await this.#work;
    if (this.#parts.hasFailed() || this.#saved === this.#applied) return;
    await this.#guard(() => this.#save());
  }

  #hasWork(): boolean {
    return this.#target() > this.#applied || this.#shouldSave();
  }

  /** The offset up to which transactions should be applied now. */
  #target(): number {
    const { by, chain, isUrgent } = this.#parts;
    if (by === undefined) return this.#applied;
    const committed = chain.end.lastIndex;
    if (this.#forcedOffset > this.#applied || isUrgent()) return committed;
    if (by.policy === 'segment-switch') return Math.max(this.#applied, chain.switchedOffset);
    const every = by.policy === 'every-transaction' ? 1 : by.policy.everyTransactions;
    return committed - this.#applied >= every ? committed : this.#applied;
  }

  #shouldSave(): boolean {
    if (this.#saved < this.#applied && (this.#parts.by === undefined || this.#forcedOffset > this.#saved)) return true;
    return this.#isSaveDue();
  }

  /** Whether saving the applied offset now justifies the fsyncs, even while transactions are being applied. */
  #isSaveDue(): boolean {
    if (this.#parts.chain.canRetire(this.#applied)) return true;
    return this.#saved < this.#applied && this.#bytesSinceSave >= JOURNAL_APPLIED_SAVE_BYTES;
  }

  #run(): Promise<void> {
    return this.#guard(async () => {
      while (!this.#parts.hasFailed() && this.#hasWork()) {
        const target = this.#target();
        if (target > this.#applied) await this.#applyTo(target);
        if (this.#shouldSave()) await this.#save();
      }
    });
  }

  async #applyTo(target: number): Promise<void> {
    const { chain, by, concurrency, hasFailed } = this.#parts;
    assert(by !== undefined, 'there is an applier');
    const windowBytes = JOURNAL_APPLY_WINDOW_BYTES;
    const queue = new KeyedQueue({ concurrency, windowTasks: JOURNAL_APPLY_WINDOW, windowBytes });
    try {
      for await (const { transactions, next } of chain.read(this.#readAt, { applied: this.#applied, to: target })) {
        for (const transaction of transactions) await this.#push(queue, by.applier, transaction);
        this.#readAt = next;
        if (hasFailed()) break;
        if (!this.#isSaveDue()) continue;
        // A `sync` that stores the offset with the data must not observe a partly applied transaction.
        if (concurrency === 1) await queue.idle();
        await this.#save();
      }
    } finally {
      await queue.idle();
    }
  }

  #push(queue: KeyedQueue, applier: Applier, transaction: JournalTransaction): Promise<void> {
    const { offset } = transaction;
    let bytes = 0;
    for (const object of transaction.objects) bytes += object.bytes.length;
    return queue.push({
      // Tasks without dependencies start in order of arrival. One that waits for a key could be overtaken.
      keys: this.#parts.concurrency === 1 ? [] : keysOf(transaction),
      bytes,
      run: async () => {
        try {
          await applier.apply(transaction);
        } catch (error) {
          throw applierFailed(error, offset);
        }
      },
      settled: () => {
        this.#applied = offset;
        this.#bytesSinceSave += bytes;
      },
    });
  }

  async #save(): Promise<void> {
    const { chain, by, onSaved } = this.#parts;
    const offset = this.#applied;
    this.#bytesSinceSave = 0;
    try {
      await by?.applier.sync?.();
    } catch (error) {
      throw applierFailed(error, undefined);
    }
    await chain.saveApplied(offset);
    this.#saved = offset;
    onSaved();
  }

  /** Runs `work`. Any error is fatal for the journal. */
  async #guard(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#parts.onFailure(failed(error));
    }
  }
}
