// Reads back the archived copy of the entries that retention is about to delete, or accepts that a peer has just done
// so. It works on demand, because a check at the time of the upload would miss everything that happens afterwards.
import type { ChunkEnd, VerifiedRange } from '../../../consensus/ports/archive.ts';
import type { Timers } from '../../../consensus/ports/timers.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import { acceptLoss, type LostThrough, needsEarlierHistory } from '../accepted-loss.ts';
import { ignoreDamage } from '../archive-errors.ts';
import { ArchiveError } from '../archive-types.ts';
import { isSamePosition } from '../chunk-format.ts';
import type { ArchiveHistory } from '../read/archive-history.ts';
import { ChunkFinder } from '../read/find-chunk.ts';
import type { ChunkRepair } from './chunk-repair.ts';
import { CHUNK_TARGET_BYTES, type ChunkWriter } from './chunk-writer.ts';
import type { WatchedPartition } from './hedged-requests.ts';
import type { PeerReports } from './peer-reports.ts';

/** How long after its last progress a verification remains valid. */
const VALID_MS = 60_000;
/** The limits of one step, after which retention and the peers can use its result. */
const STEP_CHUNKS = 64;
const STEP_BYTES = 4 * CHUNK_TARGET_BYTES;
/** How long a node leaves the work to a peer that makes no progress for it, and how often it asks meanwhile. */
const DEFER_MS = 2_000;
const POLL_MS = 100;

export interface VerifierOptions {
  readonly archive: WatchedPartition;
  readonly writer: ChunkWriter;
  readonly repair: ChunkRepair;
  readonly peers: PeerReports;
  readonly history: Pick<ArchiveHistory, 'read'>;
  readonly timers: Timers;
  /** The first index of the local log. */
  readonly firstIndex: () => number;
  /** The first entry after the unrepairable ranges of the local log. */
  readonly startIndex: () => number;
  readonly lostThrough: LostThrough;
}

export class ChunkVerifier {
  /** The index up to which retention waits for verification, or 0. */
  wanted = 0;
  readonly #options: VerifierOptions;
  #end: ChunkEnd | undefined;
  /** The first index of the local log at each recent step, oldest first. */
  #steps: { readonly from: number; readonly at: number }[] = [];
  #deferredSince: number | undefined;
  /** Invalidates a step that is in progress. */
  #resets = 0;

  constructor(options: VerifierOptions) {
    this.#options = options;
  }

  get range(): VerifiedRange | undefined {
    const now = this.#options.timers.monotonic();
    const from = this.#steps.find(({ at }) => now - at < VALID_MS)?.from;
    return from === undefined || this.#end === undefined ? undefined : { from, end: this.#end };
  }

  /** See `ArchiveProgress.verifiedThrough`. */
  verifiedThrough(through: number): number {
    const index = this.range?.end.last.index ?? 0;
    this.wanted = index < through ? through : 0;
    return Math.min(index, through);
  }

  /** Whether `step` can make progress, given the end of the archive. */
  hasWork(end: ChunkEnd): boolean {
    return this.#nextIndex <= Math.min(this.wanted, end.last.index);
  }

  reset(): void {
    this.#end = undefined;
    this.#steps = [];
    this.#resets++;
  }

  /** Resolves with the pause before the next step, in milliseconds. Calls must not overlap. */
  async step(end: ChunkEnd): Promise<number> {
    const { archive, writer, repair, peers, timers, firstIndex } = this.#options;
    const [resets, from, next] = [this.#resets, firstIndex(), this.#nextIndex];
    const previous = this.range?.end.last.index === next - 1 ? this.range.end : undefined;
    const others = (await peers.askAll()).flatMap(({ node, report }) => (report?.isFailing === false ? [{ node, ...report }] : []));
    const offered = others.find(({ verified }) => verified !== undefined && verified.from <= next && next <= verified.end.last.index);
    if (offered === undefined && others.some(({ node, isVerifying }) => isVerifying && node < peers.self)) {
      this.#deferredSince ??= timers.monotonic();
      if (timers.monotonic() - this.#deferredSince < DEFER_MS) return POLL_MS;
    }
    this.#deferredSince = undefined;
    const reached = (offered?.verified && (await this.#accept(offered.verified.end))) ?? (await this.#read({ next, previous, end }));
    if (reached === undefined) return POLL_MS;
    await writer.compare(reached.last);
    // This comes last: it shows that the chunks belong to an archive that a restore can open.
    await archive.checkIdentity();
    if (resets !== this.#resets || repair.replacing > 0) return POLL_MS;
    const now = timers.monotonic();
    this.#steps = [...(previous === undefined ? [] : this.#steps.filter(({ at }) => now - at < VALID_MS)), { from, at: now }];
    this.#end = reached;
    if (reached.last.index >= this.wanted) this.wanted = 0;
    return 0;
  }

  get #nextIndex(): number {
    return Math.max(this.#options.firstIndex(), (this.range?.end.last.index ?? 0) + 1);
  }

  /** Returns a peer's end if this node finds it in the store too. */
  async #accept(end: ChunkEnd): Promise<ChunkEnd | undefined> {
    const { archive, peers } = this.#options;
    const head = await archive.chunkHead(end.number + 1).catch(ignoreDamage);
    const last = head?.base ?? (await archive.chunk(end.number).catch(ignoreDamage))?.last;
    if (last !== undefined && isSamePosition(last, end.last)) return end;
    peers.distrust();
    return undefined;
  }

  /** Reads chunks from the one with the entry `next` on. Returns the end of the last that continues the others. */
  async #read({ next, previous, end }: { readonly next: number; readonly previous: ChunkEnd | undefined; readonly end: ChunkEnd }) {
    const { archive, timers } = this.#options;
    // The chunks may have been uploaded to a store that takes the place of the archive until the final check.
    await archive.checkIdentity();
    const finder = new ChunkFinder(archive, () => timers.monotonic());
    const first = previous === undefined ? ((await finder.find({ index: next }))?.number ?? 1) : previous.number + 1;
    let reached = previous;
    for (let number = first, bytes = 0; number <= end.number && number < first + STEP_CHUNKS && bytes < STEP_BYTES; number++) {
      const chunk = await archive.chunk(number).catch(ignoreDamage);
      if (chunk === undefined) return (await this.#repair(number, end)) ?? (reached === previous ? undefined : reached);
      if (reached !== undefined && !isSamePosition(reached.last, chunk.base)) {
        this.#end = undefined;
        return await this.#repair(reached.number, end);
      }
      if (reached === undefined) await this.#checkPrecedingEntries(chunk.base);
      reached = { number, last: chunk.last };
      bytes += chunk.bytes;
      if (chunk.last.index >= this.wanted) break;
    }
    return reached;
  }

  /** Returns the end of a hole whose loss the operator has accepted, and throws for any other hole. */
  async #repair(number: number, end: ChunkEnd): Promise<ChunkEnd | undefined> {
    const { repair } = this.#options;
    const hole = await repair.run(number, end);
    const failure = hole && repair.failureOf(hole);
    if (failure !== undefined) throw failure;
    return hole && { number: hole.last, last: hole.through };
  }

  /** Throws `GAP` if the local log has entries before `start`, the start of the archive, that no earlier one holds. */
  async #checkPrecedingEntries(start: LogBase): Promise<void> {
    const { archive, writer, history, startIndex, lostThrough } = this.#options;
    const first = startIndex();
    if (first > start.index || !needsEarlierHistory(start, lostThrough)) return;
    try {
      for (let from = first; from <= start.index; ) {
        const last = (await history.read({ from, to: start.index, bytesMax: CHUNK_TARGET_BYTES, ignoresPacks: true })).at(-1);
        if (last === undefined) throw new Error(`entry ${from} is not readable`);
        await writer.compare(last);
        from = last.index + 1;
      }
    } catch (cause) {
      throw new ArchiveError('GAP', {
        what: `the archive of partition ${archive.partition} was started without entries ${first} to ${start.index}, so this node keeps its whole log (${messageOf(cause)})`,
        next: `To archive them, set archive.url to a new, empty location on all nodes, starting with this one. ${acceptLoss(archive.partition, start)}`,
        cause,
      });
    }
  }
}
