// The brokers of `make bench-publish`, each with a subscriber that receives a message as soon as it is stored.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { connect as connectNats } from '@nats-io/transport-node';
import { connect as connectRabbit } from 'amqplib';
import { FaultProxy, PROXY_HOST } from '../../cmd/chaos/targets/proxy.ts';
import { BATCH_MESSAGES_MAX } from '../../cmd/feeds/publish/batch-sender.ts';
import { ID_HEADER } from '../../cmd/feeds/publish/broker.ts';
import type { PlainBroker } from '../support/brokers/broker.ts';
import { openKafka } from '../support/brokers/kafka.ts';
import { startNats } from '../support/brokers/nats.ts';
import { startNatsCluster } from '../support/brokers/nats-cluster.ts';
import { startRabbitMq } from '../support/brokers/rabbitmq.ts';
import { CURRENT_NATS } from '../support/prerequisites.ts';
import type { CleanupScope } from '../support/processes.ts';

/** The least rate, as a multiple of an ordered webhook's or in events a second. */
export type Goal = { readonly ratio: number } | { readonly perSecond: number };

export interface BenchBroker extends PlainBroker {
  /** Without one, the row serves only for comparison, and gets a short backlog. */
  readonly goal: Goal | undefined;
  subscribe(destination: string, onBody: (body: string) => void): Promise<void>;
  /** Sends copies of one body with the broker's client alone. Its rate is the most that a publisher could reach. */
  sendCopies?(destination: string, body: Buffer, count: number): Promise<void>;
}

const USUAL_GOAL = { ratio: 15 };

type Call = (operation: string, request: object) => Promise<unknown>;

function natsSubscriber(scope: CleanupScope, url: string, call: Call): BenchBroker['subscribe'] {
  return async (stream, onBody) => {
    const connection = await connectNats({ servers: url.split(','), reconnect: false });
    scope.after(() => connection.close());
    connection.subscribe('delivered', { callback: (_, message) => onBody(message.string()) });
    await connection.flush();
    await call(`CONSUMER.CREATE.${stream}`, { stream_name: stream, config: { deliver_subject: 'delivered', ack_policy: 'none' } });
  };
}

interface ReplicatedNats {
  readonly isAtomic: boolean;
  /** Each way, between the publisher and the servers. */
  readonly delayMs: number;
  readonly goal: Goal | undefined;
}

async function startReplicatedNats(scope: CleanupScope, { isAtomic, delayMs, goal }: ReplicatedNats): Promise<BenchBroker> {
  const broker = await startNatsCluster(scope, { program: CURRENT_NATS });
  const addresses = broker.servers.map(({ address }) => address);
  const url = delayMs === 0 ? broker.url : `nats://${await delayed(scope, addresses, delayMs)}`;
  const create = async (name: string) => {
    const destination = await broker.create(name, { allow_atomic: isAtomic });
    return { ...destination, flags: destination.flags.map((flag) => (flag === broker.url ? url : flag)) };
  };
  return { ...broker, goal, create, subscribe: natsSubscriber(scope, broker.url, broker.callOnce) };
}

/** Returns the addresses of a proxy that delays each direction. */
async function delayed(scope: CleanupScope, addresses: readonly string[], ms: number): Promise<string[]> {
  const proxy = new FaultProxy();
  scope.after(async () => proxy.close());
  const links = [
    { from: 'publisher', to: 'broker' },
    { from: 'broker', to: 'publisher' },
  ];
  proxy.apply(links, { kind: 'delay', ms, jitterMs: 0 });
  const listen = (address: string) =>
    proxy.listen({ to: 'broker', port: Number(address.split(':')[1]), identify: (_, accept) => accept('publisher') });
  return (await Promise.all(addresses.map(listen))).map((port) => `${PROXY_HOST}:${port}`);
}

export const BROKERS: Readonly<Record<string, (scope: CleanupScope) => Promise<BenchBroker>>> = {
  async nats(scope) {
    const broker = await startNats(scope, { program: CURRENT_NATS });
    return { ...broker, goal: USUAL_GOAL, subscribe: natsSubscriber(scope, broker.url, broker.call) };
  },

  nats_cluster: (scope) => startReplicatedNats(scope, { isAtomic: true, delayMs: 0, goal: { ratio: 10 } }),
  nats_distant: (scope) => startReplicatedNats(scope, { isAtomic: true, delayMs: 2, goal: { perSecond: 5_000 } }),
  nats_distant_plain: (scope) => startReplicatedNats(scope, { isAtomic: false, delayMs: 2, goal: undefined }),

  async rabbitmq(scope) {
    const broker = await startRabbitMq(scope);
    const subscribe: BenchBroker['subscribe'] = async (queue, onBody) => {
      const connection = (await connectRabbit(broker.url, { noDelay: true })).on('error', () => {});
      scope.after(() => connection.close());
      await (await connection.createChannel()).consume(queue, (message) => message && onBody(String(message.content)), { noAck: true });
    };
    const sendCopies = async (exchange: string, body: Buffer, count: number): Promise<void> => {
      const connection = await connectRabbit(broker.url, { noDelay: true });
      const channel = await connection.createConfirmChannel();
      for (let sent = 1; sent <= count; sent++) {
        const headers = { [ID_HEADER]: String(sent).padStart(32, '0') };
        channel.publish(exchange, `${exchange}.1`, body, { persistent: true, mandatory: true, headers });
        if (sent % BATCH_MESSAGES_MAX === 0 || sent === count) await channel.waitForConfirms();
      }
      await connection.close();
    };
    return { ...broker, goal: USUAL_GOAL, subscribe, sendCopies };
  },

  async kafka(scope) {
    const broker = await openKafka(scope);
    const subscribe: BenchBroker['subscribe'] = async (topic, onBody) => {
      // The mock answers an empty fetch only after the whole wait.
      const flags = ['-C', '-q', '-u', '-b', broker.url.replace('kafka://', ''), '-t', topic, '-X', 'fetch.wait.max.ms=2'];
      const reader = spawn('setpriv', ['--pdeathsig=KILL', 'kcat', ...flags], { stdio: ['ignore', 'pipe', 'inherit'] });
      scope.after(async () => void reader.kill('SIGKILL'));
      createInterface(reader.stdout).on('line', onBody);
    };
    return { ...broker, goal: USUAL_GOAL, subscribe };
  },
};
