// The runs of one manifest, arranged for reads. A lookup considers every run outside the levels, and one run of each
// level, because the ranges of ids within a level are disjoint.

import type { RangeRead } from '../../consensus/ports/key-index.ts';
import { type KeyRange, spansOverlap } from '../../consensus/ports/key-transfer.ts';
import { assert } from '../../consensus/vocabulary/assert.ts';
import { compareIds, type KeyRows } from '../../consensus/vocabulary/key-rows.ts';
import { concatRows, mergeAsTree } from './row-streams.ts';
import type { Placement, RunInfo } from './run-manifest.ts';

const PAGE_RUNS_MAX = 16;

interface Listed {
  readonly info: RunInfo;
}

export function placementOf({ info }: Listed): Placement {
  return info.placement as Placement;
}

/** Immutable, so a reader can keep it. */
export class RunSet<Run extends Listed> {
  readonly all: readonly Run[];
  /** The runs that can have any id. */
  readonly unleveled: readonly Run[];
  /** Level 1 comes first. A level may be empty, and its runs are sorted by id. */
  readonly levels: readonly (readonly Run[])[];

  constructor(all: readonly Run[]) {
    this.all = all;
    this.unleveled = all.filter(({ info }) => info.placement === undefined);
    const depth = all.reduce((deepest, { info }) => Math.max(deepest, info.placement?.level ?? 0), 0);
    this.levels = Array.from({ length: depth }, (_, at) => sorted(all.filter(({ info }) => info.placement?.level === at + 1)));
  }

  /** The runs in the levels whose range contains the id. */
  leveledAt(id: Uint8Array): Run[] {
    return this.levels.flatMap((level) => overlapping(level, { first: id, last: id }));
  }

  /** Shortens a read to one run of each level, and returns the runs that it needs. */
  select(wanted: RangeRead): { readonly read: RangeRead; readonly runs: readonly Run[] } {
    const within = (level: readonly Run[], { from, to }: RangeRead): Run[] =>
      overlapping(level, { first: from, last: to }).filter((run) => compareIds(placementOf(run).first, 0, to, 0) < 0);
    const read = { ...wanted };
    for (const level of this.levels) {
      const runs = within(level, read);
      if (runs.length < 2) continue;
      if (read.isDescending) read.from = placementOf(runs.at(-1) as Run).first;
      else read.to = placementOf(runs[1] as Run).first;
    }
    return { read, runs: this.unleveled.concat(...this.levels.map((level) => within(level, read))) };
  }

  /** Shortens a range to a few runs of each level, so that a page does not retain and sort all of them. */
  lastIdOfPage({ first, last }: KeyRange): Uint8Array {
    const ends = this.levels.flatMap((level) => level[firstReaching(level, first, 0) + PAGE_RUNS_MAX - 1] ?? []);
    return ends.map((run) => placementOf(run).last).reduce((least, id) => (compareIds(id, 0, least, 0) < 0 ? id : least), last);
  }

  /** The runs that can have rows of the range. */
  within(range: KeyRange): RunSet<Run> {
    const runs = this.unleveled.concat(...this.levels.map((level) => overlapping(level, range)));
    return new RunSet(runs.filter(({ info }) => spansOverlap(info.span, range)));
  }

  /** All rows in order. It reads one run of each level at a time. */
  rows(rowsOf: (run: Run) => AsyncIterable<KeyRows>): AsyncIterable<KeyRows> {
    return mergeAsTree([...this.unleveled.map(rowsOf), ...this.levels.map((level) => concatRows(level.map(rowsOf)))]);
  }
}

/** The runs of a level that have a part of this inclusive range. */
export function overlapping<Run extends Listed>(level: readonly Run[], { first, last }: Pick<Placement, 'first' | 'last'>): Run[] {
  const start = firstReaching(level, first, 0);
  let end = start;
  while (end < level.length && compareIds(placementOf(level[end] as Run).first, 0, last, 0) <= 0) end++;
  return level.slice(start, end);
}

/** The position of the first run of a level whose last id is not below the id at byte `at`. */
export function firstReaching(level: readonly Listed[], ids: Uint8Array, at: number): number {
  let low = 0;
  for (let high = level.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (compareIds(placementOf(level[middle] as Listed).last, 0, ids, at) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

function sorted<Run extends Listed>(level: Run[]): Run[] {
  level.sort((left, right) => compareIds(placementOf(left).first, 0, placementOf(right).first, 0));
  const isDisjoint = level.every(
    (run, at) => at === 0 || compareIds(placementOf(level[at - 1] as Run).last, 0, placementOf(run).first, 0) < 0,
  );
  assert(isDisjoint, 'the runs of a level have disjoint ranges');
  return level;
}
