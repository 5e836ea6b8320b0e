// Where the log can still be read from. Nodes compact it at different times, and some may keep all of it.
import type { Cluster } from '../cluster/cluster.ts';
import type { NodeConnection } from '../cluster/connection.ts';

export interface LogHolder {
  /** A node that still has these entries. `undefined` if no node that answers has them. */
  readonly holder: NodeConnection | undefined;
  /** The first offset, or index, that can be read from any node that answers; `undefined` if none answers. */
  readonly first: number | undefined;
  /** Every member has answered. */
  readonly isCertain: boolean;
}

/**
 * Asks all nodes who can serve the log from an offset or an index on. Never rejects; takes a second if one does not
 * answer.
 */
export async function findHolder(
  cluster: Cluster,
  partition: number,
  wanted: { readonly offset: number } | { readonly index: number },
): Promise<LogHolder> {
  const beginnings = new Map<string, number>();
  for (const description of await cluster.describeAll()) {
    const found = description?.partitions.find((candidate) => candidate.partition === partition);
    if (description?.hello === undefined || found === undefined) continue;
    beginnings.set(description.hello.node, 'offset' in wanted ? found.firstOffset : found.storage.firstIndex);
  }
  const from = 'offset' in wanted ? wanted.offset : wanted.index;
  const holders = [...beginnings].filter(([, first]) => first <= from).map(([node]) => node);
  const holder = holders[Math.floor(Math.random() * holders.length)];
  return {
    holder: holder === undefined ? undefined : cluster.connectionTo(holder),
    first: beginnings.size === 0 ? undefined : Math.min(...beginnings.values()),
    isCertain: cluster.members.every((node) => beginnings.has(node)),
  };
}
