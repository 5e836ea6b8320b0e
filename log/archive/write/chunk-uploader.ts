// One node's part in extending the chunks of a partition: it follows the end of the archive, verifies it against the
// local log, and uploads the next chunk when that is due. partition-archiver.ts schedules its steps.
import type { Timers } from '../../../consensus/ports/timers.ts';
import { ArchiveError } from '../archive-types.ts';
import { type ChunkEnd, type ChunkWriter, NEW_URL } from './chunk-writer.ts';
import type { WatchedPartition } from './hedged-requests.ts';

/**
 * How long a writer continues after an end without reading it again. The limit matters if an operator deletes the
 * newest chunk, because another node may then upload it again with more entries.
 */
const END_TRUSTED_MS = 4_000;
/** While a backlog is uploaded, `archive.json` is not reread before every chunk. */
const IDENTITY_TRUSTED_MS = 1_000;
/** The pause while another node is expected to make progress. */
const YIELD_MS = 1_000;
/** How long another node may take to supply entries that this one lacks, before that is reported. */
const GAP_PATIENCE_MS = 30_000;
/** How long the start of an archive waits for a peer that does not respond. It covers a restart. */
const SILENT_PEER_MS = 300_000;

/** The first index of a peer's log. `undefined` if the peer did not respond. */
export interface PeerStart {
  readonly node: string;
  readonly firstIndex: number | undefined;
}

export interface ChunkUploaderOptions {
  readonly archive: WatchedPartition;
  readonly writer: ChunkWriter;
  readonly timers: Timers;
  readonly firstIndex: () => number;
  readonly peerStarts: () => Promise<readonly PeerStart[]>;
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
  #identityTrustedUntil = Number.NEGATIVE_INFINITY;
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
    this.ahead = undefined;
    this.isEndUnknown = true;
    if (ahead === undefined || !(await this.#verify(ahead))) return YIELD_MS;
    this.isEndUnknown = false;
    return 0;
  }

  /** Learns the end of the second newest chunk from the head of the newest, without downloading either. */
  async glance(): Promise<number> {
    const { archive } = this.#options;
    const number = await archive.lastChunkNumber();
    const head = number - 1 > (this.verified?.number ?? 0) ? await archive.chunkHead(number) : undefined;
    if (head !== undefined) await this.#verify({ number: number - 1, last: head.base });
    return 0;
  }

  /** Reads the end if necessary, and uploads a chunk if one is due. With `yields`, it defers to an active writer. */
  async step({ yields, to }: { readonly yields: boolean; readonly to: number }): Promise<number> {
    const { archive, writer, timers, isUploadDue, onUploaded } = this.#options;
    const isTrusted = !this.isEndUnknown && timers.monotonic() < this.#endTrustedUntil;
    this.isEndUnknown = true;
    if (!isTrusted || timers.monotonic() >= this.#identityTrustedUntil) {
      await archive.checkIdentity();
      this.#identityTrustedUntil = timers.monotonic() + IDENTITY_TRUSTED_MS;
    }
    if (!isTrusted) {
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
    const result = await writer.append(to);
    if (!('end' in result)) return YIELD_MS;
    if (result.kind === 'created') onUploaded(result.bytes);
    if (!(await this.#verify(result.end))) return 0;
    this.isEndUnknown = false;
    if (result.kind === 'exists' && yields) return YIELD_MS;
    this.#endTrustedUntil = timers.monotonic() + END_TRUSTED_MS;
    return 0;
  }

  /** Returns whether the local log continues the archive. */
  async #readEnd(): Promise<boolean> {
    const end = await this.#options.writer.findEnd();
    const { verified } = this;
    this.isEmpty = end === undefined;
    this.ahead = undefined;
    const isReplaced = end?.number === verified?.number && end?.last.index !== verified?.last.index;
    if (verified !== undefined && ((end?.number ?? 0) < verified.number || isReplaced)) {
      this.verified = undefined;
      this.#options.onVerified(undefined);
    }
    return end === undefined || this.#verify(end);
  }

  async #verify(end: ChunkEnd): Promise<boolean> {
    const { archive, writer, firstIndex, onVerified } = this.#options;
    this.isEmpty = false;
    const comparison = await writer.compare(end.last);
    if (comparison === 'behind') this.ahead = end;
    if (comparison === 'gap' && this.#waitedMs(end.number) >= GAP_PATIENCE_MS) {
      throw new ArchiveError('GAP', {
        what: `the archive of partition ${archive.partition} ends at entry ${end.last.index}, this node's log starts at entry ${firstIndex()}, and no other node has uploaded the entries between`,
        next: `Start any node that still has them, with this archive configured. Otherwise: ${NEW_URL}`,
      });
    }
    if (comparison !== 'matches') return false;
    this.#waiting = undefined;
    this.verified = end;
    onVerified(end);
    return true;
  }

  /** An archive cannot be extended backwards, so the node with the most history writes its first chunk. */
  async #hasLongestLog(): Promise<boolean> {
    const { archive, timers, firstIndex, peerStarts } = this.#options;
    if (firstIndex() <= archive.earlierIndex + 1) return true;
    const waitedMs = this.#waitedMs(0);
    const peers = await peerStarts();
    const now = timers.monotonic();
    const silent = peers.filter((peer) => peer.firstIndex === undefined);
    this.#silentSince = new Map(silent.map(({ node }) => [node, this.#silentSince.get(node) ?? now]));
    const longer = peers.find((peer) => peer.firstIndex !== undefined && peer.firstIndex < firstIndex())?.node;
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
