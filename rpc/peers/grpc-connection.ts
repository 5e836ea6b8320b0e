// A gRPC client for the peer service, directly on node:http2. Every call of that service is unary.
//
// grpc-js reports only whole messages, and its keepalive fails when a ping queues behind data, so it cannot distinguish
// a slow link from a dead one. This client exposes received bytes and pings, and leaves all timeouts to its callers.
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import type { Socket } from 'node:net';
import { status as Status } from '@grpc/grpc-js';
import {
  CONNECTION_MEMORY_MIB,
  HTTP2_WINDOW_BYTES,
  PEER_FRAME_BYTES_MAX,
  PEER_WINDOW_BYTES_MIN,
  PEER_WINDOW_PERIOD_MS,
} from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { CertifiedCall } from '../tls/node-name.ts';
import { PeerSocket, type PeerTarget } from './peer-socket.ts';

/** A compression flag (always 0) and the length of the message as u32, big-endian. */
const PREFIX_BYTES = 5;

/** A call ended without a response. The code is `UNAVAILABLE` if the connection failed. */
export class GrpcFailure extends Error {
  override readonly name = 'GrpcFailure';
  readonly code: Status;

  constructor(code: Status, message: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
  }
}

export interface GrpcCall {
  readonly request: Buffer;
  /** The response headers arrived. */
  readonly responded?: () => void;
  /** Called once, and never from inside `call`. */
  readonly ended: (result: Buffer | GrpcFailure) => void;
}

/** One connection. It does not reconnect: after a failure all calls fail, and the owner dials a new one. */
export class GrpcConnection implements CertifiedCall {
  readonly #target: PeerTarget;
  readonly #socket: PeerSocket;
  readonly #window = new TransferWindow();
  /** The calls that have not ended, with their paths. */
  readonly #calls = new Map<GrpcCall, string>();
  /** Pings that are queued until the connection is established. */
  readonly #earlyPings: (() => void)[] = [];
  #windowBytes = PEER_WINDOW_BYTES_MIN;
  #session: ClientHttp2Session | undefined;
  #isClosed = false;

  constructor(target: PeerTarget) {
    this.#target = target;
    this.#socket = new PeerSocket(target, { connected: (socket) => this.#start(socket), failed: (error) => this.#fail(error) });
  }

  /** See `PeerSocket.progress`. */
  get progress(): number {
    return this.#socket.progress;
  }

  getAuthContext(): ReturnType<CertifiedCall['getAuthContext']> {
    const { certificate } = this.#socket;
    return certificate === undefined ? {} : { sslPeerCertificate: certificate };
  }

  /** False after a failure, `close`, or a GOAWAY from the peer. */
  get acceptsCalls(): boolean {
    return !this.#isClosed && this.#session?.closed !== true && this.#session?.destroyed !== true;
  }

  /** Requires `acceptsCalls`. */
  call(path: string, call: GrpcCall): void {
    this.#calls.set(call, path);
    if (this.#session !== undefined) this.#request(this.#session, path, call);
  }

  /** Calls back once the peer has read everything that was written to the socket before the ping. */
  ping(answered: () => void): void {
    if (this.#session === undefined) this.#earlyPings.push(answered);
    else if (!this.#session.destroyed) this.#session.ping((error) => error === null && !this.#isClosed && answered());
  }

  /** Ends all calls with `failure`. Idempotent. */
  close(failure = new GrpcFailure(Status.CANCELLED, 'the connection was closed')): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    // Callers, and promises that they settle, run inside callbacks of nghttp2. Node.js 20 loops forever if the session
    // is destroyed there while it handles the reset of a stream.
    if (this.#session === undefined) this.#destroy();
    else setImmediate(() => this.#destroy());
    for (const call of [...this.#calls.keys()]) this.#end(call, failure);
  }

  #destroy(): void {
    this.#session?.destroy();
    this.#socket.destroy();
  }

  #start(socket: Socket): void {
    const session = connect(`${'encrypted' in socket ? 'https' : 'http'}://peer.invalid`, {
      createConnection: () => socket,
      maxSessionMemory: CONNECTION_MEMORY_MIB,
      settings: { initialWindowSize: HTTP2_WINDOW_BYTES },
    });
    session.on('error', (error) => this.#fail(error)).on('close', () => this.#fail('the peer closed the connection'));
    this.#session = session;
    for (const [call, path] of this.#calls) this.#request(session, path, call);
    for (const answered of this.#earlyPings.splice(0)) this.ping(answered);
  }

  #request(session: ClientHttp2Session, path: string, call: GrpcCall): void {
    const { address } = this.#target;
    const stream = session.request({
      ':method': 'POST',
      ':authority': address,
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const chunks: Buffer[] = [];
    let bytes = 0;
    // A call that fails without a response message carries its status in the headers (a Trailers-Only response).
    let trailers: IncomingHttpHeaders = {};
    stream.on('response', (headers) => {
      trailers = headers;
      call.responded?.();
    });
    stream.on('trailers', (headers) => {
      trailers = headers;
    });
    stream.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      bytes += chunk.length;
      this.#growWindow(session, chunk.length);
      if (bytes <= PREFIX_BYTES + PEER_FRAME_BYTES_MAX) return;
      this.#end(call, new GrpcFailure(Status.RESOURCE_EXHAUSTED, `more than ${PEER_FRAME_BYTES_MAX} bytes`));
      this.#fail('another reply was too large');
    });
    stream.on('error', (error) => this.#end(call, unavailable(error)));
    const finish = (): void => this.#end(call, resultOf(trailers, Buffer.concat(chunks.splice(0))));
    stream.on('end', finish).on('close', finish);
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeUInt32BE(call.request.length, 1);
    stream.end(Buffer.concat([prefix, call.request]));
  }

  /** The connection window starts small and grows with the measured rate, so little data is queued on a slow link. */
  #growWindow(session: ClientHttp2Session, bytes: number): void {
    this.#window.delivered(bytes);
    if (this.#window.bytes < 2 * this.#windowBytes || session.destroyed) return;
    this.#windowBytes *= 2;
    session.setLocalWindowSize(this.#windowBytes);
  }

  #fail(cause: unknown): void {
    this.close(unavailable(cause));
  }

  #end(call: GrpcCall, result: Buffer | GrpcFailure): void {
    if (this.#calls.delete(call)) call.ended(result);
  }
}

function unavailable(cause: unknown): GrpcFailure {
  // A host name with several addresses fails with one error for each.
  const first: unknown = cause instanceof AggregateError ? cause.errors[0] : cause;
  return new GrpcFailure(Status.UNAVAILABLE, messageOf(first), cause);
}

function resultOf(trailers: IncomingHttpHeaders, body: Buffer): Buffer | GrpcFailure {
  if (trailers['grpc-status'] === undefined) return unavailable('the call ended without a gRPC status');
  const code = Number(trailers['grpc-status']);
  if (code !== Status.OK) return new GrpcFailure(code, percentDecoded(String(trailers['grpc-message'] ?? '')));
  const isOneMessage = body.length >= PREFIX_BYTES && body[0] === 0 && body.readUInt32BE(1) === body.length - PREFIX_BYTES;
  return isOneMessage ? body.subarray(PREFIX_BYTES) : new GrpcFailure(Status.INTERNAL, 'the response is not one uncompressed message');
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Sizes a flow-control window from the measured rate of a link, so that less than a second of data is queued on it. */
class TransferWindow {
  #periodStart = performance.now();
  #current = 0;
  #previous = 0;

  /** Twice the bytes delivered per period, so the window doubles for as long as it is the bottleneck. */
  get bytes(): number {
    this.#advance();
    return Math.min(HTTP2_WINDOW_BYTES, Math.max(PEER_WINDOW_BYTES_MIN, 2 * this.#current, 2 * this.#previous));
  }

  delivered(bytes: number): void {
    this.#advance();
    this.#current += bytes;
  }

  #advance(): void {
    const elapsedMs = performance.now() - this.#periodStart;
    if (elapsedMs < PEER_WINDOW_PERIOD_MS) return;
    this.#previous = elapsedMs < 2 * PEER_WINDOW_PERIOD_MS ? this.#current : 0;
    this.#current = 0;
    this.#periodStart += elapsedMs;
  }
}
