// Writes a history that reaches every kind of account state, and checks that a cluster has retained all of it.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { Ledgerline } from '@ledgerline/client';
import { until } from './processes.ts';

/** More than the 32 transactions between two statement checkpoints. */
const PAYMENTS = 40;
const DAY_MS = 86_400_000;
/** The payments of these amounts are backdated, each to the day before the previous one. */
const BACKDATED = [5, 10, 15];
const dayOf = (amount: number): Date => new Date(Date.UTC(2025, 0, 20 - amount / 5));

export async function listOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = [];
  for await (const item of items) list.push(item);
  return list;
}

/**
 * Commits transfers, holds in every state, a reversal and a decline, some with tags and value dates.
 * All ids and keys begin with `name`.
 */
export async function writeHistory(ledger: Ledgerline, name: string): Promise<void> {
  const accounts = ledger.accounts();
  const [bank, from, to] = [`${name}:bank`, `${name}:alice`, `${name}:shop`];
  const asset = 'EUR/2';
  await accounts.open([
    { id: bank, asset, min: null },
    { id: from, asset },
    { id: to, asset, metadata: { name: 'Café' } },
  ]);
  await accounts.transfer({ key: `${name}:deposit`, from: bank, to: from, amount: 2n ** 100n });
  const tags = { order: name };
  const payments = Array.from({ length: PAYMENTS }, (_, at) => ({ key: `${name}:pay-${at}`, from, to, amount: at + 1 }));
  await accounts.transferMany(
    payments.map((one) => (BACKDATED.includes(one.amount) ? { ...one, tags, effectiveAt: dayOf(one.amount) } : one)),
  );
  await accounts.hold({ key: `${name}:expired`, from, to, amount: 7n, expiresInMs: 1, tags });
  for (const state of ['open', 'captured', 'released'])
    await accounts.hold({ key: `${name}:${state}`, from, to, amount: 100n, expiresInMs: DAY_MS });
  await accounts.capture({ key: `${name}:capture-part`, hold: `${name}:open`, amount: 30n, keepRest: true });
  await accounts.capture({ key: `${name}:capture`, hold: `${name}:captured`, amount: 60n });
  await accounts.release({ key: `${name}:release`, hold: `${name}:released` });
  await accounts.reverse({ key: `${name}:reversal`, of: `${name}:pay-9` });
  await assert.rejects(overdraw(ledger, name), { code: 'DECLINED', duplicate: false });
  await accounts.update({ key: `${name}:freeze`, id: to, status: 'frozen', max: 5_000n });
  await until('the hold has expired', async () => (await accounts.get(from))?.heldDebits === 70n);
}

function overdraw(ledger: Ledgerline, name: string): Promise<unknown> {
  return ledger
    .accounts()
    .transfer({ key: `${name}:declined`, from: `${name}:alice`, to: `${name}:shop`, amount: 2n ** 101n, data: 'order' });
}

/** Checks the accounts, holds, reversal and decline of `writeHistory`. Commits only declines. */
export async function checkHistory(ledger: Ledgerline, name: string, { isCompacted = false } = {}): Promise<void> {
  const accounts = ledger.accounts();
  const [from, to] = [`${name}:alice`, `${name}:shop`];
  const [alice, shop] = await accounts.get([from, to]);
  // The payments sum to 820, the captures to 90, and the reversal returns 10.
  assert.deepEqual([alice?.debits, alice?.credits, alice?.heldDebits], [910n, 2n ** 100n + 10n, 70n]);
  assert.deepEqual(
    [shop?.balance, shop?.heldCredits, shop?.status, shop?.max, shop?.metadata],
    [900n, 70n, 'frozen', 5_000n, { name: 'Café' }],
  );
  assert.equal((await accounts.totals()).assets['EUR/2']?.balance, 0n);
  const holds = (await listOf(accounts.holds(from))).map(({ id, amount, expiresAt }) => [id, amount, typeof expiresAt]);
  assert.deepEqual(holds, [[`${name}:open`, 70n, 'number']]);
  for (const state of ['captured', 'released', 'expired']) {
    const id = `${name}:${state}`;
    await assert.rejects(accounts.capture({ key: randomUUID(), hold: id }), { reason: `HOLD_${state.toUpperCase()}` });
    await assert.rejects(accounts.hold({ key: randomUUID(), id, from, to, amount: 1n }), { reason: 'HOLD_EXISTS' });
  }
  await assert.rejects(overdraw(ledger, name), { code: 'DECLINED', reason: 'INSUFFICIENT_FUNDS', account: from, duplicate: true });
  assert.equal((await accounts.transfer({ key: `${name}:pay-0`, from, to, amount: 1 })).duplicate, true);
  const reversal = accounts.reverse({ key: randomUUID(), of: `${name}:pay-9` });
  await assert.rejects(
    reversal,
    (error: { code: string; reason?: string }) => error.reason === 'ALREADY_REVERSED' || (isCompacted && error.code === 'COMPACTED'),
  );
  if (isCompacted) {
    await assert.rejects(listOf(accounts.statement(to)), { code: 'COMPACTED' });
    // Without the records of the tag in the index, the search would succeed with no result.
    await assert.rejects(listOf(accounts.transactions({ tags: { order: name } })), { code: 'COMPACTED' });
    return;
  }
  await checkStatement(ledger, to);
  await checkIndexes(ledger, name);
}

async function checkIndexes(ledger: Ledgerline, name: string): Promise<void> {
  const accounts = ledger.accounts();
  const tagged = await listOf(accounts.transactions({ tags: { order: name } }));
  assert.deepEqual(tagged.map(({ type }) => type.replace('ledgerline.account.', '')).sort(), [
    'expire',
    'hold',
    'reverse',
    'transfer',
    'transfer',
    'transfer',
  ]);
  assert.equal(tagged[1]?.reversedBy?.key, `${name}:reversal`);
  const lines = await listOf(accounts.statement(`${name}:shop`, { by: 'effectiveAt', limit: 4 }));
  assert.deepEqual(
    lines.map(({ balance }) => balance),
    [15n, 25n, 30n, 31n],
  );
  assert.equal((await accounts.get(`${name}:shop`, { effectiveBefore: dayOf(5) }))?.balance, 25n);
}

async function checkStatement(ledger: Ledgerline, id: string): Promise<void> {
  const lines = await listOf(ledger.accounts().statement(id));
  const payments = Array.from({ length: PAYMENTS }, (_, at) => BigInt(at + 1));
  assert.deepEqual(
    lines.map(({ amount }) => amount),
    [...payments, 30n, 60n, -10n],
  );
  assert.equal(lines.at(-1)?.balance, 900n);
  assert.equal((await ledger.accounts().get(id, { asOf: lines[9]?.offset ?? 0 }))?.balance, 55n);
}
