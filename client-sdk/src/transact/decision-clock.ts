// Provides `decision.now`. The property is synchronous, but the time must be requested from the leader. It is therefore
// prefetched only for transaction types whose functions have used it before. The first run that uses it is restarted.
import type { CallOptions } from '../api/api.ts';

/** `not-fetched`: the type has not used the time yet. */
export type RunTime = number | 'not-fetched';

type FetchTime = (options: CallOptions & { readonly partition: number }) => Promise<number>;

/** The number of types that are remembered. A service has few, and evicting one only costs another restart. */
const TYPES_MAX = 1_000;

export class DecisionClock {
  readonly #fetch: FetchTime;
  readonly #types = new Set<string>();

  constructor(fetch: FetchTime) {
    this.#fetch = fetch;
  }

  isUsedBy(type: string): boolean {
    return this.#types.has(type);
  }

  noteUse(type: string): void {
    if (this.#types.size >= TYPES_MAX) this.#types.clear();
    this.#types.add(type);
  }

  fetch(options: Parameters<FetchTime>[0]): Promise<number> {
    return this.#fetch(options);
  }
}
