// The node's side of the tail stream: it decodes requests and encodes messages, hand-written for speed. Transactions
// remain byte ranges. client-sdk/protocol/tail-codec.ts has the client's side.
import {
  bytesField,
  checkUint,
  checkUint32,
  decodeClientHello,
  encodeServerHello,
  helloParts,
  numberField,
  type TailBatch,
  type TailMessage,
  type TailRequest,
  TRANSACTION_TAG,
  tag,
  varintBytes,
  WIRE_BYTES,
  WIRE_VARINT,
  type WireAccountAsset,
  WireReader,
  type WireSelection,
  WireWriter,
  writeLatin1,
  writeVarint,
} from '#protocol';
import { FilterReader } from './filter-reader.ts';

const REPEATED_TAG = TRANSACTION_TAG;
const F1_BYTES = tag(1, WIRE_BYTES);
const F1_VARINT = tag(1, WIRE_VARINT);
const F2_VARINT = tag(2, WIRE_VARINT);
const F2_BYTES = tag(2, WIRE_BYTES);
const F3_VARINT = tag(3, WIRE_VARINT);
const F4_VARINT = tag(4, WIRE_VARINT);
const F4_BYTES = tag(4, WIRE_BYTES);
const F5_VARINT = tag(5, WIRE_VARINT);
const F5_BYTES = tag(5, WIRE_BYTES);
const F6_VARINT = tag(6, WIRE_VARINT);
const F6_BYTES = tag(6, WIRE_BYTES);
const F7_VARINT = tag(7, WIRE_VARINT);
const F7_BYTES = tag(7, WIRE_BYTES);
const F8_BYTES = tag(8, WIRE_BYTES);
const F9_BYTES = tag(9, WIRE_BYTES);
const F10_BYTES = tag(10, WIRE_BYTES);

export function decodeTailRequest(bytes: Uint8Array): TailRequest {
  const reader = new WireReader(bytes);
  const hello = helloParts();
  let partition = 0;
  let fromOffset = 0;
  let toOffset = 0;
  let omitData = false;
  let assets = false;
  const filter = new FilterReader();
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === F1_BYTES) hello.read(reader);
    else if (fieldTag === F2_VARINT) partition = reader.uint32();
    else if (fieldTag === F3_VARINT) fromOffset = reader.varint();
    else if (fieldTag === F4_VARINT) toOffset = reader.varint();
    else if (fieldTag === F5_BYTES) filter.read(reader.field());
    else if (fieldTag === F6_VARINT) omitData = reader.boolean();
    else if (fieldTag === F7_VARINT) assets = reader.boolean();
    else reader.skip(fieldTag);
  }
  return {
    hello: hello.decode(decodeClientHello),
    partition,
    fromOffset,
    toOffset: toOffset === 0 ? undefined : toOffset,
    filter: filter.merged,
    ...(omitData && { omitData }),
    ...(assets && { assets }),
  };
}

function positionsBytes(positions: readonly number[]): number {
  let bytes = 0;
  for (const position of positions) bytes += varintBytes(position);
  return bytes;
}

function selectionBytes({ fromOffset, positions }: WireSelection): number {
  return numberField(checkUint(fromOffset, 'from_offset')) + (positions.length === 0 ? 0 : bytesField(positionsBytes(positions)));
}

function writeSelection(writer: WireWriter, selection: WireSelection): void {
  const { fromOffset, positions } = selection;
  writer.head(F7_BYTES, selectionBytes(selection));
  writer.number(F1_VARINT, fromOffset);
  if (positions.length === 0) return;
  writer.head(F2_BYTES, positionsBytes(positions));
  for (const position of positions) writer.at = writeVarint(writer.buffer, writer.at, position);
}

function outcomesBytes(outcomes: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const outcome of outcomes) bytes += bytesField(outcome.length);
  return bytes;
}

function textBytes(text: string): number {
  return text === '' ? 0 : bytesField(text.length);
}

function writeText(writer: WireWriter, fieldTag: number, text: string): void {
  if (text === '') return;
  writer.head(fieldTag, text.length);
  writer.at = writeLatin1(writer.buffer, writer.at, text);
}

function assetsBytes(assets: readonly WireAccountAsset[]): number {
  let bytes = 0;
  for (const { id, asset } of assets) bytes += bytesField(textBytes(id) + textBytes(asset));
  return bytes;
}

function writeAssets(writer: WireWriter, assets: readonly WireAccountAsset[]): void {
  for (const { id, asset } of assets) {
    writer.head(F9_BYTES, textBytes(id) + textBytes(asset));
    writeText(writer, F1_BYTES, id);
    writeText(writer, F2_BYTES, asset);
  }
}

function batchBytes(batch: TailBatch): number {
  return (
    numberField(checkUint(batch.firstOffset, 'first_offset')) +
    numberField(checkUint(batch.index, 'index')) +
    numberField(checkUint(batch.term, 'term')) +
    numberField(checkUint(batch.timestamp, 'timestamp')) +
    numberField(checkUint32(batch.count, 'count')) +
    (batch.digest === undefined ? 0 : bytesField(batch.digest.length)) +
    (batch.selection === undefined ? 0 : bytesField(selectionBytes(batch.selection))) +
    (batch.outcomes === undefined ? 0 : outcomesBytes(batch.outcomes)) +
    (batch.assets === undefined ? 0 : assetsBytes(batch.assets)) +
    (batch.scope === undefined ? 0 : bytesField(textBytes(batch.scope.keyPrefix))) +
    batch.transactions.length
  );
}

/** The transactions are copied into the message as they are. */
export function encodeTailMessage(message: TailMessage): Buffer {
  const hello = message.hello === undefined ? undefined : encodeServerHello(message.hello);
  const leader = Buffer.from(message.leader ?? '');
  let bytes = hello === undefined ? 0 : bytesField(hello.length);
  bytes += numberField(checkUint32(message.partition, 'partition')) + numberField(checkUint(message.appliedOffset, 'applied_offset'));
  if (leader.length > 0) bytes += bytesField(leader.length);
  const sizes = message.batches.map(batchBytes);
  for (const size of sizes) bytes += bytesField(size);
  const writer = new WireWriter(bytes);
  if (hello !== undefined) writer.bytes(F1_BYTES, hello);
  writer.number(F2_VARINT, message.partition);
  writer.number(F3_VARINT, message.appliedOffset);
  if (leader.length > 0) writer.bytes(F4_BYTES, leader);
  for (const [at, batch] of message.batches.entries()) {
    writer.head(REPEATED_TAG, sizes[at] as number);
    writer.number(F1_VARINT, batch.firstOffset);
    writer.number(F2_VARINT, batch.index);
    writer.number(F3_VARINT, batch.term);
    writer.number(F4_VARINT, batch.timestamp);
    writer.number(F5_VARINT, batch.count);
    if (batch.digest !== undefined) writer.bytes(F6_BYTES, batch.digest);
    if (batch.selection !== undefined) writeSelection(writer, batch.selection);
    // Outcomes come first, because released clients assume that only transactions follow the first transaction.
    if (batch.outcomes !== undefined) for (const outcome of batch.outcomes) writer.bytes(F8_BYTES, outcome);
    if (batch.assets !== undefined) writeAssets(writer, batch.assets);
    if (batch.scope !== undefined) {
      writer.head(F10_BYTES, textBytes(batch.scope.keyPrefix));
      writeText(writer, F1_BYTES, batch.scope.keyPrefix);
    }
    writer.raw(batch.transactions);
  }
  return writer.done();
}
