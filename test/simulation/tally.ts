// Collects the failures and coverage events of many histories.
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import type { TestContext } from 'node:test';
import { addCounts, missingOf } from './coverage.ts';
import { describeResult } from './describe.ts';
import type { SeedWorkers } from './seeds.ts';
import type { SimulationResult } from './simulation.ts';
import { type Need, seedsWith, take } from './traits.ts';

/** A change to the node alters the histories, so further batches run while too many events are missing. */
const BATCHES_MAX = 20;

export class Tally {
  readonly counts = new Map<string, { hits: number; runs: number }>();
  readonly failed: SimulationResult[] = [];
  histories = 0;
  committed = 0;

  readonly add = (result: SimulationResult): void => {
    this.histories++;
    this.committed += result.committed;
    addCounts(this.counts, result.counts);
    if (result.violation !== undefined) this.failed.push(result);
  };

  /** Empty if all histories passed. */
  describeFailures(): string {
    return this.failed.map(describeResult).join('\n\n');
  }
}

export interface Exploration {
  readonly needs: readonly Need[];
  /** The size of a batch. */
  readonly seeds: number;
  readonly events: readonly string[];
  readonly missingMax: number;
}

/** Runs histories with these traits until enough of the events have occurred. None of them may fail. */
export async function checkHistories(context: TestContext, workers: SeedWorkers, exploration: Exploration): Promise<Tally> {
  const { needs, seeds, events, missingMax } = exploration;
  // Histories with permanent faults have too little traffic to reach many events.
  const candidates = seedsWith([...needs, 'no-permanent-faults']);
  const tally = new Tally();
  const missing = () => missingOf(tally.counts, events);
  for (let batch = 0; batch < BATCHES_MAX && missing().length > missingMax; batch++) {
    await workers.run({ seeds: take(candidates, seeds), jobs: availableParallelism() }, tally.add);
    assert.equal(tally.describeFailures(), '');
  }
  context.diagnostic(`did not happen in ${tally.histories} histories: ${missing().join('; ') || 'nothing'}`);
  assert.ok(missing().length <= missingMax, missing().join('; '));
  return tally;
}
