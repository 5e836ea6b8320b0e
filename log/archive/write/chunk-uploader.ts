// One node's part in extending the chunks of a partition: it follows the end of the archive, verifies it against the
// local log, and uploads the next chunk when that is due. partition-archiver.ts schedules its steps.
import type { ChunkEnd } from '../../../consensus/ports/archive.ts';
import type { Timers } from '../../../consensus/ports/timers.ts';
import { unmetGoal } from '../../backup/save-goal.ts';
import { ignoreDamage } from '../archive-errors.ts';
import { ArchiveError } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import { CHUNK_TARGET_BYTES, type ChunkWriter, NEW_URL } from './chunk-writer.ts';
import type { WatchedPartition } from './hedged-requests.ts';
import type { PeerReports } from './peer-reports.ts';

/**
 * How long a writer continues after an end without reading it again. The limit matters if an operator deletes the
 * newest chunk, because another node may then upload it again with more entries.
 */
const END_TRUSTED_MS = 4_000;
/** The size limit of the first chunk, and of one after a failure. A slow link carries it within the usual timeouts. */
const FIRST_CHUNK_BYTES = 256 * 1024;
/** The interval at which a follower asks the leader. */
const FOLLOW_MS = 500;
/** The pause while another node is expected to make progress. */
const YIELD_MS = 1_000;
/** How long another node may take to supply entries that this one lacks, before that is reported. */
const GAP_PATIENCE_MS = 30_000;
/** How long the start of an archive waits for a peer that does not respond. It covers a restart. */
const SILENT_PEER_MS = 300_000;

export interface ChunkUploaderOptions {
  readonly archive: WatchedPartition;
  readonly writer: ChunkWriter;
  readonly timers: Timers;
  readonly peers: PeerReports;
  /** The first entry after the unrepairable ranges of the local log. */
  readonly startIndex: () => number;
  /** See `PartitionRecord.startMax`. */
  readonly recordedStart: () => number | undefined;
  /** See `PartitionRecord.earliestStart`. */
  readonly earliestStart: () => number | undefined;
  /** Whether this node should upload now, given what has been verified so far. */
  readonly isUploadDue: () => boolean;
  /** Called when `verified` has advanced, or with `undefined` when the archive has lost chunks at its end. */
  readonly onVerified: (end: ChunkEnd | undefined) => void;
  readonly onUploaded: (bytes: number) => void;
}

/** The steps resolve with the pause before the next one, in milliseconds. They must not overlap. */
export class ChunkUploader {
  /** The newest chunk end whose chain digest matches the local log. */
  verified: ChunkEnd | undefined;
  /** An end that this node has not applied yet. It is kept, so that a node that always lags can verify it later. */
  ahead: ChunkEnd | undefined;
  isEmpty = false;
  /** Whether the end has to be read, whatever the backlog. */
  isEndUnknown = true;
  readonly #options: ChunkUploaderOptions;
  #endTrustedUntil = Number.NEGATIVE_INFINITY;
  /** Whether `verified` is the end that the writer has read or written, and not one that the leader reported. */
  #isWritersEnd = false;
  #chunkBytes = FIRST_CHUNK_BYTES;
  /** Since when this node has waited for another one to upload the chunk after `number`. */
  #waiting: { readonly number: number; readonly since: number } | undefined;
  /** Since when each peer has not responded. */
  #silentSince = new Map<string, number>();

  constructor(options: ChunkUploaderOptions) {
    this.#options = options;
  }

  /** Verifies the end that was ahead, without a request. */
  async verifyAhead(): Promise<number> {
    const { ahead } = this;
    this.isEndUnknown = true;
    try {
      if (ahead === undefined || !(await this.#verify(ahead))) return YIELD_MS;
    } finally {
      // If its entry is unreadable in the local log, only a later end can be verified.
      this.ahead = undefined;
    }
    this.isEndUnknown = false;
    return 0;
  }

  /** Learns the end from the leader. If an upload is due and the leader makes no progress, takes a step. */
  async follow({ to }: { readonly to: number }): Promise<number> {
    const { peers, isUploadDue } = this.#options;
    const report = await peers.askLeader();
    const { verified } = this;
    const end = report?.isFailing === false ? report.end : undefined;
    if (end !== undefined && end.number > (verified?.number ?? 0) && end.last.index > (verified?.last.index ?? 0)) {
      this.#isWritersEnd = false;
      if ((await this.#verify(end)) || this.ahead !== undefined) return FOLLOW_MS;
    }
    return isUploadDue() && report?.isUploading !== true ? this.step({ yields: true, to }) : FOLLOW_MS;
  }

  /** Reads the end if necessary, and uploads a chunk if one is due. With `yields`, it defers to an active writer. */
  async step({ yields, to }: { readonly yields: boolean; readonly to: number }): Promise<number> {
    const { archive, peers, timers, isUploadDue } = this.#options;
    const isKnown = !this.isEndUnknown && this.#isWritersEnd;
    const isRecent = timers.monotonic() < this.#endTrustedUntil;
    this.isEndUnknown = true;
    if (!isKnown || !(isRecent || (!yields && (await this.#isEndUnchanged())))) {
      await archive.checkIdentity();
      const before = this.verified?.number;
      if (!(await this.#readEnd())) return this.ahead === undefined ? YIELD_MS : 0;
      const isDue = isUploadDue();
      if (!isDue || (yields && this.verified?.number !== before)) {
        this.isEndUnknown = false;
        return isDue ? YIELD_MS : 0;
      }
      if (this.isEmpty && !(await this.#hasLongestLog())) return YIELD_MS;
    }
    this.#endTrustedUntil = Number.NEGATIVE_INFINITY;
    if (yields && (await peers.askAll()).some(({ report }) => report?.isUploading === true)) {
      this.isEndUnknown = false;
      return YIELD_MS;
    }
    return this.#append({ yields, to });
  }

  async #append({ yields, to }: { readonly yields: boolean; readonly to: number }): Promise<number> {
    const { writer, timers, startIndex, onUploaded } = this.#options;
    const bytesMax = this.#chunkBytes;
    this.#chunkBytes = FIRST_CHUNK_BYTES;
    const result = await writer.append({ to, bytesMax, startIndex: startIndex() });
    if (!('end' in result)) {
      if (this.verified !== undefined) this.#checkGap(this.verified);
      return YIELD_MS;
    }
    if (result.kind === 'created') {
      onUploaded(result.bytes);
      this.#chunkBytes = result.isFull ? Math.min(2 * bytesMax, CHUNK_TARGET_BYTES) : bytesMax;
    }
    if (!(await this.#verify(result.end))) return 0;
    this.isEndUnknown = false;
    if (result.kind === 'exists' && yields) return YIELD_MS;
    this.#endTrustedUntil = timers.monotonic() + END_TRUSTED_MS;
    return 0;
  }

  /** One request, where finding the end takes five. A newer chunk is found when the upload loses the race. */
  async #isEndUnchanged(): Promise<boolean> {
    const { verified } = this;
    const chunk = verified && (await this.#options.archive.chunk(verified.number).catch(ignoreDamage));
    return verified !== undefined && chunk !== undefined && isSamePosition(chunk.last, verified.last);
  }

  /** Returns whether the local log continues the archive. */
  async #readEnd(): Promise<boolean> {
    const { archive, writer, peers, startIndex, recordedStart, earliestStart, onVerified } = this.#options;
    const end = await writer.findEnd();
    const { verified } = this;
    this.isEmpty = end === undefined;
    this.ahead = undefined;
    const isReplaced = end?.number === verified?.number && end?.last.index !== verified?.last.index;
    if (verified !== undefined && ((end?.number ?? 0) < verified.number || isReplaced)) {
      if (!this.#isWritersEnd) peers.distrust();
      this.verified = undefined;
      onVerified(undefined);
    }
    this.#isWritersEnd = true;
    // A save copies the history of a previous archive instead of linking to it, so a later first chunk would omit that.
    if (startIndex() - 1 > (end?.last.index ?? earliestStart() ?? Number.POSITIVE_INFINITY)) await this.#checkGoal(end);
    if (end !== undefined) return this.#verify(end);
    // New chunks would take the names under which the lost ones have to be put back.
    if (startIndex() - 1 <= (recordedStart() ?? Number.POSITIVE_INFINITY)) return true;
    throw new ArchiveError('DAMAGED', {
      what: `all chunks of partition ${archive.partition} are missing, and this node cannot upload them again`,
      next: `Put them back from a copy of the archive. Otherwise: ${NEW_URL}`,
    });
  }

  async #verify(end: ChunkEnd): Promise<boolean> {
    const { writer, onVerified } = this.#options;
    this.isEmpty = false;
    const comparison = await writer.compare(end.last);
    if (comparison === 'behind') this.ahead = end;
    if (comparison !== 'matches') {
      this.#checkGap(end);
      return false;
    }
    this.verified = end;
    onVerified(end);
    return true;
  }

  /** Throws `GAP` if a save did not finish. Called only if the local log starts too late to complete it. */
  async #checkGoal(end: ChunkEnd | undefined): Promise<void> {
    const { archive } = this.#options;
    const unmet = unmetGoal({ partition: archive.partition, last: end?.last }, await archive.goalOffset());
    if (unmet === undefined) return;
    throw new ArchiveError('GAP', {
      what: `the archive is incomplete, and this node has compacted the entries that it lacks: ${unmet}`,
      next: `Keep any previous archive, and run ledgerline backup save into this one again. Otherwise: ${NEW_URL}`,
    });
  }

  /** Throws `GAP` if the local log does not continue this end, and no other node has done so for some time. */
  #checkGap({ number, last }: ChunkEnd): void {
    const { archive, startIndex } = this.#options;
    if (startIndex() <= last.index + 1 || this.#waitedMs(number) < GAP_PATIENCE_MS) return;
    throw new ArchiveError('GAP', {
      what: `the archive of partition ${archive.partition} ends at entry ${last.index}, this node's readable log starts at entry ${startIndex()}, and no other node has uploaded the entries between`,
      next: `Start any node that still has them, with this archive configured. Otherwise: ${NEW_URL}`,
    });
  }

  /** An archive cannot be extended backwards, so the node with the most history writes its first chunk. */
  async #hasLongestLog(): Promise<boolean> {
    const { archive, timers, startIndex } = this.#options;
    if (startIndex() <= archive.earlierIndex + 1) return true;
    const waitedMs = this.#waitedMs(0);
    const peers = await this.#options.peers.askAll();
    const now = timers.monotonic();
    const silent = peers.filter((peer) => peer.firstIndex === undefined);
    this.#silentSince = new Map(silent.map(({ node }) => [node, this.#silentSince.get(node) ?? now]));
    const longer = peers.find((peer) => peer.firstIndex !== undefined && peer.firstIndex < startIndex())?.node;
    const awaited = [...this.#silentSince].find(([, since]) => now - since < SILENT_PEER_MS)?.[0];
    if (longer === undefined && awaited === undefined) return true;
    if (waitedMs < GAP_PATIENCE_MS) return false;
    const empty = `the archive of partition ${archive.partition} is still empty`;
    if (longer === undefined) {
      throw new ArchiveError('GAP', {
        what: `${empty}, and waits for ${awaited}, which does not respond and may have a longer log`,
        next: `Start ${awaited}, or remove it from the cluster. After ${SILENT_PEER_MS / 60_000} minutes, the archive starts without it.`,
      });
    }
    throw new ArchiveError('GAP', {
      what: `${empty}, and must be started by ${longer}, which has a longer log`,
      next: `Configure the same archive on ${longer}, and check that node's log.`,
    });
  }

  #waitedMs(number: number): number {
    const now = this.#options.timers.monotonic();
    if (this.#waiting?.number !== number) this.#waiting = { number, since: now };
    return now - this.#waiting.since;
  }
}
