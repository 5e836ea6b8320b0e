// The recent Raft role changes of a node. Each partition has its own bound, so that repeated elections in one do not
// evict the current role of another.
import type { RoleChange } from '@ledgerline/client';

export const ROLE_CHANGES_PER_PARTITION_MAX = 64;

export class RoleHistory {
  /** Oldest first. */
  readonly #byPartition = new Map<number, RoleChange[]>();

  /** Records the current role of a partition, if it has changed. A new term is a change only for its contenders. */
  record(current: RoleChange): void {
    const changes = this.#byPartition.get(current.partition) ?? [];
    const last = changes.at(-1);
    const isContender = current.role === 'leader' || current.role === 'candidate';
    if (last?.role === current.role && (last.term === current.term || !isContender)) return;
    // The clock may have been set back.
    changes.push({ ...current, at: Math.max(current.at, last?.at ?? 0) });
    if (changes.length > ROLE_CHANGES_PER_PARTITION_MAX) changes.shift();
    this.#byPartition.set(current.partition, changes);
  }

  /** The changes at or after `since`, and the last earlier one of each partition. Oldest first. */
  since(since: number): RoleChange[] {
    return [...this.#byPartition.values()]
      .flatMap((changes) => changes.filter((_, position) => (changes[position + 1]?.at ?? since) >= since))
      .sort((left, right) => left.at - right.at);
  }
}
