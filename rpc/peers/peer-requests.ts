// Implements `PeerRequests` over gRPC, with one call per request. Queries and transfers to a peer use separate
// connections, so that a query never waits behind megabytes of data. The server side is in peer-server.ts.

import { type ChannelCredentials, status as Status } from '@grpc/grpc-js';
import type { KeyPage, KeyRange } from '../../consensus/ports/key-transfer.ts';
import type { PeerLogEnd, PeerRequests, SnapshotBytesRequest } from '../../consensus/ports/peer-requests.ts';
import { PEER_REQUEST_TIMEOUT_MS } from '../../consensus/vocabulary/limits.ts';
import type { DamagedCopy, EntryBody, NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { GrpcFailure } from './grpc-connection.ts';
import { isSamePeer, type Peer, type PeerDirectory } from './peer-directory.ts';
import { type AskReply, decodeAskReply, encodeAsk, type PeerRequest, type PeerResponse } from './peer-requests-codec.ts';
import { type DialingNode, helloOf } from './peer-service.ts';
import { RequestChannel, type RequestKind } from './request-channel.ts';
import { ProtocolError } from './wire-numbers.ts';

/**
 * `UNREACHABLE`: no node is reachable at the address. `TIMEOUT`: no response, or a transfer made no progress.
 * `REFUSED`: the peer does not accept this node. `FAILED`: it could not serve the request. `MALFORMED`: its response
 * violated the protocol. `CLOSED`: this side was closed. All except `CLOSED` can be retried later.
 */
export type PeerRequestErrorCode = 'UNREACHABLE' | 'TIMEOUT' | 'REFUSED' | 'FAILED' | 'MALFORMED' | 'CLOSED';

/** A request to a peer failed. Requests have no side effects. */
export class PeerRequestError extends Error {
  override readonly name = 'PeerRequestError';
  readonly code: PeerRequestErrorCode;
  readonly node: NodeId;

  constructor(code: PeerRequestErrorCode, details: { readonly node: NodeId; readonly detail: string; readonly cause?: unknown }) {
    super(`${details.node} ${details.detail}`, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.node = details.node;
  }
}

export interface PeerRequestsOptions extends DialingNode {
  /**
   * The peers that can be queried, which may include a leader that is not in the member list yet. Requests in flight to
   * a removed peer run to completion.
   */
  readonly directory: PeerDirectory;
  readonly credentials: ChannelCredentials;
  /** Overrides `PEER_REQUEST_TIMEOUT_MS`. */
  readonly timeoutMs?: number;
}

/** The requests whose replies can be large. */
const TRANSFERS: ReadonlySet<PeerRequest['kind']> = new Set(['entries', 'damaged-copy', 'snapshot-bytes', 'keys']);

type PeerChannels = { readonly peer: Peer } & Readonly<Record<RequestKind, RequestChannel>>;

/** The client for peer requests. All calls reject with `PeerRequestError` on failure. */
export class GrpcPeerRequests implements PeerRequests {
  readonly #options: PeerRequestsOptions;
  readonly #channels = new Map<NodeId, PeerChannels>();
  /** Channels to former addresses that still had calls in flight. */
  #retired: RequestChannel[] = [];
  #isClosed = false;

  constructor(options: PeerRequestsOptions) {
    this.#options = options;
    options.directory.subscribe(() => this.#retireStaleChannels());
  }

  async logEnd(node: NodeId, partition: number): Promise<PeerLogEnd> {
    return (await this.#ask(node, { kind: 'log-end', partition })).logEnd;
  }

  async entries(
    node: NodeId,
    request: { readonly partition: number; readonly from: number; readonly to: number; readonly bytesMax: number },
  ): Promise<readonly EntryBody[]> {
    return (await this.#ask(node, { kind: 'entries', ...request })).entries;
  }

  async damagedCopy(node: NodeId, request: { readonly partition: number; readonly index: number }): Promise<DamagedCopy | undefined> {
    return (await this.#ask(node, { kind: 'damaged-copy', ...request })).copy;
  }

  async committedOffset(node: NodeId, partition: number): Promise<number | undefined> {
    return (await this.#ask(node, { kind: 'committed-offset', partition })).offset;
  }

  async snapshots(node: NodeId, partition: number, kind?: 'thin'): Promise<readonly SnapshotInfo[]> {
    return (await this.#ask(node, { kind: 'snapshots', partition, ...(kind === 'thin' ? { isThin: true } : {}) })).snapshots;
  }

  async keys(node: NodeId, request: KeyRange & { readonly partition: number }): Promise<KeyPage> {
    return (await this.#ask(node, { kind: 'keys', ...request })).page;
  }

  async snapshotBytes(node: NodeId, request: SnapshotBytesRequest & { readonly partition: number }): Promise<Uint8Array> {
    return (await this.#ask(node, { kind: 'snapshot-bytes', ...request })).bytes;
  }

  /** Rejects the requests in flight with `CLOSED`. Idempotent. */
  close(): void {
    this.#isClosed = true;
    for (const node of [...this.#channels.keys()]) this.#retire(node);
    for (const channel of this.#retired.splice(0)) channel.close();
  }

  async #ask<Request extends PeerRequest>(
    node: NodeId,
    request: Request,
  ): Promise<Extract<PeerResponse, { readonly kind: Request['kind'] }>> {
    return unwrapReply(node, await this.#reply(node, request)) as Extract<PeerResponse, { readonly kind: Request['kind'] }>;
  }

  async #reply(node: NodeId, request: PeerRequest): Promise<AskReply> {
    const bytes = await this.#call(node, request);
    try {
      return decodeAskReply(bytes, request);
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause;
      throw new PeerRequestError('MALFORMED', { node, detail: `sent a malformed reply: ${cause.message}`, cause });
    }
  }

  async #call(node: NodeId, request: PeerRequest): Promise<Buffer> {
    const channels = this.#channelsOf(node);
    const channel = channels[TRANSFERS.has(request.kind) ? 'transfer' : 'query'];
    try {
      return await channel.call(encodeAsk(helloOf(this.#options, node), request));
    } catch (error) {
      throw error instanceof GrpcFailure ? this.#failureOf(channels.peer, error) : error;
    }
  }

  /** Throws `PeerRequestError`. */
  #channelsOf(node: NodeId): PeerChannels {
    if (this.#isClosed) throw new PeerRequestError('CLOSED', { node, detail: 'was not queried, because this node is shutting down' });
    const known = this.#channels.get(node);
    if (known !== undefined) return known;
    const { directory, credentials, timeoutMs = PEER_REQUEST_TIMEOUT_MS } = this.#options;
    const peer = directory.peers().get(node);
    if (peer === undefined) throw new PeerRequestError('UNREACHABLE', { node, detail: 'is not another node of this cluster' });
    const channelFor = (kind: RequestKind) => new RequestChannel({ address: peer.peerAddress, to: node, credentials }, { kind, timeoutMs });
    const channels = { peer, query: channelFor('query'), transfer: channelFor('transfer') };
    this.#channels.set(node, channels);
    return channels;
  }

  #failureOf({ id: node, peerAddress: address }: Peer, error: GrpcFailure): PeerRequestError {
    if (this.#isClosed) return new PeerRequestError('CLOSED', { node, detail: 'was not queried, because this node is shutting down' });
    if (error.code === Status.DEADLINE_EXCEEDED) {
      return new PeerRequestError('TIMEOUT', { node, detail: `did not respond at ${address} within ${error.message}`, cause: error });
    }
    if (error.code === Status.RESOURCE_EXHAUSTED) {
      return new PeerRequestError('MALFORMED', { node, detail: `sent a reply that is too large: ${error.message}`, cause: error });
    }
    return new PeerRequestError('UNREACHABLE', { node, detail: `cannot be reached at ${address}: ${error.message}`, cause: error });
  }

  /** Closes the connections to nodes that were removed or changed their address. */
  #retireStaleChannels(): void {
    const peers = this.#options.directory.peers();
    for (const [node, { peer }] of [...this.#channels]) {
      const now = peers.get(node);
      if (now === undefined || !isSamePeer(now, peer)) this.#retire(node);
    }
  }

  #retire(node: NodeId): void {
    const channels = this.#channels.get(node);
    if (channels === undefined) return;
    this.#channels.delete(node);
    channels.query.retire();
    channels.transfer.retire();
    this.#retired = [...this.#retired, channels.query, channels.transfer].filter(({ isIdle }) => !isIdle);
  }
}

/** Unwraps a successful reply. Throws `PeerRequestError` for a refusal or failure. */
function unwrapReply(node: NodeId, reply: AskReply): PeerResponse {
  if (reply.kind === 'refused') throw new PeerRequestError('REFUSED', { node, detail: `refuses this node: ${reply.refusal.detail}` });
  if (reply.kind === 'failed') throw new PeerRequestError('FAILED', { node, detail: `cannot serve the request: ${reply.detail}` });
  return reply;
}
