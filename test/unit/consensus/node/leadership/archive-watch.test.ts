// When a replica probes its archive, and what it concludes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ArchiveWatch } from '../../../../../consensus/node/fitness/archive-watch.ts';

const RESPONSES = {
  works: async () => undefined,
  fails: () => Promise.reject(new Error('down')),
  hangs: () => new Promise<void>(() => undefined),
};

function worldOf(store: keyof typeof RESPONSES) {
  const state = { store, probes: 0, isLeaderCutOff: false };
  const probe = () => {
    state.probes++;
    return RESPONSES[state.store]();
  };
  const watch = new ArchiveWatch({ probe, progress: undefined });
  /** Returns the verdict, and the number of probes so far. */
  const after = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      watch.check(1_000, () => state.isLeaderCutOff);
      await nextTurn();
    }
    return [watch.isUnreachable, state.probes];
  };
  return { state, watch, after };
}

test('a successful read causes no probe, and one failed object does not make the archive unreachable', async () => {
  const { watch, after } = worldOf('works');
  await watch.trackRead(RESPONSES.works());
  assert.deepEqual(await after(10), [false, 0]);
  await assert.rejects(watch.trackRead(RESPONSES.fails()));
  assert.deepEqual(await after(10), [false, 1]);
});

test('a hung read leads to one probe, which times out', async () => {
  const { watch, after } = worldOf('hangs');
  void watch.trackRead(RESPONSES.hangs());
  assert.deepEqual(await after(8), [false, 1]);
  assert.deepEqual(await after(1), [true, 1]);
  assert.deepEqual(await after(20), [true, 1]);
});

test('an idle follower probes when its leader is cut off, and then until the store is back', async () => {
  const { state, after } = worldOf('fails');
  state.isLeaderCutOff = true;
  assert.deepEqual(await after(2), [true, 1]);
  Object.assign(state, { isLeaderCutOff: false, store: 'works' });
  assert.deepEqual(await after(10), [false, 2]);
});
