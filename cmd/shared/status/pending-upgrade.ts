// Describes an upgrade that is not finalized, for `status`, `doctor` and the console.
import type { ClusterStatus } from '@ledgerline/client';

/** The features that need `ledgerline upgrade finalize`. */
export function pendingFeatures({ clusterFormat }: Pick<ClusterStatus, 'clusterFormat'>): string {
  if (clusterFormat === 3) return 'grants with readTags, readKeys, holdsMax or no keyPrefix';
  return clusterFormat === 1 ? 'accounts' : 'tags, value dates, forced legs and closed periods';
}
