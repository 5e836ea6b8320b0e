// Storage errors from which the caller can recover, as opposed to failures that leave the state of the disk unknown.
import type { DamagedRange } from '../vocabulary/types.ts';

/**
 * Entries that were durable are now unreadable. They are listed in `PartitionStorage.damage`, and can be repaired from
 * other nodes.
 */
export class DamagedEntriesError extends Error {
  override readonly name = 'DamagedEntriesError';
  readonly range: DamagedRange;

  constructor(range: DamagedRange, options?: ErrorOptions) {
    super(`entries ${range.from}..${range.to} are damaged: ${range.why} (${range.file}, byte ${range.position})`, options);
    this.range = range;
  }
}

/** The key index has a gap or a corrupt block. Another node can answer, and this one once it has fetched the keys. */
export class KeysUnavailableError extends Error {
  override readonly name = 'KeysUnavailableError';
}

/** The disk is full. The write changed nothing and left nothing behind, so it can be retried. */
export class NoSpaceError extends Error {
  override readonly name = 'NoSpaceError';
  /** The code of the file system error, also used for an exceeded quota. */
  readonly code = 'ENOSPC';
}
