// Reads the committed offset of a partition, or the applied offset of one node.

import { decodeCommittedOffsetResponse, encodeCommittedOffsetRequest } from '../../protocol/codec.ts';
import { decodeDescribeResponse, encodeDescribeRequest } from '../../protocol/codec-describe.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { refusalError } from '../submit/refusal-errors.ts';
import { nodeResponse } from './node-response.ts';

/** Returns the committed offset, confirmed by ReadIndex. With `node`, returns that node's applied offset. */
export function endOfLog(cluster: Cluster, scope: CallScope, node?: string): Promise<number> {
  return node === undefined ? readIndex(cluster, scope).then(({ offset }) => offset) : offsetOfNode(cluster, scope, node);
}

/** The clock of the leader, whose leadership ReadIndex has confirmed, in milliseconds since 1970. */
export async function clusterTime(cluster: Cluster, scope: CallScope): Promise<number> {
  const { time } = await readIndex(cluster, scope);
  if (time === undefined) throw scope.failure('PROTOCOL', 'the leader reported no time');
  return time;
}

async function readIndex(cluster: Cluster, scope: CallScope): Promise<{ readonly offset: number; readonly time?: number }> {
  const { partition } = scope;
  const request = () => encodeCommittedOffsetRequest({ hello: cluster.hello(), partition });
  const call = { method: 'committedOffset', request, decode: decodeCommittedOffsetResponse, writes: false } as const;
  const answer = await cluster.reads.run(scope, call.method, () => callLeader(cluster, scope, call));
  if (answer.kind === 'refused') throw refusalError(scope, answer);
  cluster.learnApplied(partition, answer.offset);
  return answer;
}

/**
 * Returns the last offset that `node` has applied, a lower bound of the committed offset. Needs neither a leader nor a
 * quorum. Rejects with LedgerlineError.
 */
export async function offsetOfNode(cluster: Cluster, scope: CallScope, node: string): Promise<number> {
  const request = () => encodeDescribeRequest({ hello: cluster.hello() });
  try {
    const { partitions } = await nodeResponse(cluster, scope, { method: 'describe', request, decode: decodeDescribeResponse, node });
    return partitions.find(({ partition }) => partition === scope.partition)?.appliedOffset ?? 0;
  } catch (cause) {
    const hasTimedOut = LedgerlineError.is(cause) && (cause.code === 'DEADLINE' || cause.code === 'NO_QUORUM');
    throw hasTimedOut ? scope.failure('UNREACHABLE', `node ${node} did not respond`) : cause;
  }
}
