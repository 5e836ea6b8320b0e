// The memory check: whether a node refuses new accounts before the kernel kills it.
import { ACCOUNTS_MEMORY_BYTES } from '../../../consensus/vocabulary/limits.ts';
import { accountsMemoryWithin, fitToMemory, memoryLimitOf } from '../../server/memory-limit.ts';
import { bytesAmount } from '../../shared/units.ts';
import { type Finding, fail, ok, warn } from './finding.ts';
import type { Machine } from './subjects.ts';

/** Uses the limit of the running node, or else of this process. */
export function memoryFindings({ config, pid }: Pick<Machine, 'config' | 'pid'>): readonly Finding[] {
  const limitBytes = memoryLimitOf(typeof pid === 'number' ? pid : 'self');
  const { accountsMemoryBytes = ACCOUNTS_MEMORY_BYTES } = fitToMemory(config.storage, limitBytes);
  const safeBytes = accountsMemoryWithin(limitBytes);
  const summary = `accounts.memory is ${bytesAmount(accountsMemoryBytes)}, and the node can use ${bytesAmount(limitBytes)}`;
  if (accountsMemoryBytes <= safeBytes) return [ok(summary)];
  const remedy = `add memory, or lower accounts.memory to ${Math.floor(safeBytes / 1024 ** 2)}MiB: docs/operating/sizing.md`;
  return [(accountsMemoryBytes >= limitBytes ? fail : warn)(`${summary}, so it may be killed before it refuses new accounts`, remedy)];
}
