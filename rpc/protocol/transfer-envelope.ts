// Adds a transfer to the columns of its message, and presents it as a `Submission`. Admission reads the columns. The
// getters derive the general form, which only a retry, a refusal or a decline needs.

import { ByteWriter } from '#model/bytes.js';
import { DIGEST_BYTES, type RequestColumns, TRANSFER_FLAGS, TransferRequest } from '#model/request-columns.js';
import { writeTransaction } from '#model/transfer-expansion.js';
import {
  allocate,
  type ByteString,
  bytesField,
  latin1,
  loggedBodyBytes,
  type ScannedTransaction,
  TRANSFER_TYPE,
  TRANSFER_TYPE_FIELD,
  unpackLegs,
  type WirePipelining,
} from '#protocol';
import type { AccountOperation, AccountRequest } from '../../consensus/vocabulary/accounts.ts';
import type { Key, Lock, Submission } from '../../consensus/vocabulary/types.ts';
import { contentDigest, contentOf, transferDigests } from './digests.ts';
import type { ScannedLegs } from './leg-scanner.ts';

const NO_BYTES = new Uint8Array(0);
const NO_LOCKS: readonly Lock[] = [];
const PLAIN_CONTENT = { type: TRANSFER_TYPE, header: 0, data: NO_BYTES, deltaBytes: NO_BYTES };

const writer = new ByteWriter();

/** Whether the content digest covers nothing but the default type and the account operations. */
export function hasOnlyOperations({ type, header, dataFrom, dataTo, deltas }: ScannedTransaction): boolean {
  return type === TRANSFER_TYPE && header === 0 && dataFrom === dataTo && deltas.length === 0;
}

/** The legs must be the last ones in the columns, and the key must be named. Call `flushTransferDigests` afterwards. */
export function addTransfer(columns: RequestColumns, fields: ScannedTransaction, scanned: ScannedLegs): TransferEnvelope {
  const { keyFrom, keyTo } = fields;
  const { range, effectiveAt, tagsAt, restEnd: tagsEnd } = scanned;
  const index = columns.count++;
  const transfer = new TransferRequest(columns, index);
  const hasDefaultType = fields.type === TRANSFER_TYPE;
  const annotations = (effectiveAt === undefined ? 0 : TRANSFER_FLAGS.date) | (tagsAt === tagsEnd ? 0 : TRANSFER_FLAGS.tags);
  const isPlain =
    annotations === 0 && hasOnlyOperations(fields) && range.endLeg === range.firstLeg + 1 && !columns.legs.upTo[range.firstLeg];
  columns.flags[index] = (isPlain ? TRANSFER_FLAGS.plain : 0) | (hasDefaultType ? TRANSFER_FLAGS.defaultType : 0) | annotations;
  columns.keyAt[index] = keyFrom;
  columns.keyEnd[index] = keyTo;
  columns.fieldsAt[index] = fields.loggedFrom + (hasDefaultType && !fields.isTypeOmitted ? TRANSFER_TYPE_FIELD.length : 0);
  columns.fieldsEnd[index] = fields.loggedTo;
  columns.loggedBytes[index] = bytesField(loggedBodyBytes(fields));
  columns.tagsAt[index] = tagsAt;
  columns.tagsEnd[index] = tagsEnd;
  columns.effectiveAt[index] = effectiveAt ?? 0;
  columns.firstLeg[index + 1] = range.endLeg;
  const digests = transferDigests();
  digests.addKey(transfer);
  if (!isPlain) digests.addContent(transfer, contentOf(fields, columns.bytes), scanned);
  return new TransferEnvelope(transfer, fields.seen);
}

/** Copies, so that a pending decline does not keep the digests of its whole message in memory. */
function digestIn(column: DataView, { digestAt }: TransferRequest): Uint8Array {
  const digest = allocate(DIGEST_BYTES);
  for (let byte = 0; byte < DIGEST_BYTES; byte++) digest[byte] = column.getUint8(digestAt + byte);
  return digest;
}

/** A spread does not copy it, because most fields are getters. */
export class TransferEnvelope implements Submission, AccountRequest {
  readonly transfer: TransferRequest;
  readonly seen: number | undefined;
  commitBefore: number | undefined;
  pipelining: WirePipelining | undefined;
  scope: ByteString | undefined;
  caller: AccountRequest['caller'];
  #key: Key | undefined;
  #operations: readonly AccountOperation[] | undefined;

  constructor(transfer: TransferRequest, seen: number | undefined) {
    this.transfer = transfer;
    this.seen = seen;
  }

  get accounts(): AccountRequest {
    return this;
  }

  get locks(): readonly Lock[] {
    return NO_LOCKS;
  }

  get isVoid(): boolean {
    return false;
  }

  get hasDeltas(): boolean {
    return false;
  }

  get isPlain(): boolean {
    return (this.transfer.flags & TRANSFER_FLAGS.plain) !== 0;
  }

  get key(): Key {
    this.#key ??= { kind: 'named', id: digestIn(this.transfer.columns.keyIds, this.transfer) };
    return this.#key;
  }

  get keyBytes(): Uint8Array {
    const { columns, keyAt, keyEnd } = this.transfer;
    return columns.bytes.subarray(keyAt, keyEnd);
  }

  get content(): Uint8Array {
    const { transfer } = this;
    if (!this.isPlain) return digestIn(transfer.columns.contents, transfer);
    return contentDigest(PLAIN_CONTENT, { bytes: NO_BYTES, legs: transfer, restAt: 0, restEnd: 0 });
  }

  get bytes(): Uint8Array {
    const { columns, flags, fieldsAt, fieldsEnd } = this.transfer;
    writeTransaction(writer, { bytes: columns.bytes, flags, fieldsAt, fieldsEnd });
    return writer.take();
  }

  get operations(): readonly AccountOperation[] {
    this.#operations ??= unpackLegs(this.transfer);
    return this.#operations;
  }

  get annotations(): AccountRequest['annotations'] {
    const { columns, effectiveAt, tagsAt, tagsEnd } = this.transfer;
    return effectiveAt === undefined && tagsAt === tagsEnd
      ? undefined
      : { effectiveAt, tags: latin1(columns.bytes.subarray(tagsAt, tagsEnd)) };
  }
}
