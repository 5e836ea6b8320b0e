// The peer port. It always replies to introductions, and after bootstrap also accepts streams and requests from other
// nodes. The hello determines whether a stream is accepted, and every message must come from the node that it names. A
// protocol violation closes only that stream, and both sides log the reason.

import type { Socket } from 'node:net';
import type { Server, ServerCredentials, sendUnaryData } from '@grpc/grpc-js';
import { highestFormat, type LocalFormat } from '../../consensus/ports/cluster-format.ts';
import type { PeerRequestHandler } from '../../consensus/ports/peer-requests.ts';
import {
  PEER_FRAME_BYTES_MAX,
  PEER_REFUSALS_LOGGED_MAX,
  PEER_REQUESTS_PENDING_MAX,
  SERVER_CLOSE_MS,
} from '../../consensus/vocabulary/limits.ts';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { PortLimit } from '../connection-limit.ts';
import type { LaneName, LogRpc, PeerRefusal } from '../events.ts';
import { safeText } from '../safe-status.ts';
import { createServer, listen, PortCredentials, shutDown } from '../server-options.ts';
import { type CertifiedCall, certificateMismatch } from '../tls/node-name.ts';
import { type FrameTransport, IncomingStream } from './incoming-stream.ts';
import { checkHello, checkStreamStart, type HelloVerdict, type MembershipContext, type RollbackContext } from './peer-admission.ts';
import { type AskReply, decodeAsk, encodeAskReply } from './peer-requests-codec.ts';
import { servePeerRequest } from './peer-responses.ts';
import {
  decodeIntroduction,
  dedupKeyOf,
  encodeIntroduceReply,
  type IntroduceReply,
  type Introduction,
  type PeerHello,
  peerService,
  protocolRefusal,
  protocolsOf,
  type StreamStart,
} from './peer-service.ts';
import { acceptPipes } from './pipe-port.ts';
import { ProtocolError } from './wire-numbers.ts';

export interface PeerServerOptions {
  /** The host:port to listen on. Port 0 selects a free port. */
  readonly address: string;
  readonly credentials: ServerCredentials;
  readonly portLimit?: PortLimit;
  readonly log: LogRpc;
  /** Replies to an introduction, before and after bootstrap. */
  readonly introduce: (introduction: Introduction) => IntroduceReply;
  /** Describes what bootstrap is waiting for. Included in the refusal of peers that dial too early. */
  readonly waitingFor: () => string;
  /** Upgraded when a member reports a higher format. If omitted, the node stays at format 1. */
  readonly format?: LocalFormat | undefined;
}

/** What a bootstrapped node provides to authorize and handle streams and requests. */
export interface ServedNode extends MembershipContext, RollbackContext {
  /** Receives the messages of accepted peers, in order within each stream. An exception is a programming error. */
  readonly receive: (from: NodeId, message: PeerMessage) => void;
  /** Called when a peer's stream is accepted. */
  readonly onAccepted: (hello: PeerHello) => void;
  /** Called when the accepted peer is not in the member list. Replies go to the addresses in its hello. */
  readonly onUnknownPeer: (hello: PeerHello) => void;
  /** Called when the last stream of a peer that is not in the member list has closed. */
  readonly onUnknownPeerGone: (hello: PeerHello) => void;
  /** Serves the requests of accepted peers for partitions 1 to `partitions`, even before they take part in Raft. */
  readonly answers?: { readonly partitions: number; readonly handler: PeerRequestHandler };
}

interface UnaryCall extends CertifiedCall {
  readonly request: Buffer;
  getPeer(): string;
}

export class PeerServer {
  readonly #server: Server;
  readonly #options: PeerServerOptions;
  readonly #streams = new Map<string, IncomingStream>();
  readonly #loggedRefusals = new Map<string, string>();
  /** Peers that were not in the member list when they were accepted, with the hello of their latest stream. */
  readonly #unknownPeers = new Map<NodeId, PeerHello>();
  #served: ServedNode | undefined;
  #pendingRequests = 0;
  #port = 0;

  private constructor(server: Server, options: PeerServerOptions) {
    this.#server = server;
    this.#options = options;
  }

  /** Starts listening. Until `serve`, it only replies to introductions. Throws `ListenError`. */
  static async listen(options: PeerServerOptions): Promise<PeerServer> {
    const server = createServer(PEER_FRAME_BYTES_MAX, {
      portLimit: options.portLimit,
      watch: (http2Server, credentials) => {
        const isNode = (socket: Socket): boolean => !(credentials instanceof PortCredentials) || credentials.isNode(socket);
        acceptPipes(http2Server, isNode, (lane, transport, socket) => {
          // A pipe counts as one call that lasts as long as its connection.
          options.portLimit?.callsOf(socket)();
          peerServer.#open(lane, transport);
        });
      },
    });
    const peerServer = new PeerServer(server, options);
    server.addService(peerService, {
      introduce: (call: UnaryCall, callback: sendUnaryData<Buffer>) => {
        callback(null, encodeIntroduceReply(peerServer.#introduce(call)));
      },
      ask: (call: UnaryCall, callback: sendUnaryData<Buffer>) => {
        void peerServer.#answer(call).then((reply) => callback(null, reply));
      },
    });
    peerServer.#port = await listen(server, options.address, options.credentials);
    return peerServer;
  }

  get port(): number {
    return this.#port;
  }

  /** Starts accepting the streams and requests of other members. Call it only once. */
  serve(served: ServedNode): void {
    this.#served = served;
  }

  /**
   * Call this when the members or the format have changed. Rechecks all open streams, and closes those that now fail.
   */
  membersChanged(): void {
    for (const stream of [...this.#streams.values()]) {
      const { hello } = stream;
      const verdict = hello === undefined ? undefined : this.#checkPeer(hello);
      if (verdict?.kind === 'refused') stream.end(verdict.refusal);
      else if (hello !== undefined && verdict?.isUnknownPeer === true) this.#addUnknownPeer(hello);
    }
  }

  /** The version of each peer with an open stream. */
  versions(): (string | undefined)[] {
    const hellos = [...this.#streams.values()].flatMap(({ hello }) => hello ?? []);
    return [...new Map(hellos.map(({ node, version }) => [node, version])).values()];
  }

  isConnected(node: NodeId): boolean {
    return [...this.#streams.values()].some(({ hello }) => hello?.node === node);
  }

  /** Ends all streams and stops listening. */
  async close(): Promise<void> {
    for (const stream of this.#streams.values()) stream.end({ code: 'REPLACED', detail: 'the node is shutting down' });
    await shutDown(this.#server, SERVER_CLOSE_MS);
  }

  #introduce(call: UnaryCall): IntroduceReply {
    const remote = call.getPeer();
    let introduction: Introduction;
    try {
      introduction = decodeIntroduction(call.request);
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause;
      const refusal: PeerRefusal = { code: 'MALFORMED', detail: `the introduction cannot be read: ${cause.message}` };
      this.#logRefusal('?', remote, refusal);
      return { kind: 'refused', refusal };
    }
    const refusal = refusalByCertificate(call, introduction.hello.node) ?? protocolRefusal(introduction, this.#options.format);
    if (refusal === undefined) return this.#options.introduce(introduction);
    this.#logRefusal(introduction.hello.node, remote, refusal);
    return { kind: 'refused', refusal };
  }

  /** Never rejects. A request has no side effects, so its failure must not stop the node. */
  async #answer(call: UnaryCall): Promise<Buffer> {
    const remote = call.getPeer();
    try {
      return encodeAskReply(await this.#ask(call, remote));
    } catch (cause) {
      const detail = safeText(`the node failed to serve a request: ${messageOf(cause)}`);
      this.#logRefusal('?', remote, { code: 'MALFORMED', detail });
      return encodeAskReply({ kind: 'failed', detail });
    }
  }

  /** Rejects only on a programming error. */
  async #ask(call: UnaryCall, remote: string): Promise<AskReply> {
    let request: ReturnType<typeof decodeAsk>;
    try {
      request = decodeAsk(call.request);
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause;
      return this.#refuseRequest('?', remote, { code: 'MALFORMED', detail: `the request cannot be read: ${cause.message}` });
    }
    const { hello, question } = request;
    const mismatch = refusalByCertificate(call, hello.node);
    if (mismatch !== undefined) return this.#refuseRequest(hello.node, remote, mismatch);
    const verdict = this.#checkPeer(hello);
    if (verdict.kind === 'refused') return this.#refuseRequest(hello.node, remote, verdict.refusal);
    const answers = this.#served?.answers;
    if (answers === undefined) return { kind: 'failed', detail: 'the node does not serve requests yet' };
    if (question.partition > answers.partitions) {
      const detail = `partition ${question.partition} of ${answers.partitions}`;
      return this.#refuseRequest(hello.node, remote, { code: 'MALFORMED', detail });
    }
    if (this.#pendingRequests >= PEER_REQUESTS_PENDING_MAX) {
      return { kind: 'failed', detail: `the node is already serving ${PEER_REQUESTS_PENDING_MAX} requests` };
    }
    this.#pendingRequests++;
    try {
      const reply = await servePeerRequest(question, answers.handler);
      // Checked last, because this node may have raised its format while it was preparing the response.
      const { protocolMin } = protocolsOf(this.#options.format);
      if (hello.protocolMin >= protocolMin) return reply;
      return {
        kind: 'refused',
        refusal: { code: 'FORMING', detail: `${hello.node} has not switched to cluster format ${protocolMin} yet` },
      };
    } finally {
      this.#pendingRequests--;
    }
  }

  #refuseRequest(node: string, remote: string, refusal: PeerRefusal): AskReply {
    if (refusal.code !== 'FORMING') this.#logRefusal(node, remote, refusal);
    return { kind: 'refused', refusal };
  }

  #open(lane: LaneName, transport: FrameTransport): void {
    const stream = new IncomingStream(transport, {
      accept: (start) => refusalByCertificate(transport, start.hello.node) ?? this.#accept(lane, start, stream),
      message: (from, message) => this.#served?.receive(from, message),
      ended: (hello, refusal) => this.#handleEnded(lane, hello, stream, refusal),
    });
  }

  /** Returns the refusal, or accepts the stream, which replaces any older one of the same node and lane. */
  #accept(lane: LaneName, start: StreamStart, stream: IncomingStream): PeerRefusal | undefined {
    const { hello } = start;
    const verdict = this.#checkPeer(hello);
    if (verdict.kind === 'refused') return verdict.refusal;
    const refusal = this.#served === undefined ? undefined : checkStreamStart(start, this.#served);
    if (refusal !== undefined) return refusal;
    const key = `${lane} ${hello.node}`;
    const older = this.#streams.get(key);
    this.#streams.set(key, stream);
    older?.end(REPLACED_BY_NEWER);
    this.#loggedRefusals.delete(refusalKey(hello.node, stream.remote));
    this.#options.log({ kind: 'peer-accepted', node: hello.node, lane, remote: stream.remote, version: hello.version });
    if (verdict.isUnknownPeer) this.#addUnknownPeer(hello);
    this.#served?.onAccepted(hello);
    return undefined;
  }

  /** Decides whether to accept the sender of this hello. */
  #checkPeer(hello: PeerHello): HelloVerdict {
    const { format, waitingFor } = this.#options;
    if (this.#served === undefined) return tryAgain(`the node is not part of a cluster yet: waiting for ${waitingFor()}`);
    const verdict = checkHello(hello, this.#served, format);
    if (verdict.kind === 'refused' || format === undefined || hello.protocolMin <= format.current) return verdict;
    // Data of a higher format is refused until the data directory is marked with it. If that fails, the error is
    // logged, and the peer's next attempt triggers a retry.
    format.raise(highestFormat(hello.protocolMin), `${hello.node} has format ${hello.protocolMin}`).catch(() => undefined);
    return tryAgain(`the node is switching to cluster format ${hello.protocolMin}`);
  }

  #handleEnded(lane: LaneName, hello: PeerHello | undefined, stream: IncomingStream, refusal: PeerRefusal | undefined): void {
    const key = `${lane} ${hello?.node ?? ''}`;
    if (this.#streams.get(key) === stream) this.#streams.delete(key);
    if (hello !== undefined) this.#maybeRemoveUnknownPeer(hello);
    if (refusal === undefined || refusal.code === 'REPLACED' || refusal.code === 'FORMING') return;
    this.#logRefusal(hello?.node ?? '?', stream.remote, refusal);
  }

  #addUnknownPeer(unknownPeer: PeerHello): void {
    this.#unknownPeers.set(unknownPeer.node, unknownPeer);
    this.#served?.onUnknownPeer(unknownPeer);
  }

  #maybeRemoveUnknownPeer({ node }: PeerHello): void {
    const unknownPeer = this.#unknownPeers.get(node);
    if (unknownPeer === undefined || [...this.#streams.values()].some(({ hello }) => hello?.node === node)) return;
    this.#unknownPeers.delete(node);
    this.#served?.onUnknownPeerGone(unknownPeer);
  }

  /** Logs a refusal only when its reason changes for this claimed id and host, not on every attempt. */
  #logRefusal(node: string, remote: string, refusal: PeerRefusal): void {
    const key = refusalKey(node, remote);
    if (this.#loggedRefusals.get(key) === dedupKeyOf(refusal)) return;
    if (this.#loggedRefusals.size >= PEER_REFUSALS_LOGGED_MAX) this.#loggedRefusals.clear();
    this.#loggedRefusals.set(key, dedupKeyOf(refusal));
    this.#options.log({ kind: 'peer-refused', node, remote, refusal });
  }
}

function tryAgain(detail: string): HelloVerdict {
  return { kind: 'refused', refusal: { code: 'FORMING', detail } };
}

/** With TLS, the id that a peer claims must match its certificate. */
function refusalByCertificate(call: CertifiedCall, node: string): PeerRefusal | undefined {
  const detail = certificateMismatch(call, node);
  return detail === undefined ? undefined : { code: 'UNKNOWN_NODE', detail };
}

const REPLACED_BY_NEWER: PeerRefusal = { code: 'REPLACED', detail: 'a newer stream of the same node replaced this one' };

/** The key is the node and the host, because the port changes with every attempt. */
function refusalKey(node: string, remote: string): string {
  return `${node} ${remote.replace(/:\d+$/, '')}`;
}
