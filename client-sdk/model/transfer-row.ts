// The compact row of a transfer in a batch ("Transfer rows" in log/FORMAT.md): its writer, and a handle to one row. It
// stores once what a general row repeats in its postings, its outcome and its transaction.

import type { Caller } from './annotations.ts';
import { ByteWriter, uint16At } from './bytes.ts';
import type { Outcome } from './outcome.ts';
import { CONTENT_AT, FLAGS_AT, KEY_AT, PostedColumns } from './posted-columns.ts';
import { DIGEST_BYTES, TRANSFER_FLAGS, type TransferRequest } from './request-columns.ts';
import { transferOutcome, writePostedTransaction, writeTransferOutcome } from './transfer-expansion.ts';

/** A row begins with its size as u16. */
const ROW_BYTES_MAX = 0xffff;
const NO_IDS: readonly Uint8Array[] = [];

const rowWriter = new ByteWriter();
const expansionWriter = new ByteWriter();
/** The row that was decoded last. */
const last = { row: undefined as TransferRow | undefined, posted: new PostedColumns() };

/** What the sender of a transfer receives, in the form that its client accepts. */
export interface TransferOutcome {
  /** The encoded `AccountOutcome`. */
  readonly outcome: Uint8Array;
  /** Writes the transfer's part of `CommittedRun.balances` in client.proto. */
  writeBalances(writer: ByteWriter): void;
}

/** An encoded `AccountOutcome`, or a transfer whose outcome is encoded on demand. */
export type ReplyOutcome = Uint8Array | TransferOutcome;

export function encodedOutcome(outcome: ReplyOutcome): Uint8Array {
  return outcome instanceof Uint8Array ? outcome : outcome.outcome;
}

/** Has the members of `GeneralRow`, which documents them. */
export class TransferRow implements TransferOutcome {
  readonly payload: Uint8Array;
  /** The position of the row in the payload. */
  readonly at: number;

  constructor(payload: Uint8Array, at: number) {
    this.payload = payload;
    this.at = at;
  }

  get length(): number {
    return uint16At(this.payload, this.at);
  }

  get keyKind(): 'named' {
    return 'named';
  }

  get isVoid(): boolean {
    return false;
  }

  get hasDeltas(): boolean {
    return false;
  }

  get hasEffects(): boolean {
    return true;
  }

  get lockIds(): readonly Uint8Array[] {
    return NO_IDS;
  }

  get keyAt(): number {
    return this.at + KEY_AT;
  }

  get keyId(): Uint8Array {
    return this.payload.subarray(this.keyAt, this.keyAt + DIGEST_BYTES);
  }

  get isPlain(): boolean {
    return ((this.payload[this.at + FLAGS_AT] as number) & TRANSFER_FLAGS.plain) !== 0;
  }

  get content(): Uint8Array {
    const content = new Uint8Array(DIGEST_BYTES);
    this.decode().writeContent(0, new DataView(content.buffer), 0);
    return content;
  }

  get transaction(): Uint8Array {
    writePostedTransaction(expansionWriter, this.decode(), 0);
    return expansionWriter.take();
  }

  get outcome(): Uint8Array {
    writeTransferOutcome(expansionWriter, this.decode(), 0);
    return expansionWriter.take();
  }

  decodeOutcome(): Outcome {
    return transferOutcome(this.decode(), 0);
  }

  /**
   * For a row that this node has written. It copies the encoded balances, because a result has the same encoding plus
   * one. `isVisible` receives the range of an account's id.
   */
  writeBalances(writer: ByteWriter, isVisible?: (bytes: Uint8Array, start: number, end: number) => boolean): void {
    const { payload, isPlain } = this;
    let at = this.at + CONTENT_AT + (isPlain ? 0 : DIGEST_BYTES + 2);
    const accountCount = isPlain ? 2 : (payload[at - 2] as number);
    writer.varint(accountCount);
    for (let account = 0; account < accountCount; account++) {
      // The balance follows the account's number and its previous offset. The length of an id has at most two bytes.
      const balanceAt = endOfVarint(payload, endOfVarint(payload, at));
      const lengthAt = endOfVarint(payload, balanceAt);
      const length = payload[lengthAt] as number;
      const idAt = lengthAt + (length < 0x80 ? 1 : 2);
      at = idAt + (length < 0x80 ? length : (length & 0x7f) | ((payload[lengthAt + 1] as number) << 7));
      if (isVisible?.(payload, idAt, at) === false) writer.u8(0);
      else writer.incrementedVarint(payload, balanceAt);
    }
  }

  /** Columns with only this row, which are valid until another row is decoded. Throws if the row is malformed. */
  decode(): PostedColumns {
    if (last.row === this) return last.posted;
    last.row = undefined;
    last.posted.reset(this.payload);
    last.posted.add(this.at);
    last.row = this;
    return last.posted;
  }
}

/** Checks the head of a row of `length` bytes. Like postings, the rest is checked when it is decoded. */
export function isTransferRow(payload: Uint8Array, at: number, length: number): boolean {
  const flags = payload[at + FLAGS_AT] as number;
  return length > CONTENT_AT + ((flags & TRANSFER_FLAGS.plain) === 0 ? DIGEST_BYTES : 0) && flags < 2 * TRANSFER_FLAGS.caller;
}

/** An account of a transfer whose legs were posted. */
export interface PostedAccount {
  readonly number: number;
  /** The range of its id in the request. */
  readonly idAt: number;
  readonly idEnd: number;
  /** The offset of its previous transaction with a leg, or 0. */
  readonly lastOffset: number;
  /** After the transfer. */
  readonly debits: number;
  readonly credits: number;
}

export interface PostedTransfer {
  /** The first `accountCount` are the transfer's, in the order of their first use. */
  readonly accounts: readonly PostedAccount[];
  readonly accountCount: number;
  /** For each leg, the positions of its accounts in `accounts`. */
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

/** Returns `undefined` if the row would be too long. */
export function maybeTransferRow(request: TransferRequest, posted: PostedTransfer, caller: Caller | undefined): TransferRow | undefined {
  const { columns, flags, digestAt, firstLeg, endLeg, fieldsAt, fieldsEnd, effectiveAt } = request;
  if (fieldsEnd - fieldsAt > ROW_BYTES_MAX) return undefined;
  const writer = rowWriter;
  const isPlain = (flags & TRANSFER_FLAGS.plain) !== 0;
  writer.u16(0);
  writer.u8(flags | (caller === undefined ? 0 : TRANSFER_FLAGS.caller));
  writer.copyWords(columns.keyIds, digestAt, digestAt + DIGEST_BYTES);
  if (!isPlain) {
    writer.copyWords(columns.contents, digestAt, digestAt + DIGEST_BYTES);
    writer.u8(posted.accountCount);
    writer.u8(endLeg - firstLeg);
  }
  for (let position = 0; position < posted.accountCount; position++) {
    const { number, lastOffset, debits, credits, idAt, idEnd } = posted.accounts[position] as PostedAccount;
    writer.varint(number);
    writer.varint(lastOffset);
    writer.zigzag(credits - debits);
    writer.varint(idEnd - idAt);
    writer.copyWords(columns.view, idAt, idEnd);
  }
  for (let leg = firstLeg; leg < endLeg; leg++) {
    if (!isPlain) {
      writer.u8(posted.from[leg - firstLeg] as number);
      writer.u8(posted.to[leg - firstLeg] as number);
    }
    writer.varint(columns.legs.amounts[leg] as number);
  }
  if (effectiveAt !== undefined) writer.zigzag(effectiveAt);
  if ((flags & TRANSFER_FLAGS.tags) !== 0) {
    writer.varint(request.tagsEnd - request.tagsAt);
    writer.copyWords(columns.view, request.tagsAt, request.tagsEnd);
  }
  if (caller !== undefined) {
    writeString(writer, caller.name);
    writeString(writer, caller.via);
  }
  writer.copyWords(columns.view, fieldsAt, fieldsEnd);
  const { length } = writer;
  writer.patchU16(0, length);
  const row = new TransferRow(writer.buffer, writer.end());
  return length > ROW_BYTES_MAX ? undefined : row;
}

function endOfVarint(bytes: Uint8Array, start: number): number {
  let at = start;
  while ((bytes[at++] as number) >= 0x80);
  return at;
}

function writeString(writer: ByteWriter, text: string): void {
  writer.varint(text.length);
  writer.raw(text);
}
