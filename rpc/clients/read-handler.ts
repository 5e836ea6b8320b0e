// Serves a finite response stream: the bytes of a snapshot, a range of entries, or a scan of accounts. A slow reader
// applies backpressure. read-sources.ts and account-calls.ts produce the messages.
import type { ServerWritableStream } from '@grpc/grpc-js';
import type { NodeService, ReleaseBudget } from '../../consensus/ports/service.ts';
import type { CallFailure } from './call-failure.ts';
import { logReadBytes, type StreamOptions } from './client-session.ts';
import { ResponseStream } from './response-stream.ts';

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
  readonly #options: ReadCallOptions;
  readonly #stream: ResponseStream;
  #source: ReadSource | undefined;

  constructor(call: ServerWritableStream<Buffer, Buffer>, options: ReadCallOptions) {
    this.#options = options;
    this.#stream = new ResponseStream(call, options, {
      send: () => this.#send(),
      hasMore: () => true,
      resume: () => this.#stream.startSending(),
      close: () => this.#source?.close?.(),
    });
    try {
      this.#source = options.open(options.node(), call.request);
      this.#stream.write(this.#source.greeting);
      this.#stream.startSending();
    } catch (cause) {
      this.#stream.handleFailure(cause);
    }
  }

  /** See `HeartbeatStream.heartbeat`. */
  heartbeat(isDue: boolean): boolean {
    const wrote = this.#stream.wroteSinceHeartbeat;
    if (this.#source !== undefined && (isDue || !wrote) && !this.#stream.isFull && !this.#stream.hasEnded)
      this.#stream.write(this.#source.heartbeat());
    this.#stream.wroteSinceHeartbeat = false;
    return wrote;
  }

  /** Closes the stream with a status. */
  fail(failure: CallFailure): void {
    this.#stream.fail(failure);
  }

  async #send(): Promise<void> {
    const { node, schedule } = this.#options;
    if (this.#source?.opening !== undefined) await this.#source.opening;
    while (this.#stream.isWritable) await schedule(logReadBytes(node()), (release) => this.#sendNext(release));
  }

  async #sendNext(release?: ReleaseBudget): Promise<void> {
    if (this.#stream.hasEnded) return;
    const message = await this.#source?.next(release);
    if (this.#stream.hasEnded) return;
    if (message === undefined) this.#stream.complete();
    else this.#stream.write(message);
  }
}
