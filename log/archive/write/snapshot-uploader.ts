// Uploads the leader's newest complete snapshot once the chunks have reached it. Other nodes learn which snapshot is
// the newest in the archive, and upload their own if the leader makes no progress.
import type { Timers } from '../../../consensus/ports/timers.ts';
import type { SnapshotInfo } from '../../../consensus/vocabulary/types.ts';
import { ArchiveError } from '../archive-types.ts';
import type { StreamedContent } from '../stores/object-store.ts';
import type { WatchedPartition } from './hedged-requests.ts';

/** How long a node gives the others to upload a snapshot before it lists the archive again. */
const REFRESH_MS = 10_000;
/** How long a follower waits before it uploads to an archive that has no usable snapshot, and may be unrestorable. */
const FIRST_TAKEOVER_MS = 30_000;
/** The same if the archive has an older snapshot. It is long, because the leader may be uploading a large one. */
const TAKEOVER_MS = 300_000;
/** Each rank waits this much longer, so that usually only one follower uploads. */
const RANK_DELAY_MS = 10_000;
/** Bounds the search for a usable snapshot. */
const CANDIDATES_MAX = 3;

/** The file of a snapshot. It stays readable until it is closed, even if the node deletes the snapshot. */
export interface OpenSnapshot extends StreamedContent {
  close(): Promise<void>;
}

export interface UploaderOptions {
  readonly archive: WatchedPartition;
  readonly timers: Timers;
  /** Returns `undefined` if the snapshot has been deleted. */
  readonly openSnapshot: (info: SnapshotInfo) => Promise<OpenSnapshot | undefined>;
  /** The position of this node among the followers, from 0. */
  readonly rank: () => number;
  readonly onUploaded: (info: SnapshotInfo) => void;
}

export interface SnapshotView {
  readonly isLeader: boolean;
  /** The newest complete snapshot of this node. */
  readonly local: SnapshotInfo | undefined;
  /** The index of this node's newest snapshot of either kind. Another node may have uploaded it as a complete one. */
  readonly pointIndex: number;
  /** The verified end of the chunks. */
  readonly chunksIndex: number;
  /** See `ArchiveProgress.isRestorable`. Until it is true, the archive is listed repeatedly. */
  readonly isRestorable: boolean;
}

export class SnapshotUploader {
  /** The newest usable snapshot that is known to be in the archive. */
  archived: SnapshotInfo | undefined;
  readonly #options: UploaderOptions;
  /**
   * The snapshot that is next. Its file is opened before the chunks reach it: with a slow store, the node would
   * otherwise delete every snapshot before its upload has finished, or even begun.
   */
  #held: { readonly info: SnapshotInfo; readonly file: OpenSnapshot } | undefined;
  /** The value of `pointIndex` when the archive was last listed. */
  #listedFor: number | undefined;
  #refreshAt: number | undefined;
  /** Since when this node has had a newer snapshot, without any progress of the archive. */
  #behindSince: number | undefined;
  /** The index of a local snapshot that precedes the first chunk, and so can never be restored. */
  #tooOld = 0;
  #isClosed = false;

  constructor(options: UploaderOptions) {
    this.#options = options;
  }

  /** Whether `archived` reflects a listing of the archive. */
  get isListed(): boolean {
    return this.#listedFor !== undefined;
  }

  /** Whether `step` has work now or, `later`, once time has passed or the chunks have advanced. */
  work({ isLeader, local, pointIndex, chunksIndex, isRestorable }: SnapshotView): 'now' | 'later' | 'none' {
    if (this.#held !== undefined) return !(isLeader || this.#isOverdue) || this.#held.info.index <= chunksIndex ? 'now' : 'later';
    if (this.#listedFor === undefined) return 'now';
    const now = this.#options.timers.monotonic();
    if (this.#isNew(local)) {
      this.#behindSince ??= now;
      if (isLeader || this.#isOverdue) return 'now';
    } else this.#behindSince = undefined;
    if ((isRestorable && pointIndex === this.#listedFor) || pointIndex <= (this.archived?.index ?? 0)) {
      this.#refreshAt = undefined;
      return 'none';
    }
    this.#refreshAt ??= now + REFRESH_MS;
    return now >= this.#refreshAt ? 'now' : 'later';
  }

  /** Calls must not overlap. */
  async step({ isLeader, local, pointIndex, chunksIndex }: SnapshotView): Promise<void> {
    if (this.#held === undefined) {
      if (!this.#isNew(local) || this.#listedFor === undefined) return this.#refresh(pointIndex);
      if (!isLeader) await this.#refresh(pointIndex);
      if (!isLeader && !this.#isOverdue) return;
      const file = await this.#options.openSnapshot(local);
      if (file === undefined || this.#isClosed) return file?.close();
      this.#held = { info: local, file };
    }
    const { info, file } = this.#held;
    const mayUpload = isLeader || this.#isOverdue;
    if (mayUpload && info.index > chunksIndex) return;
    this.#held = undefined;
    try {
      if (mayUpload) await this.#upload(info, file);
    } finally {
      await file.close();
    }
  }

  /** Called when the archive has lost objects. */
  forgetArchived(): void {
    this.archived = undefined;
    this.#listedFor = undefined;
    this.#tooOld = 0;
  }

  async close(): Promise<void> {
    const held = this.#held;
    this.#isClosed = true;
    this.#held = undefined;
    await held?.file.close();
  }

  #isNew(local: SnapshotInfo | undefined): local is SnapshotInfo {
    return local !== undefined && local.index > Math.max(this.archived?.index ?? 0, this.#tooOld);
  }

  get #isOverdue(): boolean {
    const { timers, rank } = this.#options;
    if (this.#behindSince === undefined) return false;
    const delayMs = this.archived === undefined ? FIRST_TAKEOVER_MS : TAKEOVER_MS;
    return timers.monotonic() - this.#behindSince >= delayMs + RANK_DELAY_MS * rank();
  }

  async #upload(info: SnapshotInfo, file: OpenSnapshot): Promise<void> {
    const { archive, onUploaded } = this.#options;
    await archive.checkIdentity();
    if (!(await this.#isContinued(info.index))) {
      this.#tooOld = info.index;
      return;
    }
    // Another node may have uploaded it, or may win the race to do so.
    if (!(await this.#isStored(info))) {
      if ((await archive.createSnapshot(info, file)).isCreated) onUploaded(info);
      else if (!(await this.#isStored(info))) return;
    }
    this.#setArchived(info);
  }

  async #isStored({ index }: SnapshotInfo): Promise<boolean> {
    const found = await this.#options.archive.snapshotInfo(index).catch((cause: unknown) => {
      if (!(cause instanceof ArchiveError) || cause.code !== 'DAMAGED') throw cause;
      const next = 'Delete that object from the store. The newest snapshot is then uploaded again.';
      throw new ArchiveError('DAMAGED', { what: cause.message, next, cause });
    });
    return found !== undefined;
  }

  async #refresh(pointIndex: number): Promise<void> {
    this.#setArchived(await this.#newestUsable());
    this.#listedFor = pointIndex;
    this.#refreshAt = undefined;
  }

  #setArchived(info: SnapshotInfo | undefined): void {
    if ((info?.index ?? 0) > (this.archived?.index ?? 0)) this.#behindSince = undefined;
    this.archived = info;
  }

  /** A snapshot counts as absent if its description is damaged, or if the chunks start after it. */
  async #newestUsable(): Promise<SnapshotInfo | undefined> {
    const { archive } = this.#options;
    let candidates = 0;
    for await (const index of archive.snapshotIndexes()) {
      const info = await archive.snapshotInfo(index).catch(ignoreDamage);
      if (info !== undefined) return (await this.#isContinued(index)) ? info : undefined;
      if (++candidates === CANDIDATES_MAX) break;
    }
    return undefined;
  }

  /** Whether the chunks start at or before this snapshot. That holds for every snapshot after a usable one. */
  async #isContinued(index: number): Promise<boolean> {
    if (this.archived !== undefined && index >= this.archived.index) return true;
    const { archive } = this.#options;
    const head = await archive.chunkHead(1).catch(ignoreDamage);
    // A first chunk that is yet to be written may start after the snapshot.
    return head === undefined ? (await archive.lastChunkNumber()) > 0 : index >= head.base.index;
  }
}

function ignoreDamage(error: unknown): undefined {
  if (error instanceof ArchiveError && error.code === 'DAMAGED') return undefined;
  throw error;
}
