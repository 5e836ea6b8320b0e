// Finds a node that can serve a read of the log. Nodes compact at different times, and some may keep everything.
import type { Cluster } from '../cluster/cluster.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { isCurrent } from '../cluster/node-choice.ts';

type Wanted =
  | { readonly offset: number; readonly refusedBy: ReadonlySet<string | undefined> }
  | { readonly index: number; readonly refusedBy: NodeConnection };

export interface LogHolder {
  /** A node that still has these entries. `undefined` if no responding node has them. */
  readonly holder: NodeConnection | undefined;
  /** The first offset, or index, that any responding node retains. `undefined` if none responded, or in a hole. */
  readonly first: number | undefined;
  /** Whether every member responded. */
  readonly isCertain: boolean;
}

/**
 * Queries all nodes for one that can serve the log from an offset or an index. Never rejects. If none can and a node
 * does not respond, it queries them once more, which takes up to two seconds in all.
 *
 * A node reports the first index of its local log only, although it may read earlier entries from an archive. If no
 * local log has the index, the holder is the node with the longest history, if that is longer than that of `refusedBy`.
 */
export async function findHolder(cluster: Cluster, partition: number, wanted: Wanted): Promise<LogHolder> {
  const found = await queryNodes(cluster, partition, wanted);
  return found.holder !== undefined || found.isCertain ? found : queryNodes(cluster, partition, wanted);
}

async function queryNodes(cluster: Cluster, partition: number, wanted: Wanted): Promise<LogHolder> {
  const logStarts = new Map<string, number>();
  const firstOffsets = new Map<string, number>();
  const current = new Set<string>();
  for (const description of await cluster.describeAll()) {
    const found = description?.partitions.find((candidate) => candidate.partition === partition);
    if (description?.hello === undefined || found === undefined) continue;
    logStarts.set(description.hello.node, 'offset' in wanted ? found.firstOffset : found.storage.firstIndex);
    firstOffsets.set(description.hello.node, found.firstOffset);
    if (isCurrent(found)) current.add(description.hello.node);
  }
  const from = 'offset' in wanted ? wanted.offset : wanted.index;
  let holders = [...logStarts].filter(([, first]) => first <= from).map(([node]) => node);
  // A node refuses an offset after its first one if the archive has a hole. Another may have it in its local log.
  const isInHole = 'offset' in wanted && holders.some((node) => wanted.refusedBy.has(node));
  if (isInHole) holders = holders.filter((node) => !wanted.refusedBy.has(node));
  if (holders.length === 0 && 'index' in wanted) holders.push(...longestHistories(firstOffsets, wanted.refusedBy.node));
  if (holders.some((node) => current.has(node))) holders = holders.filter((node) => current.has(node));
  const holder = holders[Math.floor(Math.random() * holders.length)];
  return {
    holder: holder === undefined ? undefined : cluster.connectionTo(holder),
    first: isInHole || logStarts.size === 0 ? undefined : Math.min(...logStarts.values()),
    isCertain: cluster.members.every((node) => logStarts.has(node)),
  };
}

/** The nodes whose history starts earliest. Empty if `refusedBy` is one of them. */
function longestHistories(firstOffsets: ReadonlyMap<string, number>, refusedBy: string | undefined): string[] {
  const earliest = Math.min(...firstOffsets.values());
  const nodes = [...firstOffsets].filter(([, first]) => first === earliest).map(([node]) => node);
  return refusedBy !== undefined && nodes.includes(refusedBy) ? [] : nodes;
}
