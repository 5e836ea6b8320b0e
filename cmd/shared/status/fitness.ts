// Describes the verdicts of nodes on their own fitness, and decides which need an operator. The nodes own the rule
// (docs/internals/consensus.md#fitness). The console shares these pure functions, so they must not use Node.js APIs.
import type { ClusterStatus, NodeStatus, UnfitStatus } from '@ledgerline/client';
import type { UnfitReason } from '../../../consensus/vocabulary/fitness.ts';
import { timeAmount } from '../units.ts';

type PartitionStatus = ClusterStatus['partitions'][number];

/** Shorter unfitness is normal after a restart or a burst of writes, and needs no attention. */
const LASTING_MS = 10_000;

const RUNBOOK = 'docs/operating/runbook.md#an-unfit-node';
const NETWORK_REMEDY = 'check the MTU and the firewalls between the peer ports';
const LINK_REMEDY = `${NETWORK_REMEDY}: docs/operating/runbook.md#a-stalled-link`;
export const ADDRESS_REMEDY = 'check its client address, firewalls and MTU';
const REASONS = new Map(
  Object.entries({
    'full-disk': { text: 'has a full disk', remedy: 'free disk space' },
    'stalled-disk': { text: 'has a stalled disk', remedy: 'check its volume and the kernel log, or replace the node' },
    'stalled-network': { text: 'has stalled links to its peers', remedy: NETWORK_REMEDY },
    loading: { text: 'is loading its keys or a snapshot', remedy: 'wait, and check its log and its free disk space' },
    'missing-keys': { text: 'is fetching missing keys', remedy: 'keep the other nodes running, and check its log and its free disk space' },
    lagging: { text: 'is lagging behind its peers', remedy: 'unless it is catching up, check its log, CPU and bandwidth' },
    'unreachable-address': { text: 'runs, but its peers cannot reach its client address', remedy: ADDRESS_REMEDY },
    'slow-disk': { text: 'has a much slower disk than its peers', remedy: 'check its volume for throttling and other workloads' },
    'wrong-clock': { text: 'has a wrong clock', remedy: 'set up NTP' },
    'unreachable-archive': {
      text: 'cannot read the archive',
      remedy: 'check the store, and the mount, network and credentials of the node',
    },
  } satisfies Record<UnfitReason, unknown>),
);

/** A problem of one node, in one or more partitions. */
export interface FitnessProblem {
  readonly message: string;
  readonly remedy: string;
  readonly canServe: boolean;
}

/** A phrase that follows the id of the node, such as `has a stalled disk`. A later release may report any reason. */
export function unfitText({ reason }: Pick<UnfitStatus, 'reason'>): string {
  return REASONS.get(reason)?.text ?? `reports the condition ${reason}`;
}

export function unfitRemedy({ reason }: Pick<UnfitStatus, 'reason'>): string {
  return `${REASONS.get(reason)?.remedy ?? 'read its log'}: ${RUNBOOK}`;
}

export function isLasting(unfit: UnfitStatus | undefined): unfit is UnfitStatus {
  return unfit !== undefined && unfit.forMs >= LASTING_MS;
}

/** Whether the node serves current data at this moment. */
export function canServe({ storage, unfit }: NodeStatus): boolean {
  return storage !== undefined && unfit?.canServe !== false;
}

/** Whether the partition can rely on the node for its quorum at this moment. */
export function isAvailable(node: NodeStatus): boolean {
  return canServe(node) && !node.isCutOff && !node.isLinkStalled;
}

/** The lasting problems. One fault usually affects many partitions, so each is listed once. */
export function fitnessProblems(status: ClusterStatus): FitnessProblem[] {
  const found = new Map<string, NodeProblem & { readonly partitions: readonly number[] }>();
  for (const partition of status.partitions) {
    const ofNodes = partition.nodes.flatMap((node) => [...ownProblem(node, status), ...linkProblem(node, partition)]);
    const ofLinks = brokenLinkTexts(partition.nodes.filter(isAvailable)).map((message) => ({
      message,
      remedy: LINK_REMEDY,
      canServe: true,
      forMs: 0,
    }));
    for (const problem of [...ofNodes, ...ofLinks]) {
      const { partitions = [], forMs = 0 } = found.get(problem.message) ?? {};
      found.set(problem.message, { ...problem, forMs: Math.max(forMs, problem.forMs), partitions: [...partitions, partition.partition] });
    }
  }
  return [...found.values()].map(({ message, remedy, canServe, forMs, partitions }) => {
    const where = partitions.length < status.partitions.length ? ` in partition ${partitions.join(', ')}` : '';
    const duration = forMs > 0 ? ` (unfit for ${timeAmount(forMs)})` : '';
    return { message: `${message}${where}${duration}`, remedy, canServe };
  });
}

interface NodeProblem extends FitnessProblem {
  /** 0 if the duration is unknown. */
  readonly forMs: number;
}

function ownProblem({ id, unfit, storage }: NodeStatus, { clocks }: ClusterStatus): NodeProblem[] {
  // The message about an unreachable node includes its reason.
  if (!isLasting(unfit) || storage === undefined) return [];
  // These two have messages with the free space and the skew.
  if (storage?.isFull || (unfit.reason === 'wrong-clock' && clocks?.differences.some(({ node }) => node === id))) return [];
  if (unfit.reason === 'unreachable-archive' && storage?.archive?.failure !== undefined) return [];
  return [{ ...unfit, message: `${id} ${unfitText(unfit)}`, remedy: unfitRemedy(unfit) }];
}

function linkProblem(node: NodeStatus, partition: PartitionStatus): NodeProblem[] {
  const message = stalledLinkText(node, partition);
  const isMomentary = node.unfit !== undefined && !isLasting(node.unfit);
  return message === undefined || isMomentary ? [] : [{ message, remedy: LINK_REMEDY, canServe: false, forMs: 0 }];
}

/** `undefined` if the link works, or if one of its ends already reports that the fault is its own. */
function stalledLinkText({ id, isLinkStalled }: NodeStatus, { leader, nodes }: PartitionStatus): string | undefined {
  const isExplained = nodes.some((end) => [id, leader].includes(end.id) && end.unfit?.reason === 'stalled-network');
  return isLinkStalled && !isExplained ? `${id} has a stalled link to the leader ${leader}` : undefined;
}

/** Describes each broken link among these nodes once. */
export function brokenLinkTexts(nodes: readonly NodeStatus[]): string[] {
  return nodes.flatMap(({ id, brokenLinks = [] }) =>
    nodes.filter((peer) => id < peer.id && brokenLinks.includes(peer.id)).map((peer) => `${id} has a broken link to ${peer.id}`),
  );
}

/** Whether a partition with a leader commits nothing. A leader that cannot admit transactions still has its quorum. */
export function isBlocked({ blocked, committed, leader, nodes }: PartitionStatus): boolean {
  if (blocked !== undefined) return true;
  const unfit = nodes.find(({ id }) => id === leader)?.unfit;
  if (committed === undefined || unfit === undefined) return false;
  const hasSuccessor = nodes.some((node) => node.role !== 'learner' && isAvailable(node));
  if (unfit.reason === 'missing-keys' || unfit.missingKeys !== undefined) return !hasSuccessor || isLasting(unfit);
  // A lagging leader still commits, and `blocked` covers full disks.
  return !unfit.canServe && !['lagging', 'full-disk'].includes(unfit.reason) && !hasSuccessor && isLasting(unfit);
}

/** Why a partition with a leader commits nothing. It names a disk or the network only if a node reports that fault. */
export function blockedText(partition: PartitionStatus): string {
  if (partition.blocked === 'no-space') return 'too few voters have free disk space';
  const causes = partition.nodes
    .filter(({ role }) => role !== 'learner')
    .flatMap((node) => stalledLinkText(node, partition) ?? (node.unfit?.canServe === false ? `${node.id} ${unfitText(node.unfit)}` : []));
  return causes.join(', ') || 'a majority does not acknowledge writes, because of the network or the disks';
}
