// The embedded journal: manages open transactions, limits, failure and shutdown. Writing is in commit-queue.ts, and
// applying in applying.ts. The disk and the id generator are injected, so that tests can simulate power loss. The
// public entry point is index.ts.
import { assert } from '../../consensus/vocabulary/assert.ts';
import { Applying } from './applying.ts';
import { checkBytes, type JournalSettings, keyOf, type Limits } from './arguments.ts';
import { CommitQueue, transactionBytesOnDisk } from './commit-queue.ts';
import type { JournalEnvironment } from './directories.ts';
import { asOpenError, closed, failed, JournalError, overloaded } from './errors.ts';
import { JOURNAL_DEADLOCK_MS, JOURNAL_OPEN_TRANSACTIONS_MAX } from './limits.ts';
import { type RecoveredJournal, recoverJournal } from './recovery.ts';
import { OpenTransaction } from './transaction.ts';
import type { Journal, JournalRecovery, JournalStatus, JournalTransaction, TransactionId } from './types.ts';

/**
 * Opens or creates the journal in its directories, and delivers all committed but unapplied transactions before it
 * resolves. Rejects with a `JournalError`. A failure never harms the journal's data.
 */
export async function openJournalOn(environment: JournalEnvironment, settings: JournalSettings): Promise<Journal> {
  const { directories, onUnclear, appliedOffset, limits } = settings;
  // Buffer background failures until the journal object exists to receive them.
  const earlyFailures: unknown[] = [];
  const background = { report: (error: unknown): unknown => earlyFailures.push(error) };
  try {
    const { segmentBytes } = limits;
    const onFailure = (error: unknown): unknown => background.report(error);
    const recovered = await recoverJournal(environment, { directories, segmentBytes, onUnclear, appliedOffset, onFailure });
    const journal = new OpenJournal(recovered, settings, environment.closed);
    background.report = (error) => journal.fail(failed(error));
    for (const error of earlyFailures) background.report(error);
    await journal.deliver();
    return journal;
  } catch (error) {
    throw asOpenError(error, directories[0] ?? '');
  }
}

class OpenJournal implements Journal {
  readonly recovery: JournalRecovery;
  readonly #recovered: RecoveredJournal;
  readonly #limits: Limits;
  readonly #closed: (() => Promise<void>) | undefined;
  readonly #isSelfApplied: boolean;
  readonly #queue: CommitQueue;
  readonly #applying: Applying;
  readonly #open = new Map<TransactionId, OpenTransaction>();
  /** The open transactions whose last call was refused, with the memory that a retry needs: 0 bytes for a commit. */
  readonly #refused = new Map<OpenTransaction, number>();
  #commitsInFlight = 0;
  #lastId = 0;
  #memoryBytes = 0;
  #failure: JournalError | undefined;
  #closing: Promise<void> | undefined;
  readonly #capacityWaiters = new Set<() => void>();

  constructor(recovered: RecoveredJournal, { by, limits }: JournalSettings, onClosed: JournalEnvironment['closed']) {
    const { chain, appliedOffset, cut } = recovered;
    this.#recovered = recovered;
    this.#limits = limits;
    this.#closed = onClosed;
    this.#isSelfApplied = by === undefined;
    const onFailure = (error: JournalError): void => this.fail(error);
    const onCommitted = (): void => {
      this.#applying.kick();
      this.#notifyCapacity();
    };
    this.#queue = new CommitQueue(chain, { onCommitted, onFailure });
    this.#applying = new Applying({
      chain,
      by,
      concurrency: limits.applyConcurrency,
      appliedOffset,
      savedOffset: recovered.state.record.appliedOffset,
      isUrgent: () => 2 * this.#projectedBytes() > limits.unappliedBytesMax,
      hasFailed: () => this.#failure !== undefined,
      onFailure,
      onSaved: () => this.#notifyCapacity(),
    });
    const committedOffset = chain.end.lastIndex;
    this.recovery = {
      segments: recovered.segments,
      committedOffset,
      appliedOffset,
      delivered: this.#isSelfApplied ? 0 : committedOffset - appliedOffset,
      cutBytes: cut?.bytes ?? 0,
      cutAt: cut === undefined ? undefined : { file: cut.file, position: cut.position, why: cut.why },
    };
  }

  /** The last step of recovery: replays unapplied transactions to the applier. Closes the journal on failure. */
  async deliver(): Promise<void> {
    if (!this.#isSelfApplied) await this.#applying.applyAll();
    if (this.#failure === undefined) return;
    const failure = this.#failure;
    await this.close();
    throw failure;
  }

  begin(): TransactionId {
    this.#checkUsable();
    if (this.#open.size >= JOURNAL_OPEN_TRANSACTIONS_MAX)
      throw overloaded(`${this.#open.size} transactions are open`, 'Commit or roll back one of them first.');
    this.#lastId++;
    const id = this.#lastId as TransactionId;
    this.#open.set(id, new OpenTransaction(this.#limits.transactionBytesMax));
    return id;
  }

  log(id: TransactionId, bytes: Uint8Array, options: { readonly key?: string } = {}): void {
    this.#checkUsable();
    const transaction = this.#transaction(id);
    checkBytes(bytes);
    const key = keyOf(options);
    const added = transaction.checkObject(bytes, key);
    const { memoryBytesMax } = this.#limits;
    if (this.#memoryBytes + added > memoryBytesMax) {
      this.#refused.set(transaction, added);
      throw overloaded(`more than ${memoryBytesMax} bytes of transactions are in memory`);
    }
    this.#refused.delete(transaction);
    transaction.add(bytes, key);
    this.#memoryBytes += added;
  }

  async commit(id: TransactionId): Promise<number> {
    this.#checkUsable();
    const transaction = this.#transaction(id);
    const { unappliedBytesMax } = this.#limits;
    if (this.#projectedBytes() + transactionBytesOnDisk(transaction.length) > unappliedBytesMax) {
      this.#refused.set(transaction, 0);
      this.#applying.kick();
      throw overloaded(`more than ${unappliedBytesMax} bytes are waiting to be applied`);
    }
    this.#open.delete(id);
    this.#refused.delete(transaction);
    this.#commitsInFlight++;
    try {
      const offset = await this.#queue.add(transaction.payload());
      this.#releaseMemory(transaction);
      return offset;
    } catch (error) {
      const staysOpen = JournalError.is(error) && error.code === 'NO_SPACE' && this.#failure === undefined && this.#closing === undefined;
      if (staysOpen) {
        this.#open.set(id, transaction);
        this.#refused.set(transaction, 0);
        this.#notifyCapacity();
      } else this.#releaseMemory(transaction);
      throw error;
    } finally {
      this.#commitsInFlight--;
    }
  }

  rollback(id: TransactionId): void {
    this.#checkUsable();
    const transaction = this.#transaction(id);
    this.#open.delete(id);
    this.#releaseMemory(transaction);
  }

  applied(throughOffset: number): void {
    this.#checkUsable();
    assert(this.#isSelfApplied, "applied() is for the policy 'none'");
    this.#applying.reported(throughOffset);
  }

  async *unapplied(): AsyncGenerator<JournalTransaction> {
    this.#checkUsable();
    assert(this.#isSelfApplied, "unapplied() is for the policy 'none'");
    const { chain } = this.#recovered;
    const range = { applied: this.#applying.appliedOffset, to: chain.end.lastIndex };
    chain.pin();
    try {
      for await (const { transactions } of chain.read(chain.start, range)) {
        for (const transaction of transactions) {
          yield transaction;
          this.#checkUsable();
        }
      }
    } catch (error) {
      if (this.#closing !== undefined) throw closed();
      const failure = failed(error);
      this.fail(failure);
      throw failure;
    } finally {
      chain.unpin();
      this.#applying.kick();
    }
  }

  async applyAll(): Promise<void> {
    this.#checkUsable();
    assert(!this.#isSelfApplied, "applyAll() needs an applier, the policy is 'none'");
    await this.#applying.applyAll();
    if (this.#failure !== undefined) throw this.#failure;
  }

  /**
   * The backlog shrinks without the callers, so that wait has no limit. Memory may be held by the very callers that
   * wait here, so that wait also ends when one of them can continue, or after `JOURNAL_DEADLOCK_MS`.
   */
  async room(): Promise<void> {
    const { memoryBytesMax, unappliedBytesMax, transactionBytesMax } = this.#limits;
    let timer: NodeJS.Timeout | undefined;
    let isOverdue = false;
    let wake = (): void => undefined;
    const expire = (): void => {
      isOverdue = true;
      wake();
    };
    try {
      for (let hasWaited = false; ; hasWaited = true) {
        this.#checkUsable();
        if (this.#projectedBytes() + transactionBytesOnDisk(transactionBytesMax) <= unappliedBytesMax) {
          const freeBytes = memoryBytesMax - this.#memoryBytes;
          if (freeBytes >= transactionBytesMax && this.#open.size < JOURNAL_OPEN_TRANSACTIONS_MAX) return;
          // Without a wait, the retry loop of a caller that still does not fit would block the event loop.
          if (hasWaited && this.#fitsAnyRetry(freeBytes)) return;
          if (isOverdue) this.#checkNoDeadlock();
          if (isOverdue && this.#commitsInFlight === 0) return;
          timer ??= setTimeout(expire, JOURNAL_DEADLOCK_MS);
        }
        this.#applying.kick();
        await new Promise<void>((resolve) => {
          wake = resolve;
          this.#capacityWaiters.add(resolve);
        });
        this.#capacityWaiters.delete(wake);
      }
    } finally {
      clearTimeout(timer);
    }
  }

  #fitsAnyRetry(freeBytes: number): boolean {
    for (const neededBytes of this.#refused.values()) if (neededBytes <= freeBytes) return true;
    return false;
  }

  /** Throws if no refused call could succeed even after all other transactions have ended. */
  #checkNoDeadlock(): void {
    let heldBytes = 0;
    for (const transaction of this.#refused.keys()) heldBytes += transaction.objectBytes;
    if (heldBytes === 0 || this.#fitsAnyRetry(this.#limits.memoryBytesMax - heldBytes)) return;
    throw overloaded(
      `deadlock: ${this.#refused.size} open transactions hold ${heldBytes} bytes of memory, and each needs more`,
      'Roll back the transaction and begin it again, or raise memoryBytesMax.',
    );
  }

  status(): JournalStatus {
    const { chain } = this.#recovered;
    return {
      committedOffset: chain.end.lastIndex,
      appliedOffset: this.#applying.appliedOffset,
      savedAppliedOffset: this.#applying.savedOffset,
      segments: chain.count,
      liveBytes: chain.liveBytes,
      memoryBytes: this.#memoryBytes,
      writes: this.#queue.writes,
      failure: this.#failure,
    };
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    for (const transaction of this.#open.values()) this.#releaseMemory(transaction);
    this.#open.clear();
    this.#notifyCapacity();
    await this.#queue.idle();
    await this.#applying.close();
    const { spares, chain, state } = this.#recovered;
    await spares.close();
    await chain.close();
    await state.close();
    await this.#closed?.();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Rejects all further calls. The state on disk is unknown until the journal is reopened. */
  fail(error: JournalError): void {
    this.#failure ??= error;
    this.#queue.refuse(this.#failure);
    this.#notifyCapacity();
  }

  /** The size of the live segments plus that of the transactions waiting to be written. */
  #projectedBytes(): number {
    return this.#recovered.chain.liveBytes + this.#queue.waitingBytes;
  }

  #transaction(id: TransactionId): OpenTransaction {
    const transaction = this.#open.get(id);
    if (transaction !== undefined) return transaction;
    const what = `transaction ${id} was never begun, or has already ended`;
    throw new JournalError('NO_TRANSACTION', { what, next: 'Begin another one.' });
  }

  #releaseMemory(transaction: OpenTransaction): void {
    this.#refused.delete(transaction);
    this.#memoryBytes -= transaction.objectBytes;
    this.#notifyCapacity();
  }

  #notifyCapacity(): void {
    for (const wake of this.#capacityWaiters) wake();
    this.#capacityWaiters.clear();
  }

  #checkUsable(): void {
    if (this.#closing !== undefined) throw closed();
    if (this.#failure !== undefined) throw this.#failure;
  }
}
