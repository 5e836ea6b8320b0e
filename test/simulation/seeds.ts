// Runs seeds on several worker processes. Results arrive in any order. Even seeds run with small limits
// (small-limits.ts), which are fixed for each process, so there are two kinds of worker.
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { watchForHang } from '../support/hang-watch.ts';
import type { SimulationResult } from './simulation.ts';
import { workerFlags } from './worker-flags.ts';

const WORKER = fileURLToPath(new URL('./seed-worker.js', import.meta.url));
const BUILD = new URL('../../', import.meta.url);

/** Far more than any seed needs. Exceeding it indicates a hang. */
const SEED_CPU_MS_MAX = 120_000;

/**
 * A job that has finished its own kind takes seeds of the other kind only if more than this many remain, because
 * starting a process costs as much as several histories.
 */
const SEEDS_WORTH_HELP = 8;

type Kind = 'usual' | 'small';

export interface SeedRun {
  readonly seeds: readonly number[];
  readonly jobs: number;
  /** Prints every event to stdout. */
  readonly trace?: boolean;
  /** Causes corruption beyond the fault model. */
  readonly beyond?: boolean;
  /** Rolls disks back (old-copies.ts). */
  readonly oldCopies?: boolean;
}

type OnResult = (result: SimulationResult) => void;

/** Runs the seeds in new processes. */
export async function runSeeds(run: SeedRun, onResult: OnResult): Promise<void> {
  const workers = new SeedWorkers();
  try {
    await workers.run(run, onResult);
  } finally {
    workers.close();
  }
}

/** Keeps its processes from one run to the next, so that they compile the code only once. */
export class SeedWorkers {
  /** By their limits and arguments. */
  readonly #idle = new Map<string, ChildProcess>();
  readonly #started: ChildProcess[] = [];

  /** Throws if a worker dies. The error names the seed that it was running. */
  async run(run: SeedRun, onResult: OnResult): Promise<void> {
    const waiting: Record<Kind, number[]> = { usual: [], small: [] };
    for (const seed of run.seeds) waiting[seed % 2 === 0 ? 'small' : 'usual'].push(seed);
    const jobs = Math.max(1, Math.min(run.jobs, run.seeds.length));
    await Promise.all(
      Array.from({ length: jobs }, async (_, job) => {
        const kinds: readonly Kind[] = job % 2 === 0 ? ['usual', 'small'] : ['small', 'usual'];
        for (const [position, kind] of kinds.entries()) {
          const isOthers = position > 0 && jobs > 1;
          if (waiting[kind].length > (isOthers ? SEEDS_WORTH_HELP : 0)) await this.#drain({ ...run, kind, seeds: waiting[kind] }, onResult);
        }
      }),
    );
  }

  /** Idempotent. */
  close(): void {
    this.#idle.clear();
    for (const worker of this.#started) if (worker.connected) worker.disconnect();
  }

  /** Runs one worker until no seeds of its kind remain. */
  async #drain(options: SeedRun & { readonly kind: Kind; readonly seeds: number[] }, onResult: OnResult): Promise<void> {
    const { kind, seeds, trace, beyond, oldCopies } = options;
    const args = ['all', trace === true ? 'trace' : 'quiet', oldCopies === true ? 'old-copies' : beyond === true ? 'beyond' : 'within'];
    const key = [kind, ...args].join();
    const worker = this.#idle.get(key) ?? fork(WORKER, args, { serialization: 'advanced', execArgv: workerFlags(BUILD, kind) });
    if (!this.#idle.delete(key)) this.#started.push(worker);
    for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) onResult(await runSeed(worker, seed));
    this.#idle.set(key, worker);
  }
}

function runSeed(worker: ChildProcess, seed: number): Promise<SimulationResult> {
  const endWatch = watchForHang(worker, { cpuMsMax: SEED_CPU_MS_MAX, onHang: () => worker.kill('SIGKILL') });
  return new Promise<SimulationResult>((resolve, reject) => {
    worker.once('message', (result) => resolve(result as SimulationResult));
    worker.once('error', reject);
    worker.once('exit', (code) => reject(new Error(`the simulator exited with code ${code} at seed ${seed}`)));
    worker.send(seed);
  }).finally(() => {
    endWatch();
    for (const event of ['message', 'error', 'exit']) worker.removeAllListeners(event);
  });
}
