// The public types of clock warnings. `status()` includes them only if a clock needs an operator's attention.

/** The skew of a node's clock against the majority, or against one other node. */
export interface ClockDifference {
  /** The id of the node. */
  readonly node: string;
  /** The skew in milliseconds. Negative if the clock is behind. */
  readonly aheadMs: number;
  /**
   * The node that the clock was compared with, if it is unknown which of the two is correct. `undefined` if the clock
   * differs from the majority.
   */
  readonly than: string | undefined;
}

/** A partition whose last timestamp is in the future. New transactions get that timestamp until the clocks catch up. */
export interface TimeAhead {
  /** The number of the partition. */
  readonly partition: number;
  /** How far the timestamp is in the future, in milliseconds. */
  readonly aheadMs: number;
  /** The partition's last timestamp, in milliseconds since 1970. */
  readonly until: number;
}

/** The clock problems of a cluster. */
export interface ClockStatus {
  /** The nodes whose clocks are skewed. */
  readonly differences: readonly ClockDifference[];
  /** The partitions whose last timestamp is in the future. */
  readonly ahead: readonly TimeAhead[];
}
