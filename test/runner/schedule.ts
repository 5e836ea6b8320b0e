// Runs the jobs of all phases, and prints their progress. No simulation runs beside a cluster of processes, whose
// timeouts it would cause.
import { setMaxListeners } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runPool } from './pool.ts';
import { CHAOS, EXCLUSIVE, PHASES, type Phase, PROCESSES, RULES, SIMULATIONS, UNIT } from './suites.ts';
import { hasFailed, progressLine, timeLines } from './summary.ts';
import { type Folders, type Job, type JobOutcome, runJob, type Schedule } from './test-process.ts';

export const FOLDERS: Folders = { compiled: resolve('build', 'test'), logs: resolve('build', 'test-logs') };
/** The lines of a log that concern passed tests. */
const PASSED_LINES = /^ *[✔▶].*\n/gm;

export interface RunOptions {
  /** Terminates the running jobs, and omits the others. */
  readonly stop: AbortSignal;
  readonly onOutcome: (outcome: JobOutcome) => void;
  readonly printsPassedTests?: boolean;
}

export async function runJobs(jobsIn: (phase: Phase) => readonly Job[], { stop, onOutcome, printsPassedTests }: RunOptions): Promise<void> {
  // Each running job listens to the signal.
  setMaxListeners(Number.POSITIVE_INFINITY, stop);
  const progress = { done: 0, total: PHASES.flatMap(jobsIn).length };
  await runPhases((phase, schedule) => {
    const tasks = jobsIn(phase).map((job) => async () => {
      if (stop.aborted) return;
      const outcome = await runJob(job, FOLDERS, { ...schedule, stop });
      progress.done++;
      console.log(progressLine(job, outcome, progress));
      if (printsPassedTests === true) console.log(readFileSync(outcome.log, 'utf8'));
      else if (hasFailed(outcome)) console.log(readFileSync(outcome.log, 'utf8').replace(PASSED_LINES, ''));
      onOutcome(outcome);
    });
    return runPool(tasks, phase.concurrency);
  });
}

/** Lists the elapsed and CPU time of each file beside the logs. */
export function writeTimes(outcomes: readonly JobOutcome[]): void {
  mkdirSync(FOLDERS.logs, { recursive: true });
  writeFileSync(join(FOLDERS.logs, 'times.txt'), `${timeLines(outcomes).join('\n')}\n`);
}

/** Calls `run` for each phase, when it may start. */
export async function runPhases(run: (phase: Phase, schedule: Schedule) => Promise<void>): Promise<void> {
  const unitDone = run(UNIT, {});
  await Promise.all([unitDone, run(SIMULATIONS, { timeoutStart: unitDone })]);
  const clustersDone = run(PROCESSES, {}).then(() => run(CHAOS, {}));
  await Promise.all([clustersDone, run(RULES, { timeoutStart: clustersDone }), run(EXCLUSIVE, { turn: clustersDone })]);
}
