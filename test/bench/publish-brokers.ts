// The brokers of `make bench-publish`, each with a subscriber that receives a message as soon as it is stored.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { connect as connectNats } from '@nats-io/transport-node';
import { connect as connectRabbit } from 'amqplib';
import { BATCH_MESSAGES_MAX } from '../../cmd/feeds/publish/batch-sender.ts';
import { ID_HEADER } from '../../cmd/feeds/publish/broker.ts';
import type { PlainBroker } from '../support/brokers/broker.ts';
import { openKafka } from '../support/brokers/kafka.ts';
import { startNats } from '../support/brokers/nats.ts';
import { startNatsCluster } from '../support/brokers/nats-cluster.ts';
import { startRabbitMq } from '../support/brokers/rabbitmq.ts';
import type { CleanupScope } from '../support/processes.ts';

export interface BenchBroker extends PlainBroker {
  subscribe(destination: string, onBody: (body: string) => void): Promise<void>;
  /** Sends copies of one body with the broker's client alone. Its rate is the most that a publisher could reach. */
  sendCopies?(destination: string, body: Buffer, count: number): Promise<void>;
}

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

export const BROKERS: Readonly<Record<string, (scope: CleanupScope) => Promise<BenchBroker>>> = {
  async nats(scope) {
    const broker = await startNats(scope);
    return { ...broker, subscribe: natsSubscriber(scope, broker.url, broker.call) };
  },

  async nats_cluster(scope) {
    const broker = await startNatsCluster(scope);
    return { ...broker, subscribe: natsSubscriber(scope, broker.url, broker.callOnce) };
  },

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
    return { ...broker, subscribe, sendCopies };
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
    return { ...broker, subscribe };
  },
};
