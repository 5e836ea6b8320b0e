// The part of .ci/run that follows the build. It installs the programs of one job, and runs the job to its end. A
// failure stops nothing, and an interrupted run never passes.
import { spawn } from 'node:child_process';
import { parseArgs } from 'node:util';
import { EXPECTED_SKIPS } from '../runner/expected-skips.ts';
import { runJobs, writeTimes } from '../runner/schedule.ts';
import { exitOf, watchInterruption } from '../runner/stopping.ts';
import { jobsOf, longestFirst, type Phase, testSources } from '../runner/suites.ts';
import { minutes, summarize } from '../runner/summary.ts';
import type { Job, JobOutcome } from '../runner/test-process.ts';
import { type CiJob, EVERY_CHANGE, NIGHTLY } from './jobs.ts';
import { prerequisitesOf } from './programs.ts';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { 'elapsed-seconds': { type: 'string', default: '0' } } });
const elapsedMs = (): number => Number(values['elapsed-seconds']) * 1000 + performance.now();
const job = jobNamed(positionals[0]);
const sources = longestFirst(testSources('test'));
const filesOf = (filter: CiJob['full']): string[] => sources.filter((source) => filter?.(source));
const [full, quick] = [filesOf(job.full), filesOf(job.quick)];
const outcomes: JobOutcome[] = [];
const stop = watchInterruption();

console.log(`== ${minutes(elapsedMs())}: programs`);
const programs = ['a newer Node.js', ...prerequisitesOf([...full, ...quick, ...filesOf(job.make?.runs)])];
if (await exitOf(spawn('bash', ['.ci/setup.sh', ...programs], { stdio: ['ignore', 'inherit', 'inherit'] }), stop)) process.exit(1);
if (job.make !== undefined) outcomes.push(await runMake(job.make));
console.log(`== ${minutes(elapsedMs())}: ${full.length + quick.length} test files`);
await runJobs(processesOf, { stop, onOutcome: (outcome) => outcomes.push(outcome) });

writeTimes(outcomes);
const { text, hasPassed } = summarize(outcomes, elapsedMs(), { expectedSkips: EXPECTED_SKIPS, listsAllTimes: true });
console.log(text);
if (stop.aborted) console.log('Interrupted: not all tests ran.');
else process.exitCode = hasPassed ? 0 : 1;

function jobNamed(name: string | undefined): CiJob {
  const found = name === undefined ? EVERY_CHANGE : new Map(Object.entries(NIGHTLY)).get(name);
  if (found !== undefined) return found;
  console.error(`There is no job ${name}. The nightly jobs are: ${Object.keys(NIGHTLY).join(', ')}.`);
  process.exit(2);
}

function processesOf(phase: Phase): Job[] {
  const all = [...jobsOf(phase, full), ...jobsOf(phase, quick).map((ofFiles): Job => ({ ...ofFiles, size: 'quick' }))];
  return job.usesDefaultNode ? all.map((ofFiles) => ({ ...ofFiles, prefersNewerNode: false })) : all;
}

async function runMake({ args, timeoutMinutes }: NonNullable<CiJob['make']>): Promise<JobOutcome> {
  const name = `make ${args.split(' ')[0]}`;
  console.log(`== ${minutes(elapsedMs())}: ${name}`);
  const [startMs, timeout] = [performance.now(), new AbortController()];
  const timer = setTimeout(() => timeout.abort(), timeoutMinutes * 60_000);
  const make = spawn('make', [...args.split(' '), 'STRICT=1'], { stdio: ['ignore', 'inherit', 'inherit'] });
  const ending = await exitOf(make, AbortSignal.any([stop, timeout.signal]));
  clearTimeout(timer);
  const problem = timeout.signal.aborted ? `timed out after ${timeoutMinutes * 60} s` : ending;
  const result = { kind: problem === undefined ? 'passed' : 'failed', source: 'Makefile', name, detail: problem ?? '' } as const;
  const ms = performance.now() - startMs;
  return { results: [result], durationsMs: new Map([[name, ms]]), cpuMs: new Map(), elapsedMs: ms, isStopped: stop.aborted, log: '' };
}
