// A timer that follows the fake timers of a test, and restarts when the test removes them. A plain timer would be
// discarded with them, and the deadline, retry or polling loop that waits for it would never continue.
import timers from 'node:timers';

/** Captured at import, because fake timers also replace the functions of this module. */
const REAL = { ...timers };
/** How often a fake timer checks that it is still installed. */
const CHECK_MS = 50;

export class Timer {
  readonly #callback: () => void;
  readonly #ms: number;
  readonly #kind: 'setTimeout' | 'setInterval';
  /** Under fake timers, the real interval that checks them. */
  #real: NodeJS.Timeout | undefined;
  /** Some fake timers are numbers. If the client was imported under fake timers, this is in fact the real timer. */
  #fake: Partial<NodeJS.Timeout> | undefined;
  #stopFake: (() => void) | undefined;

  /** Calls back once after `ms`, or with `repeats`, every `ms`. */
  constructor(callback: () => void, ms: number, { repeats = false } = {}) {
    this.#callback = callback;
    this.#ms = ms;
    this.#kind = repeats ? 'setInterval' : 'setTimeout';
    this.#start();
  }

  ref(): void {
    this.#real?.ref();
    this.#fake?.ref?.();
  }

  unref(): this {
    this.#real?.unref();
    this.#fake?.unref?.();
    return this;
  }

  /** Idempotent. */
  stop(): void {
    REAL.clearTimeout(this.#real);
    this.#fake?.unref?.();
    this.#fake = undefined;
    this.#stopFake?.();
    this.#stopFake = undefined;
  }

  #start(): void {
    const kind = this.#kind;
    const schedule: (callback: () => void, ms: number) => NodeJS.Timeout = globalThis[kind];
    if (schedule === REAL[kind]) {
      this.#real = schedule(this.#callback, this.#ms);
      return;
    }
    const isInstalled = (): boolean => globalThis[kind] === schedule;
    const clear = kind === 'setTimeout' ? clearTimeout : clearInterval;
    const fake = schedule(() => {
      // An instrumentation library may have wrapped the real function, whose timers still fire after its removal.
      if (this.#stopFake !== stopFake) return clear(fake);
      if (kind === 'setTimeout') {
        this.#stopFake = undefined;
        this.stop();
      }
      this.#callback();
    }, this.#ms);
    this.#fake = fake;
    const stopFake = (): void => (isInstalled() ? clear(fake) : undefined);
    this.#stopFake = stopFake;
    this.#real = REAL.setInterval(() => isInstalled() || this.#restart(), CHECK_MS);
  }

  #restart(): void {
    const keepsProcessAlive = this.#real?.hasRef();
    this.stop();
    this.#start();
    if (!keepsProcessAlive) this.unref();
  }
}
