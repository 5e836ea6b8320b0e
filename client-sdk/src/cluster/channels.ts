// The pool of HTTP/2 connections to one node. grpc-js waits indefinitely for a new connection, and queues calls when a
// connection has as many streams as the node allows. The pool therefore replaces a connection that takes too long to
// open or has gone silent, and limits the number of calls on each connection.
import { ChannelCredentials, type ChannelOptions, type Client, connectivityState, status } from '@grpc/grpc-js';
import { type DialedClient, dial, isConnected, withRotation } from './dial.ts';
import { StreamedReads } from './read-stream.ts';

/** The maximum number of calls and streams on one connection. Nodes allow 256, and proxies often 100. */
export const CALLS_MAX = 100;
/** The maximum number of connections in one pool. Beyond it, calls queue on an existing connection. */
const CHANNELS_MAX = 32;
/** The connect timeout. It allows for two retransmissions of a lost packet. */
const DIAL_MS = 3_000;
/**
 * A connection is considered dead if a call gets no response for this long and nothing else arrives either. Streams
 * send four heartbeats a second.
 */
const SILENCE_MS = 750;
/**
 * A cancelled call resets its stream. The HTTP/2 library of a node allows a burst of 1,000 resets and then 33 a second,
 * and fails the connection beyond that. The pool drains a connection that exceeds these lower limits.
 */
const RESETS_BURST = 800;
const RESETS_PER_SECOND = 30;

interface Channel extends DialedClient {
  readonly reads: StreamedReads;
  calls: number;
  /** When the last message arrived. */
  lastMessageAt: number;
  /** When calls started to wait for this connection to open. */
  dialingSince: number | undefined;
  /** The level of a leaky bucket that counts resets, as of `lastResetAt`. */
  resets: number;
  lastResetAt: number;
  /** The connection is draining: it gets no new calls, and is closed after its last one. */
  isDraining: boolean;
  /** It is draining only because it was slow to open, which a response ends. The next one may be as slow. */
  isLate: boolean;
}

/** One call's slot on a connection. */
export interface CallSlot {
  readonly client: Client;
  readonly reads: StreamedReads;
  /** Must be called for each received message. */
  onMessage(message?: Uint8Array): void;
  /** Releases the slot. Must be called once, with the gRPC status of the call. */
  release(code: status): void;
}

export class Channels {
  readonly #address: string;
  readonly #options: ChannelOptions;
  readonly #credentials: ChannelCredentials;
  readonly #now: () => number;
  readonly #channels = new Set<Channel>();
  #rotation: number;
  #hasDialed = false;
  #isClosed = false;

  /** `now` returns milliseconds on a monotonic clock. `rotation` selects the first DNS record to try. */
  constructor(
    address: string,
    options: ChannelOptions,
    now: () => number = () => performance.now(),
    credentials: ChannelCredentials = ChannelCredentials.createInsecure(),
    rotation = 0,
  ) {
    this.#rotation = rotation;
    this.#address = address;
    this.#options = options;
    this.#now = now;
    this.#credentials = credentials;
  }

  /** The options of another connection that starts at the same DNS record. */
  get options(): ChannelOptions {
    return withRotation(this.#options, this.#rotation);
  }

  get size(): number {
    return this.#channels.size;
  }

  /** Whether the next call goes over a connection that is already open. */
  get isConnected(): boolean {
    for (const channel of this.#channels) if (!channel.isDraining) return isConnected(channel);
    return false;
  }

  /** Reserves a slot for one call. Throws after `close`, as grpc-js does. */
  take(): CallSlot {
    if (this.#isClosed) throw new Error('the connection was closed');
    const channel = this.#choose();
    const startedAt = this.#now();
    const wasOpen = channel.dialingSince === undefined;
    channel.calls++;
    return {
      client: channel.client,
      reads: channel.reads,
      onMessage: () => {
        channel.lastMessageAt = this.#now();
        if (channel.isLate) channel.isDraining = channel.isLate = false;
      },
      release: (code) => {
        channel.calls--;
        const isCancelled = code === status.CANCELLED || code === status.DEADLINE_EXCEEDED;
        if (isCancelled) this.#countReset(channel);
        // The handshake may have used up the time of the call, and would do so again on a new connection.
        const isHandshake = !wasOpen && channel.lastMessageAt < startedAt;
        const silentMs = isHandshake ? 0 : this.#now() - Math.max(startedAt, channel.lastMessageAt);
        // The node is not serving, or belongs to another cluster. Behind a load balancer, a new connection may reach a
        // different node.
        const isWrongNode = code === status.UNAVAILABLE || code === status.FAILED_PRECONDITION;
        if ((isWrongNode || (isCancelled && silentMs >= SILENCE_MS)) && isConnected(channel)) channel.isDraining = true;
        this.#maybeClose(channel);
      },
    };
  }

  close(): void {
    this.#isClosed = true;
    for (const channel of this.#channels) channel.close();
    this.#channels.clear();
  }

  /** Returns the first connection with a free slot, else a new one, else the one with the fewest calls. */
  #choose(): Channel {
    let leastLoaded: Channel | undefined;
    for (const channel of this.#channels) {
      this.#checkDialing(channel);
      if (channel.isDraining) continue;
      if (channel.calls < CALLS_MAX) return channel;
      if (leastLoaded === undefined || channel.calls < leastLoaded.calls) leastLoaded = channel;
    }
    if (leastLoaded !== undefined && this.#channels.size >= CHANNELS_MAX) return leastLoaded;
    // All connections were abandoned. Another DNS record may lead to a node that serves.
    if (leastLoaded === undefined && this.#hasDialed) this.#rotation++;
    this.#hasDialed = true;
    const { client, close } = dial(this.#address, this.#credentials, this.options);
    const reads = new StreamedReads(client);
    const channel: Channel = {
      client,
      reads,
      close: () => {
        reads.close();
        close();
      },
      calls: 0,
      lastMessageAt: 0,
      resets: 0,
      lastResetAt: 0,
      dialingSince: this.#now(),
      isDraining: false,
      isLate: false,
    };
    this.#channels.add(channel);
    return channel;
  }

  #countReset(channel: Channel): void {
    const now = this.#now();
    channel.resets = 1 + Math.max(0, channel.resets - ((now - channel.lastResetAt) / 1000) * RESETS_PER_SECOND);
    channel.lastResetAt = now;
    if (channel.resets >= RESETS_BURST) channel.isDraining = true;
  }

  #checkDialing(channel: Channel): void {
    const state = channel.client.getChannel().getConnectivityState(false);
    if (state === connectivityState.READY) channel.dialingSince = undefined;
    // An idle channel does not connect until the next call.
    else if (state === connectivityState.IDLE) channel.dialingSince = this.#now();
    else channel.dialingSince ??= this.#now();
    if (channel.dialingSince === undefined || this.#now() - channel.dialingSince < DIAL_MS) return;
    channel.isLate ||= !channel.isDraining;
    channel.isDraining = true;
    this.#maybeClose(channel);
  }

  /** Closes a drained connection. A healthy one stays open while idle, for the next burst of calls. */
  #maybeClose(channel: Channel): void {
    if (channel.isDraining && channel.calls === 0 && this.#channels.delete(channel)) channel.close();
  }
}
