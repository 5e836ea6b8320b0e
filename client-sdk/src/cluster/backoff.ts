// Retry delays: capped exponential backoff, with jitter so that clients do not retry in lockstep.
import { Timer } from './timer.ts';

/** The initial delay. It is short because a new leader is usually known immediately. */
const FIRST_MS = 20;
/** The maximum delay. An election takes about half a second, and its result should be noticed soon after. */
const LONGEST_MS = 250;
const DOUBLINGS_MAX = 10;
/** The maximum delay after NO_SPACE. Nodes check their free space twice a second. */
const SPACE_MS = 1_000;

/** The delay after `failures` (at least 1) consecutive failures: 50% to 100% of the capped exponential. */
export function backoffMs(failures: number, random: () => number = Math.random): number {
  const full = Math.min(LONGEST_MS, FIRST_MS * 2 ** Math.min(Math.max(failures - 1, 0), DOUBLINGS_MAX));
  return full / 2 + (random() * full) / 2;
}

/**
 * The delay before retrying a node whose disk is full. It is long because only an operator or compaction frees space.
 */
export function spaceMs(random: () => number = Math.random): number {
  return SPACE_MS / 2 + (random() * SPACE_MS) / 2;
}

/** Resolves as soon as the signal is aborted. Never rejects. */
export function aborted(signal: AbortSignal): Promise<undefined> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(undefined);
    else signal.addEventListener('abort', () => resolve(undefined), { once: true });
  });
}

/** Resolves after `ms`, or as soon as the signal is aborted. Never rejects. */
export function sleep(ms: number, signal: AbortSignal, { ref = true } = {}): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const done = (): void => {
      timer.stop();
      signal.removeEventListener('abort', done);
      resolve();
    };
    const timer = new Timer(done, ms);
    if (!ref) timer.unref();
    signal.addEventListener('abort', done);
  });
}
