// One node: its calls and streams of raw bytes. Every failure becomes a TransportError. Other files decide which node
// to use and what an answer means. gRPC does no failover: the SDK chooses the node.
import {
  type ChannelCredentials,
  type ChannelOptions,
  type ClientDuplexStream,
  type ClientReadableStream,
  Metadata,
  type ServiceError,
  type StatusObject,
  status,
} from '@grpc/grpc-js';
import type { SnapshotPlace } from '../api/api-storage.ts';
import {
  CODE_TRAILER,
  FLOW_CONTROL_WINDOW_BYTES,
  INDEX_TRAILER,
  MESSAGE_BYTES_MAX,
  OFFSET_TRAILER,
  SNAPSHOT_INDEX_TRAILER,
  SNAPSHOT_OFFSET_TRAILER,
  type StatusCode,
} from '../codec/hello.ts';
import { ledgerService } from '../codec/service-definition.ts';
import { Channels, type Place } from './channels.ts';
import { DownloadChannel } from './download-channel.ts';
import { holdOneMessage } from './hold-one-message.ts';

export const CHANNEL_OPTIONS: ChannelOptions = {
  'grpc-node.flow_control_window': FLOW_CONTROL_WINDOW_BYTES,
  'grpc.max_receive_message_length': MESSAGE_BYTES_MAX,
  'grpc.max_send_message_length': MESSAGE_BYTES_MAX,
  // Streams have heartbeats of their own. These pings find dead connections that have no stream.
  'grpc.keepalive_time_ms': 30_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.min_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  // A node whose container was created again has another IP address under its name. By default grpc-js looks that up
  // only every 30 seconds.
  'grpc.dns_min_time_between_resolutions_ms': 1_000,
  // Never idle. grpc-js measures idleness by the wall clock: once that was set back by more than 25 days, it would
  // check every millisecond.
  'grpc.client_idle_timeout_ms': 2 ** 31 - 1,
  'grpc.enable_retries': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_http_proxy': 0,
  'grpc.use_local_subchannel_pool': 1,
};

/** A call or stream that failed without an answer. */
export class TransportError extends Error {
  override readonly name = 'TransportError';
  readonly address: string;
  /** What the node said about it, if it said something. */
  readonly code: StatusCode | undefined;
  /**
   * COMPACTED: the first offset that can still be read (of entries: the first index), and the node's newest snapshot.
   */
  readonly offset: number | undefined;
  readonly index: number | undefined;
  readonly snapshot: SnapshotPlace | undefined;
  /** The node could not read the message. */
  readonly isInvalid: boolean;
  /** The connection failed, or the node does not serve now. */
  readonly isUnavailable: boolean;

  constructor(address: string, message: string, details: { readonly error?: unknown } = {}) {
    super(`${address}: ${message}`, details.error === undefined ? undefined : { cause: details.error });
    this.address = address;
    const error = details.error;
    const metadata = isServiceError(error) ? error.metadata : undefined;
    this.code = statusCodeOf(metadata?.get(CODE_TRAILER)[0]);
    this.offset = numberIn(metadata, OFFSET_TRAILER);
    this.index = numberIn(metadata, INDEX_TRAILER);
    const snapshot = { index: numberIn(metadata, SNAPSHOT_INDEX_TRAILER), offset: numberIn(metadata, SNAPSHOT_OFFSET_TRAILER) };
    this.snapshot = isPlace(snapshot) ? snapshot : undefined;
    this.isInvalid = isServiceError(error) && error.code === status.INVALID_ARGUMENT;
    this.isUnavailable = isServiceError(error) && error.code === status.UNAVAILABLE;
  }
}

function numberIn(metadata: Metadata | undefined, trailer: string): number | undefined {
  const value = Number(metadata?.get(trailer)[0]);
  return Number.isSafeInteger(value) ? value : undefined;
}

function isPlace(place: { readonly index: number | undefined; readonly offset: number | undefined }): place is SnapshotPlace {
  return place.index !== undefined && place.offset !== undefined;
}

const STATUS_CODES: readonly StatusCode[] = [
  'WRONG_CLUSTER',
  'VERSION_SKEW',
  'FORBIDDEN',
  'UNKNOWN_PARTITION',
  'UNKNOWN_SNAPSHOT',
  'INVALID',
  'COMPACTED',
  'SHUTTING_DOWN',
  'OVERLOADED',
];

function statusCodeOf(value: unknown): StatusCode | undefined {
  return STATUS_CODES.find((code) => code === value);
}

function isServiceError(error: unknown): error is ServiceError {
  return error instanceof Error && 'metadata' in error && error.metadata instanceof Metadata;
}

/** The node refuses the certificate of this client, for this call or for all. */
export function isForbidden(cause: unknown): cause is TransportError {
  return cause instanceof TransportError && cause.code === 'FORBIDDEN';
}

/** The failure of a call as a TransportError of this address. */
export function transportError(address: string, error: unknown): TransportError {
  if (error instanceof TransportError) return error;
  const details = error instanceof Error && 'details' in error && typeof error.details === 'string' ? error.details : undefined;
  return new TransportError(address, details || (error instanceof Error ? error.message : String(error)), { error });
}

export type UnaryMethod =
  | 'lookup'
  | 'resolve'
  | 'committedOffset'
  | 'describe'
  | 'digestAt'
  | 'readState'
  | 'takeSnapshot'
  | 'transferLeadership'
  | 'changeMembers'
  | 'listSnapshots'
  | 'verifySnapshots';
/** Streams that answer one request and then end. */
export type DownloadMethod = 'fetchSnapshot' | 'readEntries';

export interface Download {
  readonly stream: ClientReadableStream<Buffer>;
  /** Grows with every byte that arrives, also within a message. */
  bytesReceived(): number;
}

export interface UnaryOptions {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** The way to one node behind a load balancer; balancer.ts implements it. */
export interface Via {
  readonly node: string;
  readonly balancer: {
    unary(node: string, method: UnaryMethod, request: Buffer, options: UnaryOptions): Promise<Buffer>;
    take(node: string): Place;
  };
}

export class NodeConnection {
  readonly address: string;
  /** Milliseconds on the monotonic clock. */
  readonly createdAt = performance.now();
  /** Id of the node that answered last on this connection. */
  node: string | undefined;
  /** The last call failed without an answer. */
  isFailing = false;
  /** Why it is failing. */
  failure: unknown;
  /** Since when a node of another cluster answers here, milliseconds on the monotonic clock. */
  foreignSince: number | undefined;
  readonly #via: Via | undefined;
  readonly #calls: Channels;
  /** Long streams have connections of their own. However many there are, no submit waits for them. */
  readonly #readings: Channels;
  readonly #credentials: ChannelCredentials | undefined;
  /** The connection of the last finished download, kept for the next one. */
  #idleDownloadChannel: DownloadChannel | undefined;
  #isClosed = false;

  /** Without credentials there is no TLS. Without `via` calls go to whichever node answers at the address. */
  constructor(address: string, credentials?: ChannelCredentials, via?: Via) {
    this.address = address;
    this.#credentials = credentials;
    this.#via = via;
    this.#calls = new Channels(address, CHANNEL_OPTIONS, undefined, credentials);
    this.#readings = new Channels(address, CHANNEL_OPTIONS, undefined, credentials);
  }

  /** The node that this connection searches for behind a load balancer; `undefined` for a direct connection. */
  get wanted(): string | undefined {
    return this.#via?.node;
  }

  /** One call. Rejects with TransportError, also when the signal is aborted or `timeoutMs` pass. */
  async unary(method: UnaryMethod, request: Buffer, options: UnaryOptions): Promise<Buffer> {
    const { address } = this;
    const { signal } = options;
    if (signal?.aborted) throw new TransportError(address, 'the call was aborted', { error: signal.reason });
    try {
      const response = await (this.#via?.balancer.unary(this.#via.node, method, request, options) ??
        sendUnary(this.#calls.take(), { address, method, request, ...options }));
      this.isFailing = false;
      return response;
    } catch (error) {
      if (!signal?.aborted) this.isFailing = true;
      throw error;
    }
  }

  openSubmit(): ClientDuplexStream<Buffer, Buffer> {
    const { path, requestSerialize } = ledgerService.submit;
    const place = this.#take(this.#calls);
    return leaving(place, place.client.makeBidiStreamRequest(path, requestSerialize, heardBy(place)));
  }

  openReading(method: 'tail', request: Buffer): ClientReadableStream<Buffer> {
    const { path, requestSerialize } = ledgerService[method];
    const place = this.#take(this.#readings);
    return leaving(place, place.client.makeServerStreamRequest(path, requestSerialize, heardBy(place), request));
  }

  /** Uses a connection exclusively. `windowBytes` replaces the default flow-control window. Throws after `close`. */
  openDownload(method: DownloadMethod, request: Buffer, windowBytes = FLOW_CONTROL_WINDOW_BYTES): Download {
    if (this.#isClosed) throw new Error('the connection was closed');
    if (this.#via !== undefined) return downloadOn(this.#take(this.#readings), method, request);
    const isReusable = windowBytes === FLOW_CONTROL_WINDOW_BYTES;
    const idle = isReusable ? this.#idleDownloadChannel : undefined;
    if (idle !== undefined) this.#idleDownloadChannel = undefined;
    const options = { ...CHANNEL_OPTIONS, 'grpc.keepalive_time_ms': -1, 'grpc-node.flow_control_window': windowBytes };
    const channel = idle ?? new DownloadChannel(this.address, options, this.#credentials);
    const { path, requestSerialize } = ledgerService[method];
    const stream = channel.client.makeServerStreamRequest(path, requestSerialize, (bytes: Buffer) => bytes, request);
    stream.once('status', ({ code }: StatusObject) => {
      if (code === status.OK && isReusable && !this.#isClosed && this.#idleDownloadChannel === undefined)
        this.#idleDownloadChannel = channel;
      else channel.client.close();
    });
    holdOneMessage(stream);
    return { stream, bytesReceived: () => channel.bytesReceived };
  }

  #take(direct: Channels): Place {
    return this.#via?.balancer.take(this.#via.node) ?? direct.take();
  }

  close(): void {
    this.#isClosed = true;
    this.#idleDownloadChannel?.client.close();
    this.#calls.close();
    this.#readings.close();
  }
}

/** Sends one call on `place`, and releases the place. Rejects with TransportError. */
export function sendUnary(
  place: Place,
  call: UnaryOptions & { readonly address: string; readonly method: UnaryMethod; readonly request: Buffer },
): Promise<Buffer> {
  const { address, method, request, timeoutMs, signal } = call;
  const { path, requestSerialize } = ledgerService[method];
  return new Promise((resolve, reject) => {
    const options = { deadline: Date.now() + Math.max(1, timeoutMs) };
    const onAnswer = (error: ServiceError | null, response?: Buffer): void => {
      place.leave(error?.code ?? status.OK);
      signal?.removeEventListener('abort', onAbort);
      if (error === null && response !== undefined) resolve(response);
      else reject(transportError(address, error));
    };
    const sent = place.client.makeUnaryRequest(path, requestSerialize, heardBy(place), request, new Metadata(), options, onAnswer);
    const onAbort = (): void => sent.cancel();
    if (signal?.aborted) onAbort();
    else signal?.addEventListener('abort', onAbort);
  });
}

/** Behind a load balancer a new connection could reach any node, so a download shares the one to its node. */
function downloadOn(place: Place, method: DownloadMethod, request: Buffer): Download {
  const { path, requestSerialize } = ledgerService[method];
  let bytesReceived = 0;
  const count = (bytes: Buffer): Buffer => {
    bytesReceived += bytes.length;
    place.heard(bytes);
    return bytes;
  };
  const stream = leaving(place, place.client.makeServerStreamRequest(path, requestSerialize, count, request));
  return { stream, bytesReceived: () => bytesReceived };
}

/** Returns the bytes as they are. Every message goes through it. */
function heardBy(place: Place): (bytes: Buffer) => Buffer {
  return (bytes) => {
    place.heard(bytes);
    return bytes;
  };
}

function leaving<T extends ClientReadableStream<Buffer> | ClientDuplexStream<Buffer, Buffer>>(place: Place, stream: T): T {
  stream.once('status', ({ code }: StatusObject) => place.leave(code));
  holdOneMessage(stream);
  return stream;
}
