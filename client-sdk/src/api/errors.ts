// The one error class of the SDK. For each code of the closed list: can another try help, and what should the caller
// do.

import type { Outcome } from '../codec/messages.ts';
import type { ErrorCode, KeyInput } from './api.ts';
import type { SnapshotPlace } from './api-storage.ts';

interface Meaning {
  /** Whether the call can succeed when it is made again as the hint says. */
  readonly retryable: boolean;
  readonly hint: string;
}

const MEANINGS: Readonly<Record<ErrorCode, Meaning>> = {
  CONFLICT: { retryable: true, hint: 'read the log up to `offset`, build the transaction again with that offset as `seen`, and submit it' },
  STALE: {
    retryable: true,
    hint: 'the cluster no longer knows what changed since such an old `seen`: read more of the log and build the transaction again',
  },
  SEEN_AHEAD: {
    retryable: true,
    hint: '`seen` is higher than the last committed offset (`offset`): check that it is of this cluster and partition',
  },
  VOID: {
    retryable: false,
    hint: 'this key was settled: nothing will ever commit under it. Submit with a new key, but first check that nobody has done so already',
  },
  KEY_REUSED: {
    retryable: false,
    hint: 'another transaction has this key: compare with the one at `offset`. If it is the same payment, it is done; if not, use another key',
  },
  KEY_EXPIRED: {
    retryable: false,
    hint: 'the cluster has forgotten keys as old as this one: search the log for the transaction before you submit it with a new key',
  },
  TOO_LATE: {
    retryable: false,
    hint: 'the time limit has passed and the key is unused: decline the request, or submit it with a later limit',
  },
  INVALID: { retryable: false, hint: 'correct the arguments' },
  TOO_LARGE: { retryable: false, hint: 'split the transaction, or keep large data elsewhere and submit its digest' },
  TOO_MANY_LOCKS: { retryable: false, hint: 'split the transaction, or lock something coarser' },
  UNKNOWN_PARTITION: { retryable: false, hint: 'partitions are numbered from 1; the number of partitions is fixed when a cluster forms' },
  UNKNOWN_SNAPSHOT: { retryable: false, hint: 'only the newest two are kept: `snapshots().list()` says which each node has' },
  UNKNOWN_NODE: { retryable: false, hint: '`status()` lists the nodes of the cluster' },
  CHANGE_UNDER_WAY: { retryable: true, hint: 'the change of the members before this one is not committed yet: try again' },
  QUORUM_AT_RISK: { retryable: false, hint: 'start the voters that are down first, or add and promote others: see `members()`' },
  UNKNOWN_MEMBER: { retryable: false, hint: '`members()` lists the members of the cluster' },
  ALREADY_A_MEMBER: { retryable: false, hint: 'remove that member first, and wait until it is gone from `members()`, or use another id' },
  ID_USED: { retryable: false, hint: 'the id of a node is used once: give the new node another one' },
  LAST_VOTER: { retryable: false, hint: 'add and promote another node first' },
  TOO_MANY_MEMBERS: { retryable: false, hint: 'remove a member first' },
  MEMBER_UNREACHABLE: { retryable: true, hint: 'start that node, and check its peer address: the leader of partition 1 must reach it' },
  ALREADY_FORMED: { retryable: false, hint: 'a node joins with an empty data directory and under its own id' },
  OVERLOADED: { retryable: true, hint: 'submit less at once, or try again later' },
  NO_SPACE: { retryable: true, hint: 'free space on the disks that are full: after that the cluster takes transactions again by itself' },
  NO_QUORUM: { retryable: true, hint: 'a majority of the nodes must be up and reach each other: see `status()`' },
  UNREACHABLE: {
    retryable: true,
    hint: 'check the addresses of the connect URL, that the nodes run, and whether they have TLS: then `connect` needs `tls`',
  },
  DEADLINE: { retryable: true, hint: 'try again under the same key, or raise `deadlineMs`' },
  ABORTED: { retryable: true, hint: 'the signal of the call was aborted' },
  CLOSED: { retryable: false, hint: 'the client was closed' },
  WRONG_CLUSTER: {
    retryable: false,
    hint: 'if the cluster was restored from a backup or created again, restart this service or connect again, and check which recent transactions the new log has; otherwise correct the connect URL',
  },
  FORBIDDEN: {
    // A running client takes up new files by itself.
    retryable: true,
    hint: 'give this client a certificate of the cluster’s authority, with O=ledgerline-reader, ledgerline-writer or ledgerline-admin in its subject',
  },
  VERSION_SKEW: { retryable: false, hint: 'client and nodes have no protocol version in common: update the older side' },
  COMPACTED: {
    retryable: false,
    hint: 'the log begins at `offset` on this node: start from the state, `state().range()`, and read the log after it',
  },
  OTHER_HISTORY: {
    retryable: false,
    hint: 'the cluster was restored from a backup, or is a new one: delete what you derived from the log, and derive it again from the first offset or from the state',
  },
  PROTOCOL: { retryable: false, hint: 'a node sent an invalid answer: report this, and compare the digests in `status()`' },
};

const UNKNOWN_HINT =
  'the transaction may be in the log: submit it again with `key: error.key`, or settle the key with `resolve(error.key)`';

export interface ErrorDetails {
  readonly outcome?: Outcome;
  readonly attempts?: number;
  readonly key?: KeyInput | undefined;
  readonly lock?: Uint8Array | undefined;
  readonly offset?: number | undefined;
  readonly snapshot?: SnapshotPlace | undefined;
  /** What to do, if the call knows better than the code alone. */
  readonly hint?: string | undefined;
  /** The hint if the outcome is unknown. Default: what to do about a transaction. */
  readonly unknownHint?: string | undefined;
  readonly cause?: unknown;
}

/** What every call of the SDK rejects with. */
export class LedgerlineError extends Error {
  override readonly name = 'LedgerlineError';
  readonly code: ErrorCode;
  /**
   * `none`: this call wrote nothing and never will. (With KEY_REUSED an earlier call did.) `unknown`: the transaction
   * may be in the log, now or later. `resolve(key)` settles it.
   */
  readonly outcome: Outcome;
  /** Whether the call can succeed when it is made again as `hint` says. */
  readonly retryable: boolean;
  /** What to do. */
  readonly hint: string;
  /** How often the call was sent to a node. */
  readonly attempts: number;
  /** The idempotency key of the call, for `resolve` and `lookup`. */
  readonly key: KeyInput | undefined;
  /** CONFLICT: the name of the lock that was lost. */
  readonly lock: Uint8Array | undefined;
  /**
   * CONFLICT: the offset of the transaction that was first. VOID, KEY_REUSED: the offset of the key. SEEN_AHEAD: the
   * committed offset. STALE, COMPACTED: the first usable one. OTHER_HISTORY: up to where the caller had read.
   */
  readonly offset: number | undefined;
  /** COMPACTED: the newest snapshot of the node that refused. */
  readonly snapshot: SnapshotPlace | undefined;

  constructor(code: ErrorCode, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.outcome = details.outcome ?? 'none';
    this.retryable = MEANINGS[code].retryable;
    this.hint = this.outcome === 'unknown' ? (details.unknownHint ?? UNKNOWN_HINT) : (details.hint ?? MEANINGS[code].hint);
    this.attempts = details.attempts ?? 0;
    this.key = details.key;
    this.lock = details.lock;
    this.offset = details.offset;
    this.snapshot = details.snapshot;
  }

  /** Whether `value` is a LedgerlineError, also one of another copy of this package. */
  static is(value: unknown): value is LedgerlineError {
    return (
      value instanceof LedgerlineError ||
      (value instanceof Error && value.name === 'LedgerlineError' && 'code' in value && 'outcome' in value)
    );
  }
}

/** Shorthand for a mistake of the caller. */
export function invalid(message: string): LedgerlineError {
  return new LedgerlineError('INVALID', message);
}

/**
 * The same error for a caller who must not take it that nothing was written: an earlier call under the key has no
 * answer yet.
 */
export function asUnknown(error: LedgerlineError, key: KeyInput, unknownHint?: string): LedgerlineError {
  if (error.outcome === 'unknown') return error;
  const { code, message, attempts, offset, cause } = error;
  return new LedgerlineError(code, message, { outcome: 'unknown', key, attempts, offset, cause, unknownHint });
}
