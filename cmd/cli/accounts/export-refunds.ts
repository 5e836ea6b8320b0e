// Finds the original leg of each leg of a refund, for `accounts export`. An import drops legs of zero, so the position
// in an export counts only the others.
import type { Accounts, AccountTransaction, TransactionRef } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { OriginalLeg } from '../../../rpc/formats/posting-export.ts';
import { ignoring } from '../../shared/assets.ts';

/** Bounds the memory for refunded payments. One that is not cached is read again. */
const CACHED_MAX = 100_000;

export class OriginalLegs {
  readonly #accounts: Accounts;
  readonly #signal: AbortSignal;
  /** The positions of the legs of zero, by the offset of their transaction. */
  readonly #zeroLegs = new Map<number, readonly number[]>();

  constructor(accounts: Accounts, signal: AbortSignal) {
    this.#accounts = accounts;
    this.#signal = signal;
  }

  /** Call this for every transaction that is read. */
  note({ offset, legs, reversalOffsets }: AccountTransaction): void {
    if (reversalOffsets !== undefined) this.#remember(offset, legs);
  }

  /** By position in the legs of the refund. */
  async of({ refundedLegs = [], reverses, partlyReverses = [] }: AccountTransaction): Promise<Map<number, OriginalLeg>> {
    const originals = new Map([...reverses, ...partlyReverses].map((original) => [original.offset, original]));
    const found = new Map<number, OriginalLeg>();
    for (const { leg, offset, originalLeg } of refundedLegs) {
      const original = defined(originals.get(offset), 'the original of a refunded leg');
      const zeroLegs = originalLeg === 0 ? [] : (this.#zeroLegs.get(offset) ?? (await this.#read(original)));
      found.set(leg, { original, leg: originalLeg - zeroLegs.filter((at) => at < originalLeg).length });
    }
    return found;
  }

  /** An unreadable original is assumed to have no leg of zero. The import checks the accounts of each leg. */
  async #read({ key, offset }: TransactionRef): Promise<readonly number[]> {
    if (key === undefined) return [];
    const original = await this.#accounts
      .transaction(key, { signal: this.#signal })
      .catch(ignoring('COMPACTED', 'FORBIDDEN', 'INVALID', 'KEY_EXPIRED'));
    return this.#remember(offset, original?.legs ?? []);
  }

  #remember(offset: number, legs: AccountTransaction['legs']): readonly number[] {
    if (this.#zeroLegs.size >= CACHED_MAX) this.#zeroLegs.clear();
    const zeroLegs = legs.flatMap(({ amount }, at) => (amount === 0n ? at : []));
    this.#zeroLegs.set(offset, zeroLegs);
    return zeroLegs;
  }
}
