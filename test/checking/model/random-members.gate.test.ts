// Checks that random histories conform to the paper and the thesis, and that the cluster makes progress once the faults
// end. RANDOM_SEEDS sets the number of histories of each test, and RANDOM_FIRST the first seed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runsOf } from '../../support/property-runs.ts';
import { RandomMembers, type Scenario } from './random-members.ts';

const { RANDOM_SEEDS, RANDOM_FIRST = 1 } = process.env;

const BASIC = { deliver: 509, persist: 250, tick: 150, propose: 35, read: 50, disconnect: 2, crash: 3, isolate: 1 };
const STORAGE = { ...BASIC, snapshot: 17, compact: 25, install: 29, holdBack: 4, loseEntries: 2, lowerClaim: 30 };
const MEMBERSHIP = {
  ...{ deliver: 500, persist: 220, tick: 160, propose: 20, read: 15, disconnect: 4, crash: 4, isolate: 3 },
  ...{ change: 40, transfer: 4, snapshot: 7, compact: 8, install: 15 },
};

type Totals = Record<keyof RandomMembers['happened'] | 'committed' | 'acceptancesKept', number>;

interface Plan {
  readonly seeds: number;
  readonly steps: number;
  readonly scenarioOf: (seed: number) => Scenario;
  /** Each of these totals must exceed its value, or the histories exercise too little. */
  readonly floors: Partial<Totals>;
}

function testHistories(name: string, plan: Plan): void {
  test(`${name} break no rule, and recover after the faults`, (context) => {
    const seeds = Number(RANDOM_SEEDS ?? plan.seeds);
    const totals = new Map<string, number>();
    for (let seed = Number(RANDOM_FIRST); seed < Number(RANDOM_FIRST) + seeds; seed++) {
      const cluster = new RandomMembers(seed, plan.scenarioOf(seed));
      try {
        for (let step = 0; step < plan.steps; step++) cluster.step();
        cluster.heal();
      } catch (cause) {
        throw new Error(`seed ${seed}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
      }
      const { committed, acceptancesKept } = cluster.checks;
      const counts: Totals = { ...cluster.happened, committed: committed.length, acceptancesKept };
      for (const [what, count] of Object.entries(counts)) totals.set(what, (totals.get(what) ?? 0) + count);
    }
    context.diagnostic(JSON.stringify(Object.fromEntries(totals)));
    if (seeds < plan.seeds) return;
    for (const [what, floor] of Object.entries(plan.floors)) assert.ok((totals.get(what) ?? 0) > floor, `${what} exceeds ${floor}`);
  });
}

testHistories('random histories with membership changes', {
  seeds: 60,
  steps: 3_000,
  scenarioOf: () => ({ nodes: 5, voters: 3, weights: MEMBERSHIP, hasVariedTiming: false }),
  floors: { joint: 0, left: 0, learners: 0, installed: 0, removedLeaders: 0 },
});

for (const nodes of [3, 5]) {
  const seeds = runsOf(25);
  const progress = { committed: 20 * seeds, acceptancesKept: seeds };
  const planOf = (weights: Scenario['weights'], floors: Plan['floors']): Plan => ({
    seeds,
    steps: 6_000,
    scenarioOf: (seed) => ({ nodes, voters: nodes, weights, hasVariedTiming: true, acknowledge: seed % 2 === 0 ? 'received' : undefined }),
    floors,
  });
  testHistories(`random histories of ${nodes} voters`, planOf(BASIC, progress));
  testHistories(
    `random histories of ${nodes} voters with compaction, installed snapshots and lost entries`,
    planOf(STORAGE, { ...progress, installed: 0, compacted: 0, claimed: 0, settled: 0, lowered: 0, truncated: 0 }),
  );
}
