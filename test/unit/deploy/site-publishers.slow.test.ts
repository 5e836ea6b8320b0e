// The publishers of a site: what `deploy init` refuses, and what a simulated machine installs and removes.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { runInstall } from '../../../cmd/cli/deploy/run-deploy.ts';
import { ensureCertificates } from '../../../cmd/shared/authority.ts';
import { Authority } from '../../support/certificates.ts';
import { yamlIn } from '../../support/page.ts';
import { TestMachine, testSite } from '../../support/site.ts';

const NATS = yamlIn('docs/operating/first-install.md#gateways-and-feeds', 1).publishers.events;
const FEED = { from: 'beginning', databaseFile: 'books.url' };
const KAFKA = { ...FEED, to: 'kafka://mq:9092', topic: 'ledger' };
const RABBITMQ = { ...FEED, to: 'amqp://mq/pay', exchange: 'ledger' };
const WEBHOOK = { ...FEED, to: 'https://orders.example.com' };
const FILES = { credentialsFile: 'events.json', brokerCa: 'broker/ca.crt' };
const [UNIT, DIRECTORY] = ['ledgerline-feed@events.service', '/etc/ledgerline-feed/events'];

async function setUp(t: TestContext) {
  const { path, init } = await testSite(t);
  await ensureCertificates(path('broker'), { nodes: [], days: 1 });
  writeFileSync(path('events.json'), '{ "username": "pay", "password": "hunter2" }');
  const machine = new TestMachine(path('root'));
  const context = { env: {}, signal: t.signal, isTerminal: false, async sleep() {}, streams: { out() {}, err() {} } };
  const read = (name: string) => readFileSync(path(name), 'utf8');
  return {
    ...{ path, machine, read },
    change: (keys: object, exit = 0) => init({ hosts: ['n1'], archive: { enabled: false }, ...keys }, exit),
    install: () => runInstall({ bundle: path('site/n1') }, context, machine).then(() => machine.calls.splice(0)),
    commandOf: (name: string) => /^FEED="(.*)"$/m.exec(read(`site/n1/etc/ledgerline-feed/${name}/environment`))?.[1],
  };
}

test('a publisher gets a flag for each key, its role, and a port after those of the other feeds', async (t) => {
  const { read, change, commandOf } = await setUp(t);
  const events = { ...KAFKA, ...FILES, keyTag: 'shop', oversize: 'reference', role: 'scoped', rewind: true, args: ['--declined'] };
  const rabbit = { ...RABBITMQ, subject: 'pay', allowPlaintext: true };
  // `constructor` is also a property of every object.
  await change({ publishers: { events, rabbit }, webhooks: { constructor: WEBHOOK } });
  assert.deepEqual(['events', 'rabbit'].map(commandOf), [
    'publish run events --to=kafka://mq:9092 --from=beginning --topic=ledger --key-tag=shop --oversize=reference ' +
      `--credentials-file=${DIRECTORY}/events.credentials --broker-ca=${DIRECTORY}/events.broker-ca ` +
      '--rewind --listen 0.0.0.0:7603 --declined',
    'publish run rabbit --to=amqp://mq/pay --from=beginning --exchange=ledger --subject=pay --allow-plaintext --listen 0.0.0.0:7604',
  ]);
  assert.match(commandOf('constructor') ?? '', /^webhook run .* 0.0.0.0:7602$/);
  const roleOf = (name: string) => /O=(.*)/.exec(new X509Certificate(read(`site/certs/${name}.crt`)).subject)?.[1];
  assert.deepEqual(['events', 'rabbit'].map(roleOf), ['ledgerline-scoped', 'ledgerline-reader']);
});

test('`from: now` becomes the time at which the feed was added, unless it may have run before', async (t) => {
  const { change, commandOf } = await setUp(t);
  const startsOf = (...names: string[]) => names.map((name) => /--from[= ](\S+)/.exec(commandOf(name) ?? '')?.[1]);
  const feeds = { webhooks: { orders: { ...WEBHOOK, from: 'now' } }, publishers: { events: { ...KAFKA, from: 'now' } } };
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const added = new Date().toISOString().replace(/\.\d+/, '');
  await change({ ...feeds, publishers: { ...feeds.publishers, earlier: KAFKA, fixed: { ...KAFKA, from: '2026-01-05T09:30+01:00' } } });
  assert.deepEqual(startsOf('orders', 'events', 'fixed'), [added, added, '2026-01-05T09:30+01:00']);
  t.mock.timers.tick(60_000);
  await change({});
  const output = await change({ ...feeds, publishers: { ...feeds.publishers, earlier: { ...KAFKA, from: 'now' } } });
  assert.deepEqual(startsOf('orders', 'events', 'earlier'), [added, added, 'now']);
  assert.deepEqual(output.match(/\w+ continues from its checkpoint/g), ['earlier continues from its checkpoint']);
  assert.match(await change({ webhooks: { orders: { ...WEBHOOK, from: 'today' } } }, 2), /orders.from 'today' is neither/);
});

test('a remote database without an sslmode is refused before anything is written or restarted', async (t) => {
  const { path, change, install, machine, read } = await setUp(t);
  const withUrl = (url: string, exit = 0) => {
    writeFileSync(path('books.url'), url);
    return change({ mirrors: { books: { databaseFile: 'books.url' } } }, exit);
  };
  for (const url of ['postgres://u:hunter2@db/books', 'postgres://localhost,db/books', 'postgres://localhost/books?host=db&sslmode=']) {
    const output = await withUrl(url, 2);
    assert.match(output, /books.url has a remote host and no sslmode/);
    assert.doesNotMatch(output, /hunter2/);
  }
  assert.equal(existsSync(path('site/n1')), false);
  for (const rest of ['/books?host=/run/postgresql', '[::1],127.0.0.1/books', 'db/books?sslrootcert=/absent', 'db/books?sslmode=disable'])
    await withUrl(`postgres://${rest}`);
  const environment = 'site/n1/etc/ledgerline-feed/books/environment';
  writeFileSync(path(environment), read(environment).replace('?sslmode=disable', ''));
  await assert.rejects(install(), /has a remote host and no sslmode/);
  assert.deepEqual([machine.calls, existsSync(path('root/etc'))], [[], false]);
});

test('an invalid publisher is refused by its key, before anything is written and without its password', async (t) => {
  const { path, change } = await setUp(t);
  writeFileSync(path('broken.json'), '{ "username": "pay", "password": hunter2 }');
  for (const [events, message] of [
    [{ ...KAFKA, topic: undefined }, /publishers.events: .*`topic`/s],
    [{ ...NATS, keyTag: 'shop' }, /publishers.events: .*`keyTag`/s],
    [{ ...NATS, to: 'nats://pay:hunter2@mq' }, /publishers.events: .*`credentialsFile`/s],
    [RABBITMQ, /publishers.events: .*`allowPlaintext`/s],
    [{ ...NATS, credentialsFile: 'broken.json' }, /publishers.events: .*broken.json/],
    [{ ...NATS, credentialsFile: 'missing.json' }, /publishers.events: cannot read the file of `credentialsFile`/],
    [{ ...NATS, brokerCa: 'events.json' }, /events.json has no PEM certificate/],
    [{ ...NATS, brokerCertificate: 'broker/ca.crt' }, /publishers.events: .*both `brokerCertificate` and `brokerKey`/],
    [{ ...NATS, brokerKey: 'broker/ca.key' }, /publishers.events: .*both `brokerCertificate` and `brokerKey`/],
    [{ ...NATS, brokerCertificate: 'broker/ca.crt', brokerKey: 'events.json' }, /publishers.events: .*events.json.*`brokerKey`/s],
    [{ ...RABBITMQ, brokerCertificate: 'broker/ca.crt', brokerKey: 'broker/ca.key' }, /`brokerCertificate` needs TLS/],
    [{ ...KAFKA, tlsFirst: true }, /publishers.events: `tlsFirst` does not apply to Kafka/],
    [{ ...NATS, databaseFile: 'events.json' }, /only a PostgreSQL URL/],
    [{ ...NATS, steam: 'LEDGER' }, /steam: unknown key/],
  ] as const) {
    const output = await change({ publishers: { events } }, 2);
    assert.match(output, message);
    assert.doesNotMatch(output, /hunter2/);
  }
  for (const other of [{ webhooks: { events: WEBHOOK } }, { mirrors: { events: { databaseFile: 'books.url' } } }])
    assert.match(await change({ ...other, publishers: { events: NATS } }, 2), /events is reserved or used twice/);
  assert.equal(existsSync(path('site')), false);
});

test("a publisher's files are private, restart it when they change, and are removed with it", async (t) => {
  const { path, machine, read, change, install } = await setUp(t);
  const site = { publishers: { events: { ...NATS, ...FILES } } };
  await change(site);
  await install();
  for (const [name, source] of Object.entries({ credentials: FILES.credentialsFile, 'broker-ca': FILES.brokerCa })) {
    const copies = ['site/n1', 'root'].map((root) => `${root}${DIRECTORY}/events.${name}`);
    assert.deepEqual(copies.map(read), [read(source), read(source)]);
    assert.deepEqual(
      copies.map((copy) => statSync(path(copy)).mode & 0o777),
      [0o600, 0o400],
    );
  }
  writeFileSync(path('events.json'), '{ "token": "another" }');
  await change(site);
  assert.deepEqual(await install(), [UNIT]);
  assert.match(await change({}), /nor revoked: events/);
  await install();
  assert.deepEqual([machine.active.has(UNIT), readdirSync(path('root', DIRECTORY))], [false, []]);
});

test('a client certificate is copied apart from its key, and its renewal restarts the publisher', async (t) => {
  const { path, read, change, install, commandOf } = await setUp(t);
  const authority = await Authority.make(t);
  const events = { ...NATS, tlsFirst: true, brokerCertificate: 'client.pem', brokerKey: 'client.pem' };
  const renew = async () => {
    const { certificate, key } = await authority.issue('/CN=events');
    const texts = [certificate, key].map((file) => readFileSync(file, 'utf8'));
    writeFileSync(path('client.pem'), texts.join(''));
    await change({ publishers: { events } });
    return { texts, restarted: await install() };
  };
  await renew();
  const { texts, restarted } = await renew();
  const [certificate, key] = [`${DIRECTORY}/events.broker-certificate`, `${DIRECTORY}/events.broker-key`];
  assert.match(commandOf('events') ?? '', new RegExp(` --tls-first --broker-certificate=${certificate} --broker-key=${key} `));
  assert.deepEqual([[read(`root${certificate}`), read(`root${key}`)], restarted], [texts, [UNIT]]);
  assert.deepEqual(
    ['site/n1', 'root'].map((root) => statSync(path(root, key)).mode & 0o777),
    [0o600, 0o400],
  );
});

test('a publisher and a webhook ignore the retired rewindEvents', async (t) => {
  const { change, commandOf } = await setUp(t);
  const webhooks = { orders: { ...WEBHOOK, rewind: true, rewindEvents: true } };
  await change({ webhooks, publishers: { on: { ...NATS, rewindEvents: true }, off: { ...KAFKA, rewindEvents: false, tlsFirst: false } } });
  assert.deepEqual(
    ['orders', 'on', 'off'].map((name) => commandOf(name)?.match(/--(rewind|tls)\S*/g)),
    [['--rewind'], null, null],
  );
  const output = await change({ mirrors: { books: { databaseFile: 'books.url', rewindEvents: true } } }, 2);
  assert.match(output, /mirrors.books.rewindEvents: unknown key/);
});

test('a machine with an older Node.js refuses a Kafka publisher before it changes anything', async (t) => {
  const { path, machine, change, install } = await setUp(t);
  const setVersion = (value: string) => void Object.defineProperty(process.versions, 'node', { value });
  const { node } = process.versions;
  t.after(() => setVersion(node));
  setVersion('20.19.0');
  await change({ publishers: { events: KAFKA } });
  await assert.rejects(install(), /Kafka does not support Node.js 20.19.0/);
  assert.deepEqual([machine.calls, existsSync(path('root'))], [[], false]);
  await change({ publishers: { events: { ...KAFKA, machines: ['edge'] } } });
  assert.deepEqual(await install(), ['ledgerline.service']);
  setVersion('24.6.0');
  await change({ publishers: { events: KAFKA } });
  assert.deepEqual(await install(), [UNIT]);
});
