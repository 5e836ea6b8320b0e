// `activity()` on a real cluster with TLS: the certificates of clients, elections, and a node that is down.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { READY_MS, startCluster, until } from '../../support/processes.ts';

test('activity() reports the certificates of clients and a failover, and omits a node that is down', async (t) => {
  const cluster = await startCluster(t, { isTls: true });
  await using ledger = await Ledgerline.connect(cluster.url, { name: 'console', deadlineMs: READY_MS, ...cluster.connectTls });
  const leadersWhen = async (count: number) => {
    let nodes = (await ledger.activity()).nodes;
    const leaders = () => nodes.filter(({ roleChanges }) => roleChanges.at(-1)?.role === 'leader');
    await until(`${count} nodes respond, and one leads`, async () => {
      ({ nodes } = await ledger.activity());
      return nodes.length === count && leaders().length === 1;
    });
    return { ids: nodes.map(({ id }) => id), leader: leaders()[0] ?? assert.fail() };
  };

  const before = await leadersWhen(3);
  assert.deepEqual(before.ids, ['n1', 'n2', 'n3']);
  const { who, role, certificateExpiresAt } = before.leader.clients.find(({ name }) => name === 'console') ?? assert.fail();
  const tls = cluster.connectTls.tls ?? assert.fail();
  const expiries = [tls.certificate, tls.ca].map((file) => new X509Certificate(readFileSync(String(file))).validTo);
  assert.deepEqual([who, role, certificateExpiresAt], ['operator', 'admin', Math.min(...expiries.map(Date.parse))]);

  await cluster.kill(before.leader.id);
  const { ids, leader } = await leadersWhen(2);
  assert.ok(!ids.includes(before.leader.id));
  assert.ok((leader.roleChanges.at(-1)?.term ?? 0) > (before.leader.roleChanges.at(-1)?.term ?? 0));
  assert.ok(leader.roleChanges.some((change) => change.role === 'candidate'));
});
