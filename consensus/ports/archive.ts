// The archive of one partition, as the driver uses it: the limit of compaction, and reads of entries that precede the
// local log. log/archive implements it, and uploads through `PartitionService`.
import type { Entry, LogBase, SnapshotInfo } from '../vocabulary/types.ts';

/** The object store is unreachable, or an object is missing or corrupt. A later attempt may succeed. */
export class ArchiveUnavailableError extends Error {
  override readonly name = 'ArchiveUnavailableError';
}

/** Verified reads of archived entries. A method may take seconds, and rejects only with `ArchiveUnavailableError`. */
export interface ArchivedHistory {
  /**
   * The position after which archived entries continue without a gap up to `base`, the base of the local log. It is
   * `base` itself if the archive does not reach it. `undefined` while this is unknown, because the store has not
   * responded yet: a read is then attempted, and must not be reported as compacted.
   */
  startBefore(base: LogBase): LogBase | undefined;
  /** Reads entries from `from` to at most `to`: at least one, and further ones up to about `bytesMax` of payloads. */
  read(options: { readonly from: number; readonly to: number; readonly bytesMax: number }): Promise<Entry[]>;
  /** The index of the batch that holds the transaction at `offset`. */
  indexOfOffset(offset: number): Promise<number>;
  /** The first entry up to the index `to` whose timestamp is `time` or later, if there is one. */
  firstEntryAt(options: { readonly time: number; readonly to: number }): Promise<Entry | undefined>;
}

/** Why a node cannot archive. Every code except `STORE` needs an operator. */
export type ArchiveFailureCode = 'STORE' | 'OTHER_HISTORY' | 'KEY' | 'DAMAGED' | 'GAP' | 'VERSION';

/** The progress of archiving, as far as this node knows. */
export interface ArchiveStatus {
  /** The URL of the archive, without credentials. */
  readonly url: string;
  /** The last offset that is known to be archived. `undefined` until the store has responded. */
  readonly offset: number | undefined;
  /** How long the oldest applied transaction that is not known to be archived has waited. 0 if there is none. */
  readonly lagMs: number;
  /** The last offset that the newest archived snapshot covers, if one is known. */
  readonly snapshotOffset: number | undefined;
  /** The cause of the last failure, until an attempt succeeds. `message` includes the next step. */
  readonly failure: { readonly code: ArchiveFailureCode; readonly message: string } | undefined;
  /** Totals since the node started. */
  readonly failures: number;
  readonly uploadedBytes: number;
}

export interface ArchiveProgress {
  /** The entries up to this index are verified to be in the archive. Retention deletes no others. Initially 0. */
  readonly archivedIndex: number;
  /** Whether the archive alone can rebuild the named keys: it starts at entry 1, or has a usable snapshot. */
  readonly isRestorable: boolean;
  /** The newest usable snapshot that is known to be in the archive. `undefined` until the store has been listed. */
  readonly newestSnapshot: SnapshotInfo | 'none' | undefined;
  /** Calls back whenever `archivedIndex` has advanced. */
  onArchived(callback: () => void): void;
  status(): ArchiveStatus;
}

export interface PartitionArchive {
  readonly history: ArchivedHistory;
  /** `undefined` if this node only reads the archive from which its cluster was restored. */
  readonly progress: ArchiveProgress | undefined;
}
