// Polls the cluster's status once for the whole page, so that the header and the cluster view always agree.
import type { ClusterStatus } from '@ledgerline/client';
import { useEffect, useRef, useState } from 'preact/hooks';
import { type ProblemDocument, pollJson } from '../api/http.ts';
import { useResource } from '../api/use-resource.ts';
import type { Tone } from '../ui/page.tsx';
import { type Health, healthOf, type StatusSample } from './health.ts';

export const POLL_MS = 1_000;
/** A poll that takes longer is abandoned, so that a dead connection cannot stop the polling. */
const TIMEOUT_MS = 15_000;
export const HEALTH_TONES: Readonly<Record<Health['level'], Tone>> = {
  healthy: 'good',
  degraded: 'unsure',
  critical: 'bad',
  unknown: 'neutral',
};

export interface ClusterState {
  readonly health: Health;
  /** The last status that arrived. It is out of date if the health is unknown. */
  readonly sample?: StatusSample | undefined;
  readonly problem?: ProblemDocument | undefined;
}

export function poll<T>(path: string, signal: AbortSignal): Promise<T> {
  return pollJson<T>(path, AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]));
}

export function useCluster(): ClusterState {
  const last = useRef<ClusterStatus | undefined>(undefined);
  const load = async (signal: AbortSignal): Promise<StatusSample> => {
    const status = await poll<ClusterStatus>('v1/status', signal);
    const previous = last.current?.cluster === status.cluster ? last.current : undefined;
    last.current = status;
    return { status, previous, at: Date.now() };
  };
  const { value: sample, problem } = useResource('status', load, POLL_MS);
  // A status becomes stale without any response, so time alone must cause a render.
  const [, setTick] = useState(0);
  useEffect(() => {
    const tick = (): void => setTick((count) => count + 1);
    const timer = setTimeout(tick, 2 * POLL_MS);
    document.addEventListener('visibilitychange', tick);
    return () => {
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', tick);
    };
  });
  const health = healthOf({ sample, problem, now: Date.now() });
  return { health, sample, problem };
}
