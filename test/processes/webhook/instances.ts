// Starts instances of `ledgerline webhook run` and `publish run`: in this process, which is cheap, or as processes, for
// their signals and their logs.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Ledgerline } from '@ledgerline/client';
import { runCommandLine } from '../../../cmd/cli/command-line.ts';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import type { TestPostgres } from '../../support/postgres.ts';
import { type CleanupScope, commandInProcess, MAIN, temporaryDirectory } from '../../support/processes.ts';
import { until } from '../../support/until.ts';
import { Receiver, SECRET } from './receiver.ts';

export type Variables = Readonly<Record<string, string>>;

export class Instance {
  /** For an instance in this process, only its final error. */
  err = '';
  code: number | null | undefined;
  kill: (signal: NodeJS.Signals) => unknown = () => {};

  static of(scope: CleanupScope, child: ChildProcess): Instance {
    const instance = new Instance();
    const closed = once(child, 'close').then(([code]) => {
      instance.code = code;
    });
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      instance.err += text;
    });
    instance.kill = (signal) => child.kill(signal);
    scope.after(async () => (child.kill('SIGKILL') ? closed : undefined));
    return instance;
  }

  static inProcess(scope: CleanupScope, args: readonly string[], env: Variables): Instance {
    const instance = new Instance();
    const stop = new AbortController();
    const write = (text: string): void => {
      instance.err += text;
    };
    const ended = runCommandLine(args, { env, streams: { out: write, err: write }, signal: stop.signal, isTerminal: false }).then(
      (code) => {
        instance.code = code;
      },
    );
    instance.kill = () => stop.abort();
    scope.after(() => {
      stop.abort();
      return ended;
    });
    return instance;
  }

  /** Waits for the output, and returns the match. */
  async logs(pattern: RegExp): Promise<RegExpExecArray> {
    await until(() => pattern.test(this.err) || this.code !== undefined, String(pattern)).catch(() => {});
    assert.match(this.err, pattern);
    return pattern.exec(this.err) ?? assert.fail();
  }

  async exits(code: number | null, message = /(?:)/): Promise<string> {
    await until(() => this.code !== undefined, 'the instance exits');
    assert.equal(this.code, code, this.err);
    assert.match(this.err, message);
    return this.err;
  }

  async stop(): Promise<void> {
    this.kill('SIGTERM');
    await this.exits(0);
  }
}

/** `--from` with a time that follows every commit so far, and precedes all later ones. */
export async function fromNow(): Promise<string> {
  const time = Date.now() + 1;
  await until(() => Date.now() > time, 'the time has passed');
  return `--from ${new Date(time).toISOString()}`;
}

export function urlOf(postgres: TestPostgres, { database = 'postgres', user = 'postgres', host = postgres.address.host } = {}): string {
  return `postgres://${user}@/${database}?host=${host}`;
}

interface DeliveryOptions {
  readonly command: 'webhook' | 'publish';
  readonly name: string;
  /** The flags of `run`, each followed by its value if it has one. An instance's own flags replace them. */
  readonly defaults: readonly string[];
  readonly variables: Variables;
  /** The working directory of its processes. */
  readonly directory: string;
  /** The script that `spawn` runs. */
  readonly program?: string | undefined;
}

/** The commands of a webhook or a publisher. Flags are separated by spaces. */
export function deliveryOf(scope: CleanupScope, { command, name, defaults, variables, directory, program = MAIN }: DeliveryOptions) {
  const env: Record<string, string> = { XDG_CONFIG_HOME: directory, LEDGERLINE_TIMEOUT: '60s', ...variables };
  const argsOf = (flags: string): string[] => {
    const words = flags.split(' ').filter((word) => word !== '');
    const isKept = (word: string, at: number, all: string[]) => !words.includes(word.startsWith('--') ? word : String(all[at - 1]));
    return [command, 'run', name, ...['--from', 'beginning', ...defaults].filter(isKept), ...words];
  };
  return {
    ...{ directory, env },
    run: (flags = '') => Instance.inProcess(scope, argsOf(flags), env),
    spawn: (flags = '', [node = process.execPath, ...options]: readonly string[] = []) =>
      Instance.of(
        scope,
        spawn(node, [...options, program, ...argsOf(flags)], { env, cwd: directory, stdio: ['ignore', 'ignore', 'pipe'] }),
      ),
    move: (flags: string) => commandInProcess([command, 'move', name, ...flags.split(' ')], { env }),
    status: (...flags: string[]) => commandInProcess([command, 'status', name, ...flags], { env }),
    /** Runs the `move` command of a hint, with its placeholders filled in. */
    async followHint(err: string, offset = ''): Promise<string> {
      const [, line = ''] = new RegExp(`\`ledgerline (${command} move \\w+ .*?)\``).exec(err) ?? assert.fail(err);
      const filled = line.replace('DATABASE_URL', env.LEDGERLINE_DATABASE ?? '').replace('OFFSET', offset);
      const result = await commandInProcess(filled.split(' '), { env });
      assert.equal(result.code, 0, result.err);
      return result.out;
    },
  };
}

/** A webhook with its receiver, its secret and its working directory. */
export async function webhookOf(scope: CleanupScope, name: string, variables: Variables) {
  const [receiver, directory] = [await Receiver.start(scope), await temporaryDirectory(scope)];
  const secretFile = join(directory, 'secret');
  await writeFile(secretFile, SECRET);
  const defaults = ['--to', receiver.url, '--secret-file', secretFile];
  return { receiver, secretFile, ...deliveryOf(scope, { command: 'webhook', name, defaults, variables, directory }) };
}

/** A webhook of a new in-memory ledger. `note` commits a transaction, and returns its offset. */
export async function memoryWebhook(scope: CleanupScope, name: string, database: string, partitions = 1) {
  const memory = await memoryLedger({ partitions });
  scope.after(() => memory.close());
  const { ledger } = memory;
  const note = async (type = 'note', partition = 1): Promise<number> => (await ledger.submit({ type, partition, data: 'x' })).offset;
  return { ...(await webhookOf(scope, name, { LEDGERLINE_URL: memory.url, LEDGERLINE_DATABASE: database })), memory, ledger, note };
}

/** Opens `buyer`, who can spend 100.00, and two merchants. */
export async function openShop(ledger: Ledgerline, partition = 1): Promise<void> {
  const ids = ['buyer', 'merchants:7', 'merchants:8'];
  await ledger.accounts({ partition }).open(ids.map((id) => ({ id, asset: 'EUR/2', min: id === 'buyer' ? -10_000n : 0n })));
}

export function startPython(scope: CleanupScope, args: readonly string[], cwd: string): Instance {
  return Instance.of(scope, spawn('python3', args, { cwd, stdio: ['ignore', 'ignore', 'pipe'] }));
}
