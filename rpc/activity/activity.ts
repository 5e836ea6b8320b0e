// Collects what the Activity call reports about this node. Everything is in memory, bounded, and independent of the
// metrics endpoint.
import type { NodeActivity } from '@ledgerline/client';
import type { PartitionService } from '../../consensus/ports/service.ts';
import { ConnectionList } from './connection-list.ts';
import { RoleHistory } from './role-history.ts';
import { WriteStatistics } from './write-statistics.ts';

/** An open tail, and the number of applied transactions that it has not been sent yet. */
export interface TailLag {
  readonly remote: string;
  readonly partition: number;
  readonly lag: number;
}

export class Activity {
  readonly writes = new WriteStatistics();
  readonly connections = new ConnectionList();
  readonly #roles = new RoleHistory();
  readonly #startedAt = Date.now();

  /** Records the role that the node `id` has in this partition now. */
  sampleRole(id: string, service: PartitionService): void {
    const { partition, role, term, membership } = service.status();
    const isLearner = role === 'follower' && membership.learners.some((learner) => learner === id);
    this.#roles.record({ at: Date.now(), partition, role: isLearner ? 'learner' : role, term });
  }

  report(since: number, tails: readonly TailLag[]): Omit<NodeActivity, 'id'> {
    const now = Date.now();
    const lags = largestLags(tails);
    const clients = this.connections.list().map((client) => ({
      ...client,
      tails: Array.from(lags.get(client.remote) ?? [], ([partition, lag]) => ({ partition, lag })),
    }));
    const intervals = this.writes.intervals(since, now);
    return { now, startedAt: this.#startedAt, roleChanges: this.#roles.since(since), intervals, clients };
  }
}

/** By remote address, and then by partition in ascending order. */
function largestLags(tails: readonly TailLag[]): Map<string, Map<number, number>> {
  const byRemote = new Map<string, Map<number, number>>();
  for (const { remote, partition, lag } of tails.toSorted((left, right) => left.partition - right.partition)) {
    const lags = byRemote.get(remote) ?? new Map<number, number>();
    byRemote.set(remote, lags.set(partition, Math.max(lag, lags.get(partition) ?? 0)));
  }
  return byRemote;
}
