// Serves a finite response stream: the bytes of a snapshot, a range of entries, or a scan of accounts. A slow reader
// applies backpressure. read-sources.ts and account-calls.ts produce the messages.
import type { ServerWritableStream } from '@grpc/grpc-js';
import type { NodeService, ReleaseBudget } from '../../consensus/ports/service.ts';
import { BoundedWriter } from '../bounded-stream.ts';
import { type CallFailure, failureOf, statusOf } from './call-failure.ts';
import { logReadBytes, type StreamOptions } from './client-session.ts';

/** The source of the messages of one stream. */
export interface ReadSource {
  /** The first message, which carries the server's hello. */
  readonly greeting: Buffer;
  /** Awaited before the first `next`, outside the read budget. */
  readonly opening?: Promise<unknown>;
  /** The next message, `undefined` at the end. One call at a time. */
  next(release?: ReleaseBudget): Promise<Buffer | undefined>;
  /** A message without content. */
  heartbeat(): Buffer;
  /** Called once, however the stream ended. */
  close?(): void;
}

/** Starts serving a request. Throws `CallFailure` or `WireError`. */
export type OpenReadSource = (node: NodeService, request: Buffer) => ReadSource;

export interface ReadCallOptions extends StreamOptions {
  readonly open: OpenReadSource;
}

export class ReadHandler {
  readonly #call: ServerWritableStream<Buffer, Buffer>;
  readonly #options: ReadCallOptions;
  readonly #writer: BoundedWriter;
  #source: ReadSource | undefined;
  #isPumping = false;
  #hasEnded = false;
  #wroteSinceHeartbeat = false;

  constructor(call: ServerWritableStream<Buffer, Buffer>, options: ReadCallOptions) {
    this.#call = call;
    this.#options = options;
    this.#writer = new BoundedWriter(
      call,
      () => this.#pump(),
      () => options.client.reads.waitMs(),
    );
    call.on('cancelled', () => this.#end());
    call.on('close', () => this.#end());
    try {
      this.#source = options.open(options.node(), call.request);
      this.#write(this.#source.greeting);
      this.#pump();
    } catch (cause) {
      this.#handleFailure(cause);
    }
  }

  /** See `HeartbeatStream.heartbeat`. */
  heartbeat(isDue: boolean): boolean {
    const wrote = this.#wroteSinceHeartbeat;
    if (this.#source !== undefined && (isDue || !wrote) && !this.#writer.isFull && !this.#hasEnded) this.#write(this.#source.heartbeat());
    this.#wroteSinceHeartbeat = false;
    return wrote;
  }

  /** Closes the stream with a status. */
  fail(failure: CallFailure): void {
    if (this.#hasEnded) return;
    this.#call.emit('error', statusOf(failure));
    this.#end();
  }

  #pump(): void {
    if (this.#isPumping || this.#writer.isBlocked || this.#hasEnded) return;
    this.#isPumping = true;
    this.#send().then(
      () => {
        this.#isPumping = false;
        // The client may have drained the stream while the last message was being read.
        if (!this.#writer.isBlocked) this.#pump();
      },
      (cause: unknown) => this.#handleFailure(cause),
    );
  }

  async #send(): Promise<void> {
    const { node, schedule } = this.#options;
    if (this.#source?.opening !== undefined) await this.#source.opening;
    while (!this.#writer.isBlocked && !this.#hasEnded) await schedule(logReadBytes(node()), (release) => this.#sendNext(release));
  }

  async #sendNext(release?: ReleaseBudget): Promise<void> {
    if (this.#hasEnded) return;
    const message = await this.#source?.next(release);
    if (this.#hasEnded) return;
    if (message === undefined) {
      this.#call.end();
      this.#end();
    } else this.#write(message);
  }

  #write(message: Buffer): void {
    this.#writer.write(message);
    this.#wroteSinceHeartbeat = true;
  }

  #handleFailure(cause: unknown): void {
    const failure = failureOf(cause);
    this.#options.failed(failure);
    this.fail(failure);
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#source?.close?.();
    this.#options.ended();
  }
}
