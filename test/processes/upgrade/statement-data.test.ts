// Nodes and gateways of 0.8.0 cannot return the data of statement lines. They must fail such a read, and no other.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { collect, openUnlimited } from '../../support/account-journal.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { needs } from '../../support/prerequisites.ts';
import { leaderOf, MAIN, READY_MS, ready, startCluster } from '../../support/processes.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const PATH = '/v1/accounts/ann/statement';
const ORDERS = [undefined, 'effectiveAt'] as const;

test('a statement with data fails until one node is upgraded, and on a gateway of the last release', {
  skip: needs('the release history'),
}, async (context) => {
  const released = await releasedVersion(LAST_RELEASE);
  const programs = new Map<string, string>();
  const cluster = await startCluster(context, { program: (id) => programs.get(id) ?? released.main });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const accounts = ledger.accounts();
  await openUnlimited(accounts, ['ann', 'bank']);
  const pay = (key: string) => accounts.transfer({ key, from: 'bank', to: 'ann', amount: 1n, data: key });
  const gatewayOf = async (program: string) => new HttpClient((await startGateway(context, cluster, { program })).http);
  const [gateway, oldGateway] = await Promise.all([gatewayOf(MAIN), gatewayOf(released.main)]);
  await pay('first');

  for (const by of ORDERS)
    await assert.rejects(collect(accounts.statement('ann', { by, withData: true })), { code: 'VERSION_SKEW', message: /0\.9\.0/ });
  for (const format of ['json', 'csv'])
    assert.equal((await gateway.get(`${PATH}?withData=true&format=${format}`)).json.code, 'VERSION_SKEW');
  await pay('second');
  assert.equal((await collect(accounts.statement('ann', { withData: false }))).length, 2);
  assert.equal(Object((await gateway.get(PATH)).json).items.length, 2);

  const leader = await leaderOf(cluster);
  const upgraded = cluster.ids().find((id) => id !== leader) ?? assert.fail();
  programs.set(upgraded, MAIN);
  await cluster.kill(upgraded, 'SIGTERM');
  cluster.startNode(upgraded);
  await ready(cluster, { everyNode: true });
  for (const by of ORDERS) {
    const lines = await collect(accounts.statement('ann', { by, withData: true }));
    assert.deepEqual(
      lines.map(({ data }) => String(data)),
      ['first', 'second'],
    );
  }
  const { items, next } = Object((await gateway.get(`${PATH}?withData=true&limit=1`)).json);
  assert.equal(items[0].data, 'first');
  for (const query of ['withData=true', 'withData=true&format=csv', `cursor=${next}`]) {
    const { status, json } = await oldGateway.get(`${PATH}?${query}`);
    assert.deepEqual([status, json.code], [400, 'INVALID'], query);
    assert.match(String(json.detail), /withData/);
  }
});
