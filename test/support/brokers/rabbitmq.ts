// Runs one RabbitMQ node with its own epmd, both on loopback. A destination is a topic exchange and a quorum queue of
// the same name.
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Channel, connect, type GetMessage } from 'amqplib';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import type { CleanupScope } from '../processes.ts';
import {
  type BrokerFiles,
  type BrokerMessage,
  type BrokerOptions,
  prepareFiles,
  ServerProcess,
  type TestBroker,
  type TestDestination,
  USERNAME,
} from './broker.ts';

const NODE_NAME = 'test@localhost';
/** Distribution stays on loopback. Idle schedulers sleep instead of spinning, which would starve other processes. */
const ERLANG_FLAGS = '-kernel inet_dist_use_interface {127,0,0,1} +sbwt none +sbwtdcpu none +sbwtdio none';
/** How many messages the reader requests at once. */
const READ_BATCH = 500;
/**
 * RabbitMQ writes the name of a new quorum queue to `names.dets` about a second after its declaration. If the node is
 * killed before that, it loses the queue's messages, and the queue never confirms another. This flushes no messages.
 */
const SYNC_REGISTRIES = `[ok | _] = [ok = Call(dets, sync, [Table]) ||
  Table <- Call(dets, all, []), filename:basename(Call(dets, info, [Table, filename])) == "names.dets"]`;

export interface TestRabbitMq extends TestBroker {
  /** `settings` are arguments of the queue, such as `x-max-length`. */
  create(name: string, settings?: object): Promise<TestDestination>;
  /** Raises or clears the disk alarm, which blocks every publisher, by changing the required free space. */
  setDiskAlarm(state: 'raised' | 'cleared'): Promise<void>;
  /** Runs `use` with a channel on a new connection, which is closed afterwards. */
  withChannel<Result>(use: (channel: Channel) => Promise<Result>): Promise<Result>;
}

export async function startRabbitMq(outer: CleanupScope, options: BrokerOptions = {}): Promise<TestRabbitMq> {
  const files = await prepareFiles(outer, options);
  const { scope, directory, tls, accessFlags } = files;
  const [port = 0, epmdPort = 0, peerPort = 0] = await freePorts(3);
  await writeFile(join(directory, 'rabbitmq.conf'), configuration(port, files, options));
  await writeFile(join(directory, 'plugins'), '[].\n');
  const epmd = new ServerProcess(scope, ['epmd', '-d', '-port', String(epmdPort), '-address', '127.0.0.1']);
  await epmd.start(() => epmd.log.includes('epmd running'));
  const env = environment(directory, { epmdPort, peerPort });
  const server = new ServerProcess(scope, ['rabbitmq-server'], env);

  const protocol = tls ? 'amqps' : 'amqp';
  const login = options.password === undefined ? {} : { username: USERNAME, password: options.password };
  const socketOptions = { noDelay: true, ...(tls && { ca: [await readFile(tls.ca)] }) };
  const withChannel: TestRabbitMq['withChannel'] = async (use) => {
    const connection = await connect({ protocol, hostname: '127.0.0.1', port, ...login }, socketOptions);
    // Errors surface in the calls.
    connection.on('error', () => undefined);
    try {
      return await use((await connection.createChannel()).on('error', () => undefined));
    } finally {
      await connection.close().catch(() => undefined);
    }
  };
  const restart = () => server.start(() => withChannel(async () => true).catch(() => false));
  await restart();

  const url = `${protocol}://127.0.0.1:${port}`;
  /** Reading empties a queue, so the reader keeps the messages. */
  const consumed = new Map<string, BrokerMessage[]>();
  const destination = (name: string): TestDestination => {
    const messages = consumed.get(name) ?? [];
    consumed.set(name, messages);
    return {
      name,
      flags: ['--to', url, '--exchange', name, '--subject', name, ...accessFlags],
      count: () => withChannel(async (channel) => messages.length + (await channel.checkQueue(name)).messageCount),
      async read() {
        await withChannel((channel) => drain(channel, name, messages));
        return [...messages];
      },
    };
  };
  return {
    kind: 'rabbitmq',
    url,
    accessFlags,
    withChannel,
    // This is the call of `rabbitmqctl set_disk_free_limit`.
    setDiskAlarm: (state) => evaluate(`ok = Call(rabbit_disk_monitor, set_disk_free_limit, [${state === 'raised' ? 1e18 : 1}])`, env),
    destination,
    create: (name, settings) =>
      withChannel(async (channel) => {
        await channel.assertQueue(name, { durable: true, arguments: { 'x-queue-type': 'quorum', ...settings } });
        await channel.assertExchange(name, 'topic', { durable: true });
        await channel.bindQueue(name, name, '#');
        return destination(name);
      }),
    async kill() {
      await evaluate(SYNC_REGISTRIES, env);
      await server.kill();
    },
    restart,
    freeze: () => server.signal('SIGSTOP'),
    thaw: () => server.signal('SIGCONT'),
  };
}

/** Evaluates Erlang, in which `Call(Module, Function, Arguments)` runs on the node. `rabbitmqctl` starts too slowly. */
async function evaluate(expression: string, env: NodeJS.ProcessEnv): Promise<void> {
  const program = `Call = fun(M, F, A) -> rpc:call('${NODE_NAME}', M, F, A) end, ${expression}, halt().`;
  const flags = ['-sname', 'control@localhost', '-dist_listen', 'false', '-noshell', ...ERLANG_FLAGS.split(' ')];
  await promisify(execFile)('setpriv', ['--pdeathsig=KILL', 'erl', ...flags, '-eval', program], { env });
}

/** Moves the messages that the queue has now to `messages`. */
async function drain(channel: Channel, queue: string, messages: BrokerMessage[]): Promise<void> {
  for (let left = (await channel.checkQueue(queue)).messageCount; left > 0; left -= READ_BATCH) {
    const batch = await Promise.all(Array.from({ length: Math.min(left, READ_BATCH) }, () => channel.get(queue, { noAck: true })));
    messages.push(...batch.filter((message) => message !== false).map(decode));
  }
}

function decode({ content, fields, properties }: GetMessage): BrokerMessage {
  const headers = Object.fromEntries(Object.entries(properties.headers ?? {}).map(([name, value]) => [name, String(value)]));
  return { body: content.toString(), subject: fields.routingKey, headers };
}

function configuration(port: number, { tls }: BrokerFiles, { password, messageBytesMax }: BrokerOptions): string {
  const listener = tls
    ? ['listeners.tcp = none', `listeners.ssl.1 = 127.0.0.1:${port}`, `ssl_options.cacertfile = ${tls.ca}`]
    : [`listeners.tcp.1 = 127.0.0.1:${port}`];
  const lines = [
    ...listener,
    tls && `ssl_options.certfile = ${tls.certificate}\nssl_options.keyfile = ${tls.key}\nssl_options.verify = verify_none`,
    password && `default_user = ${USERNAME}\ndefault_pass = ${password}`,
    messageBytesMax && `max_message_size = ${messageBytesMax}`,
  ];
  return `${lines.filter(Boolean).join('\n')}\n`;
}

function environment(directory: string, ports: { readonly epmdPort: number; readonly peerPort: number }): NodeJS.ProcessEnv {
  return {
    PATH: process.env.PATH,
    LANG: 'C.UTF-8',
    // Erlang writes its cookie there.
    HOME: directory,
    ERL_CRASH_DUMP_SECONDS: '0',
    ERL_EPMD_PORT: String(ports.epmdPort),
    ERL_EPMD_ADDRESS: '127.0.0.1',
    RABBITMQ_NODENAME: NODE_NAME,
    RABBITMQ_DIST_PORT: String(ports.peerPort),
    RABBITMQ_CONF_ENV_FILE: '/dev/null',
    RABBITMQ_CONFIG_FILE: join(directory, 'rabbitmq.conf'),
    RABBITMQ_ENABLED_PLUGINS_FILE: join(directory, 'plugins'),
    RABBITMQ_MNESIA_BASE: directory,
    RABBITMQ_LOG_BASE: directory,
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: ERLANG_FLAGS,
    // Makes the start script exec the server, so that signals reach it.
    RUNNING_UNDER_SYSTEMD: 'true',
  };
}
