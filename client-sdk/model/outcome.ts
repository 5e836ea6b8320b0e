// An `AccountOutcome` (client.proto, which documents the fields) as named fields, and its canonical encoding.
// outcome-reader.ts decodes it.
import { type Decline, HOLD_STATES, type HoldState } from './account-codes.ts';
import type { EncodedTags } from './annotations.ts';
import { type Budget, budgetFields } from './budget.ts';
import type { ByteString, ByteWriter } from './bytes.ts';
import { declineCodesOf } from './compat.ts';
import { bytesField, messageBytes, textBytes, writeFields, writeHeader, writeMessage, writeText, writeTime } from './protobuf-fields.ts';

export interface OutcomeAccount {
  readonly id: ByteString;
  /** After the transaction. `undefined` if it is hidden from a scoped caller. */
  readonly balance: bigint | undefined;
  /** Empty unless the transaction opened the account. */
  readonly createdWithAsset: ByteString;
}

/** `from` and `to` are positions in `Outcome.accounts`. */
export interface Movement {
  readonly from: number;
  readonly to: number;
  readonly amount: bigint;
}

export interface OutcomeLeg extends Movement {
  readonly isForced: boolean;
  /** Set in a refund of less than a whole transaction: its offset, and the position of the refunded leg in it. */
  readonly original?: { readonly offset: number; readonly leg: number };
}

export interface OutcomeHold extends Movement {
  /** Empty if it is hidden from a scoped caller. */
  readonly id: ByteString;
  readonly state: HoldState;
  readonly expiresAt: number | undefined;
}

/** The limits are decimal, or empty. `status` is the numeric code. A budget and groups are absent if there are none. */
export interface OutcomeChange extends Readonly<Record<'id' | 'asset' | 'min' | 'max' | 'metadata', ByteString>> {
  readonly status: number;
  readonly budget?: Budget;
  readonly budgetGroups?: readonly ByteString[];
}

export interface TransactionKey {
  readonly kind: 'generated' | 'named';
  readonly bytes: Uint8Array;
}

export interface TransactionRef {
  /** `undefined` if it is hidden from a scoped caller. */
  readonly key: TransactionKey | undefined;
  readonly offset: number;
}

export interface Outcome {
  accounts: readonly OutcomeAccount[];
  legs: readonly OutcomeLeg[];
  holds: readonly OutcomeHold[];
  decline: Decline | undefined;
  // The remaining fields are the annotations of cluster format 3.
  caller: ByteString | undefined;
  via: ByteString | undefined;
  changed: readonly OutcomeChange[];
  reverses: readonly TransactionRef[];
  /** A value that is unknown is empty. */
  attempted: Readonly<Record<'from' | 'to' | 'amount', ByteString>> | undefined;
  closedBefore: number | undefined;
  effectiveAt: number | undefined;
  tags: EncodedTags;
  // Cluster format 5 adds these.
  partlyReverses: readonly TransactionRef[];
  reinstates: readonly TransactionRef[];
}

/** The fields of an outcome that refer to earlier transactions. */
export const LINKS = ['reverses', 'partlyReverses', 'reinstates'] as const;
export type Link = (typeof LINKS)[number];

export const NONE: readonly never[] = [];

/** An empty list is shared. Most lists have one item, and `push` would allocate capacity for 17. */
export function appended<T>(list: readonly T[], item: T): readonly T[] {
  if (list.length === 0) return [item];
  if (list.length === 1) return [list[0] as T, item];
  (list as T[]).push(item);
  return list;
}

export function emptyOutcome(): Outcome {
  return {
    accounts: NONE,
    legs: NONE,
    holds: NONE,
    decline: undefined,
    caller: undefined,
    via: undefined,
    changed: NONE,
    reverses: NONE,
    attempted: undefined,
    closedBefore: undefined,
    effectiveAt: undefined,
    tags: '',
    partlyReverses: NONE,
    reinstates: NONE,
  };
}

/** Writes the fields of every cluster format. */
export function writeMovements(writer: ByteWriter, { accounts, legs, holds, decline }: Outcome): void {
  for (const { id, balance, createdWithAsset } of accounts) writeMessage(writer, 1, [id, balance?.toString(), createdWithAsset]);
  for (const { from, to, amount, isForced, original } of legs)
    writeMessage(writer, 2, [
      unlessZero(from),
      unlessZero(to),
      amount.toString(),
      isForced ? 1 : undefined,
      original?.offset,
      original?.leg || undefined,
    ]);
  for (const { id, from, to, state, amount, expiresAt } of holds)
    writeMessage(writer, 3, [id, unlessZero(from), unlessZero(to), HOLD_STATES.indexOf(state), amount.toString(), expiresAt]);
  if (decline === undefined) return;
  const { code, exactCode } = declineCodesOf(decline.reason);
  writeMessage(writer, 4, [code, unlessZero(decline.leg), decline.account, unlessZero(exactCode), decline.operation]);
}

/** Appends the fields of cluster format 3 and later. */
export function writeAnnotations(writer: ByteWriter, outcome: Outcome): void {
  const { caller, via = '', attempted } = outcome;
  if (caller === '') writeHeader(writer, 5, 0);
  else writeText(writer, 5, caller ?? '');
  writeText(writer, 6, via);
  for (const change of outcome.changed) writeChange(writer, change);
  writeReferences(writer, 8, outcome.reverses);
  if (attempted !== undefined) writeMessage(writer, 9, [attempted.from, attempted.to, attempted.amount]);
  writeTime(writer, 10, outcome.closedBefore);
  writeTime(writer, 12, outcome.effectiveAt);
  writer.raw(outcome.tags);
  writeReferences(writer, 14, outcome.partlyReverses);
  writeReferences(writer, 15, outcome.reinstates);
}

function writeChange(writer: ByteWriter, { id, asset, min, max, status, metadata, budget, budgetGroups = NONE }: OutcomeChange): void {
  const values = [id, asset, min, max, unlessZero(status), metadata];
  const budgetValues = budget && budgetFields(budget);
  const budgetBytes = budgetValues === undefined ? 0 : bytesField(messageBytes(budgetValues));
  writeHeader(
    writer,
    7,
    budgetGroups.reduce((bytes, group) => bytes + textBytes(group), messageBytes(values) + budgetBytes),
  );
  writeFields(writer, values);
  if (budgetValues !== undefined) writeMessage(writer, 7, budgetValues);
  for (const group of budgetGroups) writeText(writer, 8, group);
}

function writeReferences(writer: ByteWriter, field: number, references: readonly TransactionRef[]): void {
  for (const { key, offset } of references) {
    // A key has at most 64 bytes, so its length is one byte.
    const encodedKey = key && String.fromCharCode(key.kind === 'generated' ? 0x0a : 0x12, key.bytes.length, ...key.bytes);
    writeMessage(writer, field, [encodedKey, unlessZero(offset)]);
  }
}

function unlessZero(value: number): number | undefined {
  return value === 0 ? undefined : value;
}
