// The fixed list of CI tests every guarantee, and the nightly jobs leave out no test file and no planted bug.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CiJob, EVERY_CHANGE, FIXED_TESTS, NIGHTLY } from '../ci/jobs.ts';
import { prerequisitesOf } from '../ci/programs.ts';
import { BANK, type Catcher } from '../planted-bugs/bank.ts';
import { testSources } from '../runner/suites.ts';
import { isListed, nameOf, tierOf } from '../runner/tiers.ts';
import { PREREQUISITES } from '../support/prerequisites.ts';
import { read } from './repository.ts';

/** The file in `test` that plants the bugs of each checker. */
const PLANTERS: Readonly<Record<Catcher, string>> = {
  simulator: 'planted-bugs/bank.test.ts',
  unit: 'planted-bugs/bank.test.ts',
  crashStates: 'checking/crash-states/planted-bugs.test.ts',
  exhaustive: 'checking/exhaustive/planted-bugs.test.ts',
  model: 'checking/model/planted-bugs.test.ts',
  plays: 'checking/model/scenario-bugs.test.ts',
  publisher: 'processes/publish/planted-bugs.test.ts',
  chaos: 'planted-bugs/chaos-main.ts',
  siteLoss: 'planted-bugs/site-loss-main.ts',
};

const sources = testSources('test');
const guarantees = read('docs/guarantees.md');

const citedIn = (page: string): string[] => page.match(/(?<=\btest\/)[\w./-]+\.test\.ts/g) ?? [];
const isRequired = (source: string): boolean =>
  [EVERY_CHANGE.make?.runs, EVERY_CHANGE.full, EVERY_CHANGE.quick].some((runs) => runs?.(source));
const recipeOf = ({ make }: CiJob): string | undefined =>
  new RegExp(`^${make?.args.split(' ')[0]}:.*\\n(\\t.*\\n)*`, 'm').exec(read('Makefile'))?.[0];

function nightlyJobCountOf(path: string): number {
  const runs = (job: CiJob) => (path.endsWith('.test.ts') ? job.full?.(path) : recipeOf(job)?.includes(path.replace(/\.ts$/, '.js')));
  return Object.values(NIGHTLY).filter((job) => job.usesDefaultNode !== true && runs(job)).length;
}

test('every change runs each test file that the guarantees cite', () => {
  const omitted = citedIn(`${guarantees} test/chaos/staging.test.ts`).filter((source) => !isRequired(source));
  assert.deepEqual(omitted, ['chaos/staging.test.ts'], `Add these to FIXED_TESTS in test/ci/jobs.ts: ${omitted.slice(0, -1)}`);
});

test('every guarantee cites a test on real processes', () => {
  const sections = `${guarantees}\n### P99 Planted\ntest/unit/a.test.ts`.split(/^#+ /m).filter((text) => /^P\d+ /.test(text));
  const untested = sections.filter((text) => !citedIn(text).some((source) => isListed(source, ['processes', 'chaos'])));
  assert.ok(sections.length > 10);
  assert.deepEqual(
    untested.map((text) => text.split(' ')[0]),
    ['P99'],
  );
});

test('the fixed list names only slow test files that exist, and the jobs only targets that exist', () => {
  const slow = sources.filter((source) => tierOf(source) === 'slow').map(nameOf);
  assert.deepEqual(
    FIXED_TESTS.filter((name) => !slow.includes(name)),
    [],
  );
  for (const job of [EVERY_CHANGE, ...Object.values(NIGHTLY)]) assert.ok(job.make === undefined || recipeOf(job), job.make?.args);
});

test('every test file runs at full size in exactly one nightly job', () => {
  const planted = 'processes/planted/a.test.ts';
  assert.deepEqual(
    [...sources, planted].filter((source) => nightlyJobCountOf(source) !== 1),
    [planted],
  );
});

test('every planted bug has a checker, and each checker is in exactly one nightly job', () => {
  const catchers = Object.keys(PLANTERS) as Catcher[];
  assert.deepEqual(
    BANK.filter((bug) => catchers.every((catcher) => bug[catcher] === undefined)),
    [],
  );
  for (const [catcher, path] of Object.entries(PLANTERS)) {
    assert.ok(read(`test/${path}`).includes(`caughtBy('${catcher}')`), catcher);
    assert.equal(nightlyJobCountOf(path), 1, catcher);
  }
});

test('the page of CI lists every nightly job', () => {
  assert.deepEqual(read('docs/internals/ci.md').match(/(?<=^\| `)[\w-]+(?=` )/gm), Object.keys(NIGHTLY));
});

test('the setup knows every program, and the gate needs no large one', () => {
  assert.deepEqual(prerequisitesOf(['rules/workflows.test.ts']), ['actionlint']);
  const large = ['a container engine', 'a Kubernetes control plane', 'Chromium', 'Go', 'Maven'];
  assert.deepEqual(
    prerequisitesOf(sources.filter((source) => tierOf(source) !== 'slow')).filter((name) => large.includes(name)),
    [],
  );
  const setup = read('.ci/setup.sh');
  assert.deepEqual(
    [...PREREQUISITES, 'planted'].filter((name) => !new RegExp(` '?${name}'?(\\)| \\|)`).test(setup)),
    ['planted'],
  );
});
