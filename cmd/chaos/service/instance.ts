// Supervises one instance of a service: starts it, waits until it is ready, and restarts it after a crash.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Limits } from './limits.ts';
import { connectToPort } from './load-balancer.ts';
import { describeExit, type ShellProcess } from './shell-process.ts';

const POLL_MS = 50;
/** The pause before an instance that exited is started again. */
const BACKOFF_MS = 500;
/** A restarted instance without a port is ready once it has run for this long. */
const SETTLE_MS = 1_000;
/** How long to wait for the operating system to suspend a process. */
const SUSPEND_MS = 5_000;

export interface InstanceOptions {
  readonly name: string;
  /** The start of a message about the whole service, such as "The gateway". */
  readonly subject: string;
  readonly port: number;
  readonly limits: Limits;
  /** `start` counts from 1. */
  spawn(start: number): ShellProcess;
  onState(state: 'up' | 'paused' | 'down'): void;
  /** The instance exited by itself after it was ready. */
  onCrash(message: string): void;
  /** The instance could not be started again. */
  onFailure(message: string): void;
}

export class Instance {
  readonly name: string;
  readonly port: number;
  readonly #options: InstanceOptions;
  #process: ShellProcess | undefined;
  /** The last process that a fault killed or stopped, whose exit is not a crash. */
  #killed: ShellProcess | undefined;
  #restarting: Promise<void> | undefined;
  #starts = 0;
  #hasListened = false;
  #isClosed = false;

  constructor(options: InstanceOptions) {
    this.name = options.name;
    this.port = options.port;
    this.#options = options;
  }

  /** Starts the instance for the first time. Returns the reason if it exits before it is ready. */
  launch(): Promise<string | undefined> {
    return this.#attempt(this.#options.limits.firstListenMs);
  }

  /**
   * Starts the instance unless it is running. It may exit while the cluster is unavailable, so this retries. The time
   * limit starts again after each attempt that began while `isExcused`.
   */
  ensureRunning(isExcused = () => false): Promise<void> {
    if (this.#restarting === undefined && this.#process?.isRunning !== true) {
      this.#restarting = this.#restart(isExcused).finally(() => {
        this.#restarting = undefined;
      });
    }
    return this.#restarting ?? Promise.resolve();
  }

  /** Whether the instance has opened its port, now or earlier. */
  async hasPort(): Promise<boolean> {
    return this.#hasListened || (await this.#isListening());
  }

  /** Kills the instance with all its child processes. Returns whether it exited because of the SIGKILL. */
  async kill(): Promise<boolean> {
    const process = this.#process;
    if (process?.isRunning !== true) return false;
    this.#killed = process;
    return (await process.kill()).signal === 'SIGKILL';
  }

  /** Shuts the instance down with SIGTERM. Returns whether it exited with status 0. Any other exit is a crash. */
  async stop(): Promise<boolean> {
    const process = this.#process;
    if (process?.isRunning !== true) return false;
    this.#killed = process;
    const isInTime = await process.terminate(this.#options.limits.restartMs);
    const exit = await process.exited;
    if (exit.status === 0) return true;
    const problem = isInTime ? describeExit(exit) : 'did not exit in time';
    if (!this.#isClosed) this.#options.onCrash(`${this.name} ${problem} after SIGTERM. ${process.quoteOutput()}`);
    return false;
  }

  /** Returns whether the operating system reports that the instance is now suspended. */
  async pause(): Promise<boolean> {
    const process = this.#process;
    process?.signal('SIGSTOP');
    for (const end = performance.now() + SUSPEND_MS; process?.isRunning === true && performance.now() < end; await sleep(POLL_MS)) {
      if (!(await process.isSuspended())) continue;
      this.#options.onState('paused');
      return true;
    }
    return false;
  }

  resume(): void {
    this.#process?.signal('SIGCONT');
    if (this.#process?.isRunning === true) this.#options.onState('up');
  }

  quoteOutput(): string {
    return this.#process?.quoteOutput() ?? '';
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.#process?.isRunning === true) await this.#process.terminate(this.#options.limits.serviceStopMs);
    await this.#process?.exited;
    await this.#restarting;
  }

  async #restart(isExcused: () => boolean): Promise<void> {
    const { limits, onFailure } = this.#options;
    let end = performance.now() + limits.restartMs;
    while (!this.#isClosed) {
      const wasExcused = isExcused();
      const problem = await this.#attempt(this.#hasListened ? end - performance.now() : SETTLE_MS);
      if (problem === undefined || this.#isClosed) return;
      if (wasExcused) end = performance.now() + limits.restartMs;
      if (performance.now() + BACKOFF_MS >= end) return onFailure(`${this.#options.subject} did not start again: ${problem}`);
      await sleep(BACKOFF_MS);
    }
  }

  /** Returns the reason if the new process does not become ready. */
  async #attempt(limitMs: number): Promise<string | undefined> {
    const process = this.#options.spawn(++this.#starts);
    this.#process = process;
    const end = performance.now() + limitMs;
    while (!(await this.#isListening()) && process.isRunning) {
      if (performance.now() < end) await sleep(POLL_MS);
      else if (!this.#hasListened) break;
      else {
        await process.kill();
        return `${this.name} did not listen on PORT in time. ${process.quoteOutput()}`;
      }
    }
    if (!process.isRunning) return `${this.name} ${describeExit(await process.exited)} before it was ready. ${process.quoteOutput()}`;
    // Supervision continues for the life of the process.
    void this.#supervise(process);
    return undefined;
  }

  async #supervise(process: ShellProcess): Promise<void> {
    this.#options.onState('up');
    const exit = await process.exited;
    this.#options.onState('down');
    if (this.#isClosed || this.#killed === process) return;
    this.#options.onCrash(`${this.name} ${describeExit(exit)}. ${process.quoteOutput()}`);
    await sleep(BACKOFF_MS);
    if (this.#process === process) await this.ensureRunning();
  }

  async #isListening(): Promise<boolean> {
    const socket = await connectToPort(this.port);
    socket?.destroy();
    this.#hasListened ||= socket !== undefined;
    return socket !== undefined;
  }
}
