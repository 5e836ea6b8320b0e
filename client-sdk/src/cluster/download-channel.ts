// A connection for one download at a time: a snapshot, or a range of entries. grpc-js reports only whole messages, so
// the connection counts the bytes of its socket to show progress within a message.
import type { Socket } from 'node:net';
import { ChannelCredentials, type ChannelOptions, type Client } from '@grpc/grpc-js';
import { dial } from './dial.ts';

type Dial = ChannelCredentials['_createSecureConnector'];

export class DownloadChannel {
  readonly client: Client;
  readonly close: () => void;
  #socket: Socket | undefined;
  #earlierBytes = 0;

  /** `options` must not enable keepalive: on a slow link the reply to a ping queues behind data. */
  constructor(address: string, options: ChannelOptions, credentials = ChannelCredentials.createInsecure()) {
    const observed = new ObservedCredentials(credentials, (socket) => {
      this.#earlierBytes = this.bytesReceived;
      this.#socket = socket;
    });
    const { client, close } = dial(address, observed, options);
    this.client = client;
    this.close = close;
  }

  get bytesReceived(): number {
    return this.#earlierBytes + (this.#socket?.bytesRead ?? 0);
  }
}

/** Credentials are the only extension point of grpc-js that has access to the socket. */
class ObservedCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #connected: (socket: Socket) => void;

  constructor(inner: ChannelCredentials, connected: (socket: Socket) => void) {
    super();
    this.#inner = inner;
    this.#connected = connected;
  }

  override _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(...target: Parameters<Dial>): ReturnType<Dial> {
    const connector = this.#inner._createSecureConnector(...target);
    return {
      connect: async (socket) => {
        const connection = await connector.connect(socket);
        // The TCP socket also counts incomplete TLS records. After a fallback to plaintext, a new socket replaces it.
        this.#connected(socket.destroyed ? connection.socket : socket);
        return connection;
      },
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    };
  }
}
