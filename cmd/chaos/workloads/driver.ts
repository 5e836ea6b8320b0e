// The load driver: it starts operations in an open or a closed loop, and stops them. What an operation does
// and records is up to the workload.
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../shared/random.ts';

/** After a stall of this process, arrivals that are overdue by more than this are dropped instead of sent at once. */
const OVERDUE_MS_MAX = 250;

export interface OpenLoop {
  /** The mean number of arrivals per second. */
  readonly rate: number;
  /** An arrival is dropped while this many operations of the loop are in flight. */
  readonly inFlightMax: number;
  readonly random: Random;
  /** `random` depends only on the seed and on the sequence number of the arrival. */
  operation(random: Random): Promise<unknown>;
}

export interface ClosedLoop {
  /** The delay between two operations. Default: none. */
  readonly thinkTimeMs?: number | undefined;
  /** `sequence` counts the operations of the loop, from 0. */
  operation(sequence: number): Promise<unknown>;
}

export class Driver {
  readonly #onError: (error: unknown) => void;
  readonly #loops: Promise<void>[] = [];
  readonly #operations = new Set<Promise<unknown>>();
  readonly #stopping = new AbortController();

  /** `onError` receives the exception of an operation. The loops continue unless it calls `stop`. */
  constructor(onError: (error: unknown) => void) {
    this.#onError = onError;
    // Every sleeping loop listens to the signal.
    setMaxListeners(0, this.#stopping.signal);
  }

  get isStopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  /** Starts operations as a Poisson process. An arrival does not wait for earlier operations. */
  startOpenLoop(loop: OpenLoop): void {
    this.#loops.push(this.#runOpenLoop(loop));
  }

  /** Starts each operation when the previous one has finished. */
  startClosedLoop(loop: ClosedLoop): void {
    this.#loops.push(this.#runClosedLoop(loop));
  }

  /** No further operation starts. Resolves when those in flight have finished, and never rejects. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all(this.#loops);
    await Promise.all(this.#operations);
  }

  async #runOpenLoop(loop: OpenLoop): Promise<void> {
    const { rate, inFlightMax, random } = loop;
    let inFlight = 0;
    let dueAt = performance.now();
    for (let arrival = 0; !this.isStopped; arrival++) {
      dueAt += random.exponential(1000 / rate);
      await this.#sleep(dueAt - performance.now());
      const isOverdue = performance.now() - dueAt > OVERDUE_MS_MAX;
      if (this.isStopped || isOverdue || inFlight >= inFlightMax) continue;
      inFlight++;
      // `stop` awaits it through `#operations`.
      void this.#start(() => loop.operation(random.fork(String(arrival))).finally(() => inFlight--));
    }
  }

  async #runClosedLoop(loop: ClosedLoop): Promise<void> {
    for (let sequence = 0; !this.isStopped; sequence++) {
      await this.#start(() => loop.operation(sequence));
      await this.#sleep(loop.thinkTimeMs ?? 0);
    }
  }

  #start(operation: () => Promise<unknown>): Promise<unknown> {
    const running: Promise<unknown> = (async () => operation())()
      .catch(this.#onError)
      .finally(() => this.#operations.delete(running));
    this.#operations.add(running);
    return running;
  }

  /** Returns early when the driver stops. */
  async #sleep(ms: number): Promise<void> {
    if (ms > 0) await sleep(ms, undefined, { signal: this.#stopping.signal }).catch(() => undefined);
  }
}
