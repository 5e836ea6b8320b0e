// Runs docs/recipes/merchant-webhooks.md with its tables in PostgreSQL, and a verifying receiver for each merchant.
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { queueEvents, sendEvents } from '../../../client-sdk/examples/recipes/merchant-webhooks.ts';
import { newSecret } from '../../../cmd/feeds/webhook/secrets.ts';
import { MirrorDatabase } from '../../support/mirror.ts';
import { blockIn } from '../../support/page.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, until } from '../../support/processes.ts';
import { Receiver } from './receiver.ts';

const from = 'wallets:alice';
const cleanups = new Cleanups();
let postgres: TestPostgres;

/** Runs two senders. The seller `cy` has no endpoint. */
async function setUp(context: TestContext) {
  const scope = new Cleanups();
  context.after(() => scope.run());
  const [testing, db] = [await memoryLedger(), await MirrorDatabase.create(postgres)];
  scope.after(() => testing.close());
  const accounts = testing.ledger.accounts();
  await accounts.open([from, 'sellers:ann', 'sellers:ben', 'sellers:cy', 'fees'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await db.rows(blockIn('docs/recipes/merchant-webhooks.md', 'sql'));
  const addMerchant = async (name: string): Promise<Receiver> => {
    const receiver = Object.assign(await Receiver.start(scope), { secret: newSecret() });
    await db.rows('INSERT INTO merchants VALUES ($1, $2, $3)', [name, receiver.url, receiver.secret]);
    return receiver;
  };
  const [ann, ben] = [await addMerchant('ann'), await addMerchant('ben')];
  const [consumer, stop] = [queueEvents(testing.ledger, db.pool, 'id secret'), new AbortController()];
  const senders = [1, 2].map(() => sendEvents(db.pool, stop.signal));
  scope.after(async () => {
    stop.abort();
    await Promise.all([consumer.close(), ...senders]);
  });
  const queued = async () => Number(await db.rows('SELECT count(*) FROM merchant_events'));
  return { db, accounts, consumer, ann, ben, queued };
}

const dataOf = ({ deliveries }: Receiver) => deliveries.map(({ event }) => event.data);
const idsOf = ({ deliveries }: Receiver) => deliveries.map(({ id }) => id);

describe('recipe: webhooks to many merchants', { skip: needs('PostgreSQL') }, () => {
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
    await postgres.pool().query('ALTER ROLE postgres SET synchronous_commit = off');
  });
  after(() => cleanups.run());

  test('each merchant gets only its own amounts and tag, under ids that a replay keeps', async (context) => {
    const { accounts, consumer, ann, ben, queued } = await setUp(context);
    const shares = { 'sellers:ann': 900n, 'sellers:ben': 1800n, 'sellers:cy': 70n, fees: 300n };
    const legs = Object.entries(shares).map(([to, amount]) => ({ from, to, amount }));
    await accounts.transfer({ key: 'order', legs, tags: { 'ref.ann': 'A-1', 'ref.cy': 'C-1', buyer: 'alice' } });
    await accounts.reverse({ key: 'refund', of: 'order' });
    await accounts.transfer({ key: 'between', from: 'sellers:ann', to: 'sellers:ben', amount: 5n });
    const sent = (count: number) =>
      until('all are sent', async () => ann.deliveries.length >= count && ben.deliveries.length >= count && (await queued()) === 0);
    await sent(3);
    const distinct = (receiver: Receiver) => [...new Map(receiver.deliveries.map(({ id, event }) => [id, event.data])).values()];
    assert.deepEqual(distinct(ann), [
      { account: 'sellers:ann', amounts: ['900'], reference: 'A-1' },
      { account: 'sellers:ann', amounts: ['-900'], reference: 'A-1' },
      { account: 'sellers:ann', amounts: ['-5'] },
    ]);
    assert.deepEqual(
      distinct(ben),
      ['1800', '-1800', '5'].map((amount) => ({ account: 'sellers:ben', amounts: [amount] })),
    );
    assert.deepEqual(Object.keys(ann.deliveries[0]?.event), ['type', 'timestamp', 'data']);
    await consumer.moveTo({ partition: 1, offset: 1 });
    await sent(6);
    assert.deepEqual([new Set([...idsOf(ann), ...idsOf(ben)]).size, ann.unverified, ben.unverified], [6, 0, 0]);
  });

  test('a merchant that hangs or fails delays no other, and gets its events in order when it recovers', async (context) => {
    const { db, accounts, ann, ben, queued } = await setUp(context);
    const hanging = new Promise<Parameters<Receiver['respond']>[0]>((resolve) => {
      ann.respond = resolve;
    });
    for (const amount of [1n, 2n, 3n])
      await accounts.transfer({ key: `${amount}`, legs: ['sellers:ann', 'sellers:ben'].map((to) => ({ from, to, amount })) });
    const response = await hanging;
    await until('ben has all', () => new Set(idsOf(ben)).size === 3);
    ann.respond = (next) => next.writeHead(307, { location: ben.url }).end();
    response.destroy();
    const lastError = async () => String(await db.rows("SELECT last_error FROM merchants WHERE name = 'ann'"));
    await until('the redirect is a failure', async () => (await lastError()) === 'Error: HTTP 307');
    ann.respond = (next) => next.setHeader('content-security-policy', 'a'.repeat(20_000)).end();
    await until('the queue is empty', async () => (await queued()) === 0);
    assert.match(
      dataOf(ann).reduce((text, { amounts }) => text + amounts, ''),
      /^111+2+3+$/,
    );
    assert.deepEqual([new Set(idsOf(ann)).size, ben.unverified, await lastError()], [3, 0, '']);
  });

  test('a dead endpoint keeps more events than a consumer can read ahead or skip', async (context) => {
    const { accounts, ann, ben, queued } = await setUp(context);
    ann.respond = (response) => response.writeHead(503).end();
    await accounts.transferMany(Array.from({ length: 10_100 }, (_, at) => ({ key: `${at}`, from, to: 'sellers:ann', amount: 1n })));
    await accounts.transfer({ key: 'last', from, to: 'sellers:ben', amount: 1n });
    for (let count = 1_000; count <= 10_000; count += 1_000) await until(`${count} are queued`, async () => (await queued()) >= count);
    await until('ben has its event', async () => ben.deliveries.length > 0 && (await queued()) === 10_100);
  });
});
