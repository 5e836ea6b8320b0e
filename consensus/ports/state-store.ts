// The storage interface for the key-value state that results from the applied transactions.
import type { Delta } from '../vocabulary/types.ts';
import type { Binding } from './binding.ts';

/** The log position up to which the state of a partition is applied. Both are 0 before the first entry. */
export interface StateProgress {
  readonly index: number;
  readonly offset: number;
}

/** The progress of a state, and the history to which it refers. Earlier versions wrote no binding. */
export interface BoundProgress extends StateProgress {
  readonly binding: Binding | undefined;
}

/** A change to the state. A `value` of `undefined` deletes the key. */
export interface StateChange {
  readonly key: Uint8Array;
  readonly value: Uint8Array | undefined;
}

export interface StatePair {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/**
 * A consistent view of the state at one log position, unaffected by concurrent writes. The caller must close it. To
 * iterate over all of it, use `statePairsOf` in snapshot-records.ts.
 */
export interface StateView {
  readonly progress: StateProgress;
  /** In the order of `keys`. */
  getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]>;
  /**
   * The pairs with `from` <= key < `to` (unbounded if `undefined`), in byte order. Returns at most `limit` pairs and
   * about `bytesMax` bytes, but at least one pair if the range has any.
   */
  range(options: {
    readonly from: Uint8Array;
    readonly to: Uint8Array | undefined;
    readonly limit: number;
    readonly bytesMax: number;
  }): Promise<StatePair[]>;
  close(): Promise<void>;
}

/** The replicated key-value state of each partition of this node, with its log position. */
export interface StateStore {
  /** As of the last durable `apply` or `load`. Both values are 0 after an interrupted `load`. */
  progress(partition: number): Promise<StateProgress>;
  /** Applies the changes in order and records `progress` and `binding`, in one atomic, fsynced batch. */
  apply(partition: number, changes: readonly StateChange[], progress: StateProgress, binding?: Binding): Promise<void>;
  view(partition: number): Promise<StateView>;
  /**
   * Replaces the whole state of a partition with these pairs, which are sorted by key. If it is interrupted, or `pairs`
   * rejects, the state is left empty, with progress 0.
   */
  load(partition: number, pairs: AsyncIterable<StatePair>, progress: StateProgress, binding?: Binding): Promise<void>;
  /** The last binding that `apply` or `load` recorded, if any. */
  binding(partition: number): Promise<Binding | undefined>;
  /** Deletes the state of a partition, with its progress and binding. */
  clear(partition: number): Promise<void>;
  /** The last value saved by `saveNote`. `undefined` if there is none, or the store was deleted since. */
  note(): Promise<Uint8Array | undefined>;
  /** Replaces the node-local data that is stored next to the state. Atomic, and durable when it resolves. */
  saveNote(note: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

/** Decodes, in order, the deltas of one encoded transaction of a committed batch. */
export type DeltasOf = (transaction: Uint8Array) => readonly Delta[];
