// Estimates the clocks of all nodes and supplies entry timestamps (docs/internals/consensus.md). Clock requests and
// responses are piggybacked on Raft messages. agreed-time.ts combines the readings, and clock-watch.ts reports skew.

import type { Cancel, Timers } from '../../ports/timers.ts';
import {
  CLOCK_CHECK_MS,
  CLOCK_MAJORITY_TTL_MS,
  CLOCK_PROBE_MS,
  CLOCK_ROUND_TRIP_MS_MAX,
  CLOCK_SAMPLE_TTL_MS,
} from '../../vocabulary/limits.ts';
import type { ClockSample, PeerMessage } from '../../vocabulary/messages.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import type { EntryTime } from '../background/context.ts';
import { agreedTime, type KnownClocks, majorityTime } from './agreed-time.ts';
import { OwnClock } from './own-clock.ts';

export interface ClocksOptions {
  readonly timers: Timers;
  /** All other known nodes. */
  readonly others: () => readonly NodeId[];
  /** Called when the wall clock was stepped by `byMs`, or the machine was suspended. */
  readonly onJump: (byMs: number) => void;
  /** How long a clock step must last before it is accepted. Default: `CLOCK_SETTLE_MS`. */
  readonly settleMs?: number | undefined;
}

/** A measurement of a peer's clock, or of the majority time. */
interface Measurement {
  /** The measured clock minus the local monotonic clock. */
  readonly offset: number;
  /** In monotonic time. */
  readonly measuredAt: number;
}

/** The current reading of a node's clock, in milliseconds since 1970. */
export interface Reading {
  readonly node: NodeId;
  readonly time: number;
}

/**
 * These messages always carry a clock request and a response, so that a candidate knows the clocks of its voters by the
 * time it wins.
 */
const ELECTION_MESSAGES: ReadonlySet<string> = new Set(['pre-vote-request', 'pre-vote-reply', 'vote-request', 'vote-reply']);

/** How long the local clock is trusted before it is compared with the others again. */
const OWN_CLOCK_TRUST_MS = 100;

/** The largest value of a `Date`. Higher readings are ignored. */
const DATE_MS_MAX = 8.64e15;

export class Clocks implements EntryTime {
  readonly #options: ClocksOptions;
  readonly #own: OwnClock;
  readonly #cancel: Cancel;
  readonly #known = new Map<NodeId, Measurement>();
  /** The majority time that a peer last reported. */
  #majority: Measurement | undefined;
  /** The monotonic time of the last local clock step. */
  #jumpedAt = 0;
  /** The local clock agrees with the majority, and is trusted until this monotonic time. */
  #ownTrustedUntil = 0;
  /** The peers whose next message should carry a clock request, or a response. */
  readonly #peersToQuery = new Set<NodeId>();
  readonly #peersToAnswer = new Set<NodeId>();
  /** The latest clock request from each peer. */
  readonly #requests = new Map<NodeId, number>();

  constructor(options: ClocksOptions) {
    this.#options = options;
    this.#own = new OwnClock(options.timers, (byMs) => this.#handleJump(byMs), options.settleMs);
    this.#cancel = options.timers.every(CLOCK_CHECK_MS, () => this.#poll());
  }

  /** Idempotent. */
  close(): void {
    this.#cancel();
  }

  /** The number of known nodes, including this one. */
  get nodes(): number {
    return this.#options.others().length + 1;
  }

  next(last: number): number {
    // This call may detect a clock step, which resets `#ownTrustedUntil`.
    const own = this.#own.now();
    const now = this.#options.timers.monotonic();
    if (now < this.#ownTrustedUntil) return Math.floor(own);
    const clocks = this.#clocks();
    const time = agreedTime(clocks, last);
    if (time === clocks.own && majorityTime(clocks) !== undefined) this.#ownTrustedUntil = now + OWN_CLOCK_TRUST_MS;
    return Math.floor(time);
  }

  forAge(last: number): number {
    const clocks = this.#clocks();
    const time = agreedTime(clocks, last);
    // A follower usually measures only the leader's clock, so it relies on the majority time that the leader reports.
    return majorityTime(clocks) === undefined ? Math.min(this.reportedMajority() ?? time, last) : time;
  }

  /** The known peer clocks. With `sinceJump`, only those measured since the last local clock step. */
  readings({ sinceJump }: { readonly sinceJump: boolean }): readonly Reading[] {
    const now = this.#options.timers.monotonic();
    const from = sinceJump ? Math.max(this.#jumpedAt, now - CLOCK_SAMPLE_TTL_MS) : now - CLOCK_SAMPLE_TTL_MS;
    return this.#options.others().flatMap((node) => {
      const known = this.#known.get(node);
      return known === undefined || known.measuredAt < from ? [] : [{ node, time: now + known.offset }];
    });
  }

  /** The current majority time, based on a recent report from a peer that knows more clocks. */
  reportedMajority(): number | undefined {
    const now = this.#options.timers.monotonic();
    const from = Math.max(this.#jumpedAt, now - CLOCK_MAJORITY_TTL_MS);
    return this.#majority === undefined || this.#majority.measuredAt < from ? undefined : now + this.#majority.offset;
  }

  /** Adds a clock sample to an outgoing message if a request or response is due, which is rare. */
  annotate(to: NodeId, message: PeerMessage): PeerMessage {
    if ('entries' in message) return message;
    const isElection = ELECTION_MESSAGES.has(message.message.kind);
    const isRequest = this.#peersToQuery.delete(to) || isElection;
    const isResponse = this.#peersToAnswer.delete(to) || isElection;
    if (!isRequest && !isResponse) return message;
    const { timers } = this.#options;
    const asks = isRequest ? Math.floor(timers.monotonic()) : 0;
    const answers = isResponse ? (this.#requests.get(to) ?? 0) : 0;
    const majority = Math.floor(majorityTime(this.#clocks()) ?? 0);
    return { ...message, clock: { time: timers.wallClock(), asks, answers, majority } };
  }

  /**
   * Records a peer's clock sample. Must be called before its message is handled, because that message may make this
   * node the leader.
   */
  record(from: NodeId, { time, asks, answers, majority }: ClockSample): void {
    if (asks > 0) {
      this.#requests.set(from, asks);
      this.#peersToAnswer.add(from);
    }
    const now = this.#options.timers.monotonic();
    const round = now - answers;
    // A request from before a reboot of this machine appears to come from the future or the distant past.
    if (answers === 0 || round < 0 || round > CLOCK_ROUND_TRIP_MS_MAX || Math.max(time, majority) > DATE_MS_MAX) return;
    this.#ownTrustedUntil = 0;
    this.#known.set(from, { offset: time + round / 2 - now, measuredAt: now });
    if (majority > 0) this.#majority = { offset: majority + round / 2 - now, measuredAt: now };
  }

  #clocks(): KnownClocks {
    return {
      own: this.#own.now(),
      others: this.readings({ sinceJump: false }).map(({ time }) => time),
      nodes: this.nodes,
    };
  }

  #poll(): void {
    this.#own.now();
    const now = this.#options.timers.monotonic();
    for (const node of this.#options.others()) {
      const known = this.#known.get(node);
      if (known === undefined || now - known.measuredAt >= CLOCK_PROBE_MS) this.#peersToQuery.add(node);
    }
  }

  /**
   * After a suspend, all peer estimates are behind by its duration. That is harmless until the peers respond, which
   * takes one heartbeat.
   */
  #handleJump(byMs: number): void {
    this.#jumpedAt = this.#options.timers.monotonic();
    this.#ownTrustedUntil = 0;
    for (const node of this.#options.others()) this.#peersToQuery.add(node);
    this.#options.onJump(byMs);
  }
}
