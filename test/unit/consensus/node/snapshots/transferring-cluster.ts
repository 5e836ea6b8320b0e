// An archiving cluster whose key indexes have small runs, with helpers that make its nodes transfer keys.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { KeyTransfer } from '../../../../../consensus/ports/key-transfer.ts';
import { defined } from '../../../../../consensus/vocabulary/assert.ts';
import type { SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { RUNS_PATH } from '../../../../support/key-runs.ts';
import type { Host, TestCluster } from '../../../../support/node-cluster.ts';
import { ArchivingCluster } from './archiving-cluster.ts';

export function keysOf(host: Host): KeyTransfer {
  return defined(host.ports.keyIndex.transfer?.(1), 'an index that supports transfers');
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

  private constructor(nodes: number) {
    this.archiving = new ArchivingCluster(nodes);
    this.cluster = this.archiving.cluster;
  }

  /** All nodes have applied and flushed some keys. */
  static async started(t: TestContext, nodes = 3): Promise<TransferringCluster> {
    const site = new TransferringCluster(nodes);
    const { cluster } = site;
    cluster.keyIndexOptions = { finalRunKeys: 32 };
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
    const { disk } = host.keyIndex;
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
