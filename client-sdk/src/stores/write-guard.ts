// Keeps the service's statements inside one write transaction, for every store. It rejects a statement that would end
// the transaction or that arrives after it. That fails the write even if the service catches the error.
import { setTimeout } from 'node:timers/promises';
import type { WriteOptions } from '../api/api-store.ts';
import { IsolationError } from '../api/isolation-error.ts';
import type { TransactionControl } from './sql-statements.ts';

/** How long a rejection waits for `onLateStatement`, which may be blocked by a write that awaits the rejection. */
const REPORT_MS = 2_000;

const ENDED =
  "the function tried to end the view's database transaction, which commits the rows together with the checkpoint. " +
  'Remove BEGIN, COMMIT and ROLLBACK; use SAVEPOINT to undo part of a call';

export function lateStatementError(): IsolationError {
  const next = 'Await every statement before returning, and use only the `db` of the current call';
  return new IsolationError('late-statement', `\`db\` was used after the function had returned. ${next}`);
}

export function lostSnapshotError(): IsolationError {
  const message = "the function ended the database transaction of its read, and with it the view's snapshot. Remove COMMIT and ROLLBACK";
  return new IsolationError('transaction-control', message);
}

export class WriteGuard {
  #state: 'open' | 'committed' | 'rolled back' = 'open';
  #failure: Error | undefined;
  #reported: Promise<void> | undefined;
  /** The savepoints that the current call has created, oldest first. */
  #savepoints: string[] = [];
  readonly #onLateStatement: WriteOptions['onLateStatement'];

  constructor(options: WriteOptions | undefined) {
    this.#onLateStatement = options?.onLateStatement;
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  get isRolledBack(): boolean {
    return this.#state === 'rolled back';
  }

  /** The reason why this transaction must not commit. */
  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Prevents the commit and all further statements. Returns the first failure. */
  fail(error: Error): Error {
    this.#failure ??= error;
    return this.#failure;
  }

  /** Throws unless the transaction is open and can still commit. */
  check(): void {
    if (this.#state === 'open') {
      if (this.#failure !== undefined) throw this.#failure;
      return;
    }
    throw this.#reportLate();
  }

  /**
   * For synchronous stores. Returns true if a change arrives late and must be skipped without throwing. An exception in
   * a timer would crash the process before the view has recorded that its rows are incomplete.
   */
  maybeSkipLate(): boolean {
    if (this.isOpen || this.#onLateStatement === undefined) return false;
    this.#reportLate();
    return true;
  }

  /** For asynchronous stores, which delay the rejection of a late statement for the same reason. */
  async untilReported(): Promise<void> {
    if (this.#reported !== undefined) await Promise.race([this.#reported, setTimeout(REPORT_MS, undefined, { ref: false })]);
  }

  /** Call before each statement of the service. Throws if the statement must not run. */
  admit(control: TransactionControl | undefined): void {
    this.check();
    if (control === undefined) return;
    if (control.kind === 'end') throw this.fail(new IsolationError('transaction-control', ENDED));
    if (control.kind === 'savepoint') return void this.#savepoints.push(control.name);
    const at = this.#savepoints.lastIndexOf(control.name);
    if (at === -1) {
      // Rolling back to a savepoint of an earlier call would undo rows that the checkpoint covers.
      const message = `${control.kind.toUpperCase()} names the savepoint ${control.name}, which this call did not create. Create it in the same call`;
      throw this.fail(new IsolationError('transaction-control', message));
    }
    this.#savepoints.length = control.kind === 'release' ? at : at + 1;
  }

  /** Call after each function of the service. Throws like `check`. */
  endCall(): void {
    this.#savepoints = [];
    if (this.#state !== 'open') throw this.#failure ?? lateStatementError();
    this.check();
  }

  /** Call just before COMMIT. Throws like `check`. */
  commit(): void {
    this.check();
    this.#state = 'committed';
  }

  /** Has no effect after `commit`, because a commit that fails may still have been applied. */
  rollBack(): void {
    if (this.#state === 'open') this.#state = 'rolled back';
  }

  #reportLate(): IsolationError {
    const error = lateStatementError();
    // After a rollback nothing is lost: the function runs again.
    if (this.#state === 'committed') this.#reported ??= this.#onLateStatement?.(error);
    return error;
  }
}
