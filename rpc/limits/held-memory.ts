// Limits the memory that stalled clients occupy on a node: incomplete incoming messages and unread responses. Above the
// limit, the node cancels the largest calls of the client that holds the most.
import type { Http2Server, Http2Session, ServerHttp2Stream } from 'node:http2';
import { MESSAGE_BYTES_MAX } from '#protocol';
import { CLIENT_SUSPEND_MS, CLIENT_WINDOW_BYTES, CLIENTS_HELD_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { ReportUnsent } from '../bounded-stream.ts';
import type { LogRpc } from '../events.ts';
import { widenSession } from '../server-options.ts';
import { abortStream } from './abort-stream.ts';
import { http2StreamOf } from './base-call.ts';
import type { ClientUsage, Rates } from './client-usage.ts';
import type { ConnectedClients } from './connected-clients.ts';

/** The maximum decompression ratio of deflate. */
const COMPRESSION_RATIO_MAX = 1_032;

/** The memory that one call holds. */
class CallMemory {
  readonly client: ClientUsage;
  readonly rates: Rates;
  readonly remote: string;
  readonly path: string;
  readonly stream: ServerHttp2Stream;
  /** Memory of the partially received message: twice its size, because grpc-js copies it once it is complete. */
  partialBytes = 0;
  /** The handler's unsent responses. grpc-js passes only the first to the HTTP/2 stream, and queues the others. */
  unsentBytes = 0;
  /** Size of the last complete message, until the handler consumes it. */
  #completeBytes = 0;

  readonly #isCompressed: boolean;

  constructor(stream: ServerHttp2Stream, about: Pick<CallMemory, 'client' | 'remote' | 'path'> & { readonly isCompressed: boolean }) {
    this.stream = stream;
    this.#isCompressed = about.isCompressed;
    this.client = about.client;
    this.remote = about.remote;
    this.path = about.path;
    this.rates = about.client.ratesOf(about.path);
  }

  /** Returns whether a message is now complete. grpc-js then pauses the stream until the message is consumed. */
  receive(bytes: number): boolean {
    const received = this.partialBytes + 2 * bytes;
    const isComplete = this.stream.isPaused();
    this.partialBytes = isComplete ? 0 : received;
    this.#completeBytes = isComplete ? received / 2 : 0;
    if (this.#isCompressed) this.#completeBytes = Math.min(MESSAGE_BYTES_MAX, this.#completeBytes * COMPRESSION_RATIO_MAX);
    return isComplete;
  }

  get bytes(): number {
    const { readableLength, writableLength } = this.stream;
    const received = this.partialBytes + (this.stream.isPaused() ? this.#completeBytes : 0) + readableLength;
    return received + Math.max(writableLength, this.unsentBytes);
  }
}

/** The calls of one client in one class of traffic, in ascending order of memory. */
interface ClassMemory {
  readonly calls: { readonly call: CallMemory; readonly bytes: number }[];
  bytes: number;
}

interface ClientMemory {
  readonly classes: Map<Rates, ClassMemory>;
  bytes: number;
}

function heaviestOf<Holder extends { readonly bytes: number }>(holders: Iterable<Holder>): Holder {
  return [...holders].reduce((most, holder) => (holder.bytes > most.bytes ? holder : most));
}

export class HeldMemory {
  readonly #clients: ConnectedClients;
  readonly #log: LogRpc;
  readonly #calls = new Map<ServerHttp2Stream, CallMemory>();
  readonly #widened = new WeakSet<Http2Session>();
  /** Total memory of all partially received messages. */
  #partialBytes = 0;
  /** Bytes of messages received or sent since the last check. */
  #uncheckedBytes = 0;

  constructor(clients: ConnectedClients, log: LogRpc) {
    this.#clients = clients;
    this.#log = log;
  }

  watch(http2Server: Http2Server): void {
    http2Server.on('stream', (stream, headers) => {
      const socket = stream.session?.socket;
      const remote = `${socket?.remoteAddress}:${socket?.remotePort}`;
      const { ':path': path = '', 'grpc-encoding': encoding = 'identity' } = headers;
      const call = new CallMemory(stream, { client: this.#clients.at(remote), remote, path, isCompressed: encoding !== 'identity' });
      this.#calls.set(stream, call);
      stream.on('data', (bytes: Buffer) => this.#receive(call, bytes.length, stream.session));
      stream.once('close', () => this.#forget(call));
    });
  }

  /** Counts a received or sent message, so that the limit is enforced during a burst, not only at each heartbeat. */
  count(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes >= CLIENTS_HELD_BYTES_MAX / 4) this.enforce();
  }

  /** Returns the function with which the handler of a streaming call reports its unsent responses. */
  reporterOf(handlerCall: object): ReportUnsent {
    const stream = http2StreamOf(handlerCall);
    return (bytes) => {
      // A handler can start before `watch` has seen its stream.
      const call = stream && this.#calls.get(stream);
      if (call === undefined) return;
      const added = bytes - call.unsentBytes;
      call.unsentBytes = bytes;
      if (added > 0) this.count(added);
    };
  }

  #receive(call: CallMemory, bytes: number, session: Http2Session | undefined): void {
    // Transactions are charged one by one as they are submitted, so the first ones need not wait for the whole message.
    if (call.rates !== call.client.submits) call.rates.countBytes(bytes);
    const before = call.partialBytes;
    if (call.receive(bytes)) this.#widenWindow(session);
    if (!this.#calls.has(call.stream)) return;
    this.#partialBytes += call.partialBytes - before;
    if (this.#partialBytes > CLIENTS_HELD_BYTES_MAX) this.enforce();
  }

  /** Enlarges the flow-control window of a connection once it has sent a complete message. */
  #widenWindow(session: Http2Session | undefined): void {
    if (session === undefined || session.destroyed || this.#widened.has(session)) return;
    this.#widened.add(session);
    widenSession(session, CLIENT_WINDOW_BYTES);
  }

  #forget(call: CallMemory): void {
    if (this.#calls.delete(call.stream)) this.#partialBytes -= call.partialBytes;
  }

  /**
   * Call this several times a second while calls are open. If their memory exceeds the limit, cancels calls until
   * it is down to half of the limit.
   */
  enforce(): void {
    this.#uncheckedBytes = 0;
    const holders = new Map<ClientUsage, ClientMemory>();
    let total = 0;
    for (const call of this.#calls.values()) {
      const { bytes } = call;
      const holder = holders.get(call.client) ?? { classes: new Map<Rates, ClassMemory>(), bytes: 0 };
      holders.set(call.client, holder);
      const traffic = holder.classes.get(call.rates) ?? { calls: [], bytes: 0 };
      holder.classes.set(call.rates, traffic);
      traffic.calls.push({ call, bytes });
      traffic.bytes += bytes;
      holder.bytes += bytes;
      total += bytes;
    }
    if (total <= CLIENTS_HELD_BYTES_MAX) return;
    for (const { classes } of holders.values())
      for (const { calls } of classes.values()) calls.sort((left, right) => left.bytes - right.bytes);
    while (total > CLIENTS_HELD_BYTES_MAX / 2) {
      const heaviest = heaviestOf(holders.values());
      // Otherwise a client's many stalled readers would abort its submit stream, which is larger than each of them.
      const traffic = heaviestOf(heaviest.classes.values());
      const largest = traffic.calls.pop();
      if (largest === undefined) return;
      traffic.bytes -= largest.bytes;
      heaviest.bytes -= largest.bytes;
      total -= largest.bytes;
      this.#end(largest.call, largest.bytes);
    }
  }

  #end(call: CallMemory, bytes: number): void {
    const { client, rates, remote, path } = call;
    const detail = `'${client.name}' holds too much memory: ${bytes} bytes of an incomplete request or unread responses`;
    this.#log({ kind: 'client-refused', remote, call: path.slice(path.lastIndexOf('/') + 1), code: 'OVERLOADED', detail });
    this.#forget(call);
    abortStream(call.stream);
    rates.suspend(CLIENT_SUSPEND_MS);
  }
}
