// The publishers of the chart. chart.slow.test.ts and chart-restore.slow.test.ts cover what all feeds share.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { yamlIn } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { find, idOf, type Manifest, render } from './chart-rendering.ts';

const MINIMAL = { image: { repository: 'ledgerline' }, archive: { url: 's3://acme/ledger' }, monitoring: { podMonitor: true } };
const KAFKA = yamlIn('docs/operating/kubernetes.md#publish-to-a-broker').publishers.events;
const FEED = { from: 'now', databaseSecret: 'books' };
const NATS = { ...FEED, to: 'nats://mq', stream: 'LEDGER' };
const RABBITMQ = { ...FEED, to: 'amqp://mq/pay', exchange: 'ledger' };

const podOf = (manifests: Manifest[], name: string) => find(manifests, `Deployment/ledger-publisher-${name}`).spec.template.spec;
const brokerVolumeOf = (pod: Manifest) => pod.volumes.find(({ name }: Manifest) => name === 'broker');

describe('a publisher of the chart', { skip: needs('Helm') }, () => {
  test('gets a flag for each key', () => {
    const publishers = {
      'to-kafka': { ...KAFKA, keyTag: 'merchant', oversize: 'reference', rewind: true, args: ['--type=transfer'] },
      nats: { ...NATS, subject: 'pay.events', allowPlaintext: false },
      rabbit: { ...RABBITMQ, allowPlaintext: true },
    };
    const manifests = render({ ...MINIMAL, publishers });
    assert.deepEqual(
      Object.keys(publishers).map((name) => podOf(manifests, name).containers[0].args.join(' ')),
      [
        `publish run to_kafka --to=${KAFKA.to} --from=beginning --topic=ledger --key-tag=merchant --oversize=reference ` +
          '--credentials-file=/etc/ledgerline/broker/credentials --broker-ca=/etc/ledgerline/broker/ca.crt ' +
          '--rewind --listen=0.0.0.0:7602 --type=transfer',
        'publish run nats --to=nats://mq --from=$(FEED_START) --stream=LEDGER --subject=pay.events --listen=0.0.0.0:7602',
        'publish run rabbit --to=amqp://mq/pay --from=$(FEED_START) --exchange=ledger --allow-plaintext --listen=0.0.0.0:7602',
      ],
    );
  });

  test('mounts a client certificate with its key, and can start with TLS', () => {
    const events = { ...NATS, brokerCertificateSecret: 'client', tlsFirst: true };
    const pod = podOf(render({ ...MINIMAL, publishers: { events } }), 'events');
    assert.deepEqual(pod.containers[0].args.slice(6, -1), [
      '--tls-first',
      '--broker-certificate=/etc/ledgerline/broker/tls.crt',
      '--broker-key=/etc/ledgerline/broker/tls.key',
    ]);
    const items = ['tls.crt', 'tls.key'].map((key) => ({ key, path: key }));
    assert.deepEqual(brokerVolumeOf(pod).projected, { defaultMode: 0o440, sources: [{ secret: { name: 'client', items } }] });
    assert.equal(pod.containers[0].volumeMounts.at(-1).name, 'broker');
  });

  test('ignores the retired rewindEvents, as a webhook does', () => {
    const orders = { ...FEED, to: 'https://orders.example.com', secret: 'orders', rewind: true, rewindEvents: true };
    const publishers = { on: { ...NATS, rewindEvents: true }, off: { ...KAFKA, rewindEvents: false, tlsFirst: false } };
    const manifests = render({ ...MINIMAL, webhooks: { orders }, publishers });
    const flagsOf = (name: string) =>
      find(manifests, `Deployment/ledger-${name}`).spec.template.spec.containers[0].args.filter((arg: string) =>
        /^--(rewind|tls)/.test(arg),
      );
    assert.deepEqual(['webhook-orders', 'publisher-on', 'publisher-off'].map(flagsOf), [['--rewind'], [], []]);
    const mirrors = { books: { databaseSecret: 'books', rewindEvents: true } };
    assert.throws(() => render({ ...MINIMAL, mirrors }), /mirrors.books.*rewindEvents.* not allowed/);
  });

  test('mounts one key of each Secret, which only its group can read', () => {
    const manifests = render({ ...MINIMAL, publishers: { events: KAFKA, plain: NATS } });
    const sources = [
      { secret: { name: 'events', items: [{ key: 'credentials', path: 'credentials' }] } },
      { secret: { name: 'kafka-ca', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    ];
    const pod = podOf(manifests, 'events');
    assert.deepEqual(brokerVolumeOf(pod).projected, { defaultMode: 0o440, sources });
    assert.deepEqual(pod.containers[0].volumeMounts.at(-1), { name: 'broker', mountPath: '/etc/ledgerline/broker', readOnly: true });
    assert.equal(brokerVolumeOf(podOf(manifests, 'plain')), undefined);
    const withoutGroup = render({ ...MINIMAL, publishers: { events: KAFKA }, podSecurityContext: { fsGroup: null } });
    assert.deepEqual(brokerVolumeOf(podOf(withoutGroup, 'events')).projected, { sources });
  });

  test('has its certificate and replicas, and is scraped as a feed', () => {
    const manifests = render({ ...MINIMAL, publishers: { all: NATS, shop: { ...NATS, role: 'scoped', replicas: 2 } } });
    const { certificates } = JSON.parse(find(manifests, 'Job/ledger-certificates').spec.template.spec.containers[0].args.at(-1));
    assert.deepEqual(
      certificates.slice(-2).map(({ name, role, secret }: Manifest) => `${name} ${role} ${secret}`),
      ['all reader ledger-all-tls', 'shop scoped ledger-shop-tls'],
    );
    const { replicas, template } = find(manifests, 'Deployment/ledger-publisher-shop').spec;
    assert.equal(replicas, 2);
    const [{ key, values }] = find(manifests, 'PodMonitor/ledger-feeds').spec.selector.matchExpressions;
    assert.ok(values.includes(template.metadata.labels[key]));
  });

  test('is optional, also in the values that an upgrade reuses', () => {
    const manifests = render({ ...MINIMAL, publishers: null });
    assert.deepEqual(manifests.map(idOf), render(MINIMAL).map(idOf));
    assert.doesNotMatch(JSON.stringify(manifests), /publisher/);
  });

  test('is refused if its broker could not accept it, without repeating a password', () => {
    for (const [events, message] of [
      [{ ...NATS, to: 'https://mq' }, /publishers.events.to must start with kafka/],
      [{ ...NATS, to: 'nats://pay:hunter2@mq' }, /Secret of credentialsSecret/],
      [{ ...NATS, to: 'kafka://mq' }, /set publishers.events.topic/],
      [{ ...KAFKA, subject: 'pay' }, /subject does not apply to kafka/],
      [{ ...NATS, keyTag: 'merchant' }, /keyTag does not apply to nats/],
      [RABBITMQ, /has no TLS/],
      [{ ...RABBITMQ, allowPlaintext: true, brokerCaSecret: 'ca' }, /brokerCaSecret needs TLS/],
      [{ ...RABBITMQ, allowPlaintext: true, brokerCertificateSecret: 'client' }, /brokerCertificateSecret needs TLS/],
      [{ ...KAFKA, tlsFirst: true }, /tlsFirst does not apply to kafka/],
      [{ ...NATS, role: 'admin' }, /role/],
    ] as const)
      assert.throws(
        () => render({ ...MINIMAL, publishers: { events } }),
        (error: Error) => message.test(error.message) && !error.message.includes('hunter2'),
      );
    render({ ...MINIMAL, publishers: { tls: { ...RABBITMQ, to: 'amqps://mq' }, local: { ...RABBITMQ, to: 'amqp://127.0.0.1:5672/pay' } } });
  });

  test('needs a name of its own that fits a label', () => {
    const webhook = { ...FEED, to: 'https://orders.example.com', secret: 'orders' };
    for (const other of [{ webhooks: { events: webhook } }, { mirrors: { events: { databaseSecret: 'books' } } }])
      assert.throws(() => render({ ...MINIMAL, ...other, publishers: { events: NATS } }), /the name events is already in use/);
    const named = (length: number) => render({ ...MINIMAL, publishers: { ['p'.repeat(length)]: NATS } }, 'r'.repeat(30));
    named(22);
    assert.throws(() => named(23), /shorten the publisher's name by 1/);
  });
});
