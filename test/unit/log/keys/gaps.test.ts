// Gaps in the key index: no key of one reads as absent, and no interruption of its fetch loses or repeats a record.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Random } from '../../../../cmd/shared/random.ts';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import type { KeySource } from '../../../../consensus/ports/key-transfer.ts';
import { concatRows } from '../../../../log/keys/row-streams.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { diskOfProcess, systemError } from '../../../support/disk-tree.ts';
import { RUNS_PATH, RunTimers, runOptions, spaceOf, type TestRunOptions } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';
import { powerCuts } from '../../../support/power-cuts.ts';
import { hexRows, levelsOf, NO_MEMORY, settle } from './leveled-index.ts';
import {
  bindingAt,
  checkComplete,
  checkUnavailable,
  donorOf,
  fetchAll,
  flush,
  opened,
  readRows,
  rowsIn,
  span,
  transferOf,
  UNAVAILABLE,
} from './transfers.ts';

/** It has the offsets up to 4, and a gap up to 60. */
async function withGap(t: TestContext, disk: Disk = new MemoryDisk(), options: TestRunOptions = {}): Promise<RunKeyIndex> {
  const index = await opened(t, disk, options);
  await flush(index, 4);
  await transferOf(index).skipTo(bindingAt(60));
  return index;
}

async function checkNoLeftovers(disk: Disk, index: RunKeyIndex): Promise<void> {
  assert.equal((await disk.list(RUNS_PATH)).filter((name) => name.endsWith('.run')).length, index.partition(1).runs.length);
}

test('no key reads as absent until the last part of the last gap is committed', async (t) => {
  const source = await donorOf(t, { through: 90, pageRows: 40 });
  for (const options of [{}, { memory: NO_MEMORY }]) {
    const index = await withGap(t, new MemoryDisk(), options);
    const transfer = transferOf(index);
    await flush(index, 65);
    await transfer.skipTo(bindingAt(90));
    const flushed = new Set<number>();
    while (transfer.isMissing) {
      flushed.add(transfer.flushedOffset);
      await checkUnavailable(index);
      await assert.rejects(index.all(1), UNAVAILABLE);
      assert.ok(await transfer.fetchMissing(source));
    }
    assert.deepEqual([...flushed, transfer.flushedOffset], [4, 65, 90]);
    await checkComplete(index, 90);
  }
});

test('a view may start at the end of a gap, but not within it', async (t) => {
  const index = await withGap(t);
  await flush(index, 65);
  await assert.rejects(index.all(1, 59), UNAVAILABLE);
  const view = await index.all(1, 60);
  assert.deepEqual(await readRows(view), hexRows(rowsIn(span(60, 65))));
  await view.close();
});

test('a fetch receives each record once, although the donor fails and the node restarts', async (t) => {
  const [disk, donor, received] = [new MemoryDisk(), await donorOf(t, { through: 60, pageRows: 2 }), [] as string[]];
  let requests = 0;
  const source: KeySource = async (range) => {
    const page = ++requests % 4 === 0 ? undefined : await donor(range);
    if (page !== undefined) received.push(...hexRows(page.rows));
    return page;
  };
  let index = await withGap(t, disk);
  while (transferOf(index).isMissing) {
    await transferOf(index).fetchMissing(source);
    await index.close();
    index = await opened(t, disk);
  }
  assert.deepEqual(received, hexRows(rowsIn(span(4, 60))));
  await checkComplete(index, 60);
});

test('a later gap is filled while no donor has the earlier one', async (t) => {
  const [index, donor] = [await withGap(t), await donorOf(t, { through: 70, pageRows: 200 })];
  await transferOf(index).skipTo(bindingAt(70));
  const fetch = () => transferOf(index).fetchMissing(async (range) => (range.after < 60 ? undefined : donor(range)));
  assert.deepEqual([await fetch(), await fetch(), index.partition(1).transfer.gaps.map(({ through }) => through)], [true, false, [60]]);
});

test('a gap without records is closed without a run, and an empty span adds no gap', async (t) => {
  const [index, donor] = [await opened(t, new MemoryDisk()), await opened(t, new MemoryDisk())];
  await donor.put(1, new Uint8Array(0), 9);
  await transferOf(index).skipTo(bindingAt(9));
  await fetchAll(index, (range) => transferOf(donor).read(range));
  await transferOf(index).skipTo(bindingAt(9));
  assert.deepEqual([transferOf(index).isMissing, index.partition(1).runs], [false, []]);
  assert.throws(() => transferOf(index).skipTo(bindingAt(8)), /never decreases/);
});

test('a large gap goes directly into a free level, and the levels merge only after it', async (t) => {
  const [index, source] = [await withGap(t), await donorOf(t, { through: 140, pageRows: 30 })];
  await flush(index, 75);
  await transferOf(index).fetchMissing(source);
  for (let turn = 0; turn < 100; turn++) await setImmediate();
  assert.deepEqual(levelsOf(index), [0, 2]);
  await fetchAll(index, source);
  assert.equal(index.partition(1).set.unleveled.length, 2);
  await settle(index);
  assert.deepEqual(levelsOf(index), [0, 1, 2]);
  // Level 2 is no longer free for this gap.
  await transferOf(index).skipTo(bindingAt(140));
  await fetchAll(index, source);
  await checkComplete(index, 140);
});

test('a gap of several full pages goes into level 1, so that no merge rewrites its parts', async (t) => {
  for (const [spanRows, levels] of [
    [65_536, [0]],
    [65_537, [1]],
  ] as const) {
    const index = await opened(t, new MemoryDisk(), { finalRunKeys: 2 ** 24 });
    await transferOf(index).skipTo(bindingAt(60));
    await fetchAll(index, async (range) => ({ rows: rowsIn(range), next: undefined, spanRows }));
    assert.deepEqual(levelsOf(index), levels);
    await checkComplete(index, 60);
  }
});

/** Installs a snapshot of offset 12, or resumes that. */
async function install(index: RunKeyIndex, source: KeySource): Promise<void> {
  await transferOf(index).expect(bindingAt(12).digest);
  await transferOf(index).skipTo(bindingAt(12));
  await fetchAll(index, source);
}

for (const [where, finalRunKeys] of [
  ['the tiers', 100],
  ['a level', 8],
] as const) {
  test(`a power cut in any call of a fetch into ${where} loses no key`, async (t) => {
    const [start, source, random] = [new MemoryDisk(), await donorOf(t, { through: 12, pageRows: 9 }), new Random(1)];
    await flush(await opened(t, start), 4);
    const begin = async () => {
      const disk = start.clone();
      const index = await opened(t, disk.mount(), { finalRunKeys });
      return { disk, work: () => install(index, source) };
    };
    const states = new Set<string>();
    for await (const { disk, isDone } of powerCuts(begin, () => [() => 0.1, () => 0.9, () => random.fraction()])) {
      const index = await opened(t, disk, { finalRunKeys });
      const { appliedOffset, flushedOffset, isMissing } = transferOf(index);
      await (isMissing ? checkUnavailable(index) : checkComplete(index, appliedOffset));
      assert.ok(!isDone || flushedOffset === 12, 'a finished fetch is durable');
      await checkNoLeftovers(disk, index);
      const expected = transferOf(index).isExpected(bindingAt(12).digest) ? ', expected' : '';
      states.add(`${flushedOffset} of ${appliedOffset} in ${index.partition(1).runs.length}${expected}`);
      await install(index, source);
      await checkComplete(index, 12);
    }
    assert.deepEqual(states, new Set(['4 of 4 in 1', '4 of 4 in 1, expected', '4 of 12 in 1', '4 of 12 in 2', '12 of 12 in 3']));
  });
}

test('a full disk in any call of a fetch loses no key, and is fatal only once a manifest is renamed', async (t) => {
  const source = await donorOf(t, { through: 12, pageRows: 9 });
  const timers = { after: (_: number, callback: () => void) => new RunTimers().after(0, callback) };
  const outcomes = new Set<string>();
  for (let failing = 1, callsLeft = 0; ; failing++) {
    const disk = new MemoryDisk();
    const filling = diskOfProcess(disk, (call) => (--callsLeft === 0 ? Promise.reject(systemError('ENOSPC', 'a call')) : call()));
    let index = await opened(t, filling, { timers });
    await flush(index, 4);
    callsLeft = failing;
    const error = await install(index, source).catch((cause: unknown) => cause);
    if (callsLeft > 0) break;
    outcomes.add(/free disk space|cannot sync the directory/.exec(String(error))?.[0] ?? String(error ?? 'retried'));
    if (error instanceof Error && error.name === 'LogError') {
      await index.close();
      index = await opened(t, disk);
    }
    await checkNoLeftovers(disk, index);
    await install(index, source);
    await checkComplete(index, 12);
  }
  assert.deepEqual(outcomes, new Set(['retried', 'free disk space', 'cannot sync the directory']));
});

test('a fetch leaves the last free space to the log', async (t) => {
  const index = await withGap(t, new MemoryDisk(), { freeBytes: async () => 100 });
  await assert.rejects(fetchAll(index, await donorOf(t, { through: 60, pageRows: 9 })), { ...UNAVAILABLE, message: /free disk space/ });
});

test('a part does not start if its last page would fill the disk', async (t) => {
  const space = spaceOf(async () => 1000);
  const index = await withGap(t, new MemoryDisk(), { space });
  await space.measure();
  space.onChanged(() => assert.ok(!space.isFull, 'the fetch leaves the reserve'));
  await assert.rejects(fetchAll(index, await donorOf(t, { through: 60, pageRows: 100 })), { ...UNAVAILABLE, message: /free disk space/ });
});

for (const page of [1, 2]) {
  test(`a load during the request for page ${page} cancels the fetch, the gap and the expected digest`, async (t) => {
    const [disk, donor] = [new MemoryDisk(), await donorOf(t, { through: 60, pageRows: 2 })];
    const index = await withGap(t, disk);
    await transferOf(index).expect(bindingAt(70).digest);
    let requests = 0;
    const hasProgress = await transferOf(index).fetchMissing(async (range) => {
      if (++requests === page) await index.load(1, concatRows([[rowsIn(span(0, 62))]]), 62, 93);
      return donor(range);
    });
    assert.deepEqual([hasProgress, transferOf(index).isExpected(bindingAt(70).digest)], [false, false]);
    await checkComplete(index, 62);
    await checkNoLeftovers(disk, index);
  });

  for (const isWaiting of [false, true])
    test(`closing the index ${isWaiting ? 'after' : 'during'} the request for page ${page} does not wait for the donor`, async (t) => {
      const [disk, donor] = [new MemoryDisk(), await donorOf(t, { through: 60, pageRows: 2 })];
      const index = await withGap(t, disk);
      let requests = 0;
      const hasProgress = await transferOf(index).fetchMissing(async (range) => {
        if (++requests < page) return donor(range);
        if (isWaiting) await setImmediate();
        return index.close().then(() => undefined);
      });
      await index.close();
      assert.equal(hasProgress, false);
      await checkUnavailable(await opened(t, disk));
    });
}

test('transfers start with cluster format 5, and a manifest with a gap keeps it without that', async (t) => {
  const disk = new MemoryDisk();
  const index = await RunKeyIndex.open(runOptions(disk));
  await index.load(1, concatRows([[rowsIn(span(0, 2))]]), 2);
  await flush(index, 4);
  assert.deepEqual([index.transfer(1), disk.file(`${RUNS_PATH}/0001.manifest`).durable()[4]], [undefined, 1]);
  await index.close();
  const upgraded = await opened(t, disk);
  assert.deepEqual(hexRows((await transferOf(upgraded).read(span(1, 3))).rows), hexRows(rowsIn(span(1, 3))));
  await transferOf(upgraded).skipTo(bindingAt(9));
  await upgraded.close();
  const reopened = await RunKeyIndex.open(runOptions(disk));
  await flush(reopened, 10);
  assert.equal(transferOf(reopened).flushedOffset, 4);
  await reopened.close();
});

test('the next manifest stores the replicated offset, and a load resets it', async (t) => {
  const disk = new MemoryDisk();
  const index = await opened(t, disk);
  const stored = async () => transferOf(await opened(t, disk.clone())).replicatedOffset;
  transferOf(index).replicatedOffset = 3;
  await flush(index, 4);
  assert.equal(await stored(), 3);
  await index.load(1, concatRows([]), 0);
  assert.equal(await stored(), 0);
});
