// Extracts what statements and searches need from a logged transaction and its outcome, without decoding the rest.
import {
  accountIdIn,
  type ByteString,
  decodeAnnotations,
  latin1,
  scanTransaction,
  tag,
  WIRE_BYTES,
  WireError,
  type WireKey,
  WireReader,
} from '#protocol';

const ACCOUNTS_TAG = tag(1, WIRE_BYTES);
const ID_TAG = tag(1, WIRE_BYTES);
const BALANCE_TAG = tag(2, WIRE_BYTES);

/** `transaction` includes its tag and length. The result shares no memory with the arguments. Throws WireError. */
export function labelOf(transaction: Uint8Array, outcome: Uint8Array) {
  const { type, keyKind, keyFrom, keyTo } = scanTransaction(transaction, Number.POSITIVE_INFINITY);
  const { effectiveAt, tags, reverses } = decodeAnnotations(outcome);
  return {
    key: copyOf({ kind: keyKind, bytes: transaction.subarray(keyFrom, keyTo) }),
    type,
    effectiveAt,
    tags,
    reverses: reverses.map(({ key, offset }) => ({ key: key && copyOf(key), offset })),
  };
}

function copyOf({ kind, bytes }: WireKey): WireKey {
  return { kind, bytes: Buffer.from(bytes) };
}

/** The ids of the accounts of an outcome. Throws WireError. */
export function accountsOf(outcome: Uint8Array): ByteString[] {
  const ids: ByteString[] = [];
  for (const reader = new WireReader(outcome); !reader.isAtEnd; ) {
    const fieldTag = reader.varint();
    if (fieldTag === ACCOUNTS_TAG) ids.push(accountIdIn(reader.field()));
    else reader.skip(fieldTag);
  }
  return ids;
}

/** The balance of `account` right after the transaction. Throws WireError. */
export function balanceOf(outcome: Uint8Array, account: ByteString): bigint {
  for (const reader = new WireReader(outcome); !reader.isAtEnd; ) {
    const fieldTag = reader.varint();
    if (fieldTag !== ACCOUNTS_TAG) {
      reader.skip(fieldTag);
      continue;
    }
    const balance = maybeBalanceOf(reader.field(), account);
    if (balance !== undefined) return balance;
  }
  throw new WireError('an outcome lacks an account of its legs');
}

function maybeBalanceOf(reader: WireReader, account: ByteString): bigint | undefined {
  let isAccount = false;
  let balance = '';
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === ID_TAG) {
      const end = reader.fieldEnd();
      isAccount = end - reader.at === account.length;
      for (let at = account.length - 1; isAccount && at >= 0; at--) isAccount = reader.bytes[reader.at + at] === account.charCodeAt(at);
      if (!isAccount) return undefined;
      reader.at = end;
    } else if (fieldTag === BALANCE_TAG) balance = latin1(reader.view());
    else reader.skip(fieldTag);
  }
  return isAccount ? BigInt(balance) : undefined;
}
