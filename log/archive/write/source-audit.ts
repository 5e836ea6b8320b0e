// The audit of a restored node without an archive of its own: its history before the log is only in earlier archives.
import type { ArchiveStatus } from '../../../consensus/ports/archive.ts';
import type { Cancel, Timers } from '../../../consensus/ports/timers.ts';
import type { LogBase } from '../../../consensus/vocabulary/types.ts';
import type { ArchiveError } from '../archive-types.ts';
import type { FailedReads } from '../read/failed-reads.ts';
import type { EarlierAudit } from './earlier-audit.ts';
import { Lane } from './lane.ts';

const POLL_MS = 200;
/** The pause after each step, except during the first pass. */
const STEP_MS = 30_000;
const BACKOFF_MS_MAX = 5_000;

export interface SourceAuditOptions {
  readonly url: string;
  readonly earlier: EarlierAudit;
  readonly failedReads: FailedReads;
  readonly timers: Timers;
  readonly onFailed: (error: ArchiveError) => void;
}

export class SourceAudit {
  readonly #options: SourceAuditOptions;
  readonly #lane: Lane;
  #failure: ArchiveError | undefined;
  #failures = 0;
  #isFirstPass = true;
  #auditAt = Number.NEGATIVE_INFINITY;
  #cancel: Cancel | undefined;

  constructor(options: SourceAuditOptions) {
    this.#options = options;
    this.#lane = new Lane({ timers: options.timers, backoffMsMax: BACKOFF_MS_MAX, onSettled: (failure) => this.#handleSettled(failure) });
  }

  start(logBase: () => LogBase): void {
    const poll = (): void => {
      if (this.#lane.isReady && (this.#isAuditDue || this.#options.failedReads.isDue)) this.#lane.run(() => this.#step(logBase()));
    };
    this.#cancel = this.#options.timers.every(POLL_MS, poll);
    poll();
  }

  /** `undefined` unless the audit fails, because the node does not archive. */
  status(): ArchiveStatus | undefined {
    if (this.#failure === undefined) return undefined;
    const failure = { code: 'UNRESTORABLE', message: `${this.#failure.message}. ${this.#failure.next}` } as const;
    const unknown = { offset: undefined, restorableOffset: undefined, snapshotOffset: undefined };
    return { url: this.#options.url, ...unknown, lagMs: 0, failure, failures: this.#failures, uploadedBytes: 0 };
  }

  close(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  get #isAuditDue(): boolean {
    return this.#options.timers.monotonic() >= this.#auditAt;
  }

  async #step(base: LogBase): Promise<void> {
    const { earlier, failedReads, timers, onFailed } = this.#options;
    if (this.#isAuditDue) {
      if (await earlier.step(base)) this.#isFirstPass = false;
      if (!this.#isFirstPass) this.#auditAt = timers.monotonic() + STEP_MS;
    }
    await failedReads.check({ onTransient: onFailed });
  }

  #handleSettled(failure: ArchiveError | undefined): void {
    // Closing aborts the request in progress.
    if (this.#cancel === undefined) return;
    if (failure !== undefined) this.#failures++;
    if (failure !== undefined && failure.message !== this.#failure?.message) this.#options.onFailed(failure);
    this.#failure = failure;
  }
}
