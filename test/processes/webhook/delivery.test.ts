// What `ledgerline webhook run` sends, in which order, and how it treats a failing receiver.
import assert from 'node:assert/strict';
import { appendFile, writeFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { hostname } from 'node:os';
import { after, before, describe, test } from 'node:test';
import { WebhookEvent } from '../../../rpc/http/webhook-event.ts';
import { Authority } from '../../support/certificates.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, until as waitFor } from '../../support/processes.ts';
import { until } from '../../support/until.ts';
import { checkSchema, serveApi } from '../../unit/rpc/http/served-api.ts';
import { memoryWebhook, openShop, urlOf, webhookOf } from './instances.ts';
import { Receiver } from './receiver.ts';

describe('a webhook', { skip: needs('PostgreSQL') }, () => {
  const cleanups = new Cleanups();
  let database = '';
  before(async () => {
    database = urlOf(await TestPostgres.start(cleanups));
  });
  after(() => cleanups.run());

  test('sends the items of /v1/log with their assets, as /openapi.json describes, in order in each partition', async (context) => {
    const { memory, ledger, receiver, run } = await memoryWebhook(context, 'bodies', database, 2);
    for (const partition of [1, 2]) {
      const accounts = ledger.accounts({ partition });
      const leg = { from: 'buyer', to: 'merchants:7' };
      await openShop(ledger, partition);
      await accounts.transfer({ key: 'same', ...leg, amount: 5n, tags: { order: 'Zoë' }, data: '{"n": 12345678901234567890}' });
      await accounts.hold({ key: 'hold', ...leg, amount: 7n });
      await assert.rejects(accounts.transfer({ key: 'large', ...leg, amount: 10n ** 20n }), { code: 'DECLINED' });
      await ledger.resolve('unused', { partition });
      await ledger.submit({ partition, type: 'pay.v1', key: Uint8Array.of(0xff, 0), data: Uint8Array.of(0xff, 0xfe) });
      await ledger.submit({ partition, type: 'pay.v1', data: '{not JSON\0' });
      await ledger.submit({ partition, type: 'put', deltas: [{ put: 'a', value: 'b' }] });
    }
    const instance = run('--declined');
    await receiver.receives(8, 2);
    await instance.stop();

    const api = await serveApi(memory);
    context.after(() => api.close());
    for (const partition of [1, 2]) {
      const { items } = (await api.get(`/v1/log?partition=${partition}&assets=true&declined=true`)).json;
      const expected = items.toSpliced(4, 1).map((data: { offset: number; timestamp: number }) => ({
        type: data.offset === 4 ? 'transaction.declined' : 'transaction.committed',
        timestamp: new Date(data.timestamp).toISOString(),
        data,
      }));
      const events = receiver.deliveries.map(({ event }) => event).filter(({ data }) => data.partition === partition);
      assert.deepEqual(events, expected);
      assert.deepEqual(
        [events[1].data.assets, events[3].data.declined.amount],
        [{ buyer: 'EUR/2', 'merchants:7': 'EUR/2' }, `${10n ** 20n}`],
      );
      for (const event of events) checkSchema(WebhookEvent, event);
    }
    receiver.checkIds();
    const { webhooks, components } = (await api.get('/openapi.json')).json;
    const { requestBody, parameters } = webhooks.transaction.post;
    assert.deepEqual(requestBody.content['application/json'].schema, { $ref: '#/components/schemas/WebhookEvent' });
    assert.deepEqual(components.schemas.WebhookEvent.properties.data, { $ref: '#/components/schemas/Transaction' });
    assert.deepEqual(
      parameters.map(({ name }: { name: string }) => name),
      Object.keys(receiver.deliveries[0]?.headers ?? {}).filter((name) => name.startsWith('webhook-')),
    );
  });

  test('applies every filter, and gives a transaction the same id under every name', async (context) => {
    const { ledger, env, note } = await memoryWebhook(context, 'unused', database, 2);
    const pay = (key: string, to: string, amount: bigint, order: string) =>
      ledger.accounts().transfer({ key, from: 'buyer', to, amount, tags: { order } });
    await openShop(ledger);
    await note('note', 2);
    await note('note');
    await pay('a', 'merchants:7', 1n, '1');
    await pay('b', 'merchants:8', 1n, '2');
    await assert.rejects(pay('c', 'merchants:7', 99_999n, '1'), { code: 'DECLINED' });
    await note('other');
    await pay('last', 'merchants:7', 1n, '1');
    const cases = {
      '--partition 1': [1, 2, 3, 4, 6, 7],
      '--partition 2': [1],
      '--partition 1 --type note --type other': [2, 6],
      '--partition 1 --type other --declined': [5, 6],
      '--account merchants:7': [1, 3, 7],
      '--account merchants:7 --declined': [1, 3, 5, 7],
      '--account-prefix merchants:': [1, 3, 4, 7],
      '--tag order=1': [3, 7],
      '--tag order=2 --account-prefix merchants:': [4],
    };
    const all = await Receiver.start(context);
    for (const [at, [flags, offsets]] of Object.entries(cases).entries()) {
      const { receiver, run } = await webhookOf(context, `filter_${at}`, env);
      const instance = run(flags);
      await receiver.receives(offsets.at(-1) ?? 0);
      await instance.stop();
      assert.deepEqual(receiver.offsets, offsets, flags);
      all.deliveries.push(...receiver.deliveries);
    }
    all.checkIds();
  });

  test('retries an event with a fresh signature before it sends the next, and logs each failure and the recovery', async (context) => {
    const { receiver, spawn, note } = await memoryWebhook(context, 'retries', database);
    const statuses = [400, 302, 503];
    receiver.respond = (response, { path }) =>
      response.writeHead(statuses.shift() ?? 200, statuses.length ? {} : { 'retry-after': '1' }).end(`Cannot POST ${path}`);
    const instance = spawn();
    await instance.logs(/"state":"live"/);
    await Promise.all([note(), note()]);
    await receiver.receives(2);
    await instance.logs(/ 503.*"state":"live"/s);
    await instance.stop();
    assert.deepEqual(receiver.offsets, [1, 1, 1, 1, 2]);
    receiver.checkIds();
    assert.notEqual(receiver.deliveries[0]?.headers['webhook-signature'], receiver.deliveries[3]?.headers['webhook-signature']);
    for (const status of [400, 302, 503]) assert.match(instance.err, new RegExp(`offset 1 of partition 1 was not delivered: .* ${status}`));
    assert.ok(instance.err.includes(`"webhookId":"${receiver.deliveries[0]?.id}","response":"Cannot POST (left out)"`), instance.err);
    assert.doesNotMatch(instance.err.replaceAll('POST (left out)', ''), /planted|left out|whsec/);
  });

  test('shows a blocking event in its status, and ends its pause once that event is skipped', async (context) => {
    const { receiver, run, move, status, note, env } = await memoryWebhook(context, 'blocked', database);
    assert.match((await status()).err, /NOT_FOUND: the PostgreSQL database has no webhook blocked/);
    await Promise.all([note(), note(), note()]);
    receiver.respond = (response, { event }) =>
      response.writeHead(event.data.offset === 2 ? 503 : 200, { 'retry-after': '3600' }).end('später');
    const instance = run();
    await waitFor('the failure is stored', async () => /next offset 2.*response: später/s.test((await status()).out));
    const [{ filters, holder, partitions }, ...others] = JSON.parse((await status('-o', 'json')).out).webhooks;
    assert.deepEqual([filters, holder.host, holder.pid, others], [['--partition', '1'], hostname(), process.pid, []]);
    const reason = 'the receiver responded with 503; pausing for 3600 s, as Retry-After asks';
    const blockedBy = { partition: 1, offset: 2, webhookId: receiver.deliveries[1]?.id, attempts: 1, reason, response: 'später' };
    assert.deepEqual(partitions, [{ partition: 1, checkpoint: 1, committed: 3, lag: 2, lagMs: partitions[0].lagMs, blockedBy }]);
    await move('--offset 3');
    await receiver.receives(3);
    await instance.stop();
    const text = 'webhook blocked\n  filters: --partition 1\n  lease holder: none\n  partition 1: next offset 4, lag 0\n';
    assert.equal((await status()).out, text);
    assert.ok((await commandInProcess(['webhook', 'status'], { env })).out.includes(text));
  });

  test('stops at 410, and the next run sends that event again', async (context) => {
    const { receiver, run, status, note } = await memoryWebhook(context, 'gone', database);
    await Promise.all([note(), note(), note()]);
    receiver.respond = (response) => response.writeHead(receiver.deliveries.length === 2 ? 410 : 200).end();
    await run().exits(1, /GONE: offset 2 of partition 1 was not delivered: the receiver responded with 410/);
    assert.match((await status()).out, /lease holder: none\n.*next offset 2, lag 2.*\n.*blocked by offset 2.*\n.*attempt 1: .* 410\n$/);
    const instance = run('--from now');
    await receiver.receives(3);
    await instance.stop();
    assert.deepEqual(receiver.offsets, [1, 2, 2, 3]);
  });

  test('has at most --concurrency unacknowledged events, and repeats only the failed one after a restart', async (context) => {
    const { receiver, run, note } = await memoryWebhook(context, 'concurrent', database);
    await Promise.all(Array.from({ length: 50 }, () => note()));
    const held: ServerResponse[] = [];
    receiver.respond = (response) => held.push(response);
    const instance = run('--concurrency 4');
    await until(() => held.length === 4);
    receiver.respond = (response) => response.writeHead(500).end();
    for (const response of held) response.writeHead(500).end();
    await until(() => receiver.deliveries.length >= 8);
    assert.deepEqual([...new Set(receiver.offsets)].sort(), [1, 2, 3, 4]);
    const succeeded = new Set<string>();
    receiver.respond = (response, { id, event }) =>
      event.data.offset === 2 ? response.writeHead(500).end() : response.end(() => succeeded.add(id));
    await until(() => succeeded.size === 49);
    await instance.stop();
    receiver.deliveries.length = 0;
    receiver.respond = (response) => response.end();
    const next = run();
    await receiver.receives(await note());
    await next.stop();
    assert.deepEqual(receiver.offsets, [2, 51]);
  });

  test('keeps its ids while the secret is rotated, and loses nothing if the receiver is early', async (context) => {
    const { receiver, run, note, secretFile } = await memoryWebhook(context, 'rotation', database);
    const { out: next } = await commandInProcess(['webhook', 'secret']);
    receiver.respond = (response) => {
      receiver.secret = next.trim();
      response.writeHead(500).end();
    };
    await note();
    const first = run();
    await until(() => receiver.unverified > 0);
    await first.stop();
    receiver.respond = (response) => response.end();
    await appendFile(secretFile, next);
    const second = run();
    await receiver.receives(await note());
    await second.stop();
    await writeFile(secretFile, next);
    const third = run();
    await receiver.receives(await note());
    await third.stop();
    assert.deepEqual(receiver.offsets, [1, 1, 2, 3]);
    assert.deepEqual(
      receiver.deliveries.map(({ headers }) => String(headers['webhook-signature']).split(' ').length),
      [1, 2, 2, 1],
    );
    receiver.checkIds();
  });

  test('sends over HTTPS only once NODE_EXTRA_CA_CERTS trusts the receiver', async (context) => {
    const { env, spawn, note } = await memoryWebhook(context, 'https', database);
    const authority = await Authority.make(context);
    const receiver = await Receiver.start(context, await authority.issueForLoopback());
    await note();
    const untrusting = spawn(`--to ${receiver.url}`);
    await untrusting.logs(/was not delivered: self-signed certificate/);
    await untrusting.stop();
    env.NODE_EXTRA_CA_CERTS = authority.ca;
    const trusting = spawn(`--to ${receiver.url}`);
    await receiver.receives(1);
    await trusting.stop();
    assert.deepEqual(receiver.offsets, [1]);
  });
});
