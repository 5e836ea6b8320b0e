// Expands a transfer row to the transaction, the effects and the outcome of a general row, for readers and for earlier
// cluster formats. A property test shows that these are the bytes which the account rules would have logged.
import { ByteReader, type ByteWriter, decimalLength } from './bytes.ts';
import type { PostedTransfer } from './posted-transfer.ts';
import { beginEffects, endEffects, KIND_DATE, KIND_TAGS, writeLeg } from './posting-layout.ts';
import { fieldBytes, numberBytes, textBytes, writeHeader, writeNumber, writeText, writeTime } from './protobuf-fields.ts';

const DEFAULT_TYPE = 'ledgerline.account.transfer';

/** Writes the `Transaction`, preceded by its tag and length. */
export function writeTransaction(writer: ByteWriter, { bytes, hasDefaultType, fieldsAt, fieldsEnd }: PostedTransfer): void {
  const type = hasDefaultType ? DEFAULT_TYPE : '';
  writeHeader(writer, 15, textBytes(type) + fieldsEnd - fieldsAt);
  writeText(writer, 1, type);
  writer.copy(bytes, fieldsAt, fieldsEnd);
}

export function writeEffects(writer: ByteWriter, transfer: PostedTransfer): void {
  const { bytes, effectiveAt, tagsAt, tagsEnd } = transfer;
  beginEffects(writer);
  if (effectiveAt !== undefined) {
    writer.u8(KIND_DATE);
    writer.i64(effectiveAt);
  }
  if (tagsEnd > tagsAt) {
    writer.u8(KIND_TAGS);
    writer.u16(tagsEnd - tagsAt);
    writer.copy(bytes, tagsAt, tagsEnd);
  }
  for (let position = 0; position < transfer.legCount; position++) {
    const { from, to, amount } = transfer.leg(position);
    writeLeg(writer, {
      isReversal: false,
      from: transfer.account(from).number,
      to: transfer.account(to).number,
      amount,
      previousOfFrom: transfer.account(from).previousOffset,
      previousOfTo: transfer.account(to).previousOffset,
      checkOfFrom: balanceAfter(transfer, { leg: position, account: from }) | 0,
      checkOfTo: balanceAfter(transfer, { leg: position, account: to }) | 0,
    });
  }
  const outcomeAt = writer.length;
  writeTransferOutcome(writer, transfer);
  endEffects(writer, outcomeAt);
}

/** Undoes the later legs. Both arguments are positions in the transfer. */
function balanceAfter(transfer: PostedTransfer, { leg, account }: { readonly leg: number; readonly account: number }): number {
  let { balance } = transfer.account(account);
  for (let later = transfer.legCount - 1; later > leg; later--) {
    const { from, to, amount } = transfer.leg(later);
    if (from === account) balance += amount;
    if (to === account) balance -= amount;
  }
  return balance;
}

/** Writes the body of the `AccountOutcome`. */
export function writeTransferOutcome(writer: ByteWriter, transfer: PostedTransfer): void {
  const { bytes, tagsAt, tagsEnd, fieldsAt } = transfer;
  for (let position = 0; position < transfer.accountCount; position++) {
    const { balance, idAt, idEnd } = transfer.account(position);
    const length = decimalLength(balance);
    writeHeader(writer, 1, fieldBytes(idEnd - idAt) + fieldBytes(length));
    writeHeader(writer, 1, idEnd - idAt);
    writer.copy(bytes, idAt, idEnd);
    writeHeader(writer, 2, length);
    writer.decimal(balance, length);
  }
  for (let position = 0; position < transfer.legCount; position++) {
    const { from, to, amount } = transfer.leg(position);
    const length = decimalLength(amount);
    writeHeader(writer, 2, numberBytes(from) + numberBytes(to) + fieldBytes(length));
    writeNumber(writer, 1, from);
    writeNumber(writer, 2, to);
    writeHeader(writer, 3, length);
    writer.decimal(amount, length);
  }
  if (fieldsAt > tagsEnd) {
    const names = new ByteReader(bytes, tagsEnd, fieldsAt);
    writeText(writer, 5, names.raw(names.varint()));
    writeText(writer, 6, names.raw(names.varint()));
  }
  writeTime(writer, 12, transfer.effectiveAt);
  writer.copy(bytes, tagsAt, tagsEnd);
}
