// Dials the peer port of a node, with TLS if it is configured. Both pipes (raw TCP) and gRPC use this socket.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { type PeerCertificate, TLSSocket } from 'node:tls';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { ANY_NODE, RAW_SOCKET_OPTION } from '@ledgerline/client/internal';
import { endpointOf } from '../../consensus/vocabulary/node-id.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';

export interface PeerTarget {
  /** The host:port of the peer. */
  readonly address: string;
  /** The node whose certificate the peer must present. If omitted, that of any node is accepted. */
  readonly to?: NodeId;
  readonly credentials: ChannelCredentials;
  /** The socket carries a pipe, not HTTP/2. */
  readonly isPipe?: boolean;
  /** The socket connects immediately, but is not used before this resolves. */
  readonly ready?: Promise<void> | undefined;
}

export interface PeerSocketEvents {
  readonly connected: (socket: Socket) => void;
  /** May be called more than once, and after `destroy`. */
  readonly failed: (error: unknown) => void;
}

export class PeerSocket {
  readonly #tcp: Socket;
  #socket: Socket | undefined;
  #certificate: PeerCertificate | undefined;
  #isDestroyed = false;

  constructor(target: PeerTarget, events: PeerSocketEvents) {
    this.#tcp = connect({ ...endpointOf(target.address), noDelay: true }).on('error', events.failed);
    this.#open(target, events).catch(events.failed);
  }

  /** Grows whenever bytes arrive, including those of an incomplete TLS record. Only its changes are meaningful. */
  get progress(): number {
    return this.#tcp.bytesRead + (this.#socket?.bytesRead ?? 0);
  }

  /** The peer's certificate, once a TLS connection is established. It outlives the connection. */
  get certificate(): PeerCertificate | undefined {
    return this.#certificate;
  }

  destroy(): void {
    this.#isDestroyed = true;
    this.#tcp.destroy();
    this.#socket?.destroy();
  }

  async #open(target: PeerTarget, { connected, failed }: PeerSocketEvents): Promise<void> {
    await once(this.#tcp, 'connect');
    const socket = await applyCredentials(this.#tcp, target);
    this.#socket = socket.on('error', failed);
    if (socket instanceof TLSSocket) this.#certificate = socket.getPeerCertificate();
    if (this.#isDestroyed) socket.destroy();
    await target.ready;
    if (socket.destroyed) failed(new Error('the connection was closed'));
    else connected(socket.setNoDelay(true));
  }
}

/**
 * Runs the TLS handshake of the credentials, if they have one, so that the peer's certificate is verified exactly as it
 * is for grpc-js. Uses a private method of grpc-js, which test/unit/rpc/private-apis.test.ts checks.
 */
export async function applyCredentials(tcp: Socket, { address, to, credentials, isPipe }: PeerTarget): Promise<Socket> {
  const options = { 'grpc.ssl_target_name_override': to ?? ANY_NODE, [RAW_SOCKET_OPTION]: isPipe ? 1 : 0 };
  const connector = credentials._createSecureConnector({ scheme: 'dns', path: address }, options);
  return (await connector.connect(tcp)).socket;
}
