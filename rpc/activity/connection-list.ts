// Describes the open connections of the client port for Activity: the certificate of each, and the names that its first
// call reported.
import type { Http2Server, ServerHttp2Session } from 'node:http2';
import type { TLSSocket } from 'node:tls';
import { ServerInterceptingCall, type ServerInterceptor } from '@grpc/grpc-js';
import type { ConnectedClient } from '@ledgerline/client';
import { commonNameOf, organizationsOf, readOnBehalfOf } from '@ledgerline/client/internal';
import { ledgerService, WireError } from '#protocol';
import { decodeRequestHello } from '../protocol/submit-codec.ts';
import { roleAmong } from '../roles.ts';
import { expiryOf, presentedBy } from '../tls/chain.ts';

const LISTED_MAX = 1_000;
const NAME_LENGTH_MAX = 64;
const LEDGER_PATHS: ReadonlySet<string> = new Set(Object.values(ledgerService).map(({ path }) => path));

type CertificateFields = Pick<ConnectedClient, 'who' | 'role' | 'certificateExpiresAt'>;

interface Connection extends CertificateFields, Pick<ConnectedClient, 'remote' | 'connectedAt'> {
  /** `undefined` until the first request. */
  name: string | undefined;
  onBehalfOf: string | undefined;
}

export class ConnectionList {
  /** Keyed by remote address and port, oldest first. */
  readonly #open = new Map<string, Connection>();

  /** Starts tracking the connections of this server. */
  watch(http2Server: Http2Server): void {
    http2Server.on('session', (session) => this.#handleSession(session));
  }

  /** Reads the names from the first request of a connection. Later calls are not wrapped. */
  readonly interceptor: ServerInterceptor = ({ path }, call) => {
    const connection = this.#open.get(call.getPeer());
    if (connection === undefined || connection.name !== undefined || !LEDGER_PATHS.has(path)) return call as ServerInterceptingCall;
    return new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMetadata: (metadata, proceed) => {
            const party = readOnBehalfOf(metadata);
            if (party !== undefined && 'name' in party) connection.onBehalfOf = party.name;
            proceed(metadata);
          },
          onReceiveMessage: (message: Buffer, proceed) => {
            connection.name ??= clientNameOf(message);
            proceed(message);
          },
        }),
    });
  };

  /** The oldest connections, without their tails. */
  list(): Omit<ConnectedClient, 'tails'>[] {
    return [...this.#open.values()].slice(0, LISTED_MAX).map((connection) => ({ ...connection, name: connection.name ?? '' }));
  }

  #handleSession(session: ServerHttp2Session): void {
    const socket = session.socket as TLSSocket;
    // The limit on connections has closed it.
    if (session.closed || session.destroyed) return;
    const remote = `${socket.remoteAddress}:${socket.remotePort}`;
    const connection = { remote, connectedAt: Date.now(), name: undefined, onBehalfOf: undefined, ...certificateFields(socket) };
    this.#open.set(remote, connection);
    session.once('close', () => {
      // A newer connection may already have reused the same address and port.
      if (this.#open.get(remote) === connection) this.#open.delete(remote);
    });
  }
}

/** The claims of a certificate that failed verification are not reported. */
function certificateFields(socket: TLSSocket): CertificateFields {
  const subject = socket.authorized ? socket.getPeerCertificate()?.subject : undefined;
  if (subject === undefined) return { who: undefined, role: undefined, certificateExpiresAt: undefined };
  const certificateExpiresAt = expiryOf(presentedBy(socket, undefined));
  return { who: commonNameOf({ subject }), role: roleAmong(organizationsOf({ subject })), certificateExpiresAt };
}

function clientNameOf(request: Buffer): string {
  try {
    return decodeRequestHello(request)?.client.slice(0, NAME_LENGTH_MAX) ?? '';
  } catch (cause) {
    // The handler of the call reports a malformed request.
    if (cause instanceof WireError) return '';
    throw cause;
  }
}
