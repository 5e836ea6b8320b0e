// Reads the holds in an `AccountOutcome` that outcome.ts has written. The postings that end a hold do not name its
// accounts, but the outcome does in every cluster format.
import type { ByteString } from '../vocabulary/accounts.ts';
import { ByteReader, bytesOf } from './bytes.ts';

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
  const ids: ByteString[] = [];
  const holds = new Map<ByteString, ReportedHold>();
  for (const [field, value] of fieldsIn(outcome)) {
    if (field !== 1 && field !== 3) continue;
    const message = new Map(fieldsIn(bytesOf(value as ByteString)));
    const id = message.get(1) as ByteString;
    const accountIn = (number: number) => ids[Number(message.get(number) ?? 0)] as ByteString;
    const expiresAt = message.get(6) as number | undefined;
    if (field === 1) ids.push(id);
    else holds.set(id, { id, from: accountIn(2), to: accountIn(3), amount: BigInt(message.get(5) ?? 0), expiresAt });
  }
  return holds;
}

/** An outcome has only varints and length-delimited fields. */
function* fieldsIn(message: Uint8Array): Generator<[field: number, value: number | ByteString]> {
  for (const reader = new ByteReader(message); !reader.isAtEnd; ) {
    const tag = reader.varint();
    yield [tag >> 3, (tag & 7) === 0 ? reader.varint() : reader.raw(reader.varint())];
  }
}
