// Summarizes the health of a cluster in a few words, by its weakest partition.
import type { ClusterStatus } from '@ledgerline/client';
import type { Tone } from './page.tsx';

export function healthOf({ partitions }: ClusterStatus): { readonly tone: Tone; readonly text: string } {
  const each = partitions.map(({ nodes, leader, committed, blocked }) => {
    const voters = nodes.filter(({ role }) => role !== 'learner');
    const up = voters.filter(({ role, isCutOff }) => role !== 'unreachable' && isCutOff !== true).length;
    const spare = up - Math.floor(voters.length / 2) - 1;
    const count = `${up} of ${voters.length} node${voters.length === 1 ? '' : 's'}`;
    if (leader === '' || committed === undefined) return { rank: -1, tone: 'bad', text: `${count}, no leader` } as const;
    if (blocked !== undefined) return { rank: -1, tone: 'bad', text: `${count}, cannot commit` } as const;
    return {
      rank: spare,
      tone: up === voters.length ? 'good' : 'unsure',
      text: `${count}, can lose ${spare > 0 ? spare : 'none'}`,
    } as const;
  });
  return each.sort((one, other) => one.rank - other.rank)[0] ?? { tone: 'bad', text: 'No partitions' };
}
