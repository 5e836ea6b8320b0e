// The holds in the outcome of a transaction. The mutations that end a hold do not name its
// accounts, but the outcome does in every cluster format.
import type { Outcome } from '#model/outcome.js';
import type { ByteString } from '../vocabulary/accounts.ts';

interface ReportedHold {
  readonly id: ByteString;
  readonly from: ByteString;
  readonly to: ByteString;
  /** If the hold has ended: the amount that was freed. */
  readonly amount: bigint;
  readonly expiresAt: number | undefined;
}

/** The last entry of each hold, by its id. */
export type ReportedHolds = ReadonlyMap<ByteString, ReportedHold>;

export function reportedHolds({ accounts, holds }: Outcome): ReportedHolds {
  const idAt = (position: number): ByteString => accounts[position]?.id ?? '';
  return new Map(holds.map(({ id, from, to, amount, expiresAt }) => [id, { id, from: idAt(from), to: idAt(to), amount, expiresAt }]));
}
