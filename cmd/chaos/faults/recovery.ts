// Determines from successive polls of all nodes whether a cluster under load has recovered. monitor.ts polls them.
import type { PartitionDescription } from '#protocol';

/** A node has caught up if its applied index trails the leader's log by at most this much time. */
const LAG_MS_MAX = 3_000;

/** The partitions of each member, by node id. `undefined` if the node did not respond. */
export type Reports = ReadonlyMap<string, readonly PartitionDescription[] | undefined>;

/** The end of a leader's log at some time. Under load, followers never reach the current end. */
interface Goal {
  readonly term: number;
  readonly index: number;
  readonly time: number;
}

export class RecoveryProgress {
  /** By partition. */
  readonly #goals = new Map<number, Goal>();

  /** Returns what is still wrong after this poll, and on which node. Empty once the cluster has recovered. */
  problems(reports: Reports, time: number): string[] {
    const silent = [...reports].filter(([, partitions]) => partitions === undefined || partitions.length === 0);
    if (silent.length > 0) return silent.map(([id]) => `${id} does not respond`);
    const byPartition = new Map<number, Map<string, PartitionDescription>>();
    for (const [id, partitions = []] of reports) {
      for (const replica of partitions)
        byPartition.set(replica.partition, (byPartition.get(replica.partition) ?? new Map()).set(id, replica));
    }
    return [...byPartition].flatMap(([partition, replicas]) => {
      const missing = [...reports.keys()].filter((id) => !replicas.has(id)).map((id) => `${id} has no replica`);
      const problems = missing.length > 0 ? missing : this.#problemsOf(partition, replicas, time);
      return problems.map((problem) => (byPartition.size > 1 ? `${problem} in partition ${partition}` : problem));
    });
  }

  #problemsOf(partition: number, replicas: ReadonlyMap<string, PartitionDescription>, time: number): string[] {
    const [leading] = [...replicas].filter(([, { role }]) => role === 'leader').sort(([, a], [, b]) => b.term - a.term);
    if (leading === undefined) return ['there is no leader'];
    const [leader, { term, lastIndex }] = leading;
    const problems = [...replicas].flatMap(([id, replica]) => problemOf(id, replica, { leader, term }) ?? []);
    if (problems.length > 0) return problems;

    const current = { term, index: lastIndex, time };
    const behind = ({ index }: Goal) => [...replicas].filter(([, { appliedIndex }]) => appliedIndex < index);
    const earlier = this.#goals.get(partition);
    const isOutdated = earlier?.term !== term || (time - earlier.time > LAG_MS_MAX && behind(earlier).length === 0);
    const goal = isOutdated ? current : earlier;
    this.#goals.set(partition, goal);
    return behind(goal).map(([id, { appliedIndex }]) => `${id} is behind, at index ${appliedIndex} of ${lastIndex}`);
  }
}

function problemOf(id: string, replica: PartitionDescription, { leader, term }: { leader: string; term: number }): string | undefined {
  const { membership, storage } = replica;
  if (storage.isFull) return `${id} has a full disk`;
  if (storage.damagedRanges > 0) return `${id} has corrupt entries`;
  if (replica.unfit?.missingKeys !== undefined) return `${id} is fetching missing keys`;
  if (storage.claim !== undefined) return `${id} has an unresolved log tail`;
  if (id !== leader && (replica.term !== term || replica.leader !== leader)) return `${id} does not follow the leader ${leader}`;
  if (!membership.voters.includes(id)) return `${id} is not a voter`;
  if (membership.outgoing.length > 0 || !membership.isCommitted) return `${id} has an unfinished membership change`;
  return undefined;
}
