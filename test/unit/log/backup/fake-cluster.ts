// A fake cluster to back up, without nodes: the entries of each partition, possibly with a compacted prefix, and
// snapshot files.
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import type { Entry, NodeId, SnapshotInfo } from '../../../../consensus/vocabulary/types.ts';
import { backupHistory } from '../../../../log/backup/history-source.ts';
import type { BackupManifest } from '../../../../log/backup/manifest.ts';
import { type BackupSource, readBackupEntries } from '../../../../log/backup/reading.ts';
import { restoreBackup } from '../../../../log/backup/restoring.ts';
import { type ClusterSource, CompactedError, type SaveEvent, saveBackup } from '../../../../log/backup/saving.ts';
import { chainDigest } from '../../../../log/format/chain-digest.ts';
import { openSnapshotStore } from '../../../../log/snapshots/snapshot-store.ts';
import { baseAt, entriesAfter, entryAfter, membershipPayload, SIZES } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { named, submission } from '../../../support/submissions.ts';

export const BACKUP = '/backup';
export const NODE_DATA = '/node';
export const CLUSTER = 'c1'.repeat(32);

interface Snapshot {
  readonly node: string;
  readonly info: SnapshotInfo;
  readonly file: Uint8Array;
}

export class FakeCluster implements ClusterSource {
  cluster = CLUSTER;
  readonly limits = DEFAULT_CLUSTER_LIMITS;
  readonly partitions: number;
  readonly logs: Entry[][];
  /** First index that can still be read. */
  readonly first: number[];
  readonly #snapshots: Snapshot[][];
  /** How many more entries are served before reads fail. */
  answers = Number.POSITIVE_INFINITY;
  /** How many snapshot bytes one fetch returns before it fails. */
  snapshotBytes = Number.POSITIVE_INFINITY;
  readonly fetchedFrom: number[] = [];
  readonly readFrom: number[] = [];
  /** The clock of the saving process, in milliseconds since 1970. */
  now = 1_700_000_000_000;

  constructor(partitions = 1) {
    this.partitions = partitions;
    this.logs = Array.from({ length: partitions }, () => []);
    this.first = this.logs.map(() => 1);
    this.#snapshots = this.logs.map(() => []);
  }

  log(partition = 1): Entry[] {
    return defined(this.logs[partition - 1], 'a log');
  }

  /** Commits entries of these payload sizes. */
  commit(sizes: readonly number[], { partition = 1, term = 1 }: { readonly partition?: number; readonly term?: number } = {}): void {
    const log = this.log(partition);
    log.push(...entriesAfter(log.at(-1), { term, sizes }));
  }

  /** Commits a membership entry of this cluster. */
  commitMembership(partition = 1): void {
    const last = this.log(partition).at(-1);
    this.log(partition).push(entryAfter(last, { term: last?.term ?? 1, payload: membershipPayload(CLUSTER), type: 'membership' }));
  }

  /** Takes a snapshot at the newest entry, and optionally compacts the log up to it. */
  async snapshot(
    options: { readonly partition?: number; readonly compact?: boolean; readonly node?: string; readonly value?: string } = {},
  ): Promise<SnapshotInfo> {
    const { partition = 1, compact = false, node = 'n1', value = 'v' } = options;
    const last = defined(this.log(partition).at(-1), 'an entry');
    const disk = new MemoryDisk();
    await disk.makeDirectory('/s');
    const store = await openSnapshotStore({ disk, directory: '/s', partition });
    const writer = await store.create({ ...baseAt(last), partition, timestamp: last.timestamp });
    if (this.log(partition).some(({ type }) => type === 'membership')) await writer.write('membership', membershipPayload(CLUSTER));
    await writer.write('tables', Buffer.from(value.repeat(40)));
    const info = await writer.finish();
    const file = await store.readBytes({ index: info.index, position: 0, length: info.bytes });
    defined(this.#snapshots[partition - 1], 'snapshots').unshift({ node, info, file });
    if (compact) this.first[partition - 1] = info.index + 1;
    return info;
  }

  deleteSnapshots(): void {
    for (const snapshots of this.#snapshots) snapshots.length = 0;
  }

  /** Makes this node report a different state for the newest snapshot. */
  lie(node: string): void {
    const newest = defined(this.#snapshots[0]?.[0], 'a snapshot');
    this.#snapshots[0]?.unshift({ ...newest, node, info: { ...newest.info, stateDigest: new Uint8Array(32).fill(1) } });
  }

  async goal(partition: number): Promise<{ offset: number; index: number }> {
    const last = this.log(partition).at(-1);
    return { offset: last === undefined ? 0 : last.firstOffset + last.count - 1, index: 0 };
  }

  async *entries(partition: number, from: number): AsyncGenerator<readonly Entry[]> {
    this.readFrom.push(from);
    if (from < (this.first[partition - 1] ?? 1)) throw new CompactedError('gone', { firstIndex: this.first[partition - 1] });
    for (const entry of this.log(partition).slice(from - 1)) {
      if (this.answers-- <= 0) throw new Error('the node is gone');
      yield [entry];
    }
  }

  async snapshots(partition: number): Promise<readonly Snapshot[]> {
    return defined(this.#snapshots[partition - 1], 'snapshots');
  }

  async *fetch(
    partition: number,
    wanted: { readonly node: string; readonly index: number; readonly position: number },
  ): AsyncGenerator<Uint8Array> {
    this.fetchedFrom.push(wanted.position);
    const found = (await this.snapshots(partition)).find(({ node, info }) => node === wanted.node && info.index === wanted.index);
    const { file } = defined(found, 'the snapshot');
    for (let at = wanted.position; at < file.length; at += 16) {
      if (at >= this.snapshotBytes) throw new Error('the node is gone');
      yield file.subarray(at, at + 16);
    }
  }
}

export const TIME = 1_700_000_000_000;

/** Commits an entry with `count` transactions, each containing its offset as text, or a no-op if `count` is 0. */
export function commit(
  cluster: FakeCluster,
  { count, second, partition = 1 }: { count: number; second: number; partition?: number },
): void {
  const log = cluster.log(partition);
  cluster.commit([0], { partition });
  const { index, term, firstOffset, previousDigest } = defined(log.pop(), 'a no-op');
  const submissions = Array.from({ length: count }, (_, at) => {
    const bytes = Buffer.from(`${firstOffset + at};`.padEnd(1500));
    return { ...submission({ key: named(firstOffset + at) }), bytes };
  });
  const payload = count === 0 ? new Uint8Array(0) : encodeBatch(submissions);
  const body = { term, type: count === 0 ? 'no-op' : 'batch', timestamp: TIME + second * 1000, firstOffset, count, payload } as const;
  log.push({ index, ...body, previousDigest, digest: chainDigest(previousDigest, index, body) });
}

/** Saves into `/backup`. */
export function save(
  disk: MemoryDisk,
  source: ClusterSource & { readonly now?: number },
  events: SaveEvent[] = [],
): Promise<BackupManifest> {
  return saveBackup({
    disk: disk.mount(),
    path: BACKUP,
    source,
    newIncarnation: () => '0123456789abcdef0123456789abcdef',
    now: () => source.now ?? 1_700_000_000_000,
    lock: async () => async () => undefined,
    pause: async () => undefined,
    onEvent: (event) => events.push(event),
    ...SIZES,
  });
}

/** All entries of a partition in a backup, after its base. */
export async function entriesIn(disk: MemoryDisk, manifest: BackupManifest, partition = 1): Promise<Entry[]> {
  const entries: Entry[] = [];
  const found = defined(manifest.partitions[partition - 1], 'a partition');
  for await (const entry of readBackupEntries(sourceOf(disk, manifest), found, found.base.index + 1)) entries.push(entry);
  return entries;
}

export function sourceOf(disk: MemoryDisk, manifest: BackupManifest): BackupSource {
  return { disk, path: BACKUP, manifest };
}

/** Restores `/backup` into `/node`. */
export function restore(disk: MemoryDisk, manifest: BackupManifest, nodeId = 'n1'): Promise<void> {
  const target = { disk: disk.mount(), path: NODE_DATA, nodeId: nodeId as NodeId, newIncarnation: () => 'f'.repeat(32), ...SIZES };
  return restoreBackup(backupHistory(sourceOf(disk, manifest)), target, { onProgress: () => undefined });
}
