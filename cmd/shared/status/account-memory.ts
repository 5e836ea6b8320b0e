// Describes the nodes whose memory for accounts and holds is nearly full. These warnings are not among the concerns of
// `status --check`: their remedy is a rolling restart, which waits for that check to pass.
import type { ClusterStatus } from '@ledgerline/client';
import { HOLDS_RESERVE_SHARE } from '../../../consensus/vocabulary/limits.ts';
import { bytesAmount } from '../units.ts';

export const ACCOUNT_MEMORY_REMEDY =
  'release leaked holds, or add memory and raise accounts.memory: docs/operating/runbook.md#account-memory-is-nearly-full';

/** Usage stops short of a limit, by less than the size of the account or hold that is refused. */
const MARGIN_BYTES = 4096;
/** A node does not report where its reserve ends. The page lists the cases in which that is not at 125%. */
const CONSEQUENCES = {
  nothing: 'at 100%, new accounts will be refused',
  accounts: 'new accounts are refused, and holds use their reserve',
  holds: 'new accounts and new holds are refused (exceptions for holds: docs/reference/limits.md#account-memory)',
};

interface AccountMemoryWarning {
  readonly message: string;
  readonly refused: keyof typeof CONSEQUENCES;
}

/** One for each such node. All partitions of a node share the memory. */
export function accountMemoryWarnings({ partitions }: Pick<ClusterStatus, 'partitions'>): AccountMemoryWarning[] {
  const warnings = new Map<string, AccountMemoryWarning>();
  for (const { id, storage } of partitions.flatMap(({ nodes }) => nodes)) {
    if (storage?.lowAccountMemory === undefined) continue;
    const { usedBytes, limitBytes } = storage.lowAccountMemory;
    const usage = `${Math.round((100 * usedBytes) / limitBytes)}% full (${bytesAmount(usedBytes)} of ${bytesAmount(limitBytes)})`;
    const excessBytes = usedBytes + MARGIN_BYTES - limitBytes;
    const refused = excessBytes > HOLDS_RESERVE_SHARE * limitBytes ? 'holds' : excessBytes > 0 ? 'accounts' : 'nothing';
    warnings.set(id, { refused, message: `${id}: account memory is ${usage}; ${CONSEQUENCES[refused]}` });
  }
  return [...warnings.values()];
}
