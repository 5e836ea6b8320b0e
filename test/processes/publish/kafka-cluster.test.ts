// `ledgerline publish` with a Kafka cluster of three whose members stop, freeze and change, and with a service that
// closes the connection on a large request. kcat reads the topics.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, describe, type TestContext, test } from 'node:test';
import { startKafka } from '../../support/brokers/kafka.ts';
import { Authority } from '../../support/certificates.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { NEWER_NODE, needs } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { PASSWORD, SECURITY_HINT } from './broker-scenarios.ts';
import { bootstrapped, checkKeys, notice, type Parts, remoteBroker, reusedAddress } from './kafka-scenarios.ts';
import { eventOf, shopOf, twoDatabases } from './publishers.ts';

const EVENT_HUBS_BYTES_MAX = 1_046_528;
const SECURED = { hasTls: true, password: PASSWORD };

describe('a publisher to a Kafka cluster', { skip: needs('kcat', 'a newer Node.js', 'PostgreSQL'), concurrency: 3 }, () => {
  const cleanups = new Cleanups();
  let parts: Parts;
  before(async () => {
    parts = { databases: await twoDatabases(await TestPostgres.start(cleanups)), node: NEWER_NODE };
  });
  after(() => cleanups.run());

  test('continues while its only bootstrap broker is frozen', async (context) => {
    const { shop, instance, members, first } = await bootstrapped(context, parts, 'frozen', SECURED);
    first.freeze();
    members.fence(first);
    await shop.payments.pay(20);
    await shop.catchesUp();
    // It now answers the requests that the publisher has given up on.
    first.thaw();
    await shop.payments.pay(20);
    await checkKeys(shop);
    assert.doesNotMatch(instance.err, SECURITY_HINT);
  });

  test('loses nothing in a rolling restart, or when leaders change', async (context) => {
    const { shop, members } = await bootstrapped(context, parts, 'rolling');
    await shop.payments.during(async () => {
      for (const member of members.all) {
        await members.stop(member);
        await shop.progresses();
        await members.start(member);
      }
      for (const shift of [1, 2]) {
        members.elect(shift);
        await shop.progresses();
      }
    });
    await checkKeys(shop);
  });

  // The publisher keeps the advertised brokers after a failure, so it does not depend on the one of --to.
  test('continues over TLS when every broker is replaced', async (context) => {
    const { shop, members, first, second, third } = await bootstrapped(context, parts, 'replaced', SECURED);
    for (const member of [first, second, third]) {
      await members.add();
      await members.stop(member);
      await shop.payments.pay(20);
      await shop.catchesUp();
    }
    await checkKeys(shop);
  });

  test('checks the name of each advertised broker against its certificate', async (context) => {
    const { shop, instance, members, first } = await bootstrapped(context, parts, 'names', { hasTls: true });
    const count = await shop.destination.count();
    for (const member of members.all) member.host = 'localhost';
    await members.stop(first);
    await shop.payments.pay(20);
    await instance.logs(/"feed-retrying".*localhost.*"hint":"[^"]*name or address that the broker's certificate has/);
    assert.ok((await shop.destination.count()) < count + 40);
    for (const member of members.all) member.host = '127.0.0.1';
    await members.start(first);
    await shop.checkComplete();
  });

  test('sends nothing in plaintext to an advertised broker beyond loopback', (context) => remoteBroker(context, parts));
  test('does not follow an advertised address into another cluster', (context) => reusedAddress(context, parts));
  test('stores a notice in every partition of the topic, including new ones, or fails', (context) => notice(context));

  test('names a partition without a leader as the cause, and continues after the election', async (context) => {
    const { shop, instance, members } = await bootstrapped(context, parts, 'leaderless');
    members.leaders = members.leaders.map(() => undefined);
    await shop.payments.pay(4);
    await shop.waitFor('the status has the cause', async () => (await shop.status()).out.includes('has no leader'));
    assert.doesNotMatch(instance.err, SECURITY_HINT);
    members.elect();
    await checkKeys(shop);
  });

  test('authenticates with a client certificate, and names the flag if it is missing or untrusted', async (context) => {
    const [trusted, other] = [await Authority.make(context), await Authority.make(context)];
    const broker = await startKafka(context, { ...SECURED, clientCa: trusted.ca });
    const shop = await shopOf(context, { ...parts, broker }, { name: 'certificate', partitions: 1 });
    const flagsOf = async (authority: Authority) => {
      const { certificate, key } = await authority.issue('/CN=publisher');
      return `--broker-certificate ${certificate} --broker-key ${key}`;
    };
    for (const [flags, hint] of [
      ['', /"hint":"[^"]*add --broker-certificate/],
      [await flagsOf(other), /"hint":"[^"]*--broker-certificate[^"]*trusts its authority/],
    ] as const) {
      const instance = shop.start(flags);
      await instance.logs(hint);
      await instance.stop();
    }
    assert.equal(await shop.destination.count(), 0);
    shop.start(await flagsOf(trusted));
    await shop.checkComplete();
  });

  test('names SASL as the cause if only one side uses it', async (context) => {
    const [open, secured] = [await startKafka(context), await startKafka(context, { password: PASSWORD })];
    const without = await shopOf(context, { ...parts, broker: open }, { name: 'no_sasl', partitions: 1 });
    await without.start(secured.accessFlags.join(' ')).logs(/has no SASL.*"hint":"remove --credentials-file/);
    await secured.create('sasl');
    const destination = { ...secured.destination('sasl'), flags: ['--to', secured.url, '--topic', 'sasl'] };
    const required = await shopOf(context, { ...parts, broker: secured }, { name: 'sasl', destination, partitions: 1 });
    await required.start().logs(/"hint":"[^"]*SASL, add --credentials-file/);
  });

  /** Publishes an event of 1.2 MB and a payment. Returns the types of the two stored messages. */
  async function publishLarge(context: TestContext, name: string, disconnects: (bytes: number) => boolean): Promise<string[]> {
    const broker = await startKafka(context, { ...SECURED, messageBytesMax: 2 << 20 });
    broker.front.disconnects = disconnects;
    const shop = await shopOf(context, { ...parts, broker }, { name, partitions: 1 });
    await shop.ledger.submit({ type: 'statement', data: randomBytes(900_000) });
    await shop.payments.pay(1);
    shop.start('--oversize reference');
    const events = (await shop.checkComplete()).map(eventOf).filter(({ data }) => data.offset > 1);
    return events.map(({ type }) => type);
  }

  test('sends a reference for an event on which Azure Event Hubs closes the connection', async (context) => {
    const types = await publishLarge(context, 'event_hubs', (bytes) => bytes > EVENT_HUBS_BYTES_MAX);
    assert.deepEqual(types, ['transaction.oversize', 'transaction.committed']);
  });

  test('sends a large event whole although only its own connections are reset, five times', async (context) => {
    let resets = 5;
    const types = await publishLarge(context, 'resets', (bytes) => bytes > 1_100_000 && resets-- > 0);
    assert.deepEqual(types, ['transaction.committed', 'transaction.committed']);
  });
});
