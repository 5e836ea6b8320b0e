// The state store of a simulated node: the in-memory store, with LevelDB's latency and crash behaviour.

import type { Random } from '../../cmd/shared/random.ts';
import type { Binding } from '../../consensus/ports/binding.ts';
import type { StateChange, StatePair, StateProgress, StateStore, StateView } from '../../consensus/ports/state-store.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { collectAscendingPairs } from '../../log/memory/memory-state-store.ts';
import { TestState } from '../support/memory-stores.ts';
import { type LevelDelays, LevelImage, OpenLevel } from './level-image.ts';
import type { SimProcess } from './process.ts';

/** The pseudo-partition that holds the node's note. Real partitions start at 1. */
const NOTE = 0;

export function stateImage(random: Random, delays: LevelDelays): LevelImage<TestState> {
  return new LevelImage(() => new TestState(), random, delays);
}

export class SimStateStore implements StateStore {
  readonly #level: OpenLevel<TestState>;

  constructor(image: LevelImage<TestState>, process: SimProcess) {
    this.#level = new OpenLevel(image, process);
  }

  async progress(partition: number): Promise<StateProgress> {
    this.#level.check();
    return this.#level.partition(partition).progress;
  }

  async apply(partition: number, changes: readonly StateChange[], progress: StateProgress, binding?: Binding): Promise<void> {
    const at = this.#level.partition(partition).progress;
    assert(progress.index >= Math.max(1, at.index) && progress.offset >= at.offset, 'the position of the state never decreases');
    const copied = changes.map(({ key, value }) => ({ key: key.slice(), value: value?.slice() }));
    await this.#level.write(() => this.#level.partition(partition).change(copied, progress, binding));
  }

  /** As in production, the snapshot is taken immediately, and reads from it take time. */
  async view(partition: number): Promise<StateView> {
    const view = this.#level.partition(partition).view();
    let isClosed = false;
    const later = async <T>(read: () => Promise<T>): Promise<T> => {
      assert(!isClosed, 'a view that is read is open');
      return await this.#level.read(read, { mayBeEarly: false });
    };
    return await this.#level.read(
      () => ({
        progress: view.progress,
        getMany: (keys) => later(() => view.getMany(keys)),
        range: (options) => later(() => view.range(options)),
        close: async () => {
          isClosed = true;
        },
      }),
      { mayBeEarly: false },
    );
  }

  async load(partition: number, pairs: AsyncIterable<StatePair>, progress: StateProgress, binding?: Binding): Promise<void> {
    assert(progress.index >= 1, 'a loaded state has an index of at least 1');
    await this.clear(partition);
    const loaded = await collectAscendingPairs(pairs);
    await this.#level.write(() => this.#level.partition(partition).change(loaded, progress, binding));
  }

  async binding(partition: number): Promise<Binding | undefined> {
    return this.#level.partition(partition).binding;
  }

  clear(partition: number): Promise<void> {
    return this.#level.write(() => this.#level.partition(partition).clear());
  }

  /** Notes take no simulated time, so that they do not affect the history. */
  async note(): Promise<Uint8Array | undefined> {
    this.#level.check();
    return this.#level.partition(NOTE).note;
  }

  async saveNote(note: Uint8Array): Promise<void> {
    this.#level.check();
    this.#level.partition(NOTE).note = note;
  }

  close(): Promise<void> {
    return this.#level.close();
  }
}
