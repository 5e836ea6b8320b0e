// Bit rot in synced data is detected, reported as a range between two digests, skipped by reads, and repaired from
// other copies. It never shortens the log.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { DamagedEntriesError } from '../../../../consensus/ports/errors.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { corruptInPlace, firstIndexOf, flip, isRepairedFrom, rangeOf, rangesOf, sealed } from '../../../support/damaged-log.ts';
import {
  assertSameEntries,
  damage,
  diskWith,
  entriesAfter,
  FIRST_SEGMENT,
  layoutOf,
  openLog,
  PARTITION,
  readAll,
  reopen,
} from '../../../support/log-fixture.ts';

describe('bit rot in the newest segment, before its last write', () => {
  const appends = [entriesAfter(undefined, { term: 1, sizes: [0, 100] })];
  appends.push(entriesAfter(appends[0]?.[1], { term: 2, sizes: [700, 40] }));
  appends.push(entriesAfter(appends[1]?.[1], { term: 3, sizes: [300, 900, 400] }));
  const entries = appends.flat();
  const [, second] = layoutOf(appends);
  assert.ok(second !== undefined);

  const PAYLOAD = 'the payload of an entry does not match its checksum';
  for (const [what, at, from, to, why] of [
    ['the payload of an entry', (second.frames[0] ?? 0) + 96 + 5, 3, 3, PAYLOAD],
    ['the header of a frame', (second.frames[0] ?? 0) + 30, 3, 3, 'the header of a frame does not match its checksum'],
    ['the last entry of a write', (second.frames[1] ?? 0) + 100, 4, 4, PAYLOAD],
  ] as const) {
    test(`${what} is reported with its cause as damage between two digests, and is repaired`, async () => {
      const disk = await diskWith(appends);
      damage(disk, FIRST_SEGMENT, (bytes) => flip(bytes, at));
      const log = await openLog(disk);
      assert.equal(log.lastIndex, 7);
      assert.deepEqual(rangesOf(log), [rangeOf(entries, from, to)]);
      assert.equal(log.damage[0]?.why, why);
      await assert.rejects(log.read({ from, to, bytesMax: 1 }), DamagedEntriesError);
      assertSameEntries(await log.read({ from: to + 1, to: 7, bytesMax: 99_999 }), entries.slice(to));
      assert.deepEqual(log.termRuns.at(-1), { firstIndex: 5, term: 3 });
      await isRepairedFrom(disk, log, entries);
    });
  }

  for (const [what, at] of [
    ['the header of a write', second.position + 13],
    ['the end mark of a write', second.end - 3],
  ] as const) {
    test(`${what} loses nothing`, async () => {
      const disk = await diskWith(appends);
      damage(disk, FIRST_SEGMENT, (bytes) => flip(bytes, at));
      const log = await openLog(disk);
      assert.deepEqual(log.damage, []);
      assertSameEntries(await readAll(log), entries);
    });
  }

  test('a zeroed write is not mistaken for the log end, and a repair restores its terms', async () => {
    const disk = await diskWith(appends);
    damage(disk, FIRST_SEGMENT, (bytes) => bytes.fill(0, second.position, second.end));
    const log = await openLog(disk);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, 3, 4)]);
    assert.deepEqual(log.termRuns, [
      { firstIndex: 1, term: 1 },
      { firstIndex: 5, term: 3 },
    ]);
    await isRepairedFrom(disk, log, entries);
    assert.deepEqual((await reopen(disk)).termRuns.slice(0, 3), [
      { firstIndex: 1, term: 1 },
      { firstIndex: 3, term: 2 },
      { firstIndex: 5, term: 3 },
    ]);
  });

  test('data synced before the last save of the hard state counts as damage, even in the last write', async () => {
    const disk = await diskWith(appends);
    await (await openLog(disk)).close();
    damage(disk, FIRST_SEGMENT, (bytes) => bytes.fill(0, second.end));
    const log = await reopen(disk);
    assert.deepEqual([log.lastIndex, log.claim, log.recovery.tornBytes], [7, undefined, 0]);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, 5, 7)]);
    await isRepairedFrom(disk, log, entries);
  });
});

describe('bit rot in a sealed segment', () => {
  test('is detected by the read that hits it', async () => {
    const { disk, entries, names } = await sealed();
    const path = `${PARTITION}/${names[1]}`;
    damage(disk, path, (bytes) => flip(bytes, 4096 + 64 + 96 + 10));
    const log = await openLog(disk);
    assert.deepEqual(log.damage, []);
    const from = firstIndexOf(names[1]);
    await assert.rejects(log.read({ from, to: from, bytesMax: 1 }), DamagedEntriesError);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, from)]);
    await isRepairedFrom(disk, log, entries);
  });

  test('that truncates the file while the log is open is detected by the read that hits it', async () => {
    const { disk, entries, names } = await sealed();
    const log = await openLog(disk);
    const file = disk.file(`${PARTITION}/${names[1]}`);
    file.replace(file.cache.slice(0, 4096 + 1500));
    const [from, to] = [firstIndexOf(names[1]) + 1, firstIndexOf(names[2]) - 1];
    assertSameEntries(await log.read({ from: from - 1, to, bytesMax: 99_999 }), entries.slice(from - 2, from - 1));
    await assert.rejects(log.read({ from: to, to, bytesMax: 1 }), DamagedEntriesError);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, to)]);
    await isRepairedFrom(disk, log, entries);
  });

  for (const withSeals of [true, false]) {
    test(`that truncated the file is detected at startup, ${withSeals ? 'and its terms are still known' : 'also without a seal'}`, async () => {
      const { disk, entries, names } = await sealed();
      if (!withSeals)
        for (const name of await disk.list(PARTITION)) if (name.endsWith('.seal')) disk.plant(`${PARTITION}/${name}`, undefined);
      damage(disk, `${PARTITION}/${names[1]}`, (bytes) => bytes.slice(0, 4096 + 1500));
      const log = await openLog(disk);
      const [from, to] = [firstIndexOf(names[1]) + 1, firstIndexOf(names[2]) - 1];
      assert.deepEqual(rangesOf(log), [rangeOf(entries, from, to)]);
      if (withSeals) assert.equal(log.termRuns.length, 6);
      await isRepairedFrom(disk, log, entries);
    });

    test(`that destroyed the whole file is identified ${withSeals ? 'by its seal' : 'by its neighbours'}`, async () => {
      const { disk, entries, names } = await sealed();
      if (!withSeals) disk.plant(`${PARTITION}/${names[1]?.replace('.segment', '.seal')}`, undefined);
      disk.plant(`${PARTITION}/${names[1]}`, undefined);
      const log = await openLog(disk);
      const [from, to] = [firstIndexOf(names[1]), firstIndexOf(names[2]) - 1];
      assert.deepEqual(rangesOf(log), [rangeOf(entries, from, to)]);
      await isRepairedFrom(disk, log, entries);
    });
  }

  test('loses nothing if it hits the header, with or without a seal, and the segment is rewritten', async () => {
    for (const withSeal of [true, false]) {
      for (const at of [0, 9, 13, 45, 70, 96, 511, 2000]) {
        const { disk, entries, names } = await sealed();
        if (!withSeal) disk.plant(`${PARTITION}/${names[1]?.replace('.segment', '.seal')}`, undefined);
        damage(disk, `${PARTITION}/${names[1]}`, (bytes) => flip(bytes, at));
        const log = await openLog(disk);
        assertSameEntries(await readAll(log), entries);
        await log.close();
        const again = await reopen(disk);
        assert.deepEqual([again.damage, again.termRuns.length], [[], 6]);
        assertSameEntries(await readAll(again), entries);
      }
    }
  });

  test('that hits header, first entry and seal is still located from the end of the previous segment', async () => {
    const { disk, entries, names } = await sealed();
    disk.plant(`${PARTITION}/${names[1]?.replace('.segment', '.seal')}`, undefined);
    damage(disk, `${PARTITION}/${names[1]}`, (bytes) => flip(flip(bytes, 50), 4096 + 64 + 20));
    const log = await openLog(disk);
    const from = firstIndexOf(names[1]);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, from)]);
    await isRepairedFrom(disk, log, entries);
  });

  test('at several positions is repaired range by range, in any order', async () => {
    const { disk, entries, names } = await sealed();
    disk.plant(`${PARTITION}/${names[2]}`, undefined);
    damage(disk, `${PARTITION}/${names[1]}`, (bytes) => flip(bytes, 4096 + 64 + 96 + 10));
    const log = await openLog(disk);
    await log.verify({ from: 1, bytesMax: Number.MAX_SAFE_INTEGER });
    assert.equal(log.damage.length, 2);
    for (const { from, to } of [...log.damage].reverse()) {
      await log.repair(entries.slice(from - 1, to));
      await log.append(entriesAfter(entries.at(-1), { term: 6, sizes: [1] }));
    }
    assertSameEntries((await readAll(await reopen(disk))).slice(0, entries.length), entries);
  });

  // An entry that is corrupted in the meantime must not be silently omitted from the rewritten segment.
  test('is detected if it appears during the repair of other damage in the segment', async () => {
    const { disk, entries, names } = await sealed();
    const from = firstIndexOf(names[1]);
    const layout = layoutOf(entries.slice(from - 1, firstIndexOf(names[2]) - 1).map((entry) => [entry]));
    const rot = (at: number) => corruptInPlace(disk, `${PARTITION}/${names[1]}`, (layout[at]?.frames[0] ?? 0) + 100);
    for (const at of [0, 3]) rot(at);
    const log = await openLog(disk);
    await assert.rejects(log.read({ from, to: from, bytesMax: 1 }), DamagedEntriesError);
    for (const at of [1, 4]) rot(at);
    await log.repair(entries.slice(from + 2, from + 3));
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, from + 1), rangeOf(entries, from + 4, from + 4)]);
    await isRepairedFrom(disk, log, entries);
  });

  test('is detected by an offset lookup if it follows known damage in the segment', async () => {
    const { disk, entries, names } = await sealed();
    const from = firstIndexOf(names[1]);
    const layout = layoutOf(entries.slice(from - 1, firstIndexOf(names[2]) - 1).map((entry) => [entry]));
    const rot = (at: number) => corruptInPlace(disk, `${PARTITION}/${names[1]}`, (layout[at]?.frames[0] ?? 0) + 20);
    rot(0);
    const log = await openLog(disk);
    await assert.rejects(log.read({ from, to: from, bytesMax: 1 }), DamagedEntriesError);
    rot(1);
    const { firstOffset } = entries[from] ?? assert.fail();
    const error = await log.indexOfOffset(firstOffset).then(
      () => assert.fail(),
      (failure: unknown) => failure,
    );
    assert.ok(error instanceof DamagedEntriesError);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, from + 1)]);
    await isRepairedFrom(disk, log, entries);
  });

  // The damaged entry after the last applied one may be uncommitted, and the leader may have a different entry there.
  test('does not prevent the lookup of an offset in an earlier entry', async () => {
    const { disk, entries, names } = await sealed();
    const from = firstIndexOf(names[1]);
    const layout = layoutOf(entries.slice(from - 1, firstIndexOf(names[2]) - 1).map((entry) => [entry]));
    corruptInPlace(disk, `${PARTITION}/${names[1]}`, (layout[1]?.frames[0] ?? 0) + 20);
    const log = await openLog(disk);
    const { firstOffset, count } = entries[from - 1] ?? assert.fail();
    assert.equal(await log.indexOfOffset(firstOffset + count - 1), from);
    await assert.rejects(log.indexOfOffset(firstOffset + count), DamagedEntriesError);
  });

  test('at two positions is repaired independently, also across a restart', async () => {
    const { disk, entries, names } = await sealed();
    const from = firstIndexOf(names[1]);
    const layout = layoutOf(entries.slice(from - 1, firstIndexOf(names[2]) - 1).map((entry) => [entry]));
    const frames = [layout[0]?.frames[0] ?? 0, layout[2]?.frames[0] ?? 0];
    damage(disk, `${PARTITION}/${names[1]}`, (bytes) => frames.reduce((changed, frame) => flip(changed, frame + 100), bytes));
    const log = await openLog(disk);
    await assert.rejects(log.read({ from, to: from, bytesMax: 1 }), DamagedEntriesError);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, from), rangeOf(entries, from + 2, from + 2)]);
    await log.repair(entries.slice(from - 1, from));
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from + 2, from + 2)]);
    const again = await reopen(disk);
    assert.deepEqual(rangesOf(again), [rangeOf(entries, from + 2, from + 2)]);
    assertSameEntries(await again.read({ from, to: from + 3, bytesMax: 99_999 }), entries.slice(from - 1, from + 1));
    await isRepairedFrom(disk, again, entries);
  });

  // The peers have compacted the start of the range, which a local snapshot covers, so none can repair it as a whole.
  test('around the entry of a snapshot is split into two independently repaired ranges, until the next start', async () => {
    const { disk, entries, names } = await sealed();
    damage(disk, `${PARTITION}/${names[1]}`, (bytes) => bytes.slice(0, 4096));
    const log = await openLog(disk);
    const [range] = log.damage;
    assert.ok(range !== undefined && range.to > range.from + 1);
    const { from, to } = range;
    for (const index of [from - 1, to]) log.splitDamage({ index, digest: (entries[index - 1] as Entry).digest });
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, to)], 'it ends there anyway');
    log.splitDamage({ index: from + 1, digest: (entries[from] as Entry).digest });
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, from + 1), rangeOf(entries, from + 2, to)]);
    await log.repair(entries.slice(from + 1, to));
    assert.deepEqual(rangesOf(log), [rangeOf(entries, from, from + 1)]);
    const again = await reopen(disk);
    assert.deepEqual(rangesOf(again), [rangeOf(entries, from, from + 1)]);
    await isRepairedFrom(disk, again, entries);
  });

  test('is harmless in superseded entries', async () => {
    const { disk, entries, names } = await sealed();
    const log = await openLog(disk);
    const from = firstIndexOf(names[1]) + 1;
    const other = entriesAfter(entries[from - 2], { term: 7, sizes: [10] });
    await log.append(other);
    damage(disk, `${PARTITION}/${names[1]}`, (bytes) => flip(bytes, bytes.length - 500));
    assertSameEntries(await readAll(await reopen(disk)), [...entries.slice(0, from - 1), ...other]);
  });

  test('is dropped with the entries that a truncation or compaction removes', async () => {
    const { disk, entries, names } = await sealed();
    for (const name of [names[1], names[3]]) damage(disk, `${PARTITION}/${name}`, (bytes) => bytes.slice(0, 4096 + 500));
    const log = await openLog(disk);
    assert.equal(log.damage.length, 2);
    await log.compact(firstIndexOf(names[3]) - 1);
    assert.deepEqual(
      log.damage.map(({ from }) => from),
      [firstIndexOf(names[3])],
    );
    const index = firstIndexOf(names[3]) + 1;
    const other = entriesAfter(entries[index - 2], { term: 7, sizes: [10] });
    await log.append(other);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, index - 1, index - 1)]);
    await log.repair(entries.slice(index - 2, index - 1));
    assertSameEntries(await readAll(await reopen(disk)), [...entries.slice(firstIndexOf(names[3]) - 1, index - 1), ...other]);
  });
});

describe('unreadable sectors', () => {
  test('in a sealed segment are damage like any other, and are repaired', async () => {
    const { disk, entries, names } = await sealed();
    const path = `${PARTITION}/${names[1]}`;
    disk.unreadable.push({ file: disk.file(path), from: 4096 + 1100, to: 4096 + 1612 });
    const log = await openLog(disk);
    const from = log.sealedSegments()[1]?.firstIndex ?? 0;
    const to = log.sealedSegments()[1]?.lastIndex ?? 0;
    await assert.rejects(log.read({ from, to, bytesMax: 1 }), DamagedEntriesError);
    assert.ok(log.damage.every((range) => range.from >= from && range.to <= to));
    await isRepairedFrom(disk, log, entries);
  });

  test('that become readable again restore their real terms, replacing any guess', async () => {
    const { disk, entries, names } = await sealed();
    const { termRuns } = await openLog(disk);
    disk.kill();
    disk.restart();
    const path = `${PARTITION}/${names[1]}`;
    disk.plant(path.replace('.segment', '.seal'), undefined);
    disk.unreadable.push({ file: disk.file(path), from: 4096 + 1100, to: 4096 + 1101 });
    const log = await openLog(disk);
    const [range] = log.damage;
    assert.ok(range !== undefined);
    assert.notDeepEqual(log.termRuns, termRuns);
    disk.unreadable.length = 0;
    const { lastIndex } = log.sealedSegments()[1] ?? assert.fail();
    corruptInPlace(disk, path, disk.file(path).cache.findLastIndex((byte) => byte !== 0) - 300);
    await assert.rejects(log.read({ from: lastIndex, to: lastIndex, bytesMax: 1 }), DamagedEntriesError);
    assert.deepEqual(rangesOf(log), [rangeOf(entries, lastIndex, lastIndex)]);
    assert.deepEqual(log.termRuns, termRuns);
    await isRepairedFrom(disk, log, entries);
  });

  test('are found by verification', async () => {
    const { disk, entries, names } = await sealed();
    disk.unreadable.push({ file: disk.file(`${PARTITION}/${names[0]}`), from: 4096 + 1100, to: 4096 + 1101 });
    const log = await openLog(disk);
    const { damage: found } = await log.verify({ from: 1, bytesMax: 1_000_000 });
    assert.deepEqual(
      rangesOf(log),
      found.map(({ from, to, digestBefore, digest }) => ({ from, to, digestBefore, digest })),
    );
    assert.equal(found.length, 1);
    await isRepairedFrom(disk, log, entries);
  });

  test('in a segment header, a seal or one copy of the hard state lose nothing', async () => {
    const { disk, entries, names } = await sealed();
    const files = [`${PARTITION}/${names[1]}`, `${PARTITION}/${(names[2] ?? '').replace('.segment', '.seal')}`, `${PARTITION}/hard-state`];
    for (const file of files) disk.unreadable.push({ file: disk.file(file), from: 0, to: 512 });
    const log = await openLog(disk);
    assert.deepEqual([log.damage, log.hardState.term], [[], 6]);
    assertSameEntries(await readAll(log), entries);
  });

  test('in the last write make it unclear, never torn', async () => {
    const appends = [entriesAfter(undefined, { term: 1, sizes: [0, 100] })];
    appends.push(entriesAfter(appends[0]?.[1], { term: 1, sizes: [1000, 1500] }));
    const [, second] = layoutOf(appends);
    assert.ok(second !== undefined);
    for (const at of [second.position, second.position + 1200, second.end - 1]) {
      const disk = await diskWith(appends);
      disk.unreadable.push({ file: disk.file(FIRST_SEGMENT), from: at, to: at + 1 });
      const log = await openLog(disk);
      assert.equal(log.recovery.tornAt, undefined);
      assert.ok(log.lastIndex < 4 && log.claim !== undefined && log.claim.index >= 4, `${log.lastIndex}`);
    }
  });
});
