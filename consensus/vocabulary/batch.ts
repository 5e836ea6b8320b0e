// The payload of a `batch` entry: a fixed-width index, which lets followers apply it without parsing transactions, then
// the encoded transactions as the clients sent them. Little-endian; see "Batch" in log/FORMAT.md.
//   u32 size of all rows | one row per transaction | concatenated encoded transactions
//   row: u32 size of the transaction | u8 flags | u8 high, u16 low slots | 16 B key id | 16 B content | slots
//   slots, of 17 bytes: locks, each u8 mode (1 write, 2 append) | 16 B lock id; then any u8 3 | account effects | zeros
import { assert } from './assert.ts';
import { uint32At } from './bytes.ts';
import type { Submission } from './types.ts';

export const ID_BYTES = 16;
const HEADER_BYTES = 4;
const KEY_AT = 8;
const ROW_BYTES = KEY_AT + ID_BYTES + ID_BYTES;
const LOCK_BYTES = 1 + ID_BYTES;
const FLAG_NAMED = 1;
const FLAG_VOID = 2;
const FLAG_DELTAS = 4;
const MODE_WRITE = 1;
const MODE_APPEND = 2;
const MODE_EFFECTS = 3;
/** The limit of cluster format 2. Only what format 3 adds to the effects may exceed it. */
const SLOTS_MAX = 0xffff;
/** Follows the rows of a batch with effects. It makes versions up to 0.1.0 fail instead of reading effects as locks. */
const EFFECTS_MARK = 2;

/** Effects begin with the u32 lengths of their postings and of their outcome. */
export const EFFECTS_HEADER_BYTES = 8;
/** The maximum size of the effects in a row without locks. */
export const EFFECTS_BYTES_MAX = SLOTS_MAX * LOCK_BYTES - 1;

const NO_IDS: readonly Uint8Array[] = [];
const NO_OUTCOME = new Uint8Array(0);

/**
 * The index row of one transaction in a batch. All byte arrays are subarrays of the payload. They are created on
 * demand, because every node creates a row for every transaction and most rows never need them.
 */
export class BatchRow {
  /** The size of the encoded transaction. */
  readonly bytes: number;
  /** The payload of the whole batch. */
  readonly payload: Uint8Array;
  readonly #at: number;
  readonly #flags: number;
  readonly #slots: number;

  /** `at` is the position of the row in the payload. */
  constructor(payload: Uint8Array, view: DataView, at: number) {
    this.bytes = view.getUint32(at, true);
    this.payload = payload;
    this.#at = at;
    this.#flags = view.getUint8(at + 4);
    this.#slots = slotsAt(payload, at);
  }

  get keyKind(): 'generated' | 'named' {
    return (this.#flags & FLAG_NAMED) === 0 ? 'generated' : 'named';
  }

  get isVoid(): boolean {
    return (this.#flags & FLAG_VOID) !== 0;
  }

  /** Whether the transaction changes the state. The deltas are in the encoded transaction. */
  get hasDeltas(): boolean {
    return (this.#flags & FLAG_DELTAS) !== 0;
  }

  /** The position of the 16 bytes of `keyId` in the payload. */
  get keyAt(): number {
    return this.#at + KEY_AT;
  }

  get keyId(): Uint8Array {
    return idAt(this.payload, this.keyAt);
  }

  get contentAt(): number {
    return this.#at + KEY_AT + ID_BYTES;
  }

  get content(): Uint8Array {
    return idAt(this.payload, this.contentAt);
  }

  /** Ids of the locks to record: those of mode `write` and `append`. */
  get lockIds(): readonly Uint8Array[] {
    const end = this.#locksEnd;
    if (end === this.#at + ROW_BYTES) return NO_IDS;
    const ids: Uint8Array[] = [];
    for (let at = this.#at + ROW_BYTES; at < end; at += LOCK_BYTES) ids.push(idAt(this.payload, at + 1));
    return ids;
  }

  /** The position of the account effects in the payload, or 0 if the transaction has none. */
  get effectsAt(): number {
    const at = this.#locksEnd;
    return at === this.end ? 0 : at + 1;
  }

  get effects(): Uint8Array | undefined {
    const at = this.effectsAt;
    return at === 0 ? undefined : this.payload.subarray(at, at + effectsBytesAt(this.payload, at));
  }

  get #locksEnd(): number {
    const { end, payload } = this;
    let at = this.#at + ROW_BYTES;
    while (at < end && payload[at] !== MODE_EFFECTS) at += LOCK_BYTES;
    return at;
  }

  /** The position of the next row. */
  get end(): number {
    return this.#at + ROW_BYTES + this.#slots * LOCK_BYTES;
  }
}

/** The number of slots of the row at `at`. */
function slotsAt(payload: Uint8Array, at: number): number {
  return ((payload[at + 5] as number) << 16) | (payload[at + 6] as number) | ((payload[at + 7] as number) << 8);
}

function idAt(payload: Uint8Array, at: number): Uint8Array {
  return payload.subarray(at, at + ID_BYTES);
}

function effectsBytesAt(bytes: Uint8Array, at: number): number {
  return EFFECTS_HEADER_BYTES + uint32At(bytes, at) + uint32At(bytes, at + 4);
}

function slotsOfEffects(bytes: number): number {
  return Math.ceil((1 + bytes) / LOCK_BYTES);
}

/** Returns a subarray with the encoded `AccountOutcome` in these effects. */
export function outcomeOf(effects: Uint8Array): Uint8Array {
  return effects.subarray(EFFECTS_HEADER_BYTES + uint32At(effects, 0));
}

/**
 * The encoded `AccountOutcome` of each transaction, empty for one without account operations. `undefined` if no
 * transaction has one.
 */
export function batchOutcomes(payload: Uint8Array, count: number): Uint8Array[] | undefined {
  if (!hasEffects(payload, count)) return undefined;
  return batchRows(payload, count).map(({ effects }) => (effects === undefined ? NO_OUTCOME : outcomeOf(effects)));
}

/** Allocates nothing, because every tail calls it for every batch. */
function hasEffects(payload: Uint8Array, count: number): boolean {
  // Rows without slots have no effects.
  if (uint32At(payload, 0) === count * ROW_BYTES) return false;
  for (let row = 0, at = HEADER_BYTES; row < count; row++) {
    const end = at + ROW_BYTES + slotsAt(payload, at) * LOCK_BYTES;
    for (at += ROW_BYTES; at < end; at += LOCK_BYTES) if (payload[at] === MODE_EFFECTS) return true;
  }
  return false;
}

/** Whether the locks and the effects of the submission are within the limit of one row. */
export function fitsRow(submission: Submission): boolean {
  return slotsOf(submission, submission.annotationBytes) <= SLOTS_MAX;
}

/** The number of bytes that a submission adds to a batch. */
export function batchBytesOf(submission: Submission): number {
  return ROW_BYTES + slotsOf(submission) * LOCK_BYTES + submission.bytes.length;
}

/** Read locks are checked at admission and are not stored. */
function slotsOf({ locks, effects }: Submission, ignoredBytes = 0): number {
  let count = effects === undefined ? 0 : slotsOfEffects(effects.length - ignoredBytes);
  for (const lock of locks) if (lock.mode !== 'read') count++;
  return count;
}

/** Encodes the transactions, in this order, as the payload of a batch. */
export function encodeBatch(submissions: readonly Submission[]): Uint8Array {
  const hasEffects = submissions.some(({ effects }) => effects !== undefined);
  let total = HEADER_BYTES + (hasEffects ? 1 : 0);
  let bodyBytes = 0;
  for (const submission of submissions) {
    total += batchBytesOf(submission);
    bodyBytes += submission.bytes.length;
  }
  const payload = new Uint8Array(total);
  const view = new DataView(payload.buffer);
  const rowsBytes = total - HEADER_BYTES - bodyBytes;
  view.setUint32(0, rowsBytes, true);
  let at = HEADER_BYTES;
  let bodyAt = HEADER_BYTES + rowsBytes;
  for (const submission of submissions) {
    at = encodeRow(submission, { payload, view, at });
    payload.set(submission.bytes, bodyAt);
    bodyAt += submission.bytes.length;
  }
  if (hasEffects) payload[at] = EFFECTS_MARK;
  assert(bodyAt === total, 'an encoded batch fills its payload exactly');
  return payload;
}

function encodeRow(submission: Submission, target: { payload: Uint8Array; view: DataView; at: number }): number {
  const { payload, view } = target;
  let { at } = target;
  const flags =
    (submission.key.kind === 'named' ? FLAG_NAMED : 0) | (submission.isVoid ? FLAG_VOID : 0) | (submission.hasDeltas ? FLAG_DELTAS : 0);
  view.setUint32(at, submission.bytes.length, true);
  view.setUint8(at + 4, flags);
  const slots = slotsOf(submission);
  view.setUint8(at + 5, slots >>> 16);
  view.setUint16(at + 6, slots & 0xffff, true);
  payload.set(submission.key.id, at + 8);
  payload.set(submission.content, at + 8 + ID_BYTES);
  at += ROW_BYTES;
  for (const lock of submission.locks) {
    if (lock.mode === 'read') continue;
    view.setUint8(at, lock.mode === 'write' ? MODE_WRITE : MODE_APPEND);
    payload.set(lock.id, at + 1);
    at += LOCK_BYTES;
  }
  const { effects } = submission;
  if (effects === undefined) return at;
  payload[at] = MODE_EFFECTS;
  payload.set(effects, at + 1);
  return at + slotsOfEffects(effects.length) * LOCK_BYTES;
}

/** Validates untrusted input: whether `payload` is a well-formed batch of exactly `count` transactions. */
export function isBatch(payload: Uint8Array, count: number): boolean {
  if (payload.length < HEADER_BYTES || count < 1) return false;
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const rowsEnd = HEADER_BYTES + view.getUint32(0, true);
  if (rowsEnd > payload.length) return false;
  let at = HEADER_BYTES;
  let bodyBytes = 0;
  for (let row = 0; row < count; row++) {
    if (at + ROW_BYTES > rowsEnd) return false;
    if (view.getUint8(at + 4) > (FLAG_NAMED | FLAG_VOID | FLAG_DELTAS)) return false;
    const end = at + ROW_BYTES + slotsAt(payload, at) * LOCK_BYTES;
    if (end > rowsEnd || !areValidSlots(payload, at + ROW_BYTES, end)) return false;
    bodyBytes += view.getUint32(at, true);
    at = end;
  }
  return isEndOfRows(payload, at) && rowsEnd + bodyBytes === payload.length;
}

function areValidSlots(payload: Uint8Array, from: number, end: number): boolean {
  for (let at = from; at < end; at += LOCK_BYTES) {
    const mode = payload[at];
    if (mode === MODE_EFFECTS) {
      const hasOutcome = uint32At(payload, at + 5) > 0;
      return hasOutcome && at + slotsOfEffects(effectsBytesAt(payload, at + 1)) * LOCK_BYTES === end;
    }
    if (mode !== MODE_WRITE && mode !== MODE_APPEND) return false;
  }
  return true;
}

/** In versions up to 0.1.0, `restore --to` drops the mark when it truncates a batch, so the mark is optional. */
function isEndOfRows(payload: Uint8Array, at: number): boolean {
  const rowsEnd = HEADER_BYTES + uint32At(payload, 0);
  return at === rowsEnd || (at + 1 === rowsEnd && payload[at] === EFFECTS_MARK);
}

/** The rows of a batch that `isBatch` accepts. */
export function batchRows(payload: Uint8Array, count: number): BatchRow[] {
  const rows = firstRows(payload, count);
  assert(isEndOfRows(payload, rows.at(-1)?.end ?? HEADER_BYTES), 'the rows of a batch end at the declared length');
  return rows;
}

function firstRows(payload: Uint8Array, count: number): BatchRow[] {
  const { buffer, byteOffset, length } = payload;
  const view = new DataView(buffer, byteOffset, length);
  // Always use a plain `Uint8Array`: subarrays of a `Buffer` are slower to create, and its `slice` does not copy.
  const bytes = new Uint8Array(buffer, byteOffset, length);
  const rows: BatchRow[] = [];
  let at = HEADER_BYTES;
  while (rows.length < count) {
    const row = new BatchRow(bytes, view, at);
    rows.push(row);
    at = row.end;
  }
  return rows;
}

/** Random access to the transactions of a batch that `isBatch` accepts. It creates only the rows that are requested. */
export function batchReader(payload: Uint8Array, count: number): (number: number) => { row: BatchRow; transaction: Uint8Array } {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const bytes = new Uint8Array(payload.buffer, payload.byteOffset, payload.length);
  // For each transaction, the positions of its row and of its encoding.
  const positions = new Uint32Array(2 * count);
  let at = HEADER_BYTES;
  for (let row = 0, bodyAt = HEADER_BYTES + view.getUint32(0, true); row < count; row++) {
    positions[2 * row] = at;
    positions[2 * row + 1] = bodyAt;
    bodyAt += view.getUint32(at, true);
    at += ROW_BYTES + slotsAt(bytes, at) * LOCK_BYTES;
  }
  assert(isEndOfRows(bytes, at), 'the rows of a batch end at the declared length');
  return (number) => {
    const row = new BatchRow(bytes, view, positions[2 * number] as number);
    const bodyAt = positions[2 * number + 1] as number;
    return { row, transaction: payload.subarray(bodyAt, bodyAt + row.bytes) };
  };
}

/** Returns a subarray with the concatenated encoded transactions of a batch. */
export function batchTransactions(payload: Uint8Array): Uint8Array {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  return payload.subarray(HEADER_BYTES + view.getUint32(0, true));
}

/** The payload of a batch that holds only the first `count` transactions of this one. */
export function batchPrefix(payload: Uint8Array, count: number): Uint8Array {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const bodiesFrom = HEADER_BYTES + view.getUint32(0, true);
  let at = HEADER_BYTES;
  let bodyAt = bodiesFrom;
  for (let row = 0; row < count; row++) {
    bodyAt += view.getUint32(at, true);
    at += ROW_BYTES + slotsAt(payload, at) * LOCK_BYTES;
  }
  assert(at <= bodiesFrom, 'a batch prefix is no longer than the batch');
  const rowsEnd = at + (firstRows(payload, count).some((row) => row.effectsAt !== 0) ? 1 : 0);
  const prefix = new Uint8Array(rowsEnd + bodyAt - bodiesFrom);
  new DataView(prefix.buffer).setUint32(0, rowsEnd - HEADER_BYTES, true);
  prefix.set(payload.subarray(HEADER_BYTES, at), HEADER_BYTES);
  prefix.fill(EFFECTS_MARK, at, rowsEnd);
  prefix.set(payload.subarray(bodiesFrom, bodyAt), rowsEnd);
  return prefix;
}

/** Yields, in order, a subarray with each encoded transaction that changes the state. */
export function* transactionsWithDeltas(payload: Uint8Array, count: number): Generator<Uint8Array> {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  let at = HEADER_BYTES;
  let bodyAt = HEADER_BYTES + view.getUint32(0, true);
  for (let row = 0; row < count; row++) {
    const bytes = view.getUint32(at, true);
    if ((view.getUint8(at + 4) & FLAG_DELTAS) !== 0) yield payload.subarray(bodyAt, bodyAt + bytes);
    bodyAt += bytes;
    at += ROW_BYTES + slotsAt(payload, at) * LOCK_BYTES;
  }
  assert(bodyAt === payload.length, 'the transactions of a batch end at the end of the payload');
}
