// The rules of "The pause" in client.proto that depend on the caller's role. Admission refuses the writes.
import { isResumeKey, PAUSED_DETAIL } from '#model/pause.js';
import type { WireKey, WireRefusal } from '#protocol';
import type { NodeService, PartitionService } from '../../consensus/ports/service.ts';
import type { Refusal } from '../../consensus/vocabulary/types.ts';
import { roleRefusal } from '../role-refusal.ts';
import { ADMIN } from '../roles.ts';
import type { CallRights } from './call-rights.ts';

const UNKNOWN_DETAIL = 'the node has not determined yet whether the cluster is still paused after its restore';

/**
 * Refuses a scoped read, because the restore may have undone the revocation of its grant. The end of a pause is final,
 * so one check before the read is enough.
 */
export function pausedReadRefusal(node: NodeService, partition: PartitionService, rights: CallRights): Refusal | undefined {
  if (rights.scope === undefined || rights.isReconciling || !node.genesis.paused) return undefined;
  const { pause } = partition.status();
  if (pause === 'resumed') return undefined;
  return { kind: 'refused', code: 'OVERLOADED', outcome: 'none', detail: pause === 'paused' ? PAUSED_DETAIL : UNKNOWN_DETAIL };
}

/**
 * The same for `lookup` and `resolve`, which clients repeat on one node until it redirects them. A replica that is cut
 * off may never learn that the pause has ended.
 */
export function pausedKeyRefusal(node: NodeService, partition: PartitionService, rights: CallRights): Refusal | undefined {
  const refusal = pausedReadRefusal(node, partition, rights);
  if (refusal === undefined) return undefined;
  const { role, leader } = partition.status();
  return role === 'leader' ? refusal : { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', ...(leader !== undefined && { leader }) };
}

/** Refuses the resume key for a party that is not an admin. The certificate of an exempt call is already checked. */
export function resumeRefusal(key: WireKey, { isReconciling, caller }: CallRights): WireRefusal | undefined {
  const { onBehalfOf: name, role } = caller;
  if (!isReconciling || name === undefined || role === undefined || role === 'unprotected' || !isResumeKey(key.bytes)) return undefined;
  const denied = roleRefusal('ending the pause', ADMIN, { onBehalfOf: { name, role } });
  return denied && { kind: 'refused', code: 'FORBIDDEN', outcome: 'none', ...denied };
}
