// Runs the recipes concurrently while each of their accounts in turn is frozen, closed or beyond a limit. Once the
// restriction is lifted and the calls are repeated, all money must be where the recipe reports it to be.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import {
  authorise,
  cancel,
  clear,
  refund as refundClearing,
  setDailyLimit,
} from '../../../client-sdk/examples/recipes/card-authorisation.ts';
import { draw, openCreditLine, repay, returnExcess, setLimit } from '../../../client-sdk/examples/recipes/credit-line.ts';
import { exchange } from '../../../client-sdk/examples/recipes/currency-exchange.ts';
import { checkout } from '../../../client-sdk/examples/recipes/marketplace-checkout.ts';
import { pay, refund } from '../../../client-sdk/examples/recipes/partial-refund.ts';
import { owedToCustomers, reconcile } from '../../../client-sdk/examples/recipes/reconciliation.ts';
import { openWallet, setUp, topUp } from '../../../client-sdk/examples/recipes/wallet-top-up.ts';

const FUNDS = 1_000_000n;
const RESTRICTIONS = {
  frozen: { status: 'frozen' },
  closed: { status: 'closed' },
  'above its max': { max: -10n * FUNDS },
  'below its min': { min: 10n * FUNDS },
} as const;

interface Scenario {
  /** The accounts that are restricted and compared. */
  readonly ids: readonly string[];
  /** Runs before the restriction. */
  readonly prepare?: (id: string) => Promise<unknown>;
  /** Runs twice concurrently during the restriction, and once more after it. */
  readonly run: (id: string) => Promise<unknown>;
  /** Runs last. */
  readonly finish?: (id: string) => Promise<unknown>;
  /** The change of each available balance, for every allowed result of `run`. */
  readonly changes: Readonly<Record<string, readonly bigint[]>>;
}

/** A ledger with these accounts, each of which has FUNDS. Ids that end in JPY hold yen, and all others euros. */
async function ledgerWith(context: TestContext, funded: readonly string[]) {
  const testing = await memoryLedger();
  context.after(() => testing.close());
  const { ledger } = testing;
  const accounts = ledger.accounts();
  for (const id of funded) {
    const [from, asset] = id.endsWith('JPY') ? ['bank:JPY', 'JPY/0'] : ['bank', 'EUR/2'];
    await accounts.open([
      { id: from, asset, min: null },
      { id, asset },
    ]);
    await accounts.transfer({ key: `fund ${id}`, from, to: id, amount: FUNDS });
  }
  const available = async (ids: readonly string[]) => (await accounts.get(ids)).map((account) => account?.available ?? assert.fail());

  async function check({ ids, prepare, run, finish, changes }: Scenario): Promise<void> {
    const results = new Set<string>();
    for (const account of ids) {
      for (const [name, restriction] of Object.entries(RESTRICTIONS)) {
        const id = `${account} ${name}`;
        await prepare?.(id);
        const before = await available(ids);
        const { min, max } = (await accounts.get(account)) ?? assert.fail();
        await accounts.update({ key: `restrict ${id}`, id: account, ...restriction });
        await Promise.all([resultOf(run(id)), resultOf(run(id))]);
        await accounts.update({ key: `lift ${id}`, id: account, status: 'open', min, max });
        const result = await resultOf(run(id));
        await finish?.(id);
        const changed = (await available(ids)).map((amount, at) => amount - (before[at] ?? 0n));
        assert.deepEqual(changed, changes[result], `${id}: ${result}`);
        results.add(result);
      }
    }
    assert.deepEqual(results, new Set(Object.keys(changes)));
  }
  return { testing, ledger, accounts, check };
}

async function resultOf(call: Promise<unknown>): Promise<string> {
  try {
    return String((await call) ?? 'ok');
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'DECLINED') return 'declined';
    throw error;
  }
}

test('wallet top-up: every charge is credited or booked for return, exactly once', async (context) => {
  const { accounts, check } = await ledgerWith(context, []);
  await setUp(accounts);
  await openWallet(accounts, 'alice');
  await check({
    ids: ['provider', 'wallets:alice', 'to-return'],
    run: (id) => topUp(accounts, { id, user: 'alice', amount: 10n }),
    changes: { credited: [-10n, 10n, 0n], 'to be returned': [-10n, 0n, 10n] },
  });
  await accounts.update({ key: 'close', id: 'to-return', status: 'closed' });
  const deliver = () => topUp(accounts, { id: 'too much', user: 'alice', amount: 200_00n });
  for (let delivery = 0; delivery < 3; delivery++) await assert.rejects(deliver(), { reason: 'ACCOUNT_CLOSED' });
  const { balances } = await accounts.update({ key: 'reopen', id: 'to-return', status: 'open' });
  assert.deepEqual(await Promise.all([deliver(), deliver()]), ['to be returned', 'to be returned']);
  assert.equal((await accounts.get('to-return'))?.balance, (balances?.['to-return'] ?? 0n) + 200_00n);
});

async function cardWith(context: TestContext) {
  const world = await ledgerWith(context, ['wallets:alice', 'network:other', 'suspense']);
  const at = new Date(world.testing.clock.now());
  await setDailyLimit(world.accounts, { id: 'limit', user: 'alice', amount: FUNDS });
  const authorised = (id: string) => authorise(world.accounts, { id, user: 'alice', amount: 10n, at, allowsPartial: true });
  return { ...world, authorised, ids: ['wallets:alice', 'network:other', 'suspense'] };
}

test('card authorisation: a clearing is posted once, to the wallet or to suspense', async (context) => {
  const { ledger, accounts, check, authorised, ids } = await cardWith(context);
  await check({
    ids,
    prepare: authorised,
    run: async (id) => {
      const result = await clear(accounts, { id, user: 'alice', hold: id, amount: 12n, isLast: true });
      return `${result}, hold ${(await accounts.getHold(id))?.state}`;
    },
    finish: (id) => cancel(ledger, id),
    changes: {
      'ok, hold captured': [-2n, 12n, 0n],
      'in suspense, hold open': [10n, 12n, -12n],
    },
  });
});

test('card authorisation: a refund is posted once, to the wallet or to suspense', async (context) => {
  const { ledger, accounts, check, authorised, ids } = await cardWith(context);
  await check({
    ids,
    prepare: (id) => authorised(id).then(() => clear(accounts, { id, user: 'alice', hold: id, amount: 10n, isLast: true })),
    run: (id) => refundClearing(ledger, { id, user: 'alice', clearing: id, amount: 7n }),
    changes: { ok: [7n, -7n, 0n], 'in suspense': [0n, -7n, 7n] },
  });
});

test('card authorisation: a cancellation leaves nothing reserved', async (context) => {
  const { ledger, check, authorised, ids } = await cardWith(context);
  await check({ ids, run: (id) => authorised(id).then(() => cancel(ledger, id)), changes: { ok: [0n, 0n, 0n] } });
});

test('marketplace checkout: an order is paid in full or not at all', async (context) => {
  const ids = ['wallets:alice', 'sellers:ann', 'tax', 'fees'];
  const { ledger, check } = await ledgerWith(context, ids);
  await check({
    ids,
    run: (id) => checkout(ledger, id, { id, buyer: 'alice', items: [{ seller: 'ann', price: 100n }] }),
    changes: { paid: [-119n, 90n, 19n, 10n], declined: [0n, 0n, 0n, 0n] },
  });
});

test('partial refund: the rest of a payment can be refunded after any decline', async (context) => {
  const ids = ['alice', 'shop', 'fees'];
  const { ledger, check } = await ledgerWith(context, ids);
  await check({
    ids,
    prepare: (id) => pay(ledger, { id, from: 'alice', to: 'shop', amount: 1_000n }),
    run: (id) => refund(ledger, { id, payment: id, amount: 333n }),
    finish: (id) => refund(ledger, { id: `rest ${id}`, payment: id }),
    changes: { refunded: [1_000n, -970n, -30n], declined: [1_000n, -970n, -30n] },
  });
});

test('currency exchange: both currencies move, or neither', async (context) => {
  const ids = ['wallets:alice:EUR', 'liquidity:EUR', 'liquidity:JPY', 'wallets:alice:JPY'];
  const { testing, accounts, check } = await ledgerWith(context, ids);
  const [sell, buy] = [
    { currency: 'EUR', amount: 100n },
    { currency: 'JPY', amount: 161n },
  ];
  const expiresAt = new Date(testing.clock.now() + 3_600_000);
  await check({
    ids,
    run: (id) => exchange(accounts, { id, user: 'alice', sell, buy, expiresAt }),
    changes: { ok: [-100n, 100n, -161n, 161n], declined: [0n, 0n, 0n, 0n] },
  });
});

test('credit line: a customer who overpays loses only the debt', async (context) => {
  const { accounts, check } = await ledgerWith(context, ['wallets:alice']);
  const of = (id: string, amount: bigint) => ({ id, user: 'alice', amount });
  await openCreditLine(accounts, 'alice');
  await setLimit(accounts, of('limit', 500n));
  await check({
    ids: ['wallets:alice', 'loans:alice', 'interest:alice', 'repayments:alice'],
    prepare: (id) => draw(accounts, of(id, 100n)),
    run: (id) => repay(accounts, of(id, 350n)),
    finish: async (id) => {
      await returnExcess(accounts, of(id, 350n));
      await repay(accounts, of(`rest ${id}`, 100n));
    },
    changes: { ok: [-100n, 100n, 0n, 0n], declined: [-100n, 100n, 0n, 0n] },
  });
});

test('reconciliation: a deposit that was declined is reported, and restricted wallets are counted', async (context) => {
  const { testing, accounts, check } = await ledgerWith(context, ['wallets:alice']);
  await testing.clock.advance(60_000);
  const since = new Date(testing.clock.now() - 30_000);
  const posted = new Map<string, boolean>();
  await check({
    ids: ['bank', 'wallets:alice'],
    run: async (key) => {
      const result = await resultOf(accounts.transfer({ key, from: 'bank', to: 'wallets:alice', amount: 10n }).then(() => 'ok'));
      posted.set(key, result === 'ok');
      assert.equal(await owedToCustomers(accounts), FUNDS + 10n * BigInt([...posted.values()].filter(Boolean).length));
      return result;
    },
    changes: { ok: [-10n, 10n], declined: [0n, 0n] },
  });
  await testing.clock.advance(60_000);
  const lines = [...posted.keys()].map((reference) => ({ reference, amount: 10n }));
  assert.deepEqual(
    await reconcile(accounts, { since, until: new Date(testing.clock.now()) }, lines),
    lines.filter(({ reference }) => !posted.get(reference)).map(({ reference }) => ({ reference, bank: 10n, ledger: undefined })),
  );
});
