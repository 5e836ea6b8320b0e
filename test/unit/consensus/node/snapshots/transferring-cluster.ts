// An archiving cluster whose nodes have the real key index on in-memory disks, so that they transfer keys.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { KeyTransfer } from '../../../../../consensus/ports/key-transfer.ts';
import type { SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { RUNS_PATH } from '../../../../support/key-runs.ts';
import { MemoryDisk } from '../../../../support/memory-disk.ts';
import type { Host, TestCluster } from '../../../../support/node-cluster.ts';
import { openLeveled } from '../../../log/keys/leveled-index.ts';
import { transferOf } from '../../../log/keys/transfers.ts';
import { ArchivingCluster } from './archiving-cluster.ts';

export function keysOf(host: Host): KeyTransfer {
  return transferOf(host.ports.keyIndex);
}

/** The key that `ArchivingCluster.commit` gives to this offset. */
export function keyAt(offset: number) {
  const id = new Uint8Array(16);
  new DataView(id.buffer).setUint32(12, offset);
  return { kind: 'named', id } as const;
}

export class TransferringCluster {
  readonly cluster: TestCluster;
  readonly archiving: ArchivingCluster;
  readonly disks = new Map<Host, MemoryDisk>();

  private constructor(nodes: number) {
    this.archiving = new ArchivingCluster(nodes);
    this.cluster = this.archiving.cluster;
  }

  /** All nodes have applied and flushed some keys. */
  static async started(t: TestContext, nodes = 3): Promise<TransferringCluster> {
    const site = new TransferringCluster(nodes);
    const { cluster } = site;
    cluster.openKeyIndex = (host) => openLeveled(site.diskOf(host).mount(), { finalRunKeys: 32, timers: cluster.time });
    t.after(() => cluster.close());
    for (const host of cluster.hosts) await cluster.start(host);
    await site.commit(15);
    assert.ok(cluster.hosts.every((host) => keysOf(host).flushedOffset > 0));
    return site;
  }

  get lastOffset(): number {
    return this.archiving.lastOffset;
  }

  commit(count: number): Promise<void> {
    return this.archiving.commit(count);
  }

  diskOf(host: Host): MemoryDisk {
    const disk = this.disks.get(host) ?? new MemoryDisk();
    this.disks.set(host, disk);
    return disk;
  }

  /** Stops a follower, and commits until the others have compacted the entries that it needs. */
  async leaveBehind(): Promise<{ leader: Host; late: Host; other: Host }> {
    const [leader, late] = [await this.cluster.leading(), await this.cluster.follower()];
    await this.cluster.stop(late);
    const other = await this.cluster.follower();
    await this.compactPast(late.log.lastIndex);
    return { leader, late, other };
  }

  async compactPast(index: number): Promise<void> {
    for (let round = 0; this.cluster.hosts.some(({ node, log }) => node !== undefined && log.base.index <= index); round++) {
      assert.ok(round < 10, 'the logs are compacted');
      await this.commit(20);
      await this.cluster.time.pass(1_000);
    }
  }

  /** Requests for keys fail until `peerStubs` is cleared. */
  blockKeys(): void {
    for (const { id } of this.cluster.hosts) this.cluster.peerStubs.set(id, { keys: () => Promise.reject(new Error('timed out')) });
  }

  /** The late follower has a current log, and a gap that it cannot fill. */
  async withGap(): ReturnType<TransferringCluster['leaveBehind']> {
    const hosts = await this.leaveBehind();
    this.blockKeys();
    await this.cluster.start(hosts.late);
    await this.cluster.time.until(() => keysOf(hosts.late).isMissing && hosts.late.log.lastIndex === hosts.leader.log.lastIndex);
    await this.cluster.time.pass(500);
    return hosts;
  }

  /** Corrupts the first block of each run that has the key of offset 1. */
  async corruptFirstKey(host: Host): Promise<void> {
    const disk = this.diskOf(host);
    for (const name of await disk.list(RUNS_PATH)) {
      const file = disk.file(`${RUNS_PATH}/${name}`);
      if (Buffer.compare(file.durable().subarray(0, 16), keyAt(1).id) === 0) file.replace(file.durable().with(0, 0xff));
    }
  }

  /** Submits the transaction of this offset again. */
  resend(host: Host, offset: number): Promise<SubmitResult> {
    const key = keyAt(offset);
    const submission = { key, content: key.id, seen: undefined, locks: [], isVoid: false, hasDeltas: false, bytes: Buffer.from('[]') };
    const stream = this.cluster.partition(host).openSubmitStream();
    return this.cluster.resolved(new Promise((resolve) => stream.submit([submission], (_, result) => resolve(result))));
  }

  async assertRecovers(host: Host): Promise<void> {
    await this.cluster.time.until(() => this.cluster.partition(host).status().appliedOffset === this.lastOffset && !keysOf(host).isMissing);
    await this.archiving.assertKnowsKeys(host);
  }
}
