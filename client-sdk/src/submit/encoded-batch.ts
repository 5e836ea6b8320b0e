// Consecutive items of a list, encoded into one buffer of at most the size of a message. The other fields of an item
// are stored in columns, so a long list gives the garbage collector no objects to copy.

import type { BufferPool } from '../../protocol/buffer-pool.ts';
import { messageTransactionsMax, PROTOCOL_MAX } from '../../protocol/hello.ts';
import type { WireAccountOperation } from '../../protocol/messages-accounts.ts';
import { writeTransaction } from '../../protocol/transaction.ts';
import { bytesField } from '../../protocol/wire.ts';
import type { CallOptions, KeyInput } from '../api/api.ts';
import type { CheckedInput } from '../input/transaction-input.ts';
import type { FirstUse } from './first-use.ts';
import type { BufferLocation, RetryCheck } from './submit-call.ts';

/** The largest message of a list. With these bytes, a transfer of one leg can have ids of about 20 characters. */
const ITEMS_MAX = messageTransactionsMax(PROTOCOL_MAX);
const BYTES_MAX = 512 * 1024;

/**
 * What an item needs from the cluster and the caller. Each level includes those below it. A leader that rejects an item
 * for its requirement still admits later items with a lower one, so those wait until it has succeeded.
 */
export const REQUIRES = { nothing: 0, format3: 1, forceRole: 2 } as const;
export type Requirement = (typeof REQUIRES)[keyof typeof REQUIRES];

/** The fields that rarely differ within a list. Consecutive items with equal settings share one object. */
export interface ItemSettings {
  readonly type: string;
  readonly commitBefore: number | undefined;
  readonly options: CallOptions;
  readonly retry: RetryCheck;
  readonly requirement: Requirement;
  /** Set if the key is suspicious, so such an item shares its settings with no other. */
  readonly firstUse: FirstUse | undefined;
}

export interface BatchItem {
  /** The index in the caller's list. */
  readonly position: number;
  /** A private copy, in the form that the caller gave. */
  readonly key: string | Uint8Array | KeyInput;
  readonly settings: ItemSettings;
  /** Kept only for a receipt. */
  readonly operations: readonly WireAccountOperation[] | undefined;
}

export class EncodedBatch {
  length = 0;
  readonly #positions: number[];
  readonly #keys: BatchItem['key'][];
  readonly #settings: ItemSettings[];
  readonly #operations: BatchItem['operations'][];
  readonly #ends: number[];
  readonly #buffers: BufferPool;
  #buffer: Buffer = Buffer.alloc(0);
  #bytes = 0;

  /** `count` is the number of items that the list has left. */
  constructor(count: number, buffers: BufferPool) {
    const capacity = Math.min(count, ITEMS_MAX);
    this.#positions = new Array(capacity);
    this.#keys = new Array(capacity);
    this.#settings = new Array(capacity);
    this.#operations = new Array(capacity);
    this.#ends = new Array(capacity);
    this.#buffers = buffers;
  }

  get buffer(): Buffer {
    return this.#buffer;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get isFull(): boolean {
    return this.length === this.#ends.length || this.#bytes >= BYTES_MAX;
  }

  add(input: CheckedInput, item: BatchItem): void {
    const end = this.#bytes + bytesField(input.body);
    if (end > this.#buffer.length) this.#grow(end);
    writeTransaction(this.#buffer, this.#bytes, input);
    this.addWritten(end, item);
  }

  /** Adds an item that was written to `buffer`, from `bytes` to `end`. */
  addWritten(end: number, { position, key, settings, operations }: BatchItem): void {
    const at = this.length;
    const previous = at === 0 ? settings : (this.#settings[at - 1] as ItemSettings);
    this.#settings[at] = isSame(previous, settings) ? previous : settings;
    this.#positions[at] = position;
    this.#keys[at] = key;
    this.#operations[at] = operations;
    this.#ends[at] = end;
    this.#bytes = end;
    this.length++;
  }

  /** Reserves space for the remaining items, assuming that they are a quarter larger than the average so far. */
  #grow(end: number): void {
    const estimate = Math.min((end / (this.length + 1)) * this.#ends.length, BYTES_MAX);
    const larger = this.#buffers.take(Math.max(end, Math.ceil(1.25 * estimate)));
    this.#buffer.copy(larger, 0, 0, this.#bytes);
    this.#buffer = larger;
  }

  item(at: number): BatchItem {
    return {
      position: this.#positions[at],
      key: this.#keys[at],
      settings: this.#settings[at],
      operations: this.#operations[at],
    } as BatchItem;
  }

  /** The position of an item in `buffer`. `length` gives the end of the last one. */
  startOf(at: number): number {
    return at === 0 ? 0 : (this.#ends[at - 1] as number);
  }

  location(at: number): BufferLocation {
    const start = this.startOf(at);
    return { holder: undefined, buffer: this.#buffer, start, end: this.#ends[at] as number, keyAt: start };
  }

  /** Call this once every item has a result. Messages contain copies, so no stream refers to the buffer. */
  release(): void {
    this.#buffers.release(this.#buffer);
  }
}

function isSame(one: ItemSettings, other: ItemSettings): boolean {
  return (
    one.type === other.type &&
    one.commitBefore === other.commitBefore &&
    one.options === other.options &&
    one.retry === other.retry &&
    one.requirement === other.requirement &&
    one.firstUse === other.firstUse
  );
}
