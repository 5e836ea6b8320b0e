// The real core, driver, ledger and log under random faults: SIM_SEEDS seeds (default 60) from SIM_FIRST on (default
// 25).
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';
import { runsOf } from '../support/property-runs.ts';
import {
  addCounts,
  GROUP_RECEIVED,
  MESSAGE_KINDS,
  MUST_HAPPEN_TO_ACCOUNTS,
  MUST_HAPPEN_TO_CARDS,
  MUST_HAPPEN_TO_GRANTS,
  MUST_HAPPEN_TO_PACKS,
  MUST_HAPPEN_TO_SCOPED_TAILS,
  MUST_HAPPEN_TO_THIN_LOGS,
  missingOf,
} from './coverage.ts';
import { describeResult } from './describe.ts';
import {
  FIRST_ACCOUNTS_SEED,
  FIRST_ARCHIVE_SEED,
  FIRST_CARDS_SEED,
  FIRST_GRANTS_SEED,
  FIRST_KEY_RUNS_SEED,
  FIRST_PACKS_SEED,
  FIRST_SCOPED_TAILS_SEED,
} from './plan.ts';
import { runSeeds } from './seeds.ts';
import type { SimulationResult } from './simulation.ts';

/** With fewer seeds, coverage is not meaningful and is not checked. */
const SEEDS_FOR_COVERAGE = 60;
const SEEDS = Number(process.env.SIM_SEEDS ?? SEEDS_FOR_COVERAGE);
const FIRST = Number(process.env.SIM_FIRST ?? 25);
/** The number of required events that may be missing by chance. `make sim` requires all of them. */
const MISSING_MAX = 10;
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
/**
 * The first few seeds happen to reach all required events. A change to the node alters their histories, so further
 * seeds are run while an event is missing.
 */
const ARCHIVE_FIRST = FIRST_ARCHIVE_SEED + 6;
const ARCHIVE_SEEDS = runsOf(4);
const ARCHIVE_ROUNDS_MAX = 20;
const PACKS_MISSING_MAX = 2;
const SEEDS_BEYOND = 8;
/** The number of seeds that are rerun in fresh processes: one with the usual limits, and one with small limits. */
const SEEDS_AGAIN = 2;

/** The trace digests from the first test, by seed. */
const digests = new Map<number, string>();

test(`${SEEDS} random histories violate no guarantee, and the cluster recovers when the faults end`, async (context) => {
  const failed: SimulationResult[] = [];
  let committed = 0;
  const counts = new Map<string, { hits: number; runs: number }>();
  await runSeeds({ first: FIRST, count: SEEDS, jobs: availableParallelism() }, (result) => {
    committed += result.committed;
    addCounts(counts, result.counts);
    digests.set(result.seed, result.digest);
    if (result.violation !== undefined) failed.push(result);
  });
  context.diagnostic(`${SEEDS} seeds from ${FIRST} on, ${committed} transactions committed`);
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  const skip = SEEDS < SEEDS_FOR_COVERAGE && `long form: SIM_SEEDS=${SEEDS_FOR_COVERAGE}`;
  await context.test('the histories reach the listed events', { skip }, () => {
    const unknown = [...counts.keys()].filter(
      (what) => what.startsWith('message: ') && !MESSAGE_KINDS.some((kind) => what === `message: ${kind}`),
    );
    assert.deepEqual(unknown, [], 'message kinds that are missing from coverage.ts');
    // An event that never occurs is untested, such as a fault that is never injected or a recovery branch that
    // never runs.
    const missing = missingOf(counts);
    context.diagnostic(`did not happen: ${missing.join('; ') || 'nothing'}`);
    assert.ok(missing.length <= MISSING_MAX, missing.join('; '));
  });
});

test(`${KEY_RUNS_SEEDS} random histories violate no guarantee with the key index in sorted runs`, async () => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  await runSeeds({ first: FIRST_KEY_RUNS_SEED, count: KEY_RUNS_SEEDS, jobs: availableParallelism() }, (result) => {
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
  await runSeeds({ first: ACCOUNTS_FIRST, count: ACCOUNT_SEEDS, jobs: availableParallelism() }, (result) => {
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
    await runSeeds({ first: FIRST_CARDS_SEED + batch * CARD_SEEDS, count: CARD_SEEDS, jobs: availableParallelism() }, (result) => {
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
  await runSeeds({ first: FIRST_GRANTS_SEED + 2, count: GRANT_SEEDS, jobs: availableParallelism() }, (result) => {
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
    await runSeeds({ first: FIRST_SCOPED_TAILS_SEED + batch * TAIL_SEEDS, count: TAIL_SEEDS, jobs: availableParallelism() }, (result) => {
      addCounts(counts, result.counts);
      if (result.violation !== undefined) failed.push(result);
    });
  }
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  context.diagnostic(`did not happen: ${missing().join('; ') || 'nothing'}`);
  assert.ok(missing().length <= TAILS_MISSING_MAX, missing().join('; '));
});

test('random histories with an archive keep every entry and key, and the logs return to their bound', async (context) => {
  const failed: SimulationResult[] = [];
  const counts = new Map<string, { hits: number; runs: number }>();
  const missing = () => missingOf(counts, MUST_HAPPEN_TO_THIN_LOGS);
  let rounds = 0;
  for (; rounds < ARCHIVE_ROUNDS_MAX && missing().length > 0 && failed.length === 0; rounds++) {
    await runSeeds({ first: ARCHIVE_FIRST + rounds * ARCHIVE_SEEDS, count: ARCHIVE_SEEDS, jobs: availableParallelism() }, (result) => {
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
    await runSeeds({ first: FIRST_PACKS_SEED + round * ARCHIVE_SEEDS, count: ARCHIVE_SEEDS, jobs: availableParallelism() }, (result) => {
      addCounts(counts, result.counts);
      if (result.violation !== undefined) failed.push(result);
    });
  }
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  context.diagnostic(`did not happen: ${missing().join('; ') || 'nothing'}`);
  assert.ok(missing().length <= PACKS_MISSING_MAX, missing().join('; '));
});

test('beyond the fault model, the cluster stops or waits, reports why, and serves no wrong data', async () => {
  const failed: SimulationResult[] = [];
  let reportedLosses = 0;
  await runSeeds({ first: FIRST, count: SEEDS_BEYOND, jobs: availableParallelism(), beyond: true }, (result) => {
    reportedLosses += result.counts['beyond: reports the loss'] ?? 0;
    if (result.violation !== undefined) failed.push(result);
  });
  assert.equal(failed.map(describeResult).join('\n\n'), '');
  assert.ok(reportedLosses > 0, 'some of the histories lost data');
});

test('a seed has the same history in a fresh process', async () => {
  // Use the last seeds, because their processes had already run many others.
  const count = Math.min(SEEDS, SEEDS_AGAIN);
  const again = new Map<number, string>();
  await runSeeds({ first: FIRST + SEEDS - count, count, jobs: count }, ({ seed, digest }) => again.set(seed, digest));
  const before = [...again.keys()].map((seed): [number, string] => [seed, digests.get(seed) ?? 'not run']);
  assert.deepEqual([...again], before);
  assert.equal(new Set(again.values()).size, count);
});
