// Reads the holds in an `AccountOutcome` that outcome.ts has written. The postings that end a hold do not name its
// accounts, but the outcome does in every cluster format.
import type { ByteString } from '../vocabulary/accounts.ts';
import { accountIdsIn, fieldsIn, messagesIn, OUTCOME, positionsIn, textIn, varintIn } from './outcome-fields.ts';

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

export function reportedHolds(outcome: Uint8Array): ReportedHolds {
  const fields = fieldsIn(outcome);
  const ids = accountIdsIn(outcome, fields);
  const holds = new Map<ByteString, ReportedHold>();
  for (const hold of messagesIn(outcome, fields, OUTCOME.hold)) {
    const id = textIn(outcome, hold, 1);
    const [from = '', to = ''] = positionsIn(hold, OUTCOME.hold).map((position) => ids[position]);
    holds.set(id, { id, from, to, amount: BigInt(textIn(outcome, hold, 5)), expiresAt: varintIn(hold, 6) });
  }
  return holds;
}
