// The status of the continuous archive, as `status()` reports it for each node.

/** The progress of archiving one partition, as far as one node knows. The leader usually knows the most. */
export interface ArchiveStatus {
  /** The URL of the archive, without credentials. */
  readonly url: string;
  /** The last offset that is known to be archived. `undefined` until the store has responded. */
  readonly offset: number | undefined;
  /**
   * The last offset that a restore from the archive would reach, or 0 if there is nothing to restore. `undefined` while
   * the node does not know it.
   */
  readonly restorableOffset: number | undefined;
  /**
   * How long the oldest applied transaction that is not known to be archived has waited, in milliseconds. 0 if there is
   * none.
   */
  readonly lagMs: number;
  /** The last offset that the newest archived snapshot covers, if one is known. */
  readonly snapshotOffset: number | undefined;
  /** Set from a failed attempt until an attempt succeeds. Meanwhile, the node keeps all unarchived entries on disk. */
  readonly failure:
    | {
        /**
         * `STORE` (the store is unreachable or rejects requests), `OTHER_HISTORY`, `KEY`, `DAMAGED`, `GAP`, `VERSION`,
         * or `UNRESTORABLE` (uploads continue, but some history cannot be restored). Later releases may add codes.
         */
        readonly code: string;
        /** The cause and the next step. */
        readonly message: string;
      }
    | undefined;
  /** The number of failed attempts since the node started. */
  readonly failures: number;
  /** The number of bytes that this node has uploaded since it started. */
  readonly uploadedBytes: number;
}
