// Implements `activity()`: asks all members concurrently, and omits those that do not respond.

import { decodeActivityResponse, encodeActivityRequest } from '../../protocol/codec-activity.ts';
import type { NodeActivity } from '../../protocol/types/activity.ts';
import type { ActivityOptions, ClusterActivity } from '../api/api-activity.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { type CallScope, type ClientContext, withScope } from '../cluster/call-scope.ts';
import { ATTEMPT_MS, type Cluster } from '../cluster/cluster.ts';
import { isDenied } from '../cluster/connection.ts';

/** See `Ledgerline.activity`. */
export function clusterActivity(context: ClientContext, options: ActivityOptions): Promise<ClusterActivity> {
  const { cluster } = context;
  const { since = 0 } = options;
  if (!Number.isSafeInteger(since) || since < 0) throw invalid(`since is ${String(since)}, not a whole number of milliseconds since 1970`);
  return withScope(context, { ...options, partition: 0 }, async (scope) => {
    const request = encodeActivityRequest({ hello: cluster.hello(), since });
    const responses = await Promise.all(cluster.members.map((id) => nodeActivity(cluster, scope, { id, request })));
    scope.check();
    const replaced = cluster.replaced();
    if (replaced !== undefined) throw replaced;
    return { nodes: responses.filter((node) => node !== undefined) };
  });
}

/** Returns `undefined` if the node does not respond, or lacks this call. */
async function nodeActivity(
  cluster: Cluster,
  { signal, remainingMs }: CallScope,
  { id, request }: { readonly id: string; readonly request: Buffer },
): Promise<NodeActivity | undefined> {
  try {
    const connection = cluster.connectionTo(id);
    if (connection === undefined) return undefined;
    // A silent node must not use up a short deadline, or the responses of the others would be lost.
    const timeoutMs = Math.min(ATTEMPT_MS, remainingMs / 2);
    const { hello, ...activity } = decodeActivityResponse(await connection.unary('activity', request, { timeoutMs, signal }));
    return cluster.learnHello(connection, hello).node === id ? { id, ...activity } : undefined;
  } catch (cause) {
    if (isDenied(cause)) throw new LedgerlineError('FORBIDDEN', cause.message, { cause });
    return undefined;
  }
}
