// Reads the cluster format, and finalizes an upgrade. The nodes decide whether the members are ready.

import { NEWEST_CLUSTER_FORMAT } from '../../model/formats.ts';
import type { DescribeResponse } from '../../protocol/codec-describe.ts';
import {
  blockedText,
  decodeFinalizeUpgradeResponse,
  encodeFinalizeUpgradeRequest,
  type FinalizeUpgradeAnswer,
  type UpgradeBlocked,
} from '../../protocol/codec-members.ts';
import type { CallOptions, ClusterStatus } from '../api/api.ts';
import type { ClusterFormat, UpgradeFinalized } from '../api/api-upgrade.ts';
import type { LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callNode } from '../cluster/leader-call.ts';
import { refusalError } from '../submit/refusal-errors.ts';

/** The leader of this partition knows all members. */
const FIRST_PARTITION = 1;
/** The timeout of one attempt. It is long because the node contacts every member and waits for its fsync. */
const ATTEMPT_MS = 8_000;
const UNKNOWN_HINT = 'some nodes may have the new format already: do not roll back; start all members, and finalize again';

/** The fields of a status if some node supports a higher format than the cluster has. */
export function pendingUpgradeOf(descriptions: readonly DescribeResponse[]): Pick<ClusterStatus, 'isUpgradePending' | 'clusterFormat'> {
  const format = formatOf(descriptions);
  return descriptions.some((description) => supportedBy(description) > format) ? { isUpgradePending: true, clusterFormat: format } : {};
}

/** One node with a format is enough: the others adopt it. */
function formatOf(descriptions: readonly DescribeResponse[]): ClusterFormat {
  return Math.max(1, ...descriptions.map(({ clusterFormat = 1 }) => clusterFormat));
}

/** A format that this version does not know counts as its newest, so that it never finalizes to such a format. */
function supportedBy({ clusterFormatMax = 1 }: DescribeResponse): number {
  return Math.min(NEWEST_CLUSTER_FORMAT, clusterFormatMax);
}

/** Queries all nodes. Rejects with UNREACHABLE if none responds. */
export function clusterFormat(context: ClientContext, options: CallOptions): Promise<ClusterFormat> {
  return withScope(context, { ...options, partition: FIRST_PARTITION }, async (scope) => formatOf(await describe(context.cluster, scope)));
}

/** See `Ledgerline.finalizeUpgrade`. */
export function finalizeUpgrade(context: ClientContext, options: CallOptions): Promise<UpgradeFinalized> {
  const { cluster } = context;
  return withScope(context, { ...options, partition: FIRST_PARTITION }, async (scope) => {
    scope.unknownHint = UNKNOWN_HINT;
    const described = await describe(cluster, scope);
    const before = formatOf(described);
    // The format of the newest node, so that a partly upgraded cluster is blocked instead of being half finalized.
    const format = Math.max(...described.map(supportedBy));
    const outdated = nodesOf(described.filter((description) => supportedBy(description) < format));
    // The leader may run an earlier version, which lacks this format.
    if (before < format && outdated.length > 0) {
      const answered = nodesOf(described);
      throw blockedError(scope, { outdated, unreachable: cluster.members.filter((id) => !answered.includes(id)) });
    }
    // The first attempt needs no leader, so the error lists the members that are down even without a quorum.
    const [first] = nodesOf(described.filter(({ clusterFormat }) => clusterFormat === before));
    const choose = async () =>
      (scope.attempts === 0 && first !== undefined ? cluster.connectionTo(first) : undefined) ?? cluster.findLeader(FIRST_PARTITION);
    const call = {
      method: 'finalizeUpgrade',
      request: () => encodeFinalizeUpgradeRequest({ hello: cluster.hello(), format }),
      decode: decodeFinalizeUpgradeResponse,
      writes: true,
      wroteNothing: ({ kind }: FinalizeUpgradeAnswer) => kind === 'blocked',
      attemptMs: ATTEMPT_MS,
    } as const;
    const answer = await callNode<Exclude<FinalizeUpgradeAnswer, { kind: 'refused' }>>(cluster, scope, call, choose);
    if (answer.kind === 'refused') throw refusalError(scope, answer);
    if (answer.kind === 'blocked') throw blockedError(scope, answer);
    const after = answer.format ?? format;
    return { format: after, changed: answer.changed || before < after, pending: answer.pending };
  });
}

async function describe(cluster: Cluster, scope: CallScope): Promise<DescribeResponse[]> {
  const described = (await cluster.describeAll()).filter((answer) => answer !== undefined);
  scope.check();
  if (described.length === 0) throw cluster.replaced() ?? scope.failure('UNREACHABLE', 'no node responded');
  return described;
}

function nodesOf(descriptions: readonly DescribeResponse[]): string[] {
  return [...new Set(descriptions.flatMap(({ hello }) => hello?.node ?? []))].sort();
}

function blockedError(scope: CallScope, blocked: Omit<UpgradeBlocked, 'kind'>): LedgerlineError {
  return scope.failure('UPGRADE_BLOCKED', `the upgrade cannot be finalized: ${blockedText(blocked)}`);
}
