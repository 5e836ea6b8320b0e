// Replays the traces of a range of simulator seeds on several worker processes. Even seeds run with small limits, as in
// the simulator's own runs.
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { PlantedBug } from '../../planted-bugs/bank.ts';
import { withBug } from '../../planted-bugs/plant.ts';
import { workerFlags } from '../../simulation/worker-flags.ts';
import { watchForHang } from '../../support/hang-watch.ts';
import type { ModelResult } from './seed-worker.ts';

/** The root directory of this build. */
const BUILD = fileURLToPath(new URL('../../../', import.meta.url));
/** Far more than any seed needs. Exceeding it indicates a hang. */
const SEED_CPU_MS_MAX = 120_000;
const BUGGY_SEED_CPU_MS_MAX = 30_000;
/**
 * A job that has finished takes seeds of the other kind only if more than this many remain, because starting a process
 * costs as much as several seeds.
 */
const SEEDS_WORTH_HELP = 8;

/** Plants the bug, and calls `run` with a function that replays a seed and returns the rule that it broke. */
export function withBugInTraces<T>(
  bug: PlantedBug<'model'>,
  run: (replay: (seed: number) => Promise<ModelResult['broken']>) => Promise<T>,
): Promise<T> {
  const planting = { copied: ['test/checking/model'], hasAssertions: bug.model.hasAssertions ?? false };
  return withBug(bug, planting, (root) => run((seed) => replayBug(seed, root)));
}

/**
 * Replays one seed of a build with a planted bug, in a separate process. A crash or hang, which the bug may cause, does
 * not count as a detection.
 */
async function replayBug(seed: number, build: string): Promise<ModelResult['broken']> {
  const worker = startWorker(seed, build);
  try {
    return (await runSeed(worker, seed, BUGGY_SEED_CPU_MS_MAX)).broken;
  } catch {
    return undefined;
  } finally {
    worker.kill('SIGKILL');
  }
}

/** Replays `count` seeds from `first` on, in any order. Rejects if a worker dies. */
export async function replaySeeds(
  range: { readonly first: number; readonly count: number; readonly jobs: number },
  onResult: (result: ModelResult) => void,
): Promise<void> {
  const waiting = Array.from({ length: range.count }, (_, position) => range.first + position);
  const kinds = [waiting.filter((seed) => !hasSmallLimits(seed)), waiting.filter(hasSmallLimits)];
  const jobs = Math.max(1, Math.min(range.jobs, range.count));
  await Promise.all(
    Array.from({ length: jobs }, async (_, job) => {
      for (const [position, seeds] of (job % 2 === 0 ? kinds : kinds.toReversed()).entries()) {
        const isOthers = position > 0 && jobs > 1;
        if (seeds.length > (isOthers ? SEEDS_WORTH_HELP : 0)) await runAll(seeds, onResult);
      }
    }),
  );
}

async function runAll(seeds: number[], onResult: (result: ModelResult) => void): Promise<void> {
  let worker: ChildProcess | undefined;
  for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) {
    worker ??= startWorker(seed, BUILD);
    const result = await runSeed(worker, seed);
    onResult(result);
    if (result.broken === undefined) continue;
    worker.kill('SIGKILL');
    worker = undefined;
  }
  worker?.kill('SIGKILL');
}

/** Limits are fixed for each process. */
function hasSmallLimits(seed: number): boolean {
  return seed % 2 === 0;
}

function startWorker(seed: number, build: string): ChildProcess {
  const execArgv = workerFlags(pathToFileURL(build), hasSmallLimits(seed) ? 'small' : 'usual');
  return fork(`${build}test/checking/model/seed-worker.js`, {
    serialization: 'advanced',
    stdio: ['ignore', 'ignore', build === BUILD ? 'inherit' : 'ignore', 'ipc'],
    execArgv,
  });
}

function runSeed(worker: ChildProcess, seed: number, cpuMsMax = SEED_CPU_MS_MAX): Promise<ModelResult> {
  return new Promise((resolve, reject) => {
    const settle = (act: () => void) => {
      endWatch();
      worker.removeAllListeners();
      act();
    };
    const endWatch = watchForHang(worker, { cpuMsMax, onHang: () => settle(() => reject(new Error(`seed ${seed} hangs`))) });
    worker.once('message', (result) => settle(() => resolve(result as ModelResult)));
    worker.once('error', (error) => settle(() => reject(error)));
    worker.once('exit', (code) => settle(() => reject(new Error(`the worker exited with code ${code} at seed ${seed}`))));
    worker.send(seed);
  });
}
