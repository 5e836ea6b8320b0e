// The port `PeerRequests` over gRPC, with one call for each request. Queries and transfers to a peer use separate
// connections, so that a query never waits behind megabytes. peer-server.ts has the answering side.

import { type ChannelCredentials, status as Status } from '@grpc/grpc-js';
import type { PeerLogEnd, PeerRequests } from '../../consensus/ports/peer-requests.ts';
import { PEER_REQUEST_TIMEOUT_MS } from '../../consensus/vocabulary/limits.ts';
import type { DamagedCopy, EntryBody, NodeId, SnapshotInfo } from '../../consensus/vocabulary/types.ts';
import { GrpcFailure } from './grpc-connection.ts';
import { isSamePeer, type Peer, type PeerBook } from './peer-book.ts';
import { type AskReply, decodeAskReply, encodeAsk, type PeerAnswer, type PeerQuestion } from './peer-requests-codec.ts';
import { type DialingNode, helloOf } from './peer-service.ts';
import { RequestChannel, type RequestKind } from './request-channel.ts';
import { ProtocolError } from './wire-numbers.ts';

/**
 * `UNREACHABLE`: no node answers there. `TIMEOUT`: no answer, or a transfer made no progress. `REFUSED`: the peer does
 * not talk to this node. `FAILED`: it could not answer. `MALFORMED`: its answer broke a rule. `CLOSED`: this side was
 * closed. After all but the last, another try later may succeed.
 */
export type PeerRequestErrorCode = 'UNREACHABLE' | 'TIMEOUT' | 'REFUSED' | 'FAILED' | 'MALFORMED' | 'CLOSED';

/** A question to a peer got no answer. It changed nothing anywhere. */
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
   * The nodes that can be asked, also a leader that the book does not name yet. If a node leaves the book, its
   * questions under way still end by themselves.
   */
  readonly book: PeerBook;
  readonly credentials: ChannelCredentials;
  /** Replaces `PEER_REQUEST_TIMEOUT_MS`. */
  readonly timeoutMs?: number;
}

/** The requests whose replies can be large. */
const TRANSFERS: ReadonlySet<PeerQuestion['kind']> = new Set(['entries', 'damaged-copy', 'snapshot-bytes']);

type PeerChannels = { readonly peer: Peer } & Readonly<Record<RequestKind, RequestChannel>>;

/** See the head of this file. All calls reject with `PeerRequestError`. */
export class GrpcPeerRequests implements PeerRequests {
  readonly #options: PeerRequestsOptions;
  readonly #channels = new Map<NodeId, PeerChannels>();
  /** Channels to former addresses that still had calls in flight. */
  #retired: RequestChannel[] = [];
  #isClosed = false;

  constructor(options: PeerRequestsOptions) {
    this.#options = options;
    options.book.follow(() => this.#follow());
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
    const reply = await this.#reply(node, { kind: 'damaged-copy', ...request });
    // A node of the release before this question existed.
    if (reply.kind === 'refused' && reply.refusal.code === 'MALFORMED') return undefined;
    const answer = answerIn(node, reply);
    return answer.kind === 'damaged-copy' ? answer.copy : undefined;
  }

  async committedOffset(node: NodeId, partition: number): Promise<number | undefined> {
    return (await this.#ask(node, { kind: 'committed-offset', partition })).offset;
  }

  async snapshots(node: NodeId, partition: number): Promise<readonly SnapshotInfo[]> {
    return (await this.#ask(node, { kind: 'snapshots', partition })).snapshots;
  }

  async snapshotBytes(
    node: NodeId,
    request: { readonly partition: number; readonly index: number; readonly position: number; readonly length: number },
  ): Promise<Uint8Array> {
    return (await this.#ask(node, { kind: 'snapshot-bytes', ...request })).bytes;
  }

  /** Ends what is under way with `CLOSED`. Idempotent. */
  close(): void {
    this.#isClosed = true;
    for (const node of [...this.#channels.keys()]) this.#retire(node);
    for (const channel of this.#retired.splice(0)) channel.close();
  }

  async #ask<Question extends PeerQuestion>(
    node: NodeId,
    question: Question,
  ): Promise<Extract<PeerAnswer, { readonly kind: Question['kind'] }>> {
    return answerIn(node, await this.#reply(node, question)) as Extract<PeerAnswer, { readonly kind: Question['kind'] }>;
  }

  async #reply(node: NodeId, question: PeerQuestion): Promise<AskReply> {
    const bytes = await this.#call(node, question);
    try {
      return decodeAskReply(bytes, question);
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause;
      throw new PeerRequestError('MALFORMED', { node, detail: `answers what cannot be read: ${cause.message}`, cause });
    }
  }

  async #call(node: NodeId, question: PeerQuestion): Promise<Buffer> {
    const channels = this.#channelsOf(node);
    const channel = channels[TRANSFERS.has(question.kind) ? 'transfer' : 'query'];
    try {
      return await channel.call(encodeAsk(helloOf(this.#options, node), question));
    } catch (error) {
      throw error instanceof GrpcFailure ? this.#failureOf(channels.peer, error) : error;
    }
  }

  /** Throws `PeerRequestError`. */
  #channelsOf(node: NodeId): PeerChannels {
    if (this.#isClosed) throw new PeerRequestError('CLOSED', { node, detail: 'was asked by a node that is shutting down' });
    const known = this.#channels.get(node);
    if (known !== undefined) return known;
    const { book, credentials, timeoutMs = PEER_REQUEST_TIMEOUT_MS } = this.#options;
    const peer = book.peers().get(node);
    if (peer === undefined) throw new PeerRequestError('UNREACHABLE', { node, detail: 'is not another node of this cluster' });
    const channelFor = (kind: RequestKind) => new RequestChannel({ address: peer.peerAddress, to: node, credentials }, { kind, timeoutMs });
    const channels = { peer, query: channelFor('query'), transfer: channelFor('transfer') };
    this.#channels.set(node, channels);
    return channels;
  }

  #failureOf({ id: node, peerAddress: address }: Peer, error: GrpcFailure): PeerRequestError {
    if (this.#isClosed) return new PeerRequestError('CLOSED', { node, detail: 'was asked by a node that is shutting down' });
    if (error.code === Status.DEADLINE_EXCEEDED) {
      return new PeerRequestError('TIMEOUT', { node, detail: `did not answer at ${address} within ${error.message}`, cause: error });
    }
    if (error.code === Status.RESOURCE_EXHAUSTED) {
      return new PeerRequestError('MALFORMED', { node, detail: `answers more than a message may hold: ${error.message}`, cause: error });
    }
    if (error.code === Status.UNIMPLEMENTED) {
      const detail = `runs at ${address} a release that does not answer questions: upgrade it`;
      return new PeerRequestError('FAILED', { node, detail, cause: error });
    }
    return new PeerRequestError('UNREACHABLE', { node, detail: `cannot be reached at ${address}: ${error.message}`, cause: error });
  }

  /** Closes connections to nodes that left the book or changed their address. */
  #follow(): void {
    const peers = this.#options.book.peers();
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

/** The answer, which must be of the kind of its question. Throws `PeerRequestError`. */
function answerIn(node: NodeId, reply: AskReply): PeerAnswer {
  if (reply.kind === 'refused') throw new PeerRequestError('REFUSED', { node, detail: `refuses this node: ${reply.refusal.detail}` });
  if (reply.kind === 'failed') throw new PeerRequestError('FAILED', { node, detail: `cannot answer: ${reply.detail}` });
  return reply;
}
