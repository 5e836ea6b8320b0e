// A reset moves the segments that it must preserve out of the log, where the offline tools can read them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { takeInventory } from '../../../../log/inspect/inventory.ts';
import { isSupersededEntry, walkDirectory } from '../../../../log/inspect/walk-directory.ts';
import { listPreservedLogs } from '../../../../log/recovery/preserved-log.ts';
import {
  assertSameEntries,
  baseAt,
  diskWith,
  entriesAfter,
  openLog,
  PARTITION,
  ROOT,
  readAll,
  reopen,
  seeded,
} from '../../../support/log-fixture.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';

/** The log has the first six, in several segments. */
const HISTORY = entriesAfter(undefined, { term: 1, sizes: Array.from({ length: 12 }, () => 3000) });
const LOGGED = HISTORY.slice(0, 6);
const ALL = LOGGED.map(({ index }) => index);
const resetTo = (index: number, preserveAfter: number) => ({ ...baseAt(HISTORY[index - 1] ?? assert.fail()), preserveAfter });

function loggedDisk(): Promise<MemoryDisk> {
  return diskWith(LOGGED.map((entry) => [entry]));
}

/** The indexes that `ledgerline log dump` prints as live for each preserved log. */
async function preservedIndexes(disk: MemoryDisk): Promise<number[][]> {
  const logs: number[][] = [];
  for (const path of await listPreservedLogs(disk, ROOT)) {
    const indexes: number[] = [];
    for await (const found of walkDirectory(disk, await takeInventory(disk, path), { withVoid: false, from: 1, to: 99 })) {
      if (found.kind !== 'record' || found.record.kind !== 'frame') continue;
      const { header, payloadChecksumHolds } = found.record;
      if (payloadChecksumHolds && !isSupersededEntry(found.segment, header.index)) indexes.push(header.index);
    }
    logs.push(indexes);
  }
  return logs;
}

test('each reset preserves its own log, and later resets and starts leave it alone', async () => {
  const disk = await loggedDisk();
  const log = await reopen(disk);
  await log.reset(resetTo(7, 0));
  await log.append(HISTORY.slice(7, 9));
  await log.reset(resetTo(10, 7));
  await log.append(HISTORY.slice(10, 11));
  await log.reset(resetTo(12, 11));
  assert.equal((await reopen(disk)).base.index, 12);
  assert.deepEqual(await preservedIndexes(disk), [ALL, [8, 9]]);
  assert.equal((await disk.list(PARTITION)).length, 2);
});

test('the segments up to the limit are deleted', async () => {
  const disk = await loggedDisk();
  const log = await reopen(disk);
  const last = log.sealedSegments()[0]?.lastIndex ?? assert.fail();
  await log.reset(resetTo(9, last));
  assert.deepEqual(await preservedIndexes(disk), [ALL.slice(last)]);
});

test('a log without transactions after the limit leaves no directory', async () => {
  for (const [disk, limit] of [
    [new MemoryDisk(), 0],
    [await loggedDisk(), 6],
  ] as const) {
    await (await reopen(disk)).reset(resetTo(9, limit));
    assert.ok(!(await disk.list(ROOT)).includes('.preserved-log'));
  }
});

test('after a power loss in any call of the reset and of the next start, the entries are in the log or preserved', async () => {
  const original = await loggedDisk();
  original.kill();
  const beginReset = async () => {
    const disk = original.clone();
    const log = await openLog(disk);
    return { disk, work: () => log.reset(resetTo(9, 0)) };
  };
  const bases = new Set<number>();
  for await (const first of powerCuts(beginReset, (call) => [seeded(call), () => 0.1])) {
    const beginStart = async () => {
      const disk = first.disk.clone();
      return { disk, work: () => openLog(disk) };
    };
    for await (const { disk } of powerCuts(beginStart, (call) => [seeded(100 * first.call + call)])) {
      const log = await openLog(disk);
      bases.add(log.base.index);
      if (log.base.index === 0) assertSameEntries(await readAll(log), LOGGED);
      assert.deepEqual(await preservedIndexes(disk), log.base.index === 0 ? [] : [ALL]);
    }
  }
  assert.deepEqual([...bases].sort(), [0, 9]);
});

// A rename across file systems fails with EXDEV, in the reset and in every later start.
test('a partition on a file system of its own preserves its log there, also after a power loss', async () => {
  const mounted = (disk: MemoryDisk): MemoryDisk => {
    const rename = disk.rename.bind(disk);
    const crossDevice = Object.assign(new Error('cross-device link not permitted'), { code: 'EXDEV' });
    disk.rename = (from, to) => (from.startsWith(PARTITION) === to.startsWith(PARTITION) ? rename(from, to) : Promise.reject(crossDevice));
    return disk;
  };
  const original = await loggedDisk();
  original.kill();
  const beginReset = async () => {
    const disk = mounted(original.clone());
    const log = await openLog(disk);
    return { disk, work: () => log.reset(resetTo(9, 0)) };
  };
  const uninterrupted = await beginReset();
  await uninterrupted.work();
  assert.deepEqual(await preservedIndexes(uninterrupted.disk), [ALL]);
  for await (const cut of powerCuts(beginReset, (call) => [seeded(call), () => 0.1])) {
    const disk = mounted(cut.disk.clone());
    const { base } = await openLog(disk);
    assert.deepEqual(await preservedIndexes(disk), base.index === 0 ? [] : [ALL]);
  }
});

test('only a base that a compaction has set counts as compacted', async () => {
  const disk = await loggedDisk();
  const log = await reopen(disk);
  assert.equal(log.isCompacted, false);
  await log.compact(5);
  assert.equal(log.isCompacted, true);
  await log.reset(resetTo(9, 9));
  assert.equal((await reopen(disk)).isCompacted, false);
});

test('a preserved log that cannot be listed is an error, and is not reported as absent', async () => {
  const disk = await loggedDisk();
  await (await reopen(disk)).reset(resetTo(9, 0));
  const list = disk.list.bind(disk);
  const denied = Object.assign(new Error('permission denied'), { code: 'EACCES' });
  disk.list = (path) => (path.endsWith('.preserved-log') ? Promise.reject(denied) : list(path));
  await assert.rejects(listPreservedLogs(disk, ROOT), denied);
});

test('a missing data directory has no preserved log, and one that is deleted while it is listed is omitted', async () => {
  const disk = await loggedDisk();
  await (await reopen(disk)).reset(resetTo(9, 0));
  assert.deepEqual(await listPreservedLogs(disk, `${ROOT}/missing`), []);
  const [log] = await listPreservedLogs(disk, ROOT);
  assert.ok(log !== undefined);
  const list = disk.list.bind(disk);
  disk.list = (path) => list(path === log ? `${ROOT}/missing` : path);
  assert.deepEqual(await listPreservedLogs(disk, ROOT), []);
});
