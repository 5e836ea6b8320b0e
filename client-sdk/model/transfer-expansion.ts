// Expands a transfer row to the transaction, the effects and the outcome of a general row, for readers. A property test
// shows that these are the bytes which the account rules would have logged.

import { ByteReader, type ByteWriter, decimalLength } from './bytes.ts';
import type { PostedColumns } from './posted-columns.ts';
import { beginEffects, endEffects, KIND_DATE, KIND_TAGS, writeLeg } from './posting-layout.ts';
import { bytesField, numberField, textBytes, writeHeader, writeNumber, writeText, writeTime } from './protobuf-fields.ts';
import { TRANSFER_FLAGS } from './request-columns.ts';

const DEFAULT_TYPE = 'ledgerline.account.transfer';

/** The logged fields of a transfer, in a request or in a row. */
export interface LoggedFields {
  readonly flags: number;
  readonly fieldsAt: number;
  readonly fieldsEnd: number;
}

function typeOf({ flags }: LoggedFields): string {
  return (flags & TRANSFER_FLAGS.defaultType) === 0 ? '' : DEFAULT_TYPE;
}

/** The size of the `Transaction`, with its tag and length. */
export function transactionBytes(fields: LoggedFields): number {
  return bytesField(textBytes(typeOf(fields)) + fields.fieldsEnd - fields.fieldsAt);
}

/** Writes the `Transaction`, preceded by its tag and length. */
export function writeTransaction(writer: ByteWriter, fields: LoggedFields & { readonly bytes: Uint8Array }): void {
  const { bytes, fieldsAt, fieldsEnd } = fields;
  const type = typeOf(fields);
  writeHeader(writer, 15, textBytes(type) + fieldsEnd - fieldsAt);
  writeText(writer, 1, type);
  writer.copy(bytes, fieldsAt, fieldsEnd);
}

export function writePostedTransaction(writer: ByteWriter, { bytes, flags, fieldsAt, fieldsEnd }: PostedColumns, row: number): void {
  writeTransaction(writer, { bytes, flags: flags[row] as number, fieldsAt: fieldsAt[row] as number, fieldsEnd: fieldsEnd[row] as number });
}

export function writeEffects(writer: ByteWriter, posted: PostedColumns, row: number): void {
  const effectiveAt = posted.effectiveAt(row);
  const tagsAt = posted.tagsAt[row] as number;
  const tagsEnd = posted.tagsEnd[row] as number;
  beginEffects(writer);
  if (effectiveAt !== undefined) {
    writer.u8(KIND_DATE);
    writer.i64(effectiveAt);
  }
  if (tagsEnd > tagsAt) {
    writer.u8(KIND_TAGS);
    writer.u16(tagsEnd - tagsAt);
    writer.copy(posted.bytes, tagsAt, tagsEnd);
  }
  const endLeg = posted.firstLeg[row + 1] as number;
  for (let leg = posted.firstLeg[row] as number; leg < endLeg; leg++) {
    const from = posted.from[leg] as number;
    const to = posted.to[leg] as number;
    writeLeg(writer, {
      isReversal: false,
      from: posted.payerOf(leg),
      to: posted.payeeOf(leg),
      amount: posted.amounts[leg] as number,
      previousOfFrom: posted.previousOffsets[from] as number,
      previousOfTo: posted.previousOffsets[to] as number,
      checkOfFrom: balanceAfter(posted, { leg, endLeg, account: from }) | 0,
      checkOfTo: balanceAfter(posted, { leg, endLeg, account: to }) | 0,
    });
  }
  const outcomeAt = writer.length;
  writeTransferOutcome(writer, posted, row);
  endEffects(writer, outcomeAt);
}

/** The balance of an account after a leg. It undoes the later legs of the row. */
function balanceAfter(posted: PostedColumns, { leg, endLeg, account }: { leg: number; endLeg: number; account: number }): number {
  let balance = posted.balances[account] as number;
  for (let later = endLeg - 1; later > leg; later--) {
    if (posted.from[later] === account) balance += posted.amounts[later] as number;
    if (posted.to[later] === account) balance -= posted.amounts[later] as number;
  }
  return balance;
}

/** Writes the body of the `AccountOutcome`. */
export function writeTransferOutcome(writer: ByteWriter, posted: PostedColumns, row: number): void {
  const { bytes } = posted;
  const firstAccount = posted.firstAccount[row] as number;
  for (let account = firstAccount; account < (posted.firstAccount[row + 1] as number); account++) {
    const balance = posted.balances[account] as number;
    const idAt = posted.idAt[account] as number;
    const idEnd = posted.idEnd[account] as number;
    const length = decimalLength(balance);
    writeHeader(writer, 1, bytesField(idEnd - idAt) + bytesField(length));
    writeHeader(writer, 1, idEnd - idAt);
    writer.copy(bytes, idAt, idEnd);
    writeHeader(writer, 2, length);
    writer.decimal(balance, length);
  }
  for (let leg = posted.firstLeg[row] as number; leg < (posted.firstLeg[row + 1] as number); leg++) {
    const from = (posted.from[leg] as number) - firstAccount;
    const to = (posted.to[leg] as number) - firstAccount;
    const amount = posted.amounts[leg] as number;
    const length = decimalLength(amount);
    writeHeader(writer, 2, numberField(from) + numberField(to) + bytesField(length));
    writeNumber(writer, 1, from);
    writeNumber(writer, 2, to);
    writeHeader(writer, 3, length);
    writer.decimal(amount, length);
  }
  const tagsEnd = posted.tagsEnd[row] as number;
  if (((posted.flags[row] as number) & TRANSFER_FLAGS.caller) !== 0) {
    const names = new ByteReader(bytes, tagsEnd, posted.fieldsAt[row]);
    writeText(writer, 5, names.raw(names.varint()));
    writeText(writer, 6, names.raw(names.varint()));
  }
  writeTime(writer, 12, posted.effectiveAt(row));
  writer.copy(bytes, posted.tagsAt[row] as number, tagsEnd);
}
