// Splits an `AccountOutcome` that outcome.ts has written into its fields. They are all varints or length-delimited.

import { ByteReader, byteString } from '#model/bytes.js';
import type { ByteString } from '../vocabulary/accounts.ts';

/** The numbers of the fields, as in client.proto. */
export const OUTCOME = { account: 1, leg: 2, hold: 3, caller: 5, change: 7, reverses: 8, effectiveAt: 12 } as const;

export interface OutcomeField {
  readonly number: number;
  /** The position of its tag. */
  readonly at: number;
  /** The position of the content of a length-delimited field. */
  readonly start: number;
  readonly end: number;
  /** The value of a varint. */
  readonly value: number;
}

/** The fields of the outcome, or of one of its nested messages. */
export function fieldsIn(outcome: Uint8Array, { start, end } = { start: 0, end: outcome.length }): OutcomeField[] {
  const fields: OutcomeField[] = [];
  for (const reader = new ByteReader(outcome, start, end); !reader.isAtEnd; ) {
    const { at } = reader;
    const tag = reader.varint();
    const value = reader.varint();
    const contentAt = reader.at;
    if ((tag & 7) !== 0) reader.skip(value);
    fields.push({ number: tag >> 3, at, start: contentAt, end: reader.at, value });
  }
  return fields;
}

export function varintIn(fields: readonly OutcomeField[], number: number): number | undefined {
  return fields.find((field) => field.number === number)?.value;
}

export function textIn(outcome: Uint8Array, fields: readonly OutcomeField[], number: number): ByteString {
  const found = fields.find((field) => field.number === number);
  return found === undefined ? '' : byteString(outcome, found.start, found.end);
}

/** The fields of each nested message with this number. */
export function messagesIn(outcome: Uint8Array, fields: readonly OutcomeField[], number: number): OutcomeField[][] {
  return fields.filter((field) => field.number === number).map((field) => fieldsIn(outcome, field));
}

export function accountIdsIn(outcome: Uint8Array, fields: readonly OutcomeField[]): ByteString[] {
  return messagesIn(outcome, fields, OUTCOME.account).map((account) => textIn(outcome, account, 1));
}

/** The positions of `from` and `to` among the accounts, for a leg or a hold. */
export function positionsIn(message: readonly OutcomeField[], number: number): [from: number, to: number] {
  const first = number === OUTCOME.leg ? 1 : 2;
  return [varintIn(message, first) ?? 0, varintIn(message, first + 1) ?? 0];
}
