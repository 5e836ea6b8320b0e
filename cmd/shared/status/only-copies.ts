// Finds the nodes that have, or will have, the only copy of some history. All functions are pure.
import type { ClusterStatus, NodeStatus } from '@ledgerline/client';
import { PRESERVED_LOG_DIRECTORY } from '../../../log/recovery/preserved-log.ts';

export const SAVE_PRESERVED_LOG = `copy ${PRESERVED_LOG_DIRECTORY} from the data directory to safe storage, and then delete it: docs/operating/troubleshooting.md#a-preserved-log`;

/** A node whose retention keeps history that its `peers` delete. */
export interface LongerRetention {
  readonly id: string;
  readonly peers: readonly string[];
}

/** Empty if the cluster has an archive. */
export function longerRetentions({ partitions }: ClusterStatus): LongerRetention[] {
  const nodes = partitions[0]?.nodes ?? [];
  if (hasArchive(nodes)) return [];
  return nodes
    .map((node) => ({ id: node.id, peers: nodes.filter((peer) => keepsMore(node, peer)).map(({ id }) => id) }))
    .filter(({ peers }) => peers.length > 0);
}

export function nodesWithPreservedLog({ partitions }: ClusterStatus): string[] {
  return (partitions[0]?.nodes ?? []).filter((node) => node.hasPreservedLog).map(({ id }) => id);
}

/** Why the member `id` should stay, if it is known to have history that would otherwise be lost. */
export function removalRefusal({ partitions }: ClusterStatus, id: string): string | undefined {
  for (const { partition, nodes } of partitions) {
    const storage = nodes.find((node) => node.id === id)?.storage;
    if (storage === undefined || !mayHaveOnlyCopy(nodes, id)) continue;
    const [damage] = storage.damage;
    const cause =
      damage === undefined ? '' : `. Its entry ${damage.from} is corrupt, so it sends other nodes a snapshot instead of its log`;
    return `${id} has the only copy of the older history of partition ${partition}, which could then no longer be read or refunded${cause}`;
  }
  return undefined;
}

/** The warnings for the removal of the member `id`. */
export function removalWarnings(status: ClusterStatus, id: string): string[] {
  const warnings: string[] = [];
  const numbers = status.partitions.filter(({ nodes }) => mayHaveOnlyCopy(nodes, id)).map(({ partition }) => partition);
  if (numbers.length > 0) {
    const isKnown = status.partitions.some(({ nodes }) => nodes.some((node) => node.id === id && node.storage !== undefined));
    const history = `the older history of ${numbers.length === 1 ? 'partition' : 'partitions'} ${numbers.join(', ')}`;
    warnings.push(
      `${isKnown ? `${id} has` : `${id} does not respond, and may have`} the only copy of ${history}: no other running node or archive has it. ` +
        'Keep its data directory, which `ledgerline log dump` can read: docs/operating/troubleshooting.md#a-preserved-log',
    );
  }
  if (nodesWithPreservedLog(status).includes(id))
    warnings.push(
      `${id} has a preserved log, which may be the only copy of some history. Before you erase its disk, ${SAVE_PRESERVED_LOG}`,
    );
  return warnings;
}

function mayHaveOnlyCopy(nodes: readonly NodeStatus[], id: string): boolean {
  const leaving = nodes.find((node) => node.id === id);
  const others = nodes.filter((node) => node !== leaving && node.storage !== undefined);
  if (leaving === undefined) return false;
  // A successor copies an intact log, and an archive takes the entries after a corrupt one.
  const isStranded = leaving.storage?.damage.some(({ lost }) => !isArchivedBeyond(leaving, lost?.lastOffset)) === true;
  if (!isStranded && (others.length === 0 || hasArchive(nodes))) return false;
  // Nodes with the same limit compact at different times, which does not matter.
  const isLimited = leaving.retention !== undefined && leaving.retention.keep !== 'everything';
  if (isLimited && others.length > 0 && !others.some((other) => keepsMore(leaving, other))) return false;
  return others.every((other) => startsEarlier(leaving, other));
}

function isArchivedBeyond({ storage }: NodeStatus, offset = Number.POSITIVE_INFINITY): boolean {
  return (storage?.archive?.offset ?? 0) > offset;
}

/** False if one of the two does not respond. */
function keepsMore(node: NodeStatus, peer: NodeStatus): boolean {
  const [own, other] = [node.retention, peer.retention];
  if (own === undefined || other === undefined || own.keep === 'snapshot' || other.keep === 'everything') return false;
  if (own.keep === 'everything' || other.keep === 'snapshot') return true;
  return own.keep === other.keep ? own.limit > other.limit : startsEarlier(node, peer);
}

/** A node that does not respond may have the whole log. */
function startsEarlier(node: NodeStatus, peer: NodeStatus): boolean {
  return (node.storage?.firstIndex ?? 1) < (peer.storage?.firstIndex ?? 1);
}

function hasArchive(nodes: readonly NodeStatus[]): boolean {
  return nodes.some(({ storage }) => storage?.archive !== undefined);
}
