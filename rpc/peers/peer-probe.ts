// Distinguishes a stalled connection from a peer whose event loop is blocked, by a ping on a new connection. A blocked
// peer answers neither. When it resumes it answers the old connection first, so that one need not be replaced.
import { GrpcConnection } from './grpc-connection.ts';
import type { PeerTarget } from './peer-socket.ts';

/** Milliseconds by which the reply to the probe may overtake what the peer sent on the old connection. */
const GRACE_MS = 50;

export class PeerProbe {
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
