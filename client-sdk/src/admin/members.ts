// Implements `members()`, from the descriptions of all nodes, and `changeMembers()`. The server validates each change.

import type { DescribeResponse, PartitionDescription, WireMembership } from '../../protocol/codec-describe.ts';
import type { ChangeMembersAnswer, WireMembersChange, WireMembersRefusal, WireMembersRefusalCode } from '../../protocol/codec-members.ts';
import { decodeChangeMembersResponse, encodeChangeMembersRequest } from '../../protocol/codec-members.ts';
import type { IntendedSet, Member } from '../../protocol/types/members.ts';
import type { CallOptions, ErrorCode } from '../api/api.ts';
import type { ClusterMembers, MembersChange, MembersChanged, NewMember, PartitionMembers } from '../api/api-members.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { checkRecord, shown } from '../input/arguments.ts';
import { refusalError } from '../submit/refusal-errors.ts';
import { isResponding } from './partition-health.ts';

/** The log of this partition stores the intended membership. */
const FIRST_PARTITION = 1;
/** The minimum timeout of one attempt. */
const ATTEMPT_MS = 5_000;
/**
 * The leader first contacts a new or moved node, and waits for it as long as the attempt allows. Such an attempt gets
 * this share of the remaining time, which leaves some for a retry if the leader hangs.
 */
const PROBE_SHARE = 0.75;
/**
 * A blocked change is not retried with less time left than this. If the deadline interrupted that attempt, the outcome
 * would become unknown.
 */
const LAST_ATTEMPT_MS = 50;
const UNKNOWN_HINT = 'the intended set may have changed, or may still change: check `members()`, and repeat the call, which is idempotent';

/** Queries all nodes. Rejects with UNREACHABLE if none responds. */
export async function clusterMembers(context: ClientContext, options: CallOptions): Promise<ClusterMembers> {
  const { cluster } = context;
  return withScope(context, { ...options, partition: FIRST_PARTITION }, async (scope) => {
    const described = await cluster.describeAll();
    scope.check();
    const answers = described.filter((answer) => answer !== undefined);
    const authority = viewOf(answers, FIRST_PARTITION)?.answer;
    if (authority === undefined) throw cluster.replaced() ?? scope.failure('UNREACHABLE', 'no node responded');
    const intended = sorted(authority.intended);
    const members = authority.members.map((member) => ({ ...member })).sort((left, right) => (left.id < right.id ? -1 : 1));
    const partitions = authority.partitions.flatMap(({ partition }) => {
      const view = viewOf(answers, partition);
      return view === undefined ? [] : [withFitness(partitionMembers(view, intended, members), answers)];
    });
    return { intended, members, partitions, stragglers: partitions.filter(({ isConverged }) => !isConverged) };
  });
}

function sorted({ voters, learners }: IntendedSet): IntendedSet {
  return { voters: [...voters].sort(), learners: [...learners].sort() };
}

interface View {
  readonly answer: DescribeResponse;
  readonly partition: PartitionDescription;
}

/** Selects the description from the leader with the highest term, or else from the node that has applied the most. */
function viewOf(answers: readonly DescribeResponse[], number: number): View | undefined {
  let best: View | undefined;
  for (const answer of answers) {
    const partition = answer.partitions.find((candidate) => candidate.partition === number);
    if (partition !== undefined && (best === undefined || isBetter(partition, best.partition))) best = { answer, partition };
  }
  return best;
}

function isBetter(one: PartitionDescription, other: PartitionDescription): boolean {
  const [leads, otherLeads] = [one.role === 'leader', other.role === 'leader'];
  if (leads !== otherLeads) return leads;
  return leads ? one.term > other.term : one.appliedIndex > other.appliedIndex;
}

function partitionMembers({ answer, partition }: View, intended: IntendedSet, known: readonly Member[]): PartitionMembers {
  const { membership, followers } = partition;
  const { voters, outgoing, learners, index, isCommitted } = membership;
  const leader = partition.role === 'leader' ? (answer.hello?.node ?? '') : '';
  const own = { id: leader, matchIndex: partition.lastIndex, isActive: true };
  const { missing, leaving } = difference(membership, intended, known);
  const isAsIntended = missing.length === 0 && leaving.length === 0 && outgoing.length === 0;
  return {
    partition: partition.partition,
    leader,
    voters,
    outgoing,
    learners,
    index,
    isCommitted,
    lastIndex: leader === '' ? 0 : partition.lastIndex,
    progress:
      leader === '' ? [] : [own, ...followers.map((one) => ({ id: one.id, matchIndex: one.matchIndex, isActive: isResponding(one) }))],
    isConverged: isAsIntended && isCommitted && leader !== '',
    missing,
    leaving,
  };
}

/** Adds each member's own verdict to the progress that the leader reports. */
function withFitness(members: PartitionMembers, answers: readonly DescribeResponse[]): PartitionMembers {
  const progress = members.progress.map((member) => {
    const own = answers.find(({ hello }) => hello?.node === member.id);
    const unfit = own?.partitions.find(({ partition }) => partition === members.partition)?.unfit;
    return unfit === undefined ? member : { ...member, unfit };
  });
  return { ...members, progress };
}

function difference(current: WireMembership, intended: IntendedSet, known: readonly Member[]) {
  const isSame = (id: string): boolean => identityOf(current.members, id) === identityOf(known, id);
  const missing = [
    ...intended.voters.filter((id) => !current.voters.includes(id) || !isSame(id)),
    ...intended.learners.filter((id) => !current.learners.includes(id) || !isSame(id)),
  ];
  const all = new Set([...current.voters, ...current.outgoing, ...current.learners]);
  const leaving = [...all].filter((id) => !intended.voters.includes(id) && !intended.learners.includes(id));
  return { missing: missing.sort(), leaving: leaving.sort() };
}

/** The incarnation and addresses of a member, as one comparable string. */
function identityOf(members: readonly Member[], id: string): string | undefined {
  const member = members.find((one) => one.id === id);
  return member === undefined ? undefined : [member.incarnation, member.peerAddress, member.clientAddress].join();
}

/** Sends a change to the leader of partition 1. While an earlier change is in progress, retries until the deadline. */
export async function changeMembers(context: ClientContext, change: MembersChange, options: CallOptions): Promise<MembersChanged> {
  const { cluster } = context;
  const wire = checkChange(change);
  return withScope(context, { ...options, partition: FIRST_PARTITION }, async (scope) => {
    scope.unknownHint = UNKNOWN_HINT;
    const request = () => encodeChangeMembersRequest({ hello: cluster.hello(), change: wire });
    const before = await membersBefore(cluster);
    scope.check();
    for (let failures = 1; ; failures++) {
      const answer = await callLeader<Exclude<ChangeMembersAnswer, { kind: 'refused' }>>(cluster, scope, {
        method: 'changeMembers',
        request,
        decode: decodeChangeMembersResponse,
        writes: true,
        wroteNothing: (answer) => answer.kind === 'members-refused' || (answer.kind === 'members-changed' && !answer.changed),
        attemptMs:
          wire.kind === 'promote' || wire.kind === 'remove'
            ? ATTEMPT_MS
            : Math.max(ATTEMPT_MS, Math.floor(PROBE_SHARE * scope.remainingMs)),
      });
      if (answer.kind === 'refused') throw refusalError(scope, answer);
      if (answer.kind === 'members-changed') {
        // An attempt without a response may have made the change, if the membership differed before this call.
        const isOwnChange = scope.isInDoubt && before !== undefined && !isApplied(wire, before);
        return { changed: answer.changed || isOwnChange, intended: sorted(answer.intended) };
      }
      if (answer.code !== 'CHANGE_UNDER_WAY') throw membersError(scope, answer);
      await waitForPendingChange(scope, failures, answer);
    }
  });
}

type Before = Pick<DescribeResponse, 'intended' | 'members'>;

/** The membership according to the leader, or `undefined` if no leader is reachable. */
async function membersBefore(cluster: Cluster): Promise<Before | undefined> {
  const leader = await cluster.findLeader(FIRST_PARTITION);
  return leader === undefined ? undefined : cluster.describe(leader).catch(() => undefined);
}

/** Whether the membership already reflects the change. */
function isApplied(change: MembersChange, { intended: { voters, learners }, members }: Before): boolean {
  const isIntended = (id: string) => voters.includes(id) || learners.includes(id);
  if (change.kind === 'add') return isIntended(change.id);
  if (change.kind === 'promote') return voters.includes(change.id);
  if (change.kind === 'update')
    return members.some(
      ({ id, peerAddress, clientAddress }) =>
        id === change.id && peerAddress === change.peerAddress && clientAddress === change.clientAddress,
    );
  return !isIntended(change.id) && (change.kind === 'remove' || isIntended(change.by.id));
}

/** Backs off while another change is in progress. Rejects with that reason instead of DEADLINE. */
async function waitForPendingChange(scope: CallScope, failures: number, refusal: WireMembersRefusal): Promise<void> {
  try {
    await scope.backoff(failures);
  } catch (cause) {
    throw LedgerlineError.is(cause) && cause.code === 'ABORTED' ? cause : membersError(scope, refusal);
  }
  if (scope.remainingMs < LAST_ATTEMPT_MS) throw membersError(scope, refusal);
}

/**
 * Maps the server's codes to the SDK's. Two are renamed, because in the SDK, NO_QUORUM and UNREACHABLE apply to the
 * whole cluster.
 */
const CODES: Readonly<Record<WireMembersRefusalCode, ErrorCode>> = {
  CHANGE_UNDER_WAY: 'CHANGE_UNDER_WAY',
  NO_QUORUM: 'QUORUM_AT_RISK',
  UNKNOWN_MEMBER: 'UNKNOWN_MEMBER',
  ALREADY_A_MEMBER: 'ALREADY_A_MEMBER',
  ID_USED: 'ID_USED',
  LAST_VOTER: 'LAST_VOTER',
  TOO_MANY_MEMBERS: 'TOO_MANY_MEMBERS',
  UNREACHABLE: 'MEMBER_UNREACHABLE',
  ALREADY_FORMED: 'ALREADY_FORMED',
};

function membersError(scope: CallScope, { code, detail }: WireMembersRefusal): LedgerlineError {
  return scope.failure(CODES[code], detail || `the change was refused: ${CODES[code]}`);
}

/** Validates the shape of a change and fills in defaults. The node validates ids and addresses. */
function checkChange(change: MembersChange): WireMembersChange {
  checkRecord(change, 'the change');
  switch (change.kind) {
    case 'add':
      return { kind: 'add', ...checkNew(change) };
    case 'update':
      return { kind: 'update', ...checkNew(change) };
    case 'promote':
      return { kind: 'promote', id: checkText(change.id, 'the id') };
    case 'remove':
      return { kind: 'remove', id: checkText(change.id, 'the id'), force: checkForce(change.force ?? false) };
    case 'replace':
      return { kind: 'replace', id: checkText(change.id, 'the id'), by: checkNew(change.by) };
    default:
      throw invalid('the kind of a change must be add, update, promote, remove or replace');
  }
}

/** `force` disables a safety check, so a truthy value other than `true` is rejected. */
function checkForce(force: boolean): boolean {
  if (typeof force !== 'boolean') throw invalid(`force: expected true or false, found ${shown(force)}`);
  return force;
}

function checkNew(member: NewMember): NewMember {
  const { id, peerAddress, clientAddress } = checkRecord(member, 'the new node');
  return {
    id: checkText(id, 'the id'),
    peerAddress: checkText(peerAddress, 'the peer address'),
    clientAddress: checkText(clientAddress, 'the client address'),
  };
}

function checkText(text: string, what: string): string {
  if (typeof text !== 'string' || text === '') throw invalid(`${what} is missing`);
  return text;
}
