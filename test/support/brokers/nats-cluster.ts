// Runs three nats-server processes as one JetStream cluster on loopback. Its streams have three replicas.
import { join } from 'node:path';
import { connect } from '@nats-io/transport-node';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { type CleanupScope, until } from '../processes.ts';
import { type PlainBroker, prepareFiles, ServerProcess, type TestDestination } from './broker.ts';
import { readStream } from './nats.ts';

const SERVERS = 3;
/** A cluster drops requests during an election, so they are repeated after this long. */
const REQUEST_MS = 3_000;

interface StreamInfo {
  readonly state: { readonly messages: number };
  readonly cluster: { readonly leader?: string };
}

interface Monitoring {
  readonly account_details?: readonly { readonly stream_detail?: readonly (StreamInfo & { readonly name: string })[] }[];
}

type Ports = Readonly<Record<'client' | 'route' | 'monitor', number>>;

interface ServerOptions {
  readonly program: string;
  readonly directory: string;
  readonly ports: Ports;
  readonly all: readonly Ports[];
}

export class NatsServer {
  readonly name: string;
  readonly address: string;
  isRunning = false;
  readonly #monitor: string;
  readonly #process: ServerProcess;

  constructor(scope: CleanupScope, { program, directory, ports, all }: ServerOptions) {
    const routeOf = ({ route }: Ports) => `nats://127.0.0.1:${route}`;
    this.name = `server-${all.indexOf(ports) + 1}`;
    this.address = `127.0.0.1:${ports.client}`;
    this.#monitor = `http://127.0.0.1:${ports.monitor}`;
    this.#process = new ServerProcess(scope, [
      ...[program, '--name', this.name, '--addr', '127.0.0.1', '--port', `${ports.client}`, '--http_port', `${ports.monitor}`],
      ...['--jetstream', '--store_dir', join(directory, this.name)],
      ...['--cluster_name', 'test', '--cluster', routeOf(ports), '--routes', all.map(routeOf).join()],
    ]);
  }

  async start(): Promise<void> {
    await this.#process.start(() => this.#process.log.includes('Server is ready'));
    this.isRunning = true;
  }

  kill(): Promise<void> {
    this.isRunning = false;
    return this.#process.kill();
  }

  freeze(): void {
    this.isRunning = false;
    this.#process.signal('SIGSTOP');
  }

  thaw(): void {
    this.#process.signal('SIGCONT');
    this.isRunning = true;
  }

  /** Unlike `kill`, it lets the server take a snapshot, so that the next start replays nothing. */
  async stop(): Promise<void> {
    this.isRunning = false;
    // Each line of its log starts with its process id.
    process.kill(Number(/^\[(\d+)\] /m.exec(this.#process.log)?.[1]), 'SIGINT');
    await until(`${this.name} stops`, () => this.#process.log.includes('Server Exiting'));
    await this.#process.kill();
  }

  get log(): string {
    return this.#process.log;
  }

  /** The number of messages in this server's own replica. The JetStream API reports only the leader's. */
  async count(stream: string): Promise<number> {
    const { account_details: accounts } = (await (await fetch(`${this.#monitor}/jsz?accounts=true&streams=true`)).json()) as Monitoring;
    return accounts?.flatMap(({ stream_detail = [] }) => stream_detail).find(({ name }) => name === stream)?.state.messages ?? 0;
  }
}

export interface NatsCluster extends PlainBroker {
  readonly servers: readonly NatsServer[];
  /** `settings` are fields of JetStream's stream configuration. */
  create(name: string, settings?: object): Promise<TestDestination>;
  /** Waits until the stream has a leader that runs. */
  rolesOf(stream: string): Promise<{ readonly leader: NatsServer; readonly followers: readonly NatsServer[] }>;
  /** Freezes a server, after the reader has left it. */
  freeze(server: NatsServer): Promise<void>;
  /** Resolves once another server leads the stream. */
  stepDown(stream: string): Promise<void>;
  /** Waits until the replica of a restarted server is current, as an operator does in a rolling restart. */
  catchesUp(stream: string, server: NatsServer): Promise<void>;
  /** Calls `$JS.API.OPERATION` once. Throws if the response is an error. */
  callOnce<Response>(operation: string, request?: object): Promise<Response>;
}

/** The program `CURRENT_NATS` needs `a current NATS`. */
export async function startNatsCluster(outer: CleanupScope, { program = 'nats-server' } = {}): Promise<NatsCluster> {
  const { scope, directory } = await prepareFiles(outer, {});
  const free = await freePorts(3 * SERVERS);
  const take = () => Number(free.pop());
  const all = Array.from({ length: SERVERS }, () => ({ client: take(), route: take(), monitor: take() }));
  const servers = all.map((ports) => new NatsServer(scope, { program, directory, ports, all }));
  await Promise.all(servers.map((server) => server.start()));
  const addresses = servers.map(({ address }) => address);
  const reader = await connect({ servers: addresses, ignoreClusterUpdates: true, maxReconnectAttempts: -1, reconnectTimeWait: 100 });
  scope.after(() => reader.close());

  const callOnce = async <Response>(operation: string, request?: object): Promise<Response> => {
    const reply = await reader.request(`$JS.API.${operation}`, request ? JSON.stringify(request) : '', { timeout: REQUEST_MS });
    const response = reply.json<Response & { error?: { description: string } }>();
    if (response.error !== undefined) throw new Error(`${operation}: ${response.error.description}`);
    return response;
  };
  const call = <Response>(operation: string, request?: object) => retried(operation, () => callOnce<Response>(operation, request));
  const url = `nats://${addresses.join()}`;
  const cluster: NatsCluster = {
    ...{ kind: 'nats', url, accessFlags: [], servers, callOnce },
    async create(name, settings) {
      await call(`STREAM.CREATE.${name}`, { name, subjects: [`${name}.>`], storage: 'file', num_replicas: SERVERS, ...settings });
      return {
        name,
        flags: ['--to', url, '--stream', name, '--subject', name],
        count: async () => (await call<StreamInfo>(`STREAM.INFO.${name}`)).state.messages,
        read: () => readStream(call, name),
      };
    },
    rolesOf: (stream) =>
      retried(`${stream} has a leader`, async () => {
        const info = await callOnce<StreamInfo>(`STREAM.INFO.${stream}`);
        const leader = servers.find(({ name, isRunning }) => isRunning && name === info.cluster.leader);
        if (leader === undefined) throw new Error('it has none');
        return { leader, followers: servers.filter((server) => server !== leader) };
      }),
    async freeze(server) {
      await retried(`the reader leaves ${server.name}`, async () => {
        if (reader.getServer() === server.address) await reader.reconnect();
        await callOnce('INFO');
        if (reader.getServer() === server.address) throw new Error('it has returned');
      });
      server.freeze();
    },
    async stepDown(stream) {
      const { leader } = await cluster.rolesOf(stream);
      await retried(`${stream} has another leader`, async () => {
        if ((await cluster.rolesOf(stream)).leader !== leader) return;
        await callOnce(`STREAM.LEADER.STEPDOWN.${stream}`);
        throw new Error('it has the same');
      });
    },
    catchesUp: (stream, server) =>
      retried(`${server.name} is current`, async () => {
        const { state } = await callOnce<StreamInfo>(`STREAM.INFO.${stream}`);
        await until(`${server.name} has the messages`, async () => (await server.count(stream)) >= state.messages).catch(async (cause) => {
          throw new Error(`${server.name} has ${await server.count(stream)} of ${state.messages} messages:\n${server.log}`, { cause });
        });
      }),
  };
  return cluster;
}

/** Repeats `attempt` until it resolves. After the timeout of `until`, it rejects with the last failure. */
async function retried<Result>(what: string, attempt: () => Promise<Result>): Promise<Result> {
  let last: Promise<Result> | undefined;
  const succeeds = () => {
    last = attempt();
    return last.then(
      () => true,
      () => false,
    );
  };
  await until(what, succeeds).catch(() => {});
  return last ?? attempt();
}
