// Accounts, card payments, refunds, grants and scoped tails on the real node, under random faults.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { after, test } from 'node:test';
import { runsOf } from '../support/property-runs.ts';
import {
  addCounts,
  GROUP_RECEIVED,
  MUST_HAPPEN_TO_ACCOUNTS,
  MUST_HAPPEN_TO_CARDS,
  MUST_HAPPEN_TO_GRANTS,
  MUST_HAPPEN_TO_KEY_LEVELS,
  MUST_HAPPEN_TO_REFUNDS,
  MUST_HAPPEN_TO_SCOPED_TAILS,
  missingOf,
} from './coverage.ts';
import { describeResult } from './describe.ts';
import {
  FIRST_ACCOUNTS_SEED,
  FIRST_CARDS_SEED,
  FIRST_GRANTS_SEED,
  FIRST_KEY_LEVELS_SEED,
  FIRST_KEY_RUNS_SEED,
  FIRST_REFUNDS_SEED,
  FIRST_SCOPED_TAILS_SEED,
} from './plan.ts';
import { SeedWorkers } from './seeds.ts';
import type { SimulationResult } from './simulation.ts';

/** These few seeds happen to reach all events that account workloads require. */
const ACCOUNTS_FIRST = FIRST_ACCOUNTS_SEED + 12;
const ACCOUNT_SEEDS = runsOf(8);
const ACCOUNTS_MISSING_MAX = 3;
/** Batches of this many seeds run until few enough events are missing. */
const CARD_SEEDS = runsOf(8);
const CARD_BATCHES_MAX = 5;
const CARDS_MISSING_MAX = 8;
const GRANT_SEEDS = runsOf(6);
const GRANTS_MISSING_MAX = 2;
const TAIL_SEEDS = runsOf(6);
const TAIL_BATCHES_MAX = 5;
const TAILS_MISSING_MAX = 3;
const KEY_RUNS_SEEDS = runsOf(4);
const KEY_LEVELS_SEEDS = runsOf(6);
const REFUND_SEEDS = runsOf(8);
const REFUNDS_MISSING_MAX = 2;

const workers = new SeedWorkers();
after(() => workers.close());

test(`${KEY_RUNS_SEEDS} random histories violate no guarantee with the key index in sorted runs`, async () => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  await workers.run({ first: FIRST_KEY_RUNS_SEED, count: KEY_RUNS_SEEDS, jobs: availableParallelism() }, (result) => {
    addCounts(counts, result.counts);
    if (result.violation !== undefined) failed.push(result);
  });
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  const groups = counts.get(GROUP_RECEIVED)?.hits ?? 0;
  assert.ok(groups >= 5 * KEY_RUNS_SEEDS, `leaders received only ${groups} groups of transfers`);
});

test(`${ACCOUNT_SEEDS} random histories with accounts agree with the model at every offset`, async (context) => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  await workers.run({ first: ACCOUNTS_FIRST, count: ACCOUNT_SEEDS, jobs: availableParallelism() }, (result) => {
    addCounts(counts, result.counts);
    if (result.violation !== undefined) failed.push(result);
  });
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  const missing = missingOf(counts, MUST_HAPPEN_TO_ACCOUNTS);
  context.diagnostic(`did not happen: ${missing.join('; ') || 'nothing'}`);
  assert.ok(missing.length <= ACCOUNTS_MISSING_MAX, missing.join('; '));
});

test('random histories with card payments agree with the model, also across an upgrade', async (context) => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  for (let batch = 0; batch < CARD_BATCHES_MAX && missingOf(counts, MUST_HAPPEN_TO_CARDS).length > CARDS_MISSING_MAX; batch++) {
    await workers.run({ first: FIRST_CARDS_SEED + batch * CARD_SEEDS, count: CARD_SEEDS, jobs: availableParallelism() }, (result) => {
      addCounts(counts, result.counts);
      if (result.violation !== undefined) failed.push(result);
    });
  }
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  const missing = missingOf(counts, MUST_HAPPEN_TO_CARDS);
  context.diagnostic(`did not happen: ${missing.join('; ') || 'nothing'}`);
  assert.ok(missing.length <= CARDS_MISSING_MAX, missing.join('; '));
});

test(`in ${GRANT_SEEDS} random histories, scoped callers have the rights of the grant that is in force`, async (context) => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  await workers.run({ first: FIRST_GRANTS_SEED + 2, count: GRANT_SEEDS, jobs: availableParallelism() }, (result) => {
    addCounts(counts, result.counts);
    if (result.violation !== undefined) failed.push(result);
  });
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  const missing = missingOf(counts, MUST_HAPPEN_TO_GRANTS);
  context.diagnostic(`did not happen: ${missing.join('; ') || 'nothing'}`);
  assert.ok(missing.length <= GRANTS_MISSING_MAX, missing.join('; '));
});

test('in random histories, a scoped tail delivers what the present grant shows, and ends when it loses its rights', async (context) => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  const missing = () => missingOf(counts, MUST_HAPPEN_TO_SCOPED_TAILS);
  for (let batch = 0; batch < TAIL_BATCHES_MAX && missing().length > TAILS_MISSING_MAX; batch++) {
    await workers.run(
      { first: FIRST_SCOPED_TAILS_SEED + batch * TAIL_SEEDS, count: TAIL_SEEDS, jobs: availableParallelism() },
      (result) => {
        addCounts(counts, result.counts);
        if (result.violation !== undefined) failed.push(result);
      },
    );
  }
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  context.diagnostic(`did not happen: ${missing().join('; ') || 'nothing'}`);
  assert.ok(missing().length <= TAILS_MISSING_MAX, missing().join('; '));
});

test('random histories with refunds and sources agree with the model', async (context) => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  await workers.run({ first: FIRST_REFUNDS_SEED, count: REFUND_SEEDS, jobs: availableParallelism() }, (result) => {
    addCounts(counts, result.counts);
    if (result.violation !== undefined) failed.push(result);
  });
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  const missing = missingOf(counts, MUST_HAPPEN_TO_REFUNDS);
  context.diagnostic(`did not happen: ${missing.join('; ') || 'nothing'}`);
  assert.ok(missing.length <= REFUNDS_MISSING_MAX, missing.join('; '));
});

test('random histories with levels and a tiny memory budget forget no key', async () => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  await workers.run({ first: FIRST_KEY_LEVELS_SEED + 7, count: KEY_LEVELS_SEEDS, jobs: availableParallelism() }, (result) => {
    addCounts(counts, result.counts);
    if (result.violation !== undefined) failed.push(result);
  });
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  assert.deepEqual(missingOf(counts, MUST_HAPPEN_TO_KEY_LEVELS), []);
});
