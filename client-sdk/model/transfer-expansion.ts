// What readers get from a transfer row: the transaction, the mutations and the outcome of a general row. A property
// test shows that they equal what the account rules would have logged.

import type { Caller, EncodedTags } from './annotations.ts';
import { ByteReader, type ByteWriter, byteString, decimalLength, safeBigint } from './bytes.ts';
import { type LegPosting, writeLeg } from './effects-layout.ts';
import { emptyOutcome, type Outcome, type OutcomeAccount, type OutcomeLeg } from './outcome.ts';
import type { PostedColumns } from './posted-columns.ts';
import { bytesField, numberField, textBytes, writeHeader, writeNumber, writeText, writeTime } from './protobuf-fields.ts';
import { TRANSFER_FLAGS } from './request-columns.ts';

/** The default type of a transfer. */
export const TRANSFER_TYPE = 'ledgerline.account.transfer';

type TransferMutation =
  | LegPosting
  | { readonly kind: 'date'; readonly time: number }
  | { readonly kind: 'tags'; readonly tags: EncodedTags };

/** The logged fields of a transfer, in a request or in a row. */
export interface LoggedFields {
  readonly flags: number;
  readonly fieldsAt: number;
  readonly fieldsEnd: number;
}

function typeOf({ flags }: LoggedFields): string {
  return (flags & TRANSFER_FLAGS.defaultType) === 0 ? '' : TRANSFER_TYPE;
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

export function transferMutations(posted: PostedColumns, row: number): TransferMutation[] {
  const mutations = annotationMutations(posted, row);
  const endLeg = posted.firstLeg[row + 1] as number;
  for (let leg = posted.firstLeg[row] as number; leg < endLeg; leg++) {
    const { from, to, amount, previousOfFrom, previousOfTo, checkOfFrom, checkOfTo } = legFields(posted, leg, endLeg);
    mutations.push({
      kind: 'leg',
      isReversal: false,
      from,
      to,
      amount: BigInt(amount),
      previousOfFrom,
      previousOfTo,
      checkOfFrom: checkOfFrom >>> 0,
      checkOfTo: checkOfTo >>> 0,
    });
  }
  return mutations;
}

/** The mutations that precede the legs. */
export function annotationMutations(posted: PostedColumns, row: number): TransferMutation[] {
  const time = posted.effectiveAt(row);
  const tags = tagsOf(posted, row);
  const mutations: TransferMutation[] = time === undefined ? [] : [{ kind: 'date', time }];
  if (tags !== '') mutations.push({ kind: 'tags', tags });
  return mutations;
}

/** Writes the legs of `transferMutations`, without a `bigint`. */
export function writeTransferLegs(writer: ByteWriter, posted: PostedColumns, row: number): void {
  const endLeg = posted.firstLeg[row + 1] as number;
  for (let leg = posted.firstLeg[row] as number; leg < endLeg; leg++) writeLeg(writer, legFields(posted, leg, endLeg));
}

/** The checks are signed, because V8 allocates memory to store a number of 2^31 or more. */
function legFields(posted: PostedColumns, leg: number, endLeg: number) {
  const from = posted.from[leg] as number;
  const to = posted.to[leg] as number;
  return {
    isReversal: false,
    from: posted.payerOf(leg),
    to: posted.payeeOf(leg),
    amount: posted.amounts[leg] as number,
    previousOfFrom: posted.previousOffsets[from] as number,
    previousOfTo: posted.previousOffsets[to] as number,
    checkOfFrom: balanceAfter(posted, { leg, endLeg, account: from }) | 0,
    checkOfTo: balanceAfter(posted, { leg, endLeg, account: to }) | 0,
  };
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

export function transferOutcome(posted: PostedColumns, row: number): Outcome {
  const firstAccount = posted.firstAccount[row] as number;
  const accounts: OutcomeAccount[] = [];
  for (let account = firstAccount; account < (posted.firstAccount[row + 1] as number); account++) {
    const id = byteString(posted.bytes, posted.idAt[account], posted.idEnd[account]);
    accounts.push({ id, balance: safeBigint(posted.balances[account] as number), createdWithAsset: '' });
  }
  const legs: OutcomeLeg[] = [];
  for (let leg = posted.firstLeg[row] as number; leg < (posted.firstLeg[row + 1] as number); leg++) {
    const from = (posted.from[leg] as number) - firstAccount;
    const to = (posted.to[leg] as number) - firstAccount;
    legs.push({ from, to, amount: safeBigint(posted.amounts[leg] as number), isForced: false });
  }
  const caller = callerOf(posted, row);
  const outcome = emptyOutcome();
  outcome.accounts = accounts;
  outcome.legs = legs;
  outcome.caller = caller?.name || undefined;
  outcome.via = caller?.via || undefined;
  outcome.effectiveAt = posted.effectiveAt(row);
  outcome.tags = tagsOf(posted, row);
  return outcome;
}

function tagsOf({ bytes, tagsAt, tagsEnd }: PostedColumns, row: number): EncodedTags {
  return tagsAt[row] === tagsEnd[row] ? '' : byteString(bytes, tagsAt[row], tagsEnd[row]);
}

function callerOf({ bytes, flags, tagsEnd, fieldsAt }: PostedColumns, row: number): Caller | undefined {
  if (((flags[row] as number) & TRANSFER_FLAGS.caller) === 0) return undefined;
  const names = new ByteReader(bytes, tagsEnd[row], fieldsAt[row]);
  return { name: names.raw(names.varint()), via: names.raw(names.varint()) };
}

/** Writes the encoding of `transferOutcome` directly from the columns, because a tail needs it for every row. */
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
  const caller = callerOf(posted, row);
  if (caller !== undefined) {
    writeText(writer, 5, caller.name);
    writeText(writer, 6, caller.via);
  }
  writeTime(writer, 12, posted.effectiveAt(row));
  writer.copy(bytes, posted.tagsAt[row] as number, posted.tagsEnd[row] as number);
}
