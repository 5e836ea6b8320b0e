// The waits of a membership change: until the new node responds, and until all partitions have converged on the
// intended set of members, with a progress bar on a terminal.
import { setTimeout as delay } from 'node:timers/promises';
import { type ClusterMembers, type IntendedSet, LedgerlineError } from '@ledgerline/client';
import type { ClientContext } from '../common/context.ts';
import { maybeProgress } from '../common/progress.ts';
import { notServingText, slowestText } from './members-text.ts';

const POLL_MS = 200;
/** Each attempt makes the leader dial the new node. */
const NEW_NODE_POLL_MS = 1_000;
/** Leaders use the same code for faults that waiting cannot correct, such as a wrong id or certificate. */
const NOT_STARTED = /^no node responds at \S+ \((does not respond at \S+|\S+ cannot be resolved)\)/;

/** Repeats `change` until the deadline `end` while its node has not started. The leader refuses it at once then. */
export async function waitForNewNode<T>({ render, signal }: ClientContext, end: number, change: () => Promise<T>): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await change();
    } catch (error) {
      const isRefused = LedgerlineError.is(error) && error.code === 'MEMBER_UNREACHABLE' && error.outcome === 'none';
      if (!isRefused || !NOT_STARTED.test(error.message) || performance.now() >= end) throw error;
      if (attempt === 0 && render.format === 'table') render.note(`waiting: ${error.message}`);
    }
    await delay(Math.max(0, Math.min(NEW_NODE_POLL_MS, end - performance.now())), undefined, { signal });
  }
}

export interface ConvergenceTarget {
  readonly intended: IntendedSet;
  /** The id and incarnation of a removed member. The wait continues while it is still listed. */
  readonly gone?: { readonly id: string; readonly incarnation: string | undefined } | undefined;
  /** The member that must also be able to serve. The successor of a dead voter is promoted before it can. */
  readonly incoming?: string | undefined;
  /** The deadline, on the `performance.now()` clock. */
  readonly end: number;
}

export interface ConvergenceResult {
  readonly isConverged: boolean;
  /** The last response, or `undefined` if no node responded. */
  readonly members: ClusterMembers | undefined;
}

/** Polls at least once, until the partitions converge or the deadline passes. Tolerates a temporary outage. */
export async function waitForPartitions(client: ClientContext, awaited: ConvergenceTarget): Promise<ConvergenceResult> {
  using progress = await maybeProgress(client, { label: 'converging', total: client.ledger.partitions, unit: 'partitions' });
  let wasSeen = false;
  let members: ClusterMembers | undefined;
  const reported = new Set<string>();
  for (;;) {
    const found = await poll(client);
    members = found ?? members;
    if (found !== undefined) {
      const obstacle = notServingText(found, awaited.incoming);
      progress.update(found.partitions.length - found.stragglers.length, obstacle ?? slowestText(found));
      if (obstacle !== undefined && !reported.has(obstacle) && !client.isTerminal && client.render.format === 'table') {
        reported.add(obstacle);
        client.render.note(`waiting: ${obstacle}`);
      }
      // Once the new set has been seen, a different one is a later change by another operator. Wait for the
      // partitions to converge on that one.
      wasSeen ||= isSameSet(found.intended, awaited.intended);
      if (wasSeen && obstacle === undefined && hasConverged(found, awaited)) return { isConverged: true, members };
    }
    if (performance.now() >= awaited.end) return { isConverged: false, members };
    await delay(POLL_MS, undefined, { signal: client.signal });
  }
}

async function poll({ ledger, signal }: ClientContext): Promise<ClusterMembers | undefined> {
  try {
    return await ledger.members({ signal });
  } catch (error) {
    if (LedgerlineError.is(error) && error.retryable && error.code !== 'ABORTED') return undefined;
    throw error;
  }
}

function hasConverged({ stragglers, members }: ClusterMembers, { gone }: ConvergenceTarget): boolean {
  const isStillListed = gone !== undefined && members.some(({ id, incarnation }) => id === gone.id && incarnation === gone.incarnation);
  return stragglers.length === 0 && !isStillListed;
}

function isSameSet(one: IntendedSet, other: IntendedSet): boolean {
  return one.voters.join() === other.voters.join() && one.learners.join() === other.learners.join();
}
