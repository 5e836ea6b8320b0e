// Which snapshots are deleted. A snapshot is kept if the term of its entry is unknown, because it may be needed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunningReplica } from '../../../../../consensus/node/background/context.ts';
import { Compactor } from '../../../../../consensus/node/snapshots/compactor.ts';
import { DEFAULT_STORAGE_OPTIONS } from '../../../../../consensus/ports/storage-options.ts';
import { entry } from '../../../../support/entries.ts';
import { baseAt } from '../../../../support/log-fixture.ts';
import { MemoryLog } from '../../../../support/memory-log.ts';
import { MemorySnapshots } from '../../../../support/memory-stores.ts';
import { partitionContext } from '../../../../support/partition-context.ts';

/** A log of 20 entries, with term 2 from the fifth on, and a compactor with snapshots at these indexes. */
async function having(...indexes: readonly number[]) {
  const log = new MemoryLog();
  log.entries = Array.from({ length: 20 }, (_, at) => entry({ index: at + 1, term: at < 4 ? 1 : 2 }));
  const snapshots = new MemorySnapshots();
  for (const index of indexes) {
    const writer = await snapshots.create({ ...baseAt(log.at(index)), partition: 1, timestamp: 0 });
    await writer.finish();
  }
  const events: string[] = [];
  const storageOptions = { ...DEFAULT_STORAGE_OPTIONS };
  const context = partitionContext({
    storage: log,
    snapshots,
    storageOptions,
    observe: ({ kind }) => void events.push(kind),
    time: { next: () => 0, forAge: () => 0 },
    replica: () => ({ appliedIndex: 20, pause: { state: 'resumed' } }) as RunningReplica,
  });
  const compactor = new Compactor(context, { isUnrepairable: () => true });
  return { log, snapshots, compactor, storageOptions, events };
}

const indexesOf = (snapshots: MemorySnapshots) => snapshots.list().map(({ index }) => index);

test('the two newest snapshots that the log continues from are kept', async () => {
  const { snapshots, compactor } = await having(3, 6, 12);
  await compactor.run();
  assert.deepEqual(indexesOf(snapshots), [12, 6]);
});

test('a snapshot of a damaged entry with a guessed term is kept alongside the only one known to match the log', async () => {
  const { log, snapshots, compactor } = await having(6, 12);
  log.corrupt(3, 7, { noticed: true });
  await compactor.run();
  assert.deepEqual(indexesOf(snapshots), [12, 6]);

  const more = await having(6, 12, 18);
  more.log.corrupt(3, 7, { noticed: true });
  await more.compactor.run();
  assert.deepEqual(indexesOf(more.snapshots), [18, 12]);
});

test('a snapshot that is deleted while its verification starts is not reported as corrupt', async () => {
  const { log, snapshots, compactor, storageOptions, events } = await having(6, 12);
  storageOptions.retention = { keep: 'snapshot' };
  log.corrupt(8, 9, { noticed: true });
  const verify = snapshots.verify.bind(snapshots);
  snapshots.verify = (wanted) => snapshots.removeBelow(wanted + 1).then(() => verify(wanted));
  await compactor.run();
  assert.deepEqual([indexesOf(snapshots), events], [[], []]);
});
