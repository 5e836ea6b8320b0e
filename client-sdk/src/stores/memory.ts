// The in-memory store, for tests and for views that are small enough to be rebuilt at every start.
import type { Records, Store, WriteOptions } from '../api/api-store.ts';
import { SerialCalls } from '../read/serial-calls.ts';
import { checkSpace } from './space-name.ts';
import { WriteGuard } from './write-guard.ts';

/**
 * The `db` of `apply` and `read`. A write receives its own copies of plain objects, arrays, maps and sets. Never modify
 * any other object in place, because a rollback cannot undo that.
 *
 * Replace class instances and buffers with `set`, and never modify a value in a read.
 */
export interface MemoryTable<Value> extends Iterable<readonly [string, Value]> {
  /** Returns the row with this key, or `undefined`. */
  get(key: string): Value | undefined;
  /** Whether a row with this key exists. */
  has(key: string): boolean;
  /** Inserts or replaces a row. Throws in a read. */
  set(key: string, value: Value): this;
  /** Deletes a row, and returns whether it existed. Throws in a read. */
  delete(key: string): boolean;
}

/** The committed state of a space. It is copied before a commit if it has readers. */
interface Space<Value> {
  readonly rows: Map<string, Value>;
  readonly records: Map<string, string>;
  readers: number;
}

/** Copies containers deeply. `structuredClone` would drop prototypes and reject functions. */
function copyOf<T>(value: T, copies = new Map<unknown, unknown>()): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  if (copies.has(value)) return copies.get(value) as T;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Set.prototype) return new Set(value as unknown as Set<unknown>) as T;
  if (prototype === Map.prototype) {
    const copy = new Map(value as unknown as Map<unknown, unknown>);
    copies.set(value, copy);
    for (const [key, member] of copy) copy.set(key, copyOf(member, copies));
    return copy as T;
  }
  if (prototype === Array.prototype) {
    const copy = (value as unknown[]).slice();
    copies.set(value, copy);
    for (const [at, member] of copy.entries()) copy[at] = copyOf(member, copies);
    return copy as T;
  }
  if (prototype !== Object.prototype && prototype !== null) return value;
  const copy = Object.create(prototype as object | null) as T;
  copies.set(value, copy);
  const members: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(value);
  for (const member of Object.values(members)) if ('value' in member) member.value = copyOf(member.value, copies);
  return Object.defineProperties(copy, members);
}

/** One transaction's view of a table: its uncommitted changes, overlaid on the committed rows. */
class Changes<Value> implements MemoryTable<Value> {
  readonly #committed: ReadonlyMap<string, Value>;
  /** `undefined` in a read. */
  readonly #guard: WriteGuard | undefined;
  readonly #changed = new Map<string, { readonly value: Value } | undefined>();

  constructor(committed: ReadonlyMap<string, Value>, guard: WriteGuard | undefined) {
    this.#committed = committed;
    this.#guard = guard;
  }

  get(key: string): Value | undefined {
    if (this.#changed.has(key)) return this.#changed.get(key)?.value;
    const committed = this.#committed.get(key);
    if (this.#guard === undefined || typeof committed !== 'object') return committed;
    // The function may modify the value in place, so it gets a copy that commits or rolls back with the transaction.
    const value = copyOf(committed);
    this.#changed.set(key, { value });
    return value;
  }

  has(key: string): boolean {
    return this.#changed.has(key) ? this.#changed.get(key) !== undefined : this.#committed.has(key);
  }

  set(key: string, value: Value): this {
    this.#change(key, { value });
    return this;
  }

  delete(key: string): boolean {
    const had = this.has(key);
    this.#change(key, undefined);
    return had;
  }

  *[Symbol.iterator](): Generator<readonly [string, Value]> {
    const added = [...this.#changed.keys()].filter((key) => !this.#committed.has(key));
    for (const keys of [this.#committed.keys(), added]) for (const key of keys) if (this.has(key)) yield [key, this.get(key) as Value];
  }

  commitTo(table: Map<string, Value>): void {
    for (const [key, changed] of this.#changed) {
      if (changed === undefined) table.delete(key);
      else table.set(key, changed.value);
    }
  }

  #change(key: string, changed: { readonly value: Value } | undefined): void {
    if (this.#guard === undefined) throw new Error('cannot write in a read-only transaction: only `apply` and `clear` can change a view');
    if (this.#guard.maybeSkipLate()) return;
    this.#guard.check();
    this.#changed.set(key, changed);
  }
}

function recordsOf(changes: Changes<string>): Records {
  return {
    get: async (key) => changes.get(key),
    list: async (prefix) =>
      new Map([...changes].filter(([key]) => key.startsWith(prefix)).sort(([left], [right]) => (left < right ? -1 : 1))),
    set: async (key, value) => {
      if (value === undefined) changes.delete(key);
      else changes.set(key, value);
    },
  };
}

class MemoryStore<Value> implements Store<MemoryTable<Value>> {
  readonly #spaces = new Map<string, Space<Value>>();
  readonly #writes = new SerialCalls();

  async write<T>(name: string, run: (db: MemoryTable<Value>, records: Records) => Promise<T>, options?: WriteOptions): Promise<T> {
    checkSpace(name);
    return this.#writes.take(async () => {
      const space = this.#spaces.get(name) ?? { rows: new Map(), records: new Map(), readers: 0 };
      const guard = new WriteGuard(options);
      const rows = new Changes(space.rows, guard);
      const records = new Changes(space.records, guard);
      let result: T;
      try {
        result = await run(rows, recordsOf(records));
        guard.commit();
      } finally {
        guard.rollBack();
      }
      const next = space.readers === 0 ? space : { rows: new Map(space.rows), records: new Map(space.records), readers: 0 };
      rows.commitTo(next.rows);
      records.commitTo(next.records);
      this.#spaces.set(name, next);
      return result;
    });
  }

  async read<T>(name: string, run: (db: MemoryTable<Value>, records: Records) => Promise<T>): Promise<T> {
    checkSpace(name);
    const space = this.#spaces.get(name);
    if (space === undefined) throw new Error(`there is no space ${name}`);
    space.readers++;
    try {
      return await run(new Changes(space.rows, undefined), recordsOf(new Changes(space.records, undefined)));
    } finally {
      space.readers--;
    }
  }

  async spaces(prefix: string): Promise<readonly string[]> {
    return [...this.#spaces.keys()].filter((name) => name.startsWith(prefix)).sort();
  }

  async drop(name: string): Promise<void> {
    checkSpace(name);
    await this.#writes.take(async () => this.#spaces.delete(name));
  }

  isTransient(): boolean {
    return false;
  }
}

/**
 * Creates a store that keeps views and checkpoints in memory until the process exits. Instances in one process may
 * share it.
 */
export function memoryStore<Value = unknown>(): Store<MemoryTable<Value>> {
  return new MemoryStore<Value>();
}
