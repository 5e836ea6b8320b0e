// Recognizes retries of `submit` whose bytes differ from the committed transaction, which the leader reports as
// KEY_REUSED. The type may have another version, and an earlier client wrote payloads with the fields that their schema
// strips. Decisions compare their `request` instead: see transact/first-answer.ts.
import type {
  CallOptions,
  CommittedTransaction,
  Delta,
  DeltaInput,
  KeyInput,
  LookupAnswer,
  ReadOptions,
  RepeatInput,
  SubmitReceipt,
  TransactionInput,
} from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { operationOf } from '../input/type-version.ts';
import type { Payloads } from '../payload/payloads.ts';
import type { SubmitCall } from './submit-call.ts';

/** Asks a submit to compare its content after KEY_REUSED. */
export interface RetryCheck {
  /** The payload with its stripped fields, as JSON. `undefined` if the type has no schema. */
  readonly original: string | undefined;
}

export interface RetryCalls {
  readonly payloads: Payloads;
  get(offset: number, options: ReadOptions): Promise<CommittedTransaction | undefined>;
  /** Linearizable. */
  lookup(key: KeyInput, options: CallOptions): Promise<LookupAnswer>;
  /** Sends the input as it is, without applying a schema. */
  submit(input: TransactionInput | RepeatInput, options: CallOptions, retry?: RetryCheck): Promise<SubmitReceipt>;
}

type Content = Pick<CommittedTransaction, 'type' | 'header' | 'data' | 'deltas'>;

/** The transaction at `offset`, which holds the key of `call`, if `call` is a retry of it. */
export async function firstAttempt(
  calls: RetryCalls,
  call: SubmitCall,
  offset: number,
): Promise<Pick<SubmitReceipt, 'offset' | 'place'> | undefined> {
  const { partition, deadlineMs, signal, key } = call;
  const original = call.retry?.original;
  const sent: Content = call.transaction;
  let stored: CommittedTransaction | undefined;
  try {
    stored = await calls.get(offset, { partition, deadlineMs, signal });
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
    if (original === undefined || !('named' in key) || isSameContent(sent, withPayload(sent, original))) return undefined;
    // The leader still has the content's digest. A named key stays taken for ever, so this submit cannot write.
    return calls.submit({ ...inputOf(withPayload(sent, original)), key }, { deadlineMs, signal }).catch((cause: unknown) => {
      if (LedgerlineError.is(cause) && cause.code === 'KEY_REUSED') return undefined;
      throw cause;
    });
  }
  if (stored === undefined || operationOf(stored.type) !== operationOf(sent.type) || stored.header !== sent.header) return undefined;
  const payloads = original === undefined ? [] : [original, calls.payloads.maybeStripped(stored.type, original) ?? original];
  return [sent, ...payloads.map((text) => withPayload(sent, text))].some((content) => isSameContent(content, stored)) ? stored : undefined;
}

/**
 * For input that may not be written now, but that an earlier client may have committed: submits it only if its key is
 * taken. Resolves with `undefined` otherwise.
 */
export async function submitIfKeyTaken(
  calls: RetryCalls,
  { input, key, retry }: { readonly input: TransactionInput | RepeatInput; readonly key: KeyInput; readonly retry: RetryCheck },
  { deadlineMs, signal }: CallOptions & { readonly deadlineMs: number },
): Promise<SubmitReceipt | undefined> {
  const end = performance.now() + deadlineMs;
  if ((await calls.lookup(key, { deadlineMs, signal })).kind !== 'committed') return undefined;
  return calls.submit(input, { deadlineMs: Math.max(1, end - performance.now()), signal }, retry);
}

function withPayload(content: Content, text: string): Content {
  const data = Buffer.from(text);
  return content.deltas.length === 0
    ? { ...content, data }
    : { ...content, deltas: [{ kind: 'record', data }, ...content.deltas.slice(1)] };
}

function inputOf({ type, header, data, deltas }: Content): TransactionInput {
  const deltaInput = (delta: Delta): DeltaInput => {
    if (delta.kind === 'put') return { put: delta.key, value: delta.value };
    return delta.kind === 'delete' ? { delete: delta.key } : { record: delta.data };
  };
  return { type, header, data, deltas: deltas.map(deltaInput) };
}

/** Compares data and deltas. */
function isSameContent(one: Content, other: Content): boolean {
  const [left, right] = [partsOf(one), partsOf(other)];
  return left.length === right.length && left.every((part, at) => Buffer.compare(part, right[at] ?? part) === 0);
}

function partsOf({ data, deltas }: Content): Uint8Array[] {
  const bytesOf = (delta: Delta): Uint8Array[] => {
    if (delta.kind === 'put') return [delta.key, delta.value];
    return [delta.kind === 'delete' ? delta.key : delta.data];
  };
  return [data, ...deltas.flatMap((delta) => [Buffer.from(delta.kind), ...bytesOf(delta)])];
}
