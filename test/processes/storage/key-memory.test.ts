// A cluster whose key index exceeds `storage.keyMemory` returns the same results from disk, and reports the cost.
import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { metricsAddress } from '../../support/alerts.ts';
import { commandInProcess, READY_MS, ready, startCluster } from '../../support/processes.ts';

const OLD_PAYMENTS = 2000;
const BATCH_PAYMENTS = 8000;

function paymentOf(number: number) {
  return { key: `pay-${number}`, from: 'bank', to: 'shop', amount: 10n, tags: { order: `${number}`, store: `${number % 10}` } };
}

test('a key index beyond its memory budget', async (context) => {
  const cluster = await startCluster(context, { hasMetrics: true, storage: { keyMemory: '1KiB' } });
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const accounts = ledger.accounts();
  const pay = async ({ from, length }: { from: number; length: number }): Promise<void> => {
    const results = await accounts.transferMany(Array.from({ length }, (_, at) => paymentOf(from + at)));
    for (const result of results) if (!result.ok) throw result.error;
  };
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await pay({ from: 0, length: OLD_PAYMENTS });
  await accounts.reverse({ key: 'refund-1', of: 'pay-7', amount: 3n });
  await ready(cluster, { everyNode: true });
  // A clean stop flushes the keys to a run.
  await Promise.all(cluster.ids().map((id) => cluster.kill(id, 'SIGTERM')));
  for (const id of cluster.ids()) {
    // With the default timeout, a loaded machine causes elections by itself.
    await appendFile(cluster.configFile(id), 'raft: { electionTimeout: 2s, heartbeatInterval: 200ms }\n');
    cluster.startNode(id);
  }
  await ready(cluster, { everyNode: true });

  await context.test('recognizes every old key', async () => {
    const offset = await ledger.committedOffset();
    await pay({ from: 0, length: OLD_PAYMENTS });
    await assert.rejects(accounts.transfer({ ...paymentOf(5), amount: 11n }), { code: 'KEY_REUSED' });
    assert.equal(await ledger.committedOffset(), offset);
  });

  await context.test('finds transactions by tag', async () => {
    const orders: number[] = [];
    for await (const { tags } of accounts.transactions({ tags: { store: '3' } })) orders.push(Number(tags?.order));
    assert.deepEqual(
      orders.sort((left, right) => left - right),
      Array.from({ length: OLD_PAYMENTS / 10 }, (_, at) => 10 * at + 3),
    );
  });

  await context.test('refunds only what is left of an old payment', async () => {
    assert.deepEqual((await accounts.transaction('pay-7'))?.reversible, [7n]);
    await accounts.reverse({ key: 'refund-2', of: 'pay-7' });
    assert.equal((await accounts.get('shop'))?.balance, 10n * BigInt(OLD_PAYMENTS - 1));
  });

  await context.test('commits a large batch without an election', async () => {
    const term = async () => (await ledger.status()).partitions[0]?.term ?? assert.fail('the partition has no term');
    const before = { term: await term(), offset: await ledger.committedOffset() };
    await pay({ from: OLD_PAYMENTS, length: BATCH_PAYMENTS });
    assert.equal(await ledger.committedOffset(), before.offset + BATCH_PAYMENTS);
    assert.equal(await term(), before.term);
  });

  await context.test('is reported by the metrics and by doctor', async () => {
    for (const id of cluster.ids()) {
      const text = await (await fetch(`http://${await metricsAddress(cluster, id)}/metrics`)).text();
      const metric = (name: string) => Number(new RegExp(`^ledgerline_key_index_memory_${name}\\S* (\\d+)$`, 'm').exec(text)?.[1]);
      assert.equal(metric('limit_bytes'), 1024);
      assert.ok(metric('bytes') <= 1024);
      assert.ok(metric('needed_bytes') > 1024);
    }
    const { out } = await commandInProcess(['doctor', '--config', cluster.configFile('n1')]);
    assert.match(out, /WARN +key index .*payments cost disk reads/);
  });
});
