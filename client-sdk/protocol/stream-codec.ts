// The codec of the submit stream, hand-written for speed. Transactions remain byte ranges, so each allocates only a
// subarray. tail-codec.ts has the tail stream. Property tests compare both with the generated code.
import {
  decodeClientHello,
  decodeRefusal,
  decodeServerHello,
  encodeClientHello,
  encodeRefusal,
  encodeServerHello,
  helloParts,
} from './codec-parts.ts';
import { digestOf } from './fields.ts';
import type { ClientHello } from './hello.ts';
import type { IdentifiedResult, ResultRun, SubmitRequest, SubmitResponse, WireEntryRef, WireTraceContext } from './messages.ts';
import {
  bytesField,
  checkUint,
  checkUint32,
  MessageParts,
  numberField,
  tag,
  WIRE_BYTES,
  WIRE_VARINT,
  WireError,
  WireReader,
  WireWriter,
  writeVarint,
} from './wire.ts';

/**
 * Tag byte of `transactions` in SubmitRequest and TailBatch, and of the repeated field 15 everywhere: field 15,
 * length-delimited.
 */
export const TRANSACTION_TAG = 0x7a;
const REPEATED_TAG = TRANSACTION_TAG;

const F1_BYTES = tag(1, WIRE_BYTES);
const F1_VARINT = tag(1, WIRE_VARINT);
const F2_VARINT = tag(2, WIRE_VARINT);
const F2_BYTES = tag(2, WIRE_BYTES);
const F3_VARINT = tag(3, WIRE_VARINT);
const F4_BYTES = tag(4, WIRE_BYTES);
const F5_VARINT = tag(5, WIRE_VARINT);
const F5_BYTES = tag(5, WIRE_BYTES);
const F6_VARINT = tag(6, WIRE_VARINT);
const F7_BYTES = tag(7, WIRE_BYTES);

export function encodeSubmitRequest(request: SubmitRequest): Buffer {
  const hello = request.hello === undefined ? undefined : encodeClientHello(request.hello);
  const partition = checkUint32(request.partition, 'partition');
  const firstId = checkUint(request.firstId, 'first_id');
  let bytes = (hello === undefined ? 0 : bytesField(hello.length)) + numberField(partition) + numberField(firstId);
  const traces = request.traces?.map(encodeTraceContext) ?? [];
  for (const trace of traces) bytes += bytesField(trace.length);
  for (const transaction of request.transactions) bytes += transaction.length;
  const writer = new WireWriter(bytes);
  if (hello !== undefined) writer.bytes(F1_BYTES, hello);
  writer.number(F2_VARINT, partition);
  writer.number(F3_VARINT, firstId);
  for (const trace of traces) writer.bytes(F4_BYTES, trace);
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
  target[start] = F2_VARINT;
  const next = writeVarint(target, start + 1, partition);
  target[next] = F3_VARINT;
  writeVarint(target, next + 1, firstId);
  return start;
}

/** Encodes trace contexts, which may be appended after the transactions of a SubmitRequest. */
export function encodeTraces(traces: readonly WireTraceContext[]): Buffer {
  const encoded = traces.map(encodeTraceContext);
  const writer = new WireWriter(encoded.reduce((bytes, trace) => bytes + bytesField(trace.length), 0));
  for (const trace of encoded) writer.bytes(F4_BYTES, trace);
  return writer.done();
}

function encodeTraceContext({ id, traceparent }: WireTraceContext): Buffer {
  const text = Buffer.from(traceparent);
  const writer = new WireWriter(numberField(checkUint(id, 'id')) + bytesField(text.length));
  writer.number(F1_VARINT, id);
  writer.bytes(F2_BYTES, text);
  return writer.done();
}

/**
 * Splits the message; the transactions are subarrays, each with its tag and length, not yet parsed. Throws WireError if
 * there are more than `transactionsMax`, or more traces than that.
 */
export function decodeSubmitRequest(bytes: Uint8Array, transactionsMax: number = Number.POSITIVE_INFINITY): SubmitRequest {
  const reader = new WireReader(bytes);
  const { buffer, byteOffset } = bytes;
  const transactions: Uint8Array[] = [];
  const hello = helloParts();
  let traces: WireTraceContext[] | undefined;
  let partition = 0;
  let firstId = 0;
  while (!reader.isAtEnd) {
    const start = reader.at;
    const fieldTag = reader.varint();
    if (fieldTag === TRANSACTION_TAG) {
      if (transactions.length >= transactionsMax) throw new WireError(`more than ${transactionsMax} transactions in one message`);
      reader.at = reader.fieldEnd();
      // A plain `Uint8Array` is faster to create than a `Buffer`.
      transactions.push(new Uint8Array(buffer, byteOffset + start, reader.at - start));
    } else if (fieldTag === F1_BYTES) hello.read(reader);
    else if (fieldTag === F2_VARINT) partition = reader.uint32();
    else if (fieldTag === F3_VARINT) firstId = reader.varint();
    else if (fieldTag === F4_BYTES) {
      traces ??= [];
      if (traces.length >= transactionsMax) throw new WireError(`more than ${transactionsMax} traces in one message`);
      traces.push(decodeTraceContext(reader.field()));
    } else reader.skip(fieldTag);
  }
  const request = { hello: hello.decode(decodeClientHello), partition, firstId, transactions };
  return traces === undefined ? request : { ...request, traces };
}

function decodeTraceContext(reader: WireReader): WireTraceContext {
  let id = 0;
  let traceparentAt: number | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === F2_BYTES) traceparentAt = reader.at;
    if (fieldTag === F1_VARINT) id = reader.varint();
    else reader.skip(fieldTag);
  }
  // Only the last occurrence is converted to a string.
  return { id, traceparent: traceparentAt === undefined ? '' : new WireReader(reader.bytes, traceparentAt, reader.end).string() };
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

/** The results of `count` transactions with consecutive ids and offsets, prepared for encoding. */
interface PreparedRun {
  readonly id: number;
  readonly count: number;
  /** 0 for a rejection. */
  readonly offset: number;
  readonly refusal: Uint8Array | undefined;
  readonly duplicate: 0 | 1;
  readonly accepted: 0 | 1;
  /** The 1-based position of the run's entry among the entries of the message, or 0 if it has none. */
  readonly entry: number;
  /** One for each result, or none. */
  readonly outcomes: readonly Uint8Array[] | undefined;
}

/** The encoded `AccountOutcome` of each transaction of the run, or `undefined` if they have none. */
export function accountOutcomesOf({ result, accountOutcomes }: ResultRun): readonly Uint8Array[] | undefined {
  if (result.kind !== 'committed') return undefined;
  return accountOutcomes ?? (result.accountOutcome === undefined ? undefined : [result.accountOutcome]);
}

function prepareRun(run: ResultRun, entry: number): PreparedRun {
  const { id, result, count = 1 } = run;
  const outcomes = accountOutcomesOf(run);
  if (outcomes !== undefined && outcomes.length !== count) throw new RangeError(`${count} results have ${outcomes.length} outcomes`);
  checkUint(id + count - 1, 'id');
  if (result.kind === 'refused')
    return { id, count, offset: 0, refusal: encodeRefusal(result), duplicate: 0, accepted: 0, entry, outcomes };
  checkUint(result.offset + count - 1, 'offset');
  const accepted = result.kind === 'accepted' ? 1 : 0;
  return { id, count, offset: result.offset, refusal: undefined, duplicate: result.duplicate ? 1 : 0, accepted, entry, outcomes };
}

/** The encoded size of the result at this position of the run. */
function resultBytes(run: PreparedRun, at: number): number {
  const offset = run.offset === 0 ? 0 : run.offset + at;
  const refusalBytes = run.refusal === undefined ? 0 : bytesField(run.refusal.length);
  const outcome = run.outcomes?.[at];
  const numberBytes = numberField(run.id + at) + numberField(offset) + 2 * (run.duplicate + run.accepted) + numberField(run.entry);
  return numberBytes + refusalBytes + (outcome === undefined ? 0 : bytesField(outcome.length));
}

function writeResult(writer: WireWriter, run: PreparedRun, at: number): void {
  writer.head(REPEATED_TAG, resultBytes(run, at));
  writer.number(F1_VARINT, run.id + at);
  if (run.offset > 0) writer.number(F2_VARINT, run.offset + at);
  writer.number(F3_VARINT, run.duplicate);
  if (run.refusal !== undefined) writer.bytes(F4_BYTES, run.refusal);
  writer.number(F5_VARINT, run.accepted);
  writer.number(F6_VARINT, run.entry);
  const outcome = run.outcomes?.[at];
  if (outcome !== undefined) writer.bytes(F7_BYTES, outcome);
}

function entryBytes({ index, digest }: WireEntryRef): number {
  return numberField(checkUint(index, 'index')) + bytesField(digest.length);
}

/** The results of a response, prepared for encoding. */
interface PreparedResults {
  readonly runs: readonly PreparedRun[];
  /** Each entry appears once, provided that its results are adjacent. */
  readonly entries: readonly WireEntryRef[];
}

function prepareResults(results: readonly ResultRun[]): PreparedResults {
  const runs: PreparedRun[] = [];
  const entries: WireEntryRef[] = [];
  for (const run of results) {
    const entry = run.result.kind === 'committed' ? run.result.entry : undefined;
    if (entry !== undefined && entry !== entries.at(-1)) entries.push(entry);
    runs.push(prepareRun(run, entry === undefined ? 0 : entries.length));
  }
  return { runs, entries };
}

/** Expands each run into individual results. */
export function encodeSubmitResponse(response: Omit<SubmitResponse, 'results'> & { readonly results: readonly ResultRun[] }): Buffer {
  const hello = response.hello === undefined ? undefined : encodeServerHello(response.hello);
  const leader = Buffer.from(response.leader ?? '');
  const { runs, entries } = prepareResults(response.results);
  let bytes = hello === undefined ? 0 : bytesField(hello.length);
  bytes += numberField(checkUint32(response.partition, 'partition')) + numberField(checkUint(response.appliedOffset, 'applied_offset'));
  if (leader.length > 0) bytes += bytesField(leader.length);
  for (const entry of entries) bytes += bytesField(entryBytes(entry));
  for (const run of runs) for (let at = 0; at < run.count; at++) bytes += bytesField(resultBytes(run, at));
  const writer = new WireWriter(bytes);
  if (hello !== undefined) writer.bytes(F1_BYTES, hello);
  writer.number(F2_VARINT, response.partition);
  writer.number(F3_VARINT, response.appliedOffset);
  if (leader.length > 0) writer.bytes(F4_BYTES, leader);
  for (const entry of entries) {
    writer.head(F5_BYTES, entryBytes(entry));
    writer.number(F1_VARINT, entry.index);
    writer.bytes(F2_BYTES, entry.digest);
  }
  for (const run of runs) for (let at = 0; at < run.count; at++) writeResult(writer, run, at);
  return writer.done();
}

/** A response whose results are left for `decodeResult`, because they can precede `entries` on the wire. */
export interface ScannedResponse extends Omit<SubmitResponse, 'results'> {
  readonly results: readonly WireReader[];
  readonly entries: readonly WireEntryRef[];
}

export function decodeSubmitResponse(bytes: Uint8Array): SubmitResponse {
  const { results, entries, ...head } = scanSubmitResponse(bytes);
  return { ...head, results: results.map((result) => decodeResult(result, entries)) };
}

export function scanSubmitResponse(bytes: Uint8Array): ScannedResponse {
  const reader = new WireReader(bytes);
  const results: WireReader[] = [];
  const entries: WireEntryRef[] = [];
  const hello = helloParts();
  let partition = 0;
  let appliedOffset = 0;
  let leader: string | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === REPEATED_TAG) results.push(reader.field());
    else if (fieldTag === F1_BYTES) hello.read(reader);
    else if (fieldTag === F2_VARINT) partition = reader.uint32();
    else if (fieldTag === F3_VARINT) appliedOffset = reader.varint();
    else if (fieldTag === F4_BYTES) leader = reader.string() || undefined;
    else if (fieldTag === F5_BYTES) entries.push(decodeEntryRef(reader.field()));
    else reader.skip(fieldTag);
  }
  return { hello: hello.decode(decodeServerHello), partition, appliedOffset, leader, results, entries };
}

function decodeEntryRef(reader: WireReader): WireEntryRef {
  let index = 0;
  let digest: Uint8Array | undefined;
  while (!reader.isAtEnd) {
    const fieldTag = reader.varint();
    if (fieldTag === F1_VARINT) index = reader.varint();
    else if (fieldTag === F2_BYTES) digest = reader.view();
    else reader.skip(fieldTag);
  }
  return { index, digest: digestOf(digest, 'the digest of an entry') };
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
    if (fieldTag === F1_VARINT) id = reader.varint();
    else if (fieldTag === F2_VARINT) offset = reader.varint();
    else if (fieldTag === F3_VARINT) duplicate = reader.boolean();
    else if (fieldTag === F4_BYTES) {
      refusalParts ??= new MessageParts('a refusal');
      refusalParts.read(reader);
    } else if (fieldTag === F5_VARINT) accepted = reader.boolean();
    else if (fieldTag === F6_VARINT) entryNumber = reader.varint();
    else if (fieldTag !== F7_BYTES) reader.skip(fieldTag);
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
  const entry = entries[entryNumber - 1];
  if (entry === undefined && entryNumber > 0) throw new WireError(`a result names entry ${entryNumber} of ${entries.length}`);
  const kind = 'committed';
  if (accountOutcome === undefined)
    return { id, result: entry === undefined ? { kind, offset, duplicate } : { kind, offset, duplicate, entry } };
  return {
    id,
    result: entry === undefined ? { kind, offset, duplicate, accountOutcome } : { kind, offset, duplicate, entry, accountOutcome },
  };
}

/** Decodes only the hello of a request of any call, where it is always field 1. */
export function decodeRequestHello(bytes: Uint8Array): ClientHello | undefined {
  const hello = helloParts();
  for (const reader = new WireReader(bytes); !reader.isAtEnd; ) {
    const fieldTag = reader.varint();
    if (fieldTag === F1_BYTES) hello.read(reader);
    else reader.skip(fieldTag);
  }
  return hello.decode(decodeClientHello);
}
