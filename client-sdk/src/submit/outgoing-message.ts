// A submit message under construction. Each transaction is encoded directly into the send buffer, and its call reads it
// from there for retries. Once all transactions are in the log, the buffer returns to the pool.

import type { BufferPool } from '../../protocol/buffer-pool.ts';
import type { WireTraceContext } from '../../protocol/messages.ts';
import { unpackTransaction } from '../../protocol/packed-transaction.ts';
import { copyRange } from '../../protocol/slab.ts';
import { encodeSubmitRequest, encodeTraces, SUBMIT_HEAD_BYTES, writeSubmitHead } from '../../protocol/stream-codec.ts';
import { writeTransaction } from '../../protocol/transaction.ts';
import { bytesField } from '../../protocol/wire.ts';
import type { CheckedInput } from '../input/transaction-input.ts';
import type { BufferLocation, MessageTarget, SubmitCall, SubmitMessage, TransactionHolder } from './submit-call.ts';

/** The maximum transactions and bytes of one message. Batches of 64 to 256 KiB performed best in measurements. */
export const TRANSACTIONS_MAX = 1_024;
export const BYTES_MAX = 256 * 1024;

const NOTHING = Buffer.alloc(0);

export class OutgoingMessage implements SubmitMessage, TransactionHolder {
  /** The calls, in message order. */
  readonly calls: SubmitCall[] = [];
  readonly #buffers: BufferPool;
  #buffer: Buffer;
  #end = SUBMIT_HEAD_BYTES;
  #isEncoded = false;
  #released = 0;

  /** `bytes` is the initial capacity for transactions. The buffer grows on demand. */
  constructor(bytes: number, buffers: BufferPool) {
    this.#buffers = buffers;
    this.#buffer = buffers.take(SUBMIT_HEAD_BYTES + bytes);
  }

  /** The total size of the transactions. */
  get bytes(): number {
    return this.#end - SUBMIT_HEAD_BYTES;
  }

  get isFull(): boolean {
    return this.calls.length >= TRANSACTIONS_MAX || this.bytes >= BYTES_MAX;
  }

  /** Adds a call and encodes its transaction. A generated key is filled in later. */
  write(call: SubmitCall, input: CheckedInput): void {
    const start = this.#end;
    const end = start + bytesField(input.body);
    this.#ensureCapacity(end);
    const keyAt = writeTransaction(this.#buffer, start, input);
    this.#add(call, { start, end, keyAt });
  }

  /** Copies a call from another message. */
  copy(call: SubmitCall): void {
    const { location, length, keyAt } = call;
    const start = this.#end;
    const end = start + length;
    this.#ensureCapacity(end);
    copyRange(location.buffer, location.start, location.end, this.#buffer, start);
    this.#add(call, { start, end, keyAt: start + keyAt });
  }

  /** Copies calls whose transactions are adjacent in one buffer, and have `bytes` bytes together. */
  copyAdjacent(calls: readonly SubmitCall[], bytes: number): void {
    const first = calls[0]?.location;
    this.#ensureCapacity(this.#end + bytes);
    first?.buffer.copy(this.#buffer, this.#end, first.start, first.start + bytes);
    for (const call of calls) this.#add(call, { start: this.#end, end: this.#end + call.length, keyAt: this.#end + call.keyAt });
  }

  /**
   * Releases one transaction, which the node has accepted and which will not be read again. That also proves that the
   * message was delivered, so after the last release the buffer returns to the pool. A rejected transaction may still
   * be read for a retry, so its message's buffer is left to the garbage collector.
   */
  releaseTransaction(): void {
    if (!this.#isEncoded || ++this.#released < this.calls.length) return;
    this.#buffers.release(this.#buffer);
    this.#buffer = NOTHING;
  }

  #add(call: SubmitCall, { start, end, keyAt }: Pick<BufferLocation, 'start' | 'end' | 'keyAt'>): void {
    call.setLocation({ holder: this, buffer: this.#buffer, start, end, keyAt });
    this.calls.push(call);
    this.#end = end;
  }

  /** Encodes the SubmitRequest. Nothing may be added afterwards. */
  encode({ partition, firstId, acceptsPackedLegs }: MessageTarget): Buffer {
    this.#isEncoded = true;
    const traces: WireTraceContext[] = [];
    for (const { sentId, traceparent } of this.calls) if (traceparent !== undefined) traces.push({ id: sentId, traceparent });
    if (!acceptsPackedLegs && this.calls.some((call) => call.hasOperations)) {
      // A proxy on this stream would drop packed legs. The calls keep that form, because a retry may take another path.
      const transactions = this.calls.map((call) => unpackTransaction(call.bytes));
      return encodeSubmitRequest({ hello: undefined, partition, firstId, transactions, traces });
    }
    let end = this.#end;
    if (traces.length > 0) {
      const encoded = encodeTraces(traces);
      end += encoded.length;
      this.#ensureCapacity(end);
      this.#buffer.set(encoded, this.#end);
    }
    return this.#buffer.subarray(writeSubmitHead(this.#buffer, SUBMIT_HEAD_BYTES, { partition, firstId }), end);
  }

  /** Grows the buffer. Existing calls keep referring to the old one, which is not modified again. */
  #ensureCapacity(end: number): void {
    if (end <= this.#buffer.length) return;
    const larger = this.#buffers.take(Math.max(end, 2 * this.#buffer.length));
    larger.set(this.#buffer.subarray(0, this.#end));
    this.#buffer = larger;
  }
}
