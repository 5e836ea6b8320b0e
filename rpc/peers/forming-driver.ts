// Drives bootstrapping or joining a cluster over gRPC. It introduces this node to the others until there is a genesis,
// and replies to introductions at any time. The state machine makes all decisions
// (consensus/ports/forming-protocol.ts); this file provides only timers, calls and persistence.
import type { ChannelCredentials } from '@grpc/grpc-js';
import {
  type ClusterFormat,
  highestFormat,
  type LocalFormat,
  type MemberUpgrade,
  NEWEST_CLUSTER_FORMAT,
} from '../../consensus/ports/cluster-format.ts';
import type { FormingEvent, FormingFailure, FormingInput, FormingMachine, FormingSave } from '../../consensus/ports/forming-protocol.ts';
import { genesisTextOf } from '../../consensus/ports/genesis.ts';
import type { MembershipAt } from '../../consensus/ports/members-view.ts';
import { FORMING_INTRODUCE_MS, FORMING_TICK_MS } from '../../consensus/vocabulary/limits.ts';
import type { Genesis, Member } from '../../consensus/vocabulary/types.ts';
import { GrpcConnection } from './grpc-connection.ts';
import { askAncestry, type Introducer, introduce, introduceTo, introductionOf, type NodeIdentity, probeMember } from './introduce-call.ts';
import type { IntroduceReply, Introduction, ProtocolRange } from './peer-service.ts';

/** Bootstrap cannot succeed until an operator intervenes. `message` explains what to do. */
export class FormingError extends Error {
  override readonly name = 'FormingError';
  readonly code: FormingFailure['code'] | 'CLOSED';

  constructor(code: FormingFailure['code'] | 'CLOSED', message: string) {
    super(message);
    this.code = code;
  }
}

export interface FormingDriverOptions {
  readonly machine: FormingMachine;
  /** All nodes to which the machine may introduce this node, with the ids that the machine uses for them. */
  readonly peers: readonly { readonly id: string; readonly peerAddress: string }[];
  readonly credentials: ChannelCredentials;
  /** Persists the membership through which this node joined, replacing any earlier one. Called before `saveGenesis`. */
  readonly saveJoined: (joined: MembershipAt) => Promise<void>;
  /** Persists the serialized genesis in the data directory. */
  readonly saveGenesis: (text: string) => Promise<void>;
  readonly log: (event: FormingEvent) => void;
  /** Raised to the format of the cluster before the genesis is saved. If omitted, the node stays at format 1. */
  readonly format?: LocalFormat | undefined;
  /** Replies offer its `text`. `load` receives the offers of the peers before the genesis is saved. */
  readonly ancestry?: { readonly text: string | undefined; load(genesis: Genesis, offers: readonly (string | undefined)[]): Promise<void> };
}

/** The limit up to which the timeout of an introduction doubles. It delays noticing that a peer has a new address. */
const INTRODUCE_MS_MAX = 4 * FORMING_INTRODUCE_MS;

interface Peer {
  readonly id: string;
  readonly address: string;
  connection: GrpcConnection | undefined;
  isBusy: boolean;
  /** The timeout of the next introduction. */
  timeoutMs: number;
  /** The peer's last reply. */
  answer: Introduction | undefined;
}

/** Runs a `FormingMachine` against the network and the disk. */
export class FormingDriver {
  readonly #options: FormingDriverOptions;
  readonly #peers: ReadonlyMap<string, Peer>;
  #timer: NodeJS.Timeout | undefined;
  #settle: { readonly resolve: (genesis: Genesis) => void; readonly reject: (cause: unknown) => void } | undefined;
  #isClosed = false;

  constructor(options: FormingDriverOptions) {
    this.#options = options;
    this.#peers = new Map(
      options.peers.map(
        ({ id, peerAddress }) =>
          [
            id,
            { id, address: peerAddress, connection: undefined, isBusy: false, timeoutMs: FORMING_INTRODUCE_MS, answer: undefined },
          ] as const,
      ),
    );
  }

  /** Handles an introduction that `PeerServer` received, and returns the reply. */
  answer(introduction: Introduction): IntroduceReply {
    const blocker = this.#options.machine.blocker?.();
    if (blocker !== undefined) return { kind: 'refused', refusal: { code: 'FORMING', detail: `it ${blocker}` } };
    this.#step({ kind: 'introduced', hello: introduction.hello });
    const { machine, format, ancestry } = this.#options;
    return { kind: 'introduction', introduction: { ...introductionOf(machine.hello(), format), ancestry: ancestry?.text } };
  }

  /** How this node introduces itself now. */
  introducer(): Introducer {
    const { machine, credentials, format } = this.#options;
    return { hello: machine.hello(), credentials, format };
  }

  /** Identifies the node at `address`, which this cluster is about to add. Rejects if it does not respond. */
  ask(address: string, timeoutMs?: number): Promise<NodeIdentity> {
    return introduceTo(address, this.introducer(), timeoutMs);
  }

  /** Asks a member whether it supports or has the `target` format. Never rejects. */
  probe(member: Member, target: ClusterFormat): Promise<MemberUpgrade> {
    return probeMember(member, this.introducer(), target);
  }

  /** Asks members for their ancestry. Never rejects. */
  askAncestry(members: readonly Member[]): Promise<(string | undefined)[]> {
    return Promise.all(members.map((member) => askAncestry(member, this.introducer())));
  }

  /** The nodes that bootstrap is waiting for, for errors and status: `n2 (reason), n3 (reason)`. Empty afterwards. */
  waitingFor(): string {
    return this.#options.machine
      .waits()
      .map(({ node, reason }) => `${node} (${reason})`)
      .join(', ');
  }

  /**
   * Resolves with the genesis once it is durable, or immediately if the node is already bootstrapped. Rejects with
   * `FormingError` if an operator must intervene, or with the error of `saveGenesis`. Call it only once.
   */
  form(): Promise<Genesis> {
    const { genesis } = this.#options.machine;
    if (genesis !== undefined) return Promise.resolve(genesis);
    return new Promise((resolve, reject) => {
      this.#settle = { resolve, reject };
      this.#timer = setInterval(() => this.#step({ kind: 'tick' }), FORMING_TICK_MS);
      this.#step({ kind: 'tick' });
    });
  }

  /** Stops sending introductions. A pending `form` rejects with code `CLOSED`. Idempotent. */
  close(): void {
    this.#isClosed = true;
    this.#settle?.reject(new FormingError('CLOSED', 'the node was stopped before its cluster bootstrapped: start it again'));
    this.#stop();
    for (const peer of this.#peers.values()) peer.connection?.close();
  }

  #stop(): void {
    clearInterval(this.#timer);
    this.#settle = undefined;
  }

  #step(input: FormingInput): void {
    if (this.#isClosed) return;
    const ready = this.#options.machine.step(input);
    for (const event of ready.events) this.#options.log(event);
    if (ready.save !== undefined) {
      const source = input.kind === 'answered' && input.hello.genesis !== undefined ? this.#peers.get(input.dialed)?.answer : undefined;
      void this.#save(ready.save, source);
    }
    if (ready.formed !== undefined) {
      this.#settle?.resolve(ready.formed);
      this.#stop();
    }
    if (ready.failed !== undefined) {
      this.#settle?.reject(new FormingError(ready.failed.code, ready.failed.message));
      this.#stop();
    }
    for (const id of ready.introduceTo) this.#introduceTo(id);
  }

  /**
   * `source` is the node that provided the genesis, or `undefined` if this node created it. Never rejects: a failed
   * save rejects `form`, whose caller stops the process.
   */
  async #save({ genesis, joined }: FormingSave, source: Introduction | undefined): Promise<void> {
    const { format } = this.#options;
    try {
      // Save the format first: once this node has a genesis, other nodes copy its genesis and its format.
      if (source === undefined) await format?.raise(initialFormat(genesis, this.#answersOf(genesis)), 'the cluster is new');
      else await format?.raise(highestFormat(source.protocolMin), `${source.hello.node} has format ${source.protocolMin}`);
      // Save the membership next: without it, a genesis that does not list this node is useless.
      if (joined !== undefined) await this.#options.saveJoined(joined);
      const offers = [...this.#peers.values()].map(({ answer }) => answer?.ancestry);
      await this.#options.ancestry?.load(genesis, offers);
      await this.#options.saveGenesis(genesisTextOf(genesis));
    } catch (cause) {
      this.#settle?.reject(cause);
      this.#stop();
      return;
    }
    this.#step({ kind: 'saved' });
  }

  #answersOf({ members }: Genesis): ProtocolRange[] {
    return members.flatMap(({ id }) => this.#peers.get(id)?.answer ?? []);
  }

  #introduceTo(id: string): void {
    const peer = this.#peers.get(id);
    if (peer === undefined || peer.isBusy) return;
    peer.isBusy = true;
    if (peer.connection?.acceptsCalls !== true) {
      peer.connection?.close();
      peer.connection = new GrpcConnection({ address: peer.address, credentials: this.#options.credentials });
    }
    const startedAt = performance.now();
    void introduce(peer.connection, peer.address, this.introducer(), peer.timeoutMs).then((result) => {
      peer.isBusy = false;
      // Each retry starts a new connection, so a fixed timeout would never reach a peer whose handshake takes longer.
      const wasSlow = result.kind === 'failed' && performance.now() - startedAt > peer.timeoutMs / 2;
      if (wasSlow) peer.timeoutMs = Math.min(2 * peer.timeoutMs, INTRODUCE_MS_MAX);
      if (this.#isClosed) return;
      if (result.kind === 'answered') peer.answer = result;
      this.#step({ ...result, dialed: id });
      // An unresponsive node may have a new address. The next attempt resolves its name again.
      if (result.kind === 'failed' || this.#options.machine.genesis !== undefined) peer.connection?.close();
    });
  }
}

/**
 * The highest format that all initial members support. A restored cluster keeps the format of its backup instead, so
 * that it can still be rolled back.
 */
function initialFormat({ restoredFrom }: Genesis, others: readonly ProtocolRange[]): ClusterFormat {
  const wanted = restoredFrom === undefined ? NEWEST_CLUSTER_FORMAT : highestFormat(...others.map(({ protocolMin }) => protocolMin));
  return highestFormat(Math.min(wanted, ...others.map(({ protocolMax }) => protocolMax)));
}
