// An in-memory index of named keys, for ephemeral nodes.
import type { Binding } from '../../consensus/ports/binding.ts';
import type { KeyBatching, KeyIndex, NamedKeysView, RangeRows } from '../../consensus/ports/key-index.ts';
import { assert, checkInteger } from '../../consensus/vocabulary/assert.ts';
import { ID_BYTES } from '../../consensus/vocabulary/batch.ts';
import {
  compareIds,
  compareRows,
  type IdBounds,
  isAscending,
  isOrderedRow,
  KEY_ROW_BYTES,
  type KeyRows,
  keyRecordAt,
  lastRowOf,
} from '../../consensus/vocabulary/key-rows.ts';
import { KEY_INDEX_WRITE_MS } from '../../consensus/vocabulary/limits.ts';
import type { NamedKeyRecord } from '../../consensus/vocabulary/types.ts';
import { perPartition, textOf } from './maps.ts';

export const MEMORY_KEY_BATCHING: KeyBatching = { keysMax: 4096, delayMs: KEY_INDEX_WRITE_MS };
/** The number of rows in each chunk of a view. */
const CHUNK_ROWS = 300;

/** The keys of one partition. */
export class PartitionKeys {
  /** One row per key, by id. Rows are never modified. */
  readonly rows = new Map<string, KeyRows>();
  #ordered: KeyRows[] = [];
  appliedOffset = 0;
  binding: Binding | undefined;

  add(chunks: readonly KeyRows[], appliedOffset: number): void {
    for (const chunk of chunks) {
      for (let at = 0; at < chunk.length; at += KEY_ROW_BYTES) {
        const row = new Uint8Array(chunk.subarray(at, at + KEY_ROW_BYTES));
        if (isOrderedRow(row, 0)) this.#ordered.push(row);
        else this.rows.set(textOf(row.subarray(0, ID_BYTES)), row);
      }
    }
    this.appliedOffset = appliedOffset;
  }

  clear(): void {
    this.rows.clear();
    this.#ordered = [];
    this.appliedOffset = 0;
    this.binding = undefined;
  }

  has(id: Uint8Array): boolean {
    return this.rows.has(textOf(id));
  }

  getMany(ids: readonly Uint8Array[]): (NamedKeyRecord | undefined)[] {
    return ids.map((id) => {
      const row = this.rows.get(textOf(id));
      return row === undefined ? undefined : keyRecordAt(row, 0);
    });
  }

  /** Always covers the whole range. */
  range({ from, to }: IdBounds): RangeRows {
    return { from, to, parts: this.#ordered.filter((row) => compareIds(row, 0, from, 0) >= 0 && compareIds(row, 0, to, 0) < 0) };
  }

  view(): NamedKeysView {
    const rows = [...this.rows.values(), ...this.#ordered].sort((left, right) => compareRows(left, 0, right, 0));
    return {
      appliedOffset: this.appliedOffset,
      count: rows.length,
      close: async () => undefined,
      async *[Symbol.asyncIterator]() {
        for (let at = 0; at < rows.length; at += CHUNK_ROWS) yield new Uint8Array(Buffer.concat(rows.slice(at, at + CHUNK_ROWS)));
      },
    };
  }
}

/** Creates an index over the given partitions, which are empty by default. Closing it has no effect. */
export function memoryKeyIndex(keysOf = perPartition(() => new PartitionKeys())): KeyIndex {
  return {
    batching: MEMORY_KEY_BATCHING,
    mayContain: (partition, id) => keysOf(partition).has(id),
    getMany: async (partition, ids) => keysOf(partition).getMany(ids),
    range: async (partition, read) => keysOf(partition).range(read),
    async put(partition, rows, appliedOffset) {
      const keys = keysOf(partition);
      assert(appliedOffset >= keys.appliedOffset, 'the applied offset of the index never decreases');
      keys.add([rows], appliedOffset);
    },
    appliedOffset: async (partition) => keysOf(partition).appliedOffset,
    all: async (partition) => keysOf(partition).view(),
    async load(partition, chunks, appliedOffset) {
      checkInteger(appliedOffset, 0, 'the applied offset of a load');
      const keys = keysOf(partition);
      keys.clear();
      keys.add(await collectAscendingRows(chunks), appliedOffset);
    },
    binding: async (partition) => keysOf(partition).binding,
    async putBound(partition: number, rows: KeyRows, binding: Binding): Promise<void> {
      await this.put(partition, rows, binding.offset);
      await this.bind(partition, binding);
    },
    async bind(partition, binding) {
      keysOf(partition).binding = binding;
    },
    close: async () => undefined,
  };
}

/** Reads the input of a `load`, and asserts that its ids ascend. */
export async function collectAscendingRows(chunks: AsyncIterable<KeyRows>): Promise<KeyRows[]> {
  const collected: KeyRows[] = [];
  let previous: Uint8Array | undefined;
  for await (const rows of chunks) {
    assert(isAscending(rows, previous), 'the ids of a load ascend');
    const copy = new Uint8Array(rows);
    previous = lastRowOf(copy) ?? previous;
    collected.push(copy);
  }
  return collected;
}
