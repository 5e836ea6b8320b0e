// The public types of the members that a node reports.

/** A node that belongs to the cluster. */
export interface Member {
  /** The id of the node. */
  readonly id: string;
  /**
   * 32 hexadecimal digits, generated with the node's data directory. A node that returns with a different incarnation
   * is rejected.
   */
  readonly incarnation: string;
  /** The `host:port` to which other nodes connect. */
  readonly peerAddress: string;
  /** The `host:port` to which clients connect. */
  readonly clientAddress: string;
}

/** The desired membership, on which every partition converges. */
export interface IntendedSet {
  /** The ids of the voters, in ascending order. */
  readonly voters: readonly string[];
  /** The ids of the learners, in ascending order. A learner replicates the log but does not vote. */
  readonly learners: readonly string[];
}
