// A node's view of the cluster members, and the rule for accepting a peer that claims to be one ("Accepting peers" in
// docs/internals/consensus.md). The rule is a pure function: rpc applies it to streams and requests, and the simulator
// to its links.

import type { NodeId } from '../vocabulary/types.ts';
import type { MemberRecord, Membership } from './membership.ts';

/** A membership and the index of its entry in partition 1 (0 for the genesis). */
export interface MembershipAt {
  readonly index: number;
  readonly membership: Membership;
}

/** The members that a node currently knows. The driver creates a new view after each change. */
export interface MembersView {
  /** The member list, sorted by id: all nodes in the intended set or in any local configuration, committed or not. */
  readonly members: readonly MemberRecord[];
  /**
   * The applied index of partition 1. A node that became a member at or before it, but is not in the member list, was
   * removed.
   */
  readonly appliedIndex: number;
  /**
   * Some local partition has not converged on the intended set, so its members may be outdated, or may include nodes
   * that are being removed. No peer is rejected as removed meanwhile: the partition may need that peer, and this node
   * may need it to catch up.
   */
  readonly isBehind?: boolean;
}

/** The identity that a connecting peer claims. */
export interface Sender {
  readonly node: NodeId;
  readonly incarnation: string;
  /** See `MemberRecord.memberSince`. */
  readonly memberSince: number;
}

/**
 * - `member`: the sender is in the member list.
 * - `stranger`: its id is not in the list, but this node may not yet have the entry that added it. Replies go to the
 *   address that it reports.
 * - `other-incarnation`: the list has its id with another incarnation. Ids are never reused, so its vote must not count
 *   as that member's.
 * - `removed`: the entry that added it is applied here, it is no longer in the list, and no local partition lags.
 */
export type SenderVerdict = 'member' | 'stranger' | 'other-incarnation' | 'removed';

/** Classifies `sender`. A `member` and a `stranger` are accepted. */
export function classifySender(
  { node, incarnation, memberSince }: Sender,
  { members, appliedIndex, isBehind = false }: MembersView,
): SenderVerdict {
  const known = members.find(({ id }) => id === node);
  if (known === undefined) return isBehind || memberSince > appliedIndex ? 'stranger' : 'removed';
  return known.incarnation === incarnation ? 'member' : 'other-incarnation';
}
