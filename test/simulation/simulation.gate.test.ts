// The whole node under random faults, with all features mixed: SIM_SEEDS seeds (default 200) from SIM_FIRST on.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { test } from 'node:test';
import { FEATURE_EVENTS, MESSAGE_KINDS, MUST_HAPPEN, missingOf } from './coverage.ts';
import { describeResult } from './describe.ts';
import { runSeeds } from './seeds.ts';
import type { SimulationResult } from './simulation.ts';
import { Tally } from './tally.ts';
import { seedsWith, take } from './traits.ts';

/** With fewer seeds, coverage is not meaningful and is not checked. */
const SEEDS_FOR_COVERAGE = 200;
const SEEDS = Number(process.env.SIM_SEEDS ?? SEEDS_FOR_COVERAGE);
const FIRST = Number(process.env.SIM_FIRST ?? 1);
/** The number of required events that may be missing by chance. `make sim` requires all of them. */
const MISSING_MAX = 10;
/** The same for the events of each feature, which only some of the histories have. */
const FEATURE_MISSING_SHARE = 0.3;
/** A feature that misses more gets these further histories, because any change of the node redraws all of them. */
const FURTHER_SEEDS = 40;
const SEEDS_BEYOND = 8;
/** The number of seeds that are rerun in fresh processes: one with the usual limits, and one with small limits. */
const SEEDS_AGAIN = 2;

/** The trace digests from the first test, by seed. */
const digests = new Map<number, string>();

test(`${SEEDS} random histories violate no guarantee, and the cluster recovers when the faults end`, async (context) => {
  const tally = new Tally();
  await runSeeds({ seeds: take(seedsWith([], FIRST), SEEDS), jobs: availableParallelism() }, (result) => {
    tally.add(result);
    digests.set(result.seed, result.digest);
  });
  const { committed, counts } = tally;
  context.diagnostic(`${SEEDS} seeds from ${FIRST} on, ${committed} transactions committed`);
  assert.equal(tally.describeFailures(), '');
  const skip = SEEDS < SEEDS_FOR_COVERAGE && `long form: SIM_SEEDS=${SEEDS_FOR_COVERAGE}`;
  await context.test('the histories reach the listed events', { skip }, async () => {
    const unknown = [...counts.keys()].filter(
      (what) => what.startsWith('message: ') && !MESSAGE_KINDS.some((kind) => what === `message: ${kind}`),
    );
    assert.deepEqual(unknown, [], 'message kinds that are missing from coverage.ts');
    // An event that never occurs is untested, such as a fault that is never injected or a recovery branch that
    // never runs.
    const missing = missingOf(counts, MUST_HAPPEN);
    context.diagnostic(`did not happen: ${missing.join('; ') || 'nothing'}`);
    assert.ok(missing.length <= MISSING_MAX, missing.join('; '));
    for (const [feature, events] of FEATURE_EVENTS) {
      const lackingMax = FEATURE_MISSING_SHARE * events.length;
      if (missingOf(counts, events).length > lackingMax) {
        const seeds = take(seedsWith([feature], FIRST + SEEDS), FURTHER_SEEDS);
        await runSeeds({ seeds, jobs: availableParallelism() }, (result) => tally.add(result));
        assert.equal(tally.describeFailures(), '');
      }
      const lacking = missingOf(counts, events);
      context.diagnostic(`did not happen with ${feature}: ${lacking.join('; ') || 'nothing'}`);
      assert.ok(lacking.length <= lackingMax, `${feature}: ${lacking.join('; ')}`);
    }
  });
});

test('beyond the fault model, the cluster stops or waits, reports why, and serves no wrong data', async () => {
  const failed: SimulationResult[] = [];
  let reportedLosses = 0;
  await runSeeds({ seeds: take(seedsWith([], FIRST), SEEDS_BEYOND), jobs: availableParallelism(), beyond: true }, (result) => {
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
  await runSeeds({ seeds: take(seedsWith([], FIRST + SEEDS - count), count), jobs: count }, ({ seed, digest }) => again.set(seed, digest));
  const before = [...again.keys()].map((seed): [number, string] => [seed, digests.get(seed) ?? 'not run']);
  assert.deepEqual([...again], before);
  assert.equal(new Set(again.values()).size, count);
});
