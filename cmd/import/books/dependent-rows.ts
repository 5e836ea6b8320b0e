// A row that is not sent leaves its accounts with other balances than the file expects. This finds the later rows that
// would exceed a limit as a result, or that reverse it, so that their ids also stay unused.
import type { Account } from '@ledgerline/client';
import type { PredictedDecline } from './predicted-declines.ts';
import type { RowFile } from './row-file.ts';
import type { FileTransfer } from './transfer-rows.ts';

export class DependentRows {
  readonly #file: RowFile;
  readonly #signal: AbortSignal;
  readonly #force: boolean | undefined;
  readonly #unsent = new Map<string, PredictedDecline>();
  /** By account: why it has missed a debit (`from`) or a credit (`to`). */
  readonly #missed = { from: new Map<string, PredictedDecline>(), to: new Map<string, PredictedDecline>() };
  /** The accounts that were read since the last write. */
  readonly #accounts = new Map<string, Account | undefined>();

  constructor(file: RowFile, { signal, force }: { readonly signal: AbortSignal; readonly force: boolean | undefined }) {
    this.#force = force;
    this.#file = file;
    this.#signal = signal;
  }

  addUnsent({ key, legs }: FileTransfer, cause: PredictedDecline): void {
    this.#unsent.set(key, cause);
    if (this.#force) return;
    for (const leg of legs)
      for (const side of ['from', 'to'] as const) if (!this.#file.assets.isHidden(leg[side])) this.#missed[side].set(leg[side], cause);
  }

  /** Call this after each write. */
  invalidate(): void {
    this.#accounts.clear();
  }

  mayDepend({ legs, reverses }: FileTransfer): boolean {
    return reverses !== undefined || legs.some(({ from, to }) => this.#missed.to.has(from) || this.#missed.from.has(to));
  }

  /** The cause for which the row may exceed a limit after the rows in `queued`. Without those, the answer is exact. */
  async causeOf({ legs, reverses }: FileTransfer, queued: readonly FileTransfer[]): Promise<PredictedDecline | undefined> {
    if (reverses !== undefined && this.#unsent.has(reverses)) return this.#unsent.get(reverses);
    for (const [at, leg] of legs.entries()) {
      for (const [side, opposite] of [
        ['from', 'to'],
        ['to', 'from'],
      ] as const) {
        const id = leg[side];
        const cause = this.#missed[opposite].get(id);
        let room = cause === undefined ? null : await this.#roomOf(id, side);
        if (room === null) continue;
        // A queued row may be declined, so it can only reduce the room.
        for (const row of queued) for (const other of row.legs) if (other[side] === id) room -= other.amount;
        for (const earlier of legs.slice(0, at)) {
          if (earlier[side] === id) room -= earlier.amount;
          if (earlier[opposite] === id) room += earlier.amount;
        }
        if (leg.amount > room && leg.amount > 0n) return cause;
      }
    }
    return undefined;
  }

  /** How much the account can send (`from`) or receive (`to`). `null` if there is no limit. */
  async #roomOf(id: string, side: 'from' | 'to'): Promise<bigint | null> {
    if (!this.#accounts.has(id)) this.#accounts.set(id, await this.#file.accounts.get(id, { signal: this.#signal }));
    const account = this.#accounts.get(id);
    if (account === undefined) return null;
    if (side === 'from') return account.min === null ? null : account.available - account.min;
    return account.max === null ? null : account.max - account.balance - account.heldCredits;
  }
}
