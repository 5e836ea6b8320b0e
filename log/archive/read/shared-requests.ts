// Shares a request among concurrent callers, and caches its failure briefly, so that retries do not flood the store.

/** Short, because a client waits this much longer for a store that has recovered, or a chunk that has appeared. */
const NEGATIVE_CACHE_MS = 1_000;

export class SharedRequests<Key, Value> {
  readonly #now: () => number;
  readonly #running = new Map<Key, Promise<Value>>();
  /** In order of expiry. */
  readonly #negative = new Map<Key, { readonly result: Promise<Value>; readonly until: number }>();

  constructor(now: () => number) {
    this.#now = now;
  }

  /** The request in progress, or a recent negative result. */
  peek(key: Key): Promise<Value> | undefined {
    for (const [expired, { until }] of this.#negative) {
      if (until > this.#now()) break;
      this.#negative.delete(expired);
    }
    return this.#running.get(key) ?? this.#negative.get(key)?.result;
  }

  /** A rejection and the value `undefined` are negative results. Other values are not cached. */
  run(key: Key, request: () => Promise<Value>): Promise<Value> {
    const shared = this.peek(key);
    if (shared !== undefined) return shared;
    const result = request();
    this.#running.set(key, result);
    const settle = (isNegative: boolean): void => {
      this.#running.delete(key);
      if (isNegative) this.#negative.set(key, { result, until: this.#now() + NEGATIVE_CACHE_MS });
    };
    result.then(
      (value) => settle(value === undefined),
      () => settle(true),
    );
    return result;
  }
}
