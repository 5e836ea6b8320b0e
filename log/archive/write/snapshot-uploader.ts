// Uploads the leader's newest complete snapshot once the chunks have reached it. Other nodes learn which snapshot is
// the newest in the archive, and upload their own if the leader makes no progress.
import type { Timers } from '../../../consensus/ports/timers.ts';
import type { SnapshotInfo } from '../../../consensus/vocabulary/types.ts';
import { ArchiveError } from '../archive-types.ts';
import type { StreamedContent } from '../stores/object-store.ts';
import type { WatchedPartition } from './hedged-requests.ts';

/** How long a follower gives the leader to upload a snapshot before it updates its status. */
const FOLLOWER_REFRESH_MS = 10_000;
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
  /** The verified end of the chunks. */
  readonly chunksIndex: number;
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
  /** The newest local snapshot when the archive was last listed. */
  #listedFor: number | undefined;
  #followerRefreshAt: number | undefined;
  /** Since when this node has had a newer snapshot, without any progress of the archive. */
  #behindSince: number | undefined;
  #isClosed = false;

  constructor(options: UploaderOptions) {
    this.#options = options;
  }

  /** Whether `step` has work now or, `later`, once time has passed or the chunks have advanced. */
  work({ isLeader, local, chunksIndex }: SnapshotView): 'now' | 'later' | 'none' {
    if (this.#held !== undefined) return !(isLeader || this.#isOverdue) || this.#held.info.index <= chunksIndex ? 'now' : 'later';
    if (this.#listedFor === undefined) return 'now';
    if (local === undefined || local.index <= (this.archived?.index ?? 0)) return 'none';
    const now = this.#options.timers.monotonic();
    this.#behindSince ??= now;
    if (isLeader || this.#isOverdue) return 'now';
    if (local.index === this.#listedFor) return 'none';
    this.#followerRefreshAt ??= now + FOLLOWER_REFRESH_MS;
    return now >= this.#followerRefreshAt ? 'now' : 'later';
  }

  /** Calls must not overlap. */
  async step({ isLeader, local, chunksIndex }: SnapshotView): Promise<void> {
    if (this.#held === undefined) {
      if (local === undefined || this.#listedFor === undefined) return this.#refresh(local);
      if (!isLeader) await this.#refresh(local);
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
  }

  async close(): Promise<void> {
    const held = this.#held;
    this.#isClosed = true;
    this.#held = undefined;
    await held?.file.close();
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

  async #refresh(local: SnapshotInfo | undefined): Promise<void> {
    this.#setArchived(await this.#newestUsable());
    this.#listedFor = local?.index ?? 0;
    this.#followerRefreshAt = undefined;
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
      if (info !== undefined) {
        // The chunks continue every snapshot after a usable one.
        const isAfterUsable = this.archived !== undefined && index >= this.archived.index;
        return isAfterUsable || index >= ((await archive.chunkHead(1).catch(ignoreDamage))?.base.index ?? 0) ? info : undefined;
      }
      if (++candidates === CANDIDATES_MAX) break;
    }
    return undefined;
  }
}

function ignoreDamage(error: unknown): undefined {
  if (error instanceof ArchiveError && error.code === 'DAMAGED') return undefined;
  throw error;
}
