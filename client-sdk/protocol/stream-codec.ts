// The client's side of the submit stream, hand-written for speed. Transactions remain byte ranges. tail-codec.ts has
// the tail stream, and rpc/protocol the node's side of both. Property tests compare them with the generated code.

import { decodeRefusal, decodeServerHello, encodeClientHello, helloParts } from './codec-parts.ts';
import { digestOf } from './fields.ts';
import type { CommittedRun, IdentifiedResult, SubmitRequest, SubmitResponse, WireEntryRef, WireTraceContext } from './messages.ts';
import { COMMITTED_RUN, ENTRY_PLACE, RESULT, SUBMIT_REQUEST, SUBMIT_RESPONSE, TRACE_CONTEXT } from './stream-tags.ts';
import { bytesField, checkUint, checkUint32, MessageParts, numberField, WireError, WireReader, WireWriter, writeVarint } from './wire.ts';

/** The tag that precedes an encoded transaction, in a SubmitRequest, in the log and in a TailBatch. */
export const TRANSACTION_TAG = SUBMIT_REQUEST.transactions;

export function encodeSubmitRequest(request: SubmitRequest): Buffer {
  const hello = request.hello === undefined ? undefined : encodeClientHello(request.hello);
  const partition = checkUint32(request.partition, 'partition');
  const firstId = checkUint(request.firstId, 'first_id');
  let bytes = (hello === undefined ? 0 : bytesField(hello.length)) + numberField(partition) + numberField(firstId);
  const acceptsRuns = request.acceptsRuns ? 1 : 0;
  const strictRefunds = request.strictRefunds ? 1 : 0;
  bytes += numberField(acceptsRuns) + numberField(strictRefunds);
  const traces = request.traces?.map(encodeTraceContext) ?? [];
  for (const trace of traces) bytes += bytesField(trace.length);
  for (const transaction of request.transactions) bytes += transaction.length;
  const writer = new WireWriter(bytes);
  if (hello !== undefined) writer.bytes(SUBMIT_REQUEST.hello, hello);
  writer.number(SUBMIT_REQUEST.partition, partition);
  writer.number(SUBMIT_REQUEST.firstId, firstId);
  for (const trace of traces) writer.bytes(SUBMIT_REQUEST.traces, trace);
  writer.number(SUBMIT_REQUEST.acceptsRuns, acceptsRuns);
  writer.number(SUBMIT_REQUEST.strictRefunds, strictRefunds);
  for (const transaction of request.transactions) writer.raw(transaction);
  return writer.done();
}

/** The maximum size of what `writeSubmitHead` writes: two integers with their tags. */
export const SUBMIT_HEAD_BYTES = 1 + 5 + 1 + 8;

/**
 * Completes a SubmitRequest in place, by writing the partition and the first id immediately before the encoded
 * transactions that start at `end`. Returns the start of the message.
 */
export function writeSubmitHead(target: Buffer, end: number, { partition, firstId }: Pick<SubmitRequest, 'partition' | 'firstId'>): number {
  const start = end - numberField(checkUint32(partition, 'partition')) - numberField(checkUint(firstId, 'first_id'));
  target[start] = SUBMIT_REQUEST.partition;
  const next = writeVarint(target, start + 1, partition);
  target[next] = SUBMIT_REQUEST.firstId;
  writeVarint(target, next + 1, firstId);
  return start;
}

/** Encodes trace contexts, which may be appended after the transactions of a SubmitRequest. */
export function encodeTraces(traces: readonly WireTraceContext[]): Buffer {
  const encoded = traces.map(encodeTraceContext);
  const writer = new WireWriter(encoded.reduce((bytes, trace) => bytes + bytesField(trace.length), 0));
  for (const trace of encoded) writer.bytes(SUBMIT_REQUEST.traces, trace);
  return writer.done();
}

function encodeTraceContext({ id, traceparent }: WireTraceContext): Buffer {
  const text = Buffer.from(traceparent);
  const writer = new WireWriter(numberField(checkUint(id, 'id')) + bytesField(text.length));
  writer.number(TRACE_CONTEXT.id, id);
  writer.bytes(TRACE_CONTEXT.traceparent, text);
  return writer.done();
}

/**
 * Splits concatenated transactions into subarrays, each with its tag and length. Throws WireError on anything else
 * between them.
 */
export function splitTransactions(bytes: Uint8Array): Uint8Array[] {
  const reader = new WireReader(bytes);
  const transactions: Uint8Array[] = [];
  while (!reader.isAtEnd) {
    const start = reader.at;
    transactions.push(bytes.subarray(start, transactionEnd(reader)));
  }
  return transactions;
}

/** Skips the next transaction, and returns where it ends. Throws WireError on anything else. */
export function transactionEnd(reader: WireReader): number {
  if (reader.varint() !== TRANSACTION_TAG) throw new WireError('a batch contains a field that is not a transaction');
  reader.at = reader.fieldEnd();
  return reader.at;
}

/** A response whose results are not decoded yet, because they can precede `entries` on the wire. */
export interface ScannedResponse extends Omit<SubmitResponse, 'results'> {
  /** In wire order, for `decodeResult` and `decodeRun`. */
  readonly results: readonly (WireReader | { readonly run: WireReader })[];
  readonly entries: readonly WireEntryRef[];
}

/** `runs` is absent if there are none. */
export function decodeSubmitResponse(bytes: Uint8Array): SubmitResponse & { readonly runs?: readonly CommittedRun[] } {
  const { results: scanned, entries, ...head } = scanSubmitResponse(bytes);
  const results = scanned.flatMap((one) => ('run' in one ? [] : decodeResult(one, entries)));
  const runs = scanned.flatMap((one) => ('run' in one ? decodeRun(one.run, entries) : []));
  return runs.length === 0 ? { ...head, results } : { ...head, results, runs };
}

export function scanSubmitResponse(bytes: Uint8Array): ScannedResponse {
  const reader = new WireReader(bytes);
  const results: ScannedResponse['results'][number][] = [];
  const entries: WireEntryRef[] = [];
  const hello = helloParts();
  let partition = 0;
  let appliedOffset = 0;
  let leader: string | undefined;
  let acceptsPackedLegs = false;
  let strictRefunds = false;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === SUBMIT_RESPONSE.results) results.push(reader.field());
    else if (fieldTag === SUBMIT_RESPONSE.runs) results.push({ run: reader.field() });
    else if (fieldTag === SUBMIT_RESPONSE.hello) hello.read(reader);
    else if (fieldTag === SUBMIT_RESPONSE.partition) partition = reader.uint32();
    else if (fieldTag === SUBMIT_RESPONSE.appliedOffset) appliedOffset = reader.varint();
    else if (fieldTag === SUBMIT_RESPONSE.leader) leader = reader.string() || undefined;
    else if (fieldTag === SUBMIT_RESPONSE.entries) entries.push(decodeEntryRef(reader.field()));
    else if (fieldTag === SUBMIT_RESPONSE.acceptsPackedLegs) acceptsPackedLegs = reader.boolean();
    else if (fieldTag === SUBMIT_RESPONSE.strictRefunds) strictRefunds = reader.boolean();
    else reader.skip(fieldTag);
  }
  const response = { hello: hello.decode(decodeServerHello), partition, appliedOffset, leader, results, entries };
  return Object.assign(response, acceptsPackedLegs && { acceptsPackedLegs }, strictRefunds && { strictRefunds });
}

function decodeEntryRef(reader: WireReader): WireEntryRef {
  let index = 0;
  let digest: Uint8Array | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === ENTRY_PLACE.index) index = reader.varint();
    else if (fieldTag === ENTRY_PLACE.digest) digest = reader.view();
    else reader.skip(fieldTag);
  }
  return { index, digest: digestOf(digest, 'the digest of an entry') };
}

function entryAt(entries: readonly WireEntryRef[], number: number): WireEntryRef | undefined {
  if (number > entries.length) throw new WireError(`a result names entry ${number} of ${entries.length}`);
  return number === 0 ? undefined : entries[number - 1];
}

/** `entries` are all entries of the message. Throws WireError. */
export function decodeRun(reader: WireReader, entries: readonly WireEntryRef[]): CommittedRun {
  let firstId = 0;
  let firstOffset = 0;
  let count = 0;
  let entryNumber = 0;
  const balances: number[] = [];
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === COMMITTED_RUN.firstId) firstId = reader.varint();
    else if (fieldTag === COMMITTED_RUN.firstOffset) firstOffset = reader.varint();
    else if (fieldTag === COMMITTED_RUN.count) count = reader.uint32();
    else if (fieldTag === COMMITTED_RUN.entry) entryNumber = reader.varint();
    else if (fieldTag === COMMITTED_RUN.balancesUnpacked) balances.push(reader.varint());
    else if (fieldTag === COMMITTED_RUN.balances) for (const packed = reader.field(); !packed.isAtEnd; ) balances.push(packed.varint());
    else reader.skip(fieldTag);
  }
  if (count === 0 || firstOffset === 0 || !Number.isSafeInteger(firstOffset - 1 + count))
    throw new WireError(`a run has ${count} transactions from offset ${firstOffset}`);
  let groups = 0;
  let at = 0;
  for (; at < balances.length; groups++) at += 1 + (balances[at] as number);
  if (at > balances.length || (groups > 0 && groups !== count)) throw new WireError('the balances of a run do not match its count');
  return { firstId, firstOffset, count, entry: entryAt(entries, entryNumber), balances };
}

/** `entries` are all entries of the message. */
export function decodeResult(reader: WireReader, entries: readonly WireEntryRef[]): IdentifiedResult {
  let id = 0;
  let offset = 0;
  let duplicate = false;
  let accepted = false;
  let entryNumber = 0;
  let refusalParts: MessageParts | undefined;
  let accountOutcome: Uint8Array | undefined;
  let outcomeParts: Uint8Array[] | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === RESULT.id) id = reader.varint();
    else if (fieldTag === RESULT.offset) offset = reader.varint();
    else if (fieldTag === RESULT.duplicate) duplicate = reader.boolean();
    else if (fieldTag === RESULT.refusal) {
      refusalParts ??= new MessageParts('a refusal');
      refusalParts.read(reader);
    } else if (fieldTag === RESULT.accepted) accepted = reader.boolean();
    else if (fieldTag === RESULT.entry) entryNumber = reader.varint();
    else if (fieldTag !== RESULT.accountOutcome) reader.skip(fieldTag);
    else if (accountOutcome === undefined) accountOutcome = reader.view();
    else {
      outcomeParts ??= [accountOutcome];
      outcomeParts.push(reader.view());
    }
  }
  // Protobuf merges the occurrences of a message field, which is the same as parsing their concatenation.
  if (outcomeParts !== undefined) accountOutcome = Buffer.concat(outcomeParts);
  const refusal = refusalParts?.decode(decodeRefusal);
  if (refusal !== undefined) return { id, result: refusal };
  if (offset === 0) throw new WireError('a result has neither an offset nor a refusal');
  if (accepted) return { id, result: { kind: 'accepted', offset, duplicate } };
  const entry = entryAt(entries, entryNumber);
  const kind = 'committed';
  if (accountOutcome === undefined)
    return { id, result: entry === undefined ? { kind, offset, duplicate } : { kind, offset, duplicate, entry } };
  return {
    id,
    result: entry === undefined ? { kind, offset, duplicate, accountOutcome } : { kind, offset, duplicate, entry, accountOutcome },
  };
}
