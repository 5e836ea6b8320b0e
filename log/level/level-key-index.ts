// The key index of cluster format 1, in LevelDB: a record per id, and each partition's applied offset. A flipped bit
// can make LevelDB lose keys silently, so every value has a CRC, the keys are counted, and opening verifies all of
// them. directory-lock.ts opens the database.

import { uint32At } from '#model/bytes.js';
import type { ClusterFormat } from '../../consensus/ports/cluster-format.ts';
import type { KeyStore, NamedKeysView } from '../../consensus/ports/key-index.ts';
import { assert, checkInteger } from '../../consensus/vocabulary/assert.ts';
import { ID_BYTES } from '../../consensus/vocabulary/batch.ts';
import { isAscending, KEY_ROW_BYTES, type KeyRows, keyCountOf, keyOffsetAt, lastRowOf } from '../../consensus/vocabulary/key-rows.ts';
import { KEY_INDEX_WRITE_MS, STORE_LOAD_PAIRS, STORE_READ_PAIRS } from '../../consensus/vocabulary/limits.ts';
import type { NamedKeyRecord } from '../../consensus/vocabulary/types.ts';
import { getUint64, setUint64, viewOf } from '../format/bytes.ts';
import { DirectoryLock, type FormatMarker } from './directory-lock.ts';
import { KeyFilter } from './key-filter.ts';
import {
  type LevelStore,
  PARTITION_BYTES,
  partitionKey,
  putPartition,
  putSealed,
  storeBytes,
  VERSION_KEY_PARTITION,
  type ViewOptions,
} from './level-store.ts';

const RECORD_BYTES = 8 + ID_BYTES + 1;
/** Applied offset and number of keys. */
const PROGRESS_BYTES = 16;
/** The number of entries per read while the index is verified. */
const CHECK_ENTRIES = 1000;
const FLAG_VOID = 1;
const NO_ROWS = new Uint8Array(0);

interface Progress {
  readonly appliedOffset: number;
  readonly keys: number;
}

const NO_PROGRESS: Progress = { appliedOffset: 0, keys: 0 };

/** The LevelDB operations that the migration to sorted runs needs. */
export interface LevelKeys extends KeyStore, FormatMarker {
  /** The key count of each partition that has any keys or a nonzero applied offset. */
  keyCounts(): ReadonlyMap<number, number>;
  /** Deletes a partition's keys and frees their space. `throwIfCancelled` runs between batches, and throws to stop. */
  discard(partition: number, throwIfCancelled?: () => void): Promise<void>;
}

/**
 * Opens or creates the index. Throws `LOCKED` if another process has it open, `VERSION` if a later version wrote it,
 * `CORRUPT` if LevelDB or a checksum detects corruption, and `IO` otherwise.
 */
export async function openLevelKeyIndex(path: string): Promise<LevelKeys> {
  const lock = await DirectoryLock.open(path);
  try {
    const index = new LevelKeyIndex(lock, await checkAll(lock.store));
    await index.clearUnfinished();
    return index;
  } catch (error) {
    await lock.close();
    throw error;
  }
}

/** The result of scanning the whole index. */
interface Contents {
  readonly progress: Map<number, Progress>;
  readonly filter: KeyFilter;
}

/** Reads every key and value, and each partition's progress. Throws `CORRUPT` if any is corrupt or missing. */
async function checkAll(store: LevelStore): Promise<Contents> {
  const filter = new KeyFilter();
  const progress = new Map<number, Progress>();
  const found = new Map<number, number>();
  for await (const batch of store.entries({ batchSize: CHECK_ENTRIES })) {
    for (const [key, value] of batch) {
      const partition = key.length < PARTITION_BYTES ? VERSION_KEY_PARTITION : viewOf(key).getUint16(0);
      if (key.length === PARTITION_BYTES + ID_BYTES) {
        store.payloadOf(key, value, RECORD_BYTES);
        found.set(partition, (found.get(partition) ?? 0) + 1);
        filter.add(partition, key.subarray(PARTITION_BYTES));
      } else if (key.length !== PARTITION_BYTES) {
        throw store.damaged('it has an invalid key');
      } else if (partition !== VERSION_KEY_PARTITION) {
        progress.set(partition, decodeProgress(store.payloadOf(key, value, PROGRESS_BYTES)));
      }
    }
  }
  for (const partition of new Set([...found.keys(), ...progress.keys()])) {
    const keys = progress.get(partition)?.keys ?? 0;
    const actual = found.get(partition) ?? 0;
    if (actual !== keys) throw store.damaged(`partition ${partition} has ${actual} keys, expected ${keys}`);
  }
  return { progress, filter };
}

class LevelKeyIndex implements LevelKeys {
  /** LevelDB blocks the event loop for several microseconds per key, so batches are small. */
  readonly batching = { keysMax: 4096, delayMs: KEY_INDEX_WRITE_MS };
  readonly #lock: DirectoryLock;
  readonly #store: LevelStore;
  readonly #progress: Map<number, Progress>;
  /** Contains every key in the index, and every key of a write in flight. */
  readonly #filter: KeyFilter;

  constructor(lock: DirectoryLock, { progress, filter }: Contents) {
    this.#lock = lock;
    this.#store = lock.store;
    this.#progress = progress;
    this.#filter = filter;
  }

  get format(): ClusterFormat {
    return this.#lock.format;
  }

  raiseFormat(format: ClusterFormat): Promise<void> {
    return this.#lock.raiseFormat(format);
  }

  mayContain(partition: number, id: Uint8Array): boolean {
    return this.#filter.mayHave(partition, id);
  }

  async getMany(partition: number, ids: readonly Uint8Array[]): Promise<(NamedKeyRecord | undefined)[]> {
    const records: (NamedKeyRecord | undefined)[] = Array(ids.length).fill(undefined);
    // The positions of the ids that pass the filter. Most ids are new and need no read.
    const candidates = ids.flatMap((id, at) => (this.#filter.mayHave(partition, id) ? [at] : []));
    if (candidates.length === 0) return records;
    const keys = candidates.map((at) => recordKey(partition, ids[at] as Uint8Array));
    const values = await this.#store.getMany(keys);
    for (const [position, key] of keys.entries()) {
      const value = values[position];
      if (value === undefined) continue;
      records[candidates[position] as number] = decodeRecord(this.#store.payloadOf(key, value, RECORD_BYTES));
    }
    return records;
  }

  async put(partition: number, rows: KeyRows, appliedOffset: number): Promise<void> {
    checkInteger(appliedOffset, rows.length > 0 ? 1 : 0, 'an applied offset');
    const before = this.#progressOf(partition);
    assert(!isLoadIncomplete(before), 'no load is incomplete when keys are put');
    await this.#write(partition, rows, { appliedOffset, keys: before.keys + keyCountOf(rows) });
  }

  async appliedOffset(partition: number): Promise<number> {
    return this.#progressOf(partition).appliedOffset;
  }

  async all(partition: number): Promise<NamedKeysView> {
    const snapshot = await this.#store.snapshot();
    try {
      const bytes = await this.#store.get(partitionKey(partition), { payloadBytes: PROGRESS_BYTES, snapshot });
      const progress = bytes === undefined ? NO_PROGRESS : decodeProgress(bytes);
      return new LevelNamedKeysView({ store: this.#store, snapshot, partition, progress });
    } catch (error) {
      await snapshot.close();
      throw error;
    }
  }

  /**
   * Every batch is fsynced and records the running key count. Only the last one records the applied offset, so a
   * partition that has keys but an applied offset of 0 indicates an interrupted load.
   */
  async load(partition: number, chunks: AsyncIterable<KeyRows>, appliedOffset: number): Promise<void> {
    checkInteger(appliedOffset, 0, 'the applied offset of a load');
    await this.#clear(partition);
    try {
      let previous: Uint8Array | undefined;
      for await (const rows of chunks) {
        assert(isAscending(rows, previous), 'the ids of a load ascend');
        previous = lastRowOf(rows) ?? previous;
        await this.#write(partition, rows, { appliedOffset: 0, keys: this.#progressOf(partition).keys + keyCountOf(rows) });
      }
      await this.#write(partition, NO_ROWS, { appliedOffset, keys: this.#progressOf(partition).keys });
    } catch (error) {
      // Report the original error. The next startup deletes anything that remains.
      await this.#clear(partition).catch(() => undefined);
      throw error;
    }
  }

  async close(): Promise<void> {
    await this.#lock.close();
  }

  keyCounts(): ReadonlyMap<number, number> {
    const used = [...this.#progress].filter(([, { appliedOffset, keys }]) => appliedOffset > 0 || keys > 0);
    return new Map(used.map(([partition, { keys }]) => [partition, keys]));
  }

  async discard(partition: number, throwIfCancelled?: () => void): Promise<void> {
    await this.#clear(partition, throwIfCancelled);
    // Otherwise every startup would scan the tombstones.
    await this.#store.compact(rangeOf(partition));
  }

  /** Deletes the keys left by interrupted loads. */
  async clearUnfinished(): Promise<void> {
    for (const [partition, progress] of this.#progress) if (isLoadIncomplete(progress)) await this.discard(partition);
  }

  #progressOf(partition: number): Progress {
    return this.#progress.get(partition) ?? NO_PROGRESS;
  }

  async #write(partition: number, rows: KeyRows, progress: Progress): Promise<void> {
    const operations: ReturnType<typeof putSealed>[] = [];
    for (let at = 0; at < rows.length; at += KEY_ROW_BYTES) {
      checkInteger(keyOffsetAt(rows, at), 1, 'the offset of a named key');
      const id = rows.subarray(at, at + ID_BYTES);
      operations.push(putSealed(recordKey(partition, id), rows.subarray(at + ID_BYTES, at + KEY_ROW_BYTES)));
      // Add the key before the write, so that LevelDB never holds a key that the filter lacks.
      this.#filter.add(partition, id);
    }
    operations.push(putSealed(partitionKey(partition), encodeProgress(progress)));
    await this.#store.write(operations);
    this.#progress.set(partition, progress);
  }

  /** Sets the offset to 0, then deletes the keys in batches. Each batch keeps the key count correct. */
  async #clear(partition: number, throwIfCancelled?: () => void): Promise<void> {
    let left = this.#progressOf(partition).keys;
    if (left === 0 && this.#progressOf(partition).appliedOffset === 0) return;
    await this.#write(partition, NO_ROWS, { appliedOffset: 0, keys: left });
    for await (const keys of this.#store.keys({ ...rangeOf(partition), batchSize: STORE_LOAD_PAIRS })) {
      throwIfCancelled?.();
      left -= keys.length;
      const progress = { appliedOffset: 0, keys: left };
      const removals = keys.map((key) => ({ type: 'del' as const, key }));
      await this.#store.write([...removals, putSealed(partitionKey(partition), encodeProgress(progress))]);
      this.#progress.set(partition, progress);
    }
    if (left !== 0) throw this.#store.damaged(`${left} keys of partition ${partition} are missing`);
  }
}

class LevelNamedKeysView implements NamedKeysView {
  readonly appliedOffset: number;
  readonly #options: ViewOptions<Progress>;

  constructor(options: ViewOptions<Progress>) {
    this.#options = options;
    this.appliedOffset = options.progress.appliedOffset;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<KeyRows, void, undefined> {
    const { store, snapshot, partition, progress } = this.#options;
    let count = 0;
    for await (const entries of store.entries({ ...rangeOf(partition), snapshot, batchSize: STORE_READ_PAIRS })) {
      count += entries.length;
      const rows = new Uint8Array(entries.length * KEY_ROW_BYTES);
      for (const [row, [key, value]] of entries.entries()) {
        rows.set(store.payloadOf(key, value, RECORD_BYTES), row * KEY_ROW_BYTES + ID_BYTES);
        rows.set(key.subarray(PARTITION_BYTES), row * KEY_ROW_BYTES);
      }
      yield rows;
    }
    if (count !== progress.keys) throw store.damaged(`partition ${partition} has ${count} keys, expected ${progress.keys}`);
  }

  async close(): Promise<void> {
    await this.#options.snapshot.close();
  }
}

function isLoadIncomplete(progress: Progress): boolean {
  return progress.appliedOffset === 0 && progress.keys > 0;
}

/** The key range of a partition's records, which sort after its progress key. */
function rangeOf(partition: number): { gt: Uint8Array; lt: Uint8Array } {
  return { gt: partitionKey(partition), lt: partitionKey(partition + 1) };
}

function recordKey(partition: number, id: Uint8Array): Uint8Array {
  assert(id.length === ID_BYTES, 'a key id has 16 bytes');
  const key = storeBytes(PARTITION_BYTES + ID_BYTES);
  putPartition(key, partition);
  key.set(id, PARTITION_BYTES);
  return key;
}

function encodeProgress({ appliedOffset, keys }: Progress): Uint8Array {
  const bytes = new Uint8Array(PROGRESS_BYTES);
  setUint64(viewOf(bytes), 0, appliedOffset);
  setUint64(viewOf(bytes), 8, keys);
  return bytes;
}

function decodeProgress(bytes: Uint8Array): Progress {
  return { appliedOffset: getUint64(viewOf(bytes), 0), keys: getUint64(viewOf(bytes), 8) };
}

function decodeRecord(bytes: Uint8Array): NamedKeyRecord {
  return {
    offset: uint32At(bytes, 0) + uint32At(bytes, 4) * 2 ** 32,
    content: bytes.slice(8, 8 + ID_BYTES),
    isVoid: bytes[8 + ID_BYTES] === FLAG_VOID,
  };
}
