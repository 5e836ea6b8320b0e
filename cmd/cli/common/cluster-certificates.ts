// Finds the expiring certificates of a cluster, for `status` and `doctor`. A node's chain is read from a TLS handshake,
// which works with nodes of every version.
import { once } from 'node:events';
import { connect } from 'node:tls';
import type { ClusterStatus } from '@ledgerline/client';
import { certificatesIn, handshakeOptions, parseTarget, TlsIdentity } from '@ledgerline/client/internal';
import { endpointOf } from '../../../consensus/vocabulary/node-id.ts';
import { type Chain, expiresIn, expiryWarning, isRenewalUrgent, pathOf, presentedBy } from '../../../rpc/tls/chain.ts';
import type { ClientContext } from './context.ts';

/** The timeout of the TLS handshake with a node. */
const HANDSHAKE_MS = 2_000;

/** Returns the status, with a sentence for each expiring certificate. Only those of nodes can be `urgent`. */
export async function statusWithExpiry({ ledger, settings, signal }: ClientContext) {
  // If no node responds, the status reports that.
  const [status, members] = await Promise.all([
    ledger.status({ signal }),
    settings.tls && ledger.members({ signal }).catch(() => undefined),
  ]);
  const now = Date.now();
  const found = { status, urgent: [] as string[], due: expiringClientsOf(status, now) };
  if (settings.tls === undefined) return found;
  const { addresses, onlyGivenAddresses } = parseTarget(settings.url);
  const reachable = members?.members.filter(({ id }) => status.partitions[0]?.nodes.some((node) => node.id === id && node.storage)) ?? [];
  const identity = await TlsIdentity.open(settings.tls);
  const dialed = onlyGivenAddresses ? addresses : reachable.map(({ clientAddress }) => clientAddress);
  for (const path of await Promise.all(dialed.map((address) => chainAt(address, identity))).finally(() => identity.close())) {
    const warning = path && expiryWarning(path, now);
    if (path && warning) (isRenewalUrgent(path, now) ? found.urgent : found.due).push(warning);
  }
  return found;
}

export function expiringClientsOf({ partitions }: ClusterStatus, now: number): string[] {
  const reported = (partitions[0]?.nodes ?? []).flatMap(({ expiringClients = [] }) => expiringClients);
  // The earliest expiry of each name is inserted last, so it overwrites the others.
  const earliest = new Map(reported.sort((one, other) => other.expiresAt - one.expiresAt).map(({ name, expiresAt }) => [name, expiresAt]));
  return [...earliest]
    .reverse()
    .map(([name, expiresAt]) => `the certificate of the client '${name}', or its CA, ${expiresIn(expiresAt, now)}`);
}

/** Returns `undefined` if the handshake fails, which another check reports. */
export async function chainAt(address: string, { secureContext, options }: TlsIdentity): Promise<Chain | undefined> {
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
