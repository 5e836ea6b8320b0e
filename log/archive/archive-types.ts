// The interface of an open archive: its identity and its objects. FORMAT.md in this folder specifies them.

import type { ArchiveFailureCode } from '../../consensus/ports/archive.ts';
import type { ClusterFormat } from '../../consensus/ports/cluster-format.ts';
import type { ClusterLimits, Entry, LogBase, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import type { Ancestry } from '../format/ancestry.ts';
import type { RestoreKind } from '../format/restore-kind.ts';
import type { StreamedContent } from './stores/object-store.ts';

/** Stands for the archive URL of a cluster that has no archive. */
export const NO_ARCHIVE = 'none';

/** An archive cannot be used. `message` describes the problem and names the object, and `next` is the next step. */
export class ArchiveError extends Error {
  override readonly name = 'ArchiveError';
  readonly code: ArchiveFailureCode;
  readonly next: string;

  constructor(code: ArchiveFailureCode, details: { readonly what: string; readonly next: string; readonly cause?: unknown }) {
    super(details.what, { cause: details.cause });
    this.code = code;
    this.next = details.next;
  }
}

/** An archive with older history: a previous one of this cluster, or one from which it was restored. */
export interface EarlierArchive {
  readonly url: string;
  readonly cluster: string;
  /** For each partition in order, the last entry to read from it: the snapshot from which the restore started. */
  readonly through: readonly LogBase[];
  /** For each partition in order, the last offset that was restored from it. */
  readonly restoredOffsets: readonly number[];
}

export interface ArchiveIdentity extends RestoreKind {
  /** The id of the only cluster that may write to the archive. */
  readonly cluster: string;
  readonly partitions: number;
  readonly limits: ClusterLimits;
  /** Newest first. */
  readonly earlier: readonly EarlierArchive[];
  readonly ancestry?: Ancestry;
  /** The cluster's `archive.url` at the creation, or `NO_ARCHIVE`. Its nodes read no mark in a copy or a backup. */
  readonly ownArchive?: string;
}

/** What the first bytes of a chunk reveal. */
export interface ChunkHead {
  /** Chunks are numbered from 1 in each partition, without gaps. */
  readonly number: number;
  /** The state of the log before the first entry. Its `term` is not recorded, and is 0. */
  readonly base: LogBase;
  /** The timestamp of the first entry. */
  readonly timestamp: number;
}

/** A chunk, or a block of a pack, of which every byte has been verified. entry-run.ts has its lookups. */
export interface EntryRun extends ChunkHead {
  /** At least one. A block creates an entry on each access, so that the cache holds no object for it. */
  readonly entries: { readonly length: number; at(position: number): Entry | undefined };
  /** The state of the log after the last entry. */
  readonly last: LogBase;
  readonly bytes: number;
}

export interface Chunk extends EntryRun {
  readonly entries: readonly Entry[];
}

/** Where an object belongs. `url` is used only in errors. */
export interface ObjectLocation {
  readonly cluster: string;
  readonly partition: number;
  readonly number: number;
  readonly url: string;
}

/** The packs, or the stored balances, of one partition. Each object consists of parts that are read separately. */
export interface DerivedObjects {
  locate(number: number): ObjectLocation;
  /** The numbers up to `numberMax`, highest first. It lists directories only as far as it is iterated. */
  numbers(numberMax?: number): AsyncIterable<number>;
  /** Uploads an object, unless it exists. */
  create(number: number, parts: readonly Uint8Array[]): Promise<{ readonly isCreated: boolean; readonly bytes: number }>;
  /**
   * Reads the last `count` parts of `sizes` with one request, by default one, and concatenates them. `sizes` begins
   * with the first part of the object. Returns `undefined` if the object does not exist.
   */
  part(number: number, sizes: readonly number[], count?: number): Promise<Uint8Array | undefined>;
}

/** One partition of an archive. Every method rejects with `ArchiveError`, and caches nothing. */
export interface ArchivedPartition {
  readonly partition: number;
  readonly packs: DerivedObjects;
  /** By the last offset that they include. */
  readonly balances: DerivedObjects;
  /** The highest chunk number up to `numberMax`, or 0. It takes a few listings, and skips missing chunks. */
  lastChunkNumber(numberMax?: number): Promise<number>;
  /** The numbers in this inclusive range that have no object, according to listings, or optionally a cold one. */
  missingChunks(from: number, to: number, options?: { readonly includesCold: boolean }): Promise<number[]>;
  /** Returns `undefined` if the object does not exist. */
  chunkHead(number: number): Promise<ChunkHead | undefined>;
  /** Returns `undefined` if the object does not exist. */
  chunk(number: number): Promise<Chunk | undefined>;
  /** Uploads consecutive committed entries, unless the chunk exists. In that case it may end at another entry. */
  createChunk(number: number, entries: readonly Entry[]): Promise<{ readonly isCreated: boolean; readonly bytes: number }>;
  /** Overwrites a corrupt chunk. Returns the bytes uploaded. */
  replaceChunk(number: number, entries: readonly Entry[]): Promise<number>;
  /** The snapshots' indexes up to `indexMax`, newest first. It lists directories only as far as it is iterated. */
  snapshotIndexes(indexMax?: number): AsyncIterable<number>;
  /** Uploads the file of a complete snapshot, unless it exists. A corrupt file is refused, and creates no object. */
  createSnapshot(info: SnapshotInfo, content: StreamedContent): Promise<{ readonly isCreated: boolean }>;
  /** The description of a snapshot, from its first bytes. Returns `undefined` if the object does not exist. */
  snapshotInfo(index: number): Promise<SnapshotInfo | undefined>;
  /**
   * Streams the file of a snapshot. Rejects, at the latest instead of ending, if it does not match `info`. If another
   * file of the same entry has replaced it, the error satisfies `isReplaced`.
   */
  snapshotBytes(info: SnapshotInfo): AsyncIterable<Uint8Array>;
  /** The highest offset that a save has recorded as its goal, or 0. Read it before the chunks that must reach it. */
  goalOffset(): Promise<number>;
  /** Records that the archive is incomplete until its chunks reach this committed offset. */
  createGoal(offset: number): Promise<void>;
  /** The last offset whose loss is recorded as accepted, if there is one. */
  lostThrough(): Promise<number | undefined>;
  /** Records that the loss of chunks before this position is accepted. */
  recordLoss(position: Pick<LogBase, 'nextOffset'>): Promise<void>;
}

export interface Archive {
  readonly url: string;
  readonly identity: ArchiveIdentity;
  readonly isEncrypted: boolean;
  /** Set for a writer whose store accepts chunks, but will fail the upload of a large snapshot. */
  readonly largeUploadFailure?: ArchiveError | undefined;
  partition(number: number): ArchivedPartition;
  /** Rereads `archive.json`, and rejects if it is missing or has changed. */
  checkIdentity(): Promise<void>;
  /** The format of a cluster that is restored from the objects that were listed before this call. */
  clusterFormat(): Promise<ClusterFormat>;
  /** Records the format of the cluster. Call it before data of that format is uploaded. */
  raiseFormat(format: ClusterFormat): Promise<void>;
}
