// The replicated state in LevelDB: each partition's key-value pairs and its applied position. Every value has a CRC
// over key and value. Every batch is fsynced, even during a load, because LevelDB rotates its log without an fsync and
// could lose an earlier batch while keeping a later one. The driver decides what to write and when.

import type { Binding } from '../../consensus/ports/binding.ts';
import { compareKeys } from '../../consensus/ports/snapshot-records.ts';
import type { StateChange, StatePair, StateProgress, StateStore, StateView } from '../../consensus/ports/state-store.ts';
import { assert, checkInteger } from '../../consensus/vocabulary/assert.ts';
import {
  PARTITIONS_MAX,
  STATE_KEY_BYTES_MAX,
  STATE_VALUE_BYTES_MAX,
  STORE_LOAD_BYTES,
  STORE_LOAD_PAIRS,
} from '../../consensus/vocabulary/limits.ts';
import { BINDING_BYTES, decodeBinding, encodeBinding } from '../format/binding-codec.ts';
import { getUint64, setUint64, viewOf } from '../format/bytes.ts';
import { LevelStateView } from './level-state-view.ts';
import { LevelStore, partitionKey, putSealed, type StoreOperation, type StoreSnapshot } from './level-store.ts';
import { bindingKey, pairKey, pairRange } from './state-keys.ts';

const VERSION = 1;
const VERSION_BYTES = 1;
/** Index and offset. */
const PROGRESS_BYTES = 16;
/**
 * The key prefix of the node-local data written by `saveNote`, which records the entries that peers have acknowledged.
 * It is greater than every partition number, so earlier versions never read it.
 */
const NOTE_KEY_PARTITION = 0xffff;
const NO_PROGRESS: StateProgress = { index: 0, offset: 0 };

/**
 * Opens or creates the state store. Throws `LOCKED` if another process has it open, `VERSION` if a later version wrote
 * it, `CORRUPT` if LevelDB or a checksum detects corruption, and `IO` otherwise.
 */
export async function openLevelStateStore(path: string): Promise<StateStore> {
  const store = await LevelStore.open({ what: 'state', path });
  try {
    await store.checkVersion(VERSION, VERSION_BYTES);
    const state = new LevelStateStore(store);
    await state.recover();
    return state;
  } catch (error) {
    await store.close();
    throw error;
  }
}

class LevelStateStore implements StateStore {
  readonly #store: LevelStore;
  readonly #progress = new Map<number, StateProgress>();
  /** By partition, the writes of the progress that are in flight or have failed. */
  readonly #unsettledWrites = new Map<number, number>();

  constructor(store: LevelStore) {
    this.#store = store;
  }

  /** Reads each partition's progress. A stored index of 0 indicates an interrupted load, whose data is deleted. */
  async recover(): Promise<void> {
    for (let partition = 1; partition <= PARTITIONS_MAX; partition++) {
      const progress = await this.#readProgress(partition);
      if (progress?.index === 0) await this.clear(partition);
      else if (progress !== undefined) this.#progress.set(partition, progress);
    }
  }

  async progress(partition: number): Promise<StateProgress> {
    return this.#progress.get(partition) ?? NO_PROGRESS;
  }

  async apply(partition: number, changes: readonly StateChange[], progress: StateProgress, binding?: Binding): Promise<void> {
    checkProgress(progress);
    const before = this.#progress.get(partition) ?? NO_PROGRESS;
    assert(progress.index >= before.index, 'the index of the state never decreases');
    assert(progress.offset >= before.offset, 'the offset of the state never decreases');
    await this.#write(
      partition,
      [...changes.map((change) => operationOf(partition, change)), ...bindingOperations(partition, binding)],
      progress,
    );
  }

  async binding(partition: number): Promise<Binding | undefined> {
    const bytes = await this.#store.get(bindingKey(partition), { payloadBytes: BINDING_BYTES });
    return bytes === undefined ? undefined : decodeBinding(bytes);
  }

  async view(partition: number): Promise<StateView> {
    const known = this.#settledProgress(partition);
    const snapshot = await this.#store.snapshot();
    try {
      // Reading the progress takes as long as reading the values. Only a concurrent write makes it necessary.
      const isCurrent = known !== undefined && known === this.#settledProgress(partition);
      const progress = isCurrent ? known : ((await this.#readProgress(partition, snapshot)) ?? NO_PROGRESS);
      return new LevelStateView({ store: this.#store, snapshot, partition, progress });
    } catch (error) {
      await snapshot.close();
      throw error;
    }
  }

  async load(partition: number, pairs: AsyncIterable<StatePair>, progress: StateProgress, binding?: Binding): Promise<void> {
    checkProgress(progress);
    await this.clear(partition);
    try {
      await this.#write(partition, [], NO_PROGRESS);
      let previous: Uint8Array | undefined;
      let operations: StoreOperation[] = [];
      let bytes = 0;
      for await (const pair of pairs) {
        assert(previous === undefined || compareKeys(previous, pair.key) < 0, 'the keys of a load ascend');
        previous = pair.key;
        operations.push(operationOf(partition, pair));
        bytes += pair.key.length + pair.value.length;
        if (operations.length < STORE_LOAD_PAIRS && bytes < STORE_LOAD_BYTES) continue;
        await this.#store.write(operations);
        operations = [];
        bytes = 0;
      }
      await this.#write(partition, [...operations, ...bindingOperations(partition, binding)], progress);
    } catch (error) {
      // Report the original error. The next startup deletes anything that remains.
      await this.clear(partition).catch(() => undefined);
      throw error;
    }
  }

  async note(): Promise<Uint8Array | undefined> {
    const key = partitionKey(NOTE_KEY_PARTITION);
    const [value] = await this.#store.getMany([key]);
    return value === undefined ? undefined : this.#store.payloadOf(key, value);
  }

  async saveNote(note: Uint8Array): Promise<void> {
    await this.#store.write([putSealed(partitionKey(NOTE_KEY_PARTITION), note)]);
  }

  async close(): Promise<void> {
    await this.#store.close();
  }

  async #write(partition: number, operations: readonly StoreOperation[], progress: StateProgress): Promise<void> {
    checkInteger(partition, 1, 'a partition');
    this.#countWrite(partition, 1);
    await this.#store.write([...operations, putSealed(partitionKey(partition), encodeProgress(progress))]);
    // A copy, so that `view` recognizes every write by identity.
    this.#progress.set(partition, { index: progress.index, offset: progress.offset });
    this.#countWrite(partition, -1);
  }

  #countWrite(partition: number, change: 1 | -1): void {
    this.#unsettledWrites.set(partition, (this.#unsettledWrites.get(partition) ?? 0) + change);
  }

  /** The stored progress, unless the partition has none or a write may be changing it. */
  #settledProgress(partition: number): StateProgress | undefined {
    return this.#unsettledWrites.get(partition) ? undefined : this.#progress.get(partition);
  }

  async #readProgress(partition: number, snapshot?: StoreSnapshot): Promise<StateProgress | undefined> {
    const options = { payloadBytes: PROGRESS_BYTES, ...(snapshot === undefined ? {} : { snapshot }) };
    const bytes = await this.#store.get(partitionKey(partition), options);
    return bytes === undefined ? undefined : { index: getUint64(viewOf(bytes), 0), offset: getUint64(viewOf(bytes), 8) };
  }

  /** Sets the progress to 0, so that recovery can finish after a crash, then deletes the pairs and the progress key. */
  async clear(partition: number): Promise<void> {
    if ((await this.#readProgress(partition)) === undefined) return;
    await this.#write(partition, [{ type: 'del', key: bindingKey(partition) }], NO_PROGRESS);
    for await (const keys of this.#store.keys({ ...pairRange(partition), batchSize: STORE_LOAD_PAIRS })) {
      await this.#store.write(keys.map((key) => ({ type: 'del', key })));
    }
    await this.#store.write([{ type: 'del', key: partitionKey(partition) }]);
    this.#progress.delete(partition);
  }
}

function checkProgress({ index, offset }: StateProgress): void {
  checkInteger(index, 1, 'the index of a state');
  checkInteger(offset, 0, 'the offset of a state');
}

function operationOf(partition: number, { key, value }: StateChange): StoreOperation {
  assert(key.length <= STATE_KEY_BYTES_MAX, 'a state key is within its limit');
  const stored = pairKey(partition, key);
  if (value === undefined) return { type: 'del', key: stored };
  assert(value.length <= STATE_VALUE_BYTES_MAX, 'a state value is within its limit');
  return putSealed(stored, value);
}

function bindingOperations(partition: number, binding: Binding | undefined): StoreOperation[] {
  return binding === undefined ? [] : [putSealed(bindingKey(partition), encodeBinding(binding))];
}

function encodeProgress({ index, offset }: StateProgress): Uint8Array {
  const bytes = new Uint8Array(PROGRESS_BYTES);
  setUint64(viewOf(bytes), 0, index);
  setUint64(viewOf(bytes), 8, offset);
  return bytes;
}
