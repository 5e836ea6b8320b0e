// The public types of membership: the members of the cluster, the progress of each partition, and membership changes.
import type { UnfitStatus } from '../../protocol/types/fitness.ts';
import type { IntendedSet, Member } from '../../protocol/types/members.ts';

/** The replication progress of a member, as known to the leader of the partition. */
export interface MemberProgress {
  /** The id of the member. */
  readonly id: string;
  /** The highest index at which the member's log is known to match the leader's. */
  readonly matchIndex: number;
  /** Whether the member responded within the last election timeout. */
  readonly isActive: boolean;
  /** Present if the member itself reports to this client that it is unfit. */
  readonly unfit?: UnfitStatus;
}

/**
 * The membership of one partition, as reported by its leader. Without a leader, it is reported by the node with the
 * newest configuration.
 */
export interface PartitionMembers {
  /** The number of the partition. */
  readonly partition: number;
  /** The id of the leader, or `''` if there is none. */
  readonly leader: string;
  /** The ids of the voters. */
  readonly voters: readonly string[];
  /**
   * The outgoing voters of a joint configuration, and otherwise empty. During joint consensus, elections and commits
   * need a majority of both `voters` and `outgoing`.
   */
  readonly outgoing: readonly string[];
  /** The ids of the learners. */
  readonly learners: readonly string[];
  /** The index of the entry that holds this configuration. 0 for the initial configuration of the cluster. */
  readonly index: number;
  /** Whether the entry that holds this configuration is committed. */
  readonly isCommitted: boolean;
  /** The last index of the leader's log. 0 without a leader. */
  readonly lastIndex: number;
  /** The progress of every member, including the leader. Empty without a leader. */
  readonly progress: readonly MemberProgress[];
  /** Whether the configuration equals the intended membership, and a responding leader has committed it. */
  readonly isConverged: boolean;
  /** The intended members that are absent from the partition, or have a different role or outdated addresses in it. */
  readonly missing: readonly string[];
  /** The members that still belong to the partition but are no longer in the intended membership. */
  readonly leaving: readonly string[];
}

/** The result of `members()`. */
export interface ClusterMembers {
  /** The desired membership. */
  readonly intended: IntendedSet;
  /** All nodes that are in the intended membership or still belong to a partition, ordered by id. */
  readonly members: readonly Member[];
  /** The current membership of each partition. */
  readonly partitions: readonly PartitionMembers[];
  /** The partitions that have not converged on the intended membership. */
  readonly stragglers: readonly PartitionMembers[];
}

/** A node and its addresses. To join, a node must be running, be waiting to join, and not belong to a cluster. */
export interface NewMember {
  /** The id of the node. */
  readonly id: string;
  /** The `host:port` to which other nodes connect. */
  readonly peerAddress: string;
  /** The `host:port` to which clients connect. */
  readonly clientAddress: string;
}

/** A change of the intended membership. Every change is idempotent. */
export type MembersChange =
  /** Adds a new node as a learner. */
  | ({ readonly kind: 'add' } & NewMember)
  /** Changes the addresses of a member in all partitions. The member must already listen on the new addresses. */
  | ({ readonly kind: 'update' } & NewMember)
  /** Promotes a learner to voter as soon as it has caught up. */
  | { readonly kind: 'promote'; readonly id: string }
  /** Removes a member. With `force`, it does so even if the remaining voters currently have no quorum. */
  | { readonly kind: 'remove'; readonly id: string; readonly force?: boolean | undefined }
  /** Replaces a voter or learner with a node that has a new id, in one change, once the new node has caught up. */
  | { readonly kind: 'replace'; readonly id: string; readonly by: NewMember };

/** The result of `changeMembers()`. */
export interface MembersChanged {
  /**
   * True if this call changed the membership, including through an attempt whose response was lost. False if the
   * membership was already as requested.
   */
  readonly changed: boolean;
  /** The intended membership after the call. */
  readonly intended: IntendedSet;
}
