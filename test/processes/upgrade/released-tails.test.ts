// Nodes and views of version 0.3.0 know neither scoped tails nor the newer conditions, and must never ignore them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CommittedTransaction, Ledgerline } from '@ledgerline/client';
import { type MemoryTable, memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { listOf } from '../../support/account-history.ts';
import { needs } from '../../support/prerequisites.ts';
import { MAIN, READY_MS, ready, startCluster } from '../../support/processes.ts';
import { releasedVersion } from '../../support/released.ts';

const OPTIONS = { skip: needs('the release history') };

/** Pays `shop` at offset 2, and `rival` at offset 3. */
async function pay(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  await accounts.open(['bank', 'shop', 'rival'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  for (const to of ['shop', 'rival']) await accounts.transfer({ key: to, from: 'bank', to, amount: 1n });
}

test('a tail that 0.3.0 cannot serve is VERSION_SKEW, until it finds one upgraded node', OPTIONS, async (t) => {
  const released = await releasedVersion('f47f8a6');
  const upgraded = new Set<string>();
  const cluster = await startCluster(t, { program: (id) => (upgraded.has(id) ? MAIN : released.main) });
  const limits = { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS };
  await using ledger = await Ledgerline.connect(cluster.url, limits);
  await using scoped = await Ledgerline.connect(cluster.url, { ...limits, onBehalfOf: { name: 'shop', role: 'scoped' } });
  await pay(ledger);
  await ledger.accounts().grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['shop'] });
  const cases = [
    [scoped, {}, [2]],
    [ledger, { accountPrefixes: ['sh'] }, [2]],
    [ledger, { callers: ['shop'] }, []],
    [ledger, { declined: true }, [2, 3]],
    [ledger, { assets: true }, [2, 3]],
  ] as const;
  const read = async (client: Ledgerline, options: object) =>
    (await listOf(client.tail({ from: 2, to: 3, ...options }))).map(({ offset }) => offset);
  const skew = { code: 'VERSION_SKEW', message: /partition 1.*0\.4\.0/ };
  for (const [client, options] of cases) await assert.rejects(read(client, options), skew);
  await assert.rejects(scoped.consume({ name: 'shop', store: memoryStore(), handle: () => assert.fail() }).ended, skew);
  assert.deepEqual(await read(ledger, {}), [2, 3]);

  await cluster.kill('n3', 'SIGTERM');
  upgraded.add('n3');
  cluster.startNode('n3');
  await ready(cluster, { everyNode: true });
  for (const [client, options, offsets] of cases) {
    assert.deepEqual(await read(client, { ...options, node: 'n3' }), offsets);
    await assert.rejects(read(client, { ...options, node: 'n1' }), skew);
    for (let round = 0; round < 3; round++) assert.deepEqual(await read(client, options), offsets);
  }

  await cluster.kill('n3', 'SIGTERM');
  await using fresh = await Ledgerline.connect(cluster.url, { ...limits, onBehalfOf: { name: 'shop', role: 'scoped' } });
  const waiting = read(fresh, { onState: ({ attempt }: { readonly attempt?: number }) => attempt === 4 && cluster.startNode('n3') });
  assert.deepEqual(await waiting, [2]);
});

test('a view of 0.3.0 is kept without the newer conditions, and 0.3.0 rebuilds one that has them', OPTIONS, async () => {
  const released = await releasedVersion('f47f8a6');
  await using testing = await memoryLedger();
  await using old = await released.Ledgerline.connect(testing.url);
  const { ledger } = testing;
  await pay(ledger);
  const store = memoryStore<number>();
  let builds = 0;
  const read = async (client: Ledgerline, filter: object) => {
    const apply = ({ offset }: CommittedTransaction, db: MemoryTable<number>) => void db.set(`${offset}`, offset);
    await using view = client.view({ name: 'paid', store, accounts: ['bank'], ...filter, clear: () => void builds++, apply });
    return await view.read((db) => [...db].map(([, offset]) => offset).sort());
  };
  for (const client of [old, ledger]) assert.deepEqual([await read(client, {}), builds], [[1, 2, 3], 1]);
  const narrowed = memoryStore<number>();
  assert.deepEqual(await read(ledger, { store: narrowed, accountPrefixes: ['sh'] }), [1, 2]);
  assert.deepEqual(await read(old, { store: narrowed }), [1, 2, 3]);
});
