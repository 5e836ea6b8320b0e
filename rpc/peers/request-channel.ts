// The unary calls to one peer on one connection, with their timeouts. The connection is dialed on demand, and replaced
// after a failure. peer-requests.ts encodes the requests and interprets the replies.
import { status as Status } from '@grpc/grpc-js';
import { PEER_TRANSFER_GAP_TIMEOUTS, PEER_TRANSFERS_MAX } from '../../consensus/vocabulary/limits.ts';
import { GrpcConnection, GrpcFailure } from './grpc-connection.ts';
import { peerService } from './peer-service.ts';
import type { PeerTarget } from './peer-socket.ts';

/**
 * The number of checks within one timeout. The timeout counts checks instead of measuring elapsed time, so a process
 * pause does not make a call time out.
 */
const TIMEOUT_CHECKS = 4;
/** The maximum factor by which the wait for the start of a transfer is extended for a peer with a slow disk. */
const PATIENCE_MAX = 16;
/** That extension ends after this many timeouts in which no transfer has needed it: one minute by default. */
const PATIENCE_TIMEOUTS = 30;

/**
 * `query`: small replies, which must arrive within the timeout. `transfer`: large replies, which time out only when
 * no bytes arrive. At most `PEER_TRANSFERS_MAX` transfers are in flight, and further ones wait.
 */
export type RequestKind = 'query' | 'transfer';

interface Request {
  readonly message: Buffer;
  readonly resolve: (reply: Buffer) => void;
  readonly reject: (failure: GrpcFailure) => void;
}

export class RequestChannel {
  readonly #target: PeerTarget;
  readonly #kind: RequestKind;
  readonly #timeoutMs: number;
  readonly #waiting: Request[] = [];
  /** The connection of each call in flight. One that was replaced stays open until its last call ends. */
  readonly #inFlight = new Map<Request, GrpcConnection>();
  #connection: GrpcConnection | undefined;
  #isRetired = false;
  /** The factor for the wait of the next transfer, and the monotonic time until which it applies. */
  #patience = { factor: 1, until: 0 };

  constructor(target: PeerTarget, options: { readonly kind: RequestKind; readonly timeoutMs: number }) {
    this.#target = target;
    this.#kind = options.kind;
    this.#timeoutMs = options.timeoutMs;
  }

  get isIdle(): boolean {
    return this.#inFlight.size === 0;
  }

  /** Rejects with `GrpcFailure`: `DEADLINE_EXCEEDED` after a timeout. */
  call(message: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ message, resolve, reject });
      this.#sendWaiting();
    });
  }

  /** Lets the pending calls finish, and then closes the connection. */
  retire(): void {
    this.#isRetired = true;
    this.#closeIfUnused(this.#connection);
  }

  /** Cancels all calls. */
  close(): void {
    const failure = new GrpcFailure(Status.CANCELLED, 'the connection was closed');
    this.#rejectWaiting(failure);
    for (const connection of [...this.#inFlight.values(), this.#connection]) connection?.close(failure);
  }

  #sendWaiting(): void {
    while (this.#kind === 'query' || this.#inFlight.size < PEER_TRANSFERS_MAX) {
      const request = this.#waiting.shift();
      if (request === undefined) return;
      if (this.#connection?.acceptsCalls !== true) this.#connection = new GrpcConnection(this.#target);
      this.#send(request, this.#connection);
    }
  }

  #send(request: Request, connection: GrpcConnection): void {
    let { progress } = connection;
    const isNew = progress === 0;
    const factor = performance.now() < this.#patience.until ? this.#patience.factor : 1;
    let silentChecks = 0;
    let checksMax = TIMEOUT_CHECKS * factor;
    let hasResponded = false;
    const end = (result: Buffer | GrpcFailure): void => {
      clearInterval(timer);
      this.#handleEnd(request, result);
    };
    const timer = setInterval(() => {
      // The replies of a connection share its bandwidth, so the bytes of any of them count as progress.
      silentChecks = this.#kind === 'transfer' && connection.progress !== progress ? 0 : silentChecks + 1;
      progress = connection.progress;
      if (silentChecks < checksMax) return;
      // A timeout replaces the connection. If the peer greets the new one, the link works and the peer is merely slow.
      if (this.#kind === 'transfer' && !hasResponded && isNew) this.#setPatience(progress > 0 ? 2 * factor : 1);
      end(new GrpcFailure(Status.DEADLINE_EXCEEDED, `${(checksMax / TIMEOUT_CHECKS) * this.#timeoutMs} ms`));
    }, this.#timeoutMs / TIMEOUT_CHECKS);
    this.#inFlight.set(request, connection);
    connection.call(peerService.ask.path, {
      request: request.message,
      responded: () => {
        if (this.#kind === 'query') return;
        hasResponded = true;
        if (silentChecks >= TIMEOUT_CHECKS) this.#setPatience(factor);
        checksMax = TIMEOUT_CHECKS * PEER_TRANSFER_GAP_TIMEOUTS;
      },
      ended: end,
    });
  }

  #setPatience(factor: number): void {
    this.#patience = { factor: Math.min(factor, PATIENCE_MAX), until: performance.now() + PATIENCE_TIMEOUTS * this.#timeoutMs };
  }

  #handleEnd(request: Request, result: Buffer | GrpcFailure): void {
    const connection = this.#inFlight.get(request);
    if (connection === undefined) return;
    this.#inFlight.delete(request);
    if (result instanceof GrpcFailure) request.reject(result);
    else request.resolve(result);
    if (isLinkFailure(result) && connection === this.#connection) {
      this.#connection = undefined;
      // Fail the queued calls now. Otherwise they would be sent a few at a time, and each batch would time out in turn.
      this.#rejectWaiting(result);
    }
    this.#sendWaiting();
    this.#closeIfUnused(connection);
  }

  #rejectWaiting(failure: GrpcFailure): void {
    for (const { reject } of this.#waiting.splice(0)) reject(failure);
  }

  #closeIfUnused(connection: GrpcConnection | undefined): void {
    if (connection === undefined || (connection === this.#connection && !this.#isRetired)) return;
    if (![...this.#inFlight.values()].includes(connection)) connection.close();
  }
}

function isLinkFailure(result: Buffer | GrpcFailure): result is GrpcFailure {
  return result instanceof GrpcFailure && (result.code === Status.UNAVAILABLE || result.code === Status.DEADLINE_EXCEEDED);
}
