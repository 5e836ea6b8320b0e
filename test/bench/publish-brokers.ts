// The brokers of `make bench-publish`, each with a subscriber that receives a message as soon as it is stored.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { connect as connectNats } from '@nats-io/transport-node';
import { connect as connectRabbit } from 'amqplib';
import type { PlainBroker } from '../support/brokers/broker.ts';
import { openKafka } from '../support/brokers/kafka.ts';
import { startNats } from '../support/brokers/nats.ts';
import { startRabbitMq } from '../support/brokers/rabbitmq.ts';
import type { CleanupScope } from '../support/processes.ts';

export interface BenchBroker extends PlainBroker {
  subscribe(destination: string, onBody: (body: string) => void): Promise<void>;
}

export const BROKERS: Readonly<Record<PlainBroker['kind'], (scope: CleanupScope) => Promise<BenchBroker>>> = {
  async nats(scope) {
    const broker = await startNats(scope);
    const subscribe: BenchBroker['subscribe'] = async (stream, onBody) => {
      const connection = await connectNats({ servers: broker.url, reconnect: false });
      scope.after(() => connection.close());
      connection.subscribe('delivered', { callback: (_, message) => onBody(message.string()) });
      await connection.flush();
      await broker.call(`CONSUMER.CREATE.${stream}`, { stream_name: stream, config: { deliver_subject: 'delivered', ack_policy: 'none' } });
    };
    return { ...broker, subscribe };
  },

  async rabbitmq(scope) {
    const broker = await startRabbitMq(scope);
    const subscribe: BenchBroker['subscribe'] = async (queue, onBody) => {
      const connection = (await connectRabbit(broker.url, { noDelay: true })).on('error', () => {});
      scope.after(() => connection.close());
      await (await connection.createChannel()).consume(queue, (message) => message && onBody(String(message.content)), { noAck: true });
    };
    return { ...broker, subscribe };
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
