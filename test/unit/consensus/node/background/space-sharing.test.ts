// How background writers share the free space: admission, priorities, and a disk that shrinks.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SpacePriority } from '../../../../../consensus/ports/disk-space.ts';
import { NoSpaceError } from '../../../../../consensus/ports/errors.ts';
import { spaceOf } from '../../../../support/key-runs.ts';

const RESERVE_BYTES = 500;

/** `room` is the free space above the reserve. */
async function diskWith(room: number) {
  let free = RESERVE_BYTES + room;
  const space = spaceOf(async () => free, RESERVE_BYTES);
  await space.measure();
  const leave = async (bytes: number): Promise<void> => {
    await space.measure();
    free = RESERVE_BYTES + bytes;
    await space.measure();
  };
  const admit = (bytes: number, priority: SpacePriority) => space.setAside(bytes, priority) ?? assert.fail(`${bytes} bytes are refused`);
  return { space, leave, admit };
}

for (const [priority, bytes] of [
  ['merge', 800],
  ['snapshot', 800],
  ['recovery', 1000],
  ['essential', 1500],
] as const) {
  test(`the priority ${priority} gets ${bytes} of 1,500 free bytes, and the next writer waits for its release`, async () => {
    const { space, admit } = await diskWith(1000);
    assert.equal(space.setAside(bytes + 1, priority), undefined);
    const first = admit(bytes, priority);
    assert.equal(space.setAside(201, priority), undefined);
    first.release();
    admit(bytes, priority);
  });
}

test('written bytes are counted once, before and after a poll', async () => {
  const { space, leave, admit } = await diskWith(1000);
  admit(600, 'recovery').wrote(500);
  assert.equal(space.setAside(401, 'recovery'), undefined);
  await leave(500);
  assert.equal(space.setAside(401, 'recovery'), undefined);
  admit(400, 'recovery');
});

test('a shrinking disk stops the newest merge above the reserve, and its space lets the oldest finish', async () => {
  const { space, leave, admit } = await diskWith(1000);
  const [oldest, newest] = [admit(400, 'merge'), admit(400, 'merge')];
  newest.wrote(300);
  await leave(550);
  newest.check();
  await leave(200);
  assert.throws(newest.check, NoSpaceError);
  oldest.check();
  newest.release();
  oldest.check();
  await leave(449);
  assert.throws(oldest.check, NoSpaceError);
  assert.equal(space.isFull, false);
});

for (const priority of ['immediate', 'essential', 'recovery', 'snapshot'] as const) {
  test(`a merge yields its space to the priority ${priority}`, async () => {
    const { admit } = await diskWith(1000);
    const merge = admit(800, 'merge');
    merge.wrote(700);
    admit(800, priority).check();
    assert.throws(merge.check, NoSpaceError);
  });
}

test('below the reserve, only flushes and one essential writer proceed', async () => {
  const { space, admit } = await diskWith(-1);
  admit(9000, 'immediate').check();
  admit(400, 'essential').check();
  for (const priority of ['essential', 'recovery', 'snapshot', 'merge'] as const) assert.equal(space.setAside(1, priority), undefined);
});

test('a snapshot that exceeds its estimate stops above the reserve', async () => {
  const { space, admit } = await diskWith(900);
  const snapshot = admit(0, 'snapshot');
  snapshot.wrote(800);
  snapshot.check();
  snapshot.wrote(1);
  assert.throws(snapshot.check, NoSpaceError);
  assert.equal(space.isFull, false);
});
