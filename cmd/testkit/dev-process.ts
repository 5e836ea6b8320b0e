// The `ledgerline dev` child process of a test: locates the executable, waits until the cluster is ready, and sends it
// requests (see cmd/testkit/dev-ipc.ts). The child exits when this process does.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { LedgerlineError } from '@ledgerline/client';
import type { DevNodeExit, DevRequest, DevResponse } from './dev-ipc.ts';

/** The number of trailing characters of stderr to keep, for the error if the process exits. */
const STDERR_TAIL_MAX = 2_000;

/** The output of `ledgerline dev -o json`. */
interface ClusterDescription {
  readonly url: string;
  readonly http: string;
  readonly nodes: readonly { readonly id: string }[];
}

export class DevProcess {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  readonly #pendingRequests = new Map<number, (report: DevResponse) => void>();
  /** The nodes that have exited unexpectedly since their last start, with the reason. */
  readonly #exitReasons = new Map<string, string>();
  #stderrTail = '';
  #count = 0;

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.#exited = once(child, 'close');
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderrTail = (this.#stderrTail + text).slice(-STDERR_TAIL_MAX);
    });
    child.on('message', (message: DevResponse | DevNodeExit) => {
      if ('dead' in message) {
        this.#exitReasons.set(message.dead, message.why);
        return;
      }
      this.#pendingRequests.get(message.number)?.(message);
      this.#pendingRequests.delete(message.number);
    });
  }

  /** Resolves when every partition has a leader. */
  static async start(options: { readonly nodes: number; readonly partitions: number }): Promise<[DevProcess, ClusterDescription]> {
    const flags = ['--nodes', `${options.nodes}`, '--partitions', `${options.partitions}`, '--base-port', '0', '-o', 'json'];
    const child = spawn(process.execPath, [commandPath('startDevCluster'), 'dev', '--take-orders', ...flags], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    const started = new DevProcess(child);
    return [started, await started.#readDescription()];
  }

  /** Kills or starts a node. Rejects with the reason on failure. */
  async request(kind: DevRequest['kind'], node: string): Promise<void> {
    const request: DevRequest = { number: ++this.#count, kind, node };
    this.#exitReasons.delete(node);
    const response = new Promise<DevResponse>((resolve) => this.#pendingRequests.set(request.number, resolve));
    this.#child.send(request);
    const { error } = await Promise.race([
      response,
      this.#exited.then(() => ({ error: `ledgerline dev has exited: ${this.#stderrTail}` })),
    ]);
    if (error !== undefined) throw new LedgerlineError('INVALID', error);
  }

  /** The reason for the node's unexpected exit, if there was one since the last request for it. */
  exitReasonOf(node: string): string | undefined {
    return this.#exitReasons.get(node);
  }

  /** Idempotent. */
  async close(): Promise<void> {
    this.#child.kill('SIGTERM');
    await this.#exited;
  }

  async #readDescription(): Promise<ClusterDescription> {
    const { stdout } = this.#child;
    if (stdout !== null) for await (const line of createInterface({ input: stdout })) return JSON.parse(line) as ClusterDescription;
    await this.#exited;
    throw new LedgerlineError('UNREACHABLE', `the cluster did not start: ${this.#stderrTail.trim()}`);
  }
}

/** Resolves the `ledgerline` package from this module, or else from the working directory. */
export function commandPath(caller: string): string {
  for (const from of [import.meta.url, join(process.cwd(), 'package.json')]) {
    try {
      const manifest = createRequire(from).resolve('ledgerline/package.json');
      const { bin } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly bin: { readonly ledgerline: string } };
      return join(dirname(manifest), bin.ledgerline);
    } catch {
      // Not found. Try the next location.
    }
  }
  throw new LedgerlineError(
    'INVALID',
    `${caller} runs the command \`ledgerline\`: install its package, too, which is built and packed with this one`,
  );
}
