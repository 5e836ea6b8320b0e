// The stored progress of one scrub. A round can take weeks, so it resumes after a restart.

/** Each scrubber defines its numbers. They are only a hint: a wrong or lost position delays detection by one round. */
export interface ScrubPosition {
  /** Empty if no position is stored, or if it is unreadable. */
  read(): Promise<readonly number[]>;
  /** Reports the position after `elapsedMs` more of scrubbing. It is stored once a minute, unless the disk is full. */
  advance(position: readonly number[], elapsedMs: number): Promise<void>;
  /** Ends the round. */
  clear(): Promise<void>;
}
