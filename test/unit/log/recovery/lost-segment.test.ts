// A lost segment had superseded part of the previous one. The superseded entries never return, whatever else is damaged
// or stale, and no valid entry is discarded to ensure that.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { DamagedEntriesError } from '../../../../consensus/ports/errors.ts';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { corruptInPlace, firstIndexOf, flip, isRepairedFrom, sealed } from '../../../support/damaged-log.ts';
import { assertSameEntries, damage, entriesAfter, layoutOf, openLog, PARTITION, reopen } from '../../../support/log-fixture.ts';
import type { MemoryDisk } from '../../../support/memory-disk.ts';

/** Every entry is either the expected one or reported as damaged. */
async function assertNothingVoid(log: PartitionStorage, expected: readonly Entry[]): Promise<void> {
  for (const entry of expected) {
    const read = await log.read({ from: entry.index, to: entry.index, bytesMax: 1 }).catch((error: unknown) => {
      assert.ok(error instanceof DamagedEntriesError, String(error));
    });
    if (read !== undefined) assertSameEntries(read, [entry]);
  }
  for (let next: number | undefined = 1; next !== undefined; ) next = (await log.verify({ from: next, bytesMax: 1 })).next;
}

/** A segment holds fewer entries of these sizes than of those that `sealed` creates. */
const LARGE = [900, 800, 900, 3000, 900, 3000, 3000, 900, 900];
/** A segment holds more entries of these sizes. */
const SMALL = Array.from({ length: 60 }, (_, at) => 200 + at);

/** Overwrites the log from `from` on with enough entries of another term to fill several segments. */
async function overwrite(
  log: PartitionStorage,
  entries: readonly Entry[],
  from: number,
  sizes: readonly number[] = LARGE,
): Promise<readonly Entry[]> {
  await log.saveHardState({ term: 7, votedFor: undefined });
  const others = entriesAfter(entries[from - 2], { term: 7, sizes });
  for (const entry of others) await log.append([entry]);
  return [...entries.slice(0, from - 1), ...others];
}

async function closed(disk: MemoryDisk, log: PartitionStorage): Promise<void> {
  await log.close();
  disk.kill();
  disk.restart();
}

async function lose(disk: MemoryDisk, isLost: (name: string) => boolean): Promise<void> {
  for (const name of await disk.list(PARTITION)) if (isLost(name)) disk.plant(`${PARTITION}/${name}`, undefined);
}

describe('a lost segment', () => {
  test('revives no superseded entry if damage prevented the previous segment from being resealed', async () => {
    const { disk, entries, names } = await sealed();
    const first = firstIndexOf(names[1]);
    const frame = layoutOf([[entries[first - 1] ?? assert.fail()]])[0]?.frames[0] ?? 0;
    corruptInPlace(disk, `${PARTITION}/${names[1]}`, frame + 200);
    const log = await openLog(disk);
    await assert.rejects(log.read({ from: first, to: first, bytesMax: 1 }), DamagedEntriesError);
    const from = first + 2;
    const expected = await overwrite(log, entries, from, SMALL);
    await closed(disk, log);
    await lose(disk, (name) => firstIndexOf(name) === from);
    const again = await openLog(disk);
    await assertNothingVoid(again, expected);
    await isRepairedFrom(disk, again, expected);
  });

  test('leaves valid-looking entries of the previous segment readable as unproven, even after a partial repair', async () => {
    const { disk, entries, names } = await sealed();
    const log = await openLog(disk);
    const first = firstIndexOf(names[1]);
    const from = first + 2;
    const expected = await overwrite(log, entries, from);
    await closed(disk, log);
    await lose(disk, (name) => firstIndexOf(name) === from || name === names[1]?.replace('.segment', '.seal'));
    const again = await openLog(disk);
    const [range] = again.damage;
    assert.ok(range !== undefined && range.from === first && range.to > from);
    const whole = { from: first, to: range.to, bytesMax: 99_999 };
    // The last of these entries is superseded.
    assertSameEntries((await again.readUnverified(whole)).slice(0, 2), expected.slice(first - 1, from - 1));
    assert.deepEqual((await again.readUnverified({ ...whole, bytesMax: 1 })).length, 1);
    again.splitDamage({ index: from, digest: (expected[from - 1] as Entry).digest });
    await again.repair(expected.slice(from, range.to));
    assert.deepEqual(
      again.damage.map(({ from, to }) => [from, to]),
      [[first, from]],
    );
    assertSameEntries((await again.readUnverified(whole)).slice(0, 2), expected.slice(first - 1, from - 1));
    await assertNothingVoid(again, expected);
    const last = await reopen(disk);
    assertSameEntries((await last.readUnverified(whole)).slice(0, 2), expected.slice(first - 1, from - 1));
    await assertNothingVoid(last, expected);
    await isRepairedFrom(disk, last, expected);
  });

  test('keeps the terms and memberships of its seal after a partial repair', async () => {
    const { disk, entries, names } = await sealed();
    await lose(disk, (name) => name === names[1]);
    const log = await openLog(disk);
    const { termRuns, memberships } = log;
    const [range] = log.damage;
    assert.ok(range !== undefined && new Set(entries.slice(range.from - 1, range.to).map(({ term }) => term)).size > 1);
    for (let at = range.to - 1; at >= range.from; at--) {
      log.splitDamage({ index: at, digest: (entries[at - 1] as Entry).digest });
      await log.repair(entries.slice(at, at + 1));
      assert.deepEqual({ termRuns: log.termRuns, memberships: log.memberships }, { termRuns, memberships });
    }
    await isRepairedFrom(disk, log, entries);
  });

  test('keeps the data of its seal if its damage is split and the last range is repaired', async () => {
    const { disk, entries, names } = await sealed();
    await lose(disk, (name) => name === names[1]);
    const log = await openLog(disk);
    const { termRuns, memberships } = log;
    const [range] = log.damage;
    assert.ok(range !== undefined && range.to - range.from > 2);
    const splitAfter = (index: number) => log.splitDamage({ index, digest: (entries[index - 1] as Entry).digest });
    for (let at = range.from; at < range.to; at++) splitAfter(at);
    await log.repair(entries.slice(range.to - 1, range.to));
    assert.equal(log.damage.length, range.to - range.from);
    assert.deepEqual({ termRuns: log.termRuns, memberships: log.memberships }, { termRuns, memberships });
    for (let first = log.damage[0]; first !== undefined; first = log.damage[0]) {
      await log.repair(entries.slice(first.from - 1, first.to));
      assert.deepEqual({ termRuns: log.termRuns, memberships: log.memberships }, { termRuns, memberships });
    }
    await isRepairedFrom(disk, log, entries);
  });

  test('with a damaged seal, and therefore an unknown start, becomes part of the preceding damage', async () => {
    const { disk, entries, names } = await sealed();
    const log = await openLog(disk);
    const from = firstIndexOf(names[1]) + 2;
    const expected = await overwrite(log, entries, from);
    await closed(disk, log);
    const lost = (await disk.list(PARTITION)).filter((name) => firstIndexOf(name) === from);
    const sealName = lost.find((name) => name.endsWith('.seal')) ?? assert.fail();
    damage(disk, `${PARTITION}/${sealName}`, (bytes) => flip(bytes, 70));
    await lose(disk, (name) => name === names[1]?.replace('.segment', '.seal') || (lost.includes(name) && name !== sealName));
    const again = await openLog(disk);
    assert.equal(again.damage.length, 1);
    assert.ok((again.damage[0]?.from ?? 0) < from && (again.damage[0]?.to ?? 0) > from);
    await assertNothingVoid(again, expected);
    await isRepairedFrom(disk, again, expected);
  });

  test('revives no superseded entry if the header of the next segment is damaged', async () => {
    const { disk, entries, names } = await sealed();
    const log = await openLog(disk);
    const from = firstIndexOf(names[1]) + 1;
    const expected = await overwrite(log, entries, from);
    await closed(disk, log);
    const now = (await disk.list(PARTITION)).sort();
    const next = now.find((name) => name.endsWith('.segment') && firstIndexOf(name) > from) ?? assert.fail();
    await lose(
      disk,
      (name) =>
        firstIndexOf(name) === from || name === names[1]?.replace('.segment', '.seal') || name === next.replace('.segment', '.seal'),
    );
    damage(disk, `${PARTITION}/${next}`, (bytes) => flip(bytes, 100));
    const again = await openLog(disk);
    await assertNothingVoid(again, expected);
    await isRepairedFrom(disk, again, expected);
  });

  test('counts as damage, not as another history, if only a pre-truncation seal of the previous segment remains', async () => {
    const { disk, entries, names } = await sealed();
    await lose(disk, (name) => name === names[1]);
    const log = await openLog(disk);
    const { to } = log.damage[0] ?? assert.fail();
    const from = firstIndexOf(names[1]) + 2;
    // The new entries end where the seal ends.
    const expected = await overwrite(
      log,
      entries,
      from,
      Array.from({ length: 20 }, () => 1400),
    );
    await closed(disk, log);
    const now = await disk.list(PARTITION);
    assert.ok(now.some((name) => firstIndexOf(name) === to + 1));
    await lose(disk, (name) => firstIndexOf(name) === from);
    const again = await openLog(disk);
    await assertNothingVoid(again, expected);
    await isRepairedFrom(disk, again, expected);
  });

  test('leaves the bytes of the previous segment in place, even if its header is damaged', async () => {
    const { disk, entries, names } = await sealed();
    const log = await openLog(disk);
    const from = firstIndexOf(names[1]) + 1;
    const expected = await overwrite(log, entries, from);
    await closed(disk, log);
    const now = (await disk.list(PARTITION)).sort();
    const lost = now.filter((name) => firstIndexOf(name) === from);
    const segment = lost.find((name) => name.endsWith('.segment')) ?? assert.fail();
    const kept = disk.file(`${PARTITION}/${segment}`).cache.slice();
    await lose(disk, (name) => lost.includes(name) || name === names[1]?.replace('.segment', '.seal'));
    damage(disk, `${PARTITION}/${names[1]}`, (bytes) => flip(bytes, 100));
    const again = await openLog(disk);
    await assertNothingVoid(again, expected);
    await closed(disk, again);
    // An operator restores the lost file.
    disk.plant(`${PARTITION}/${segment}`, kept);
    const found = await openLog(disk);
    assert.deepEqual(found.damage, []);
    await isRepairedFrom(disk, found, expected);
  });
});

describe('a repair next to other damage', () => {
  test('keeps entries that have become readable again, if the digests prove them', async () => {
    const { disk, entries, names } = await sealed();
    const from = firstIndexOf(names[1]);
    const layout = layoutOf(entries.slice(from - 1, from + 5).map((entry) => [entry]));
    const path = `${PARTITION}/${names[1]}`;
    const file = disk.file(path);
    corruptInPlace(disk, path, (layout[0]?.frames[0] ?? 0) + 200);
    const at = layout[5]?.frames[0] ?? 0;
    disk.unreadable.push({ file, from: at + 200, to: at + 201 });
    const log = await openLog(disk);
    await assert.rejects(log.read({ from, to: from, bytesMax: 1 }), DamagedEntriesError);
    const [first, second] = log.damage;
    assert.ok(first?.to === from && second !== undefined && second.from > from + 1);
    disk.unreadable.length = 0;
    await log.repair(entries.slice(from - 1, from));
    assert.deepEqual(log.damage, []);
    const again = await reopen(disk);
    await isRepairedFrom(disk, again, entries);
  });
});
