// The send queue of one partition. It yields messages: retries first, then new calls, each in order. While
// the send window is limited, they pass through the backlog instead.
import type { BufferPool } from '../../protocol/buffer-pool.ts';
import { Backlog } from './backlog.ts';
import { Fifo } from './fifo.ts';
import { BYTES_MAX, OutgoingMessage, TRANSACTIONS_MAX } from './outgoing-message.ts';
import { type OrderedCalls, SubmitCall, type SubmitMessage } from './submit-call.ts';

/** The capacity of a new message as a multiple of the previous one's size. Growing a buffer copies all its content. */
const CAPACITY_FACTOR = 1.25;

export class SubmitQueue {
  readonly backlog = new Backlog();
  readonly #retries = new Fifo<SubmitCall>();
  /** Sequences with calls that need an attempt. */
  readonly #sequences = new Set<OrderedCalls>();
  /** Full messages of new calls, oldest first. New calls are appended to `#newest`, which follows them. */
  readonly #full = new Fifo<OutgoingMessage>();
  #newest: OutgoingMessage | undefined;
  /** The size of the previous message, as an estimate for the next one. */
  #messageBytes = 0;
  readonly #buffers: BufferPool;

  constructor(buffers: BufferPool) {
    this.#buffers = buffers;
  }

  /** The number of queued calls if they are all new and do not fill a message, and otherwise 0. */
  get partialCount(): number {
    if (this.#full.size + this.#retries.size > 0 || this.backlog.hasWork()) return 0;
    let count = this.#newest?.calls.length ?? 0;
    let bytes = this.#newest?.bytes ?? 0;
    for (const sequence of this.#sequences) {
      if (!sequence.isNew || count >= TRANSACTIONS_MAX) return 0;
      count += sequence.count;
      bytes += sequence.bytes;
    }
    return count < TRANSACTIONS_MAX && bytes < BYTES_MAX ? count : 0;
  }

  /** Returns the message to which a new transaction of this size is appended. */
  messageFor(bytes: number): OutgoingMessage {
    if (this.#newest?.isFull) {
      this.#full.push(this.#newest);
      this.#messageBytes = this.#newest.bytes;
      this.#newest = undefined;
    }
    this.#newest ??= new OutgoingMessage(Math.max(bytes, Math.ceil(this.#messageBytes * CAPACITY_FACTOR)), this.#buffers);
    return this.#newest;
  }

  /** Queues a call whose transaction is already written: for another attempt, or as part of its sequence. */
  add(call: SubmitCall): void {
    const { sequence } = call;
    if (sequence === undefined) this.#retries.push(call);
    else if (sequence.addWaiting(call)) this.#sequences.add(sequence);
  }

  /** Queues the calls of sequences that started before any of those now waiting. */
  addFirst(calls: readonly SubmitCall[]): void {
    const later = [...this.#sequences];
    this.#sequences.clear();
    for (const call of calls) this.add(call);
    for (const sequence of later) this.#sequences.add(sequence);
  }

  /** Requeues calls that were sent before any of those now waiting. */
  retryFirst(calls: readonly SubmitCall[]): void {
    this.#retries.pushFront(calls.filter((call) => isOpen(call) && call.sequence === undefined));
    for (const call of calls) if (call.sequence !== undefined) this.add(call);
  }

  /** Returns the next message to send. It omits completed calls, whose callers may rely on nothing being written. */
  next(): SubmitMessage | undefined {
    const retries = this.#nextRetries() ?? (this.#sequences.size === 0 ? undefined : this.#nextSequences());
    if (retries !== undefined) return retries;
    for (let message = this.#shift(); message !== undefined; message = this.#shift()) {
      const remaining = message.calls.every(isOpen) ? message : this.#withoutCompleted(message);
      if (remaining.calls.length > 0) return remaining;
    }
    return undefined;
  }

  /** Like `next`, for about `callsMax` calls. The others join the backlog, which `next` ignores. */
  nextWithin(callsMax: number): SubmitMessage | undefined {
    this.#fillBacklog();
    for (let items = this.backlog.take(callsMax); items.length > 0; items = this.backlog.take(callsMax)) {
      const message = new OutgoingMessage(this.#messageBytes, this.#buffers);
      for (const item of new Set(items)) {
        if (item instanceof SubmitCall) message.copy(item);
        else {
          // A delayed retry of one of its calls can queue a sequence a second time.
          if (!item.isInFlight) item.moveTo(message);
          if (item.firstWaiting !== undefined) this.#sequences.add(item);
        }
      }
      if (message.calls.length > 0) return message;
    }
    return undefined;
  }

  #fillBacklog(): void {
    const { retries, firstAttempts } = this.backlog;
    for (let call = this.#retries.shift(); call !== undefined; call = this.#retries.shift()) retries.push(call);
    for (let message = this.#shift(); message !== undefined; message = this.#shift())
      for (const call of message.calls) firstAttempts.push(call);
    for (const sequence of this.#sequences) {
      if (sequence.isInFlight) continue;
      this.#sequences.delete(sequence);
      (sequence.isNew ? firstAttempts : retries).push(sequence);
    }
  }

  #nextRetries(): OutgoingMessage | undefined {
    if (this.#retries.size === 0) return undefined;
    const message = new OutgoingMessage(this.#messageBytes, this.#buffers);
    while (this.#retries.size > 0 && !message.isFull) {
      const call = this.#retries.shift();
      if (call?.isDone === false) message.copy(call);
    }
    return message.calls.length === 0 ? undefined : message;
  }

  /** Sequences share a message if they fit into it completely. */
  #nextSequences(): OutgoingMessage | undefined {
    let message: OutgoingMessage | undefined;
    for (const sequence of this.#sequences) {
      if (sequence.isInFlight) continue;
      message ??= new OutgoingMessage(sequence.bytes, this.#buffers);
      const count = message.calls.length;
      if (count > 0 && (count + sequence.count > TRANSACTIONS_MAX || message.bytes + sequence.bytes > BYTES_MAX)) break;
      sequence.moveTo(message);
      if (sequence.firstWaiting === undefined) this.#sequences.delete(sequence);
    }
    return message?.calls.length === 0 ? undefined : message;
  }

  #shift(): OutgoingMessage | undefined {
    const message = this.#full.shift();
    if (message !== undefined) return message;
    const newest = this.#newest;
    this.#newest = undefined;
    if (newest !== undefined) this.#messageBytes = newest.bytes;
    return newest;
  }

  /** Drops calls that completed while queued. Returns whether any calls remain. */
  hasWork(): boolean {
    this.#retries.retain(isOpen);
    this.#full.retain((message) => message.calls.some(isOpen));
    if (this.#newest?.calls.some(isOpen) === false) this.#newest = undefined;
    for (const sequence of this.#sequences) if (sequence.firstWaiting === undefined) this.#sequences.delete(sequence);
    return this.backlog.hasWork() || this.#newest !== undefined || this.#full.size + this.#retries.size + this.#sequences.size > 0;
  }

  #withoutCompleted(message: SubmitMessage): SubmitMessage {
    const remaining = new OutgoingMessage(message.bytes, this.#buffers);
    for (const call of message.calls) if (isOpen(call)) remaining.copy(call);
    return remaining;
  }
}

function isOpen(call: SubmitCall): boolean {
  return !call.isDone;
}
