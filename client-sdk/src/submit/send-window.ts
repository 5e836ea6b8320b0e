// Limits the calls in flight while they queue at the leader. The others wait in the client, where they cost the leader
// nothing. Like TCP's BBR, it distinguishes a queue from slow commits by measuring a round trip with few calls in
// flight (docs/internals/overload.md).

import { TICK_MS } from '../cluster/ticker.ts';

const SECOND_MS = 1_000;
/** The smallest window. A client with fewer calls is never limited. */
const CALLS_MIN = 64;
/** The rate of results is measured over this many seconds. */
const RATE_SECONDS = 5;
/** The window holds the results of twice the shortest round trip, within these bounds. */
const TARGET_MS = { min: 500, max: 5_000 };
/** Until that round trip is measured, it holds the results of this time. */
const PROBING_TARGET_MS = TARGET_MS.min / 2;

/** The calls of one stream. */
export interface CallCounts {
  readonly sent: number;
  readonly outstanding: number;
}

/** A round trip that is being measured. It ends when the stream has more responses than `sentBefore`. */
interface Probe {
  readonly sentBefore: number;
  /** It began after its call was sent, as for the end of a burst, so it can only show that the round trip is long. */
  readonly isPartial: boolean;
  elapsedMs: number;
}

export class SendWindow {
  /** The results and the age of the current second, and the results of earlier ones, latest first. */
  #second = { results: 0, elapsedMs: 0 };
  readonly #rates: number[] = [];
  #hasResultsInTick = false;
  #probe: Probe | undefined;
  /** `undefined` while it is being measured again. */
  #shortestMs: number | undefined = 0;
  /** A refusal reveals nothing about the rate, so it only halves the calls in flight. */
  #sizeAfterRefusal = 0;
  /** How long the limit has lasted on this stream, or `undefined` without a limit. */
  #limitedMs: number | undefined;

  get isLimited(): boolean {
    return this.#limitedMs !== undefined;
  }

  /** The calls that may be in flight under the limit. */
  get size(): number {
    const perSecond = Math.max(this.#second.results, ...this.#rates);
    return Math.max(CALLS_MIN, this.#sizeAfterRefusal, Math.ceil((perSecond * this.#targetMs) / SECOND_MS));
  }

  get #targetMs(): number {
    if (this.#shortestMs === undefined) return PROBING_TARGET_MS;
    return Math.min(TARGET_MS.max, Math.max(TARGET_MS.min, 2 * this.#shortestMs));
  }

  limit(): void {
    this.#limitedMs ??= 0;
  }

  lift(): void {
    this.#limitedMs = undefined;
  }

  onNewStream(): void {
    this.#probe = undefined;
    if (this.isLimited) this.#limitedMs = 0;
  }

  beforeSend({ sent }: CallCounts): void {
    if (this.#probe?.isPartial !== false) this.#probe = { sentBefore: sent, isPartial: false, elapsedMs: 0 };
  }

  /** Counts results that end their calls. */
  onResults(count: number): void {
    this.#second.results += count;
    this.#hasResultsInTick = true;
  }

  onOverloaded({ outstanding }: CallCounts): void {
    this.#sizeAfterRefusal = Math.ceil(outstanding / 2);
    this.limit();
  }

  /** Once a second, returns the results per second, if the limit has lasted long enough for that to be the capacity. */
  onTick(calls: CallCounts): number | undefined {
    this.#advanceProbe(calls);
    this.#hasResultsInTick = false;
    if (this.#limitedMs !== undefined) this.#limitedMs += TICK_MS;
    this.#second.elapsedMs += TICK_MS;
    if (this.#second.elapsedMs < SECOND_MS) return undefined;
    if (this.#rates.unshift(this.#second.results) > RATE_SECONDS) this.#rates.pop();
    this.#second = { results: 0, elapsedMs: 0 };
    if ((this.#limitedMs ?? 0) < RATE_SECONDS * SECOND_MS) return undefined;
    return this.#rates.reduce((sum, rate) => sum + rate) / RATE_SECONDS;
  }

  #advanceProbe({ sent, outstanding }: CallCounts): void {
    if (outstanding > 0 && !this.isLimited) this.#probe ??= { sentBefore: sent - 1, isPartial: true, elapsedMs: 0 };
    const probe = this.#probe;
    if (probe === undefined) return;
    probe.elapsedMs += TICK_MS;
    if (this.#shortestMs !== undefined && this.#hasResultsInTick && probe.elapsedMs > 2 * this.#targetMs) {
      this.#shortestMs = undefined;
      this.#sizeAfterRefusal = 0;
      this.#probe = undefined;
      this.limit();
    } else if (sent - outstanding > probe.sentBefore) {
      if (!probe.isPartial) this.#shortestMs = Math.min(this.#shortestMs ?? probe.elapsedMs, probe.elapsedMs);
      this.#probe = undefined;
    }
  }
}
