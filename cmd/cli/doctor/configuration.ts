// Reports on a configuration that passed validation, and checks the versions of this program, of its Node.js runtime
// and of a cluster's nodes.

import { VERSION } from '../../../rpc/version.ts';
import type { CheckedConfig } from '../../server/check-config.ts';
import { pendingFeatures } from '../../shared/status/pending-upgrade.ts';
import { type Finding, ok, warn } from './finding.ts';
import type { Cluster } from './subjects.ts';

/** The end of support of each major version of Node.js. That of earlier versions has passed. */
const NODE_SUPPORT_ENDS: Readonly<Record<number, string>> = {
  22: '2027-04-30',
  23: '2025-06-01',
  24: '2028-04-30',
  25: '2026-06-01',
  26: '2029-04-30',
};
const NODE_MAJOR_MIN = 22;

export function configurationFindings({ config, isNew, hasOtherMembers }: CheckedConfig): readonly Finding[] {
  const { file, node, cluster } = config;
  const found = [ok(isNew ? `${file} can be read, and ${node.data} belongs to no cluster yet` : `${file} agrees with ${node.data}`)];
  if (hasOtherMembers) found.push(ok('cluster.initialMembers differs from the bootstrap members: the node compares it with its log'));
  const voters = cluster.kind === 'form' && isNew ? cluster.initialMembers.length : undefined;
  return voters === undefined ? found : [...found, ...voterFindings(voters, 'the cluster will have')];
}

/** `has` is the start of the sentence, such as "the cluster has". */
export function voterFindings(voters: number, has: string): readonly Finding[] {
  if (voters === 1) return [warn(`${has} one voter: if that node fails, no client can write`, 'run three: docs/operating/maintenance.md')];
  if (voters % 2 === 1) return [];
  const spare = voters / 2 - 1;
  const survives = spare === 0 ? 'tolerates no failure' : `tolerates the loss of ${spare}, the same as with ${voters - 1}`;
  // Nodes do not know their regions. With one voter fewer, the larger region would commit alone.
  const advice = 'run an odd number of voters, unless half of them are in each of two regions: docs/operating/sizing.md#regions';
  return [warn(`${has} ${voters} voters, and ${survives}`, advice)];
}

/** `nodeVersion` has the form `v26.1.0`. */
export function machineVersionFindings(nodeVersion: string, nowMs = Date.now()): readonly Finding[] {
  const message = `ledgerline ${VERSION} on Node.js ${nodeVersion.slice(1)}`;
  const major = Number.parseInt(nodeVersion.slice(1), 10);
  const end = NODE_SUPPORT_ENDS[major];
  const isOld = end === undefined ? major < NODE_MAJOR_MIN : nowMs > Date.parse(end);
  return [isOld ? warn(`${message}, which is end-of-life`, 'install Node.js 26') : ok(message)];
}

export function clusterVersionFindings({ status }: Pick<Cluster, 'status'>): readonly Finding[] {
  const nodes = status.partitions[0]?.nodes.filter(({ storage }) => storage !== undefined) ?? [];
  const versions = new Set(nodes.map(({ version }) => version));
  const pending = status.isUpgradePending
    ? `; ${pendingFeatures(status)} need \`ledgerline upgrade finalize\`, which rules out a rollback`
    : '';
  if (versions.size <= 1) return [ok(`all reachable nodes run ${[...versions].join()}${pending}`)];
  const each = nodes.map(({ id, version }) => `${id} runs ${version}`).join(', ');
  return [warn(each, 'update the others, too: docs/operating/upgrade.md')];
}
