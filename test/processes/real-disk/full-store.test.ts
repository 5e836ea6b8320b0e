// The state store on a disk that another program fills completely: writes block, reads continue, and nothing is lost.
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fill } from '../../../cmd/chaos/targets/volumes.ts';
import { openLevelStateStore } from '../../../log/level/level-state-store.ts';
import { bytesOf, pairOf } from '../../conformance/state-store-suite.ts';
import { needs } from '../../support/prerequisites.ts';
import { LoopDisk } from './loop-disk.ts';

const WRITES = 40;
const VALUE = 'x'.repeat(50_000);

test('a store on a full disk resumes automatically when space is freed, and loses no write', {
  skip: needs('ext4 on a loop device'),
}, async (context) => {
  const disk = await LoopDisk.make('ext4');
  context.after(() => disk.remove());
  const path = join(disk.path, 'state');
  const store = await openLevelStateStore(path);
  await store.apply(1, [pairOf('first', '1')], { index: 1, offset: 1 });
  await fill(join(disk.path, 'more'));
  let written = 1;
  const writing = (async () => {
    for (let index = 2; index <= WRITES; index++) {
      await store.apply(1, [pairOf(`key-${index}`, VALUE)], { index, offset: index });
      written = index;
    }
  })();
  // The disk is full. Writes that still succeed go to blocks that the store had already allocated.
  while (await sleep(200, true)) {
    const before = written;
    await sleep(200);
    if (written === before) break;
  }
  assert.ok(written < WRITES, 'the store waits');
  const view = await store.view(1);
  assert.deepEqual(await view.getMany([bytesOf('first')]), [bytesOf('1')]);
  await view.close();
  await rm(join(disk.path, 'more'));
  await writing;
  await store.close();

  const again = await openLevelStateStore(path);
  const all = await again.view(1);
  assert.equal(all.progress.index, WRITES);
  const keys = Array.from({ length: WRITES - 1 }, (_, at) => bytesOf(`key-${at + 2}`));
  for (const value of await all.getMany(keys)) assert.equal(value?.length, VALUE.length);
  await all.close();
  await again.close();
});
