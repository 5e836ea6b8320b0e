// The client port: client.proto over `NodeService`. Here are the heartbeats of all streams, health, and the answer of a
// node that has not formed yet. submit-handler.ts, tail-handler.ts and read-handler.ts have the streams,
// client-calls.ts the single calls.
import type { EventEmitter } from 'node:events';
import type { Server, ServerCredentials, ServerDuplexStream, ServerUnaryCall, ServerWritableStream, sendUnaryData } from '@grpc/grpc-js';
import * as client from '@ledgerline/client/internal';
import type { NodeService, PartitionService, ReadScheduler } from '../../consensus/ports/service.ts';
import { CLIENT_FIRST_WINDOW_BYTES, SERVER_CLOSE_MS, STATE_READ_VALUES_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { ClientAct, ClientMeter, LogRpc, SubmitTracer } from '../events.ts';
import { HealthService } from '../health/health.ts';
import { limitCalls } from '../limits/call-limits.ts';
import { type ClientLimits, type ClientUse, DEFAULT_CLIENT_LIMITS } from '../limits/client-use.ts';
import { ConnectedClients } from '../limits/connected-clients.ts';
import { HeldMemory } from '../limits/held-memory.ts';
import { ReadBudget } from '../limits/read-budget.ts';
import { safeText } from '../safe-status.ts';
import { createServer, listen, shutDown } from '../server-options.ts';
import { CallFailure, failureOf, statusOf } from './call-failure.ts';
import { reportActs } from './client-acts.ts';
import * as calls from './client-calls.ts';
import { greet } from './client-session.ts';
import { type BeatingStream, BUSY_BEAT_MS, Heartbeats } from './heartbeats.ts';
import { LeaderQuestions } from './leader-questions.ts';
import { type OpenReading, ReadHandler } from './read-handler.ts';
import { openEntries, openSnapshot } from './read-sources.ts';
import { SubmitHandler } from './submit-handler.ts';
import { TailFeed } from './tail-feed.ts';
import { TailHandler } from './tail-handler.ts';
import { TailTurns } from './tail-turns.ts';
import { TurnShare } from './turn-share.ts';

/** Smaller replies leave at once, so they are not worth a timer. */
const LARGE_REPLY_BYTES = 16 * 1024;

export interface ClientServerOptions extends calls.TlsStatus {
  /** host:port to listen on; port 0: any. */
  readonly address: string;
  readonly credentials: ServerCredentials;
  readonly log: LogRpc;
  /** What this node waits for while it has not formed. Clients that call too early are told. */
  readonly waitingFor: () => string;
  /** For the audit log. Tails and range reads are too frequent for the node's log. Must not throw. */
  readonly onBulkRead?: ((read: ClientAct) => void) | undefined;
  readonly meter?: ClientMeter | undefined;
  readonly tracer?: SubmitTracer | undefined;
  /** What each client may use. */
  readonly limits?: ClientLimits;
}

interface Stream extends BeatingStream {
  fail(failure: CallFailure): void;
}

interface ClientAccounts {
  readonly clients: ConnectedClients;
  readonly held: HeldMemory;
}

/** What every stream is given. */
interface StreamOptions {
  readonly node: () => NodeService;
  readonly client: ClientUse;
  readonly schedule: ReadScheduler;
  readonly failed: (failure: CallFailure) => void;
  readonly ended: () => void;
}

/** Between two looks without streams. Only clients that watch the node's health wait for them. */
const IDLE_BEAT_MS = 2 * client.HEARTBEAT_MS;

export class ClientServer {
  readonly #server: Server;
  readonly #clients: ConnectedClients;
  readonly #held: HeldMemory;
  readonly #options: ClientServerOptions;
  /** Each with the name of its call. */
  readonly #streams = new Map<Stream, string>();
  readonly #tailTurns = new TailTurns();
  readonly #feeds = new Map<PartitionService, TailFeed>();
  readonly #share = new TurnShare();
  readonly #reads = new ReadBudget();
  /** For multiGets of several steps, which would keep tails and short reads waiting if they shared a budget. */
  readonly #longReads = new ReadBudget();
  readonly #leaderQuestions = new LeaderQuestions();
  readonly #health = new HealthService();
  readonly #heartbeats = new Heartbeats();
  #timer: NodeJS.Timeout;
  #node: NodeService | undefined;
  #isClosing = false;
  #port = 0;

  private constructor(server: Server, { clients, held }: ClientAccounts, options: ClientServerOptions) {
    this.#server = server;
    this.#clients = clients;
    this.#held = held;
    this.#options = options;
    this.#timer = setTimeout(() => this.#beat(), IDLE_BEAT_MS);
  }

  /** Listens. Until `serve` every call is refused with what the node waits for. Throws `ListenError`. */
  static async listen(options: ClientServerOptions): Promise<ClientServer> {
    const { limits = DEFAULT_CLIENT_LIMITS, log } = options;
    const clients = new ConnectedClients(limits, log);
    const held = new HeldMemory(clients, log);
    const server = createServer(client.MESSAGE_BYTES_MAX, {
      windowBytes: CLIENT_FIRST_WINDOW_BYTES,
      interceptors: [reportActs(log, options.onBulkRead), limitCalls(clients, held, log)],
      watch: (http2Server) => {
        clients.watch(http2Server);
        held.watch(http2Server);
      },
    });
    const clientServer = new ClientServer(server, { clients, held }, options);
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

  /** The name of the call of each open stream. */
  openStreams(): readonly string[] {
    return [...this.#streams.values()];
  }

  /** From now on serves this node. Once only. */
  serve(node: NodeService): void {
    this.#node = node;
    this.#health.formed();
    this.#health.update(node);
  }

  /** Ends all streams with `SHUTTING_DOWN` and stops listening. Idempotent. */
  async close(): Promise<void> {
    this.#isClosing = true;
    clearTimeout(this.#timer);
    this.#health.stopping();
    const failure = new CallFailure('SHUTTING_DOWN', 'the node is shutting down: use another one');
    for (const stream of [...this.#streams.keys()]) stream.fail(failure);
    this.#leaderQuestions.end();
    await shutDown(this.#server, SERVER_CLOSE_MS);
  }

  /** The node, if it can be used. Throws `CallFailure`. */
  #usable(): NodeService {
    if (this.#isClosing) throw new CallFailure('SHUTTING_DOWN', 'the node is shutting down: use another one');
    if (this.#node === undefined) throw new CallFailure('FORMING', `the node is forming: waiting for ${this.#options.waitingFor()}`);
    return this.#node;
  }

  #beat(): void {
    const nextMs = this.#heartbeats.beat(this.#streams.keys());
    this.#held.look();
    this.#lookAtHealth();
    this.#timer = setTimeout(() => this.#beat(), this.#streams.size === 0 ? IDLE_BEAT_MS : nextMs);
  }

  #lookAtHealth(): void {
    if (this.#node !== undefined && !this.#isClosing) this.#health.update(this.#node);
  }

  #addServices(): void {
    this.#health.addTo(this.#server, () => this.#lookAtHealth());
    this.#server.addService(client.ledgerService, {
      submit: (call: ServerDuplexStream<Buffer, Buffer>) =>
        this.#openStream(
          (options) =>
            new SubmitHandler(call, { ...options, share: this.#share, meter: this.#options.meter, tracer: this.#options.tracer }),
          call,
          'submit',
        ),
      tail: (call: ServerWritableStream<Buffer, Buffer>) =>
        this.#openStream((options) => new TailHandler(call, { ...options, feed: (partition) => this.#feedOf(partition) }), call, 'tail'),
      lookup: this.#unary('lookup', calls.lookUp),
      resolve: this.#unary('resolve', calls.resolve),
      committedOffset: this.#unary('committedOffset', calls.readCommittedOffset),
      describe: this.#unary('describe', (node, request, call) => this.#describe(node, request, call)),
      digestAt: this.#unaryRead('digestAt', calls.digestAt),
      readState: this.#unaryRead('readState', calls.readState),
      takeSnapshot: this.#unary('takeSnapshot', calls.takeSnapshot),
      transferLeadership: this.#unary('transferLeadership', calls.transferLeadership),
      changeMembers: this.#unary('changeMembers', calls.changeMembers),
      listSnapshots: this.#unary('listSnapshots', calls.listSnapshots),
      verifySnapshots: this.#unary('verifySnapshots', calls.verifySnapshots),
      fetchSnapshot: this.#reading(openSnapshot, 'fetchSnapshot'),
      readEntries: this.#reading(openEntries, 'readEntries'),
    });
  }

  #reading(open: OpenReading, name: string) {
    return (call: ServerWritableStream<Buffer, Buffer>): void =>
      this.#openStream((options) => new ReadHandler(call, { ...options, open }), call, name);
  }

  #openStream<T extends Stream>(make: (options: StreamOptions) => T, call: { getPeer(): string }, name: string): void {
    let hasEnded = false;
    let stream: T | undefined;
    const use = this.#clients.at(call.getPeer());
    stream = make({
      node: () => this.#usable(),
      client: use,
      schedule: (bytes, read) => this.#reads.run(use.reads, bytes, read),
      failed: (failure) => this.#sayFailed(failure, call.getPeer(), name),
      ended: () => {
        hasEnded = true;
        if (stream !== undefined) this.#streams.delete(stream);
      },
    });
    if (hasEnded) return;
    this.#streams.set(stream, name);
    if (this.#streams.size > 1 || this.#isClosing) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#beat(), BUSY_BEAT_MS);
  }

  /** A unary call that reads within a budget. Skips the read if the call was cancelled while it waited for memory. */
  #unaryRead(name: string, serve: (node: NodeService, request: Buffer, schedule: ReadScheduler) => Promise<Buffer>) {
    return this.#unary(name, async (node, request, call) => {
      const { calls: rates } = this.#clients.at(call.getPeer());
      let budget = this.#reads;
      const reply = await serve(node, request, (bytes, read) => {
        if (bytes > STATE_READ_VALUES_BYTES_MAX) budget = this.#longReads;
        return budget.run(rates, bytes, () => (call.cancelled ? Promise.reject(new CallFailure('OVERLOADED', 'cancelled')) : read()));
      });
      // grpc-js emits this event for every call that has ended, also after a reply.
      if (reply.length >= LARGE_REPLY_BYTES && !call.cancelled) call.once('cancelled', budget.holdReply(rates, reply.length));
      return reply;
    });
  }

  #feedOf(partition: PartitionService): TailFeed {
    let feed = this.#feeds.get(partition);
    if (feed === undefined) {
      feed = new TailFeed(partition, this.#tailTurns);
      this.#feeds.set(partition, feed);
    }
    return feed;
  }

  /** Waits for the leader that the client looks for. The node may close in the meantime. */
  async #describe(node: NodeService, request: Buffer, call: EventEmitter): Promise<Buffer> {
    const { hello, leaderOf } = client.decodeDescribeRequest(request);
    greet(node, hello);
    const partition = leaderOf === undefined ? undefined : node.partition(leaderOf.partition);
    if (partition !== undefined) await this.#leaderQuestions.answerable({ partition, except: leaderOf?.except, call });
    return calls.describe(this.#usable(), request, this.#options);
  }

  #unary(name: string, serve: (node: NodeService, request: Buffer, call: ServerUnaryCall<Buffer, Buffer>) => Buffer | Promise<Buffer>) {
    const answer = async (call: ServerUnaryCall<Buffer, Buffer>): Promise<Buffer> => serve(this.#usable(), call.request, call);
    return (call: ServerUnaryCall<Buffer, Buffer>, callback: sendUnaryData<Buffer>): void => {
      answer(call).then(
        (response) => callback(null, response),
        (cause: unknown) => {
          const failure = failureOf(cause);
          this.#sayFailed(failure, call.getPeer(), name);
          callback(statusOf(failure));
        },
      );
    };
  }

  /**
   * Logs only failures that an operator should look into. A client that calls too early, or by an old address, is none.
   */
  #sayFailed(failure: CallFailure, remote: string, call: string): void {
    if (failure.code !== 'INVALID' && failure.code !== 'INTERNAL' && failure.code !== 'VERSION_SKEW' && failure.code !== 'WRONG_CLUSTER')
      return;
    this.#options.log({ kind: 'client-refused', remote, call, code: failure.code, detail: safeText(failure.message) });
  }
}
