// The public types of the snapshots and raw log entries that a node returns.

/** The position of a snapshot in the log. */
export interface SnapshotPosition {
  /** The index of the last Raft entry that the snapshot covers. */
  readonly index: number;
  /** The offset of the last transaction that the snapshot covers. */
  readonly offset: number;
}

/** A complete snapshot. Snapshots at the same index are byte-identical on all nodes. */
export interface Snapshot extends SnapshotPosition {
  /** The term of the entry at `index`. */
  readonly term: number;
  /** The timestamp of the entry at `index`, in milliseconds since 1970. */
  readonly timestamp: number;
  /** The chain digest of the entry at `index`, 32 bytes. */
  readonly digest: Uint8Array;
  /** The size of the file, in bytes. */
  readonly bytes: number;
  /** The digest of the key-value state, 32 bytes. */
  readonly stateDigest: Uint8Array;
  /** The SHA-256 of the file, up to the digest in its trailer. */
  readonly fileDigest: Uint8Array;
  /** The number of keys in the state. */
  readonly stateKeys: number;
  /** The number of named idempotency keys. */
  readonly namedKeys: number;
}

/** One Raft log entry, with every field needed to recompute its digest (see log/FORMAT.md). */
export interface LogEntry {
  /** The position of the entry in the Raft log. */
  readonly index: number;
  /** The term of the leader that created the entry. */
  readonly term: number;
  /** The kind of entry. Transactions are in entries of type `batch`. */
  readonly type: 'no-op' | 'batch' | 'snapshot-point' | 'membership';
  /** The time that the leader assigned, in milliseconds since 1970. */
  readonly timestamp: number;
  /** The offset of the first transaction of a batch. */
  readonly firstOffset: number;
  /** The number of transactions in the entry. */
  readonly count: number;
  /** The encoded content of the entry. */
  readonly payload: Uint8Array;
  /** The chain digest of the previous entry, 32 bytes. */
  readonly previousDigest: Uint8Array;
  /** The chain digest of this entry, 32 bytes. */
  readonly digest: Uint8Array;
}
