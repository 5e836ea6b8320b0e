// The lifecycle of a server-streaming call: its backpressure, its single send loop, and its end. read-handler.ts and
// tail-handler.ts decide what to send.
import type { ServerWritableStream } from '@grpc/grpc-js';
import { BoundedWriter } from '../bounded-stream.ts';
import { type CallFailure, failureOf, statusOf } from './call-failure.ts';
import type { StreamOptions } from './client-session.ts';

export interface Producer {
  /** Writes messages while the stream is writable and there are any. A rejection fails the stream. */
  send(): Promise<void>;
  /** Whether `send` must run again after it has returned. */
  hasMore(): boolean;
  /** Called when backpressure ends. */
  resume(): void;
  /** Called once, however the stream ended. */
  close(): void;
}

export class ResponseStream {
  /** Set by every write. The handler's heartbeat resets it. */
  wroteSinceHeartbeat = false;
  readonly #call: ServerWritableStream<Buffer, Buffer>;
  readonly #options: StreamOptions;
  readonly #producer: Producer;
  readonly #writer: BoundedWriter;
  #isSending = false;
  #hasEnded = false;

  constructor(call: ServerWritableStream<Buffer, Buffer>, options: StreamOptions, producer: Producer) {
    this.#call = call;
    this.#options = options;
    this.#producer = producer;
    this.#writer = new BoundedWriter(call, {
      onWritable: () => producer.resume(),
      reportUnsent: options.reportUnsent,
      throttle: () => options.client.reads.waitMs(),
    });
    call.on('cancelled', () => this.#end());
    call.on('close', () => this.#end());
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** See `BoundedWriter.isFull`. */
  get isFull(): boolean {
    return this.#writer.isFull;
  }

  /** The stream is open, and neither full nor throttled. */
  get isWritable(): boolean {
    return !this.#writer.isBlocked && !this.#hasEnded;
  }

  /** Starts the producer's `send` if the stream is writable, unless it is already running. */
  startSending(): void {
    if (this.#isSending || !this.isWritable) return;
    this.#isSending = true;
    this.#producer.send().then(
      () => {
        this.#isSending = false;
        // The client may have drained the stream while the last message was being read.
        if (this.#producer.hasMore()) this.startSending();
      },
      (cause: unknown) => this.handleFailure(cause),
    );
  }

  write(message: Buffer): void {
    this.#writer.write(message);
    this.wroteSinceHeartbeat = true;
  }

  /** Closes the stream successfully. */
  complete(): void {
    this.#call.end();
    this.#end();
  }

  /** Closes the stream with a status. */
  fail(failure: CallFailure): void {
    if (this.#hasEnded) return;
    this.#call.emit('error', statusOf(failure));
    this.#end();
  }

  /** Like `fail`, for a thrown error, which it also reports to the server. */
  handleFailure(cause: unknown): void {
    const failure = failureOf(cause);
    this.#options.failed(failure);
    this.fail(failure);
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#producer.close();
    this.#options.ended();
  }
}
