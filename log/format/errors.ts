// The errors of the log layer. Each has a code from a closed list, and a message with the location and the next step.

import { AssertionError } from '../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';

/**
 * - `CORRUPT`: durable data is missing or corrupt, and cannot be recovered from adjacent data or other nodes.
 * - `FOREIGN_FILE`: the data directory contains an unknown file.
 * - `WRONG_NODE`, `WRONG_CLUSTER`: the data directory belongs to another node or cluster.
 * - `LOCKED`: another process has the directory open.
 * - `UNFINISHED`: saving or restoring a backup did not complete.
 * - `WRONG_REPAIR`: the entries offered for a repair do not match the damaged range. Nothing was changed.
 * - `GONE`: the requested snapshot does not exist, or has been deleted.
 * - `BUSY`: the snapshot is being written or received.
 * - `VERSION`: the data was written by a later version.
 * - `IO`: a file system call failed. After a failed write or fsync, the storage rejects all further calls.
 */
export type LogErrorCode =
  | 'CORRUPT'
  | 'FOREIGN_FILE'
  | 'WRONG_NODE'
  | 'WRONG_CLUSTER'
  | 'LOCKED'
  | 'GONE'
  | 'BUSY'
  | 'UNFINISHED'
  | 'WRONG_REPAIR'
  | 'VERSION'
  | 'IO';

/** The location of an error, as far as it is known. */
export interface LogErrorLocation {
  readonly file: string;
  /** Byte position in the file. */
  readonly position?: number;
  /** Raft index of the first affected entry. */
  readonly index?: number;
}

export class LogError extends Error {
  override readonly name = 'LogError';
  readonly code: LogErrorCode;
  /** The problem, without the location and the next step. */
  readonly what: string;
  /** The next step, with which the message ends. */
  readonly next: string;
  readonly file: string;
  readonly position: number | undefined;
  readonly index: number | undefined;

  /** `what` describes the problem, and `next` what the operator can do about it. */
  constructor(
    code: LogErrorCode,
    details: { readonly what: string; readonly next: string; readonly location: LogErrorLocation; readonly cause?: unknown },
  ) {
    const { what, next, location, cause } = details;
    const byte = location.position === undefined ? '' : `, byte ${location.position}`;
    const index = location.index === undefined ? '' : `, index ${location.index}`;
    super(`${code}: ${what} (${location.file}${byte}${index}). ${next}`, cause === undefined ? undefined : { cause });
    this.code = code;
    this.what = what;
    this.next = next;
    this.file = location.file;
    this.position = location.position;
    this.index = location.index;
  }
}

const NEXT_DAMAGED =
  'Nothing was deleted, and the other nodes are not affected, but they cannot repair this damage. Keep this directory, and replace the node ' +
  '(ledgerline members replace). Never start the node with a copy from before its last run: it lacks entries that the node acknowledged.';

/** The error for durable data that is missing or corrupt. */
export function corrupt(what: string, location: LogErrorLocation, cause?: unknown): LogError {
  return new LogError('CORRUPT', { what, next: NEXT_DAMAGED, location, cause });
}

/** The error for data that a later version wrote. */
export function unknownVersion(what: string, location: LogErrorLocation): LogError {
  return new LogError('VERSION', { what, next: 'Start the version of ledgerline that wrote it, or a later one.', location });
}

/** The error for a failed file system call. */
export function ioFailed(what: string, file: string, cause: unknown): LogError {
  const next = 'Check the disk, its free space and the permissions of the directory, then start the node, or run the command, again.';
  return new LogError('IO', { what: `${what}: ${messageOf(cause)}`, next, location: { file }, cause });
}

/** Wraps `error` as an `IO` error, unless it is already a `LogError` or a failed assertion. */
export function asLogError(what: string, file: string, error: unknown): Error {
  if (error instanceof LogError || error instanceof AssertionError) return error;
  return ioFailed(what, file, error);
}

/** Whether `error` reports a full disk or an exceeded quota. */
export function isNoSpace(error: unknown): boolean {
  return hasCode(error, 'ENOSPC') || hasCode(error, 'EDQUOT');
}

/** Whether `error` is an `Error` with this `code`. */
export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && (error as { code?: unknown }).code === code;
}

/** Resolves to `undefined` if the call fails with this code. */
export function unless<T>(code: string, call: Promise<T>): Promise<T | undefined> {
  return call.catch((error: unknown) => (hasCode(error, code) ? undefined : Promise.reject(error)));
}
