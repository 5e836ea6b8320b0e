// The `certificates` check: whether the files of one side are valid, and when the chains of this side, of the nodes and
// of their clients expire.
import { once } from 'node:events';
import { stat } from 'node:fs/promises';
import { connect, type SecureContextOptions } from 'node:tls';
import type { TlsOptions } from '@ledgerline/client';
import { certificatesIn, handshakeOptions, isInlinePem, TlsIdentity } from '@ledgerline/client/internal';
import { endpointOf } from '../../consensus/vocabulary/endpoint.ts';
import { type Chain, expiryOf, nameOf, ownPath, pathOf, presentedBy } from '../../rpc/tls/chain.ts';
import { daysUntil, expiresIn, expiryWarning } from '../serve/certificate-watch.ts';
import { inspectOwnTls } from '../serve/own-certificate.ts';
import { describeError } from '../shared/exit.ts';
import type { Cluster } from './cluster.ts';
import { type Finding, fail, ok, orOk, warn } from './finding.ts';
import type { Machine } from './machine.ts';

/** Milliseconds for the handshake with a node. */
const HANDSHAKE_MS = 2_000;
const PAGE = 'docs/operating/tls.md';
const RENEW = `issue a new one: ${PAGE}`;
const FOR_OTHERS = 0o077;

/** Checks the files of this node. */
export async function certificateFindings({ config, now }: Machine): Promise<readonly Finding[]> {
  const { tls, node } = config;
  if (tls === undefined) return [ok('the configuration has no section tls')];
  try {
    const { options, warnings } = await inspectOwnTls(tls, node, now());
    const own = await fileFindings(tls, options, now());
    const crls = warnings.map((warning) => warn(warning, `${PAGE}#revoke-a-certificate`));
    return crls.length === 0 ? own : [...own.filter(({ result }) => result !== 'OK'), ...crls];
  } catch (error) {
    const { message, hint } = describeError(error);
    return [fail(message, hint)];
  }
}

/** Checks the files of this client, the chains that the nodes present, and the clients that the nodes report. */
export async function clusterCertificateFindings({ members, onlyAddresses, status, tls, now }: Cluster): Promise<readonly Finding[]> {
  if (tls === undefined) return [ok('there is no TLS')];
  const identity = await TlsIdentity.open(tls);
  try {
    const addresses = onlyAddresses ?? members.members.map(({ clientAddress }) => clientAddress);
    const paths = await Promise.all(addresses.map((address) => pathAt(address, identity)));
    const nodes = paths.flatMap((path) => (path === undefined ? [] : endFindings(path, now())));
    return [...(await fileFindings(tls, identity.options, now())), ...nodes, ...clientFindings(status, now())];
  } finally {
    identity.close();
  }
}

function clientFindings({ partitions }: Cluster['status'], now: number): Finding[] {
  const reported = (partitions[0]?.nodes ?? []).flatMap(({ expiringClients = [] }) => expiringClients);
  // The earliest expiry of each name is inserted last, and wins.
  const earliest = new Map(reported.sort((one, other) => other.expiresAt - one.expiresAt).map(({ name, expiresAt }) => [name, expiresAt]));
  return [...earliest]
    .reverse()
    .map(([name, expiresAt]) => warn(`the certificate of the client '${name}', or its authority, ${expiresIn(expiresAt, now)}`, RENEW));
}

/** `undefined`: the handshake failed, which another check reports. */
async function pathAt(address: string, { secureContext, options }: TlsIdentity): Promise<Chain | undefined> {
  const socket = connect({ ...endpointOf(address), ...handshakeOptions(address, secureContext) });
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(HANDSHAKE_MS) });
    const authorities = certificatesIn(String(options.ca));
    return pathOf(presentedBy(socket, authorities), authorities);
  } catch {
    return undefined;
  } finally {
    // Later errors of this connection are irrelevant.
    socket.on('error', () => undefined).destroy();
  }
}

async function fileFindings({ certificate, key }: TlsOptions, options: SecureContextOptions, now: number): Promise<readonly Finding[]> {
  const path = ownPath(options);
  const found = endFindings(path, now);
  if (!isInlinePem(key) && ((await stat(key)).mode & FOR_OTHERS) !== 0) found.push(warn(`other users may read ${key}`, `chmod 600 ${key}`));
  return orOk(
    found,
    `${isInlinePem(certificate) ? 'the certificate' : certificate} is valid for ${daysUntil(expiryOf(path), now)} more days`,
  );
}

/** Empty if the path stays valid for long enough. */
function endFindings(path: Chain, now: number): Finding[] {
  const [leaf] = path;
  if (Date.parse(leaf.validFrom) > now)
    return [fail(`the certificate of '${nameOf(leaf)}' is valid only from ${leaf.validFrom}`, 'compare the clocks')];
  const warning = expiryWarning(path, now);
  return warning === undefined ? [] : [(expiryOf(path) < now ? fail : warn)(warning, RENEW)];
}
