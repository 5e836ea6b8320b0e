// Writes a history with every kind of data of cluster format 6, and checks that a cluster has retained all of it.
import assert from 'node:assert/strict';
import type { Ledgerline } from '@ledgerline/client';
import { takeSnapshot } from './format-5-history.ts';

const asset = 'EUR/2';
const FAMILY = { id: 'budget:family', asset, budget: { month: 900n, timeZone: 'Asia/Tokyo' } };
const CARD = { id: 'budget:card', asset, min: null, budget: { day: 100n, week: 300n }, budgetGroups: [FAMILY.id], metadata: { tier: 1 } };
const FREED = { id: 'budget:freed', asset, min: null, budget: { day: 0n } };
const LEG = { from: CARD.id, to: FREED.id };
const TOO_MUCH = { key: 'budget:too-much', ...LEG, amount: 101n };
const RAISED = { day: 200n, timeZone: 'America/Havana' };

/** Commits budgets, payments, holds, a decline and updates, around a snapshot. */
export async function writeFormat6History(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  await accounts.open([FAMILY, CARD, FREED]);
  await accounts.transfer({ key: 'budget:early', ...LEG, amount: 30n });
  for (const key of ['budget:open', 'budget:released']) await accounts.hold({ key, ...LEG, amount: 20n });
  await assert.rejects(accounts.transfer(TOO_MUCH), { reason: 'BUDGET_EXCEEDED' });
  await takeSnapshot(ledger);
  await accounts.release({ key: 'budget:release', hold: 'budget:released' });
  await accounts.update({ key: 'budget:raise', id: CARD.id, budget: RAISED });
  await accounts.update({ key: 'budget:free', id: FREED.id, budget: null });
  await accounts.transfer({ key: 'budget:late', ...LEG, amount: 5n });
}

/** It writes, and passes whether or not the periods of the history have ended. */
export async function checkFormat6History(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  const [family, card, freed] = await accounts.get([FAMILY.id, CARD.id, FREED.id]);
  assert.deepEqual([family?.budget, card?.budget, freed?.budget], [FAMILY.budget, RAISED, undefined]);
  assert.deepEqual([card?.budgetGroups, card?.metadata, card?.available], [[FAMILY.id], CARD.metadata, -55n]);
  await accounts.open([FAMILY, CARD, FREED]);
  await assert.rejects(accounts.open({ ...FREED, budget: { day: 1n } }), { reason: 'ACCOUNT_EXISTS' });
  await assert.rejects(accounts.transfer(TOO_MUCH), { reason: 'BUDGET_EXCEEDED', account: CARD.id, duplicate: true });
  assert.equal((await accounts.update({ key: 'budget:raise', id: CARD.id, budget: RAISED })).duplicate, true);
  await accounts.release({ key: 'budget:last', hold: 'budget:open' });
  await assert.rejects(accounts.transfer({ key: 'budget:more', ...LEG, amount: 201n }), { reason: 'BUDGET_EXCEEDED' });
  await accounts.transfer({ key: 'budget:fits', ...LEG, amount: 165n });
}
