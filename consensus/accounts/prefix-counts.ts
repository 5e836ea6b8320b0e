// Counts the open holds whose ids begin with certain prefixes, for the `holdsMax` of grants. Prefixes may overlap.
import type { ByteString } from '../vocabulary/accounts.ts';

export class PrefixCounts {
  readonly #counts: Map<ByteString, number>;
  /** The distinct lengths of the prefixes. There are at most 64, however many prefixes there are. */
  readonly #lengths: readonly number[];

  constructor(prefixes: readonly ByteString[]) {
    this.#counts = new Map(prefixes.map((prefix) => [prefix, 0]));
    this.#lengths = [...new Set(prefixes.map(({ length }) => length))];
  }

  /** `undefined` if this prefix is not counted. */
  get(prefix: ByteString): number | undefined {
    return this.#counts.get(prefix);
  }

  add(id: ByteString, change: 1 | -1): void {
    for (const length of this.#lengths) {
      const prefix = id.slice(0, length);
      const count = length <= id.length ? this.#counts.get(prefix) : undefined;
      if (count !== undefined) this.#counts.set(prefix, count + change);
    }
  }
}
