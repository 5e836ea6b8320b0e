// The messages of `ledgerline status` for entries that are corrupt on every node, and for partitions without a quorum.
// Each describes the problem, its location and the operator's options.
import type { ClusterStatus, NodeStatus } from '@ledgerline/client';

type PartitionStatus = ClusterStatus['partitions'][number];

/** One message for each range of lost entries in a partition. */
export function lostEntries({ partition, nodes }: PartitionStatus): string[] {
  const found = new Map<string, { readonly description: string; readonly to: number; readonly on: NodeStatus[] }>();
  for (const node of nodes) {
    for (const { from, to, lost } of node.storage?.damage ?? []) {
      if (lost === undefined) continue;
      const description = `${from === to ? `entry ${from}` : `entries ${from} to ${to}`}${offsetsText(lost)}`;
      const known = found.get(`${from} ${to}`) ?? { description, to, on: [] };
      known.on.push(node);
      found.set(`${from} ${to}`, known);
    }
  }
  const unreachable = nodes.filter(({ storage }) => storage === undefined).map(({ id }) => id);
  return [...found.values()].map(({ description, to, on }) => {
    const where = `partition ${partition}: no node has a good copy of ${description}: damaged on ${on.map(({ id }) => id).join(', ')}`;
    if (unreachable.length > 0) return `${where}; start ${unreachable.join(', ')}, which may have one`;
    const isCovered = on.every(({ storage }) => (storage?.snapshotIndex ?? 0) >= to);
    if (isCovered) return `${where}; the state is intact, because a snapshot covers them; only their history is lost`;
    return (
      `${where}. All nodes respond, so no repair is possible. Keep these disks, restore the newest backup as a new cluster ` +
      '(ledgerline restore --replace), and reconcile the later transactions (docs/operating/reconcile.md); ' +
      'ledgerline log dump shows the entries before and after the lost ones'
    );
  });
}

function offsetsText({
  firstOffset,
  lastOffset,
}: {
  readonly firstOffset: number | undefined;
  readonly lastOffset: number | undefined;
}): string {
  if (firstOffset === undefined && lastOffset === undefined) return '';
  if (firstOffset === undefined) return ` (transactions up to offset ${lastOffset})`;
  if (lastOffset === undefined) return ` (transactions from offset ${firstOffset} on)`;
  if (lastOffset < firstOffset) return ' (no transactions)';
  return firstOffset === lastOffset ? ` (offset ${firstOffset})` : ` (offsets ${firstOffset} to ${lastOffset})`;
}

/** Explains why these partitions cannot commit, and what to do next. */
export function withoutQuorum(partitions: readonly PartitionStatus[]): string {
  const which = `no quorum in partition ${partitions.map(({ partition }) => partition).join(', ')}`;
  const unreachable = new Set(partitions.flatMap(({ nodes }) => nodes.filter(({ storage }) => storage === undefined).map(({ id }) => id)));
  if (unreachable.size > 0)
    return `${which}: start the nodes that are unreachable: ${[...unreachable].join(', ')}. If their disks are lost, see docs/operating/restore.md`;
  if (partitions.some((partition) => lostEntries(partition).length > 0)) return `${which}: entries are lost, see above`;
  return `${which}, though all nodes respond: an election may be in progress; if this persists, the nodes' logs show what they are waiting for`;
}
