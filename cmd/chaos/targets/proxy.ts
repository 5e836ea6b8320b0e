// A TCP proxy on loopback that injects network faults. It accepts connections, attributes each to a pair of endpoints,
// and assigns the rules to their flows. proxy-flow.ts moves the bytes.
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, Socket } from 'node:net';
import { Flow, type FlowRule, resetSocket } from './proxy-flow.ts';
import { CLIENTS, GATEWAYS, type Link, type LinkEffect, type LinkRule, type Network } from './target.ts';

export const PROXY_HOST = '127.0.0.1';
/** The connection limit per port. It exceeds a node's own per-client limit, and bounds the memory of the queues. */
const CONNECTIONS_MAX = 2_000;

/** Calls `accept` with the endpoint that opened the connection, or with `undefined` to refuse it. */
export type IdentifySource = (socket: Socket, accept: (source: string | undefined) => void) => void;

export interface Route {
  /** The endpoint behind this port of the proxy, and the port on which that endpoint listens. */
  readonly to: string;
  readonly port: number;
  readonly identify: IdentifySource;
}

interface Connection {
  /** `near` is the socket to the endpoint that opened the connection, and `far` the socket to its destination. */
  readonly near: Socket;
  readonly far: Socket;
  readonly port: number;
  readonly flows: readonly [forward: Flow, backward: Flow];
  isDialed: boolean;
}

interface Rule extends FlowRule {
  appliesTo(flow: Flow): boolean;
  remove(): void;
}

export class FaultProxy implements Network {
  readonly #servers: Server[] = [];
  /** Includes the sockets whose source is not yet identified. */
  readonly #accepted = new Set<Socket>();
  readonly #connections = new Set<Connection>();
  readonly #rules = new Set<Rule>();

  /** Opens a port for this route, and returns its number. */
  async listen(route: Route): Promise<number> {
    const server = createServer({ noDelay: true, allowHalfOpen: true }, (near) => {
      this.#accepted.add(near);
      // An error is followed by `close`, which the flows handle.
      near.on('error', () => undefined).on('close', () => this.#accepted.delete(near));
      route.identify(near, (source) => (source === undefined ? resetSocket(near) : this.#open(near, source, route)));
    });
    server.maxConnections = CONNECTIONS_MAX;
    this.#servers.push(server);
    await once(server.listen(0, PROXY_HOST), 'listening');
    return (server.address() as AddressInfo).port;
  }

  apply(links: readonly Link[], effect: LinkEffect): LinkRule {
    const open = effect.kind === 'half-open' ? new Set([...this.#connections].flatMap(({ flows }) => flows)) : undefined;
    const affected = new WeakSet<Socket>();
    const totals = { bytes: 0, connections: 0 };
    const rule: Rule = {
      effect,
      appliesTo: (flow) => includes(links, flow.link) && (open?.has(flow) ?? true),
      count: ({ dialer }, bytes) => {
        totals.bytes += bytes;
        if (!affected.has(dialer)) totals.connections++;
        affected.add(dialer);
      },
      remove: () => {
        if (!this.#rules.delete(rule)) return;
        for (const connection of this.#connections) {
          const isHalfOpen = effect.kind === 'half-open' && connection.flows.some(rule.appliesTo);
          if (isHalfOpen || (effect.kind === 'discard' && affected.has(connection.near))) this.#reset(connection);
          else this.#assignRules(connection);
        }
      },
    };
    this.#rules.add(rule);
    for (const connection of this.#connections) this.#assignRules(connection);
    return { affected: () => ({ ...totals }), remove: rule.remove };
  }

  reset(links: readonly Link[]): number {
    const matching = [...this.#connections].filter(({ flows }) => flows.some(({ link }) => includes(links, link)));
    for (const connection of matching) this.#reset(connection);
    return matching.length;
  }

  removeRules(): void {
    for (const rule of this.#rules) rule.remove();
  }

  /** Closes all ports and connections. Idempotent. */
  close(): void {
    for (const server of this.#servers.splice(0)) server.close();
    for (const connection of this.#connections) this.#reset(connection);
    for (const socket of this.#accepted) socket.destroy();
  }

  #open(near: Socket, from: string, { to, port }: Route): void {
    const far = new Socket({ allowHalfOpen: true }).setNoDelay().on('error', () => undefined);
    const forward = new Flow({ from, to }, { source: near, sink: far, dialer: near });
    const backward = new Flow({ from: to, to: from }, { source: far, sink: near, dialer: near });
    const connection: Connection = { near, far, port, flows: [forward, backward], isDialed: false };
    this.#connections.add(connection);
    // If the dialer gives up while the link is blocked, the other endpoint never learns of the attempt.
    const abandon = (): void => {
      if (!connection.isDialed) this.#reset(connection);
    };
    const forget = (): void => {
      if (near.destroyed && far.destroyed) this.#connections.delete(connection);
    };
    near.on('end', abandon).on('close', abandon).on('close', forget);
    far.on('close', forget);
    this.#assignRules(connection);
    // The TCP handshake takes one round trip before the first byte can be sent.
    forward.postpone(2 * forward.latencyMs + backward.latencyMs);
  }

  #assignRules(connection: Connection): void {
    for (const flow of connection.flows) flow.setRules([...this.#rules].filter((rule) => rule.appliesTo(flow)));
    if (connection.isDialed || connection.flows[0].isHeld) return;
    connection.isDialed = true;
    connection.far.connect(connection.port, PROXY_HOST);
  }

  #reset(connection: Connection): void {
    this.#connections.delete(connection);
    resetSocket(connection.near);
    resetSocket(connection.far);
  }
}

function includes(links: readonly Link[], link: Link): boolean {
  const namesOf = (endpoint: string): string[] => (GATEWAYS.includes(endpoint) ? [endpoint, CLIENTS] : [endpoint]);
  return links.some(({ from, to }) => namesOf(link.from).includes(from) && namesOf(link.to).includes(to));
}
