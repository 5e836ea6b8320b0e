// A cluster of real grpc-js servers over loopback with one log in memory and scripted misbehaviour: what the SDK's
// tests run against. It knows the wire, not the rules: no locks, no durability.
import {
  Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js';
import {
  type ChangeMembersAnswer,
  CODE_TRAILER,
  type CommittedOffsetAnswer,
  type DescribeResponse,
  decodeChangeMembersRequest,
  decodeCommittedOffsetRequest,
  decodeDigestAtRequest,
  decodeLookupRequest,
  decodeResolveRequest,
  decodeSubmitRequest,
  encodeChangeMembersResponse,
  encodeCommittedOffsetResponse,
  encodeDescribeResponse,
  encodeDigestAtResponse,
  encodeLookupResponse,
  encodeResolveResponse,
  encodeSubmitResponse,
  encodeTakeSnapshotResponse,
  type IdentifiedResult,
  type LookupAnswer,
  ledgerService,
  type ResolveAnswer,
  type ServerHello,
  type StorageDescription,
  type TailBatch,
  type WireFollower,
  type WireIntendedSet,
  type WireKey,
  type WireMember,
  type WireMembersChange,
  type WireMembership,
  type WireResult,
  type WireTraceContext,
} from '@ledgerline/client/internal';
import { FakeLog, LIMITS, SOUND } from './fake-log.ts';
import { FakeStorage } from './fake-storage.ts';
import { serveTail, type TailStatus } from './fake-tail.ts';

const HEARTBEAT_MS = 50;
const FORBIDDEN = Metadata.fromHttp2Headers({ [CODE_TRAILER]: 'FORBIDDEN' });

/**
 * What a script makes of one submitted transaction; `undefined`: what an honest node would; `lost`: no answer at all.
 */
export type SubmitScript = (transaction: {
  readonly id: number;
  readonly bytes: Uint8Array;
  readonly commit: () => WireResult;
}) => WireResult | 'lost' | undefined;

export class FakeNode {
  readonly id: string;
  readonly cluster: FakeCluster;
  readonly #server = new Server();
  readonly #streams = new Set<ServerDuplexStream<Buffer, Buffer> | ServerWritableStream<Buffer, Buffer>>();
  address = '';
  incarnation = '0'.repeat(32);
  /** Answers nothing, sends no heartbeat: paused. */
  isSilent = false;
  /** Refuses the certificate of each client, with these words. */
  forbids: string | undefined;
  /** Calls that it refused for that. */
  refusals = 0;
  /** Cut off from its cluster: knows no leader, applies nothing more if `appliedMax` says so. */
  isCutOff = false;
  /** How far this node has applied the log; `undefined`: all of it. */
  appliedMax: number | undefined;
  /** Entries at the end of its log that are not committed. */
  uncommitted = 0;
  submitScript: SubmitScript = () => undefined;
  /** How long the answer to a message is held back, by the number of submits so far, milliseconds. */
  submitHoldMs: (submits: number) => number = () => 0;
  /** Results of one message are sent in this order. */
  reorder: (results: IdentifiedResult[]) => IdentifiedResult[] = (results) => results;
  /** Messages of each tail after which the stream breaks. */
  tailCut: number | undefined;
  /** The message of each tail that is lost, counted from 0. */
  tailLost: number | undefined;
  /**
   * Each tail sends nothing for so long after its first message, as over a slow link on which a large one is under way,
   * milliseconds.
   */
  tailHoldMs = 0;
  /** Its log holds the same transactions, in other entries. */
  history = 0;
  /** Its tails and receipts have no digests. */
  isFirstRelease = false;
  /** The first offset that its log still holds, and the index up to which it knows no digests. */
  firstOffset = 1;
  digestless = 0;
  /** Batches in one message of a tail, as a node sends them that reads on after the last offset wanted. */
  tailBatches = 1;
  /** Its tails send everything, whatever the reader wants, as nodes of earlier versions do. */
  ignoresFilters = false;
  /** What tails send in place of the log. */
  tailScript: ((batch: TailBatch) => TailBatch) | undefined;
  tailStatus: TailStatus | undefined;
  lookupScript: ((key: WireKey) => LookupAnswer) | undefined;
  resolveScript: ((key: WireKey) => ResolveAnswer) | undefined;
  committedScript: (() => CommittedOffsetAnswer) | undefined;
  changeScript: ((change: WireMembersChange) => ChangeMembersAnswer) | undefined;
  readonly changes: WireMembersChange[] = [];
  /** What this node says in place of what is so. */
  membersScript: { readonly members?: readonly WireMember[]; readonly intended?: WireIntendedSet } = {};
  /** By partition: what differs from the intended set as all voters, and from followers that are all there. */
  membershipScript: (partition: number) => { readonly membership?: Partial<WireMembership>; readonly followers?: readonly WireFollower[] } =
    () => ({});
  storage: StorageDescription = SOUND;
  clocks: DescribeResponse['clocks'];
  readonly stored = new FakeStorage(this);
  submits = 0;
  submitMessages: number[] = [];
  /** What clients said of the spans of their transactions. */
  readonly traces: WireTraceContext[] = [];
  tails = 0;
  /** How often it introduced itself. */
  hellos = 0;

  constructor(id: string, cluster: FakeCluster) {
    this.id = id;
    this.cluster = cluster;
  }

  /** Chain digest of an entry; that of another history begins with its number. */
  digestOf(index: number): Uint8Array {
    const digest = new Uint8Array(32).fill(index % 256);
    if (this.history !== 0) digest[0] = this.history;
    return digest;
  }

  transactions(partition = 1): readonly Uint8Array[] {
    return this.cluster.logOf(partition).transactions;
  }

  applied(partition = 1): number {
    return Math.min(this.appliedMax ?? Number.POSITIVE_INFINITY, this.transactions(partition).length);
  }

  get hello(): ServerHello {
    this.hellos++;
    return { cluster: this.cluster.id, node: this.id, incarnation: this.incarnation, protocol: this.cluster.protocol };
  }

  async start(port = 0): Promise<void> {
    this.#server.addService(ledgerService, {
      ...this.#storageHandlers(),
      submit: (call: ServerDuplexStream<Buffer, Buffer>) => this.#submit(call),
      tail: (call: ServerWritableStream<Buffer, Buffer>) => serveTail(this, call),
      lookup: this.#unary((request) => {
        const { key, partition } = decodeLookupRequest(request);
        const answer = this.cluster.logOf(partition).lookup(key);
        return encodeLookupResponse({ hello: this.hello, answer: this.#orNotLeader() ?? this.lookupScript?.(key) ?? answer });
      }),
      resolve: this.#unary((request) => {
        const { key, partition } = decodeResolveRequest(request);
        const answer = this.#orNotLeader() ?? this.resolveScript?.(key) ?? this.cluster.logOf(partition).settle(key);
        return encodeResolveResponse({ hello: this.hello, answer });
      }),
      committedOffset: this.#unary((request) => {
        const { partition } = decodeCommittedOffsetRequest(request);
        const answer: CommittedOffsetAnswer = { kind: 'offset', offset: this.transactions(partition).length };
        return encodeCommittedOffsetResponse({ hello: this.hello, answer: this.#orNotLeader() ?? this.committedScript?.() ?? answer });
      }),
      changeMembers: this.#unary((request) => {
        const { change } = decodeChangeMembersRequest(request);
        this.changes.push(change);
        const answer = this.changeScript?.(change) ?? { kind: 'members-changed', changed: true, intended: this.intended };
        return encodeChangeMembersResponse({ hello: this.hello, answer: this.#orNotLeader() ?? answer });
      }),
      describe: this.#unary(() => encodeDescribeResponse(this.#describe())),
      digestAt: this.#unary((request) => {
        const { index } = decodeDigestAtRequest(request);
        return encodeDigestAtResponse({
          hello: this.hello,
          digest: index <= this.applied() && index > this.digestless ? this.digestOf(index) : undefined,
        });
      }),
    });
    const bound = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync(`127.0.0.1:${port}`, ServerCredentials.createInsecure(), (error, found) =>
        error === null ? resolve(found) : reject(error),
      );
    });
    this.address = `127.0.0.1:${bound}`;
  }

  /** The handlers that fake-storage.ts answers. */
  #storageHandlers() {
    const { stored } = this;
    const stream = (serve: (call: ServerWritableStream<Buffer, Buffer>) => void) => (call: ServerWritableStream<Buffer, Buffer>) => {
      if (!this.isSilent) serve(call);
    };
    return {
      readState: this.#unary((request) => stored.readState(request)),
      takeSnapshot: this.#unary((request) => {
        const answer = this.#orNotLeader();
        return answer === undefined ? stored.takeSnapshot(request) : encodeTakeSnapshotResponse({ hello: this.hello, answer });
      }),
      listSnapshots: this.#unary(() => stored.listSnapshots()),
      verifySnapshots: this.#unary(() => stored.verifySnapshots()),
      fetchSnapshot: stream((call) => stored.fetchSnapshot(call)),
      readEntries: stream((call) => stored.readEntries(call)),
    };
  }

  stop(): void {
    this.#server.forceShutdown();
  }

  /** Breaks all streams, as a crash would. */
  breakStreams(): void {
    for (const stream of this.#streams) stream.emit('error', { code: status.UNAVAILABLE, details: 'scripted break' });
  }

  #unary(answer: (request: Buffer) => Buffer) {
    return (call: ServerUnaryCall<Buffer, Buffer>, callback: sendUnaryData<Buffer>): void => {
      if (this.forbids !== undefined) {
        this.refusals++;
        callback({ code: status.PERMISSION_DENIED, details: this.forbids, metadata: FORBIDDEN });
      } else if (!this.isSilent) callback(null, answer(call.request));
    };
  }

  #orNotLeader(): (WireResult & { readonly kind: 'refused' }) | undefined {
    if (this.cluster.leader === this.id) return undefined;
    return { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', ...(this.cluster.hint === '' ? {} : { leader: this.cluster.hint }) };
  }

  get members(): readonly WireMember[] {
    const all = [...this.cluster.nodes.values()].map(({ id, address, incarnation }) => ({
      id,
      incarnation,
      peerAddress: `${id}:1`,
      clientAddress: this.cluster.advertise(id, address),
    }));
    return this.membersScript.members ?? all;
  }

  get intended(): WireIntendedSet {
    return this.membersScript.intended ?? { voters: this.members.map(({ id }) => id).sort(), learners: [] };
  }

  #membershipOf(partition: number): { readonly membership: WireMembership; readonly followers: readonly WireFollower[] } {
    const { membership, followers } = this.membershipScript(partition);
    const all = this.members
      .filter(({ id }) => id !== this.id)
      .map(({ id }) => ({ id, matchIndex: this.applied(partition), isActive: true }));
    const asIntended = { ...this.intended, outgoing: [], members: this.members, index: 0, isCommitted: true };
    const isLeader = this.cluster.leader === this.id;
    return { membership: { ...asIntended, ...membership }, followers: isLeader ? (followers ?? all) : [] };
  }

  #describe(): DescribeResponse {
    return {
      hello: this.hello,
      protocolMin: 1,
      protocolMax: 1,
      members: this.members,
      intended: this.intended,
      limits: LIMITS,
      acknowledge: this.cluster.acknowledge,
      clocks: this.clocks,
      partitions: Array.from({ length: this.cluster.partitions }, (_, position) => ({
        partition: position + 1,
        role: this.cluster.leader === this.id ? ('leader' as const) : ('follower' as const),
        term: this.cluster.term,
        leader: this.cluster.leader || undefined,
        lastIndex: this.applied(position + 1) + this.uncommitted,
        commitIndex: this.applied(position + 1),
        appliedIndex: this.applied(position + 1),
        appliedOffset: this.applied(position + 1),
        firstOffset: this.tailStatus?.offset ?? this.firstOffset,
        storage: this.storage,
        ...this.#membershipOf(position + 1),
      })),
    };
  }

  /** Submits and tails. */
  get openStreams(): number {
    return this.#streams.size;
  }

  /** Until the call ends. */
  heartbeats(call: ServerDuplexStream<Buffer, Buffer> | ServerWritableStream<Buffer, Buffer>, send: () => void): void {
    this.#streams.add(call);
    const timer = setInterval(() => {
      if (!this.isSilent) send();
    }, HEARTBEAT_MS);
    const stop = (): void => {
      clearInterval(timer);
      this.#streams.delete(call);
    };
    for (const event of ['cancelled', 'error', 'close', 'finish']) call.on(event, stop);
  }

  #submit(call: ServerDuplexStream<Buffer, Buffer>): void {
    let isFirst = true;
    /** Of the stream. */
    let partition = 1;
    const send = (results: IdentifiedResult[]): void => {
      call.write(
        encodeSubmitResponse({
          hello: isFirst ? this.hello : undefined,
          partition,
          appliedOffset: this.applied(partition),
          leader: this.cluster.leader || undefined,
          results,
        }),
      );
      isFirst = false;
    };
    this.heartbeats(call, () => {
      if (!isFirst) send([]);
    });
    call.on('end', () => call.end());
    call.on('data', (bytes: Buffer) => {
      if (this.isSilent) return;
      const { firstId, transactions, partition: asked, traces = [] } = decodeSubmitRequest(bytes);
      this.traces.push(...traces);
      partition = asked;
      if (isFirst) send([]);
      if (transactions.length > 0) this.submitMessages.push(transactions.length);
      const results: IdentifiedResult[] = [];
      for (const [position, transaction] of transactions.entries()) {
        this.submits++;
        const result = this.#admit(firstId + position, transaction, this.cluster.logOf(partition));
        if (result !== 'lost') results.push({ id: firstId + position, result });
      }
      const holdMs = this.submitHoldMs(this.submits);
      if (holdMs > 0) setTimeout(() => send(results), holdMs);
      else if (results.length > 0) send(this.reorder(results));
    });
  }

  #admit(id: number, bytes: Uint8Array, log: FakeLog): WireResult | 'lost' {
    const commit = (): WireResult => log.append(bytes);
    const result = this.submitScript({ id, bytes, commit }) ?? this.#orNotLeader() ?? commit();
    if (result === 'lost' || result.kind !== 'committed' || this.isFirstRelease) return result;
    const index = Math.ceil(result.offset / 3);
    return { ...result, entry: { index, digest: this.digestOf(index) } };
  }
}

export class FakeCluster {
  id = 'c'.repeat(64);
  protocol = 1;
  acknowledge: 'durable' | 'received' = 'durable';
  partitions = 1;
  term = 1;
  /** Of partition 1: what tails, reads and statuses show. */
  readonly log = new FakeLog();
  readonly #others = new Map<number, FakeLog>();
  readonly nodes = new Map<string, FakeNode>();
  /** Id of the node that accepts submits, `''` for none. */
  leader = 'n1';
  #hint: string | undefined;
  /** The address that nodes give for each other. */
  advertise: (id: string, address: string) => string = (_, address) => address;

  /** Whom followers name as leader. */
  get hint(): string {
    return this.#hint ?? this.leader;
  }

  set hint(node: string) {
    this.#hint = node;
  }

  static async start(count = 3): Promise<FakeCluster> {
    const cluster = new FakeCluster();
    for (let number = 1; number <= count; number++) {
      const node = new FakeNode(`n${number}`, cluster);
      cluster.nodes.set(node.id, node);
      await node.start();
    }
    return cluster;
  }

  node(id: string): FakeNode {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`no node ${id}`);
    return node;
  }

  get url(): string {
    return `ledgerline://${[...this.nodes.values()].map(({ address }) => address).join(',')}`;
  }

  /** No partition knows the keys of another. */
  logOf(partition: number): FakeLog {
    if (partition === 1) return this.log;
    const log = this.#others.get(partition) ?? new FakeLog();
    this.#others.set(partition, log);
    return log;
  }

  elect(id: string): void {
    this.leader = id;
    this.term++;
  }

  stop(): void {
    for (const node of this.nodes.values()) node.stop();
  }
}
