// The public type of a node's verdict on its own progress.

/** Why a node cannot do its job in a partition. A few seconds of unfitness are normal, for example after a restart. */
export interface UnfitStatus {
  /**
   * `full-disk`, `stalled-disk`, `stalled-network`, `loading`, `missing-keys`, `lagging`, `unreachable-address`,
   * `slow-disk`, `wrong-clock` or `unreachable-archive`. Later releases may add others.
   */
  readonly reason: string;
  /** How long the node has been unfit without interruption, for any reason, in milliseconds. */
  readonly forMs: number;
  /** Whether the node still serves current data and could lead, although perhaps slowly. */
  readonly canServe: boolean;
  /** Present while the node lacks a part of its key index, whatever the `reason`. */
  readonly missingKeys?: {
    /** The bytes received since the fetch or the node started. */
    readonly fetchedBytes: number;
    /** The time since the fetch last made progress, in milliseconds. */
    readonly stalledMs: number;
  };
}
