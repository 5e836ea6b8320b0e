// Detects that an open stream to a peer has stalled. The peer replies only to bytes that it has received, so silence
// means a stall in either direction, while a slow link keeps producing replies. The lane decides what to do about it.
import { PEER_DEAD_PINGS, PEER_PING_MS, PEER_STALLED_PINGS } from '../../consensus/vocabulary/limits.ts';
import type { PipeStream } from './pipe-stream.ts';

/** The maximum factor by which repeated stalls extend the `stalled` and `dead` timeouts. */
const TOLERANCE_MAX = 8;
/** If a stream stalls less than this many stall timeouts after it opened, the timeout is probably too short. */
const EARLY_STALL_TIMEOUTS = 3;

export interface StallEvents {
  /** Nothing arrived for `PEER_STALLED_PINGS` intervals. */
  readonly stalled: () => void;
  /** Bytes arrived after `stalled`. */
  readonly resumed: () => void;
  /** Nothing arrived for `PEER_DEAD_PINGS` intervals. */
  readonly dead: () => void;
}

/** Watches the successive streams of one lane. A process pause of any length counts as one ping interval. */
export class StallWatch {
  readonly #events: StallEvents;
  #timer: NodeJS.Timeout | undefined;
  /** The number of consecutive streams that stalled soon after opening. */
  #earlyStalls = 0;
  #isStalled = false;
  #intervals = 0;
  #tolerance = 1;

  constructor(events: StallEvents) {
    this.#events = events;
  }

  start(stream: Pick<PipeStream, 'progress' | 'ping'>): void {
    // A single early stall may be a coincidence. Each further one doubles the timeouts.
    this.#tolerance = Math.min(TOLERANCE_MAX, 2 ** Math.max(0, this.#earlyStalls - 1));
    this.#intervals = 0;
    let { progress } = stream;
    let silent = 0;
    this.#timer = setInterval(() => {
      this.#intervals++;
      silent = stream.progress === progress ? silent + 1 : 0;
      progress = stream.progress;
      stream.ping();
      this.#check(silent);
    }, PEER_PING_MS);
  }

  /** Idempotent. */
  stop(): void {
    if (this.#timer === undefined) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
    const isEarly = this.#intervals < EARLY_STALL_TIMEOUTS * PEER_STALLED_PINGS * this.#tolerance;
    this.#earlyStalls = this.#isStalled && isEarly ? this.#earlyStalls + 1 : 0;
    this.#isStalled = false;
  }

  #check(silent: number): void {
    const wasStalled = this.#isStalled;
    this.#isStalled = silent >= PEER_STALLED_PINGS * this.#tolerance;
    if (silent >= PEER_DEAD_PINGS * this.#tolerance) this.#events.dead();
    else if (this.#isStalled && !wasStalled) this.#events.stalled();
    else if (wasStalled && !this.#isStalled) this.#events.resumed();
  }
}
