// An incoming stream from a peer: a hello, followed by frames. A protocol violation closes only that stream.
import { ITERATION_BYTES_MAX, PEER_HELLO_TIMEOUT_MS } from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { PeerRefusal } from '../events.ts';
import { safeText } from '../safe-status.ts';
import type { CertifiedCall } from '../tls/node-name.ts';
import { decodeStreamStart, type PeerHello, type StreamStart } from './peer-service.ts';
import { FrameDecoder } from './repeated-frames.ts';
import { ProtocolError } from './wire-numbers.ts';

/** The connection that carries the frames. pipe-port.ts implements it. */
export interface FrameTransport extends CertifiedCall {
  /** The remote address, for log messages. */
  readonly remote: string;
  /**
   * `onClosed` is called, possibly more than once, when the peer closes the stream or the connection is lost. `fault`
   * is set if the incoming bytes cannot be split into frames.
   */
  listen(frame: (bytes: Buffer) => void, onClosed: (fault?: string) => void): void;
  /** Notifies the peer that the stream is accepted. */
  accept(): void;
  /** `refusal` is set if this side closes the stream, and is sent to the peer. */
  end(refusal: PeerRefusal | undefined): void;
  /** Pauses reading until the next event-loop iteration. */
  pauseBriefly(): void;
}

export interface StreamOwner {
  readonly accept: (start: StreamStart) => PeerRefusal | undefined;
  readonly message: (from: NodeId, message: PeerMessage) => void;
  /** Called once, however the stream ended. `refusal` is set if this side closed it. */
  readonly ended: (hello: PeerHello | undefined, refusal: PeerRefusal | undefined) => void;
}

export class IncomingStream {
  readonly #transport: FrameTransport;
  readonly #owner: StreamOwner;
  readonly #frames = new FrameDecoder();
  readonly #helloTimer: NodeJS.Timeout;
  #hello: PeerHello | undefined;
  #hasEnded = false;

  constructor(transport: FrameTransport, owner: StreamOwner) {
    this.#transport = transport;
    this.#owner = owner;
    this.#helloTimer = setTimeout(() => {
      this.end({ code: 'MALFORMED', detail: `no Hello within ${PEER_HELLO_TIMEOUT_MS} ms` });
    }, PEER_HELLO_TIMEOUT_MS);
    transport.listen(
      (bytes) => this.#handleFrame(bytes),
      (fault) => this.end(fault === undefined ? undefined : malformed(fault)),
    );
  }

  get remote(): string {
    return this.#transport.remote;
  }

  /** The hello of the stream, once it has arrived. */
  get hello(): PeerHello | undefined {
    return this.#hello;
  }

  /** Closes the stream and sends the reason to the peer. Later frames are ignored. */
  end(refusal: PeerRefusal | undefined): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    clearTimeout(this.#helloTimer);
    this.#transport.end(refusal);
    this.#owner.ended(this.#hello, refusal);
  }

  #handleFrame(bytes: Buffer): void {
    if (this.#hasEnded) return;
    let messages: readonly PeerMessage[] = [];
    try {
      if (this.#hello === undefined) this.#handleHello(bytes);
      else messages = this.#read(bytes, this.#hello);
    } catch (cause) {
      // Catching every error is safe, because no part of the frame has reached the node yet.
      this.end(malformed(messageOf(cause)));
      return;
    }
    for (const message of messages) this.#owner.message(message.message.from, message);
    // Entries are hashed on arrival, so yield to other streams after a large frame.
    if (bytes.length >= ITERATION_BYTES_MAX / 4) this.#transport.pauseBriefly();
  }

  #handleHello(bytes: Buffer): void {
    const start = decodeStreamStart(bytes);
    clearTimeout(this.#helloTimer);
    this.#hello = start.hello;
    const refusal = this.#owner.accept(start);
    if (refusal === undefined) this.#transport.accept();
    else this.end(refusal);
  }

  /** Decodes and validates all messages of a frame before any is delivered. */
  #read(bytes: Buffer, hello: PeerHello): readonly PeerMessage[] {
    const messages = this.#frames.decode(bytes);
    for (const { message } of messages) {
      if (message.from !== hello.node) throw new ProtocolError(`a message from ${message.from} on the stream of ${hello.node}`);
      if (message.to !== hello.to) throw new ProtocolError(`a message to ${message.to} on a stream to ${hello.to}`);
    }
    return messages;
  }
}

function malformed(fault: string): PeerRefusal {
  return { code: 'MALFORMED', detail: safeText(`a frame violated the peer protocol: ${fault}`) };
}
