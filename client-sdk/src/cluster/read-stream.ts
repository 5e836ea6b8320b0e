// Carries the small reads of one HTTP/2 connection over a Reads stream, which costs less than a gRPC call for each. A
// read ends as its own call would. Each still takes a slot of the connection, so channels.ts detects silence as before.
import { type Client, type ClientDuplexStream, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import {
  decodeReadsResponse,
  encodeReadsRequest,
  STREAMED_METHODS,
  type StreamedMethod,
  type StreamedRead,
  type StreamedReply,
} from '../../protocol/codec-reads.ts';
import { ledgerService } from '../../protocol/service-definition.ts';
import { asBuffer } from '../../protocol/wire.ts';
import type { Cancellation } from './end-signal.ts';
import { Timer } from './timer.ts';

/** A larger request gets a call of its own. */
const REQUEST_BYTES_MAX = 4 * 1024;
/** With `REQUEST_BYTES_MAX`, this keeps a message below the 512 KiB that a node accepts. */
const MESSAGE_READS_MAX = 100;
/**
 * A stream opens when two reads start within this time, and closes after one or two such periods without a read. An
 * open stream keeps the process alive.
 */
const IDLE_MS = 250;
/** How long a connection uses calls after a stream has ended without a reply, as it does on a node without Reads. */
const UNAVAILABLE_MS = 10_000;
/** How long the node may take to end an idle stream. */
const END_MS = 1_000;
const ID_MAX = 2 ** 32 - 1;
const TIMER_MS_MAX = 2 ** 31 - 1;
const { nextTick } = process;

/** `undefined`: the stream has not served the read, which needs a call of its own. */
export type StreamedResult = Buffer | ServiceError | undefined;

export interface SmallRead {
  readonly method: StreamedMethod;
  readonly request: Buffer;
  readonly timeoutMs: number;
  readonly signal?: Cancellation | undefined;
}

export function isSmallRead<Call extends { readonly method: string; readonly request: Buffer }>(call: Call): call is Call & SmallRead {
  return call.request.length <= REQUEST_BYTES_MAX && (STREAMED_METHODS as readonly string[]).includes(call.method);
}

export class StreamedReads {
  readonly #client: Client;
  #stream: ReadStream | undefined;
  #lastReadAt = Number.NEGATIVE_INFINITY;
  #unavailableUntil = 0;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Returns `undefined` if reads are too rare for a stream, or the connection cannot have one. Never rejects. */
  maybeRead(read: SmallRead): Promise<StreamedResult> | undefined {
    const now = performance.now();
    const isFrequent = now - this.#lastReadAt < IDLE_MS;
    this.#lastReadAt = now;
    if (this.#stream?.isOpen) return this.#stream.read(read);
    if (!isFrequent || now < this.#unavailableUntil) return undefined;
    this.#stream = new ReadStream(this.#client, () => {
      this.#unavailableUntil = performance.now() + UNAVAILABLE_MS;
    });
    return this.#stream.read(read);
  }

  /** Fails the open reads, because the connection accepts no more calls. */
  close(): void {
    this.#stream?.close(serviceError({ status: status.UNAVAILABLE, details: 'the connection was closed', trailers: [] }));
  }
}

class ReadStream {
  isOpen = true;
  readonly #call: ClientDuplexStream<Buffer, Buffer>;
  readonly #pending = new Map<number, (result: StreamedResult) => void>();
  readonly #idleTimer: Timer;
  #unsent: StreamedRead[] = [];
  #cancelled: number[] = [];
  #lastId = 0;
  #lastIdAtCheck = 0;
  #hasReply = false;
  #hasEnded = false;

  constructor(client: Client, onUnavailable: () => void) {
    const { path, requestSerialize, responseDeserialize } = ledgerService.reads;
    this.#call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, new Metadata());
    this.#call.on('data', (bytes: Buffer) => this.#receive(bytes));
    // The status follows.
    this.#call.on('error', () => undefined);
    this.#call.once('status', () => {
      this.#hasEnded = true;
      if (this.isOpen && !this.#hasReply) onUnavailable();
      this.close();
    });
    this.#idleTimer = new Timer(() => this.#checkIdle(), IDLE_MS, { repeats: true }).unref();
  }

  read(read: SmallRead): Promise<StreamedResult> {
    const { method, request, signal } = read;
    const timeoutMs = Math.min(Math.max(1, Math.ceil(read.timeoutMs)), TIMER_MS_MAX);
    if (this.#lastId === ID_MAX) this.close();
    if (!this.isOpen) return Promise.resolve(undefined);
    const id = ++this.#lastId;
    return new Promise((resolve) => {
      const settle = (result: StreamedResult): void => {
        this.#pending.delete(id);
        timer.stop();
        signal?.removeEventListener('abort', onAbort);
        resolve(result);
      };
      const cancel = (code: status, details: string): void => {
        settle(serviceError({ status: code, details, trailers: [] }));
        this.#scheduleFlush();
        this.#cancelled.push(id);
      };
      const onAbort = (): void => cancel(status.CANCELLED, 'Cancelled on client');
      const timer = new Timer(() => cancel(status.DEADLINE_EXCEEDED, `Deadline exceeded after ${timeoutMs} ms`), timeoutMs);
      signal?.addEventListener('abort', onAbort);
      this.#pending.set(id, settle);
      this.#scheduleFlush();
      this.#unsent.push({ id, method, request, timeoutMs });
    });
  }

  /** Ends the open reads with `result`. Idempotent. */
  close(result: StreamedResult = undefined): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#idleTimer.stop();
    if (this.#pending.size > 0) this.#call.cancel();
    else if (!this.#hasEnded) this.#end();
    for (const settle of this.#pending.values()) settle(result);
  }

  /** Cancelling would count toward the limit of resets, so only a node that does not end the stream causes that. */
  #end(): void {
    const timer = new Timer(() => this.#call.cancel(), END_MS).unref();
    this.#call.once('status', () => timer.stop()).end();
  }

  /** Waits for the pending promise callbacks, so that the reads that they start share a message. */
  #scheduleFlush(): void {
    if (this.#unsent.length + this.#cancelled.length === 0) void Promise.resolve().then(() => nextTick(() => this.#flush()));
  }

  #flush(): void {
    const [reads, cancelled] = [this.#unsent, this.#cancelled];
    [this.#unsent, this.#cancelled] = [[], []];
    if (!this.isOpen) return;
    while (reads.length > MESSAGE_READS_MAX)
      this.#call.write(encodeReadsRequest({ reads: reads.splice(0, MESSAGE_READS_MAX), cancelled: [] }));
    this.#call.write(encodeReadsRequest({ reads, cancelled }));
  }

  #receive(bytes: Buffer): void {
    try {
      for (const reply of decodeReadsResponse(bytes).replies) this.#pending.get(reply.id)?.(resultOf(reply));
      this.#hasReply = true;
    } catch {
      // The message is malformed. The calls that replace its reads report their own errors.
      this.#call.cancel();
    }
  }

  #checkIdle(): void {
    if (this.#pending.size === 0 && this.#lastId === this.#lastIdAtCheck) this.close();
    this.#lastIdAtCheck = this.#lastId;
  }
}

function resultOf(reply: StreamedReply): StreamedResult {
  if (reply.status !== status.OK) return serviceError(reply);
  return reply.response.length > 0 ? asBuffer(reply.response) : undefined;
}

function serviceError({ status: code, details, trailers }: Omit<StreamedReply, 'id' | 'response'>): ServiceError {
  const metadata = new Metadata();
  for (const { key, value } of trailers) metadata.set(key, value);
  return Object.assign(new Error(`${code} ${status[code]}: ${details}`), { code, details, metadata });
}
