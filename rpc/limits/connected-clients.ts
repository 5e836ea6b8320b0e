// Maps the connections of a port to their clients, and limits the connections of each client.

import type { Http2Server, ServerHttp2Session } from 'node:http2';
import type { TLSSocket } from 'node:tls';
import { commonNameOf } from '@ledgerline/client/internal';
import { CLIENTS_REMEMBERED_MAX } from '../../consensus/vocabulary/limits.ts';
import { ConnectionLimit, watchCalls } from '../connection-limit.ts';
import type { LogRpc } from '../events.ts';
import { type ClientLimits, ClientUsage } from './client-usage.ts';

export class ConnectedClients {
  readonly limits: ClientLimits;
  readonly #log: LogRpc;
  readonly #byName = new Map<string, ClientUsage>();
  /** Keyed by remote address and port. */
  readonly #byRemote = new Map<string, ClientUsage>();
  readonly #connectionLimits = new WeakMap<ClientUsage, ConnectionLimit>();

  constructor(limits: ClientLimits, log: LogRpc) {
    this.limits = limits;
    this.#log = log;
  }

  /** Starts tracking the connections of this server. */
  watch(http2Server: Http2Server): void {
    http2Server.on('session', (session) => this.#handleSession(session));
  }

  /** `remote` is the result of a call's `getPeer()`. */
  at(remote: string): ClientUsage {
    // The connection may have closed before its call is handled.
    return this.#byRemote.get(remote) ?? new ClientUsage(remote);
  }

  #handleSession(session: ServerHttp2Session): void {
    const { socket } = session;
    const remote = `${socket?.remoteAddress}:${socket?.remotePort}`;
    const client = this.#getOrCreate(nameOf(socket as TLSSocket));
    const limit = this.#connectionLimits.get(client) ?? new ConnectionLimit(this.limits.connections);
    this.#connectionLimits.set(client, limit);
    if (client.connections >= this.limits.connections) {
      const detail = `'${client.name}' has ${this.limits.connections} connections, which is the maximum: see limits.connections`;
      this.#log({ kind: 'client-refused', remote, call: 'connect', code: 'OVERLOADED', detail });
    }
    if (!limit.maybeAdmit(session)) {
      session.close();
      return;
    }
    watchCalls(session, () => limit.beginCall(session));
    client.connections++;
    this.#byRemote.set(remote, client);
    session.once('close', () => {
      client.connections--;
      this.#byRemote.delete(remote);
    });
  }

  /** A client that reconnects soon keeps the state of its rate limiters. */
  #getOrCreate(name: string): ClientUsage {
    const known = this.#byName.get(name);
    if (known !== undefined) return known;
    if (this.#byName.size >= CLIENTS_REMEMBERED_MAX)
      for (const [other, { connections }] of this.#byName) if (connections === 0) this.#byName.delete(other);
    const client = new ClientUsage(name, this.limits, { onThrottled: (by) => this.#log({ kind: 'client-slowed', client: name, by }) });
    this.#byName.set(name, client);
    return client;
  }
}

function nameOf(socket: Partial<TLSSocket>): string {
  const subject = socket.authorized ? socket.getPeerCertificate?.().subject : undefined;
  return subject === undefined ? `${socket.remoteAddress}` : commonNameOf({ subject });
}
