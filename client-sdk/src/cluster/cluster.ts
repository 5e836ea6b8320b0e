// What the client knows of the cluster: its id and limits, the leader of each partition, and committed offsets. It
// learns from every response. routes.ts owns the connections.

import type { ClusterLimits } from '../api/api.ts';
import { tell } from '../api/api-events.ts';
import { LedgerlineError } from '../api/errors.ts';
import { decodeDescribeResponse, encodeDescribeRequest } from '../codec/codec.ts';
import { type ClientHello, commonProtocol, PROTOCOL_MAX, PROTOCOL_MIN, type ServerHello } from '../codec/hello.ts';
import type { DescribeResponse, WantedLeader } from '../codec/messages.ts';
import { WireError } from '../codec/wire.ts';
import { type NodeConnection, transportError } from './connection.ts';
import { Routes } from './routes.ts';
import { dialCredentials, type TlsIdentity } from './tls.ts';
import { leaderOutOfReach, noNodeAnswers, refusalAt, type Trouble } from './trouble.ts';

/** If a node does not describe itself within so many milliseconds, it counts as paused or gone. */
export const ATTEMPT_MS = 1_000;
/** A search for a leader waits at most so many milliseconds for the slowest node. */
const ROUND_MS = 250;
/**
 * Partitions for whose leader a client waits at one node at once. Each answer describes all partitions, so more of them
 * would say the same, and take milliseconds each.
 */
const LEADER_QUESTIONS_MAX = 4;
/**
 * How often a client asks one node for the members, milliseconds. Otherwise all nodes that it knew could be replaced,
 * one by one, and no call would fail in the meantime. To add a node and let it catch up takes longer than this.
 */
const REFRESH_MS = 2_000;
/**
 * If another cluster answers at only some addresses while the others are down, an address may just have been reused.
 * After this many milliseconds the cluster counts as replaced all the same.
 */
const REPLACED_MS = 10_000;
/** Rounds of `describeAll`: known connections, advertised addresses, load balancers, and nodes that these name. */
const DESCRIBE_ROUNDS_MAX = 4;

interface Leader {
  readonly node: string;
  readonly term: number;
  /** The node did not answer, or said that it does not lead. */
  isSuspect: boolean;
  /** It is suspect only because a call failed. No node has reported that it lost the leadership. */
  isUnconfirmed?: boolean;
}

export class Cluster {
  readonly #client: string;
  readonly #tls: TlsIdentity | undefined;
  readonly #routes: Routes;
  readonly #leaders = new Map<number, Leader>();
  readonly #applied = new Map<number, number>();
  /** Those under way to each node, by the partition whose leader they look for; 0: none. */
  readonly #probes = new WeakMap<NodeConnection, Map<number, Promise<DescribeResponse | undefined>>>();
  /** What the node at this address last said of the partitions. */
  readonly #described = new WeakMap<NodeConnection, DescribeResponse['partitions']>();
  #id: string | undefined;
  #partitions = 0;
  #limits: ClusterLimits | undefined;
  #lastFailure: unknown;
  #isClosed = false;
  #refreshing: NodeJS.Timeout | undefined;
  #refreshes = 0;

  /** Closes `tls` when it closes. */
  constructor(addresses: readonly string[], client: string, tls?: TlsIdentity, { onlyGivenAddresses = false } = {}) {
    this.#tls = tls;
    const credentials = tls === undefined ? undefined : dialCredentials(tls);
    this.#routes = new Routes({ addresses, onlyGivenAddresses }, credentials, () => encodeDescribeRequest({ hello: this.hello() }));
    this.#client = client;
  }

  /** 64 hexadecimal digits; `''` before the first contact. */
  get id(): string {
    return this.#id ?? '';
  }

  /** 0 before the first contact. */
  get partitions(): number {
    return this.#partitions;
  }

  /** `undefined` before the first contact. */
  get limits(): ClusterLimits | undefined {
    return this.#limits;
  }

  /** Why a node could not be used, the last time that happened. */
  get lastFailure(): unknown {
    return this.#lastFailure;
  }

  /** Ids of the members, sorted. */
  get members(): string[] {
    return this.#routes.members;
  }

  hello(): ClientHello {
    return { cluster: this.#id, protocolMin: PROTOCOL_MIN, protocolMax: PROTOCOL_MAX, client: this.#client };
  }

  /**
   * Notes which node answered at an address. Throws WRONG_CLUSTER or VERSION_SKEW if the client must not talk to it.
   */
  learnHello(connection: NodeConnection, hello: ServerHello | undefined): ServerHello {
    if (hello === undefined || hello.cluster === '' || hello.node === '') throw new WireError('the node did not introduce itself');
    if (this.#id !== undefined && hello.cluster !== this.#id) {
      connection.foreignSince ??= performance.now();
      throw new LedgerlineError('WRONG_CLUSTER', `${connection.address} belongs to cluster ${hello.cluster}, not to ${this.#id}`);
    }
    if (commonProtocol({ protocolMin: hello.protocol, protocolMax: hello.protocol }) === undefined) {
      throw new LedgerlineError('VERSION_SKEW', `${connection.address} speaks version ${hello.protocol} of the protocol`);
    }
    this.#id = hello.cluster;
    connection.node = hello.node;
    connection.isFailing = false;
    connection.failure = undefined;
    connection.foreignSince = undefined;
    this.#routes.identify(hello.node, connection);
    return hello;
  }

  /** Offsets up to this one are committed in the partition. */
  learnApplied(partition: number, offset: number): void {
    if (offset > this.appliedOffset(partition)) this.#applied.set(partition, offset);
  }

  /** The highest offset known to be committed; 0 if none is. */
  appliedOffset(partition: number): number {
    return this.#applied.get(partition) ?? 0;
  }

  #learnDescription(description: DescribeResponse, node: string): void {
    this.#limits = description.limits;
    this.#partitions = description.partitions.length;
    const first = description.partitions.find(({ partition }) => partition === 1);
    this.#routes.learnMembers(description.members, first?.appliedIndex ?? 0);
    for (const { partition, role, term, appliedOffset } of description.partitions) {
      this.learnApplied(partition, appliedOffset);
      if (role === 'leader') this.#learnLeader(partition, { node, term });
      else this.#unlearnLeader(partition, node);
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
    if (node !== previous) tell('ledgerline:leader', () => ({ partition, leader: node, previous }));
  }

  #unlearnLeader(partition: number, node: string): void {
    const known = this.#leaders.get(partition);
    if (known?.node !== node) return;
    known.isSuspect = true;
    known.isUnconfirmed = false;
  }

  /** The node did not answer, or broke off. It does not count as the leader until it says again that it leads. */
  suspect(partition: number, connection: NodeConnection): void {
    const known = this.#leaders.get(partition);
    if (known === undefined || known.isSuspect || this.connectionTo(known.node) !== connection) return;
    known.isSuspect = true;
    known.isUnconfirmed = true;
  }

  /** `node` does not lead. `hint` is the node that it takes for the leader, if it knows one. */
  notLeader(partition: number, node: string, hint: string | undefined): void {
    const known = this.#leaders.get(partition);
    const isNews = hint !== undefined && hint !== node && (known === undefined || known.node === node);
    if (isNews) this.#setLeader(partition, { node: hint, term: known?.term ?? 0 });
    else if (known !== undefined && hint !== known.node && this.connectionTo(known.node)?.wanted !== undefined) {
      // A load balancer delivered a call for the leader to another node, and that node follows a different leader.
      known.isSuspect = true;
    } else this.#unlearnLeader(partition, node);
  }

  /** The connection to the leader, as far as it is known. */
  leader(partition: number): NodeConnection | undefined {
    const known = this.#leaders.get(partition);
    if (known === undefined || known.isSuspect) return undefined;
    const connection = this.connectionTo(known.node);
    // Behind a load balancer the node has to be found first, which `findLeader` does.
    return connection?.wanted === undefined || this.#routes.isReached(known.node) ? connection : undefined;
  }

  /** The connection to a node by id: where it has answered, else where it may be. `undefined` for an unknown node. */
  connectionTo(node: string): NodeConnection | undefined {
    return this.#routes.to(node);
  }

  /**
   * Looks for a node that has not answered yet, or whose connection has failed. Resolves when it has answered or all
   * attempts have failed. Never rejects.
   */
  async reach(node: string): Promise<void> {
    const asked = new Set<NodeConnection>();
    const pending: Promise<unknown>[] = [];
    for (let round = 0; round < DESCRIBE_ROUNDS_MAX && !this.#routes.isReached(node) && !this.#isClosed; round++) {
      const fresh = this.endpoints().filter((connection) => !asked.has(connection));
      if (fresh.length === 0) break;
      for (const connection of fresh) asked.add(connection);
      const probes = fresh.map((connection) => this.#probe(connection).then(() => this.#routes.isReached(node) || undefined));
      pending.push(...probes);
      await firstDefined(probes);
    }
    // A node that was added a moment ago is unknown until a slow member lists it.
    if (this.connectionTo(node) === undefined) await Promise.all(pending);
  }

  /** The connections that are worth a call. Those that lead to another cluster are left to `refresh`. */
  endpoints(): NodeConnection[] {
    return this.#routes.all().filter(({ foreignSince, wanted }) => foreignSince === undefined || wanted !== undefined);
  }

  /** One connection for each member that has answered before. Those that fail now come last. */
  nodes(): NodeConnection[] {
    const connections = this.#routes.identified();
    return [...connections.filter(({ isFailing }) => !isFailing), ...connections.filter(({ isFailing }) => isFailing)];
  }

  /**
   * Asks one node to describe itself, at once or when there is a leader, and learns from the answer. Rejects with
   * TransportError, WireError or LedgerlineError.
   */
  async describe(connection: NodeConnection, leaderOf?: WantedLeader): Promise<DescribeResponse> {
    try {
      const request = encodeDescribeRequest({ hello: this.hello(), leaderOf });
      // Behind a load balancer the time includes the search for the node.
      const timeoutMs = connection.wanted === undefined ? ATTEMPT_MS : 2 * ATTEMPT_MS;
      const answer = await connection.unary('describe', request, { timeoutMs });
      const description = decodeDescribeResponse(answer);
      const { node } = this.learnHello(connection, description.hello);
      this.#learnDescription(description, node);
      this.#described.set(connection, description.partitions);
      return description;
    } catch (cause) {
      this.noteFailure(connection, cause);
      for (const partition of this.#leaders.keys()) this.suspect(partition, connection);
      throw cause;
    }
  }

  /** Records why a node could not be used. */
  noteFailure(connection: NodeConnection, cause: unknown): void {
    const { code, message } = cause instanceof LedgerlineError ? cause : transportError(connection.address, cause);
    const isClear = code === 'WRONG_CLUSTER' || code === 'VERSION_SKEW' || code === 'FORBIDDEN';
    this.#lastFailure = isClear && !(cause instanceof LedgerlineError) ? new LedgerlineError(code, message, { cause }) : cause;
    connection.isFailing = true;
    connection.failure = this.#lastFailure;
    connection.foreignSince = code === 'WRONG_CLUSTER' ? (connection.foreignSince ?? performance.now()) : undefined;
  }

  /**
   * The error for every call once no node of this cluster answers and another cluster has taken over its addresses,
   * as after a restore. The client never switches by itself: its offsets and keys belong to the old history.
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
    const message = `another cluster now answers at ${first.address}, and no node of cluster ${this.id} does: it was restored from a backup or replaced`;
    return new LedgerlineError('WRONG_CLUSTER', message, { cause: first.failure });
  }

  /**
   * Asks all endpoints at once who leads. During an election they answer when it is over. Resolves with the connection
   * to the partition's leader as soon as one node says that it leads. Resolves with `undefined` when all have answered
   * or failed, or after a time limit: a paused node must not delay the next search. Never rejects.
   */
  async findLeader(partition: number): Promise<NodeConnection | undefined> {
    const leader = this.leader(partition);
    if (leader !== undefined || this.#isClosed) return leader;
    const probes = this.endpoints().map((connection) => this.#probe(connection, partition));
    return firstDefined(probes.map((probe) => probe.then(() => this.leader(partition))));
  }

  /**
   * Asks all endpoints to describe themselves. Those that do not answer give `undefined`. Callers that ask in the
   * meantime share the answers.
   */
  probe(): Promise<DescribeResponse | undefined>[] {
    if (this.#isClosed) return [];
    return this.endpoints().map((connection) => this.#probe(connection));
  }

  /** While a node has many such questions it answers further ones at once, and all of them with one answer. */
  #probe(connection: NodeConnection, partition = 0): Promise<DescribeResponse | undefined> {
    const probes = this.#probes.get(connection) ?? new Map<number, Promise<DescribeResponse | undefined>>();
    this.#probes.set(connection, probes);
    const leaderOf = probes.has(partition) || probes.size < LEADER_QUESTIONS_MAX ? partition : 0;
    const underWay = probes.get(leaderOf);
    if (underWay !== undefined) return underWay;
    const known = this.#leaders.get(leaderOf);
    const wanted = leaderOf === 0 ? undefined : { partition: leaderOf, except: known?.isSuspect ? known.node : undefined };
    const probe = quiet(this.describe(connection, wanted)).finally(() => probes.delete(leaderOf));
    probes.set(leaderOf, probe);
    return probe;
  }

  /**
   * Asks all endpoints to describe themselves now, even if another caller has just asked. Then asks the nodes that it
   * first heard of in these answers. Never rejects.
   */
  async describeAll(): Promise<(DescribeResponse | undefined)[]> {
    const asked = new Map<NodeConnection, Promise<DescribeResponse | undefined>>();
    for (let round = 0; round < DESCRIBE_ROUNDS_MAX && !this.#isClosed; round++) {
      const fresh = this.endpoints().filter((connection) => !asked.has(connection));
      if (fresh.length === 0) break;
      for (const connection of fresh) asked.set(connection, quiet(this.describe(connection)));
      await Promise.all(asked.values());
    }
    return Promise.all(asked.values());
  }

  /**
   * From now on asks one node every `REFRESH_MS` who the members are, until the client closes. Does not keep the
   * process alive.
   */
  startRefreshing(): void {
    this.#refreshing ??= setInterval(() => this.refresh(), REFRESH_MS).unref();
  }

  /**
   * Asks one node who the members are now, each time the next one. If it does not answer, asks all endpoints. Never
   * rejects.
   */
  async refresh(): Promise<void> {
    if (this.#isClosed) return;
    const nodes = this.nodes().filter(({ isFailing }) => !isFailing);
    const node = nodes[this.#refreshes++ % Math.max(1, nodes.length)];
    const description = node === undefined ? undefined : await this.#probe(node);
    if (description === undefined && !this.#isClosed) await Promise.all(this.#routes.all().map((connection) => this.#probe(connection)));
  }

  /**
   * Why a call found no node to talk to for `ms`: no node answered, none leads, or this machine cannot reach the
   * leader.
   */
  trouble(partition: number, ms: number, node?: string): Trouble {
    const replaced = this.replaced();
    if (replaced !== undefined) return { code: 'WRONG_CLUSTER', message: replaced.message };
    if (node !== undefined) return this.#troubleOf(node, ms);
    const all = this.#routes.all();
    if (this.#limits === undefined || all.every(({ isFailing }) => isFailing)) return noNodeAnswers(all, ms);
    const known = this.#leaders.get(partition);
    // A leader that missed one timeout and has answered since is slow, not lost.
    const isSlow = known?.isUnconfirmed === true && this.connectionTo(known.node)?.isFailing === false;
    if (isSlow || this.leader(partition) !== undefined)
      return { code: 'DEADLINE', message: `partition ${partition} gave no answer within ${ms} ms` };
    return this.#leaderOutOfReach(partition) ?? { code: 'NO_QUORUM', message: `partition ${partition} had no leader within ${ms} ms` };
  }

  #troubleOf(node: string, ms: number): Trouble {
    const connection = this.connectionTo(node);
    if (!connection?.isFailing) return { code: 'DEADLINE', message: `${node} gave no answer within ${ms} ms` };
    const message = `${node} cannot be reached at ${connection.address}`;
    const refusal = refusalAt(connection, message);
    return refusal ?? { code: 'UNREACHABLE', message, hint: `start ${node}, or ask another node` };
  }

  /** Why a node that runs cannot be used by this client, mostly for a certificate. `undefined`: that is not known. */
  refusalBy(node: string): string | undefined {
    const connection = this.connectionTo(node);
    return connection === undefined ? undefined : refusalAt(connection, 'it is not trusted')?.message;
  }

  /**
   * Another node may know a leader that this machine cannot reach, for example because of a forwarded port. Then there
   * is a quorum.
   */
  #leaderOutOfReach(partition: number): Trouble | undefined {
    for (const connection of this.endpoints()) {
      if (connection.isFailing) continue;
      const leader = this.#described.get(connection)?.find((description) => description.partition === partition)?.leader;
      const away = leader === undefined ? undefined : this.connectionTo(leader);
      if (leader !== undefined && away !== undefined && !this.#routes.isReached(leader)) return leaderOutOfReach(leader, away);
    }
    return undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.#tls?.close();
    clearInterval(this.#refreshing);
    this.#routes.close();
  }
}

/** The description, or `undefined` if it failed. Never rejects. */
function quiet(description: Promise<DescribeResponse>): Promise<DescribeResponse | undefined> {
  return description.catch(() => undefined);
}

/**
 * The first value that is not `undefined`; `undefined` once all have come, or after `ROUND_MS`. The promises never
 * reject.
 */
function firstDefined<T>(promises: readonly Promise<T | undefined>[]): Promise<T | undefined> {
  return new Promise((resolve) => {
    let waiting = promises.length;
    const finish = (value: T | undefined): void => {
      clearTimeout(timer);
      resolve(value);
    };
    const timer = setTimeout(() => finish(undefined), ROUND_MS);
    if (waiting === 0) finish(undefined);
    for (const promise of promises) {
      promise.then((value) => {
        waiting--;
        if (value !== undefined || waiting === 0) finish(value);
      });
    }
  });
}
