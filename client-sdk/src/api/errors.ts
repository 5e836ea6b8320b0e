// LedgerlineError, and for each error code whether a retry can succeed and what the caller should do.

import { withoutLongValues } from '../../model/long-values.ts';
import { PAUSED_DETAIL } from '../../model/pause.ts';
import type { AccountDecline, AccountDeclineReason } from '../../protocol/types/account-effects.ts';
import type { Denial, Outcome } from '../../protocol/types/common.ts';
import type { SnapshotPosition } from '../../protocol/types/storage.ts';
import type { ErrorCode, KeyInput } from './api.ts';
import { recognizeCopies } from './error-identity.ts';

interface Meaning {
  /** Whether a retry can succeed once the hint has been followed. */
  readonly retryable: boolean;
  readonly hint: string;
}

/** Ends the hint of a decline. */
export const NEW_ATTEMPT = 'a new attempt needs a new key, with all earlier keys in `replaces`';

const MEANINGS: Readonly<Record<ErrorCode, Meaning>> = {
  CONFLICT: { retryable: true, hint: 'read the log up to `offset`, build the transaction again with that offset as `seen`, and submit it' },
  STALE: {
    retryable: true,
    hint: '`seen` is too old to check for conflicts: read more of the log and build the transaction again',
  },
  SEEN_AHEAD: {
    retryable: true,
    hint: '`seen` is higher than the last committed offset (`offset`): check that it comes from this cluster and partition',
  },
  VOID: {
    retryable: false,
    hint: 'this key has a tombstone, so nothing will ever commit under it. Submit with a new key and all earlier keys in `replaces`, unless another caller has already done so',
  },
  KEY_REUSED: {
    retryable: false,
    hint: keyReusedHint('the one at `offset`'),
  },
  ALREADY_PAID: {
    retryable: false,
    hint: 'record `paidKey` as the key of this payment, and use it for refunds and captures. Make no further attempt',
  },
  KEY_EXPIRED: {
    retryable: false,
    hint: 'the cluster no longer remembers keys this old: search the log for the transaction before you submit it with a new key',
  },
  TOO_LATE: {
    retryable: false,
    hint: 'the request has expired, so do not extend its limit. Another process may commit under this key, so call `resolve(error.key)` before you decline it, or decide it again under a new key',
  },
  DECLINED: {
    retryable: false,
    hint: 'no money moved, and every retry under this key is declined again: resolve the `reason`, then use a new key, with all earlier keys in `replaces`',
  },
  WOULD_DECLINE: {
    retryable: false,
    hint: 'resubmit the transactions that preceded this one, then repeat it with the same key: a new key could pay twice. If it was declined before the restore, resolve its key instead',
  },
  NOT_FINALIZED: {
    retryable: false,
    hint: 'upgrade every node, then run `ledgerline upgrade finalize`; after that the cluster cannot be rolled back',
  },
  ACCOUNTS_FULL: {
    retryable: false,
    hint: 'raise `accounts.memory` in the configuration of every node, or capture or release open holds, then retry with the same key: a new key could pay twice. To avoid an account for each order, see docs/recipes/escrow.md',
  },
  INVALID: { retryable: false, hint: 'correct the arguments' },
  TOO_LARGE: { retryable: false, hint: 'split the transaction, or keep large data elsewhere and submit its digest' },
  TOO_MANY_LOCKS: { retryable: false, hint: 'split the transaction, or use fewer, coarser locks' },
  UNKNOWN_PARTITION: {
    retryable: false,
    hint: 'use a partition that exists: partitions are numbered from 1, and their number is fixed at bootstrap',
  },
  UNKNOWN_SNAPSHOT: {
    retryable: false,
    hint: 'choose another snapshot, because only the newest two are kept: `snapshots().list()` shows those of each node',
  },
  UNKNOWN_NODE: { retryable: false, hint: 'correct the id: `status()` lists the nodes of the cluster' },
  CHANGE_UNDER_WAY: { retryable: true, hint: 'try again once the previous membership change is committed' },
  QUORUM_AT_RISK: { retryable: false, hint: 'start the voters that are down first, or add and promote others: see `members()`' },
  UNKNOWN_MEMBER: { retryable: false, hint: 'correct the id: `members()` lists the members of the cluster' },
  ALREADY_A_MEMBER: { retryable: false, hint: 'give the new node an unused id, or update the addresses of that member if it has moved' },
  ID_USED: { retryable: false, hint: 'node ids are never reused: give the new node another id' },
  LAST_VOTER: { retryable: false, hint: 'add and promote another node first' },
  TOO_MANY_MEMBERS: { retryable: false, hint: 'remove a member first' },
  MEMBER_UNREACHABLE: { retryable: true, hint: 'start that node, and check its peer address: the leader of partition 1 must reach it' },
  ALREADY_FORMED: { retryable: false, hint: 'start the new node with an empty data directory and under its own id' },
  UPGRADE_BLOCKED: {
    retryable: true,
    hint: 'upgrade and start every member, or remove those that are gone, then finalize again: see `status()`',
  },
  OVERLOADED: { retryable: true, hint: 'reduce the number of concurrent calls, or try again later' },
  NO_SPACE: { retryable: true, hint: 'free space on the disks that are full: writes then resume automatically' },
  NO_QUORUM: { retryable: true, hint: 'a majority of the nodes must be up and reach each other: see `status()`' },
  UNREACHABLE: {
    retryable: true,
    hint: 'check the addresses of the connect URL, that the nodes are running, and whether they use TLS: if so, `connect` needs `tls`',
  },
  DEADLINE: { retryable: true, hint: 'try again under the same key, or raise `deadlineMs`' },
  ABORTED: { retryable: true, hint: 'repeat the call with a new signal if you still need its result' },
  CLOSED: { retryable: false, hint: 'call `connect` again if you still need a client' },
  WRONG_CLUSTER: {
    retryable: false,
    hint: 'if the cluster was restored from a backup or created again, restart this service or connect again, and check which recent transactions the new log has; otherwise correct the connect URL',
  },
  FORBIDDEN: {
    // A running client reloads replaced certificate files.
    retryable: true,
    hint: 'give this client a certificate from the cluster’s CA, with O=ledgerline-reader, ledgerline-writer or ledgerline-admin in its subject; a caller of the gateway needs a token or certificate with the required role',
  },
  VERSION_SKEW: { retryable: false, hint: 'client and nodes run versions that do not work together: upgrade the older side' },
  COMPACTED: {
    retryable: false,
    hint: 'the log begins at `offset` on this node: start from the state, `state().range()`, and read the log after it',
  },
  OTHER_HISTORY: {
    retryable: false,
    hint: 'the cluster was restored from a backup, or is a new one: delete what you derived from the log, and rebuild it from the first offset or from the state',
  },
  PROTOCOL: { retryable: false, hint: 'a node sent an invalid response: report this, and compare the digests in `status()`' },
};

const UNKNOWN_HINT = 'the transaction may be in the log: submit it again with `key: error.key`, or call `resolve(error.key)`';

const PAUSED_HINT = 'try again once an admin has reconciled the restored cluster and resumed it';

const DRILL_HINT =
  'add ?drill=true to the URL to use a drill, and omit it for any other cluster. Production must not use the addresses of a drill';

const PROXY_HINT = 'give the proxy a certificate with the role that the message names. Do not change the role of its caller';
/** The denials whose meaning differs from that of FORBIDDEN in general. */
const DENIAL_MEANINGS: Partial<Record<Denial, Meaning>> = {
  scope: {
    retryable: false,
    hint: 'the message names what is missing: correct the request, or have an admin allow it (`ledgerline grants check` explains a grant)',
  },
  proxy: { retryable: true, hint: PROXY_HINT },
  'scoped-proxy': { retryable: false, hint: PROXY_HINT },
};

/** Besides FORBIDDEN, a write can be refused with these codes before its idempotency key is checked. */
const BEFORE_KEY_CHECK: readonly ErrorCode[] = ['NOT_FINALIZED', 'TOO_LARGE', 'TOO_MANY_LOCKS', 'OVERLOADED', 'NO_SPACE'];
/** Ends the hint of such a refusal. The outcome `none` cannot cover the attempts of another process. */
export const EARLIER_ATTEMPT = '. If you are retrying a write, an earlier attempt may have committed: keep its key';
const FORBIDDEN_UNKNOWN_HINT =
  'an earlier attempt may be in the log, so do not use a new key: once the rights are restored, submit it again with `key: error.key`, or have a client with the role writer call `resolve(error.key)`';

/** Whether every node would refuse the request of a scoped caller, so that a retry needs other rights. */
export function isOutOfScope({ denial }: { readonly denial?: Denial | undefined }): boolean {
  return denial === 'scope' || denial === 'scoped-proxy';
}

/** Whether a call was refused until its deadline because the cluster is paused. */
export function isPauseError({ code, message }: { readonly code: string; readonly message: string }): boolean {
  return code === 'OVERLOADED' && message.includes(PAUSED_DETAIL);
}

/** Whether a node has refused a client because only one of the two belongs to a drill. */
export function isDrillError({ code, message }: { readonly code: string; readonly message: string }): boolean {
  return code === 'WRONG_CLUSTER' && message.includes('?drill=true');
}

/** `committed` describes how to read the transaction that has the key. */
export function keyReusedHint(committed: string): string {
  return `another transaction has this key: compare with ${committed}. Even the order of a payload's fields counts as a difference. If it is the same payment, it is done; if not, use another key`;
}

function hintOf(code: ErrorCode, meaning: Meaning, { outcome, key, hint = meaning.hint, unknownHint }: ErrorDetails): string {
  if (outcome === 'unknown') return unknownHint ?? (code === 'FORBIDDEN' ? FORBIDDEN_UNKNOWN_HINT : UNKNOWN_HINT);
  // After a revocation, a retry can already fail at `connect` or at a read, which have no key.
  const isKeyUnchecked = code === 'FORBIDDEN' || (key !== undefined && BEFORE_KEY_CHECK.includes(code));
  return isKeyUnchecked && !hint.endsWith(EARLIER_ATTEMPT) ? hint + EARLIER_ATTEMPT : hint;
}

export interface ErrorDetails {
  readonly outcome?: Outcome;
  readonly attempts?: number;
  readonly key?: KeyInput | undefined;
  readonly lock?: Uint8Array | undefined;
  readonly offset?: number | undefined;
  readonly restoredOffset?: number | undefined;
  readonly snapshot?: SnapshotPosition | undefined;
  readonly declined?: AccountDecline | undefined;
  readonly duplicate?: boolean | undefined;
  readonly paidKey?: string | Uint8Array | undefined;
  /** With FORBIDDEN. Default: that of `cause`. */
  readonly denial?: Denial | undefined;
  /** Overrides the default hint of the code. */
  readonly hint?: string | undefined;
  /** The hint if the outcome is unknown. Default: how to resolve an in-doubt transaction. */
  readonly unknownHint?: string | undefined;
  readonly cause?: unknown;
}

/** The error with which calls of the client reject. Check `outcome` before you retry a write. */
export class LedgerlineError extends Error {
  static {
    recognizeCopies(LedgerlineError, 'LedgerlineError', ['code', 'outcome']);
  }

  override readonly name = 'LedgerlineError';
  /** Identifies the cause of the failure. */
  readonly code: ErrorCode;
  /**
   * Whether the call may have written. `none`: this call changed no data and never will, although DECLINED consumes
   * the key, and with KEY_REUSED an earlier call used it. `unknown`: the transaction is in doubt, and may have
   * committed or may still commit. Retry it under the same key, or call `resolve(error)`.
   */
  readonly outcome: Outcome;
  /** Whether a retry can succeed once `hint` has been followed. */
  readonly retryable: boolean;
  /** The recommended next step, in English. Programs should use `code` and `outcome` instead. */
  readonly hint: string;
  /** The number of times that the request was sent to a node. */
  readonly attempts: number;
  /** The idempotency key of the call, for `resolve` and `lookup`. */
  readonly key: KeyInput | undefined;
  /** With CONFLICT: the name of the conflicting lock. */
  readonly lock: Uint8Array | undefined;
  /**
   * An offset whose meaning depends on the code:
   * - CONFLICT: the conflicting transaction.
   * - VOID, KEY_REUSED, DECLINED: the transaction or tombstone committed under the key.
   * - ALREADY_PAID: the transaction of `paidKey`.
   * - SEEN_AHEAD: the latest committed offset.
   * - STALE, COMPACTED: the first usable offset.
   * - OTHER_HISTORY: the caller's position.
   */
  readonly offset: number | undefined;
  /** With COMPACTED: the newest snapshot of the node that rejected the read. */
  readonly snapshot: SnapshotPosition | undefined;
  // Declared only, so that errors of other codes do not print these fields.
  /** With FORBIDDEN: whose rights or credentials are insufficient. */
  declare readonly denial?: Denial;
  /** With ALREADY_PAID: the key of the attempt that has paid. It is a string, unless the key is not UTF-8. */
  declare readonly paidKey?: string | Uint8Array;
  /**
   * With OTHER_HISTORY: the last offset that the restored log shares with the cluster of the cursor, which can be 0. A
   * reader can rewind to it. Absent if the cluster of the cursor is unknown, and for receipts and pages of lists.
   */
  declare readonly restoredOffset?: number;
  /** With DECLINED: the rule that the operation would have broken. */
  declare readonly reason?: AccountDeclineReason;
  /**
   * With DECLINED: the position of the failure, from 0. Each leg counts once, and so does each other operation, such as
   * a condition.
   */
  declare readonly leg?: number;
  /**
   * With DECLINED: the index of the failing operation, from 0. Each leg of a transfer and each account of an `open` is
   * one operation. Absent if the decline was committed before cluster format 3.
   */
  declare readonly operation?: number;
  /**
   * With DECLINED: the account that caused the decline. `undefined` if the cause is a hold or the transaction to be
   * reversed.
   */
  declare readonly account?: string | undefined;
  /**
   * With DECLINED: true if an earlier attempt under the same key was declined first. With KEY_REUSED: true if the key
   * has paid for the same content, but may have been built from an absent value, as in `fee:null`.
   */
  declare readonly duplicate?: boolean;
  /**
   * The decline that is recorded under the idempotency key. Set with DECLINED, and with VOID or KEY_REUSED if another
   * request with this key was declined.
   */
  declare readonly declined?: AccountDecline;

  constructor(code: ErrorCode, message: string, details: ErrorDetails = {}) {
    super(withoutLongValues(message), details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.outcome = details.outcome ?? 'none';
    if (code === 'FORBIDDEN') this.denial = details.denial ?? (details.cause as ErrorDetails | undefined)?.denial ?? 'role';
    const meaning = (this.denial && DENIAL_MEANINGS[this.denial]) ?? MEANINGS[code];
    this.retryable = meaning.retryable;
    const hint = isPauseError(this) ? PAUSED_HINT : isDrillError(this) ? DRILL_HINT : undefined;
    this.hint = hintOf(code, meaning, hint === undefined ? details : { ...details, hint });
    this.attempts = details.attempts ?? 0;
    this.key = details.key;
    this.lock = details.lock;
    this.offset = details.offset;
    this.snapshot = details.snapshot;
    if (details.restoredOffset !== undefined) this.restoredOffset = details.restoredOffset;
    if (details.paidKey !== undefined) this.paidKey = details.paidKey;
    const { declined, duplicate = false } = details;
    if (code === 'KEY_REUSED' && duplicate) this.duplicate = true;
    if (declined === undefined) return;
    this.declined = declined;
    if (code !== 'DECLINED') return;
    this.reason = declined.reason;
    this.leg = declined.leg;
    const { operation } = declined as { readonly operation?: number };
    if (operation !== undefined) this.operation = operation;
    this.account = declined.account;
    this.duplicate = duplicate;
  }

  /** Whether `value` is a LedgerlineError, including one from another copy of this package. */
  static is(value: unknown): value is LedgerlineError {
    return value instanceof LedgerlineError;
  }
}

/** Creates the error for an invalid argument. */
export function invalid(message: string, hint?: string): LedgerlineError {
  return new LedgerlineError('INVALID', message, { hint });
}

export function unexpectedAnswer(): LedgerlineError {
  return new LedgerlineError('PROTOCOL', 'the response of the node does not match the request');
}

/** Copies the error with the outcome `unknown`, because an earlier call under the same key is still in doubt. */
export function asUnknown(error: LedgerlineError, key: KeyInput, unknownHint?: string): LedgerlineError {
  if (error.outcome === 'unknown') return error;
  const { code, message, attempts, offset, denial, cause } = error;
  return new LedgerlineError(code, message, { outcome: 'unknown', key, attempts, offset, denial, cause, unknownHint });
}
