// Describes an upgrade that is not finalized, for `status`, `doctor` and the console.

import type { ClusterStatus } from '@ledgerline/client';
import { FORMATS, isClusterFormat } from '#model/formats.js';

/** The features that need `ledgerline upgrade finalize`. */
export function pendingFeatures({ clusterFormat = 2 }: Pick<ClusterStatus, 'clusterFormat'>): string {
  const next = clusterFormat + 1;
  return isClusterFormat(next) ? FORMATS[next].features.replaceAll('`', '') : 'the features of a later release';
}
