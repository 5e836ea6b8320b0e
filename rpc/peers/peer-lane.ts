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
import type { LaneName, LogRpc, PeerRefusal } from '../events.ts';
import { GrpcStream } from './grpc-stream.ts';
import type { OutgoingStream } from './outgoing-stream.ts';
import { PeerProbe } from './peer-probe.ts';
import { decodeStreamEnd, encodeStreamStart, newsOf, type StreamStart } from './peer-service.ts';
import { PipeStream } from './pipe-stream.ts';
import { FrameEncoder } from './repeated-frames.ts';
import { StallWatch } from './stall-watch.ts';
import { ProtocolError } from './wire-numbers.ts';

export interface PeerLaneOptions {
  readonly lane: LaneName;
  /** host:port of the peer. */
  readonly address: string;
  readonly to: NodeId;
  /** Called before each attempt. */
  readonly start: () => StreamStart;
  readonly credentials: ChannelCredentials;
  readonly log: LogRpc;
  /** The stream was lost, or messages are being dropped. Never called from inside `send`. */
  readonly unreachable: () => void;
  /** The peer says that this node was removed from the cluster. Called once an attempt. */
  readonly removed: (detail: string) => void;
  /**
   * The peer remembers acknowledgements of this node for entries that its logs no longer hold. Called once an attempt.
   */
  readonly rolledBack: (detail: string) => void;
}

/** Bytes that a message without entries counts in a queue. More than it really has. */
const SMALL_MESSAGE_BYTES = 256;
/**
 * A refusal counts as so many failed attempts: an operator must act first, so the pause becomes the longest one at
 * once.
 */
const REFUSED_ATTEMPTS = 5;
const REPLACEMENT_TIMEOUT_MS = 4 * PEER_HELLO_TIMEOUT_MS;

type StreamKind = typeof PipeStream | typeof GrpcStream;

interface Connection {
  readonly kind: StreamKind;
  readonly stream: OutgoingStream;
  hasSentHello: boolean;
  isOpen: boolean;
  timer: NodeJS.Timeout | undefined;
}

/** What becomes of a stream that is being opened, unless the peer ends it. */
interface Attempt {
  /** Default: `PEER_HELLO_TIMEOUT_MS`. */
  readonly timeoutMs?: number;
  /** The hello waits for this. */
  readonly ready?: Promise<void>;
  readonly opened: (connection: Connection) => void;
  readonly failed: (reason: string, wasSilent: boolean) => void;
}

/** See the head of this file. Starts to dial when made. */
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
  readonly #watch = new StallWatch({
    stalled: () => this.#dialReplacement(),
    resumed: () => {
      // After the hello it is too late: the peer will end the resumed stream.
      if (this.#replacement?.hasSentHello === false) this.#dropReplacement();
    },
    dead: () => this.#handleLoss(this.#stallReason),
  });
  #retryTimer: NodeJS.Timeout | undefined;
  #attempts = 0;
  #isClosed = false;
  #isFlushing = false;
  #isFull = false;
  #dropTimer: NodeJS.Timeout | undefined;
  /** What was last logged about failing to reach this peer. */
  #said = '';

  constructor(options: PeerLaneOptions) {
    this.#options = options;
    this.#queueBytesMax = options.lane === 'control' ? PEER_CONTROL_QUEUE_BYTES_MAX : PEER_BULK_QUEUE_BYTES_MAX;
    this.#dial();
  }

  /** Whether the peer accepted the stream that is open now. */
  get isOpen(): boolean {
    return this.#connection?.isOpen ?? false;
  }

  /**
   * Sends the message together with all others that are sent in the same turn. Drops it if the peer is away or the
   * queue is full.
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
   * The peer is there: it dialed this node. Dials at once if this lane waits to dial again, and soon if that is too
   * early.
   */
  heard(): void {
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
    this.#disconnect();
  }

  #flush(): void {
    const connection = this.#connection;
    if (connection === undefined || !connection.isOpen) return;
    while (this.#queue.length > 0 && !connection.stream.isBlocked) connection.stream.write(this.#frames.encode(this.#takeFrame()));
    if (this.#queue.length === 0) this.#isFull = false;
  }

  /** The oldest messages that fit into one frame, at least one. */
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

  /**
   * By a pipe. Who has none closes it, and is reached by gRPC. So is a node that does not answer in time, but that one
   * may just have been away. `isFound`: it answered by gRPC, and gets a second chance.
   */
  #dial(isFound = false): void {
    this.#connection = this.#connect(PipeStream, {
      opened: (connection) => this.#handleOpen(connection),
      failed: (_, wasSilent) => {
        this.#connection = this.#connect(GrpcStream, {
          opened: (connection) => {
            if (isFound || !wasSilent) this.#handleOpen(connection);
            else this.#fail(connection, () => this.#dial(true));
          },
          failed: (reason) => this.#handleLoss(reason),
        });
      },
    });
  }

  get #stallReason(): string {
    return `the connection to ${this.#options.address} stalled: the peer acknowledges nothing`;
  }

  /**
   * The stalled stream stays open meanwhile. If the whole link is congested or the peer is paused, the probe is delayed
   * as much, and the stream resumes without losing its data.
   */
  #dialReplacement(): void {
    if (this.#connection === undefined || this.#replacement !== undefined) return;
    const { address, to, credentials } = this.#options;
    this.#probe = new PeerProbe({ address, to, credentials }, this.#connection.stream);
    const replacement: Connection = this.#connect(this.#connection.kind, {
      ready: this.#probe.stallConfirmed,
      // Generous, because on a congested link the peer may accept it late, and then ends the stalled stream.
      timeoutMs: REPLACEMENT_TIMEOUT_MS,
      opened: () => {
        this.#switchToReplacement();
        this.#handleOpen(replacement);
      },
      failed: (reason) => (this.#connection === replacement ? this.#handleLoss(reason) : this.#dropReplacement()),
    });
    this.#replacement = replacement;
  }

  /** Closes the stalled stream, unless that has been done. */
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

  #connect(Stream: StreamKind, { opened, failed, ready, timeoutMs = PEER_HELLO_TIMEOUT_MS }: Attempt): Connection {
    const { lane, start, address, credentials, to } = this.#options;
    const hello = (): Buffer => {
      connection.hasSentHello = true;
      return encodeStreamStart(start());
    };
    const stream: OutgoingStream = new Stream(
      { lane, address, to, credentials, ready, start: hello },
      {
        opened: () => opened(connection),
        ended: (end) => this.#handleEnd(end),
        lost: (reason) => {
          if (connection.isOpen) this.#handleLoss(reason);
          else this.#fail(connection, () => failed(reason, false));
        },
        writable: () => this.#flush(),
      },
    );
    const timer = setTimeout(() => this.#fail(connection, () => failed(`no answer from ${address} in ${timeoutMs} ms`, true)), timeoutMs);
    const connection: Connection = { kind: Stream, stream, hasSentHello: false, isOpen: false, timer };
    return connection;
  }

  #fail(connection: Connection, next: () => void): void {
    clearTimeout(connection.timer);
    connection.stream.close();
    next();
  }

  /**
   * Logs the first success at once. Later ones are logged only when they have lasted: a stream that comes and goes must
   * not flood the log.
   */
  #handleOpen(connection: Connection): void {
    clearTimeout(connection.timer);
    connection.isOpen = true;
    this.#watch.start(connection.stream);
    if (this.#attempts === 0) this.#handleStable();
    else connection.timer = setTimeout(() => this.#handleStable(), PEER_STABLE_MS);
  }

  #handleStable(): void {
    const { lane, address, to } = this.#options;
    this.#attempts = 0;
    this.#said = '';
    this.#log({ kind: 'peer-connected', node: to, lane, address });
  }

  /** The peer ended the stream, and gave a reason. */
  #handleEnd(value: Buffer | undefined): void {
    let refusal: PeerRefusal | undefined;
    try {
      refusal = decodeStreamEnd(value ?? Buffer.alloc(0));
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause;
      refusal = { code: 'MALFORMED', detail: `its answer cannot be read: ${cause.message}` };
    }
    const { lane, address, to } = this.#options;
    // The peer ends the stalled stream when it accepts the replacement, and either news may arrive first.
    if (refusal?.code === 'REPLACED' && this.#replacement?.hasSentHello === true) {
      this.#switchToReplacement();
      return;
    }
    if (refusal === undefined || refusal.code === 'REPLACED' || refusal.code === 'FORMING') {
      this.#handleLoss(refusal?.detail ?? `${address} ended the stream`);
      return;
    }
    if (this.#said !== newsOf(refusal)) this.#log({ kind: 'peer-refused-us', node: to, lane, address, refusal });
    this.#said = newsOf(refusal);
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
    if (this.#said !== reason) this.#log({ kind: 'peer-lost', node: to, lane, address, reason });
    this.#said = reason;
  }

  #retry(): void {
    const wasOpen = this.isOpen;
    this.#disconnect();
    const ceiling = Math.min(PEER_RECONNECT_MS_MAX, PEER_RECONNECT_MS_MIN * 2 ** this.#attempts);
    this.#attempts++;
    this.#retryTimer = setTimeout(() => this.#dial(), ceiling * (0.5 + Math.random() / 2));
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
   * Reports at most once every `PEER_DROP_REPORT_MS`, and after the `send` that dropped has returned. Otherwise the
   * core would be called from inside itself.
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

/** Counts the bytes of the entries themselves: the core only guesses the sizes of old ones. */
function queuedBytesOf(message: PeerMessage): number {
  if (!('entries' in message)) return SMALL_MESSAGE_BYTES;
  return message.entries.reduce((sum, { payload }) => sum + payload.length + ENTRY_OVERHEAD_BYTES, SMALL_MESSAGE_BYTES);
}
