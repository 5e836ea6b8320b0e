// Runs a range of seeds on several worker processes. Results arrive in any order. Even seeds run with small limits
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

export interface SeedRange {
  readonly first: number;
  readonly count: number;
  readonly jobs: number;
  /** Prints every event to stdout. */
  readonly trace?: boolean;
  /** Causes corruption beyond the fault model. */
  readonly beyond?: boolean;
  /** Rolls disks back (old-copies.ts). */
  readonly oldCopies?: boolean;
}

/** Throws if a worker dies. The error names the seed that it was running. */
export async function runSeeds(range: SeedRange, onResult: (result: SimulationResult) => void): Promise<void> {
  const waiting: Record<Kind, number[]> = { usual: [], small: [] };
  for (let seed = range.first; seed < range.first + range.count; seed++) waiting[seed % 2 === 0 ? 'small' : 'usual'].push(seed);
  const jobs = Math.max(1, Math.min(range.jobs, range.count));
  await Promise.all(
    Array.from({ length: jobs }, async (_, job) => {
      const kinds: readonly Kind[] = job % 2 === 0 ? ['usual', 'small'] : ['small', 'usual'];
      for (const [position, kind] of kinds.entries()) {
        const isOthers = position > 0 && jobs > 1;
        if (waiting[kind].length > (isOthers ? SEEDS_WORTH_HELP : 0)) await runWorker({ ...range, kind, seeds: waiting[kind] }, onResult);
      }
    }),
  );
}

/** Runs one worker process until no seeds of its kind remain. */
function runWorker(
  options: Pick<SeedRange, 'trace' | 'beyond' | 'oldCopies'> & { readonly kind: Kind; readonly seeds: number[] },
  onResult: (result: SimulationResult) => void,
): Promise<void> {
  const { kind, seeds, trace, beyond, oldCopies } = options;
  const what = oldCopies === true ? 'old-copies' : beyond === true ? 'beyond' : 'within';
  const worker: ChildProcess = fork(WORKER, ['all', trace === true ? 'trace' : 'quiet', what], {
    serialization: 'advanced',
    execArgv: workerFlags(BUILD, kind),
  });
  let current: number | undefined;
  let endWatch = (): void => {};
  const sendNext = () => {
    endWatch();
    current = seeds.shift();
    if (current === undefined) {
      worker.disconnect();
    } else {
      endWatch = watchForHang(worker, { cpuMsMax: SEED_CPU_MS_MAX, onHang: () => worker.kill('SIGKILL') });
      worker.send(current);
    }
  };
  return new Promise((resolve, reject) => {
    worker.on('message', (result) => {
      onResult(result as SimulationResult);
      sendNext();
    });
    worker.on('error', reject);
    worker.on('exit', (code) => {
      endWatch();
      if (current === undefined) resolve();
      else reject(new Error(`the simulator exited with code ${code} at seed ${current}`));
    });
    sendNext();
  });
}
