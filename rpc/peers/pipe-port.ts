// Pipes (peer.proto, "Pipes") at the port where HTTP/2 is spoken, too: tells the two apart by their first byte.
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
import { whenHeard } from '../first-bytes.ts';
import type { CertifiedCall } from '../tls/node-name.ts';
import type { Carrier } from './incoming-stream.ts';
import { encodeStreamEnd } from './peer-service.ts';
import { ALIVE, FIRST_BYTE, frameLength, PipeReader } from './pipe-format.ts';

/** Timer intervals in `PEER_PIPE_SILENCE_MS`. Counting intervals keeps a pause of this process from closing a pipe. */
const SILENT_CHECKS_MAX = 5;

/** The frames of a pipe. */
class PipeCarrier implements Carrier {
  readonly remote: string;
  readonly #socket: Socket;
  readonly #reader: PipeReader;
  #frame: (bytes: Buffer) => void = () => undefined;
  #gone: (fault?: string) => void;
  /** Ends the connection unless the other side does what it should. */
  #timer: NodeJS.Timeout;
  #keepalive: NodeJS.Timeout | undefined;
  #silentChecks = 0;
  /** When the last acknowledgement was sent, on the monotonic clock. */
  #acknowledgedAt = 0;

  constructor(socket: Socket, opened: (lane: LaneName, carrier: Carrier) => void) {
    this.remote = `${socket.remoteAddress}:${socket.remotePort}`;
    this.#socket = socket;
    this.#timer = this.#endSoon();
    // The other side dials again, by gRPC: then both know what is wrong.
    this.#gone = () => socket.destroy();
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
    if (fault !== undefined) this.#gone(fault);
    else if (this.#keepalive !== undefined && performance.now() - this.#acknowledgedAt >= PEER_PING_MS) this.#acknowledge();
  }

  /**
   * Sent only after bytes arrived, so that the dialing node notices a stall in either direction. Every ping gets one.
   * Data gets one for each ping interval, because on a slow link the pings queue behind it.
   */
  #acknowledge(): void {
    this.#acknowledgedAt = performance.now();
    // A peer that does not read must not fill the memory.
    if (this.#socket.writable && this.#socket.writableLength === 0) this.#socket.write(ALIVE);
  }

  getAuthContext(): ReturnType<CertifiedCall['getAuthContext']> {
    return this.#socket instanceof TLSSocket ? { sslPeerCertificate: this.#socket.getPeerCertificate() } : {};
  }

  listen(frame: (bytes: Buffer) => void, gone: (fault?: string) => void): void {
    this.#frame = frame;
    this.#gone = gone;
    this.#socket.once('close', () => gone());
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
    // The other side closes the connection. If this one did, while frames still come, the reason might not arrive.
    this.#timer = this.#endSoon();
  }

  rest(): void {
    this.#socket.pause();
    setImmediate(() => this.#socket.resume());
  }

  #endSoon(): NodeJS.Timeout {
    return setTimeout(() => this.#socket.destroy(), PEER_HELLO_TIMEOUT_MS);
  }
}

/** `isNode`: whether the certificate of a connection is that of a node. */
export function takePipes(
  http2Server: Http2Server,
  isNode: (socket: Socket) => boolean,
  opened: (lane: LaneName, carrier: Carrier) => void,
): void {
  const event = http2Server instanceof TlsServer ? 'secureConnection' : 'connection';
  // The first one is that of the HTTP/2 server itself.
  const [speakHttp2] = http2Server.listeners(event);
  if (speakHttp2 === undefined) return;
  http2Server.removeListener(event, speakHttp2 as () => void);
  http2Server.on(event, (socket: Socket) => {
    whenHeard(socket, (bytes) => {
      if (bytes[0] !== FIRST_BYTE) {
        socket.unshift(bytes);
        speakHttp2.call(http2Server, socket);
      } else if (isNode(socket)) {
        new PipeCarrier(socket.setNoDelay(true), opened).read(bytes);
      } else {
        socket.destroy();
      }
    });
  });
}
