// The public types of state reads, snapshots, raw log entries and inclusion proofs.
import type { Snapshot } from '../../protocol/types/storage.ts';
import type { CallOptions } from './api.ts';

/**
 * The minimum freshness of a state read.
 * - `linearizable`: the result includes everything that was acknowledged before the call.
 * - A number: the result includes that offset.
 * - `local`: whatever the node has applied.
 */
export type ReadAt = 'linearizable' | 'local' | number;

/** The options of a state read. */
export interface StateReadOptions extends CallOptions {
  /** The minimum freshness of the result. Default: `linearizable`. */
  readonly at?: ReadAt | undefined;
  /** The id of the only node to read from. Default: the leader for `linearizable`, and otherwise any node. */
  readonly node?: string | undefined;
}

/** The options of `state().range()`. */
export interface StateRangeOptions extends StateReadOptions {
  /** The first key of the range, inclusive. A string is encoded as UTF-8. Default: no lower bound. */
  readonly from?: string | Uint8Array | undefined;
  /** The end of the range, exclusive. Default: no upper bound. */
  readonly to?: string | Uint8Array | undefined;
  /** Instead of `from` and `to`: selects the keys that start with this prefix. */
  readonly prefix?: string | Uint8Array | undefined;
  /** The maximum number of entries over all pages. Default: no limit. */
  readonly limit?: number | undefined;
}

/** The result of `state().get()`. */
export interface StateValue {
  /** The value as of `offset`. `undefined` if the key did not exist then. */
  readonly value: Uint8Array | undefined;
  /** The offset at which the key was read. Pass it as `seen` to a transaction that depends on the value. */
  readonly offset: number;
}

/** The result of `state().multiGet()`. */
export interface StateValues {
  /** The values in the order of the requested keys, with `undefined` for each key that does not exist. */
  readonly values: readonly (Uint8Array | undefined)[];
  /** The offset at which all keys were read. */
  readonly offset: number;
}

/** One key of a range, with its value. */
export interface StateEntry {
  /** The state key. */
  readonly key: Uint8Array;
  /** The value as of `offset`. */
  readonly value: Uint8Array;
  /** The offset at which the key was read. */
  readonly offset: number;
}

/** One page of a range: a consistent snapshot at `offset`. */
export interface StatePage {
  /** The offset at which the page was read. */
  readonly offset: number;
  /** The entries, ordered by the bytes of their keys. */
  readonly entries: readonly StateEntry[];
}

/** The snapshots that one node holds. */
export interface NodeSnapshots {
  /** The id of the node. */
  readonly node: string;
  /** The snapshots, newest first. `undefined` if the node did not respond. */
  readonly snapshots: readonly Snapshot[] | undefined;
}

/** The result of verifying the snapshots of one node. */
export interface NodeVerdicts {
  /** The id of the node. */
  readonly node: string;
  /**
   * One result for each snapshot. `error` describes any corruption and its position. `undefined` if the node did not
   * respond.
   */
  readonly verdicts: readonly { readonly index: number; readonly error: string | undefined }[] | undefined;
}

/** The options of `snapshots().fetch()`. */
export interface FetchOptions extends CallOptions {
  /** The id of the only node to read from. Default: any node that has the snapshot. */
  readonly node?: string | undefined;
  /** The number of bytes to skip, to resume an earlier download. Default: 0. */
  readonly position?: number | undefined;
}

/** The options of `ledger.entries()`. `deadlineMs` limits the time without progress. */
export interface EntriesOptions extends CallOptions {
  /** The partition, numbered from 1. Default: 1. */
  readonly partition?: number | undefined;
  /** The first Raft index to read. Default: 1. */
  readonly from?: number | undefined;
  /** The last Raft index to read. Default: the node's applied index at the start of the read. */
  readonly to?: number | undefined;
  /** The id of the only node to read from. Default: any node, with automatic failover. */
  readonly node?: string | undefined;
}

/** The options of `ledger.receipt()`. */
export interface ReceiptOptions extends CallOptions {
  /**
   * The end of the proof, which the auditor trusts: a chain digest of this log (64 hexadecimal digits), or the cursor
   * of a transaction. It must not precede the transaction. Default: the cursor of the transaction itself, which gives
   * the shortest proof.
   */
  readonly upTo?: string | undefined;
}
