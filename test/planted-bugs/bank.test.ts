// Checks that the simulator detects each of its planted bugs with the recorded seed, and that the unit test named by a
// bug fails with it. A test of the quick tier must do so at the quick size.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { before, describe, test } from 'node:test';
import { sourceNamed, tierOf } from '../runner/tiers.ts';
import { watchForHang } from '../support/hang-watch.ts';
import { SIZE_VARIABLE } from '../support/property-runs.ts';
import { caughtBy, seedsFor } from './bank.ts';
import { isCaught, withBug, withBuggySimulator, withChange } from './plant.ts';
import { readSeeds } from './seeds.ts';

/**
 * A change to the simulator changes what a seed does, so this many other seeds are tried before a bug counts as missed.
 */
const OTHER_SEEDS = 100;

/** Far more than any unit test needs. */
const TEST_CPU_MS_MAX = 120_000;
/** The time that a failed test has to remove its files. */
const CLEANUP_MS = 5_000;

describe('the bug bank', { concurrency: 2 }, () => {
  let seeds: ReadonlyMap<string, number>;

  before(async () => {
    seeds = await readSeeds();
  });

  for (const bug of caughtBy('simulator')) {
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
        const others = seedsFor(bug);
        for (let count = 0; count < OTHER_SEEDS && !caught; count++) caught = isCaught(bug, await simulator.run(others.next().value));
        assert.ok(caught, `none of ${OTHER_SEEDS} seeds catches it either`);
      });
    });
  }
});

describe('what unit tests catch', { concurrency: 2 }, () => {
  for (const bug of caughtBy('unit')) {
    test(`${bug.name}: ${bug.story}`, async () => {
      for (const unit of [bug.unit].flat()) {
        const [, file = '', fails = ''] = /^(.*?): (.*)$/.exec(unit) ?? [];
        // The certificate tests also need the CLI.
        const copied = ['cmd', file.startsWith('conformance/') ? 'test/conformance' : `test/${file.split('/').slice(0, 2).join('/')}`];
        copied.push('client-sdk/examples/recipes');
        // The tests of restores build their archives with the helpers of the log's tests.
        if (file.startsWith('unit/cmd/')) copied.push('test/unit/log');
        await withBug(bug, { copied }, (root) => checkFails({ root, file, names: fails.split(' >> ') }));
      }
    });
  }
});

/** Runs one test or subtest, which must fail. The process is then killed, because it may have left a server open. */
async function checkFails({ root, file, names }: { root: string; file: string; names: readonly string[] }): Promise<void> {
  const source = sourceNamed(file);
  assert.ok(source !== undefined, `there is no test file ${file}`);
  const size = tierOf(source) === 'quick' ? 'quick' : 'full';
  const [parent, subtest] = names.map((name) => name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  const name = names.at(-1);
  const flags = ['--import', `${root}test/support/property-seed.js`, '--test-reporter=tap', `--test-name-pattern=^${parent}$`];
  if (subtest !== undefined) flags.push(`--test-skip-pattern=^${parent} (?!${subtest}$)`);
  const child = spawn(process.execPath, [...flags, `${root}test/${source.replace(/\.ts$/, '.js')}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
    // With NODE_TEST_CONTEXT, the child would report in the test runner's internal format.
    env: { ...process.env, NODE_TEST_CONTEXT: undefined, [SIZE_VARIABLE]: size },
  });
  const endWatch = watchForHang(child, { cpuMsMax: TEST_CPU_MS_MAX, onHang: () => child.kill('SIGKILL') });
  let hasFailed = false;
  for await (const line of createInterface(child.stdout)) {
    if (/^\s*not ok \d+ - (.*)$/.exec(line)?.[1] !== name) continue;
    hasFailed = true;
    setTimeout(() => child.kill('SIGKILL'), CLEANUP_MS).unref();
  }
  endWatch();
  assert.ok(hasFailed, `${file} at the ${size} size: "${name}" ${child.killed ? 'hangs' : 'does not fail'}`);
}

test('a planted bug whose text does not occur exactly once is rejected', () => {
  const change = { file: 'f.js', find: 'x = 1', replace: 'x = 2' };
  assert.equal(withChange('let x = 1;', change), 'let x = 2;');
  assert.throws(() => withChange('let x = 3;', change), /occurs 0 times/);
  assert.throws(() => withChange('x = 1; x = 1;', change), /occurs 2 times/);
});
