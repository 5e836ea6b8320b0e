// The value of an account or a list at every offset, and the search for an offset that matches all values of a read.

import { countLeading } from '../../../consensus/vocabulary/binary-search.ts';

/** A balance, or the fingerprint of a list. */
export type Value = bigint | number;

/** A value that was read, with the timeline against which it is checked. */
export interface Observation {
  readonly name: string;
  readonly timeline: Timeline;
  readonly value: Value;
}

/** The number of leading elements of a sorted list that satisfy the predicate. */
export function countWhile(sorted: readonly number[], predicate: (element: number) => boolean): number {
  return countLeading(sorted.length, (at) => predicate(sorted[at] as number));
}

export class Timeline {
  readonly #offsets = [0];
  readonly #values: Value[];

  constructor(initial: Value) {
    this.#values = [initial];
  }

  /** Offsets must increase. */
  set(offset: number, value: Value): void {
    if (value === this.#values.at(-1)) return;
    this.#offsets.push(offset);
    this.#values.push(value);
  }

  /** The first offset in the range at which the timeline has `value`. */
  find(value: Value, range: { readonly from: number; readonly to: number }): number | undefined {
    for (let at = Math.max(0, this.#countUpTo(range.from) - 1); (this.#offsets[at] ?? Infinity) <= range.to; at++) {
      if (this.#values[at] === value) return Math.max(range.from, this.#offsets[at] as number);
    }
    return undefined;
  }

  /** The first offset after `offset` at which the value changes, or infinity. */
  changeAfter(offset: number): number {
    return this.#offsets[this.#countUpTo(offset)] ?? Infinity;
  }

  /** The offset of the last change to `value` at or before `offset`, or else of the first such change after it. */
  nearest(value: Value, offset: number): number | undefined {
    const at = this.#values.lastIndexOf(value, this.#countUpTo(offset) - 1);
    return this.#offsets[at === -1 ? this.#values.indexOf(value) : at];
  }

  #countUpTo(offset: number): number {
    return countWhile(this.#offsets, (other) => other <= offset);
  }
}

/** The first offset in the range at which all observations hold. This is a leapfrog join. */
export function firstMatch(
  observations: readonly Observation[],
  range: { readonly from: number; readonly to: number },
): number | undefined {
  if (range.from > range.to) return undefined;
  let offset = range.from;
  for (let agreed = 0, at = 0; agreed < observations.length; at = (at + 1) % observations.length) {
    const { timeline, value } = observations[at] as Observation;
    const next = timeline.find(value, { from: offset, to: range.to });
    if (next === undefined) return undefined;
    agreed = next === offset ? agreed + 1 : 1;
    offset = next;
  }
  return offset;
}
