// Planted bugs of `ledgerline publish`, which its tests with real brokers must detect.
import type { Bug } from './bug.ts';

export const PUBLISHER_BUGS = {
  'checkpoint-before-acknowledgement': {
    story: 'A publisher moves its checkpoint before the broker has acknowledged the batch, so an outage loses events.',
    file: 'cmd/feeds/publish/publisher.js',
    find: 'return await sender.send(batch, send);',
    replace: 'sender.send(batch, send).catch(() => {}); return batch.length;',
    publisher: { scenario: 'killedBroker', message: 'the checkpoint has moved without an acknowledgement' },
  },
  'nats-expects-only-the-sequence': {
    story: "A message does not name its predecessor, so the rest of a refused batch follows another writer's message.",
    file: 'cmd/feeds/publish/nats-stream.js',
    find: "'Nats-Expected-Last-Msg-Id'",
    replace: "'Ignored'",
    publisher: { scenario: 'overtakenBatch', message: 'the broker lacks offsets of partition 1' },
  },
  'rabbitmq-ignores-a-return': {
    story: 'A publisher trusts the confirm of a message that RabbitMQ has returned as unroutable.',
    file: 'cmd/feeds/publish/rabbitmq.js',
    find: 'this.#returns.get(routingKey) !== returns',
    replace: 'false',
    publisher: { scenario: 'unroutableMessage', message: 'the broker lacks offsets of partition 2' },
  },
} satisfies Record<string, Bug>;
