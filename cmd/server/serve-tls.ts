// Sets up a node's TLS: the credentials for its two ports and for dialing peers, and the periodic checks of
// certificates and CRLs. Decides whether other machines may reach a port without a certificate.

import { X509Certificate } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { ChannelCredentials, ServerCredentials } from '@grpc/grpc-js';
import type { TlsOptions } from '@ledgerline/client';
import { certificatesIn, READ_FILE, type TlsEvents, TlsIdentity } from '@ledgerline/client/internal';
import { isLoopbackHostname } from '../../consensus/vocabulary/loopback.ts';
import { CLIENT_ROLES } from '../../rpc/clients/client-roles.ts';
import type { LogRpc } from '../../rpc/events.ts';
import { accessBy } from '../../rpc/tls/access.ts';
import type { IsRevoked } from '../../rpc/tls/chain.ts';
import { Connections } from '../../rpc/tls/connections.ts';
import { peerCredentials } from '../../rpc/tls/node-name.ts';
import { ownFault } from '../../rpc/tls/own-handshake.ts';
import { tlsServerCredentials } from '../../rpc/tls/server-credentials.ts';
import { CommandError, EXIT } from '../shared/exit.ts';
import { crlSigners } from '../shared/revoked-list.ts';
import { TlsFileReader } from '../shared/tls-file-reader.ts';
import { certificateChecker, certificateExpiry, dailyWarnings, isDueForRenewal } from './certificate-watch.ts';
import type { Log } from './log-lines.ts';
import type { TlsMetricSource } from './metrics/tls-metrics.ts';
import { checkOwnTls, openRevoked, wrongOwner } from './own-certificate.ts';
import type { ServerConfig } from './server-config.ts';

export interface NodeTls extends Required<TlsMetricSource> {
  readonly clientPort: ServerCredentials;
  readonly peerPort: ServerCredentials;
  /** The credentials for dialing peers. */
  readonly dial: ChannelCredentials;
  readonly close: () => void;
}

/** The delay before unusable files are read a second time. If that fails too, the node exits. */
const RETRY_MS = 1_000;
const ADD_TLS = 'add a tls section to the configuration: docs/operating/tls.md';
const DISABLE_PLAINTEXT = 'once all nodes and clients have certificates, remove `plain` from the tls section';

/** How often the CRLs are reloaded and open connections are checked, in milliseconds. */
const CHECK_INTERVAL_MS = 4_000;

/** Whether other machines may be able to reach this listen address. */
export function isNonLoopback(address: string): boolean {
  const hostname = address.replace(/:\d+$/, '');
  // A node can listen on an abbreviation such as 127.1, which the URL parser expands.
  const expanded = /^127\.[\d.]+$/.test(hostname) ? URL.parse(`http://${hostname}`)?.hostname : undefined;
  return !isLoopbackHostname(expanded ?? hostname);
}

/** The listen addresses to which other machines can connect without a certificate. */
export function unprotectedPorts({ tls, listen }: Pick<ServerConfig, 'tls' | 'listen'>): string[] {
  return tls !== undefined && tls.plain === undefined ? [] : [listen.client, listen.peer].filter(isNonLoopback);
}

/** The error with which a node refuses to start, if it would serve other machines without TLS by omission. */
export function plaintextRefusal(config: Pick<ServerConfig, 'file' | 'tls' | 'listen'>, env: NodeJS.ProcessEnv): CommandError | undefined {
  const open = unprotectedPorts(config);
  if (open.length === 0 || config.tls !== undefined || env.LEDGERLINE_PLAINTEXT?.trim() === 'accepted') return undefined;
  return new CommandError(`${config.file} has no tls section, so anyone who can reach ${open.join(' or ')} could create money`, {
    exit: EXIT.usage,
    code: 'CONFIG',
    hint: 'enable TLS (docs/operating/tls.md), or listen on loopback. If only trusted clients can reach the node, set LEDGERLINE_PLAINTEXT=accepted',
  });
}

/** Throws a `CommandError` if the files are unusable or belong to another node. The caller must close the result. */
export async function openTls(
  config: ServerConfig,
  log: Log,
  logRpc: LogRpc,
  /** For tests. */
  events: Pick<TlsEvents, 'reloadIntervalMs'> = {},
): Promise<NodeTls> {
  const { tls, node } = config;
  const open = unprotectedPorts(config);
  const isProtected = open.length === 0;
  if (!isProtected) log('unprotected', { listen: open, next: tls === undefined ? ADD_TLS : DISABLE_PLAINTEXT });
  if (tls === undefined) {
    const none = ServerCredentials.createInsecure();
    return {
      clientPort: none,
      peerPort: none,
      dial: ChannelCredentials.createInsecure(),
      isProtected,
      certificateExpiry: () => undefined,
      expiresSoon: () => false,
      clientCertificates: () => [],
      certificateRefusals: () => 0,
      hasCrlFault: () => false,
      close: () => undefined,
    };
  }
  // The files may be in the middle of being replaced.
  const { options } = await checkOwnTls(tls, node).catch(() => delay(RETRY_MS).then(() => checkOwnTls(tls, node)));
  const failed = (reason: string): void => log('certificates-refused', { reason });
  const reader = new TlsFileReader();
  const revoked = await openRevoked(tls, options, {
    read: reader.read,
    changed: () => log('certificates-renewed', { revoked: revoked.file }),
    failed,
  });
  const isRevoked: IsRevoked = (certificate, issuer) => revoked.has(certificate, issuer);
  const files = { ...tls, [READ_FILE]: (path: string) => reader.read(path, failed) };
  const identity = await TlsIdentity.open(files, {
    ...events,
    renewed: () => log('certificates-renewed', { certificate: tls.certificate, ...ownCertificate(identity) }),
    // Invalid new files are accepted if the current ones are invalid too, since that makes nothing worse.
    faultOf: async (next, used) =>
      wrongOwner(next, node) ?? ((await ownFault(used, isRevoked)) === undefined ? ownFault(next, isRevoked) : undefined),
    failed,
  });
  let authorities = certificatesIn(String(identity.options.ca));
  identity.follow(({ ca }) => {
    authorities = certificatesIn(String(ca));
  });
  const connections = new Connections({ log: logRpc, isRevoked, isIdRevoked: (id) => revoked.hasId(id), authorities: () => authorities });
  const checkOwn = certificateChecker(identity, log, isRevoked);
  const warn = dailyWarnings(log);
  const check = async (): Promise<void> => {
    connections.endInvalid(Date.now());
    warn({ clients: connections.clientCertificates(Date.now()), crls: revoked.warnings(Date.now()) });
    await checkOwn();
  };
  // Neither call rejects, and startup does not wait for the check.
  void check();
  const timer = setInterval(
    () => void revoked.reload(crlSigners(identity.options)).then(check),
    events.reloadIntervalMs ?? CHECK_INTERVAL_MS,
  ).unref();
  return {
    clientPort: tlsServerCredentials(identity, accessBy(CLIENT_ROLES, logRpc, connections)),
    // Every call on the peer port requires the node role.
    peerPort: tlsServerCredentials(identity, accessBy(new Map(), logRpc, connections)),
    dial: peerCredentials(identity, connections),
    isProtected,
    certificateExpiry: () => certificateExpiry(identity.options),
    expiresSoon: () => isDueForRenewal(identity.options, Date.now()),
    clientCertificates: () => connections.clientCertificates(Date.now()),
    certificateRefusals: () => connections.refusals,
    hasCrlFault: () => revoked.hasFault,
    close: () => {
      clearInterval(timer);
      identity.close();
      reader.close();
    },
  };
}

function ownCertificate({ options }: TlsIdentity): { readonly fingerprint: string; readonly until: string } {
  const { fingerprint256: fingerprint, validTo } = new X509Certificate(String(options.cert));
  return { fingerprint, until: new Date(validTo).toISOString() };
}

/** The TLS options for `Ledgerline.connect`, from the node's own `tls` section. */
export function connectTls({ tls }: Pick<ServerConfig, 'tls'>): { readonly tls?: TlsOptions } {
  if (tls === undefined) return {};
  const { revoked: _, ...credentials } = tls;
  return { tls: credentials };
}
