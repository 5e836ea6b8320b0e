// A single route through the chaos proxy, for tests of one client and one server: it limits the rate, adds latency, or
// stalls open connections in one direction.
import { setTimeout as sleep } from 'node:timers/promises';
import { FaultProxy, type IdentifySource } from '../../cmd/chaos/targets/proxy.ts';
import type { LinkEffect, LinkRule } from '../../cmd/chaos/targets/target.ts';

/** `forward` is from the side that dialed. */
const LINKS = { forward: { from: 'dialer', to: 'server' }, backward: { from: 'server', to: 'dialer' } };

export class FaultyLink {
  port = 0;
  /** Selects new connections that are reset once their first bytes have arrived. */
  refuses: () => boolean = () => false;
  /** The number of forwarded connections. */
  connections = 0;
  readonly #proxy = new FaultProxy();
  readonly #rules = new Map<LinkEffect['kind'], LinkRule>();

  static async to(scope: { after(run: () => void): void }, port: number): Promise<FaultyLink> {
    const link = new FaultyLink();
    scope.after(() => link.#proxy.close());
    link.port = await link.#proxy.listen({ to: 'server', port, identify: link.#identify });
    return link;
  }

  /** For each connection and direction. */
  set bytesPerSecond(bytesPerSecond: number) {
    this.#replace({ kind: 'throttle', bytesPerSecond });
  }

  /** One way. A new connection also waits one round trip, as for the TCP handshake. */
  set latencyMs(ms: number) {
    this.#replace({ kind: 'delay', ms, jitterMs: 0 });
  }

  /** Each connection delivers nothing more after its first larger packet. */
  set mtuBytes(bytes: number) {
    this.#replace({ kind: 'mtu', bytes });
  }

  /** Open connections deliver nothing more in this direction, not even a FIN. New connections work. */
  stall(direction: keyof typeof LINKS): void {
    this.#proxy.apply([LINKS[direction]], { kind: 'half-open' });
  }

  /** Suspends forward delivery on all connections, as if the event loop of the dialed process were blocked. */
  async pause(ms: number): Promise<void> {
    const rule = this.#proxy.apply([LINKS.forward], { kind: 'block' });
    await sleep(ms);
    rule.remove();
  }

  /** Resets all connections, or silently drops their data, until the returned function is called. */
  cut(fault: 'refused' | 'dropped'): () => void {
    const rule = this.#proxy.apply(Object.values(LINKS), { kind: 'discard' });
    this.refuses = () => fault === 'refused';
    if (fault === 'refused') this.#proxy.reset(Object.values(LINKS));
    return () => {
      this.refuses = () => false;
      rule.remove();
    };
  }

  #replace(effect: LinkEffect): void {
    this.#rules.get(effect.kind)?.remove();
    this.#rules.set(effect.kind, this.#proxy.apply(Object.values(LINKS), effect));
  }

  readonly #identify: IdentifySource = (socket, accept) => {
    socket.once('data', (first: Buffer) => {
      if (this.refuses()) return accept(undefined);
      this.connections++;
      socket.pause().unshift(first);
      accept('dialer');
    });
  };
}
