// The pause of real nodes, as commands, gateways and the last release without it see it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster, type DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { collect } from '../../support/account-journal.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, commandsOf, ready, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const PAUSED = /paused after a restore/;
const FUND = { from: 'bank', to: 'ann', amount: 10n };

async function worldOf(context: TestContext) {
  const cleanups = new Cleanups();
  context.after(() => cleanups.run());
  const source = await startCluster(cleanups, { nodes: 1, partitions: 2 });
  await using ledger = await Ledgerline.connect(source.url);
  await ledger.accounts().open([
    { id: 'bank', asset: 'EUR/2', min: null },
    { id: 'ann', asset: 'EUR/2' },
  ]);
  await ledger.accounts().grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['ann'] });
  assert.deepEqual(await commandsOf(source).json('resume'), { resumed: [] });
  assert.equal(await ledger.committedOffset(), 2);
  /** Only n1 is a recovery. */
  const restore = async (from: DevCluster, options: Partial<DevClusterOptions> = {}): Promise<DevCluster> => {
    const directory = await temporaryDirectory(cleanups);
    const backup = join(directory, 'backup');
    await commandsOf(from).json('backup', 'save', backup);
    await from.stop();
    const cluster = await DevCluster.prepare({
      directory: join(directory, 'nodes'),
      nodes: 1,
      partitions: 2,
      basePort: 0,
      onUnexpectedExit() {},
      ...options,
    });
    cleanups.after(() => cluster.stop('SIGKILL'));
    for (const id of cluster.ids()) {
      const { code, err } = await commandInProcess([
        'restore',
        backup,
        '--config',
        cluster.configFile(id),
        id === 'n1' ? '--replace' : '--drill',
      ]);
      assert.equal(code, 0, err);
    }
    return cluster;
  };
  return { cleanups, source, restore };
}

async function started(cluster: DevCluster): Promise<DevCluster> {
  cluster.startNode('n1');
  await ready(cluster);
  return cluster;
}

test('commands and gateways show the pause, and every restore needs its own resume', async (context) => {
  const { cleanups, source, restore } = await worldOf(context);
  const cluster = await started(await restore(source));
  const { run, json } = commandsOf(cluster);
  const status = await run('status', '--check');
  assert.deepEqual([status.code, (await run('health')).code], [1, 0]);
  assert.match(status.out, PAUSED);
  assert.match((await run('doctor')).out, PAUSED);
  assert.match((await run('submit', 'x', '--key', 'k', '--timeout', '2s')).err, PAUSED);
  await json('submit', 'x', '--key', 'k', '--reconcile');
  for (const [args, expected, detail] of [
    [['--timeout', '2s'], [503, 'OVERLOADED', null], PAUSED],
    [['--reconcile'], [409, 'WOULD_DECLINE', null], /INSUFFICIENT_FUNDS/],
  ] as const) {
    const { http, stop } = await startGateway(cleanups, cluster, { args });
    await until('the gateway is ready', async () => (await fetch(`${http}/readyz`)).ok);
    assert.match(await (await fetch(`${http}/v1/status`)).text(), /"paused":true/);
    const headers = { 'content-type': 'application/json', 'idempotency-key': 'early' };
    const response = await fetch(`${http}/v1/transfers`, { method: 'POST', headers, body: '{"from":"ann","to":"bank","amount":"1"}' });
    const problem = (await response.json()) as Record<string, unknown>;
    assert.deepEqual([response.status, problem.code, problem.reason], expected);
    assert.match(String(problem.detail), detail);
    await stop();
  }
  assert.deepEqual(Object(await json('resume', '--force')).resumed, [1, 2]);
  assert.equal((await run('status', '--check')).code, 0);
  await cluster.kill('n1');
  await started(cluster);
  await json('submit', 'y', '--partition', '2');
  const second = await started(await restore(cluster));
  assert.match((await commandsOf(second).run('status')).out, PAUSED);
  const mixed = await restore(second, { nodes: 2 });
  for (const id of mixed.ids()) mixed.startNode(id);
  await until('the nodes report why they wait', async () =>
    /has another kind of restore/.test((await commandsOf(mixed).run('status', '--timeout', '1s')).err),
  );
});

test('the clients of the last release wait for a paused cluster', { skip: needs('the release history') }, async (context) => {
  const old = await releasedVersion(LAST_RELEASE);
  const { source, restore } = await worldOf(context);
  const cluster = await restore(source);
  await started(cluster);
  await using ledger = await old.Ledgerline.connect(cluster.url, { defaultDeadlineMs: 2_000 });
  await using scoped = await old.Ledgerline.connect(cluster.url, {
    defaultDeadlineMs: 2_000,
    onBehalfOf: { name: 'shop', role: 'scoped' },
  });
  const waiting = ledger.accounts().transfer({ ...FUND, key: 'a' }, { deadlineMs: 120_000 });
  const tailed = collect(scoped.tail({ from: 1, to: 1 }));
  const calls = [ledger.accounts().transfer({ ...FUND, key: 'b' }), ledger.resolve('c'), scoped.accounts().get('ann'), scoped.get(1)];
  await Promise.all(calls.map((call) => assert.rejects(call, { code: 'OVERLOADED', message: PAUSED })));
  await commandsOf(cluster).json('resume', '--force');
  assert.deepEqual([(await waiting).duplicate, (await tailed).length], [false, 1]);
});
