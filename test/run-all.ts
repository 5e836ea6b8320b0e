// Runs tests, prints their progress and a summary, and exits with 1 if any failed. The output of each test process is
// kept in build/test-logs.
//
// Usage: node build/test/run-all.js [OPTIONS] [PATH...]
//   PATH             a file or folder of test/. Default: all
//   --tier TIER      only the files of this tier: quick or slow
//   --strict         fail on a skip that is not in runner/expected-skips.ts
//   --coverage DIR   write V8's coverage data there, from the tests that must cover every branch
//   --coverage-only  run only those tests
import { existsSync, readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { EXPECTED_SKIPS } from './runner/expected-skips.ts';
import { runPool } from './runner/pool.ts';
import { BACKGROUND, EXCLUSIVE, FOREGROUND, jobsOf, type Phase, takesBranches, testSources } from './runner/suites.ts';
import { hasFailed, progressLine, summarize } from './runner/summary.ts';
import { compiledOf, type Folders, type Job, type JobOutcome, runJob, type Schedule } from './runner/test-process.ts';
import { isAt, TIER_PATHS, TIERS, type Tier, tierOf } from './runner/tiers.ts';

const FOLDERS: Folders = { compiled: resolve('build', 'test'), logs: resolve('build', 'test-logs') };
const SUITES = [...FOREGROUND, BACKGROUND].flatMap(({ folders }) => folders);
/** The lines of a log that concern passed tests. */
const PASSED_LINES = /^ *[✔▶].*\n/gm;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { tier: { type: 'string' }, strict: { type: 'boolean' }, coverage: { type: 'string' }, 'coverage-only': { type: 'boolean' } },
});

function exitWith(message: string): never {
  console.error(message);
  process.exit(2);
}

/** Accepts `unit/log`, `test/unit/log/` and the path of a compiled file. */
function relativeToTests(path: string): string {
  return relative('.', path)
    .replace(/^(build\/)?test\//, '')
    .replace(/\.js$/, '.ts');
}

function selectedSources(): string[] {
  const sources = testSources('test');
  const unassigned = sources.find((source) => !SUITES.some((suite) => isAt(source, suite)));
  if (unassigned !== undefined) exitWith(`test/${unassigned} belongs to no suite. Add its folder to test/runner/suites.ts.`);
  const missing = sources.find((source) => !existsSync(compiledOf(source, FOLDERS)));
  if (missing !== undefined) exitWith(`test/${missing} is not compiled. Run make build.`);
  const isEmpty = (path: string): boolean => !sources.some((source) => isAt(source, path));
  const stale = TIER_PATHS.find(isEmpty);
  if (stale !== undefined) exitWith(`test/${stale} has no tests. Correct its path in test/runner/tiers.ts.`);

  const paths = positionals.length > 0 ? positionals.map(relativeToTests) : SUITES;
  const unknown = paths.find(isEmpty);
  if (unknown !== undefined) exitWith(`test/${unknown} has no tests. Name a test file, or a folder in one of: ${SUITES.join(', ')}.`);
  const selected = sources.filter(
    (source) =>
      paths.some((path) => isAt(source, path)) &&
      (options.tier ?? tierOf(source)) === tierOf(source) &&
      (options['coverage-only'] !== true || takesBranches(source)),
  );
  if (selected.length === 0) exitWith(`No test matches these options. The tiers are ${TIERS.join(' and ')}.`);
  return selected;
}

const sources = selectedSources();
const coverage = options.coverage === undefined ? undefined : resolve(options.coverage);
const plan = (tier: Tier, phase: Phase) => {
  const ofTier = sources.filter((source) => tierOf(source) === tier);
  return { concurrency: phase.concurrency, jobs: jobsOf(phase, ofTier, coverage) };
};
const quick = FOREGROUND.map((phase) => plan('quick', phase));
const slow = FOREGROUND.map((phase) => plan('slow', phase));
const exclusive = plan('slow', EXCLUSIVE);
const background = { concurrency: BACKGROUND.concurrency, jobs: TIERS.flatMap((tier) => plan(tier, BACKGROUND).jobs) };
const total = [...quick, ...slow, exclusive, background].flatMap(({ jobs }) => jobs).length;
const outcomes: JobOutcome[] = [];

async function runPhases(phases: readonly ReturnType<typeof plan>[], schedule: Schedule = {}): Promise<void> {
  for (const { concurrency, jobs } of phases) {
    const tasks = jobs.map((job) => () => runAndReport(job, schedule));
    await runPool(tasks, concurrency);
  }
}

async function runAndReport(job: Job, schedule: Schedule): Promise<void> {
  const outcome = await runJob(job, FOLDERS, schedule);
  outcomes.push(outcome);
  console.log(progressLine(job, outcome, { done: outcomes.length, total }));
  if (sources.length === 1) console.log(readFileSync(outcome.log, 'utf8'));
  else if (hasFailed(outcome)) console.log(readFileSync(outcome.log, 'utf8').replace(PASSED_LINES, ''));
}

console.log(`Test files: ${sources.length}. Their output is kept in ${relative('.', FOLDERS.logs)}.`);
const quickDone = runPhases(quick);
const slowDone = quickDone.then(() => runPhases(slow));
const exclusiveDone = quickDone.then(() => runPhases([exclusive], { turn: slowDone }));
await Promise.all([slowDone, exclusiveDone, runPhases([background], { timeoutStart: slowDone })]);
const { text, hasPassed } = summarize(outcomes, performance.now(), options.strict === true ? EXPECTED_SKIPS : undefined);
console.log(text);
process.exitCode = hasPassed ? 0 : 1;
