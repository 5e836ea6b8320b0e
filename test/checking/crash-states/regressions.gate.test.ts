// Minimal crash states, each of which a rule of recovery must handle.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { FAILED_SYNC } from './crash.ts';
import { type CrashStep, Explorer, formatState, Run, type StateId } from './explorer.ts';
import { WORKLOADS } from './workloads.ts';

const HARD_STATE = '/data/partition-0001/hard-state';
const COPY_BYTES = 4096;

// A process is killed between the write and the fsync of one copy. The next start must not write the other copy while
// the first is only in the page cache, or a power loss could leave garbage in both, and lose the term and vote
// (`hard-state 80:core:9 6:random:1776895949`).
test('recovery never has writes to both copies of the hard state in flight', async () => {
  const workload = WORKLOADS.find(({ name }) => name === 'hard-state');
  const run = await Run.ofWorkload(defined(workload, 'the workload'));
  let recoveries = 0;
  for (const cut of run.cuts) {
    const { place, expectation } = run.place(cut);
    const { state } = place.crash('core', 0);
    const recovery = await Run.ofRecovery(state, expectation);
    assert.equal(recovery.error, undefined);
    for (const inside of recovery.run.cuts) {
      const pending = recovery.run.place(inside).place.pendingIn(HARD_STATE);
      const copies = new Set(pending.map(({ position }) => Math.floor(position / COPY_BYTES)));
      assert.ok(copies.size <= 1, `after a kill at event ${cut}, both copies are in flight at event ${inside} of the recovery`);
    }
    recoveries++;
  }
  assert.ok(recoveries > 20);
});

// After a failed fsync, the page cache has data in pages that are marked clean. The next process must not resume a
// snapshot after that data, which a power loss would lose (`receiving-a-snapshot 77:random:2444966061`).
test('after any failed fsync, recovery rewrites the data that it relies on', async () => {
  const explorer = new Explorer();
  let tried = 0;
  for (const { name } of WORKLOADS) {
    const run = await explorer.run(name);
    for (const cut of run.cuts) {
      const { place } = run.place(cut);
      for (let number = 0; number < place.coreCount; number++) {
        if (place.crash('core', number).text !== FAILED_SYNC) continue;
        const id: StateId = { workload: name, steps: [{ cut, kind: 'core', number }] };
        const result = await explorer.try(id);
        assert.equal(result.kind, 'opened', `${formatState(id)}: ${result.kind === 'violated' ? result.error.stack : ''}`);
        tried++;
      }
    }
  }
  assert.ok(tried > 100, `${tried} states`);
});

// A process is killed before it syncs the directory entry of the hard state. If the next one created the first segment
// before syncing it, a power loss could keep only one of the two names (`creation 27:core:0 15:core:14`).
test('after a kill during creation, recovery survives a power loss at any call', async () => {
  const explorer = new Explorer();
  const run = await explorer.run('creation');
  let tried = 0;
  for (const cut of run.cuts) {
    const id: StateId = { workload: 'creation', steps: [{ cut, kind: 'core', number: 0 }] };
    const { state } = run.place(cut).place.crash('core', 0);
    const recovery = await Run.ofRecovery(state, run.place(cut).expectation);
    const steps = recovery.run.cuts.flatMap((inside): CrashStep[] => {
      const { place } = recovery.run.place(inside);
      const numbers = Array.from({ length: place.coreCount }, (_, number) => number);
      return numbers
        .filter((number) => /names/.test(place.crash('core', number).text))
        .map((number) => ({ cut: inside, kind: 'core', number }));
    });
    const results = await explorer.tryInside(id, () => defined(steps.shift(), 'a step'), steps.length);
    for (const [found, result] of results) {
      assert.equal(result.kind, 'opened', `${formatState(found)}: ${result.kind === 'violated' ? result.error.stack : ''}`);
    }
    tried += results.length;
  }
  assert.ok(tried > 100, `${tried} states`);
});
