// A connect URL that still lists the address of a replaced cluster, which has come back.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { drillUnlessReplacing, liftDrill } from '../../support/drill.ts';
import { type CleanupScope, commandsOf, READY_MS, ready, startCluster, temporaryDirectory } from '../../support/processes.ts';

const addressOf = ({ url }: DevCluster): string => url.replace('ledgerline://', '');

/** An address that leads to the cluster only after `delayMs`. */
async function delayed(scope: CleanupScope, cluster: DevCluster, delayMs: number): Promise<string> {
  const sockets: Socket[] = [];
  const server = createServer((client) => {
    const backend = connect(Number(new URL(cluster.url).port), '127.0.0.1');
    for (const socket of [client, backend]) sockets.push(socket.on('error', () => undefined));
    setTimeout(() => client.pipe(backend).pipe(client), delayMs).unref();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  scope.after(async () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A running cluster, and one that was restored from its backup with these flags. */
async function oldAndRestored(context: TestContext, ...flags: string[]) {
  const [old, directory] = [await startCluster(context, { nodes: 1 }), await temporaryDirectory(context)];
  await commandsOf(old).json('backup', 'save', join(directory, 'backup'));
  const next = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: join(directory, 'next') });
  context.after(() => next.stop('SIGKILL'));
  await commandsOf(next).json(
    'restore',
    join(directory, 'backup'),
    '--config',
    next.configFile('n1'),
    ...drillUnlessReplacing(flags),
    ...flags,
  );
  await liftDrill(next.dataDirectory('n1'));
  next.startNode('n1');
  await ready(next);
  const [oldId, nextId] = [await joined([addressOf(old)]), await joined([addressOf(next)])];
  assert.notEqual(oldId, nextId);
  return { old, next, oldId, nextId };
}

async function joined(addresses: readonly string[]): Promise<string> {
  await using ledger = await Ledgerline.connect(`ledgerline://${addresses}`, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  await ledger.committedOffset();
  return ledger.cluster;
}

test('a client joins the restored cluster, although the replaced one responds first', async (context) => {
  const { old, next, oldId, nextId } = await oldAndRestored(context, '--replace');
  assert.equal(await joined([addressOf(old), await delayed(context, next, 100)]), nextId);
  await commandsOf(next).json('resume', '--force');
  assert.equal(await joined([addressOf(old), await delayed(context, next, 100)]), nextId);
  assert.equal(await joined([await delayed(context, old, 100), addressOf(next)]), nextId);
  const silent = await delayed(context, next, 10 * READY_MS);
  assert.equal(await joined([addressOf(old), silent]), oldId);
});

test('a restore without a pause does not take a client from its source', async (context) => {
  const { old, next, oldId } = await oldAndRestored(context);
  assert.equal(await joined([addressOf(old), await delayed(context, next, 500)]), oldId);
});
