// Applies a client's schemas: validates and encodes a payload before it is submitted, and parses it when it is read.
import type { CommittedTransaction, RepeatInput, TransactionInput } from '../api/api.ts';
import type { PayloadIssue, PayloadSchema, PayloadTypes } from '../api/api-payload.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { checkList, checkRecord, shown } from '../input/arguments.ts';
import { catchRejection, isThenable } from '../input/callbacks.ts';
import { fieldsOf } from '../input/copy-input.ts';
import { decodeJson, encodeJson } from './json.ts';
import { addedNames, firstDifference } from './schema-output.ts';
import { withoutStripped } from './strip.ts';

/** Long enough for `Date.now()` to change. */
const CLOCK_TICK_MS = 2;
/** Bounds the memory, and the total pause, for schemas that generate field names. */
const TIMED_FIELDS_MAX = 1_000;

/** A valid payload as JSON. */
export interface EncodedPayload {
  /** What is written: the input without the fields that the schema strips. */
  readonly text: string;
  /** The whole input. Never written, but an earlier client may have committed it. */
  readonly original: string;
  /** Set if the payload must not be written because each reader would parse it differently. */
  readonly unstable: LedgerlineError | undefined;
}

type Parsed = { readonly value: unknown; readonly failure?: undefined } | { readonly failure: string; readonly cause?: unknown };

/** A committed payload that is missing, is not JSON, or does not match the schema of its type. */
export class PayloadError extends Error {
  override readonly name = 'PayloadError';
  readonly partition: number;
  readonly offset: number;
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
  /** The types, and their added fields, that parsed equally before and after a tick of the clock. */
  readonly #timed = new Set<string>();

  /** Throws INVALID if a value of `types` is not a Standard Schema. */
  constructor(types: PayloadTypes) {
    this.#schemas = new Map(Object.entries(checkRecord(types, 'types')));
    for (const [type, schema] of this.#schemas) {
      if (typeof schema?.['~standard']?.validate !== 'function')
        throw invalid(`types: ${type} needs a schema of a library that keeps to Standard Schema, such as Zod; found ${shown(schema)}`);
    }
  }

  /** Whether the type has a schema. */
  has(type: string): boolean {
    return this.#schemas.has(type);
  }

  /** The payload of a transaction to submit, or `undefined` if its type has no schema. Throws INVALID. */
  ofInput(input: TransactionInput | RepeatInput): EncodedPayload | undefined {
    if (!this.has(input.type)) return undefined;
    if (input.data !== undefined)
      throw invalid(`the type ${input.type} has a schema: give the transaction a \`payload\` in place of \`data\``);
    return this.#encode(input.type, Reflect.get(input, 'payload'));
  }

  /** A payload as it is committed. Throws INVALID. */
  textOf(type: string, payload: unknown): string {
    const { text, unstable } = this.#encode(type, payload);
    if (unstable !== undefined) throw unstable;
    return text;
  }

  /** What would be committed for this JSON as a payload of `type`, or `undefined` if it is not valid for that type. */
  maybeStripped(type: string, original: string): string | undefined {
    try {
      return this.textOf(type, decodeJson(original));
    } catch {
      return undefined;
    }
  }

  #encode(type: string, payload: unknown): EncodedPayload {
    const schema = this.#schemas.get(type);
    if (schema === undefined) throw invalid(`the type ${type} has no schema: give it one by \`connect(url, { types })\``);
    if (payload === undefined) throw invalid(`the type ${type} has a schema: the transaction needs a \`payload\``);
    const original = encodeJson(payload);
    // Validate what readers will decode. Each run gets its own copy, because a schema may modify its input.
    const outputOf = (): unknown => {
      const result = parse(schema, decodeJson(original));
      if (result.failure === undefined) return result.value;
      throw new LedgerlineError('INVALID', `the payload of ${type} ${result.failure}`, { cause: result.cause });
    };
    const input = decodeJson(original);
    const output = outputOf();
    const untimed = [type, ...[...addedNames(input, output)].map((name) => `${type}\n${name}`)].filter((id) => !this.#timed.has(id));
    const isTimed = untimed.length > 0 && this.#timed.size < TIMED_FIELDS_MAX;
    // A default of the current time is equal within one millisecond. Pause once for each field to expose it.
    if (isTimed) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, CLOCK_TICK_MS);
    const path = firstDifference(output, outputOf());
    if (path !== undefined) return { text: original, original, unstable: unstableError(type, path) };
    if (isTimed) for (const id of untimed) this.#timed.add(id);
    const stripped = withoutStripped(input, { output, characters: original.length }, (trial) => {
      const result = parse(schema, trial);
      return result.failure === undefined ? result : undefined;
    });
    return { text: stripped === input ? original : encodeJson(stripped), original, unstable: undefined };
  }

  /** Adds a lazily parsed `payload` to a transaction whose type has a schema. */
  attach(transaction: CommittedTransaction): void {
    if (this.#schemas.size === 0) return;
    const schema = this.#schemas.get(transaction.type);
    if (schema === undefined) return;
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
  const [first] = transaction.deltas;
  const bytes = first?.kind === 'record' ? first.data : transaction.data;
  if (bytes.length === 0) throw new PayloadError(transaction, 'is missing');
  let value: unknown;
  try {
    value = decodeJson(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString());
  } catch (cause) {
    throw new PayloadError(transaction, 'is not JSON', cause);
  }
  const result = parse(schema, value);
  if (result.failure !== undefined) throw new PayloadError(transaction, result.failure, result.cause);
  return result.value;
}

/** The transaction with the encoded payload as its data, or as its first record if it has deltas. Throws INVALID. */
export function withPayloadText<Input extends TransactionInput | RepeatInput>(input: Input, text: string): Input {
  const fields = fieldsOf(input);
  const { deltas } = fields;
  return deltas === undefined ? { ...fields, data: text } : { ...fields, deltas: [{ record: text }, ...checkList(deltas, 'deltas')] };
}

/** Runs application code, so it contains exceptions and rejections. */
function parse(schema: PayloadSchema, value: unknown): Parsed {
  try {
    const result = schema['~standard'].validate(value);
    if (isThenable(result)) {
      // Zod also returns a promise, a rejected one, when a synchronous transform throws.
      catchRejection(result);
      return { failure: 'could not be validated: its schema threw an exception, or is asynchronous, which is not supported' };
    }
    return result.issues === undefined ? { value: result.value } : { failure: `does not fit its schema: ${listed(result.issues)}` };
  } catch (cause) {
    return { failure: 'could not be validated: its schema threw an exception', cause };
  }
}

function unstableError(type: string, path: readonly string[]): LedgerlineError {
  const field = path.length === 0 ? 'its value' : `\`${path.join('.')}\``;
  const hint = 'set the field in the payload: the schema runs on every read, so it must not generate IDs or times';
  return new LedgerlineError('INVALID', `the payload of ${type} parses differently each time: the schema generates ${field}`, { hint });
}

function listed(issues: readonly PayloadIssue[]): string {
  return issues
    .map(({ message, path = [] }) => {
      const where = path.map((part) => String(typeof part === 'object' ? part.key : part)).join('.');
      return where === '' ? message : `${where}: ${message}`;
    })
    .join('; ');
}
