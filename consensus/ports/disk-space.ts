// How the background writers of a node share its free disk space (docs/internals/storage.md, "Background writers").

/**
 * From highest to lowest. A writer never waits for one of a lower priority.
 *
 * - `immediate`: committed entries cannot be applied without it, so it is always admitted.
 * - `essential`: it frees as much as it writes, or is small. One at a time may use the reserve.
 * - `recovery`: the node needs it to catch up or to compact its log. It may use everything except the reserve.
 * - `snapshot` and `merge`: payments continue without it, and it deletes its file if it must stop.
 */
export const SPACE_PRIORITIES = ['immediate', 'essential', 'recovery', 'snapshot', 'merge'] as const;
export type SpacePriority = (typeof SPACE_PRIORITIES)[number];

/** The space that is allocated for one writer. */
export interface SpaceAllocation {
  /** Records written bytes, which may exceed the estimate. */
  wrote(bytes: number): void;
  /** Throws `NoSpaceError` if the rest no longer fits. The two highest priorities are never stopped. */
  check(): void;
  /** Called once the writer has finished or failed, and has deleted its obsolete files. */
  release(): void;
}

export interface DiskSpace {
  /** Resolves when the free space has been measured. Never rejects. */
  measure(): Promise<void>;
  /** Returns `undefined` if about `bytes` do not fit now. Nothing is queued, so the writer must ask again. */
  setAside(bytes: number, priority: SpacePriority): SpaceAllocation | undefined;
}
