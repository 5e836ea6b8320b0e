// A committed transaction as programs see it, made of its bytes in the log and of its place there.
import type { CommittedTransaction } from '../api/api.ts';
import { deltasAt } from '../codec/deltas.ts';
import { scanRange, VOID_TYPE } from '../codec/transaction.ts';
import { WireReader } from '../codec/wire.ts';

/** Where a transaction is, and what its entry says of it. */
export type TransactionPlace = Pick<CommittedTransaction, 'partition' | 'offset' | 'place' | 'index' | 'term' | 'timestamp'>;

const NOTHING = Buffer.alloc(0);

/** Throws WireError. */
export function committedTransaction(bytes: Uint8Array, where: TransactionPlace): CommittedTransaction {
  return committedRange(new WireReader(bytes), where);
}

/** As `committedTransaction`, of the range of a reader. */
export function committedRange(reader: WireReader, where: TransactionPlace): CommittedTransaction {
  const { partition, offset, place, index, term, timestamp } = where;
  const { bytes } = reader;
  const { type, header, keyKind, keyFrom, keyTo, seen, locks, dataFrom, dataTo, deltas } = scanRange(reader, Number.POSITIVE_INFINITY);
  const key = bytes.subarray(keyFrom, keyTo);
  return {
    partition,
    offset,
    place,
    index,
    term,
    timestamp,
    type,
    header,
    key: keyKind === 'generated' ? { generated: key, partition } : { named: key, partition },
    seen,
    // The codec shares one empty array, which a caller could modify.
    locks: locks.length === 0 ? [] : locks,
    data: dataFrom === dataTo ? NOTHING : bytes.subarray(dataFrom, dataTo),
    deltas: deltas.length === 0 ? [] : deltasAt(bytes, deltas),
    isVoid: type === VOID_TYPE,
  };
}
