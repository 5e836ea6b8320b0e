// One outgoing stream to one peer, on its own connection. The lane dials, sends the hello, writes frames as fast as the
// peer reads them, replaces a stalled stream, and reconnects with backoff. Its queue is limited in bytes. Nothing is
// queued while the peer is unreachable: Raft resends what is still needed.

import type { ChannelCredentials } from '@grpc/grpc-js';
import {
  ENTRY_OVERHEAD_BYTES,
  PEER_BULK_QUEUE_BYTES_MAX,
  PEER_CONTROL_QUEUE_BYTES_MAX,
  PEER_DROP_REPORT_MS,
  PEER_FRAME_BYTES,
  PEER_HELLO_TIMEOUT_MS,
  PEER_RECONNECT_MS_MAX,
  PEER_RECONNECT_MS_MIN,
  PEER_STABLE_MS,
} from '../../consensus/vocabulary/limits.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { backoffMs } from '../../consensus/waits/backoff.ts';
import type { LaneName, LogRpc, PeerRefusal } from '../events.ts';
import { GrpcConnection } from './grpc-connection.ts';
import { explainPipeFailure, type Introducer } from './introduce-call.ts';
import { encodePadding } from './peer-codec.ts';
import { decodeStreamEnd, dedupKeyOf, encodeStreamStart, type StreamStart } from './peer-service.ts';
import type { PeerTarget } from './peer-socket.ts';
import { PipeStream } from './pipe-stream.ts';
import { FrameEncoder } from './repeated-frames.ts';
import { StallWatch } from './stall-watch.ts';
import { ProtocolError } from './wire-numbers.ts';

/** How long to wait for data on the old connection after a `PeerProbe` is answered. The reply may overtake the data. */
const GRACE_MS = 50;

export interface PeerLaneOptions {
  readonly lane: LaneName;
  /** The host:port of the peer. */
  readonly address: string;
  readonly to: NodeId;
  /** Called before each attempt. */
  readonly start: () => StreamStart;
  readonly introducer: () => Pick<Introducer, 'hello' | 'format'>;
  readonly credentials: ChannelCredentials;
  readonly log: LogRpc;
  /** The stream was lost, or messages are being dropped. Never called from inside `send`. */
  readonly unreachable: () => void;
  /** The peer reported that this node was removed from the cluster. Called once per attempt. */
  readonly removed: (detail: string) => void;
  /** The peer reported that this node's logs lack entries that it acknowledged. Called once per attempt. */
  readonly rolledBack: (detail: string) => void;
}

/** The size charged to the queue for a message without entries. It is an overestimate. */
const SMALL_MESSAGE_BYTES = 256;
/** A refusal counts as this many failed attempts. An operator must fix it, so the backoff jumps to its maximum. */
const REFUSED_ATTEMPTS = 5;
const REPLACEMENT_TIMEOUT_MS = 4 * PEER_HELLO_TIMEOUT_MS;
/** The padding of each ping on the bulk lane exceeds the MTU of Ethernet. */
const PING_PADDING_BYTES = 2 * 1024;
/** The padding that starts a bulk stream exceeds a jumbo frame, so that reconnecting does not hide a wrong MTU. */
const FIRST_PADDING_BYTES = 10 * 1024;

interface Connection {
  readonly stream: PipeStream;
  hasSentHello: boolean;
  isOpen: boolean;
  timer: NodeJS.Timeout | undefined;
}

/** The options and callbacks of one attempt to open a stream. Neither callback is called if the peer refuses it. */
interface Attempt {
  /** Default: `PEER_HELLO_TIMEOUT_MS`. */
  readonly timeoutMs?: number;
  /** The hello is not sent before this resolves. */
  readonly ready?: Promise<void>;
  readonly opened: (connection: Connection) => void;
  readonly failed: (reason: string) => void;
}

/** The outgoing stream of one lane to one peer. The constructor starts dialing. */
export class PeerLane {
  readonly #options: PeerLaneOptions;
  readonly #queueBytesMax: number;
  readonly #frames = new FrameEncoder();
  #queue: PeerMessage[] = [];
  #queueBytes = 0;
  #connection: Connection | undefined;
  /** Dialed while `#connection` is stalled. It takes over if it opens before the stalled stream resumes. */
  #replacement: Connection | undefined;
  #probe: PeerProbe | undefined;
  /** The connection of the `Introduce` call that follows a failed attempt. */
  #diagnosis: GrpcConnection | undefined;
  readonly #watch = new StallWatch({
    stalled: () => this.#dialReplacement(),
    resumed: () => {
      // Once the replacement has sent its hello, it must be kept: the peer will close the resumed stream.
      if (this.#replacement?.hasSentHello === false) this.#dropReplacement();
    },
    dead: () => this.#handleLoss(this.#stallReason),
  });
  #retryTimer: NodeJS.Timeout | undefined;
  #progress = 0;
  /** The progress of the current stream when it opened, or when it was last polled. */
  #streamProgress = 0;
  #attempts = 0;
  #isClosed = false;
  #isFlushing = false;
  #isFull = false;
  #dropTimer: NodeJS.Timeout | undefined;
  /** The last logged failure for this peer, to suppress repeats. */
  #lastLogged = '';

  constructor(options: PeerLaneOptions) {
    this.#options = options;
    this.#queueBytesMax = options.lane === 'control' ? PEER_CONTROL_QUEUE_BYTES_MAX : PEER_BULK_QUEUE_BYTES_MAX;
    this.#dial();
  }

  /** Whether the peer has accepted the current stream. */
  get isOpen(): boolean {
    return this.#connection?.isOpen ?? false;
  }

  /**
   * Returns a number that changes when the peer has confirmed bytes. The handshake and the end of a stream do not
   * count, because a link that loses large packets delivers both.
   */
  pollProgress(): number {
    const streamProgress = this.#connection?.isOpen === true ? this.#connection.stream.progress : this.#streamProgress;
    if (streamProgress !== this.#streamProgress) this.#progress++;
    this.#streamProgress = streamProgress;
    return this.#progress;
  }

  /**
   * Queues the message, to be sent with the others of this event-loop iteration. Drops it if the peer is unreachable or
   * the queue is full.
   */
  send(message: PeerMessage): void {
    if (this.#isClosed) return;
    if (!this.isOpen) {
      this.#reportDrop();
      return;
    }
    const bytes = queuedBytesOf(message);
    if (this.#queueBytes + bytes > this.#queueBytesMax) {
      if (!this.#isFull) this.#log({ kind: 'peer-queue-full', node: this.#options.to, lane: this.#options.lane, bytes: this.#queueBytes });
      this.#isFull = true;
      this.#reportDrop();
      return;
    }
    this.#queue.push(message);
    this.#queueBytes += bytes;
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    queueMicrotask(() => {
      this.#isFlushing = false;
      this.#flush();
    });
  }

  /**
   * Called when the peer has dialed this node, and is therefore up. Resets the backoff, and dials immediately unless an
   * attempt is in progress.
   */
  resetBackoff(): void {
    if (this.#isClosed || this.isOpen) return;
    this.#attempts = 0;
    if (this.#connection !== undefined) return;
    clearTimeout(this.#retryTimer);
    this.#dial();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retryTimer);
    clearTimeout(this.#dropTimer);
    this.#dropTimer = undefined;
    this.#diagnosis?.close();
    this.#disconnect();
  }

  #flush(): void {
    const connection = this.#connection;
    if (connection === undefined || !connection.isOpen) return;
    while (this.#queue.length > 0 && !connection.stream.isBlocked) connection.stream.write(this.#frames.encode(this.#takeFrame()));
    if (this.#queue.length === 0) this.#isFull = false;
  }

  /** Dequeues the oldest messages that fit into one frame, and at least one. */
  #takeFrame(): PeerMessage[] {
    let bytes = 0;
    let count = 0;
    for (const message of this.#queue) {
      const more = queuedBytesOf(message);
      if (count > 0 && bytes + more > PEER_FRAME_BYTES) break;
      bytes += more;
      count++;
    }
    this.#queueBytes -= bytes;
    return this.#queue.splice(0, count);
  }

  #dial(): void {
    this.#connection = this.#connect({
      opened: (connection) => this.#handleOpen(connection),
      failed: (reason) => {
        void this.#explain(reason);
        this.#retry();
      },
    });
  }

  /**
   * Logs why a pipe did not open. A peer closes it silently if it rejects this node's certificate, whereas `Introduce`
   * returns the reason. The next attempt does not wait for that call. Never rejects.
   */
  async #explain(reason: string): Promise<void> {
    if (this.#diagnosis !== undefined) return;
    const { address, to, credentials, introducer } = this.#options;
    const diagnosis = new GrpcConnection({ address, to, credentials });
    this.#diagnosis = diagnosis;
    const cause = await explainPipeFailure(diagnosis, address, introducer());
    diagnosis.close();
    this.#diagnosis = undefined;
    if (!this.#isClosed && !this.isOpen) this.#logLoss(cause ?? reason);
  }

  get #stallReason(): string {
    return `the connection to ${this.#options.address} stalled: the peer acknowledges nothing`;
  }

  /**
   * Dials a replacement while the stalled stream stays open. If the whole link is congested or the peer is paused, the
   * probe is delayed equally, and the stream resumes without losing its data.
   */
  #dialReplacement(): void {
    if (this.#connection === undefined || this.#replacement !== undefined) return;
    const { address, to, credentials } = this.#options;
    this.#probe = new PeerProbe({ address, to, credentials }, this.#connection.stream);
    const replacement: Connection = this.#connect({
      ready: this.#probe.stallConfirmed,
      // A long timeout: on a congested link, the peer may accept the replacement late and close the stalled stream.
      timeoutMs: REPLACEMENT_TIMEOUT_MS,
      opened: () => {
        this.#switchToReplacement();
        this.#handleOpen(replacement);
      },
      failed: (reason) => (this.#connection === replacement ? this.#handleLoss(reason) : this.#dropReplacement()),
    });
    this.#replacement = replacement;
  }

  /** Closes the stalled stream and promotes its replacement, unless that has already happened. */
  #switchToReplacement(): void {
    const replacement = this.#replacement;
    if (replacement === undefined) return;
    this.#replacement = undefined;
    this.#logLoss(this.#stallReason);
    this.#disconnect();
    this.#attempts++;
    this.#connection = replacement;
    this.#options.unreachable();
  }

  #dropReplacement(): void {
    this.#probe?.close();
    this.#probe = undefined;
    clearTimeout(this.#replacement?.timer);
    this.#replacement?.stream.close();
    this.#replacement = undefined;
  }

  #connect({ opened, failed, ready, timeoutMs = PEER_HELLO_TIMEOUT_MS }: Attempt): Connection {
    const { lane, start, address, credentials, to } = this.#options;
    const hello = (): Buffer => {
      connection.hasSentHello = true;
      return encodeStreamStart(start());
    };
    const stream = new PipeStream(
      { lane, address, to, credentials, ready, start: hello },
      {
        opened: () => opened(connection),
        ended: (end) => this.#handleEnd(end),
        lost: (reason) => {
          if (connection.isOpen) this.#handleLoss(reason);
          else this.#fail(connection, () => failed(reason));
        },
        writable: () => this.#flush(),
      },
    );
    const timer = setTimeout(() => this.#fail(connection, () => failed(`no response from ${address} in ${timeoutMs} ms`)), timeoutMs);
    const connection: Connection = { stream, hasSentHello: false, isOpen: false, timer };
    return connection;
  }

  #fail(connection: Connection, next: () => void): void {
    clearTimeout(connection.timer);
    connection.stream.close();
    next();
  }

  /**
   * Logs a connection immediately if the first attempt succeeded. A reconnection is logged only once it is stable, so
   * that a flapping stream does not flood the log.
   */
  #handleOpen(connection: Connection): void {
    clearTimeout(connection.timer);
    const { stream } = connection;
    connection.isOpen = true;
    this.#streamProgress = stream.progress;
    this.#pad(stream, FIRST_PADDING_BYTES);
    this.#watch.start({
      get progress() {
        return stream.progress;
      },
      ping: () => {
        this.#pad(stream, PING_PADDING_BYTES);
        stream.ping();
      },
    });
    if (this.#attempts === 0) this.#handleStable();
    else connection.timer = setTimeout(() => this.#handleStable(), PEER_STABLE_MS);
  }

  /** See `Frame.padding` in peer.proto. */
  #pad(stream: PipeStream, bytes: number): void {
    if (this.#options.lane === 'bulk' && !stream.isBlocked) stream.write([encodePadding(bytes)]);
  }

  #handleStable(): void {
    const { lane, address, to } = this.#options;
    this.#attempts = 0;
    this.#lastLogged = '';
    this.#log({ kind: 'peer-connected', node: to, lane, address });
  }

  /** Handles a StreamEnd from the peer. */
  #handleEnd(value: Buffer): void {
    let refusal: PeerRefusal | undefined;
    try {
      refusal = decodeStreamEnd(value);
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause;
      refusal = { code: 'MALFORMED', detail: `its response cannot be decoded: ${cause.message}` };
    }
    const { lane, address, to } = this.#options;
    // The peer closes the stalled stream when it accepts the replacement, and either event may arrive first.
    if (refusal?.code === 'REPLACED' && this.#replacement?.hasSentHello === true) {
      this.#switchToReplacement();
      return;
    }
    if (refusal === undefined || refusal.code === 'REPLACED' || refusal.code === 'FORMING') {
      this.#handleLoss(refusal?.detail ?? `${address} ended the stream`);
      return;
    }
    if (this.#lastLogged !== dedupKeyOf(refusal)) this.#log({ kind: 'peer-refused-us', node: to, lane, address, refusal });
    this.#lastLogged = dedupKeyOf(refusal);
    this.#attempts = Math.max(this.#attempts, REFUSED_ATTEMPTS);
    this.#retry();
    if (refusal.code === 'REMOVED') this.#options.removed(refusal.detail);
    if (refusal.code === 'ROLLED_BACK') this.#options.rolledBack(refusal.detail);
  }

  #handleLoss(reason: string): void {
    this.#logLoss(reason);
    this.#retry();
  }

  #logLoss(reason: string): void {
    const { lane, address, to } = this.#options;
    if (this.#lastLogged !== reason) this.#log({ kind: 'peer-lost', node: to, lane, address, reason });
    this.#lastLogged = reason;
  }

  #retry(): void {
    const wasOpen = this.isOpen;
    this.#disconnect();
    const delayMs = backoffMs(++this.#attempts, { firstMs: PEER_RECONNECT_MS_MIN, longestMs: PEER_RECONNECT_MS_MAX });
    this.#retryTimer = setTimeout(() => this.#dial(), delayMs);
    if (wasOpen) this.#options.unreachable();
  }

  #disconnect(): void {
    this.#watch.stop();
    this.#dropReplacement();
    const connection = this.#connection;
    this.#connection = undefined;
    this.#queue = [];
    this.#queueBytes = 0;
    this.#isFull = false;
    if (connection === undefined) return;
    clearTimeout(connection.timer);
    connection.stream.close();
  }

  /**
   * Reports dropped messages at most once every `PEER_DROP_REPORT_MS`, and only after `send` has returned, so that the
   * core is not re-entered.
   */
  #reportDrop(): void {
    if (this.#options.lane !== 'bulk' || this.#dropTimer !== undefined) return;
    this.#dropTimer = setTimeout(() => {
      this.#dropTimer = undefined;
      this.#options.unreachable();
    }, PEER_DROP_REPORT_MS);
  }

  #log(event: Parameters<LogRpc>[0]): void {
    this.#options.log(event);
  }
}

/** Uses the actual payload sizes, because the core only estimates those of old entries. */
function queuedBytesOf(message: PeerMessage): number {
  if (!('entries' in message)) return SMALL_MESSAGE_BYTES;
  return message.entries.reduce((sum, { payload }) => sum + payload.length + ENTRY_OVERHEAD_BYTES, SMALL_MESSAGE_BYTES);
}

/**
 * Distinguishes a stalled connection from a peer whose event loop is blocked, by a ping on a new connection. A blocked
 * peer replies on neither. When it resumes, it replies on the old connection first, which can then be kept.
 */
class PeerProbe {
  /** Resolves if the peer answers while `stream` stays silent. Otherwise it stays pending. */
  readonly stallConfirmed: Promise<void>;
  readonly #connection: GrpcConnection;
  #timer: NodeJS.Timeout | undefined;

  constructor(target: PeerTarget, stream: { readonly progress: number }) {
    const { progress } = stream;
    this.#connection = new GrpcConnection(target);
    this.stallConfirmed = new Promise((resolve) => {
      this.#connection.ping(() => {
        this.#timer = setTimeout(() => {
          this.close();
          if (stream.progress === progress) resolve();
        }, GRACE_MS);
      });
    });
  }

  /** Idempotent. */
  close(): void {
    clearTimeout(this.#timer);
    this.#connection.close();
  }
}
