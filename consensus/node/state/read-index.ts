// Obtains the offset that a linearizable read must wait for on any node, using ReadIndex (thesis §6.4).

import type { PartitionService } from '../../ports/service.ts';
import { fitnessTimeoutMs } from '../../vocabulary/raft-timing.ts';
import type { NodeId, Refusal } from '../../vocabulary/types.ts';
import type { PartitionContext, RunningReplica } from '../background/context.ts';
import type { Deadline } from '../background/deadline.ts';

/** Milliseconds before the next attempt to reach a leader: a few heartbeats. */
const LEADER_RETRY_MS = 100;
/** Requests have their own connection, which may work although a lane is stalled. They take two round trips. */
const STALLED_LINK_TIMEOUTS = 1.5;

export interface ReadIndexParts {
  readonly context: PartitionContext;
  readonly replica: Pick<RunningReplica, 'status'>;
  /** Provides the committed offset while this node leads. */
  readonly service: PartitionService;
}

/**
 * An offset that covers everything acknowledged anywhere before the call. Asks the current leader, and retries across
 * leader changes until the deadline.
 */
export async function linearizableOffset(parts: ReadIndexParts, deadline: Deadline): Promise<number | Refusal> {
  const { context, replica, service } = parts;
  const { id, closableTimers } = context;
  for (;;) {
    const asked = replica.status().leader;
    if (asked === id) {
      const result = await service.committedOffset();
      if (result.kind === 'offset') return result.offset;
    } else if (asked !== undefined) {
      const offset = await askLeader(parts, asked);
      if (offset !== undefined) return offset;
    }
    if (closableTimers.isClosed || deadline.isExpired) {
      const hint = replica.status().leader;
      return { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', ...(hint === undefined ? {} : { leader: hint }) };
    }
    await closableTimers.wait(LEADER_RETRY_MS);
  }
}

/**
 * A request on a link that loses large packets takes its whole timeout to fail. This resolves with `undefined` sooner:
 * when the leader changes, or when its link is stalled and the response is not prompt.
 */
function askLeader({ context, replica, service }: ReadIndexParts, leader: NodeId): Promise<number | undefined> {
  const { partition, peerRequests, timers, fitness, timing } = context;
  return new Promise((resolve) => {
    const finish = (offset?: number): void => {
      unsubscribe();
      cancelTimer?.();
      resolve(offset);
    };
    const unsubscribe = service.onApplied(() => {
      if (replica.status().leader !== leader) finish();
    });
    const cancelTimer = fitness.isLinkStalled(leader)
      ? timers.after(STALLED_LINK_TIMEOUTS * fitnessTimeoutMs(timing), () => finish())
      : undefined;
    peerRequests.committedOffset(leader, partition).then(finish, () => finish());
  });
}
