// This machine's clock, watched against monotonic time: when it jumps, time goes on here as before until the jump has
// lasted for a while.

import type { Timers } from '../../ports/timers.ts';
import { CLOCK_SETTLE_MS } from '../../vocabulary/limits.ts';
import { isNear } from './agreed-time.ts';

export class OwnClock {
  readonly #timers: Pick<Timers, 'wallClock' | 'monotonic'>;
  readonly #onJump: (byMs: number) => void;
  readonly #settleMs: number;
  /** What monotonic time lacks to be milliseconds since 1970. */
  #offset: number;
  /** What the clock says it lacks, and since when, while that is not believed. */
  #jump: { readonly offset: number; readonly since: number } | undefined;

  /** `onJump`: the clock was set by so much, or the machine slept for so long. */
  constructor(timers: Pick<Timers, 'wallClock' | 'monotonic'>, onJump: (byMs: number) => void, settleMs = CLOCK_SETTLE_MS) {
    this.#settleMs = settleMs;
    this.#timers = timers;
    this.#onJump = onJump;
    this.#offset = timers.wallClock() - timers.monotonic();
  }

  /**
   * Milliseconds since 1970. To be asked every second or so: what the clock gains between two calls counts as a jump if
   * it is much.
   */
  now(): number {
    const first = this.#read();
    // A busy machine may let the process stand still between its two clocks.
    const { monotonic, offset } = isNear(first.offset, this.#offset) ? first : this.#read();
    if (isNear(offset, this.#offset)) {
      this.#offset = offset;
      this.#jump = undefined;
    } else if (this.#jump === undefined || !isNear(offset, this.#jump.offset)) {
      const before = this.#jump?.offset ?? this.#offset;
      this.#jump = { offset, since: monotonic };
      this.#onJump(offset - before);
    }
    if (this.#jump !== undefined && monotonic - this.#jump.since >= this.#settleMs) {
      this.#offset = offset;
      this.#jump = undefined;
    }
    return monotonic + this.#offset;
  }

  #read(): { readonly monotonic: number; readonly offset: number } {
    const monotonic = this.#timers.monotonic();
    return { monotonic, offset: this.#timers.wallClock() - monotonic };
  }
}
