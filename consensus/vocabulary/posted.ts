// One view of a committed transaction for statements, searches, reports, grants and tail filters, whichever row it came
// from. A transfer row is read from its columns, and a general row from its mutations and its encoded outcome.

import { ByteReader, type ByteString, bytesOf } from '#model/bytes.js';
import type { Outcome, TransactionKey } from '#model/outcome.js';
import { PostedColumns } from '#model/posted-columns.js';
import { bytesTag, type FieldReader, readText } from '#model/protobuf-fields.js';
import { TRANSFER_TYPE, transferMutations } from '#model/transfer-expansion.js';
import { TransferRow } from '#model/transfer-row.js';
import { defined } from './assert.ts';
import { type BatchRow, type GeneralRow, RowCursor } from './batch.ts';
import { LegCursor, type Mutation, mutationsOf } from './effects.ts';
import type { Entry } from './types.ts';

/** A leg from the perspective of one of its accounts. */
export interface OwnLeg {
  /** The position among all legs of the transaction. */
  readonly leg: number;
  readonly counterparty: number;
  /** Negative for a debit. */
  readonly amount: bigint;
}

export interface OwnLegs {
  readonly legs: readonly OwnLeg[];
  /** The offset of the account's previous transaction with a leg, or 0. */
  readonly previous: number;
}

export interface Label {
  readonly key: TransactionKey;
  readonly type: ByteString;
}

export interface LegVisitor {
  /** Whether to visit the legs of the transaction with this offset and value date. */
  isSelected(offset: number, effectiveAt: number): boolean;
  /** Receives account numbers. The amount is a `number` if it is a safe integer. */
  handleLeg(from: number, to: number, amount: number | bigint): void;
  /** A transaction, selected or not, closes the books before this time. */
  handlePeriodClose(time: number): void;
}

/** Malformed bytes fail an assertion. Only `transaction`, `outcome` and `fieldReader` share memory with the entry. */
export interface Posted {
  readonly hasEffects: boolean;
  readonly isVoid: boolean;
  /** The transaction as clients receive it. A transfer row encodes it on each access. */
  readonly transaction: Uint8Array;
  /** The outcome as clients receive it. It is empty without effects. */
  readonly outcome: Uint8Array;
  /** With `onlyAccount`, the result may omit the legs, the holds and the other accounts. */
  decodeOutcome(onlyAccount?: ByteString): Outcome;
  /** Reads the fields of the `Transaction` in place. A transfer row omits the default type. */
  fieldReader(): FieldReader;
  label(): Label;
  mutations(): Mutation[];
  /** The legs on the account with this number. */
  legsOf(account: number): OwnLegs;
}

export function postedOf(row: BatchRow): Posted {
  return row instanceof TransferRow ? new PostedTransfer(row) : new PostedGeneral(row);
}

/**
 * Visits the legs at the offsets `from` to `to`, which the entry must contain. It decodes transfer rows in groups,
 * because a report reads millions, and a `Posted` for each would slow it down.
 */
export function visitLegs(
  { payload, firstOffset, timestamp }: Entry,
  { from, to }: { from: number; to: number },
  visitor: LegVisitor,
): void {
  const cursor = new RowCursor(payload);
  for (let skipped = firstOffset; skipped < from; skipped++) cursor.advance();
  for (let offset = from; offset <= to; ) {
    const rows = cursor.takeGroup(to + 1 - offset);
    if (rows instanceof PostedColumns) {
      for (let row = 0; row < rows.count; row++, offset++) {
        if (!visitor.isSelected(offset, rows.effectiveAt(row) ?? timestamp)) continue;
        for (let leg = rows.firstLeg[row] as number; leg < (rows.firstLeg[row + 1] as number); leg++)
          visitor.handleLeg(rows.payerOf(leg), rows.payeeOf(leg), rows.amounts[leg] as number);
      }
      continue;
    }
    if (rows.hasEffects) {
      const leg = new LegCursor(payload, rows.effectsAt);
      while (leg.next()) if (visitor.isSelected(offset, leg.effectiveAt ?? timestamp)) visitor.handleLeg(leg.from, leg.to, leg.amount);
      if (leg.closedBefore !== undefined) visitor.handlePeriodClose(leg.closedBefore);
    }
    offset++;
  }
}

/** Reads the fields of an encoded transaction, which begins with a tag of one byte and its length. */
export function fieldReaderOf(transaction: Uint8Array): FieldReader {
  return new ByteReader(transaction, 1).field();
}

/** A copy of the `data` of a transaction, so that it does not keep the entry in memory. */
export function dataOf(posted: Posted): Uint8Array {
  for (const fields = posted.fieldReader(); !fields.isAtEnd; ) {
    const tag = fields.varint();
    if (tag === bytesTag(7)) {
      const end = fields.fieldEnd();
      return new Uint8Array(fields.bytes.subarray(fields.at, end));
    }
    fields.skip(tag);
  }
  return new Uint8Array(0);
}

/** The balance of one of the accounts of an outcome, after its transaction. */
export function balanceIn({ accounts }: Outcome, account: ByteString): bigint {
  return defined(accounts.find(({ id }) => id === account)?.balance, 'the balance of an account of a transaction');
}

class PostedTransfer implements Posted {
  readonly #row: TransferRow;

  constructor(row: TransferRow) {
    this.#row = row;
  }

  get hasEffects(): boolean {
    return this.#row.hasEffects;
  }

  get isVoid(): boolean {
    return this.#row.isVoid;
  }

  get transaction(): Uint8Array {
    return this.#row.transaction;
  }

  get outcome(): Uint8Array {
    return this.#row.outcome;
  }

  decodeOutcome(): Outcome {
    return this.#row.decodeOutcome();
  }

  fieldReader(): FieldReader {
    const { bytes, fieldsAt, fieldsEnd } = this.#row.decode();
    return new ByteReader(bytes, fieldsAt[0], fieldsEnd[0]);
  }

  label(): Label {
    return readLabel(this.fieldReader());
  }

  mutations(): Mutation[] {
    return transferMutations(this.#row.decode(), 0);
  }

  legsOf(account: number): OwnLegs {
    const columns = this.#row.decode();
    const legs: OwnLeg[] = [];
    for (let leg = 0; leg < (columns.firstLeg[1] as number); leg++) {
      const amount = columns.amounts[leg] as number;
      if (columns.payerOf(leg) === account) legs.push({ leg, counterparty: columns.payeeOf(leg), amount: -BigInt(amount) });
      else if (columns.payeeOf(leg) === account) legs.push({ leg, counterparty: columns.payerOf(leg), amount: BigInt(amount) });
    }
    return { legs, previous: legs.length === 0 ? 0 : (columns.previousOffsets[columns.numbers.indexOf(account)] as number) };
  }
}

class PostedGeneral implements Posted {
  readonly #row: GeneralRow;

  constructor(row: GeneralRow) {
    this.#row = row;
  }

  get hasEffects(): boolean {
    return this.#row.hasEffects;
  }

  get isVoid(): boolean {
    return this.#row.isVoid;
  }

  get transaction(): Uint8Array {
    return this.#row.transaction;
  }

  get outcome(): Uint8Array {
    return this.#row.outcome;
  }

  decodeOutcome(onlyAccount?: ByteString): Outcome {
    return this.#row.decodeOutcome(onlyAccount);
  }

  fieldReader(): FieldReader {
    return fieldReaderOf(this.#row.transaction);
  }

  label(): Label {
    return readLabel(this.fieldReader());
  }

  mutations(): Mutation[] {
    return mutationsOf(this.#row.effects);
  }

  /** Skips the legs of other accounts without decoding them: a transaction can have tens of thousands. */
  legsOf(account: number): OwnLegs {
    const legs: OwnLeg[] = [];
    let previous: number | undefined;
    const cursor = new LegCursor(defined(this.#row.effects, 'the effects of a transaction with legs'), 0);
    for (let leg = 0; cursor.next(); leg++) {
      if (cursor.from !== account && cursor.to !== account) continue;
      const { from, to, amount, previousOfFrom, previousOfTo } = cursor.mutation();
      const isDebit = from === account;
      previous ??= isDebit ? previousOfFrom : previousOfTo;
      legs.push({ leg, counterparty: isDebit ? to : from, amount: isDebit ? -amount : amount });
    }
    return { legs, previous: previous ?? 0 };
  }
}

/** Reads the fields of a `Transaction` up to its key. Only a transfer row omits its type. */
function readLabel(fields: FieldReader): Label {
  for (let type = TRANSFER_TYPE; ; ) {
    const tag = fields.varint();
    if (tag === bytesTag(1)) type = readText(fields);
    else if (tag === bytesTag(4)) return { type, key: { kind: 'generated', bytes: bytesOf(readText(fields)) } };
    else if (tag === bytesTag(5)) return { type, key: { kind: 'named', bytes: bytesOf(readText(fields)) } };
    else fields.skip(tag);
  }
}
