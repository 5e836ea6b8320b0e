// Applies a client's schemas: validates and encodes a payload before it is submitted, and parses it when it is read.
import type { CommittedTransaction, RetryInput, TransactionInput } from '../api/api.ts';
import type { PayloadSchema, PayloadTypes } from '../api/api-payload.ts';
import { recognizeCopies } from '../api/error-identity.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { checkList, checkRecord, shown } from '../input/arguments.ts';
import { fieldsOf } from '../input/copy-input.ts';
import { refusedWrite } from '../input/refused-write.ts';
import { decodeJson, encodeJson } from './json.ts';
import { findMaskedDigits, hasLongNumber } from './masked-digits.ts';
import { type Parsed, runSchema, runWithoutBounds } from './run-schema.ts';
import { withClockAt } from './schema-clock.ts';
import { addedFields, firstDifference } from './schema-output.ts';
import { type Parse, withoutStripped } from './strip.ts';

/** Long enough for `Date.now()` to change. */
const CLOCK_TICK_MS = 2;
/**
 * Setting the clock back by these amounts reveals defaults such as the current year, date or second. A schema that
 * validates a field against the clock may accept the payload only with the smaller shifts. The clock is never set
 * forward, because generators of monotonic IDs remember the latest time that they have seen.
 */
const CLOCK_SHIFTS_MS = [400 * 86_400_000, 25 * 3_600_000, 1_000];
/** Bounds the memory, and the total pause, for schemas that generate field names. */
const CLOCK_CHECKED_MAX = 1_000;
/**
 * When a writer may have validated a payload, relative to the timestamp of its transaction. The two times differ by
 * clock skew, and by the time that the request spent in queues and retries.
 */
const WRITER_CLOCK_OFFSETS_MS = [0, -1_000, 1_000, -60_000, 60_000];

/** A valid payload as JSON. */
export interface EncodedPayload {
  /** What is written: the input without the fields that the schema strips. */
  readonly text: string;
  /** The whole input. Never written, but an earlier client may have committed it. */
  readonly original: string;
  /** Set if the payload must not be written: readers would parse it differently, or it has a masked number. */
  readonly refusal: LedgerlineError | undefined;
}

/** A committed payload that is missing, is not JSON, or does not match the schema of its type. */
export class PayloadError extends Error {
  static {
    recognizeCopies(PayloadError, 'PayloadError', ['partition', 'offset']);
  }

  override readonly name = 'PayloadError';
  /** The partition of the transaction. */
  readonly partition: number;
  /** The offset of the transaction. */
  readonly offset: number;
  /** The type of the transaction. */
  readonly type: string;

  constructor(transaction: Pick<CommittedTransaction, 'partition' | 'offset' | 'type'>, why: string, cause?: unknown) {
    const { partition, offset, type } = transaction;
    super(`the payload of ${type} at offset ${offset} of partition ${partition} ${why}`, cause === undefined ? undefined : { cause });
    this.partition = partition;
    this.offset = offset;
    this.type = type;
  }
}

export class Payloads {
  readonly #schemas: ReadonlyMap<string, PayloadSchema>;
  /** The types, and the fields that their schemas add, that are verified not to depend on the clock. */
  readonly #clockChecked = new Set<string>();

  /** Throws INVALID if a value of `types` is not a Standard Schema. */
  constructor(types: PayloadTypes) {
    this.#schemas = new Map(Object.entries(checkRecord(types, 'types')));
    for (const [type, schema] of this.#schemas) {
      if (typeof schema?.['~standard']?.validate !== 'function')
        throw invalid(`types: ${type} needs a schema of a library that implements Standard Schema, such as Zod; found ${shown(schema)}`);
    }
  }

  /** Whether the type has a schema. */
  has(type: string): boolean {
    return this.#schemas.has(type);
  }

  /** The payload of a transaction to submit, or `undefined` if its type has no schema. Throws INVALID. */
  ofInput(input: TransactionInput | RetryInput): EncodedPayload | undefined {
    if (!this.has(input.type)) return undefined;
    if (input.data !== undefined)
      throw invalid(`the type ${input.type} has a schema: give the transaction a \`payload\` in place of \`data\``);
    return this.#encode(input.type, Reflect.get(input, 'payload'));
  }

  /** A payload as it is committed. Throws INVALID. */
  textOf(type: string, payload: unknown): string {
    const { text, refusal } = this.#encode(type, payload);
    if (refusal !== undefined) throw refusal;
    return text;
  }

  /** What would be committed for this JSON as a payload of `type`, or `undefined` if it is not valid for that type. */
  maybeStripped(type: string, original: string): string | undefined {
    try {
      return this.#encode(type, decodeJson(original)).text;
    } catch {
      return undefined;
    }
  }

  #encode(type: string, payload: unknown): EncodedPayload {
    const schema = this.#schemas.get(type);
    if (schema === undefined) throw invalid(`the type ${type} has no schema: pass one in \`connect(url, { types })\``);
    if (payload === undefined) throw invalid(`the type ${type} has a schema: the transaction needs a \`payload\``);
    const original = encodeJson(payload);
    // Validate what readers will decode.
    const run = () => runSchema(schema, () => decodeJson(original));
    const outputOf = (): unknown => {
      const result = run();
      if (result.failure === undefined) return result.value;
      throw new LedgerlineError('INVALID', `the payload of ${type} ${result.failure}`, { cause: result.cause });
    };
    const input = decodeJson(original);
    const output = outputOf();
    const unchecked = [type, ...[...addedFields(input, output)].map((name) => `${type}\n${name}`)].filter(
      (id) => !this.#clockChecked.has(id),
    );
    const needsClockCheck = unchecked.length > 0 && this.#clockChecked.size < CLOCK_CHECKED_MAX;
    // `default(Date.now)` captures the real clock, which changes only after a millisecond. Pause once per field.
    if (needsClockCheck) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, CLOCK_TICK_MS);
    let path = firstDifference(output, outputOf());
    for (const shiftMs of needsClockCheck && path === undefined ? CLOCK_SHIFTS_MS : []) {
      const earlier = withClockAt(Date.now() - shiftMs, run);
      if (earlier.failure === undefined) path ??= firstDifference(output, earlier.value);
    }
    if (path !== undefined) return { text: original, original, refusal: unstableError(type, path) };
    if (needsClockCheck) for (const id of unchecked) this.#clockChecked.add(id);
    const parse: Parse = (trial) => {
      const result = runSchema(schema, trial);
      return result.failure === undefined ? result : undefined;
    };
    const stripped = withoutStripped(input, { output, characters: original.length }, parse);
    const text = stripped === input ? original : encodeJson(stripped);
    const masked = hasLongNumber(text) ? findMaskedDigits(stripped, output, parse) : undefined;
    return { text, original, refusal: masked && maskedError(type, masked) };
  }

  /** Adds a lazily parsed `payload` to a transaction whose type has a schema, unless a grant hides its content. */
  attach(transaction: CommittedTransaction): void {
    if (this.#schemas.size === 0) return;
    const schema = this.#schemas.get(transaction.type);
    if (schema === undefined || transaction.data === undefined) return;
    let read: { readonly value: unknown } | undefined;
    const get = (): unknown => {
      read ??= { value: payloadOf(transaction, schema) };
      return read.value;
    };
    // Not enumerable, so that printing or copying a transaction does not parse it.
    Object.defineProperty(transaction, 'payload', { get, enumerable: false });
  }
}

/** Throws PayloadError. */
function payloadOf(transaction: CommittedTransaction, schema: PayloadSchema): unknown {
  // A grant may reveal the data and hide the deltas.
  if (transaction.deltas === undefined && transaction.data.length === 0) return undefined;
  const first = transaction.deltas?.[0];
  const bytes = first?.kind === 'record' ? first.data : transaction.data;
  // The payload of an account write is optional, and the cluster's own expiry transactions have none.
  if (bytes.length === 0 && transaction.balances !== undefined) return undefined;
  if (bytes.length === 0) throw new PayloadError(transaction, 'is missing');
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  const decoded: unknown[] = [];
  try {
    decoded.push(decodeJson(text));
  } catch (cause) {
    throw new PayloadError(transaction, 'is not JSON', cause);
  }
  const result = parseCommitted(schema, () => decoded.pop() ?? decodeJson(text), transaction.timestamp);
  if (result.failure !== undefined) throw new PayloadError(transaction, result.failure, result.cause);
  return result.value;
}

/**
 * Parses a payload at the time of its commit, so that a rule such as "must be in the future" gives every reader the
 * same value. The reader's own clock is the last resort, for a cluster whose clock is far from the writer's.
 */
function parseCommitted(schema: PayloadSchema, input: () => unknown, timestamp: number): Parsed {
  const atCommit = withClockAt(timestamp, () => runSchema(schema, input));
  if (atCommit.failure === undefined) return atCommit;
  const sinceCommit = { from: timestamp, to: Date.now() };
  for (const offsetMs of WRITER_CLOCK_OFFSETS_MS) {
    const result = withClockAt(timestamp + offsetMs, () => runWithoutBounds(schema, input, sinceCommit));
    if (result.failure === undefined) return result;
  }
  return runSchema(schema, input);
}

/** The transaction with the encoded payload as its data, or as its first record if it has deltas. Throws INVALID. */
export function withPayloadText<Input extends TransactionInput | RetryInput>(input: Input, text: string): Input {
  const fields = fieldsOf(input);
  const { deltas } = fields;
  return deltas === undefined ? { ...fields, data: text } : { ...fields, deltas: [{ record: text }, ...checkList(deltas, 'deltas')] };
}

function unstableError(type: string, path: readonly string[]): LedgerlineError {
  const field = path.length === 0 ? 'its value' : `\`${path.join('.')}\``;
  const hint = 'set the field in the payload: the schema runs on every read, so it must not generate IDs or times';
  return new LedgerlineError('INVALID', `the payload of ${type} parses differently each time: the schema generates ${field}`, { hint });
}

/** The message must not contain the number. */
function maskedError(type: string, path: readonly string[]): LedgerlineError {
  const field = path.length === 0 ? 'its value' : `\`${path.join('.')}\``;
  const message = `the schema of ${type} hides a long number in ${field} from readers, but the log would keep all its digits for ever`;
  return refusedWrite(message, 'mask or remove the number before the call, instead of in the schema');
}
