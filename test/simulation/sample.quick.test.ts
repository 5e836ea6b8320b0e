// Simulated histories of each kind, as a quick check of the whole node. The slow tier runs many more.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sized } from '../support/property-runs.ts';
import { describeResult } from './describe.ts';
import {
  FIRST_ARCHIVE_SEED,
  FIRST_AVAILABILITY_SEED,
  FIRST_CARDS_SEED,
  FIRST_GRANTS_SEED,
  FIRST_KEY_LEVELS_SEED,
  FIRST_KEY_RUNS_SEED,
  FIRST_PACKS_SEED,
  FIRST_REFUNDS_SEED,
  FIRST_SCOPED_TAILS_SEED,
} from './plan.ts';
import { SeedWorkers } from './seeds.ts';
import type { SimulationResult } from './simulation.ts';

/** Odd seeds have the usual limits, and even seeds have small limits. */
const SEEDS = sized({ quick: 1, full: 2 });
const FIRST_SEEDS = {
  'plain transactions': 1,
  'accounts and the key index in sorted runs': FIRST_KEY_RUNS_SEED + 100,
  'an archive': FIRST_ARCHIVE_SEED,
  'scoped callers': FIRST_GRANTS_SEED,
  'card payments across an upgrade': FIRST_CARDS_SEED + 3,
  'scoped tails': FIRST_SCOPED_TAILS_SEED,
  'packs and stored balances': FIRST_PACKS_SEED,
  'permanent faults': FIRST_AVAILABILITY_SEED,
  'refunds and sources': FIRST_REFUNDS_SEED,
  'levels in the key index': FIRST_KEY_LEVELS_SEED,
};

const workers = new SeedWorkers();
after(() => workers.close());

for (const [kind, first] of Object.entries(FIRST_SEEDS)) {
  test(`random histories with ${kind} violate no guarantee`, async () => {
    const results: SimulationResult[] = [];
    await workers.run({ first, count: SEEDS, jobs: 1 }, (result) => results.push(result));
    assert.deepEqual(results.filter(({ violation }) => violation !== undefined).map(describeResult), []);
    assert.equal(results.filter(({ committed }) => committed > 0).length, SEEDS);
  });
}

const REGRESSION_SEEDS = {
  'a node survives receiving a snapshot while it starts to complete the thin one of the same entry': 900_294,
  'a node that stops while it reads its log for a report refuses the call': 6_911_008,
  'a leader whose links are stalled prefers a ready successor to one that is loading': 8_000_528,
  'a leader keeps leading while it starts a new segment, if all disks are equally slow': 8_000_600,
  'readers leave the node that lacks an entry, if all disks are full': 8_001_175,
  'readers leave a slow follower that receives no heartbeats': 8_002_364,
  'readers leave a follower only if it is far behind, if all disks are equally slow': 8_002_386,
  'a leader resigns if its slow key index keeps blocking the applier': 8_002_640,
  'an invalid refund of a reversed original is declined if the original is compacted': 10_000_015,
  'a node replaces two corrupt runs whose repairs need each other': 10_010_293,
  'a leader fills a long gap from its only follower, and then commits': 10_030_427,
  'a delayed report does not hide a gap from a change of the voters': 10_030_504,
};

for (const [behaviour, first] of sized({ quick: [], full: Object.entries(REGRESSION_SEEDS) })) {
  test(behaviour, async () => {
    const results: SimulationResult[] = [];
    await workers.run({ first, count: 1, jobs: 1 }, (result) => results.push(result));
    assert.deepEqual(
      results.map((result) => result.violation && describeResult(result)),
      [undefined],
    );
  });
}
