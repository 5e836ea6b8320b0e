// Runs one kind of background work, one attempt at a time, with exponential backoff after failures. It has no timer:
// its owner polls `isReady`.
import type { Timers } from '../../../consensus/ports/timers.ts';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { ArchiveError } from '../archive-types.ts';

const BACKOFF_MS_MIN = 250;
/** The retry interval of a failure that needs an operator. */
const OPERATOR_RETRY_MS = 5_000;

export interface LaneOptions {
  readonly timers: Timers;
  readonly backoffMsMax: number;
  /** Called after every attempt, with its failure if it had one. */
  readonly onSettled: (failure: ArchiveError | undefined) => void;
}

export class Lane {
  /** The failure of the last attempt. */
  failure: ArchiveError | undefined;
  isRunning = false;
  readonly #options: LaneOptions;
  #backoffMs = 0;
  #notBefore = Number.NEGATIVE_INFINITY;

  constructor(options: LaneOptions) {
    this.#options = options;
  }

  get isReady(): boolean {
    return !this.isRunning && this.#options.timers.monotonic() >= this.#notBefore;
  }

  /** Delays the next attempt, or with 0 ends a delay. */
  pause(ms: number): void {
    this.#notBefore = this.#options.timers.monotonic() + ms;
  }

  run(attempt: () => Promise<void>): void {
    this.isRunning = true;
    // Every outcome is reported through `onSettled`.
    void attempt().then(
      () => this.#settle(undefined),
      (error: unknown) => this.#settle(failureOf(error)),
    );
  }

  #settle(failure: ArchiveError | undefined): void {
    this.isRunning = false;
    this.failure = failure;
    this.#backoffMs = failure === undefined ? 0 : Math.min(this.#options.backoffMsMax, Math.max(BACKOFF_MS_MIN, 2 * this.#backoffMs));
    if (failure !== undefined) this.pause(failure.code === 'STORE' ? this.#backoffMs : Math.max(this.#backoffMs, OPERATOR_RETRY_MS));
    this.#options.onSettled(failure);
  }
}

/** No failure of archiving may stop the node, so errors of the local log are reported and retried too. */
function failureOf(error: unknown): ArchiveError {
  if (error instanceof ArchiveError) return error;
  return new ArchiveError('STORE', { what: messageOf(error), next: 'Check the store and the disk of this node.', cause: error });
}
