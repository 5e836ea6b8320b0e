// Derives the pause of a restored cluster from the descriptions of its replicas.
import type { ClusterStatus } from '../api/api.ts';
import type { PartitionView } from './partition-health.ts';

const RESTORED_PAUSED = Symbol.for('ledgerline.restoredPaused');

/** The end of a pause is final, so one replica that has applied it overrules those that lag. */
export function pausedField(view: PartitionView): { readonly paused?: true } {
  const states = [...view.values()].map(({ pause }) => pause);
  return states.includes('paused') && !states.includes('resumed') ? { paused: true } : {};
}

/** Whether no replica knows yet if the partition is paused, as just after the nodes have started. */
export function isPauseUnknown(view: PartitionView): boolean {
  return view.size > 0 && [...view.values()].every(({ pause }) => pause === 'unknown');
}

/** Adds the hidden property that `wasRestoredPaused` reads. `view` is that of any partition. */
export function withRestoredPaused(status: ClusterStatus, view: PartitionView): ClusterStatus {
  const value = view.size === 0 ? undefined : [...view.values()].some(({ pause }) => pause !== undefined);
  return Object.defineProperty(status, RESTORED_PAUSED, { value });
}

/** Whether the cluster began with a pause, which may have ended. `undefined` if no node has responded. */
export function wasRestoredPaused(status: ClusterStatus & { readonly [RESTORED_PAUSED]?: boolean }): boolean | undefined {
  return status[RESTORED_PAUSED];
}
