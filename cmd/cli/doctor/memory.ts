// The memory checks: whether the budgets of a node fit its machine, and whether accounts are filling theirs.
import { ACCOUNTS_MEMORY_BYTES } from '../../../consensus/vocabulary/limits.ts';
import { accountsMemoryWithin, fitToMemory, keyMemoryWithin, memoryLimitOf } from '../../server/memory-limit.ts';
import { ACCOUNT_MEMORY_REMEDY, accountMemoryWarnings } from '../../shared/status/account-memory.ts';
import { bytesAmount } from '../../shared/units.ts';
import { type Finding, fail, ok, warn } from './finding.ts';
import type { Cluster, Machine } from './subjects.ts';

/** Reports only problems, and never `OK`. */
export function accountMemoryFindings({ status }: Pick<Cluster, 'status'>): readonly Finding[] {
  return accountMemoryWarnings(status).map(({ message, refused }) => (refused === 'holds' ? fail : warn)(message, ACCOUNT_MEMORY_REMEDY));
}

/** Uses the limit of the running node, or else of this process. */
export function memoryFindings({ config, pid }: Pick<Machine, 'config' | 'pid'>): readonly Finding[] {
  const limitBytes = memoryLimitOf(typeof pid === 'number' ? pid : 'self');
  const { accountsMemoryBytes = ACCOUNTS_MEMORY_BYTES } = fitToMemory(config.storage, limitBytes);
  const safeBytes = accountsMemoryWithin(limitBytes);
  const summary = `accounts.memory is ${bytesAmount(accountsMemoryBytes)}, and the node can use ${bytesAmount(limitBytes)}`;
  const keys = keyBudgetFindings(limitBytes, { ...config.storage, accountsMemoryBytes });
  if (accountsMemoryBytes <= safeBytes) return keys.length > 0 ? keys : [ok(summary)];
  const remedy = `add memory, or lower accounts.memory to ${Math.floor(safeBytes / 1024 ** 2)}MiB: docs/operating/sizing.md`;
  return [
    (accountsMemoryBytes >= limitBytes ? fail : warn)(
      `${summary}, so its memory may run out first, and it then refuses new accounts`,
      remedy,
    ),
    ...keys,
  ];
}

function keyBudgetFindings(
  limitBytes: number,
  budgets: { readonly accountsMemoryBytes: number; readonly keyMemoryBytes?: number },
): Finding[] {
  const { accountsMemoryBytes, keyMemoryBytes } = budgets;
  const safeBytes = keyMemoryWithin(limitBytes, budgets);
  if (keyMemoryBytes === undefined || keyMemoryBytes <= safeBytes) return [];
  const summary = `storage.keyMemory is ${bytesAmount(keyMemoryBytes)} and accounts.memory is ${bytesAmount(accountsMemoryBytes)}`;
  return [
    (keyMemoryBytes >= limitBytes ? fail : warn)(
      `${summary}, but the node can use ${bytesAmount(limitBytes)}, so it may be killed as the ledger grows`,
      `add memory, or lower storage.keyMemory to ${Math.floor(safeBytes / 1024 ** 2)}MiB: docs/operating/sizing.md`,
    ),
  ];
}
