// Logs that start above index 1: compaction, a reset to a snapshot, and data loss that must not be mistaken for either.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { assertSameEntries, baseAt, entriesAfter, openLog, PARTITION, readAll, reopen } from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';

/** Ten entries, one or two per segment. */
async function manySegments(): Promise<{ disk: MemoryDisk; log: PartitionStorage; entries: readonly Entry[] }> {
  const disk = new MemoryDisk();
  const log = await openLog(disk);
  const entries = entriesAfter(undefined, { term: 1, sizes: [5000, 5000, 5000, 5000, 5000, 5000, 5000, 5000, 5000, 5000] });
  for (const entry of entries) await log.append([entry]);
  return { disk, log, entries };
}

async function segmentsOf(disk: MemoryDisk): Promise<string[]> {
  return (await disk.list(PARTITION)).filter((name) => name.endsWith('.segment')).sort();
}

function at(entries: readonly Entry[], index: number): Entry {
  return entries[index - 1] ?? assert.fail(`entry ${index}`);
}

describe('compaction', () => {
  test('removes whole segments, oldest first, and never the active one', async () => {
    const { disk, log, entries } = await manySegments();
    const names = await segmentsOf(disk);
    const [, second] = log.sealedSegments();
    assert.ok(second !== undefined);
    await log.compact(second.lastIndex);
    assert.deepEqual(await segmentsOf(disk), names.slice(2));
    assert.deepEqual(log.base, baseAt(at(entries, second.lastIndex)));
    await log.compact(10);
    assert.deepEqual(await segmentsOf(disk), names.slice(-1));
    assert.deepEqual(log.sealedSegments(), []);
    const more = entriesAfter(entries.at(-1), { term: 1, sizes: [5000, 5000] });
    for (const entry of more) await log.append([entry]);
    assertSameEntries(await readAll(await reopen(disk)), [...entries, ...more].slice(log.base.index));
  });

  test('of an empty or already compacted range changes nothing', async () => {
    const { disk, log } = await manySegments();
    await log.compact(4);
    const { index } = log.base;
    const { calls } = disk;
    await log.compact(4);
    await log.compact(0);
    assert.deepEqual([log.base.index, disk.calls], [index, calls]);
  });

  // Sealing a truncated segment replaces its object, which must not keep the earlier files from being deleted.
  test('removes the segments before one that is being sealed', async () => {
    for (let turns = 0; turns < 60; turns++) {
      const disk = new MemoryDisk();
      const log = await openLog(disk);
      const entries = entriesAfter(undefined, { term: 1, sizes: [5000, 3000, 3000, 3000] });
      for (const entry of entries) await log.append([entry]);
      const [first] = log.sealedSegments();
      const last = first?.lastIndex ?? assert.fail('a sealed segment');
      await log.append(entriesAfter(at(entries, last + 1), { term: 2, sizes: [100] }));
      for (let turn = 0; turn < turns; turn++) await Promise.resolve();
      await log.compact(last);
      assert.equal(log.base.index, last, `after ${turns} turns`);
      assert.equal((await segmentsOf(disk)).length, 2);
    }
  });

  test('lets earlier reads finish', async () => {
    const { disk, log, entries } = await manySegments();
    const read = log.read({ from: 1, to: 10, bytesMax: 1_000_000 });
    const compacted = log.compact(9);
    const found = await read;
    await compacted;
    assert.ok(found.length > 0);
    assertSameEntries(found, entries.slice(0, found.length));
    assert.ok(log.base.index > 0);
    assertSameEntries(await readAll(await reopen(disk)), entries.slice(log.base.index));
  });

  test('may run concurrently with an append', async () => {
    const { disk, log, entries } = await manySegments();
    const more = entriesAfter(entries.at(-1), { term: 1, sizes: [5000] });
    await Promise.all([log.append(more), log.compact(7)]);
    assertSameEntries(await readAll(await reopen(disk)), [...entries, ...more].slice(log.base.index));
  });

  test('leaves the old or the new base if it is interrupted in any call', async () => {
    const { disk } = await manySegments();
    disk.kill();
    const all = await readAll(await openLog(disk.clone()));
    const begin = async () => {
      const copy = disk.clone();
      const log = await openLog(copy);
      return { disk: copy, work: () => log.compact(7) };
    };
    for await (const cut of powerCuts(begin)) {
      const again = await openLog(cut.disk);
      assert.ok(again.base.index === 0 || again.base.index >= 6, `base ${again.base.index}`);
      assertSameEntries(await readAll(again), all.slice(again.base.index));
    }
  });

  test('allows all remaining entries to be truncated', async () => {
    const { disk, log, entries } = await manySegments();
    await log.compact(5);
    const { index } = log.base;
    const other = entriesAfter(at(entries, index), { term: 2, sizes: [10] });
    await log.append(other);
    assert.deepEqual(log.termRuns, [{ firstIndex: index + 1, term: 2 }]);
    const again = await reopen(disk);
    assertSameEntries(await readAll(again), other);
    await assert.rejects(again.append(entriesAfter(at(entries, index - 1), { term: 3, sizes: [10] })), /begins after the base/);
  });
});

describe('a reset to a snapshot', () => {
  test('leaves the old or the new log if it is interrupted in any call', async () => {
    const { disk, entries } = await manySegments();
    disk.kill();
    const base = baseAt(entriesAfter(entries.at(-1), { term: 4, sizes: [1, 2] })[1] ?? assert.fail());
    const outcomes = new Set<number>();
    const begin = async () => {
      const copy = disk.clone();
      const log = await openLog(copy);
      return { disk: copy, work: () => log.reset(base) };
    };
    for await (const cut of powerCuts(begin)) {
      const again = await openLog(cut.disk);
      outcomes.add(again.base.index);
      if (again.base.index === 0) assertSameEntries(await readAll(again), entries);
      else assert.deepEqual([again.base, again.lastIndex, again.hardState.term], [base, 12, 4]);
    }
    assert.deepEqual([...outcomes].sort(), [0, 12]);
  });

  test('below the log end supersedes the whole log, and deletes its files', async () => {
    const { disk, log, entries } = await manySegments();
    await log.reset(baseAt(at(entries, 3)));
    assert.deepEqual(await segmentsOf(disk), ['0000000000000004-0000000b.segment']);
    const other = entriesAfter(at(entries, 3), { term: 2, sizes: [10] });
    await log.append(other);
    assertSameEntries(await readAll(await reopen(disk)), other);
  });

  test('waits for the append in progress', async () => {
    const { disk, log, entries } = await manySegments();
    const ahead = entriesAfter(entries.at(-1), { term: 1, sizes: [10, 10, 10] });
    const [append, reset] = [log.append(ahead.slice(0, 1)), log.reset(baseAt(ahead[2] ?? assert.fail()))];
    await append;
    await reset;
    assert.deepEqual([(await reopen(disk)).base.index], [13]);
  });
});

describe('a lost first segment is not mistaken for a compacted one', () => {
  /** Checks that the first entries, up to the start of the next segment, are repairable damage. */
  async function isDamage(disk: MemoryDisk, entries: readonly Entry[], firstIndex: number): Promise<void> {
    const [first = ''] = await segmentsOf(disk);
    disk.plant(`${PARTITION}/${first}`, undefined);
    const log = await reopen(disk);
    const to = Number((await segmentsOf(disk))[0]?.slice(0, 16)) - 1;
    const digestBefore = entries[firstIndex - 2]?.digest ?? new Uint8Array(32);
    const [range] = log.damage;
    assert.deepEqual(
      { ...range, position: 0, why: '' },
      { from: firstIndex, to, digestBefore, digest: at(entries, to).digest, file: `${PARTITION}/${first}`, position: 0, why: '' },
    );
    assert.equal(log.base.index, firstIndex - 1);
    await log.repair(entries.slice(firstIndex - 1, to));
    assertSameEntries(await readAll(log), entries.slice(firstIndex - 1));
    assertSameEntries(await readAll(await reopen(disk)), entries.slice(firstIndex - 1));
  }

  test('if nothing was compacted', async () => {
    const { disk, entries } = await manySegments();
    await isDamage(disk, entries, 1);
  });

  test('if some segments were compacted', async () => {
    const { disk, log, entries } = await manySegments();
    await log.compact(5);
    await isDamage(disk, entries, log.base.index + 1);
  });

  test('even if its seal is lost too', async () => {
    const { disk, log, entries } = await manySegments();
    await log.compact(5);
    for (const name of await disk.list(PARTITION)) if (name.endsWith('.seal')) disk.plant(`${PARTITION}/${name}`, undefined);
    // The placeholder has the sequence number just before that of the next segment.
    const [first = ''] = await segmentsOf(disk);
    assert.ok(first.includes('-0000000'));
    disk.plant(`${PARTITION}/${first}`, undefined);
    const again = await reopen(disk);
    const [range] = again.damage;
    assert.equal(range?.from, log.base.index + 1);
    await again.repair(entries.slice(log.base.index, range?.to));
    assertSameEntries(await readAll(await reopen(disk)), entries.slice(log.base.index));
  });

  test('but a compacted segment that reappears after a power cut is removed again', async () => {
    const { disk, log, entries } = await manySegments();
    const [first = ''] = await segmentsOf(disk);
    const bytes = disk.file(`${PARTITION}/${first}`).cache.slice();
    await log.compact(5);
    disk.plant(`${PARTITION}/${first}`, bytes);
    const again = await reopen(disk);
    assertSameEntries(await readAll(again), entries.slice(log.base.index));
    assert.ok(!(await segmentsOf(disk)).includes(first));
  });
});
