// Builds the public form of a committed transaction from its encoded bytes, its position and its account outcome, and
// derives its id and size.

import { hash } from 'node:crypto';
import { annotationsOf } from '../../protocol/account-annotations.ts';
import { withJsonAmounts } from '../../protocol/account-json.ts';
import { effectsOf, receivedOutcome } from '../../protocol/account-outcome.ts';
import { deltasAt } from '../../protocol/deltas.ts';
import { scanRange, VOID_TYPE } from '../../protocol/transaction.ts';
import type { AccountEffects } from '../../protocol/types/account-effects.ts';
import { WireError, WireReader } from '../../protocol/wire.ts';
import type { CommittedTransaction, KeyInput } from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { withText } from '../input/key-forms.ts';
import { withAnnotations } from './account-annotations.ts';

/** 128 bits, so ids are unique within a cluster. */
const ID_DIGITS = 32;

/** The approximate size of a leg, a hold, a change, a tag, an asset or a balance. */
const ITEM_BYTES = 150;

/** The position of a transaction, and the metadata of its entry. */
export type TransactionPosition = Pick<CommittedTransaction, 'partition' | 'offset' | 'place' | 'index' | 'term' | 'timestamp'>;

const NO_DATA = Buffer.alloc(0);

const CONTENT_FIELDS = ['data', 'deltas', 'payload'];
/**
 * Throws, because `undefined` could pass for empty content: `TextDecoder` decodes it as an empty string, and it is the
 * `payload` of a transfer that has none. Not enumerable, so the transaction can be printed, copied and compared.
 */
const OMITTED: PropertyDescriptor = {
  get(this: TransactionPosition): never {
    const hint = `fetch the transaction with \`ledger.get(${this.offset}, { partition: ${this.partition} })\``;
    throw new LedgerlineError('INVALID', 'a tail with `data: false` omits `data`, `deltas` and `payload`', { hint });
  },
};

/** `outcome` is the encoded `AccountOutcome`, absent or empty if there is none. Throws WireError. */
export function committedTransaction(bytes: Uint8Array, where: TransactionPosition, outcome?: Uint8Array): CommittedTransaction {
  return committedRange(new WireReader(bytes), where, outcome);
}

/** Like `committedTransaction`, for the byte range of a reader. */
export function committedRange(reader: WireReader, where: TransactionPosition, outcome?: Uint8Array): CommittedTransaction {
  return withOutcome(withoutOutcome(reader, where), where, outcome);
}

/** Like `committedRange`, for a tail with `data: false`. Reading the content of the result throws. */
export function committedWithoutData(reader: WireReader, where: TransactionPosition, outcome?: Uint8Array): CommittedTransaction {
  return withOutcome(withoutData(withoutOutcome(reader, where)), where, outcome);
}

export function withoutData({ data: _data, deltas: _deltas, ...transaction }: CommittedTransaction): CommittedTransaction {
  for (const name of CONTENT_FIELDS) Object.defineProperty(transaction, name, OMITTED);
  return transaction as CommittedTransaction;
}

export function withOutcome(transaction: CommittedTransaction, where: TransactionPosition, outcome?: Uint8Array): CommittedTransaction {
  if (outcome === undefined || outcome.length === 0) return transaction;
  const received = receivedOutcome(outcome);
  const decoded = effectsOf(received);
  if ('declined' in decoded !== transaction.isVoid) throw new WireError('an account outcome belongs to another transaction');
  withAnnotations(transaction, annotationsOf(received), where);
  if ('declined' in decoded) return Object.assign(transaction, decoded);
  const effects = transaction as { -readonly [Name in keyof AccountEffects]: AccountEffects[Name] };
  effects.legs = decoded.legs;
  effects.balances = decoded.balances;
  effects.holds = decoded.holds;
  effects.created = decoded.created;
  withJsonAmounts(effects);
  return transaction;
}

export function withoutOutcome(reader: WireReader, where: TransactionPosition): CommittedTransaction {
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
    key: withText(keyKind === 'generated' ? { generated: key, partition } : { named: key, partition }),
    seen,
    // The codec shares one empty array, which a caller could modify.
    locks: locks.length === 0 ? [] : locks,
    data: dataFrom === dataTo ? NO_DATA : bytes.subarray(dataFrom, dataTo),
    deltas: deltas.length === 0 ? [] : deltasAt(bytes, deltas),
    isVoid: type === VOID_TYPE,
    legs: [],
  };
}

/** Estimates the memory of a transaction's account effects, for the read-ahead limits of views and consumers. */
export function effectsBytes({ legs = [], holds = [], changed = [], tags = {}, assets = {}, balances }: CommittedTransaction): number {
  if (balances === undefined) return 0;
  const entries = Object.keys(tags).length + Object.keys(balances).length + Object.keys(assets).length;
  return (legs.length + holds.length + changed.length + entries) * ITEM_BYTES;
}

/**
 * Derives an id for a transaction, for use as an idempotency key in other partitions and in external systems. Hashes
 * the key and its partition to 32 hexadecimal digits. The result is the same on every instance, even after the cluster
 * was restored from a backup.
 */
export function transactionId(key: KeyInput): string {
  const [kind, bytes] = 'named' in key ? ['named', Buffer.from(key.named)] : ['generated', Buffer.from(key.generated)];
  return hash('sha256', Buffer.concat([Buffer.from(`${key.partition}/${kind}/`), bytes])).slice(0, ID_DIGITS);
}

/**
 * Like `transactionId`, from the position of a transaction. The two never hash the same text. The timestamp
 * distinguishes the transactions at one offset before and after a restore.
 */
export function positionId({ partition, offset, timestamp }: TransactionPosition): string {
  return hash('sha256', `${partition}/position/${offset}/${timestamp}`).slice(0, ID_DIGITS);
}
