// The `raft` section of a node's configuration: the election timeout, the heartbeat interval and the preferred leaders.
import * as z from 'zod';
import { ELECTION_TICKS, HEARTBEAT_TICKS, PEER_DEAD_PINGS, PEER_PING_MS, TICK_MS } from '../../consensus/vocabulary/limits.ts';
import { ELECTION_HEARTBEATS_MIN, type RaftTiming } from '../../consensus/vocabulary/raft-timing.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { parseMilliseconds } from '../shared/units.ts';
import { inUnits, nodeId } from './config-values.ts';

export interface RaftSettings extends RaftTiming {
  /** Never empty. */
  readonly preferredLeaders?: readonly NodeId[];
}

/** A longer timeout has no effect: by then a follower has closed its stream to a silent leader, and campaigns. */
const ELECTION_MS_MAX = PEER_DEAD_PINGS * PEER_PING_MS;
/** Followers refresh their commit index and the cluster's time from heartbeats. */
const HEARTBEAT_MS_MAX = 1_000;

/** A duration that is parsed into ticks. Its minimum is the default. */
function ticks({ defaultTicks, maxMs, description }: { defaultTicks: number; maxMs: number; description: string }) {
  const minMs = defaultTicks * TICK_MS;
  const range = `${minMs}ms to ${maxMs / 1000}s`;
  const expected = `expected a duration with its unit, from ${range} in steps of ${TICK_MS}ms`;
  const parseTicks = (value: string | number): number | undefined => {
    const ms = parseMilliseconds(value);
    return ms !== undefined && ms <= maxMs && ms % TICK_MS === 0 ? ms / TICK_MS : undefined;
  };
  return inUnits(expected, parseTicks, defaultTicks)
    .default(defaultTicks)
    .meta({ title: `duration, ${range} in steps of ${TICK_MS}ms`, description, defaultText: `\`${minMs}ms\`` });
}

export const raftSchema = z
  .strictObject({
    electionTimeout: ticks({
      defaultTicks: ELECTION_TICKS,
      maxMs: ELECTION_MS_MAX,
      description:
        'The minimum time without a message from the leader after which a follower starts an election. The actual timeout is random, up to twice as long. Use about ten times the round-trip time between voters.',
    }),
    heartbeatInterval: ticks({
      defaultTicks: HEARTBEAT_TICKS,
      maxMs: HEARTBEAT_MS_MAX,
      description: 'The interval between the heartbeats of a leader. It must be at most a third of `electionTimeout`.',
    }),
    preferredLeaders: z.array(nodeId, 'expected a list of node ids, e.g. [n1]').default([]).meta({
      title: 'list of node ids',
      description:
        'The voters that [lead whenever they are fit and stable](../operating/sizing.md#preferred-leaders). With `cluster.places`, list the names of pods.',
      defaultText: 'all voters',
    }),
  })
  .transform(({ electionTimeout, heartbeatInterval, preferredLeaders }, context): RaftSettings => {
    if (heartbeatInterval * ELECTION_HEARTBEATS_MIN <= electionTimeout)
      return {
        electionTicks: electionTimeout,
        heartbeatTicks: heartbeatInterval,
        ...(preferredLeaders.length > 0 && { preferredLeaders }),
      };
    const message = `expected at most a third of raft.electionTimeout, which is ${electionTimeout * TICK_MS}ms`;
    context.addIssue({ code: 'custom', path: ['heartbeatInterval'], message });
    return z.NEVER;
  })
  .optional()
  .describe(
    'The [election timeouts](../operating/sizing.md#election-timeouts) and preferred leaders, for voters that are far apart. Use the same values on all nodes; different ones are safe.',
  );
