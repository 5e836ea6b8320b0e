// Keeps the two newest snapshots from which the log can be replayed, and deletes older ones. Also deletes the log
// prefix that retention no longer requires, but never an entry that awaits archiving. retention.ts computes the prefix.

import { allSnapshots, hasSnapshot } from '../../ports/snapshot-store.ts';
import { SNAPSHOTS_KEPT } from '../../vocabulary/limits.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { DamagedRange, SnapshotInfo } from '../../vocabulary/types.ts';
import type { KnownDamage, PartitionContext } from '../background/context.ts';
import { isSnapshotInLog } from '../log/starting-log.ts';
import { compactThrough, isFallbackLost } from './retention.ts';

export class Compactor {
  readonly #context: PartitionContext;
  readonly #damage: KnownDamage;
  /** Whether the last run may have kept entries only because they were not archived yet. */
  #isWaitingForArchive = false;

  constructor(context: PartitionContext, damage: KnownDamage) {
    this.#context = context;
    this.#damage = damage;
  }

  /** Calls `run` in the background, if the partition is participating. */
  runInBackground(): void {
    const { replica, background } = this.#context;
    if (replica() !== undefined) background(() => this.run());
  }

  /** Resumes a compaction that the archive limited. It is called often, and is usually a no-op. */
  handleArchived(): void {
    if (!this.#isWaitingForArchive) return;
    this.#isWaitingForArchive = false;
    this.runInBackground();
  }

  /** Deletes old snapshots, then compacts the log as far as the retention policy and the remaining snapshots allow. */
  async run(): Promise<void> {
    await this.#removeSnapshots();
    await this.#removeThinSnapshots();
    const lost = await this.#lostRangesAfterFallback();
    const { partition, storage, lock, replica, observe } = this.#context;
    const base = await lock.run(async () => {
      const through = this.#compactionLimit(lost);
      const [newest] = this.usable();
      if (through === undefined || newest === undefined) return undefined;
      // The core must know about the snapshot before the entries that it covers are deleted.
      replica()?.input({ kind: 'snapshotted', position: { index: newest.index, term: newest.term } });
      const before = storage.base.index;
      await storage.compact(through);
      return storage.base.index > before ? storage.base : undefined;
    });
    if (base === undefined) return;
    replica()?.compacted(base);
    observe({ kind: 'compacted', partition, firstIndex: base.index + 1 });
  }

  /**
   * Filters for the snapshots within this log, newest first. The others precede its base, or were received but not yet
   * installed. `among` defaults to the complete snapshots, because thin ones do not allow compaction.
   */
  usable(among: readonly SnapshotInfo[] = this.#context.snapshots.list()): SnapshotInfo[] {
    const { storage, replica } = this.#context;
    const appliedIndex = replica()?.appliedIndex ?? 0;
    return among.filter((info) => info.index <= appliedIndex && isSnapshotInLog(storage, info));
  }

  /** A failure is reported, and the deletion is retried after the next snapshot. */
  async #removeSnapshots(): Promise<void> {
    const { partition, snapshots, observe } = this.#context;
    const usable = this.usable();
    // If too few snapshots are usable, also keep those that may prove usable after a repair.
    const oldest =
      usable[SNAPSHOTS_KEPT - 1] ?? snapshots.list().findLast((info) => usable.includes(info) || this.#isDamagedAt(info.index));
    if (usable.length === 0 || oldest === undefined) return;
    try {
      await snapshots.keepNewest(snapshots.list().findIndex(({ index }) => index === oldest.index) + 1);
    } catch (error) {
      observe({ kind: 'snapshot-failed', partition, index: oldest.index, why: `older snapshots cannot be deleted: ${messageOf(error)}` });
    }
  }

  /** Keeps the thin snapshots of the two newest snapshot-points. */
  async #removeThinSnapshots(): Promise<void> {
    const { partition, snapshots, observe } = this.#context;
    const index = [...new Set(this.usable(allSnapshots(snapshots)).map((info) => info.index))][SNAPSHOTS_KEPT - 1];
    if (index === undefined) return;
    try {
      await snapshots.thin.removeBelow(index);
    } catch (error) {
      observe({ kind: 'snapshot-failed', partition, index, why: `older snapshots cannot be deleted: ${messageOf(error)}` });
    }
  }

  /** The term of a corrupt entry may be a guess, so a snapshot at that index may or may not match the log. */
  #isDamagedAt(index: number): boolean {
    return this.#context.storage.damage.some(({ from, to }) => from <= index && index <= to);
  }

  /**
   * Returns the unrepairable ranges if they make the older snapshot useless. The newest snapshot is verified first,
   * because the log that the older one needs is about to be deleted. If verification fails, the newest snapshot is
   * quarantined and no range is returned.
   */
  async #lostRangesAfterFallback(): Promise<readonly DamagedRange[]> {
    const { partition, storage, snapshots, storageOptions, observe } = this.#context;
    const lost = storage.damage.filter((range) => this.#damage.isUnrepairable(range));
    const [newest] = this.usable();
    if (newest === undefined || storageOptions.retention.keep === 'everything' || !isFallbackLost(this.usable(), lost)) return [];
    try {
      await snapshots.verify(newest.index);
      return lost;
    } catch (error) {
      if (hasSnapshot(snapshots, newest.index))
        observe({ kind: 'snapshot-damaged', partition, index: newest.index, why: messageOf(error) });
      return [];
    }
  }

  #compactionLimit(lost: readonly DamagedRange[]): number | undefined {
    const { storage, storageOptions, time, replica, archive } = this.#context;
    const now = time.forAge(replica()?.lastTime ?? 0);
    const through = compactThrough({ retention: storageOptions.retention, storage, snapshots: this.usable(), lost, now });
    const archivedIndex = archive?.progress?.archivedIndex;
    if (through === undefined || archivedIndex === undefined) return through;
    this.#isWaitingForArchive = archivedIndex < through;
    return archivedIndex > storage.base.index ? Math.min(through, archivedIndex) : undefined;
  }
}
