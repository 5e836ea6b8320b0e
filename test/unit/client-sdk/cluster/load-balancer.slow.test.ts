// One load-balancer address is enough for a client, whatever the nodes advertise.
import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { describe, type TestContext, test } from 'node:test';
import { type ConnectOptions, Ledgerline } from '@ledgerline/client';
import { parseTarget } from '#client-sdk/dist/src/cluster/url.js';
import { FakeCluster } from '../../../support/fake-server.ts';
import { roundRobin, startLoadBalancer } from '../../../support/load-balancer.ts';
import { failureOf } from '../../../support/sdk-world.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';

const PAYMENT = { type: 'pay.v1', data: 'x' };

/** Three nodes that advertise closed ports. The leader is the last one that round robin reaches. */
async function hiddenCluster(t: TestContext) {
  const cluster = await FakeCluster.start(3);
  t.after(() => cluster.stop());
  cluster.advertise = (id) => `127.0.0.1:${id.slice(1)}`;
  cluster.elect('n3');
  return { cluster, addresses: [...cluster.nodes.values()].map(({ address }) => address) };
}

async function connected(t: TestContext, url: string, options: ConnectOptions = {}): Promise<Ledgerline> {
  const ledger = await Ledgerline.connect(url, { defaultDeadlineMs: 60_000, ...options });
  t.after(() => ledger.close());
  return ledger;
}

/** Accepts connections and never answers. */
async function blackHole(t: TestContext) {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, sockets };
}

for (const layer of [4, 7] as const) {
  describe(`behind a layer ${layer} load balancer`, () => {
    test('submits follow the leader across a failover and a restart of the balancer', async (t) => {
      const { cluster, addresses } = await hiddenCluster(t);
      const balancer = await startLoadBalancer(t, roundRobin(addresses), layer);
      const ledger = await connected(t, balancer.url);
      assert.equal((await ledger.submit(PAYMENT)).offset, 1);
      cluster.node('n3').stop();
      cluster.elect('n2');
      assert.equal((await ledger.submit(PAYMENT)).offset, 2);
      balancer.reset();
      cluster.elect('n1');
      assert.equal((await ledger.submit(PAYMENT)).offset, 3);
      assert.equal(await ledger.committedOffset(), 3);
    });

    test('status lists every node, and a call for one node is answered by that node', async (t) => {
      const { cluster, addresses } = await hiddenCluster(t);
      const ledger = await connected(t, (await startLoadBalancer(t, roundRobin(addresses), layer)).url);
      for (let count = 0; count < 3; count++) await ledger.submit(PAYMENT);
      cluster.node('n1').appliedMax = 1;
      cluster.node('n2').appliedMax = 2;
      const [partition] = (await ledger.status()).partitions;
      assert.deepEqual(
        partition?.nodes.map(({ id, role, applied }) => `${id} ${role} ${applied}`),
        ['n1 follower 1', 'n2 follower 2', 'n3 leader 3'],
      );
      assert.deepEqual(await Promise.all(['n1', 'n2', 'n3'].map((node) => ledger.committedOffset({ node }))), [1, 2, 3]);
      const offsets: number[] = [];
      for await (const { offset } of ledger.tail({ from: 1, to: 3, node: 'n3' })) offsets.push(offset);
      assert.deepEqual(offsets, [1, 2, 3]);
    });
  });
}

test('more concurrent calls than one connection carries all reach the leader', async (t) => {
  const { addresses } = await hiddenCluster(t);
  const ledger = await connected(t, (await startLoadBalancer(t, roundRobin(addresses))).url);
  assert.deepEqual(await Promise.all(Array.from({ length: 150 }, () => ledger.committedOffset())), Array(150).fill(0));
});

test('advertised addresses that drop packets, and a backend that hangs, only delay the first submit', async (t) => {
  const { cluster, addresses } = await hiddenCluster(t);
  const { address } = await blackHole(t);
  cluster.advertise = () => address;
  const ledger = await connected(t, (await startLoadBalancer(t, roundRobin(addresses.flatMap((node) => [node, address])))).url);
  assert.equal((await ledger.submit(PAYMENT)).offset, 1);
});

test('all nodes may advertise the address of the balancer', async (t) => {
  const { cluster, addresses } = await hiddenCluster(t);
  const balancer = await startLoadBalancer(t, roundRobin(addresses));
  cluster.advertise = () => balancer.address;
  assert.equal((await (await connected(t, balancer.url)).submit(PAYMENT)).offset, 1);
});

test('a balancer that never reaches the leader is named as the cause, and is not flooded', async (t) => {
  useSteadyTime(t);
  const { addresses } = await hiddenCluster(t);
  const balancer = await startLoadBalancer(t, roundRobin(addresses.slice(0, 2)));
  const ledger = await connected(t, balancer.url);
  const startedAt = performance.now();
  const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 1_500 }));
  assert.deepEqual([error.code, error.outcome], ['UNREACHABLE', 'none']);
  assert.match(`${error.message}: ${error.hint}`, /^n3 leads, but cannot be reached.*load balancer/);
  assert.ok(balancer.accepted() <= 70 + (8 * (performance.now() - startedAt)) / 1000, `${balancer.accepted()} connections`);
});

describe('onlyGivenAddresses', () => {
  for (const [how, query, options, isDialed] of [
    ['as an option', '', { onlyGivenAddresses: true }, false],
    ['in the URL', '?onlyGivenAddresses=true', {}, false],
    ['unless it is off', '?onlyGivenAddresses=false', {}, true],
  ] as const) {
    test(`keeps the client away from advertised addresses ${how}`, async (t) => {
      const { cluster, addresses } = await hiddenCluster(t);
      const forbidden = await startLoadBalancer(t, () => cluster.node('n3').address);
      cluster.advertise = (id, address) => (id === 'n3' ? forbidden.address : address);
      const ledger = await connected(t, `${(await startLoadBalancer(t, roundRobin(addresses))).url}${query}`, options);
      await ledger.submit(PAYMENT);
      await ledger.status();
      await ledger.committedOffset({ node: 'n3' });
      assert.equal(forbidden.accepted() > 0, isDialed);
    });
  }

  test('names a leader that none of the addresses leads to', async (t) => {
    useSteadyTime(t);
    const { cluster } = await hiddenCluster(t);
    cluster.advertise = (_, address) => address;
    const ledger = await connected(t, `ledgerline://${cluster.node('n1').address}?onlyGivenAddresses=true`);
    assert.match((await failureOf(ledger.submit(PAYMENT, { deadlineMs: 700 }))).message, /^n3 leads, but cannot be reached/);
    assert.equal(cluster.node('n3').hellos, 0);
  });

  test('is the only parameter of the URL, and is true or false', () => {
    assert.deepEqual(parseTarget('ledgerline://a:1,b:2/?onlyGivenAddresses=true'), { addresses: ['a:1', 'b:2'], onlyGivenAddresses: true });
    for (const query of ['onlyGivenAddresses', 'onlyGivenAddresses=yes', 'password=secret'])
      assert.throws(() => parseTarget(`ledgerline://a:1?${query}`), { code: 'INVALID', message: /^(?!.*secret).*onlyGivenAddresses=true/ });
    assert.throws(() => parseTarget('ledgerline://a:1', { onlyGivenAddresses: 'true' as never }), { code: 'INVALID' });
  });
});

for (const step of [0, 1, 2]) {
  test(`every record of a DNS name is dialled, if each lookup rotates them by ${step}`, async (t) => {
    const { cluster, addresses } = await hiddenCluster(t);
    const records = addresses.map((_, at) => ({ address: `127.0.0.${at + 1}`, family: 4 }));
    let port = 0;
    for (const [at, { address: host }] of records.entries())
      port = Number(new URL((await startLoadBalancer(t, () => addresses[at] ?? '', 4, { host, port })).url).port);
    t.mock.method(dns.promises, 'lookup', async () => {
      records.push(...records.splice(0, step));
      return [...records];
    });
    const ledger = await connected(t, `ledgerline://ledger.test:${port}?onlyGivenAddresses=true`);
    for (const [at, leader] of ['n2', 'n3', 'n1'].entries()) {
      cluster.elect(leader);
      assert.equal((await ledger.submit(PAYMENT)).offset, at + 1);
    }
  });
}
