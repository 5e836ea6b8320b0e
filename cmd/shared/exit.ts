// The exit codes of the CLI, and the error class with which commands fail.

import type { KeyInput, SnapshotPosition } from '@ledgerline/client';
import { withoutLongValues } from '#model/long-values.js';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { bytesMember } from '../../rpc/formats/bytes-text.ts';
import { redacted } from './redact.ts';

/** Scripts may depend on these (docs/reference/cli.md). 130 is the shell's code for "interrupted". */
export const EXIT = {
  ok: 0,
  failed: 1,
  usage: 2,
  unreachable: 3,
  noQuorum: 4,
  conflict: 5,
  damage: 6,
  outcomeUnknown: 7,
  declined: 8,
  inconclusive: 9,
  /** Only for a feed, whose supervisor restarts it. This is EX_SOFTWARE of sysexits.h. */
  crashed: 70,
  /** Only for `serve --supervised`. These are EX_TEMPFAIL and EX_CONFIG of sysexits.h. */
  tryAgain: 75,
  operatorNeeded: 78,
  interrupted: 130,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** An operational error that terminates a command, with a hint for the next step. It exits with 1 by default. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly exit: ExitCode;
  readonly code: string;
  readonly hint: string;

  constructor(
    message: string,
    options: { readonly exit?: ExitCode; readonly code: string; readonly hint: string; readonly cause?: unknown },
  ) {
    super(withoutLongValues(message), { cause: options.cause });
    this.exit = options.exit ?? EXIT.failed;
    this.code = options.code;
    this.hint = withoutLongValues(options.hint);
  }
}

/** An error in the command's arguments. */
export function usageError(message: string, hint: string): CommandError {
  return new CommandError(message, { exit: EXIT.usage, code: 'USAGE', hint });
}

/** The printable description of an SDK error or a `CommandError`. */
export interface ErrorReport {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
  /** `none`: nothing was written. `unknown`: the write may be in the log. `partial`: an import committed rows. */
  readonly outcome: 'none' | 'unknown' | 'partial';
  readonly exit: ExitCode;
  /** As in `LedgerlineError`. */
  readonly offset?: number;
  readonly restoredOffset?: number;
  readonly snapshot?: SnapshotPosition;
  /** The name of the conflicting lock, as text or in base64. */
  readonly lock?: string;
  readonly lockBase64?: string;
  /** With ALREADY_PAID: the key in `--replaces` that has paid. */
  readonly paidKey?: string;
  /** These describe a decline. `duplicate`: an earlier attempt under the key was declined. */
  readonly reason?: string;
  readonly leg?: number;
  readonly account?: string;
  readonly duplicate?: boolean;
}

/** The exit code that each of the SDK's error codes maps to when the outcome is `none`. */
const EXIT_OF_CODE: Readonly<Record<string, ExitCode>> = {
  CONFLICT: EXIT.conflict,
  STALE: EXIT.conflict,
  VOID: EXIT.conflict,
  KEY_REUSED: EXIT.conflict,
  ALREADY_PAID: EXIT.conflict,
  DECLINED: EXIT.declined,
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
 * Describes any thrown value. An unknown outcome overrides the usual exit code, so that a script does not mistake it
 * for a failure. The message is redacted, because it may quote a secret that was pasted into the wrong argument.
 */
export function describeError(error: unknown): ErrorReport {
  if (error instanceof CommandError) {
    const outcome = error.exit === EXIT.outcomeUnknown ? 'unknown' : 'none';
    const details = isCodedError(error.cause) ? { ...positionsOf(error.cause), ...paidKeyOf(error.cause) } : {};
    return { code: error.code, message: withoutCode(error), hint: error.hint, outcome, exit: error.exit, ...details };
  }
  if (isCodedError(error)) {
    const outcome = error.outcome === 'unknown' ? 'unknown' : 'none';
    const exit = outcome === 'unknown' ? EXIT.outcomeUnknown : (EXIT_OF_CODE[error.code] ?? EXIT.failed);
    return {
      code: error.code,
      message: withoutCode(error),
      hint: hintOf(error),
      outcome,
      exit,
      ...positionsOf(error),
      ...declineOf(error),
      ...paidKeyOf(error),
    };
  }
  const message = redacted(messageOf(error));
  return { code: 'FAILED', message, hint: '', outcome: 'none', exit: EXIT.failed };
}

function paidKeyOf({ paidKey }: CodedError): Pick<ErrorReport, 'paidKey'> {
  return paidKey === undefined ? {} : { paidKey };
}

/** SDK hints mention SDK calls. The CLI replaces them with the equivalent commands. */
const COMMANDS: readonly (readonly [string | RegExp, string])[] = [
  ['`status()`', '`ledgerline status`'],
  ['`members()`', '`ledgerline members list`'],
  ['`snapshots().list()`', '`ledgerline snapshot list`'],
  ['`state().range()`', '`ledgerline state range`'],
  [/`state\(\{ partition: (\d+) \}\)\.range\(\)`/g, '`ledgerline state range --partition $1`'],
  [/`snapshots\(\{ partition: (\d+) \}\)\.list\(\)`/g, '`ledgerline snapshot list --partition $1`'],
  ['`ledger.accounts({ partition })`', '`--partition`'],
  ["`update({ status: 'open' })`", '`ledgerline accounts update ID --key KEY --status open`'],
  ['`get` shows `budgetUsed`', '`ledgerline accounts show ID` shows what is left'],
  ['with `update`', 'with `ledgerline accounts update`'],
  ["`excess: 'forced'`", '`--excess forced`'],
  ['with `excess`', 'with `--excess`'],
  ['the `require` at the index in `operation`', 'the `--require` condition at the index in `leg`'],
  ['`reinstate: true`', '`--reinstate`'],
  ['set `reinstate`', 'add `--reinstate`'],
  [/`amount`, `amounts` with .*, and `reinstate`/g, '`--amount`, `--leg N=AMOUNT` for each leg to refund, and `--reinstate`'],
  [/`amounts` with what each posted leg returns/g, '`--leg N=AMOUNT` for the amounts that the legs return'],
  ['`transaction`', '`ledgerline accounts transaction KEY`'],
  ['call `resolve(error.key)`', 'run `ledgerline resolve KEY`'],
  ['omit `effectiveAt`', 'omit `--effective-at`'],
  ['`replaces`', '`--replaces`'],
  ['`paidKey`', 'the key of that attempt'],
  ['`deadlineMs`', '`--timeout`'],
  ['`connect` needs `tls`', 'give the command `--tls-ca`, `--tls-certificate` and `--tls-key`'],
];

/** The SDK's hint, with calls replaced by commands. */
function hintOf({ code, offset, key, hint, declined, duplicate, syscall }: CodedError): string {
  // A recursive mkdir of Node.js reports ENOENT on a read-only file system.
  if (code === 'EROFS' || (code === 'ENOENT' && syscall === 'mkdir')) return hint ?? 'name a path on a writable volume';
  // If the key belongs to a declined transaction, there is no payment to compare with. A duplicate needs no comparison.
  if (code !== 'KEY_REUSED' || offset === undefined || declined !== undefined || duplicate)
    return COMMANDS.reduce((text, [call, typed]) => text.replaceAll(call, typed), hint ?? '');
  const partition = key?.partition ?? 1;
  const scoped = hint?.includes('scoped') ? `, or as a scoped caller \`ledgerline accounts transaction KEY --partition ${partition}\`` : '';
  return `another transaction has this key: compare with the output of \`ledgerline get ${offset} --partition ${partition}\`${scoped}. Even the order of a payload's fields counts as a difference. If it is the same payment, it is done; if not, use another key`;
}

/** Removes the code prefix from messages of the log layer and of Node.js, because the code is printed separately. */
function withoutCode({ code, message }: { readonly code: string; readonly message: string }): string {
  return redacted(message.startsWith(`${code}: `) ? message.slice(code.length + 2) : message);
}

/** The offset, snapshot and lock of an error, which a script needs in order to continue. */
function positionsOf({
  offset,
  restoredOffset,
  snapshot,
  lock,
}: CodedError): Pick<ErrorReport, 'offset' | 'restoredOffset' | 'snapshot' | 'lock' | 'lockBase64'> {
  return {
    ...(offset === undefined ? {} : { offset }),
    ...(restoredOffset === undefined ? {} : { restoredOffset }),
    ...(snapshot === undefined ? {} : { snapshot }),
    ...(lock === undefined ? {} : bytesMember('lock', lock)),
  };
}

function declineOf({
  code,
  reason,
  leg = 0,
  account,
  duplicate = false,
}: CodedError): Pick<ErrorReport, 'reason' | 'leg' | 'account' | 'duplicate'> {
  return code === 'DECLINED' && reason !== undefined ? { reason, leg, ...(account === undefined ? {} : { account }), duplicate } : {};
}

interface CodedError extends Error {
  readonly syscall?: string;
  readonly code: string;
  readonly outcome?: string;
  readonly hint?: string;
  readonly offset?: number | undefined;
  readonly restoredOffset?: number | undefined;
  readonly snapshot?: SnapshotPosition | undefined;
  readonly lock?: Uint8Array | undefined;
  readonly key?: KeyInput | undefined;
  readonly paidKey?: string | undefined;
  readonly declined?: object | undefined;
  readonly reason?: string | undefined;
  readonly leg?: number | undefined;
  readonly account?: string | undefined;
  readonly duplicate?: boolean | undefined;
}

function isCodedError(error: unknown): error is CodedError {
  return error instanceof Error && 'code' in error && typeof error.code === 'string';
}
