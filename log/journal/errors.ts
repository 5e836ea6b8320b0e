// The errors of the embedded journal. Each has a code from a closed list, a message with the location and the next
// step, and an `outcome` that reports whether the transaction may have committed.

import { AssertionError } from '../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { isNoSpace } from '../format/errors.ts';

/**
 * While opening:
 * - `CORRUPT`: durable data is missing or corrupt.
 * - `UNCLEAR`: the last write is corrupt in a way that a crash does not explain.
 * - `FOREIGN_FILE`: a directory contains a file that does not belong to the journal.
 * - `WRONG_DIRECTORIES`: the directories or their order differ from those the journal was created with.
 * - `APPLIED_MISMATCH`: the application's store and the journal are from different points in time.
 * - `LOCKED`: the journal is already open.
 * - `VERSION`: the journal was written by a later version.
 * - `IO`: a file system call failed.
 *
 * While running:
 * - `OVERLOADED`: the limit on memory or on unapplied bytes was reached. Wait for `room()`.
 * - `TOO_LARGE`: the transaction exceeds a limit.
 * - `NO_SPACE`: the disk is full. Nothing was written.
 * - `NO_TRANSACTION`: the transaction was never begun, or has already ended.
 * - `CLOSED`: the journal is closed.
 *
 * After these, the journal rejects all further calls:
 * - `FAILED`: a write or fsync failed.
 * - `APPLIER_FAILED`: the applier failed.
 * - `CORRUPT`: corruption was found while applying.
 */
export type JournalErrorCode =
  | 'CORRUPT'
  | 'UNCLEAR'
  | 'FOREIGN_FILE'
  | 'WRONG_DIRECTORIES'
  | 'APPLIED_MISMATCH'
  | 'LOCKED'
  | 'VERSION'
  | 'IO'
  | 'OVERLOADED'
  | 'TOO_LARGE'
  | 'NO_SPACE'
  | 'NO_TRANSACTION'
  | 'CLOSED'
  | 'FAILED'
  | 'APPLIER_FAILED';

/** Where an error occurred. Unknown fields are omitted. */
export interface JournalErrorLocation {
  readonly file: string;
  /** Byte position in the file. */
  readonly position?: number;
  /** Offset of the first affected transaction. */
  readonly offset?: number;
}

export class JournalError extends Error {
  override readonly name = 'JournalError';
  readonly code: JournalErrorCode;
  /**
   * `none`: this call's transaction is not in the journal and never will be. `unknown`: it may or may not be there when
   * the journal is reopened.
   */
  readonly outcome: 'none' | 'unknown';
  readonly file: string | undefined;
  readonly position: number | undefined;
  readonly offset: number | undefined;

  /** `what` describes the problem, and `next` what can be done about it. */
  constructor(
    code: JournalErrorCode,
    details: {
      readonly what: string;
      readonly next: string;
      readonly place?: JournalErrorLocation | undefined;
      readonly outcome?: 'none' | 'unknown';
      readonly cause?: unknown;
    },
  ) {
    const { what, next, place, cause } = details;
    const byte = place?.position === undefined ? '' : `, byte ${place.position}`;
    const offset = place?.offset === undefined ? '' : `, offset ${place.offset}`;
    const where = place === undefined ? '' : ` (${place.file}${byte}${offset})`;
    super(`${code}: ${what}${where}. ${next}`, cause === undefined ? undefined : { cause });
    this.code = code;
    this.outcome = details.outcome ?? 'none';
    this.file = place?.file;
    this.position = place?.position;
    this.offset = place?.offset;
  }

  static is(error: unknown): error is JournalError {
    return error instanceof JournalError;
  }
}

const NEXT_DAMAGED =
  'Nothing was truncated. Keep these directories, and restore the journal and the store it belongs to from copies taken at the same time.';

/** The error for durable data that is missing or corrupt. */
export function corrupt(what: string, place: JournalErrorLocation, cause?: unknown): JournalError {
  return new JournalError('CORRUPT', { what, next: NEXT_DAMAGED, place, cause });
}

export function unclear(what: string, place: JournalErrorLocation): JournalError {
  const next =
    'It may or may not have been acknowledged, so it is neither used nor discarded. Keep copies of these directories; ' +
    "then open with onUnclear: 'cut' if it is acceptable to lose the transactions of this last write.";
  return new JournalError('UNCLEAR', { what, next, place });
}

export function unknownVersion(what: string, place: JournalErrorLocation): JournalError {
  return new JournalError('VERSION', { what, next: 'Use the version that wrote it, or a later one.', place });
}

/** Wraps an error from opening as `NO_SPACE` or `IO`, unless it is a `JournalError` or a failed assertion. */
export function asOpenError(error: unknown, file: string): Error {
  if (error instanceof JournalError || error instanceof AssertionError) return error;
  const what = `the journal cannot be opened: ${messageOf(error)}`;
  if (isNoSpace(error)) return noSpace(error, file);
  const next = 'Check the disk, its free space and the permissions of the directories, then open again.';
  return new JournalError('IO', { what, next, place: { file }, cause: error });
}

export function noSpace(cause: unknown, file: string): JournalError {
  const next = 'Nothing was written. Free space on this disk and commit again; the journal resumes automatically.';
  return new JournalError('NO_SPACE', { what: 'there is no space for the next segment', next, place: { file }, cause });
}

/** The error for every call after a failed write or fsync. The state on disk is unknown until the journal reopens. */
export function failed(cause: unknown): JournalError {
  if (cause instanceof JournalError) return cause;
  const next = 'All further calls are rejected, because the state on disk is unknown. Check the disk and reopen the journal.';
  return new JournalError('FAILED', { what: `the journal failed: ${messageOf(cause)}`, next, cause });
}

/** Wraps `error` for a transaction whose write was in flight, and which may therefore have committed. */
export function withUnknownOutcome(error: JournalError): JournalError {
  const next = 'Reopen the journal to find out whether this transaction was committed.';
  return new JournalError(error.code, { what: error.message, next, outcome: 'unknown', cause: error });
}

export function applierFailed(cause: unknown, offset: number | undefined): JournalError {
  const at = offset === undefined ? 'in sync()' : `at offset ${offset}`;
  const next =
    'Committed transactions are safe in the journal and will be redelivered. Fix the applier or its store, then reopen the journal.';
  return new JournalError('APPLIER_FAILED', { what: `the applier failed ${at}: ${messageOf(cause)}`, next, cause });
}

export function closed(): JournalError {
  return new JournalError('CLOSED', { what: 'the journal is closed', next: 'Open it again.' });
}

export function overloaded(
  what: string,
  next = 'The transaction is still open: await room() and repeat the call, or roll it back.',
): JournalError {
  return new JournalError('OVERLOADED', { what, next });
}
