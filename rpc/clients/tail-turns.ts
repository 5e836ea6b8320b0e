// When tails get what was applied: in later turns of the event loop, a few in each. Answers to submits and entries for
// followers leave first, however many readers there are.
import { TURN_TAILS_MAX } from '../../consensus/vocabulary/limits.ts';
import { SharedMessages } from './shared-messages.ts';

export class TailTurns {
  /** The readers of a partition get their turns consecutively, so a few messages suffice for all partitions. */
  readonly messages = new SharedMessages();
  /** Who waits longest is first. Each is there once, however often more was applied meanwhile. */
  readonly #waiting = new Set<() => void>();
  #isPlanned = false;

  wait(serve: () => void): void {
    this.#waiting.add(serve);
    this.#plan();
  }

  leave(serve: () => void): void {
    this.#waiting.delete(serve);
  }

  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    setImmediate(() => this.#serve());
  }

  #serve(): void {
    this.#isPlanned = false;
    let served = 0;
    for (const serve of this.#waiting) {
      if (served++ === TURN_TAILS_MAX) {
        this.#plan();
        return;
      }
      this.#waiting.delete(serve);
      serve();
    }
  }
}
