// A proxy for producers before each broker of librdkafka's mock cluster. It adds what the mock lacks: TLS, SASL,
// unknown topics, cleanup policies, a size limit, error codes and outages. The mock stores every accepted record batch.
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import type { CleanupScope } from '../processes.ts';
import type { BrokerFiles, BrokerOptions } from './broker.ts';
import { MECHANISMS, type SaslStep, saslExchange } from './kafka-sasl.ts';
import { array, bytes, framesOf, int16, int32, string, struct, WireReader } from './kafka-wire.ts';

export const KAFKA_ERRORS = {
  UNKNOWN_TOPIC_OR_PARTITION: 3,
  MESSAGE_TOO_LARGE: 10,
  NOT_ENOUGH_REPLICAS: 19,
  TOPIC_AUTHORIZATION_FAILED: 29,
  UNSUPPORTED_SASL_MECHANISM: 33,
  UNSUPPORTED_VERSION: 35,
  KAFKA_STORAGE_ERROR: 56,
  SASL_AUTHENTICATION_FAILED: 58,
} as const;

/** The front offers one version of each request. */
const PRODUCE = { key: 0, version: 7 };
const METADATA = { key: 3, version: 4 };
const SASL_HANDSHAKE = { key: 17, version: 1 };
const API_VERSIONS = { key: 18, version: 1 };
const DESCRIBE_CONFIGS = { key: 32, version: 2 };
const SASL_AUTHENTICATE = { key: 36, version: 1 };
/** The mock's version differs from ours only by the request's last field and the response's first. */
const MOCK_METADATA = { key: 3, version: 2 };
const NO_THROTTLE = int32(0);
/** A partition's result in a Produce response has an index, an error code, and these bytes of offsets and a time. */
const POSITION_BYTES = 24;
/** The fields of a setting after its value: writable, set on the topic, not sensitive, and without synonyms. */
const SETTING_FLAGS = struct(Buffer.of(0, 1, 0), array([]));
/** Kafka's default `message.max.bytes`. */
const BATCH_BYTES_MAX = 1_048_588;

type Api = typeof PRODUCE;
type FrontOptions = BrokerOptions & Pick<BrokerFiles, 'tls'>;

/** One client's connection. */
interface Session {
  isAuthenticated: boolean;
  sasl?: { readonly mechanism: string; readonly answer: (message: string) => SaslStep };
  /** Sends a request to the mock, and resolves with the body of its response. */
  forward(api: Api, body: Buffer): Promise<Buffer>;
}

export class KafkaFront {
  /** The topics that exist. As with Kafka's defaults, a client that allows automatic creation adds to them. */
  readonly topics = new Set<string>();
  /** The `cleanup.policy` of a topic if it is not `delete`, or the error code for a request of it. */
  readonly cleanupPolicies = new Map<string, string | number>();
  /** Every value of `acks` that a producer has sent. */
  readonly acks = new Set<number>();
  /** Every mechanism with which a client has authenticated. */
  readonly mechanisms = new Set<string>();
  /** Returns the error code for a record batch, or `undefined` to store it. */
  reject: (batch: { readonly topic: string; readonly partition: number }) => number | undefined = () => undefined;
  readonly #options: FrontOptions;
  /** The front's port for each port of the mock. */
  readonly #ports: ReadonlyMap<number, number>;
  readonly #sockets = new Set<Socket>();
  #servers: Server[] = [];
  #frozen: { readonly ended: Promise<void>; end(): void } | undefined;

  private constructor(ports: ReadonlyMap<number, number>, options: FrontOptions) {
    this.#ports = ports;
    this.#options = options;
  }

  static async start(scope: CleanupScope, mockAddresses: string, options: FrontOptions): Promise<KafkaFront> {
    const mockPorts = mockAddresses.split(',').map((address) => Number(address.split(':')[1]));
    const ports = await freePorts(mockPorts.length);
    const front = new KafkaFront(new Map(mockPorts.map((port, at) => [port, Number(ports[at])])), options);
    scope.after(() => front.close());
    await front.listen();
    return front;
  }

  get addresses(): string {
    return [...this.#ports.values()].map((port) => `127.0.0.1:${port}`).join();
  }

  async listen(): Promise<void> {
    const { tls } = this.#options;
    const identity = tls && { cert: await readFile(tls.certificate), key: await readFile(tls.key) };
    for (const [mockPort, port] of this.#ports) {
      const serve = (socket: Socket) => void this.#serve(socket, mockPort);
      const server = identity ? createTlsServer(identity, serve) : createServer(serve);
      server.on('connection', (socket: Socket) => this.#sockets.add(socket.on('close', () => this.#sockets.delete(socket))));
      this.#servers.push(server);
      await once(server.listen(port, '127.0.0.1'), 'listening');
    }
  }

  /** Drops every connection, and refuses new ones. */
  async close(): Promise<void> {
    const closed = this.#servers.map((server) => new Promise((resolve) => server.close(resolve)));
    this.#servers = [];
    for (const socket of this.#sockets) socket.destroy();
    this.thaw();
    await Promise.all(closed);
  }

  freeze(): void {
    let end = () => {};
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    this.#frozen ??= { ended, end };
  }

  thaw(): void {
    this.#frozen?.end();
    this.#frozen = undefined;
  }

  /** Like Kafka, it answers one request of a connection at a time, and closes the connection on any violation. */
  async #serve(client: Socket, mockPort: number): Promise<void> {
    const mock = connect({ host: '127.0.0.1', port: mockPort, noDelay: true }).on('error', () => client.destroy());
    client.setNoDelay().on('error', () => undefined);
    const responses = framesOf(mock);
    const session: Session = {
      isAuthenticated: this.#options.password === undefined,
      async forward({ key, version }, body) {
        mock.write(bytes(struct(int16(key), int16(version), int32(0), string('front'), body)));
        const { value } = await responses.next();
        if (value === undefined) throw new Error('the mock closed the connection');
        return value.subarray(4);
      },
    };
    try {
      for await (const frame of framesOf(client)) {
        await this.#frozen?.ended;
        const request = new WireReader(frame);
        const api = { key: request.int16(), version: request.int16() };
        const correlationId = request.take(4);
        // The client's id.
        request.string();
        client.write(bytes(struct(correlationId, await this.#answer(session, api, request))));
      }
    } catch {
      client.destroy();
    } finally {
      mock.destroy();
    }
  }

  async #answer(session: Session, { key, version }: Api, request: WireReader): Promise<Buffer> {
    const is = (api: Api) => key === api.key && version === api.version;
    if (key === API_VERSIONS.key) {
      const apis = [PRODUCE, METADATA, SASL_HANDSHAKE, API_VERSIONS, DESCRIBE_CONFIGS, SASL_AUTHENTICATE];
      const offered = array(apis.map((api) => struct(int16(api.key), int16(api.version), int16(api.version))));
      return is(API_VERSIONS) ? struct(int16(0), offered, NO_THROTTLE) : struct(int16(KAFKA_ERRORS.UNSUPPORTED_VERSION), offered);
    }
    if (is(SASL_HANDSHAKE)) return this.#handshake(session, request.string());
    if (is(SASL_AUTHENTICATE)) return this.#authenticate(session, request.bytes().toString());
    if (session.isAuthenticated && is(METADATA)) return this.#metadata(session, request);
    if (session.isAuthenticated && is(PRODUCE)) return this.#produce(session, request);
    if (session.isAuthenticated && is(DESCRIBE_CONFIGS)) return this.#describeConfigs(request);
    throw new Error(`unexpected request ${key}, version ${version}`);
  }

  #handshake(session: Session, mechanism: string): Buffer {
    const { password } = this.#options;
    if (password === undefined || !MECHANISMS.includes(mechanism)) return struct(int16(KAFKA_ERRORS.UNSUPPORTED_SASL_MECHANISM), array([]));
    session.sasl = { mechanism, answer: saslExchange(mechanism, { password }) };
    return struct(int16(0), array(MECHANISMS.map(string)));
  }

  #authenticate(session: Session, message: string): Buffer {
    if (session.sasl === undefined) throw new Error('no handshake');
    const step = session.sasl.answer(message);
    const unlimitedLifetime = Buffer.alloc(8);
    if (step.outcome === 'refused')
      return struct(int16(KAFKA_ERRORS.SASL_AUTHENTICATION_FAILED), string('Invalid credentials'), int32(0), unlimitedLifetime);
    session.isAuthenticated = step.outcome === 'accepted';
    if (session.isAuthenticated) this.mechanisms.add(session.sasl.mechanism);
    return struct(int16(0), string(null), bytes(Buffer.from(step.reply)), unlimitedLifetime);
  }

  /** Replaces the mock's ports with the front's, and keeps unknown topics from the mock, which would create them. */
  async #metadata(session: Session, request: WireReader): Promise<Buffer> {
    const names = request.array(() => request.string());
    if (request.take(1).readInt8() === 1) for (const name of names) this.topics.add(name);
    const known = names.filter((name) => this.topics.has(name));
    const unknown = names.filter((name) => !this.topics.has(name));
    const response = new WireReader(await session.forward(MOCK_METADATA, array(known.map(string))));
    const brokers = response.array(() =>
      struct(response.take(4), string(response.string()), int32(Number(this.#ports.get(response.int32()))), string(response.string())),
    );
    const clusterAndController = struct(string(response.string()), response.take(4));
    const errors = unknown.map((name) => struct(int16(KAFKA_ERRORS.UNKNOWN_TOPIC_OR_PARTITION), string(name), Buffer.of(0), array([])));
    return struct(NO_THROTTLE, array(brokers), clusterAndController, int32(response.int32() + errors.length), response.take(), ...errors);
  }

  /** The only setting of a topic is `cleanup.policy`. */
  #describeConfigs(request: WireReader): Buffer {
    const results = request.array(() => {
      const [type, topic, keys] = [request.take(1), request.string(), request.array(() => request.string())];
      const policy = this.cleanupPolicies.get(topic) ?? 'delete';
      if (typeof policy === 'number') return struct(int16(policy), string(null), type, string(topic), array([]));
      const settings = keys.filter((key) => key === 'cleanup.policy').map((key) => struct(string(key), string(policy), SETTING_FLAGS));
      return struct(int16(0), string(null), type, string(topic), array(settings));
    });
    return struct(NO_THROTTLE, array(results));
  }

  /** Forwards each record batch alone, because Kafka accepts or rejects each one alone. */
  async #produce(session: Session, request: WireReader): Promise<Buffer> {
    const transactionalId = request.string() || null;
    const acks = request.int16();
    this.acks.add(acks);
    const settings = struct(string(transactionalId), int16(acks), request.take(4));
    const topics = request.array(() => ({
      topic: request.string(),
      batches: request.array(() => ({ partition: request.int32(), records: request.bytes() })),
    }));
    const answers: Buffer[] = [];
    for (const { topic, batches } of topics) {
      const results: Buffer[] = [];
      for (const { partition, records } of batches) {
        const error = this.#errorOf(topic, partition, records);
        if (error !== undefined) {
          results.push(struct(int32(partition), int16(error), Buffer.alloc(POSITION_BYTES, 0xff)));
          continue;
        }
        const data = array([struct(string(topic), array([struct(int32(partition), bytes(records))]))]);
        const response = await session.forward(PRODUCE, struct(settings, data));
        results.push(response.subarray(-(6 + POSITION_BYTES + NO_THROTTLE.length), -NO_THROTTLE.length));
      }
      answers.push(struct(string(topic), array(results)));
    }
    return struct(array(answers), NO_THROTTLE);
  }

  #errorOf(topic: string, partition: number, records: Buffer): number | undefined {
    if (!this.topics.has(topic)) return KAFKA_ERRORS.UNKNOWN_TOPIC_OR_PARTITION;
    if (records.length > (this.#options.messageBytesMax ?? BATCH_BYTES_MAX)) return KAFKA_ERRORS.MESSAGE_TOO_LARGE;
    return this.reject({ topic, partition });
  }
}
