// What a webhook shares with a mirror: the metrics and probes of `--listen`, the progress bar, outages and signals.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { after, before, describe, test } from 'node:test';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, startCommand, until } from '../../support/processes.ts';
import { Instance, memoryWebhook, urlOf } from './instances.ts';

const ON_A_TERMINAL = [process.execPath, '--import', 'data:text/javascript,process.stderr.isTTY=true'];

/** The status and the body, or `''` if the port is closed. */
function get(port: number | string, path: string): Promise<string> {
  return fetch(`http://127.0.0.1:${port}${path}`).then(
    async (response) => `${response.status} ${await response.text()}`,
    () => '',
  );
}

function shows(port: number | string, path: string, text: string): Promise<void> {
  return until(`${path} has ${text}`, async () => (await get(port, path)).includes(text));
}

describe('a feed', { skip: needs('PostgreSQL') }, () => {
  const cleanups = new Cleanups();
  let postgres: TestPostgres;
  before(async () => {
    postgres = await TestPostgres.start(cleanups);
  });
  after(() => cleanups.run());

  test('reports each state in its probes and metrics', async (context) => {
    const { receiver, run, spawn, note } = await memoryWebhook(context, 'probed', urlOf(postgres));
    const held: ServerResponse[] = [];
    receiver.respond = (response) => held.push(response);
    await Promise.all([note(), note()]);
    const active = spawn('--listen 0');
    const [, port = ''] = await active.logs(/"feed":"webhook\/probed","event":"feed-listening","port":(\d+)/);
    const gauge = (name: string, value: number) => `ledgerline_feed_${name}{partition="1",feed="webhook/probed"} ${value}\n`;
    const isActive = (value: number) => `ledgerline_feed_active{feed="webhook/probed"} ${value}\n`;

    await receiver.receives(1);
    await shows(port, '/readyz', '200 ok');
    for (const text of [isActive(1), gauge('offset', 0), gauge('lag_transactions', 2)]) await shows(port, '/metrics', text);
    const metrics = (await get(port, '/metrics')).slice('200 '.length);
    assert.ok(Number(/^ledgerline_feed_lag_seconds\S* (.*)/m.exec(metrics)?.[1]) > 0);
    await context.test('promtool accepts the metrics', { skip: needs('promtool') }, () => {
      execFileSync('promtool', ['check', 'metrics'], { input: metrics });
    });

    receiver.respond = (response) => response.writeHead(500).end();
    for (const response of held) response.writeHead(500).end();
    await shows(port, '/readyz', '503 retrying');
    assert.equal(await get(port, '/livez'), '200 ok\n');
    await shows(port, '/metrics', isActive(0));
    assert.match(await get(port, '/metrics'), /^ledgerline_feed_failures_total\S* [1-9]/m);

    receiver.respond = (response) => response.end();
    for (const text of [isActive(1), gauge('offset', 2), gauge('lag_transactions', 0), gauge('lag_seconds', 0)])
      await shows(port, '/metrics', text);
    await active.logs(/"state":"live"/);
    await shows(port, '/readyz', '200 ok');

    // A lock on the records keeps the second instance in its startup.
    const [other = 0] = await freePorts(1);
    const locker = await postgres.pool().connect();
    await locker.query(`BEGIN; SELECT FROM ledgerline_webhooks.ledgerline_records WHERE key = 'webhook/probed/definition' FOR UPDATE`);
    const standby = run(`--listen 127.0.0.1:${other}`);
    await shows(other, '/readyz', '503 starting').finally(() => locker.release(true));
    await shows(other, '/readyz', '200 ok');
    await shows(other, '/metrics', gauge('offset', 2));
    await active.stop();
    await shows(other, '/metrics', isActive(1));

    await postgres.crash();
    await shows(other, '/readyz', '503 retrying');
    assert.equal(await get(other, '/livez'), '200 ok\n');
    assert.doesNotMatch(await get(other, '/metrics'), /^ledgerline_feed_(offset|lag)|^500/m);
    await standby.stop();
    assert.equal(await get(other, '/livez'), '');
    await postgres.restart();
  });

  test('is ready but not active as a standby, and only while it reaches the cluster', async (context) => {
    const { memory, receiver, run, spawn, note } = await memoryWebhook(context, 'standby', urlOf(postgres));
    const active = run();
    await receiver.receives(await note());
    const standby = spawn('--listen 0');
    const [, port = ''] = await standby.logs(/"port":(\d+)[\s\S]*"state":"waiting"/);
    assert.equal(await get(port, '/readyz'), '200 ok\n');
    assert.match(await get(port, '/metrics'), /^ledgerline_feed_active\S* 0$/m);
    await memory.close();
    await shows(port, '/readyz', '503 retrying');
    assert.equal(await get(port, '/livez'), '200 ok\n');
    await Promise.all([standby.stop(), active.stop()]);
  });

  test('waits out an outage at startup with --listen, and survives SIGHUP', async (context) => {
    const { spawn, env } = await memoryWebhook(context, 'early', urlOf(postgres));
    await postgres.crash();
    const feeds = [spawn('--listen 0'), Instance.of(context, startCommand(['mirror', 'run', '--listen', '0'], { env }))];
    for (const feed of feeds) {
      const [, port = ''] = await feed.logs(/"port":(\d+).*"feed-retrying".*cannot connect to PostgreSQL/s);
      feed.kill('SIGHUP');
      assert.deepEqual([await get(port, '/livez'), await get(port, '/readyz')], ['200 ok\n', '503 retrying\n']);
      assert.match(await get(port, '/metrics'), /^ledgerline_feed_active\S* 0$/m);
    }
    await Instance.inProcess(context, ['mirror', 'run', '--listen', '0', '--once'], env).exits(3);
    await postgres.restart();
    for (const feed of feeds) await feed.logs(/"state":"live"/);
    for (const feed of feeds) await feed.stop();
  });

  test('exits with 3 if the database fails while it reads its checkpoint', async (context) => {
    const { receiver, run, note, env } = await memoryWebhook(context, 'interrupted', urlOf(postgres));
    const mirror = (...flags: string[]) => Instance.inProcess(context, ['mirror', 'run', '--schema', 'interrupted', ...flags], env);
    const first = run();
    await receiver.receives(await note());
    await Promise.all([first.stop(), mirror('--once').exits(0)]);
    const pool = postgres.pool();
    const locker = await pool.connect();
    context.after(() => locker.release(true));
    await locker.query('BEGIN; LOCK interrupted.ledgerline_records, ledgerline_webhooks.ledgerline_records');
    const feeds = [run(), mirror()];
    await until('both exit', async () => {
      await pool.query('SELECT pg_terminate_backend(pid) FROM pg_locks WHERE NOT granted');
      return feeds.every(({ code }) => code !== undefined);
    });
    for (const feed of feeds) await feed.exits(3);
  });

  test('exits after a crash with a status that its unit restarts', async (context) => {
    const { spawn } = await memoryWebhook(context, 'crashed', urlOf(postgres));
    const unit = await readFile('deploy/systemd/ledgerline-feed@.service', 'utf8');
    assert.match(unit, /^Restart=always\nRestartPreventExitStatus=1 2$/m);
    for (const crash of ['throw Error("planted")', 'Promise.reject(Error("planted"))']) {
      const instance = spawn('', [process.execPath, '--import', `data:text/javascript,process.on("SIGUSR2",()=>{${crash}})`]);
      await instance.logs(/"state":"(?:live|waiting)"/);
      instance.kill('SIGUSR2');
      await instance.exits(70, /Error: planted\n +at /);
    }
  });

  test('writes nothing if its port is busy', async (context) => {
    const { receiver, run, move } = await memoryWebhook(context, 'busy', urlOf(postgres));
    await run(`--listen ${new URL(receiver.url).port}`).exits(3, /LISTEN: .*\n.*choose another address with --listen/);
    await run('--listen nowhere').exits(2, /--listen: 'nowhere' is not HOST:PORT/);
    assert.match((await move('--offset 1')).err, /has no checkpoint/);
  });

  test('shows a bar on a terminal while it catches up, and at SIGTERM completes the request in flight', async (context) => {
    const { receiver, run, spawn, note } = await memoryWebhook(context, 'terminal', urlOf(postgres));
    const held: ServerResponse[] = [];
    receiver.respond = (response, { event }) => (event.data.offset === 2 ? held.push(response) : response.end());
    await Promise.all([note(), note(), note(), note()]);
    const instance = spawn('', ON_A_TERMINAL);
    await instance.logs(/catching up .* 25% \| 1\/4 transactions/);
    await receiver.receives(2);
    instance.kill('SIGTERM');
    await instance.logs(/"event":"feed-stopping"/);
    for (const response of held) response.end();
    await instance.exits(0);
    assert.ok(instance.err.includes('\x1b[?25h'), 'the cursor is shown again');
    const next = run();
    await receiver.receives(4);
    await next.stop();
    assert.deepEqual(receiver.offsets, [1, 2, 3, 4]);
  });
});
