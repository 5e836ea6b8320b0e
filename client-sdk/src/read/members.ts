// Who belongs to the cluster, collected from what its nodes say at one moment; and changes of that. The server decides
// what a change means.
import type { CallOptions, ErrorCode } from '../api/api.ts';
import type {
  ClusterMembers,
  IntendedSet,
  Member,
  MembersChange,
  MembersChanged,
  NewMember,
  PartitionMembers,
} from '../api/api-members.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { decodeChangeMembersResponse, encodeChangeMembersRequest } from '../codec/codec-members.ts';
import type { DescribeResponse, PartitionDescription } from '../codec/messages.ts';
import type {
  ChangeMembersAnswer,
  WireMembersChange,
  WireMembership,
  WireMembersRefusal,
  WireMembersRefusalCode,
} from '../codec/messages-members.ts';
import { checkRecord, shown } from '../input/arguments.ts';
import { refusalError } from '../submit/submit-call.ts';

/** The intended set is in the log of this one. */
const FIRST_PARTITION = 1;
/** An attempt may take so long, milliseconds. The leader first asks the new node who it is. */
const ATTEMPT_MS = 5_000;
/**
 * A change that waits is not tried again with less time left than this, milliseconds. If its last attempt were cut off,
 * nobody would know whether it changed something.
 */
const LAST_ATTEMPT_MS = 50;
const UNKNOWN_HINT =
  'the intended set may have been changed, or be yet: look at `members()`, and make the same call again, which changes it once';

/** Asks all nodes. Rejects with UNREACHABLE if none answers. */
export async function clusterMembers(context: ClientContext, options: CallOptions): Promise<ClusterMembers> {
  const { cluster } = context;
  return withScope(context, { ...options, partition: FIRST_PARTITION }, async (scope) => {
    const described = await cluster.describeAll();
    scope.check();
    const answers = described.filter((answer) => answer !== undefined);
    const authority = viewOf(answers, FIRST_PARTITION)?.answer;
    if (authority === undefined) throw cluster.replaced() ?? scope.failure('UNREACHABLE', 'no node answered');
    const intended = sorted(authority.intended);
    const members = authority.members.map((member) => ({ ...member })).sort((left, right) => (left.id < right.id ? -1 : 1));
    const partitions = authority.partitions.flatMap(({ partition }) => {
      const view = viewOf(answers, partition);
      return view === undefined ? [] : [partitionMembers(view, intended, members)];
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

/** From the node that leads in the highest term. If none says that it leads: from the one that has applied most. */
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

function partitionMembers({ answer, partition }: View, intended: IntendedSet, book: readonly Member[]): PartitionMembers {
  const { membership, followers } = partition;
  const { voters, outgoing, learners, index, isCommitted } = membership;
  const leader = partition.role === 'leader' ? (answer.hello?.node ?? '') : '';
  const own = { id: leader, matchIndex: partition.lastIndex, isActive: true };
  const { missing, leaving } = difference(membership, intended, book);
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
    progress: leader === '' ? [] : [own, ...followers],
    isConverged: isAsIntended && isCommitted && leader !== '',
    missing,
    leaving,
  };
}

function difference(current: WireMembership, intended: IntendedSet, book: readonly Member[]) {
  const isSame = (id: string): boolean => placeOf(current.members, id) === placeOf(book, id);
  const missing = [
    ...intended.voters.filter((id) => !current.voters.includes(id) || !isSame(id)),
    ...intended.learners.filter((id) => !current.learners.includes(id) || !isSame(id)),
  ];
  const all = new Set([...current.voters, ...current.outgoing, ...current.learners]);
  const leaving = [...all].filter((id) => !intended.voters.includes(id) && !intended.learners.includes(id));
  return { missing: missing.sort(), leaving: leaving.sort() };
}

/** Which node has this id, and where it is. */
function placeOf(members: readonly Member[], id: string): string | undefined {
  const member = members.find((one) => one.id === id);
  return member === undefined ? undefined : [member.incarnation, member.peerAddress, member.clientAddress].join();
}

/**
 * Makes a change at the leader of partition 1. While an earlier change is under way, tries again until the time of the
 * call is over.
 */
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
        attemptMs: ATTEMPT_MS,
      });
      if (answer.kind === 'refused') throw refusalError(scope, answer);
      if (answer.kind === 'members-changed') {
        // An attempt without an answer may have made the change. Then the set was different before this call.
        const isOwn = scope.isUnsettled && before !== undefined && !isMade(wire, before);
        return { changed: answer.changed || isOwn, intended: sorted(answer.intended) };
      }
      if (answer.code !== 'CHANGE_UNDER_WAY') throw membersError(scope, answer);
      await waitForOther(scope, failures, answer);
    }
  });
}

type Before = Pick<DescribeResponse, 'intended' | 'members'>;

/** As the leader says; `undefined` if none can be asked now. */
async function membersBefore(cluster: Cluster): Promise<Before | undefined> {
  const leader = await cluster.findLeader(FIRST_PARTITION);
  return leader === undefined ? undefined : cluster.describe(leader).catch(() => undefined);
}

/** Whether everything is as the change wants it. */
function isMade(change: MembersChange, { intended: { voters, learners }, members }: Before): boolean {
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

/** Rejects with the reason for the wait, not with DEADLINE. */
async function waitForOther(scope: CallScope, failures: number, refusal: WireMembersRefusal): Promise<void> {
  try {
    await scope.backoff(failures);
  } catch (cause) {
    throw LedgerlineError.is(cause) && cause.code === 'ABORTED' ? cause : membersError(scope, refusal);
  }
  if (scope.remainingMs < LAST_ATTEMPT_MS) throw membersError(scope, refusal);
}

/**
 * The server's codes as those of the SDK. Two have another name there: in the SDK, NO_QUORUM and UNREACHABLE are about
 * the whole cluster.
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

/** The change with all fields present. The node checks ids and addresses, and answers INVALID. */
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
      throw invalid('a change is an add, an update, a promote, a remove or a replace');
  }
}

/** Only `true` disables this safety check. */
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
