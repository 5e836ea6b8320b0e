// Top-k selection in one pass: keeps the entries with the lowest names, in memory that is proportional to the limit.
import type { ByteString } from '../../vocabulary/accounts.ts';

/** Entries beyond the limit are dropped in batches of at least this size, to amortize the cost of sorting. */
const SURPLUS_MIN = 64;

export class LowestNames<Value> {
  readonly #limit: number;
  readonly #onDrop: ((value: Value) => void) | undefined;
  #entries = new Map<ByteString, Value>();
  /** The highest name that can still be in the result. It only decreases, so a dropped name is never admitted again. */
  #bound: ByteString | undefined;

  /** `limit` is at least 1. */
  constructor(limit: number, onDrop?: (value: Value) => void) {
    this.#limit = limit;
    this.#onDrop = onDrop;
  }

  get size(): number {
    return this.#entries.size;
  }

  isCandidate(name: ByteString): boolean {
    return this.#bound === undefined || name <= this.#bound;
  }

  get(name: ByteString): Value | undefined {
    return this.#entries.get(name);
  }

  /** The name must be a new candidate. */
  add(name: ByteString, value: Value): void {
    this.#entries.set(name, value);
    if (this.#entries.size >= this.#limit + Math.max(this.#limit, SURPLUS_MIN)) this.#trim();
  }

  /** The values of the lowest names, up to the limit, in ascending order of name. */
  sorted(): Value[] {
    this.#trim();
    return [...this.#entries.values()];
  }

  /** Drops all entries, but keeps the bound that they imply. The same names must be added again. */
  restart(): void {
    for (const value of this.sorted()) this.#onDrop?.(value);
    this.#entries.clear();
  }

  #trim(): void {
    const all = this.#entries;
    const names = [...all.keys()].sort((left, right) => (left < right ? -1 : 1));
    this.#entries = new Map();
    for (const name of names) {
      if (this.#entries.size < this.#limit) this.#entries.set(name, all.get(name) as Value);
      else this.#onDrop?.(all.get(name) as Value);
    }
    this.#bound = names[this.#limit - 1] ?? this.#bound;
  }
}
