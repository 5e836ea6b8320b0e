// A cluster of real nodes in memory and virtual time, which can be restored from a prefix of its log. Writes pass the
// node's parser, and replays pass the command's derivation and the handler of the call.
import assert from 'node:assert/strict';
import type { ClusterFormat } from '#model/formats.js';
import { resumeKeyOf } from '#model/pause.js';
import { decodeReplayResponse, encodeReplayRequest, encodeTransaction, type ReplayAnswer, type ReplayItem, type WireKey } from '#protocol';
import { originalsOf, replayItem, voidItem } from '../../cmd/restore/reconcile/replay-items.ts';
import { type Change, isUnpaid, type LoggedTransaction, transactionsIn } from '../../cmd/restore/source/logged-changes.ts';
import type { PartitionService } from '../../consensus/ports/service.ts';
import type { StorageOptions } from '../../consensus/ports/storage-options.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../consensus/vocabulary/limits.ts';
import type { ClusterLimits, SubmitResult } from '../../consensus/vocabulary/types.ts';
import { replay } from '../../rpc/clients/replay-call.ts';
import { voidEnvelope } from '../../rpc/protocol/envelope.ts';
import { BANK, FIRST_ACCOUNTS, named, opening, type Write, writeOf } from './described-writes.ts';
import { type Host, TestCluster } from './node-cluster.ts';
import { parseEnvelope } from './parse-envelope.ts';

export const RESUME_KEY = named(resumeKeyOf('0'.repeat(64)));
const HELLO = { cluster: undefined, protocolMin: 1, protocolMax: 1, client: 'test' };

/** `caller` is the name that a client port would have authenticated. */
export type CalledWrite = Write & { readonly caller?: string | undefined };

export interface RestoreOptions {
  /** The last offset to keep. It must end an entry. */
  readonly fork: number;
  readonly nodes?: number;
  readonly format?: ClusterFormat;
  /** How far the clock of the restored cluster is ahead of this one's. */
  readonly aheadMs?: number;
  readonly limits?: ClusterLimits;
  readonly storage?: Partial<StorageOptions>;
}

export class ReplaySite {
  readonly cluster: TestCluster;
  readonly leader: Host;
  readonly format: ClusterFormat;

  private constructor(cluster: TestCluster, leader: Host) {
    this.cluster = cluster;
    this.leader = leader;
    this.format = cluster.clusterFormat(leader);
  }

  /** One node. Its first transaction opens `FIRST_ACCOUNTS`, and pays 500 from the bank to each of the others. */
  static async started(format: ClusterFormat): Promise<ReplaySite> {
    const cluster = await new TestCluster(1, {}, { limits: DEFAULT_CLUSTER_LIMITS }).startAll(format);
    const site = new ReplaySite(cluster, await cluster.leading());
    const opens = FIRST_ACCOUNTS.map((id) => opening(id, id === BANK ? null : 0n));
    const legs = FIRST_ACCOUNTS.slice(1).map((to) => ({ kind: 'leg', from: BANK, to, amount: 500n }) as const);
    await site.commit(writeOf(named('first'), [...opens, ...legs]));
    return site;
  }

  /** A paused cluster with a prefix of this log. */
  async restored({
    fork,
    nodes = 1,
    format = this.format,
    aheadMs = 5_000,
    limits = DEFAULT_CLUSTER_LIMITS,
    storage = {},
  }: RestoreOptions) {
    const cluster = new TestCluster(nodes, storage, { paused: true, limits });
    const { entries, hardState } = this.leader.log;
    for (const host of cluster.hosts) {
      host.log.entries = entries.filter(({ firstOffset, count }) => firstOffset + count <= fork + 1);
      host.log.hardState = { term: hardState.term, votedFor: undefined };
      host.clockMs = this.now + aheadMs - cluster.time.wallClock();
    }
    await cluster.startAll(format);
    const site = new ReplaySite(cluster, await cluster.leading());
    await cluster.time.until(() => site.partition.status().pause === 'paused');
    assert.equal(site.lastOffset, fork);
    return site;
  }

  /** A running node would distrust the step of its clock. */
  async restartAhead(aheadMs: number): Promise<void> {
    await this.cluster.stop(this.leader);
    this.leader.clockMs += aheadMs;
    await this.cluster.start(this.leader);
    await this.cluster.leading();
  }

  /** Adds voids until the log so far is deleted. It needs the retention `snapshot`. */
  async compact(): Promise<void> {
    for (const { lastOffset } = this; this.leader.log.base.nextOffset <= lastOffset; ) {
      await this.cluster.resolved(this.sendVoid(named(`before-snapshot-${this.lastOffset}`)));
      await this.cluster.snapshot();
    }
  }

  get partition(): PartitionService {
    return this.cluster.partition(this.leader);
  }

  get now(): number {
    return this.cluster.time.wallClock() + this.leader.clockMs;
  }

  get lastOffset(): number {
    return this.partition.status().appliedOffset;
  }

  /** The transactions after this offset. */
  log(after = 0): LoggedTransaction[] {
    return this.leader.log.entries.flatMap((entry) => transactionsIn(entry, after + 1));
  }

  /** Submits one message, as a client that is exempt from the pause. Virtual time must pass for its results. */
  send(writes: readonly CalledWrite[]): Promise<SubmitResult[]> {
    const submissions = writes.map((write) => {
      const envelope = parseEnvelope(encodeTransaction(write), DEFAULT_CLUSTER_LIMITS);
      if (envelope.accounts !== undefined && write.caller !== undefined) envelope.accounts.caller = { name: write.caller, via: 'gateway' };
      return envelope;
    });
    const stream = this.partition.openSubmitStream({ isReconciling: true });
    const resolvers: ((result: SubmitResult) => void)[] = [];
    const results = writes.map(() => new Promise<SubmitResult>((resolve) => resolvers.push(resolve)));
    stream.submit(submissions, (position, result) => resolvers[position]?.(result));
    return Promise.all(results).finally(() => stream.close());
  }

  submit(writes: readonly CalledWrite[]): Promise<SubmitResult[]> {
    return this.cluster.resolved(this.send(writes));
  }

  async commit(...writes: CalledWrite[]): Promise<void> {
    for (const result of await this.submit(writes)) assert.equal(result.kind === 'refused' ? result : result.kind, 'committed');
  }

  /** Virtual time must pass for the result. */
  sendVoid(key: WireKey): Promise<unknown> {
    return this.partition.resolve(voidEnvelope(key), { isReconciling: true });
  }

  /** Virtual time must pass for the answer. */
  async sendReplay(items: readonly ReplayItem[], firstOffset = this.lastOffset + 1): Promise<ReplayAnswer> {
    return decodeReplayResponse(await replay(this.leader.node ?? assert.fail(), replayRequest(items, firstOffset))).answer;
  }

  replay(items: readonly ReplayItem[], firstOffset?: number): Promise<ReplayAnswer> {
    return this.cluster.resolved(this.sendReplay(items, firstOffset));
  }

  /** The items that replay the transactions after this offset. */
  itemsAfter(fork: number, changesOf = (one: LoggedTransaction): readonly Change[] => one.changes): ReplayItem[] {
    const log = this.log();
    return log.slice(fork).map((one) => {
      if (isUnpaid(one)) return voidItem(one.fields.key);
      const originals = originalsOf(one).map((offset) => [offset, log[offset - 1]?.fields.key ?? assert.fail()] as const);
      return replayItem(one, changesOf(one), new Map(originals));
    });
  }

  /** Asserts that no node has failed. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster.close();
  }
}

export function replayRequest(items: readonly ReplayItem[], firstOffset: number): Buffer {
  return encodeReplayRequest({ hello: HELLO, partition: 1, firstOffset, items });
}
