// Describes the nodes whose memory for accounts and holds is nearly full. These warnings are not among the concerns of
// `status --check`: their remedy is a rolling restart, which waits for that check to pass.
import type { ClusterStatus } from '@ledgerline/client';
import { bytesAmount } from '../units.ts';

export const ACCOUNT_MEMORY_REMEDY =
  'release leaked holds, or add memory and raise accounts.memory: docs/operating/runbook.md#account-memory-is-nearly-full';

/** One sentence for each such node. All partitions of a node share the memory. */
export function accountMemoryWarnings({ partitions }: Pick<ClusterStatus, 'partitions'>): string[] {
  const warnings = new Map<string, string>();
  for (const { id, storage } of partitions.flatMap(({ nodes }) => nodes)) {
    if (storage?.lowAccountMemory === undefined) continue;
    const { usedBytes, limitBytes } = storage.lowAccountMemory;
    const usage = `${Math.round((100 * usedBytes) / limitBytes)}% full (${bytesAmount(usedBytes)} of ${bytesAmount(limitBytes)})`;
    warnings.set(id, `${id}: account memory is ${usage}; at 100%, new accounts are refused, and holds use their reserve`);
  }
  return [...warnings.values()];
}
