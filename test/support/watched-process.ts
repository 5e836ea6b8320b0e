// A background process that keeps its output, so that a failed wait for it can report why it does not respond.
import assert from 'node:assert/strict';
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { inspect } from 'node:util';
import { type CleanupScope, until } from './processes.ts';

export interface WatchOptions extends Pick<SpawnOptions, 'cwd' | 'env'> {
  /** The signal that stops the process during cleanup. */
  readonly stopSignal: NodeJS.Signals;
}

export class WatchedProcess {
  readonly child: ChildProcess;
  readonly #name: string;
  readonly #ended: Promise<unknown>;
  #out = '';
  #err = '';

  constructor(scope: CleanupScope, [command, ...args]: readonly [string, ...string[]], { stopSignal, ...options }: WatchOptions) {
    this.#name = `\`${args.join(' ')}\``;
    const child = spawn(command, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
    this.child = child;
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#out += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#err += text;
    });
    this.#ended = new Promise((resume) => child.once('close', resume));
    scope.after(async () => void (await this.stop(stopSignal)));
  }

  /** Its standard error so far. */
  get err(): string {
    return this.#err;
  }

  /** Sends the signal, and resolves with the exit code. Idempotent. */
  async stop(signal: NodeJS.Signals): Promise<number | null> {
    this.child.kill(signal);
    await this.#ended;
    return this.child.exitCode;
  }

  /** Its state and its output, for the message of a failure. */
  report(): string {
    return `${this.#name} ${this.#exit === null ? 'is running' : `exited with ${this.#exit}`}:\n${this.#out}${this.#err}`;
  }

  /** Repeats `probe` with the standard output so far until it returns. Fails at once if the process exits. */
  async waitFor<T>(probe: (out: string) => T | Promise<T>): Promise<T> {
    let outcome: { value: T } | { error: unknown } | undefined;
    await until(`${this.#name} responds`, async () => {
      assert.equal(this.#exit, null, `${this.#name} exited with ${this.#exit}`);
      try {
        outcome = { value: await probe(this.#out) };
      } catch (error) {
        outcome = { error };
      }
      return 'value' in outcome;
    }).catch((error: unknown) => assert.fail(`${error}\nLast probe: ${inspect(outcome)}\n${this.report()}`));
    assert.ok(outcome !== undefined && 'value' in outcome);
    return outcome.value;
  }

  get #exit(): number | string | null {
    return this.child.exitCode ?? this.child.signalCode;
  }
}
