// Gives the reads of a partition whose disk has stalled a budget of their own. A hung read never returns its
// reservation, so a few of them would otherwise block the reads of every partition on the node.
import type { NodeService, ReadScheduler, ReleaseBudget } from '../../consensus/ports/service.ts';
import { CLIENT_READS_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { Rates } from './client-usage.ts';
import { ReadBudget, type WatchWaiting } from './read-budget.ts';

/** The budget of one stalled partition. It is small, because all partitions of a node can stall together. */
const STALLED_READS_BYTES_MAX = CLIENT_READS_BYTES_MAX / 8;

export class StalledReads {
  /** The budgets of the stalled partitions. */
  readonly #budgets = new Map<number, ReadBudget>();
  /** The partition of each read that runs in a shared budget. */
  readonly #running = new Map<ReleaseBudget, number>();

  /** Runs the reads of a partition in `shared`, except while it is stalled. */
  schedulerOf(partition: number, shared: ReadBudget, client: Rates, watch?: WatchWaiting): ReadScheduler {
    return (bytes, read) =>
      shared.run(
        client,
        bytes,
        async (release) => {
          const own = this.#budgets.get(partition);
          if (own !== undefined) {
            release();
            return own.run(client, bytes, read, watch);
          }
          this.#running.set(release, partition);
          try {
            return await read(release);
          } finally {
            this.#running.delete(release);
          }
        },
        watch,
      );
  }

  /** Finds the stalled partitions, and releases the shared memory of their reads. Call it periodically. */
  update(node: NodeService): void {
    for (const partition of new Set([...this.#running.values(), ...this.#budgets.keys()])) {
      if (node.partition(partition)?.status().unfit?.reason !== 'stalled-disk') this.#budgets.delete(partition);
      else if (!this.#budgets.has(partition)) this.#budgets.set(partition, new ReadBudget(STALLED_READS_BYTES_MAX));
    }
    for (const [release, partition] of this.#running) if (this.#budgets.has(partition)) release();
  }
}
