// Drives the Raft ticks of all partitions of a node from one timer, so that their messages to a peer share a frame. The
// timer fires once per heartbeat interval, less often if the node leads no partition, and earlier if a tick is due. The
// ticks in between are only counted, and are delivered with the next input.

import type { Cancel, Timers } from '../../ports/timers.ts';
import { TICK_MS } from '../../vocabulary/limits.ts';
import { DEFAULT_RAFT_TIMING, followerSleepTicks, type RaftTiming } from '../../vocabulary/raft-timing.ts';

/** A subscriber to ticks. */
export interface TickSubscriber {
  /**
   * Delivers one tick, at which a timeout may expire. `beginsPeriod` is true for every `electionTicks`-th tick of the
   * node. Must not throw.
   */
  readonly tick: (beginsPeriod: boolean) => void;
  /** The number of ticks from the last delivered tick until the next one is due. Absent if there is no deadline. */
  readonly ticksToDue?: () => number;
}

/** A subscriber's handle to the ticker. */
export interface TickSubscription {
  /** Returns the number of undelivered ticks, and marks them as delivered. */
  takeElapsed(): number;
  /** Reschedules the timer if the subscriber's next tick is now due earlier. */
  reschedule(): void;
  /** Unsubscribes. Idempotent. */
  unsubscribe(): void;
}

/** The maximum shift of the timer, in milliseconds, to align it with a multiple of the heartbeat interval. */
const ROUNDING_MS = 5;

export class Ticker {
  /** How late the timer last fired. */
  lateMs = 0;
  readonly #timers: Pick<Timers, 'after' | 'endOfIteration' | 'monotonic'>;
  readonly #offsetMs: number;
  readonly #timing: RaftTiming;
  /** The last tick delivered to each subscriber. */
  readonly #delivered = new Map<TickSubscriber, number>();
  /** The tick at which the timer last fired, and the time of that tick without the offset. */
  #tick = 0;
  #tickAt = 0;
  /** The tick at which the timer fires next. */
  #nextTick = 0;
  #dueAt = 0;
  #cancel: Cancel = () => undefined;
  /** The timer has fired for `#nextTick`, but not all subscribers may have been notified yet. */
  #isFiring = false;
  #isClosed = false;

  /**
   * `offsetMs` shifts the ticks between heartbeats relative to other nodes, by less than half of `TICK_MS` in either
   * direction. Without it, two nodes on one machine could campaign simultaneously and split the vote.
   */
  constructor(timers: Pick<Timers, 'after' | 'endOfIteration' | 'monotonic'>, offsetMs = 0, timing = DEFAULT_RAFT_TIMING) {
    this.#timers = timers;
    this.#offsetMs = offsetMs;
    this.#timing = timing;
    this.#tickAt = timers.monotonic();
    this.#schedule(timing.heartbeatTicks);
  }

  /** Adds a subscriber. Subscribers are notified in the order in which they were added. */
  add(subscriber: TickSubscriber): TickSubscription {
    this.#delivered.set(subscriber, this.#now());
    this.#reschedule(subscriber);
    return {
      takeElapsed: () => this.#takeElapsed(subscriber),
      reschedule: () => this.#reschedule(subscriber),
      unsubscribe: () => void this.#delivered.delete(subscriber),
    };
  }

  /** Idempotent. */
  close(): void {
    this.#isClosed = true;
    this.#cancel();
  }

  /**
   * The current tick. It reaches `#nextTick` only when the timer fires, however late that is, so that time spent paused
   * does not count toward the election timeout.
   */
  #now(): number {
    const passed = Math.max(0, Math.floor((this.#timers.monotonic() - this.#tickAt) / TICK_MS));
    return this.#isFiring ? this.#nextTick - 1 : Math.min(this.#tick + passed, this.#nextTick - 1);
  }

  #takeElapsed(subscriber: TickSubscriber): number {
    const now = this.#now();
    const passed = Math.max(0, now - (this.#delivered.get(subscriber) ?? now));
    if (passed > 0) this.#delivered.set(subscriber, now);
    return passed;
  }

  #reschedule(subscriber: TickSubscriber): void {
    if (this.#isFiring || this.#isClosed) return;
    const due = this.#dueOf(subscriber);
    if (due < this.#nextTick) this.#schedule(due);
  }

  #schedule(nextTick: number): void {
    this.#cancel();
    if (this.#isClosed) return;
    this.#nextTick = nextTick;
    const at = this.#tickAt + (nextTick - this.#tick) * TICK_MS;
    this.#dueAt = this.#isHeartbeat(nextTick) ? alignToHeartbeat(at, this.#timing) : at + this.#offsetMs;
    const ms = this.#dueAt - this.#timers.monotonic();
    this.#cancel = this.#timers.after(Math.max(0, Math.ceil(ms)), () => {
      this.#isFiring = true;
      // Process received messages first, because they may reset a timeout that is about to expire.
      this.#timers.endOfIteration(() => this.#fire());
    });
  }

  #fire(): void {
    if (this.#isClosed) return;
    const { electionTicks, heartbeatTicks } = this.#timing;
    this.lateMs = Math.max(0, this.#timers.monotonic() - this.#dueAt);
    const beginsPeriod = this.#nextTick % electionTicks === 0;
    for (const subscriber of this.#delivered.keys()) {
      if (!this.#needsTick(subscriber)) continue;
      subscriber.tick(beginsPeriod);
      if (this.#delivered.has(subscriber)) this.#delivered.set(subscriber, this.#nextTick);
    }
    this.#tick = this.#nextTick;
    this.#tickAt = this.#timers.monotonic() - (this.#isHeartbeat(this.#tick) ? 0 : this.#offsetMs);
    this.#isFiring = false;
    let due = this.#tick + followerSleepTicks(this.#timing);
    for (const subscriber of this.#delivered.keys()) due = Math.min(due, this.#dueOf(subscriber));
    // Align all heartbeats of the node on the same ticks, unless one is due earlier.
    const nextHeartbeat = this.#tick + heartbeatTicks - (this.#tick % heartbeatTicks);
    this.#schedule(due > this.#tick + heartbeatTicks ? due : Math.min(due, nextHeartbeat));
  }

  /**
   * A leader is notified whenever the timer fires, so that its heartbeats are batched with those of other partitions. A
   * follower is notified only when its tick is due.
   */
  #needsTick(subscriber: TickSubscriber): boolean {
    const ticksToDue = subscriber.ticksToDue?.() ?? 0;
    return ticksToDue <= this.#timing.heartbeatTicks || (this.#delivered.get(subscriber) ?? 0) + ticksToDue <= this.#nextTick;
  }

  #dueOf(subscriber: TickSubscriber): number {
    return (this.#delivered.get(subscriber) ?? this.#tick) + (subscriber.ticksToDue?.() ?? followerSleepTicks(this.#timing));
  }

  /** Whether the leaders on this node send heartbeats at this tick. */
  #isHeartbeat(tick: number): boolean {
    return tick % this.#timing.heartbeatTicks === 0;
  }
}

/**
 * Moves a time toward a multiple of the heartbeat interval. Nodes on one machine share the monotonic clock, so their
 * heartbeats gradually align, and each process wakes only once to send its own and receive the others'.
 */
function alignToHeartbeat(at: number, { heartbeatTicks }: RaftTiming): number {
  const intervalMs = heartbeatTicks * TICK_MS;
  const late = at % intervalMs;
  return late <= ROUNDING_MS ? at - late : at + Math.min(ROUNDING_MS, intervalMs - late);
}
