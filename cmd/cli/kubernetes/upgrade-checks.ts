// Refuses the changes that can cost the quorum before the rollout Job runs, because Kubernetes or cert-manager applies
// them to several nodes at once.
import { usageError } from '../../shared/exit.ts';
import type { KubernetesApi } from '../../shared/kubernetes-api.ts';
import { podsOf } from './restore-request.ts';
import { isReady, isTerminating, type Pod } from './rollout-plan.ts';

/** templates/nodes.yaml sets it on the StatefulSet. */
export const ISSUER_ANNOTATION = 'ledgerline/issuer';

export interface Upgrade {
  readonly name: string;
  readonly replicas: number;
  /** The name of the cert-manager issuer, if any. */
  readonly issuer?: string | undefined;
}

/** Throws a usage error. A release without a ready pod has no quorum to lose, so it accepts any change. */
export async function checkUpgrade(api: KubernetesApi, { name, replicas, issuer }: Upgrade): Promise<void> {
  const pods = await Promise.all(podsOf(name).map((pod) => api.find<Pod>('pods', pod)));
  const ready = pods.map((pod) => pod !== undefined && isReady(pod) && !isTerminating(pod));
  if (replicas === 0 || !ready.includes(true)) return;
  const unready = ready.slice(0, replicas).indexOf(false);
  if (unready >= 0 && ready.slice(replicas).includes(true))
    throw usageError(
      `scaling down could lose the quorum, because ${name}-${unready} is not ready`,
      'keep the current value of replicas until that pod is ready',
    );
  const current = (await api.find('statefulsets', name))?.metadata.annotations?.[ISSUER_ANNOTATION];
  if (issuer !== undefined && current !== undefined && issuer !== current)
    throw usageError(
      'tls.issuerRef would replace the CA of running nodes',
      `see docs/internals/rollout.md#certificates. If the CA stays the same, first run: kubectl annotate statefulset ${name} ${ISSUER_ANNOTATION}-`,
    );
}
