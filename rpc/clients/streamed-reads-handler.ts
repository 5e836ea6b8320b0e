// Serves one Reads stream. Each read goes to the handler of its unary method, and is limited and audited like a call.
// If the caller's role or limits do not admit it at once, the client makes that call, which is refused or delayed.
import { EventEmitter } from 'node:events';
import { type ServerDuplexStream, status } from '@grpc/grpc-js';
import {
  decodeReadsRequest,
  encodeReadsResponse,
  ledgerService,
  STREAMED_READS_MAX,
  type StreamedMethod,
  type StreamedRead,
  type StreamedReply,
} from '#protocol';
import { BoundedWriter } from '../bounded-stream.ts';
import type { ClientAction } from '../events.ts';
import { maybeAdmitStreamedRead } from '../limits/call-limits.ts';
import type { ClientLimits } from '../limits/client-usage.ts';
import { roleRefusal } from '../role-refusal.ts';
import { NODES_ONLY } from '../roles.ts';
import { safeText } from '../safe-status.ts';
import { reportStreamedRead } from './bulk-reads.ts';
import { CallFailure, failureOf, statusOf } from './call-failure.ts';
import type { ReadingCall } from './call-reads.ts';
import { contextOf, type IdentifiedCall } from './caller.ts';
import { CLIENT_ROLES } from './client-roles.ts';
import type { StreamOptions } from './client-session.ts';

/** Replies share a message up to this size. A larger one has its own. */
const SHARED_BYTES_MAX = 64 * 1024;
const NO_RESPONSE = { response: new Uint8Array(0), status: status.OK, details: '', trailers: [] } as const;

type Stream = ServerDuplexStream<Buffer, Buffer>;
type Outcome = Omit<StreamedReply, 'id'>;

export interface StreamedReadsOptions extends StreamOptions {
  readonly limits: ClientLimits;
  /** The handler of the unary calls. Rejects with `CallFailure`, which it has logged. */
  readonly serve: (method: StreamedMethod, call: StreamedCall) => Promise<Buffer>;
  readonly onBulkRead: ((read: ClientAction) => void) | undefined;
}

/** One read, as its handler sees it. */
export class StreamedCall extends EventEmitter implements IdentifiedCall, ReadingCall {
  readonly request: Buffer;
  readonly metadata: Stream['metadata'];
  readonly getPeer: IdentifiedCall['getPeer'];
  readonly getAuthContext: IdentifiedCall['getAuthContext'];
  cancelled = false;
  readonly #deadline: number;

  constructor({ request, timeoutMs }: StreamedRead, stream: Pick<Stream, 'metadata'> & IdentifiedCall) {
    super();
    // A view would keep the whole message in memory.
    this.request = Buffer.from(request);
    ({ metadata: this.metadata, getPeer: this.getPeer, getAuthContext: this.getAuthContext } = stream);
    this.#deadline = timeoutMs === 0 ? Number.POSITIVE_INFINITY : Date.now() + timeoutMs;
  }

  getDeadline(): number {
    return this.#deadline;
  }

  /** Like grpc-js, emits `cancelled` however the call ends. Idempotent. */
  end(): void {
    if (this.cancelled) return;
    this.cancelled = true;
    this.emit('cancelled');
  }
}

export class StreamedReadsHandler {
  readonly #stream: Stream;
  readonly #caller: Pick<Stream, 'metadata'> & IdentifiedCall;
  readonly #options: StreamedReadsOptions;
  /** It may be written to while it is full, because the number of open reads limits the replies. */
  readonly #writer: BoundedWriter;
  /** The reads whose replies have not been sent. A cancelled one stays until its handler returns. */
  readonly #open = new Map<number, StreamedCall>();
  #unsent: StreamedReply[] = [];
  #unsentBytes = 0;
  #isHalfClosed = false;
  #hasEnded = false;

  constructor(stream: Stream, options: StreamedReadsOptions) {
    const [peer, context] = [stream.getPeer(), stream.getAuthContext()];
    this.#stream = stream;
    this.#caller = { metadata: stream.metadata, getPeer: () => peer, getAuthContext: () => context };
    this.#options = options;
    this.#writer = new BoundedWriter(stream, { reportUnsent: options.reportUnsent });
    stream.on('data', (bytes: Buffer) => this.#receive(bytes));
    stream.on('end', () => {
      this.#isHalfClosed = true;
      this.#continue();
    });
    stream.on('cancelled', () => this.#end()).on('close', () => this.#end());
  }

  /** The client times each read itself. */
  heartbeat(): boolean {
    return false;
  }

  fail(failure: CallFailure): void {
    if (!this.#hasEnded) this.#stream.emit('error', statusOf(failure));
    this.#end();
  }

  #receive(bytes: Buffer): void {
    if (this.#hasEnded) return;
    try {
      const { reads, cancelled } = decodeReadsRequest(bytes);
      for (const read of reads) if (!this.#open.has(read.id)) void this.#read(read);
      for (const id of cancelled) this.#open.get(id)?.end();
      if (this.#open.size >= STREAMED_READS_MAX) this.#handleFull();
    } catch (cause) {
      const failure = failureOf(cause);
      this.#options.failed(failure);
      this.fail(failure);
    }
  }

  /** The handlers of cancelled reads may hang on one partition, which must not block the reads of the others. */
  #handleFull(): void {
    const cancelled = [...this.#open.values()].filter((call) => call.cancelled).length;
    if (2 * cancelled < this.#open.size) this.#stream.pause();
    else this.fail(new CallFailure('OVERLOADED', 'the stream is full of cancelled reads: repeat the open ones as calls'));
  }

  /** Never rejects. */
  async #read(read: StreamedRead): Promise<void> {
    const { id, method } = read;
    const call = new StreamedCall(read, this.#caller);
    this.#open.set(id, call);
    const outcome = method !== undefined && this.#maybeAdmit(method, call) ? await this.#serve(method, call) : NO_RESPONSE;
    if (call.cancelled) this.#finish([id]);
    else this.#send({ id, ...outcome });
  }

  #maybeAdmit(method: StreamedMethod, call: StreamedCall): boolean {
    const permission = CLIENT_ROLES.get(ledgerService[method].path) ?? NODES_ONLY;
    if (roleRefusal(method, permission, contextOf(call)) !== undefined) return false;
    const release = maybeAdmitStreamedRead(this.#options.client, this.#options.limits, call.request);
    if (release !== undefined) call.once('cancelled', release);
    return release !== undefined;
  }

  async #serve(method: StreamedMethod, call: StreamedCall): Promise<Outcome> {
    const { serve, onBulkRead } = this.#options;
    try {
      const response = await serve(method, call);
      if (onBulkRead !== undefined && !call.cancelled) reportStreamedRead(call, { path: ledgerService[method].path, response }, onBulkRead);
      return { ...NO_RESPONSE, response };
    } catch (cause) {
      const { code, details, metadata } = statusOf(failureOf(cause));
      const trailers = Object.entries(metadata.getMap()).map(([key, value]) => ({ key, value: String(value) }));
      return { ...NO_RESPONSE, status: code, details: safeText(details), trailers };
    }
  }

  #send(reply: StreamedReply): void {
    if (this.#unsentBytes + reply.response.length > SHARED_BYTES_MAX) this.#flush();
    this.#unsentBytes += reply.response.length;
    const count = this.#unsent.push(reply);
    if (count === this.#open.size) this.#flush();
    else if (count === 1) setImmediate(() => this.#flush());
  }

  #flush(): void {
    const replies = this.#unsent;
    this.#unsent = [];
    this.#unsentBytes = 0;
    if (replies.length === 0 || this.#hasEnded) return;
    const sent = replies.map(({ id }) => id);
    this.#writer.write(encodeReadsResponse({ replies }), () => this.#finish(sent));
  }

  #finish(ids: readonly number[]): void {
    for (const id of ids) {
      this.#open.get(id)?.end();
      this.#open.delete(id);
    }
    this.#continue();
  }

  #continue(): void {
    if (this.#hasEnded) return;
    if (this.#isHalfClosed && this.#open.size === 0) this.#stream.end();
    else if (this.#open.size < STREAMED_READS_MAX) this.#stream.resume();
  }

  #end(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    for (const call of this.#open.values()) call.end();
    this.#open.clear();
    this.#options.ended();
  }
}
