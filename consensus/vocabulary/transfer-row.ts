// The compact row of a transfer in a batch ("Transfer rows" in log/FORMAT.md). It stores once what a general row
// repeats in its postings, its outcome and its transaction. transfer-expansion.ts derives those for readers.
import type { AccountRequest, EncodedTags, PackedLegs } from './accounts.ts';
import { assert } from './assert.ts';
import { ByteReader, ByteWriter, uint16At } from './bytes.ts';
import { PostedTransfer } from './posted-transfer.ts';
import { writeEffects, writeTransaction, writeTransferOutcome } from './transfer-expansion.ts';
import type { Submission } from './types.ts';

const DIGEST_BYTES = 16;
const FLAGS_AT = 2;
const KEY_AT = 3;
const CONTENT_AT = KEY_AT + DIGEST_BYTES;
/** One leg from the first account to the second. Its numbers and its amount replace the content digest. */
const FLAG_PLAIN = 1;
const FLAG_DEFAULT_TYPE = 2;
const FLAG_DATE = 4;
const FLAG_TAGS = 8;
const FLAG_CALLER = 16;
/** A row begins with its size as u16. */
const ROW_BYTES_MAX = 0xffff;
const NO_IDS: readonly Uint8Array[] = [];
const NO_ANNOTATIONS: Annotations = { caller: undefined, effectiveAt: undefined, tags: '' };

const rowWriter = new ByteWriter();
const expansionWriter = new ByteWriter();
/** The row that was decoded last, so that decoding allocates nothing. */
const last = { row: undefined as TransferRow | undefined, transfer: new PostedTransfer() };
const lastContent = new Uint8Array(DIGEST_BYTES);
const lastContentView = new DataView(lastContent.buffer);

/** What cluster format 3 adds to the outcome of a transaction. */
export interface Annotations extends Pick<AccountRequest, 'caller'> {
  readonly effectiveAt: number | undefined;
  /** Including the inherited ones. */
  readonly tags: EncodedTags;
}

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
    return ((this.payload[this.at + FLAGS_AT] as number) & FLAG_PLAIN) !== 0;
  }

  /** Valid until another row is read. */
  get contentBytes(): Uint8Array {
    if (!this.isPlain) return this.payload;
    const transfer = this.decode();
    return plainContent(transfer.account(0).number, transfer.account(1).number, transfer.leg(0).amount);
  }

  get contentAt(): number {
    return this.isPlain ? 0 : this.at + CONTENT_AT;
  }

  get content(): Uint8Array {
    return this.contentBytes.slice(this.contentAt, this.contentAt + DIGEST_BYTES);
  }

  get transaction(): Uint8Array {
    writeTransaction(expansionWriter, this.decode());
    return expansionWriter.take();
  }

  get effects(): Uint8Array {
    writeEffects(expansionWriter, this.decode());
    return expansionWriter.take();
  }

  get outcome(): Uint8Array {
    writeTransferOutcome(expansionWriter, this.decode());
    return expansionWriter.take();
  }

  /** `isVisible` receives the range of an account's id. */
  writeBalances(writer: ByteWriter, isVisible?: (bytes: Uint8Array, start: number, end: number) => boolean): void {
    const transfer = this.decode();
    writer.varint(transfer.accountCount);
    for (let position = 0; position < transfer.accountCount; position++) {
      const { balance, idAt, idEnd } = transfer.account(position);
      if (isVisible?.(this.payload, idAt, idEnd) === false) writer.u8(0);
      else writer.varint(balance < 0 ? -2 * balance : 2 * balance + 1);
    }
  }

  /** The result is valid until another row is decoded. Throws if the row is malformed. */
  decode(): PostedTransfer {
    if (last.row === this) return last.transfer;
    last.row = undefined;
    readRow(this, last.transfer);
    last.row = this;
    return last.transfer;
  }
}

/** The 16 bytes that identify a plain transfer in the key index. They are valid until the next call. */
export function plainContent(from: number, to: number, amount: number): Uint8Array {
  lastContentView.setUint32(0, from, true);
  lastContentView.setUint32(4, to, true);
  lastContentView.setUint32(8, amount >>> 0, true);
  lastContentView.setUint32(12, (amount / 2 ** 32) >>> 0, true);
  return lastContent;
}

/** Checks the head of a row of `length` bytes. Like postings, the rest is checked when it is decoded. */
export function isTransferRow(payload: Uint8Array, at: number, length: number): boolean {
  const flags = payload[at + FLAGS_AT] as number;
  return length > CONTENT_AT + ((flags & FLAG_PLAIN) === 0 ? DIGEST_BYTES : 0) && flags < 2 * FLAG_CALLER;
}

/** Encodes a submission whose legs were posted. Returns `undefined` if the row would be too long. */
export function maybeTransferRow(
  submission: Submission,
  { bytes, fieldsAt, fieldsEnd, hasDefaultType, isPlain }: PackedLegs,
  transfer: PostedTransfer,
  { effectiveAt, tags, caller }: Annotations = NO_ANNOTATIONS,
): TransferRow | undefined {
  if (fieldsEnd - fieldsAt > ROW_BYTES_MAX) return undefined;
  const writer = rowWriter;
  const annotated = (effectiveAt === undefined ? 0 : FLAG_DATE) | (tags === '' ? 0 : FLAG_TAGS) | (caller === undefined ? 0 : FLAG_CALLER);
  writer.u16(0);
  writer.u8((isPlain ? FLAG_PLAIN : 0) | (hasDefaultType ? FLAG_DEFAULT_TYPE : 0) | annotated);
  writer.copy(submission.key.id, 0, DIGEST_BYTES);
  if (!isPlain) {
    writer.copy(submission.content, 0, DIGEST_BYTES);
    writer.u8(transfer.accountCount);
    writer.u8(transfer.legCount);
  }
  writeAccounts(writer, transfer);
  for (let position = 0; position < transfer.legCount; position++) {
    const { from, to, amount } = transfer.leg(position);
    if (!isPlain) writer.u16(from | (to << 8));
    writer.varint(amount);
  }
  if (effectiveAt !== undefined) writer.zigzag(effectiveAt);
  if (tags !== '') writeString(writer, tags);
  if (caller !== undefined) {
    writeString(writer, caller.name);
    writeString(writer, caller.via);
  }
  writer.copy(bytes, fieldsAt, fieldsEnd);
  const { length } = writer;
  writer.patchU16(0, length);
  const row = new TransferRow(writer.buffer, writer.end());
  return length > ROW_BYTES_MAX ? undefined : row;
}

function writeAccounts(writer: ByteWriter, transfer: PostedTransfer): void {
  for (let position = 0; position < transfer.accountCount; position++) {
    const { number, previousOffset, balance, idAt, idEnd } = transfer.account(position);
    writer.varint(number);
    writer.varint(previousOffset);
    writer.zigzag(balance);
    writer.varint(idEnd - idAt);
    writer.copy(transfer.bytes, idAt, idEnd);
  }
}

function writeString(writer: ByteWriter, text: string): void {
  writer.varint(text.length);
  writer.raw(text);
}

function readRow({ payload, at, length, isPlain }: TransferRow, transfer: PostedTransfer): void {
  const flags = payload[at + FLAGS_AT] as number;
  const reader = new ByteReader(payload, at + CONTENT_AT + (isPlain ? 0 : DIGEST_BYTES), at + length);
  const accountCount = isPlain ? 2 : reader.u8();
  const legCount = isPlain ? 1 : reader.u8();
  transfer.reset(payload);
  while (transfer.accountCount < accountCount) {
    const account = transfer.addAccount();
    account.number = reader.varint();
    account.previousOffset = reader.varint();
    account.balance = reader.zigzag();
    account.idAt = reader.skip(reader.varint());
    account.idEnd = reader.at;
  }
  while (transfer.legCount < legCount) {
    const from = isPlain ? 0 : reader.u8();
    const to = isPlain ? 1 : reader.u8();
    assert(from < accountCount && to < accountCount, 'a leg refers to accounts of its row');
    transfer.addLeg(from, to, reader.varint());
  }
  transfer.effectiveAt = (flags & FLAG_DATE) === 0 ? undefined : reader.zigzag();
  transfer.tagsAt = (flags & FLAG_TAGS) === 0 ? reader.at : reader.skip(reader.varint());
  transfer.tagsEnd = reader.at;
  if ((flags & FLAG_CALLER) !== 0) {
    reader.skip(reader.varint());
    reader.skip(reader.varint());
  }
  transfer.hasDefaultType = (flags & FLAG_DEFAULT_TYPE) !== 0;
  transfer.fieldsAt = reader.at;
  transfer.fieldsEnd = at + length;
}
