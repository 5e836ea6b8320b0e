// Unary calls that one node must answer, mostly the leader. Finds that node, asks it, follows its hints, and tries
// again until the time of the call is over.

import { invalid, LedgerlineError } from '../api/errors.ts';
import type { ServerHello } from '../codec/hello.ts';
import type { WireRefusal } from '../codec/messages.ts';
import { aborted } from './backoff.ts';
import { type CallScope, READ_AGAIN } from './call-scope.ts';
import { ATTEMPT_MS, type Cluster } from './cluster.ts';
import { isForbidden, type NodeConnection, TransportError, type UnaryMethod } from './connection.ts';

/**
 * Each attempt waits longer than the one before, at most so many times `ATTEMPT_MS`. More questions do not help a slow
 * disk.
 */
const PATIENCE_MAX = 4;
/**
 * A write that was refused for now is not sent again with less time left than this, milliseconds. If its last attempt
 * were cut off, nobody would know whether it wrote something.
 */
const LAST_ATTEMPT_MS = 100;
/** An attempt that would time out this close to the deadline, in milliseconds, runs until the deadline instead. */
const FINAL_STRETCH_MS = 250;

/**
 * Not for every client: another attempt would be refused, too. Whoever was let in may make all other calls, at any
 * node. If one of those is refused, the node is wrong, or the certificate has ended and can be replaced.
 */
const PRIVILEGED: readonly UnaryMethod[] = ['resolve', 'changeMembers', 'takeSnapshot', 'transferLeadership'];

export interface LeaderCall<T> {
  readonly method: UnaryMethod;
  readonly request: () => Buffer;
  readonly decode: (bytes: Buffer) => { readonly hello: ServerHello | undefined; readonly answer: T };
  /** If an attempt gets no answer, it may have written something. */
  readonly writes: boolean;
  /** Nobody but this node may answer. */
  readonly node?: string | undefined;
  /** One attempt may take all of the call's time. */
  readonly isLong?: true;
  /** The first attempt may take so long, milliseconds; `ATTEMPT_MS` by default. */
  readonly attemptMs?: number;
  /** What the error says of a node that did not answer in time. Default: `could not answer in time`. */
  readonly busy?: string;
  /** The hint of that error. */
  readonly busyHint?: string | undefined;
  /** Of a call that writes: whether this answer says that the attempt wrote nothing. */
  readonly wroteNothing?: (answer: T) => boolean;
}

interface Kinded {
  readonly kind: string;
}

/** The leader's answer. Refusals that another attempt can overcome are retried; others are returned. */
export async function callLeader<T extends Kinded>(
  cluster: Cluster,
  scope: CallScope,
  call: LeaderCall<T | WireRefusal>,
): Promise<T | WireRefusal> {
  return callNode(cluster, scope, call, () => cluster.findLeader(scope.partition));
}

/** The same of the node that `choose` gives for each attempt. */
export async function callNode<T extends Kinded>(
  cluster: Cluster,
  scope: CallScope,
  call: LeaderCall<T | WireRefusal>,
  choose: () => Promise<NodeConnection | undefined>,
): Promise<T | WireRefusal> {
  for (let failures = 0; ; failures++) {
    if (failures > 0) await scope.backoff(failures);
    if (call.writes && scope.lastBusy !== undefined && scope.remainingMs < LAST_ATTEMPT_MS)
      throw scope.failure(scope.lastBusy.code, scope.lastBusy.message);
    // A search for the leader may last longer than the call.
    const connection = await Promise.race([choose(), aborted(scope.signal)]);
    scope.check();
    const replaced = cluster.replaced();
    if (replaced !== undefined) throw scope.failure(replaced.code, replaced.message);
    if (connection === undefined) {
      // The node that was busy is gone, so its refusal no longer explains the delay.
      scope.lastBusy = undefined;
      continue;
    }
    const answer = await attempt(cluster, { scope, connection, call, patience: Math.min(failures + 1, PATIENCE_MAX) });
    if (answer !== undefined) return answer;
  }
}

interface Attempt<T> {
  readonly scope: CallScope;
  readonly connection: NodeConnection;
  readonly call: LeaderCall<T | WireRefusal>;
  readonly patience: number;
}

/** `undefined`: no answer, or refused for now. Throws when the call cannot go on. */
async function attempt<T extends Kinded>(cluster: Cluster, options: Attempt<T>): Promise<T | WireRefusal | undefined> {
  const { scope, connection, call, patience } = options;
  const wasUnsettled = scope.isUnsettled;
  scope.attempts++;
  scope.isUnsettled ||= call.writes;
  const patienceMs = (call.attemptMs ?? ATTEMPT_MS) * patience;
  // The scope's signal ends the last attempt. A timeout would mark a healthy node as failing, for all calls.
  const isLast = call.isLong || scope.remainingMs < patienceMs + FINAL_STRETCH_MS;
  const timeoutMs = isLast ? scope.remainingMs + ATTEMPT_MS : patienceMs;
  try {
    const { hello, answer } = call.decode(await connection.unary(call.method, call.request(), { timeoutMs, signal: scope.signal }));
    const { node } = cluster.learnHello(connection, hello);
    if (call.node !== undefined && node !== call.node)
      throw new TransportError(connection.address, `node ${node} answers here, not ${call.node}`);
    if (!isRefusal(answer)) {
      if (call.wroteNothing?.(answer)) scope.isUnsettled = wasUnsettled;
      return answer;
    }
    scope.lastBusy = busyOf(answer, node, call);
    if (answer.outcome === 'none') scope.isUnsettled = wasUnsettled;
    return isFinal(cluster, answer, { partition: scope.partition, node }) ? answer : undefined;
  } catch (cause) {
    const isOfOtherCluster = cause instanceof TransportError && cause.code === 'WRONG_CLUSTER';
    if (isForbidden(cause) || isOfOtherCluster) scope.isUnsettled = wasUnsettled;
    if (isForbidden(cause) && PRIVILEGED.includes(call.method)) throw scope.failure('FORBIDDEN', cause.message);
    // The node may hang. Probes find that out, and find its successor, even if every call has a short deadline.
    if (scope.hasExpired) cluster.probe();
    scope.check();
    scope.lastFailure = cause;
    scope.lastBusy = undefined;
    cluster.suspect(scope.partition, connection);
    cluster.noteFailure(connection, cause);
    if (cause instanceof LedgerlineError && cause.code === 'VERSION_SKEW') throw cause;
    if (cause instanceof TransportError && cause.isInvalid) throw invalid(cause.message);
    return undefined;
  }
}

function busyOf({ code, detail }: WireRefusal, node: string, call: Pick<LeaderCall<unknown>, 'busy' | 'busyHint'>): CallScope['lastBusy'] {
  if (code === 'NO_SPACE') return { code, message: detail ?? `the disk of ${node} is full` };
  if (code !== 'OVERLOADED') return undefined;
  return { code, message: detail ?? `${node} ${call.busy ?? 'could not answer in time'}`, hint: call.busyHint ?? READ_AGAIN };
}

function isRefusal(answer: Kinded): answer is WireRefusal {
  return answer.kind === 'refused';
}

/** Whether another attempt would get the same answer. */
function isFinal(cluster: Cluster, refusal: WireRefusal, from: { readonly partition: number; readonly node: string }): boolean {
  switch (refusal.code) {
    case 'NOT_LEADER':
    case 'LEADERSHIP_LOST':
    case 'SHUTTING_DOWN':
      cluster.notLeader(from.partition, from.node, refusal.leader);
      return false;
    case 'OVERLOADED':
    case 'NO_SPACE':
    case 'SEEN_AHEAD':
      return false;
    default:
      return true;
  }
}
