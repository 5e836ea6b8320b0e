// Runs the commands of `--service`, `--load`, `--resubmit` and `--check`, and records their results as events.
// docs/reference/chaos.md describes their life cycle and their environment variables.
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { VIEWS_VARIABLE } from '@ledgerline/client/internal';
import { resolvesWithin } from '../../../consensus/waits/within.ts';
import { timeAmount } from '../../shared/units.ts';
import { nodeEnvironment } from '../../testkit/dev-tls.ts';
import { now } from '../record/calls.ts';
import type { RunFiles } from '../record/run-files.ts';
import type { RecordEvent, Run } from '../record/run-record.ts';
import type { Target } from '../targets/target.ts';
import { Endpoints, type LocalCluster } from './endpoints.ts';
import { LIMITS, type Limits } from './limits.ts';
import { Service } from './service.ts';
import { describeExit, type Exit, isNotRunnable, ShellProcess } from './shell-process.ts';

/** The pause before a load that has exited with status 0 runs again. */
const ROUND_PAUSE_MS = 100;
/** The status with which a shell or a JVM reports SIGTERM. */
const SIGTERM_STATUS = 143;

export interface ApplicationOptions {
  readonly settings: Run['application'];
  readonly target: Pick<Target, 'clientEnvironment'>;
  readonly files: RunFiles;
  readonly prefix: string;
  readonly record: RecordEvent;
  /** Closes the application, so that an interrupted run does not wait for the user's commands. */
  readonly signal?: AbortSignal;
  readonly limits?: Limits;
}

/** A run calls the methods in this order. Problems are recorded as events. */
export class UserApplication {
  /** Absent without a service command. */
  readonly instances: Service | undefined;
  readonly endpoints: Endpoints;
  readonly #options: ApplicationOptions;
  readonly #limits: Limits;
  #serviceVariables: Record<string, string> = {};
  /** The current execution of the load or the check. */
  #process: ShellProcess | undefined;
  #resubmission: ShellProcess | undefined;
  #loading: Promise<void> | undefined;
  #reachabilityTimer: NodeJS.Timeout | undefined;
  #isLoadStopping = false;
  /** The check runs only after a complete load. Otherwise its failure would not prove a violation. */
  #isCheckable = false;
  #isClosed = false;

  constructor(options: ApplicationOptions) {
    this.#options = options;
    this.#limits = options.limits ?? LIMITS;
    this.endpoints = new Endpoints(options.files);
    const { service, instances = 0, load } = options.settings ?? {};
    if (service === undefined) return;
    this.instances = new Service({
      kind: 'service',
      count: instances,
      hasLoad: load !== undefined,
      limits: this.#limits,
      record: options.record,
      onFailure: (message) => this.#recordError(message),
      spawn: (name, start, variables) =>
        this.#spawn(service, { name, start, variables: { ...variables, [VIEWS_VARIABLE]: resolve(options.files.views) } }),
    });
  }

  /** Starts the service, and then the load generator. Throws if the service does not start. */
  async start(cluster?: LocalCluster): Promise<void> {
    const { settings, files, signal } = this.#options;
    if (settings === undefined) return;
    for (const directory of [files.histories, files.output, files.views]) mkdirSync(directory, { recursive: true });
    if (signal?.aborted === true) return;
    signal?.addEventListener('abort', () => void this.close(), { once: true });
    await this.endpoints.open(this.instances?.names() ?? [], cluster);
    this.#serviceVariables = (await this.instances?.launch()) ?? {};
    this.#isCheckable = true;
    if (settings.load === undefined || this.#isClosed) return;
    this.#loading = this.#runLoad(settings.load);
    // A load that retries would otherwise hide a service that never listens, until the end of the run.
    this.#reachabilityTimer = setInterval(() => void this.#checkReachable(), this.#limits.firstListenMs);
  }

  /** Runs the user's resubmission, while the restored cluster is paused. */
  async resubmit(gatewayUrl?: string): Promise<void> {
    const command = this.#options.settings?.resubmit;
    if (command === undefined || this.#isClosed) return;
    const variables = gatewayUrl === undefined ? {} : { LEDGERLINE_HTTP: gatewayUrl };
    const resubmission = this.#spawn(command, { name: 'resubmit', start: 1, variables });
    this.#resubmission = resubmission;
    const isInTime = await resolvesWithin(resubmission.exited, this.#limits.checkMs);
    const exit = await resubmission.kill();
    if (exit.status === 0) return;
    const problem = isInTime ? describeExit(exit) : `did not finish within ${timeAmount(this.#limits.checkMs)}`;
    this.#recordError(`The command of --resubmit ${problem}. ${resubmission.quoteOutput()}`);
  }

  /** Restarts or resumes every instance, asks the load generator to finish, and waits until it has. */
  async stopLoad(): Promise<void> {
    await this.instances?.heal();
    this.#isLoadStopping = true;
    const load = this.#process;
    await this.#checkReachable();
    // After an error, the load's requests may never finish.
    const limitMs = this.#isCheckable ? this.#limits.loadStopMs : 0;
    if (load?.isRunning === true && !(await load.terminate(limitMs))) {
      this.#recordError(`The load did not exit within ${timeAmount(limitMs)} after SIGTERM. ${load.quoteOutput()}`);
    }
    await this.#loading;
    this.instances?.recordCrashes();
    const { counts, unresolved } = this.endpoints.traffic;
    if (this.instances !== undefined) this.#options.record({ kind: 'service', time: now(), counts, abandoned: [...unresolved.values()] });
  }

  /** Runs the user's check, while the service and the cluster are healthy. Skips it if a command has failed. */
  async check(): Promise<void> {
    const command = this.#options.settings?.check;
    if (command !== undefined && this.#isCheckable && !this.#isClosed) await this.#runCheck(command);
  }

  /** Stops all processes, which also ends a pending call of the other methods. Idempotent. */
  async close(): Promise<void> {
    this.#isClosed = true;
    clearInterval(this.#reachabilityTimer);
    await Promise.all([this.#process?.kill(), this.#resubmission?.kill(), this.instances?.close(), this.#loading]);
    this.endpoints.close();
  }

  /** Repeats a load that exits with status 0, so that a one-shot script also overlaps every fault. */
  async #runLoad(command: string): Promise<void> {
    for (let round = 1; !this.#isLoadStopping && !this.#isClosed; round++) {
      const variables = { ...this.#serviceVariables, CHAOS_ROUND: `${round}` };
      const load = this.#spawn(command, { name: 'load', start: round, variables });
      this.#process = load;
      const exit = await load.exited;
      if (this.#isLoadStopping && isStopped(exit)) return;
      if (exit.status !== 0) {
        const advice = isNotRunnable(exit) ? '' : ' A load must retry requests that fail, because faults interrupt them.';
        await this.#checkReachable();
        return this.#recordError(`The load ${describeExit(exit)}.${advice} ${load.quoteOutput()}`);
      }
      await sleep(ROUND_PAUSE_MS);
    }
  }

  async #checkReachable(): Promise<void> {
    const problem = await this.instances?.unreachable();
    if (problem !== undefined) this.#recordError(problem);
  }

  async #runCheck(command: string): Promise<void> {
    const check = this.#spawn(command, { name: 'check', start: 1, variables: this.#serviceVariables });
    this.#process = check;
    const isInTime = await resolvesWithin(check.exited, this.#limits.checkMs);
    const exit = await check.kill();
    if (!isInTime) return this.#recordError(`The check did not finish within ${timeAmount(this.#limits.checkMs)}. ${check.quoteOutput()}`);
    if (isNotRunnable(exit) || exit.status === null) return this.#recordError(`The check ${describeExit(exit)}. ${check.quoteOutput()}`);
    if (this.#isClosed) return;
    const detail = check.lastOutput() || `The check ${describeExit(exit)}.`;
    const title = 'The invariant of the service holds';
    this.#options.record({ kind: 'check', time: now(), name: 'invariant', title, passed: exit.status === 0, detail });
  }

  #spawn(command: string, { name, start, variables }: { name: string; start: number; variables: Record<string, string> }): ShellProcess {
    const { settings, target, files, prefix } = this.#options;
    return new ShellProcess({
      command,
      directory: settings?.directory ?? '.',
      outputFile: join(files.output, `${name}.log`),
      environment: {
        // TLS variables that the user has set for another cluster must not apply to this one.
        ...nodeEnvironment(),
        // Inside a test, `node --test` would inherit this, skip every file and exit with 0.
        NODE_TEST_CONTEXT: undefined,
        ...target.clientEnvironment,
        ...this.endpoints.variablesOf(name),
        CHAOS_DIRECTORY: resolve(files.directory),
        CHAOS_PREFIX: prefix,
        CHAOS_HISTORY: resolve(files.histories, `${name}.${start}.ndjson`),
        ...variables,
      },
    });
  }

  /** Records only the first error, because later ones follow from it. Commands killed by `close` are not errors. */
  #recordError(message: string): void {
    if (this.#isCheckable && !this.#isClosed) this.#options.record({ kind: 'error', time: now(), message });
    this.#isCheckable = false;
  }
}

/** Whether the load was ended by the signals of `stopLoad`. */
function isStopped({ status, signal }: Exit): boolean {
  return status === SIGTERM_STATUS || signal === 'SIGTERM' || signal === 'SIGKILL';
}
