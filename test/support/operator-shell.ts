// A shell in which a test runs the commands of a page as they are typed. The test plays the machines around them: `ssh`
// and `sudo` run the command here, and `systemctl` asks the test, which starts and stops real nodes.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { chmod, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DevCluster } from '../../cmd/dev/dev-cluster.ts';
import { type CommandResult, type Ending, endOf, MAIN, temporaryDirectory, until } from './processes.ts';

/** Milliseconds between two looks for what the programs ask. */
const LOOK_MS = 50;
/** Milliseconds that one command of a page may take, with all that it waits for. */
const COMMAND_MS = 180_000;
/** Milliseconds within which a command that is repeated must succeed. */
const REPEAT_MS = 60_000;

/** What `systemctl` or another program of the machine is to do there. */
export interface Asked {
  /** The machine's name, as in `ssh NAME`. */
  readonly machine: string;
  readonly program: string;
  readonly words: readonly string[];
}

export interface ShellOptions {
  readonly url: string;
  /** Carries out what a program asks. Default: the page asks for nothing. */
  readonly play?: (asked: Asked) => Promise<void>;
  /** Further programs of the machines that ask the test. */
  readonly asking?: readonly string[];
  /** Further programs, each with the shell line that it is. */
  readonly programs?: Readonly<Record<string, string>>;
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

export interface RunOptions {
  /** On which machine. */
  readonly on?: string;
  /** What the page writes, and what it is in this test. */
  readonly values?: Readonly<Record<string, string>>;
  /** The exit status that it must have. Default 0. */
  readonly exit?: number;
}

export class OperatorShell {
  readonly #options: ShellOptions;
  readonly #programs: string;
  readonly #asked: string;

  private constructor(options: ShellOptions, directory: string) {
    this.#options = options;
    this.#programs = join(directory, 'bin');
    this.#asked = join(directory, 'asked');
  }

  static async open(ending: Ending, options: ShellOptions): Promise<OperatorShell> {
    const shell = new OperatorShell(options, await temporaryDirectory(ending));
    await shell.#writePrograms();
    return shell;
  }

  /** Runs a command to its end, and checks its exit status. */
  async run(command: string, options: RunOptions = {}): Promise<CommandResult> {
    const result = await this.#execute(command, options);
    assert.equal(result.code, options.exit ?? 0, `${command}\n${result.out}${result.err}`);
    return result;
  }

  /** Runs it again and again until it has this exit status, as somebody does who waits. */
  async repeat(command: string, options: RunOptions = {}): Promise<CommandResult> {
    let result: CommandResult | undefined;
    const isDone = async (): Promise<boolean> => {
      result = await this.#execute(command, options);
      return result.code === (options.exit ?? 0);
    };
    await until(`${command} ends with ${options.exit ?? 0}`, isDone, REPEAT_MS).catch((cause: unknown) => {
      throw new Error(`${command}\n${result?.out}${result?.err}`, { cause });
    });
    return result ?? assert.fail();
  }

  async #writePrograms(): Promise<void> {
    await mkdir(this.#programs);
    await mkdir(this.#asked);
    const ask = (name: string): string =>
      `echo "$MACHINE ${name} $*" >'${this.#asked}'/.$$; mv '${this.#asked}'/.$$ '${this.#asked}'/$$; while [ -e '${this.#asked}'/$$ ]; do /bin/sleep 0.05; done`;
    const programs = {
      ledgerline: `exec '${process.execPath}' '${MAIN}' "$@"`,
      ssh: 'MACHINE=$1; shift; export MACHINE; exec sh -c "$*"',
      // Like sudo, it does not pass on the operator's certificates.
      sudo: 'if [ "$1" = -u ]; then shift 2; fi; unset LEDGERLINE_TLS_CA LEDGERLINE_TLS_CERTIFICATE LEDGERLINE_TLS_KEY; exec "$@"',
      ...Object.fromEntries(['systemctl', ...(this.#options.asking ?? [])].map((name) => [name, ask(name)])),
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
    const said = { out: '', err: '' };
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      said.out += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      said.err += text;
    });
    const ended = endOf(child, COMMAND_MS);
    let isOver = false;
    void ended.then(() => {
      isOver = true;
    });
    while (!isOver) {
      await this.#answer();
      await Promise.race([ended, sleep(LOOK_MS)]);
    }
    const [code] = await ended;
    return { code, ...said };
  }

  async #answer(): Promise<void> {
    for (const name of (await readdir(this.#asked)).filter((one) => !one.startsWith('.'))) {
      const file = join(this.#asked, name);
      const [machine = '', program = '', ...words] = (await readFile(file, 'utf8')).trimEnd().split(' ');
      await (this.#options.play ?? assert.fail(`${program} ${words.join(' ')}`))({ machine, program, words });
      await rm(file);
    }
  }
}

/** What `systemctl` does with the node of a machine that has the node's name. */
export async function playSystemctl(cluster: DevCluster, { machine, words }: Asked): Promise<void> {
  const [action] = words;
  if (action === 'reload') process.kill(cluster.nodes().find(({ id }) => id === machine)?.pid ?? assert.fail(machine), 'SIGHUP');
  if (action === 'stop' || action === 'disable' || action === 'restart') await cluster.kill(machine, 'SIGTERM');
  if (action === 'start' || action === 'enable' || action === 'restart') cluster.startNode(machine);
}
