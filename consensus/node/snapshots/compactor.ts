// Keeps the two newest snapshots from which the log can be replayed, and deletes older ones. Also deletes the log
// prefix that retention no longer requires, once the archive is known to restore it. retention.ts computes the prefix.

import { allSnapshots, hasSnapshot, storeOf } from '../../ports/snapshot-store.ts';
import { CLOCK_TOLERANCE_MS, SNAPSHOT_CHECK_MS, SNAPSHOTS_KEPT } from '../../vocabulary/limits.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { DamagedRange, SnapshotInfo } from '../../vocabulary/types.ts';
import type { KnownDamage, PartitionContext } from '../background/context.ts';
import { FollowerHold, type HoldContext } from './follower-hold.ts';
import { type OutdatedContext, OutdatedSnapshots } from './outdated-snapshots.ts';
import { compactThrough, isFallbackLost } from './retention.ts';
import { reliesOnArchive } from './snapshot-kinds.ts';
import { type UsableContext, usableSnapshots } from './snapshot-loading.ts';
import { removeOlderSnapshots } from './snapshot-removal.ts';

type Context = HoldContext &
  OutdatedContext &
  UsableContext &
  Pick<PartitionContext, 'time' | 'lock' | 'closableTimers' | 'background' | 'restoredIndex' | 'space'>;

export class Compactor {
  readonly hold: FollowerHold;
  readonly outdated: OutdatedSnapshots;
  readonly #context: Context;
  readonly #damage: Pick<KnownDamage, 'isUnrepairable'>;
  /** Whether the last run may have kept entries only because their archived copy was not verified yet. */
  #isWaitingForArchive = false;
  /** Whether the last run found that the archive cannot be restored. No callback reports when that changes. */
  #isWaitingForRestorable = false;
  /** Whether the last run judged ages by a time before the newest entry, as a slow clock does after a restart. */
  #isWaitingForTime = false;
  /** Whether the last run kept entries only because the partition is paused. */
  #isWaitingForResume = false;
  #isWatchingReleases = false;

  constructor(context: Context, damage: Pick<KnownDamage, 'isUnrepairable'>) {
    this.#context = context;
    this.#damage = damage;
    this.hold = new FollowerHold(context);
    this.outdated = new OutdatedSnapshots(context);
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
    await this.#compact();
    await this.outdated.removeUnused();
    if (!this.#isWatchingReleases) this.#context.background(() => this.#watchReleases());
  }

  /** The usable complete snapshots, newest first. */
  #usable(): SnapshotInfo[] {
    return usableSnapshots(this.#context, this.#context.snapshots.list());
  }

  /** One usable snapshot of either kind for each snapshot-point, newest first. */
  #points(): SnapshotInfo[] {
    return usableSnapshots(this.#context, allSnapshots(this.#context.snapshots)).filter(
      ({ index }, at, all) => index !== all[at - 1]?.index,
    );
  }

  /** The snapshots up to which the log may be compacted, newest first. */
  #limits(): SnapshotInfo[] {
    if (!reliesOnArchive(this.#context)) return this.#usable();
    const points = this.#points();
    return this.hold.check(this.#retentionLimit(points, []) ?? 0) ? this.#usable() : points;
  }

  async #compact(): Promise<void> {
    const verified = await this.#verifyLastFallback();
    const { partition, storage, lock, replica, observe } = this.#context;
    const base = await lock.run(async () => {
      const limits = this.#limits();
      const [newest] = limits;
      const through = this.#compactionLimit(limits, newest === verified ? this.#lostRanges() : []);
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
   * Frees space when a hold ends, the archive becomes restorable, the node learns the time, the pause ends or an
   * outdated snapshot is no longer needed, even if the node takes no further snapshot.
   */
  async #watchReleases(): Promise<void> {
    const { closableTimers, replica, archive } = this.#context;
    this.#isWatchingReleases = true;
    try {
      while (
        this.hold.isHeld ||
        this.#isWaitingForRestorable ||
        this.#isWaitingForTime ||
        this.#isWaitingForResume ||
        this.outdated.exist
      ) {
        await closableTimers.wait(SNAPSHOT_CHECK_MS);
        if (closableTimers.isClosed) return;
        const isReleased = this.hold.isHeld && !this.hold.check();
        const isNowRestorable = this.#isWaitingForRestorable && archive?.progress?.isRestorable === true;
        const isTimeKnown = this.#isWaitingForTime && !this.#isTimeBehind();
        const isResumed = this.#isWaitingForResume && this.#pauseLimit() === undefined;
        if ((isReleased || isNowRestorable || isTimeKnown || isResumed) && replica() !== undefined) await this.#compact();
        await this.outdated.removeUnused();
      }
    } finally {
      this.#isWatchingReleases = false;
    }
  }

  async #removeSnapshots(): Promise<void> {
    const { snapshots } = this.#context;
    const usable = this.#usable();
    // Any others precede the log, so `OutdatedSnapshots` deletes them once they are unused.
    if (reliesOnArchive(this.#context) && usable.length < SNAPSHOTS_KEPT) return;
    // If too few snapshots are usable, also keep those that may prove usable after a repair.
    const oldest =
      usable[SNAPSHOTS_KEPT - 1] ?? snapshots.list().findLast((info) => usable.includes(info) || this.#isDamagedAt(info.index));
    if (usable.length === 0 || oldest === undefined) return;
    await removeOlderSnapshots(this.#context, oldest.index, () =>
      snapshots.keepNewest(snapshots.list().findIndex(({ index }) => index === oldest.index) + 1),
    );
  }

  /** Keeps the thin snapshots of the two newest snapshot-points. */
  async #removeThinSnapshots(): Promise<void> {
    const { snapshots } = this.#context;
    const index = this.#points()[SNAPSHOTS_KEPT - 1]?.index;
    if (index === undefined) return;
    await removeOlderSnapshots(this.#context, index, () => snapshots.thin.removeBelow(index));
  }

  /** The term of a corrupt entry may be a guess, so a snapshot at that index may or may not match the log. */
  #isDamagedAt(index: number): boolean {
    return this.#context.storage.damage.some(({ from, to }) => from <= index && index <= to);
  }

  #lostRanges(): readonly DamagedRange[] {
    return this.#context.storage.damage.filter((range) => this.#damage.isUnrepairable(range));
  }

  /**
   * If unrepairable ranges make the older snapshot useless, verifies and returns the newest one, because the log that
   * the older one needs is about to be deleted. If verification fails, the newest snapshot is quarantined.
   */
  async #verifyLastFallback(): Promise<SnapshotInfo | undefined> {
    const { partition, snapshots, storageOptions, observe } = this.#context;
    const limits = this.#limits();
    const [newest] = limits;
    if (newest === undefined || storageOptions.retention.keep === 'everything' || !isFallbackLost(limits, this.#lostRanges()))
      return undefined;
    const store = storeOf(snapshots, newest);
    try {
      await store.verify(newest.index);
      return newest;
    } catch (error) {
      if (hasSnapshot(store, newest.index)) observe({ kind: 'snapshot-damaged', partition, index: newest.index, why: messageOf(error) });
      return undefined;
    }
  }

  #retentionLimit(snapshots: readonly SnapshotInfo[], lost: readonly DamagedRange[]): number | undefined {
    const { storage, storageOptions, time, replica } = this.#context;
    return compactThrough({ retention: storageOptions.retention, storage, snapshots, lost, now: time.forAge(replica()?.lastTime ?? 0) });
  }

  #isTimeBehind(): boolean {
    const { storageOptions, time, replica } = this.#context;
    const last = replica()?.lastTime ?? 0;
    return storageOptions.retention.keep === 'age' && time.forAge(last) < last - CLOCK_TOLERANCE_MS;
  }

  /**
   * `reconcile` and `resume` read everything that follows the restored entries, so without an archive those stay during
   * the pause. A node that needs a compaction for its disk space or a repair is exempt.
   */
  #pauseLimit(): number | undefined {
    const { partition, replica, restoredIndex, space, storage } = this.#context;
    if (replica()?.pause.state === 'resumed' || space.isFull || storage.damage.length > 0) return undefined;
    return restoredIndex?.(partition);
  }

  #withinPause(through: number | undefined): number | undefined {
    const limit = this.#pauseLimit();
    if (limit === undefined || through === undefined || through <= limit) {
      this.#isWaitingForResume = false;
      return through;
    }
    this.#isWaitingForResume = true;
    return limit > this.#context.storage.base.index ? limit : undefined;
  }

  #compactionLimit(snapshots: readonly SnapshotInfo[], lost: readonly DamagedRange[]): number | undefined {
    const { storage, archive } = this.#context;
    const through = this.#retentionLimit(snapshots, lost);
    this.#isWaitingForTime = this.#isTimeBehind();
    const progress = archive?.progress;
    if (progress === undefined) return this.#withinPause(through);
    // Only what is deleted now is verified, because the result does not last until the next compaction.
    const deletable = storage.sealedSegments().findLast(({ lastIndex }) => lastIndex <= (through ?? 0))?.lastIndex;
    this.#isWaitingForRestorable = reliesOnArchive(this.#context) && !progress.isRestorable;
    this.#isWaitingForArchive = this.#isWaitingForRestorable;
    if (deletable === undefined || this.#isWaitingForRestorable) return undefined;
    const verified = progress.verifiedThrough(deletable);
    this.#isWaitingForArchive = verified < deletable;
    return verified > storage.base.index ? verified : undefined;
  }
}
