// Checks that the simulator detects each of its planted bugs with the recorded seed, and that the unit test named by a
// bug fails with it. Every fourth bug of each kind is planted. `make planted-bugs` plants all.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { before, describe, test } from 'node:test';
import { caughtBy, firstSeedOf, isWholeBank } from './bank.ts';
import { isCaught, withBug, withBuggySimulator, withChange } from './plant.ts';
import { readSeeds } from './seeds.ts';

/**
 * A change to the simulator changes what a seed does, so this many other seeds are tried before a bug counts as missed.
 */
const OTHER_SEEDS = 100;

const SHARE = 4;
/** Each bug needs a copy of the built code and several processes. */
const UNIT_SHARE = isWholeBank ? 1 : SHARE;

/** Far more time and output than any unit test needs, even at a low priority on a loaded machine. */
const TEST_MS_MAX = 1_200_000;
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;

describe('the bug bank', { concurrency: 2 }, () => {
  let seeds: ReadonlyMap<string, number>;

  before(async () => {
    seeds = await readSeeds();
  });

  for (const bug of caughtBy('simulator').filter((_, position) => position % SHARE === 0)) {
    test(`${bug.name}: ${bug.story}`, async (context) => {
      const recorded = seeds.get(bug.name);
      assert.ok(recorded !== undefined, 'no seed is recorded: run `make planted-bugs`');
      await withBuggySimulator(bug, async (simulator) => {
        const first = await simulator.run(recorded);
        if (isCaught(bug, first)) return;
        context.diagnostic(
          `seed ${recorded} no longer catches it, and ends with ${first.violation?.kind ?? 'no violation'}: run \`make planted-bugs\``,
        );
        let caught = false;
        for (let count = 0; count < OTHER_SEEDS && !caught; count++) caught = isCaught(bug, await simulator.run(firstSeedOf(bug) + count));
        assert.ok(caught, `none of ${OTHER_SEEDS} seeds catches it either`);
      });
    });
  }
});

describe('what unit tests catch', { concurrency: 2 }, () => {
  for (const bug of caughtBy('unit').filter((_, position) => position % UNIT_SHARE === 0)) {
    test(`${bug.name}: ${bug.story}`, async () => {
      const [, file = '', fails = ''] = /^(.*?): (.*)$/.exec(bug.unit) ?? [];
      // The certificate tests also need the CLI.
      const copied = file.startsWith('unit/') ? ['cmd', `test/${file.split('/').slice(0, 2).join('/')}`] : ['cmd', 'test/conformance'];
      const lines = await withBug(bug, { copied }, (root) => runTests(`${root}test/${file}.test.js`, fails));
      const failed = lines.flatMap((line) => /^\s*not ok \d+ - (.*)$/.exec(line)?.[1] ?? []);
      assert.ok(failed.includes(fails), `the named test did not fail; these did: ${failed.join('; ')}`);
    });
  }
});

/** Runs one test of a file, and returns the lines of its report, whether it passes or fails. */
function runTests(file: string, name: string): Promise<string[]> {
  // With this variable, the child would report in the test runner's internal format.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      ['--test-reporter=tap', `--test-name-pattern=^${name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}$`, file],
      { env, timeout: TEST_MS_MAX, maxBuffer: OUTPUT_BYTES_MAX },
      (_error, stdout) => resolve(stdout.split('\n')),
    );
  });
}

test('a planted bug whose text does not occur exactly once is rejected', () => {
  const change = { file: 'f.js', find: 'x = 1', replace: 'x = 2' };
  assert.equal(withChange('let x = 1;', change), 'let x = 2;');
  assert.throws(() => withChange('let x = 3;', change), /occurs 0 times/);
  assert.throws(() => withChange('x = 1; x = 1;', change), /occurs 2 times/);
});
