// The archive, its packs and stored balances on the real node, under random faults.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { after, test } from 'node:test';
import { runsOf } from '../support/property-runs.ts';
import { addCounts, MUST_HAPPEN_TO_PACKS, MUST_HAPPEN_TO_THIN_LOGS, missingOf } from './coverage.ts';
import { describeResult } from './describe.ts';
import { FIRST_ARCHIVE_SEED, FIRST_PACKS_SEED } from './plan.ts';
import { SeedWorkers } from './seeds.ts';
import type { SimulationResult } from './simulation.ts';

/**
 * The first few seeds happen to reach all required events. A change to the node alters their histories, so further
 * seeds are run while an event is missing.
 */
const ARCHIVE_FIRST = FIRST_ARCHIVE_SEED + 6;
const ARCHIVE_SEEDS = runsOf(4);
const ARCHIVE_ROUNDS_MAX = 20;
const PACKS_MISSING_MAX = 2;

const workers = new SeedWorkers();
after(() => workers.close());

test('random histories with an archive keep every entry and key, and the logs return to their bound', async (context) => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  const missing = () => missingOf(counts, MUST_HAPPEN_TO_THIN_LOGS);
  let rounds = 0;
  for (; rounds < ARCHIVE_ROUNDS_MAX && missing().length > 0 && failed.length === 0; rounds++) {
    await workers.run({ first: ARCHIVE_FIRST + rounds * ARCHIVE_SEEDS, count: ARCHIVE_SEEDS, jobs: availableParallelism() }, (result) => {
      addCounts(counts, result.counts);
      if (result.violation !== undefined) failed.push(result);
    });
  }
  context.diagnostic(`${rounds * ARCHIVE_SEEDS} seeds from ${ARCHIVE_FIRST} on`);
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  assert.deepEqual(missing(), [], 'events that never occurred');
});

test('in random histories with damaged packs and stored balances, every read and report equals the log', async (context) => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  const missing = () => missingOf(counts, MUST_HAPPEN_TO_PACKS);
  for (let round = 0; round < ARCHIVE_ROUNDS_MAX && missing().length > PACKS_MISSING_MAX && failed.length === 0; round++) {
    await workers.run({ first: FIRST_PACKS_SEED + round * ARCHIVE_SEEDS, count: ARCHIVE_SEEDS, jobs: availableParallelism() }, (result) => {
      addCounts(counts, result.counts);
      if (result.violation !== undefined) failed.push(result);
    });
  }
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  context.diagnostic(`did not happen: ${missing().join('; ') || 'nothing'}`);
  assert.ok(missing().length <= PACKS_MISSING_MAX, missing().join('; '));
});
