// What an operator sees of a node on which every asynchronous file system call hangs, with and without a quorum.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { Alerts, metricsAddress } from '../../support/alerts.ts';
import { commandInProcess, makeLeader, startCluster, temporaryDirectory, timeoutSignal, until } from '../../support/processes.ts';

/** On SIGUSR2, every thread of libuv's pool blocks in `open` until the pipe has a writer. */
const BLOCK_THREADS = `process.on('SIGUSR2', () => {
  for (let thread = 0; thread < 128; thread++) require('node:fs').open(__dirname + '/pipe', 'r', () => {});
});`;

test('a node with a hung disk answers the commands and scrapes, which report it until it recovers', async (context) => {
  const directory = await temporaryDirectory(context);
  const [pipe, preload] = [join(directory, 'pipe'), join(directory, 'block.cjs')];
  execFileSync('mkfifo', [pipe]);
  await writeFile(preload, BLOCK_THREADS);
  const cluster = await startCluster(context, { hasMetrics: true, env: { NODE_OPTIONS: `--require ${preload}`, UV_USE_IO_URING: '0' } });
  await makeLeader(cluster, 'n1');
  const run = (...args: string[]) => commandInProcess(args, { url: cluster.url });
  const expectOutput = async (args: string[], code: number, pattern: RegExp) => {
    let last = '';
    await until(`${args.join(' ')} prints ${pattern}`, async () => {
      const result = await run(...args);
      last = JSON.stringify(result);
      return result.code === code && pattern.test(result.out);
    }).catch((error: unknown) => assert.fail(`${error}: ${last}`));
  };
  const address = await metricsAddress(cluster, 'n3');
  const get = async (path: string) => (await fetch(`http://${address}${path}`, { signal: timeoutSignal() })).text();

  process.kill(cluster.nodes().find(({ id }) => id === 'n3')?.pid ?? assert.fail(), 'SIGUSR2');
  await using ledger = await Ledgerline.connect(cluster.url);
  await until('n3 is not caught up', async () => {
    await ledger.submit({ type: 'order.v1', data: 'order' });
    return (await get('/caught-up')) === 'this node cannot serve partition 1: stalled-disk\n';
  });
  await expectOutput(['can-stop', 'n2'], 1, /n3 has a stalled disk/);
  await expectOutput(['can-stop', 'n3'], 0, /n3 can be stopped/);
  await expectOutput(['status', '--check'], 1, /^! n3 has a stalled disk/m);
  await expectOutput(['doctor'], 1, /FAIL +fitness +n3 has a stalled disk/);
  await new Alerts(cluster).fire(context, 'LedgerlineNodeUnfit');

  for (const id of ['n1', 'n2']) await cluster.kill(id);
  await expectOutput(['status'], 4, /^! n3 has a stalled disk/m);
  await expectOutput(['doctor'], 1, /FAIL +fitness +n3 has a stalled disk/);
  assert.match(await get('/metrics'), /^ledgerline_unfit_seconds{partition="1",reason="stalled-disk"/m);
  assert.equal(await get('/livez'), 'ok\n');

  const writer = await open(pipe, 'r+');
  context.after(() => writer.close());
  for (const id of ['n1', 'n2']) cluster.startNode(id);
  await expectOutput(['status', '--check'], 0, /LEADER/);
  await until('n3 is caught up', async () => (await get('/caught-up')) === 'ok\n');
});
