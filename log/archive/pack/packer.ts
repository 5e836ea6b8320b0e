// Writes the derived objects of one partition in the background, while this node leads it: first the packs, and then
// the stored balances. Nothing depends on them, so a failure to write them is only reported.
import type { ArchivedHistory, ArchiveProgress, ChunkEnd } from '../../../consensus/ports/archive.ts';
import type { Cancel, Timers } from '../../../consensus/ports/timers.ts';
import type { LostThrough } from '../accepted-loss.ts';
import type { Archive } from '../archive-types.ts';
import { Lane } from '../write/lane.ts';
import { BalancesWriter } from './balances-writer.ts';
import { type JobContext, PACK_LIMITS, type PackedService, type PackerEvent, type PackLimits } from './pack-job.ts';
import type { PackPacer, Work } from './pack-pacer.ts';
import { PackWriter } from './pack-writer.ts';

const TICK_MS = 1_000;
const BACKOFF_MS_MAX = 300_000;
/** Shorter pauses are added to the next one, because a timer is not that precise. */
const PAUSE_MS_MIN = 4;

export interface PackerOptions {
  readonly partition: number;
  readonly timers: Timers;
  /** Called only after the archiver has opened the archive. */
  readonly open: () => Promise<Archive>;
  readonly archiver: Pick<ArchiveProgress, 'report'>;
  readonly history: ArchivedHistory;
  readonly lostThrough: LostThrough;
  readonly pacer: PackPacer;
  readonly observe: (event: PackerEvent) => void;
  readonly limits?: PackLimits;
}

export class Packer {
  readonly #options: PackerOptions;
  readonly #lane: Lane;
  readonly #packs = new PackWriter();
  readonly #balances = new BalancesWriter();
  /** `undefined` before `start` and after `close`. */
  #service: PackedService | undefined;
  #cancelTick: Cancel | undefined;
  #endPause: (() => void) | undefined;
  #reviewAt = Number.NEGATIVE_INFINITY;

  constructor(options: PackerOptions) {
    const { timers, observe } = options;
    this.#options = options;
    this.#lane = new Lane({
      timers,
      backoffMsMax: BACKOFF_MS_MAX,
      onSettled: (failure) => failure !== undefined && this.#isLeader && observe({ kind: 'packing-failed', why: failure.message }),
    });
  }

  start(service: PackedService): void {
    const { timers, pacer } = this.#options;
    this.#service = service;
    pacer.watch(() => service.status().appliedOffset);
    this.#cancelTick = timers.every(TICK_MS, () => this.#tick(service));
  }

  /** Does not wait for requests in progress. The owner of the store aborts them. */
  close(): void {
    this.#service = undefined;
    this.#cancelTick?.();
    this.#endPause?.();
  }

  get #isLeader(): boolean {
    return this.#service?.status().role === 'leader';
  }

  #tick(service: PackedService): void {
    const { end, isFailing } = this.#options.archiver.report(0);
    // Another leader may write packs meanwhile.
    if (!this.#isLeader) this.#packs.reset();
    else if (end !== undefined && !isFailing && this.#lane.isReady) this.#lane.run(() => this.#writeDue(service, end));
  }

  async #writeDue(service: PackedService, end: ChunkEnd): Promise<void> {
    const { partition, timers, open, history, lostThrough, observe, limits = PACK_LIMITS } = this.#options;
    const archive = await open();
    const context: JobContext = {
      limits,
      archive: archive.partition(partition),
      history,
      service,
      lostThrough,
      checkIdentity: () => archive.checkIdentity(),
      pause: (work) => this.#pause(work),
      observe,
    };
    const isReviewDue = timers.monotonic() >= this.#reviewAt;
    if (isReviewDue) this.#packs.reset();
    while (await this.#packs.maybeWrite(context, end)) await this.#pause({ chunks: 1 });
    if (isReviewDue && (await this.#balances.writeAll(context, end))) this.#reviewAt = timers.monotonic() + limits.reviewMs;
  }

  async #pause(work: Work): Promise<void> {
    const { timers, pacer } = this.#options;
    const ms = pacer.charge(work);
    if (ms >= PAUSE_MS_MIN && this.#isLeader) {
      await new Promise<void>((resolve) => {
        const cancel = timers.after(ms, resolve);
        this.#endPause = () => {
          cancel();
          resolve();
        };
      });
    }
    if (!this.#isLeader) throw new Error('this node no longer leads the partition');
  }
}
