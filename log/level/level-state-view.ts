// A consistent view of one partition's state at one log position, read from a LevelDB snapshot while writes continue.
// Every value is verified.

import type { StatePair, StateProgress, StateView } from '../../consensus/ports/state-store.ts';
import { STORE_READ_PAIRS } from '../../consensus/vocabulary/limits.ts';
import type { ViewOptions } from './level-store.ts';
import { keyOfPair, pairKey, pairRange } from './state-keys.ts';

/** Bytes per iterator read. The default of 16 KiB costs a round trip through the thread pool every few pairs. */
const ITERATOR_BYTES = 128 * 1024;

export class LevelStateView implements StateView {
  readonly progress: StateProgress;
  readonly #options: ViewOptions<StateProgress>;

  constructor(options: ViewOptions<StateProgress>) {
    this.#options = options;
    this.progress = options.progress;
  }

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const { store, snapshot, partition } = this.#options;
    const stored = keys.map((key) => pairKey(partition, key));
    const values = await store.getMany(stored, snapshot);
    return stored.map((key, at) => {
      const value = values[at];
      return value === undefined ? undefined : store.payloadOf(key, value);
    });
  }

  async range(options: Parameters<StateView['range']>[0]): Promise<StatePair[]> {
    const { store, snapshot, partition } = this.#options;
    const { limit, bytesMax } = options;
    const read = { ...pairRange(partition, options), limit, snapshot, batchSize: STORE_READ_PAIRS, highWaterMarkBytes: ITERATOR_BYTES };
    const pairs: StatePair[] = [];
    let bytes = 0;
    for await (const entries of store.entries(read)) {
      for (const [stored, sealed] of entries) {
        const pair = { key: keyOfPair(stored), value: store.payloadOf(stored, sealed) };
        bytes += pair.key.length + pair.value.length;
        if (pairs.length > 0 && bytes > bytesMax) return pairs;
        pairs.push(pair);
      }
      if (pairs.length === limit) break;
    }
    return pairs;
  }

  async close(): Promise<void> {
    await this.#options.snapshot.close();
  }
}
