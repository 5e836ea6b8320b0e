// Reports a thread pool that a preloaded module started before the command could enlarge it.
import { readdir } from 'node:fs/promises';
import { POOL_THREADS } from '../shared/thread-pool.ts';
import type { Log } from './log-lines.ts';

/** Node.js does not expose the size of the pool, so this counts the threads of the process, where Linux lists them. */
export async function reportSmallThreadPool(log: Log): Promise<void> {
  const threads = await readdir('/proc/self/task').catch(() => undefined);
  if (threads !== undefined && threads.length < POOL_THREADS)
    log('thread-pool-small', { next: `set UV_THREADPOOL_SIZE=${POOL_THREADS} in the environment of the node` });
}
