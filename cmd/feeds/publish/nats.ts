// Connects to one server of NATS, with TLS and credentials, and checks the stream. nats-stream.ts publishes to it.
import { once } from 'node:events';
import { createConnection, isIP } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { connect, errors, jwtAuthenticator, type NodeConnectionOptions } from '@nats-io/transport-node';
import { addressText, BrokerError, type Connect, type ConnectionSettings, reasonOf } from './broker.ts';
import type { NatsTarget } from './broker-target.ts';
import type { StreamHistory } from './nats-history.ts';
import type { StreamWarning } from './nats-reports.ts';
import { StreamConnection } from './nats-stream.ts';

/** This many unanswered pings close a connection. They queue behind a batch, so they share its timeout. */
const PINGS_MAX = 3;

export function natsConnector(target: NatsTarget, history: StreamHistory, warn: (warning: StreamWarning) => void): Connect {
  const silent = new Set<string>();
  return async (settings) => {
    const address = addressText(settings);
    // The client never closes a socket on which no greeting has arrived, so a silent server is polled without it.
    if (silent.has(address)) await awaitGreeting(settings, target);
    silent.delete(address);
    const nats = await connect(optionsOf(settings, target)).catch((cause: unknown) => {
      // The client reads the options that `null` has turned off.
      if (settings.tls === undefined && cause instanceof Error && cause.cause instanceof TypeError)
        throw new Error('the server requires TLS');
      if (cause instanceof errors.TimeoutError) silent.add(address);
      if (!(cause instanceof errors.AuthorizationError || cause instanceof errors.UserAuthenticationExpiredError)) throw cause;
      throw new BrokerError(`NATS refused the credentials: ${reasonOf(cause)}`, 'check --credentials-file');
    });
    const stream = new StreamConnection(nats, target, history, settings.acknowledgementMs);
    const state = await stream.check().catch((error: unknown) => {
      stream.close();
      throw error;
    });
    if (!stream.acceptsChains(state) && state.config.allow_atomic !== true) warn('unbatched');
    if (stream.isRepublishUnchecked) warn('unchecked');
    return stream;
  };
}

async function awaitGreeting({ host, port, tls, connectMs }: ConnectionSettings, { isTlsFirst }: NatsTarget): Promise<void> {
  const socket = isTlsFirst ? connectTls({ ...tls, host, port, servername: isIP(host) ? '' : host }) : createConnection({ host, port });
  socket.setTimeout(connectMs, () => socket.destroy(new Error('the server sent no greeting')));
  socket.on('end', () => socket.destroy(new Error('the server closed the connection')));
  await once(socket, 'data').finally(() => socket.destroy());
}

function optionsOf(settings: ConnectionSettings, { isTlsFirst }: NatsTarget): NodeConnectionOptions {
  const { tls, credentials, connectMs, acknowledgementMs, ...address } = settings;
  // The client passes these to Node.js, which would otherwise check the certificate of an IP address for `localhost`.
  const verified = { ...tls, host: address.host, handshakeFirst: isTlsFirst };
  return {
    servers: addressText(address),
    name: 'ledgerline',
    tls: tls === undefined ? null : verified,
    // It would resend buffered messages, and connect to servers that --to does not name.
    reconnect: false,
    timeout: connectMs,
    pingInterval: acknowledgementMs / PINGS_MAX,
    noAsyncTraces: true,
    ...(credentials?.kind === 'password' && { user: credentials.username, pass: credentials.password }),
    ...(credentials?.kind === 'token' && { token: credentials.token }),
    ...(credentials?.kind === 'jwt' && { authenticator: jwtAuthenticator(credentials.jwt, Buffer.from(credentials.seed)) }),
  };
}
