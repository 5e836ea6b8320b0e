// Checks whether an instance can follow the log, so that a lease holder that is cut off can release its lease.
import { LedgerlineError } from '../api/errors.ts';
import { ATTEMPT_MS, type Cluster } from '../cluster/cluster.ts';

/**
 * Returns an error unless some reachable node has a leader for one of the partitions. A follower suffices, and so does
 * one partition, because the outage of another must not stop it.
 */
export async function findOutage(cluster: Cluster, partitions: readonly number[]): Promise<Error | undefined> {
  const described = (await Promise.all(cluster.probe())).flatMap((node) => node?.partitions ?? []);
  if (described.some(({ partition, leader }) => leader !== undefined && partitions.includes(partition))) return undefined;
  // The tails report this permanent error.
  if (cluster.replaced() !== undefined) return undefined;
  const problem = cluster.diagnose(partitions[0] ?? 1, ATTEMPT_MS);
  return new LedgerlineError(problem.code, problem.message, problem);
}
