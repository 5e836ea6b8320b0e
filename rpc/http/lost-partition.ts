// How the API serves a request whose partition the gateway cannot reach. It fails early, so that its caller has time
// for another gateway. It is still attempted, because some reads need no leader, and the leader may be back.
import type { FastifyRequest } from 'fastify';
import type { Contact } from './api-context.ts';
import { partitionOfPlace } from './log-range.ts';
import { Problem } from './problem.ts';

/** The deadline of each call to the cluster, and of connecting to it. */
export const LOST_DEADLINE_MS = 1_000;
/** Followers serve the GET routes with these tags. */
const ACCOUNT_TAGS = ['Accounts', 'Payments', 'Grants'];

/** Whether the request needs a node that the gateway cannot reach. */
export function lacksContact({ method, tag }: Readonly<Record<'method' | 'tag', string>>, query: unknown, contact: () => Contact): boolean {
  // The routes about the cluster must wait for unresponsive nodes in order to report them.
  if (tag === 'Cluster') return false;
  // The leader may have to verify the history of a cursor.
  const needsLeader = method !== 'GET' || !ACCOUNT_TAGS.includes(tag) || Object(query).cursor !== undefined;
  return needsLeader ? contact() !== 'leader' : contact() === 'none';
}

/** The partition of a request with these validated parts. A place determines it too. */
export function partitionOfRequest({ headers }: FastifyRequest, parts: Readonly<Record<'params' | 'query' | 'body', unknown>>): number {
  const { partition, cursor, after } = Object(parts.query);
  const place = headers['last-event-id'] || (cursor ?? after ?? Object(parts.params).place);
  return partition ?? Object(parts.body).partition ?? partitionOfPlace(place) ?? 1;
}

export function partitionLost(partition: number): Problem {
  return new Problem('UNAVAILABLE', `the gateway cannot reach a leader of partition ${partition}`, {
    hint: 'repeat the request on another gateway',
  });
}
