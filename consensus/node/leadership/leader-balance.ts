// Balances partition leaders across nodes. A node that leads at least two more partitions than another transfers one to
// it, if the target can take over immediately. A restarted node thus regains its share automatically, and a manually
// chosen leader stays as long as the counts are balanced.

import type { TransferResult } from '../../ports/service.ts';
import type { Cancel, Timers } from '../../ports/timers.ts';
import { LEADER_BALANCE_MS } from '../../vocabulary/limits.ts';
import type { NodeId, Refusal } from '../../vocabulary/types.ts';

/** The backoff after a failed transfer, in balancing rounds. It amounts to a few minutes. */
const BACKOFF_ROUNDS = 30;

/** The local view of one partition. */
export interface BalancedPartition {
  /** The voters of the current configuration. Empty during a joint configuration. */
  readonly voters: () => readonly NodeId[];
  readonly leader: () => NodeId | undefined;
  /** Whether this node is the leader, and `node` is fit and has caught up enough to take over immediately. */
  readonly canTransferTo: (node: NodeId) => boolean;
  readonly transferTo: (node: NodeId) => Promise<TransferResult | Refusal>;
}

export class LeaderBalance {
  readonly #id: NodeId;
  readonly #partitions: () => readonly BalancedPartition[];
  readonly #cancel: Cancel;
  /**
   * The remaining backoff rounds for each partition and target whose transfer failed. A target with a corrupt log, for
   * example, fails every time, and each attempt delays submissions.
   */
  readonly #backoff = new Map<string, number>();

  constructor(options: {
    readonly id: NodeId;
    readonly partitions: () => readonly BalancedPartition[];
    readonly timers: Timers;
  }) {
    this.#id = options.id;
    this.#partitions = options.partitions;
    this.#cancel = options.timers.every(LEADER_BALANCE_MS, () => this.#rebalance());
  }

  /** Stops balancing. */
  close(): void {
    this.#cancel();
  }

  /** Transfers at most one partition per round, so that the next round sees the transfers of other nodes. */
  #rebalance(): void {
    for (const [name, rounds] of this.#backoff) {
      if (rounds > 1) this.#backoff.set(name, rounds - 1);
      else this.#backoff.delete(name);
    }
    const partitions = this.#partitions();
    const counts = new Map<NodeId, number>(partitions.flatMap(({ voters }) => voters().map((voter) => [voter, 0] as const)));
    for (const { leader } of partitions) {
      const led = leader();
      // The balance cannot be judged while any leader is unknown.
      if (led === undefined) return;
      counts.set(led, (counts.get(led) ?? 0) + 1);
    }
    const own = counts.get(this.#id) ?? 0;
    const targets = [...counts].filter(([, count]) => own - count >= 2).sort(([, left], [, right]) => left - right);
    for (const [to] of targets) {
      const at = partitions.findIndex(
        (partition, position) =>
          this.#areBothVoters(partition, to) && partition.canTransferTo(to) && !this.#backoff.has(`${position} ${to}`),
      );
      if (at < 0) continue;
      void partitions[at]?.transferTo(to).then((result) => {
        // A third node may have won the election.
        const hasTakenOver = result.kind === 'transferred' && result.leader === to;
        if (!hasTakenOver) this.#backoff.set(`${at} ${to}`, BACKOFF_ROUNDS);
      });
      return;
    }
  }

  /**
   * Both nodes must be voters. A leader that is being removed transfers leadership as part of the removal, and a node
   * that is leaving or has just joined should not lead.
   */
  #areBothVoters({ voters }: BalancedPartition, to: NodeId): boolean {
    return voters().includes(to) && voters().includes(this.#id);
  }
}
