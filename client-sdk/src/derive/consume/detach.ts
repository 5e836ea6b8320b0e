// The bytes of a transaction are slices of a network message. A transaction that waits for long would keep that whole
// message in memory, so it gets a copy of its own.
import type { CommittedTransaction } from '../../api/api.ts';

/** The approximate size of the objects of a transaction, and of one of its locks or deltas. */
const TRANSACTION_BYTES = 1_000;
const PART_BYTES = 200;

/** Changes the transaction in place. Returns the memory that it now holds, in bytes. */
export function detach(transaction: CommittedTransaction): number {
  const parts: readonly object[] = [transaction, transaction.key, ...transaction.locks, ...transaction.deltas];
  const slices: { readonly part: object; readonly field: string; readonly bytes: Uint8Array }[] = [];
  for (const part of parts)
    for (const [field, bytes] of Object.entries(part)) if (bytes instanceof Uint8Array) slices.push({ part, field, bytes });
  const copy = Buffer.allocUnsafeSlow(slices.reduce((sum, { bytes }) => sum + bytes.length, 0));
  let at = 0;
  for (const { part, field, bytes } of slices) {
    copy.set(bytes, at);
    Reflect.set(part, field, copy.subarray(at, at + bytes.length));
    at += bytes.length;
  }
  return copy.length + TRANSACTION_BYTES + parts.length * PART_BYTES;
}
