// On the data of an earlier cluster format, later features are refused until the upgrade is finalized. They then apply
// to that data too.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { listOf } from '../../support/account-history.ts';
import { copying, restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { salvageKilledFixture } from '../../support/fixture-requests.ts';
import { checkFormat4History, FORMAT_4_GRANTS, writeFormat4History } from '../../support/format-4-history.ts';
import { commandsOf } from '../../support/processes.ts';
import { runImporter } from '../../unit/cmd/import/books/run-importer.ts';

const PAY = { from: 'ann', to: 'shop', amount: 100n };
const NOT_FINALIZED = { code: 'NOT_FINALIZED', hint: /ledgerline upgrade finalize/ };

/** The killed nodes of 0.2.0 have three holds of 100. Each had a capture of 10, before two of them ended. */
async function checkEarlierHolds(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  const read = async (id: string) => {
    const { state, amount, captured } = (await accounts.getHold(id)) ?? assert.fail(id);
    return `${state} ${amount} ${captured}, ${(await listOf(accounts.transactions({ hold: id }))).length} transactions`;
  };
  const readAll = () => Promise.all(['open', 'captured', 'released'].map(read));
  assert.deepEqual(await readAll(), ['open 90 10, 2 transactions', 'captured 0 100, 3 transactions', 'released 0 10, 3 transactions']);
  assert.equal((await accounts.hold({ key: 'place-open', id: 'open', ...PAY, upTo: false })).duplicate, true);
  await accounts.adjust({ key: 'adjust', hold: 'open', by: 5n });
  const clear = (key: string, hold: string) => accounts.capture({ key, hold, amount: 7n, excess: 'forced' });
  await clear('late-clearing', 'released');
  for (const hold of ['released', 'captured']) await assert.rejects(clear(`clear-${hold}`, hold), { reason: 'HOLD_CAPTURED' });
  assert.deepEqual(await readAll(), ['open 95 10, 3 transactions', 'captured 0 100, 3 transactions', 'released 0 17, 4 transactions']);
}

test('holds and transfers of format 2 get the features of format 3', async (context) => {
  const { cluster, ledger } = await startFixtureNode(context, restoring(await salvageKilledFixture(context, '568f56a')));
  const [accounts, { run, json }] = [ledger.accounts(), commandsOf(cluster)];
  const backdated = { key: 'backdated', from: 'bank', to: 'ann', amount: 9n, effectiveAt: new Date('2024-01-10T00:00Z') };
  const calls = [
    () => accounts.transfer(backdated),
    () => accounts.hold({ key: 'refused', ...PAY, upTo: true }),
    () => accounts.hold({ key: 'refused', ...PAY, expiresAt: new Date('2200-01-01T00:00Z') }),
    () => accounts.adjust({ key: 'refused', hold: 'open', by: 1n }),
    () => accounts.capture({ key: 'refused', hold: 'open', excess: 'checked' }),
    () => ledger.begin({ type: 'check.v1' }).require({ account: 'bank' }).commit(),
    () => accounts.getHold('open'),
    () => listOf(accounts.transactions({ hold: 'open' })),
  ];
  for (const call of calls) await assert.rejects(call, { code: 'NOT_FINALIZED', outcome: 'none' });
  assert.match((await run('status')).out, /^upgrade not finalized: rollback is possible, and tags, /m);

  // Without `getHold`, the command finds the asset among the open holds, and on a retry through its own key.
  for (const line of ['accounts open payer payee --asset BTC/8 --min none', 'hold h --key authorize --from payer --to payee --amount 2.0'])
    await json(...line.split(' '));
  for (const expected of [false, true]) {
    const { duplicate, legs } = (await json('capture', 'h', '--key', 'clear', '--amount', '1.5')) as { duplicate: boolean; legs: unknown };
    assert.deepEqual([duplicate, legs], [expected, [{ from: 'payer', to: 'payee', amount: '150000000' }]]);
  }

  await ledger.finalizeUpgrade();
  await checkEarlierHolds(ledger);
  await accounts.transfer(backdated);
  const [first, deposit] = await listOf(accounts.statement('ann', { by: 'effectiveAt' }));
  assert.deepEqual([first?.balance, deposit?.balance], [9n, 100_009n]);
  const { assets } = await accounts.totals({ prefix: 'ann', effectiveBefore: new Date(deposit?.timestamp ?? assert.fail()) });
  assert.equal(assets['EUR/2']?.balance, 9n);
});

test('a cluster of format 3 refuses only the new fields of a grant, until it is finalized', async (context) => {
  const { cluster, ledger } = await startFixtureNode(context, copying('test/fixtures/release-f47f8a6'));
  const message = /not finalized: grants with `readTags`, `readKeys`, `holdsMax` or no `keyPrefix` require/;
  for (const grant of FORMAT_4_GRANTS)
    await assert.rejects(ledger.accounts().grant({ key: `grant:${grant.name}`, ...grant }), { ...NOT_FINALIZED, outcome: 'none', message });
  assert.match((await commandsOf(cluster).run('status')).out, /^upgrade not finalized: rollback is possible, and grants with readTags, /m);
  const plain = { key: 'plain', name: 'plain', keyPrefix: 'plain:', read: ['c'] };
  await ledger.accounts().grant(plain);

  await ledger.finalizeUpgrade();
  assert.equal((await ledger.accounts().grant({ ...plain, readTags: [], readKeys: [] })).duplicate, true);
  await assert.rejects(ledger.accounts().grant({ ...plain, holdsMax: 0 }), { code: 'KEY_REUSED' });
  await writeFormat4History(ledger);
  await checkFormat4History(ledger, cluster.url);
});

test('a cluster of format 4 refuses refunds in parts and sources, and their keys commit after it is finalized', async (context) => {
  const { cluster, ledger } = await startFixtureNode(context, copying('test/fixtures/release-e106efe'));
  const accounts = ledger.accounts();
  await accounts.open(['ann', 'shop', 'buyer', 'seller'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  for (const key of ['pay', 'returned']) await accounts.transfer({ key, ...PAY });
  await accounts.reverse({ key: 'reversal', of: 'returned' });
  const sourced = { to: 'shop', amount: 1n, sources: [{ account: 'ann' }] };
  const calls = [
    () => accounts.reverse({ key: 'amount', of: 'pay', amount: 10n }),
    () => accounts.reverse({ key: 'amounts', of: 'pay', amounts: [20n] }),
    () => accounts.reverse({ key: 'reinstate', of: 'reversal', reinstate: true }),
    () => accounts.transfer({ key: 'sources', ...sourced }),
    () => accounts.transfer({ key: 'atLeast', ...PAY, upTo: true, atLeast: 0n }),
    () => accounts.grant({ key: 'reverseKeys', name: 'refunds', keyPrefix: 'refund:', reverseKeys: ['pay'] }),
    () => ledger.transact({ type: 'order.v1', key: 'transact' }, ({ transfer }) => void transfer(sourced)),
  ];
  const before = await ledger.committedOffset();
  for (const call of calls) await assert.rejects(call, { ...NOT_FINALIZED, message: /not finalized: partial refunds, / });
  assert.equal(await ledger.committedOffset(), before);
  assert.match((await commandsOf(cluster).run('status')).out, /^upgrade not finalized: rollback is possible, and partial refunds, /m);

  const content = 'id,from,to,units,reverses\nsale,buyer,seller,100,\npart,seller,buyer,60,sale\n';
  for (const flags of ['--transfers --dry-run', '--transfers'])
    assert.match((await runImporter(ledger, flags, content)).notes, /line 3: it is not sent.*cluster format 5/);
  assert.equal((await accounts.get('seller'))?.balance, 100n);

  await ledger.finalizeUpgrade();
  for (const call of calls) await call();
  assert.deepEqual((await accounts.transaction('pay'))?.reversible, [70n]);
});
