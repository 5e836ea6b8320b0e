// What a lane (peer-lane.ts) writes its frames to. There are two kinds, which carry the same frames: a pipe, and a gRPC
// stream for nodes that have no pipes, or let this one not even say who it is.
import type { LaneName } from '../events.ts';
import type { PeerTarget } from './peer-socket.ts';

export interface StreamTarget extends PeerTarget {
  readonly lane: LaneName;
  /** Makes the first frame, just before it is sent. */
  readonly start: () => Buffer;
}

/** Nothing comes after `ended` or `lost`, nor after the stream was closed. None is called while the stream is made. */
export interface StreamEvents {
  /** The peer accepts this node. Frames may be written from now on. */
  readonly opened: () => void;
  /** The peer ended the stream, and says why with the bytes of a StreamEnd. */
  readonly ended: (end: Buffer | undefined) => void;
  /** For people. */
  readonly lost: (reason: string) => void;
  /** The stream is no longer blocked. Never called from inside `write`. */
  readonly writable: () => void;
}

export interface OutgoingStream {
  /** The peer takes frames more slowly than they come. */
  readonly isBlocked: boolean;
  /** Changes whenever bytes arrive from the peer. */
  readonly progress: number;
  /** Asks the peer for a reply, which shows in `progress`. */
  ping(): void;
  /** One frame, in pieces that are never changed afterwards. */
  write(frame: readonly Buffer[]): void;
  close(): void;
}
