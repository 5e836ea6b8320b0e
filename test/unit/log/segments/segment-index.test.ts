// The index of entry positions: any number of positions, damage without positions, and the terms known for damaged
// entries.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { SEAL_INDEX_STEP_BYTES } from '../../../../consensus/vocabulary/limits.ts';
import type { LogEnd } from '../../../../log/format/log-end.ts';
import { type LocatedEntry, SegmentIndex } from '../../../../log/segments/segment-index.ts';

const digest = new Uint8Array(32);

function end(index: number, term: number): LogEnd {
  return { lastIndex: index, lastTerm: term, nextOffset: 1 + index * 3, lastDigest: digest };
}

/** Entries of 1,000 bytes and 3 transactions. */
function entry(index: number, term = 1): LocatedEntry {
  const position = 4096 + index * 1000;
  return {
    index,
    type: 'batch',
    position,
    firstOffset: index * 3 - 2,
    endPosition: position + 1000,
    timestamp: index,
    end: end(index, term),
  };
}

describe('a sparse index', () => {
  test('has a position about every 16 KiB, and locates any entry and offset of a large segment', () => {
    const index = new SegmentIndex(end(0, 0));
    const count = 4000;
    for (let at = 1; at <= count; at++) index.add(entry(at));
    const step = Math.floor(SEAL_INDEX_STEP_BYTES / 1000);
    assert.equal(index.locations.length, Math.ceil(count / step));
    assert.deepEqual(
      index.locations,
      Array.from({ length: index.locations.length }, (_, place) => {
        const { index: first, position, firstOffset } = entry(1 + place * step);
        return { index: first, position, firstOffset };
      }),
    );
    for (let at = 1; at <= count; at++) {
      const first = 1 + Math.floor((at - 1) / step) * step;
      assert.equal(index.locationBefore(at)?.index, first);
      assert.equal(index.locationBeforeOffset(at * 3)?.index, first);
      assert.equal(index.boundAfter(at), Math.min(entry(first + step).position, index.endPosition));
      assert.equal(index.locationUpTo(entry(at).position)?.index, first);
      assert.equal(index.locationAfter(at)?.index, first + step <= count ? first + step : undefined);
    }
    assert.equal(index.locationUpTo(entry(1).position - 1), undefined);
  });

  test('has a position after damage, and none in leading damage', () => {
    const index = new SegmentIndex(end(10, 1));
    for (const at of [13, 14, 20]) index.add(entry(at));
    assert.deepEqual(
      index.locations.map((place) => place.index),
      [13, 20],
    );
    assert.deepEqual(
      [11, 12, 13, 19, 20].map((at) => index.locationBefore(at)?.index),
      [undefined, undefined, 13, 13, 20],
    );
    assert.equal(index.locationBeforeOffset(entry(12).firstOffset), undefined);
  });

  test('lists its membership entries, also for a subrange, and those found by a rescan of the segment', () => {
    const index = new SegmentIndex(end(10, 1));
    const membership = (at: number): LocatedEntry => ({ ...entry(at), type: 'membership' });
    for (const at of [11, 12, 15]) index.add(at === 12 ? entry(at) : membership(at));
    assert.deepEqual(index.memberships, [11, 15]);
    assert.deepEqual(index.cutTo(end(14, 1), 5000).memberships, [11]);
    assert.deepEqual(index.cutTo(end(15, 1), 5000).memberships, [11, 15]);
    index.extendTo(end(20, 1));
    assert.deepEqual(index.memberships, [11, 15], 'of damage nothing is known');
    const read = new SegmentIndex(end(10, 1));
    for (const at of [13, 15, 20]) read.add(membership(at));
    index.mergeMemberships(read.memberships);
    assert.deepEqual(index.memberships, [11, 13, 15, 20]);
    const { start, endPosition, lastTimestamp, termRuns, locations, memberships } = index;
    const copy = SegmentIndex.of({ start, end: index.end, endPosition, lastTimestamp, termRuns, locations, memberships });
    copy.add(membership(21));
    assert.deepEqual([copy.memberships.length, index.memberships.length], [5, 4], 'a copy of its own');
  });

  test('keeps the known data of damaged entries when others are rewritten, bounded by the surrounding terms', () => {
    const known = new SegmentIndex(end(10, 0));
    for (const [at, term] of [
      [11, 1],
      [12, 2],
      [14, 4],
      [18, 5],
    ] as const)
      known.add({ ...entry(at, term), type: 'membership' });
    const anew = (...sound: readonly (readonly [number, number])[]) => {
      const index = new SegmentIndex(end(10, 0));
      for (const [at, term] of sound) index.add(entry(at, term));
      index.extendTo(end(20, 5));
      return index;
    };
    const all = [11, 12, 13, 14, 15, 16, 17, 18, 19, 20];
    const index = anew([15, 4], [20, 5]);
    index.adoptDamagedTerms(known, [
      { from: 11, to: 14 },
      { from: 16, to: 19 },
    ]);
    assert.deepEqual(
      all.map((at) => index.termAt(at)),
      [1, 2, 2, 4, 4, 4, 4, 5, 5, 5],
    );
    assert.deepEqual(index.memberships, [11, 12, 14, 18]);
    // The earlier terms were guesses.
    const lower = anew([15, 1], [16, 5]);
    lower.adoptDamagedTerms(known, [
      { from: 11, to: 14 },
      { from: 17, to: 20 },
    ]);
    assert.deepEqual(
      all.map((at) => lower.termAt(at)),
      [1, 1, 1, 1, 1, 5, 5, 5, 5, 5],
    );
    assert.deepEqual(lower.termRuns, [
      { firstIndex: 11, term: 1 },
      { firstIndex: 16, term: 5 },
    ]);
  });

  test('keeps the known data of split damage when the entries after it are rewritten', () => {
    const known = new SegmentIndex(end(10, 1));
    for (const [at, term] of [
      [11, 2],
      [14, 3],
      [17, 4],
    ] as const)
      known.add(entry(at, term));
    const index = new SegmentIndex(end(10, 1));
    index.add(entry(18, 4));
    index.adoptDamagedTerms(known, [
      { from: 11, to: 13 },
      { from: 14, to: 15 },
      { from: 16, to: 17 },
    ]);
    assert.deepEqual(
      [11, 12, 13, 14, 15, 16, 17, 18].map((at) => index.termAt(at)),
      [2, 2, 2, 3, 3, 3, 4, 4],
    );
  });

  test('adopts the terms of reread entries, and keeps those of later appends', () => {
    const index = new SegmentIndex(end(10, 1));
    index.extendTo(end(14, 3));
    for (const [at, term] of [
      [15, 3],
      [16, 4],
      [17, 4],
    ] as const)
      index.add(entry(at, term));
    const terms = () => [11, 12, 13, 14, 15, 16, 17].map((at) => index.termAt(at));
    assert.deepEqual(terms(), [1, 1, 1, 3, 3, 4, 4], 'a guess');
    const readTo = (last: number) => {
      const read = new SegmentIndex(end(10, 1));
      const of = new Map([
        [11, 2],
        [12, 2],
        [13, 3],
        [14, 3],
        [15, 3],
        [16, 4],
      ]);
      for (const [at, term] of of) if (at <= last) read.add(entry(at, term));
      return read;
    };
    index.adoptTerms(readTo(15), []);
    assert.deepEqual(terms(), [2, 2, 3, 3, 3, 4, 4]);
    index.adoptTerms(readTo(16), []);
    assert.deepEqual(terms(), [2, 2, 3, 3, 3, 4, 4]);
    assert.deepEqual(
      index.termRuns.map(({ firstIndex }) => firstIndex),
      [11, 13, 16],
    );
  });

  test('assigns leading damaged entries the previous term, or the next term if there is none', () => {
    for (const [before, term] of [
      [4, 4],
      [0, 5],
    ] as const) {
      const index = new SegmentIndex(end(10, before));
      index.add(entry(12, 5));
      assert.deepEqual([index.termAt(10), index.termAt(11), index.termAt(12)], [before, term, 5]);
      const lost = new SegmentIndex(end(10, before));
      lost.extendTo(end(12, 5));
      assert.deepEqual([lost.termAt(11), lost.locations, lost.end.lastIndex], [term, [], 12]);
    }
  });
});
