// One view of a committed transaction for statements, searches and grants, whichever row it came from. A
// transfer row is read from its columns, and a general row from its postings and its encoded outcome.

import { ByteReader, type ByteString, bytesOf, textOf } from '#model/bytes.js';
import type { Outcome, TransactionKey } from '#model/outcome.js';
import { bytesTag, readText } from '#model/protobuf-fields.js';
import { TRANSFER_TYPE, transferPostings } from '#model/transfer-expansion.js';
import { TransferRow } from '#model/transfer-row.js';
import { defined } from './assert.ts';
import type { BatchRow, GeneralRow } from './batch.ts';
import { LegCursor, type Posting, postingsOf } from './effects.ts';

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
  readonly type: string;
}

/** Malformed bytes fail an assertion. Only `row` shares memory with the entry. */
export interface Posted {
  /** Has the outcome, and the encoded transaction that readers receive. */
  readonly row: BatchRow;
  label(): Label;
  postings(): Posting[];
  /** The legs on the account with this number. */
  legsOf(account: number): OwnLegs;
}

export function postedOf(row: BatchRow): Posted {
  return row instanceof TransferRow ? new PostedTransfer(row) : new PostedGeneral(row);
}

/** The balance of one of the accounts of an outcome, after its transaction. */
export function balanceIn({ accounts }: Outcome, account: ByteString): bigint {
  return defined(accounts.find(({ id }) => id === account)?.balance, 'the balance of an account of a transaction');
}

class PostedTransfer implements Posted {
  readonly row: TransferRow;

  constructor(row: TransferRow) {
    this.row = row;
  }

  label(): Label {
    const { bytes, fieldsAt, fieldsEnd } = this.row.decode();
    return readLabel(new ByteReader(bytes, fieldsAt[0], fieldsEnd[0]));
  }

  postings(): Posting[] {
    return transferPostings(this.row.decode(), 0);
  }

  legsOf(account: number): OwnLegs {
    const columns = this.row.decode();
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
  readonly row: GeneralRow;

  constructor(row: GeneralRow) {
    this.row = row;
  }

  label(): Label {
    // The transaction begins with a tag of one byte.
    return readLabel(new ByteReader(this.row.transaction, 1).field());
  }

  postings(): Posting[] {
    return postingsOf(this.row.effects);
  }

  /** Skips the legs of other accounts without decoding them: a transaction can have tens of thousands. */
  legsOf(account: number): OwnLegs {
    const legs: OwnLeg[] = [];
    let previous: number | undefined;
    const cursor = new LegCursor(defined(this.row.effects, 'the effects of a transaction with legs'), 0);
    for (let leg = 0; cursor.next(); leg++) {
      if (cursor.from !== account && cursor.to !== account) continue;
      const { from, to, amount, previousOfFrom, previousOfTo } = cursor.posting();
      const isDebit = from === account;
      previous ??= isDebit ? previousOfFrom : previousOfTo;
      legs.push({ leg, counterparty: isDebit ? to : from, amount: isDebit ? -amount : amount });
    }
    return { legs, previous: previous ?? 0 };
  }
}

/** Reads the fields of a `Transaction` up to its key. Only a transfer row omits its type. */
function readLabel(fields: ByteReader): Label {
  for (let type = TRANSFER_TYPE; ; ) {
    const tag = fields.varint();
    if (tag === bytesTag(1)) type = textOf(readText(fields));
    else if (tag === bytesTag(4)) return { type, key: { kind: 'generated', bytes: bytesOf(readText(fields)) } };
    else if (tag === bytesTag(5)) return { type, key: { kind: 'named', bytes: bytesOf(readText(fields)) } };
    else fields.skip(tag);
  }
}
