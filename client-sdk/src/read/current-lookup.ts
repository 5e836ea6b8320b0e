// Looks up a key with all that was acknowledged before the call. A node answers a lookup from what it has
// applied, also one that lags or has just begun to lead. So the leader first proves that it has everything.
import type { LookupAnswer } from '../api/api.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { decodeCommittedOffsetResponse, decodeLookupResponse, encodeCommittedOffsetRequest, encodeLookupRequest } from '../codec/codec.ts';
import type { ServerHello } from '../codec/hello.ts';
import type { WireKey, WireRefusal } from '../codec/messages.ts';
import { refusalError } from '../submit/submit-call.ts';

export async function currentLookup(cluster: Cluster, scope: CallScope, key: WireKey): Promise<LookupAnswer | WireRefusal> {
  const { partition } = scope;
  // Behind a load balancer, two calls to one address can reach different nodes.
  let responder: string | undefined;
  const noting =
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
    decode: noting(decodeCommittedOffsetResponse),
    writes: false,
  } as const;
  const lookupRequest = () => encodeLookupRequest({ hello: cluster.hello(), partition, key });
  const lookupCall = { method: 'lookup', request: lookupRequest, decode: noting(decodeLookupResponse), writes: false } as const;
  for (let failures = 0; ; failures++) {
    if (failures > 0) await scope.backoff(failures);
    const end = await callLeader(cluster, scope, offsetCall);
    if (end.kind === 'refused') throw refusalError(scope, end);
    const [leader, attempts] = [responder, scope.attempts];
    const answer = await callLeader(cluster, scope, lookupCall);
    // Only the node that has just proved it knows that there is nothing. After a failed attempt it may have restarted.
    if (answer.kind !== 'not-yet' || (responder === leader && scope.attempts === attempts + 1)) return answer;
  }
}
