// The load driver of the chaos engine, with a count of the operations in flight, and closed loops that can be paused.
import { type ClosedLoop, Driver, type OpenLoop } from '../../cmd/chaos/workloads/driver.ts';

export class PausableDriver {
  /** The number of operations that have started and not yet finished. */
  inFlight = 0;
  readonly #driver: Driver;
  #pause: { readonly over: Promise<void>; readonly end: () => void } | undefined;

  constructor(onError: (error: unknown) => void) {
    this.#driver = new Driver(onError);
  }

  startOpenLoop(loop: OpenLoop): void {
    this.#driver.startOpenLoop({ ...loop, operation: (random) => this.#count(() => loop.operation(random)) });
  }

  startClosedLoop(loop: ClosedLoop): void {
    const operation = async (sequence: number): Promise<void> => {
      while (this.#pause !== undefined) await this.#pause.over;
      if (!this.#driver.isStopped) await this.#count(() => loop.operation(sequence));
    };
    this.#driver.startClosedLoop({ ...loop, operation });
  }

  /** No closed loop starts an operation until `resume`. Those in flight continue. */
  pause(): void {
    let end = (): void => {};
    const over = new Promise<void>((resolve) => {
      end = resolve;
    });
    this.#pause ??= { over, end };
  }

  resume(): void {
    this.#pause?.end();
    this.#pause = undefined;
  }

  /** See `Driver.stop`. */
  stop(): Promise<void> {
    const stopped = this.#driver.stop();
    this.resume();
    return stopped;
  }

  async #count(operation: () => Promise<unknown>): Promise<void> {
    this.inFlight++;
    try {
      await operation();
    } finally {
      this.inFlight--;
    }
  }
}
