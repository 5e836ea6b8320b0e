// Runs the commands and the Python receiver of docs/webhooks.md, and the commands of docs/feeds.md.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { Webhook } from 'standardwebhooks';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import { blockIn, Page, readPage } from '../../support/page.ts';
import { NEWER_NODE, needs } from '../../support/prerequisites.ts';
import { MAIN, temporaryDirectory, until } from '../../support/processes.ts';
import { Instance, openShop, startPython } from './instances.ts';
import { SECRET } from './receiver.ts';

const PAGE = 'docs/webhooks.md';

test('the receiver of the page pays each order once, despite crashes, splits and reversals', {
  skip: needs('Python', 'a newer Node.js'),
}, async (context) => {
  await using memory = await memoryLedger();
  const [cwd, [port]] = [await temporaryDirectory(context), await freePorts(1)];
  const env = { PATH: process.env.PATH, XDG_CONFIG_HOME: cwd, LEDGERLINE_URL: memory.url, LEDGERLINE_TIMEOUT: '60s' };
  const shell = (line: string): Instance =>
    Instance.of(context, spawn('sh', ['-c', `ledgerline() { exec "$0" '${MAIN}' "$@"; }; ${line}`, NEWER_NODE], { cwd, env }));
  const sql = (text: string): Promise<string> => {
    const program =
      'import sqlite3, sys; sys.stderr.write(str(sqlite3.connect("orders.db", isolation_level=None).execute(sys.argv[1]).fetchall()))';
    return startPython(context, ['-c', program, text], cwd).exits(0);
  };
  const post = (secret: string, { ageMs = 0, id = 'direct', signedId = 'direct', data = {} } = {}): Promise<number> => {
    const [body, time] = [JSON.stringify({ data }), new Date(Date.now() - ageMs)];
    const signature = new Webhook(secret).sign(signedId, time, body);
    const headers = { 'webhook-id': id, 'webhook-timestamp': String(Math.floor(time.getTime() / 1000)), 'webhook-signature': signature };
    return fetch(`http://127.0.0.1:${port}/`, { method: 'POST', headers, body }).then(
      ({ status }) => status,
      () => 0,
    );
  };
  const startReceiver = async (): Promise<Instance> => {
    const receiver = startPython(context, [resolve('docs/webhook-receiver.py'), String(port)], cwd);
    await until('the receiver refuses another secret', async () => (await post(SECRET)) === 401);
    return receiver;
  };
  const accepts = (receiver: Instance, count: number) => receiver.logs(new RegExp(`(" 204 [^]*?){${count}}`));

  const page = new Page(PAGE);
  await shell(page.next('ledgerline webhook secret')).exits(0);
  await openShop(memory.ledger);
  const first = await startReceiver();
  const addOrders = (orders: Readonly<Record<string, number>>, merchant = 'merchants:7') =>
    sql(
      `INSERT INTO orders (id, merchant, cents) VALUES ${Object.entries(orders).map(([id, cents]) => `('${id}', '${merchant}', ${cents})`)}`,
    );
  await addOrders({ a: 500, b: 700, c: 900, d: 300 });
  const run = page.next('ledgerline webhook run').replace('8080', String(port));
  const sender = shell(run);
  await sender.logs(/"state":"live"/);
  const pay = (key: string, order: string, amount: bigint) =>
    memory.ledger.accounts().transfer({ key, from: 'buyer', to: 'merchants:7', amount, tags: { order } });
  await pay('right', 'a', 500n);
  await pay('twice', 'a', 500n);
  await pay('short', 'b', 1n);
  await pay('reversed', 'd', 300n);
  await memory.ledger.accounts().reverse({ key: 'reversal', of: 'reversed' });
  await accepts(first, 5);
  // The receiver logs a response before it sends it.
  await until('the checkpoint is stored', async () => /lag 0/.test(await shell('ledgerline webhook status orders >&2').exits(0)));
  await sender.stop();
  first.kill('SIGKILL');
  await first.exits(null);

  // The first step of a rotation, and a replay to a receiver that has crashed.
  const second = await startReceiver();
  await shell(/`(ledgerline webhook secret >> .*?)`/.exec(readPage(PAGE))?.[1] ?? 'false').exits(0);
  page.end();
  const feeds = new Page('docs/feeds.md');
  const printed: string[] = [];
  for (const start of ['ledgerline webhook status', 'ledgerline webhook move']) {
    const command = feeds.next(start);
    printed.push(`$ ${command}\n${await shell(`${command} >&2`).exits(0)}`);
  }
  feeds.end();
  assert.equal(printed.join(''), blockIn('docs/feeds.md', 'console'));
  await pay('later', 'c', 900n);
  const restarted = shell(run);
  await accepts(second, 6);
  assert.equal(await sql('SELECT id, paid FROM orders'), "[('a', 1), ('b', 0), ('c', 1), ('d', 0)]");

  // Both processes are killed while payments are delivered. One that is applied twice would be in `review`.
  const orders = Array.from({ length: 150 }, (_, at) => `kill-${at}`);
  await addOrders(Object.fromEntries(orders.map((id) => [id, 1])));
  await Promise.all(orders.map((id) => pay(id, id, 1n)));
  await accepts(second, 10);
  for (const instance of [second, restarted]) instance.kill('SIGKILL');
  await second.exits(null);
  await startReceiver();
  const last = shell(run);
  await last.logs(/"state":"live"/);
  const accounts = memory.ledger.accounts();
  await addOrders({ e: 100 });
  await pay('refunded', 'e', 100n);
  for (const [paid, step] of [
    [1, { key: 'part', of: 'refunded', amount: 40n }],
    [0, { key: 'rest', of: 'refunded' }],
    [1, { key: 'failed', of: 'part', reinstate: true }],
    [0, { key: 'again', of: 'refunded' }],
  ] as const) {
    const receipt = await accounts.reverse(step);
    await until('the link is stored', async () => (await sql(`SELECT 1 FROM links WHERE position = ${receipt.offset}`)) !== '[]');
    assert.equal(await sql("SELECT paid FROM orders WHERE id = 'e'"), `[(${paid},)]`);
  }
  await last.stop();
  assert.equal(await sql("SELECT sum(paid) FROM orders WHERE id LIKE 'kill-%'"), '[(150,)]');
  assert.equal(await sql('SELECT order_id, cents FROM review'), "[('a', '500'), ('b', '1')]");

  const [secret = ''] = (await readFile(join(cwd, 'orders.secret'), 'utf8')).split('\n');
  for (const forged of [{ ageMs: 600_000 }, { ageMs: -600_000 }, { id: 'other' }]) assert.equal(await post(secret, forged), 401);
  assert.equal(await post(secret), 204);

  // Each scoped merchant gets its own leg of a split payment, under one id. A reversal may overtake its payment.
  const deliver = async (id: string, to: string, more: object): Promise<void> => {
    const data = { partition: 1, legs: [{ from: 'buyer', to, amount: '5' }], balances: { [to]: '5' }, tags: { order: id }, ...more };
    assert.equal(await post(secret, { id, signedId: id, data }), 204);
  };
  for (const merchant of ['merchants:7', 'merchants:8']) {
    await addOrders({ split: 5, late: 5 }, merchant);
    await deliver('split', merchant, { offset: 900 });
    await deliver('reversal', merchant, { offset: 902, legs: [], reverses: [{ offset: 901 }] });
    await deliver('late', merchant, { offset: 901 });
  }
  assert.equal(await sql('SELECT id, sum(paid) FROM orders WHERE cents = 5 GROUP BY id'), "[('late', 0), ('split', 2)]");
});
