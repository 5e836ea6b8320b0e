// What the key index and the state store share of Level: its calls with the errors of the log layer, keys that begin
// with their partition, and values sealed with a CRC over key and value. What is in them is theirs.

import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Level } from 'level';
import { NoSpaceError } from '../../consensus/ports/errors.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { checksum } from '../format/crc.ts';
import { hasCode, ioFailed, LogError, unknownVersion } from '../format/errors.ts';
import { markClosed, markOpen, type UnreadableTable } from './level-readable.ts';
import { removeProbe } from './level-room.ts';
import { LevelWrites, type StoreOperation } from './level-writes.ts';

export type { StoreOperation } from './level-writes.ts';

/** Big endian, so that Level keeps each partition's keys together. */
export const PARTITION_BYTES = 2;
/** Partitions begin with 1: the key of partition 0 holds the version of the format. */
export const VERSION_KEY_PARTITION = 0;
const CRC_BYTES = 4;

type Opened = Level<Uint8Array, Uint8Array>;
/** The store as it was when it was taken. Whoever takes it closes it. */
export type StoreSnapshot = ReturnType<Opened['snapshot']>;

/** A store as its errors name it, e.g. `key index`, and where it is. */
export interface StorePlace {
  readonly what: string;
  readonly path: string;
}

/** Which keys, ascending; without bounds all of them. */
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
  /** Entries handed out at once. */
  readonly atOnce: number;
  readonly limit?: number;
  readonly snapshot?: StoreSnapshot;
  /** Bytes that Level hands over at once. */
  readonly highWaterMarkBytes?: number;
}

/**
 * An open Level. Every call rejects with `CORRUPT` when Level finds its files damaged, and with `IO` for whatever else
 * it refuses, also once it is closed. Reads of a snapshot, and of many entries, reject with `NoSpaceError` if the store
 * ran out of space and was opened again meanwhile.
 */
export class LevelStore {
  readonly #level: Opened;
  readonly #place: StorePlace;
  readonly #writes: LevelWrites;

  private constructor(level: Opened, place: StorePlace) {
    this.#level = level;
    this.#place = place;
    this.#writes = new LevelWrites(level, place.path);
  }

  /**
   * Opens or creates a Level. One whose creation a power cut has left unreadable, with nothing in it yet, is made
   * again: Level names its first manifest before it syncs it. Throws `LOCKED` when another process has it open,
   * `CORRUPT` when Level says so, `IO` otherwise.
   */
  static async open(place: StorePlace): Promise<LevelStore> {
    try {
      return await LevelStore.#openOnce(place);
    } catch (error) {
      if (!hasCode(error, 'CORRUPT') || !(await holdsNothing(place.path))) throw error;
      await rm(place.path, { recursive: true });
      return LevelStore.#openOnce(place);
    }
  }

  static async #openOnce(place: StorePlace): Promise<LevelStore> {
    await prepare(place);
    // Begins to open by itself with the next turn.
    const level: Opened = new Level<Uint8Array, Uint8Array>(place.path, { keyEncoding: 'view', valueEncoding: 'view' });
    try {
      await level.open();
    } catch (error) {
      const cause = error instanceof Error ? error.cause : undefined;
      throw hasCode(cause, 'LEVEL_LOCKED') ? locked(place, cause) : failed(place, 'open', cause ?? error);
    }
    return new LevelStore(level, place);
  }

  /**
   * Writes the version down in a new store, as a number of so many bytes. Throws `VERSION` if the store is of another
   * one, `CORRUPT`.
   */
  async checkVersion(version: number, bytes: number): Promise<void> {
    const key = partitionKey(VERSION_KEY_PARTITION);
    const found = await this.get(key, { payloadBytes: bytes });
    if (found === undefined) return this.write([putSealed(key, Uint8Array.of(version, ...new Uint8Array(bytes - 1)))]);
    const number = found.reduceRight((sum, byte) => sum * 256 + byte, 0);
    const { what, path } = this.#place;
    if (number !== version) throw unknownVersion(`the ${what} has format ${number}, this version knows ${version}`, { file: path });
  }

  /** The payload under a key, of `payloadBytes`. */
  async get(
    key: Uint8Array,
    options: { readonly payloadBytes: number; readonly snapshot?: StoreSnapshot },
  ): Promise<Uint8Array | undefined> {
    const [value] = await this.getMany([key], options.snapshot);
    return value === undefined ? undefined : this.payloadOf(key, value, options.payloadBytes);
  }

  /** Sealed values, in the order of the keys. */
  getMany(keys: Uint8Array[], snapshot?: StoreSnapshot): Promise<(Uint8Array | undefined)[]> {
    return this.#reading(() => this.#level.getMany(keys, { snapshot }));
  }

  /** Keys with their sealed values. */
  entries({ atOnce, ...options }: EntriesOptions): AsyncGenerator<[Uint8Array, Uint8Array][], void, undefined> {
    return this.#inTurn(() => this.#level.iterator(options), atOnce);
  }

  keys({ atOnce, ...options }: EntriesOptions): AsyncGenerator<Uint8Array[], void, undefined> {
    return this.#inTurn(() => this.#level.keys(options), atOnce);
  }

  async *#inTurn<T>(begin: () => StoreIterator<T>, atOnce: number): AsyncGenerator<T[], void, undefined> {
    const iterator = await this.#reading(async () => begin());
    try {
      for (;;) {
        const batch = await this.#reading(() => iterator.nextv(atOnce));
        if (batch.length === 0) return;
        yield batch;
      }
    } finally {
      await iterator.close();
    }
  }

  /** Atomic, and durable when it resolves; waits for space if there is none. */
  async write(operations: readonly StoreOperation[]): Promise<void> {
    try {
      await this.#writes.write(operations);
    } catch (error) {
      throw failed(this.#place, 'write to', error);
    }
  }

  /** As the store is when this is called. */
  snapshot(): Promise<StoreSnapshot> {
    return this.#reading(async () => this.#level.snapshot());
  }

  async #reading<T>(read: () => Promise<T>): Promise<T> {
    try {
      while (this.#writes.reopening !== undefined) await this.#writes.reopening;
      return await read();
    } catch (error) {
      if (hasCode(error, 'LEVEL_SNAPSHOT_NOT_OPEN') || hasCode(error, 'LEVEL_ITERATOR_NOT_OPEN')) throw gone(this.#place, error);
      throw failed(this.#place, 'read', error);
    }
  }

  /**
   * The payload of a sealed value, of `payloadBytes` if they are given. Throws `CORRUPT` if it is not what was put
   * under this key.
   */
  payloadOf(key: Uint8Array, value: Uint8Array, payloadBytes?: number): Uint8Array {
    const payload = unseal(key, value, payloadBytes);
    if (payload === undefined) throw this.damaged('a value does not match its checksum');
    return payload;
  }

  /** The error that says that the store is damaged, why, and what to do. */
  damaged(why: string): LogError {
    return damaged(this.#place, why);
  }

  async close(): Promise<void> {
    await this.#writes.close();
    try {
      await this.#level.close();
      await markClosed(this.#place.path);
    } catch (error) {
      throw failed(this.#place, 'close', error);
    }
  }
}

/** Makes the directory, and marks the store as open. Throws `CORRUPT` if it has a table that Level must not map. */
async function prepare(place: StorePlace): Promise<void> {
  let unreadable: UnreadableTable | undefined;
  try {
    await mkdir(place.path, { recursive: true, mode: 0o700 });
    await removeProbe(place.path);
    unreadable = await markOpen(place.path);
  } catch (error) {
    throw failed(place, 'open', error);
  }
  if (unreadable !== undefined) throw damaged(place, `${unreadable.name} cannot be read from the disk`, unreadable.cause);
}

/** Whether nothing was ever written to this Level durably: its logs are empty, and there are no tables. */
async function holdsNothing(path: string): Promise<boolean> {
  for (const name of await readdir(path)) {
    if (name.endsWith('.ldb')) return false;
    if (name.endsWith('.log') && (await stat(join(path, name))).size > 0) return false;
  }
  return true;
}

function failed(place: StorePlace, action: string, error: unknown): LogError {
  const { what, path } = place;
  if (!hasCode(error, 'LEVEL_CORRUPTION') && !isCutShort(error)) return ioFailed(`cannot ${action} the ${what}`, path, error);
  return damaged(place, `Level says "${messageOf(error)}"`, error);
}

/** Of snapshots and iterators nothing is left once the store was opened again. */
function gone({ what }: StorePlace, cause: unknown): NoSpaceError {
  return new NoSpaceError(`the ${what} had no space, and was opened again while it was read`, { cause });
}

/** What Level says of a table that is shorter than what it knows to be in it. */
function isCutShort(error: unknown): boolean {
  return error instanceof Error && /\.(ldb|sst): Invalid argument/.test(error.message);
}

/** It can be made again from what the log and the snapshots hold. */
function damaged({ what, path }: StorePlace, why: string, cause?: unknown): LogError {
  const next = `Remove this directory and start the node: the ${what} is built again from snapshot and log.`;
  return new LogError('CORRUPT', { what: `the ${what} is damaged: ${why}`, next, place: { file: path }, cause });
}

function locked({ path }: StorePlace, cause: unknown): LogError {
  const what = 'another process holds the lock of this data directory, most likely a node that is still running';
  const next = 'Stop that process, or give this node its own directory.';
  return new LogError('LOCKED', { what, next, place: { file: path }, cause });
}

/**
 * Memory for a key or a value, to be filled: part of a larger piece outside of the heap. Level, and each view of it,
 * would move a small array of its own there, which takes ten times as long as to fill it.
 */
export function storeBytes(length: number): Uint8Array {
  return Buffer.allocUnsafe(length);
}

/** The key of a partition itself. */
export function partitionKey(partition: number): Uint8Array {
  const key = storeBytes(PARTITION_BYTES);
  putPartition(key, partition);
  return key;
}

/** Begins a key with its partition. */
export function putPartition(key: Uint8Array, partition: number): void {
  key[0] = partition >>> 8;
  key[1] = partition;
}

/** Writes a safe non-negative integer as little-endian `u64` without a view, which takes longer to make. */
export function putUint64(bytes: Uint8Array, at: number, value: number): void {
  const low = value >>> 0;
  const high = (value / 2 ** 32) >>> 0;
  for (let byte = 0; byte < 4; byte++) {
    bytes[at + byte] = low >>> (8 * byte);
    bytes[at + 4 + byte] = high >>> (8 * byte);
  }
}

/** Puts the payload with the CRC over key and payload after it. */
export function putSealed(key: Uint8Array, payload: Uint8Array): StoreOperation {
  const value = storeBytes(payload.length + CRC_BYTES);
  value.set(payload);
  const crc = checksum(payload, checksum(key));
  for (let byte = 0; byte < CRC_BYTES; byte++) value[payload.length + byte] = crc >>> (8 * byte);
  return { type: 'put', key, value };
}

function unseal(key: Uint8Array, value: Uint8Array, payloadBytes = value.length - CRC_BYTES): Uint8Array | undefined {
  if (value.length !== payloadBytes + CRC_BYTES || payloadBytes < 0) return undefined;
  // Not a Buffer, if Level gave one: the `slice` of such a one is no copy.
  const payload = new Uint8Array(value.buffer, value.byteOffset, payloadBytes);
  const crc = checksum(payload, checksum(key));
  for (let byte = 0; byte < CRC_BYTES; byte++) if (value[payloadBytes + byte] !== ((crc >>> (8 * byte)) & 0xff)) return undefined;
  return payload;
}
