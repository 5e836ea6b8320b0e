// Writes a history with every kind of data of cluster format 3, and checks that a cluster has retained all of it.
import assert from 'node:assert/strict';
import { Ledgerline } from '@ledgerline/client';
import { listOf } from './account-history.ts';
import { READY_MS, until } from './processes.ts';

export const [BANK, ALICE, SHOP] = ['dated:bank', 'dated:alice', 'dated:shop'] as const;
const [CARD, NETWORK] = ['card:wallet', 'card:network'] as const;
const FAR_EXPIRY = new Date('2200-01-01T00:00Z');
const CLEARING = { hold: 'card:cleared', amount: 60n, excess: 'forced' } as const;
const on = (day: string): Date => new Date(`2024-${day}T00:00Z`);
const CLOSED_BEFORE = on('02-01');
const GRANT = { name: 'cards', keyPrefix: 'card:', debit: ['card:*'], credit: [NETWORK], read: [CARD], manage: [], force: [] };
const TOO_LATE = { key: 'dated:too-late', from: ALICE, to: SHOP, amount: 1n, effectiveAt: on('01-31'), tags: { order: '4' } };

const [PAYER, PAYEE, FEES] = ['row:payer', 'row:payee', 'row:fees'] as const;
const LEG = { from: PAYER, to: PAYEE, amount: 5n };
/** With and without a caller, these set and clear every flag of a transfer row. */
const TRANSFERS = [
  LEG,
  { legs: [LEG, { from: PAYEE, to: FEES, amount: 1n }] },
  { ...LEG, type: 'sale.v1', data: 'goods', effectiveAt: on('03-01'), tags: { sale: '1' } },
];
const transfersOf = (name: string) => TRANSFERS.map((transfer, at) => ({ key: `row:${name}:${at}`, ...transfer }));

/**
 * Commits tags, value dates, holds, a forced leg, grants, a closed period, a decline and transfer rows, around a
 * snapshot. `url` is that of the ledger, and `client` its class.
 */
export async function writeFormat3History(ledger: Ledgerline, url: string, client = Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  await accounts.open([
    { id: BANK, asset: 'EUR/2', min: null },
    { id: ALICE, asset: 'EUR/2' },
    { id: SHOP, asset: 'EUR/2' },
  ]);
  await accounts.transfer({ key: 'dated:deposit', from: BANK, to: ALICE, amount: 1000n, effectiveAt: on('01-10') });
  await accounts.transfer({ key: 'dated:order', from: ALICE, to: SHOP, amount: 100n, effectiveAt: on('02-10'), tags: { order: '1' } });
  await accounts.hold({ key: 'dated:hold', from: ALICE, to: SHOP, amount: 200n, tags: { order: '2' } });
  await accounts.transfer({ key: 'dated:chargeback', from: SHOP, to: BANK, amount: 150n, force: true });
  await accounts.open([
    { id: CARD, asset: 'EUR/2', min: null },
    { id: NETWORK, asset: 'EUR/2' },
  ]);
  for (const key of ['card:open', 'card:cleared']) await accounts.hold({ key, from: CARD, to: NETWORK, amount: 50n });
  await accounts.adjust({ key: 'card:increment', hold: 'card:open', by: 25n, expiresAt: FAR_EXPIRY });
  await accounts.capture({ key: 'card:part', hold: 'card:open', amount: 10n, keepRest: true });
  await accounts.release({ key: 'card:release', hold: 'card:cleared' });
  await accounts.capture({ key: 'card:clearing', ...CLEARING });
  for (const name of ['cards', 'retired']) await accounts.grant({ ...GRANT, key: `grant:${name}`, name });
  await accounts.closePeriod({ key: 'dated:close', before: CLOSED_BEFORE });
  await assert.rejects(accounts.transfer(TOO_LATE), { reason: 'PERIOD_CLOSED', duplicate: false });
  await accounts.open([PAYER, PAYEE, FEES].map((id) => ({ id, asset: 'EUR/2', min: null })));
  await accounts.transferMany(transfersOf('anonymous'));
  const index = await ledger.snapshots().take();
  const isTaken = async () => (await ledger.snapshots().list()).every(({ snapshots }) => snapshots?.some((one) => one.index === index));
  await until('the snapshot is complete', isTaken);
  await accounts.revoke({ key: 'revoke:retired', name: 'retired' });
  await accounts.grant({ ...GRANT, key: 'grant:later', name: 'later' });
  await accounts.transfer({ key: 'dated:late', from: ALICE, to: SHOP, amount: 7n, effectiveAt: on('02-05'), tags: { order: '1' } });
  await using proxy = await client.connect(url, { deadlineMs: READY_MS, onBehalfOf: { name: 'till', role: 'admin' } });
  // The decline adds a general row to the batch.
  await proxy.accounts().transferMany([...transfersOf('till'), { ...TOO_LATE, key: 'row:declined' }]);
}

async function checkTransferRows(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  for (const caller of [undefined, 'till']) {
    for (const transfer of transfersOf(caller ?? 'anonymous')) {
      const { duplicate, offset } = await accounts.transfer(transfer);
      const logged = await ledger.get(offset);
      assert.deepEqual([duplicate, logged?.legs, logged?.caller], [true, 'legs' in transfer ? transfer.legs : [LEG], caller]);
      await assert.rejects(accounts.transfer({ key: transfer.key, ...LEG, amount: 6n }), { code: 'KEY_REUSED' });
    }
  }
  const balances = (await accounts.get([PAYER, PAYEE, FEES])).map((account) => account?.balance);
  assert.deepEqual(balances, [-30n, 28n, 2n]);
  assert.equal((await listOf(accounts.transactions({ tags: { sale: '1' } }))).length, 2);
}

/** Also captures the hold, so call it only once for a cluster. `otherGrants` are those of another history. */
export async function checkFormat3History(ledger: Ledgerline, otherGrants: readonly { readonly name: string }[] = []): Promise<void> {
  const accounts = ledger.accounts();
  const [bank, alice, shop] = await accounts.get([BANK, ALICE, SHOP]);
  assert.deepEqual([bank?.balance, alice?.balance, alice?.available, shop?.balance], [-850n, 893n, 693n, -43n]);
  assert.equal((await accounts.get(ALICE, { effectiveBefore: on('02-06') }))?.balance, 993n);
  const lines = await listOf(accounts.statement(ALICE, { by: 'effectiveAt' }));
  assert.deepEqual(
    lines.map(({ amount }) => amount),
    [1000n, -7n, -100n],
  );
  const amountsOf = async (order: string) =>
    (await listOf(accounts.transactions({ tags: { order } }))).flatMap(({ legs }) => legs.map(({ amount }) => amount));
  assert.deepEqual(await amountsOf('1'), [100n, 7n]);
  await assert.rejects(accounts.transfer(TOO_LATE), { reason: 'PERIOD_CLOSED', duplicate: true, operation: 0 });
  await assert.rejects(accounts.transfer({ ...TOO_LATE, key: 'dated:still-closed' }), { reason: 'PERIOD_CLOSED', duplicate: false });
  const grants = [GRANT, { ...GRANT, name: 'later' }, ...otherGrants].sort((left, right) => left.name.localeCompare(right.name));
  assert.deepEqual(await accounts.grants(), grants);
  const [open, cleared] = [await accounts.getHold('card:open'), await accounts.getHold('card:cleared')];
  assert.deepEqual([open?.amount, open?.captured, open?.expiresAt], [65n, 10n, FAR_EXPIRY.getTime()]);
  assert.deepEqual([cleared?.state, cleared?.captured], ['released', 60n]);
  await assert.rejects(accounts.capture({ key: 'card:second-clearing', ...CLEARING }), { reason: 'HOLD_CAPTURED' });
  await checkTransferRows(ledger);
  await accounts.capture({ key: 'dated:capture', hold: 'dated:hold' });
  assert.deepEqual(await amountsOf('2'), [200n], 'the capture inherits the tags of its hold');
}
