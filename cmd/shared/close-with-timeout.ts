// Bounds the time that a shutdown waits for a component whose disk or peer may hang.
import { setTimeout as sleep } from 'node:timers/promises';

/** Resolves when `close` has finished, or after `ms`. Rejects if `close` rejects before that. */
export async function closeWithTimeout(close: () => Promise<void>, ms: number): Promise<void> {
  const closed = new AbortController();
  const late = sleep(ms, undefined, { signal: closed.signal }).catch(() => undefined);
  await Promise.race([close(), late]).finally(() => closed.abort());
}
