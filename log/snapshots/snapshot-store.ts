// Tracks the snapshots of one partition: which exist, which are corrupt, and which are being written or received. The
// driver decides when to take a snapshot and what it contains. See FORMAT.md ("Snapshot").

import type { Disk, DiskFile } from '../../consensus/ports/disk.ts';
import {
  allSnapshots,
  type RecordPrefix,
  type SnapshotReceiver,
  type SnapshotRecord,
  type SnapshotStore,
  type SnapshotStores,
  type SnapshotWriter,
} from '../../consensus/ports/snapshot-store.ts';
import { assert, checkInteger } from '../../consensus/vocabulary/assert.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { SnapshotHeader, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { removeIfExists } from '../disk/small-file.ts';
import { asLogError, hasCode, LogError } from '../format/errors.ts';
import {
  parseSnapshotName,
  RECEIVING_SUFFIX,
  type SnapshotName,
  snapshotDamaged,
  snapshotName,
  WRITING_SUFFIX,
  whyMisplaced,
} from './snapshot-format.ts';
import { readRecordsAfter, readSnapshotInfo, readSnapshotRecords, verifySnapshot } from './snapshot-reader.ts';
import { receiveSnapshot } from './snapshot-receiver.ts';
import { createSnapshot, type SnapshotDestination } from './snapshot-writer.ts';

export interface SnapshotStoreOptions {
  readonly disk: Disk;
  /** The absolute path of the partition's directory, which must exist. */
  readonly directory: string;
  readonly partition: number;
}

/**
 * Opens the snapshots of a partition: deletes partly written files, and reads the header and trailer of the others.
 * Corrupt snapshots are listed by `damaged`. Throws `VERSION` if a later version wrote one, and `IO`.
 */
export async function openSnapshotStore(options: SnapshotStoreOptions): Promise<SnapshotStores> {
  checkInteger(options.partition, 1, 'a partition');
  try {
    const { disk, directory } = options;
    const found = await snapshotNames(disk, directory);
    for (const name of found)
      if (name.kind === 'writing') await disk.remove(`${directory}/${snapshotName(name.index, name)}${WRITING_SUFFIX}`);
    // Renames by a previous process may not be durable yet.
    await disk.syncDirectory(directory);
    const inFlight = new Set<string>();
    const store = new DirectorySnapshotStore(options, {}, inFlight);
    const thin = new DirectorySnapshotStore(options, { isThin: true }, inFlight);
    for (const { index, kind, isThin } of found) if (kind === 'whole') await (isThin ? thin : store).admit(index);
    const stores = Object.assign(store, { thin });
    await store.removeReceivedUpTo(allSnapshots(stores)[0]?.index ?? 0);
    return stores;
  } catch (error) {
    throw asLogError('cannot open the snapshots', options.directory, error);
  }
}

async function snapshotNames(disk: Disk, directory: string): Promise<SnapshotName[]> {
  const names = await disk.list(directory);
  return names.map(parseSnapshotName).filter((name) => name !== undefined);
}

type SnapshotKind = Pick<SnapshotHeader, 'isThin'>;

/** The snapshots of one kind, complete or thin. */
class DirectorySnapshotStore implements SnapshotStore {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #partition: number;
  readonly #kind: SnapshotKind;
  readonly #valid = new Map<number, SnapshotInfo>();
  readonly #damaged = new Map<number, string>();
  /** The paths of the snapshots that are being written or received. The stores of both kinds share it. */
  readonly #inFlight: Set<string>;

  constructor({ disk, directory, partition }: SnapshotStoreOptions, kind: SnapshotKind, inFlight: Set<string>) {
    this.#inFlight = inFlight;
    this.#kind = kind;
    this.#disk = disk;
    this.#directory = directory;
    this.#partition = partition;
  }

  list(): readonly SnapshotInfo[] {
    return [...this.#valid.values()].sort((left, right) => right.index - left.index);
  }

  damaged(): readonly { readonly index: number; readonly why: string }[] {
    return [...this.#damaged].map(([index, why]) => ({ index, why })).sort((left, right) => right.index - left.index);
  }

  quarantine(index: number, why: string): void {
    this.#valid.delete(index);
    this.#damaged.set(index, why);
  }

  async create(header: SnapshotHeader): Promise<SnapshotWriter> {
    const location = this.#begin(header);
    try {
      await removeIfExists(this.#disk, this.#pathOf(header.index) + WRITING_SUFFIX);
      return await createSnapshot(location, header);
    } catch (error) {
      this.#inFlight.delete(this.#pathOf(header.index));
      throw asLogError('cannot begin a snapshot', this.#directory, error);
    }
  }

  async receive(info: SnapshotInfo): Promise<SnapshotReceiver> {
    const location = this.#begin(info);
    try {
      // Delete partial transfers of older snapshots to free their space.
      await this.removeReceivedUpTo(info.index - 1);
      return await receiveSnapshot(location, info);
    } catch (error) {
      this.#inFlight.delete(this.#pathOf(info.index));
      throw asLogError('cannot begin to receive a snapshot', this.#directory, error);
    }
  }

  async *read(index: number, skipped?: RecordPrefix): AsyncGenerator<SnapshotRecord, void, undefined> {
    const { file, path, info } = await this.#open(index);
    try {
      yield* skipped === undefined ? readSnapshotRecords({ file, path }, info) : readRecordsAfter({ file, path }, skipped);
    } catch (error) {
      throw this.#readError(info, path, error);
    } finally {
      await file.close();
    }
  }

  async verify(index: number): Promise<SnapshotInfo> {
    const { file, path, info } = await this.#open(index);
    try {
      return await verifySnapshot({ file, path }, info);
    } catch (error) {
      throw this.#readError(info, path, error);
    } finally {
      await file.close();
    }
  }

  async readBytes(options: { readonly index: number; readonly position: number; readonly length: number }): Promise<Uint8Array> {
    const { file, path } = await this.#open(options.index);
    try {
      return await file.read(options.position, options.length);
    } catch (error) {
      throw asLogError('cannot read the snapshot', path, error);
    } finally {
      await file.close();
    }
  }

  async keepNewest(count: number): Promise<void> {
    checkInteger(count, 1, 'the number of snapshots kept');
    const valid = this.list();
    await this.removeBelow(valid[Math.min(count, valid.length) - 1]?.index ?? 0);
  }

  removeBelow(oldestKept: number): Promise<void> {
    return this.#remove([...this.#valid.keys(), ...this.#damaged.keys()].filter((index) => index < oldestKept).sort(ascending));
  }

  remove(index: number): Promise<void> {
    return this.#remove([index]);
  }

  async #remove(obsolete: readonly number[]): Promise<void> {
    if (obsolete.length === 0) return;
    try {
      for (const index of obsolete) {
        this.#valid.delete(index);
        this.#damaged.delete(index);
        await removeIfExists(this.#disk, this.#pathOf(index));
      }
      await this.#disk.syncDirectory(this.#directory);
    } catch (error) {
      throw asLogError('cannot remove a snapshot', this.#directory, error);
    }
  }

  /** Registers a finished snapshot file that was found at startup. */
  async admit(index: number): Promise<void> {
    const path = this.#pathOf(index);
    const file = await this.#disk.open(path, { create: false });
    try {
      const info = await readSnapshotInfo({ file, path });
      const why = whyMisplaced(info, { index, partition: this.#partition, ...this.#kind });
      if (why !== undefined) throw snapshotDamaged(why, path, 0);
      this.#valid.set(index, info);
    } catch (error) {
      if (!isDamage(error)) throw error;
      this.#damaged.set(index, messageOf(error));
    } finally {
      await file.close();
    }
  }

  /** Deletes the partial transfers of snapshots of either kind up to `throughIndex`, which are obsolete. */
  async removeReceivedUpTo(throughIndex: number): Promise<void> {
    for (const name of await snapshotNames(this.#disk, this.#directory)) {
      const path = `${this.#directory}/${snapshotName(name.index, name)}`;
      if (name.kind !== 'receiving' || name.index > throughIndex || this.#inFlight.has(path)) continue;
      // Since the listing, a concurrent transfer may have completed this file, or deleted it too.
      await removeIfExists(this.#disk, path + RECEIVING_SUFFIX);
    }
  }

  #begin({ index, partition, isThin }: SnapshotHeader): SnapshotDestination {
    assert(isThin === this.#kind.isThin, 'a snapshot goes into the store of its kind');
    assert(partition === this.#partition, 'a snapshot belongs to the partition of its store');
    assert(!this.#valid.has(index), `there is no valid snapshot of index ${index} yet`);
    if (this.#inFlight.has(this.#pathOf(index))) throw busy(this.#pathOf(index));
    this.#inFlight.add(this.#pathOf(index));
    const onEnd = (info: SnapshotInfo | undefined): void => {
      this.#inFlight.delete(this.#pathOf(index));
      if (info === undefined) return;
      this.#damaged.delete(index);
      this.#valid.set(index, info);
    };
    return { disk: this.#disk, directory: this.#directory, onEnd };
  }

  async #open(index: number): Promise<{ file: DiskFile; path: string; info: SnapshotInfo }> {
    const path = this.#pathOf(index);
    const info = this.#valid.get(index);
    if (info === undefined) throw noSuchSnapshot(path);
    try {
      return { file: await this.#disk.open(path, { create: false }), path, info };
    } catch (error) {
      if (!this.#valid.has(index)) throw noSuchSnapshot(path);
      if (hasCode(error, 'ENOENT')) throw this.#readError(info, path, snapshotDamaged('its file is missing', path, 0, error));
      throw asLogError('cannot open the snapshot', path, error);
    }
  }

  /** Classifies a read error. If it indicates corruption, marks the snapshot as damaged. */
  #readError(info: SnapshotInfo, path: string, error: unknown): Error {
    if (!isDamage(error)) return asLogError('cannot read the snapshot', path, error);
    const damage = error instanceof LogError ? error : snapshotDamaged('it cannot be read', path, 0, error);
    // Another snapshot with the same index may have replaced this one meanwhile.
    if (this.#valid.get(info.index) === info) this.quarantine(info.index, damage.message);
    return damage;
  }

  #pathOf(index: number): string {
    return `${this.#directory}/${snapshotName(index, this.#kind)}`;
  }
}

/** Whether `error` is a checksum failure or an unreadable sector. */
function isDamage(error: unknown): boolean {
  return hasCode(error, 'CORRUPT') || hasCode(error, 'EIO');
}

/** A node can take a snapshot and receive the same one concurrently, which callers cannot rule out in advance. */
function busy(file: string): LogError {
  return new LogError('BUSY', {
    what: 'this snapshot is being written or received',
    next: 'Retry when that has finished.',
    location: { file },
  });
}

function noSuchSnapshot(file: string): LogError {
  const next = 'Request a listed snapshot: older snapshots are deleted once newer ones exist.';
  return new LogError('GONE', { what: 'this snapshot does not exist', next, location: { file } });
}

function ascending(left: number, right: number): number {
  return left - right;
}
