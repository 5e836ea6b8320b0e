// `ledgerline publish` through the faults of a cluster of three: one message at a time on NATS 2.9, and in atomic
// batches on a current NATS.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, test } from 'node:test';
import { startNatsCluster } from '../../support/brokers/nats-cluster.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { CURRENT_NATS, needs } from '../../support/prerequisites.ts';
import { type CleanupScope, until } from '../../support/processes.ts';
import { linkTo } from './nats-link.ts';
import { range, scopeOf, shopOf, twoDatabases } from './publishers.ts';

const VERSIONS = [
  { version: 'NATS 2.9', program: 'nats-server', settings: {}, skip: needs('NATS', 'PostgreSQL') },
  { version: 'a current NATS', program: CURRENT_NATS, settings: { allow_atomic: true }, skip: needs('a current NATS', 'PostgreSQL') },
];

describe('a publisher to three replicas', { concurrency: 2 }, () => {
  for (const { version, program, settings, skip } of VERSIONS) {
    test(`stores each event once through a leader change, a rolling restart and a frozen leader of ${version}`, {
      skip,
    }, async (context) => {
      const scope = scopeOf(context);
      const [broker, postgres] = [await startNatsCluster(scope, { program }), await TestPostgres.start(scope)];
      const destination = await broker.create('faults', settings);
      const shop = await shopOf(scope, { broker, databases: await twoDatabases(postgres) }, { name: 'faults', destination });
      const instance = shop.start();
      await shop.payments.during(async () => {
        await shop.progresses();
        await broker.stepDown('faults');
        await shop.progresses();
        for (const server of broker.servers) {
          await server.stop();
          await server.start();
          await broker.catchesUp('faults', server);
          await shop.progresses();
        }
        // This comes last, because a frozen replica of NATS 2.9 may never catch up, and a restart could elect it.
        const { leader } = await broker.rolesOf('faults');
        await broker.freeze(leader);
        await broker.rolesOf('faults').finally(() => leader.thaw());
        await shop.progresses();
      });
      const messages = await shop.checkComplete();
      const isAtomic = 'allow_atomic' in settings;
      assert.equal(
        messages.some(({ headers }) => 'Nats-Batch-Commit' in headers),
        isAtomic,
      );
      assert.equal(instance.err.match(/"publisher-stream-unbatched"/g)?.length, isAtomic ? undefined : 1);
      assert.doesNotMatch(instance.err, /publisher-stream-truncated/);
    });

    // A batch that the change interrupts must not wait for its timeout.
    test(`fails no batch when a stream of ${version} goes from one replica to three`, { skip }, async (context) => {
      const scope = scopeOf(context);
      const cluster = await startNatsCluster(scope, { program });
      const destination = await cluster.create('grown', { num_replicas: 1 });
      const proxy = await startProxy(scope, (await cluster.rolesOf('grown')).leader.address);
      const { send } = linkTo(scope, 'grown', [proxy.address]);
      await send([1]);
      proxy.holdNextWrite();
      const dropped = send([2]);
      const update = { name: 'grown', subjects: ['grown.>'], storage: 'file', num_replicas: 3 };
      // The batch can also meet the election. Only its timeout would be a pause.
      await Promise.all([
        dropped.catch((error) => assert.match(error.message, /leader|unavailable/)),
        cluster.callOnce('STREAM.UPDATE.grown', update),
      ]);
      await until('the event is stored', () => send([2]).then(Boolean, () => false));
      assert.equal(await destination.count(), 2);
    });

    test(`fails no batch whose message a leader of ${version} delays or drops`, { skip }, async (context) => {
      const scope = scopeOf(context);
      const cluster = await startNatsCluster(scope, { program });
      const destination = await cluster.create('dropped', settings);
      const { leader } = await cluster.rolesOf('dropped');
      const proxy = await startProxy(scope, leader.address);
      const { send } = linkTo(scope, 'dropped', [proxy.address]);
      await send([1]);
      proxy.holdNextWrite();
      const delayed = send([2]);
      await Promise.all([delayed, until('the leader is polled twice', () => proxy.counts.polls >= 2).finally(proxy.release)]);
      assert.equal(proxy.counts.writes, 1);
      proxy.holdNextWrite();
      await Promise.all([send([3]), cluster.stepDown('dropped')]);
      assert.deepEqual(
        (await destination.read()).map(({ body }) => Number(body)),
        range(1, 3),
      );
    });
  }
});

/** Holds a message back, as a leader does that is slow or loses its role. It counts the requests from then on. */
async function startProxy(scope: CleanupScope, address: string) {
  const counts = { writes: 0, polls: 0 };
  let isHolding = false;
  let release = () => {};
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: Number(address.split(':')[1]), noDelay: true });
    server.on('error', () => client.destroy()).pipe(client);
    client.on('error', () => {}).on('close', () => server.destroy());
    client.on('data', (chunk: Buffer) => {
      if (chunk.includes('STREAM.INFO')) counts.polls++;
      if (chunk.includes('HPUB') && ++counts.writes === 1 && isHolding) release = () => void server.write(chunk);
      else server.write(chunk);
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  scope.after(async () => void proxy.close());
  const holdNextWrite = () => {
    isHolding = true;
    Object.assign(counts, { writes: 0, polls: 0 });
  };
  return { address: `127.0.0.1:${(proxy.address() as AddressInfo).port}`, counts, holdNextWrite, release: () => release() };
}
