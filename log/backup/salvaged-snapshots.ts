// The snapshots of one partition in a salvaged directory, and their bytes as complete snapshots. A thin snapshot is
// completed with the directory's key index, as a node would complete it. The result is never stored: one pass verifies
// the inputs and computes the size and the digest, and a second pass streams the same bytes into the backup.

import { readMembership } from '../../consensus/ports/membership.ts';
import { namedKeyRecords, SnapshotRecordError } from '../../consensus/ports/snapshot-records.ts';
import {
  allSnapshots,
  type SnapshotRecord,
  type SnapshotStore,
  type SnapshotStores,
  storeOf,
} from '../../consensus/ports/snapshot-store.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { batchRows, isBatch } from '../../consensus/vocabulary/batch.ts';
import { compareIds, KEY_ROW_BYTES, type KeyRows, keyOffsetAt } from '../../consensus/vocabulary/key-rows.ts';
import { SEGMENT_READ_BYTES } from '../../consensus/vocabulary/limits.ts';
import type { LogBase, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { corrupt, hasCode, LogError } from '../format/errors.ts';
import { SnapshotEncoder } from '../snapshots/snapshot-encoder.ts';
import { infoOf } from '../snapshots/snapshot-format.ts';
import { KeysMissingError, salvagedKeys, type WantedKeys } from './salvaged-keys.ts';
import type { SalvagedLog } from './salvaged-log.ts';

/** A thin snapshot from which no backup can start. */
export interface UnusableSnapshot {
  readonly index: number;
  readonly why: string;
}

/** Bounds the search in a log that has no named keys, because entries are read one at a time. */
const SEARCHED_ENTRIES_MAX = 1000;
const FOREIGN = 'it was taken in another cluster';

/**
 * The key index of an earlier version has no binding, so one that was copied from another cluster, or from the time
 * before a restore, passes every check. It is detected by looking up a recent named key of the log in it.
 */
interface SampleKey {
  readonly id: Uint8Array;
  readonly offset: number;
}

export class SalvagedSnapshots {
  /** The snapshots of both kinds, newest first. Each proves that its entry is committed, even if it is unusable. */
  all: readonly SnapshotInfo[];
  readonly #stores: SnapshotStores;
  readonly #log: SalvagedLog;
  readonly #keys: Omit<WantedKeys, 'throughOffset'>;
  /** The results of `complete`, keyed by index. */
  readonly #completed = new Map<number, SnapshotInfo>();
  readonly #unusable = new Map<number, string>();
  /** Set once the key index is found to be corrupt, so that it is not read again for an older snapshot. */
  #keyIndexDamage: LogError | undefined;

  /** The complete snapshots in `stores` must have been verified. Thin ones are verified when they are completed. */
  constructor(stores: SnapshotStores, log: SalvagedLog, keys: Omit<WantedKeys, 'throughOffset'>, keyIndexDamage?: LogError) {
    this.#keyIndexDamage = keyIndexDamage;
    this.all = allSnapshots(stores);
    this.#stores = stores;
    this.#log = log;
    this.#keys = keys;
    for (const { index, why } of stores.thin.damaged())
      this.#unusable.set(index, why === FOREIGN ? why : 'its header or trailer is damaged');
  }

  /** Discards the snapshots that contradict a log of committed entries. Most snapshots do not name their cluster. */
  async discardContradicting(committed: SalvagedLog): Promise<void> {
    for (const info of this.all) {
      if (!(await contradicts(info, committed))) continue;
      storeOf(this.#stores, info).quarantine(info.index, FOREIGN);
      this.all = this.all.filter((other) => other !== info);
      if (info.isThin) this.#unusable.set(info.index, FOREIGN);
    }
  }

  /** The snapshots from which a backup may start: the complete ones, and the thin ones not known to be unusable. */
  get candidates(): SnapshotInfo[] {
    return this.all.filter(({ index, isThin }) => !isThin || !this.#unusable.has(index));
  }

  get unusable(): UnusableSnapshot[] {
    return [...this.#unusable].map(([index, why]) => ({ index, why }));
  }

  /** The complete snapshot at this index, if there is a verified file or `complete` has succeeded. */
  completeAt(index: number): SnapshotInfo | undefined {
    return this.#stores.list().find((info) => info.index === index) ?? this.#completed.get(index);
  }

  /**
   * Verifies a thin snapshot and the key index. Afterwards the snapshot is either available from `completeAt`, or
   * listed in `unusable`. `onRead` reports bytes read, and may throw to cancel. Throws `VERSION` and disk errors.
   */
  async complete(index: number, onRead: (bytes: number) => void): Promise<void> {
    try {
      const parts = this.#encode(index, onRead);
      let next = await parts.next();
      while (next.done !== true) next = await parts.next();
      this.#completed.set(index, next.value);
    } catch (error) {
      this.#unusable.set(index, reasonOf(error));
    }
  }

  /** Yields the file of the snapshot that `completeAt` returns, from `position` on. `check` throws to cancel. */
  async *bytes({ index, position }: { readonly index: number; readonly position: number }, check: () => void): AsyncGenerator<Uint8Array> {
    if (this.#completed.has(index)) {
      yield* batchesFrom(this.#encode(index, check), position);
      return;
    }
    for (let at = position; ; ) {
      check();
      const bytes = await this.#stores.readBytes({ index, position: at, length: SEGMENT_READ_BYTES });
      if (bytes.length === 0) return;
      yield bytes;
      at += bytes.length;
    }
  }

  /** The membership record of the snapshot that `completeAt` returns, if it has one. */
  membershipRecord(index: number): Promise<Uint8Array | undefined> {
    return membershipRecordIn(this.#completed.has(index) ? this.#stores.thin : this.#stores, index);
  }

  /** Yields the parts of the complete snapshot's file, and returns its description. */
  async *#encode(index: number, onRead: (bytes: number) => void): AsyncGenerator<Uint8Array, SnapshotInfo, undefined> {
    const thin = defined(
      this.all.find((info) => info.isThin && info.index === index),
      'a thin snapshot',
    );
    const { partition, term, nextOffset, digest, timestamp } = thin;
    const header = { partition, index, term, nextOffset, digest, timestamp };
    const encoder = new SnapshotEncoder(header);
    yield encoder.headerBytes;
    const throughOffset = nextOffset - 1;
    const keys = namedKeyRecords(this.#keyRows(thin, onRead), { throughOffset });
    for await (const { section, bytes } of withNamedKeys(storeOf(this.#stores, thin).read(index), keys)) {
      if (section !== 'named-keys') onRead(bytes.length);
      yield encoder.add(section, bytes);
      yield bytes;
    }
    const { trailer, bytes } = encoder.finish();
    yield bytes;
    return infoOf(header, trailer);
  }

  async *#keyRows(thin: SnapshotInfo, onRead: (bytes: number) => void): AsyncGenerator<KeyRows, void, undefined> {
    if (this.#keyIndexDamage !== undefined) throw this.#keyIndexDamage;
    let unseen = await sampleKeyOf(this.#log, thin);
    try {
      for await (const rows of salvagedKeys({ ...this.#keys, throughOffset: thin.nextOffset - 1 })) {
        onRead(rows.length);
        if (unseen !== undefined && containsKey(rows, unseen)) unseen = undefined;
        yield rows;
      }
      if (unseen === undefined) return;
      throw corrupt(`the key index belongs to another history: it lacks the key of offset ${unseen.offset}`, { file: this.#keys.path });
    } catch (error) {
      if (error instanceof LogError && error.code === 'CORRUPT') this.#keyIndexDamage = error;
      throw error;
    }
  }
}

/**
 * A snapshot competes with the logs for the history, so one from the time before a restore could replace it. A restored
 * cluster begins with a snapshot of another cluster, which is kept only if the log has its chain digest.
 */
export async function quarantineForeignSnapshots(
  stores: SnapshotStores,
  { cluster, log }: { readonly cluster: string; readonly log: SalvagedLog },
): Promise<void> {
  for (const info of allSnapshots(stores)) {
    const { index } = info;
    if (await log.hasDigest(info)) continue;
    const store = storeOf(stores, info);
    // The store quarantines a snapshot that it cannot read.
    const record = await membershipRecordIn(store, index).catch(() => undefined);
    if (record !== undefined && readMembership(record).cluster !== cluster) store.quarantine(index, FOREIGN);
  }
}

/** Without a digest to compare, it uses the fact that terms, offsets and timestamps never decrease within a history. */
async function contradicts(info: SnapshotInfo, log: SalvagedLog): Promise<boolean> {
  if (log.knownUpTo(info.index) === info.index) return !(await log.hasDigest(info));
  for (const index of [info.index, log.lastIndex].flatMap((upTo) => log.readableUpTo(upTo) ?? [])) {
    const { term, firstOffset, count, timestamp } = await log.entryAt(index);
    const differences = [info.term - term, info.nextOffset - (firstOffset + count), info.timestamp - timestamp];
    if (differences.some((difference) => difference * (info.index - index) < 0)) return true;
  }
  return false;
}

async function membershipRecordIn(store: SnapshotStore, index: number): Promise<Uint8Array | undefined> {
  for await (const { section, bytes } of store.read(index)) return section === 'membership' ? bytes : undefined;
  return undefined;
}

/** Inserts the section of the named keys at its place, which is before the state. */
async function* withNamedKeys(thin: AsyncIterable<SnapshotRecord>, keys: AsyncIterable<Uint8Array>): AsyncGenerator<SnapshotRecord> {
  let isInserted = false;
  async function* insert(): AsyncGenerator<SnapshotRecord> {
    isInserted = true;
    for await (const bytes of keys) yield { section: 'named-keys', bytes };
  }
  for await (const record of thin) {
    if (record.section === 'state' && !isInserted) yield* insert();
    yield record;
  }
  if (!isInserted) yield* insert();
}

/** Drops the first `position` bytes, and joins the remaining parts so that the backup is written in large blocks. */
async function* batchesFrom(parts: AsyncIterable<Uint8Array>, position: number): AsyncGenerator<Uint8Array, void, undefined> {
  let skipped = 0;
  let batch: Uint8Array[] = [];
  let batchBytes = 0;
  for await (const part of parts) {
    const rest = part.subarray(Math.min(part.length, position - skipped));
    skipped += part.length - rest.length;
    if (rest.length === 0) continue;
    batch.push(rest);
    batchBytes += rest.length;
    if (batchBytes < SEGMENT_READ_BYTES) continue;
    yield Buffer.concat(batch);
    batch = [];
    batchBytes = 0;
  }
  if (batchBytes > 0) yield Buffer.concat(batch);
}

/** Describes missing or corrupt data, and rethrows any other error. */
function reasonOf(error: unknown): string {
  if (error instanceof KeysMissingError) return error.message;
  if (error instanceof SnapshotRecordError) return `the key index is damaged: ${error.message}`;
  if (error instanceof LogError && error.code === 'CORRUPT') return error.what;
  if (hasCode(error, 'EIO')) return 'the disk cannot read the key index';
  throw error;
}

/** The last named key that a snapshot covers, if the log matches the snapshot and has one shortly before it. */
async function sampleKeyOf(log: SalvagedLog, snapshot: LogBase): Promise<SampleKey | undefined> {
  if (!(await log.hasDigest(snapshot))) return undefined;
  const indexMin = snapshot.index - SEARCHED_ENTRIES_MAX + 1;
  for (let index = log.readableUpTo(snapshot.index); index !== undefined && index >= indexMin; index = log.readableUpTo(index - 1)) {
    const { type, payload, count, firstOffset } = await log.entryAt(index);
    const rows = type === 'batch' && isBatch(payload, count) ? batchRows(payload, count) : [];
    const at = rows.findLastIndex(({ keyKind }) => keyKind === 'named');
    const row = rows[at];
    if (row !== undefined) return { id: row.keyId, offset: firstOffset + at };
  }
  return undefined;
}

function containsKey(rows: KeyRows, { id, offset }: SampleKey): boolean {
  for (let at = 0; at < rows.length; at += KEY_ROW_BYTES) {
    if (keyOffsetAt(rows, at) === offset && compareIds(rows, at, id, 0) === 0) return true;
  }
  return false;
}
