// Up to where a partition is committed, or applied by one node.
import type { CallScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { decodeCommittedOffsetResponse, encodeCommittedOffsetRequest } from '../codec/codec.ts';
import { refusalError } from '../submit/submit-call.ts';
import { offsetOfNode } from './node-offset.ts';

/** With everything that was acknowledged before the call, by ReadIndex; with `node` what that one has applied. */
export function endOfLog(cluster: Cluster, scope: CallScope, node?: string): Promise<number> {
  return node === undefined ? readIndex(cluster, scope).then(({ offset }) => offset) : offsetOfNode(cluster, scope, node);
}

/** The time of a confirmed leader, in milliseconds since 1970. `undefined` if it runs an earlier release. */
export async function clusterTime(cluster: Cluster, scope: CallScope): Promise<number | undefined> {
  return (await readIndex(cluster, scope)).time;
}

async function readIndex(cluster: Cluster, scope: CallScope): Promise<{ readonly offset: number; readonly time?: number }> {
  const { partition } = scope;
  const request = () => encodeCommittedOffsetRequest({ hello: cluster.hello(), partition });
  const call = { method: 'committedOffset', request, decode: decodeCommittedOffsetResponse, writes: false } as const;
  const answer = await callLeader(cluster, scope, call);
  if (answer.kind === 'refused') throw refusalError(scope, answer);
  cluster.learnApplied(partition, answer.offset);
  return answer;
}
