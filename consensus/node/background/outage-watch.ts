// Reports partitions that have stopped committing, and the nodes that are not responding. An outage is reported after a
// few seconds, repeatedly while it lasts, and once when it ends. Partitions that stall for the same reason share one
// event, because a lost quorum stalls all of them.

import type { Status } from '../../core/interface.ts';
import type { Cancel } from '../../ports/timers.ts';
import { electorsOf, participantsOf } from '../../vocabulary/configuration.ts';
import { OUTAGE_AFTER_MS, OUTAGE_CHECK_MS, OUTAGE_REPEAT_MS } from '../../vocabulary/limits.ts';
import { outlastElectionMs } from '../../vocabulary/raft-timing.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import type { NodeContext, RunningReplica } from './context.ts';
import type { Outage } from './events.ts';

/** Caps the time between two checks, in check intervals. A longer gap means that this process was paused. */
const GAP_INTERVALS_MAX = 3;

export type WatchedReplica = Pick<RunningReplica, 'status' | 'membership'> & { readonly partition: number };

export interface OutageWatchOptions extends Pick<NodeContext, 'id' | 'timers' | 'observe' | 'timing'> {
  /** The replicas of the participating partitions. */
  readonly replicas: () => readonly WatchedReplica[];
  readonly isConnected: (node: NodeId) => boolean;
}

/** A partition that is waiting to commit. It may be just the normal gap between two commits. */
interface Stall {
  readonly replica: WatchedReplica;
  readonly commitIndex: number;
  readonly durationMs: number;
  /** The duration at which the stall is next reported. */
  readonly dueMs: number;
}

export class OutageWatch {
  readonly #options: OutageWatchOptions;
  readonly #cancel: Cancel;
  readonly #stalls = new Map<number, Stall>();
  readonly #afterMs: number;
  #checkedAt: number;

  constructor(options: OutageWatchOptions) {
    this.#options = options;
    this.#afterMs = outlastElectionMs(OUTAGE_AFTER_MS, options.timing);
    this.#checkedAt = options.timers.monotonic();
    this.#cancel = options.timers.every(OUTAGE_CHECK_MS, () => this.#check());
  }

  /** Idempotent. */
  close(): void {
    this.#cancel();
  }

  #check(): void {
    const now = this.#options.timers.monotonic();
    const elapsedMs = Math.min(now - this.#checkedAt, GAP_INTERVALS_MAX * OUTAGE_CHECK_MS);
    this.#checkedAt = now;
    const over = this.#options.replicas().flatMap((replica) => this.#checkReplica(replica, elapsedMs) ?? []);
    if (over.length > 0) {
      const partitions = over.map(({ replica }) => replica.partition);
      this.#options.observe({ kind: 'outage-over', partitions, lastedMs: Math.max(...over.map(({ durationMs }) => durationMs)) });
    }
    if ([...this.#stalls.values()].some(({ durationMs, dueMs }) => durationMs >= dueMs)) this.#report();
  }

  /** Returns the stall that has just ended, if it had been reported. */
  #checkReplica(replica: WatchedReplica, elapsedMs: number): Stall | undefined {
    const { partition } = replica;
    const before = this.#stalls.get(partition);
    const status = replica.status();
    const { commitIndex } = status;
    const isWaiting = this.#isWaiting(status);
    if (isWaiting && before !== undefined && (status.leader === undefined || commitIndex === before.commitIndex)) {
      this.#stalls.set(partition, { ...before, replica, commitIndex, durationMs: before.durationMs + elapsedMs });
      return undefined;
    }
    if (isWaiting) this.#stalls.set(partition, { replica, commitIndex, durationMs: 0, dueMs: this.#afterMs });
    else this.#stalls.delete(partition);
    return before !== undefined && before.dueMs > this.#afterMs ? before : undefined;
  }

  /** Whether the node lacks a leader, or is a leader with uncommitted entries. A removed node never waits. */
  #isWaiting({ role, leader, commitIndex, lastIndex, configuration }: Status): boolean {
    if (leader === undefined) return participantsOf(configuration).includes(this.#options.id);
    return role === 'leader' && commitIndex < lastIndex;
  }

  /** Includes stalls that were reported recently or are due soon, so that they are reported together from now on. */
  #report(): void {
    const { timers, observe, replicas } = this.#options;
    const outages = new Map<string, Outage>();
    for (const { partition } of replicas()) {
      const stall = this.#stalls.get(partition);
      if (stall === undefined || stall.durationMs < this.#afterMs / 2) continue;
      const { durationMs } = stall;
      this.#stalls.set(partition, { ...stall, dueMs: durationMs + OUTAGE_REPEAT_MS });
      const reason = this.#reasonOf(stall.replica);
      const key = JSON.stringify(reason);
      const known = outages.get(key);
      const since = Math.min(known?.since ?? Infinity, timers.wallClock() - durationMs);
      outages.set(key, { partitions: [...(known?.partitions ?? []), partition], ...reason, since });
    }
    for (const outage of outages.values()) observe({ kind: 'outage', ...outage });
  }

  #reasonOf(replica: WatchedReplica): Pick<Outage, 'why' | 'silent'> {
    const { id, isConnected } = this.#options;
    const { role, configuration, commitIndex, lastIndex, persistedIndex } = replica.status();
    const voters = electorsOf(configuration);
    if (role !== 'leader') return { why: 'no-leader', silent: voters.filter((voter) => voter !== id && !isConnected(voter)) };
    const durable = new Map(replica.membership.followers().map((follower) => [follower.id, follower.matchIndex]));
    durable.set(id, persistedIndex);
    const lacking = (index: number) => voters.filter((voter) => (durable.get(voter) ?? 0) < index);
    // All voters may have the next entry: an entry from an earlier term commits only with one from the current term.
    const next = lacking(commitIndex + 1);
    return { why: 'not-acknowledged', silent: next.length > 0 ? next : lacking(lastIndex) };
  }
}
