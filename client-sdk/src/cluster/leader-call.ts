// Unary calls to one particular node, usually the leader. Finds that node, follows its redirects, and retries until the
// deadline.

import type { WireRefusal } from '../../protocol/codec-parts.ts';
import type { ServerHello } from '../../protocol/hello.ts';
import { LedgerlineError } from '../api/errors.ts';
import { type CallScope, READ_RETRY } from './call-scope.ts';
import { ATTEMPT_MS, type Cluster, LEADER_POLL_MS } from './cluster.ts';
import { isDenied, isForbidden, type NodeConnection, TransportError, type UnaryMethod } from './connection.ts';
import { overloadOf } from './diagnosis.ts';
import { hasBetterNode } from './node-choice.ts';
import { Timer } from './timer.ts';
import { within } from './within.ts';

/**
 * Each attempt has a longer timeout, up to this multiple of `ATTEMPT_MS`. Frequent retries do not help a slow disk.
 * Attempts that fail slowly double it without a limit, so that any deadline that exceeds the work by enough is met.
 */
const TIMEOUT_FACTOR_MAX = 4;
/**
 * A write that was temporarily rejected is not retried with less time left than this. If the deadline interrupted that
 * attempt, the outcome would become unknown.
 */
const LAST_ATTEMPT_MS = 100;
/** An attempt that would time out this close to the deadline, in milliseconds, runs until the deadline instead. */
const FINAL_STRETCH_MS = 250;

/**
 * Calls that require a particular role, for which FORBIDDEN is final. All other calls are open to every role except
 * scoped, so they are retried: that node is misconfigured, or the certificate has expired and may soon be replaced.
 */
const PRIVILEGED: readonly UnaryMethod[] = ['resolve', 'changeMembers', 'takeSnapshot', 'transferLeadership', 'finalizeUpgrade', 'replay'];

/** Calls that have the same result on any leader, so that a pending attempt can be abandoned for a new leader. */
const REPEATABLE: readonly UnaryMethod[] = ['lookup', 'resolve', 'committedOffset', 'digestAt', 'readState'];

export interface LeaderCall<T> {
  readonly method: UnaryMethod;
  /** `waitFactor` multiplies any time that the request allows the node. It doubles after each slow attempt. */
  readonly request: (waitFactor: number) => Buffer;
  readonly decode: (bytes: Buffer) => { readonly hello: ServerHello | undefined; readonly answer: T };
  /** Whether an attempt that gets no response may have written something. */
  readonly writes: boolean;
  /** The only node that may serve the call. */
  readonly node?: string | undefined;
  /** Any node may serve the call. */
  readonly isForAnyNode?: boolean;
  /** One attempt may use the whole deadline. */
  readonly isLong?: true;
  /** The timeout of the first attempt. Default: `ATTEMPT_MS`. */
  readonly attemptMs?: number | undefined;
  /** The text that follows the node id in an OVERLOADED error message. Default: `could not respond in time`. */
  readonly busy?: string;
  /** The hint of that OVERLOADED error. */
  readonly busyHint?: string | undefined;
  /** The response to assume if the node lacks the protocol version of this call. The node stays usable for others. */
  readonly versionSkew?: WireRefusal | undefined;
  /** For a call that writes: whether this response confirms that the attempt wrote nothing. */
  readonly wroteNothing?: (answer: T) => boolean;
}

interface Tagged {
  readonly kind: string;
}

/** Returns the leader's response. Transient rejections are retried, and final ones are returned. */
export async function callLeader<T extends Tagged>(
  cluster: Cluster,
  scope: CallScope,
  call: LeaderCall<T | WireRefusal>,
): Promise<T | WireRefusal> {
  return callNode(cluster, scope, call, () => cluster.findLeader(scope.partition));
}

/** Like `callLeader`, but `choose` selects the node for each attempt. */
export async function callNode<T extends Tagged>(
  cluster: Cluster,
  scope: CallScope,
  call: LeaderCall<T | WireRefusal>,
  choose: () => Promise<NodeConnection | undefined>,
): Promise<T | WireRefusal> {
  for (let failures = 0, waitFactor = 1; ; failures++) {
    if (failures > 0) await scope.backoff(failures);
    if (call.writes && scope.lastBusy !== undefined && scope.remainingMs < LAST_ATTEMPT_MS)
      throw scope.failure(scope.lastBusy.code, scope.lastBusy.message);
    // Leader discovery may outlast the deadline of the call.
    const connection = await within(choose, { signal: scope.ended });
    scope.check();
    const replaced = cluster.replaced();
    if (replaced !== undefined) throw scope.failure(replaced.code, replaced.message);
    if (connection === undefined) {
      // The overloaded node is gone, so its rejection no longer explains the delay.
      scope.lastBusy = undefined;
      continue;
    }
    const timeoutFactor = Math.max(waitFactor, Math.min(failures + 1, TIMEOUT_FACTOR_MAX));
    const startedAt = performance.now();
    const answer = await attempt(cluster, { scope, connection, call, timeoutFactor, waitFactor });
    if (answer !== undefined) return answer;
    if (performance.now() - startedAt > (waitFactor * ATTEMPT_MS) / 2) waitFactor *= 2;
  }
}

interface Attempt<T> {
  readonly scope: CallScope;
  readonly connection: NodeConnection;
  readonly call: LeaderCall<T | WireRefusal>;
  readonly timeoutFactor: number;
  readonly waitFactor: number;
}

/** Returns `undefined` after no response or a transient rejection. Throws if the call cannot continue. */
async function attempt<T extends Tagged>(cluster: Cluster, options: Attempt<T>): Promise<T | WireRefusal | undefined> {
  const { scope, connection, call, timeoutFactor } = options;
  const wasInDoubt = scope.isInDoubt;
  scope.attempts++;
  scope.isInDoubt ||= call.writes;
  const attemptTimeoutMs = (call.attemptMs ?? ATTEMPT_MS) * timeoutFactor;
  // The scope's signal ends the last attempt. A timeout would mark a healthy node as failing, for all calls.
  const isLast = call.isLong || scope.remainingMs < attemptTimeoutMs + FINAL_STRETCH_MS;
  const timeoutMs = isLast ? scope.remainingMs + ATTEMPT_MS : attemptTimeoutMs;
  try {
    const { hello, answer } = call.decode(await send(cluster, options, timeoutMs));
    const { node } = cluster.learnHello(connection, hello);
    if (call.node !== undefined && node !== call.node)
      throw new TransportError(connection.address, `node ${node} responds at this address, not ${call.node}`);
    if (!isRefusal(answer)) {
      if (call.wroteNothing?.(answer)) scope.isInDoubt = wasInDoubt;
      return answer;
    }
    scope.lastBusy = busyOf(answer, node, call);
    if (answer.outcome === 'none') scope.isInDoubt = wasInDoubt;
    return isFinal(cluster, answer, { partition: scope.partition, node }) ? answer : undefined;
  } catch (cause) {
    if (call.versionSkew !== undefined && cause instanceof TransportError && cause.code === 'VERSION_SKEW') return call.versionSkew;
    const isWrongCluster = cause instanceof TransportError && cause.code === 'WRONG_CLUSTER';
    const isInvalid = cause instanceof TransportError && cause.isInvalid;
    if (isForbidden(cause) || isWrongCluster || isInvalid) scope.isInDoubt = wasInDoubt;
    if (isForbidden(cause) && (PRIVILEGED.includes(call.method) || isDenied(cause))) {
      scope.lastFailure = cause;
      throw scope.failure('FORBIDDEN', cause.message);
    }
    // The node may be hung. Probes detect that and find the new leader, even if every caller stops waiting first.
    if (scope.isOver) cluster.probe();
    scope.check();
    scope.lastFailure = cause;
    scope.lastBusy = call.writes ? undefined : overloadOf(cause);
    cluster.suspect(scope.partition, connection);
    cluster.noteFailure(connection, cause);
    if (cause instanceof LedgerlineError && cause.code === 'VERSION_SKEW') throw scope.failure(cause.code, cause.message);
    if (isInvalid) throw scope.failure('INVALID', cause.message);
    return undefined;
  }
}

/**
 * A retry has a long timeout, so it also ends when its node is replaced as the leader, or cannot serve a read that
 * another node can. Rejects with TransportError.
 */
function send<T>(cluster: Cluster, options: Attempt<T>, timeoutMs: number): Promise<Buffer> {
  const { scope, connection, call, timeoutFactor, waitFactor } = options;
  const { partition } = scope;
  const { method, node } = call;
  const request = call.request(waitFactor);
  const followsLeader = timeoutFactor > 1 && node === undefined && REPEATABLE.includes(method) && connection === cluster.leader(partition);
  const followsFitNodes = waitFactor > 1 && call.isForAnyNode === true;
  if (!followsLeader && !followsFitNodes) return connection.unary(method, request, { timeoutMs, signal: scope.ended });
  const replaced = new AbortController();
  const poll = (): void => {
    if (followsFitNodes ? hasBetterNode(cluster, partition, connection) : cluster.hasNewLeader(partition, connection)) replaced.abort();
  };
  const timer = new Timer(poll, LEADER_POLL_MS / 2, { repeats: true });
  const signal = AbortSignal.any([scope.signal, replaced.signal]);
  return connection.unary(method, request, { timeoutMs, signal }).finally(() => timer.stop());
}

function busyOf({ code, detail }: WireRefusal, node: string, call: Pick<LeaderCall<unknown>, 'busy' | 'busyHint'>): CallScope['lastBusy'] {
  if (code === 'NO_SPACE') return { code, message: detail ?? `the disk of ${node} is full` };
  if (code !== 'OVERLOADED') return undefined;
  return { code, message: detail ?? `${node} ${call.busy ?? 'could not respond in time'}`, hint: call.busyHint ?? READ_RETRY };
}

function isRefusal(answer: Tagged): answer is WireRefusal {
  return answer.kind === 'refused';
}

/** Whether a retry would get the same rejection. Also records any redirect to another leader. */
function isFinal(cluster: Cluster, refusal: WireRefusal, from: { readonly partition: number; readonly node: string }): boolean {
  switch (refusal.code) {
    case 'NOT_LEADER':
    case 'LEADERSHIP_LOST':
    case 'SHUTTING_DOWN':
      cluster.notLeader(from.partition, from.node, refusal.leader);
      return false;
    case 'OVERLOADED':
    case 'NO_SPACE':
      return false;
    default:
      return true;
  }
}
