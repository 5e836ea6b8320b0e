// The client port, which implements client.proto on `NodeService`. This file handles stream heartbeats, health checks,
// and calls that arrive before bootstrap. Each kind of stream has a handler in a file of its own, and the unary calls
// are in client-calls.ts.

import type {
  Metadata,
  Server,
  ServerCredentials,
  ServerDuplexStream,
  ServerUnaryCall,
  ServerWritableStream,
  sendUnaryData,
} from '@grpc/grpc-js';
import * as client from '@ledgerline/client/internal';
import type { Ancestor } from '#protocol';
import { HEARTBEAT_MS } from '#protocol';
import { NEWEST_CLUSTER_FORMAT, type UpgradeService } from '../../consensus/ports/cluster-format.ts';
import type { NodeService, PartitionService } from '../../consensus/ports/service.ts';
import { CLIENT_FIRST_WINDOW_BYTES, SERVER_CLOSE_MS } from '../../consensus/vocabulary/limits.ts';
import { Activity } from '../activity/activity.ts';
import type { TcpAddressProber } from '../address-probe.ts';
import type { PortLimit } from '../connection-limit.ts';
import type { ClientAction, ClientMeter, LogRpc, SubmitTracer } from '../events.ts';
import { HealthService } from '../health/health.ts';
import { limitCalls } from '../limits/call-limits.ts';
import { type ClientLimits, DEFAULT_CLIENT_LIMITS } from '../limits/client-usage.ts';
import { ConnectedClients } from '../limits/connected-clients.ts';
import { HeldMemory } from '../limits/held-memory.ts';
import { safeText } from '../safe-status.ts';
import { createServer, listen, shutDown } from '../server-options.ts';
import { lookUp, openAccountScan, readAccounts, resolve } from './account-calls.ts';
import { AccountGuard, type LimitsRole } from './account-guard.ts';
import { auditCalls } from './audited-calls.ts';
import { CallFailure, failureOf, statusOf } from './call-failure.ts';
import { type CallReads, ReadBudgets, type ReadingCall } from './call-reads.ts';
import { CallRights } from './call-rights.ts';
import { callerOf, type IdentifiedCall } from './caller.ts';
import * as calls from './client-calls.ts';
import { checkDrill, negotiateProtocol, type StreamOptions } from './client-session.ts';
import { LeaderLookups } from './leader-lookups.ts';
import { authorizeProxiedCalls } from './proxied-calls.ts';
import { type OpenReadSource, ReadHandler } from './read-handler.ts';
import { openEntries, openSnapshot } from './read-sources.ts';
import { TailRedirects } from './redirects.ts';
import { addReflection, type LoadReflector } from './reflection.ts';
import { replay } from './replay-call.ts';
import { ScopedTails } from './scoped-tails.ts';
import { StreamedReadsHandler } from './streamed-reads-handler.ts';
import { type SubmitChannel, SubmitHandler } from './submit-handler.ts';
import { submitStreamOf } from './submit-one.ts';
import { SubmitScheduler } from './submit-scheduler.ts';
import { TailFeed } from './tail-feed.ts';
import { TailHandler } from './tail-handler.ts';
import { TailScheduler } from './tail-scheduler.ts';

export interface ClientServerOptions extends calls.TlsStatus {
  /** The host:port to listen on. Port 0 selects a free port. */
  readonly address: string;
  readonly credentials: ServerCredentials;
  readonly portLimit?: PortLimit;
  readonly prober?: TcpAddressProber;
  readonly log: LogRpc;
  /** Describes what bootstrap is waiting for. Included in the error for calls that arrive too early. */
  readonly waitingFor: () => string;
  /** Reports bulk reads to the audit log. They are too frequent for the node's log. Must not throw. */
  readonly onBulkRead?: ((read: ClientAction) => void) | undefined;
  readonly meter?: ClientMeter | undefined;
  readonly tracer?: SubmitTracer | undefined;
  /** The limits that apply to each client. */
  readonly limits?: ClientLimits;
  /** The minimum role that may open an account which can go below zero, or set a limit or a status. Default: admin. */
  readonly limitsRole?: LimitsRole;
  /** The installation is a drill. Its genesis lacks that if an earlier release has restored it. */
  readonly servesDrillClients?: boolean | undefined;
  /** Enables server reflection. The in-memory ledger omits it, to keep its dependencies out of the client package. */
  readonly loadReflector?: LoadReflector | undefined;
}

interface Stream extends HeartbeatStream {
  fail(failure: CallFailure): void;
}

type StreamCall = IdentifiedCall & ReadingCall & { readonly metadata: Metadata };

type UnaryCall = StreamCall & { readonly request: Buffer };
/** Rejects with `CallFailure`, which it has logged. */
type UnaryHandler<Call> = (call: Call) => Promise<Buffer>;

interface ClientTracking {
  readonly clients: ConnectedClients;
  readonly held: HeldMemory;
  readonly activity: Activity;
}

/** The timer interval while no stream is open. The timer then only updates the health status. */
const IDLE_HEARTBEAT_MS = 2 * client.HEARTBEAT_MS;

/** For a node that was never upgraded and keeps no files, such as the in-memory ledger. */
const ALWAYS_FINALIZED: UpgradeService = {
  format: () => NEWEST_CLUSTER_FORMAT,
  finalize: () => Promise.resolve({ kind: 'finalized', changed: false, pending: [] }),
};

export class ClientServer {
  readonly #server: Server;
  readonly #clients: ConnectedClients;
  readonly #held: HeldMemory;
  readonly #activity: Activity;
  readonly #options: ClientServerOptions;
  /** The open streams, with the names of their calls and the addresses of their clients. */
  readonly #streams = new Map<Stream, { readonly name: string; readonly remote: string }>();
  readonly #tailScheduler = new TailScheduler();
  readonly #scopedTails = new ScopedTails();
  readonly #redirects = new TailRedirects();
  readonly #feeds = new Map<PartitionService, TailFeed>();
  readonly #submitScheduler = new SubmitScheduler();
  readonly #reads = new ReadBudgets();
  readonly #leaderLookups = new LeaderLookups();
  readonly #health = new HealthService();
  readonly #heartbeats = new Heartbeats();
  #timer: NodeJS.Timeout;
  #isTimerIdle = true;
  #node: NodeService | undefined;
  #upgrade = ALWAYS_FINALIZED;
  #history = (): calls.HistoryStatus => ({});
  #ancestry = (): readonly Ancestor[] => [];
  #isClosing = false;
  #port = 0;

  private constructor(server: Server, { clients, held, activity }: ClientTracking, options: ClientServerOptions) {
    this.#server = server;
    this.#clients = clients;
    this.#held = held;
    this.#activity = activity;
    this.#options = options;
    this.#timer = setTimeout(() => this.#sendHeartbeats(), IDLE_HEARTBEAT_MS);
  }

  /** Starts listening. Until `serve`, every call is refused with `UNAVAILABLE`. Throws `ListenError`. */
  static async listen(options: ClientServerOptions): Promise<ClientServer> {
    const { limits = DEFAULT_CLIENT_LIMITS, log } = options;
    const clients = new ConnectedClients(limits, log);
    const held = new HeldMemory(clients, log);
    const activity = new Activity();
    const server = createServer(client.MESSAGE_BYTES_MAX, {
      windowBytes: CLIENT_FIRST_WINDOW_BYTES,
      portLimit: options.portLimit,
      interceptors: [
        authorizeProxiedCalls(log),
        auditCalls(log, (): string => clientServer.#node?.genesis.clusterId ?? '', options.onBulkRead),
        limitCalls(clients, held, log),
        activity.connections.interceptor,
      ],
      watch: (http2Server) => {
        options.prober?.answerOn(http2Server);
        clients.watch(http2Server);
        held.watch(http2Server);
        activity.connections.watch(http2Server);
      },
    });
    const clientServer = new ClientServer(server, { clients, held, activity }, options);
    clientServer.#addServices();
    try {
      clientServer.#port = await listen(server, options.address, options.credentials);
    } catch (cause) {
      clearTimeout(clientServer.#timer);
      throw cause;
    }
    return clientServer;
  }

  get port(): number {
    return this.#port;
  }

  /** The call name of each open stream. */
  openStreams(): readonly string[] {
    return Array.from(this.#streams.values(), ({ name }) => name);
  }

  /** Starts serving this node. Call it only once. */
  serve(node: NodeService, upgrade = ALWAYS_FINALIZED, history = this.#history, ancestry = this.#ancestry): void {
    this.#node = node;
    this.#upgrade = upgrade;
    this.#history = history;
    this.#ancestry = ancestry;
    this.#health.formed();
    this.#health.update(node);
    for (let partition = 1; partition <= node.genesis.partitions; partition++) this.noteRaftEvent(partition);
  }

  /** Records the role of this node in a partition for Activity. Call it for every event of that partition's core. */
  noteRaftEvent(partition: number): void {
    // Deferred, because the driver is in the middle of a step.
    queueMicrotask(() => {
      const service = this.#isClosing ? undefined : this.#node?.partition(partition);
      if (this.#node !== undefined && service !== undefined) this.#activity.sampleRole(this.#node.id, service);
    });
  }

  /** Ends all streams with `SHUTTING_DOWN` and stops listening. Idempotent. */
  async close(): Promise<void> {
    this.#isClosing = true;
    clearTimeout(this.#timer);
    this.#health.stopping();
    const failure = new CallFailure('SHUTTING_DOWN', 'the node is shutting down: use another node');
    for (const stream of [...this.#streams.keys()]) stream.fail(failure);
    this.#leaderLookups.end();
    await shutDown(this.#server, SERVER_CLOSE_MS);
  }

  /** Returns the node. Throws `CallFailure` before bootstrap and during shutdown. */
  #requireNode(): NodeService {
    if (this.#isClosing) throw new CallFailure('SHUTTING_DOWN', 'the node is shutting down: use another node');
    // Released clients recognize this state by the message, so its wording must not change.
    if (this.#node === undefined) throw new CallFailure('UNAVAILABLE', `the node is forming: waiting for ${this.#options.waitingFor()}`);
    return this.#node;
  }

  /** Returns the node, if it may serve this call. Throws `CallFailure`. */
  #nodeFor({ metadata }: { readonly metadata: Metadata }): NodeService {
    const node = this.#requireNode();
    checkDrill(node, { asksForDrill: client.readDrill(metadata), servesDrillClients: this.#options.servesDrillClients });
    return node;
  }

  #sendHeartbeats(): void {
    const nextMs = this.#heartbeats.send(this.#streams.keys());
    this.#held.enforce();
    if (this.#node !== undefined) this.#reads.update(this.#node);
    this.#updateHealth();
    this.#isTimerIdle = this.#streams.size === 0;
    this.#timer = setTimeout(() => this.#sendHeartbeats(), this.#isTimerIdle ? IDLE_HEARTBEAT_MS : nextMs);
  }

  #updateHealth(): void {
    if (this.#node !== undefined && !this.#isClosing) this.#health.update(this.#node);
  }

  #addServices(): void {
    this.#health.addTo(this.#server, () => this.#updateHealth());
    if (this.#options.loadReflector !== undefined) addReflection(this.#server, this.#options.loadReflector, this.#held);
    const reads: Record<client.StreamedMethod, UnaryHandler<UnaryCall>> = {
      lookup: this.#readHandler('lookup', lookUp),
      committedOffset: this.#handler('committedOffset', calls.readCommittedOffset),
      readState: this.#readHandler('readState', calls.readState),
      readAccounts: this.#readHandler('readAccounts', readAccounts),
    };
    this.#server.addService(client.ledgerService, {
      submit: (call: ServerDuplexStream<Buffer, Buffer>) => this.#submit(call, call, 'submit'),
      submitOne: (call: ServerUnaryCall<Buffer, Buffer>, respond: sendUnaryData<Buffer>) => this.#submitOne(call, respond),
      tail: (call: ServerWritableStream<Buffer, Buffer>) => this.#tail(call),
      lookup: unaryMethodOf(reads.lookup),
      resolve: this.#unary('resolve', (node, request, call) => resolve(node, request, this.#rightsOf(call, 'resolve'))),
      committedOffset: unaryMethodOf(reads.committedOffset),
      describe: this.#unary('describe', (node, request, call) => this.#describe(node, request, call)),
      activity: this.#unary('activity', (node, request) => this.#reportActivity(node, request)),
      digestAt: unaryMethodOf(this.#readHandler('digestAt', calls.digestAt)),
      readState: unaryMethodOf(reads.readState),
      readAccounts: unaryMethodOf(reads.readAccounts),
      reads: (call: ServerDuplexStream<Buffer, Buffer>) => this.#streamedReads(call, reads),
      scanAccounts: this.#readStream(openAccountScan, 'scanAccounts'),
      takeSnapshot: this.#unary('takeSnapshot', calls.takeSnapshot),
      transferLeadership: this.#unary('transferLeadership', calls.transferLeadership),
      changeMembers: this.#unary('changeMembers', (node, request, call) => calls.changeMembers(node, request, call.getDeadline())),
      finalizeUpgrade: this.#unary('finalizeUpgrade', (node, request) => calls.finalizeUpgrade(node, request, this.#upgrade)),
      replay: this.#unary('replay', replay),
      listSnapshots: this.#unary('listSnapshots', calls.listSnapshots),
      verifySnapshots: this.#unary('verifySnapshots', calls.verifySnapshots),
      fetchSnapshot: this.#readStream(openSnapshot, 'fetchSnapshot'),
      readEntries: this.#readStream(openEntries, 'readEntries'),
    });
  }

  #rightsOf(call: IdentifiedCall, name: string): CallRights {
    return new CallRights(call, name, this.#options.log);
  }

  #submitOne(call: ServerUnaryCall<Buffer, Buffer>, respond: sendUnaryData<Buffer>): void {
    // The call may have ended while it was delayed.
    if (call.cancelled) return;
    const addressOf = (node: string) => this.#node?.members().members.find(({ id }) => id === node)?.clientAddress;
    try {
      this.#submit(call, submitStreamOf(call, respond, addressOf), 'submitOne');
    } catch (cause) {
      const failure = failureOf(cause);
      this.#logFailure(failure, call.getPeer(), 'submitOne');
      respond(statusOf(failure));
    }
  }

  #submit(call: StreamCall, stream: SubmitChannel, name: string): void {
    const { meter, tracer, log, limitsRole = 'admin' } = this.#options;
    const rights = this.#rightsOf(call, name);
    const guard = new AccountGuard({ rights, limitsRole, log });
    this.#openStream(
      (options) =>
        new SubmitHandler(stream, {
          ...options,
          share: this.#submitScheduler,
          statistics: this.#activity.writes,
          meter,
          tracer,
          rights,
          guard,
        }),
      call,
      name,
    );
  }

  #tail(call: ServerWritableStream<Buffer, Buffer>): void {
    const feed = (partition: PartitionService): TailFeed => this.#feedOf(partition);
    const rights = this.#rightsOf(call, 'tail');
    const parts = { feed, rights, scopedTails: this.#scopedTails, redirects: this.#redirects, remote: call.getPeer() };
    this.#openStream((options) => new TailHandler(call, { ...options, ...parts }), call, 'tail');
  }

  #streamedReads(call: ServerDuplexStream<Buffer, Buffer>, handlers: Record<client.StreamedMethod, UnaryHandler<UnaryCall>>): void {
    const serve = (method: client.StreamedMethod, read: UnaryCall) => handlers[method](read);
    const parts = { serve, limits: this.#clients.limits, onBulkRead: this.#options.onBulkRead };
    this.#openStream((options) => new StreamedReadsHandler(call, { ...options, ...parts }), call, 'reads');
  }

  #readStream(openSource: (...parts: [...Parameters<OpenReadSource>, CallRights]) => ReturnType<OpenReadSource>, name: string) {
    return (call: ServerWritableStream<Buffer, Buffer>): void => {
      const open: OpenReadSource = (...parts) => openSource(...parts, this.#rightsOf(call, name));
      this.#openStream((options) => new ReadHandler(call, { ...options, open }), call, name);
    };
  }

  #openStream<T extends Stream>(create: (options: StreamOptions) => T, call: StreamCall, name: string): void {
    let hasEnded = false;
    let stream: T | undefined;
    const usage = this.#clients.at(call.getPeer());
    stream = create({
      node: () => this.#nodeFor(call),
      client: usage,
      reportUnsent: this.#held.reporterOf(call),
      schedulerOf: this.#reads.of(call, usage.reads).schedulerOf,
      failed: (failure) => this.#logFailure(failure, call.getPeer(), name),
      ended: () => {
        hasEnded = true;
        if (stream !== undefined) this.#streams.delete(stream);
      },
    });
    if (hasEnded) return;
    this.#streams.set(stream, { name, remote: call.getPeer() });
    // If every short call restarted the timer, a steady sequence of them would keep it from firing.
    if (!this.#isTimerIdle || this.#isClosing) return;
    this.#isTimerIdle = false;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#sendHeartbeats(), BUSY_HEARTBEAT_MS);
  }

  /** A unary call that reads within a budget. */
  #readHandler(name: string, serve: (node: NodeService, request: Buffer, reads: CallReads, rights: CallRights) => Promise<Buffer>) {
    return this.#handler(name, async (node, request, call: UnaryCall) => {
      const reads = this.#reads.of(call, this.#clients.at(call.getPeer()).calls);
      const reply = await serve(node, request, reads, this.#rightsOf(call, name));
      reads.holdReply(reply);
      return reply;
    });
  }

  #feedOf(partition: PartitionService): TailFeed {
    let feed = this.#feeds.get(partition);
    if (feed === undefined) {
      feed = new TailFeed(partition, this.#tailScheduler, () => this.#scopedTails.pauseMs);
      this.#feeds.set(partition, feed);
    }
    return feed;
  }

  /** If the client is looking for a leader, waits briefly for one. The node may shut down in the meantime. */
  async #describe(node: NodeService, request: Buffer, call: ServerUnaryCall<Buffer, Buffer>): Promise<Buffer> {
    const { hello, leaderOf } = client.decodeDescribeRequest(request);
    negotiateProtocol(node, hello);
    const partition = leaderOf === undefined ? undefined : node.partition(leaderOf.partition);
    if (partition !== undefined) await this.#leaderLookups.waitForLeader({ partition, except: leaderOf?.except, call });
    const state = { clusterFormat: this.#upgrade.format(), ...this.#history(), ancestry: this.#ancestry() };
    const tls = callerOf(call).role === 'scoped' ? { ...this.#options, clientCertificates: () => [] } : this.#options;
    return calls.describe(this.#requireNode(), request, tls, state);
  }

  #reportActivity(node: NodeService, request: Buffer): Buffer {
    const { hello, since } = client.decodeActivityRequest(request);
    const serverHello = negotiateProtocol(node, hello);
    const tails = [...this.#streams].flatMap(([stream, { remote }]) => {
      const lag = stream instanceof TailHandler ? stream.lag() : undefined;
      return lag === undefined ? [] : [{ remote, ...lag }];
    });
    return client.encodeActivityResponse({ hello: serverHello, ...this.#activity.report(since, tails) });
  }

  #unary(name: string, serve: (node: NodeService, request: Buffer, call: ServerUnaryCall<Buffer, Buffer>) => Buffer | Promise<Buffer>) {
    return unaryMethodOf(this.#handler(name, serve));
  }

  #handler<Call extends UnaryCall>(
    name: string,
    serve: (node: NodeService, request: Buffer, call: Call) => Buffer | Promise<Buffer>,
  ): UnaryHandler<Call> {
    return async (call) => {
      try {
        return await serve(this.#nodeFor(call), call.request, call);
      } catch (cause) {
        const failure = failureOf(cause);
        this.#logFailure(failure, call.getPeer(), name);
        throw failure;
      }
    };
  }

  /** Logs only failures that an operator should investigate, not calls that arrive too early or at an old address. */
  #logFailure(failure: CallFailure, remote: string, call: string): void {
    if (failure.code !== 'INVALID' && failure.code !== 'INTERNAL' && failure.code !== 'VERSION_SKEW' && failure.code !== 'WRONG_CLUSTER')
      return;
    this.#options.log({ kind: 'client-refused', remote, call, code: failure.code, detail: safeText(failure.message) });
  }
}

function unaryMethodOf(handler: UnaryHandler<ServerUnaryCall<Buffer, Buffer>>) {
  return (call: ServerUnaryCall<Buffer, Buffer>, callback: sendUnaryData<Buffer>): void => {
    handler(call).then(
      (response) => callback(null, response),
      (failure: CallFailure) => callback(statusOf(failure)),
    );
  };
}

/** A stream that sends heartbeats. Each kind of stream defines their content. */
export interface HeartbeatStream {
  /**
   * Sends a heartbeat if `isDue`, or if no message was sent since the last call. Returns whether a message was sent
   * since the last call.
   */
  heartbeat(isDue: boolean): boolean;
}

/** The delay until the first check of a new stream, and the check interval while any stream is active. */
export const BUSY_HEARTBEAT_MS = HEARTBEAT_MS / 2;

/**
 * Schedules the heartbeats of client streams. Each stream gets a message at least every `HEARTBEAT_MS`, and an idle
 * node wakes up no more often than that.
 */
export class Heartbeats {
  /** True if the last check was `HEARTBEAT_MS` ago, so heartbeats cannot be deferred to the next check. */
  #isDue = false;

  /** Checks all open streams. Returns the milliseconds until the next check. */
  send(streams: Iterable<HeartbeatStream>): number {
    let isIdle = true;
    for (const stream of streams) if (stream.heartbeat(this.#isDue)) isIdle = false;
    // If all streams were idle, each has just been sent a heartbeat.
    this.#isDue = isIdle;
    return isIdle ? HEARTBEAT_MS : BUSY_HEARTBEAT_MS;
  }
}
