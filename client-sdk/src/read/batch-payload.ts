// Reads the transactions in the payload of a log entry, to verify a receipt file offline. See "Batch", "Account
// effects" and "Transfer rows" in log/FORMAT.md. It shares no code with the node, and trusts no length.
import { EFFECTIVE_AT_TAG, unzigzag } from '../../protocol/account-tags.ts';
import { splitTransactions } from '../../protocol/stream-codec.ts';
import { TRANSFER_TYPE } from '../../protocol/transaction.ts';
import { asBuffer, tag, varintBytes, WIRE_BYTES, WIRE_VARINT, WireError, WireReader, writeVarint } from '../../protocol/wire.ts';

const HEADER_BYTES = 4;
const GUARD = Buffer.alloc(8, 0xff);
const ROW_BYTES = 40;
const SLOT_BYTES = 17;
/** The first byte of the slot where the account effects begin. A lock slot starts with 1 or 2. */
const EFFECTS = 3;
const DIGEST_BYTES = 16;
const FLAGS = { plain: 1, defaultType: 2, date: 4, tags: 8, caller: 16 } as const;
const NO_BYTES = new Uint8Array(0);

export interface LoggedTransaction {
  /** With its tag and length. */
  readonly transaction: Uint8Array;
  /** The encoded `AccountOutcome`, if any. */
  readonly outcome: Uint8Array | undefined;
}

/** Returns `undefined` unless the batch has exactly `count` transactions. Throws WireError. */
export function readBatch(payload: Uint8Array, count: number): LoggedTransaction[] | undefined {
  if (payload.length < HEADER_BYTES) return undefined;
  const rowsEnd = Math.min(HEADER_BYTES + asBuffer(payload).readUInt32LE(0), payload.length);
  const transactions = splitTransactions(payload.subarray(rowsEnd)).reverse();
  const hasGuard = GUARD.length <= rowsEnd - HEADER_BYTES && GUARD.equals(payload.subarray(HEADER_BYTES, HEADER_BYTES + GUARD.length));
  const rows = new WireReader(payload, HEADER_BYTES + (hasGuard ? GUARD.length : 0), rowsEnd);
  const logged: LoggedTransaction[] = [];
  while (logged.length < count) {
    const transferBytes = hasGuard ? take(rows, 2).readUInt16LE() : 0;
    if (transferBytes > 0) {
      logged.push(readTransferRow(new WireReader(take(rows, transferBytes - 2))));
      continue;
    }
    const transaction = transactions.pop();
    if (transaction === undefined) return undefined;
    logged.push({ transaction, outcome: readGeneralRow(rows) });
  }
  return transactions.length === 0 ? logged : undefined;
}

/** Returns the outcome in the row's effects. */
function readGeneralRow(rows: WireReader): Uint8Array | undefined {
  const head = take(rows, ROW_BYTES);
  const slots = take(rows, (head.readUInt16LE(6) + head.readUInt8(5) * 2 ** 16) * SLOT_BYTES);
  for (let at = 0; at < slots.length; at += SLOT_BYTES) {
    if (slots[at] !== EFFECTS) continue;
    const from = at + 9 + slots.readUInt32LE(at + 1);
    const to = from + slots.readUInt32LE(at + 5);
    if (to > slots.length) throw new WireError('account effects are longer than their row');
    return slots.subarray(from, to);
  }
  return undefined;
}

/** The reader is after the size of the row. */
function readTransferRow(row: WireReader): LoggedTransaction {
  const flags = take(row, 1).readUInt8();
  if (flags >= 2 * FLAGS.caller) throw new WireError('a transfer row has an unknown flag');
  const has = (name: keyof typeof FLAGS): boolean => (flags & FLAGS[name]) !== 0;
  take(row, has('plain') ? DIGEST_BYTES : 2 * DIGEST_BYTES);
  const [accounts = 2, legs = 1] = has('plain') ? [] : take(row, 2);
  const outcome: Uint8Array[] = [];
  for (let account = 0; account < accounts; account++) {
    // Only nodes need the account's number and its previous offset.
    row.varint();
    row.varint();
    const balance = unzigzag(row.varint());
    outcome.push(field(1, field(1, row.view()), field(2, Buffer.from(`${balance}`))));
  }
  for (let leg = 0; leg < legs; leg++) {
    const [from = 0, to = 1] = has('plain') ? [] : take(row, 2);
    outcome.push(field(2, numberField(1, from), numberField(2, to), field(3, Buffer.from(`${row.varint()}`))));
  }
  const date = has('date') ? tagged(EFFECTIVE_AT_TAG, row.varint()) : NO_BYTES;
  const tags = has('tags') ? row.view() : NO_BYTES;
  if (has('caller')) outcome.push(field(5, row.view()), field(6, row.view()));
  const type = has('defaultType') ? field(1, Buffer.from(TRANSFER_TYPE)) : NO_BYTES;
  return { transaction: field(15, type, take(row, row.end - row.at)), outcome: Buffer.concat([...outcome, date, tags]) };
}

function take(reader: WireReader, length: number): Buffer {
  if (length < 0 || length > reader.end - reader.at) throw new WireError('a row is longer than its batch');
  reader.at += length;
  return asBuffer(reader.bytes).subarray(reader.at - length, reader.at);
}

/** Encodes a length-delimited protobuf field, which is omitted if it is empty. */
function field(number: number, ...parts: readonly Uint8Array[]): Uint8Array {
  const content = Buffer.concat(parts);
  return content.length === 0 ? NO_BYTES : Buffer.concat([tagged(tag(number, WIRE_BYTES), content.length), content]);
}

function numberField(number: number, value: number): Uint8Array {
  return value === 0 ? NO_BYTES : tagged(tag(number, WIRE_VARINT), value);
}

function tagged(fieldTag: number, value: number): Uint8Array {
  const bytes = Buffer.alloc(1 + varintBytes(value), fieldTag);
  writeVarint(bytes, 1, value);
  return bytes;
}
