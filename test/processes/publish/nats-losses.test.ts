// How a publisher stops after its NATS stream has lost messages, and how `publish status` shows that.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { startNats, type TestNats } from '../../support/brokers/nats.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups } from '../../support/processes.ts';
import { repairedStream } from './planted-scenarios.ts';
import { offsetsOf, type Rig, retries, type Shop, shopOf, twoDatabases } from './publishers.ts';

const lossesOf = async (shop: Shop) => (await shop.partitions()).map(({ loss }) => loss?.sequence);
const shows = (shop: Shop) => shop.waitFor('the status shows the loss', async () => (await lossesOf(shop)).some(Boolean));

describe('a loss of messages on NATS', { skip: needs('NATS', 'PostgreSQL'), concurrency: 2 }, () => {
  const cleanups = new Cleanups();
  let postgres: TestPostgres;
  let rig: Rig<TestNats>;
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
    rig = { databases: await twoDatabases(postgres), broker: await startNats(cleanups) };
  });
  after(() => cleanups.run());

  test('stops each partition and fails the status until a move, even after a restart', async (context) => {
    const shop = await shopOf(context, rig, { name: 'restored' });
    const instance = shop.start();
    await shop.catchesUp();
    const restore = await rig.broker.snapshot('restored');
    await shop.payments.pay(2);
    await shop.catchesUp();
    assert.equal((await shop.status()).code, 0);
    await restore();
    await instance.logs(/"publisher-stream-truncated","sequence":[13]/);
    await retries(instance, /^the stream has lost its messages/);
    await instance.stop();
    const { code, out } = await shop.status();
    assert.deepEqual([code, (await shop.status('--check')).code], [1, 1]);
    assert.match(out, /the stream has lost its messages from sequence [13], detected at 20.*\n.*ledgerline publish move restored/);
    await shop.payments.pay(1);
    shop.start();
    const hints = async () => (await shop.partitions()).flatMap(({ blockedBy }) => blockedBy?.hint ?? []);
    await shop.waitFor('both partitions are blocked', async () => (await hints()).length === 2);
    assert.equal(await shop.destination.count(), 2);
    const [first = '', second = ''] = await hints();
    assert.match(await shop.followHint(first), /continues at offset 2 of partition 1/);
    await shop.stores(5);
    assert.deepEqual([(await lossesOf(shop)).map(Boolean), offsetsOf(await shop.destination.read(), 2)], [[false, true], [1]]);
    await shop.followHint(second);
    await shop.checkComplete();
    assert.equal((await shop.status()).code, 0);
  });

  test('is detected if a part of the stream was lost while no instance ran', async (context) => {
    const shop = await shopOf(context, rig, { name: 'unwatched', partitions: 1 });
    const first = shop.start();
    await shop.catchesUp();
    const restore = await rig.broker.snapshot('unwatched');
    await shop.payments.pay(2);
    await shop.catchesUp();
    await first.stop();
    await restore();
    await shop.payments.pay(1);
    const second = shop.start();
    const [hint] = await second.logs(/`ledgerline publish move unwatched --partition 1 --offset 2 .*?`/);
    assert.equal(await shop.destination.count(), 1);
    await second.stop();
    await shop.followHint(hint);
    shop.start();
    await shop.checkComplete();
    assert.equal((await shop.status()).code, 0);
  });

  test('that an earlier release has passed fails the status, but stops nothing', async (context) => {
    const shop = await shopOf(context, rig, { name: 'passed', partitions: 1 });
    const first = shop.start();
    await shop.catchesUp();
    await first.stop();
    const record = ['publisher/passed/loss/1', '{"origin":"0","sequence":1,"detectedAt":"2027-01-04T00:00:00.000Z"}'];
    await postgres.pool().query('INSERT INTO ledgerline_publishers.ledgerline_records (key, value) VALUES ($1, $2)', record);
    await shop.payments.pay(1);
    shop.start();
    await shop.checkComplete();
    assert.equal((await shop.status()).code, 1);
  });

  test('is not shown after the repair, unlike the next one', (context) => repairedStream(context, rig));

  test('is recorded after the database has refused it, and nothing is sent meanwhile', async (context) => {
    const shop = await shopOf(context, rig, { name: 'refused', partitions: 1 });
    const instance = shop.start();
    await shop.catchesUp();
    const pool = postgres.pool();
    const { rows } = await pool.query(
      "SELECT table_name FROM information_schema.columns WHERE table_schema = 'ledgerline_publishers' AND column_name = 'value'",
    );
    const table = `ledgerline_publishers.${rows[0].table_name}`;
    await pool.query(`ALTER TABLE ${table} ADD CONSTRAINT refusal CHECK (key NOT LIKE 'publisher/refused/loss/%')`);
    await rig.broker.call('STREAM.DELETE.refused');
    await rig.broker.create('refused');
    await shop.payments.pay(1);
    await instance.logs(/was not published: cannot use the PostgreSQL database/);
    assert.equal(await shop.destination.count(), 0);
    await pool.query(`ALTER TABLE ${table} DROP CONSTRAINT refusal`);
    await shows(shop);
    assert.deepEqual([await lossesOf(shop), instance.err.match(/publisher-stream-truncated/g)?.length], [[1], 1]);
    await shop.followHint((await shop.status()).out);
    await shop.checkComplete();
  });
});
