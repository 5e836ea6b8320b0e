// Refunds of the card recipe on a node that compacts its log, so that the clearing and a first attempt are unreadable.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { authorise, clear, refund } from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import { commandsOf, startCluster, until } from '../../support/processes.ts';
import { documentedRights, funded, PREFIX } from '../../support/recipe-scenarios.ts';

for (const role of ['admin', 'scoped'] as const) {
  test(`after compaction, a new refund is paid, and a retry returns its first result, as ${role}`, async (context) => {
    const cluster = await startCluster(context, { nodes: 1, storage: { retention: 'snapshot' } });
    await using admin = await Ledgerline.connect(cluster.url);
    const settings = { 'wallets:alice': { budget: { day: 80_00n } } };
    await funded({ 'wallets:alice': 100_00n, 'network:other': 0n, suspense: 0n }, settings)(admin.accounts());
    await admin.accounts().grant({ key: 'grant', name: 'cards', keyPrefix: PREFIX, ...documentedRights().get('card-authorisation') });
    await using ledger = await Ledgerline.connect(cluster.url, { onBehalfOf: { name: 'cards', role } });
    const compact = (key: string) =>
      until(`${key} is compacted`, async () => {
        for (let at = 0; at < 20; at++) await admin.submit({ type: 'filler', data: 'v'.repeat(50_000) });
        await commandsOf(cluster).json('snapshot', 'now');
        const read = admin.accounts().transaction(PREFIX + key);
        return (await read.catch((error) => error.code)) === 'COMPACTED';
      });
    const debit = { id: 'shoes', user: 'alice', amount: 30_00n };
    await authorise(ledger.accounts(), { ...debit, at: new Date(), allowsPartial: false }, PREFIX);
    await clear(ledger.accounts(), { ...debit, hold: 'shoes', isLast: true }, PREFIX);
    const refunded = (id: string, amount: bigint) => refund(ledger, { id, user: 'alice', amount, clearing: 'shoes' }, PREFIX);
    const all = async () => [await refunded('early', 10_00n), await refunded('excess', 21_00n)];
    assert.deepEqual(await all(), ['ok', 'in suspense']);

    await compact('card-refund1:excess');
    for (let round = 0; round < 2; round++) {
      assert.deepEqual(await all(), ['ok', 'in suspense']);
      assert.deepEqual(await Promise.all([refunded('late', 5_00n), refunded('late', 5_00n)]), ['ok', 'ok']);
      const balances = (await admin.accounts().get(['wallets:alice', 'suspense', 'network:other'])).map((account) => account?.balance);
      assert.deepEqual(balances, [85_00n, 21_00n, 30_00n - 36_00n]);
    }
  });
}
