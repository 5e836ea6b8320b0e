// One real node with a large key index, and the measurements that age.ts takes of it. It needs Linux's /proc.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import type { Ledgerline } from '@ledgerline/client';
import { parseDocument } from 'yaml';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { runsPathOf } from '../../support/aged-runs.ts';
import { type CleanupScope, startCluster } from '../../support/processes.ts';
import { closedLoop, connect, rssMiB } from '../measure.ts';
import { cpuMicroseconds, untilIdle } from '../server-usage.ts';

export const IN_FLIGHT = 64;
const BATCH_PAYMENTS = 2000;
const SEARCHES = 100;
const BLOCK_BYTES = 4096;
/** A snapshot or a scrub would read the whole index during a measurement. */
const STORAGE = { snapshotInterval: '64GiB', scrubRate: 0 };

export function paymentOf(number: number) {
  return { key: `pay-${number}`, from: 'bank', to: 'shop', amount: 1n, tags: { order: `${number}`, store: `${number % 50}` } };
}

/** Sets a key in the configuration file of a node. */
export async function configure(file: string, key: readonly string[], value: unknown): Promise<void> {
  const document = parseDocument(await readFile(file, 'utf8'));
  document.setIn(key, value);
  await writeFile(file, document.toString());
}

export class AgedNode {
  readonly #cluster: DevCluster;
  #ledger: Ledgerline;
  #payments = 0;

  private constructor(cluster: DevCluster, ledger: Ledgerline) {
    this.#cluster = cluster;
    this.#ledger = ledger;
  }

  /** Returns a stopped node that has the payments for the searches. */
  static async create(scope: CleanupScope, { directory, program }: { directory: string; program: string }): Promise<AgedNode> {
    const cluster = await startCluster(scope, { directory, nodes: 1, storage: STORAGE, program: () => program });
    const node = new AgedNode(cluster, await connect(cluster.url));
    scope.after(() => node.#ledger.close());
    await node.#ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    await node.#payBatch(SEARCHES);
    await node.stop();
    return node;
  }

  get runsPath(): string {
    return runsPathOf(this.#cluster, 'n1');
  }

  /** Takes effect at the next start. */
  async setKeyMemory(kibibytes: number): Promise<void> {
    await configure(this.#cluster.configFile('n1'), ['storage', 'keyMemory'], `${kibibytes}KiB`);
  }

  /** Resolves once the node has recognized an old key. A new key would add a run in every round. */
  async start(): Promise<void> {
    this.#cluster.startNode('n1');
    this.#ledger = await connect(this.#cluster.url);
    await this.#ledger.accounts().transfer(paymentOf(0));
  }

  /** First checks that every payment was made exactly once. */
  async stop(): Promise<void> {
    assert.equal((await this.#ledger.accounts().get('shop'))?.balance, BigInt(this.#payments));
    await this.#ledger.close();
    await this.#cluster.kill('n1', 'SIGTERM');
  }

  /** Starts the node, searches it, and stops it. */
  async restartRound() {
    await this.start();
    const cpuSeconds = cpuMicroseconds([this.#pid]) / 1e6;
    // The first searches also read the samples of the fences.
    await this.#search();
    const before = await this.#blocks('rchar');
    await this.#search();
    const searchBlocks = ((await this.#blocks('rchar')) - before) / SEARCHES;
    const residentMiB = await rssMiB(this.#pid);
    await this.stop();
    return { cpuSeconds, searchBlocks, residentMiB };
  }

  /** Single payments, after evicting the runs from the page cache. That needs GNU dd and a real disk. */
  async coldRound(seconds: number) {
    spawnSync('sh', ['-c', 'for run in *.run; do dd if="$run" iflag=nocache count=0; done'], { cwd: this.runsPath });
    const accounts = this.#ledger.accounts();
    const before = await this.#blocks('read_bytes');
    const call = () => accounts.transfer(paymentOf(this.#payments++)).then(() => true);
    const load = await closedLoop({ outstanding: IN_FLIGHT, seconds, call });
    return { perSecond: load.acknowledged / load.seconds, diskBlocks: ((await this.#blocks('read_bytes')) - before) / load.acknowledged };
  }

  async batchRound(seconds: number) {
    const before = cpuMicroseconds([this.#pid]);
    const load = await closedLoop({ outstanding: 4, seconds, call: () => this.#payBatch(BATCH_PAYMENTS).then(() => true) });
    await untilIdle([this.#pid], 2000 * seconds);
    const payments = load.acknowledged * BATCH_PAYMENTS;
    return { perSecond: payments / load.seconds, cpuMicroseconds: (cpuMicroseconds([this.#pid]) - before) / payments };
  }

  get #pid(): number {
    return this.#cluster.nodes()[0]?.pid ?? assert.fail('the cluster has no node');
  }

  /** `rchar` counts all reads, and `read_bytes` only those that reached the disk. */
  async #blocks(counter: 'rchar' | 'read_bytes'): Promise<number> {
    return Number(new RegExp(`^${counter}: (\\d+)`, 'm').exec(await readFile(`/proc/${this.#pid}/io`, 'latin1'))?.[1]) / BLOCK_BYTES;
  }

  async #payBatch(length: number): Promise<void> {
    const payments = Array.from({ length }, () => paymentOf(this.#payments++));
    for (const result of await this.#ledger.accounts().transferMany(payments, { receipts: false })) if (!result.ok) throw result.error;
  }

  async #search(): Promise<void> {
    for (let order = 0; order < SEARCHES; order++) {
      let found = 0;
      for await (const _ of this.#ledger.accounts().transactions({ tags: { order: `${order}` } })) found++;
      assert.equal(found, 1);
    }
  }
}
