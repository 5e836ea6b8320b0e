// A child process that runs seeds and scripts sequentially. With a planted bug, it may hang or crash. That counts as a
// node failure, and the next seed gets a new process.
import { type ChildProcess, fork } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { watchForHang } from '../support/hang-watch.ts';
import type { Limits, Script } from './script.ts';
import type { SimulationResult } from './simulation.ts';
import { workerFlags } from './worker-flags.ts';

export interface SeedProcessOptions {
  /** The root directory of the build to run, with a trailing slash. */
  readonly root: string;
  readonly invariants: 'all' | 'cheap';
  /** The sizes of buffers and windows. They are fixed for each process. */
  readonly limits: Limits;
  readonly beyond?: boolean;
}

/** Far more CPU time and memory than any seed needs. Exceeding either indicates an infinite loop. */
const SEED_CPU_MS_MAX = 30_000;
const HEAP_MIB = 1024;

/** A seed or a script. With `isTraced`, `lastEvents` contains all events. */
export type Job = number | { readonly script: Script; readonly isTraced: boolean };

/** The result of a job. It has only `violation` if the process died. */
export type Outcome = Pick<SimulationResult, 'violation'> & Partial<SimulationResult>;

export class SeedProcess {
  readonly #options: SeedProcessOptions;
  #worker: ChildProcess | undefined;

  constructor(options: SeedProcessOptions) {
    this.#options = options;
  }

  run(job: Job): Promise<Outcome> {
    const worker = this.#worker ?? this.#start();
    this.#worker = worker;
    const what = typeof job === 'number' ? `seed ${job}` : `a script of seed ${job.script.seed}`;
    return new Promise((resolve, reject) => {
      const settle = (act: () => void) => {
        endWatch();
        worker.removeAllListeners();
        act();
      };
      const fails = (message: string) => {
        this.#worker = undefined;
        worker.kill('SIGKILL');
        resolve({ violation: { kind: 'node-failed', message } });
      };
      const onHang = () => settle(() => fails(`the simulator hangs at ${what}`));
      const endWatch = watchForHang(worker, { cpuMsMax: SEED_CPU_MS_MAX, onHang });
      worker.once('message', (result) => settle(() => resolve(result as SimulationResult)));
      worker.once('error', (error) => settle(() => reject(error)));
      worker.once('exit', (code) => settle(() => fails(`the simulator exited with code ${code} at ${what}`)));
      worker.send(job);
    });
  }

  /** Idempotent. */
  close(): void {
    this.#worker?.removeAllListeners();
    this.#worker?.kill('SIGKILL');
    this.#worker = undefined;
  }

  #start(): ChildProcess {
    const { root, invariants, limits, beyond = false } = this.#options;
    const args = [invariants, 'quiet', beyond ? 'beyond' : 'within'];
    return fork(`${root}test/simulation/seed-worker.js`, args, {
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      execArgv: [`--max-old-space-size=${HEAP_MIB}`, ...workerFlags(pathToFileURL(root), limits)],
    });
  }
}
