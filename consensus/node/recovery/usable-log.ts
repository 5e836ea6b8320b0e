// Manages which part of a partly corrupt log the replica uses. It restarts the replica with a longer log after a
// repair, or with a shorter one when the corruption is unrepairable. starting-log.ts computes that log.

import { allSnapshots } from '../../ports/snapshot-store.ts';
import { REPAIR_FUTILE_ATTEMPTS, REPAIR_RETRY_MS } from '../../vocabulary/limits.ts';
import type { PeerMessage } from '../../vocabulary/messages.ts';
import type { DamagedRange, NodeId } from '../../vocabulary/types.ts';
import type { ClosableTimers } from '../background/closable-timers.ts';
import type { PartitionContext, RunningReplica } from '../background/context.ts';
import { baseOf, isSnapshotInLog, type StartingLog, snapshotCoveringAll, startingLog } from '../log/starting-log.ts';
import type { Repairer } from '../repair/repairer.ts';
import { type KeysContext, usableSnapshots } from '../snapshots/snapshot-loading.ts';
import type { SnapshotSearch } from './snapshot-search.ts';

type Context = KeysContext & Pick<PartitionContext, 'storage' | 'snapshots' | 'closableTimers' | 'replica' | 'background'>;

export class UsableLog {
  readonly #context: Context;
  readonly #repairer: Repairer;
  readonly #search: SnapshotSearch;
  readonly #restart: () => Promise<void>;
  readonly #truncation: TruncationGuard;
  /** The unrepairable ranges that no peer's snapshot covers. */
  readonly #unrecoverable = new WeakSet<DamagedRange>();
  readonly #toRestart = new WeakSet<RunningReplica>();
  #isCheckingRestart = false;
  /** Whether another restart check was requested, possibly during the current one. */
  #isCheckRequested = false;
  /** The attempt in progress to repair the next entry to apply, or to skip it by restoring a snapshot. */
  #covering: Promise<void> | undefined;

  /** `restart` restarts the replica, and resolves when it is running. */
  constructor(context: Context, parts: { readonly repairer: Repairer; readonly search: SnapshotSearch }, restart: () => Promise<void>) {
    this.#context = context;
    this.#repairer = parts.repairer;
    this.#search = parts.search;
    this.#restart = restart;
    this.#truncation = new TruncationGuard(parts.repairer);
  }

  /** The log that a replica would start with now, or `undefined` if some corruption must be repaired first. */
  atStart(): StartingLog | undefined {
    const { storage, snapshots } = this.#context;
    const isUnrecoverable = (range: DamagedRange) => this.#unrecoverable.has(range) && this.#repairer.isUnrepairable(range);
    return startingLog({ storage, snapshots: allSnapshots(snapshots), isUnrecoverable });
  }

  /** The unrepairable ranges that no local snapshot covers. */
  get uncovered(): DamagedRange[] {
    const { storage, snapshots } = this.#context;
    const covered = allSnapshots(snapshots).find((info) => isSnapshotInLog(storage, info))?.index ?? 0;
    return storage.damage.filter((range) => range.to > covered && this.#repairer.isUnrepairable(range));
  }

  /** Searches the peers for a snapshot that covers an unrepairable range, and stops at the first one found. */
  async findCoveringSnapshots(): Promise<void> {
    const { closableTimers } = this.#context;
    for (const range of this.uncovered) {
      const found = await this.#search.find(range);
      if (found === 'covered') return;
      if (found === 'unavailable') this.#unrecoverable.add(range);
      else await closableTimers.wait(REPAIR_RETRY_MS);
    }
  }

  /** Called after each repair pass. */
  handleAttempt(): void {
    this.#maybeLeadFromSnapshot();
    this.checkRestart();
  }

  /** Restarts the running replica, although its log has not changed. */
  requestRestart(): void {
    const replica = this.#context.replica();
    if (replica !== undefined) this.#toRestart.add(replica);
    this.checkRestart();
  }

  /** Checks in the background whether the replica must restart, and restarts it if so. */
  checkRestart(): void {
    this.#isCheckRequested = true;
    if (!this.#isCheckingRestart) this.#context.background(() => this.#runRestartChecks());
  }

  /**
   * Handles a fetched snapshot that lies within the stored log but beyond the replica's log, which ends before
   * corruption. Installing it would discard the later entries. The replica restarts instead, once the corruption after
   * the snapshot is repaired or found unrepairable. The wait depends on how quickly the peers respond.
   */
  async restartAfterSnapshot(closableTimers: ClosableTimers): Promise<void> {
    const { storage } = this.#context;
    const { attempts } = this.#repairer;
    this.#repairer.splitAtSnapshots();
    const isDue = () => storage.damage.length > 0 && this.#repairer.attempts - attempts <= REPAIR_FUTILE_ATTEMPTS;
    for (let waits = 0; (waits <= REPAIR_FUTILE_ATTEMPTS || isDue()) && !closableTimers.isClosed; waits++) {
      void this.#repairer.repair();
      this.checkRestart();
      await closableTimers.wait(REPAIR_RETRY_MS);
    }
  }

  /**
   * Whether this leader's append must be dropped, because it would truncate stored entries beyond the replica's log,
   * which ends before corruption (see `TruncationGuard`).
   */
  blocksTruncation(replica: RunningReplica, leader: NodeId, received: PeerMessage): boolean {
    const { storage } = this.#context;
    if (!('entries' in received) || received.entries.length === 0) return false;
    if (replica.status().lastIndex >= storage.lastIndex || this.#truncation.mayTruncate(leader, received.message.term)) return false;
    if (storage.damage.length > 0) void this.#repairer.repair();
    else this.checkRestart();
    return true;
  }

  /**
   * Called when the applier hits corruption. Waits briefly for a repair, or skips the corruption by restoring a
   * snapshot if all peers have compacted those entries.
   */
  repairOrCover(): Promise<void> {
    this.#covering ??= this.#repairOrCover().finally(() => {
      this.#covering = undefined;
    });
    return this.#covering;
  }

  async #repairOrCover(): Promise<void> {
    const { storage, snapshots, closableTimers } = this.#context;
    // Do not wait for the full repair: the needed entries may be repaired first, and others may be unrepairable.
    const repaired = this.#repairer.repair().catch(() => undefined);
    await closableTimers.within(repaired, REPAIR_RETRY_MS);
    const replica = this.#context.replica();
    const next = (replica?.appliedIndex ?? 0) + 1;
    const range = storage.damage.find(({ from, to }) => from <= next && next <= to);
    if (replica === undefined || range === undefined || !this.#repairer.isUnrepairable(range)) return;
    const own = () => snapshots.list().find((info) => info.index >= range.to && isSnapshotInLog(storage, info));
    if (own() === undefined) await this.#search.find(range);
    const info = own();
    if (info !== undefined && !closableTimers.isClosed) replica.restorer.skipTo(info);
  }

  #maybeLeadFromSnapshot(): void {
    const { storage, snapshots, replica } = this.#context;
    const isUnrepairable = (range: DamagedRange) => this.#repairer.isUnrepairable(range);
    const cover = snapshotCoveringAll({
      damage: storage.damage,
      snapshots: usableSnapshots(this.#context, allSnapshots(snapshots)),
      isUnrepairable,
    });
    if (cover !== undefined) replica()?.leadFromBase(baseOf(cover), Math.max(...storage.damage.map(({ to }) => to)));
  }

  async #runRestartChecks(): Promise<void> {
    this.#isCheckingRestart = true;
    try {
      while (this.#isCheckRequested && !this.#context.closableTimers.isClosed) {
        this.#isCheckRequested = false;
        await this.#checkRestart();
      }
    } finally {
      this.#isCheckingRestart = false;
    }
  }

  /**
   * Called after a repair, or when more is known about the corruption. Restarts the replica in two cases: it could use
   * a longer log, or the applier would reach corruption that can be neither repaired nor covered by a snapshot, which
   * only a leader's appends can fix.
   */
  async #checkRestart(): Promise<void> {
    const { storage } = this.#context;
    const replica = this.#context.replica();
    if (replica === undefined) return;
    const { commitIndex } = replica.status();
    for (const range of storage.damage) {
      // Committed entries will be applied, so they must be repaired.
      if (range.from <= commitIndex || this.#unrecoverable.has(range) || !this.#repairer.isUnrepairable(range)) continue;
      if ((await this.#search.find(range)) === 'unavailable') this.#unrecoverable.add(range);
    }
    if (this.#context.replica() === replica && this.#needsRestart(replica)) await this.#restart();
  }

  /**
   * Whether a restart would give the replica a longer log, or a shorter one because uncommitted entries were lost.
   * Always false while writes are queued or a snapshot is being restored.
   */
  #needsRestart(replica: RunningReplica): boolean {
    const { commitIndex, lastIndex } = replica.status();
    const log = this.atStart();
    if (log === undefined || replica.queuedBytes > 0 || replica.restorer.isActive) return false;
    if (log.lastIndex > lastIndex || this.#toRestart.has(replica)) return true;
    const { damage } = this.#context.storage;
    return log.lastIndex >= commitIndex && damage.some(({ from }) => from === log.lastIndex + 1 && from <= lastIndex);
  }
}

/** A leader whose append would truncate the log, and the count of repair attempts when it first tried. */
interface TruncationAttempt {
  readonly leader: NodeId;
  readonly term: number;
  readonly attemptsBefore: number;
}

/**
 * Decides when a leader's appends may overwrite entries that follow corruption, and thus lie beyond the replica's log
 * (starting-log.ts). Such an entry may be the last copy, and the leader may be the first available node that has the
 * corrupt entries. This node therefore tries several times to repair from the leader before it truncates anything.
 */
export class TruncationGuard {
  readonly #repairer: Repairer;
  #attempt: TruncationAttempt | undefined;

  constructor(repairer: Repairer) {
    this.#repairer = repairer;
  }

  /**
   * While this returns false, the append is dropped as if it were lost. If the repair requests reveal corruption in the
   * leader's own log, the leader steps down.
   */
  mayTruncate(leader: NodeId, term: number): boolean {
    if (this.#attempt?.leader !== leader || this.#attempt.term !== term) {
      this.#attempt = { leader, term, attemptsBefore: this.#repairer.attempts };
    }
    return this.#repairer.attempts - this.#attempt.attemptsBefore > REPAIR_FUTILE_ATTEMPTS && !this.#repairer.isUnresponsive(leader);
  }
}
