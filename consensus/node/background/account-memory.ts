// Decides whether the accounts and open holds of all partitions may grow, and warns before they cannot. Only a leader
// asks: applying never refuses, so a ledger above the limit still starts, replicates and pays.
import type { AccountMemoryStatus } from '../../ports/service.ts';
import type { AccountMemoryCeilings, StorageOptions } from '../../ports/storage-options.ts';
import type { Timers } from '../../ports/timers.ts';
import { ACCOUNTS_MEMORY_BYTES, HOLDS_RESERVE_SHARE } from '../../vocabulary/limits.ts';
import type { NodeEvent } from './events.ts';
import type { MemoryBudget } from './memory-budget.ts';

/** The warning begins at the first share of the limit. It ends below the second, because holds come and go. */
const WARNING_SHARE = 0.8;
const RECOVERY_SHARE = 0.7;
/** Measuring the memory of the process takes a system call, so a result is reused for this long. */
const MEASURE_MS = 100;
const NO_CEILINGS: AccountMemoryCeilings = { accounts: Number.POSITIVE_INFINITY, holds: Number.POSITIVE_INFINITY };

type Use = keyof AccountMemoryCeilings;

interface AccountMemoryOptions {
  readonly budget: Pick<MemoryBudget, 'accountsBytes' | 'accountTablesBytes' | 'countsAllAccounts'>;
  readonly storage: Pick<StorageOptions, 'accountsMemoryBytes' | 'hasRoomForHolds' | 'accountCeilings'>;
  readonly timers: Pick<Timers, 'monotonic'>;
  readonly observe: (event: NodeEvent) => void;
}

export class AccountMemory {
  readonly #options: AccountMemoryOptions;
  readonly #configuredBytes: number;
  /** What has been refused since the warning began. */
  readonly #refused = new Set<Use>();
  #isLow = false;
  #measured = { at: Number.NEGATIVE_INFINITY, ceilings: NO_CEILINGS };

  constructor(options: AccountMemoryOptions) {
    this.#options = options;
    this.#configuredBytes = options.storage.accountsMemoryBytes ?? ACCOUNTS_MEMORY_BYTES;
  }

  /** The usage at which new accounts are refused. */
  get limitBytes(): number {
    return Math.min(this.#configuredBytes, this.#ceilings().accounts);
  }

  /** Whether a transaction may add these bytes. Reports the first refusal of each use. */
  admits(bytes: number, use: Use): boolean {
    const { budget, observe } = this.#options;
    const totalBytes = budget.accountsBytes + bytes;
    if (totalBytes <= this.limitBytes || (use === 'holds' && this.#fitsReserve(totalBytes))) return true;
    const status = this.check();
    if (status !== undefined && !this.#refused.has(use)) {
      this.#refused.add(use);
      observe({ kind: 'account-memory-full', refused: use, ...status });
    }
    return false;
  }

  /** Reports the beginning and the end of the warning. Returns the usage if it is that high. */
  check(): AccountMemoryStatus | undefined {
    const { budget, observe } = this.#options;
    const status = { usedBytes: budget.accountsBytes, limitBytes: this.limitBytes };
    const isLow = status.usedBytes >= (this.#isLow ? RECOVERY_SHARE : WARNING_SHARE) * status.limitBytes;
    if (isLow !== this.#isLow && (isLow || budget.countsAllAccounts)) {
      this.#isLow = isLow;
      this.#refused.clear();
      observe({ kind: isLow ? 'account-memory-low' : 'account-memory-back', ...status });
    }
    return isLow ? status : undefined;
  }

  /** The reserve begins at the limit, or where the accounts end if they exceed it. */
  #fitsReserve(totalBytes: number): boolean {
    const { budget, storage } = this.#options;
    const { accountTablesBytes } = budget;
    const endBytes = Math.max(this.#configuredBytes, accountTablesBytes) + HOLDS_RESERVE_SHARE * this.#configuredBytes;
    return totalBytes <= Math.min(endBytes, this.#ceilings().holds) || storage.hasRoomForHolds?.(totalBytes - accountTablesBytes) === true;
  }

  #ceilings(): AccountMemoryCeilings {
    const { budget, storage, timers } = this.#options;
    if (storage.accountCeilings === undefined) return NO_CEILINGS;
    const at = timers.monotonic();
    if (at - this.#measured.at >= MEASURE_MS) this.#measured = { at, ceilings: storage.accountCeilings(budget.accountsBytes) };
    return this.#measured.ceilings;
  }
}
