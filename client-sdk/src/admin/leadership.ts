// Implements `transferLeadership()`.

import { decodeTransferLeadershipResponse, encodeTransferLeadershipRequest } from '../../protocol/codec-members.ts';
import type { LeadershipTransfer } from '../api/api.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callLeader } from '../cluster/leader-call.ts';
import { refusalError } from '../submit/refusal-errors.ts';

/** See `Ledgerline.transferLeadership`. */
export async function transferLeadership(cluster: Cluster, scope: CallScope, to: string | undefined): Promise<LeadershipTransfer> {
  const request = () => encodeTransferLeadershipRequest({ hello: cluster.hello(), partition: scope.partition, to });
  const call = { method: 'transferLeadership', request, decode: decodeTransferLeadershipResponse, writes: false } as const;
  const answer = await callLeader(cluster, scope, call);
  if (answer.kind === 'refused') throw refusalError(scope, answer);
  if (answer.kind === 'transferred') return { leader: answer.leader, isTaken: true, changed: answer.changed };
  return { leader: undefined, isTaken: false, changed: false };
}
