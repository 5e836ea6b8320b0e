// The network on which the nodes of a `TestCluster` probe each other's client addresses.
import type { AddressProber, ProbeResult } from '../../consensus/ports/address-prober.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from './node-cluster.ts';
import { SickNodes } from './sick-nodes.ts';

export class ClientNetwork {
  resultOf: (from: NodeId, to: NodeId) => ProbeResult = () => 'reached';
  readonly busy = new Set<NodeId>();
  sent = 0;

  static async started(size: number, partitions = 1) {
    const network = new ClientNetwork();
    const cluster = new TestCluster(size, {}, { partitions });
    cluster.proberOf = ({ id }) => network.#proberOf(id, cluster);
    const nodes = await SickNodes.of(await cluster.startAll());
    return { network, nodes, cluster, leader: nodes.leader, followers: nodes.followers };
  }

  /** Drops the packets to these nodes, and to no others. */
  block(...hosts: readonly Host[]): void {
    this.resultOf = (_, to) => (hosts.some(({ id }) => id === to) ? 'missed' : 'reached');
  }

  #proberOf(from: NodeId, { time, hosts }: TestCluster): AddressProber {
    return {
      canProbe: () => true,
      isPortBusy: () => this.busy.has(from),
      probe: ({ id: to }, timeoutMs) => {
        this.sent++;
        const result = hosts.some(({ id, node }) => id === to && node !== undefined) ? this.resultOf(from, to) : 'missed';
        return new Promise((resolve) => time.after(result === 'missed' ? timeoutMs : 2, () => resolve(result)));
      },
    };
  }
}
