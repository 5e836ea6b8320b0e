// The example payment service as real processes. No money is lost while nodes and instances are killed, a planted bug
// validates that audit, and each kind of result has its HTTP status.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger, runChaos } from '@ledgerline/client/testing';
import { shellLine } from '../../cmd/shared/shell.ts';
import { seeded } from '../support/log-fixture.ts';
import { audit, booksOf, Clients, Endpoint, SERVICE_DIRECTORY, serviceWithNewKeys, startService } from '../support/payment-service.ts';
import { TestPostgres } from '../support/postgres.ts';
import { has, needs } from '../support/prerequisites.ts';
import { type CleanupScope, Cleanups, temporaryDirectory, until } from '../support/processes.ts';

const ROUTES = ['deposits', 'transfers', 'payments', 'holds', 'captures', 'releases', 'refunds'];

/** The clients continue until every route has accepted a request, and both kinds of limit have declined one. */
function missingOutcomes({ records }: Clients): string[] {
  const seen = new Set(records.map(({ route, answer }) => (answer.status === 200 ? route : answer.body)));
  return [...ROUTES, 'INSUFFICIENT_FUNDS', 'EXCEEDS_ORIGINAL'].filter((outcome) => !seen.has(outcome));
}

/** Starts PostgreSQL and a webhook receiver that fails one request in fifty. */
async function startWebhooks(scope: CleanupScope) {
  const postgres = await TestPostgres.start(scope);
  const deliveries: { readonly key: unknown; readonly body: string }[] = [];
  let count = 0;
  const receiver = createServer(async (request, response) => {
    const chunks = await request.toArray().catch(() => undefined);
    if (chunks === undefined || ++count % 50 === 1) return void response.writeHead(503).end();
    deliveries.push({ key: request.headers['idempotency-key'], body: Buffer.concat(chunks).toString() });
    response.writeHead(204).end();
  });
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
  scope.after(async () => void receiver.close());
  const { host, user, database } = postgres.address;
  const WEBHOOK_URL = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
  /** The deduplicated bodies. A key that was used for two bodies appears twice. */
  const received = (): string[] => [...new Map(deliveries.map(({ key, body }) => [`${key} ${body}`, body])).values()].sort();
  const keyCount = (): number => new Set(deliveries.map(({ key }) => key)).size;
  return { postgres, received, keyCount, environment: { PGHOST: host, PGUSER: user, PGDATABASE: database, WEBHOOK_URL } };
}

describe('the payment service under faults', { concurrency: true }, () => {
  const cleanups = new Cleanups();
  after(() => cleanups.run());

  test('keeps every cent while nodes and instances are killed', async (context) => {
    const [directory, webhooks] = await Promise.all([
      temporaryDirectory(cleanups),
      has('PostgreSQL') ? startWebhooks(cleanups) : undefined,
    ]);
    let clients: Clients | undefined;
    const result = await runChaos({
      seed: 15,
      durationMs: 15_000,
      faults: ['kill-leader', 'kill-service', 'unknown-committed'],
      // The audit compares the totals of an asset that the bank workload also moves.
      workloads: ['log'],
      rate: 10,
      maxUnavailableMs: 120_000,
      out: directory,
      cwd: SERVICE_DIRECTORY,
      env: webhooks?.environment,
      service: shellLine([process.execPath, 'service.js']),
      instances: 3,
      async load({ serviceUrl, signal }) {
        const started = new Clients(new Endpoint(serviceUrl), seeded(15));
        clients = started;
        await started.run(() => signal.aborted && missingOutcomes(started).length === 0);
      },
      async check({ url }) {
        assert.ok(clients !== undefined);
        await using ledger = await Ledgerline.connect(url, { defaultDeadlineMs: 60_000 });
        await audit(clients, ledger);
        for (const { route, key, body, answer } of clients.records.filter(({ route }, at) => route !== 'retry' && at % 10 === 0)) {
          assert.deepEqual(await clients.answerOf((service) => service.post(route, key, body)), answer);
        }
        await context.test('every movement has one webhook', { skip: needs('PostgreSQL') }, async () => {
          assert.ok(webhooks !== undefined && clients !== undefined);
          const expected = (await booksOf(clients, ledger)).movements
            .filter(({ from, to }) => from !== 'bank' && from !== 'fees' && to !== 'fees')
            .map(({ route, from, to, cents }) => JSON.stringify({ type: `${route.slice(0, -1)}.v1`, from, to, cents: `${cents}` }));
          await until('every webhook is delivered', () => webhooks.keyCount() >= expected.length, 120_000);
          assert.deepEqual(webhooks.received(), expected.sort());
        });
      },
    });
    assert.equal(result.verdict, 'PASS', `${result.summary} Missing outcomes: ${clients && missingOutcomes(clients)}`);
    assert.equal(result.checks.find(({ name }) => name === 'invariant')?.status, 'passed');
    context.diagnostic(`${clients?.records.length} responses, ${result.counts.faults} faults`);
  });

  test('fails the audit with a planted bug: a new key on each retry', async () => {
    const [testing, directory] = await Promise.all([memoryLedger(), serviceWithNewKeys(cleanups)]);
    cleanups.after(() => testing.close());
    const clients = new Clients(await startService(cleanups, { LEDGERLINE_URL: testing.url }, directory), seeded(15));
    const isPaidTransfer = (key: string): boolean =>
      clients.records.some((one) => one.key === key && one.route === 'transfers' && one.answer.status === 200);
    await clients.run(() =>
      clients.records.some(({ route, key, answer }) => route === 'retry' && answer.status === 200 && isPaidTransfer(key)),
    );
    await assert.rejects(audit(clients, testing.ledger), /the balance of \w+ is wrong/);
  });

  test('answers an unknown outcome with a 503, and its retry with the one payment', async () => {
    const testing = await memoryLedger();
    cleanups.after(() => testing.close());
    const service = await startService(cleanups, { LEDGERLINE_URL: testing.url });
    const deposit = (): Promise<unknown> => service.post('deposits', 'lost', { to: 'carol', cents: 100 });
    assert.deepEqual(await testing.dropResponses(deposit), { status: 503, body: 'retry with the same Idempotency-Key' });
    assert.deepEqual(await deposit(), { status: 200, body: 'paid' });
    assert.deepEqual((await service.fetch('/balances/carol')).body, { balance: '100', available: '100' });
  });

  test('takes payments while PostgreSQL is down, and delivers their webhooks afterwards', { skip: needs('PostgreSQL') }, async () => {
    const [testing, { postgres, environment, keyCount }] = await Promise.all([memoryLedger(), startWebhooks(cleanups)]);
    cleanups.after(() => testing.close());
    const service = await startService(cleanups, { LEDGERLINE_URL: testing.url, ...environment });
    for (const to of ['carol', 'dave']) await service.post('deposits', to, { to, cents: 500 });
    const transfer = { from: 'carol', to: 'dave', cents: 100 };
    await service.post('transfers', 't1', transfer);
    await until('the first webhook is delivered', () => keyCount() === 1);
    await postgres.crash();
    assert.deepEqual(await service.post('transfers', 't2', transfer), { status: 200, body: 'paid' });
    await postgres.restart();
    await until('the second webhook is delivered', () => keyCount() === 2, 60_000);
  });
});

describe('the routes of the payment service', () => {
  const cleanups = new Cleanups();
  let testing: Awaited<ReturnType<typeof memoryLedger>>;
  let service: Endpoint;
  before(async () => {
    testing = await memoryLedger();
    cleanups.after(() => testing.close());
    service = await startService(cleanups, { LEDGERLINE_URL: testing.url });
  });
  after(() => cleanups.run());

  const post = async (route: string, key: string, body: unknown): Promise<string> => {
    const answer = await service.post(route, key, body);
    return `${answer.status} ${answer.body}`;
  };
  const balanceOf = async (name: string): Promise<unknown> => (await service.fetch(`/balances/${name}`)).body;
  const fund = async (...names: string[]): Promise<void> => {
    for (const to of names) assert.equal(await post('deposits', `fund ${to}`, { to, cents: 1000 }), '200 paid');
  };

  test("respond to the tutorial's commands as documented", async () => {
    const page = readFileSync(join(process.cwd(), 'docs/first-service.md'), 'utf8');
    const calls = [...page.matchAll(/^\$ curl 127\.0\.0\.1:8080(\S+)(?: -H 'Idempotency-Key: (\S+)' -d '(.*)')?\n(.*)$/gm)];
    assert.equal(calls.length, page.split('$ curl').length - 1);
    for (const [line, path = '', key = '', body, answer] of calls) {
      const init = body === undefined ? {} : { method: 'POST', headers: { 'idempotency-key': key }, body };
      assert.equal(JSON.stringify((await service.fetch(path, init)).body), answer, line);
    }
  });

  test('answer bad requests with a 4xx, and leave their key unused', async () => {
    await fund('erin');
    await testing.ledger.resolve('cancelled');
    const deposit = { to: 'erin', cents: 500 };
    const answers = [
      await service.post('deposits', 'fund erin', deposit),
      await service.post('transfers', 'fund erin', { from: 'erin', to: 'x', cents: 1 }),
      await service.post('payments', 'fund erin', { from: 'erin', to: 'x', cents: 1 }),
      await service.post('deposits', 'cancelled', deposit),
      await service.post('payments', 'cancelled', { from: 'erin', to: 'x', cents: 1 }),
      await service.post('deposits', 'k'.repeat(65), deposit),
      ...(await Promise.all(
        [-1, 0, 1.5, '12.50', 2 ** 53, '9'.repeat(40)].map((cents) => service.post('deposits', 'k', { ...deposit, cents })),
      )),
      await service.post('transfers', 'k', { from: 'erin', to: 'erin', cents: 1 }),
      await service.post('holds', 'k', { from: 'erin', to: 'erin', cents: 1 }),
      await service.post('refunds', 'k', { payment: 'p', cent: 1 }),
      await service.fetch('/deposits', { method: 'POST', headers: { 'idempotency-key': 'k' }, body: '{' }),
      await service.fetch('/accounts/%00'),
      await service.fetch('/accounts/erin?after=nonsense'),
      await service.fetch('/accounts/erin?since=nonsense'),
      await service.post('deposits', 'k', { ...deposit, note: 'x'.repeat(5000) }),
      await service.post('constructor', 'k', deposit),
      await service.fetch('/accounts/bank'),
    ];
    assert.deepEqual(
      answers.map(({ status }) => status),
      [422, 422, 422, 410, 410, ...Array(14).fill(400), 413, 404, 404],
    );
    assert.equal(await post('deposits', 'k', deposit), '200 paid');
  });

  test('repeat a decline even after the funds have arrived', async () => {
    await fund('frank', 'grace');
    const payment = { from: 'frank', to: 'grace', cents: 1500 };
    assert.equal(await post('payments', 'too much', payment), '409 INSUFFICIENT_FUNDS');
    await post('deposits', 'more', { to: 'frank', cents: 1000 });
    assert.equal(await post('payments', 'too much', payment), '409 INSUFFICIENT_FUNDS');
    assert.equal(await post('refunds', 'of a decline', { payment: 'too much' }), '409 UNKNOWN_PAYMENT');
    assert.deepEqual(await balanceOf('frank'), { balance: '2000', available: '2000' });
  });

  test('never refund more than was paid, even concurrently', async () => {
    await fund('heidi', 'ivan');
    await post('payments', 'sale', { from: 'heidi', to: 'ivan', cents: 500 });
    const answers = await Promise.all(
      Array.from({ length: 20 }, (_, at) => post('refunds', `part ${at}`, { payment: 'sale', cents: 100 })),
    );
    assert.deepEqual(answers.sort(), [...Array(5).fill('200 refunded'), ...Array(15).fill('409 ALREADY_REVERSED')]);
    assert.equal(await post('refunds', 'all', { payment: 'sale' }), '409 ALREADY_REVERSED');
    assert.deepEqual(await balanceOf('heidi'), { balance: '1000', available: '1000' });
  });

  test('pay from a gift card first, and refund both accounts with a share of the fee', async () => {
    await fund('gift', 'lena', 'mike');
    assert.equal(await post('payments', 'split', { from: 'lena', giftCard: 'gift', to: 'mike', cents: 1500 }), '200 paid');
    assert.equal(await post('refunds', 'a fifth', { payment: 'split', cents: 300 }), '200 refunded');
    assert.equal(await post('refunds', 'of a deposit', { payment: 'fund mike' }), '409 UNKNOWN_PAYMENT');
    const expected = ['200', '600', '2164'].map((balance) => ({ balance, available: balance }));
    assert.deepEqual(await Promise.all(['gift', 'lena', 'mike'].map(balanceOf)), expected);
  });

  test('return the fee with a full refund, and free the funds of an expired hold', async () => {
    await fund('judy', 'karl');
    await post('payments', 'returned sale', { from: 'judy', to: 'karl', cents: 500 });
    assert.deepEqual(await balanceOf('karl'), { balance: '1485', available: '1485' });
    assert.equal(await post('refunds', 'return', { payment: 'returned sale' }), '200 refunded');
    assert.deepEqual(await balanceOf('karl'), { balance: '1000', available: '1000' });
    assert.equal(await post('holds', 'brief', { from: 'judy', to: 'karl', cents: 500, expiresInMs: 1 }), '200 held');
    await until('the hold has expired', async () => ((await balanceOf('judy')) as { available: string }).available === '1000');
    assert.equal(await post('captures', 'late', { hold: 'brief' }), '409 HOLD_EXPIRED');
  });
});
