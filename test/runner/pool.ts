// Runs tasks concurrently, and starts a further one while those that run leave the processors idle.
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** Longer than the pauses of a busy test, such as an election timeout. */
const SAMPLE_MS = 2_000;
/** The average load of a process test. */
const SPARE_CORES_MIN = 0.6;

export interface Concurrency {
  /** The number of tasks that always run. */
  readonly min: number;
  /** The number of tasks that may run if there is spare CPU time. */
  readonly max: number;
}

/** Starts the tasks in order, and resolves when all have ended. */
export async function runPool(tasks: Iterable<() => Promise<void>>, { min, max }: Concurrency, hasSpareCpu = sampleCpus): Promise<void> {
  const running = new Set<Promise<void>>();
  for (const task of tasks) {
    let isSpare = false;
    while (running.size >= min && !isSpare)
      isSpare = (await Promise.race([...running, ...(running.size < max ? [hasSpareCpu()] : [])])) === true;
    const run: Promise<void> = task().finally(() => running.delete(run));
    running.add(run);
  }
  await Promise.all(running);
}

/** Time that goes to processes with a lower priority counts as spare. */
async function sampleCpus(): Promise<boolean> {
  const spareMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle + times.nice, 0);
  const beforeMs = spareMs();
  await sleep(SAMPLE_MS, undefined, { ref: false });
  return spareMs() - beforeMs >= SPARE_CORES_MIN * SAMPLE_MS;
}
