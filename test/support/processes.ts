// Helpers for the process tests: a cluster that stops with its test, and ways to run the CLI as a script would. The
// assertions are in the tests.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { watch } from 'node:fs';
import { appendFile, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { runCommandLine } from '../../cmd/cli/command-line.ts';
import type { Context } from '../../cmd/cli/common/context.ts';
import { waitForLeaders } from '../../cmd/shared/cluster-ready.ts';
import { DevCluster, type DevClusterOptions, freePorts } from '../../cmd/testkit/dev-cluster.ts';

export const MAIN = join(process.cwd(), 'build', 'bin', 'ledgerline.js');
/** Long enough for a loaded machine to bootstrap a cluster and elect leaders. */
export const READY_MS = 60_000;
/** Polling is slow, to leave the CPU to the starting nodes. */
const READY_POLL_MS = 200;
const COMMAND_MS = 60_000;
/** Long enough to resolve an in-doubt submit, even while nodes are being killed. */
export const SETTLE_MS = 180_000;

export interface CommandResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** A scope with cleanup hooks: a test (its `TestContext`) or a file (`Cleanups`). */
export interface CleanupScope {
  after(run: () => Promise<void>): void;
}

/** The cleanup hooks of a whole file. `after(() => endings.end())` runs them in reverse order. */
export class Cleanups implements CleanupScope {
  readonly #runs: (() => Promise<void>)[] = [];

  after(run: () => Promise<void>): void {
    this.#runs.push(run);
  }

  /** Runs all hooks, even if some fail, and then throws the first error. Later calls do nothing. */
  async run(): Promise<void> {
    const failures: unknown[] = [];
    for (const run of this.#runs.splice(0).reverse()) await run().catch((error: unknown) => failures.push(error));
    if (failures.length > 0) throw failures[0];
  }
}

/**
 * Creates a directory that is removed during cleanup. The hooks of a test run in the order of their registration, so a
 * process that was started later may still be creating files. The removal is therefore retried.
 */
export async function temporaryDirectory(scope: CleanupScope): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-test-'));
  scope.after(() => rm(directory, { recursive: true, force: true, maxRetries: 10 }));
  return directory;
}

export interface ClusterOptions extends Partial<DevClusterOptions> {
  /** Gives the nodes metrics ports, for `Alerts`. */
  readonly hasMetrics?: boolean;
}

/** Starts a cluster on free ports, and waits for a leader in every partition. Cleanup stops and removes it. */
export async function startCluster(scope: CleanupScope, { hasMetrics, ...options }: ClusterOptions = {}): Promise<DevCluster> {
  const directory = options.directory ?? (await mkdtemp(join(tmpdir(), 'ledgerline-test-')));
  const cluster = await DevCluster.prepare({ nodes: 3, partitions: 1, basePort: 0, ...options, directory });
  scope.after(async () => {
    await cluster.stop('SIGKILL');
    await rm(directory, { recursive: true, force: true });
  });
  for (const id of cluster.ids()) {
    if (hasMetrics === true) await enableMetrics(cluster, id);
    cluster.startNode(id);
  }
  await ready(cluster, { everyNode: true });
  return cluster;
}

/** Adds a metrics port to the node's configuration. It takes effect at the next start. */
export async function enableMetrics(cluster: DevCluster, id: string): Promise<void> {
  await appendFile(cluster.configFile(id), `metrics: { listen: ${(await freePorts(1))[0]} }\n`);
}

/** Removes the metrics port from the node's configuration, so that `enableMetrics` can add another. */
export async function disableMetrics(cluster: DevCluster, id: string): Promise<void> {
  const file = cluster.configFile(id);
  await writeFile(file, (await readFile(file, 'utf8')).replace(/^metrics: .*\n/m, ''));
}

/** Waits until every partition has a leader, and with `everyNode` until all nodes have applied everything. */
export async function ready(cluster: DevCluster, options: { readonly everyNode?: boolean } = {}): ReturnType<typeof waitForLeaders> {
  const signal = AbortSignal.timeout(READY_MS);
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, ...cluster.connectTls });
  try {
    return await waitForLeaders(ledger, { signal, deadlineMs: READY_MS, pollMs: READY_POLL_MS, ...options });
  } catch (cause) {
    const logOf = async (id: string) => `${id} ${cluster.isRunning(id) ? 'is running' : 'is stopped'}:\n${await cluster.lastLines(id, 12)}`;
    // The summary of a run shows only the first line of an error.
    const stopped = cluster.ids().filter((id) => !cluster.isRunning(id));
    const reasons = await Promise.all(stopped.map(async (id) => `; ${id} is stopped: ${await cluster.lastLines(id, 1)}`));
    const logs = await Promise.all(cluster.ids().map(logOf));
    throw new Error(`the cluster did not become ready${reasons.join('')}\n${logs.join('\n')}`, { cause });
  }
}

/** The id of the node that leads partition 1. */
export async function leaderOf(cluster: DevCluster): Promise<string> {
  return (await ready(cluster)).partitions[0]?.leader ?? '';
}

/** Makes `node` the leader of partition 1. A transfer is aborted if a busy machine stalls it, so this retries. */
export async function makeLeader(cluster: DevCluster, node: string): Promise<void> {
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, ...cluster.connectTls });
  await until(`${node} leads`, async () => {
    await ledger.transferLeadership({ to: node });
    return (await leaderOf(cluster)) === node;
  });
}

export interface CommandOptions {
  readonly url?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** Makes stderr appear to be a terminal. */
  readonly isTerminal?: boolean;
  /** The script to run, if not that of this build. */
  readonly program?: string;
}

const PASS_FOR_TERMINAL = ['--import', 'data:text/javascript,process.stderr.isTTY=true'];

/**
 * Starts `ledgerline` with a clean environment. The process is killed when the test ends, because otherwise a failed
 * test would keep its file from exiting.
 */
export function startCommand(args: readonly string[], options: CommandOptions = {}): ChildProcess {
  const child = spawn(process.execPath, [...(options.isTerminal ? PASS_FOR_TERMINAL : []), options.program ?? MAIN, ...args], {
    env: cleanEnvironment(options),
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  child.stdin?.end(options.input ?? '');
  after(() => void child.kill('SIGKILL'));
  return child;
}

/**
 * Waits for a process to exit. On timeout, kills it and closes its pipes, which its children might keep open, so that
 * the test fails instead of hanging.
 */
export async function exitOf(child: ChildProcess, timeoutMs = COMMAND_MS): Promise<[code: number | null, signal: NodeJS.Signals | null]> {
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

/** A signal that aborts a tail which would otherwise wait forever. */
export function timeoutSignal(): AbortSignal {
  return AbortSignal.timeout(2 * READY_MS);
}

/** Runs `ledgerline` to completion. */
export async function command(args: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
  const child = startCommand(args, options);
  const result = { out: '', err: '' };
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    result.out += text;
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    result.err += text;
  });
  const [code] = await exitOf(child);
  return { code, ...result };
}

/** The environment of a shell without any Ledgerline configuration. */
function cleanEnvironment(options: CommandOptions): NodeJS.ProcessEnv {
  const env = { PATH: process.env.PATH, XDG_CONFIG_HOME: join(tmpdir(), 'no-such-directory'), ...options.env };
  return options.url === undefined ? env : { ...env, LEDGERLINE_URL: options.url };
}

/**
 * Runs a command line in this process, because starting a process costs more than most commands. Use `command` for
 * behaviour that needs a real process, such as signals, standard input, or starting a node.
 */
export function commandInProcess(
  args: readonly string[],
  options: Pick<CommandOptions, 'url' | 'env'> & Pick<Context, 'ask' | 'sleep'> = {},
): Promise<CommandResult> {
  return runHere(args, cleanEnvironment(options), options);
}

/** By default, a restore does not wait for the cluster that it fences. */
async function runHere(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  { ask, sleep = async () => undefined }: Pick<Context, 'ask' | 'sleep'> = {},
): Promise<CommandResult> {
  const result = { out: '', err: '' };
  const code = await runCommandLine(args, {
    ask,
    sleep,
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
 * Creates a `ledgerline` stub for shell scripts that runs its command lines in this process. Relative paths resolve
 * against this process, and there is no standard input.
 */
export async function programInProcess(scope: CleanupScope): Promise<string> {
  const directory = await temporaryDirectory(scope);
  const program = join(directory, 'ledgerline');
  // Each call writes a file with its arguments and environment, and waits for a file with its exit status.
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
  scope.after(async () => watcher.close());
  return program;
}

/** Runs one call from the shell stub. `call` is the path prefix of its files. */
async function answer(call: string): Promise<void> {
  // The watcher may report one call several times. Only the handler whose rename succeeds runs it.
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

/** The environment variables for connecting to the cluster, as docs/operating/first-install.md exports them. */
export function variablesFor(cluster: DevCluster): Record<string, string> {
  const { tls } = cluster.connectTls;
  const files = Object.entries(tls ?? {}).map(([name, path]) => [`LEDGERLINE_TLS_${name.toUpperCase()}`, String(path)]);
  return { LEDGERLINE_URL: cluster.url, ...Object.fromEntries(files) };
}

/** The CLI, bound to one cluster. `json` adds `-o json` and parses the output. */
export function commandsOf(cluster: DevCluster): {
  run(...args: string[]): Promise<CommandResult>;
  json(...args: string[]): Promise<unknown>;
} {
  return {
    run: (...args) => commandInProcess(args, { env: variablesFor(cluster) }),
    json: async (...args) => {
      const result = await commandInProcess([...args, '-o', 'json'], { env: variablesFor(cluster) });
      if (result.code !== 0) throw new Error(`ledgerline ${args.join(' ')} exited with ${result.code}: ${result.err}`);
      return JSON.parse(result.out);
    },
  };
}

/** The first line that a child writes to stdout. The child is killed if it writes none in time. */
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
  throw new Error(`the process exited before it wrote a line: ${text}`);
}

/**
 * Polls until `condition` holds, and fails with `what` on timeout. It sleeps for longer than each check took, because a
 * check that starts a command competes for the CPU with the awaited work.
 */
export async function until(what: string, condition: () => boolean | Promise<boolean>, timeoutMs = READY_MS): Promise<void> {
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
