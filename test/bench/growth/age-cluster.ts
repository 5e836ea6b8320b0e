// Three real nodes with a large key index, an archive and a short log. age-recovery.ts injects the faults.
import assert from 'node:assert/strict';
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { Ledgerline, NodeStatus } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { KEY_ROW_BYTES } from '../../../consensus/vocabulary/key-rows.ts';
import { ageNodes, recordsIn, runsPathOf } from '../../support/aged-runs.ts';
import { type CleanupScope, commandsOf, makeLeader, until } from '../../support/processes.ts';
import { connect } from '../measure.ts';
import { configure, paymentOf } from './age-node.ts';
import { PeerMeter } from './peer-meter.ts';

/** It leads whenever a measurement starts. */
export const LEADER = 'n1';
export const WAIT_MS = 3_600_000;
/** Long enough that a busy machine causes no election, which would restart a transfer. */
export const ELECTION_TIMEOUT_MS = 3000;
const STORAGE = { retention: { bytes: '2MiB' }, snapshotInterval: '256KiB', scrubRate: 0 };
/** These payments take more than the retained log. */
export const LOG_PAYMENTS = 12_000;
const BATCH_PAYMENTS = 500;
const POLL_MS = 500;

export class AgedCluster {
  readonly nodes: DevCluster;
  readonly meter: PeerMeter;
  readonly ledger: Ledgerline;
  readonly #archive: string;
  #payments = 0;
  #addedRecords = 0;

  private constructor(nodes: DevCluster, meter: PeerMeter, ledger: Ledgerline, archive: string) {
    this.nodes = nodes;
    this.meter = meter;
    this.ledger = ledger;
    this.#archive = archive;
  }

  static async start(scope: CleanupScope, { directory, program }: { directory: string; program: string }): Promise<AgedCluster> {
    const [meter, archive] = [new PeerMeter(), join(directory, 'archive')];
    const nodes = await DevCluster.prepare({
      ...{ directory, nodes: 3, partitions: 1, basePort: 0, storage: STORAGE, proxy: meter.proxy },
      archive: { url: pathToFileURL(archive).href },
      program: () => program,
    });
    scope.after(async () => {
      await nodes.stop('SIGKILL');
      meter.close();
      await rm(directory, { recursive: true, force: true });
    });
    for (const id of nodes.ids()) await startWithLongTimeout(nodes, id);
    const ledger = await connect(nodes.url);
    scope.after(() => ledger.close());
    await ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    return new AgedCluster(nodes, meter, ledger, archive);
  }

  /** Adds the records to every node, and waits until the archive has them, so that no upload disturbs a measurement. */
  async age(records: number, addRuns: (path: string, records: number) => Promise<void>): Promise<void> {
    const { nodes } = this;
    await this.pay(LOG_PAYMENTS);
    await this.compact();
    await ageNodes(nodes, (path) => addRuns(path, records));
    this.#addedRecords = records;
    await makeLeader(nodes, LEADER);
    await this.pay(LOG_PAYMENTS);
    await this.#payUntil('the archive has the added records', async () => (await this.archivedSnapshotBytes()) >= records * KEY_ROW_BYTES);
  }

  /** The size of the largest snapshot in the archive, which is the newest. */
  async archivedSnapshotBytes(): Promise<number> {
    const files = await Promise.all((await snapshotsIn(this.#archive)).map((name) => stat(join(this.#archive, name))));
    return Math.max(0, ...files.map(({ size }) => size));
  }

  async pay(count: number): Promise<void> {
    for (let left = count; left > 0; left -= BATCH_PAYMENTS) {
      const payments = Array.from({ length: Math.min(left, BATCH_PAYMENTS) }, () => paymentOf(this.#payments++));
      for (const result of await this.ledger.accounts().transferMany(payments, { receipts: false })) if (!result.ok) throw result.error;
    }
  }

  /** Waits until no running node has the entry after `index`, or a complete snapshot that its log continues. */
  async compact(index = 0): Promise<void> {
    const running = this.nodes.ids().filter((id) => this.nodes.isRunning(id));
    const names = await Promise.all(running.map((id) => snapshotsIn(join(this.nodes.dataDirectory(id), 'partition-0001'))));
    const last = Math.max(index, ...names.flat().map((name) => Number.parseInt(name, 10)));
    await this.#payUntil('the logs are compacted', async () =>
      (await this.#status()).every(({ id, storage }) => !running.includes(id) || (storage?.firstIndex ?? 0) > last + 1),
    );
  }

  async statusOf(id: string): Promise<NodeStatus | undefined> {
    return (await this.#status()).find((node) => node.id === id);
  }

  /** The size of all rows of the leader's index. */
  async keyBytes(): Promise<number> {
    return (await recordsIn(runsPathOf(this.nodes, LEADER))) * KEY_ROW_BYTES;
  }

  /** Waits until the node has recovered, and checks its keys. Returns the bytes that it had received by then. */
  async recovered(id: string): Promise<number> {
    const isRecovered = async (): Promise<boolean> => {
      await sleep(POLL_MS);
      if (!this.nodes.isRunning(id)) assert.fail(`${id} has exited:\n${await this.nodes.lastLines(id, 5)}`);
      const nodes = await this.#status();
      const own = nodes.find((node) => node.id === id);
      if (own === undefined || own.unfit !== undefined || nodes.some(({ applied }) => applied > own.applied)) return false;
      return (await commandsOf(this.nodes).run('can-stop', LEADER)).code === 0;
    };
    await until(`${id} has recovered`, isRecovered, WAIT_MS);
    const bytes = this.meter.receivedBytes(id);
    await makeLeader(this.nodes, id);
    const accounts = this.ledger.accounts();
    const old = Array.from({ length: BATCH_PAYMENTS }, (_, at) => paymentOf(Math.floor((at * this.#payments) / BATCH_PAYMENTS)));
    for (const result of await accounts.transferMany(old, { receipts: false })) if (!result.ok) throw result.error;
    assert.equal((await accounts.get('shop'))?.balance, BigInt(this.#payments), `${id} has paid an old key again`);
    assert.ok((await recordsIn(runsPathOf(this.nodes, id))) > this.#addedRecords, `${id} lacks the added records`);
    await makeLeader(this.nodes, LEADER);
    return bytes;
  }

  async #status(): Promise<readonly NodeStatus[]> {
    return (await this.ledger.status()).partitions[0]?.nodes ?? [];
  }

  /** Snapshots and compaction advance only while the log grows. */
  #payUntil(what: string, condition: () => Promise<boolean>): Promise<void> {
    const poll = async (): Promise<boolean> => {
      await sleep(POLL_MS);
      if (await condition()) return true;
      await this.pay(BATCH_PAYMENTS);
      return false;
    };
    return until(what, poll, WAIT_MS);
  }
}

export async function startWithLongTimeout(nodes: DevCluster, id: string): Promise<void> {
  await configure(nodes.configFile(id), ['raft'], { electionTimeout: `${ELECTION_TIMEOUT_MS}ms`, heartbeatInterval: '200ms' });
  nodes.startNode(id);
}

async function snapshotsIn(directory: string): Promise<string[]> {
  return (await readdir(directory, { recursive: true })).filter((name) => name.endsWith('.snapshot'));
}
