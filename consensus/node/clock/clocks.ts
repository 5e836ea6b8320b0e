// The clocks of all nodes as this one knows them (docs/internals/clocks.md): asks and answers beside messages that are
// sent anyway, and gives entries their time. What follows from several clocks is agreed-time.ts's, who is told of a
// wrong one clock-watch.ts's.

import type { Cancel, Timers } from '../../ports/timers.ts';
import { CLOCK_ASK_MS, CLOCK_KNOWN_MS, CLOCK_LOOK_MS, CLOCK_ROUND_MS_MAX, CLOCK_TOLD_MS } from '../../vocabulary/limits.ts';
import type { ClockNote, PeerMessage } from '../../vocabulary/messages.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import { agreedTime, type KnownClocks, majorityTime } from './agreed-time.ts';
import { OwnClock } from './own-clock.ts';

/** What a partition asks of time, milliseconds since 1970. `last`: the time of its last entry. */
export interface EntryTime {
  /** For the next entry of a leader. May be below `last`. */
  next(last: number): number;
  /** That by which entries are old: not ahead of the majority's. */
  forAge(last: number): number;
}

export interface ClocksOptions {
  readonly timers: Timers;
  /** Everybody else whom this node knows. */
  readonly others: () => readonly NodeId[];
  /** This machine's clock was set by so much, or the machine slept. */
  readonly onJump: (byMs: number) => void;
  /** How long a clock step must last before it is accepted. Default: `CLOCK_SETTLE_MS`. */
  readonly settleMs?: number | undefined;
}

/** Another node's clock, or that of most nodes. */
interface Known {
  /** What the monotonic time of this machine lacks to be that clock. */
  readonly offset: number;
  /** In monotonic time. */
  readonly measuredAt: number;
}

/** What a node's clock says now, milliseconds since 1970. */
export interface Reading {
  readonly node: NodeId;
  readonly time: number;
}

/**
 * An election must not end before the clocks of those are known who decide it: these always ask, and repeat their
 * answer.
 */
const ALWAYS: ReadonlySet<string> = new Set(['pre-vote-request', 'pre-vote-reply', 'vote-request', 'vote-reply']);

/** For how long the clock of this machine counts without another look at the others. */
const OWN_COUNTS_MS = 100;

/** The last millisecond that a `Date` can have: no clock says more. */
const DATE_MS_MAX = 8.64e15;

export class Clocks implements EntryTime {
  readonly #options: ClocksOptions;
  readonly #own: OwnClock;
  readonly #cancel: Cancel;
  readonly #known = new Map<NodeId, Known>();
  /** What another node said last of the clocks of most. */
  #majority: Known | undefined;
  /** When this machine's clock jumped last, in monotonic time. */
  #jumpedAt = 0;
  /** Most clocks agree with that of this machine, which counts until then, in monotonic time. */
  #ownCountsUntil = 0;
  /** Whom to ask, and whom to answer, with the next message. */
  readonly #toAsk = new Set<NodeId>();
  readonly #toAnswer = new Set<NodeId>();
  /** The last question of each. */
  readonly #questions = new Map<NodeId, number>();

  constructor(options: ClocksOptions) {
    this.#options = options;
    this.#own = new OwnClock(options.timers, (byMs) => this.#handleJump(byMs), options.settleMs);
    this.#cancel = options.timers.every(CLOCK_LOOK_MS, () => this.#look());
  }

  /** Idempotent. */
  close(): void {
    this.#cancel();
  }

  /** How many are known, this one included. */
  get nodes(): number {
    return this.#options.others().length + 1;
  }

  next(last: number): number {
    // This may find that the clock has jumped.
    const own = this.#own.now();
    const now = this.#options.timers.monotonic();
    if (now < this.#ownCountsUntil) return Math.floor(own);
    const clocks = this.#clocks();
    const time = agreedTime(clocks, last);
    if (time === clocks.own && majorityTime(clocks) !== undefined) this.#ownCountsUntil = now + OWN_COUNTS_MS;
    return Math.floor(time);
  }

  forAge(last: number): number {
    const clocks = this.#clocks();
    const time = agreedTime(clocks, last);
    return majorityTime(clocks) === undefined ? Math.min(time, last) : time;
  }

  /** The clocks of others that are known, or only those that were measured since this one jumped last. */
  readings({ sinceJump }: { readonly sinceJump: boolean }): readonly Reading[] {
    const now = this.#options.timers.monotonic();
    const from = sinceJump ? Math.max(this.#jumpedAt, now - CLOCK_KNOWN_MS) : now - CLOCK_KNOWN_MS;
    return this.#options.others().flatMap((node) => {
      const known = this.#known.get(node);
      return known === undefined || known.measuredAt < from ? [] : [{ node, time: now + known.offset }];
    });
  }

  /** What time it is by most clocks, as another node, which knows more of them, said lately. */
  toldMajority(): number | undefined {
    const now = this.#options.timers.monotonic();
    const from = Math.max(this.#jumpedAt, now - CLOCK_TOLD_MS);
    return this.#majority === undefined || this.#majority.measuredAt < from ? undefined : now + this.#majority.offset;
  }

  /** The message with what there is to say of clocks beside it, as a rule nothing. */
  noted(to: NodeId, message: PeerMessage): PeerMessage {
    if ('entries' in message) return message;
    const isAlways = ALWAYS.has(message.message.kind);
    const isAsking = this.#toAsk.delete(to) || isAlways;
    const isAnswering = this.#toAnswer.delete(to) || isAlways;
    if (!isAsking && !isAnswering) return message;
    const { timers } = this.#options;
    const asks = isAsking ? Math.floor(timers.monotonic()) : 0;
    const answers = isAnswering ? (this.#questions.get(to) ?? 0) : 0;
    const majority = Math.floor(majorityTime(this.#clocks()) ?? 0);
    return { ...message, clock: { time: timers.wallClock(), asks, answers, majority } };
  }

  /**
   * What another node says of clocks. To be told before the message beside it is handled, which may make a leader of
   * this node.
   */
  heard(from: NodeId, { time, asks, answers, majority }: ClockNote): void {
    if (asks > 0) {
      this.#questions.set(from, asks);
      this.#toAnswer.add(from);
    }
    const now = this.#options.timers.monotonic();
    const round = now - answers;
    // The question may be one from before this machine was started anew: then it seems to come from the future, or from
    // long ago.
    if (answers === 0 || round < 0 || round > CLOCK_ROUND_MS_MAX || Math.max(time, majority) > DATE_MS_MAX) return;
    this.#ownCountsUntil = 0;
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

  #look(): void {
    this.#own.now();
    const now = this.#options.timers.monotonic();
    for (const node of this.#options.others()) {
      const known = this.#known.get(node);
      if (known === undefined || now - known.measuredAt >= CLOCK_ASK_MS) this.#toAsk.add(node);
    }
  }

  /**
   * If the machine slept, all clocks that it knows are late by as much: that does no harm until they have answered,
   * which takes a heartbeat.
   */
  #handleJump(byMs: number): void {
    this.#jumpedAt = this.#options.timers.monotonic();
    this.#ownCountsUntil = 0;
    for (const node of this.#options.others()) this.#toAsk.add(node);
    this.#options.onJump(byMs);
  }
}
