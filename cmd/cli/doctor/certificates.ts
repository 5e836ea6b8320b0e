// The `certificates` check: validates the local TLS files, and reports expiring certificate chains of this node or
// client, of the cluster's nodes and of their clients.
import { stat } from 'node:fs/promises';
import type { SecureContextOptions } from 'node:tls';
import type { TlsOptions } from '@ledgerline/client';
import { isInlinePem, TlsIdentity } from '@ledgerline/client/internal';
import { type Chain, daysUntil, expiryOf, expiryWarning, nameOf, ownPath } from '../../../rpc/tls/chain.ts';
import { inspectOwnTls } from '../../server/own-certificate.ts';
import { describeError } from '../../shared/exit.ts';
import { chainAt, expiringClientsOf } from '../common/cluster-certificates.ts';
import { type Finding, fail, ok, orOk, warn } from './finding.ts';
import type { Cluster, Machine } from './subjects.ts';

const PAGE = 'docs/operating/tls.md';
const RENEW = `issue a new one: ${PAGE}`;
const GROUP_OTHER_BITS = 0o077;

/** Checks this node's TLS files. */
export async function certificateFindings({ config, now }: Machine): Promise<readonly Finding[]> {
  const { tls, node } = config;
  if (tls === undefined) return [ok('the configuration has no tls section')];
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

/** Checks this client's TLS files, the nodes' chains, and the expiring client certificates that the nodes report. */
export async function clusterCertificateFindings({ members, onlyAddresses, status, tls, now }: Cluster): Promise<readonly Finding[]> {
  if (tls === undefined) return [ok('there is no TLS')];
  const identity = await TlsIdentity.open(tls);
  try {
    const addresses = onlyAddresses ?? members.members.map(({ clientAddress }) => clientAddress);
    const paths = await Promise.all(addresses.map((address) => chainAt(address, identity)));
    const nodes = paths.flatMap((path) => (path === undefined ? [] : expiryFindings(path, now())));
    const clients = expiringClientsOf(status, now()).map((message) => warn(message, RENEW));
    return [...(await fileFindings(tls, identity.options, now())), ...nodes, ...clients];
  } finally {
    identity.close();
  }
}

async function fileFindings({ certificate, key }: TlsOptions, options: SecureContextOptions, now: number): Promise<readonly Finding[]> {
  const path = ownPath(options);
  const found = expiryFindings(path, now);
  if (!isInlinePem(key) && ((await stat(key)).mode & GROUP_OTHER_BITS) !== 0)
    found.push(warn(`other users may read ${key}`, `chmod 600 ${key}`));
  return orOk(
    found,
    `${isInlinePem(certificate) ? 'the certificate' : certificate} is valid for ${daysUntil(expiryOf(path), now)} more days`,
  );
}

/** Empty unless a certificate in the chain is not yet valid, has expired or expires soon. */
function expiryFindings(path: Chain, now: number): Finding[] {
  const [leaf] = path;
  if (Date.parse(leaf.validFrom) > now)
    return [fail(`the certificate of '${nameOf(leaf)}' is valid only from ${leaf.validFrom}`, 'compare the clocks')];
  const warning = expiryWarning(path, now);
  return warning === undefined ? [] : [(expiryOf(path) < now ? fail : warn)(warning, RENEW)];
}
