// The HTTP/2 connections to one node. grpc-js has two weaknesses: it waits for a new connection without any limit, and
// it lets calls wait when a connection has as many streams as the node allows. So this file replaces a connection that
// takes too long to open or has gone silent. It also gives each connection a limited share of the calls.
import { ChannelCredentials, type ChannelOptions, Client, connectivityState, status } from '@grpc/grpc-js';

/** Calls and streams on one connection: nodes allow 256, proxies often 100. */
export const CALLS_MAX = 100;
/** Connections for one purpose. Further calls wait for a free place. */
const CHANNELS_MAX = 32;
/** Milliseconds in which a connection must open: enough to send a lost packet again, twice. */
const DIAL_MS = 3_000;
/**
 * If a call gets no answer for so many milliseconds, and nothing else comes either, the connection is dead. Streams
 * have four heartbeats a second.
 */
const SILENCE_MS = 750;

interface Channel {
  readonly client: Client;
  calls: number;
  /** When the last message came. */
  heardAt: number;
  /** Since when calls wait for this connection to open. */
  dialingSince: number | undefined;
  /** It gets no more calls, and is closed after its last one. */
  isLeft: boolean;
}

/** One call's place on a connection. */
export interface Place {
  readonly client: Client;
  /** To be called with each message. */
  heard(message?: Uint8Array): void;
  /** The call is over, with this code of gRPC. Once. */
  leave(code: status): void;
}

export class Channels {
  readonly #address: string;
  readonly #options: ChannelOptions;
  readonly #credentials: ChannelCredentials;
  readonly #now: () => number;
  readonly #channels = new Set<Channel>();
  #isClosed = false;

  /** `now`: milliseconds on a monotonic clock. */
  constructor(
    address: string,
    options: ChannelOptions,
    now: () => number = () => performance.now(),
    credentials: ChannelCredentials = ChannelCredentials.createInsecure(),
  ) {
    this.#address = address;
    this.#options = options;
    this.#now = now;
    this.#credentials = credentials;
  }

  get size(): number {
    return this.#channels.size;
  }

  /** Whether the next call goes over a connection that is already open. */
  get isConnected(): boolean {
    for (const channel of this.#channels) if (!channel.isLeft) return isConnected(channel);
    return false;
  }

  /** Throws after `close`, as grpc-js does. */
  take(): Place {
    if (this.#isClosed) throw new Error('the connection was closed');
    const channel = this.#choose();
    const startedAt = this.#now();
    channel.calls++;
    return {
      client: channel.client,
      heard: () => {
        channel.heardAt = this.#now();
      },
      leave: (code) => {
        channel.calls--;
        const isCut = code === status.CANCELLED || code === status.DEADLINE_EXCEEDED;
        const silentMs = this.#now() - Math.max(startedAt, channel.heardAt);
        // The node does not serve, or is of another cluster. Behind a load balancer a new connection may reach another.
        const isWrongNode = code === status.UNAVAILABLE || code === status.FAILED_PRECONDITION;
        if ((isWrongNode || (isCut && silentMs >= SILENCE_MS)) && isConnected(channel)) channel.isLeft = true;
        this.#maybeClose(channel);
      },
    };
  }

  close(): void {
    this.#isClosed = true;
    for (const { client } of this.#channels) client.close();
    this.#channels.clear();
  }

  /** The first connection that has room, else a new one, else the one with the fewest calls. */
  #choose(): Channel {
    let emptiest: Channel | undefined;
    for (const channel of this.#channels) {
      this.#checkDialing(channel);
      if (channel.isLeft) continue;
      if (channel.calls < CALLS_MAX) return channel;
      if (emptiest === undefined || channel.calls < emptiest.calls) emptiest = channel;
    }
    if (emptiest !== undefined && this.#channels.size >= CHANNELS_MAX) return emptiest;
    const client = new Client(this.#address, this.#credentials, this.#options);
    const channel: Channel = { client, calls: 0, heardAt: 0, dialingSince: this.#now(), isLeft: false };
    this.#channels.add(channel);
    return channel;
  }

  #checkDialing(channel: Channel): void {
    const state = channel.client.getChannel().getConnectivityState(false);
    if (state === connectivityState.READY) channel.dialingSince = undefined;
    // This does not dial: the next call does.
    else if (state === connectivityState.IDLE) channel.dialingSince = this.#now();
    else channel.dialingSince ??= this.#now();
    if (channel.dialingSince === undefined || this.#now() - channel.dialingSince < DIAL_MS) return;
    channel.isLeft = true;
    this.#maybeClose(channel);
  }

  /** A good connection stays open without calls: the next burst of calls will need it. */
  #maybeClose(channel: Channel): void {
    if (channel.isLeft && channel.calls === 0 && this.#channels.delete(channel)) channel.client.close();
  }
}

function isConnected({ client }: Channel): boolean {
  return client.getChannel().getConnectivityState(false) === connectivityState.READY;
}
