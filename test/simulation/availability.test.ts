// The availability of the real node under permanent faults.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';
import { runsOf } from '../support/property-runs.ts';
import { describeResult } from './describe.ts';
import { runSeeds } from './seeds.ts';
import type { SimulationResult } from './simulation.ts';
import { seedsWith, take } from './traits.ts';

/** The quick size has enough histories for every shape of cluster. */
const SEEDS = runsOf(60, { quick: 12 });

test('a sick minority stops no caller, and equally sick nodes keep their leaders and readers', async () => {
  const results: SimulationResult[] = [];
  await runSeeds({ seeds: take(seedsWith(['permanent-faults']), SEEDS), jobs: availableParallelism() }, (result) => results.push(result));
  const failed = results.filter(({ violation }) => violation !== undefined);
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  const shapes = new Set(results.map(({ plan }) => `${plan.availability?.kind} of ${plan.nodes}`));
  assert.deepEqual([...shapes].sort(), ['minority of 3', 'minority of 5', 'uniform of 3', 'uniform of 5']);
});
