// The size of libuv's thread pool in a node, and the shares that reads may occupy. The pool runs calls in order of
// arrival, so the threads that reads cannot occupy are what keeps a log write from waiting.

/** libuv's default of four allows only 4,000 reads a second on a network volume. */
export const POOL_THREADS = 64;
/** Concurrent reads of the key index. At 1 ms each, they allow more lookups than one core can process. */
export const KEY_READS_MAX = 32;
/** Concurrent reads of segments and snapshots. Each of the two LevelDB stores adds up to four. */
export const LOG_READS_MAX = 12;

/** The value of `UV_THREADPOOL_SIZE` for a node. A larger value in its environment is kept. */
export function threadPoolSize({ UV_THREADPOOL_SIZE }: NodeJS.ProcessEnv): string {
  return String(Math.max(Number.parseInt(UV_THREADPOOL_SIZE ?? '', 10) || 0, POOL_THREADS));
}
