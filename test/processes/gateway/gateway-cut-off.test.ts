// A gateway that loses its cluster ends its streams and fails requests early. One with current data does not.
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { FaultyLink } from '../../support/faulty-link.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { leaderOf, SETTLE_MS, startCluster, until } from '../../support/processes.ts';

/** The time within which a gateway that has lost the cluster ends its streams. */
const BOUND_MS = 15_000;

/** The gateway reaches each node through a link. Its `--timeout` outlasts the test, so it cannot explain a failure. */
async function start(t: TestContext, nodes: number) {
  const cluster = await startCluster(t, { nodes });
  const links = new Map<string, FaultyLink>();
  for (const { id, client } of cluster.nodes()) links.set(id, await FaultyLink.to(t, Number(client.split(':')[1])));
  const addresses = [...links.values()].map(({ port }) => `127.0.0.1:${port}`);
  const gateway = await startGateway(t, `ledgerline://${addresses.join()}`, { args: ['--only-given-addresses', '--timeout', '10m'] });
  const http = new HttpClient(gateway.http);
  const write = (key: string) => http.post('/v1/transactions', { type: key, data: '' }, { 'idempotency-key': key });
  const { response, ended } = await http.open('/v1/log/events');
  let text = '';
  response.on('data', (chunk: string) => {
    text += chunk;
  });
  const delivers = (type: string) => until(`the stream delivers ${type}`, () => text.includes(`"type":"${type}"`));
  await write('before');
  await delivers('before');
  return { cluster, links, gateway, http, write, ended, delivers };
}

async function checkCutOff({ gateway, http, write, ended }: Awaited<ReturnType<typeof start>>, heal: () => void): Promise<void> {
  assert.match(await ended, /event: problem\ndata: .*"status":503.*"code":"UNAVAILABLE".*\n\n$/);
  const { status, json, headers } = await write('during');
  assert.deepEqual([status >= 503, json.outcome, headers.connection], [true, 'unknown', 'close']);
  assert.ok((await http.get('/v1/log/events')).status >= 503);
  assert.equal((await http.get('/v1/status')).status, 200);
  heal();
  await until('the gateway reaches the leader', () => gateway.log().includes('"partition-reachable"'));
  const repeated = await write('during');
  assert.deepEqual([repeated.status, repeated.json.offset, repeated.headers.connection], [200, 2, 'keep-alive']);
}

describe('a gateway', { concurrency: 2, timeout: 3 * SETTLE_MS }, () => {
  for (const fault of ['refused', 'dropped'] as const)
    test(`ends streams and fails requests early while its connections are ${fault}`, async (t) => {
      const site = await start(t, 1);
      const [heal = assert.fail] = [...site.links.values()].map((link) => link.cut(fault));
      await checkCutOff(site, heal);
    });

  test('ends streams and fails requests early while it reaches only an isolated node', async (t) => {
    const site = await start(t, 3);
    const others = site.cluster.ids().slice(1);
    for (const id of others) site.cluster.pause(id);
    await checkCutOff(site, () => {
      for (const id of others) site.cluster.resume(id);
    });
  });

  test('keeps a stream through an election and an idle log', async (t) => {
    const { cluster, write, delivers } = await start(t, 3);
    await cluster.kill(await leaderOf(cluster));
    await sleep(BOUND_MS);
    await write('after');
    await delivers('after');
  });

  test('keeps a stream while it reaches a current follower', async (t) => {
    const { cluster, links, delivers } = await start(t, 3);
    links.get(await leaderOf(cluster))?.cut('dropped');
    await sleep(BOUND_MS);
    await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: SETTLE_MS, defaultDeadlineMs: SETTLE_MS });
    await ledger.submit({ type: 'after', data: '' });
    await delivers('after');
  });
});
