// The targets that `ledgerline doctor` checks: a node's machine, whether or not the node is running, and a running
// cluster.

import type { ClusterMembers, ClusterStatus, TlsOptions } from '@ledgerline/client';
import { parseTarget } from '@ledgerline/client/internal';
import type { Disk } from '../../../consensus/ports/disk.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { findLockHolder } from '../../../log/inspect/in-use.ts';
import type { CheckedConfig } from '../../server/check-config.ts';
import type { ServerConfig } from '../../server/server-config.ts';
import type { ClientContext } from '../common/context.ts';

export interface Machine {
  readonly config: ServerConfig;
  /** The source of the `AWS_*` variables. */
  readonly env: NodeJS.ProcessEnv;
  /** The process that has the data directory open, or `undefined` if none was found. `unknown`: there is no /proc. */
  readonly pid: number | 'unknown' | undefined;
  /** The disk that the log is written to. */
  readonly disk: Disk;
  /** Unix time in milliseconds. */
  readonly now: () => number;
}

export async function machineOf({ config }: CheckedConfig, env: NodeJS.ProcessEnv): Promise<Machine> {
  const user = await findLockHolder(config.node.data);
  return { config, env, pid: user.kind === 'in-use' ? user.pid : undefined, disk: nodeDisk(), now: Date.now };
}

export interface Cluster {
  readonly status: ClusterStatus;
  readonly members: ClusterMembers;
  /** This client's TLS options, or `undefined` if it connected without TLS. */
  readonly tls: TlsOptions | undefined;
  /** The only addresses that may be dialed. If `undefined`, the members' advertised addresses are used. */
  readonly onlyAddresses?: readonly string[] | undefined;
  /** Unix time in milliseconds. */
  readonly now: () => number;
}

/** The information about a running cluster that `ledgerline doctor` checks. */
export async function clusterOf({ ledger, settings, signal }: ClientContext): Promise<Cluster> {
  const [status, members] = await Promise.all([ledger.status({ signal }), ledger.members({ signal })]);
  const { addresses, onlyGivenAddresses } = parseTarget(settings.url);
  return { status, members, onlyAddresses: onlyGivenAddresses ? addresses : undefined, tls: settings.tls, now: Date.now };
}
