// Keeps a node's peer connections in sync with the membership: which nodes it dials, how it identifies itself, whose
// streams it accepts, and when it concludes that it was removed.
import { randomBytes } from 'node:crypto';
import type { ChannelCredentials } from '@grpc/grpc-js';
import { RemovalDetector, type RemovalOptions } from '../../consensus/node/membership/removal.ts';
import type { Node } from '../../consensus/node/node.ts';
import type { LogEnds } from '../../consensus/ports/log-ends.ts';
import type { MembersView } from '../../consensus/ports/members-view.ts';
import { genesisMembership } from '../../consensus/ports/membership.ts';
import type { Genesis, Member, NodeId } from '../../consensus/vocabulary/types.ts';
import type { DataDirectory } from '../../log/data-directory.ts';
import type { LogRpc } from '../../rpc/events.ts';
import { PeerDirectory } from '../../rpc/peers/peer-directory.ts';
import { GrpcPeerRequests } from '../../rpc/peers/peer-requests.ts';
import type { PeerServer } from '../../rpc/peers/peer-server.ts';
import type { OwnMembership } from '../../rpc/peers/peer-service.ts';
import { type PeerTransportOptions, PipePeerTransport } from '../../rpc/peers/peer-transport.ts';
import type { NodeFormat } from './node-format.ts';

export interface PeersOptions {
  readonly id: NodeId;
  readonly genesis: Genesis;
  readonly directory: Pick<DataDirectory, 'identity' | 'joined'>;
  readonly format: NodeFormat;
  readonly introducer: PeerTransportOptions['introducer'];
  readonly credentials: ChannelCredentials;
  readonly log: LogRpc;
  /** Called when messages to `node` were lost. */
  readonly unreachable: (node: NodeId) => void;
  readonly onRemoved: RemovalOptions['onRemoved'];
  /** Called when peer `by` reports that this node has lost entries that it had acknowledged. */
  readonly onRolledBack: (by: NodeId, detail: string) => void;
}

/** After `logsOpen`, dials the members recorded in the data directory. After `serve`, dials the current members. */
export class Peers {
  readonly requests: GrpcPeerRequests;
  readonly transport: PipePeerTransport;
  readonly #options: PeersOptions;
  readonly #peerList: PeerDirectory;
  #view: () => MembersView;
  readonly #runId: string;
  #logEnds: (() => readonly number[]) | undefined;
  #server: PeerServer | undefined;

  constructor(options: PeersOptions) {
    const { id, genesis, directory, format, credentials, unreachable, onRemoved, onRolledBack } = options;
    const membership = directory.joined?.membership ?? genesisMembership(genesis, 1);
    const before: MembersView = { members: membership.members, appliedIndex: 0 };
    this.#options = options;
    this.#view = () => before;
    const removal = new RemovalDetector({ others: () => this.#others().map((member) => member.id), onRemoved });
    this.#peerList = new PeerDirectory(id, membership.members);
    const dialing = {
      directory: this.#peerList,
      credentials,
      clusterId: genesis.clusterId,
      id,
      incarnation: directory.identity.incarnation,
      own: () => this.#own(),
      format,
    };
    this.requests = new GrpcPeerRequests(dialing);
    this.#runId = randomBytes(8).toString('hex');
    this.transport = new PipePeerTransport({
      ...dialing,
      introducer: options.introducer,
      logEnds: () => this.#ownLogEnds(),
      log: (event) => {
        if (event.kind === 'peer-connected') removal.clearRejection(event.node);
        options.log(event);
      },
      unreachable,
      removed: (by, detail) => removal.recordRejection(by, detail),
      rolledBack: onRolledBack,
    });
    // Replaces the streams that announced a lower format, and closes those of nodes that lack the new one.
    format.onRaised(() => this.membersChanged());
  }

  /** Called once, when all logs are open. Starts dialing while this node is still applying its entries. */
  logsOpen(logEnds: () => readonly number[]): void {
    this.#logEnds = logEnds;
    // Dialing is deferred until now, because each stream starts with the last index of every log.
    this.transport.dial();
  }

  #ownLogEnds(): LogEnds {
    if (this.#logEnds === undefined) throw new Error('the logs must be open before peers are dialed');
    return { run: this.#runId, indexes: this.#logEnds() };
  }

  /** Called once. Routes the streams and requests of `server` to `node`, and starts dialing that node's member list. */
  serve(server: PeerServer, node: Node): void {
    const { id, genesis } = this.#options;
    this.#view = () => node.membersView();
    this.#server = server;
    server.serve({
      clusterId: genesis.clusterId,
      id,
      view: this.#view,
      partitions: genesis.partitions,
      findRollback: (other, ends) => node.checkPeerLogs(other, ends),
      receive: (from, message) => node.receive(from, message),
      onAccepted: (hello) => {
        this.#peerList.noteAddress(hello);
        this.transport.resetBackoff(hello.node);
      },
      onUnknownPeer: (hello) => this.#peerList.addUnknownPeer(hello),
      onUnknownPeerGone: (hello) => this.#peerList.removeUnknownPeer(hello),
      answers: { partitions: genesis.partitions, handler: node },
    });
    this.membersChanged();
  }

  /**
   * Applies a new member list. Members are added before others are dropped, so an unknown peer that has become a member
   * keeps its connection.
   */
  membersChanged(): void {
    this.#peerList.setMembers(this.#view().members);
    this.#server?.membersChanged();
  }

  #others(): readonly Member[] {
    return this.#view().members.filter(({ id }) => id !== this.#options.id);
  }

  /**
   * This node's entry in the current member list, or else in the membership with which it joined, or in the genesis.
   */
  #own(): OwnMembership {
    const { id, genesis, directory } = this.#options;
    const { incarnation } = directory.identity;
    const known = [this.#view().members, directory.joined?.membership.members ?? [], genesisMembership(genesis, 1).members].flat();
    const own = known.find((member) => member.id === id && member.incarnation === incarnation);
    if (own === undefined) throw new Error('this node must be in its genesis or in the membership that it joined with');
    return { memberSince: own.memberSince, peerAddress: own.peerAddress, clientAddress: own.clientAddress };
  }
}
