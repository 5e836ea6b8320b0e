// A linearizable key lookup. A node serves a lookup from what it has applied, even if it lags or has just been elected.
// The client therefore first has the leader confirm its committed offset by ReadIndex.

import type { LookupAnswer } from '../../protocol/codec.ts';
import {
  decodeCommittedOffsetResponse,
  decodeLookupResponse,
  encodeCommittedOffsetRequest,
  encodeLookupRequest,
} from '../../protocol/codec.ts';
import type { ServerHello } from '../../protocol/hello.ts';
import type { WireKey } from '../../protocol/messages.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { refusalError } from '../submit/refusal-errors.ts';

export async function linearizableLookup(cluster: Cluster, scope: CallScope, key: WireKey): Promise<LookupAnswer> {
  const { partition } = scope;
  // Behind a load balancer, two calls to one address can reach different nodes.
  let responder: string | undefined;
  const recording =
    <T extends { readonly hello: ServerHello | undefined }>(decode: (bytes: Buffer) => T) =>
    (bytes: Buffer): T => {
      const response = decode(bytes);
      responder = response.hello?.node;
      return response;
    };
  const offsetRequest = () => encodeCommittedOffsetRequest({ hello: cluster.hello(), partition });
  const offsetCall = {
    method: 'committedOffset',
    request: offsetRequest,
    decode: recording(decodeCommittedOffsetResponse),
    writes: false,
  } as const;
  const lookupRequest = () => encodeLookupRequest({ hello: cluster.hello(), partition, key });
  const lookupCall = { method: 'lookup', request: lookupRequest, decode: recording(decodeLookupResponse), writes: false } as const;
  for (let failures = 0; ; failures++) {
    if (failures > 0) await scope.backoff(failures);
    const end = await callLeader(cluster, scope, offsetCall);
    if (end.kind === 'refused') throw refusalError(scope, end);
    const [leader, attempts] = [responder, scope.attempts];
    const answer = await callLeader(cluster, scope, lookupCall);
    // `not-yet` is reliable only from the node that just confirmed the offset. After a failed attempt, that node may
    // have restarted.
    if (answer.kind !== 'not-yet' || (responder === leader && scope.attempts === attempts + 1)) return answer;
  }
}
