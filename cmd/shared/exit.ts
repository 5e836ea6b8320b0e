// The exit codes of the command line, and the one error class with which a command ends. The table for users is in
// docs/operating/runbook.md.

import type { KeyInput, SnapshotPlace } from '@ledgerline/client';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { bytesMember } from './bytes-text.ts';
import { redacted } from './redact.ts';

/** Scripts may depend on these. 130 is the shell's code for "interrupted". */
export const EXIT = {
  ok: 0,
  failed: 1,
  usage: 2,
  unreachable: 3,
  noQuorum: 4,
  conflict: 5,
  damage: 6,
  outcomeUnknown: 7,
  /** Of `serve --supervised` alone: as EX_TEMPFAIL and EX_CONFIG of sysexits. */
  tryAgain: 75,
  personNeeded: 78,
  interrupted: 130,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** An operating error that a command reports and ends with: what happened, what to do next, and the exit status. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly exit: ExitCode;
  readonly code: string;
  readonly hint: string;

  constructor(
    message: string,
    options: { readonly exit: ExitCode; readonly code: string; readonly hint: string; readonly cause?: unknown },
  ) {
    super(message, { cause: options.cause });
    this.exit = options.exit;
    this.code = options.code;
    this.hint = options.hint;
  }
}

/** A mistake in what the caller typed. */
export function usageError(message: string, hint: string): CommandError {
  return new CommandError(message, { exit: EXIT.usage, code: 'USAGE', hint });
}

/** What an error says about itself: the SDK's errors and `CommandError` both do. */
export interface ErrorReport {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
  /** `none`: nothing was written. `unknown`: it may be in the log. */
  readonly outcome: 'none' | 'unknown';
  readonly exit: ExitCode;
  /** As `LedgerlineError` has it. */
  readonly offset?: number;
  readonly snapshot?: SnapshotPlace;
  /** Name of the lock that was lost, as text or in base64. */
  readonly lock?: string;
  readonly lockBase64?: string;
}

/** The exit code that each of the SDK's error codes maps to while its outcome is `none`. */
const EXIT_OF_CODE: Readonly<Record<string, ExitCode>> = {
  CONFLICT: EXIT.conflict,
  STALE: EXIT.conflict,
  VOID: EXIT.conflict,
  KEY_REUSED: EXIT.conflict,
  INVALID: EXIT.usage,
  TOO_LARGE: EXIT.usage,
  TOO_MANY_LOCKS: EXIT.usage,
  UNKNOWN_PARTITION: EXIT.usage,
  UNKNOWN_NODE: EXIT.usage,
  UNKNOWN_SNAPSHOT: EXIT.usage,
  UNKNOWN_MEMBER: EXIT.usage,
  QUORUM_AT_RISK: EXIT.noQuorum,
  MEMBER_UNREACHABLE: EXIT.unreachable,
  NO_QUORUM: EXIT.noQuorum,
  UNREACHABLE: EXIT.unreachable,
  ABORTED: EXIT.interrupted,
};

/**
 * Describes any thrown value. If a write has an unknown outcome, that decides the exit code: a script must not take it
 * for a failure. The message may quote what was given in a wrong place, but no secret.
 */
export function describeError(error: unknown): ErrorReport {
  if (error instanceof CommandError) {
    const outcome = error.exit === EXIT.outcomeUnknown ? 'unknown' : 'none';
    const places = isCoded(error.cause) ? placesOf(error.cause) : {};
    return { code: error.code, message: withoutCode(error), hint: error.hint, outcome, exit: error.exit, ...places };
  }
  if (isCoded(error)) {
    const outcome = error.outcome === 'unknown' ? 'unknown' : 'none';
    const exit = outcome === 'unknown' ? EXIT.outcomeUnknown : (EXIT_OF_CODE[error.code] ?? EXIT.failed);
    return { code: error.code, message: withoutCode(error), hint: hintOf(error), outcome, exit, ...placesOf(error) };
  }
  const message = redacted(messageOf(error));
  return { code: 'FAILED', message, hint: '', outcome: 'none', exit: EXIT.failed };
}

/** Hints of the SDK name its calls. At a terminal the matching commands replace them. */
const COMMANDS: readonly (readonly [string | RegExp, string])[] = [
  ['`status()`', '`ledgerline status`'],
  ['`members()`', '`ledgerline members list`'],
  ['`snapshots().list()`', '`ledgerline snapshot list`'],
  ['`state().range()`', '`ledgerline state range`'],
  [/`state\(\{ partition: (\d+) \}\)\.range\(\)`/g, '`ledgerline state range --partition $1`'],
  [/`snapshots\(\{ partition: (\d+) \}\)\.list\(\)`/g, '`ledgerline snapshot list --partition $1`'],
  ['`deadlineMs`', '`--timeout`'],
  ['`connect` needs `tls`', 'give the command `--tls-ca`, `--tls-certificate` and `--tls-key`'],
];

/** The hint of the SDK; where it names a call, the command to type. */
function hintOf({ code, offset, key, hint }: Coded): string {
  if (code !== 'KEY_REUSED' || offset === undefined)
    return COMMANDS.reduce((text, [call, typed]) => text.replaceAll(call, typed), hint ?? '');
  const command = `ledgerline get ${offset} --partition ${key?.partition ?? 1}`;
  return `another transaction has this key: compare with what \`${command}\` prints. If it is the same payment, it is done; if not, use another key`;
}

/** Messages of the log and of Node begin with their code. It is printed in front anyway, so it is removed here. */
function withoutCode({ code, message }: { readonly code: string; readonly message: string }): string {
  return redacted(message.startsWith(`${code}: `) ? message.slice(code.length + 2) : message);
}

/** The places that a script needs to continue. */
function placesOf({ offset, snapshot, lock }: Coded): Pick<ErrorReport, 'offset' | 'snapshot' | 'lock' | 'lockBase64'> {
  return {
    ...(offset === undefined ? {} : { offset }),
    ...(snapshot === undefined ? {} : { snapshot }),
    ...(lock === undefined ? {} : bytesMember('lock', lock)),
  };
}

interface Coded extends Error {
  readonly code: string;
  readonly outcome?: string;
  readonly hint?: string;
  readonly offset?: number | undefined;
  readonly snapshot?: SnapshotPlace | undefined;
  readonly lock?: Uint8Array | undefined;
  readonly key?: KeyInput | undefined;
}

function isCoded(error: unknown): error is Coded {
  return error instanceof Error && 'code' in error && typeof error.code === 'string';
}
