// Whether a stopping pod of a StatefulSet will come back. If the set was scaled down, its node leaves first.
// Only the set can tell that from a restart, so it is asked, with the pod's own account.
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { type ConnectOptions, Ledgerline, LedgerlineError } from '@ledgerline/client';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { Log } from './log-lines.ts';
import type { Place } from './places.ts';

/** Where Kubernetes puts what a pod needs to talk to it. */
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const ASK_MS = 5_000;
/** Less than `terminationGracePeriodSeconds`: what is left of that is for closing. */
const LEAVE_MS = 90_000;
const CALL_MS = 10_000;
const AGAIN_MS = 1_000;
const BYTES_MAX = 4 * 1024 * 1024;

/**
 * With fewer nodes a cluster survives no failure. So scaling below this is a pause, and nobody leaves: all come back
 * with their data.
 */
const REPLICAS_MIN = 3;

/** Whether the node at this place goes for good, where the set is to have so many pods. */
export function isScaledAway({ number }: Pick<Place, 'number'>, replicas: number): boolean {
  return replicas >= REPLICAS_MIN && number >= replicas;
}

export interface LeavingOptions extends Pick<ConnectOptions, 'tls'> {
  readonly id: string;
  readonly place: Place;
  /** At other places. */
  readonly url: string;
  readonly env: NodeJS.ProcessEnv;
  /** The node has heard that it was removed. */
  readonly removed: AbortSignal;
  readonly log: Log;
}

/** Has the node removed if its place is gone, and waits until that is done. Never rejects. */
export async function maybeLeave({ id, place, url, tls, env, removed, log }: LeavingOptions): Promise<void> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  if (host === undefined || port === undefined) return;
  try {
    const account = await accountOf();
    if (account === undefined) return;
    const replicas = await replicasOf(place.set, { host, port, ...account });
    if (!isScaledAway(place, replicas)) return;
    log('place-scaled-down', { replicas });
    await using ledger = await Ledgerline.connect(url, { tls, deadlineMs: CALL_MS, defaultDeadlineMs: LEAVE_MS });
    const end = AbortSignal.timeout(LEAVE_MS);
    await leave(ledger, id, end);
    // Until all partitions have followed, this node still counts in some.
    await delay(LEAVE_MS, undefined, { signal: AbortSignal.any([removed, end]) }).catch(() => undefined);
    if (!removed.aborted) throw new Error('the partitions have not followed in time');
  } catch (error) {
    const next = `if the StatefulSet was scaled down, run \`ledgerline members remove ${id}\``;
    log('place-not-left', { error: messageOf(error), next });
  }
}

/** Without this node there may be no quorum while another pod is restarting. Then it tries again. */
async function leave(ledger: Ledgerline, id: string, end: AbortSignal): Promise<void> {
  for (;;) {
    try {
      await ledger.changeMembers({ kind: 'remove', id }, { signal: end });
      return;
    } catch (error) {
      if (end.aborted || !LedgerlineError.is(error) || error.code !== 'QUORUM_AT_RISK') throw error;
      await delay(AGAIN_MS, undefined, { signal: end });
    }
  }
}

export interface Account {
  readonly token: string;
  readonly ca: string;
  readonly namespace: string;
}

/** `undefined`: the pod has none. */
async function accountOf(): Promise<Account | undefined> {
  try {
    const [token = '', ca = '', namespace = ''] = await Promise.all(
      ['token', 'ca.crt', 'namespace'].map((name) => readFile(`${ACCOUNT}/${name}`, 'utf8')),
    );
    return { token, ca, namespace };
  } catch {
    return undefined;
  }
}

/** The `replicas` of the StatefulSet. Every failure of the API is a rejection: nothing throws in an event listener. */
export async function replicasOf(
  set: string,
  { host, port, token, ca, namespace }: Account & { readonly host: string; readonly port: string },
): Promise<number> {
  const path = `/apis/apps/v1/namespaces/${namespace.trim()}/statefulsets/${set}`;
  const headers = { authorization: `Bearer ${token.trim()}`, accept: 'application/json' };
  const signal = AbortSignal.timeout(ASK_MS);
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const asked = request({ host, port, path, headers, ca, signal, agent: false }, resolve);
    // A connection that is upgraded instead of answered closes without a response or an error.
    asked.on('error', reject).on('close', () => reject(new Error('the Kubernetes API closed the connection without a response')));
    asked.end();
  });
  try {
    if (response.statusCode !== 200) throw new Error(`the StatefulSet ${set} cannot be read: status ${response.statusCode}`);
    let text = '';
    for await (const chunk of response.setEncoding('utf8')) {
      text += chunk;
      if (text.length > BYTES_MAX) throw new Error('the answer about the StatefulSet is too long');
    }
    return replicasIn(text);
  } finally {
    response.destroy();
  }
}

/** Of a StatefulSet as JSON. Throws if it does not say, or is being deleted: then nobody knows what comes after. */
export function replicasIn(text: string): number {
  const { metadata, spec } = JSON.parse(text) as { metadata?: { deletionTimestamp?: unknown }; spec?: { replicas?: unknown } };
  const replicas = spec?.replicas;
  if (metadata?.deletionTimestamp !== undefined) throw new Error('the StatefulSet is being deleted');
  if (!Number.isSafeInteger(replicas)) throw new Error('the StatefulSet does not say how many pods it is to have');
  return Number(replicas);
}
