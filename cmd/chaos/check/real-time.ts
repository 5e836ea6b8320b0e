// Relates the times of calls to offsets: which offsets were certainly committed before a call started, and which were
// certainly not yet requested when it ended.
import type { Call } from '../record/calls.ts';
import { countWhile } from './timeline.ts';

/** Times from different clocks are ordered only if they differ by more than this. */
export const CLOCK_TOLERANCE_MS = 100;

export interface Moment {
  readonly time: number;
  /** The clock that measured the time. Without one, the tolerance always applies. */
  readonly clock: string | undefined;
}

export interface Mark {
  readonly offset: number;
  readonly call: Call;
}

/** Marks whose times and offsets both increase. Any other mark is redundant and is dropped. */
class MonotonicMarks {
  readonly #times: number[] = [];
  readonly #marks: Mark[] = [];

  add(time: number, mark: Mark): void {
    if (time < (this.#times.at(-1) ?? -Infinity) || mark.offset <= (this.#marks.at(-1)?.offset ?? -Infinity)) return;
    this.#times.push(time);
    this.#marks.push(mark);
  }

  before(time: number): Mark | undefined {
    return this.#marks[countWhile(this.#times, (other) => other < time) - 1];
  }

  after(time: number): Mark | undefined {
    return this.#marks[countWhile(this.#times, (other) => other <= time)];
  }
}

/** For `highestBefore`, add the marks in order of time. For `lowestAfter`, add them in order of offset. */
export class Frontier {
  readonly #all = new MonotonicMarks();
  readonly #byClock = new Map<string | undefined, MonotonicMarks>();

  add({ time, clock }: Moment, mark: Mark): void {
    this.#all.add(time, mark);
    if (clock === undefined) return;
    const own = this.#byClock.get(clock) ?? new MonotonicMarks();
    this.#byClock.set(clock, own);
    own.add(time, mark);
  }

  /** The mark with the highest offset among those that are certainly earlier. */
  highestBefore({ time, clock }: Moment): Mark | undefined {
    const [own, any] = [this.#byClock.get(clock)?.before(time), this.#all.before(time - CLOCK_TOLERANCE_MS)];
    return (own?.offset ?? -Infinity) >= (any?.offset ?? -Infinity) ? own : any;
  }

  /** The mark with the lowest offset among those that are certainly later. */
  lowestAfter({ time, clock }: Moment): Mark | undefined {
    const [own, any] = [this.#byClock.get(clock)?.after(time), this.#all.after(time + CLOCK_TOLERANCE_MS)];
    return (own?.offset ?? Infinity) <= (any?.offset ?? Infinity) ? own : any;
  }
}
