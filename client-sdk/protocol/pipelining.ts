// The codec of `Transaction.pipelining`, which lets a transaction depend on writes that are not committed yet
// (docs/internals/accounts.md). The field is submitted, but neither hashed nor logged.
import { bytesField, unknownField, varintBytes, WireError, type WireReader, writeVarint } from './wire.ts';

export const PIPELINING_TAG = 0x5a;
export const PIPELINING_ID_BYTES = 16;
const ID_TAG = 0x0a;
const PREDECESSOR_TAG = 0x12;
const LOCK_TAG = 0x10;

/** The server's `Pipelining` has the same shape. Ids are latin1 strings, one character per byte. */
export interface WirePipelining {
  readonly id: string;
  readonly predecessors: readonly WirePredecessor[];
}

export interface WirePredecessor {
  readonly id: string;
  /** The position of a lock in the transaction, from 0. */
  readonly lock: number;
}

function predecessorBytes({ lock }: WirePredecessor): number {
  return bytesField(PIPELINING_ID_BYTES) + 1 + varintBytes(lock);
}

function contentBytes({ predecessors }: WirePipelining): number {
  let bytes = bytesField(PIPELINING_ID_BYTES);
  for (const predecessor of predecessors) bytes += bytesField(predecessorBytes(predecessor));
  return bytes;
}

/** The size of the field, with its tag and length. */
export function pipeliningBytes(pipelining: WirePipelining | undefined): number {
  return pipelining === undefined ? 0 : bytesField(contentBytes(pipelining));
}

/** Writes the field at `start`, and returns where it ends. */
export function writePipelining(target: Buffer, start: number, pipelining: WirePipelining): number {
  target[start] = PIPELINING_TAG;
  let at = writeId(target, writeVarint(target, start + 1, contentBytes(pipelining)), pipelining.id);
  for (const predecessor of pipelining.predecessors) {
    target[at] = PREDECESSOR_TAG;
    at = writeId(target, writeVarint(target, at + 1, predecessorBytes(predecessor)), predecessor.id);
    target[at] = LOCK_TAG;
    at = writeVarint(target, at + 1, predecessor.lock);
  }
  return at;
}

function writeId(target: Buffer, at: number, id: string): number {
  target[at] = ID_TAG;
  target[at + 1] = PIPELINING_ID_BYTES;
  return at + 2 + target.write(id, at + 2, PIPELINING_ID_BYTES, 'latin1');
}

/** Collects the occurrences of the field in one transaction, which protobuf merges. */
export class PipeliningReader {
  #id = '';
  readonly #predecessors: WirePredecessor[] = [];

  /** Reads the content of one occurrence. Throws WireError. */
  read(reader: WireReader, locksMax: number): this {
    while (!reader.isAtEnd) {
      const tag = reader.varint();
      if (tag === ID_TAG) this.#id = readId(reader);
      else if (tag !== PREDECESSOR_TAG) throw unknownField('pipelining', tag);
      else if (this.#predecessors.push(readPredecessor(reader.field())) > locksMax)
        throw new WireError(`more than ${locksMax} predecessors`);
    }
    return this;
  }

  /** Throws WireError unless the field is valid for a transaction with these locks and this `seen`. */
  finish(locks: readonly { readonly mode: string }[], seen: number | undefined): WirePipelining {
    checkId(this.#id);
    let previous = -1;
    for (const { id, lock } of this.#predecessors) {
      checkId(id);
      if (seen === undefined) throw new WireError('a transaction with predecessors needs `seen`');
      if (lock <= previous) throw new WireError('predecessors must be in ascending order of their locks');
      if ((locks[lock]?.mode ?? 'append') === 'append') throw new WireError('a predecessor must name a read or write lock');
      previous = lock;
    }
    return { id: this.#id, predecessors: this.#predecessors };
  }
}

function readPredecessor(reader: WireReader): WirePredecessor {
  let id = '';
  let lock = 0;
  while (!reader.isAtEnd) {
    const tag = reader.varint();
    if (tag === ID_TAG) id = readId(reader);
    else if (tag === LOCK_TAG) lock = reader.varint();
    else throw unknownField('a predecessor', tag);
  }
  return { id, lock };
}

/** Returns '' for an id of the wrong length instead of throwing, because a later occurrence may replace it. */
function readId(reader: WireReader): string {
  const to = reader.fieldEnd();
  const { bytes, at } = reader;
  reader.at = to;
  return to - at === PIPELINING_ID_BYTES ? Buffer.from(bytes.buffer, bytes.byteOffset + at, to - at).toString('latin1') : '';
}

function checkId(id: string): void {
  if (id === '') throw new WireError(`a pipelining id has ${PIPELINING_ID_BYTES} bytes`);
}
