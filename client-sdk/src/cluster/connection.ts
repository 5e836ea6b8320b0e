// The connection to one node: unary calls and streams of raw bytes. Every failure becomes a TransportError. Other
// modules choose the node and decode the responses. Failover is implemented by the SDK, not by gRPC.
import {
  type ChannelCredentials,
  type ChannelOptions,
  type ClientDuplexStream,
  type ClientOptions,
  type ClientReadableStream,
  Metadata,
  type ServiceError,
  type StatusObject,
  status,
} from '@grpc/grpc-js';
import {
  ACCEPTS_METADATA,
  CODE_TRAILER,
  DENIAL_TRAILER,
  DENIALS,
  FLOW_CONTROL_WINDOW_BYTES,
  INDEX_TRAILER,
  MESSAGE_BYTES_MAX,
  OFFSET_TRAILER,
  SNAPSHOT_INDEX_TRAILER,
  SNAPSHOT_OFFSET_TRAILER,
  type StatusCode,
} from '../../protocol/hello.ts';
import { ledgerService } from '../../protocol/service-definition.ts';
import type { Denial } from '../../protocol/types/common.ts';
import type { SnapshotPosition } from '../../protocol/types/storage.ts';
import { isOutOfScope } from '../api/errors.ts';
import { type CallSlot, Channels } from './channels.ts';
import { DownloadChannel } from './download-channel.ts';
import type { Cancellation } from './end-signal.ts';
import { holdOneMessage } from './hold-one-message.ts';
import { isSmallRead } from './read-stream.ts';

export const CHANNEL_OPTIONS: ChannelOptions = {
  'grpc-node.flow_control_window': FLOW_CONTROL_WINDOW_BYTES,
  'grpc.max_receive_message_length': MESSAGE_BYTES_MAX,
  'grpc.max_send_message_length': MESSAGE_BYTES_MAX,
  // Streams have their own heartbeats. These pings detect dead connections that have no stream.
  'grpc.keepalive_time_ms': 30_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.min_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  // A recreated container has a new IP address under the same name. By default, grpc-js resolves names at most every 30
  // seconds.
  'grpc.dns_min_time_between_resolutions_ms': 1_000,
  // Disables the idle timeout. grpc-js measures it by the wall clock, and would poll every millisecond if the clock
  // were set back by more than 25 days.
  'grpc.client_idle_timeout_ms': 2 ** 31 - 1,
  'grpc.enable_retries': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.enable_http_proxy': 0,
  'grpc.use_local_subchannel_pool': 1,
};

/** A call or stream that failed without a response message. */
export class TransportError extends Error {
  override readonly name = 'TransportError';
  readonly address: string;
  /** The error code in the node's trailers, if any. */
  readonly code: StatusCode | undefined;
  /** With FORBIDDEN: its cause. */
  readonly denial: Denial | undefined;
  /** With COMPACTED: the first readable offset (or index, when reading entries), and the node's newest snapshot. */
  readonly offset: number | undefined;
  readonly index: number | undefined;
  readonly snapshot: SnapshotPosition | undefined;
  /** The node could not decode the request. */
  readonly isInvalid: boolean;
  /** The connection failed, or the node is not serving. */
  readonly isUnavailable: boolean;
  /** The timeout of the call has passed. */
  readonly isTimeout: boolean;

  constructor(address: string, message: string, details: { readonly error?: unknown } = {}) {
    super(`${address}: ${message}`, details.error === undefined ? undefined : { cause: details.error });
    this.address = address;
    const error = details.error;
    const metadata = isServiceError(error) ? error.metadata : undefined;
    this.code = statusCodeOf(metadata?.get(CODE_TRAILER)[0]);
    this.denial = this.code === 'FORBIDDEN' ? (DENIALS[numberIn(metadata, DENIAL_TRAILER) ?? 0] ?? 'role') : undefined;
    this.offset = numberIn(metadata, OFFSET_TRAILER);
    this.index = numberIn(metadata, INDEX_TRAILER);
    const snapshot = { index: numberIn(metadata, SNAPSHOT_INDEX_TRAILER), offset: numberIn(metadata, SNAPSHOT_OFFSET_TRAILER) };
    this.snapshot = isSnapshotPosition(snapshot) ? snapshot : undefined;
    this.isInvalid = isServiceError(error) && error.code === status.INVALID_ARGUMENT;
    this.isUnavailable = isServiceError(error) && error.code === status.UNAVAILABLE;
    this.isTimeout = isServiceError(error) && error.code === status.DEADLINE_EXCEEDED;
  }
}

function numberIn(metadata: Metadata | undefined, trailer: string): number | undefined {
  const value = Number(metadata?.get(trailer)[0]);
  return Number.isSafeInteger(value) ? value : undefined;
}

function isSnapshotPosition(position: {
  readonly index: number | undefined;
  readonly offset: number | undefined;
}): position is SnapshotPosition {
  return position.index !== undefined && position.offset !== undefined;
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

/** Whether the node rejected this client's certificate, for this call or for all. */
export function isForbidden(cause: unknown): cause is TransportError {
  return cause instanceof TransportError && cause.code === 'FORBIDDEN';
}

/** Whether the call is closed to a scoped caller. The node is healthy, and every other node would refuse it too. */
export function isDenied(cause: unknown): cause is TransportError {
  return cause instanceof TransportError && isOutOfScope(cause);
}

/** Wraps the failure of a call in a TransportError for this address. */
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
  | 'activity'
  | 'digestAt'
  | 'readState'
  | 'readAccounts'
  | 'takeSnapshot'
  | 'transferLeadership'
  | 'changeMembers'
  | 'finalizeUpgrade'
  | 'replay'
  | 'listSnapshots'
  | 'verifySnapshots';
/** Server streams that respond to one request and then end. */
export type DownloadMethod = 'fetchSnapshot' | 'readEntries' | 'scanAccounts';

export interface Download {
  readonly stream: ClientReadableStream<Buffer>;
  /** Counts every received byte, including those of an incomplete message. */
  bytesReceived(): number;
}

export interface UnaryOptions {
  readonly timeoutMs: number;
  readonly signal?: Cancellation | undefined;
}

/** The route to one node behind a load balancer; balancer.ts implements it. */
export interface Via {
  readonly node: string;
  readonly balancer: {
    unary(node: string, method: UnaryMethod, request: Buffer, options: UnaryOptions): Promise<Buffer>;
    take(node: string): CallSlot;
  };
}

export class NodeConnection {
  readonly address: string;
  /** Milliseconds on the monotonic clock. */
  readonly createdAt = performance.now();
  /** The id of the node that last responded on this connection. */
  node: string | undefined;
  /** The last call failed without a response. */
  isFailing = false;
  /** The cause of that failure. */
  failure: unknown;
  /** When a node of another cluster first responded here, in milliseconds on the monotonic clock. */
  foreignSince: number | undefined;
  /** A Describe has failed since the last response. Unlike `isFailing`, a slow read does not set it. */
  isUnresponsive = false;
  /** The fastest response to Describe since one timed out, or 0. */
  roundTripMs = 0;
  readonly #via: Via | undefined;
  readonly #calls: Channels;
  /** Long-lived streams use a separate pool, so that submits never queue behind them. */
  readonly #streams: Channels;
  readonly #credentials: ChannelCredentials | undefined;
  /** The connection of the last finished download, kept for the next one. */
  #idleDownloadChannel: DownloadChannel | undefined;
  #isClosed = false;

  /** Without `credentials`, connections are plaintext. Without `via`, calls go to whichever node is at the address. */
  constructor(address: string, credentials?: ChannelCredentials, via?: Via, clientOptions: ClientOptions = {}) {
    this.address = address;
    this.#credentials = credentials;
    this.#via = via;
    const options = { ...CHANNEL_OPTIONS, ...clientOptions };
    this.#calls = new Channels(address, options, undefined, credentials);
    this.#streams = new Channels(address, options, undefined, credentials);
  }

  /** The node that this connection searches for behind a load balancer; `undefined` for a direct connection. */
  get targetNode(): string | undefined {
    return this.#via?.node;
  }

  /** Sends one call. Rejects with TransportError, including on abort and timeout. */
  async unary(method: UnaryMethod, request: Buffer, options: UnaryOptions): Promise<Buffer> {
    const { address } = this;
    const { timeoutMs, signal } = options;
    if (signal?.aborted) throw new TransportError(address, 'the call was aborted', { error: signal.reason });
    try {
      const response = await (this.#via?.balancer.unary(this.#via.node, method, request, options) ??
        sendUnary(this.#calls.take(), { address, method, request, timeoutMs, signal }));
      this.isFailing = false;
      return response;
    } catch (error) {
      if (!signal?.aborted && !isDenied(error)) this.isFailing = true;
      throw error;
    }
  }

  openSubmit(): ClientDuplexStream<Buffer, Buffer> {
    const { path, requestSerialize } = ledgerService.submit;
    const slot = this.#take(this.#calls);
    const metadata = new Metadata();
    metadata.set(ACCEPTS_METADATA.key, ACCEPTS_METADATA.value);
    return releaseOnEnd(slot, slot.client.makeBidiStreamRequest(path, requestSerialize, trackMessages(slot), metadata));
  }

  openReading(method: 'tail', request: Buffer): ClientReadableStream<Buffer> {
    const { path, requestSerialize } = ledgerService[method];
    const slot = this.#take(this.#streams);
    return releaseOnEnd(slot, slot.client.makeServerStreamRequest(path, requestSerialize, trackMessages(slot), request));
  }

  /**
   * Starts a download. Except for scans and behind a load balancer, it gets a dedicated connection, for which
   * `windowBytes` replaces the default flow-control window. Throws after `close`.
   */
  openDownload(method: DownloadMethod, request: Buffer, windowBytes = FLOW_CONTROL_WINDOW_BYTES): Download {
    if (this.#isClosed) throw new Error('the connection was closed');
    // Most scans are short, and a service runs many at once: a connection for each would cost more than the scan.
    if (this.#via !== undefined || method === 'scanAccounts') return downloadOn(this.#take(this.#streams), method, request);
    const isReusable = windowBytes === FLOW_CONTROL_WINDOW_BYTES;
    const idle = isReusable ? this.#idleDownloadChannel : undefined;
    if (idle !== undefined) this.#idleDownloadChannel = undefined;
    const options = { ...this.#calls.options, 'grpc.keepalive_time_ms': -1, 'grpc-node.flow_control_window': windowBytes };
    const channel = idle ?? new DownloadChannel(this.address, options, this.#credentials);
    const { path, requestSerialize } = ledgerService[method];
    const stream = channel.client.makeServerStreamRequest(path, requestSerialize, (bytes: Buffer) => bytes, request);
    stream.once('status', ({ code }: StatusObject) => {
      if (code === status.OK && isReusable && !this.#isClosed && this.#idleDownloadChannel === undefined)
        this.#idleDownloadChannel = channel;
      else channel.close();
    });
    holdOneMessage(stream);
    return { stream, bytesReceived: () => channel.bytesReceived };
  }

  #take(direct: Channels): CallSlot {
    return this.#via?.balancer.take(this.#via.node) ?? direct.take();
  }

  close(): void {
    this.#isClosed = true;
    this.#idleDownloadChannel?.close();
    this.#calls.close();
    this.#streams.close();
  }
}

interface UnaryCall extends UnaryOptions {
  readonly address: string;
  readonly method: UnaryMethod;
  readonly request: Buffer;
}

/** Like `sendCall`, but frequent small reads share a stream. */
export async function sendUnary(slot: CallSlot, call: UnaryCall): Promise<Buffer> {
  const streamed = isSmallRead(call) && !call.signal?.aborted ? slot.reads.maybeRead(call) : undefined;
  if (streamed === undefined) return sendCall(slot, call);
  const end = performance.now() + call.timeoutMs;
  const result = await streamed;
  if (result === undefined) return sendCall(slot, { ...call, timeoutMs: end - performance.now() });
  if (result instanceof Error) {
    slot.release(result.code);
    throw transportError(call.address, result);
  }
  slot.onMessage(result);
  slot.release(status.OK);
  return result;
}

/** Sends one call on the slot, and then releases the slot. Rejects with TransportError. */
export function sendCall(slot: CallSlot, call: UnaryCall): Promise<Buffer> {
  const { address, method, request, timeoutMs, signal } = call;
  const { path, requestSerialize } = ledgerService[method];
  return new Promise((resolve, reject) => {
    const options = { deadline: Date.now() + Math.max(1, timeoutMs) };
    const onAnswer = (error: ServiceError | null, response?: Buffer): void => {
      slot.release(error?.code ?? status.OK);
      signal?.removeEventListener('abort', onAbort);
      if (error === null && response !== undefined) resolve(response);
      else reject(transportError(address, error));
    };
    const sent = slot.client.makeUnaryRequest(path, requestSerialize, trackMessages(slot), request, new Metadata(), options, onAnswer);
    const onAbort = (): void => sent.cancel();
    if (signal?.aborted) onAbort();
    else signal?.addEventListener('abort', onAbort);
  });
}

/** Downloads on an existing connection, because behind a load balancer a new one could reach any node. */
function downloadOn(slot: CallSlot, method: DownloadMethod, request: Buffer): Download {
  const { path, requestSerialize } = ledgerService[method];
  let bytesReceived = 0;
  const count = (bytes: Buffer): Buffer => {
    bytesReceived += bytes.length;
    slot.onMessage(bytes);
    return bytes;
  };
  const stream = releaseOnEnd(slot, slot.client.makeServerStreamRequest(path, requestSerialize, count, request));
  return { stream, bytesReceived: () => bytesReceived };
}

/** A pass-through deserializer that reports each message to the slot. */
function trackMessages(slot: CallSlot): (bytes: Buffer) => Buffer {
  return (bytes) => {
    slot.onMessage(bytes);
    return bytes;
  };
}

function releaseOnEnd<T extends ClientReadableStream<Buffer> | ClientDuplexStream<Buffer, Buffer>>(slot: CallSlot, stream: T): T {
  stream.once('status', ({ code }: StatusObject) => slot.release(code));
  holdOneMessage(stream);
  return stream;
}
