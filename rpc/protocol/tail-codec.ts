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
  readRightsCodec,
  SELECTION,
  TAIL_BATCH,
  TAIL_BATCH_ASSET,
  TAIL_BATCH_SCOPE,
  TAIL_MESSAGE,
  TAIL_REQUEST,
  type TailBatch,
  type TailMessage,
  type TailRequest,
  varintBytes,
  type WireAccountAsset,
  WireReader,
  type WireSelection,
  WireWriter,
  writeLatin1,
  writeVarint,
} from '#protocol';
import { FilterReader } from './filter-reader.ts';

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
    if (fieldTag === TAIL_REQUEST.hello) hello.read(reader);
    else if (fieldTag === TAIL_REQUEST.partition) partition = reader.uint32();
    else if (fieldTag === TAIL_REQUEST.fromOffset) fromOffset = reader.varint();
    else if (fieldTag === TAIL_REQUEST.toOffset) toOffset = reader.varint();
    else if (fieldTag === TAIL_REQUEST.filter) filter.read(reader.field());
    else if (fieldTag === TAIL_REQUEST.omitData) omitData = reader.boolean();
    else if (fieldTag === TAIL_REQUEST.assets) assets = reader.boolean();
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
  writer.head(TAIL_BATCH.selection, selectionBytes(selection));
  writer.number(SELECTION.fromOffset, fromOffset);
  if (positions.length === 0) return;
  writer.head(SELECTION.positions, positionsBytes(positions));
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
    writer.head(TAIL_BATCH.assets, textBytes(id) + textBytes(asset));
    writeText(writer, TAIL_BATCH_ASSET.id, id);
    writeText(writer, TAIL_BATCH_ASSET.asset, asset);
  }
}

function scopeBytes({ keyPrefix, rights }: NonNullable<TailBatch['scope']>): number {
  return textBytes(keyPrefix) + (rights === undefined ? 0 : bytesField(readRightsCodec.encode(rights).length));
}

function batchBytes(batch: TailBatch): number {
  return (
    numberField(checkUint(batch.firstOffset, 'first_offset')) +
    numberField(checkUint(batch.index, 'index')) +
    numberField(checkUint(batch.term, 'term')) +
    numberField(checkUint(batch.timestamp, 'timestamp')) +
    numberField(checkUint32(batch.count, 'count')) +
    bytesField(batch.digest.length) +
    (batch.selection === undefined ? 0 : bytesField(selectionBytes(batch.selection))) +
    (batch.outcomes === undefined ? 0 : outcomesBytes(batch.outcomes)) +
    (batch.assets === undefined ? 0 : assetsBytes(batch.assets)) +
    (batch.scope === undefined ? 0 : bytesField(scopeBytes(batch.scope))) +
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
  const rights = message.rights && readRightsCodec.encode(message.rights);
  if (rights !== undefined) bytes += bytesField(rights.length);
  const sizes = message.batches.map(batchBytes);
  for (const size of sizes) bytes += bytesField(size);
  const writer = new WireWriter(bytes);
  if (hello !== undefined) writer.bytes(TAIL_MESSAGE.hello, hello);
  writer.number(TAIL_MESSAGE.partition, message.partition);
  writer.number(TAIL_MESSAGE.appliedOffset, message.appliedOffset);
  if (leader.length > 0) writer.bytes(TAIL_MESSAGE.leader, leader);
  if (rights !== undefined) writer.bytes(TAIL_MESSAGE.rights, rights);
  for (const [at, batch] of message.batches.entries()) {
    writer.head(TAIL_MESSAGE.batches, sizes[at] as number);
    writer.number(TAIL_BATCH.firstOffset, batch.firstOffset);
    writer.number(TAIL_BATCH.index, batch.index);
    writer.number(TAIL_BATCH.term, batch.term);
    writer.number(TAIL_BATCH.timestamp, batch.timestamp);
    writer.number(TAIL_BATCH.count, batch.count);
    writer.bytes(TAIL_BATCH.digest, batch.digest);
    if (batch.selection !== undefined) writeSelection(writer, batch.selection);
    // Outcomes come first, because released clients assume that only transactions follow the first transaction.
    if (batch.outcomes !== undefined) for (const outcome of batch.outcomes) writer.bytes(TAIL_BATCH.accountOutcomes, outcome);
    if (batch.assets !== undefined) writeAssets(writer, batch.assets);
    if (batch.scope !== undefined) {
      writer.head(TAIL_BATCH.scope, scopeBytes(batch.scope));
      writeText(writer, TAIL_BATCH_SCOPE.keyPrefix, batch.scope.keyPrefix);
      if (batch.scope.rights !== undefined) writer.bytes(TAIL_BATCH_SCOPE.rights, readRightsCodec.encode(batch.scope.rights));
    }
    writer.raw(batch.transactions);
  }
  return writer.done();
}
