// Writes a history with every kind of data of cluster format 5, and checks that a cluster has retained all of it.
import assert from 'node:assert/strict';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import { READY_MS, until } from './processes.ts';

const [BUYER, GIFT, SELLER, FEES] = ['sale:buyer', 'sale:gift', 'sale:seller', 'sale:fees'] as const;
const LEGS = [
  { from: BUYER, to: SELLER, amount: 1000n },
  { from: SELLER, to: FEES, amount: 30n },
];
const SPLIT = { key: 'sale:split', to: SELLER, amount: 100n, sources: [{ account: GIFT, atMost: 40n }, { account: BUYER }] };
const TOO_MUCH = { key: 'refund:too-much', of: 'sale:early', amount: 668n };
export const FORMAT_5_GRANT = {
  name: 'refunds',
  keyPrefix: 'refund:',
  debit: [],
  credit: [],
  read: [],
  manage: [],
  force: [],
  reverseKeys: ['sale:'],
};
/** What each payment can still return at the end of the history. */
const REVERSIBLE = {
  'sale:early': [667n, 21n],
  'sale:both': [800n, 30n],
  'sale:disputed': [1000n, 30n],
  'sale:returned': [0n, 0n],
  'sale:split': [20n, 30n],
};

export async function takeSnapshot(ledger: Ledgerline): Promise<void> {
  const index = await ledger.snapshots().take();
  const isTaken = async () => (await ledger.snapshots().list()).every(({ snapshots }) => snapshots?.some((one) => one.index === index));
  await until('the snapshot is complete', isTaken);
}

/** Commits refunds, reinstatements, a decline, a grant and a payment with sources, around a snapshot. */
export async function writeFormat5History(ledger: Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  await accounts.open([BUYER, GIFT, SELLER, FEES].map((id) => ({ id, asset: 'EUR/2', min: null })));
  for (const name of ['early', 'both', 'disputed', 'returned']) await accounts.transfer({ key: `sale:${name}`, legs: LEGS });
  for (const name of ['early', 'both', 'returned']) await accounts.reverse({ key: `refund:${name}`, of: `sale:${name}`, amount: 333n });
  await assert.rejects(accounts.reverse(TOO_MUCH), { reason: 'EXCEEDS_ORIGINAL' });
  await accounts.reverse({ key: 'refund:disputed', of: 'sale:disputed' });
  await accounts.reverse({ key: 'refund:won', of: 'refund:disputed', reinstate: true });
  await accounts.grant({ key: 'grant:refunds', ...FORMAT_5_GRANT });
  await takeSnapshot(ledger);
  await accounts.reverse({ key: 'refund:listed', of: 'sale:both', amounts: [200n, 0n] });
  await accounts.reverse({ key: 'refund:failed', of: 'refund:both', reinstate: true });
  await accounts.reverse({ key: 'refund:rest', of: 'sale:returned' });
  await accounts.transfer(SPLIT);
  await accounts.reverse({ key: 'refund:split', of: SPLIT.key, amount: 50n });
}

/**
 * Also refunds the rest of every payment, so call it only once for a cluster. `url` is that of the ledger, and `client`
 * its class.
 */
export async function checkFormat5History(ledger: Ledgerline, url: string, client = Ledgerline): Promise<void> {
  const accounts = ledger.accounts();
  const balances = async () => (await accounts.get([BUYER, GIFT, SELLER, FEES])).map((account) => account?.balance);
  assert.deepEqual(await balances(), [-2497n, -20n, 2436n, 81n]);
  for (const [key, left] of Object.entries(REVERSIBLE)) assert.deepEqual((await accounts.transaction(key))?.reversible, left, key);
  assert.equal((await accounts.transaction('sale:both'))?.reversalOffsets?.length, 3);
  assert.equal(String((await accounts.transaction('sale:returned'))?.reversedBy?.key), 'refund:rest');
  assert.deepEqual(
    (await accounts.grants()).find(({ name }) => name === FORMAT_5_GRANT.name),
    FORMAT_5_GRANT,
  );
  await assert.rejects(accounts.reverse(TOO_MUCH), { reason: 'EXCEEDS_ORIGINAL', duplicate: true });
  const split = await accounts.transfer(SPLIT);
  assert.deepEqual([split.duplicate, split.legs?.map(({ amount }) => amount)], [true, [40n, 60n]]);
  for (const of of ['refund:both', 'refund:disputed'])
    await assert.rejects(accounts.reverse({ key: `${of}:again`, of, reinstate: true }), { reason: 'ALREADY_REVERSED' });

  await using scoped = await client.connect(url, { deadlineMs: READY_MS, onBehalfOf: { name: FORMAT_5_GRANT.name, role: 'scoped' } });
  // The total of 334 returns a tenth unit of the fee, but only if the earlier shares are retained.
  await scoped.accounts().reverse({ key: 'refund:cent', of: 'sale:early', amount: 1n });
  assert.deepEqual((await accounts.transaction('sale:early'))?.reversible, [666n, 20n]);
  for (const [of, [left]] of Object.entries(REVERSIBLE)) {
    const rest = scoped.accounts().reverse({ key: `refund:last:${of}`, of });
    await (left === 0n ? assert.rejects(rest, { reason: 'ALREADY_REVERSED' }) : rest);
  }
  assert.deepEqual(await balances(), [0n, 0n, 0n, 0n]);
}

/** Refunds a part and the rest of a payment with these amounts, then reinstates both. Its fees must be below half. */
export async function checkRefundsInParts(accounts: Accounts, of: string, amounts: readonly bigint[]): Promise<void> {
  const [paid = 0n, ...fees] = amounts;
  const reversible = async () => (await accounts.transaction(of))?.reversible;
  assert.deepEqual(await reversible(), amounts);
  await accounts.reverse({ key: `${of}:part`, of, amount: 2n });
  assert.deepEqual(await reversible(), [paid - 2n, ...fees]);
  await assert.rejects(accounts.reverse({ key: `${of}:excess`, of, amount: paid - 1n }), { reason: 'EXCEEDS_ORIGINAL' });
  const rest = await accounts.reverse({ key: `${of}:rest`, of });
  assert.deepEqual(rest.legs?.map(({ amount }) => amount).reverse(), [paid - 2n, ...fees]);
  for (const refund of [`${of}:part`, `${of}:rest`]) await accounts.reverse({ key: `${refund}:undone`, of: refund, reinstate: true });
  assert.deepEqual(await reversible(), amounts);
}
