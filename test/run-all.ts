// Runs tests, prints their progress and a summary, and exits with 1 if any failed. The output of each test process is
// kept in build/test-logs, and times.txt there has the CPU time of each file.
//
// Usage: node build/test/run-all.js [OPTIONS] [PATH...]
//   PATH             a file or folder of test/. Default: all
//   --tier TIER      only the files of this tier: quick, gate or slow
//   --size SIZE      the size of random tests: quick or full. Default: full
//   --strict         fail on a skip that is not in runner/expected-skips.ts
//   --coverage DIR   write V8's coverage data there, from the tests that must cover every branch
//   --coverage-only  run only those tests
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { EXPECTED_SKIPS } from './runner/expected-skips.ts';
import { FOLDERS, runJobs, writeTimes } from './runner/schedule.ts';
import { watchInterruption } from './runner/stopping.ts';
import { jobsOf, LONG, longestFirst, SUITES, takesBranches, testSources } from './runner/suites.ts';
import { summarize } from './runner/summary.ts';
import { compiledOf, type JobOutcome } from './runner/test-process.ts';
import { isAt, sourceNamed, TIERS, tierOf } from './runner/tiers.ts';
import { SIZE_VARIABLE } from './support/property-runs.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tier: { type: 'string' },
    size: { type: 'string', default: 'full' },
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

function selectedSources(): string[] {
  const sources = testSources('test');
  const missing = sources.find((source) => !existsSync(compiledOf(source, FOLDERS)));
  if (missing !== undefined) exitWith(`test/${missing} is not compiled. Run make build.`);
  const isEmpty = (path: string): boolean => !sources.some((source) => isAt(source, path));
  const stale = LONG.find(isEmpty);
  if (stale !== undefined) exitWith(`test/${stale} has no tests. Correct its path in test/runner.`);

  const paths = positionals.length > 0 ? positionals.map(relativeToTests) : SUITES;
  const unknown = paths.find(isEmpty);
  if (unknown !== undefined) exitWith(`test/${unknown} has no tests. Name a test file, or a folder in one of: ${SUITES.join(', ')}.`);
  const selected = sources.filter(
    (source) =>
      paths.some((path) => isAt(source, path)) &&
      (options.tier ?? tierOf(source)) === tierOf(source) &&
      (options['coverage-only'] !== true || takesBranches(source)),
  );
  if (selected.length === 0) exitWith(`No test matches these options. The tiers are ${TIERS.join(', ')}.`);
  return selected;
}

if (!['quick', 'full'].includes(options.size)) exitWith(`There is no size ${options.size}. Use quick or full.`);
const sources = longestFirst(selectedSources());
// The test processes inherit this variable.
process.env[SIZE_VARIABLE] = options.size;
const coverage = options.coverage === undefined ? undefined : resolve(options.coverage);
const outcomes: JobOutcome[] = [];
const stop = watchInterruption();

console.log(`Test files: ${sources.length}. Their output is kept in ${relative('.', FOLDERS.logs)}.`);
await runJobs((phase) => jobsOf(phase, sources, coverage), {
  stop,
  onOutcome: (outcome) => outcomes.push(outcome),
  printsPassedTests: sources.length === 1,
});
writeTimes(outcomes);
const { text, hasPassed } = summarize(outcomes, performance.now(), { expectedSkips: options.strict === true ? EXPECTED_SKIPS : undefined });
console.log(text);
if (stop.aborted) console.log('Interrupted: not all tests ran.');
else process.exitCode = hasPassed ? 0 : 1;
