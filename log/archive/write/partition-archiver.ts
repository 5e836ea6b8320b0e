// Archives one partition of a running node: decides when to upload, poll and verify, and reports the progress. Chunks,
// verification and snapshots have a lane each, so none delays another. See docs/internals/archive.md.
import type { ArchiveProgress, ArchiveStatus } from '../../../consensus/ports/archive.ts';
import type { PartitionService, PartitionStatus, StorageStatus } from '../../../consensus/ports/service.ts';
import type { Cancel, Timers } from '../../../consensus/ports/timers.ts';
import type { SnapshotInfo } from '../../../consensus/vocabulary/types.ts';
import { type Archive, ArchiveError } from '../archive-types.ts';
import { Backlog } from './backlog.ts';
import { ChunkCoverage } from './chunk-coverage.ts';
import { ChunkUploader, type PeerStart } from './chunk-uploader.ts';
import { CHUNK_TARGET_BYTES, type ChunkEnd, ChunkWriter } from './chunk-writer.ts';
import { hedgedPartition } from './hedged-requests.ts';
import { Lane } from './lane.ts';
import { type OpenSnapshot, SnapshotUploader, type SnapshotView } from './snapshot-uploader.ts';

/** The sampling interval while there is work. */
const TICK_MS = 200;
/** An idle node checks at this interval whether a snapshot has been completed. The check makes no request. */
const IDLE_TICK_MS = 2_000;
/** The age of the oldest unarchived transaction at which the leader uploads. */
const LEADER_DELAY_MS = 2_000;
/** The age at which a follower polls the archive, and uploads if the leader has not. Each rank waits longer. */
const FOLLOWER_DELAY_MS = 4_000;
const RANK_DELAY_MS = 500;
const RANK_MAX = 3;
/** A partition without chunks looks lost, so after this time its first entry is archived even without transactions. */
const FIRST_CHUNK_MS = 60_000;
/** The minimum interval between two checks of the listings, unless the log grows by a segment. */
const COVERAGE_MS = 2_000;
/**
 * The same on a follower whose log has grown by a full chunk. It only repeats the leader's checks, for its retention.
 */
const BUSY_FOLLOWER_COVERAGE_MS = 15_000;
/** With this backlog, the leader should have uploaded several chunks, so a follower first reads only a head. */
const GLANCE_BYTES = 2 * CHUNK_TARGET_BYTES;
/** Low, so that the archive catches up soon after an outage. */
const BACKOFF_MS_MAX = 2_000;
/** A failed snapshot upload is expensive to repeat. */
const SNAPSHOT_BACKOFF_MS_MAX = 30_000;
/** A recovery is reported after this time without a failure, so that intermittent failures do not flood the log. */
const RECOVERED_MS = 5_000;

/** The part of `PartitionService` that the archiver uses. */
export interface ArchivedService extends Pick<PartitionService, 'onApplied' | 'readEntries' | 'digestAt' | 'snapshots'> {
  status(): Pick<PartitionStatus, 'role' | 'appliedIndex' | 'appliedOffset'>;
  storageStatus(): Pick<StorageStatus, 'firstIndex' | 'logBytes' | 'snapshotIndex'>;
}

export type ArchiverEvent =
  | { readonly kind: 'started'; readonly offset: number }
  | { readonly kind: 'failed'; readonly error: ArchiveError }
  | { readonly kind: 'recovered' }
  | { readonly kind: 'chunk-refilled'; readonly chunk: number }
  | { readonly kind: 'snapshot-uploaded'; readonly index: number; readonly bytes: number };

export interface ArchiverOptions {
  readonly partition: number;
  readonly url: string;
  readonly timers: Timers;
  /** Opens or creates the archive. After a rejection, it is called again. */
  readonly open: () => Promise<Archive>;
  /** The unit in which retention deletes the log. Progress is verified at least once for each. */
  readonly segmentBytes: number;
  readonly openSnapshot: (info: SnapshotInfo) => Promise<OpenSnapshot | undefined>;
  /** Asks the other members. It must not reject. */
  readonly peerStarts: () => Promise<readonly PeerStart[]>;
  /** The position of this node among the followers, from 0. */
  readonly rank: () => number;
  readonly observe: (event: ArchiverEvent) => void;
}

interface Parts {
  readonly chunks: ChunkUploader;
  readonly coverage: ChunkCoverage;
  readonly snapshots: SnapshotUploader;
}

export class PartitionArchiver implements ArchiveProgress {
  readonly #options: ArchiverOptions;
  readonly #backlog = new Backlog();
  readonly #lanes: { readonly chunks: Lane; readonly coverage: Lane; readonly snapshots: Lane };
  readonly #listeners: (() => void)[] = [];
  #subscriptions: Cancel[] = [];
  /** `undefined` before `start` and after `close`. */
  #service: ArchivedService | undefined;
  /** `undefined` until the archive is open. */
  #parts: Parts | undefined;
  #cancelTick: Cancel | undefined;
  /** When the first entry since the last sample was applied. */
  #appliedAt: number | undefined;
  /** The values of `Backlog.grownBytes` at the last step of each lane. */
  #polledBytes = 0;
  #checked = { at: Number.NEGATIVE_INFINITY, bytes: 0 };
  #flush: { readonly at: number; readonly finish: () => void } | undefined;
  #firstChunkDueAt = Number.POSITIVE_INFINITY;
  #hasGlanced = false;
  #hasStarted = false;
  #failedAt: number | undefined;
  #failures = 0;
  #uploadedBytes = 0;

  constructor(options: ArchiverOptions) {
    this.#options = options;
    const lane = (backoffMsMax: number) => new Lane({ timers: options.timers, backoffMsMax, onSettled: (error) => this.#settled(error) });
    this.#lanes = { chunks: lane(BACKOFF_MS_MAX), coverage: lane(BACKOFF_MS_MAX), snapshots: lane(SNAPSHOT_BACKOFF_MS_MAX) };
  }

  get archivedIndex(): number {
    return this.#parts?.coverage.index ?? 0;
  }

  get isRestorable(): boolean {
    return typeof this.newestSnapshot === 'object' || this.#parts?.coverage.startsAtEntryOne === true;
  }

  get newestSnapshot(): SnapshotInfo | 'none' | undefined {
    const snapshots = this.#parts?.snapshots;
    return snapshots?.isListed === true ? (snapshots.archived ?? 'none') : undefined;
  }

  onArchived(callback: () => void): void {
    this.#listeners.push(callback);
  }

  status(): ArchiveStatus {
    const { chunks, snapshots } = this.#parts ?? {};
    const oldestAt = this.#backlog.oldestTransactionAt;
    const failure = this.#failure;
    return {
      url: this.#options.url,
      offset: chunks?.verified === undefined ? (chunks?.isEmpty === true ? 0 : undefined) : chunks.verified.last.nextOffset - 1,
      lagMs: oldestAt === undefined ? 0 : Math.round(this.#now - oldestAt),
      snapshotOffset: snapshots?.archived === undefined ? undefined : snapshots.archived.nextOffset - 1,
      failure: failure && { code: failure.code, message: `${failure.message.replace(/\.$/, '')}. ${failure.next}` },
      failures: this.#failures,
      uploadedBytes: this.#uploadedBytes,
    };
  }

  start(service: ArchivedService): void {
    this.#service = service;
    this.#firstChunkDueAt = this.#now + FIRST_CHUNK_MS;
    this.#subscriptions = [service.onApplied(() => this.#handleApplied()), this.#options.timers.every(IDLE_TICK_MS, () => this.#tick())];
    this.#tick();
  }

  /** Uploads what has been applied so far. Resolves when that is done, an attempt fails, or `timeoutMs` is over. */
  flush(timeoutMs: number): Promise<void> {
    if (this.#service === undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const finish = (): void => {
        cancel();
        this.#flush = undefined;
        resolve();
      };
      const cancel = this.#options.timers.after(timeoutMs, finish);
      this.#appliedAt ??= this.#now;
      this.#flush = { at: this.#now, finish };
      this.#lanes.chunks.pause(0);
      this.#tick();
    });
  }

  /** Does not wait for requests in progress. The owner of the store aborts them. */
  async close(): Promise<void> {
    this.#service = undefined;
    for (const cancel of this.#subscriptions.splice(0)) cancel();
    this.#cancelTick?.();
    this.#flush?.finish();
    await this.#parts?.snapshots.close();
  }

  get #now(): number {
    return this.#options.timers.monotonic();
  }

  get #failure(): ArchiveError | undefined {
    const { chunks, coverage, snapshots } = this.#lanes;
    return chunks.failure ?? coverage.failure ?? snapshots.failure;
  }

  /** This is on the commit path. */
  #handleApplied(): void {
    if (this.#appliedAt !== undefined) return;
    this.#appliedAt = this.#now;
    this.#scheduleTick();
  }

  #scheduleTick(): void {
    this.#cancelTick ??= this.#options.timers.after(TICK_MS, () => {
      this.#cancelTick = undefined;
      this.#tick();
    });
  }

  #tick(): void {
    const service = this.#service;
    if (service === undefined) return;
    const { role, appliedIndex, appliedOffset } = service.status();
    const local = service.snapshots().find(({ index }) => index <= appliedIndex);
    const { logBytes, snapshotIndex } = service.storageStatus();
    const requiredIndex = local?.index ?? (this.#now >= this.#firstChunkDueAt ? Math.min(appliedIndex, 1) : 0);
    this.#backlog.add({ at: this.#appliedAt ?? this.#now, appliedOffset, requiredIndex, logBytes });
    this.#appliedAt = undefined;
    const isLeader = role === 'leader';
    const chunksIndex = this.#parts?.chunks.verified?.last.index ?? 0;
    const isBusy = [
      this.#driveChunks(service, { isLeader, appliedIndex }),
      this.#driveCoverage(isLeader),
      this.#driveSnapshots({ isLeader, local, pointIndex: snapshotIndex, chunksIndex, isRestorable: this.isRestorable }),
    ].includes(true);
    if (isBusy) this.#scheduleTick();
    if (this.#flush !== undefined && (this.#backlog.oldestAt ?? Number.POSITIVE_INFINITY) > this.#flush.at) this.#flush.finish();
    if (this.#failedAt !== undefined && this.#failure === undefined && this.#now - this.#failedAt >= RECOVERED_MS) {
      this.#failedAt = undefined;
      this.#options.observe({ kind: 'recovered' });
    }
  }

  #isUploadDue(): boolean {
    const { oldestAt, waitingBytes } = this.#backlog;
    if (oldestAt === undefined || this.#service === undefined) return false;
    if (this.#flush !== undefined) return true;
    const { rank, segmentBytes } = this.#options;
    const ageMs = this.#now - oldestAt;
    if (this.#service.status().role !== 'leader') return ageMs >= FOLLOWER_DELAY_MS + RANK_DELAY_MS * Math.min(rank(), RANK_MAX);
    return ageMs >= LEADER_DELAY_MS - TICK_MS || waitingBytes >= Math.min(CHUNK_TARGET_BYTES, segmentBytes);
  }

  /** Starts the next step if one is due. Like the other `drive` methods, it returns whether work remains. */
  #driveChunks(service: ArchivedService, { isLeader, appliedIndex }: { readonly isLeader: boolean; readonly appliedIndex: number }) {
    const lane = this.#lanes.chunks;
    const chunks = this.#parts?.chunks;
    const run = (step: () => Promise<number>): void => {
      this.#polledBytes = this.#backlog.grownBytes;
      lane.run(async () => lane.pause(await step().catch((error: unknown) => this.#holdRetention(error))));
    };
    if (!lane.isReady) return true;
    if (chunks === undefined) run(() => this.#open(service));
    else if (chunks.ahead !== undefined) {
      // Applying an entry schedules a tick.
      if (appliedIndex < chunks.ahead.last.index) return false;
      run(() => chunks.verifyAhead());
    } else {
      const yields = !isLeader && this.#flush === undefined;
      const [isDue, unpolledBytes] = [this.#isUploadDue(), this.#backlog.grownBytes - this.#polledBytes];
      const isGlanceFirst = yields && unpolledBytes >= GLANCE_BYTES && !this.#hasGlanced;
      const isStep = chunks.isEndUnknown || lane.failure !== undefined || (isDue && !isGlanceFirst);
      // A glance that leaves an upload due is followed by a step.
      this.#hasGlanced = isDue && !isStep;
      if (isStep) run(() => chunks.step({ yields, to: appliedIndex }));
      else if (isDue || (!isLeader && unpolledBytes >= this.#options.segmentBytes)) run(() => chunks.glance());
    }
    return lane.isRunning || this.#backlog.oldestAt !== undefined;
  }

  #driveCoverage(isLeader: boolean): boolean {
    const lane = this.#lanes.coverage;
    if (this.#parts === undefined) return false;
    const { chunks, coverage } = this.#parts;
    const end = chunks.verified;
    if (end === undefined) lane.failure = undefined;
    if ((this.#lanes.chunks.failure?.code ?? 'STORE') !== 'STORE') return false;
    if (end === undefined || (coverage.index === end.last.index && lane.failure === undefined)) return false;
    const { grownBytes } = this.#backlog;
    const isBusyFollower = !isLeader && lane.failure === undefined && grownBytes - this.#checked.bytes >= CHUNK_TARGET_BYTES;
    const intervalMs = isBusyFollower ? BUSY_FOLLOWER_COVERAGE_MS : COVERAGE_MS;
    const isDue = this.#now - this.#checked.at >= intervalMs || grownBytes - this.#checked.bytes >= this.#options.segmentBytes;
    if (!lane.isReady || !isDue) return true;
    this.#checked = { at: this.#now, bytes: grownBytes };
    lane.run(async () => {
      const before = coverage.index;
      const result = await coverage.check(end);
      if (result === 'end-missing') chunks.isEndUnknown = true;
      if (result === 'partial') this.#checked.at = Number.NEGATIVE_INFINITY;
      if (result !== 'complete') lane.pause(TICK_MS);
      if (coverage.index > before && this.#service !== undefined) for (const listener of this.#listeners) listener();
    });
    return true;
  }

  /** An unreachable store takes nothing away from what was verified. Any other failure might. */
  #holdRetention(error: unknown): never {
    if (error instanceof ArchiveError && error.code !== 'STORE') this.#parts?.coverage.reset();
    throw error;
  }

  #driveSnapshots(view: SnapshotView): boolean {
    const lane = this.#lanes.snapshots;
    const snapshots = this.#parts?.snapshots;
    if (snapshots === undefined || lane.isRunning) return false;
    const work = snapshots.work(view);
    if (work === 'none') lane.failure = undefined;
    if (work !== 'now' || !lane.isReady) return work !== 'none';
    lane.run(async () => {
      await snapshots.step(view);
      lane.pause(TICK_MS);
    });
    return true;
  }

  #settled(error: ArchiveError | undefined): void {
    if (this.#service === undefined) return;
    if (error !== undefined) {
      this.#failures++;
      this.#failedAt = this.#now;
      this.#options.observe({ kind: 'failed', error });
      if (error === this.#lanes.chunks.failure) this.#flush?.finish();
    }
    const { offset } = this.status();
    if (!this.#hasStarted && offset !== undefined) {
      this.#hasStarted = true;
      this.#options.observe({ kind: 'started', offset });
    }
    this.#tick();
  }

  async #open(service: ArchivedService): Promise<number> {
    const { partition, timers, open, peerStarts, openSnapshot, observe } = this.#options;
    const archive = hedgedPartition(await open(), partition, timers);
    const firstIndex = (): number => service.storageStatus().firstIndex;
    const writer = new ChunkWriter(archive, {
      firstIndex,
      digestAt: (index) => service.digestAt(index),
      entries: async ({ from, bytesMax }) => {
        const read = await service.readEntries({ fromIndex: from, bytesMax });
        return 'code' in read ? [] : read;
      },
    });
    const onUploaded = (bytes: number): void => {
      this.#uploadedBytes += bytes;
    };
    const shared = { archive, writer, timers, firstIndex };
    this.#parts = {
      chunks: new ChunkUploader({
        ...shared,
        peerStarts,
        onUploaded,
        isUploadDue: () => this.#isUploadDue(),
        onVerified: (end) => this.#handleVerified(end),
      }),
      coverage: new ChunkCoverage({
        ...shared,
        onRefilled: ({ number, bytes }) => {
          onUploaded(bytes);
          observe({ kind: 'chunk-refilled', chunk: number });
        },
      }),
      snapshots: new SnapshotUploader({
        ...shared,
        openSnapshot,
        rank: this.#options.rank,
        onUploaded: ({ index, bytes }) => {
          onUploaded(bytes);
          observe({ kind: 'snapshot-uploaded', index, bytes });
        },
      }),
    };
    return 0;
  }

  #handleVerified(end: ChunkEnd | undefined): void {
    if (end !== undefined) {
      this.#backlog.archivedThrough(end.last);
      return;
    }
    this.#backlog.forgetArchived(this.#now);
    this.#parts?.coverage.reset();
    this.#parts?.snapshots.forgetArchived();
  }
}
