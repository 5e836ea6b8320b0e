// Lets the event loop accept and read its sockets before requests are served. The requests then pass each later stage
// together, which takes less CPU time than running all stages after each read.
import type { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';

/**
 * The most new connections to which requests yield. libuv accepts one in each turn of the event loop, so with
 * long turns they would queue in the kernel, where no limit refuses them, and probes would wait behind them.
 */
const ACCEPTS_MAX = 64;

export type AfterReads = () => Promise<void>;

/** Unlike separate immediates, one promise resumes all its waiters before any callback that they schedule. */
export function afterReadsOf(server: EventEmitter): AfterReads {
  let pending: Promise<void> | undefined;
  let hasAccepted = false;
  server.on('connection', () => {
    hasAccepted = true;
  });
  async function wait(): Promise<void> {
    await setImmediate();
    for (let turns = 0; hasAccepted && turns < ACCEPTS_MAX; turns++) {
      hasAccepted = false;
      await setImmediate();
    }
    pending = undefined;
  }
  return () => (pending ??= wait());
}
