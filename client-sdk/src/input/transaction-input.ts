// Validates transactions, names, partitions and offsets once, and measures or encodes them. Failures throw
// LedgerlineError with the outcome `none` before anything is sent.

import { types as valueTypes } from 'node:util';
import { ACCOUNT_OPERATIONS_MAX } from '../../protocol/account-operation-writer.ts';
import { KEY_BYTES_MAX } from '../../protocol/codec-parts.ts';
import { DELTAS_MAX, STATE_KEY_BYTES_MAX, STATE_VALUE_BYTES_MAX, type WireDelta } from '../../protocol/deltas.ts';
import type { WireKey } from '../../protocol/messages.ts';
import { maybePack } from '../../protocol/packed-transaction.ts';
import { pipeliningBytes } from '../../protocol/pipelining.ts';
import {
  ACCOUNT_WRITE_TYPES,
  bodyBytes,
  LOCK_NAME_BYTES_MAX,
  RESERVED_TYPE_PREFIX,
  TYPE_BYTES_MAX,
  type WireLock,
  type Writable,
  type WritableKey,
} from '../../protocol/transaction.ts';
import type { ClusterLimits } from '../../protocol/types/common.ts';
import { bytesField, latin1, type MeasuredText } from '../../protocol/wire.ts';
import type { DeltaInput, TransactionInput } from '../api/api.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { checkList, checkRecord, shown } from './arguments.ts';
import {
  ACCOUNT_OPERATIONS,
  ANNOTATIONS,
  CHECKED_CHANGES,
  copyBytes,
  PIPELINING,
  type WithAccountOperations,
  type WithCheckedChanges,
  type WithPipelining,
} from './copy-input.ts';

const UINT32_MAX = 0xffff_ffff;
const NO_LOCKS: readonly WireLock[] = [];
const NO_DELTAS: readonly WireDelta[] = [];
const NO_DATA = new Uint8Array(0);
const NOT_ASCII = /[\u0080-\uffff]/;
const KNOWN_TYPES_MAX = 1_000;
/** The reserved types that a transaction with account operations may have, as bytes. */
const ACCOUNT_TYPES: ReadonlyMap<string, Uint8Array> = new Map([...ACCOUNT_WRITE_TYPES].map((type) => [type, Buffer.from(type)]));

/** A validated transaction that is ready to be encoded. */
export interface CheckedInput {
  readonly fields: Writable;
  /** `bodyBytes` of the fields. */
  readonly body: number;
}

/** Validates a transaction. `key` is `undefined` if it is to be generated. */
export function checkInput(
  input: Omit<TransactionInput, 'key'> & WithAccountOperations & WithPipelining & WithCheckedChanges,
  key: WritableKey | undefined,
  { limits, types }: { readonly limits: ClusterLimits; readonly types: KnownTypes },
): CheckedInput {
  const data = input.data === undefined && input.deltas !== undefined ? NO_DATA : dataOf(input.data);
  const checked = input[CHECKED_CHANGES];
  if (checked !== undefined) checkDeltaCount(checked.deltas.length);
  const deltas = checked?.deltas ?? (input.deltas === undefined ? NO_DELTAS : checkDeltas(input.deltas));
  if (data.length > 0 && deltas.length > 0)
    throw invalid('a transaction may have data or deltas, not both: add a record to the deltas instead');
  const seen = input.seen === undefined ? undefined : checkOffset(input.seen, { min: 0, what: 'seen' });
  const requested = input.locks === undefined ? NO_LOCKS : checkLocks(input.locks, seen);
  const locks = checked?.locks ?? (deltas.length === 0 ? requested : withImplicitLocks(deltas, requested));
  if (locks.length > limits.locksMax) {
    throw new LedgerlineError('TOO_MANY_LOCKS', `the transaction has ${locks.length} locks, at most ${limits.locksMax} are allowed`);
  }
  const commitBefore = input.commitBefore === undefined ? undefined : checkCommitBefore(input.commitBefore);
  const accountOperations = input[ACCOUNT_OPERATIONS];
  if (accountOperations !== undefined && accountOperations.length > ACCOUNT_OPERATIONS_MAX) {
    const message = `the transaction has ${accountOperations.length} account operations, at most ${ACCOUNT_OPERATIONS_MAX} are allowed`;
    throw new LedgerlineError('TOO_LARGE', message);
  }
  const type = (accountOperations && ACCOUNT_TYPES.get(input.type)) ?? types.bytesOf(input.type);
  const header = checkHeader(input.header ?? 0);
  const pipelining = input[PIPELINING];
  const fields = {
    type,
    header,
    locks,
    key,
    seen,
    data,
    deltas,
    commitBefore,
    pipelining,
    accountOperations,
    annotations: input[ANNOTATIONS],
  };
  const body = bodyBytes(fields);
  const bytes = bytesField(body - pipeliningBytes(pipelining));
  if (bytes > limits.transactionBytesMax) {
    throw new LedgerlineError('TOO_LARGE', `the transaction has ${bytes} bytes encoded, at most ${limits.transactionBytesMax} are allowed`);
  }
  const packed = maybePack(fields);
  return packed === undefined ? { fields, body } : { fields: packed, body: bodyBytes(packed) };
}

/** Caches validated types as bytes. A service has few types, and submits them repeatedly. */
export class KnownTypes {
  readonly #types = new Map<string, Uint8Array>();

  /** Throws INVALID, as `checkType` does. */
  bytesOf(type: string): Uint8Array {
    const known = this.#types.get(type);
    if (known !== undefined) return known;
    const bytes = Buffer.from(checkType(type));
    if (this.#types.size >= KNOWN_TYPES_MAX) this.#types.clear();
    this.#types.set(type, bytes);
    return bytes;
  }
}

/** A named key as bytes. */
export function namedKey(key: string | Uint8Array, what = 'the key'): WireKey {
  const bytes = typeof key === 'string' && isAscii(key) ? Buffer.from(key, 'latin1') : bytesOf(key, what);
  if (bytes.length < 1 || bytes.length > KEY_BYTES_MAX) throw invalid(`${what} has ${bytes.length} bytes; it needs 1 to ${KEY_BYTES_MAX}`);
  return { kind: 'named', bytes };
}

/** Like `namedKey`, but an ASCII key stays a string, and is written straight into the message. */
export function writableKey(key: string | Uint8Array): WritableKey {
  const isPlain = typeof key === 'string' && key.length >= 1 && key.length <= KEY_BYTES_MAX && isAscii(key);
  return isPlain ? { kind: 'named', bytes: { text: key, length: key.length } } : namedKey(key);
}

/** Validates a partition number, which defaults to 1. */
export function checkPartition(partition: number | undefined, partitions: number): number {
  if (partition === undefined) return 1;
  if (!Number.isInteger(partition) || partition < 1 || partition > partitions) {
    throw new LedgerlineError(
      'UNKNOWN_PARTITION',
      `partition ${shown(partition)} does not exist: the cluster has partitions 1 to ${partitions}`,
    );
  }
  return partition;
}

export function checkOffset(offset: number, limits: { readonly min: number; readonly what: string }): number {
  if (!Number.isSafeInteger(offset) || offset < limits.min)
    throw invalid(`${limits.what} is ${shown(offset)}, not an integer of at least ${limits.min}`);
  return offset;
}

/** Returns `commitBefore` in milliseconds. Timestamps are integers, so rounding up does not affect the comparison. */
export function checkCommitBefore(time: number | Date): number {
  const ms: unknown = valueTypes.isDate(time) ? time.getTime() : time;
  if (typeof ms !== 'number' || !(ms >= 0 && ms <= Number.MAX_SAFE_INTEGER))
    throw invalid(`commitBefore is ${shown(time)}: expected a Date, or milliseconds since 1970`);
  return Math.ceil(ms);
}

export function checkHeader(header: number): number {
  if (!Number.isInteger(header) || header < 0 || header > UINT32_MAX)
    throw invalid(`the header is ${shown(header)}, not an unsigned 32-bit number`);
  return header;
}

/** Validates a type: 1 to 64 bytes of well-formed Unicode, without the reserved prefix. */
export function checkType(type: string): string {
  if (typeof type !== 'string')
    throw invalid(type === undefined ? 'the type is missing' : `the type: expected a string, found ${shown(type)}`);
  const length = Buffer.byteLength(type);
  if (length < 1 || length > TYPE_BYTES_MAX) throw invalid(`the type has ${length} bytes; it needs 1 to ${TYPE_BYTES_MAX}`);
  if (type.startsWith(RESERVED_TYPE_PREFIX)) throw invalid(`types that begin with ${JSON.stringify(RESERVED_TYPE_PREFIX)} are reserved`);
  checkText(type, 'the type');
  return type;
}

/** The deltas of one transaction in wire form. Values and records still refer to the caller's buffers. */
export function checkDeltas(deltas: readonly DeltaInput[]): WireDelta[] {
  checkDeltaCount(checkList(deltas, 'deltas').length);
  return deltas.map(checkDelta);
}

function checkDeltaCount(length: number): void {
  if (length > DELTAS_MAX) throw invalid(`the transaction has ${length} deltas, at most ${DELTAS_MAX} are allowed`);
}

export function checkDelta(delta: DeltaInput): WireDelta {
  checkRecord(delta, 'a delta');
  const changes = Number('put' in delta) + Number('delete' in delta) + Number('record' in delta);
  if (changes > 1) throw invalid(`a delta is one put, delete or record; found ${shown(delta)}: use a separate delta for each`);
  if ('put' in delta) return { kind: 'put', key: stateKey(delta.put), value: stateValue(delta.value) };
  if ('delete' in delta) return { kind: 'delete', key: stateKey(delta.delete) };
  if ('record' in delta) return { kind: 'record', data: borrowedBytes(delta.record, 'a record') };
  throw invalid('a delta is neither a put nor a delete nor a record');
}

/** Validates a state key and returns its bytes. */
export function stateKey(key: string | Uint8Array): Uint8Array {
  const bytes = bytesOf(key, 'a state key');
  if (bytes.length < 1 || bytes.length > STATE_KEY_BYTES_MAX)
    throw invalid(`a state key has ${bytes.length} bytes; it needs 1 to ${STATE_KEY_BYTES_MAX}`);
  return bytes;
}

function stateValue(value: string | Uint8Array): Uint8Array {
  const bytes = borrowedBytes(value, 'a value');
  if (bytes.length > STATE_VALUE_BYTES_MAX)
    throw new LedgerlineError('TOO_LARGE', `a value has ${bytes.length} bytes, at most ${STATE_VALUE_BYTES_MAX} are allowed`);
  return bytes;
}

/** The given locks, and a write lock for every changed key that has neither a write nor an append lock. */
function withImplicitLocks(deltas: readonly WireDelta[], locks: readonly WireLock[]): readonly WireLock[] {
  const names = new Set<string>();
  for (const { mode, name } of locks) if (mode !== 'read') names.add(latin1(name));
  const all = [...locks];
  for (const delta of deltas) {
    if (delta.kind === 'record' || names.has(latin1(delta.key))) continue;
    names.add(latin1(delta.key));
    all.push({ mode: 'write', name: delta.key });
  }
  return all;
}

function checkLocks(locks: NonNullable<TransactionInput['locks']>, seen: number | undefined): WireLock[] {
  return checkList(locks, 'locks').map((lock) => {
    const { mode, name } = checkRecord(lock, 'a lock');
    if (mode !== 'write' && mode !== 'read' && mode !== 'append') throw invalid(`${shown(mode)} is not a lock mode: write, read or append`);
    if (mode === 'read' && seen === undefined) throw invalid('a read lock needs `seen`: without it there is nothing to check it against');
    return { mode, name: lockName(name) };
  });
}

/** Validates a lock name or prefix and returns its bytes. */
export function lockName(name: string | Uint8Array): Uint8Array {
  const bytes = bytesOf(name, 'the name of a lock');
  if (bytes.length < 1 || bytes.length > LOCK_NAME_BYTES_MAX)
    throw invalid(`the name of a lock has ${bytes.length} bytes; it needs 1 to ${LOCK_NAME_BYTES_MAX}`);
  return bytes;
}

export function dataOf(data: string | Uint8Array | undefined): Uint8Array | MeasuredText {
  if (typeof data !== 'string') return borrowedBytes(data, 'data');
  const length = Buffer.byteLength(data);
  // A string with one byte per character is ASCII, and needs no check for lone surrogates.
  return { text: length === data.length ? data : checkText(data, 'data'), length };
}

/**
 * A copy of a buffer, or the UTF-8 of a string. Rejects a lone surrogate, because two different strings would encode to
 * the same bytes.
 */
export function bytesOf(value: string | Uint8Array | undefined, what: string): Uint8Array {
  return borrowedBytes(copyBytes(value), what);
}

/** `bytesOf` without the copy, for large values that are encoded before the call returns. */
function borrowedBytes(value: string | Uint8Array | undefined, what: string): Uint8Array {
  if (typeof value === 'string') return Buffer.from(checkText(value, what));
  if (value instanceof Uint8Array) return value;
  throw invalid(value === undefined ? `${what} is missing` : `${what}: expected a string or bytes, found ${shown(value)}`);
}

/** A fast path for short strings, such as keys and account ids: ASCII needs no check for lone surrogates. */
export function isAscii(text: string): boolean {
  return !NOT_ASCII.test(text);
}

function checkText(text: string, what: string): string {
  if (/\p{Surrogate}/u.test(text)) throw invalid(`${what} is not well-formed text`);
  return text;
}
