// Clusters and commands that have the credentials of several providers at once. Each store is behind a proxy, which
// shows whether it has received the credentials of another.
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { drillUnlessReplacing, liftDrill } from '../../support/drill.ts';
import { type CleanupScope, type CommandResult, commandInProcess, ready, temporaryDirectory } from '../../support/processes.ts';
import type { StoreProxy } from '../../support/store-proxy.ts';
import type { TestStore } from '../../support/test-store.ts';
import { Payments } from './payments.ts';
import { displace, MiB, untilArchived } from './progress.ts';
import { type Running, startNodes } from './site.ts';

export const LIMIT_BYTES = 2 * MiB;

const AUTHORIZATIONS = { s3: /^AWS4-HMAC-SHA256 /, gs: /^Bearer /, azblob: /^SharedKey / };
/** A request to a provider's default endpoint would end at this closed port. The test stores use plain HTTP. */
const LOOPBACK_ONLY = { NODE_USE_ENV_PROXY: '1', HTTPS_PROXY: 'http://127.0.0.1:1', https_proxy: '', NO_PROXY: '', no_proxy: '' };

export type Provider = keyof typeof AUTHORIZATIONS;
type RunOptions = Parameters<typeof commandInProcess>[1];

/** An `archive` section. */
export type Section = Readonly<Record<'url' | 'endpoint' | 'keyFile', string>>;

export class MixedSite {
  /** It has no endpoint or region for S3. */
  readonly env: Readonly<Record<string, string>>;
  readonly keyFile: string;
  readonly #directory: string;
  readonly #stores: ReadonlyMap<string, { readonly store: TestStore; readonly proxy: StoreProxy }>;

  private constructor(directory: string, stores: ReadonlyMap<string, { readonly store: TestStore; readonly proxy: StoreProxy }>) {
    this.#directory = directory;
    this.#stores = stores;
    this.keyFile = join(directory, 'archive.key');
    const noLocation = {
      AWS_ENDPOINT_URL_S3: '',
      AWS_ENDPOINT_URL: '',
      AWS_REGION: '',
      AWS_DEFAULT_REGION: '',
      AWS_CONFIG_FILE: '/dev/null',
    };
    this.env = Object.assign({}, ...[...stores.values()].map(({ store }) => store.env), noLocation, LOOPBACK_ONLY);
  }

  static async of(scope: CleanupScope, stores: Partial<Record<Provider, TestStore>>): Promise<MixedSite> {
    const proxied = Object.entries(stores).map(async ([name, store]) => [name, { store, proxy: await store.proxy(scope) }] as const);
    const site = new MixedSite(await temporaryDirectory(scope), new Map(await Promise.all(proxied)));
    await writeFile(site.keyFile, randomBytes(32).toString('hex'));
    return site;
  }

  at(provider: Provider): { readonly store: TestStore; readonly proxy: StoreProxy } {
    return this.#stores.get(provider) ?? assert.fail(`the site has no store for ${provider}`);
  }

  /** An empty location for an encrypted archive. */
  newSection(provider: Provider): Section {
    const { store, proxy } = this.at(provider);
    return { url: store.newUrl(), endpoint: proxy.endpoint, keyFile: this.keyFile };
  }

  /** Writes the configuration of a cluster, by default with one node. */
  async prepare(scope: CleanupScope, options: Partial<DevClusterOptions>): Promise<DevCluster> {
    const storage = { retention: { bytes: `${LIMIT_BYTES / MiB}MiB` } };
    const defaults = { nodes: 1, partitions: 1, basePort: 0, env: this.env, storage, onUnexpectedExit() {} };
    const cluster = await DevCluster.prepare({ ...defaults, directory: join(this.#directory, randomUUID()), ...options });
    scope.after(() => cluster.stop('SIGKILL'));
    return cluster;
  }

  /** Starts a cluster whose first payment is only in its archive. */
  async startCompacted(scope: CleanupScope, options: Partial<DevClusterOptions>): Promise<Running & { readonly payments: Payments }> {
    const cluster = await this.prepare(scope, options);
    const ledger = await startNodes(scope, cluster);
    const payments = await Payments.open(ledger);
    await payments.pay(ledger);
    await displace(ledger, payments, LIMIT_BYTES);
    await untilArchived(ledger);
    return { cluster, ledger, payments };
  }

  run(words: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
    return commandInProcess(words, { ...options, env: { ...this.env, ...options.env } });
  }

  async succeeds(words: readonly string[], options?: RunOptions): Promise<CommandResult> {
    const result = await this.run(words, options);
    assert.equal(result.code, 0, result.out + result.err);
    return result;
  }

  /** Restores the node n1, and returns the JSON output with the warnings. */
  async restore(cluster: DevCluster, words: readonly string[], options?: RunOptions) {
    const { out, err } = await this.succeeds(
      ['restore', ...words, ...drillUnlessReplacing(words), '--config', cluster.configFile('n1'), '-o', 'json'],
      options,
    );
    await liftDrill(cluster.dataDirectory('n1'));
    return { ...(JSON.parse(out) as { fenced: boolean; marked?: string[]; notFenced?: string[] }), err };
  }

  checkOwnCredentials(): void {
    for (const [provider, { proxy }] of this.#stores) {
      for (const { headers, url } of proxy.requests)
        assert.match(headers.authorization ?? '', AUTHORIZATIONS[provider as Provider], `${url} at ${provider}`);
    }
  }
}

/** Replaces whole sections of a node's configuration. */
export async function reconfigure(cluster: DevCluster, id: string, sections: object): Promise<void> {
  const file = cluster.configFile(id);
  await writeFile(file, stringify({ ...parse(await readFile(file, 'utf8')), ...sections }));
}

export async function restartEach(cluster: DevCluster, sections: object = {}): Promise<void> {
  for (const id of cluster.ids()) {
    await cluster.kill(id, 'SIGTERM');
    await reconfigure(cluster, id, sections);
    cluster.startNode(id);
    await ready(cluster, { everyNode: true });
  }
}
