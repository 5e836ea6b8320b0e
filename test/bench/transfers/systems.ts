// Starts the systems of the transfer benchmark, each when a row first needs it. Nodes and gateways run the build
// in the working directory.
import { Ledgerline, type Tracer } from '@ledgerline/client';
import { has } from '../../support/prerequisites.ts';
import { type CleanupScope, type ClusterOptions, MAIN, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { Driver } from './driver.ts';
import { type HttpVariant, withGateway } from './http.ts';
import { type InstrumentName, isInstrument, withInstrument } from './instrumented.ts';
import { accountPayments, annotatedPayments, withAccounts, withPartitions, withTransact } from './ledgerline.ts';
import { startPostgres } from './postgres.ts';
import { type Caller, type ClusterWithGrant, startWithGrant } from './scoped.ts';
import type { IdOrder } from './tigerbeetle.ts';

export const PARTITIONS = 16;

/** The client class of a build. */
export type Sdk = typeof Ledgerline;

export type SystemName =
  | 'accounts'
  | 'transact'
  | HttpVariant
  | InstrumentName
  | Caller
  | 'annotated'
  | 'partitions'
  | 'postgres'
  | `tigerbeetle-${IdOrder}`;

export interface ConnectedCluster {
  readonly url: string;
  readonly directory: string;
  readonly ledger: Ledgerline;
  readonly nodes: readonly { readonly id: string; readonly pid: number }[];
  readonly pids: readonly number[];
  /** Connects another client. */
  connect(options: { readonly tracer?: Tracer }): Promise<Ledgerline>;
}

export async function startConnected(scope: CleanupScope, options: ClusterOptions = {}, sdk = Ledgerline): Promise<ConnectedCluster> {
  const directory = options.directory ?? (await temporaryDirectory(scope));
  const cluster = await startCluster(scope, { ...options, directory, program: () => MAIN });
  const connect: ConnectedCluster['connect'] = async (tracing) => {
    // The default deadline applies, so a call that starves counts as failed.
    const ledger = await sdk.connect(cluster.url, { ...cluster.connectTls, ...tracing });
    scope.after(() => ledger.close());
    return ledger;
  };
  const nodes = cluster.nodes();
  return { url: cluster.url, directory, ledger: await connect({}), nodes, pids: nodes.map(({ pid }) => pid), connect };
}

interface SystemsOptions {
  /** The client class of another build. */
  readonly sdk?: Sdk;
  /** The number of accounts of the system `accounts`. Default: `ACCOUNTS`. */
  readonly accounts?: number | undefined;
}

export class Systems {
  readonly #scope: CleanupScope;
  readonly #options: SystemsOptions;
  readonly #drivers = new Map<SystemName, Driver>();
  #cluster: ConnectedCluster | undefined;
  #clusterWithGrant: ClusterWithGrant | undefined;

  constructor(scope: CleanupScope, options: SystemsOptions = {}) {
    this.#scope = scope;
    this.#options = options;
  }

  /** The cluster that `accounts`, `transact`, instrumented clients and gateways share. Calls must not overlap. */
  async cluster(): Promise<ConnectedCluster> {
    this.#cluster ??= await startConnected(this.#scope, { isTls: true }, this.#options.sdk);
    return this.#cluster;
  }

  /** Calls must not overlap. */
  async driver(name: SystemName): Promise<Driver> {
    const started = this.#drivers.get(name);
    if (started !== undefined) return started;
    const driver = await this.#start(name);
    this.#drivers.set(name, driver);
    console.log(`${driver.system.name}: ${driver.system.description}`);
    await driver.checkGuards(name === 'transact' ? 'random pairs' : 'checkout, three legs');
    return driver;
  }

  async #start(name: SystemName): Promise<Driver> {
    if (name === 'postgres') {
      if (!has('PostgreSQL')) throw new Error('these rows need PostgreSQL, except with QUICK=1');
      return new Driver(await startPostgres(this.#scope));
    }
    if (name === 'tigerbeetle-ascending' || name === 'tigerbeetle-random') {
      // Its client is native code, which the other rows must not need.
      const { startTigerBeetle } = await import('./tigerbeetle.ts');
      return new Driver(await startTigerBeetle(this.#scope, name === 'tigerbeetle-random' ? 'random' : 'ascending'));
    }
    if (name === 'annotated') {
      const { connect, pids } = await startWithGrant(this.#scope, this.#options.sdk);
      return new Driver(annotatedPayments(await connect('scoped'), pids, 'scoped:'));
    }
    if (name === 'writer' || name === 'scoped') {
      this.#clusterWithGrant ??= await startWithGrant(this.#scope, this.#options.sdk);
      const { connect, pids } = this.#clusterWithGrant;
      const system = { ...accountPayments(await connect(name), pids, `${name}:`), name: `Ledgerline, ${name}` };
      return new Driver(system, name === 'scoped' ? await this.driver('writer') : undefined);
    }
    if (name === 'partitions') {
      const { ledger, pids } = await startConnected(this.#scope, { partitions: PARTITIONS, isTls: true }, this.#options.sdk);
      return new Driver(await withPartitions(ledger, pids));
    }
    const cluster = await this.cluster();
    const { ledger, pids, connect } = cluster;
    if (name === 'accounts') return new Driver(await withAccounts(ledger, pids, this.#options.accounts));
    if (name === 'transact') return new Driver(await withTransact(ledger, pids));
    const direct = await this.driver('accounts');
    if (isInstrument(name)) return new Driver(await withInstrument(name, connect, pids), direct);
    return new Driver(await withGateway(this.#scope, cluster, direct.system, name), direct);
  }
}
