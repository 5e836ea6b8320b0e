// Serves a finite response stream: the bytes of a snapshot, a range of entries, or a scan of accounts. A slow reader
// applies backpressure. read-sources.ts and account-calls.ts produce the messages.
import type { ServerWritableStream } from '@grpc/grpc-js';
import type { NodeService, PartitionService, ReleaseBudget } from '../../consensus/ports/service.ts';
import type { CallFailure } from './call-failure.ts';
import type { ReadKind } from './call-reads.ts';
import { logReadBytes, type StreamOptions } from './client-session.ts';
import { isOutOfDate, redirectFailure } from './redirects.ts';
import { ResponseStream } from './response-stream.ts';

/**
 * A replica with a stalled disk ends a stream whose next message takes this long. A client that names the node starts
 * that read again, so other unfit replicas set no limit: a slow read from the archive could then never finish.
 */
const HUNG_READ_MS = 4_000;

/** The source of the messages of one stream. */
export interface ReadSource {
  readonly partition: PartitionService;
  /** The first message, which carries the server's hello. */
  readonly greeting: Buffer;
  /** Awaited before the first `next`, outside the read budget. */
  readonly opening?: Promise<unknown>;
  readonly kind?: ReadKind;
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
  /** When the pending read started, on the monotonic clock. */
  #readingSince: number | undefined;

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
    this.#redirectIfHung();
    if (this.#source !== undefined && (isDue || !wrote) && !this.#stream.isFull && !this.#stream.hasEnded)
      this.#stream.write(this.#source.heartbeat());
    this.#stream.wroteSinceHeartbeat = false;
    return wrote;
  }

  /** Closes the stream with a status. */
  fail(failure: CallFailure): void {
    this.#stream.fail(failure);
  }

  #redirectIfHung(): void {
    if (this.#readingSince === undefined || performance.now() - this.#readingSince < HUNG_READ_MS) return;
    const status = this.#source?.partition.status();
    if (status?.unfit?.reason === 'stalled-disk' && isOutOfDate(status)) this.fail(redirectFailure(status));
  }

  async #send(): Promise<void> {
    if (this.#source === undefined) return;
    const { node, schedulerOf } = this.#options;
    const { partition, opening, kind } = this.#source;
    const schedule = schedulerOf(partition.partition, kind);
    this.#readingSince = performance.now();
    if (opening !== undefined) await opening;
    while (this.#stream.isWritable) {
      this.#readingSince = performance.now();
      await schedule(logReadBytes(node()), (release) => this.#sendNext(release));
    }
    this.#readingSince = undefined;
  }

  async #sendNext(release?: ReleaseBudget): Promise<void> {
    if (this.#stream.hasEnded) return;
    const message = await this.#source?.next(release);
    if (this.#stream.hasEnded) return;
    if (message === undefined) this.#stream.complete();
    else this.#stream.write(message);
  }
}
