// The TLS handshake of every outgoing connection, for clients and for nodes. It replaces the grpc-js handshake, which
// uses one name both as the server name (SNI) and as the expected identity, and cannot fall back to plaintext.
import { once } from 'node:events';
import { connect, isIP, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls, type SecureContext, type TLSSocket } from 'node:tls';
import { CallCredentials, ChannelCredentials, type ChannelOptions } from '@grpc/grpc-js';
import { SIGNAL_OPTION } from './dial.ts';
import { connectTlsForHttp2 } from './socket-relay.ts';

type Dial = ChannelCredentials['_createSecureConnector'];

/** OpenSSL's error for a reply that is not TLS. No other failure permits the fallback to plaintext. */
const NOT_TLS = 'ERR_SSL_WRONG_VERSION_NUMBER';
/** OpenSSL's errors for a chain that leads to no trust anchor. */
const NO_ISSUER = ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY'];

/** A channel option. 1: the connection carries another protocol than HTTP/2, and does not need socket-relay.ts. */
export const RAW_SOCKET_OPTION = 'ledgerline.raw_socket';

export interface DialOptions {
  readonly secureContext: SecureContext;
  /** Reconnect without TLS to a node that does not respond with TLS. */
  readonly isPlainAccepted: boolean;
  /**
   * Called after OpenSSL has verified the chain. Returns a reason to reject the node anyway. `expected` is the channel
   * option `grpc.ssl_target_name_override`, which is never sent.
   */
  readonly refusalOf: (socket: TLSSocket, expected: string | undefined) => string | undefined;
}

/** Options for `tls.connect` that send the dialled host as the server name. RFC 6066 forbids IP addresses there. */
export function handshakeOptions(address: string, secureContext: SecureContext): ConnectionOptions {
  const host = address.replace(/:\d+$/, '').replace(/^\[|\]$|\.$/g, '');
  // The subject identifies a node, so it may be reached at an address that its certificate does not list.
  return { secureContext, ALPNProtocols: ['h2'], checkServerIdentity: () => undefined, ...(isIP(host) === 0 ? { servername: host } : {}) };
}

export class DialCredentials extends ChannelCredentials {
  readonly #options: DialOptions;

  constructor(options: DialOptions) {
    super();
    this.#options = options;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(...[target, channelOptions, callCredentials]: Parameters<Dial>): ReturnType<Dial> {
    return {
      connect: async (socket) => {
        const { remoteAddress: host, remotePort: port } = socket;
        try {
          return { socket: await this.#handshake(socket, target.path, channelOptions), secure: true };
        } catch (error) {
          if (error instanceof Error && NO_ISSUER.includes(codeOf(error)))
            throw new Error(`${error.message}: tls.ca lacks the CA of the node, or the node omits an intermediate CA`, { cause: error });
          if (!this.#options.isPlainAccepted || port === undefined || codeOf(error) !== NOT_TLS) throw error;
          const plain = connect({ host, port, signal: channelOptions[SIGNAL_OPTION]?.create() });
          await once(plain, 'connect');
          return { socket: plain, secure: false };
        }
      },
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => callCredentials ?? CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }

  #handshake(socket: Socket, address: string, channelOptions: ChannelOptions): Promise<Socket> {
    const expected = channelOptions['grpc.ssl_target_name_override'];
    const startTls: typeof connectTlsForHttp2 = channelOptions[RAW_SOCKET_OPTION] === 1 ? connectTls : connectTlsForHttp2;
    const { secureContext, refusalOf } = this.#options;
    return new Promise((resolve, reject) => {
      const secured = startTls({ ...handshakeOptions(address, secureContext), socket }, () => {
        const refusal = refusalOf(secured, expected);
        if (refusal === undefined) resolve(secured);
        else secured.destroy(new Error(refusal));
      });
      secured.on('error', reject);
    });
  }
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : '';
}
