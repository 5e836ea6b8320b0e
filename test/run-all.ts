// Runs tests, prints their progress and a summary, and exits with 1 if any failed. The output of each test process is
// kept in build/test-logs, and times.txt there has the CPU time of each file.
//
// Usage: node build/test/run-all.js [OPTIONS] [PATH...]
//   PATH             a file or folder of test/. Default: all
//   --tier TIER      only the files of this tier: quick or slow
//   --with-sized     with --tier slow, also the suites of the quick tier that have a size
//   --size SIZE      the size of random tests: quick or full. Default: full
//   --shard SHARD    of the tests that CI rotates, only those of this shard: a number, or auto
//   --strict         fail on a skip that is not in runner/expected-skips.ts
//   --coverage DIR   write V8's coverage data there, from the tests that must cover every branch
//   --coverage-only  run only those tests
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { EXPECTED_SKIPS } from './runner/expected-skips.ts';
import { runPool } from './runner/pool.ts';
import { SHARD_VARIABLE, SHARDS, shardOfSources } from './runner/shards.ts';
import {
  BACKGROUND,
  EXCLUSIVE,
  FOREGROUND,
  jobsOf,
  LONG,
  type Phase,
  sourcesOfShard,
  takesBranches,
  testSources,
} from './runner/suites.ts';
import { hasFailed, progressLine, summarize, timeLines } from './runner/summary.ts';
import { compiledOf, type Folders, type Job, type JobOutcome, runJob, type Schedule } from './runner/test-process.ts';
import { isAt, isSized, sourceNamed, TIER_PATHS, TIERS, tierOf } from './runner/tiers.ts';
import { SIZE_VARIABLE } from './support/property-runs.ts';

const FOLDERS: Folders = { compiled: resolve('build', 'test'), logs: resolve('build', 'test-logs') };
const SUITES = [...FOREGROUND, BACKGROUND].flatMap(({ folders }) => folders);
/** The lines of a log that concern passed tests. */
const PASSED_LINES = /^ *[✔▶].*\n/gm;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tier: { type: 'string' },
    'with-sized': { type: 'boolean' },
    size: { type: 'string', default: 'full' },
    shard: { type: 'string' },
    strict: { type: 'boolean' },
    coverage: { type: 'string' },
    'coverage-only': { type: 'boolean' },
  },
});

function exitWith(message: string): never {
  console.error(message);
  process.exit(2);
}

/** Accepts `unit/log`, `test/unit/log/`, a file without its suffix, and the path of a compiled file. */
function relativeToTests(path: string): string {
  const source = relative('.', path)
    .replace(/^(build\/)?test\//, '')
    .replace(/\.js$/, '.ts');
  return existsSync(join('test', source)) ? source : (sourceNamed(source) ?? source);
}

function selectedShard(): number | undefined {
  if (options.shard === undefined) return undefined;
  const shard = options.shard === 'auto' ? shardOfSources('.') : Number(options.shard);
  if (!Number.isInteger(shard) || shard < 1 || shard > SHARDS) exitWith(`There is no shard ${options.shard}. Use auto, or 1 to ${SHARDS}.`);
  return shard;
}

function selectedSources(shard: number | undefined): string[] {
  const sources = testSources('test');
  const unassigned = sources.find((source) => !SUITES.some((suite) => isAt(source, suite)));
  if (unassigned !== undefined) exitWith(`test/${unassigned} belongs to no suite. Add its folder to test/runner/suites.ts.`);
  const missing = sources.find((source) => !existsSync(compiledOf(source, FOLDERS)));
  if (missing !== undefined) exitWith(`test/${missing} is not compiled. Run make build.`);
  const isEmpty = (path: string): boolean => !sources.some((source) => isAt(source, path));
  const stale = [...TIER_PATHS, ...LONG].find(isEmpty);
  if (stale !== undefined) exitWith(`test/${stale} has no tests. Correct its path in test/runner.`);

  const paths = positionals.length > 0 ? positionals.map(relativeToTests) : SUITES;
  const unknown = paths.find(isEmpty);
  if (unknown !== undefined) exitWith(`test/${unknown} has no tests. Name a test file, or a folder in one of: ${SUITES.join(', ')}.`);
  const selected = (shard === undefined ? sources : sourcesOfShard(sources, shard)).filter(
    (source) =>
      paths.some((path) => isAt(source, path)) &&
      ((options.tier ?? tierOf(source)) === tierOf(source) || (options['with-sized'] === true && isSized(source))) &&
      (options['coverage-only'] !== true || takesBranches(source)),
  );
  if (selected.length === 0) exitWith(`No test matches these options. The tiers are ${TIERS.join(' and ')}.`);
  return selected;
}

if (!['quick', 'full'].includes(options.size)) exitWith(`There is no size ${options.size}. Use quick or full.`);
const shard = selectedShard();
const sources = selectedSources(shard);
// The test processes inherit these variables.
process.env[SIZE_VARIABLE] = options.size;
if (shard === undefined) delete process.env[SHARD_VARIABLE];
else process.env[SHARD_VARIABLE] = String(shard);

const coverage = options.coverage === undefined ? undefined : resolve(options.coverage);
const plan = (phase: Phase) => ({ concurrency: phase.concurrency, jobs: jobsOf(phase, sources, coverage) });
const foreground = FOREGROUND.map(plan);
const [exclusive, background] = [plan(EXCLUSIVE), plan(BACKGROUND)];
const total = [...foreground, exclusive, background].flatMap(({ jobs }) => jobs).length;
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
if (shard !== undefined) console.log(`Shard ${shard} of ${SHARDS}. To repeat it: make test-slow SHARD=${shard}`);
const foregroundDone = runPhases(foreground);
await Promise.all([
  foregroundDone,
  runPhases([exclusive], { turn: foregroundDone }),
  runPhases([background], { timeoutStart: foregroundDone }),
]);
writeFileSync(join(FOLDERS.logs, 'times.txt'), `${timeLines(outcomes).join('\n')}\n`);
const { text, hasPassed } = summarize(outcomes, performance.now(), options.strict === true ? EXPECTED_SKIPS : undefined);
console.log(text);
process.exitCode = hasPassed ? 0 : 1;
