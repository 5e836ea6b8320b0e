// Accepts pipes ("Pipes" in peer.proto) at the HTTP/2 port. The first byte of a connection identifies its protocol.
import type { Http2Server } from 'node:http2';
import type { Socket } from 'node:net';
import { TLSSocket, Server as TlsServer } from 'node:tls';
import {
  PEER_FRAME_BYTES_MAX,
  PEER_HELLO_BYTES_MAX,
  PEER_HELLO_TIMEOUT_MS,
  PEER_PING_MS,
  PEER_PIPE_SILENCE_MS,
} from '../../consensus/vocabulary/limits.ts';
import type { LaneName, PeerRefusal } from '../events.ts';
import { divertConnections } from '../first-bytes.ts';
import type { CertifiedCall } from '../tls/node-name.ts';
import type { FrameTransport } from './incoming-stream.ts';
import { encodeStreamEnd } from './peer-service.ts';
import { ALIVE, FIRST_BYTE, frameLength, PipeReader } from './pipe-format.ts';

/**
 * The number of idle checks within `PEER_PIPE_SILENCE_MS`. The timeout counts checks instead of measuring elapsed time,
 * so a process pause does not close a pipe.
 */
const SILENT_CHECKS_MAX = 5;

/** The receiving side of a pipe. */
class PipeTransport implements FrameTransport {
  readonly remote: string;
  readonly #socket: Socket;
  readonly #reader: PipeReader;
  #frame: (bytes: Buffer) => void = () => undefined;
  #onClosed: (fault?: string) => void;
  /** Closes the connection if the peer takes too long to send its preamble, or to disconnect after a refusal. */
  #timer: NodeJS.Timeout;
  #keepalive: NodeJS.Timeout | undefined;
  #silentChecks = 0;
  /** When the last acknowledgement was sent, on the monotonic clock. */
  #acknowledgedAt = 0;

  constructor(socket: Socket, opened: (lane: LaneName, transport: FrameTransport) => void) {
    this.remote = `${socket.remoteAddress}:${socket.remotePort}`;
    this.#socket = socket;
    this.#timer = this.#startCloseTimer();
    // Before `listen`, an error closes the socket. The peer then calls `Introduce`, which reports it.
    this.#onClosed = () => socket.destroy();
    socket.once('close', () => {
      clearTimeout(this.#timer);
      clearInterval(this.#keepalive);
    });
    const handleOpened = (lane: LaneName): void => {
      clearTimeout(this.#timer);
      opened(lane, this);
    };
    const handleFrame = (bytes: Buffer): void => {
      if (bytes.length > 0) this.#frame(bytes);
      else this.#acknowledgedAt = Number.NEGATIVE_INFINITY;
    };
    this.#reader = new PipeReader({ opened: handleOpened, frame: handleFrame }, PEER_HELLO_BYTES_MAX);
    socket.on('data', (bytes: Buffer) => this.read(bytes));
  }

  read(bytes: Buffer): void {
    this.#silentChecks = 0;
    const fault = this.#reader.read(bytes);
    if (fault !== undefined) this.#onClosed(fault);
    else if (this.#keepalive !== undefined && performance.now() - this.#acknowledgedAt >= PEER_PING_MS) this.#acknowledge();
  }

  /**
   * Acknowledgements are sent only in response to incoming bytes, so the dialing node detects a stall in either
   * direction. Every ping is acknowledged. Data is acknowledged once per ping interval, because on a slow link the
   * pings queue behind it.
   */
  #acknowledge(): void {
    this.#acknowledgedAt = performance.now();
    // Do not buffer acknowledgements for a peer that is not reading.
    if (this.#socket.writable && this.#socket.writableLength === 0) this.#socket.write(ALIVE);
  }

  getAuthContext(): ReturnType<CertifiedCall['getAuthContext']> {
    return this.#socket instanceof TLSSocket ? { sslPeerCertificate: this.#socket.getPeerCertificate() } : {};
  }

  listen(frame: (bytes: Buffer) => void, onClosed: (fault?: string) => void): void {
    this.#frame = frame;
    this.#onClosed = onClosed;
    this.#socket.once('close', () => onClosed());
  }

  accept(): void {
    this.#reader.bytesMax = PEER_FRAME_BYTES_MAX;
    this.#acknowledge();
    this.#keepalive = setInterval(() => {
      if (++this.#silentChecks > SILENT_CHECKS_MAX) this.#socket.destroy();
    }, PEER_PIPE_SILENCE_MS / SILENT_CHECKS_MAX);
  }

  end(refusal: PeerRefusal | undefined): void {
    if (refusal === undefined) {
      this.#socket.destroy();
      return;
    }
    clearInterval(this.#keepalive);
    const end = encodeStreamEnd(refusal);
    this.#socket.end(Buffer.concat([frameLength(end.length), end]));
    // Let the peer close the connection. Closing it here while frames are still arriving could discard the refusal.
    this.#timer = this.#startCloseTimer();
  }

  pauseBriefly(): void {
    this.#socket.pause();
    setImmediate(() => this.#socket.resume());
  }

  #startCloseTimer(): NodeJS.Timeout {
    return setTimeout(() => this.#socket.destroy(), PEER_HELLO_TIMEOUT_MS);
  }
}

/** Intercepts the pipes among a server's connections. `isNode` returns whether a connection has a node certificate. */
export function acceptPipes(
  http2Server: Http2Server,
  isNode: (socket: Socket) => boolean,
  opened: (lane: LaneName, transport: FrameTransport, socket: Socket) => void,
): void {
  divertConnections(http2Server, {
    event: http2Server instanceof TlsServer ? 'secureConnection' : 'connection',
    matches: (firstByte) => firstByte === FIRST_BYTE,
    accept: (socket, bytes) => {
      if (isNode(socket)) new PipeTransport(socket.setNoDelay(true), (lane, transport) => opened(lane, transport, socket)).read(bytes);
      else socket.destroy();
    },
  });
}
