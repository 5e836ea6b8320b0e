// The mix of features in the simulator's plans. No history is run.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../cmd/shared/random.ts';
import { NEWEST_CLUSTER_FORMAT } from '../../../consensus/ports/cluster-format.ts';
import { drawFeatures, FEATURES } from '../../simulation/features.ts';
import { planOf } from '../../simulation/generator.ts';
import { hasKeyLevels } from '../../simulation/plan.ts';
import { seedsWith, take, traitsOf } from '../../simulation/traits.ts';

/** By seed. */
const PLANS = Array.from({ length: 2000 }, (_, seed) => planOf(seed));
const TRAITS = PLANS.map(traitsOf);

test('at least 70% of the histories start in the newest cluster format, with levels in the real key index', () => {
  for (const plans of [PLANS, PLANS.slice(1, 201)]) {
    const current = plans.filter((plan) => plan.format === NEWEST_CLUSTER_FORMAT && plan.hasKeyRuns && hasKeyLevels(plan));
    assert.ok(current.length >= 0.7 * plans.length, `${current.length} of ${plans.length}`);
  }
});

test('histories upgrade to every cluster format from 3 to the newest, and to no other', () => {
  const targets = new Set(PLANS.flatMap(({ format, finalizesAtMs }) => (finalizesAtMs === undefined ? [] : format + 1)));
  assert.deepEqual(targets, new Set(Array.from({ length: NEWEST_CLUSTER_FORMAT - 2 }, (_, at) => at + 3)));
});

test('every pair of features occurs, except the incompatible ones', () => {
  const names = ['new-cluster', 'membership', ...FEATURES];
  const absent = names.flatMap((left, at) => {
    const others = names.slice(at + 1).filter((right) => !TRAITS.some((traits) => traits.has(left) && traits.has(right)));
    return others.length === 0 ? [] : [[left, others]];
  });
  assert.deepEqual(Object.fromEntries(absent), {
    'new-cluster': ['leveldb', 'earlier-format', 'upgrade'],
    leveldb: ['key-transfers'],
    'earlier-format': ['blocked-addresses', 'key-transfers', 'refunds', 'budgets', 'upgrade'],
    'permanent-faults': ['restore-recovery', 'archive-outages', 'archive-damage', 'mixed-retention'],
    'blocked-addresses': ['restore-recovery', 'archive-outages', 'archive-damage', 'mixed-retention'],
    'restore-recovery': ['grants', 'scoped-tails', 'upgrade', 'archive', 'archive-outages', 'archive-damage', 'packs', 'mixed-retention'],
    accounts: ['archive-damage'],
    'transfer-groups': ['archive-damage'],
    cards: ['archive-damage'],
    refunds: ['archive-damage'],
    budgets: ['archive-damage'],
    grants: ['archive-damage'],
    'scoped-tails': ['archive-damage'],
    'key-transfers': ['mixed-retention'],
    archive: ['mixed-retention'],
    'archive-outages': ['mixed-retention'],
    'archive-damage': ['mixed-retention'],
    packs: ['mixed-retention'],
  });
});

test('a plan has exactly the features that its seed draws', () => {
  for (const [seed, traits] of TRAITS.slice(0, 200).entries()) {
    assert.deepEqual(new Set(FEATURES.filter((feature) => traits.has(feature))), drawFeatures(new Random(seed), []));
  }
});

test('omitting a feature changes only the plans that have it', () => {
  for (const seed of take(seedsWith(['no-accounts']), 20)) assert.deepEqual(planOf(seed, ['accounts']), PLANS[seed]);
  for (const seed of take(seedsWith(['cards']), 5)) assert.equal(planOf(seed, ['accounts']).hasCards, undefined);
});

test('a filter selects the seeds that have every wanted trait and no unwanted one', () => {
  const expected = PLANS.flatMap((plan, seed) => (seed >= 50 && plan.archive && plan.faults.has('kill') && !plan.hasAccounts ? seed : []));
  assert.deepEqual(take(seedsWith(['archive', 'kill', 'no-accounts'], 50), 5), expected.slice(0, 5));
});
