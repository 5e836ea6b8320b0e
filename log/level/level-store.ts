// The LevelDB wrapper shared by the key index and the state store. It translates errors into `LogError`, prefixes keys
// with their partition, and seals each value, which means that it appends a CRC of the key and the value.

import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Level } from 'level';
import { NoSpaceError } from '../../consensus/ports/errors.ts';
import { ReadQueue } from '../../consensus/ports/read-queue.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { checksum } from '../format/bytes.ts';
import { hasCode, ioFailed, LogError, unknownVersion } from '../format/errors.ts';
import { withoutSystemFiles } from '../format/system-files.ts';
import { removeProbe } from './level-free-space.ts';
import { markClosed, markOpen, type UnreadableTable } from './level-readable.ts';
import { LevelWrites, type StoreOperation } from './level-writes.ts';

export type { StoreOperation } from './level-writes.ts';

/** Big-endian, so that each partition's keys are contiguous. */
export const PARTITION_BYTES = 2;
/** Partitions are numbered from 1. The key of partition 0 holds the format version. */
export const VERSION_KEY_PARTITION = 0;
const CRC_BYTES = 4;
/** Concurrent reads of one store. Each occupies a thread of the pool that also writes the log. */
const READS_MAX = 4;

type Database = Level<Uint8Array, Uint8Array>;
/** A point-in-time snapshot of the store. The caller must close it. */
export type StoreSnapshot = ReturnType<Database['snapshot']>;

export interface ViewOptions<Progress> {
  readonly store: LevelStore;
  /** The view closes it. */
  readonly snapshot: StoreSnapshot;
  readonly partition: number;
  /** The progress as read from `snapshot`. */
  readonly progress: Progress;
}

/** A store's name in error messages, such as `key index`, and its path. */
export interface StoreLocation {
  readonly what: string;
  readonly path: string;
}

/** A key range, in ascending order. Without bounds it covers all keys. */
export interface StoreRange {
  readonly gt?: Uint8Array;
  readonly gte?: Uint8Array;
  readonly lt?: Uint8Array;
}

interface StoreIterator<T> {
  nextv(size: number): Promise<T[]>;
  close(): Promise<void>;
}

interface EntriesOptions extends StoreRange {
  /** Entries per batch. */
  readonly batchSize: number;
  readonly limit?: number;
  readonly snapshot?: StoreSnapshot;
  /** Bytes per iterator read. */
  readonly highWaterMarkBytes?: number;
}

/**
 * An open LevelDB. Calls reject with `CORRUPT` if LevelDB detects corruption, and with `IO` for any other failure,
 * including use after `close`. Snapshot and iterator reads reject with `NoSpaceError` if the store was reopened
 * meanwhile because the disk was full.
 */
export class LevelStore {
  readonly #reads = new ReadQueue(READS_MAX);
  readonly #level: Database;
  readonly #location: StoreLocation;
  readonly #writes: LevelWrites;

  private constructor(level: Database, location: StoreLocation) {
    this.#level = level;
    this.#location = location;
    this.#writes = new LevelWrites(level, location.path);
  }

  /**
   * Opens or creates a LevelDB. LevelDB points CURRENT at its first manifest before fsyncing that manifest, so a power
   * loss during creation can leave an unreadable, empty store, which is recreated. Throws `LOCKED` if another process
   * has the store open, `CORRUPT` if LevelDB detects corruption, and `IO` otherwise.
   */
  static async open(location: StoreLocation): Promise<LevelStore> {
    try {
      return await LevelStore.#openOnce(location);
    } catch (error) {
      if (!hasCode(error, 'CORRUPT') || !(await isEmptyStore(location.path))) throw error;
      await rm(location.path, { recursive: true });
      return LevelStore.#openOnce(location);
    }
  }

  static async #openOnce(location: StoreLocation): Promise<LevelStore> {
    await prepare(location);
    // The constructor starts opening the store asynchronously.
    const level: Database = new Level<Uint8Array, Uint8Array>(location.path, { keyEncoding: 'view', valueEncoding: 'view' });
    try {
      await level.open();
    } catch (error) {
      const cause = error instanceof Error ? error.cause : undefined;
      throw hasCode(cause, 'LEVEL_LOCKED') ? locked(location, cause) : failed(location, 'open', cause ?? error);
    }
    return new LevelStore(level, location);
  }

  /**
   * Returns the store's version, an integer of `bytes` bytes. A new store gets version 1. Throws `VERSION` if it
   * exceeds `versionMax`, and `CORRUPT`.
   */
  async checkVersion(versionMax: number, bytes: number): Promise<number> {
    const found = await this.get(partitionKey(VERSION_KEY_PARTITION), { payloadBytes: bytes });
    if (found === undefined) await this.writeVersion(1, bytes);
    const version = found?.reduceRight((sum, byte) => sum * 256 + byte, 0) ?? 1;
    if (version >= 1 && version <= versionMax) return version;
    const { what, path } = this.#location;
    throw unknownVersion(`the ${what} has format ${version}, this version supports ${versionMax}`, { file: path });
  }

  /** Durable when it resolves. */
  writeVersion(version: number, bytes: number): Promise<void> {
    return this.write([putSealed(partitionKey(VERSION_KEY_PARTITION), Uint8Array.of(version, ...new Uint8Array(bytes - 1)))]);
  }

  /** Reads and verifies the payload of a key, which must be `payloadBytes` long. */
  async get(
    key: Uint8Array,
    options: { readonly payloadBytes: number; readonly snapshot?: StoreSnapshot },
  ): Promise<Uint8Array | undefined> {
    const [value] = await this.getMany([key], options.snapshot);
    return value === undefined ? undefined : this.payloadOf(key, value, options.payloadBytes);
  }

  /** Returns the sealed values in the order of `keys`. */
  getMany(keys: Uint8Array[], snapshot?: StoreSnapshot): Promise<(Uint8Array | undefined)[]> {
    return this.#reads.run(() => this.#reading(() => this.#level.getMany(keys, { snapshot })));
  }

  /** Keys with their sealed values. */
  entries({ batchSize, ...options }: EntriesOptions): AsyncGenerator<[Uint8Array, Uint8Array][], void, undefined> {
    return this.#inBatches(() => this.#level.iterator(options), batchSize);
  }

  keys({ batchSize, ...options }: EntriesOptions): AsyncGenerator<Uint8Array[], void, undefined> {
    return this.#inBatches(() => this.#level.keys(options), batchSize);
  }

  async *#inBatches<T>(begin: () => StoreIterator<T>, batchSize: number): AsyncGenerator<T[], void, undefined> {
    const iterator = await this.#reading(async () => begin());
    try {
      for (;;) {
        const batch = await this.#reads.run(() => this.#reading(() => iterator.nextv(batchSize)));
        if (batch.length === 0) return;
        yield batch;
      }
    } finally {
      await iterator.close();
    }
  }

  /** Writes atomically and durably. If the disk is full, waits for free space. */
  async write(operations: readonly StoreOperation[]): Promise<void> {
    try {
      await this.#writes.write(operations);
    } catch (error) {
      throw failed(this.#location, 'write to', error);
    }
  }

  /** Rewrites the tables of a range without its deleted keys. */
  compact({ gt, lt }: { readonly gt: Uint8Array; readonly lt: Uint8Array }): Promise<void> {
    // In Node.js, `Level` is `ClassicLevel`, which documents this method. Its types omit Node-only methods.
    const level = this.#level as Database & { compactRange(start: Uint8Array, end: Uint8Array): Promise<void> };
    return this.#reading(() => level.compactRange(gt, lt));
  }

  /** Takes a snapshot of the current contents. */
  snapshot(): Promise<StoreSnapshot> {
    return this.#reading(async () => this.#level.snapshot());
  }

  async #reading<T>(read: () => Promise<T>): Promise<T> {
    try {
      while (this.#writes.reopening !== undefined) await this.#writes.reopening;
      return await read();
    } catch (error) {
      if (hasCode(error, 'LEVEL_SNAPSHOT_NOT_OPEN') || hasCode(error, 'LEVEL_ITERATOR_NOT_OPEN'))
        throw reopenedError(this.#location, error);
      throw failed(this.#location, 'read', error);
    }
  }

  /**
   * Verifies a sealed value and returns its payload. Throws `CORRUPT` if the CRC does not match, or if the length
   * differs from a given `payloadBytes`.
   */
  payloadOf(key: Uint8Array, value: Uint8Array, payloadBytes?: number): Uint8Array {
    const payload = unseal(key, value, payloadBytes);
    if (payload === undefined) throw this.damaged('a value does not match its checksum');
    return payload;
  }

  /** Creates the `CORRUPT` error for this store. */
  damaged(why: string): LogError {
    return damaged(this.#location, why);
  }

  async close(): Promise<void> {
    await this.#writes.close();
    // LevelDB waits only for reads that have started.
    await this.#reads.run(async () => undefined);
    try {
      await this.#level.close();
      await markClosed(this.#location.path);
    } catch (error) {
      throw failed(this.#location, 'close', error);
    }
  }
}

/** Creates the directory and marks the store as open. Throws `CORRUPT` if a table is unreadable. */
async function prepare(location: StoreLocation): Promise<void> {
  let unreadable: UnreadableTable | undefined;
  try {
    await mkdir(location.path, { recursive: true, mode: 0o700 });
    await removeProbe(location.path);
    unreadable = await markOpen(location.path);
  } catch (error) {
    throw failed(location, 'open', error);
  }
  if (unreadable !== undefined) throw damaged(location, `${unreadable.name} cannot be read from the disk`, unreadable.cause);
}

/** Whether the store has never held durable data: its logs are empty and it has no tables. */
async function isEmptyStore(path: string): Promise<boolean> {
  for (const name of withoutSystemFiles(await readdir(path))) {
    if (name.endsWith('.ldb')) return false;
    if (name.endsWith('.log') && (await stat(join(path, name))).size > 0) return false;
  }
  return true;
}

function failed(location: StoreLocation, action: string, error: unknown): LogError {
  const { what, path } = location;
  if (!hasCode(error, 'LEVEL_CORRUPTION') && !isTruncatedTable(error)) return ioFailed(`cannot ${action} the ${what}`, path, error);
  return damaged(location, `LevelDB reports "${messageOf(error)}"`, error);
}

/** Reopening the store invalidates its snapshots and iterators. */
function reopenedError({ what }: StoreLocation, cause: unknown): NoSpaceError {
  return new NoSpaceError(`the ${what} ran out of space, and was reopened during the read`, { cause });
}

/** Whether `error` is how LevelDB reports a truncated table. */
function isTruncatedTable(error: unknown): boolean {
  return error instanceof Error && /\.(ldb|sst): Invalid argument/.test(error.message);
}

/** The remedy is to rebuild the store from the snapshots and the log. */
function damaged({ what, path }: StoreLocation, why: string, cause?: unknown): LogError {
  const next = `Remove this directory and start the node: the ${what} is rebuilt from the snapshot and the log. Keep a copy outside the data directory until the node serves.`;
  return new LogError('CORRUPT', { what: `the ${what} is damaged: ${why}`, next, location: { file: path }, cause });
}

function locked({ path }: StoreLocation, cause: unknown): LogError {
  const what = 'another process holds the lock of this data directory, most likely a node that is still running';
  const next = 'Stop that process, or give this node its own directory.';
  return new LogError('LOCKED', { what, next, location: { file: path }, cause });
}

/**
 * Allocates uninitialized memory for a key or value from the off-heap Buffer pool. Passing a small on-heap array to
 * LevelDB, or taking a subarray of it, would move it off the heap, which takes ten times as long as filling it.
 */
export function storeBytes(length: number): Uint8Array {
  return Buffer.allocUnsafe(length);
}

/** The key of a partition's metadata record, such as its progress. It consists of the partition prefix alone. */
export function partitionKey(partition: number): Uint8Array {
  const key = storeBytes(PARTITION_BYTES);
  putPartition(key, partition);
  return key;
}

/** Writes the partition prefix of a key. */
export function putPartition(key: Uint8Array, partition: number): void {
  key[0] = partition >>> 8;
  key[1] = partition;
}

/** A put operation whose value is the payload followed by a CRC over key and payload. */
export function putSealed(key: Uint8Array, payload: Uint8Array): StoreOperation {
  const value = storeBytes(payload.length + CRC_BYTES);
  value.set(payload);
  const crc = checksum(payload, checksum(key));
  for (let byte = 0; byte < CRC_BYTES; byte++) value[payload.length + byte] = crc >>> (8 * byte);
  return { type: 'put', key, value };
}

function unseal(key: Uint8Array, value: Uint8Array, payloadBytes = value.length - CRC_BYTES): Uint8Array | undefined {
  if (value.length !== payloadBytes + CRC_BYTES || payloadBytes < 0) return undefined;
  // LevelDB may return a Buffer, whose `slice` does not copy, so convert it.
  const payload = new Uint8Array(value.buffer, value.byteOffset, payloadBytes);
  const crc = checksum(payload, checksum(key));
  for (let byte = 0; byte < CRC_BYTES; byte++) if (value[payloadBytes + byte] !== ((crc >>> (8 * byte)) & 0xff)) return undefined;
  return payload;
}
