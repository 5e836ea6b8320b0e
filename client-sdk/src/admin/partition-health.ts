// Derives the health of a partition from the descriptions of its nodes: its leader, its active members, and whether it
// can commit. These are pure functions; status.ts queries the nodes.
import type { DescribeResponse, PartitionDescription, WireFollower, WireMembership } from '../../protocol/codec-describe.ts';

/** One partition as each responding node describes it, by node id. */
export type PartitionView = ReadonlyMap<string, PartitionDescription>;

export function viewOf(descriptions: ReadonlyMap<string, DescribeResponse>, partition: number): PartitionView {
  const view = new Map<string, PartitionDescription>();
  for (const [node, { partitions }] of descriptions) {
    const description = partitions.find((candidate) => candidate.partition === partition);
    if (description !== undefined) view.set(node, description);
  }
  return view;
}

/** The node that claims leadership in the highest term. If there is none, returns `''` and the highest term seen. */
export function leaderOf(view: PartitionView): { readonly id: string; readonly term: number } {
  let leader = { id: '', term: 0 };
  let highest = 0;
  for (const [id, { role, term }] of view) {
    highest = Math.max(highest, term);
    if (role === 'leader' && term >= leader.term) leader = { id, term };
  }
  return leader.id === '' ? { id: '', term: highest } : leader;
}

/** Whether the leader has heard from the follower within an election timeout. */
export function isResponding({ isActive, isLinkStalled }: WireFollower): boolean {
  return isActive || isLinkStalled === true;
}

/** For a voting follower, the other responding ones to which its link is stalled or down in either direction. */
export function brokenLinksOf(view: PartitionView, id: string): string[] {
  const leader = leaderOf(view).id;
  const { voters = [], outgoing = [] } = view.get(leader)?.membership ?? {};
  const followers = [...new Set([...voters, ...outgoing])].filter((node) => node !== leader && view.has(node));
  if (!followers.includes(id)) return [];
  return followers.filter((peer) => view.get(id)?.brokenLinks?.includes(peer) || view.get(peer)?.brokenLinks?.includes(id));
}

/** The followers whose link to the leader is stalled. */
export function stalledLinks(view: PartitionView): string[] {
  return (view.get(leaderOf(view).id)?.followers ?? []).filter(({ isLinkStalled }) => isLinkStalled).map(({ id }) => id);
}

/** The verdict on a node that did not respond, if the leader knows that its client address is unreachable. */
export function relayedVerdict(view: PartitionView, id: string): Pick<WireFollower, 'unfit'> {
  const unfit = view.get(leaderOf(view).id)?.followers.find((follower) => follower.id === id)?.unfit;
  return unfit === undefined || view.has(id) ? {} : { unfit };
}

/** The leader and the followers that it can replicate to. Empty if no leader responded. */
function activeNodes(view: PartitionView): string[] {
  const { id } = leaderOf(view);
  const followers = view.get(id)?.followers;
  return followers === undefined ? [] : [id, ...followers.filter(({ isActive }) => isActive).map((follower) => follower.id)];
}

/** The responding nodes that have lost contact with the leader, in either direction. */
export function cutOffNodes(view: PartitionView): string[] {
  const { id: leader } = leaderOf(view);
  const followers = view.get(leader)?.followers;
  if (followers !== undefined)
    return followers.filter((one) => view.has(one.id) && (!isResponding(one) || view.get(one.id)?.leader !== leader)).map(({ id }) => id);
  // The leader did not respond to this client. If some nodes report a leader, those that do not are cut off from it.
  const leaderless = [...view].filter(([, description]) => description.leader === undefined).map(([id]) => id);
  return leaderless.length < view.size ? leaderless : [];
}

/** Whether full disks leave no majority of voters that can append entries. A joint membership needs two majorities. */
export function isOutOfSpace(view: PartitionView, { voters, outgoing }: WireMembership): boolean {
  const isFull = (id: string): boolean => view.get(id)?.storage.isFull === true;
  const active = activeNodes(view);
  // Without the leader's report, a node that did not respond to this client may still be active.
  const canAppend = (id: string): boolean => !isFull(id) && (active.length === 0 || active.includes(id));
  return [voters, outgoing].some((set) => set.some(isFull) && set.filter(canAppend).length <= set.length / 2);
}

/** Whether the leader had uncommitted entries `before`, is still the leader, and has committed nothing since. */
export function isStalled(before: PartitionView, now: PartitionView): boolean {
  const { id, term } = leaderOf(before);
  const [was, is] = [before.get(id), now.get(id)];
  return (
    was !== undefined && is?.role === 'leader' && is.term === term && was.lastIndex > was.commitIndex && is.commitIndex === was.commitIndex
  );
}
