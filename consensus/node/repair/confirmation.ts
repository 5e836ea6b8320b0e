// Hides previously applied data from clients after a replica starts, until the leader is known to have that data too.
// If other nodes have lost some of that data, this node halts on contact with their leader, before it can expose
// anything that they lack (known-committed.ts).

import { CONFIRMING_MS } from '../../vocabulary/limits.ts';
import { outlastElectionMs, type RaftTiming } from '../../vocabulary/raft-timing.ts';
import type { ClosableTimers } from '../background/closable-timers.ts';
import type { RunningReplica } from '../background/context.ts';

/** The interval for polling for a leader, in milliseconds. */
const POLL_MS = 50;

export class Confirmation {
  readonly #committedIndex: number;
  readonly #replica: RunningReplica;
  #isDone: boolean;

  /** `committedIndex` is the last index that was applied before the replica started. */
  constructor(replica: RunningReplica, committedIndex: number) {
    this.#committedIndex = committedIndex;
    this.#replica = replica;
    this.#isDone = committedIndex === 0;
  }

  get isDone(): boolean {
    if (!this.#isDone) {
      const { leader, commitIndex } = this.#replica.status();
      this.#isDone = leader !== undefined && commitIndex >= this.#committedIndex;
    }
    return this.#isDone;
  }

  /**
   * Resolves on confirmation, or after a timeout without one. The timeout counts as confirmation, because this node may
   * be the only survivor.
   */
  async wait(closableTimers: ClosableTimers, timing?: RaftTiming): Promise<void> {
    const timeoutMs = outlastElectionMs(CONFIRMING_MS, timing);
    for (let waitedMs = 0; waitedMs < timeoutMs && !this.isDone && !closableTimers.isClosed; waitedMs += POLL_MS)
      await closableTimers.wait(POLL_MS);
    this.#isDone = true;
  }
}
