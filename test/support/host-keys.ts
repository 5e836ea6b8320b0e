// The real key index of one host of a `TestCluster`, on an in-memory disk that outlives the node. Tests can inspect its
// files at any time, and change them while the node is stopped.
import assert from 'node:assert/strict';
import type { Binding } from '../../consensus/ports/binding.ts';
import type { KeyBatching, KeyIndex } from '../../consensus/ports/key-index.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { RunKeyIndex, type RunKeyIndexOptions } from '../../log/keys/run-key-index.ts';
import { chunksOf, keysOf, type NamedKey } from './key-rows.ts';
import { runOptions } from './key-runs.ts';
import { MemoryDisk } from './memory-disk.ts';

/** What partition 1 has flushed. */
interface StoredKeys {
  /** Sorted by id. */
  readonly keys: readonly NamedKey[];
  readonly appliedOffset: number;
  readonly binding: Binding | undefined;
}

export class HostKeys {
  disk = new MemoryDisk();
  /** How often a node has replaced the keys of a partition. */
  loads = 0;
  /** Overrides the limits at which the node flushes. */
  batching: Partial<KeyBatching> = {};
  /** Whether the index gets levels and transfers with cluster format 5. */
  supportsLevels = true;
  /** Forwards to the index of the latest start, so a method that a test replaces stays replaced after a restart. */
  readonly port = this.#newPort();
  #index: RunKeyIndex | undefined;
  #isOpen = false;

  async open(options: Partial<RunKeyIndexOptions>): Promise<void> {
    await this.close();
    this.#index = await RunKeyIndex.open(runOptions(this.disk.mount(), options));
    this.#isOpen = true;
  }

  enableLevels(): void {
    if (this.supportsLevels && this.#index?.directory.hasLevels === false) this.#index.enableLevels();
  }

  async close(): Promise<void> {
    this.#isOpen = false;
    await this.#index?.close();
  }

  /** Deletes all files. */
  clear(): void {
    this.restore(new MemoryDisk());
  }

  /** Replaces all files with copies of these. */
  restore(disk: MemoryDisk): void {
    assert.ok(!this.#isOpen, 'the node is stopped');
    this.disk = disk.clone();
  }

  stored(): Promise<StoredKeys> {
    return withIndex(this.disk.clone(), async (index) => {
      const view = await index.all(1);
      const keys = await keysOf(view).finally(() => view.close());
      return { keys, appliedOffset: view.appliedOffset, binding: await index.binding(1) };
    });
  }

  edit(change: (index: KeyIndex) => Promise<void>): Promise<void> {
    assert.ok(!this.#isOpen, 'the node is stopped');
    return withIndex(this.disk, change);
  }

  /** Replaces or deletes the binding of partition 1. */
  bind(binding: Binding | undefined): Promise<void> {
    return this.edit((index) => index.bind(1, binding));
  }

  /** Removes the keys of partition 1 after this offset. The binding stays. */
  async truncate(offset: number): Promise<void> {
    const kept = (await this.stored()).keys.filter(({ record }) => record.offset <= offset);
    await this.edit((index) => index.load(1, chunksOf(kept), offset));
  }

  /** `Required` makes the compiler demand each optional capability of the real index. */
  #newPort(): Required<KeyIndex> {
    const index = () => defined(this.#index, 'a key index');
    const batching = () => ({ ...index().batching, ...this.batching });
    return {
      get batching() {
        return batching();
      },
      isLoading: (...args) => index().isLoading(...args),
      transfer: (...args) => index().transfer(...args),
      screen: (...args) => index().screen(...args),
      mayContain: (...args) => index().mayContain(...args),
      getMany: (...args) => index().getMany(...args),
      range: (...args) => index().range(...args),
      put: (...args) => index().put(...args),
      putBound: (...args) => index().putBound(...args),
      appliedOffset: (...args) => index().appliedOffset(...args),
      all: (...args) => index().all(...args),
      load: (...args) => {
        this.loads++;
        return index().load(...args);
      },
      binding: (...args) => index().binding(...args),
      bind: (...args) => index().bind(...args),
      close: () => this.close(),
    };
  }
}

async function withIndex<T>(disk: MemoryDisk, use: (index: KeyIndex) => Promise<T>): Promise<T> {
  const index = await RunKeyIndex.open(runOptions(disk.mount()));
  return use(index).finally(() => index.close());
}
