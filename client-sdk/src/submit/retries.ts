// Recognizes retries of `submit` whose bytes differ from the committed transaction, which the leader reports as
// KEY_REUSED. The version of the type may differ, and older clients wrote payloads without removing the fields that the
// schema strips. `transact` compares its `request` instead: see transact/first-answer.ts.

import type { AccountDecline, AccountEffects } from '../../protocol/types/account-effects.ts';
import type {
  CallOptions,
  CommittedTransaction,
  Delta,
  DeltaInput,
  KeyCommit,
  KeyInput,
  ReadOptions,
  ResolveAnswer,
  RetryInput,
  SubmitReceipt,
  TransactionInput,
} from '../api/api.ts';
import { LedgerlineError } from '../api/errors.ts';
import { ACCOUNT_OPERATIONS, ANNOTATIONS, type WithAccountOperations } from '../input/copy-input.ts';
import { operationOf } from '../input/type-version.ts';
import type { Payloads } from '../payload/payloads.ts';
import type { FirstUse } from './first-use.ts';
import type { RetryCheck, SubmitCall } from './submit-call.ts';

/** A read by key does not return the term. */
export type StoredTransaction = Omit<CommittedTransaction, 'term'>;
export type KeyReadOptions = CallOptions & { readonly partition: number };

/** Whether a key is used, as a node reports it: `committed` includes a void, a decline and a refusal of `transact`. */
export type KeyUse = (KeyCommit & { readonly isVoid: boolean; readonly declined?: AccountDecline }) | { readonly kind: 'not-yet' };

/** What a submit checks before it reports a result. */
export interface ResultChecks {
  readonly retry?: RetryCheck | undefined;
  readonly firstUse?: FirstUse | undefined;
}

export interface RetryCalls {
  readonly payloads: Payloads;
  get(offset: number, options: ReadOptions): Promise<CommittedTransaction | undefined>;
  isScoped(): boolean;
  /** Rejects if the caller is scoped, and the key belongs to another caller. */
  transaction(key: KeyInput, options: KeyReadOptions): Promise<StoredTransaction | undefined>;
  /** Reads the transaction at `offset`, which holds `key`. */
  readStored(key: KeyInput | undefined, offset: number, options: KeyReadOptions): Promise<StoredTransaction | undefined>;
  /** Must be linearizable. */
  lookup(key: KeyInput, options: CallOptions): Promise<KeyUse>;
  /** As with `lookup`, a refusal of `transact` is `committed`. */
  resolve(key: KeyInput, options: CallOptions): Promise<ResolveAnswer>;
  /** Sends the input as it is, without applying a schema. */
  submit(
    input: (TransactionInput | RetryInput) & WithAccountOperations,
    options: CallOptions,
    checks?: ResultChecks,
  ): Promise<SubmitReceipt>;
}

type Content = Pick<CommittedTransaction, 'type' | 'header' | 'data' | 'deltas'>;

type FirstAttempt = Pick<SubmitReceipt, 'offset' | 'place' | keyof AccountEffects>;

/** Returns the transaction at `offset`, which holds the key of `call`, if `call` is a retry of it. */
export async function firstAttempt(calls: RetryCalls, call: SubmitCall, offset: number): Promise<FirstAttempt | undefined> {
  const { partition, deadlineMs, signal } = call;
  const original = call.retry?.original;
  const sent: Content = call.transaction;
  let stored: StoredTransaction | undefined;
  try {
    stored = await calls.readStored(call.key, offset, { partition, deadlineMs, signal });
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
    if (original === undefined || isSameContent(sent, withPayload(sent, original))) return undefined;
    return compareAtLeader(calls, call, withPayload(sent, original));
  }
  if (stored === undefined || stored.isVoid || !isEquivalent(calls, { sent, original }, stored)) return undefined;
  if (!call.usesAccounts) return stored.balances === undefined ? stored : undefined;
  // The log has the effects of account operations, not the operations. If all else matches, the operations differ.
  return stored.type === sent.type && isSameContent(sent, stored) ? undefined : compareAtLeader(calls, call, stored);
}

/** Whether the contents differ at most in the version of the type, and in fields that a schema strips. */
function isEquivalent(calls: RetryCalls, { sent, original }: RetryCheck & { readonly sent: Content }, stored: Content): boolean {
  if (operationOf(stored.type) !== operationOf(sent.type) || stored.header !== sent.header) return false;
  const payloads = original === undefined ? [] : [original, calls.payloads.maybeStripped(stored.type, original) ?? original];
  return [sent, ...payloads.map((text) => withPayload(sent, text))].some((content) => isSameContent(content, stored));
}

/**
 * Submits `content` with the key, account operations and annotations of `call`, so that the leader compares them with
 * its digest of the first attempt. A named key never expires, so this submit cannot write.
 */
async function compareAtLeader(calls: RetryCalls, call: SubmitCall, content: Content): Promise<FirstAttempt | undefined> {
  const { key, deadlineMs, signal, accountOperations, annotations } = call;
  if (!('named' in key)) return undefined;
  try {
    return await calls.submit(
      { ...inputOf(content), key, [ACCOUNT_OPERATIONS]: accountOperations, [ANNOTATIONS]: annotations },
      { deadlineMs, signal },
    );
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'KEY_REUSED') return undefined;
    throw error;
  }
}

/**
 * Submits input only if its key is already used. This is for input that must not be written, but that an earlier client
 * may have committed. Resolves with `undefined` otherwise.
 */
export async function submitIfKeyTaken(
  calls: RetryCalls,
  { input, key, checks }: { readonly input: TransactionInput | RetryInput; readonly key: KeyInput; readonly checks: ResultChecks },
  { deadlineMs, signal }: CallOptions & { readonly deadlineMs: number },
): Promise<SubmitReceipt | undefined> {
  const end = performance.now() + deadlineMs;
  if ((await calls.lookup(key, { deadlineMs, signal })).kind !== 'committed') return undefined;
  return calls.submit(input, { deadlineMs: Math.max(1, end - performance.now()), signal }, checks);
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
