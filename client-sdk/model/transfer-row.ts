// The compact row of a transfer in a batch ("Transfer rows" in log/FORMAT.md): its writer, and a handle to one row. It
// stores once what a general row repeats in its mutations, its outcome and its transaction.

import type { Caller } from './annotations.ts';
import { ByteWriter, uint16At, zigzag } from './bytes.ts';
import type { Outcome } from './outcome.ts';
import { CONTENT_AT, FLAGS_AT, KEY_AT, PostedColumns } from './posted-columns.ts';
import { DIGEST_BYTES, TRANSFER_FLAGS, type TransferRequest } from './request-columns.ts';
import { transferOutcome, writePostedTransaction, writeTransferOutcome } from './transfer-expansion.ts';
import { putDigest, putRange, putShortVarint, putVarint, VARINT_BYTES_MAX } from './words.ts';

/** A row begins with its size as u16. */
const ROW_BYTES_MAX = 0xffff;
/** Upper bounds for what precedes the accounts, and for a leg with two new accounts, whose ids have up to 256 bytes. */
const HEAD_BYTES_MAX = CONTENT_AT + DIGEST_BYTES + 2;
const LEG_BYTES_MAX = 2 + VARINT_BYTES_MAX + 2 * (4 * VARINT_BYTES_MAX + 256);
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

  /** `isVisible` receives the range of an account's id. */
  writeBalances(writer: ByteWriter, isVisible?: (bytes: Uint8Array, start: number, end: number) => boolean): void {
    const { payload, isPlain } = this;
    let from = this.at + CONTENT_AT + (isPlain ? 0 : DIGEST_BYTES + 2);
    const accountCount = isPlain ? 2 : (payload[from - 2] as number);
    writer.reserve((1 + accountCount) * VARINT_BYTES_MAX);
    writer.varint(accountCount);
    const target = writer.buffer;
    let at = writer.position;
    for (let account = 0; account < accountCount; account++) {
      // The balance follows the account's number and its previous offset. A result has the same encoding, plus one.
      const balanceAt = endOfVarint(payload, endOfVarint(payload, from));
      from = endOfVarint(payload, balanceAt);
      // The length of an id has at most two bytes.
      const length = payload[from++] as number;
      const idEnd = length < 0x80 ? from + length : ((length & 0x7f) | ((payload[from++] as number) << 7)) + from;
      if (isVisible?.(payload, from, idEnd) === false) target[at++] = 0;
      else at = putIncrementedVarint(target, at, payload, balanceAt);
      from = idEnd;
    }
    writer.moveTo(at);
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

/** Checks the head of a row of `length` bytes. Like mutations, the rest is checked when it is decoded. */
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
  const { columns, flags, digestAt, firstLeg, endLeg, fieldsAt, fieldsEnd } = request;
  if (fieldsEnd - fieldsAt > ROW_BYTES_MAX) return undefined;
  const isPlain = (flags & TRANSFER_FLAGS.plain) !== 0;
  const view = rowWriter.reserve(HEAD_BYTES_MAX + (endLeg - firstLeg) * LEG_BYTES_MAX);
  const start = rowWriter.position;
  view.setUint8(start + FLAGS_AT, flags | (caller === undefined ? 0 : TRANSFER_FLAGS.caller));
  let at = putDigest(view, start + KEY_AT, columns.keyIds, digestAt);
  if (!isPlain) {
    at = putDigest(view, at, columns.contents, digestAt);
    view.setUint8(at++, posted.accountCount);
    view.setUint8(at++, endLeg - firstLeg);
  }
  for (let position = 0; position < posted.accountCount; position++)
    at = putAccount(view, at, posted.accounts[position] as PostedAccount, columns.view);
  for (let leg = firstLeg; leg < endLeg; leg++) {
    if (!isPlain) {
      view.setUint8(at++, posted.from[leg - firstLeg] as number);
      view.setUint8(at++, posted.to[leg - firstLeg] as number);
    }
    at = putVarint(view, at, columns.legs.amounts[leg] as number);
  }
  rowWriter.moveTo(at);
  if (!isPlain) writeAnnotations(request);
  if (caller !== undefined) {
    writeString(caller.name);
    writeString(caller.via);
  }
  writeRange(columns.view, fieldsAt, fieldsEnd);
  const { length } = rowWriter;
  rowWriter.patchU16(0, length);
  const row = new TransferRow(rowWriter.buffer, rowWriter.end());
  return length > ROW_BYTES_MAX ? undefined : row;
}

function putAccount(view: DataView, start: number, account: PostedAccount, request: DataView): number {
  let at = putVarint(view, start, account.number);
  at = putVarint(view, at, account.lastOffset);
  at = putVarint(view, at, zigzag(account.credits - account.debits));
  at = putShortVarint(view, at, account.idEnd - account.idAt);
  return putRange(view, at, request, account.idAt, account.idEnd);
}

function writeAnnotations({ columns, effectiveAt, tagsAt, tagsEnd }: TransferRequest): void {
  if (effectiveAt !== undefined) rowWriter.zigzag(effectiveAt);
  if (tagsAt === tagsEnd) return;
  rowWriter.varint(tagsEnd - tagsAt);
  writeRange(columns.view, tagsAt, tagsEnd);
}

function writeRange(source: DataView, start: number, end: number): void {
  const view = rowWriter.reserve(end - start);
  rowWriter.moveTo(putRange(view, rowWriter.position, source, start, end));
}

/** Copies a varint with its value increased by one, and returns the position after the copy. */
function putIncrementedVarint(target: Uint8Array, start: number, source: Uint8Array, sourceAt: number): number {
  let at = start;
  let carry = 1;
  for (let from = sourceAt, byte = 0x80; byte >= 0x80; from++) {
    byte = source[from] as number;
    const sum = (byte & 0x7f) + carry;
    carry = sum >> 7;
    target[at++] = sum | (byte & 0x80);
  }
  if (carry === 1) target[at++] = 1;
  return at;
}

function endOfVarint(bytes: Uint8Array, start: number): number {
  let at = start;
  while ((bytes[at++] as number) >= 0x80);
  return at;
}

function writeString(text: string): void {
  rowWriter.varint(text.length);
  rowWriter.raw(text);
}
