// The first attempt of many items of a list, in one message, without a `SubmitCall` for each. It can only commit its
// items in order. Anything else (a refusal, a duplicate, the deadline, the end of the stream) expands it into the calls
// that it stands for, so that there is one implementation of retries and outcomes.

import type { BufferPool } from '../../protocol/buffer-pool.ts';
import { SUBMIT_HEAD_BYTES, writeSubmitHead } from '../../protocol/stream-codec.ts';
import type { Timed } from '../cluster/ticker.ts';
import { CallSequence } from './call-sequence.ts';
import type { MessageTarget, OrderedCalls, SubmitCall } from './submit-call.ts';

/** Fewer items may share a message with those of other lists. */
export const BULK_ITEMS_MIN = 512;

/** Transfers without receipts, signals, time limits or keys in doubt. They are numbered from 0. */
export interface BulkItems {
  readonly count: number;
  readonly deadlineMs: number;
  /** The encoded transactions. */
  readonly bytes: Uint8Array;
  /** The position of an item in `bytes`. `count` gives their end. */
  startOf(item: number): number;
  commit(item: number, offset: number): void;
  /** Creates the call of an item. It runs none of the caller's code. */
  callOf(item: number, sequence: OrderedCalls): SubmitCall;
}

export interface BulkAttemptOwner {
  /** The attempt has ended. `calls` are its remaining items, which are in flight. */
  onBulkEnd(attempt: BulkAttempt, calls: readonly SubmitCall[]): void;
  /** Must expand the attempt. */
  onBulkDeadline(): void;
}

export class BulkAttempt implements Timed {
  dueTick = 0;
  previous: Timed | undefined;
  next: Timed | undefined;
  readonly #items: BulkItems;
  readonly #owner: BulkAttemptOwner;
  readonly #buffers: BufferPool;
  readonly #message: Buffer;
  #firstId = 0;
  #committed = 0;

  constructor(items: BulkItems, owner: BulkAttemptOwner, buffers: BufferPool) {
    this.#items = items;
    this.#owner = owner;
    this.#buffers = buffers;
    this.#message = buffers.take(SUBMIT_HEAD_BYTES + items.bytes.length);
    this.#message.set(items.bytes, SUBMIT_HEAD_BYTES);
  }

  /** The id of the first item without a result. */
  get nextId(): number {
    return this.#firstId + this.#committed;
  }

  /** The number of items without a result. */
  get count(): number {
    return this.#items.count - this.#committed;
  }

  /** The size of their transactions. */
  get bytes(): number {
    return this.#items.bytes.length - this.#items.startOf(this.#committed);
  }

  encode(target: Pick<MessageTarget, 'partition' | 'firstId'>): Buffer {
    this.#firstId = target.firstId;
    return this.#message.subarray(writeSubmitHead(this.#message, SUBMIT_HEAD_BYTES, target), SUBMIT_HEAD_BYTES + this.bytes);
  }

  /** The next `count` items are committed, at consecutive offsets. */
  commit(count: number, firstOffset: number): void {
    for (let at = 0; at < count; at++) this.#items.commit(this.#committed++, firstOffset + at);
    if (this.count > 0) return;
    this.#buffers.release(this.#message);
    this.#owner.onBulkEnd(this, []);
  }

  /** Returns the calls of the items without a result, as if each had made the first attempt itself. */
  expand(): SubmitCall[] {
    const items = this.#items;
    const sequence = new CallSequence();
    const calls: SubmitCall[] = [];
    for (let item = this.#committed; item < items.count; item++) {
      const call = items.callOf(item, sequence);
      const [start, end] = [SUBMIT_HEAD_BYTES + items.startOf(item), SUBMIT_HEAD_BYTES + items.startOf(item + 1)];
      call.setLocation({ holder: undefined, buffer: this.#message, start, end, keyAt: start });
      call.markSent(this.#firstId + item);
      sequence.addWaiting(call);
      calls.push(call);
    }
    sequence.markSent();
    this.#owner.onBulkEnd(this, calls);
    return calls;
  }

  onTime(): void {
    this.#owner.onBulkDeadline();
  }
}
