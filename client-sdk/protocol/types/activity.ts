// The public types of the activity that a node reports: its recent role changes, write statistics and clients.

/** The moment at which a node took a Raft role in a partition. */
export interface RoleChange {
  /** The time of the change, in milliseconds since 1970. */
  readonly at: number;
  /** The number of the partition. */
  readonly partition: number;
  /** The new role, as in `NodeStatus.role`. */
  readonly role: string;
  /** The Raft term after the change. */
  readonly term: number;
}

/** The writes to which a node responded in one second. */
export interface ActivityInterval {
  /** The start of the second, in milliseconds since 1970. */
  readonly at: number;
  /** The number of transactions that were committed, declined or reported as duplicates. */
  readonly acknowledged: number;
  /** The number of transactions that were refused, excluding redirects to the leader. */
  readonly failed: number;
  /** The estimated median time from the arrival of a transaction to its acknowledgement, in milliseconds. */
  readonly p50Ms: number;
  /** The estimated 99th percentile of the same time. */
  readonly p99Ms: number;
}

/** One connection to the client port of a node. */
export interface ConnectedClient {
  /** The `name` with which the client connected. */
  readonly name: string;
  /** The address and port of the client. */
  readonly remote: string;
  /** The name in the client's certificate. `undefined` without TLS. */
  readonly who: string | undefined;
  /** The role in the client's certificate. `undefined` without TLS. */
  readonly role: string | undefined;
  /** The party for which the client acts, such as a caller of the HTTP gateway. */
  readonly onBehalfOf: string | undefined;
  /** When the connection was opened, in milliseconds since 1970. */
  readonly connectedAt: number;
  /** The earliest expiry of the certificate chain, in milliseconds since 1970. `undefined` without TLS. */
  readonly certificateExpiresAt: number | undefined;
  /** For each partition that the client tails, the number of applied transactions that it has not been sent yet. */
  readonly tails: readonly { readonly partition: number; readonly lag: number }[];
}

/** The recent activity of one node. The node keeps it in memory, so it does not reach back beyond `startedAt`. */
export interface NodeActivity {
  /** The id of the node. */
  readonly id: string;
  /** The node's clock, in milliseconds since 1970. The other times refer to it. */
  readonly now: number;
  /** When the node started. */
  readonly startedAt: number;
  /** Oldest first. Includes the last change of each partition before `since`. */
  readonly roleChanges: readonly RoleChange[];
  /** The completed seconds of the last five minutes that had writes, oldest first. */
  readonly intervals: readonly ActivityInterval[];
  /** The open connections, at most 1,000. */
  readonly clients: readonly ConnectedClient[];
}
