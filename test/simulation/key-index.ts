// The key index of a simulated node: the real sorted runs, or an in-memory one with LevelDB's latency and crash
// behaviour.

import type { Random } from '../../cmd/shared/random.ts';
import type { Binding } from '../../consensus/ports/binding.ts';
import type { KeyIndex, NamedKeysView, RangeRead, RangeRows } from '../../consensus/ports/key-index.ts';
import { checkInteger } from '../../consensus/vocabulary/assert.ts';
import { ID_BYTES } from '../../consensus/vocabulary/batch.ts';
import { compareIds, type KeyRows } from '../../consensus/vocabulary/key-rows.ts';
import type { NamedKeyRecord } from '../../consensus/vocabulary/types.ts';
import type { Run } from '../../log/keys/run.ts';
import type { RunFile } from '../../log/keys/run-file.ts';
import { RunKeyIndex, type RunKeyIndexOptions } from '../../log/keys/run-key-index.ts';
import { collectAscendingRows, MEMORY_KEY_BATCHING } from '../../log/memory/memory-key-index.ts';
import { TestKeys } from '../support/memory-stores.ts';
import type { Coverage } from './coverage.ts';
import { type LevelDelays, LevelImage, OpenLevel } from './level-image.ts';
import type { SimProcess } from './process.ts';

/** Far fewer than in a real block, so that a short history has ranges of several slices. */
const BLOCK_ROWS = 2;

export function keyIndexImage(random: Random, delays: LevelDelays): LevelImage<TestKeys> {
  return new LevelImage(() => new TestKeys(), random, delays);
}

/** The real index, with small batches so that a short history has many flushes and merges. */
export async function openKeyRuns(options: Omit<RunKeyIndexOptions, 'scrub'>, keysMax: number): Promise<RunKeyIndex> {
  const index = await RunKeyIndex.open({ ...options, scrub: { bytesPerSecond: 100_000, roundMs: 2000 } });
  return Object.assign(index, { batching: { keysMax, delayMs: 500 } });
}

/** Enables the levels as soon as a call finds them allowed, and counts what the reads meet. */
export function useLevels(index: RunKeyIndex, isAllowed: () => boolean, coverage: Coverage): void {
  const watched = new WeakSet<RunFile>();
  const partitionOf = index.partition.bind(index);
  let lastRuns: readonly Run[] | undefined;
  index.partition = (number) => {
    if (!index.directory.hasLevels && isAllowed()) index.enableLevels();
    const partition = partitionOf(number);
    if (partition.runs === lastRuns) return partition;
    lastRuns = partition.runs;
    for (const { file, info } of lastRuns) {
      if (watched.has(file)) continue;
      watched.add(file);
      const where = info.placement === undefined ? 'a tier' : `level ${info.placement.level}`;
      coverage.hit(`keys: a run in ${where}`);
      const readFences = file.readFences.bind(file);
      file.readFences = (from, count) => {
        coverage.hit(`keys: a disk search in ${where}`);
        return readFences(from, count);
      };
    }
    return partition;
  };
}

/** A model of a Bloom filter, which fails to rule out one id in four. */
export function isFalsePositive(id: Uint8Array): boolean {
  return (id[15] as number) % 4 === 0;
}

export class SimKeyIndex implements KeyIndex {
  readonly batching = MEMORY_KEY_BATCHING;
  readonly #level: OpenLevel<TestKeys>;

  constructor(image: LevelImage<TestKeys>, process: SimProcess) {
    this.#level = new OpenLevel(image, process);
  }

  mayContain(partition: number, id: Uint8Array): boolean {
    return isFalsePositive(id) || this.#level.partition(partition).has(id);
  }

  getMany(partition: number, ids: readonly Uint8Array[]): Promise<(NamedKeyRecord | undefined)[]> {
    return this.#read(partition, (keys) => keys.getMany(ids));
  }

  /** Like the real index, it covers only the start of a long range. */
  range(partition: number, read: RangeRead): Promise<RangeRows> {
    return this.#read(partition, (keys) => {
      const rows = keys.range(read).parts.toSorted((left, right) => compareIds(left, 0, right, 0));
      const { from, to, isDescending } = read;
      const count = read.blocks * BLOCK_ROWS;
      if (rows.length <= count) return { from, to, parts: rows };
      const cut = isDescending ? rows.length - count : count;
      const fence = (rows[cut] as KeyRows).slice(0, ID_BYTES);
      return isDescending ? { from: fence, to, parts: rows.slice(cut) } : { from, to: fence, parts: rows.slice(0, cut) };
    });
  }

  put(partition: number, rows: KeyRows, appliedOffset: number): Promise<void> {
    const copied = new Uint8Array(rows);
    return this.#level.write(() => this.#level.partition(partition).add([copied], appliedOffset));
  }

  /** A partial load is discarded at the next start, so it is modelled as two batches: one clears, and one fills. */
  async load(partition: number, chunks: AsyncIterable<KeyRows>, appliedOffset: number): Promise<void> {
    checkInteger(appliedOffset, 0, 'the applied offset of a load');
    await this.#level.write(() => this.#level.partition(partition).clear());
    const loaded = await collectAscendingRows(chunks);
    await this.#level.write(() => this.#level.partition(partition).add(loaded, appliedOffset));
  }

  all(partition: number): Promise<NamedKeysView> {
    return this.#read(partition, (keys) => keys.view());
  }

  appliedOffset(partition: number): Promise<number> {
    return this.#read(partition, (keys) => keys.appliedOffset);
  }

  /** Bindings take no simulated time, so that they do not affect the history. */
  async binding(partition: number): Promise<Binding | undefined> {
    return this.#level.partition(partition).binding;
  }

  async putBound(partition: number, rows: KeyRows, binding: Binding): Promise<void> {
    await this.put(partition, rows, binding.offset);
    await this.bind(partition, binding);
  }

  async bind(partition: number, binding: Binding | undefined): Promise<void> {
    this.#level.partition(partition).binding = binding;
  }

  close(): Promise<void> {
    return this.#level.close();
  }

  #read<T>(partition: number, read: (keys: TestKeys) => T): Promise<T> {
    return this.#level.read(() => read(this.#level.partition(partition)), { mayBeEarly: true });
  }
}
