// Real nodes with TLS and several partitions behind one load-balancer address, for the SDK and the commands.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { roundRobin, startLoadBalancer } from '../../support/load-balancer.ts';
import { Page } from '../../support/page.ts';
import { commandInProcess, READY_MS, until } from '../../support/processes.ts';

const PARTITIONS = [1, 2, 3];

test('one address serves every call and command, also across a failover', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-test-'));
  const cluster = await DevCluster.start({ directory, nodes: 3, partitions: PARTITIONS.length, basePort: 0, isTls: true });
  t.after(async () => {
    await cluster.stop('SIGKILL');
    await rm(directory, { recursive: true, force: true });
  });
  const { url, address } = await startLoadBalancer(t, roundRobin(cluster.nodes().map(({ client }) => client)));
  const { tls = assert.fail() } = cluster.connectTls;
  await using ledger = await Ledgerline.connect(url, { tls, onlyGivenAddresses: true, deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const flags = ['--tls-ca', tls.ca, '--tls-certificate', tls.certificate, '--tls-key', tls.key];
  const run = (...args: string[]) => commandInProcess([...args, '--only-given-addresses', ...flags], { url });

  const everyCall = async (round: number, node: string): Promise<void> => {
    for (const partition of PARTITIONS) {
      const key = `pay-${round}`;
      const { offset } = await ledger.submit({ type: 'pay.v1', key, partition, deltas: [{ put: 'a', value: key }] });
      assert.deepEqual(await ledger.resolve({ named: key }, { partition }), { kind: 'committed', offset });
      assert.equal((await ledger.lookup({ named: key }, { partition })).kind, 'committed');
      const { value } = await ledger.transact({ type: 'read.v1', partition }, (decision) => decision.text('a'));
      assert.equal(value, key);
      const offsets: number[] = [];
      for await (const one of ledger.tail({ partition, from: offset, to: offset, node })) offsets.push(one.offset);
      assert.deepEqual(offsets, [offset]);
    }
  };

  await everyCall(1, 'n2');
  for (const command of [
    'status --check',
    'doctor',
    'can-stop n1',
    'members list',
    'snapshot list --partition 1',
    'state get a --partition 1',
    'submit x --partition 1',
  ])
    await until(`${command} succeeds`, async () => (await run(...command.split(' '))).code === 0);

  const page = new Page('deploy/README.md#load-balancers');
  const [, ...words] = page.next('ledgerline status').replace('ledger.example.com:7401', address).replaceAll("'", '').split(' ');
  assert.equal((await commandInProcess([...words, ...flags])).code, 0);
  page.end();

  assert.equal((await run('snapshot', 'now', '--partition', '1')).code, 0);
  const backup = await run('backup', 'save', join(directory, 'backup'));
  assert.equal(backup.code, 0, backup.err);

  const leader = (await ledger.status()).partitions[0]?.leader ?? '';
  await cluster.kill(leader);
  await everyCall(2, leader === 'n1' ? 'n2' : 'n1');
  // On a busy machine, one slow response of the two remaining nodes looks like a lost quorum.
  await until('status reports a quorum without the killed node', async () => {
    const { code, out } = await run('status', '--check');
    assert.notEqual(code, 0);
    return code === 1 && out.includes(`! ${leader}: unreachable`);
  });
});
