// Counts the open holds whose ids begin with certain prefixes, for the `holdsMax` of grants. Prefixes may overlap.
import type { ByteString } from '../vocabulary/accounts.ts';

export class PrefixCounts {
  readonly #counts = new Map<ByteString, number>();
  /** The distinct lengths of the prefixes. There are at most 64, however many prefixes there are. */
  readonly #lengths = new Set<number>();

  /** Whether no prefix is counted, so that `add` has no effect. */
  get isEmpty(): boolean {
    return this.#counts.size === 0;
  }

  /** The first call for a prefix takes its count from `initial`. From then on, `add` maintains it. */
  countOf(prefix: ByteString, initial: () => number): number {
    const count = this.#counts.get(prefix) ?? initial();
    this.#counts.set(prefix, count);
    this.#lengths.add(prefix.length);
    return count;
  }

  add(id: ByteString, change: 1 | -1): void {
    for (const length of this.#lengths) {
      const prefix = id.slice(0, length);
      const count = length <= id.length ? this.#counts.get(prefix) : undefined;
      if (count !== undefined) this.#counts.set(prefix, count + change);
    }
  }
}
