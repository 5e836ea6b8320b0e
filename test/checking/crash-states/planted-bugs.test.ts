// Checks that the explorer detects planted bugs within the states that `make test-all` tries for their workloads.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { caughtBy } from '../../planted-bugs/bank.ts';
import { withBug } from '../../planted-bugs/plant.ts';
import { StateWorker } from './pool.ts';
import { CI_STATES, shareOf } from './sample.ts';
import { WORKLOADS } from './workloads.ts';

const count = shareOf(CI_STATES, WORKLOADS.length);
const COPIED = ['test/checking/crash-states'];

describe('planted bugs that the crash states expose', { concurrency: 2 }, () => {
  for (const bug of caughtBy('crashStates')) {
    for (const workload of bug.crashStates) {
      test(`${bug.name}, by ${workload}: ${bug.story}`, (context) =>
        withBug(bug, { copied: COPIED }, async (root) => {
          const worker = new StateWorker({ file: `${root}test/checking/crash-states/state-worker.js` });
          try {
            const tally = await worker.run({ workload, count, seed: 1, failuresMax: 1 });
            const [failure] = tally.failures;
            assert.ok(failure !== undefined, `none of ${tally.tried} states exposes the bug`);
            context.diagnostic(`${failure.state}: ${failure.story}: ${failure.message.split('\n')[0]}`);
          } finally {
            worker.close();
          }
        }));
    }
  }
});
