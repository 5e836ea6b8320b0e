// What the tests of real processes share: a cluster that ends with its test, the command line as a script would call
// it, and a port to put in the way. Nothing here judges; the tests do.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { watch } from 'node:fs';
import { appendFile, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { runCommandLine } from '../../cmd/command-line.ts';
import { DevCluster, type DevClusterOptions, freePorts } from '../../cmd/dev/dev-cluster.ts';
import { waitForLeaders } from '../../cmd/shared/cluster-ready.ts';

export const MAIN = join(process.cwd(), 'build', 'bin', 'ledgerline.js');
/** A busy machine forms a cluster and elects within this. */
export const READY_MS = 60_000;
/** Nodes that start need the processor themselves. */
const READY_POLL_MS = 200;
const COMMAND_MS = 60_000;
/** Within this somebody can say what became of a submit, also while nodes are killed. */
export const SETTLE_MS = 180_000;

export interface CommandResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Something that ends: a test (its `TestContext`) or a file (`Endings`). */
export interface Ending {
  after(run: () => Promise<void>): void;
}

/** The end of a whole file: what its `before` opened is closed by `after(() => endings.end())`, last first. */
export class Endings implements Ending {
  readonly #runs: (() => Promise<void>)[] = [];

  after(run: () => Promise<void>): void {
    this.#runs.push(run);
  }

  /**
   * Runs all of them, also when some fail; then throws what the first that failed threw. Later calls find nothing left
   * to do.
   */
  async end(): Promise<void> {
    const failures: unknown[] = [];
    for (const run of this.#runs.splice(0).reverse()) await run().catch((error: unknown) => failures.push(error));
    if (failures.length > 0) throw failures[0];
  }
}

/** A directory of its own, removed at the end. */
export async function temporaryDirectory(ending: Ending): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-test-'));
  ending.after(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

export interface ClusterOptions extends Partial<DevClusterOptions> {
  /** The nodes have ports for metrics, for `Alerts`. */
  readonly hasMetrics?: boolean;
}

/** A cluster on free ports with a leader in every partition. Stopped and removed at the end. */
export async function startCluster(ending: Ending, { hasMetrics, ...options }: ClusterOptions = {}): Promise<DevCluster> {
  const directory = options.directory ?? (await mkdtemp(join(tmpdir(), 'ledgerline-test-')));
  const cluster = await DevCluster.prepare({ nodes: 3, partitions: 1, basePort: 0, ...options, directory });
  ending.after(async () => {
    await cluster.stop('SIGKILL');
    await rm(directory, { recursive: true, force: true });
  });
  for (const id of cluster.ids()) {
    if (hasMetrics === true) await giveMetrics(cluster, id);
    cluster.startNode(id);
  }
  await ready(cluster, { everyNode: true });
  return cluster;
}

/** From its next start on this node has a port for metrics. */
export async function giveMetrics(cluster: DevCluster, id: string): Promise<void> {
  await appendFile(cluster.configFile(id), `metrics: { listen: ${(await freePorts(1))[0]} }\n`);
}

/** For the first release, which refuses such a configuration. */
export async function takeMetrics(cluster: DevCluster, id: string): Promise<void> {
  const file = cluster.configFile(id);
  await writeFile(file, (await readFile(file, 'utf8')).replace(/^metrics: .*\n/m, ''));
}

/** Waits until every partition has a leader, and with `everyNode` until all nodes have applied everything. */
export async function ready(cluster: DevCluster, options: { readonly everyNode?: boolean } = {}): ReturnType<typeof waitForLeaders> {
  const signal = AbortSignal.timeout(READY_MS);
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, ...cluster.connectTls });
  return await waitForLeaders(ledger, { signal, deadlineMs: READY_MS, pollMs: READY_POLL_MS, ...options });
}

/** The id of the node that leads partition 1. */
export async function leaderOf(cluster: DevCluster): Promise<string> {
  return (await ready(cluster)).partitions[0]?.leader ?? '';
}

export interface CommandOptions {
  readonly url?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** A human watches: stderr passes for a terminal. */
  readonly isTerminal?: boolean;
}

const PASS_FOR_TERMINAL = ['--import', 'data:text/javascript,process.stderr.isTTY=true'];

/**
 * Starts `ledgerline` with a clean environment. It ends with the test at the latest: a test that failed before it ended
 * the process would keep its file from ending.
 */
export function startCommand(args: readonly string[], options: CommandOptions = {}): ChildProcess {
  const child = spawn(process.execPath, [...(options.isTerminal ? PASS_FOR_TERMINAL : []), MAIN, ...args], {
    env: cleanEnvironment(options),
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  child.stdin?.end(options.input ?? '');
  after(() => void child.kill('SIGKILL'));
  return child;
}

/**
 * How a process ends. One that does not end is killed, and what it started must not keep its output open: a test that
 * waits for ever says nothing.
 */
export async function endOf(child: ChildProcess, timeoutMs = COMMAND_MS): Promise<[code: number | null, signal: NodeJS.Signals | null]> {
  const timer = setTimeout(() => {
    child.kill('SIGKILL');
    child.stdout?.destroy();
    child.stderr?.destroy();
  }, timeoutMs);
  try {
    return (await once(child, 'close')) as [number | null, NodeJS.Signals | null];
  } finally {
    clearTimeout(timer);
  }
}

/** Ends a tail that would wait for ever for what never comes. */
export function inTime(): AbortSignal {
  return AbortSignal.timeout(2 * READY_MS);
}

/** Runs `ledgerline` to its end. */
export async function command(args: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
  const child = startCommand(args, options);
  const result = { out: '', err: '' };
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    result.out += text;
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    result.err += text;
  });
  const [code] = await endOf(child);
  return { code, ...result };
}

/** As a command would see it in a shell where nothing is set up. */
function cleanEnvironment(options: CommandOptions): NodeJS.ProcessEnv {
  const env = { PATH: process.env.PATH, XDG_CONFIG_HOME: join(tmpdir(), 'no-such-directory'), ...options.env };
  return options.url === undefined ? env : { ...env, LEDGERLINE_URL: options.url };
}

/**
 * Runs a command line in this process. A process of its own costs more than what it asks the cluster for: `command` is
 * for what only a process shows, such as signals, standard input and a node that starts.
 */
export function commandHere(args: readonly string[], options: Pick<CommandOptions, 'url' | 'env'> = {}): Promise<CommandResult> {
  return runHere(args, cleanEnvironment(options));
}

async function runHere(args: readonly string[], env: NodeJS.ProcessEnv): Promise<CommandResult> {
  const result = { out: '', err: '' };
  const code = await runCommandLine(args, {
    env,
    streams: {
      out: (text) => {
        result.out += text;
      },
      err: (text) => {
        result.err += text;
      },
    },
    signal: AbortSignal.timeout(COMMAND_MS),
    isTerminal: false,
  });
  return { code, ...result };
}

/**
 * A program for shells: `ledgerline`, whose command lines run in this process. Relative paths are those of this
 * process, and it has no standard input.
 */
export async function programHere(ending: Ending): Promise<string> {
  const directory = await temporaryDirectory(ending);
  const program = join(directory, 'ledgerline');
  // Each call leaves a file with its words and variables, and waits for one with its exit status.
  const script = `#!/bin/sh
call='${directory}'/$$
{ printf '%s\\0' "$#" "$@"; env -0; } >"$call.new"
mv "$call.new" "$call.call"
while [ ! -e "$call.code" ] && kill -0 ${process.pid}; do /bin/sleep 0.02; done
cat "$call.err" >&2
cat "$call.out"
code=$(cat "$call.code")
rm "$call".*
exit "$code"
`;
  await writeFile(program, script, { mode: 0o755 });
  const watcher = watch(directory, (_, name) => {
    if (name?.endsWith('.call') === true) void answer(join(directory, name.slice(0, -'.call'.length)));
  });
  ending.after(async () => watcher.close());
  return program;
}

/** Runs what a shell has called. `call` is the beginning of its files. */
async function answer(call: string): Promise<void> {
  // There may be several events of one call: who cannot take it comes too late.
  const isTaken = await rename(`${call}.call`, `${call}.taken`).then(
    () => true,
    () => false,
  );
  if (!isTaken) return;
  const [count, ...words] = (await readFile(`${call}.taken`, 'utf8')).split('\0');
  const variables = words.slice(Number(count)).map((line): [string, string] => {
    const at = line.indexOf('=');
    return [line.slice(0, at), line.slice(at + 1)];
  });
  const { code, out, err } = await runHere(words.slice(0, Number(count)), Object.fromEntries(variables));
  await writeFile(`${call}.out`, out);
  await writeFile(`${call}.err`, err);
  await writeFile(`${call}.new`, String(code));
  await rename(`${call}.new`, `${call}.code`);
}

/** The variables with which an operator reaches the cluster, as docs/operating/first-install.md exports them. */
export function variablesFor(cluster: DevCluster): Record<string, string> {
  const { tls } = cluster.connectTls;
  const files = Object.entries(tls ?? {}).map(([name, path]) => [`LEDGERLINE_TLS_${name.toUpperCase()}`, String(path)]);
  return { LEDGERLINE_URL: cluster.url, ...Object.fromEntries(files) };
}

/** A command line bound to one cluster; `json` adds `-o json` and reads the answer. */
export function commandsOf(cluster: DevCluster): {
  run(...args: string[]): Promise<CommandResult>;
  json(...args: string[]): Promise<unknown>;
} {
  return {
    run: (...args) => commandHere(args, { env: variablesFor(cluster) }),
    json: async (...args) => {
      const result = await commandHere([...args, '-o', 'json'], { env: variablesFor(cluster) });
      if (result.code !== 0) throw new Error(`ledgerline ${args.join(' ')} ended with ${result.code}: ${result.err}`);
      return JSON.parse(result.out);
    },
  };
}

/** The first line that a child writes to stdout. Killed if it writes none. */
export async function firstLine(child: ChildProcess): Promise<string> {
  let text = '';
  child.stdout?.setEncoding('utf8');
  const timer = setTimeout(() => child.kill('SIGKILL'), COMMAND_MS);
  try {
    for await (const chunk of child.stdout ?? []) {
      text += chunk;
      if (text.includes('\n')) return text.slice(0, text.indexOf('\n'));
    }
  } finally {
    clearTimeout(timer);
  }
  throw new Error(`the process ended before it wrote a line: ${text}`);
}

/**
 * Polls until `condition` holds; fails with `what` after the time. It rests longer than it looks: a look that starts a
 * command takes as much of the processor as what is waited for.
 */
export async function until(what: string, condition: () => boolean | Promise<boolean>, timeoutMs = 20_000): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const startedAt = performance.now();
    if (await condition()) return;
    const now = performance.now();
    if (now > deadline) throw new Error(`not within ${timeoutMs} ms: ${what}`);
    await new Promise((resume) => setTimeout(resume, Math.max(50, 1.5 * (now - startedAt))));
  }
}

/** Whether a process with this id exists. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
