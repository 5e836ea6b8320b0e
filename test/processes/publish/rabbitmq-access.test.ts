// Permissions and client certificates on RabbitMQ, and the commands of the manual that set up its user.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { startRabbitMq, type TestRabbitMq } from '../../support/brokers/rabbitmq.ts';
import { Authority } from '../../support/certificates.ts';
import { Page } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, MAIN, until } from '../../support/processes.ts';
import { fromNow, Instance } from '../webhook/instances.ts';
import { type Rig, retries, type Shop, shopOf, twoDatabases } from './publishers.ts';
import { strictFlags, writeOnlyUser } from './rabbitmq-permissions.ts';

async function readiness(instance: Instance): Promise<number> {
  const [, port] = await instance.logs(/"feed-listening","port":(\d+)/);
  return (await fetch(`http://127.0.0.1:${port}/readyz`)).status;
}

const becomesReady = (shop: Shop, instance: Instance) => shop.waitFor('it is ready', async () => (await readiness(instance)) === 200);

describe('access to RabbitMQ', { skip: needs('RabbitMQ', 'PostgreSQL') }, () => {
  const cleanups = new Cleanups();
  let rig: Rig<TestRabbitMq>;
  let authority: Authority;
  let [tlsPort, httpPort] = [0, 0];
  before(async () => {
    authority = await Authority.make(cleanups);
    const { ca, certificate, key } = await authority.issue('/CN=broker', 1, [{ type: 'ip', value: '127.0.0.1' }]);
    [tlsPort = 0, httpPort = 0] = await freePorts(2);
    const tls = { cacertfile: ca, certfile: certificate, keyfile: key, verify: 'verify_peer', fail_if_no_peer_cert: true };
    const settings = [
      `listeners.ssl.1 = 127.0.0.1:${tlsPort}`,
      ...Object.entries(tls).map(([name, value]) => `ssl_options.${name} = ${value}`),
      ...['auth_mechanisms.1 = PLAIN', 'auth_mechanisms.2 = EXTERNAL', 'ssl_cert_login_from = common_name'],
      ...['management.tcp.ip = 127.0.0.1', `management.tcp.port = ${httpPort}`],
    ];
    const broker = await startRabbitMq(cleanups, { plugins: ['rabbitmq_auth_mechanism_ssl', 'rabbitmq_management'], settings });
    rig = { broker, databases: await twoDatabases(await TestPostgres.start(cleanups)) };
  });
  after(() => cleanups.run());

  const tlsFlags = () => `--to amqps://127.0.0.1:${tlsPort} --broker-ca ${authority.ca}`;
  async function certificateFlags(user: string, issuer = authority): Promise<string> {
    const { certificate, key } = await issuer.issue(`/CN=${user}`);
    return `${tlsFlags()} --broker-certificate ${certificate} --broker-key ${key}`;
  }

  describe('as configured', { concurrency: 2 }, () => {
    test('the commands of the manual get a payment into the queue', { skip: needs('curl') }, async (context) => {
      const shop = await shopOf(context, rig, { name: 'ledger', destination: rig.broker.destination('ledger'), partitions: 1 });
      await shop.payments.pay(1);
      const page = new Page('docs/brokers.md#rabbitmq');
      const env = {
        PATH: process.env.PATH,
        XDG_CONFIG_HOME: shop.directory,
        LEDGERLINE_URL: shop.url,
        LEDGERLINE_DATABASE: rig.databases[0],
      };
      const options = { cwd: shop.directory, env };
      const api = page.next('api() {').replace(':15672/', `:${httpPort}/`);
      const run = (command: string) => promisify(execFile)('sh', ['-c', `${api}\n${command}`], options);
      await until('the API is served', () => fetch(`http://127.0.0.1:${httpPort}/`).then(Boolean, () => false));
      for (const start of ['api PUT exchanges', 'api PUT queues', 'api POST bindings', 'api PUT users', 'api PUT permissions', 'echo'])
        await run(page.next(start));
      const command = page.next('ledgerline publish run').replace('amqp://127.0.0.1:5672', rig.broker.url);
      const script = `ledgerline() { exec "$0" '${MAIN}' "$@"; }; ${command}`;
      const publisher = Instance.of(context, spawn('sh', ['-c', script, process.execPath], options));
      await shop.stores(2);
      await publisher.stop();
      const [, { routing_key, payload }] = JSON.parse((await run(page.next('api POST queues'))).stdout);
      assert.deepEqual([routing_key, JSON.parse(payload).data.key], ['ledgerline.1', 'order-1']);
      page.end();
    });

    test('a write-only user publishes although it may not check the exchange', (context) => writeOnlyUser(context, rig));

    test('without that check, the first event reveals a missing permission or exchange', async (context) => {
      const shop = await shopOf(context, rig, { name: 'unchecked', destination: rig.broker.destination('unchecked'), partitions: 1 });
      await rig.broker.setWriter('unchecked', { exchange: 'other' });
      const instance = shop.start(`${await strictFlags(shop, rig.broker, { user: 'unchecked', version: '4.3.0' })} --listen 0`);
      await retries(instance, /refused access.*write access/);
      assert.equal(await readiness(instance), 503);
      await rig.broker.setWriter('unchecked', { exchange: 'unchecked' });
      await retries(instance, /has no exchange unchecked/);
      assert.deepEqual([await readiness(instance), (await shop.partitions())[0]?.checkpoint], [503, 0]);
      await rig.broker.create('unchecked');
      await shop.checkComplete();
      await becomesReady(shop, instance);
    });

    test('an idle publisher is unready only if the refused check proves that it has no permission', async (context) => {
      const shop = await shopOf(context, rig, { name: 'idle', partitions: 1 });
      await rig.broker.setWriter('idle', { exchange: 'idle' });
      const start = async (version: string) =>
        shop.start(`${await strictFlags(shop, rig.broker, { user: 'idle', version })} ${await fromNow()} --listen 0`);
      const [strict, lenient] = [await start('4.3.0'), await start('4.3.1')];
      await strict.logs(/"state":"(live|waiting)"/);
      await retries(lenient, /refused access/);
      assert.equal(await readiness(lenient), 503);
      await becomesReady(shop, strict);
      await strict.stop();
      assert.doesNotMatch(strict.err, /refused access/);
      // A confirmed message outweighs the check.
      await shop.payments.pay(1);
      await shop.stores(1);
      await becomesReady(shop, lenient);
    });

    test('a client certificate names the user', async (context) => {
      const shop = await shopOf(context, rig, { name: 'external' });
      const instance = shop.start(await certificateFlags('shop'));
      await retries(instance, /refused the user of the client certificate/);
      assert.equal(await shop.destination.count(), 0);
      await rig.broker.setWriter('shop', { exchange: 'external' });
      await shop.checkComplete();
    });

    test('credentials take precedence over the name in the certificate', async (context) => {
      const shop = await shopOf(context, rig, { name: 'both' });
      const file = join(shop.directory, 'credentials');
      await writeFile(file, JSON.stringify({ username: 'guest', password: 'guest' }), { mode: 0o600 });
      shop.start(`${await certificateFlags('nobody')} --credentials-file ${file}`);
      await shop.checkComplete({ isCalm: true });
    });

    test('nothing is sent without a certificate, or with one from another CA', async (context) => {
      const shop = await shopOf(context, rig, { name: 'stranger' });
      for (const flags of [tlsFlags(), await certificateFlags('guest', await Authority.make(context))]) {
        const instance = shop.start(flags);
        await retries(instance, /cannot connect to RabbitMQ/);
        await instance.stop();
      }
      assert.equal(await shop.destination.count(), 0);
    });
  });

  test('a broker without EXTERNAL checks the certificate, and the login is guest', async (context) => {
    await rig.broker.evaluate("ok = Call(application, set_env, [rabbit, auth_mechanisms, ['PLAIN']])");
    const shop = await shopOf(context, rig, { name: 'plain' });
    shop.start(await certificateFlags('nobody'));
    await shop.checkComplete({ isCalm: true });
  });
});
