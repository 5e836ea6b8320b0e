// Looks for chunks that were lost or corrupted after their upload, with a bounded number of requests, and has them
// repaired. It also learns where the archive starts. See docs/internals/archive.md ("Audit").
import type { ChunkEnd } from '../../../consensus/ports/archive.ts';
import type { Timers } from '../../../consensus/ports/timers.ts';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { acceptLoss, isLossAccepted, type LostThrough } from '../accepted-loss.ts';
import { ignoreDamage } from '../archive-errors.ts';
import { ArchiveError } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import type { PartitionRecord } from '../known-archives.ts';
import { directoryStartOf } from '../numbered-objects.ts';
import type { ChunkRepair } from './chunk-repair.ts';
import type { EarlierAudit } from './earlier-audit.ts';
import type { WatchedPartition } from './hedged-requests.ts';
import type { PeerReports } from './peer-reports.ts';

const AUDIT_MS = 10_000;
/** The interval of an idle archive, and of a follower whose leader is healthy. */
const SLOW_AUDIT_MS = 60_000;
/** An archive is idle after this time without a new chunk. */
const IDLE_MS = 300_000;
/** The interval at which one more directory of older chunks is listed. */
const HISTORY_MS = 30_000;
/** An audit reads this many chunks, less the new ones since the previous audit, and at least one. */
const SCRUB_CHUNKS = 5;
/** The average number of bytes that an audit reads. */
const SCRUB_BYTES = 256 * 1024;

export interface AuditorOptions {
  readonly archive: WatchedPartition;
  readonly repair: ChunkRepair;
  readonly earlier: EarlierAudit;
  readonly peers: PeerReports;
  readonly timers: Timers;
  readonly record: PartitionRecord;
  readonly lostThrough: LostThrough;
  readonly onEndChanged: () => void;
  readonly onAudited: () => void;
}

export class ArchiveAuditor {
  /** The position before the first chunk, once it is recorded. */
  start: LogBase | undefined;
  readonly #options: AuditorOptions;
  #audited = { at: Number.NEGATIVE_INFINITY, number: 0 };
  #grownAt = Number.NEGATIVE_INFINITY;
  /** The next chunk to read, and the position at which it must end. */
  #scrub: { number: number; last?: LogBase | undefined; bytesLeft: number } = { number: 0, bytesLeft: 0 };
  /** The chunks up to `to` are yet to be listed in this pass. `undefined` before a pass. */
  #history: { to: number | undefined; at: number } = { to: undefined, at: Number.NEGATIVE_INFINITY };
  #isFirstPass = true;
  #hasFailed = false;
  /** The newest chunk that a read has found missing or corrupt, until it is examined. 0 if there is none. */
  #suspected = 0;
  /** The offset after the last accepted hole that this node has recorded in the archive, for `backup verify`. */
  #recordedLossEnd = 0;

  constructor(options: AuditorOptions) {
    this.#options = options;
  }

  /** The index from which the chunks continue without a known hole. `undefined` until the start is known. */
  get continuousFrom(): number | undefined {
    return this.#options.repair.hole?.through.index ?? this.start?.index;
  }

  /** Called when the archive has lost its end, and so perhaps everything. */
  reset(): void {
    this.start = undefined;
    this.#options.repair.hole = undefined;
    this.#audited = { at: Number.NEGATIVE_INFINITY, number: 0 };
    this.#history.to = undefined;
    this.#isFirstPass = true;
  }

  /** Makes the next step examine this chunk, whatever the position of the rotation. */
  suspect(number: number): void {
    this.#suspected = Math.max(this.#suspected, number);
  }

  /** Does what is due. Resolves with the pause before the next step, in milliseconds. Calls must not overlap. */
  async step(end: ChunkEnd | undefined, { isLeader }: { readonly isLeader: boolean }): Promise<number> {
    const { archive, peers, repair, record } = this.#options;
    const hasFailed = this.#hasFailed;
    this.#hasFailed = true;
    if (end !== undefined && this.continuousFrom === undefined) await this.#loadStart(end);
    const isThorough = isLeader || hasFailed || (await peers.askLeader())?.isFailing !== false;
    if (hasFailed || this.#isAuditDue(end, { isThorough })) await this.#audit(end, { isThorough });
    if (end !== undefined && isThorough && (hasFailed || this.#isFirstPass || this.#now - this.#history.at >= HISTORY_MS))
      await this.#continuePass(end);
    if (end !== undefined && this.#suspected > 0) await this.#examineSuspected(end);
    if (this.continuousFrom !== undefined)
      await record.saveHole(repair.hole && { chunk: repair.hole.last, index: repair.hole.through.index });
    const failure = repair.hole && repair.failureOf(repair.hole);
    if (failure !== undefined) throw failure;
    const accepted = repair.hole?.through;
    if (accepted !== undefined && accepted.nextOffset > this.#recordedLossEnd) {
      await archive.recordLoss(accepted);
      this.#recordedLossEnd = accepted.nextOffset;
    }
    this.#hasFailed = false;
    return end !== undefined && isThorough && this.#isFirstPass ? 0 : AUDIT_MS;
  }

  get #now(): number {
    return this.#options.timers.monotonic();
  }

  /** The first chunk after the newest hole. Older ones are not audited while the hole remains. */
  get #firstNumber(): number {
    return (this.#options.repair.hole?.last ?? 0) + 1;
  }

  async #examineSuspected(end: ChunkEnd): Promise<void> {
    const number = this.#suspected;
    if (this.#firstNumber <= number && number <= end.number) await this.#options.repair.run(number, end);
    if (this.#suspected === number) this.#suspected = 0;
  }

  async #loadStart(end: ChunkEnd): Promise<void> {
    const { archive, repair, record } = this.#options;
    // A listing does not show a corrupt chunk, so it might not be found again for a long time.
    const hole = record.hole();
    if (hole !== undefined && hole <= end.number) await repair.run(hole, end);
    let head = await archive.chunkHead(1).catch(ignoreDamage);
    if (head === undefined && repair.hole?.first !== 1 && (await repair.run(1, end)) === undefined) head = await archive.chunkHead(1);
    if (head === undefined) return;
    this.#checkStart(head.base);
    await record.saveStart(head.base.index);
    this.start = head.base;
  }

  /** A node of version 0.2.0 creates an archive in an empty mount point, with the same `archive.json`. */
  #checkStart(start: LogBase): void {
    const { archive, record, lostThrough } = this.#options;
    const recorded = record.startMax() ?? start.index;
    if (start.index <= recorded || isLossAccepted(start, lostThrough)) return;
    throw new ArchiveError('DAMAGED', {
      what: `the archive of partition ${archive.partition} was replaced: it started at entry ${recorded + 1}${record.start() === undefined ? ' or earlier' : ''}, but now starts at entry ${start.index + 1}`,
      next: `Check that the storage is mounted, or put the original archive back. ${acceptLoss(archive.partition, start)}`,
    });
  }

  #isAuditDue(end: ChunkEnd | undefined, { isThorough }: { readonly isThorough: boolean }): boolean {
    if ((end?.number ?? 0) !== this.#audited.number) this.#grownAt = this.#now;
    return this.#now - this.#audited.at >= (isThorough && this.#now - this.#grownAt < IDLE_MS ? AUDIT_MS : SLOW_AUDIT_MS);
  }

  async #audit(end: ChunkEnd | undefined, { isThorough }: { readonly isThorough: boolean }): Promise<void> {
    const { archive, repair, onAudited } = this.#options;
    const at = this.#now;
    await archive.checkIdentity();
    if (end !== undefined && isThorough) {
      const { hole } = repair;
      // The objects may have been put back, or uploaded by a peer. An older hole may then remain.
      if (hole !== undefined && repair.failureOf(hole) !== undefined && (await repair.run(hole.last, end)) === undefined) this.reset();
      if (this.continuousFrom === undefined) await this.#loadStart(end);
      await this.#list({ from: directoryStartOf(end.number), to: end.number }, end);
      await this.#scrubChunks(end);
    } else if (end !== undefined) await this.#confirm(end);
    this.#audited = { at, number: end?.number ?? 0 };
    onAudited();
  }

  /** Checks an end that a follower may have learned from the leader. */
  async #confirm(end: ChunkEnd): Promise<void> {
    const chunk = await this.#options.archive.chunk(end.number).catch(ignoreDamage);
    if (chunk === undefined || !isSamePosition(chunk.last, end.last)) this.#options.onEndChanged();
  }

  /** Repairs the missing chunks of a range, newest first, until it meets a hole. */
  async #list({ from, to }: { readonly from: number; readonly to: number }, end: ChunkEnd): Promise<void> {
    const { archive, repair } = this.#options;
    const missing = await archive.missingChunks(Math.max(from, this.#firstNumber), to);
    // One repair covers consecutive chunks.
    for (const number of missing.filter((one, at) => missing[at + 1] !== one + 1).reverse())
      if ((await repair.run(number, end)) !== undefined) return;
  }

  async #scrubChunks(end: ChunkEnd): Promise<void> {
    const { archive, repair } = this.#options;
    const scrub = this.#scrub;
    const count = Math.max(1, SCRUB_CHUNKS - (end.number - this.#audited.number));
    scrub.bytesLeft = Math.min(SCRUB_BYTES, scrub.bytesLeft + SCRUB_BYTES);
    for (let read = 0; read < Math.min(count, end.number - this.#firstNumber + 1) && scrub.bytesLeft > 0; read++) {
      const number = scrub.number < this.#firstNumber || scrub.number > end.number ? end.number : scrub.number;
      const chunk = await archive.chunk(number).catch(ignoreDamage);
      const last = number === end.number ? end.last : scrub.last;
      if (chunk === undefined || !isSamePosition(chunk.last, last ?? chunk.last)) await repair.run(number, end);
      scrub.number = number - 1;
      scrub.last = chunk?.base;
      scrub.bytesLeft -= chunk?.bytes ?? 0;
    }
  }

  /** Takes the next step of a pass over the older chunks and the earlier archives. A step that fails is repeated. */
  async #continuePass(end: ChunkEnd): Promise<void> {
    const { repair, earlier } = this.#options;
    const history = this.#history;
    history.at = this.#now;
    const to = history.to ?? directoryStartOf(end.number) - 1;
    if (to >= this.#firstNumber) {
      await this.#list({ from: directoryStartOf(to), to }, end);
      history.to = directoryStartOf(to) - 1;
    } else if (repair.hole !== undefined || this.start === undefined || (await earlier.step(this.start))) {
      history.to = undefined;
      this.#isFirstPass = false;
    } else history.to = 0;
  }
}
