// Checks whether an instance can follow the log, so that a lease holder that is cut off can release its lease.
import { LedgerlineError } from '../api/errors.ts';
import { ATTEMPT_MS, type Cluster } from '../cluster/cluster.ts';
import { isCurrent } from '../cluster/node-choice.ts';

/**
 * Returns an error unless some reachable node leads one of the partitions, or keeps up with its leader. One partition
 * suffices, because the outage of another must not stop it.
 */
export async function findOutage(cluster: Cluster, partitions: readonly number[]): Promise<Error | undefined> {
  const described = (await Promise.all(cluster.probe())).flatMap((node) => node?.partitions ?? []);
  const replicas = described.filter(({ partition }) => partitions.includes(partition));
  // An unfit node keeps leading only if no other is fitter, so another instance would do no better.
  if (replicas.some((replica) => replica.role === 'leader' || isCurrent(replica))) return undefined;
  // The tails report this permanent error.
  if (cluster.replaced() !== undefined) return undefined;
  const problem = cluster.diagnose(partitions[0] ?? 1, ATTEMPT_MS);
  return new LedgerlineError(problem.code, problem.message, problem);
}
