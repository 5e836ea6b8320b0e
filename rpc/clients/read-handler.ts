// A stream that answers one request and then ends: the bytes of a snapshot, or a range of entries. If a reader is slow,
// the node reads more slowly for it, and remembers only its place. read-sources.ts knows what is read.
import type { ServerWritableStream } from '@grpc/grpc-js';
import type { NodeService, ReadScheduler } from '../../consensus/ports/service.ts';
import { BoundedWriter } from '../bounded-stream.ts';
import type { ClientUse } from '../limits/client-use.ts';
import { type CallFailure, failureOf, statusOf } from './call-failure.ts';
import { logReadBytes } from './client-session.ts';

/** What one stream reads. */
export interface Reading {
  /** The first message: it says hello. */
  readonly greeting: Buffer;
  /** The next message, `undefined` at the end. One call at a time. */
  next(): Promise<Buffer | undefined>;
  /** A message without content. */
  heartbeat(): Buffer;
}

/** Begins to serve a request. Throws `CallFailure` or `WireError`. */
export type OpenReading = (node: NodeService, request: Buffer) => Reading;

export interface ReadCallOptions {
  readonly node: () => NodeService;
  readonly open: OpenReading;
  readonly client: ClientUse;
  readonly schedule: ReadScheduler;
  readonly failed: (failure: CallFailure) => void;
  /** Called once, however the stream ended. */
  readonly ended: () => void;
}

export class ReadHandler {
  readonly #call: ServerWritableStream<Buffer, Buffer>;
  readonly #options: ReadCallOptions;
  readonly #writer: BoundedWriter;
  #reading: Reading | undefined;
  #isPumping = false;
  #hasEnded = false;
  #wroteSinceBeat = false;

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
      this.#reading = options.open(options.node(), call.request);
      this.#write(this.#reading.greeting);
      this.#pump();
    } catch (cause) {
      this.#handleFailure(cause);
    }
  }

  /** See `BeatingStream.beat`. */
  beat(isDue: boolean): boolean {
    const wrote = this.#wroteSinceBeat;
    if (this.#reading !== undefined && (isDue || !wrote) && !this.#writer.isFull && !this.#hasEnded) this.#write(this.#reading.heartbeat());
    this.#wroteSinceBeat = false;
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
        // The reader may have taken everything while the last message was read.
        if (!this.#writer.isBlocked) this.#pump();
      },
      (cause: unknown) => this.#handleFailure(cause),
    );
  }

  async #send(): Promise<void> {
    const { node, schedule } = this.#options;
    while (!this.#writer.isBlocked && !this.#hasEnded) await schedule(logReadBytes(node()), () => this.#sendNext());
  }

  async #sendNext(): Promise<void> {
    if (this.#hasEnded) return;
    const message = await this.#reading?.next();
    if (this.#hasEnded) return;
    if (message === undefined) {
      this.#call.end();
      this.#end();
    } else this.#write(message);
  }

  #write(message: Buffer): void {
    this.#writer.write(message);
    this.#wroteSinceBeat = true;
  }

  #handleFailure(cause: unknown): void {
    const failure = failureOf(cause);
    this.#options.failed(failure);
    this.fail(failure);
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#options.ended();
  }
}
