// The error for a view function that escapes the view's database transaction or namespace.
import { recognizeCopies } from './error-identity.ts';

/**
 * The isolation rule that a function of a view broke.
 * - `transaction-control`: the function tried to end the transaction or to undo the work of another call.
 * - `late-statement`: the function used `db` after it had returned.
 * - `external-table`: the function changed a table outside the view's namespace in a way that would corrupt data.
 */
export type IsolationReason = 'transaction-control' | 'late-statement' | 'external-table';

/**
 * A function of a view broke out of its database transaction or namespace. This always stops the view, regardless of
 * `onFailure`, and is the `cause` of the view's StoppedError.
 */
export class IsolationError extends Error {
  static {
    recognizeCopies(IsolationError, 'IsolationError', ['reason']);
  }

  override readonly name = 'IsolationError';
  /** The rule that the function broke. */
  readonly reason: IsolationReason;
  /** SQLSTATE `25P01` (no active transaction) unless the reason is `external-table`. */
  readonly code: string | undefined;

  constructor(reason: IsolationReason, message: string) {
    super(message);
    this.reason = reason;
    this.code = reason === 'external-table' ? undefined : '25P01';
  }

  /** Whether `value` is an IsolationError, including one from another copy of this package. */
  static is(value: unknown): value is IsolationError {
    return value instanceof IsolationError;
  }
}
