// Makes the nodes of a `TestCluster` sick, and keeps a client writing meanwhile.
import assert from 'node:assert/strict';
import type { UnfitReason } from '../../consensus/vocabulary/fitness.ts';
import { type Host, TestCluster } from './node-cluster.ts';

const WRITE_INTERVAL_MS = 200;

export class SickNodes {
  readonly cluster: TestCluster;
  /** The leader of partition 1 at the start. */
  readonly leader: Host;
  readonly followers: readonly [Host, Host, Host, Host];

  private constructor(cluster: TestCluster, leader: Host) {
    this.cluster = cluster;
    this.leader = leader;
    this.followers = cluster.hosts.filter((host) => host !== leader) as [Host, Host, Host, Host];
  }

  /** With three nodes, only the first two `followers` exist. */
  static async started(...settings: Parameters<typeof TestCluster.started>): Promise<SickNodes> {
    return SickNodes.of(await TestCluster.started(...settings));
  }

  static async of(cluster: TestCluster): Promise<SickNodes> {
    const nodes = new SickNodes(cluster, await cluster.leading());
    await nodes.write(1_000);
    return nodes;
  }

  /** Delays each later call of an asynchronous method, by default for ever. Returns a function that ends the fault. */
  delay<Target extends object>(target: Target, method: keyof Target, ms = Infinity): () => void {
    const original = target[method] as (...args: unknown[]) => Promise<unknown>;
    const hung: (() => void)[] = [];
    Reflect.set(target, method, async (...args: unknown[]) => {
      await new Promise<void>((resolve) => (ms === Infinity ? hung.push(resolve) : this.cluster.time.after(ms, resolve)));
      return original.apply(target, args);
    });
    return () => {
      Reflect.set(target, method, original);
      for (const resume of hung) resume();
    };
  }

  /** Submits to whichever node leads partition 1 for this long. Returns the longest time without a success. */
  async write(ms: number): Promise<number> {
    const { time, hosts } = this.cluster;
    let succeededAt = time.monotonic();
    let pauseMs = 0;
    const reply = (_: number, { kind }: { readonly kind: string }): void => {
      if (kind !== 'refused') succeededAt = time.monotonic();
    };
    for (let passedMs = 0; passedMs < ms; passedMs += WRITE_INTERVAL_MS) {
      const submission = this.cluster.submission([['put', 'key', 'value']], { named: true });
      this.leaderOf()?.node?.partition(1)?.openSubmitStream().submit([submission], reply);
      await time.pass(WRITE_INTERVAL_MS);
      pauseMs = Math.max(pauseMs, time.monotonic() - succeededAt);
    }
    for (const { failure } of hosts) assert.ifError(failure);
    return pauseMs;
  }

  leaderOf(partition = 1): Host | undefined {
    return this.cluster.hosts.find(({ node }) => node?.partition(partition)?.status().role === 'leader');
  }

  reasonOf(host: Host, partition = 1): UnfitReason | undefined {
    return this.cluster.partition(host, partition).status().unfit?.reason;
  }

  /** The number of times that a leader has stepped down, on any node and for any reason. */
  get leaderChanges(): number {
    return this.cluster.hosts.flatMap((host) => this.cluster.logged(host, 'core')).filter(({ event }) => event.kind === 'stepped-down')
      .length;
  }
}
