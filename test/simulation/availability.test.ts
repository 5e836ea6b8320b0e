// The availability of the real node under permanent faults.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';
import { runsOf } from '../support/property-runs.ts';
import { describeResult } from './describe.ts';
import { FIRST_AVAILABILITY_SEED } from './plan.ts';
import { runSeeds } from './seeds.ts';
import type { SimulationResult } from './simulation.ts';

const SEEDS = runsOf(60);

test('a sick minority stops no caller, and equally sick nodes keep their leaders and readers', async () => {
  const results: SimulationResult[] = [];
  await runSeeds({ first: FIRST_AVAILABILITY_SEED, count: SEEDS, jobs: availableParallelism() }, (result) => results.push(result));
  const failed = results.filter(({ violation }) => violation !== undefined);
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  const shapes = new Set(results.map(({ plan }) => `${plan.availability?.kind} of ${plan.nodes}`));
  assert.deepEqual([...shapes].sort(), ['minority of 3', 'minority of 5', 'uniform of 3', 'uniform of 5']);
});

for (const [situation, seed] of Object.entries({
  'the successor of a sick leader turns out to have hung reads': 8_020_127,
  'a leader loses large packets to one follower, and the acknowledgements of the other': 8_030_689,
  'a node that is being replaced hangs in partition 1, and leads another partition': 8_051_491,
})) {
  test(`the cluster recovers in time if ${situation}`, async () => {
    const violations: SimulationResult['violation'][] = [];
    await runSeeds({ first: seed, count: 1, jobs: 1 }, ({ violation }) => violations.push(violation));
    assert.deepEqual(violations, [undefined]);
  });
}
