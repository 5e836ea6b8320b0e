// `ledgerline can-stop`: whether the cluster can do without a node now, and per partition why not. It asks only what
// nodes of every version answer, so it also serves while they are updated one by one.
import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterMembers, ClusterStatus, NodeStatus, PartitionMembers } from '@ledgerline/client';
import type { ClientFlags } from '../shared/client-settings.ts';
import { type Context, withClient } from '../shared/context.ts';
import { CommandError, EXIT, type ExitCode } from '../shared/exit.ts';
import { BLOCKED } from './status.ts';

/**
 * Under load a follower always lacks the newest entries. It counts if within so many milliseconds it has applied what
 * any node had applied at first. If it needs longer, clients would notice that they wait for it.
 */
const CATCH_UP_MS = 300;
/** Milliseconds between two looks. */
const POLL_MS = 50;

type PartitionStatus = ClusterStatus['partitions'][number];

export interface CanStopArguments extends ClientFlags {
  readonly node: string;
}

/** A voter that would be needed, and does not count. */
export interface MissingVoter {
  readonly id: string;
  /** How many entries it lacks; `null` if it does not answer this command, or its leader. */
  readonly lag: number | null;
  /** Its disk is full, so it takes no further entries. */
  readonly isFull: boolean;
}

/** Why a partition cannot do without the node. */
export interface StopHindrance {
  readonly partition: number;
  readonly missing: readonly MissingVoter[];
  readonly reason: string;
}

/** Exit 0 if it can be stopped, 1 if not now, 4 if nothing commits anyway. */
export async function runCanStop(args: CanStopArguments, context: Context): Promise<ExitCode> {
  const { node } = args;
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const look = async () => ({ members: await ledger.members({ signal }), status: await ledger.status({ signal }) });
    let now = await look();
    checkMember(node, now.members);
    const goals = now.status.partitions.map(({ nodes }) => Math.max(0, ...nodes.map(({ applied }) => applied)));
    const end = performance.now() + CATCH_UP_MS;
    let hindrances = stopHindrances({ node, goals, ...now });
    while (hindrances.length > 0 && performance.now() < end) {
      await delay(POLL_MS, undefined, { signal });
      now = await look();
      hindrances = stopHindrances({ node, goals, ...now });
    }
    render.document({ node, canStop: hindrances.length === 0, partitions: hindrances }, () =>
      hindrances.length === 0
        ? `${node} can be stopped`
        : [`${node} must run on`, ...hindrances.map(({ partition, reason }) => `partition ${partition}: ${reason}`)].join('\n'),
    );
    if (hindrances.length === 0) return EXIT.ok;
    return now.status.partitions.some(({ committed }) => committed === undefined) ? EXIT.noQuorum : EXIT.failed;
  });
}

function checkMember(node: string, { members }: ClusterMembers): void {
  if (members.some(({ id }) => id === node)) return;
  throw new CommandError(`there is no node ${node}: the nodes are ${members.map(({ id }) => id).join(', ')}`, {
    exit: EXIT.usage,
    code: 'UNKNOWN_NODE',
    hint: 'name a node as `ledgerline members list` does',
  });
}

/** Pure. `goals`: by partition, what a voter must have applied to count. */
export function stopHindrances(options: {
  readonly node: string;
  readonly members: ClusterMembers;
  readonly status: ClusterStatus;
  readonly goals: readonly number[];
}): StopHindrance[] {
  const { node, members, status, goals } = options;
  return status.partitions.flatMap((partition, at) => {
    const membership = members.partitions.find((one) => one.partition === partition.partition);
    if (membership === undefined) return [{ partition: partition.partition, missing: [], reason: 'no node knows its members' }];
    return hindranceOf({ node, partition, membership, goal: goals[at] ?? 0 });
  });
}

function hindranceOf(options: {
  readonly node: string;
  readonly partition: PartitionStatus;
  readonly membership: PartitionMembers;
  readonly goal: number;
}): StopHindrance[] {
  const { node, partition, membership, goal } = options;
  const { partition: number, leader, committed, blocked, nodes } = partition;
  const lagOf = (id: string): number | null => {
    const found = nodes.find((one) => one.id === id);
    const isCutOff = found?.isCutOff || membership.progress.some((one) => one.id === id && !one.isActive);
    return found?.storage === undefined || isCutOff ? null : Math.max(0, goal - found.applied);
  };
  const isFull = (id: string): boolean => nodes.find((one) => one.id === id)?.storage?.isFull === true;
  // While the members change, a majority of each set is needed.
  for (const voters of [membership.voters, membership.outgoing]) {
    const others = voters.filter((id) => id !== node);
    const missing = others.map((id) => ({ id, lag: lagOf(id), isFull: isFull(id) })).filter((one) => one.lag !== 0 || one.isFull);
    const left = others.length - missing.length;
    const needed = Math.floor(voters.length / 2) + 1;
    if (voters.length === 0 || left >= needed) continue;
    const why = missing.length === 0 ? '' : `: ${missing.map((voter) => missingText(voter, nodes)).join(', ')}`;
    const reason = `without ${node} there would be ${left} of ${voters.length} voters, and ${needed} are needed${why}`;
    return [{ partition: number, missing, reason }];
  }
  if (leader === '' || committed === undefined) return [{ partition: number, missing: [], reason: 'it has no leader now' }];
  if (blocked !== undefined) return [{ partition: number, missing: [], reason: `it commits nothing: ${BLOCKED[blocked]}` }];
  const canLead = nodes.some((one) => one.id !== node && membership.voters.includes(one.id) && lagOf(one.id) === 0 && isFitToLead(one));
  if (canLead) return [];
  return [{ partition: number, missing: [], reason: `no node but ${node} can lead: ledgerline status says what is wrong with the others` }];
}

function missingText({ id, lag, isFull }: MissingVoter, nodes: readonly NodeStatus[]): string {
  if (nodes.some((node) => node.id === id && node.isCutOff)) return `${id} does not answer its leader`;
  if (lag === null) return `${id} does not answer`;
  if (isFull) return `the disk of ${id} is full`;
  return `${id} lacks ${lag} ${lag === 1 ? 'entry' : 'entries'}`;
}

/** A full disk takes no transactions. A log that is damaged, or has an unclear end, keeps its node from leading. */
function isFitToLead({ role, storage }: NodeStatus): boolean {
  if (storage === undefined || storage.isFull) return false;
  const isWhole = storage.damagedRanges === 0 || storage.damage.every(({ to }) => to <= storage.snapshotIndex);
  return role === 'leader' || (storage.claim === undefined && isWhole);
}
