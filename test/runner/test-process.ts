// Runs test files in a child process, and returns their results. A process that crashes, hangs or runs no test counts
// as a failure.
import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SIZE_VARIABLE } from '../support/property-runs.ts';
import { readCpuReport } from './cpu-time.ts';
import type { ReportLine, TestResult } from './reporter.ts';
import { exitOf } from './stopping.ts';
import { nameOf } from './tiers.ts';
import { TURN_VARIABLE } from './turn.ts';

const REPORTER = new URL('./reporter.js', import.meta.url).href;
const PROPERTY_SEED = new URL('../support/property-seed.js', import.meta.url).href;
const LOAD_FILES = new URL('./load-files.js', import.meta.url).href;
const PROMISE_TRACKING = new URL('./promise-tracking.js', import.meta.url).href;
/** The only test that connects to a server outside this machine, whose certificate may be from a private CA. */
const USES_REGISTRY = 'processes/packages/package.test.ts';

export interface Job {
  /** The files that share the process, such as `unit/log/frame.test.ts`. */
  readonly sources: readonly [string, ...string[]];
  /** Overrides the size of the run. */
  readonly size?: 'quick' | undefined;
  /** Whether to fix the seed of the property tests, which loads fast-check. */
  readonly isSeeded: boolean;
  /** Whether node:test tracks promises while the tests run: see promise-tracking.ts. */
  readonly tracksPromises: boolean;
  readonly isBackground: boolean;
  /** Whether to run on the Node.js that `LEDGERLINE_NEWER_NODE` names, if it is set. */
  readonly prefersNewerNode?: boolean;
  readonly timeoutMs: number;
  /** The folder to which the process writes V8's coverage data. */
  readonly coverage: string | undefined;
}

export interface Folders {
  /** Contains the compiled test files. */
  readonly compiled: string;
  /** Receives the output of each process. */
  readonly logs: string;
}

export type Result = TestResult & { readonly source: string };

export interface JobOutcome {
  readonly results: readonly Result[];
  /** The elapsed time of each source. */
  readonly durationsMs: ReadonlyMap<string, number>;
  /** The CPU time of each source, with that of its child processes. */
  readonly cpuMs: ReadonlyMap<string, number>;
  readonly elapsedMs: number;
  /** Whether `stop` ended the process. The results are then those that it had reported before. */
  readonly isStopped: boolean;
  /** The file with the output of the process. */
  readonly log: string;
}

export function compiledOf(source: string, { compiled }: Pick<Folders, 'compiled'>): string {
  return join(compiled, source.replace(/\.ts$/, '.js'));
}

/** The events that a process depends on. It starts at once in any case. */
export interface Schedule {
  /** The process's call of `awaitTurn` returns when this resolves. */
  readonly turn?: Promise<void>;
  /** The timeout starts when this resolves. Default: `turn`. */
  readonly timeoutStart?: Promise<void>;
  /** Terminates the process. That is no failure, so the caller must not report the run as passed. */
  readonly stop?: AbortSignal;
}

export async function runJob(job: Job, folders: Folders, schedule: Schedule = {}): Promise<JobOutcome> {
  const name = [nameOf(job.sources[0]), job.size, newerNodeOf(job) && 'newer-node'].filter(Boolean).join('.');
  const stem = join(folders.logs, name.replaceAll('/', '-'));
  const files = { entry: `${stem}.mjs`, report: `${stem}.ndjson`, cpu: `${stem}.cpu.json`, log: `${stem}.log` };
  mkdirSync(folders.logs, { recursive: true });
  rmSync(files.report, { force: true });
  rmSync(files.cpu, { force: true });
  writeFileSync(files.entry, entryModule(job, folders, files.cpu));

  let startMs = performance.now();
  void schedule.turn?.then(() => {
    startMs = performance.now();
  });
  // The termination itself fails tests, so only the earlier results count.
  let linesAtStop: ReportLine[] | undefined;
  const onStop = (): void => {
    linesAtStop = readReport(files.report);
  };
  schedule.stop?.addEventListener('abort', onStop);
  const exitProblem = await execute(job, files, schedule);
  schedule.stop?.removeEventListener('abort', onStop);
  const elapsedMs = performance.now() - startMs;

  const isStopped = linesAtStop !== undefined;
  const lines = linesAtStop ?? readReport(files.report);
  const { results, durationsMs } = bySource(lines, job);
  if (job.sources.length === 1) durationsMs.set(job.sources[0], elapsedMs);
  const isComplete = lines.at(-1)?.kind === 'end';
  const isExplained = isStopped || (isComplete && results.some(({ kind }) => kind === 'failed'));
  const detail = exitProblem ?? (isComplete && results.length > 0 ? undefined : 'exited without running all of its tests');
  const failure = { kind: 'failed', source: job.sources.join(', '), name: 'the process' } as const;
  if (detail !== undefined && !isExplained) results.push({ ...failure, detail });
  return { results, durationsMs, cpuMs: readCpuReport(files.cpu), elapsedMs, isStopped, log: files.log };
}

function newerNodeOf({ prefersNewerNode }: Job): string | undefined {
  return (prefersNewerNode === true && process.env.LEDGERLINE_NEWER_NODE) || undefined;
}

/** The source of the module that the process runs. */
function entryModule(job: Job, folders: Folders, cpuReport: string): string {
  const files = job.sources.map((source) => ({ source, url: pathToFileURL(compiledOf(source, folders)).href }));
  const lines = [
    ...(job.isSeeded ? [`import ${JSON.stringify(PROPERTY_SEED)};`] : []),
    `import { loadFiles } from ${JSON.stringify(LOAD_FILES)};`,
    `const startTests = await loadFiles(${JSON.stringify(files)}, ${JSON.stringify(cpuReport)});`,
  ];
  const untracked = [`import { stopTracking } from ${JSON.stringify(PROMISE_TRACKING)};`, ...lines, 'stopTracking();'];
  return `${(job.tracksPromises ? lines : untracked).join('\n')}\nstartTests();\n`;
}

/** Returns why the process failed, if it did. */
async function execute(
  job: Job,
  files: Readonly<Record<'entry' | 'report' | 'log', string>>,
  { turn, timeoutStart = turn, stop }: Schedule,
): Promise<string | undefined> {
  const reporters = [
    ...['--test-reporter=spec', '--test-reporter-destination=stdout'],
    ...[`--test-reporter=${REPORTER}`, `--test-reporter-destination=${files.report}`],
  ];
  // The output goes to a file, because a leftover child of the test would keep a pipe open.
  const output = openSync(files.log, 'w');
  const child = spawn(newerNodeOf(job) ?? process.execPath, [...reporters, files.entry], {
    stdio: [turn === undefined ? 'ignore' : 'pipe', output, output],
    env: {
      ...process.env,
      NODE_TEST_CONTEXT: undefined,
      NODE_V8_COVERAGE: job.coverage,
      // With this variable, every Node.js process parses the root certificates at startup, which takes about 70 ms.
      ...(job.sources.includes(USES_REGISTRY) ? {} : { NODE_EXTRA_CA_CERTS: undefined }),
      ...(job.size !== undefined && { [SIZE_VARIABLE]: job.size }),
      [TURN_VARIABLE]: turn === undefined ? undefined : '1',
    },
  });
  closeSync(output);
  void turn?.then(() => child.stdin?.destroy());
  // A process that has already exited ignores the signal.
  void Promise.resolve(timeoutStart).then(() => setTimeout(() => child.kill('SIGKILL'), job.timeoutMs).unref());
  if (job.isBackground && child.pid !== undefined) setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
  const problem = await exitOf(child, stop);
  return child.killed ? `timed out after ${job.timeoutMs / 1000} s` : problem;
}

/** Ignores an incomplete last line. */
function readReport(path: string): ReportLine[] {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line) as ReportLine);
}

function bySource(lines: readonly ReportLine[], job: Job): { results: Result[]; durationsMs: Map<string, number> } {
  const results: Result[] = [];
  const durationsMs = new Map<string, number>();
  let source = job.sources[0];
  for (const line of lines) {
    if (line.kind === 'end') break;
    if (line.kind === 'file') source = line.source;
    else if (line.kind === 'duration') durationsMs.set(source, (durationsMs.get(source) ?? 0) + line.ms);
    else results.push({ ...line, source });
  }
  return { results, durationsMs };
}
