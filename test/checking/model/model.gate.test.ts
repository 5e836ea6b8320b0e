// Checks that the core conforms to Raft Figure 2, by replaying MODEL_SEEDS (default 8) simulated histories from seed
// MODEL_FIRST (default 158) against the model.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';
import { replaySeeds } from './seeds.ts';

const SEEDS = Number(process.env.MODEL_SEEDS ?? 8);
const FIRST = Number(process.env.MODEL_FIRST ?? 158);

test(`the traces of ${SEEDS} random histories conform to the Raft paper`, async (context) => {
  const broken: string[] = [];
  let records = 0;
  await replaySeeds({ first: FIRST, count: SEEDS, jobs: availableParallelism() }, (result) => {
    records += result.records;
    if (result.broken !== undefined) broken.push(`seed ${result.seed}: ${result.broken.message}`);
  });
  context.diagnostic(`${records} records`);
  assert.deepEqual(broken, []);
  assert.ok(records > SEEDS * 1000, 'a history has thousands of records');
});
