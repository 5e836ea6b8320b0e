// Assembles a gateway: the HTTP API of rpc/http, its credentials, its clients of the cluster, the probes, the
// metrics and the console. Owns the listening port and the order of shutdown.

import { setMaxListeners } from 'node:events';
import type { Server } from 'node:https';
import { type AddressInfo, isIPv6 } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { parseTarget, READ_FILE, TlsIdentity } from '@ledgerline/client/internal';
import type { FastifyInstance } from 'fastify';
import type { Logger } from 'pino';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { within } from '../../consensus/waits/within.ts';
import { createApi } from '../../rpc/http/api.ts';
import type { ApiContext } from '../../rpc/http/api-context.ts';
import { admissionOf } from '../../rpc/http/in-flight.ts';
import { addPlainRoute } from '../../rpc/http/route.ts';
import { VERSION } from '../../rpc/version.ts';
import { AUDIT_CLOSE_MS, type AuditLog } from '../shared/audit/audit-log.ts';
import { CommandError } from '../shared/exit.ts';
import { TlsFileReader } from '../shared/tls-file-reader.ts';
import { anonymousCaller, authenticate } from './authentication.ts';
import { ClientPool } from './client-pool.ts';
import { addConsoleFiles } from './console-files.ts';
import { ContactMonitor } from './contact-monitor.ts';
import { requireDrillPath, withoutDrillPath } from './drill-path.ts';
import { gatewayAudit } from './gateway-log.ts';
import { addMetrics } from './gateway-metrics.ts';
import { addGuards } from './guards.ts';
import { HttpsPort } from './https-port.ts';
import { IssuerStore } from './issuer-store.ts';
import { limitConnections, OpenConnections } from './open-connections.ts';
import { Readiness } from './readiness.ts';
import { checkProtected, type GatewaySettings, hasAuthentication } from './settings.ts';
import { TokenStore } from './token-store.ts';
import { auditWrites } from './write-audit.ts';

/** Longer than the idle timeout of common load balancers (60 s), so that they close a connection first. */
const KEEP_ALIVE_MS = 72_000;
/** How often Node.js checks the header and request timeouts. */
const TIMEOUT_CHECK_MS = 1_000;
/** Added to the deadline of a call, for the time that a shutdown waits. */
const DRAIN_MARGIN_MS = 5_000;
/** A JWT with 200 groups has about 12 KiB, and a sign-on proxy also forwards its cookie and a list of the groups. */
const JWT_HEADER_BYTES_MAX = 64 * 1024;

export interface Gateway {
  /** Without a trailing slash. */
  readonly url: string;
  /** Continues the audit log in a new file, after log rotation. */
  reopenAudit(): void;
  /**
   * Stops listening, ends the streams, and waits up to `drainMs` for the requests in flight. By default that is longer
   * than their deadline. Idempotent.
   */
  close(drainMs?: number): Promise<void>;
}

interface Parts {
  readonly settings: GatewaySettings;
  readonly log: Logger;
  readonly audit: AuditLog;
  readonly tokens: TokenStore | undefined;
  readonly issuers: IssuerStore | undefined;
  readonly https: HttpsPort | undefined;
  /** The certificate with which the gateway connects to the cluster. */
  readonly identity: TlsIdentity | undefined;
  readonly pool: ClientPool;
  readonly readiness: Readiness;
  readonly connections: OpenConnections;
  readonly closing: AbortSignal;
}

/**
 * Resolves when the gateway listens, even if the cluster is down. Throws if a setting or a file is unusable. `extend`
 * can add hooks to the routes of the API.
 */
export async function startGateway(settings: GatewaySettings, log: Logger, extend?: (app: FastifyInstance) => void): Promise<Gateway> {
  checkProtected(settings);
  // Clients connect later, but a wrong setting must fail now.
  parseTarget(settings.cluster.url, {});
  const tlsReader = new TlsFileReader();
  // The client of each new caller reads the files, and must connect even if their volume hangs.
  const tls = settings.cluster.tls && { ...settings.cluster.tls, [READ_FILE]: tlsReader.readOrReuse };
  const identity = tls && (await TlsIdentity.open(tls));
  const closing = new AbortController();
  // Every open stream listens.
  setMaxListeners(0, closing.signal);
  const pool = new ClientPool({ ...settings.cluster, tls }, settings.limits);
  // With authentication, every call is made on behalf of a caller, which the nodes refuse for a scoped certificate.
  const probeName = hasAuthentication(settings) ? 'readiness check' : undefined;
  const readiness = new Readiness(() => pool.connect({ name: probeName, role: 'reader' }), log);
  const audit = gatewayAudit(settings.auditFile, log);
  audit.handleEvent('starting', { version: VERSION });
  let tokens: TokenStore | undefined;
  let issuers: IssuerStore | undefined;
  let https: HttpsPort | undefined;
  const release = async (): Promise<void> => {
    identity?.close();
    tokens?.close();
    issuers?.close();
    https?.close();
    await Promise.all([readiness.close(), pool.close()]);
    tlsReader.close();
    // The interrupted writes may have committed. Their handlers must record them before the audit log closes.
    await setImmediate();
    await within(() => audit.close(), { timeoutMs: AUDIT_CLOSE_MS });
  };
  try {
    if (settings.tokensFile !== undefined) tokens = await TokenStore.open(settings.tokensFile, log);
    if (settings.issuersFile !== undefined) issuers = await IssuerStore.open(settings.issuersFile, settings, log);
    if (settings.https !== undefined) https = await HttpsPort.open(settings.https, log, tlsReader);
    const connections = new OpenConnections();
    const app = createApp({
      settings,
      log,
      audit,
      tokens,
      issuers,
      https,
      identity,
      pool,
      readiness,
      connections,
      closing: closing.signal,
    });
    extend?.(app);
    const url = await listen(app, settings);
    audit.begin();
    log.info({ event: 'listening', url, authentication: hasAuthentication(settings) }, 'the gateway is listening');
    // Logs whether the cluster is reachable, and never rejects.
    void readiness.state();
    const shutDown = async (drainMs = settings.cluster.deadlineMs + DRAIN_MARGIN_MS): Promise<void> => {
      log.info({ event: 'stopping' }, 'finishing the requests in flight');
      closing.abort();
      const [interrupted] = await Promise.all([connections.drain(drainMs), app.close()]);
      await release();
      log[interrupted === 0 ? 'info' : 'warn']({ event: 'stopped', interrupted }, 'the gateway has stopped');
    };
    let closed: Promise<void> | undefined;
    return { url, reopenAudit: () => audit.reopen(), close: (drainMs) => (closed ??= shutDown(drainMs)) };
  } catch (error) {
    await release();
    throw error;
  }
}

function createApp(parts: Parts): FastifyInstance {
  const { settings, log, audit, tokens, issuers, https, identity, pool, readiness, connections, closing } = parts;
  const { limits, isBehindProxy } = settings;
  const certificates = settings.https?.clientCa === undefined ? undefined : https;
  const credentials = {
    tokens,
    issuers,
    certificates,
    anonymous: settings.testCaller ?? anonymousCaller(identity),
    isInMemory: settings.isInMemory,
  };
  identity?.follow(() => {
    credentials.anonymous = anonymousCaller(identity);
  });
  const monitor = new ContactMonitor(() => readiness.client(), log, closing);
  const context: ApiContext = {
    authenticate: (request) => authenticate(request, credentials),
    ledgerFor: (caller, request) => pool.clientFor(caller, admissionOf(request)),
    contactWith: (partition) => monitor.contactWith(partition),
    deadlineMs: settings.cluster.deadlineMs,
    requestsMax: limits.requestsMax,
    streamsMax: limits.streamsMax,
    timeZone: settings.timeZone,
    closing,
  };
  const hosts = {
    listenHost: settings.listen.host,
    allowedHosts: settings.allowedHosts,
    isInCertificate: (host: string) => https?.isInCertificate(host) === true,
  };
  const scheme = https !== undefined || isBehindProxy ? 'https' : 'http';
  const httpOptions = {
    headersTimeout: limits.headerTimeoutMs,
    requestTimeout: limits.requestTimeoutMs,
    connectionsCheckingInterval: TIMEOUT_CHECK_MS,
    ...(issuers === undefined ? {} : { maxHeaderSize: JWT_HEADER_BYTES_MAX }),
  };
  const state = async (): Promise<string> => {
    if (closing.aborted) return 'STOPPING';
    if (issuers?.file.hasFault) return 'ISSUERS';
    return tokens?.file.hasFault ? 'TOKENS' : readiness.state();
  };
  const { isDrill } = parseTarget(settings.cluster.url);
  const app = createApi(context, {
    ...(isDrill && { rewriteUrl: withoutDrillPath }),
    ...(https === undefined
      ? { http: httpOptions }
      : { https: { ...https.serverOptions, ...httpOptions, handshakeTimeout: limits.headerTimeoutMs } }),
    bodyLimit: limits.bodyBytesMax,
    requestTimeout: limits.requestTimeoutMs,
    keepAliveTimeout: KEEP_ALIVE_MS,
    // Only the last address of X-Forwarded-For comes from the proxy. The caller can forge the others.
    trustProxy: isBehindProxy && ((_address: string, hop: number) => hop === 0),
    loggerInstance: log.child({}, { level: 'warn' }),
    childLoggerFactory: (logger) => logger,
    extend: (server, usage) => {
      addGuards(server, { hosts, scheme, limits, authenticate: context.authenticate, credentials, log, audit });
      if (isDrill) requireDrillPath(server);
      if (issuers !== undefined && settings.auditFile !== undefined) auditWrites(server, audit);
      addMetrics(server, async () => ({
        isReady: (await state()) === 'READY',
        connections: connections.count,
        failingIssuers: issuers?.failing ?? 0,
        ...usage(),
      }));
    },
  });
  addProbes(app, state);
  addConsoleFiles(app, { acceptsTokens: tokens !== undefined, signOutUrl: settings.signOutUrl, isDrill });
  limitConnections(app.server, limits.connectionsMax, log);
  connections.attachTo(app.server);
  https?.attachTo(app.server as Server);
  return app;
}

function addProbes(app: FastifyInstance, readState: () => Promise<string>): void {
  addPlainRoute(app, { path: '/livez', permission: 'public', handle: async () => 'ok\n' });
  addPlainRoute(app, {
    path: '/readyz',
    permission: 'public',
    handle: async (_request, reply) => {
      const state = await readState();
      return state === 'READY' ? 'ok\n' : reply.code(503).send(`not ready: ${state}\n`);
    },
  });
}

/** Returns the URL. */
async function listen(app: FastifyInstance, { listen: { host, port }, https }: GatewaySettings): Promise<string> {
  const shownHost = isIPv6(host) ? `[${host}]` : host;
  await app.ready();
  // For `localhost`, Fastify would open a second server that lacks the limits and the certificate checks of the first.
  await app.listen({ host: host === 'localhost' ? '127.0.0.1' : host, port }).catch((cause: unknown) => {
    throw new CommandError(`cannot listen on ${shownHost}:${port}: ${messageOf(cause)}`, {
      code: 'LISTEN',
      hint: 'stop the process that uses the port, or choose another address with --listen',
      cause,
    });
  });
  return `${https === undefined ? 'http' : 'https'}://${shownHost}:${(app.server.address() as AddressInfo).port}`;
}
