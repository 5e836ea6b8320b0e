// Many accounts on three nodes: the duration and the peak memory of each phase in the life of a node. The phases are
// opening, transfers, a snapshot under load, a trial balance, a restart, and a snapshot installation. Linux only.
import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../cmd/testkit/dev-cluster.ts';
import { SNAPSHOT_GRACE_MS } from '../../consensus/vocabulary/limits.ts';
import { WRITING_SUFFIX } from '../../log/snapshots/snapshot-format.ts';
import { callWhile, connect, everyNodeCaughtUp, openMany, type Result, whole } from './measure.ts';

const CALLS_IN_FLIGHT = 4;
const ITEMS_PER_CALL = 1000;
const TRANSFERS = 500_000;
/** The log entries of this many transfers fill more than one segment. */
const SEGMENT_TRANSFERS = 1_000_000;
const MEMORY_MIB_MAX = 2048;
const RESTART_SECONDS_MAX = 10;
const POLL_MS = 200;
const WAIT_MS_MAX = 600_000;

/** An account id of 32 bytes. */
function idOf(number: number): string {
  return `customer:${String(number).padStart(23, '0')}`;
}

export async function accounts({ directory, count }: { readonly directory: string; readonly count: number }): Promise<Result[]> {
  const cluster = await DevCluster.start({ directory, nodes: 3, partitions: 1, basePort: 0, storage: { retention: 'snapshot' } });
  try {
    await using ledger = await connect(cluster.url);
    return await new Scenario(cluster, ledger, count).run();
  } finally {
    await cluster.stop();
  }
}

class Scenario {
  readonly #cluster: DevCluster;
  readonly #ledger: Ledgerline;
  readonly #count: number;
  readonly #results: Result[] = [];
  #transfers = 0;

  constructor(cluster: DevCluster, ledger: Ledgerline, count: number) {
    this.#cluster = cluster;
    this.#ledger = ledger;
    this.#count = count;
  }

  async run(): Promise<Result[]> {
    const ledger = this.#ledger;
    await ledger.accounts().open({ id: 'bank', asset: 'EUR/2', min: null });
    await this.#phase(`opening ${whole(this.#count)} accounts`, () => openMany(ledger.accounts(), this.#count, idOf));
    await this.#phase('transfers', () => this.#transferBatch(TRANSFERS));
    await this.#phase('finishing periodic snapshots', () => this.#noSnapshotInProgress());
    const transfersBefore = this.#transfers;
    await this.#phase('a snapshot under load', () => this.#snapshotUnderLoad());
    await this.#phase('totals()', async () => assert.equal((await ledger.accounts().totals()).assets['EUR/2']?.balance, 0n));
    await this.#phase('tree()', async () => assert.equal((await ledger.accounts().tree()).children.at(-1)?.accounts, this.#count));

    const follower = (await this.#status()).nodes.find(({ role }) => role === 'follower')?.id ?? '';
    const start = (): Promise<void> => {
      this.#cluster.startNode(follower);
      return everyNodeCaughtUp(ledger);
    };
    await this.#cluster.kill(follower);
    const replayed = whole(this.#transfers - transfersBefore);
    await this.#phase(`restart of a follower, replaying ${replayed} transfers`, start, RESTART_SECONDS_MAX);

    const last = (await this.#status()).nodes.find(({ id }) => id === follower)?.last ?? 0;
    await this.#cluster.kill(follower);
    await this.#phase('transfers and snapshots on two nodes', () => this.#compactBeyond(last + 1));
    await this.#phase('restart, then installation of a snapshot', start);
    return this.#results;
  }

  /** Also prints the result immediately, because a run takes minutes. */
  async #phase(what: string, work: () => Promise<void>, secondsMax?: number): Promise<void> {
    const { term } = await this.#status();
    const transfers = this.#transfers;
    // This resets the peak resident memory of a process.
    for (const { pid } of this.#running()) await writeFile(`/proc/${pid}/clear_refs`, '5');
    const began = performance.now();
    await work();
    const seconds = (performance.now() - began) / 1000;
    const peakMiB = Math.max(...(await Promise.all(this.#running().map(({ pid }) => peakMemoryMiB(pid)))));
    const elections = (await this.#status()).term - term;
    const rate = this.#transfers === transfers ? '' : `, ${whole((this.#transfers - transfers) / seconds)} transfers/s`;
    const measured = `${seconds.toFixed(2)} s, ${whole(peakMiB)} MiB, ${elections} elections${rate}`;
    console.log(`accounts: ${what}: ${measured}`);
    const goal = `${secondsMax === undefined ? '' : `${secondsMax} s, `}2 GiB, no election`;
    const isInTime = secondsMax === undefined || seconds <= secondsMax;
    this.#results.push({ what, measured, goal, isMet: isInTime && peakMiB <= MEMORY_MIB_MAX && elections === 0 });
  }

  /** Credits random accounts, so that a snapshot has to save as many rows as possible. */
  #transferWhile(condition: () => boolean): Promise<void> {
    const transfer = () => ({
      key: `deposit-${this.#transfers++}`,
      from: 'bank',
      to: idOf(Math.floor(Math.random() * this.#count)),
      amount: 100n,
    });
    const call = () => this.#ledger.accounts().transferMany(Array.from({ length: ITEMS_PER_CALL }, transfer));
    return callWhile({ outstanding: CALLS_IN_FLIGHT, condition, call });
  }

  #transferBatch(count: number): Promise<void> {
    const end = this.#transfers + count;
    return this.#transferWhile(() => this.#transfers < end);
  }

  async #snapshotUnderLoad(): Promise<void> {
    let isTaken = false;
    const index = await this.#ledger.snapshots().take();
    const taken = this.#everyNodeHasSnapshot(index).finally(() => {
      isTaken = true;
    });
    await Promise.all([taken, this.#transferWhile(() => !isTaken)]);
  }

  /** Makes the running nodes drop the entry at `index`. A node keeps the log after the older of its two snapshots. */
  async #compactBeyond(index: number): Promise<void> {
    const isDropped = async (): Promise<boolean> =>
      (await this.#status()).nodes.every(({ storage }) => storage === undefined || storage.firstIndex > index);
    // The leader keeps its log for a follower that has only just stopped responding.
    await Promise.all([this.#transferBatch(SEGMENT_TRANSFERS), delay(SNAPSHOT_GRACE_MS)]);
    for (let snapshots = 0; !(await isDropped()); snapshots++) {
      assert.ok(snapshots < 4, `the log still has entry ${index}`);
      await this.#noSnapshotInProgress();
      await this.#everyNodeHasSnapshot(await this.#ledger.snapshots().take());
      await delay(POLL_MS);
    }
  }

  /** A node that is still writing a snapshot would skip the next one. */
  #noSnapshotInProgress(): Promise<void> {
    return waitUntil('no snapshot is being written', async () => {
      const nodes = (await this.#status()).nodes.filter(({ role }) => role !== 'unreachable');
      const last = Math.max(...nodes.map((node) => node.last));
      const names = await Promise.all(this.#running().map(({ data }) => readdir(join(data, 'partition-0001'))));
      return nodes.every(({ applied }) => applied === last) && !names.flat().some((name) => name.endsWith(`.snapshot${WRITING_SUFFIX}`));
    });
  }

  #everyNodeHasSnapshot(index: number): Promise<void> {
    return waitUntil(`every node has snapshot ${index}`, async () => {
      const { nodes } = await this.#status();
      return nodes.every(({ id, storage }) => !this.#cluster.isRunning(id) || (storage?.snapshotIndex ?? 0) >= index);
    });
  }

  #running() {
    return this.#cluster.nodes().filter(({ id }) => this.#cluster.isRunning(id));
  }

  async #status() {
    const [partition] = (await this.#ledger.status()).partitions;
    assert.ok(partition !== undefined);
    return partition;
  }
}

async function waitUntil(what: string, condition: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + WAIT_MS_MAX;
  while (!(await condition())) {
    assert.ok(performance.now() < deadline, `timed out waiting until ${what}`);
    await delay(POLL_MS);
  }
}

async function peakMemoryMiB(pid: number): Promise<number> {
  return Number(/^VmHWM:\s*(\d+) kB/m.exec(await readFile(`/proc/${pid}/status`, 'latin1'))?.[1]) / 1024;
}
