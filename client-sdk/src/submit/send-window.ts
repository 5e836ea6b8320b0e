// Limits the calls in flight while a partition cannot keep up, to about what it completes in half a second. The others
// wait in the client, where they cost the leader nothing (docs/internals/overload.md).

import { TICK_MS } from '../cluster/ticker.ts';

/** The smallest window. A client with fewer calls is never limited. */
const CALLS_MIN = 64;
/** The window is the results of this many ticks. Ticks without results do not count, so slow commits widen it. */
const SAMPLE_TICKS = 10;
/** Older results never count. A stream is replaced if its commits take this long. */
const HISTORY_TICKS = 2_000 / TICK_MS;
/** The partition cannot keep up if it has fewer results in this time than there were calls in flight at its start. */
const PERIOD_TICKS = 1_000 / TICK_MS;
/** A backlog that lasts for this many ticks with results is not merely the remainder of an outage. */
const SUSTAINED_TICKS = 2 * SAMPLE_TICKS;
/** The window is sent in this many messages. The results of a few large ones would look like slow commits. */
const WINDOW_MESSAGES = 2 * SAMPLE_TICKS;

interface Tick {
  readonly results: number;
  /** At the end of the tick. */
  readonly inFlight: number;
}

export class SendWindow {
  /** The results of the current tick. */
  #results = 0;
  /** The latest tick comes first. */
  readonly #history: Tick[] = [];
  /** The ticks with results since the limit began, or `undefined` without a limit. */
  #limitedTicks: number | undefined;

  get isLimited(): boolean {
    return this.#limitedTicks !== undefined;
  }

  get isSustained(): boolean {
    return (this.#limitedTicks ?? 0) >= SUSTAINED_TICKS;
  }

  /** The calls that may be in flight under the limit. */
  get size(): number {
    const samples = this.#history.filter(({ results }) => results > 0).slice(0, SAMPLE_TICKS);
    return Math.max(CALLS_MIN, this.#results + resultsIn(samples));
  }

  /** The calls that the next message may have under the limit. It is at most 0 if the window is full. */
  room(inFlight: number): number {
    const { size } = this;
    return Math.min(size - inFlight, Math.ceil(size / WINDOW_MESSAGES));
  }

  limit(): void {
    this.#limitedTicks ??= 0;
  }

  lift(): void {
    this.#limitedTicks = undefined;
  }

  /** Counts results that end their calls. */
  addResults(count: number): void {
    this.#results += count;
  }

  onTick(inFlight: number): void {
    const [history, results] = [this.#history, this.#results];
    this.#results = 0;
    if (history.unshift({ results, inFlight }) > HISTORY_TICKS) history.pop();
    if (results === 0) return;
    if (this.#limitedTicks !== undefined) this.#limitedTicks++;
    else if (resultsIn(history.slice(0, PERIOD_TICKS)) < (history[PERIOD_TICKS]?.inFlight ?? 0)) this.limit();
  }
}

function resultsIn(ticks: readonly Tick[]): number {
  return ticks.reduce((sum, { results }) => sum + results, 0);
}
