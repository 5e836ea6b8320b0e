// A store, by default a SeaweedFS server, and the clusters and commands that use it. They all get its static
// credentials from their environment, and its endpoint too, if its provider has a variable for that.
import assert from 'node:assert/strict';
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { drillUnlessReplacing, liftDrill } from '../../support/drill.ts';
import { type CleanupScope, type CommandResult, command, commandInProcess, MAIN, READY_MS, ready } from '../../support/processes.ts';
import { TestS3 } from '../../support/s3.ts';
import type { StoreProxy } from '../../support/store-proxy.ts';
import type { TestStore } from '../../support/test-store.ts';

/** A `ledgerline` command with a planted bug (planted-bugs/site-loss-main.ts), which replaces that of the build. */
const PLANTED = process.env.PLANTED_COMMAND;

type Options = Partial<DevClusterOptions>;

export interface Running {
  readonly cluster: DevCluster;
  readonly ledger: Ledgerline;
}

export class Site<Store extends TestStore = TestS3> {
  readonly store: Store;
  /** Only a node whose `archive.endpoint` names the proxy goes through it. */
  readonly proxy: StoreProxy;
  readonly #commandEnv: TestStore['env'];

  private constructor(store: Store, proxy: StoreProxy, commandEnv: TestStore['env']) {
    this.store = store;
    this.proxy = proxy;
    this.#commandEnv = commandEnv;
  }

  static async start(scope: CleanupScope): Promise<Site> {
    const s3 = await TestS3.start(scope);
    return new Site(s3, await s3.proxy(scope), s3.readOnlyEnv);
  }

  static async at(scope: CleanupScope, store: TestStore): Promise<Site<TestStore>> {
    return new Site(store, await store.proxy(scope), store.env);
  }

  /**
   * Writes the configuration of a cluster, by default with one node and one partition. Cleanup stops and removes it.
   */
  async prepare(scope: CleanupScope, options: Options = {}): Promise<DevCluster> {
    const directory = await mkdtemp(join(tmpdir(), 'ledgerline-test-'));
    const cluster = await DevCluster.prepare({
      nodes: 1,
      partitions: 1,
      basePort: 0,
      env: this.store.env,
      program: () => PLANTED ?? MAIN,
      ...options,
      directory,
    });
    scope.after(async () => {
      await cluster.stop('SIGKILL');
      await rm(directory, { recursive: true, force: true });
    });
    return cluster;
  }

  async startCluster(scope: CleanupScope, options: Options): Promise<Running> {
    const cluster = await this.prepare(scope, options);
    return { cluster, ledger: await startNodes(scope, cluster) };
  }

  /** Runs `ledgerline restore` separately for each node of a new cluster, and starts it. */
  async restore(scope: CleanupScope, words: readonly string[], options: Options = {}): Promise<Running> {
    const cluster = await this.prepare(scope, options);
    for (const id of cluster.ids()) {
      await this.succeeds('restore', ...words, ...drillUnlessReplacing(words), '--config', cluster.configFile(id));
      await liftDrill(cluster.dataDirectory(id));
    }
    return { cluster, ledger: await startNodes(scope, cluster) };
  }

  /** Runs a command. With SeaweedFS, its credentials cannot write. */
  run(...words: string[]): Promise<CommandResult> {
    const env = this.#commandEnv;
    return PLANTED === undefined ? commandInProcess(words, { env }) : command(words, { env, program: PLANTED });
  }

  async succeeds(...words: string[]): Promise<void> {
    const { code, out, err } = await this.run(...words);
    assert.equal(code, 0, out + err);
  }

  /** The names of an archive's objects that end with `suffix`, oldest first in each partition. */
  async names(url: string, suffix: string): Promise<string[]> {
    return (await this.store.list(url)).map(({ name }) => name).filter((name) => name.endsWith(suffix));
  }
}

/** Starts all nodes, and returns a client once they are ready. */
export async function startNodes(scope: CleanupScope, cluster: DevCluster, { reconcile = false } = {}): Promise<Ledgerline> {
  for (const id of cluster.ids()) cluster.startNode(id);
  await ready(cluster, { everyNode: true });
  const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, reconcile, ...cluster.connectTls });
  scope.after(() => ledger.close());
  return ledger;
}

/** Restarts the only node of a cluster with an `archive` section. */
export async function enableArchive(cluster: DevCluster, url: string): Promise<void> {
  await cluster.stop();
  await appendFile(cluster.configFile('n1'), `archive: { url: "${url}" }\n`);
  cluster.startNode('n1');
  await ready(cluster, { everyNode: true });
}
