// Uploads the leader's newest complete snapshot once the chunks have reached it. Other nodes only learn which snapshot
// is the newest in the archive.
import type { Timers } from '../../../consensus/ports/timers.ts';
import type { SnapshotInfo } from '../../../consensus/vocabulary/types.ts';
import { ArchiveError } from '../archive-types.ts';
import type { StreamedContent } from '../stores/object-store.ts';
import type { WatchedPartition } from './hedged-requests.ts';

/** How long a follower gives the leader to upload a snapshot before it updates its status. */
const FOLLOWER_REFRESH_MS = 10_000;

/** The file of a snapshot. It stays readable until it is closed, even if the node deletes the snapshot. */
export interface OpenSnapshot extends StreamedContent {
  close(): Promise<void>;
}

export interface UploaderOptions {
  readonly archive: WatchedPartition;
  readonly timers: Timers;
  /** Returns `undefined` if the snapshot has been deleted. */
  readonly openSnapshot: (info: SnapshotInfo) => Promise<OpenSnapshot | undefined>;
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
  /** The newest snapshot that is known to be in the archive. */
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
  #isClosed = false;

  constructor(options: UploaderOptions) {
    this.#options = options;
  }

  /** Whether `step` has work now or, `later`, once time has passed or the chunks have advanced. */
  work({ isLeader, local, chunksIndex }: SnapshotView): 'now' | 'later' | 'none' {
    if (this.#held !== undefined) return !isLeader || this.#held.info.index <= chunksIndex ? 'now' : 'later';
    if (this.#listedFor === undefined) return 'now';
    if (local === undefined || local.index <= (this.archived?.index ?? 0)) return 'none';
    if (isLeader) return 'now';
    if (local.index === this.#listedFor) return 'none';
    const now = this.#options.timers.monotonic();
    this.#followerRefreshAt ??= now + FOLLOWER_REFRESH_MS;
    return now >= this.#followerRefreshAt ? 'now' : 'later';
  }

  /** Calls must not overlap. */
  async step({ isLeader, local, chunksIndex }: SnapshotView): Promise<void> {
    if (this.#held === undefined) {
      if (!isLeader || local === undefined || this.#listedFor === undefined) return this.#refresh(local);
      const file = await this.#options.openSnapshot(local);
      if (file === undefined || this.#isClosed) return file?.close();
      this.#held = { info: local, file };
    }
    const { info, file } = this.#held;
    if (isLeader && info.index > chunksIndex) return;
    this.#held = undefined;
    try {
      if (isLeader) await this.#upload(info, file);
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

  async #upload(info: SnapshotInfo, file: OpenSnapshot): Promise<void> {
    const { archive, onUploaded } = this.#options;
    await archive.checkIdentity();
    // An earlier leader may have uploaded it.
    const isThere = (await this.#newestIndex(info.index)) === info.index;
    if (!isThere && (await archive.createSnapshot(info, file)).isCreated) onUploaded(info);
    this.archived = info;
  }

  /** A damaged snapshot must not prevent the upload of newer ones, so it counts as absent. */
  async #refresh(local: SnapshotInfo | undefined): Promise<void> {
    const index = await this.#newestIndex();
    if (index !== undefined && index !== this.archived?.index)
      this.archived = (await this.#options.archive.snapshotInfo(index).catch(ignoreDamage)) ?? this.archived;
    this.#listedFor = local?.index ?? 0;
    this.#followerRefreshAt = undefined;
  }

  async #newestIndex(indexMax?: number): Promise<number | undefined> {
    for await (const index of this.#options.archive.snapshotIndexes(indexMax)) return index;
    return undefined;
  }
}

function ignoreDamage(error: unknown): undefined {
  if (error instanceof ArchiveError && error.code === 'DAMAGED') return undefined;
  throw error;
}
