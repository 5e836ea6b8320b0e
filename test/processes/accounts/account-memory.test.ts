// Real nodes at the limits of their memory: more accounts and holds than their heap could take, and a full
// `accounts.memory`.
import assert from 'node:assert/strict';
import { appendFile } from 'node:fs/promises';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { type CleanupScope, commandInProcess, READY_MS, ready, temporaryDirectory } from '../../support/processes.ts';

const ASSET = 'EUR/2';
const LEG = { from: 'bank', to: 'shop', amount: 1n };

async function started(
  scope: CleanupScope,
  { config, ...options }: { config: string; nodes: number; partitions: number; env?: Record<string, string> },
) {
  scope.after(() => cluster.stop('SIGKILL'));
  const cluster = await DevCluster.prepare({ directory: await temporaryDirectory(scope), basePort: 0, ...options });
  for (const id of cluster.ids()) {
    await appendFile(cluster.configFile(id), config);
    cluster.startNode(id);
  }
  await ready(cluster, { everyNode: true });
  const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  scope.after(() => ledger.close());
  await ledger.accounts({ partition: 1 }).open([
    { id: 'bank', asset: ASSET, min: null },
    { id: 'shop', asset: ASSET },
  ]);
  return { cluster, ledger };
}

test('metadata and holds that exceed the heap are replicated, installed from a snapshot, and loaded at a restart', async (t) => {
  const env = { NODE_OPTIONS: '--max-old-space-size=64' };
  const { cluster, ledger } = await started(t, { nodes: 3, partitions: 1, env, config: 'storage: { retention: snapshot }\n' });
  const accounts = ledger.accounts();
  const metadataOf = (id: string) => ({ profile: id.padEnd(1000, 'x') });
  const tags = Object.fromEntries(Array.from({ length: 8 }, (_, at) => [`tag${at}`, 'x'.repeat(128)]));
  await cluster.kill('n3', 'SIGTERM');
  for (let batch = 0; batch < 140; batch++) {
    const ids = Array.from({ length: 250 }, (_, at) => `user:${batch}:${at}`);
    await accounts.open(ids.map((id) => ({ id, asset: ASSET, metadata: metadataOf(id) })));
    const transaction = ledger.begin({ type: 'holds.v1', key: `holds-${batch}`, tags });
    for (const id of ids) transaction.hold({ ...LEG, id, to: id });
    await transaction.commit();
  }
  cluster.startNode('n3');
  await ready(cluster, { everyNode: true });
  for (const id of ['n1', 'n2']) await cluster.kill(id, 'SIGKILL');
  cluster.startNode('n2');
  await accounts.capture({ key: 'capture', hold: 'user:0:0' });
  const user = await accounts.get('user:0:0');
  assert.deepEqual([user?.balance, user?.metadata, (await accounts.get('bank'))?.heldDebits], [1n, metadataOf('user:0:0'), 34_999n]);
});

test('accounts that fill the memory are reported early, and do not stop the holds of another partition', async (t) => {
  const { cluster, ledger } = await started(t, { nodes: 1, partitions: 2, config: 'accounts: { memory: 64KiB }\n' });
  const open = (prefix: string, length: number) =>
    ledger.accounts({ partition: 2 }).open(Array.from({ length }, (_, at) => ({ id: `${prefix}${at}`.padEnd(216, 'x'), asset: ASSET })));
  await open('first', 180);
  const checkReports = async (level: 'WARN' | 'FAIL', text: string) => {
    const status = await commandInProcess(['status', '--check'], { url: cluster.url });
    assert.deepEqual([status.code, status.out.match(new RegExp(`n1: account memory is ${text}`, 'g'))?.length], [0, 1], status.out);
    const doctor = await commandInProcess(['doctor'], { url: cluster.url });
    assert.match(doctor.out, new RegExp(`${level} +memory +n1: account memory is ${text}`));
    if (level === 'FAIL') assert.equal(doctor.code, 1);
  };
  await checkReports('WARN', '83% full.*new accounts will be refused');
  await open('second', 37);
  await assert.rejects(open('third', 1), { code: 'ACCOUNTS_FULL' });
  await checkReports('WARN', '100% full.*; new accounts are refused');
  const hold = (key: string) => ledger.accounts({ partition: 1 }).hold({ key, ...LEG });
  for (let at = 0; at < 25; at++) await hold(`hold-${at}`);
  await assert.rejects(hold('beyond'), { code: 'ACCOUNTS_FULL' });
  await checkReports('FAIL', '12[45]% full.*; new accounts and new holds are refused');
  await cluster.kill('n1', 'SIGTERM');
  assert.deepEqual((await cluster.lastLines('n1', 100)).match(/account-memory-\w+/g), [
    'account-memory-low',
    'account-memory-full',
    'account-memory-full',
  ]);
});
