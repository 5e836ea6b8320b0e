// Which nodes have all idempotency keys of a partition, and how the others progress (docs/internals/key-index.md).
import type { ClusterStatus, NodeStatus, UnfitStatus } from '@ledgerline/client';
import { bytesAmount, timeAmount } from '../units.ts';

/** A shorter pause is normal while a peer restarts. */
const STALLED_MS = 10_000;

/** The ids of the responding voters that have all keys, or can derive the newest ones from the leader's log. */
export function votersWithAllKeys({ leader, nodes }: Pick<ClusterStatus['partitions'][number], 'leader' | 'nodes'>): string[] {
  const leaderFirstIndex = nodes.find(({ id }) => id === leader)?.storage?.firstIndex ?? 0;
  const hasAllKeys = ({ unfit, last, applied }: NodeStatus): boolean => {
    // A replica that has lost its whole index has no gap until it can start.
    const isStarting = unfit !== undefined && applied === 0;
    return !isStarting && unfit?.missingKeys === undefined && last + 1 >= leaderFirstIndex;
  };
  return nodes.filter((node) => node.storage !== undefined && node.role !== 'learner' && hasAllKeys(node)).map(({ id }) => id);
}

export function isReceivingKeys({ unfit }: NodeStatus): boolean {
  const { fetchedBytes = 0, stalledMs = 0 } = unfit?.missingKeys ?? {};
  return fetchedBytes > 0 && stalledMs < STALLED_MS;
}

/** Whether the node lacks keys only because it has yet to apply its log. A gap would be the reason instead. */
export function isReplaying(unfit: UnfitStatus | undefined): boolean {
  return unfit?.reason === 'lagging' && unfit.missingKeys !== undefined;
}

export function keyFetchText({ fetchedBytes, stalledMs }: NonNullable<UnfitStatus['missingKeys']>): string {
  return `${bytesAmount(fetchedBytes)} fetched${stalledMs < STALLED_MS ? '' : `, stalled for ${timeAmount(stalledMs)}`}`;
}
