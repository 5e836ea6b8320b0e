// A flipped bit in any byte of a small synced log is repaired, claimed, or provably outside the data. These tests check
// which case applies, that repair works, and that the log never loses or invents an entry. They flip one bit per byte,
// varying the bit. `crash-states/bit-sweep` covers every bit.

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { PartitionStorage } from '../../../../consensus/ports/partition-storage.ts';
import { LogError } from '../../../../log/format/errors.ts';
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
} from '../../../support/log-fixture.ts';
import type { MemoryDisk } from '../../../support/memory-disk.ts';

const first = entriesAfter(undefined, { term: 1, sizes: [0, 61] });
const second = entriesAfter(first.at(-1), { term: 1, sizes: [150] });
const third = entriesAfter(second.at(-1), { term: 1, sizes: [30, 99] });
const appends = [first, second, third];
const all = appends.flat();

/** In the unused part of a block, only every nth byte is tested. The step is odd, so that the flipped bit varies. */
const UNUSED_STEP = 17;
/** The step for used bytes that are not part of a write. It is odd too. */
const COPIED_STEP = 3;

/** Outcomes of flipping a bit of each of these bytes of a file, or of every `step`-th. */
async function sweep(disk: MemoryDisk, path: string, range: { from: number; to: number; step?: number }): Promise<Map<string, number>> {
  const outcomes = new Map<string, number>();
  for (let at = range.from; at < range.to; at += range.step ?? 1) {
    const copy = disk.clone();
    damage(copy, path, (bytes) => {
      bytes[at] = (bytes[at] ?? 0) ^ (1 << (at & 7));
      return bytes;
    });
    const outcome = await outcomeOf(copy);
    outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
  }
  return outcomes;
}

/** Of a block of 4096 bytes only the first sector has contents. */
function blockRanges(start: number): { from: number; to: number; step: number }[] {
  return [
    { from: start, to: start + 512, step: COPIED_STEP },
    { from: start + 512, to: start + 4096, step: UNUSED_STEP },
  ];
}

async function outcomeOf(disk: MemoryDisk): Promise<string> {
  try {
    const log = await openLog(disk);
    if (log.damage.length > 0) return await repaired(log);
    if (log.claim !== undefined) return await settled(log);
    assertSameEntries(await readAll(log), all);
    return log.recovery.tornBytes > 0 ? 'nothing lost, remains cut' : 'nothing lost';
  } catch (error) {
    if (error instanceof LogError) return error.code;
    throw error;
  }
}

async function repaired(log: PartitionStorage): Promise<string> {
  assert.deepEqual([log.lastIndex, log.claim], [all.length, undefined]);
  for (const { from, to } of log.damage) await log.repair(all.slice(from - 1, to));
  assertSameEntries(await readAll(log), all);
  return 'repaired';
}

/** A last write that may have been acknowledged is claimed until a leader replicates its entries again. */
async function settled(log: PartitionStorage): Promise<string> {
  const { lastIndex, claim } = log;
  assertSameEntries(await readAll(log), all.slice(0, lastIndex));
  assert.ok(claim !== undefined && claim.term === 1 && claim.index >= all.length, 'the claim covers what was there');
  const missing = [...all.slice(lastIndex), ...entriesAfter(all.at(-1), { term: 2, sizes: [1] })];
  await log.append(missing);
  assert.equal(log.claim, undefined);
  assertSameEntries(await readAll(log), [...all.slice(0, lastIndex), ...missing]);
  return lastIndex < all.length ? 'claimed' : 'nothing lost, and a claim';
}

describe('a flipped bit', () => {
  const writes = layoutOf(appends);
  const [one, , last] = writes;
  assert.ok(one !== undefined && last !== undefined);

  test('before the last write is repaired, unless it hits no entry', async () => {
    const outcomes = await sweep(await diskWith(appends), FIRST_SEGMENT, { from: one.position, to: last.position });
    // The payloads have 61 and 150 bytes. Write headers, end marks and padding hold no entries.
    const repaired = 96 + 96 + 61 + 96 + 150;
    assert.deepEqual(Object.fromEntries(outcomes), { repaired, 'nothing lost': last.position - one.position - repaired });
  });

  test('in the last write is claimed if it hits an entry or the header', async () => {
    const outcomes = await sweep(await diskWith(appends), FIRST_SEGMENT, { from: last.position, to: last.end });
    const claimed = 96 + 30 + (96 + 99);
    const header = 64;
    const beside = last.end - last.position - claimed - header;
    assert.deepEqual(Object.fromEntries(outcomes), { 'nothing lost, and a claim': header, claimed, 'nothing lost': beside });
  });

  test('in the last write is repaired if the hard state records that the write was synced', async () => {
    const disk = await diskWith(appends);
    await (await openLog(disk)).close();
    const outcomes = await sweep(disk, FIRST_SEGMENT, { from: last.position, to: last.end });
    const repaired = 96 + 30 + (96 + 99);
    assert.deepEqual(Object.fromEntries(outcomes), { repaired, 'nothing lost': last.end - last.position - repaired });
  });

  test('after the end loses nothing', async () => {
    const outcomes = await sweep(await diskWith(appends), FIRST_SEGMENT, { from: last.end, to: last.end + 128 });
    // Of the 64 bytes at the position of the next header, the last is its mark.
    assert.deepEqual(Object.fromEntries(outcomes), { 'nothing lost, remains cut': 127, 'nothing lost, and a claim': 1 });
  });

  test('in the header of a segment loses nothing', async () => {
    const disk = await diskWith(appends);
    for (const range of blockRanges(0)) assert.deepEqual([...(await sweep(disk, FIRST_SEGMENT, range)).keys()], ['nothing lost']);
  });

  test('in one copy of the hard state is tolerated', async () => {
    const disk = await diskWith(appends);
    for (const range of [...blockRanges(0), ...blockRanges(4096)])
      assert.deepEqual([...(await sweep(disk, `${PARTITION}/hard-state`, range)).keys()], ['nothing lost']);
  });
});
