// Formats the progress lines and the final summary of a test run, and decides whether the run passed.
import type { Job, JobOutcome, Result } from './test-process.ts';

const MOST_EXPENSIVE_COUNT = 10;

/** A skip that is acceptable although every optional program is installed. */
export interface ExpectedSkip {
  readonly source: string;
  readonly reason: string;
}

interface SummaryOptions {
  readonly expectedSkips?: readonly ExpectedSkip[] | undefined;
  /** Default: only the most expensive files. */
  readonly listsAllTimes?: true;
}

export interface Summary {
  readonly text: string;
  readonly hasPassed: boolean;
}

export function hasFailed({ results }: JobOutcome): boolean {
  return results.some(({ kind }) => kind === 'failed');
}

export function progressLine(job: Job, outcome: JobOutcome, { done, total }: { done: number; total: number }): string {
  const [first, ...others] = job.sources;
  const position = `[${String(done).padStart(String(total).length)}/${total}]`;
  const files = others.length === 0 ? first : `${first} and ${others.length} more`;
  return `${position} ${hasFailed(outcome) ? 'FAIL' : outcome.isStopped ? 'stop' : 'ok  '} ${seconds(outcome.elapsedMs)} ${seconds(totalCpuMs([outcome]))} CPU  ${files}`;
}

/** One line for each file with its elapsed and CPU time, the most expensive first. */
export function timeLines(outcomes: readonly JobOutcome[]): string[] {
  return outcomes
    .flatMap(({ durationsMs, cpuMs }) => [...durationsMs].map(([source, ms]) => ({ source, ms, cpuMs: cpuMs.get(source) ?? 0 })))
    .sort((left, right) => right.cpuMs - left.cpuMs)
    .map(({ source, ms, cpuMs }) => `${seconds(ms)} ${seconds(cpuMs)} CPU  ${source}`);
}

function totalCpuMs(outcomes: readonly JobOutcome[]): number {
  return outcomes.flatMap(({ cpuMs }) => [...cpuMs.values()]).reduce((sum, ms) => sum + ms, 0);
}

/** With `expectedSkips`, every other skip counts as a failure. */
function resultsOf({ results }: JobOutcome, expectedSkips?: readonly ExpectedSkip[]): Result[] {
  const isUnexpected = ({ kind, source, detail }: Result): boolean =>
    kind === 'skipped' && expectedSkips?.some((skip) => skip.source === source && skip.reason === detail) === false;
  return results.map((result) =>
    isUnexpected(result) ? { ...result, kind: 'failed', detail: `unexpected skip: ${result.detail}` } : result,
  );
}

export function summarize(
  outcomes: readonly JobOutcome[],
  elapsedMs: number,
  { expectedSkips, listsAllTimes }: SummaryOptions = {},
): Summary {
  const results = outcomes.flatMap((outcome) => resultsOf(outcome, expectedSkips));
  const ofKind = (kind: Result['kind']): Result[] => results.filter((result) => result.kind === kind);
  const [passed, failed, skipped] = [ofKind('passed'), ofKind('failed'), ofKind('skipped')];
  const lines = [
    ...section('Most expensive files', timeLines(outcomes).slice(0, listsAllTimes ? undefined : MOST_EXPENSIVE_COUNT)),
    ...section('Skipped', skipLines(skipped)),
    ...section(
      'Failed',
      failed.map(({ source, name, detail }) => `${source}: ${name}: ${detail}`),
    ),
    '',
    `Finished in ${minutes(elapsedMs)}, with ${Math.round(totalCpuMs(outcomes) / 1000)} s of CPU time`,
    `${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`,
  ];
  return { text: lines.join('\n'), hasPassed: failed.length === 0 };
}

/** One line for each file and reason. */
function skipLines(skipped: readonly Result[]): string[] {
  const counts = new Map<string, number>();
  for (const { source, detail } of skipped) {
    const line = `${source}: ${detail}`;
    counts.set(line, (counts.get(line) ?? 0) + 1);
  }
  return [...counts].map(([line, count]) => `${line} (${count} ${count === 1 ? 'test' : 'tests'})`).sort();
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)];
}

export function minutes(ms: number): string {
  return `${Math.floor(ms / 60_000)} min ${Math.floor(ms / 1000) % 60} s`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(6)} s`;
}
