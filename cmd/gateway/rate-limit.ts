// Limits the events of each key in a fixed window, which starts with the key's first event. It is synchronous, unlike
// the limiter of @fastify/rate-limit, which takes several promises for each request.
import { Problem } from '../../rpc/http/problem.ts';

/** Bounds the memory. Beyond it, the window that started first is forgotten. */
export const RATE_KEYS_MAX = 5_000;

export interface RateLimitOptions {
  readonly max: number;
  readonly windowMs: number;
  /** For the problem document. */
  readonly detail: string;
  readonly hint: string;
}

export class RateLimit {
  readonly #options: RateLimitOptions;
  /** In the order in which they started. */
  readonly #windows = new Map<string, { readonly endsAt: number; count: number }>();

  constructor(options: RateLimitOptions) {
    this.#options = options;
  }

  /** Counts an event. Throws RATE_LIMITED if it exceeds the limit. */
  count(key: string, now = performance.now()): void {
    const { max, windowMs, detail, hint } = this.#options;
    let window = this.#windows.get(key);
    if (window === undefined || window.endsAt <= now) {
      window = { endsAt: now + windowMs, count: 0 };
      this.#windows.delete(key);
      const [oldest = key] = this.#windows.set(key, window).keys();
      if (this.#windows.size > RATE_KEYS_MAX) this.#windows.delete(oldest);
    }
    if (++window.count <= max) return;
    throw new Problem('RATE_LIMITED', detail, { hint, headers: { 'retry-after': String(Math.ceil((window.endsAt - now) / 1000)) } });
  }
}
