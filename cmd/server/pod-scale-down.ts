// Removes a node from the cluster before it stops, if its StatefulSet was scaled down. To distinguish a scale-down from
// a restart, it reads the StatefulSet from the Kubernetes API with the pod's service account.
import { setTimeout as delay } from 'node:timers/promises';
import { type ConnectOptions, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { KubernetesApi } from '../shared/kubernetes-api.ts';
import type { Log } from './log-lines.ts';
import type { PodIdentity } from './pod-identity.ts';

/** The timeout for leaving the cluster. It is below `terminationGracePeriodSeconds`, to allow time for shutdown. */
const LEAVE_MS = 90_000;
const CALL_MS = 10_000;
const RETRY_MS = 1_000;

/**
 * A smaller cluster tolerates no failure, so scaling below this is treated as a pause: no node leaves, and all return
 * with their data.
 */
const REPLICAS_MIN = 3;

/** Whether this pod is permanently removed when the StatefulSet is scaled to `replicas`. */
export function isScaledAway({ number }: Pick<PodIdentity, 'number'>, replicas: number): boolean {
  return replicas >= REPLICAS_MIN && number >= replicas;
}

export interface LeavingOptions extends Pick<ConnectOptions, 'tls'> {
  readonly id: string;
  readonly pod: PodIdentity;
  /** The client URL of the other pods. */
  readonly url: string;
  readonly env: NodeJS.ProcessEnv;
  /** Aborted when the node learns that it was removed. */
  readonly removed: AbortSignal;
  readonly log: Log;
}

/** If a scale-down deletes this pod, removes the node from the cluster and waits for the removal. Never rejects. */
export async function leaveIfScaledDown({ id, pod, url, tls, env, removed, log }: LeavingOptions): Promise<void> {
  try {
    const api = await KubernetesApi.ofPod(env);
    if (api === undefined) return;
    const replicas = replicasIn(await api.get('statefulsets', pod.set));
    if (!isScaledAway(pod, replicas)) return;
    log('place-scaled-down', { replicas });
    await using ledger = await Ledgerline.connect(url, { tls, deadlineMs: CALL_MS, defaultDeadlineMs: LEAVE_MS });
    const end = AbortSignal.timeout(LEAVE_MS);
    await leave(ledger, id, end);
    // This node counts toward a partition's quorum until that partition has applied the change.
    await delay(LEAVE_MS, undefined, { signal: AbortSignal.any([removed, end]) }).catch(() => undefined);
    if (!removed.aborted) throw new Error('the partitions did not converge in time');
  } catch (error) {
    const next = `if the StatefulSet was scaled down, run \`ledgerline members remove ${id}\``;
    log('place-not-left', { error: messageOf(error), next });
  }
}

/** Retries on `QUORUM_AT_RISK`: while another pod is restarting, there may be no quorum without this node. */
async function leave(ledger: Ledgerline, id: string, end: AbortSignal): Promise<void> {
  for (;;) {
    try {
      await ledger.changeMembers({ kind: 'remove', id }, { signal: end });
      return;
    } catch (error) {
      if (end.aborted || !LedgerlineError.is(error) || error.code !== 'QUORUM_AT_RISK') throw error;
      await delay(RETRY_MS, undefined, { signal: end });
    }
  }
}

interface StatefulSet {
  readonly metadata?: { readonly deletionTimestamp?: unknown };
  readonly spec?: { readonly replicas?: unknown };
}

/** Throws if the StatefulSet has no replica count or is being deleted. */
export function replicasIn({ metadata, spec }: StatefulSet): number {
  const replicas = spec?.replicas;
  if (metadata?.deletionTimestamp !== undefined) throw new Error('the StatefulSet is being deleted');
  if (!Number.isSafeInteger(replicas)) throw new Error('the StatefulSet has no replica count');
  return Number(replicas);
}
