// The fake cluster of the SDK tests: real grpc-js servers on loopback with a shared in-memory log and scripted faults.
// It implements the wire protocol, but no replication or durability.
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
import type { IntendedSet, Member } from '@ledgerline/client';
import {
  type ChangeMembersAnswer,
  CODE_TRAILER,
  type CommittedOffsetAnswer,
  type DescribeResponse,
  decodeChangeMembersRequest,
  decodeCommittedOffsetRequest,
  decodeDigestAtRequest,
  decodeLookupRequest,
  decodeReadAccountsRequest,
  decodeResolveRequest,
  decodeScanAccountsRequest,
  encodeChangeMembersResponse,
  encodeCommittedOffsetResponse,
  encodeDescribeResponse,
  encodeDigestAtResponse,
  encodeLookupResponse,
  encodeReadAccountsResponse,
  encodeResolveResponse,
  encodeScanAccountsMessage,
  encodeTakeSnapshotResponse,
  type IdentifiedResult,
  type LookupAnswer,
  ledgerService,
  type ResolveAnswer,
  type ScanAccountsMessage,
  type ServerHello,
  type StorageDescription,
  type TailBatch,
  type WireAccountAnswer,
  type WireAccountQuery,
  type WireAccountScan,
  type WireFollower,
  type WireKey,
  type WireMembersChange,
  type WireMembership,
  type WireRefusal,
  type WireResult,
  type WireTraceContext,
} from '@ledgerline/client/internal';
import { freePorts } from '../../cmd/testkit/dev-cluster.ts';
import { encodeSubmitResponse } from '../../rpc/protocol/submit-codec.ts';
import { VERSION } from '../../rpc/version.ts';
import { FakeLog, HEALTHY, LIMITS } from './fake-log.ts';
import { FakeStorage } from './fake-storage.ts';
import { serveTail, type TailStatus } from './fake-tail.ts';
import { decodeSubmitRequest } from './submit-request.ts';

const HEARTBEAT_MS = 50;
const FORBIDDEN = Metadata.fromHttp2Headers({ [CODE_TRAILER]: 'FORBIDDEN' });

/**
 * Decides the result of one submitted transaction. `undefined` selects the normal behaviour, and `lost` sends no
 * response.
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
  version: string = VERSION;
  /** Simulates a paused process: no responses and no heartbeats. */
  isSilent = false;
  /** If set, the node rejects every client certificate with this message. */
  forbiddenReason: string | undefined;
  /** The number of calls rejected because of `forbiddenReason`. */
  refusals = 0;
  /** Simulates a network partition: the node reports no leader. Set `appliedMax` to stop it from applying as well. */
  isCutOff = false;
  /** The highest offset that this node applies. `undefined` means no limit. */
  appliedMax: number | undefined;
  /** The number of uncommitted entries at the end of its log. */
  uncommitted = 0;
  submitScript: SubmitScript = () => undefined;
  /** The response delay in milliseconds, as a function of the number of submits so far. */
  submitHoldMs: (submits: number) => number = () => 0;
  /** Reorders the results of one message. */
  reorder: (results: IdentifiedResult[]) => IdentifiedResult[] = (results) => results;
  /** Each tail stream breaks after this many messages. */
  tailCut: number | undefined;
  /** The zero-based number of the message that each tail drops. */
  tailLost: number | undefined;
  /** Each tail pauses for this long after its first message, as if a large message were in flight on a slow link. */
  tailHoldMs = 0;
  /** A non-zero value simulates a diverged log: the same transactions with different chain digests. */
  history = 0;
  /** False simulates a proxy that drops `accepts_runs`, and would drop packed legs. */
  acceptsPackedLegs = true;
  /** The first offset that is still in its log, and the index up to which it has no digests. */
  firstOffset = 1;
  digestsCompactedTo = 0;
  /** Offsets after `firstOffset` that its archive has lost. They must be whole batches. */
  hole: { readonly from: number; readonly to: number } | undefined;
  /**
   * The number of batches in a tail message. More than one simulates a node that reads past the last requested offset.
   */
  tailBatches = 1;
  /** Tails ignore the reader's filter, as if a proxy had dropped it. */
  ignoresFilters = false;
  /** Transforms each batch that a tail sends. */
  tailScript: ((batch: TailBatch) => TailBatch) | undefined;
  tailStatus: TailStatus | undefined;
  lookupScript: ((key: WireKey) => LookupAnswer) | undefined;
  /** If set, unary calls fail as if their request could not be decoded. */
  invalidReason: string | undefined;
  resolveScript: ((key: WireKey) => ResolveAnswer) | undefined;
  accountReadScript: ((query: WireAccountQuery) => WireAccountAnswer | WireRefusal) | undefined;
  /** Returns the content of each message of the scan. */
  accountScanScript: ((query: WireAccountScan) => readonly ScanAccountsMessage['content'][] | 'wait') | undefined;
  committedScript: (() => CommittedOffsetAnswer) | undefined;
  changeScript: ((change: WireMembersChange) => ChangeMembersAnswer) | undefined;
  readonly changes: WireMembersChange[] = [];
  /** Overrides the members and the intended set that this node reports. */
  membersScript: { readonly members?: readonly Member[]; readonly intended?: IntendedSet } = {};
  /**
   * Overrides the membership of a partition. By default it equals the intended set, and all followers are caught up.
   */
  membershipScript: (partition: number) => { readonly membership?: Partial<WireMembership>; readonly followers?: readonly WireFollower[] } =
    () => ({});
  storage: StorageDescription = HEALTHY;
  clocks: DescribeResponse['clocks'];
  describesToFail = 0;
  readonly stored = new FakeStorage(this);
  submits = 0;
  submitMessages: number[] = [];
  /** The trace contexts that clients sent with their transactions. */
  readonly traces: WireTraceContext[] = [];
  tails = 0;
  tailsWithoutData = 0;
  /** The number of hellos that it has sent. */
  hellos = 0;

  constructor(id: string, cluster: FakeCluster) {
    this.id = id;
    this.cluster = cluster;
  }

  /** The chain digest of an entry. In a diverged log, its first byte is the `history` number. */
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
    return {
      cluster: this.cluster.id,
      node: this.id,
      incarnation: this.incarnation,
      protocol: this.cluster.protocol,
      version: this.version,
    };
  }

  /** The default port stays reserved after `stop`, so that no node of another test can take it. */
  async start(port?: number): Promise<void> {
    const wanted = port ?? (await freePorts(1))[0];
    this.#server.addService(ledgerService, {
      ...this.#storageHandlers(),
      ...this.#accountHandlers(),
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
      describe: (call: ServerUnaryCall<Buffer, Buffer>, callback: sendUnaryData<Buffer>) => {
        if (this.describesToFail-- > 0) callback({ code: status.UNAVAILABLE });
        else
          this.#unary(() =>
            encodeDescribeResponse({
              ...this.#describe(),
              ...(this.cluster.format !== undefined && { clusterFormat: this.cluster.format }),
            }),
          )(call, callback);
      },
      digestAt: this.#unary((request) => {
        const { index } = decodeDigestAtRequest(request);
        return encodeDigestAtResponse({
          hello: this.hello,
          digest: index <= this.applied() && index > this.digestsCompactedTo ? this.digestOf(index) : undefined,
        });
      }),
    });
    const bound = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync(`127.0.0.1:${wanted}`, ServerCredentials.createInsecure(), (error, found) =>
        error === null ? resolve(found) : reject(error),
      );
    });
    this.address = `127.0.0.1:${bound}`;
  }

  /** The handlers that fake-storage.ts implements. */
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

  /** Without a script, the node rejects the query as malformed. */
  #accountHandlers() {
    const unknown = { code: status.INVALID_ARGUMENT, details: 'the message cannot be read: the query is missing' };
    return {
      readAccounts: (call: ServerUnaryCall<Buffer, Buffer>, callback: sendUnaryData<Buffer>): void => {
        const answer = this.accountReadScript?.(decodeReadAccountsRequest(call.request).query);
        if (answer === undefined) callback(unknown);
        else callback(null, encodeReadAccountsResponse({ hello: this.hello, answer }));
      },
      scanAccounts: (call: ServerWritableStream<Buffer, Buffer>): void => {
        const contents = this.accountScanScript?.(decodeScanAccountsRequest(call.request).query);
        if (contents === 'wait') return;
        for (const content of contents ?? []) call.write(encodeScanAccountsMessage({ hello: this.hello, content }));
        if (contents === undefined) call.emit('error', unknown);
        else call.end();
      },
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
      if (this.forbiddenReason !== undefined) {
        this.refusals++;
        callback({ code: status.PERMISSION_DENIED, details: this.forbiddenReason, metadata: FORBIDDEN });
      } else if (this.invalidReason !== undefined) callback({ code: status.INVALID_ARGUMENT, details: this.invalidReason });
      else if (!this.isSilent) callback(null, answer(call.request));
    };
  }

  #orNotLeader(): (WireResult & { readonly kind: 'refused' }) | undefined {
    if (this.cluster.leader === this.id) return undefined;
    return { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', ...(this.cluster.hint === '' ? {} : { leader: this.cluster.hint }) };
  }

  get members(): readonly Member[] {
    const all = [...this.cluster.nodes.values()].map(({ id, address, incarnation }) => ({
      id,
      incarnation,
      peerAddress: `${id}:1`,
      clientAddress: this.cluster.advertise(id, address),
    }));
    return this.membersScript.members ?? all;
  }

  get intended(): IntendedSet {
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
        leader: this.isCutOff ? undefined : this.cluster.leader || undefined,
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

  /** The number of open submit and tail streams. */
  get openStreams(): number {
    return this.#streams.size;
  }

  /** Sends heartbeats until the call ends. */
  heartbeats(call: ServerDuplexStream<Buffer, Buffer> | ServerWritableStream<Buffer, Buffer>, send: () => void): void {
    this.#streams.add(call);
    const timer = setInterval(() => {
      if (!this.isSilent) send();
    }, HEARTBEAT_MS);
    // If the stream closes while the next test mocks timers, the interval is not cleared. It must not block the exit.
    timer.unref();
    const stop = (): void => {
      clearInterval(timer);
      this.#streams.delete(call);
    };
    for (const event of ['cancelled', 'error', 'close', 'finish']) call.on(event, stop);
  }

  /** Sends the results of a message. */
  submitDelivery = (results: IdentifiedResult[], send: (part: IdentifiedResult[]) => void): void => send(results);

  /** Replaces the encoded response that carries these results. */
  responseScript: (results: readonly IdentifiedResult[]) => Buffer | undefined = () => undefined;

  #submit(call: ServerDuplexStream<Buffer, Buffer>): void {
    let isFirst = true;
    /** The partition of this stream. */
    let partition = 1;
    const send = (results: IdentifiedResult[]): void => {
      const scripted = results.length === 0 ? undefined : this.responseScript(results);
      call.write(
        scripted ??
          encodeSubmitResponse({
            hello: isFirst ? this.hello : undefined,
            partition,
            appliedOffset: this.applied(partition),
            leader: this.cluster.leader || undefined,
            results,
            acceptsPackedLegs: isFirst && this.acceptsPackedLegs,
            strictRefunds: isFirst,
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
      else if (results.length > 0) this.submitDelivery(this.reorder(results), send);
    });
  }

  #admit(id: number, bytes: Uint8Array, log: FakeLog): WireResult | 'lost' {
    const commit = (): WireResult => log.append(bytes);
    const result = this.submitScript({ id, bytes, commit }) ?? this.#orNotLeader() ?? commit();
    if (result === 'lost' || result.kind !== 'committed') return result;
    const index = Math.ceil(result.offset / 3);
    return { ...result, entry: { index, digest: this.digestOf(index) } };
  }
}

export class FakeCluster {
  id = 'c'.repeat(64);
  protocol = 3;
  /** The cluster format that the nodes report, if any. */
  format: number | undefined;
  acknowledge: 'durable' | 'received' = 'durable';
  partitions = 1;
  term = 1;
  /** The log of partition 1. */
  readonly log = new FakeLog();
  readonly #others = new Map<number, FakeLog>();
  readonly nodes = new Map<string, FakeNode>();
  /** The id of the node that accepts submits, or `''` for none. */
  leader = 'n1';
  #hint: string | undefined;
  /** The client address that the nodes advertise for a member. */
  advertise: (id: string, address: string) => string = (_, address) => address;

  /** The leader hint that followers return. */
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

  /** Each partition has its own idempotency keys. */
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
