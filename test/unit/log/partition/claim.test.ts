// Last writes that may or may not have been acknowledged. They are kept, claimed across restarts, and settled when the
// log reaches the claim.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import type { Entry, LogPosition } from '../../../../consensus/vocabulary/types.ts';
import { flip } from '../../../support/damaged-log.ts';
import {
  assertSameEntries,
  baseAt,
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
import type { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';
import { verify } from '../inspect/directory.ts';

const NOBODY_KNOWS = Number.MAX_SAFE_INTEGER;

const first = entriesAfter(undefined, { term: 1, sizes: [0, 100, 700] });
const second = entriesAfter(first.at(-1), { term: 1, sizes: [300, 900, 400] });
const appends = [first, second];
const entries = [...first, ...second];
const last = layoutOf(appends)[1] ?? assert.fail();

/** A log whose last write, entries 4..6, is damaged. */
async function unclear(at = last.frames[0] ?? 0): Promise<MemoryDisk> {
  const disk = await diskWith(appends);
  damage(disk, FIRST_SEGMENT, (bytes) => flip(bytes, at));
  return disk;
}

function endsAt(log: PartitionStorage, lastIndex: number, claim: LogPosition | undefined): void {
  assert.deepEqual([log.lastIndex, log.claim, log.damage], [lastIndex, claim, []]);
}

describe('an unclear last write', () => {
  for (const [what, at, kept, claim] of [
    ['the payload of its last entry', (last.frames[2] ?? 0) + 100, 2, { term: 1, index: 6 }],
    ['the header of its second frame', (last.frames[1] ?? 0) + 30, 1, { term: 1, index: 6 }],
    ['the header of its first frame', (last.frames[0] ?? 0) + 30, 0, { term: 1, index: 6 }],
    ['its end mark', last.end - 4, 3, undefined],
    ['its own header', last.position + 20, 3, { term: 1, index: NOBODY_KNOWS }],
  ] as const) {
    // Bit rot next to an entry must not discard what may be its only valid copy.
    test(`with bit rot in ${what} is claimed up to its highest possible index, and the ${kept} valid entries before it are kept`, async () => {
      const disk = await unclear(at);
      const log = await openLog(disk);
      endsAt(log, 3 + kept, claim);
      assert.equal(log.recovery.tornBytes, 0);
      assert.equal(log.recovery.unclearAt?.file, FIRST_SEGMENT);
      assert.ok((log.recovery.unclearAt?.position ?? 0) >= last.position);
      assertSameEntries(await readAll(log), [...first, ...second.slice(0, kept)]);
      const more = entriesAfter([...first, ...second.slice(0, kept)].at(-1), { term: 2, sizes: [60] });
      await log.append(more);
      const again = await reopen(disk);
      assert.equal(again.recovery.unclearAt, undefined);
      assertSameEntries(await readAll(again), [...first, ...second.slice(0, kept), ...more]);
    });
  }

  // Leftover bytes next to the kept entries would otherwise be reported as damage forever.
  test('is removed by rewriting its segment once the claim is settled', async () => {
    for (const at of [last.end - 4, last.position + 20, (last.frames[2] ?? 0) + 100]) {
      const disk = await unclear(at);
      const log = await openLog(disk);
      if (log.claim !== undefined) {
        const remains = disk.file(FIRST_SEGMENT).cache.slice();
        await reopen(disk);
        assert.deepEqual(disk.file(FIRST_SEGMENT).cache, remains, 'while it is claimed the bytes stay');
      }
      const settling = await reopen(disk);
      const kept = await readAll(settling);
      const more = entriesAfter(kept.at(-1), { term: 2, sizes: [60] });
      await settling.append(more);
      assert.equal(settling.claim, undefined);
      // The rewrite runs in the background.
      await new Promise((resume) => setImmediate(resume));
      await settling.close();
      disk.kill();
      disk.restart();
      const { findings } = await verify(disk);
      assert.deepEqual(
        findings.filter(({ file }) => file === FIRST_SEGMENT),
        [],
      );
      assertSameEntries(await readAll(await openLog(disk)), [...kept, ...more]);
    }
  });

  test('has its kept entries rewritten before they count, so that a power cut loses none', async () => {
    const disk = await unclear((last.frames[1] ?? 0) + 30);
    // The whole segment is only in the page cache.
    const file = disk.file(FIRST_SEGMENT);
    const all = file.cache.slice();
    file.replace(all.map((byte, at) => (at < last.position ? byte : 0)));
    file.write(0, all);
    file.failSync(file.beginSync());
    await openLog(disk);
    disk.cutPower(() => 0.99);
    disk.restart();
    const log = await openLog(disk);
    endsAt(log, 4, { term: 1, index: 6 });
    assertSameEntries(await readAll(log), [...first, ...second.slice(0, 1)]);
  });

  test('is claimed without an upper index if bytes of an unreadable later write follow it', async () => {
    const disk = await unclear();
    damage(disk, FIRST_SEGMENT, (bytes) => bytes.fill(7, last.end, last.end + 40));
    endsAt(await openLog(disk), 3, { term: 1, index: NOBODY_KNOWS });
  });

  test('is kept unchanged, and claimed across restarts', async () => {
    const disk = await unclear();
    const before = disk.file(FIRST_SEGMENT).cache.slice(last.position);
    await openLog(disk);
    for (let again = 0; again < 3; again++) endsAt(await reopen(disk), 3, { term: 1, index: 6 });
    assert.deepEqual(disk.file(FIRST_SEGMENT).cache.slice(last.position), before);
  });

  test('is kept until the claim is settled, even if its file has no live entry', async () => {
    const disk = await diskWith([entriesAfter(undefined, { term: 1, sizes: [10, 20] })]);
    damage(disk, FIRST_SEGMENT, (bytes) => flip(bytes, 4096 + 64 + 100));
    const log = await openLog(disk);
    endsAt(log, 0, { term: 1, index: 2 });
    await reopen(disk);
    assert.ok((await disk.list(PARTITION)).includes('0000000000000001-00000001.segment'));
    await (await reopen(disk)).dropClaim();
    await reopen(disk);
    assert.ok(!(await disk.list(PARTITION)).includes('0000000000000001-00000001.segment'));
  });

  test('does not hide another claim, higher or lower', async () => {
    const disk = await unclear();
    const log = await openLog(disk);
    await log.append(entriesAfter(first.at(-1), { term: 1, sizes: [40] }));
    endsAt(log, 4, { term: 1, index: 6 });
    disk.kill();
    disk.restart();
    const path = `${PARTITION}/0000000000000004-00000002.segment`;
    damage(disk, path, (bytes) => flip(bytes, 4096 + 64 + 100));
    endsAt(await openLog(disk.clone()), 3, { term: 1, index: 6 });
    damage(disk, path, (bytes) => flip(bytes, 4096 + 20));
    endsAt(await openLog(disk), 3, { term: 1, index: NOBODY_KNOWS });
  });

  test('is found again, whichever call of its recovery a crash interrupts', async () => {
    const scene = await unclear();
    const begin = async () => {
      const disk = scene.clone();
      return { disk, work: () => openLog(disk) };
    };
    for await (const { disk } of powerCuts(begin)) {
      const log = await openLog(disk);
      endsAt(log, 3, { term: 1, index: 6 });
      assertSameEntries(await readAll(log), first);
    }
  });

  test('is claimed together with directly preceding damage whose digest is unknown', async () => {
    const third = entriesAfter(entries.at(-1), { term: 2, sizes: [50] });
    const disk = await diskWith([...appends, third]);
    const [, damaged, torn] = layoutOf([...appends, third]);
    damage(disk, FIRST_SEGMENT, (bytes) => flip(flip(bytes, (damaged?.frames[2] ?? 0) + 100), (torn?.frames[0] ?? 0) + 20));
    endsAt(await openLog(disk), 5, { term: 2, index: 7 });
  });
});

describe('a torn last write', () => {
  test('is truncated and reported, and creates no claim', async () => {
    const disk = await diskWith(appends);
    damage(disk, FIRST_SEGMENT, (bytes) => bytes.fill(0, last.end - 8, last.end));
    const log = await openLog(disk);
    endsAt(log, 3, undefined);
    assert.deepEqual(log.recovery.tornAt, { file: FIRST_SEGMENT, position: last.position });
    assert.equal(log.recovery.unclearAt, undefined);
  });
});

describe('a claim', () => {
  const settling: readonly (readonly [string, readonly Entry[], boolean])[] = [
    ['its very place', second, true],
    ['an entry below it', second.slice(0, 2), false],
    ['a lower index of a later term', entriesAfter(first.at(-1), { term: 2, sizes: [5] }), true],
  ];
  for (const [what, appended, isSettled] of settling) {
    test(`is ${isSettled ? 'settled' : 'not settled'} once the log reaches ${what}, durably`, async () => {
      const disk = await unclear();
      const log = await openLog(disk);
      await log.append(appended);
      const claim = isSettled ? undefined : { term: 1, index: 6 };
      endsAt(log, 3 + appended.length, claim);
      endsAt(await reopen(disk), 3 + appended.length, claim);
      assertSameEntries(await readAll(await reopen(disk)), [...first, ...appended]);
    });
  }

  for (const [what, older, newer] of [
    ['of a later term', { term: 3, index: NOBODY_KNOWS }, { term: 1, index: 5 }],
    ['of an earlier term', { term: 1, index: 6 }, { term: 2, index: 5 }],
    ['of a higher index', { term: 1, index: 6 }, { term: 1, index: 5 }],
    ['of a lower index', { term: 1, index: 6 }, { term: 1, index: 7 }],
  ] as const) {
    test(`${what} than that of another unclear write: the higher claim is kept`, async () => {
      const disk = await diskWith([first]);
      const before = await openLog(disk);
      await before.saveHardState({ term: older.term, votedFor: undefined });
      await before.append(second);
      disk.kill();
      disk.restart();
      // Only the hard state still records term 3.
      damage(disk, FIRST_SEGMENT, (bytes) => {
        flip(bytes, (last.frames[0] ?? 0) + 30);
        return older.index === NOBODY_KNOWS ? flip(bytes, last.position + 20) : bytes;
      });
      const log = await openLog(disk);
      endsAt(log, 3, older);
      const sizes = new Array<number>(newer.index - 3).fill(50);
      const append = entriesAfter(first.at(-1), { term: newer.term, sizes });
      const names = await disk.list(PARTITION);
      const newest = `${PARTITION}/${names
        .filter((name) => name.endsWith('.segment'))
        .sort()
        .at(-1)}`;
      // Simulate a crash before the resolved claim was saved.
      const hardState = disk.file(`${PARTITION}/hard-state`).cache.slice();
      await log.append(append);
      disk.kill();
      disk.restart();
      disk.plant(`${PARTITION}/hard-state`, hardState);
      damage(disk, newest, (bytes) => flip(bytes, (layoutOf([append])[0]?.frames[0] ?? 0) + 30));
      const isHigher = newer.term > older.term || (newer.term === older.term && newer.index > older.index);
      endsAt(await openLog(disk), 3, isHigher ? newer : older);
    });
  }

  test('is not restored by a truncation below it once it is settled', async () => {
    const disk = await unclear();
    const log = await openLog(disk);
    await log.append(second);
    const other = entriesAfter(first[0], { term: 2, sizes: [5] });
    await log.append(other);
    endsAt(await reopen(disk), 2, undefined);
  });

  test('stays dropped once it is given up', async () => {
    const disk = await unclear();
    await (await openLog(disk)).dropClaim();
    const log = await reopen(disk);
    endsAt(log, 3, undefined);
    await log.dropClaim();
  });

  test('survives a reset to a snapshot only if the snapshot does not reach it', async () => {
    for (const [size, term, isSettled] of [
      [2, 1, false],
      [3, 1, true],
      [1, 2, true],
    ] as const) {
      const disk = await unclear();
      const log = await openLog(disk);
      const base = entriesAfter(first.at(-1), { term, sizes: new Array<number>(size).fill(1) }).at(-1) ?? assert.fail();
      await log.reset(baseAt(base));
      const claim = isSettled ? undefined : { term: 1, index: 6 };
      endsAt(log, base.index, claim);
      endsAt(await reopen(disk), base.index, claim);
    }
  });
});

describe('a claim on the entries after unrecoverable damage', () => {
  const later = entriesAfter(first[1], { term: 1, sizes: [20, 30, 40, 50] });

  test('lasts from the append that truncates them, across restarts, until the log reaches it again', async () => {
    const disk = await diskWith(appends);
    const log = await openLog(disk);
    await log.raiseClaim({ term: 1, index: 6 });
    await log.append(later.slice(0, 2));
    endsAt(log, 4, { term: 1, index: 6 });
    const again = await reopen(disk);
    endsAt(again, 4, { term: 1, index: 6 });
    await again.append(later.slice(2, 3));
    endsAt(again, 5, { term: 1, index: 6 });
    await again.append(later.slice(3));
    endsAt(again, 6, undefined);
    endsAt(await reopen(disk), 6, undefined);
  });

  test('is dropped at startup if the log still reaches it, and does not replace a higher claim', async () => {
    const disk = await diskWith(appends);
    const log = await openLog(disk);
    await log.raiseClaim({ term: 1, index: 6 });
    await log.raiseClaim({ term: 1, index: 5 });
    assert.deepEqual(log.claim, { term: 1, index: 6 });
    endsAt(await reopen(disk), 6, undefined);
  });

  test('survives a reset to a snapshot that does not reach it', async () => {
    const disk = await diskWith(appends);
    const log = await openLog(disk);
    await log.raiseClaim({ term: 1, index: 6 });
    await log.reset(baseAt(second[1] ?? assert.fail()));
    endsAt(log, 5, { term: 1, index: 6 });
    endsAt(await reopen(disk), 5, { term: 1, index: 6 });
  });
});

test('the term of a damaged last entry is known if the log end is known, because votes depend on it', async () => {
  const disk = await diskWith([first]);
  const log = await openLog(disk);
  await log.saveHardState({ term: 3, votedFor: undefined });
  const third = entriesAfter(first.at(-1), { term: 3, sizes: [60, 70] });
  await log.append(third);
  await log.close();
  damage(disk, FIRST_SEGMENT, (bytes) => bytes.fill(0, layoutOf([first, third])[1]?.position));
  const again = await reopen(disk);
  assert.deepEqual([again.lastIndex, again.damage.map(({ from, to }) => [from, to])], [5, [[4, 5]]]);
  assert.deepEqual(again.termRuns.at(-1), { firstIndex: 5, term: 3 });
});

// A claim that ends at the last write with a readable header could be lower than what was acknowledged.
test('damage up to a damaged write is claimed without an upper index if bytes of another write follow', async () => {
  const writes = [first, second];
  for (let number = 0; number < 2; number++) writes.push(entriesAfter(writes.at(-1)?.at(-1), { term: 1, sizes: [20, 30] }));
  const layout = layoutOf(writes);
  for (const [isFollowed, claim] of [
    [false, { term: 1, index: 8 }],
    [true, { term: 1, index: NOBODY_KNOWS }],
  ] as const) {
    const disk = await diskWith(isFollowed ? writes : writes.slice(0, 3));
    damage(disk, FIRST_SEGMENT, (bytes) => {
      flip(bytes, (layout[1]?.frames[2] ?? 0) + 30);
      flip(bytes, (layout[2]?.frames[0] ?? 0) + 30);
      if (isFollowed) flip(bytes, (layout[3]?.position ?? 0) + 20);
      return bytes;
    });
    endsAt(await openLog(disk), 5, claim);
  }
});
