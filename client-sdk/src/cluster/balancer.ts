// Reaches a particular node through an address that leads to several, such as a load balancer. It opens connections
// until the node responds on one, and keeps one for each node that it reaches. routes.ts decides when to use it.
import { type ChannelCredentials, type ClientOptions, status } from '@grpc/grpc-js';
import { tag, WIRE_BYTES, WireReader } from '../../protocol/wire.ts';
import { CALLS_MAX, type CallSlot, Channels } from './channels.ts';
import { CHANNEL_OPTIONS, sendCall, sendUnary, TransportError, type UnaryMethod, type UnaryOptions } from './connection.ts';

/**
 * The maximum number of attempts to reach one node. With five nodes and a random balancer, 1 in 1,000 searches fails.
 */
const ATTEMPTS_MAX = 32;
/** The attempt limit for an address at which at most one node has ever responded: it is probably not a balancer. */
const SINGLE_NODE_ATTEMPTS_MAX = 10;
/** Token bucket for new connections, so that searching for a node that is down does not flood the others. */
const DIAL_BURST = 64;
const DIALS_PER_SECOND = 8;
/** If a new connection has not responded after this long, the next one is opened in parallel. */
const HEDGE_MS = 100;
/** The maximum number of concurrent connection attempts. More handshakes would only slow an overloaded machine. */
const DIALING_MAX = 4;
/** The timeout for a new connection to open and respond. */
const HANDSHAKE_MS = 3_000;
/**
 * The maximum random delay before a retry. It keeps concurrent calls from falling into step with a round-robin
 * balancer.
 */
const JITTER_MS = 10;

/** These calls may have side effects, so the response of whichever node received one is final. */
const WRITES: readonly UnaryMethod[] = ['resolve', 'changeMembers', 'takeSnapshot', 'transferLeadership', 'finalizeUpgrade', 'replay'];

/** One HTTP/2 connection through the balancer. */
interface Link {
  readonly channels: Channels;
  calls: number;
  /** The node that responds on this connection; `undefined` before the first response. */
  node: string | undefined;
  /** Different nodes have responded on it, so the balancer routes each call (layer 7), not each connection. */
  isPerCall: boolean;
}

interface Search {
  readonly node: string;
  attempts: number;
  /** Some node has responded during this search, so the address itself works. */
  hasResponse: boolean;
  readonly end: (failure?: unknown) => void;
}

export class Balancer {
  readonly #address: string;
  readonly #credentials: ChannelCredentials | undefined;
  readonly #options: ClientOptions;
  readonly #describeRequest: () => Buffer;
  readonly #links = new Set<Link>();
  readonly #searches = new Set<Search>();
  readonly #nodesSeen = new Set<string>();
  /** A DNS name with one record for each node is a balancer too, so each connection starts at the next record. */
  #rotation = 0;
  #dialing = 0;
  #tokens = DIAL_BURST;
  #tokensAt = performance.now();
  #nextDial: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `describeRequest` encodes the call that identifies the node on a new connection. */
  constructor(
    address: string,
    credentials: ChannelCredentials | undefined,
    describeRequest: () => Buffer,
    clientOptions: ClientOptions = {},
  ) {
    this.#address = address;
    this.#credentials = credentials;
    this.#options = { ...CHANNEL_OPTIONS, ...clientOptions };
    this.#describeRequest = describeRequest;
  }

  /**
   * Sends one call to `node`. A read resolves only with that node's response. A write is sent once, and behind a layer
   * 7 balancer another node may respond to it. Rejects with TransportError.
   */
  async unary(node: string, method: UnaryMethod, request: Buffer, { timeoutMs, signal }: UnaryOptions): Promise<Buffer> {
    const end = performance.now() + timeoutMs;
    const remaining = (): UnaryOptions => ({ timeoutMs: Math.max(1, end - performance.now()), signal });
    for (let attempts = 1; ; attempts++) {
      let link = this.#linkTo(node);
      // Other calls that waited for the same connection may have taken all of its slots.
      for (; link === undefined; link = this.#linkTo(node)) await this.#search(node, remaining());
      const isWrite = WRITES.includes(method);
      try {
        // Behind a layer 7 balancer, a stream would stay on one node.
        const send = link.isPerCall ? sendCall : sendUnary;
        const response = await send(this.#slotOn(link), { address: this.#address, method, request, ...remaining() });
        if (isWrite || responderOf(response) === node) return response;
      } catch (error) {
        // The balancer may have sent the call to another node, which is down.
        if (isWrite || !(error instanceof TransportError && error.isUnavailable)) throw error;
      }
      if (attempts >= ATTEMPTS_MAX || performance.now() >= end) {
        // A connection that was re-established to another node may have been mistaken for a layer 7 balancer.
        link.isPerCall = false;
        throw this.#notFound(node);
      }
      await new Promise((resume) => setTimeout(resume, Math.random() * JITTER_MS));
    }
  }

  /**
   * Reserves a slot for a stream to `node`. Without a connection to that node, the stream gets a new one and may reach
   * another node, so callers must check the ServerHello. Throws after `close`.
   */
  take(node: string): CallSlot {
    return this.#slotOn(this.#linkTo(node) ?? this.#open());
  }

  close(): void {
    this.#isClosed = true;
    for (const search of this.#searches) search.end(new TransportError(this.#address, 'the connection was closed'));
    for (const { channels } of this.#links) channels.close();
    this.#links.clear();
  }

  #linkTo(node: string): Link | undefined {
    for (const link of this.#links) {
      if ((link.node === node || link.isPerCall) && link.calls < CALLS_MAX && link.channels.isConnected) return link;
    }
    return undefined;
  }

  #open(): Link {
    if (this.#isClosed) throw new Error('the connection was closed');
    const channels = new Channels(this.#address, this.#options, undefined, this.#credentials, ++this.#rotation);
    const link: Link = { channels, calls: 0, node: undefined, isPerCall: false };
    this.#links.add(link);
    return link;
  }

  #slotOn(link: Link): CallSlot {
    const slot = link.channels.take();
    link.calls++;
    let isFirst = true;
    return {
      ...slot,
      onMessage: (message) => {
        slot.onMessage();
        if (isFirst && message !== undefined) this.#identify(link, responderOf(message));
        isFirst = false;
      },
      release: (code) => {
        link.calls--;
        // Behind a layer 7 balancer the failure is that of one node, and the connection is still good.
        slot.release(link.isPerCall && code === status.UNAVAILABLE ? status.OK : code);
        this.#closeSurplus();
      },
    };
  }

  #identify(link: Link, node: string | undefined): void {
    if (node === undefined) return;
    link.isPerCall ||= link.node !== undefined && link.node !== node;
    link.node = node;
    this.#nodesSeen.add(node);
  }

  /**
   * Closes idle connections that are broken or duplicates. Duplicates stay open during a search, so that a
   * least-connections balancer moves on to another node.
   */
  #closeSurplus(): void {
    const served = new Set<string>();
    const keepsDuplicates = this.#searches.size > 0 && this.#links.size <= ATTEMPTS_MAX;
    for (const link of this.#links) {
      const node = link.channels.isConnected ? link.node : undefined;
      if (link.calls === 0 && (node === undefined || (served.has(node) && !keepsDuplicates))) {
        this.#links.delete(link);
        link.channels.close();
      } else if (node !== undefined && link.calls < CALLS_MAX) served.add(node);
    }
  }

  /** Resolves once there is a connection to `node`. Concurrent searches share the connections that they open. */
  #search(node: string, { timeoutMs, signal }: UnaryOptions): Promise<void> {
    return new Promise((resolve, reject) => {
      const onAbort = (): void => search.end(new TransportError(this.#address, 'the call was aborted', { error: signal?.reason }));
      const timer = setTimeout(() => search.end(this.#notFound(node)), timeoutMs);
      const search: Search = {
        node,
        attempts: 0,
        hasResponse: false,
        end: (failure) => {
          this.#searches.delete(search);
          clearTimeout(timer);
          signal?.removeEventListener('abort', onAbort);
          if (this.#searches.size === 0) clearTimeout(this.#nextDial);
          if (failure === undefined) resolve();
          else reject(failure);
        },
      };
      if (signal?.aborted || this.#isClosed) return onAbort();
      signal?.addEventListener('abort', onAbort);
      this.#searches.add(search);
      if (this.#searches.size === 1) this.#dial();
    });
  }

  #dial(): void {
    clearTimeout(this.#nextDial);
    if (this.#searches.size === 0) return;
    this.#nextDial = setTimeout(() => this.#dial(), HEDGE_MS);
    if (this.#dialing >= DIALING_MAX || !this.#maybeTakeToken()) return;
    this.#dialing++;
    const call = { address: this.#address, method: 'describe', request: this.#describeRequest(), timeoutMs: HANDSHAKE_MS } as const;
    sendUnary(this.#slotOn(this.#open()), call).then(
      () => this.#handleDialed(undefined),
      (failure: unknown) => this.#handleDialed(failure),
    );
  }

  #handleDialed(failure: unknown): void {
    this.#dialing--;
    const attemptsMax = this.#nodesSeen.size > 1 ? ATTEMPTS_MAX : SINGLE_NODE_ATTEMPTS_MAX;
    for (const search of this.#searches) {
      search.hasResponse ||= failure === undefined;
      search.attempts++;
      if (this.#linkTo(search.node) !== undefined) search.end();
      else if (!search.hasResponse && search.attempts >= SINGLE_NODE_ATTEMPTS_MAX) search.end(failure);
      else if (search.attempts >= attemptsMax) search.end(this.#notFound(search.node));
    }
    this.#closeSurplus();
    this.#dial();
  }

  #maybeTakeToken(): boolean {
    const now = performance.now();
    this.#tokens = Math.min(DIAL_BURST, this.#tokens + ((now - this.#tokensAt) / 1000) * DIALS_PER_SECOND);
    this.#tokensAt = now;
    if (this.#tokens < 1) return false;
    this.#tokens--;
    return true;
  }

  #notFound(node: string): TransportError {
    return new TransportError(this.#address, `no connection to this address reached ${node}`);
  }
}

/** The node id in the ServerHello of a response, which is field 1 of every response. `undefined` if there is none. */
function responderOf(response: Uint8Array): string | undefined {
  try {
    const hello = fieldOf(response, 1);
    const node = hello === undefined ? undefined : fieldOf(hello, 2);
    return node === undefined ? undefined : Buffer.from(node).toString();
  } catch {
    // The caller's decoder reports a malformed response.
    return undefined;
  }
}

function fieldOf(message: Uint8Array, field: number): Uint8Array | undefined {
  const reader = new WireReader(message);
  while (!reader.isAtEnd) {
    const found = reader.uint32();
    if (found === tag(field, WIRE_BYTES)) return reader.view();
    reader.skip(found);
  }
  return undefined;
}
