// A shell in which a test runs the commands of a documentation page verbatim. The test simulates the machines: `ssh`
// and `sudo` run the command locally, and `systemctl` calls back into the test, which starts and stops real nodes.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { chmod, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { type CleanupScope, type CommandResult, exitOf, MAIN, programInProcess, temporaryDirectory, until } from './processes.ts';

/** The polling interval for callbacks from the stub programs. */
const POLL_MS = 50;
/** The timeout of one command, including everything that it waits for. */
const COMMAND_MS = 180_000;
/** The time within which a repeated command must succeed. */
const REPEAT_MS = 60_000;

/** A call of `systemctl` or of another stub program. */
export interface StubCall {
  /** The machine's name, as in `ssh NAME`. */
  readonly machine: string;
  readonly program: string;
  readonly words: readonly string[];
}

export interface ShellOptions {
  readonly url: string;
  /** Handles the calls of stub programs. By default, any call fails the test. */
  readonly onStubCall?: (call: StubCall) => Promise<void>;
  /** Further stub programs that call back into the test. */
  readonly stubbed?: readonly string[];
  /** Further programs, each implemented by one shell line. */
  readonly programs?: Readonly<Record<string, string>>;
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

export interface RunOptions {
  /** The machine on which the command runs. */
  readonly on?: string;
  /** Maps placeholders in the page to their values in this test. */
  readonly values?: Readonly<Record<string, string>>;
  /** The expected exit status. Default 0. */
  readonly exit?: number;
}

export class OperatorShell {
  readonly #options: ShellOptions;
  readonly #programs: string;
  readonly #calls: string;

  private constructor(options: ShellOptions, directory: string) {
    this.#options = options;
    this.#programs = join(directory, 'bin');
    this.#calls = join(directory, 'asked');
  }

  static async open(scope: CleanupScope, options: ShellOptions): Promise<OperatorShell> {
    const shell = new OperatorShell(options, await temporaryDirectory(scope));
    await shell.#writePrograms();
    return shell;
  }

  /** Like `open`, but faster, with the limits of `programInProcess`. */
  static async inProcess(scope: CleanupScope, options: ShellOptions): Promise<OperatorShell> {
    const ledgerline = `exec '${await programInProcess(scope)}' "$@"`;
    return OperatorShell.open(scope, { ...options, programs: { ledgerline, ...options.programs } });
  }

  /** Runs a command to completion, and checks its exit status. */
  async run(command: string, options: RunOptions = {}): Promise<CommandResult> {
    const result = await this.#execute(command, options);
    assert.equal(result.code, options.exit ?? 0, `${command}\n${result.out}${result.err}`);
    return result;
  }

  /** Repeats a command until it has the expected exit status, as a waiting operator would. */
  async repeat(command: string, options: RunOptions = {}): Promise<CommandResult> {
    let result: CommandResult | undefined;
    const isDone = async (): Promise<boolean> => {
      result = await this.#execute(command, options);
      return result.code === (options.exit ?? 0);
    };
    await until(`${command} exits with ${options.exit ?? 0}`, isDone, REPEAT_MS).catch((cause: unknown) => {
      throw new Error(`${command}\n${result?.out}${result?.err}`, { cause });
    });
    return result ?? assert.fail();
  }

  async #writePrograms(): Promise<void> {
    await mkdir(this.#programs);
    await mkdir(this.#calls);
    const ask = (name: string): string =>
      `echo "$MACHINE ${name} $*" >'${this.#calls}'/.$$; mv '${this.#calls}'/.$$ '${this.#calls}'/$$; while [ -e '${this.#calls}'/$$ ]; do /bin/sleep 0.05; done`;
    const programs = {
      ledgerline: `exec '${process.execPath}' '${MAIN}' "$@"`,
      ssh: 'MACHINE=$1; shift; export MACHINE; exec sh -c "$*"',
      // Like sudo, it does not pass on the operator's certificates.
      sudo: 'if [ "$1" = -u ]; then shift 2; fi; unset LEDGERLINE_TLS_CA LEDGERLINE_TLS_CERTIFICATE LEDGERLINE_TLS_KEY; exec "$@"',
      ...Object.fromEntries(['systemctl', ...(this.#options.stubbed ?? [])].map((name) => [name, ask(name)])),
      ...this.#options.programs,
    };
    for (const [name, line] of Object.entries(programs)) {
      await writeFile(join(this.#programs, name), `#!/bin/sh\n${line}\n`);
      await chmod(join(this.#programs, name), 0o755);
    }
  }

  async #execute(command: string, { on = '', values = {} }: RunOptions): Promise<CommandResult> {
    let typed = command;
    for (const [written, value] of Object.entries(values)) {
      assert.ok(typed.includes(written), `${command} has ${written}`);
      typed = typed.replaceAll(written, value);
    }
    const { url, env, cwd } = this.#options;
    const child = spawn('sh', ['-ec', typed], {
      cwd,
      env: {
        ...env,
        PATH: `${this.#programs}:${process.env.PATH}`,
        LEDGERLINE_URL: url,
        XDG_CONFIG_HOME: this.#programs,
        MACHINE: on,
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    after(() => void child.kill('SIGKILL'));
    const output = { out: '', err: '' };
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output.out += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      output.err += text;
    });
    const ended = exitOf(child, COMMAND_MS);
    let isOver = false;
    void ended.then(() => {
      isOver = true;
    });
    while (!isOver) {
      await this.#answer();
      await Promise.race([ended, sleep(POLL_MS)]);
    }
    const [code] = await ended;
    return { code, ...output };
  }

  async #answer(): Promise<void> {
    for (const name of (await readdir(this.#calls)).filter((one) => !one.startsWith('.'))) {
      const file = join(this.#calls, name);
      const [machine = '', program = '', ...words] = (await readFile(file, 'utf8')).trimEnd().split(' ');
      await (this.#options.onStubCall ?? assert.fail(`${program} ${words.join(' ')}`))({ machine, program, words });
      await rm(file);
    }
  }
}

/** Applies a `systemctl` call to the node that has the machine's name. */
export async function emulateSystemctl(cluster: DevCluster, { machine, words }: StubCall): Promise<void> {
  const [action] = words;
  if (action === 'reload') process.kill(cluster.nodes().find(({ id }) => id === machine)?.pid ?? assert.fail(machine), 'SIGHUP');
  if (action === 'stop' || action === 'disable' || action === 'restart') await cluster.kill(machine, 'SIGTERM');
  if (action === 'start' || action === 'enable' || action === 'restart') cluster.startNode(machine);
}
