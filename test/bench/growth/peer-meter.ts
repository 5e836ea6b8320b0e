// A loopback proxy for the peer ports of a cluster. It counts the bytes that each node receives from the others.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { PROXY_HOST } from '../../../cmd/chaos/targets/proxy.ts';
import { identifyByPreamble } from '../../../cmd/chaos/targets/proxy-preamble.ts';
import type { DevAddresses } from '../../../cmd/testkit/dev-cluster.ts';

export class PeerMeter {
  /** Called whenever a count has grown. */
  onData: (() => void) | undefined;
  readonly #received = new Map<string, number>();
  readonly #servers: Server[] = [];

  /** The `proxy` option of the cluster. */
  readonly proxy = async (node: DevAddresses): Promise<DevAddresses> => {
    this.#received.set(node.id, 0);
    const identify = identifyByPreamble(() => [...this.#received.keys()]);
    const server = createServer({ noDelay: true }, (near) => {
      // An error is followed by `close`.
      near.on('error', () => undefined);
      identify(near, (dialer) => {
        if (dialer === undefined) return void near.destroy();
        const far = connect({ host: PROXY_HOST, port: Number(node.peer.split(':')[1]), noDelay: true }).on('error', () => undefined);
        this.#forward({ source: near, sink: far }, node.id);
        this.#forward({ source: far, sink: near }, dialer);
      });
    });
    this.#servers.push(server);
    await once(server.listen(0, PROXY_HOST), 'listening');
    return { ...node, peer: `${PROXY_HOST}:${(server.address() as AddressInfo).port}` };
  };

  receivedBytes(id: string): number {
    return this.#received.get(id) ?? 0;
  }

  /** Open connections close when their nodes stop. */
  close(): void {
    for (const server of this.#servers.splice(0)) server.close();
  }

  #forward({ source, sink }: { source: Socket; sink: Socket }, receiver: string): void {
    source.on('close', () => sink.destroy()).pipe(sink);
    source.on('data', ({ length }: Buffer) => {
      this.#received.set(receiver, this.receivedBytes(receiver) + length);
      this.onData?.();
    });
  }
}
