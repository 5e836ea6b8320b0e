// The client's view of the cluster: its id and limits, the leader of each partition, and committed offsets. Every
// response updates it. routes.ts owns the connections.

import { X509Certificate } from 'node:crypto';
import type { ClientOptions } from '@grpc/grpc-js';
import type { Ancestor, DescribeResponse, PartitionDescription, WantedLeader } from '../../protocol/codec-describe.ts';
import { decodeDescribeResponse, encodeDescribeRequest } from '../../protocol/codec-describe.ts';
import {
  type ClientHello,
  commonProtocol,
  isOutdatedNode,
  OLDEST_NODE_VERSION,
  PROTOCOL_MAX,
  PROTOCOL_REQUIRED,
  type ServerHello,
} from '../../protocol/hello.ts';
import type { ClusterLimits } from '../../protocol/types/common.ts';
import { WireError } from '../../protocol/wire.ts';
import { publishEvent } from '../api/api-events.ts';
import { LedgerlineError } from '../api/errors.ts';
import type { ClusterChoice } from './cluster-choice.ts';
import { type NodeConnection, TransportError, transportError } from './connection.ts';
import { type Diagnosis, leaderOutOfReach, noNodeResponds, refusalAt } from './diagnosis.ts';
import { ReadQueues } from './read-queues.ts';
import { kindIn, type ReportedKind } from './restore-metadata.ts';
import { Routes } from './routes.ts';
import { Timer } from './timer.ts';
import { commonNameOf, dialCredentials, organizationsOf, type TlsIdentity } from './tls.ts';

/** A node that does not respond to Describe within this time is considered paused or down. */
export const ATTEMPT_MS = 1_000;
/** After such a timeout, one more call waits this long, to find out whether the node or its link is only slow. */
const MEASUREMENT_MS = 16_000;
/** How often the other nodes are polled for a new leader while a response is overdue. */
export const LEADER_POLL_MS = 500;
/** How long one round of leader discovery waits for the slowest node. */
const ROUND_MS = 250;
/**
 * The maximum number of concurrent Describe calls that wait for a leader at one node. Each response covers all
 * partitions, so more calls would be redundant, and cost milliseconds each.
 */
const LEADER_PROBES_MAX = 4;
/**
 * How often the client fetches the member list from one node. Without this, all known nodes could be replaced one by
 * one, unnoticed because no call fails. Adding a node and letting it catch up takes longer than this interval.
 */
const REFRESH_MS = 2_000;
/**
 * If another cluster responds at some addresses and the rest are down, an address may just have been reused. The client
 * waits this long before it considers the cluster replaced.
 */
const REPLACED_MS = 10_000;
/**
 * The maximum number of rounds in `describeAll`: one each for known connections, advertised addresses, load balancers,
 * and the nodes that they list.
 */
const DESCRIBE_ROUNDS_MAX = 4;

interface Leader {
  readonly node: string;
  readonly term: number;
  /** The node did not respond, or reported that it is not the leader. */
  isSuspect: boolean;
  /** The leader is suspected only because a call failed. No node has reported that it lost the leadership. */
  isUnconfirmed?: boolean;
}

/** How long a node may take for a response that needs no work: `ATTEMPT_MS`, or longer on a slow link. */
export function responseTimeoutMs({ roundTripMs }: NodeConnection): number {
  return Math.max(ATTEMPT_MS, Math.ceil(2 * roundTripMs));
}

export class Cluster {
  readonly reads = new ReadQueues();
  readonly #client: string;
  readonly #tls: TlsIdentity | undefined;
  /** The client acts on behalf of a scoped caller. */
  readonly #isForScoped: boolean;
  readonly #forName: string | undefined;
  readonly #routes: Routes;
  readonly #leaders = new Map<number, Leader>();
  readonly #applied = new Map<number, number>();
  /** The Describe calls in flight to each node, by the partition whose leader they wait for, or 0 for none. */
  readonly #probes = new WeakMap<NodeConnection, Map<number, Promise<DescribeResponse | undefined>>>();
  /** The partition descriptions that each connection last returned. */
  readonly #described = new WeakMap<NodeConnection, DescribeResponse['partitions']>();
  /** Each cancels the call of `#measure`. */
  readonly #measurements = new Map<NodeConnection, AbortController>();
  #id: string | undefined;
  /** The version in the last valid hello. Remembering it saves parsing that of every response. */
  #acceptedVersion: string | undefined;
  #choice: ClusterChoice | undefined;
  #partitions = 0;
  #limits: ClusterLimits | undefined;
  #ancestry: readonly Ancestor[] = [];
  #restoreKind: ReportedKind = { wasPaused: false, isDrill: false };
  #lastFailure: unknown;
  #isClosed = false;
  #refreshing: Timer | undefined;
  #refreshes = 0;
  /** When `hasNewLeader` last polled each connection. */
  readonly #polledAt = new WeakMap<NodeConnection, number>();
  #caller: { readonly certificate: unknown; readonly name: string; readonly isScoped: boolean } | undefined;

  /** Takes ownership of `tls`, and closes it in `close`. */
  constructor(
    addresses: readonly string[],
    client: string,
    tls?: TlsIdentity,
    {
      onlyGivenAddresses = false,
      clientOptions = {} as ClientOptions,
      isForScoped = false,
      forName = undefined as string | undefined,
    } = {},
  ) {
    this.#tls = tls;
    this.#isForScoped = isForScoped;
    this.#forName = forName;
    const credentials = tls === undefined ? undefined : dialCredentials(tls);
    this.#routes = new Routes(
      { addresses, onlyGivenAddresses },
      credentials,
      () => encodeDescribeRequest({ hello: this.hello() }),
      clientOptions,
    );
    this.#client = client;
  }

  /** 64 hexadecimal digits; `''` before the first contact. */
  get id(): string {
    return this.#id ?? '';
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** 0 before the first contact. */
  get partitions(): number {
    return this.#partitions;
  }

  /** `undefined` before the first contact. */
  get limits(): ClusterLimits | undefined {
    return this.#limits;
  }

  get restoreKind(): ReportedKind {
    return this.#restoreKind;
  }

  /** Empty until a node has reported it. */
  get ancestry(): readonly Ancestor[] {
    return this.#ancestry;
  }

  /** Asks the other nodes too, because one may lack the ancestry. Never rejects. */
  async findAncestry(): Promise<readonly Ancestor[]> {
    if (this.#ancestry.length === 0 && !this.#isClosed)
      await Promise.all(this.endpoints().map((connection) => (connection.isFailing ? undefined : this.#probe(connection))));
    return this.#ancestry;
  }

  /** The cause of the most recent failure of any node. */
  get lastFailure(): unknown {
    return this.#lastFailure;
  }

  /** Ids of the members, sorted. */
  get members(): string[] {
    return this.#routes.members;
  }

  /** Whether a grant restricts this client. A node gives a certificate with several roles the highest one. */
  isScoped(): boolean {
    const certificate = this.#tls?.options.cert;
    if (this.#isForScoped || typeof certificate !== 'string') return this.#isForScoped;
    const organizations = organizationsOf(new X509Certificate(certificate).toLegacyObject());
    return (
      organizations.includes('ledgerline-scoped') && !organizations.some((name) => /^ledgerline-(reader|writer|admin|node)$/.test(name))
    );
  }

  /** The caller that this client's credentials name. The name is empty if it has none. */
  caller(): { readonly name: string; readonly isScoped: boolean } {
    const certificate = this.#tls?.options.cert;
    if (this.#caller === undefined || this.#caller.certificate !== certificate) {
      const name =
        this.#forName ?? (typeof certificate === 'string' ? commonNameOf(new X509Certificate(certificate).toLegacyObject()) : '');
      this.#caller = { certificate, name, isScoped: this.isScoped() };
    }
    return this.#caller;
  }

  hello(): ClientHello {
    return {
      cluster: this.#id,
      protocolMin: PROTOCOL_REQUIRED,
      protocolMax: PROTOCOL_MAX,
      client: this.#client,
    };
  }

  /** Until the client has a cluster, responses to Describe wait for this choice. */
  chooseWith(choice: ClusterChoice): void {
    this.#choice = choice;
  }

  #checkHello(connection: NodeConnection, hello: ServerHello | undefined): ServerHello {
    if (hello === undefined || hello.cluster === '' || hello.node === '') throw new WireError('the response has no valid hello');
    if (this.#id !== undefined && hello.cluster !== this.#id) {
      connection.foreignSince ??= performance.now();
      throw new LedgerlineError('WRONG_CLUSTER', `${connection.address} belongs to cluster ${hello.cluster}, not to ${this.#id}`);
    }
    // Such a node supports the protocol, but silently ignores parts of a request, such as `strict_refunds`.
    if ((hello.version === undefined || hello.version !== this.#acceptedVersion) && isOutdatedNode(hello.version)) {
      const runs = `${hello.node} at ${connection.address} runs version ${hello.version ?? 'unknown'}`;
      throw new LedgerlineError('VERSION_SKEW', `${runs}: upgrade every node to ${OLDEST_NODE_VERSION} or later`);
    }
    this.#acceptedVersion = hello.version;
    if (commonProtocol({ protocolMin: hello.protocol, protocolMax: hello.protocol }) === undefined) {
      throw new LedgerlineError('VERSION_SKEW', `${connection.address} uses protocol version ${hello.protocol}`);
    }
    return hello;
  }

  /**
   * Records which node responded on a connection. Throws WRONG_CLUSTER or VERSION_SKEW if the client must not use it.
   */
  learnHello(connection: NodeConnection, received: ServerHello | undefined): ServerHello {
    const hello = this.#checkHello(connection, received);
    this.#id = hello.cluster;
    connection.node = hello.node;
    connection.isFailing = false;
    connection.isUnresponsive = false;
    connection.failure = undefined;
    connection.foreignSince = undefined;
    this.#routes.identify(hello.node, connection);
    return hello;
  }

  /** Records that the partition has committed all offsets up to this one. */
  learnApplied(partition: number, offset: number): void {
    if (offset > this.appliedOffset(partition)) this.#applied.set(partition, offset);
  }

  /** The highest offset known to be committed; 0 if none is. */
  appliedOffset(partition: number): number {
    return this.#applied.get(partition) ?? 0;
  }

  #learnDescription(description: DescribeResponse, node: string): void {
    this.#limits = description.limits;
    this.#ancestry = description.ancestry ?? this.#ancestry;
    this.#restoreKind = kindIn(description);
    this.#partitions = description.partitions.length;
    const first = description.partitions.find(({ partition }) => partition === 1);
    this.#routes.learnMembers(description.members, first?.appliedIndex ?? 0);
    for (const { partition, role, term, appliedOffset } of description.partitions) {
      this.learnApplied(partition, appliedOffset);
      if (role === 'leader') this.#learnLeader(partition, { node, term });
      else this.#forgetLeader(partition, node);
    }
  }

  #learnLeader(partition: number, claim: { readonly node: string; readonly term: number }): void {
    const known = this.#leaders.get(partition);
    if (known !== undefined && claim.term < known.term) return;
    this.#setLeader(partition, claim);
  }

  #setLeader(partition: number, { node, term }: { readonly node: string; readonly term: number }): void {
    const previous = this.#leaders.get(partition)?.node;
    this.#leaders.set(partition, { node, term, isSuspect: false });
    if (node !== previous) publishEvent('ledgerline:leader', () => ({ partition, leader: node, previous }));
  }

  #forgetLeader(partition: number, node: string): void {
    const known = this.#leaders.get(partition);
    if (known?.node !== node) return;
    known.isSuspect = true;
    known.isUnconfirmed = false;
  }

  /**
   * Records that a call to the node failed. It is not treated as the leader until it reports itself as the leader
   * again.
   */
  suspect(partition: number, connection: NodeConnection): void {
    const known = this.#leaders.get(partition);
    if (known === undefined || known.isSuspect || this.connectionTo(known.node) !== connection) return;
    known.isSuspect = true;
    known.isUnconfirmed = true;
  }

  /** Records that `node` is not the leader. `hint` is the leader that it reported, if any. */
  notLeader(partition: number, node: string, hint: string | undefined): void {
    const known = this.#leaders.get(partition);
    const isNewLeader = hint !== undefined && hint !== node && (known === undefined || known.node === node);
    if (isNewLeader) this.#setLeader(partition, { node: hint, term: known?.term ?? 0 });
    else if (known !== undefined && hint !== known.node && this.connectionTo(known.node)?.targetNode !== undefined) {
      // A load balancer delivered a call for the leader to another node, and that node follows a different leader.
      known.isSuspect = true;
    } else this.#forgetLeader(partition, node);
  }

  /** The connection to the leader, if one is known. */
  leader(partition: number): NodeConnection | undefined {
    const known = this.#leaders.get(partition);
    if (known === undefined || known.isSuspect) return undefined;
    const connection = this.connectionTo(known.node);
    // Behind a load balancer, `findLeader` must first locate the node.
    return connection?.targetNode === undefined || this.#routes.isReached(known.node) ? connection : undefined;
  }

  /**
   * The connection to a node: the route on which it has responded, or else a likely one. `undefined` for an unknown id.
   */
  connectionTo(node: string): NodeConnection | undefined {
    return this.#routes.to(node);
  }

  /**
   * Locates a node that has not responded yet, or whose connection has failed. Resolves when it has responded or all
   * attempts have failed. Never rejects.
   */
  async reach(node: string): Promise<void> {
    const probed = new Set<NodeConnection>();
    const pending: Promise<unknown>[] = [];
    for (let round = 0; round < DESCRIBE_ROUNDS_MAX && !this.#routes.isReached(node) && !this.#isClosed; round++) {
      const fresh = this.endpoints().filter((connection) => !probed.has(connection));
      if (fresh.length === 0) break;
      for (const connection of fresh) probed.add(connection);
      const probes = fresh.map((connection) => this.#probe(connection).then(() => this.#routes.isReached(node) || undefined));
      pending.push(...probes);
      await firstDefined(probes);
    }
    // A node that was added a moment ago is unknown until a slow member lists it.
    if (this.connectionTo(node) === undefined) await Promise.all(pending);
  }

  /** The connections to try. Those that lead to another cluster are probed only by `refresh`. */
  endpoints(): NodeConnection[] {
    return this.#routes.all().filter(({ foreignSince, targetNode }) => foreignSince === undefined || targetNode !== undefined);
  }

  /** What the node on this connection last reported about its replica of the partition. */
  replicaAt(connection: NodeConnection, partition: number): PartitionDescription | undefined {
    return this.#described.get(connection)?.find((description) => description.partition === partition);
  }

  /** One connection for each member that has responded before. Failing connections come last. */
  nodes(): NodeConnection[] {
    const connections = this.#routes.identified();
    return [...connections.filter(({ isFailing }) => !isFailing), ...connections.filter(({ isFailing }) => isFailing)];
  }

  /**
   * Sends Describe to one node, and applies the response. With `leaderOf`, the node waits until that partition has a
   * leader. Rejects with TransportError, WireError or LedgerlineError.
   */
  async describe(connection: NodeConnection, leaderOf?: WantedLeader): Promise<DescribeResponse> {
    // Behind a load balancer, the timeout includes the search for the node.
    const timeoutMs = connection.targetNode === undefined ? responseTimeoutMs(connection) : 2 * ATTEMPT_MS;
    const expected = this.#id === undefined ? this.#choice?.expect(connection.address) : undefined;
    try {
      const request = encodeDescribeRequest({ hello: this.hello(), leaderOf });
      const startedAt = performance.now();
      const answer = await connection.unary('describe', request, { timeoutMs });
      // Only `#measure` raises it, because this call may have waited for an election.
      connection.roundTripMs = Math.min(connection.roundTripMs, performance.now() - startedAt);
      this.#measurements.get(connection)?.abort();
      const description = decodeDescribeResponse(answer);
      if (expected !== undefined && this.#id === undefined) {
        // A restored cluster without a pause has not fenced its ancestors, so it replaces none of them.
        const isReplacement = kindIn(description).wasPaused;
        this.#id = await expected.respond({
          cluster: this.#checkHello(connection, description.hello).cluster,
          addresses: description.members.map(({ clientAddress }) => clientAddress),
          ancestors: isReplacement ? (description.ancestry ?? []).map(({ cluster }) => cluster) : [],
        });
      }
      const { node } = this.learnHello(connection, description.hello);
      this.#learnDescription(description, node);
      this.#described.set(connection, description.partitions);
      return description;
    } catch (cause) {
      expected?.end();
      this.noteFailure(connection, cause);
      connection.isUnresponsive = true;
      for (const partition of this.#leaders.keys()) this.suspect(partition, connection);
      // A call that started before the last measurement ended must not discard its result.
      if (cause instanceof TransportError && cause.isTimeout && timeoutMs >= responseTimeoutMs(connection)) void this.#measure(connection);
      throw cause;
    }
  }

  /**
   * Measures the round trip to a node that has timed out. Nothing waits for this, and only a response extends the
   * timeout, so a node that hangs delays no call for longer. Never rejects.
   */
  async #measure(connection: NodeConnection): Promise<void> {
    if (this.#isClosed || connection.targetNode !== undefined || this.#measurements.has(connection)) return;
    const cancel = new AbortController();
    const startedAt = performance.now();
    this.#measurements.set(connection, cancel);
    connection.roundTripMs = 0;
    try {
      await connection.unary('describe', encodeDescribeRequest({ hello: this.hello() }), {
        timeoutMs: MEASUREMENT_MS,
        signal: cancel.signal,
      });
      connection.roundTripMs = performance.now() - startedAt;
      // The response is stale. If the node was only paused, the next one also restores the usual timeout.
      if (!this.#isClosed) void this.#probe(connection);
    } catch {
      // The connection counts as failing already.
    } finally {
      this.#measurements.delete(connection);
    }
  }

  /** Records why a node could not be used. */
  noteFailure(connection: NodeConnection, cause: unknown): void {
    const { code, message, denial } = cause instanceof LedgerlineError ? cause : transportError(connection.address, cause);
    const isDefinite = code === 'WRONG_CLUSTER' || code === 'VERSION_SKEW' || code === 'FORBIDDEN';
    this.#lastFailure = isDefinite && !(cause instanceof LedgerlineError) ? new LedgerlineError(code, message, { denial, cause }) : cause;
    connection.isFailing = true;
    connection.failure = this.#lastFailure;
    connection.foreignSince = code === 'WRONG_CLUSTER' ? (connection.foreignSince ?? performance.now()) : undefined;
  }

  /**
   * Returns the error with which all calls fail once no node of this cluster responds and another cluster has taken
   * over its addresses, as after a restore. The client never switches automatically: its offsets and keys belong to the
   * old history.
   */
  replaced(): LedgerlineError | undefined {
    if (this.#isClosed || this.#routes.identified().some(({ isFailing }) => !isFailing)) return undefined;
    const all = this.#routes.all();
    const foreign = all.filter(({ foreignSince }) => foreignSince !== undefined);
    const [first] = foreign;
    if (first === undefined || all.some(({ isFailing }) => !isFailing)) return undefined;
    const isCertain =
      foreign.length > all.length / 2 ||
      this.#routes.given().every((connection) => foreign.includes(connection)) ||
      foreign.some(({ foreignSince = 0 }) => performance.now() - foreignSince > REPLACED_MS);
    if (!isCertain) return undefined;
    const message = `another cluster now responds at ${first.address}, and no node of cluster ${this.id} does: it was restored from a backup or replaced`;
    return new LedgerlineError('WRONG_CLUSTER', message, { cause: first.failure });
  }

  /**
   * Queries all endpoints concurrently for the leader. During an election, they respond when it completes. Resolves
   * with the leader's connection as soon as a node reports that it is the leader. Resolves with `undefined` when all
   * have responded or failed, or after a timeout, so that a paused node does not delay the next round. Never rejects.
   */
  async findLeader(partition: number): Promise<NodeConnection | undefined> {
    const leader = this.leader(partition);
    if (leader !== undefined || this.#isClosed) return leader;
    const probes = this.endpoints().map((connection) => this.#probe(connection, partition));
    return firstDefined(probes.map((probe) => probe.then(() => this.leader(partition))));
  }

  /**
   * Whether another node has replaced the leader on `connection`. Call it repeatedly while a response is overdue,
   * because a deposed leader may be unable to redirect. It polls the other nodes in the background.
   */
  hasNewLeader(partition: number, connection: NodeConnection): boolean {
    if (this.#isClosed) return false;
    this.poll(this.endpoints().filter((other) => other !== connection));
    const leader = this.leader(partition);
    return leader?.node !== undefined && leader !== connection && leader.node !== connection.node;
  }

  /** Sends Describe in the background, to each of the connections at most once in `LEADER_POLL_MS`. */
  poll(connections: readonly NodeConnection[]): void {
    const now = performance.now();
    for (const connection of connections) {
      if (this.#isClosed || now - (this.#polledAt.get(connection) ?? Number.NEGATIVE_INFINITY) < LEADER_POLL_MS) continue;
      this.#polledAt.set(connection, now);
      void this.#probe(connection);
    }
  }

  /** Sends Describe to all endpoints. Those that fail yield `undefined`. Concurrent callers share the responses. */
  probe(): Promise<DescribeResponse | undefined>[] {
    if (this.#isClosed) return [];
    return this.endpoints().map((connection) => this.#probe(connection));
  }

  /** Beyond `LEADER_PROBES_MAX` calls to a node, further callers share one call that does not wait for a leader. */
  #probe(connection: NodeConnection, partition = 0): Promise<DescribeResponse | undefined> {
    const probes = this.#probes.get(connection) ?? new Map<number, Promise<DescribeResponse | undefined>>();
    this.#probes.set(connection, probes);
    const leaderOf = probes.has(partition) || probes.size < LEADER_PROBES_MAX ? partition : 0;
    const inFlight = probes.get(leaderOf);
    if (inFlight !== undefined) return inFlight;
    const known = this.#leaders.get(leaderOf);
    const wanted = leaderOf === 0 ? undefined : { partition: leaderOf, except: known?.isSuspect ? known.node : undefined };
    const probe = ignoringFailure(this.describe(connection, wanted)).finally(() => probes.delete(leaderOf));
    probes.set(leaderOf, probe);
    return probe;
  }

  /**
   * Sends a new Describe to all endpoints, even if one is already in flight, and then to any new nodes that the
   * responses list. Never rejects.
   */
  async describeAll(): Promise<(DescribeResponse | undefined)[]> {
    const probed = new Map<NodeConnection, Promise<DescribeResponse | undefined>>();
    for (let round = 0; round < DESCRIBE_ROUNDS_MAX && !this.#isClosed; round++) {
      const fresh = this.endpoints().filter((connection) => !probed.has(connection));
      if (fresh.length === 0) break;
      for (const connection of fresh) probed.set(connection, ignoringFailure(this.describe(connection)));
      await Promise.all(probed.values());
    }
    return Promise.all(probed.values());
  }

  /** Refreshes the member list every `REFRESH_MS` until the client closes. Does not keep the process alive. */
  startRefreshing(): void {
    this.#refreshing ??= new Timer(() => this.refresh(), REFRESH_MS, { repeats: true }).unref();
  }

  /**
   * Fetches the member list from one node, in round-robin order, or from all endpoints if that fails. Never rejects.
   */
  async refresh(): Promise<void> {
    if (this.#isClosed) return;
    const nodes = this.nodes().filter(({ isFailing }) => !isFailing);
    const node = nodes[this.#refreshes++ % Math.max(1, nodes.length)];
    const description = node === undefined ? undefined : await this.#probe(node);
    if (description === undefined && !this.#isClosed) await Promise.all(this.#routes.all().map((connection) => this.#probe(connection)));
  }

  /**
   * Explains why a call got no response for `ms`: no node responded, there is no leader, or this machine cannot reach
   * the leader.
   */
  diagnose(partition: number, ms: number, node?: string): Diagnosis {
    const replaced = this.replaced();
    if (replaced !== undefined) return { code: 'WRONG_CLUSTER', message: replaced.message };
    if (node !== undefined) return this.#diagnosisOf(node, ms);
    const all = this.#routes.all();
    if (this.#limits === undefined || all.every(({ isFailing }) => isFailing)) return noNodeResponds(all, ms);
    const known = this.#leaders.get(partition);
    // A leader that timed out once and has responded since is slow, not down.
    const isSlow = known?.isUnconfirmed === true && this.connectionTo(known.node)?.isFailing === false;
    if (isSlow || this.leader(partition) !== undefined)
      return { code: 'DEADLINE', message: `partition ${partition} did not respond within ${ms} ms` };
    return this.#leaderOutOfReach(partition) ?? { code: 'NO_QUORUM', message: `partition ${partition} had no leader within ${ms} ms` };
  }

  #diagnosisOf(node: string, ms: number): Diagnosis {
    const connection = this.connectionTo(node);
    if (!connection?.isFailing) return { code: 'DEADLINE', message: `${node} did not respond within ${ms} ms` };
    const message = `${node} cannot be reached at ${connection.address}`;
    const refusal = refusalAt(connection, message);
    return refusal ?? { code: 'UNREACHABLE', message, hint: `start ${node}, or query another node` };
  }

  /** Why this client cannot use a running node, usually because of a certificate. `undefined` if no reason is known. */
  refusalBy(node: string): string | undefined {
    const connection = this.connectionTo(node);
    return connection === undefined ? undefined : refusalAt(connection, 'it is not trusted')?.message;
  }

  /**
   * Detects a leader that other nodes know but this machine cannot reach, for example because of port forwarding. The
   * partition then has a quorum.
   */
  #leaderOutOfReach(partition: number): Diagnosis | undefined {
    for (const connection of this.endpoints()) {
      if (connection.isFailing) continue;
      const leader = this.replicaAt(connection, partition)?.leader;
      const toLeader = leader === undefined ? undefined : this.connectionTo(leader);
      if (leader !== undefined && toLeader !== undefined && !this.#routes.isReached(leader)) return leaderOutOfReach(leader, toLeader);
    }
    return undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.#tls?.close();
    this.#refreshing?.stop();
    for (const measurement of this.#measurements.values()) measurement.abort();
    this.#routes.close();
  }
}

/** Resolves with the Describe response, or with `undefined` if the call failed. Never rejects. */
function ignoringFailure(description: Promise<DescribeResponse>): Promise<DescribeResponse | undefined> {
  return description.catch(() => undefined);
}

/**
 * Resolves with the first defined value, or with `undefined` once all promises have resolved or after `ROUND_MS`. The
 * promises must not reject.
 */
function firstDefined<T>(promises: readonly Promise<T | undefined>[]): Promise<T | undefined> {
  return new Promise((resolve) => {
    let waiting = promises.length;
    const finish = (value: T | undefined): void => {
      timer.stop();
      resolve(value);
    };
    const timer = new Timer(() => finish(undefined), ROUND_MS);
    if (waiting === 0) finish(undefined);
    for (const promise of promises) {
      promise.then((value) => {
        waiting--;
        if (value !== undefined || waiting === 0) finish(value);
      });
    }
  });
}
