// Planted bugs of `ledgerline publish`, which its tests must detect.
import type { Bug } from './bug.ts';

export const PUBLISHER_BUGS = {
  'checkpoint-without-acknowledgement': {
    story: 'A publisher moves its checkpoint past a batch that the broker has not acknowledged, so an outage loses events.',
    file: 'cmd/feeds/publish/publisher.js',
    find: 'return await sender.send(batch, send);',
    replace: 'return await sender.send(batch, send).catch(() => batch.length);',
    publisher: { scenario: 'killedBroker', message: 'the checkpoint has moved without an acknowledgement' },
  },
  'nats-expects-only-the-sequence': {
    story: "A message does not name its predecessor, so the rest of a refused batch follows another writer's message.",
    file: 'cmd/feeds/publish/nats-stream.js',
    find: "'Nats-Expected-Last-Msg-Id'",
    replace: "'Ignored'",
    publisher: { scenario: 'overtakenBatch', message: 'the broker lacks offsets of partition 1' },
  },
  'nats-atomic-batch-unconditional': {
    story: 'An atomic batch expects no sequence, so it repeats the events that a rival has stored.',
    file: 'cmd/feeds/publish/nats-stream.js',
    find: "kind === 'chain' || at === 0",
    replace: "kind === 'chain'",
    publisher: { scenario: 'overtakenAtomicBatch', message: 'the stream has repeated events' },
  },
  'nats-repair-is-a-loss': {
    story: 'A publisher records the empty stream of a repair as a new loss, so its status never becomes clean.',
    file: 'cmd/feeds/delivery/stream-losses.js',
    find: 'isMoved && !loss.isWitnessed',
    replace: 'false',
    publisher: { scenario: 'repairedStream', message: 'the status shows a loss' },
  },
  'rabbitmq-ignores-a-return': {
    story: 'A publisher trusts the confirm of a message that RabbitMQ has returned as unroutable.',
    file: 'cmd/feeds/publish/rabbitmq.js',
    find: 'this.#returns.get(routingKey) !== returns',
    replace: 'false',
    publisher: { scenario: 'unroutableMessage', message: 'the broker lacks offsets of partition 2' },
  },
  'rabbitmq-needs-configure': {
    story: 'A publisher gives up if RabbitMQ refuses the check of the exchange, although its user may publish.',
    file: 'cmd/feeds/publish/rabbitmq.js',
    find: "!reasonOf(cause).includes('ACCESS_REFUSED')",
    replace: 'true',
    publisher: { scenario: 'writeOnlyUser', message: 'the write-only user was refused' },
  },
} satisfies Record<string, Bug>;
