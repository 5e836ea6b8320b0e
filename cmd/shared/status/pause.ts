// Describes the pause of a restored cluster. It fails `status --check`, but is no concern: the installers continue.
import type { ClusterStatus } from '@ledgerline/client';

export const PAUSE_REMEDY = 'run `ledgerline reconcile SOURCE --apply` on the old data, then run `ledgerline resume`';

/** `undefined` if no partition is paused. */
export function pauseText({ partitions }: ClusterStatus): string | undefined {
  const paused = partitions.filter((one) => one.paused).map(({ partition }) => partition);
  if (paused.length === 0) return undefined;
  const where = paused.length === partitions.length ? '' : ` in partition ${paused.join(', ')}`;
  return `the cluster is paused after a restore${where}, and refuses writes and scoped reads`;
}
