// Checks that the model detects planted bugs from the trace of a simulated history alone.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { caughtBy } from '../../planted-bugs/bank.ts';
import { withBugInTraces } from './seeds.ts';

/**
 * A change to the simulator changes what a seed does, so this many other seeds are tried before a bug counts as missed.
 */
const OTHER_SEEDS = 20;

describe('planted bugs are caught from the trace', { concurrency: 2 }, () => {
  for (const bug of caughtBy('model')) {
    const { rules, seed } = bug.model;
    test(`${bug.name}: ${bug.story}`, (context) =>
      withBugInTraces(bug, async (replay) => {
        const isCaught = async (which: number) => {
          const broken = await replay(which);
          return broken !== undefined && rules.includes(broken.rule);
        };
        if (await isCaught(seed)) return;
        context.diagnostic(`seed ${seed} no longer catches it: run \`make model BUGS=1\``);
        let caught = false;
        for (let other = 1; other <= OTHER_SEEDS && !caught; other++) caught = await isCaught(other);
        assert.ok(caught, `none of ${OTHER_SEEDS} seeds breaks ${rules.join(' or ')}`);
      }));
  }
});
