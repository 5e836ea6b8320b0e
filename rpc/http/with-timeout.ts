// Bounds the wait for work that cannot be cancelled.

/** Settles like `work`, or rejects with the result of `timeoutError` after `ms`. The work then continues. */
export function withTimeout<Result>(work: Promise<Result>, ms: number, timeoutError: () => Error): Promise<Result> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(timeoutError()), ms).unref();
    void work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
