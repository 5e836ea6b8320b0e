// Planted bugs of a publisher's Kafka client, which its tests must detect.
import type { Bug } from './bug.ts';

export const BROKER_LINK_BUGS = {
  'kafka-follows-a-reused-address': {
    story: 'A publisher sends events to another cluster that has taken over the address of a broker.',
    file: 'cmd/feeds/publish/kafka.js',
    find: 'id !== clusterId',
    replace: 'false',
    publisher: { scenario: 'reusedAddress', message: 'has sent events to a broker that it must not use' },
  },
  'kafka-plaintext-to-an-advertised-broker': {
    story: 'A publisher sends events without TLS to a broker that the cluster advertises beyond loopback.',
    file: 'cmd/feeds/publish/kafka.js',
    find: 'checkBrokers(brokers, this.#target);',
    replace: '',
    publisher: { scenario: 'remoteBroker', message: 'has sent events to a broker that it must not use' },
  },
} satisfies Record<string, Bug>;
