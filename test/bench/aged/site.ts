// The processes of the benchmark: SeaweedFS, the proxy in front of it, and one node. Their files are in one directory.
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { type CleanupScope, until } from '../../support/processes.ts';
import { TestS3 } from '../../support/s3.ts';
import { LatencyProxy } from './latency-proxy.ts';

export const ARCHIVE_URL = 's3://ledgerline/aged';
export const PARTITION_URL = `${ARCHIVE_URL}/partition-0001`;
export const NODE = 'n1';
/** The time limit of each step. */
export const STEP_MS_MAX = 20 * 60_000;
/** The filer stores an upload of up to this size in its own database, which is much cheaper than in a volume. */
const INLINE_BYTES_MAX = 16_384;
/** The audit that follows a start lists all chunks without such a pause. */
const QUIET_MS = 1_000;

export class Site {
  readonly directory: string;
  readonly s3: TestS3;
  readonly proxy: LatencyProxy;
  readonly #scope: CleanupScope;
  readonly #program: string;
  #running: { readonly cluster: DevCluster; ledger?: Ledgerline } | undefined;

  private constructor(scope: CleanupScope, parts: Pick<Site, 'directory' | 's3' | 'proxy'>, program: string) {
    this.directory = parts.directory;
    this.s3 = parts.s3;
    this.proxy = parts.proxy;
    this.#scope = scope;
    this.#program = program;
  }

  /** Starts the store and the proxy. `program` is the script of the `ledgerline` command. */
  static async open(scope: CleanupScope, directory: string, program: string): Promise<Site> {
    await mkdir(join(directory, 'store'), { recursive: true });
    const s3 = await TestS3.start(scope, { directory: join(directory, 'store'), flags: [`-filer.saveToFilerLimit=${INLINE_BYTES_MAX}`] });
    return new Site(scope, { directory, s3, proxy: await LatencyProxy.start(scope, s3.endpoint) }, program);
  }

  /** The URL of the running node. */
  get url(): string {
    return defined(this.#running, 'a running node').cluster.url;
  }

  get #env(): Record<string, string> {
    return { ...this.s3.env, AWS_ENDPOINT_URL_S3: this.proxy.endpoint };
  }

  /** Writes the configuration of a single node in the subdirectory `name`. */
  async prepare(name: string, sections: Pick<DevClusterOptions, 'storage' | 'archive'> = {}): Promise<DevCluster> {
    const layout = { directory: join(this.directory, name), nodes: 1, partitions: 1, basePort: 0 };
    const cluster = await DevCluster.prepare({ ...layout, ...sections, env: this.#env, program: () => this.#program });
    this.#scope.after(() => cluster.stop('SIGKILL'));
    return cluster;
  }

  /** The node of the aged ledger, with the recommended retention. */
  prepareArchiving(): Promise<DevCluster> {
    return this.prepare('node', { storage: { retention: { bytes: '10GiB' } }, archive: { url: ARCHIVE_URL } });
  }

  /** Stops the running node, starts this one, and waits until it has applied its log. */
  async start(cluster: DevCluster): Promise<Ledgerline> {
    await this.stop();
    cluster.startNode(NODE);
    const running: { cluster: DevCluster; ledger?: Ledgerline } = { cluster };
    this.#running = running;
    const isServing = async (): Promise<boolean> => {
      if (!cluster.isRunning(NODE)) throw new Error(`the node exited:\n${await cluster.lastLines(NODE, 10)}`);
      try {
        running.ledger ??= await Ledgerline.connect(cluster.url, { deadlineMs: 300, defaultDeadlineMs: STEP_MS_MAX });
        return (await running.ledger.committedOffset({ deadlineMs: 300 })) >= 0;
      } catch {
        return false;
      }
    };
    this.#scope.after(async () => running.ledger?.close());
    await until('the node serves reads', isServing, STEP_MS_MAX);
    return running.ledger as Ledgerline;
  }

  /** Restarts the node of the aged ledger, which empties its caches, and waits for its first audit of the archive. */
  async restart(): Promise<Ledgerline> {
    const ledger = await this.start(await this.prepareArchiving());
    const isQuiet = async (): Promise<boolean> => {
      const { requests } = this.proxy;
      return (await sleep(QUIET_MS, this.proxy)).requests === requests;
    };
    await until('the node has listed the archive', isQuiet, STEP_MS_MAX);
    return ledger;
  }

  async stop(): Promise<void> {
    await this.#running?.ledger?.close();
    await this.#running?.cluster.stop();
    this.#running = undefined;
  }

  /** Runs `ledgerline`, and returns its standard output. Rejects unless it exits with 0. */
  async command(...args: string[]): Promise<string> {
    const env = { PATH: process.env.PATH, HOME: this.directory, TMPDIR: this.directory, ...this.#env };
    const line = ['--pdeathsig=KILL', process.execPath, this.#program, ...args];
    const running = promisify(execFile)('setpriv', line, { env, timeout: STEP_MS_MAX, killSignal: 'SIGKILL' });
    this.#scope.after(async () => void running.child.kill('SIGKILL'));
    return (await running).stdout;
  }
}
