// `ledgerline publish` with a stream that has three replicas.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, test } from 'node:test';
import { startNats } from '../../support/brokers/nats.ts';
import { startNatsCluster } from '../../support/brokers/nats-cluster.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { type CleanupScope, until } from '../../support/processes.ts';
import { linkTo } from './nats-link.ts';
import { range, scopeOf, shopOf, twoDatabases } from './publishers.ts';

/** A proxy that passes the first `bytesMax` bytes from its clients, and the rest after `open`. */
async function startGate(scope: CleanupScope, address: string, bytesMax: number) {
  const opening = new AbortController();
  const opened = once(opening.signal, 'abort');
  let room = bytesMax;
  const gate = createServer({ noDelay: true }, async (client) => {
    const server = connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), noDelay: true });
    server.on('error', () => client.destroy()).pipe(client);
    try {
      for await (const chunk of client) {
        const passed = chunk.subarray(0, room);
        room -= passed.length;
        server.write(passed);
        if (room === 0) await opened;
        server.write(chunk.subarray(passed.length));
      }
    } catch {
      client.destroy();
    } finally {
      server.destroy();
    }
  });
  await once(gate.listen(0, '127.0.0.1'), 'listening');
  scope.after(async () => void gate.close());
  return { address: `127.0.0.1:${(gate.address() as AddressInfo).port}`, isHolding: () => room === 0, open: () => opening.abort() };
}

describe('a publisher to a cluster of NATS', { skip: needs('NATS', 'PostgreSQL'), concurrency: 2 }, () => {
  test('stores each event once although two instances have separate databases, and the leader is killed', async (context) => {
    const scope = scopeOf(context);
    const [broker, postgres] = [await startNatsCluster(scope), await TestPostgres.start(scope)];
    const databases = await twoDatabases(postgres);
    const shop = await shopOf(scope, { broker, databases }, { name: 'rivals' });
    const rivals = databases.map((database) => shop.start(`--database ${database}`));
    for (const rival of rivals) await rival.logs(/"state":"live"/);
    await shop.payments.during(async () => {
      await shop.stores(100);
      await (await broker.rolesOf('rivals')).leader.kill();
      await shop.payments.pay(20);
    });
    await broker.rolesOf('rivals');
    await shop.payments.during(shop.progresses);
    await shop.catchesUp('--database', databases[1]);
    await shop.checkComplete();
  });

  // Such a server still describes the stream, but refuses to read a message. That must fail the probe and end the
  // connection, and not count as the stream's refusal.
  test('leaves a server without a quorum for the next address', async (context) => {
    const scope = scopeOf(context);
    // The single server stands for the majority, from which the first address is cut off.
    const [cluster, majority] = [await startNatsCluster(scope), await startNats(scope)];
    await cluster.create('quorum');
    const destination = await majority.create('quorum');
    const [survivor = assert.fail()] = (await cluster.rolesOf('quorum')).followers;
    const link = () => linkTo(scope, 'quorum', [survivor.address, new URL(majority.url).host]);
    const [busy, idle] = [link(), link()];
    await Promise.all([busy.check(), idle.check()]);
    for (const server of cluster.servers) if (server !== survivor) await server.kill();
    const readMessage = () => cluster.callOnce('STREAM.MSG.GET.quorum', { seq: 1 }).catch(String);
    await until('the server reports that it has no quorum', async () => /unavailable/.test(String(await readMessage())));
    await assert.rejects(busy.send([1]), /unavailable|no leader/);
    assert.equal(await busy.send([1]), 1);
    assert.equal(await destination.count(), 1);
    await assert.rejects(idle.check(), /unavailable|no leader/);
    await idle.check();
  });

  // A restarted follower forgets the id of the previous message, and would skip every later one that expects it.
  test('leaves every message on a follower that restarts within a batch', async (context) => {
    const scope = scopeOf(context);
    const cluster = await startNatsCluster(scope);
    // A restarted server recovers only the ids within this window, which is in nanoseconds.
    const destination = await cluster.create('restart', { duplicate_window: 1e8 });
    const { leader, followers } = await cluster.rolesOf('restart');
    const [follower = assert.fail()] = followers;
    const gate = await startGate(scope, leader.address, 10_000);
    const { send } = linkTo(scope, 'restart', [gate.address]);
    const offsets = range(1, 200);
    let count = 0;
    const sendAll = until('every message is acknowledged', async () => {
      count += await send(offsets.slice(count)).catch(() => 0);
      return count === offsets.length;
    });
    const restart = async () => {
      await until('the follower has a part of the batch', async () => gate.isHolding() && (await follower.count('restart')) > 0);
      await follower.stop();
      await follower.start();
    };
    await Promise.all([sendAll, restart().finally(gate.open)]);
    for (const server of cluster.servers)
      await until(`${server.name} has every message`, async () => (await server.count('restart')) === offsets.length);
    assert.deepEqual(
      (await destination.read()).map(({ body }) => Number(body)),
      offsets,
    );
  });

  // The wait for a turn counts against the timeout of a batch, so thirty turns must fit into it.
  test('fails no batch when many partitions have a backlog', async (context) => {
    const scope = scopeOf(context);
    const cluster = await startNatsCluster(scope);
    const destination = await cluster.create('backlog');
    const { send } = linkTo(scope, 'backlog', [(await cluster.rolesOf('backlog')).leader.address]);
    const counts = await Promise.all(range(1, 64).map((partition) => send(range(1, 1_000), { partition })));
    assert.equal(
      await destination.count(),
      counts.reduce((sum, count) => sum + count),
    );
  });
});
