// Measures the time from the commit of a transaction until a node reports it as archived, by polling the status. It
// does not use the nodes' own `lagMs`. The result is an upper bound: it includes up to two polling intervals.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ledgerline } from '@ledgerline/client';

const POLL_MS = 100;

/** The transactions up to `offset` that the previous mark does not cover were committed after `afterMs`. */
interface Mark {
  readonly offset: number;
  readonly afterMs: number;
}

export class ArchiveLag {
  readonly #done: Promise<number>;
  #isStopped = false;

  /** Starts polling. Transactions that were committed earlier count as committed now. */
  constructor(ledger: Ledgerline) {
    this.#done = this.#run(ledger);
    // `stop` reports the error.
    this.#done.catch(() => undefined);
  }

  /** Returns the largest lag in milliseconds, including that of transactions which are still waiting. */
  stop(): Promise<number> {
    this.#isStopped = true;
    return this.#done;
  }

  async #run(ledger: Ledgerline): Promise<number> {
    const waiting = new Map<number, Mark[]>();
    let largestMs = 0;
    for (let afterMs = performance.now(); !this.#isStopped; await sleep(POLL_MS)) {
      const askedMs = performance.now();
      for (const { partition, committed = 0, nodes } of (await ledger.status()).partitions) {
        const marks = waiting.get(partition) ?? [];
        marks.push({ offset: committed, afterMs });
        largestMs = Math.max(largestMs, performance.now() - (marks[0]?.afterMs ?? afterMs));
        const archived = Math.max(...nodes.map(({ storage }) => storage?.archive?.offset ?? 0));
        waiting.set(
          partition,
          marks.filter(({ offset }) => offset > archived),
        );
      }
      afterMs = askedMs;
    }
    return largestMs;
  }
}
