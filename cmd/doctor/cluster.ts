// A running cluster, as `ledgerline doctor` looks at it.
import type { ClusterMembers, ClusterStatus, TlsOptions } from '@ledgerline/client';
import { parseTarget } from '@ledgerline/client/internal';
import type { ClientContext } from '../shared/context.ts';

export interface Cluster {
  readonly status: ClusterStatus;
  readonly members: ClusterMembers;
  /** Of this client; `undefined`: it connected without certificates, and the nodes allowed that. */
  readonly tls: TlsOptions | undefined;
  /** The only addresses that may be dialed; `undefined`: those that the members advertise. */
  readonly onlyAddresses?: readonly string[] | undefined;
  /** Milliseconds since 1970. */
  readonly now: () => number;
}

export async function clusterOf({ ledger, settings, signal }: ClientContext): Promise<Cluster> {
  const [status, members] = await Promise.all([ledger.status({ signal }), ledger.members({ signal })]);
  const { addresses, onlyGivenAddresses } = parseTarget(settings.url);
  return { status, members, onlyAddresses: onlyGivenAddresses ? addresses : undefined, tls: settings.tls, now: Date.now };
}
