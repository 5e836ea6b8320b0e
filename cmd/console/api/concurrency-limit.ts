// Limits the number of tasks that run at the same time.

/** The returned function starts its tasks in order. If the signal aborts before the task starts, it rejects at once. */
export function concurrencyLimit(max: number) {
  const waiting = new Set<() => void>();
  let running = 0;
  const startNext = (): void => {
    const [start] = waiting;
    if (running < max) start?.();
  };
  return <T>(signal: AbortSignal, task: () => Promise<T>): Promise<T> =>
    new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const giveUp = (): void => {
        waiting.delete(start);
        reject(signal.reason);
      };
      const start = (): void => {
        waiting.delete(start);
        signal.removeEventListener('abort', giveUp);
        running++;
        void task()
          .then(resolve, reject)
          .then(() => {
            running--;
            startNext();
          });
      };
      signal.addEventListener('abort', giveUp);
      waiting.add(start);
      startNext();
    });
}
