// Runs the examples of the READMEs verbatim.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { Ledgerline } from '@ledgerline/client';
import { encodeTransaction } from '@ledgerline/client/internal';
import { memoryLedger } from '@ledgerline/client/testing';
import { FakeCluster } from '../../support/fake-server.ts';
import { until } from '../../support/until.ts';

const ROOT = join(import.meta.dirname, '../../../..');

test('the tutorial and every example can connect while one node is down', () => {
  const examples = readdirSync(join(ROOT, 'client-sdk/examples'), { recursive: true }).map((name) => `client-sdk/examples/${name}`);
  for (const path of ['docs/first-service.md', ...examples.filter((name) => name.endsWith('.ts'))]) {
    const source = readFileSync(join(ROOT, path), 'utf8');
    if (!source.includes('Ledgerline.connect(')) continue;
    assert.ok(source.includes('ledgerline://127.0.0.1:7401,127.0.0.1:7402'), `${path} lists two nodes`);
  }
});

describe('examples', () => {
  let cluster: FakeCluster;

  beforeEach(async () => {
    cluster = await FakeCluster.start();
  });
  afterEach(() => cluster.stop());

  async function run(name: string, url = cluster.url, args: readonly string[] = []): Promise<string> {
    // Without clearing NODE_TEST_CONTEXT, an example with tests would report to this test's runner.
    const environment = { ...process.env, LEDGERLINE_URL: url, NODE_TEST_CONTEXT: undefined };
    const { stdout } = await promisify(execFile)(process.execPath, [join(ROOT, `build/client-sdk/examples/${name}.js`), ...args], {
      env: environment,
      timeout: 60_000,
    });
    return stdout;
  }

  /** Commits the balances that the examples of tails, views and consumers read. */
  async function fillLog(): Promise<void> {
    await using ledger = await Ledgerline.connect(cluster.url);
    await ledger.submit({ type: 'open.v1', deltas: [{ put: 'alice', value: '500' }] });
    await ledger.submit({
      type: 'transfer.v1',
      deltas: [
        { put: 'alice', value: '400' },
        { put: 'bob', value: '100' },
      ],
    });
  }

  test('quickstart pays once, however often it is run, and seat-booking sells its seat once', async () => {
    await using testing = await memoryLedger();
    for (let time = 1; time <= 2; time++) assert.equal(await run('quickstart', testing.url), '{ alice: 3800n, shop: 1164n, fees: 36n }\n');
    const answers = await Promise.all(['one', 'two'].map((key) => run('seat-booking', testing.url, [key])));
    assert.deepEqual(answers.sort(), ['booked\n', 'taken\n']);
    assert.equal((await testing.ledger.accounts().get('alice'))?.balance, 1300n);
  });

  test('room-booking pays only for bookings that do not overlap, and the guide shows it as it is run', async () => {
    await using testing = await memoryLedger();
    await run('quickstart', testing.url);
    assert.match(await run('room-booking', testing.url), /^(booked taken|taken booked) booked\n$/);
    assert.equal((await testing.ledger.accounts().get('alice'))?.balance, 3600n);
    const example = readFileSync(join(ROOT, 'client-sdk/examples/room-booking.ts'), 'utf8');
    const guide = readFileSync(join(ROOT, 'docs/node-sdk.md'), 'utf8');
    assert.ok(guide.includes(example.slice(example.indexOf('function book'), example.indexOf('\nconst results'))));
  });

  test('balances follows the log', async () => {
    await fillLog();
    assert.equal(await run('balances'), 'alice 400\nbob 100\n');
  });

  test('unknown-outcome resolves an in-doubt transaction', async () => {
    assert.equal(await run('unknown-outcome'), 'paid at offset 1\n');
    cluster.node('n1').submitScript = () => 'lost';
    assert.equal(await run('unknown-outcome'), 'not paid, and never will be under this key\n');
  });

  test('payment-test passes with its own ledger, and its page shows it as it is run', async () => {
    assert.match(await run('payment-test'), /^(#|ℹ) pass 2$/m);
    const example = readFileSync(join(ROOT, 'client-sdk/examples/payment-test.ts'), 'utf8');
    const page = readFileSync(join(ROOT, 'docs/testing-a-service.md'), 'utf8');
    assert.ok(page.includes(example.slice(example.indexOf('import '))));
  });

  test('state-view starts from pages of different offsets and is exact at the end', async () => {
    await using ledger = await Ledgerline.connect(cluster.url);
    const keys = ['a', 'b', 'c', 'd', 'e'];
    await ledger.submit({ type: 't', deltas: keys.map((put) => ({ put, value: '1' })) });
    // Commits before the second page is read, to keys on both sides of the reader's position.
    const locks = ['a', 'b', 'e'].map((name) => ({ mode: 'write' as const, name: Buffer.from(name) }));
    const [a, b, e] = locks.map(({ name }) => name) as [Buffer, Buffer, Buffer];
    const two = Buffer.from('2');
    const deltas = [
      { kind: 'delete', key: a } as const,
      { kind: 'put', key: b, value: two } as const,
      { kind: 'put', key: e, value: two } as const,
    ];
    const key = { kind: 'named', bytes: Buffer.from('meanwhile') } as const;
    const change = encodeTransaction({ type: 't', header: 0, locks, key, seen: undefined, data: Buffer.alloc(0), deltas });
    let reads = 0;
    const changeBeforeSecond = (): undefined => {
      if (++reads === 2) cluster.log.append(change);
    };
    for (const { stored } of cluster.nodes.values()) stored.stateScript = changeBeforeSecond;
    assert.equal(await run('state-view'), 'b 2\nc 1\nd 1\ne 2\n');
    assert.equal(reads, 2);
  });

  test('webhooks posts only payments to the shop, until they are accepted, under one idempotency key', async () => {
    await using testing = await memoryLedger();
    const accounts = testing.ledger.accounts();
    await accounts.open(['bank', 'points', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    const payment = { type: 'transfer.v1', from: 'bank', amount: 5n, tags: { order: '17' } };
    for (const to of ['points', 'shop']) await accounts.transfer({ key: to, to, ...payment });
    const posted: { readonly key: unknown; readonly body: string }[] = [];
    const receiver = createServer(async (request, response) => {
      posted.push({ key: request.headers['idempotency-key'], body: Buffer.concat(await request.toArray()).toString() });
      response.writeHead(posted.length === 1 ? 503 : 204).end();
    });
    await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    const { port } = receiver.address() as AddressInfo;
    const environment = { ...process.env, LEDGERLINE_URL: testing.url, WEBHOOK_URL: `http://127.0.0.1:${port}/transfers` };
    const service = spawn(process.execPath, [join(ROOT, 'build/client-sdk/examples/webhooks.js')], { env: environment, stdio: 'inherit' });
    const ended = once(service, 'exit');
    try {
      await until(() => posted.length === 2 || service.exitCode !== null);
      service.kill('SIGTERM');
      assert.deepEqual(await ended, [0, null]);
      assert.deepEqual(posted[0], posted[1]);
      assert.match(String(posted[0]?.key), /^[0-9a-f]{32}$/);
      assert.deepEqual(JSON.parse(posted[0]?.body ?? ''), { offset: 3, order: '17', cents: '5' });
    } finally {
      service.kill('SIGKILL');
      receiver.close();
    }
  });

  test('payloads are read as they were written, and as their page shows', async () => {
    assert.equal(await run('payloads'), 'alice pays bob 9007199254740993\n');
    const page = readFileSync(join(ROOT, 'docs/node-sdk.md'), 'utf8');
    const example = readFileSync(join(ROOT, 'client-sdk/examples/payloads.ts'), 'utf8');
    assert.ok(page.includes(example.slice(example.indexOf('const types'), example.indexOf('await ledger.close()'))));
  });

  test('balances-view shows the balances, and pays from them once', async () => {
    await fillLog();
    assert.equal(await run('balances-view'), "[ [ 'alice', 400n ] ]\npaid 350n\n");
    assert.equal(await run('balances-view'), "[ [ 'alice', 350n ] ]\npaid 350n\n");
  });

  test('the page on views shows the example as it is run', () => {
    const page = readFileSync(join(ROOT, 'docs/views.md'), 'utf8');
    const example = readFileSync(join(ROOT, 'client-sdk/examples/balances-view.ts'), 'utf8');
    const [first, second] = ['await using balances', 'const { value }'].map((text) => example.indexOf(text));
    assert.ok(page.includes(example.slice(first, second).trimEnd()));
    assert.ok(page.includes(example.slice(second, example.indexOf('console.log(value'))));
  });

  test('the page on consumers shows the webhooks example as it is run', () => {
    const page = readFileSync(join(ROOT, 'docs/views.md'), 'utf8');
    const example = readFileSync(join(ROOT, 'client-sdk/examples/webhooks.ts'), 'utf8');
    assert.ok(page.includes(example.slice(example.indexOf('const consumer'), example.indexOf('process.once'))));
  });

  test('the guide shows the booking as it is run', () => {
    const guide = readFileSync(join(ROOT, 'docs/node-sdk.md'), 'utf8');
    const example = readFileSync(join(ROOT, 'client-sdk/examples/seat-booking.ts'), 'utf8');
    assert.ok(guide.includes(example.slice(example.indexOf('const { value }'), example.indexOf('console.log'))));
  });

  test('the README shows the quickstart as it is run, and the guide its beginning', () => {
    const example = readFileSync(join(ROOT, 'client-sdk/examples/quickstart.ts'), 'utf8');
    const code = example.slice(example.indexOf('import '));
    assert.ok(readFileSync(join(ROOT, 'client-sdk/README.md'), 'utf8').includes(code));
    assert.ok(readFileSync(join(ROOT, 'docs/node-sdk.md'), 'utf8').includes(code.slice(0, code.indexOf('await accounts.open'))));
  });
});
