// The client's side of the tail stream, hand-written for speed like stream-codec.ts. Transactions remain byte ranges.

import { appended, NONE } from '../model/outcome.ts';
import { decodeServerHello, encodeClientHello, helloParts } from './codec-parts.ts';
import { readRightsCodec } from './codec-rights.ts';
import { digestOf } from './fields.ts';
import { encodeFilter } from './filter.ts';
import type { TailBatch, TailMessage, TailRequest, WireAccountAsset, WireSelection } from './messages.ts';
import { SELECTION, TAIL_BATCH, TAIL_BATCH_ASSET, TAIL_BATCH_SCOPE, TAIL_MESSAGE, TAIL_REQUEST } from './stream-tags.ts';
import { bytesField, checkUint, checkUint32, latin1, MessageParts, numberField, WireError, WireReader, WireWriter } from './wire.ts';

export function encodeTailRequest(request: TailRequest): Buffer {
  const hello = request.hello === undefined ? undefined : encodeClientHello(request.hello);
  const filter = request.filter === undefined ? undefined : encodeFilter(request.filter);
  const to = request.toOffset ?? 0;
  const omitData = request.omitData ? 1 : 0;
  const assets = request.assets ? 1 : 0;
  let bytes = hello === undefined ? 0 : bytesField(hello.length);
  if (filter !== undefined) bytes += bytesField(filter.length);
  bytes += numberField(checkUint32(request.partition, 'partition')) + numberField(omitData) + numberField(assets);
  bytes += numberField(checkUint(request.fromOffset, 'from_offset')) + numberField(checkUint(to, 'to_offset'));
  const writer = new WireWriter(bytes);
  if (hello !== undefined) writer.bytes(TAIL_REQUEST.hello, hello);
  writer.number(TAIL_REQUEST.partition, request.partition);
  writer.number(TAIL_REQUEST.fromOffset, request.fromOffset);
  writer.number(TAIL_REQUEST.toOffset, to);
  if (filter !== undefined) writer.bytes(TAIL_REQUEST.filter, filter);
  writer.number(TAIL_REQUEST.omitData, omitData);
  writer.number(TAIL_REQUEST.assets, assets);
  return writer.done();
}

function decodeSelection(bytes: Uint8Array): WireSelection {
  const reader = new WireReader(bytes);
  const positions: number[] = [];
  let fromOffset = 0;
  const add = (position: number): void => {
    if (position <= (positions.at(-1) ?? -1)) throw new WireError('the positions of a selection are not in order');
    positions.push(position);
  };
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === SELECTION.fromOffset) fromOffset = reader.varint();
    else if (fieldTag === SELECTION.positionsUnpacked) add(reader.uint32());
    else if (fieldTag === SELECTION.positions) for (const packed = reader.field(); !packed.isAtEnd; ) add(packed.uint32());
    else reader.skip(fieldTag);
  }
  return { fromOffset, positions };
}

function decodeAsset(reader: WireReader): WireAccountAsset {
  let id = '';
  let asset = '';
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === TAIL_BATCH_ASSET.id) id = latin1(reader.view());
    else if (fieldTag === TAIL_BATCH_ASSET.asset) asset = latin1(reader.view());
    else reader.skip(fieldTag);
  }
  return { id, asset };
}

function decodeScope(bytes: Uint8Array): NonNullable<TailBatch['scope']> {
  const reader = new WireReader(bytes);
  const rightsParts = new MessageParts('the rights');
  let keyPrefix = '';
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === TAIL_BATCH_SCOPE.keyPrefix) keyPrefix = latin1(reader.view());
    else if (fieldTag === TAIL_BATCH_SCOPE.rights) rightsParts.read(reader);
    else reader.skip(fieldTag);
  }
  const rights = rightsParts.decode(readRightsCodec.decode);
  return rights === undefined ? { keyPrefix } : { keyPrefix, rights };
}

export function decodeTailMessage(bytes: Uint8Array): TailMessage {
  const reader = new WireReader(bytes);
  const batches: TailBatch[] = [];
  const hello = helloParts();
  const rightsParts = new MessageParts('the rights');
  let partition = 0;
  let appliedOffset = 0;
  let leader: string | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === TAIL_MESSAGE.batches) batches.push(decodeBatch(reader.field()));
    else if (fieldTag === TAIL_MESSAGE.hello) hello.read(reader);
    else if (fieldTag === TAIL_MESSAGE.partition) partition = reader.uint32();
    else if (fieldTag === TAIL_MESSAGE.appliedOffset) appliedOffset = reader.varint();
    else if (fieldTag === TAIL_MESSAGE.leader) leader = reader.string() || undefined;
    else if (fieldTag === TAIL_MESSAGE.rights) rightsParts.read(reader);
    else reader.skip(fieldTag);
  }
  const message = { hello: hello.decode(decodeServerHello), partition, appliedOffset, leader, batches };
  const rights = rightsParts.decode(readRightsCodec.decode);
  return rights === undefined ? message : { ...message, rights };
}

/**
 * Skips consecutive transactions. The tag of the first one has been read. A truncated one extends to the
 * end of the batch: log-pages.ts reports it with its offset, after it has delivered the batches before it.
 */
function skipTransactions(reader: WireReader): void {
  for (;;) {
    const length = reader.varint();
    reader.at = Math.min(reader.at + length, reader.end);
    if (reader.isAtEnd || reader.bytes[reader.at] !== TAIL_BATCH.transactions) return;
    reader.at++;
  }
}

/** Nodes write the transactions of a batch consecutively, so one subarray holds them all. Otherwise they are copied. */
function decodeBatch(reader: WireReader): TailBatch {
  let runs: readonly Uint8Array[] = NONE;
  let outcomes: readonly Uint8Array[] = NONE;
  const selectionParts = new MessageParts('a selection');
  const scopeParts = new MessageParts('a scope');
  const assets: WireAccountAsset[] = [];
  let firstOffset = 0;
  let index = 0;
  let term = 0;
  let timestamp = 0;
  let count = 0;
  let digestBytes: Uint8Array | undefined;
  while (!reader.isAtEnd) {
    const start = reader.at;
    const fieldTag = reader.varint();
    if (fieldTag === TAIL_BATCH.transactions) {
      skipTransactions(reader);
      runs = appended(runs, reader.bytes.subarray(start, reader.at));
    } else if (fieldTag === TAIL_BATCH.accountOutcomes) outcomes = appended(outcomes, reader.view());
    else if (fieldTag === TAIL_BATCH.firstOffset) firstOffset = reader.varint();
    else if (fieldTag === TAIL_BATCH.index) index = reader.varint();
    else if (fieldTag === TAIL_BATCH.term) term = reader.varint();
    else if (fieldTag === TAIL_BATCH.timestamp) timestamp = reader.varint();
    else if (fieldTag === TAIL_BATCH.count) count = reader.uint32();
    else if (fieldTag === TAIL_BATCH.digest) digestBytes = reader.view();
    else if (fieldTag === TAIL_BATCH.selection) selectionParts.read(reader);
    else if (fieldTag === TAIL_BATCH.assets) assets.push(decodeAsset(reader.field()));
    else if (fieldTag === TAIL_BATCH.scope) scopeParts.read(reader);
    else reader.skip(fieldTag);
  }
  if (firstOffset < 1 || count < 1) throw new WireError('a batch has no first offset or no count');
  const digest = digestOf(digestBytes, 'the digest of a batch');
  const selection = selectionParts.decode(decodeSelection);
  const first = runs[0];
  const transactions = first !== undefined && runs.length === 1 ? first : Buffer.concat(runs);
  if (transactions.length === 0 && selection === undefined) throw new WireError('a batch has no transactions');
  if (selection !== undefined && (selection.fromOffset > firstOffset || (selection.positions.at(-1) ?? 0) >= count))
    throw new WireError('the selection is outside its batch');
  const scope = scopeParts.decode(decodeScope);
  const sent = selection?.positions.length ?? count;
  if (outcomes.length > 0 && outcomes.length !== sent)
    throw new WireError(`a batch has ${outcomes.length} account outcomes for ${sent} transactions`);
  // In Node.js 20, a copy that is extended by a spread gets its own hidden class, which slows down every later access.
  const batch: { -readonly [Name in keyof TailBatch]: TailBatch[Name] } = {
    firstOffset,
    index,
    term,
    timestamp,
    count,
    digest,
    selection,
    transactions,
  };
  if (outcomes.length > 0) batch.outcomes = outcomes;
  if (assets.length > 0) batch.assets = assets;
  if (scope !== undefined) batch.scope = scope;
  return batch;
}
