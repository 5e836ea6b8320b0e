// For each recipe, the calls of its TypeScript code that correspond to its file of HTTP requests.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { AccountOpen, Accounts, Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import * as remittances from '../../client-sdk/examples/recipes/between-partitions.ts';
import * as cards from '../../client-sdk/examples/recipes/card-authorisation.ts';
import * as credit from '../../client-sdk/examples/recipes/credit-line.ts';
import { exchange } from '../../client-sdk/examples/recipes/currency-exchange.ts';
import * as delayed from '../../client-sdk/examples/recipes/delayed-funds.ts';
import { openDispute, winDispute } from '../../client-sdk/examples/recipes/disputes.ts';
import * as erasure from '../../client-sdk/examples/recipes/erasure.ts';
import * as escrow from '../../client-sdk/examples/recipes/escrow.ts';
import { checkout } from '../../client-sdk/examples/recipes/marketplace-checkout.ts';
import { bodiesOf } from '../../client-sdk/examples/recipes/merchant-webhooks.ts';
import { balanceSheet, closeMonth, postLine } from '../../client-sdk/examples/recipes/month-end-close.ts';
import * as refunds from '../../client-sdk/examples/recipes/partial-refund.ts';
import * as migration from '../../client-sdk/examples/recipes/postgres-migration.ts';
import * as prepaid from '../../client-sdk/examples/recipes/prepaid-credit.ts';
import { expectedAtBank, owedToCustomers, reconcile } from '../../client-sdk/examples/recipes/reconciliation.ts';
import { purchase, refundPurchase } from '../../client-sdk/examples/recipes/several-wallets.ts';
import * as wallets from '../../client-sdk/examples/recipes/wallet-top-up.ts';
import { readPage } from './page.ts';
import type { CleanupScope } from './processes.ts';

/** `setUp` runs at the first time, and both forms at the second. */
export const SET_UP_AT = Date.parse('2026-01-15T12:00Z');
export const RUN_AT = Date.parse('2026-02-02T12:00Z');
const FEBRUARY = new Date('2026-02-01');

type Json = ReturnType<typeof JSON.parse>;

export interface Scenario {
  /** Creates what the page assumes. Pages show offsets, so they depend on the number of its transactions. */
  readonly setUp: (accounts: Accounts) => Promise<unknown>;
  readonly run: (ledger: Ledgerline, scope: CleanupScope, prefix?: string) => Promise<unknown>;
  /** Derives the result of `run` from the HTTP responses. Without it, only the writes are compared. */
  readonly resultOf?: (responses: readonly Json[]) => unknown;
}

/** Opens these accounts, and gives them these balances in a second transaction. Ids that end in JPY hold yen. */
export function funded(balances: Readonly<Record<string, bigint>>, limits: Readonly<Record<string, Partial<AccountOpen>>> = {}) {
  return async (accounts: Accounts): Promise<void> => {
    const opened = [...Object.keys(balances), 'bank', 'bank:JPY'];
    await accounts.open(opened.map((id) => ({ id, asset: id.endsWith('JPY') ? 'JPY/0' : 'EUR/2', ...limits[id] })));
    const legs = Object.entries(balances).map(([id, amount]) => {
      const bank = id.endsWith('JPY') ? 'bank:JPY' : 'bank';
      return amount < 0n ? { from: id, to: bank, amount: -amount } : { from: bank, to: id, amount };
    });
    await accounts.transfer({ key: 'ref-2', legs, force: true });
  };
}

/** The accounts, the state, and the transactions and declines with named keys. */
export async function contentsOf(ledger: Ledgerline, partitions: readonly number[]): Promise<unknown[]> {
  const contents: unknown[] = [];
  for (const partition of partitions) {
    const accounts = ledger.accounts({ partition });
    for await (const { offset: _offset, ...account } of accounts.list()) contents.push(account);
    for await (const { key, value } of ledger.state({ partition }).range({}))
      contents.push([key, value].map((bytes) => `${Buffer.from(bytes)}`));
    for await (const { cursor: _cursor, caller: _caller, data, ...transaction } of accounts.transactions({ declined: true })) {
      if (typeof transaction.key === 'string') contents.push({ ...transaction, data: Buffer.from(data ?? []).toString('latin1') });
    }
  }
  return contents;
}

export const PREFIX = 'shop:';

/** The rights that the reference lists for each recipe, in clauses such as "debit, credit `a` `b`; read `a`". */
export function documentedRights(): Map<string, Record<string, string[]>> {
  const section = readPage('docs/reference/grants.md#rights-of-the-recipes');
  const text = section.replaceAll('PAYER', 'alice').replaceAll('PAYEE', 'shop').replaceAll('{prefix}', PREFIX);
  const recipes = new Map<string, Record<string, string[]>>();
  for (const [, recipe = '', clauses = ''] of text.matchAll(/^- \[.*?\]\(\S+\/([\w-]+)\.\w+\): (.*?)\.$/gms)) {
    const rights: Record<string, string[]> = {};
    for (const clause of clauses.split(';')) {
      const [names = '', ...patterns] = clause.split('`').filter((part) => part.trim() !== '');
      for (const name of names.trim().split(/,\s+/)) rights[name] = [...(rights[name] ?? []), ...patterns];
    }
    recipes.set(recipe, rights);
  }
  return recipes;
}

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  // This page names the partitions 1 and 2, so it comes first.
  'between-partitions': {
    setUp: funded({ alice: 100_00n, 'clearing:2': 0n }),
    run: async (untyped) => {
      const ledger = untyped as unknown as Ledgerline<typeof remittances.types>;
      const payment = { id: 'p1', from: 'alice', to: 'carol', fromPartition: 1, toPartition: 2, amount: 30_00n };
      await remittances.send(ledger, payment);
      const consumer = remittances.settle(ledger, memoryStore());
      const signal = AbortSignal.timeout(60_000);
      while ((await remittances.statusOf(ledger, payment)) === 'in flight') await sleep(20, undefined, { signal });
      await consumer.close();
      const payee = await ledger.accounts({ partition: 2 }).get('carol');
      assert.equal(await remittances.statusOf(ledger, payment), payee === undefined ? 'refunded' : 'paid');
    },
  },
  'wallet-top-up': {
    setUp: wallets.setUp,
    run: async (ledger, _scope, prefix) => {
      await wallets.openWallet(ledger.accounts(), 'alice');
      await wallets.topUp(ledger.accounts(), { id: 'ch_3', user: 'alice', amount: 180_00n }, prefix);
    },
  },
  'card-authorisation': {
    setUp: funded({ 'wallets:alice': 100_00n, 'network:other': 0n }),
    run: async (ledger, _scope, prefix) => {
      const [accounts, user, at] = [ledger.accounts(), 'alice', new Date('2026-02-02T09:00Z')];
      await cards.setDailyLimit(accounts, { id: 'l1', user, amount: 80_00n }, prefix);
      const approved = await cards.authorise(accounts, { id: 'a1', user, amount: 90_00n, at, allowsPartial: true }, prefix);
      await cards.adjust(accounts, { id: 'i1', hold: 'a1', by: -30_00n }, prefix);
      await cards.cancel(ledger, 'a1', prefix);
      await cards.clear(accounts, { id: 'c1', user, hold: 'a1', amount: 55_00n, isLast: true }, prefix);
      await cards.refund(ledger, { id: 'r1', user, clearing: 'c1', amount: 5_00n }, prefix);
      await cards.chargeBack(accounts, { id: 'b1', user, amount: 50_00n }, prefix);
      await cards.close(ledger, { id: 'x1', user }, prefix);
      await cards.authorise(accounts, { id: 'a2', user, amount: 1_00n, at, allowsPartial: false }, prefix);
      return approved;
    },
    resultOf: ([, , authorised]) => BigInt(authorised.holds[0].amount),
  },
  'marketplace-checkout': {
    setUp: funded({ 'wallets:alice': 100_00n, 'sellers:ann': 0n, tax: 0n, fees: 0n }),
    run: async (ledger, _scope, prefix) => {
      const order = { id: 'o1', buyer: 'alice', items: [{ seller: 'ann', price: 20_00n }] };
      return [await checkout(ledger, 't1', order, prefix), await checkout(ledger, 't2', order, prefix)];
    },
  },
  'partial-refund': {
    setUp: funded({ alice: 10_00n, shop: 0n, fees: 0n }),
    run: async (ledger, _scope, prefix) => {
      await refunds.pay(ledger, { id: 'p1', from: 'alice', to: 'shop', amount: 10_00n }, prefix);
      await refunds.refund(ledger, { id: 'r1', payment: 'p1', amount: 3_33n }, prefix);
      await refunds.refund(ledger, { id: 'r2', payment: 'p1', amount: 7_00n }, prefix);
      await refunds.refund(ledger, { id: 'r3', payment: 'p1' }, prefix);
    },
  },
  disputes: {
    setUp: funded({ alice: 10_00n, shop: 0n, fees: 0n }),
    run: async (ledger, _scope, prefix) => {
      const dispute = { id: 'd1', payment: 'p1', merchant: 'shop', amount: 10_00n, fee: 15_00n };
      await refunds.pay(ledger, { id: 'p1', from: 'alice', to: 'shop', amount: 10_00n }, prefix);
      await openDispute(ledger, dispute, prefix);
      await winDispute(ledger, dispute, prefix);
      await refunds.refund(ledger, { id: 'r1', payment: 'p1', amount: 3_00n }, prefix);
      await openDispute(ledger, { ...dispute, id: 'd2' }, prefix);
    },
  },
  'several-wallets': {
    setUp: funded({ 'wallets:ann:promo': 10_00n, 'wallets:ann:gift': 4_00n, 'wallets:ann:cash': 20_00n, shop: 0n }),
    run: async (ledger, _scope, prefix) => {
      await purchase(ledger.accounts(), { id: 'p1', user: 'ann', amount: 12_00n }, prefix);
      await refundPurchase(ledger.accounts(), { id: 'r1', purchase: 'p1', amount: 3_00n }, prefix);
    },
  },
  'delayed-funds': {
    setUp: funded({ 'wallets:alice': 100_00n, 'sellers:ann': 5_00n, payouts: 0n }),
    run: async (ledger, _scope, prefix) => {
      const sale = { id: 's1', buyer: 'alice', seller: 'ann', amount: 20_00n, availableAt: new Date('2026-02-04T12:00Z') };
      await delayed.sell(ledger, sale, prefix);
      await delayed.payOut(ledger.accounts(), { id: 'o1', seller: 'ann' }, prefix);
      await delayed.refundSale(ledger, { id: 'r1', sale: 's1' }, prefix);
    },
  },
  'prepaid-credit': {
    setUp: funded({ 'wallets:ann:cash': 10_00n, promotions: 0n, shop: 0n }, { promotions: { min: null } }),
    run: async (ledger, _scope, prefix) => {
      const reservation = { user: 'ann', expiresAt: new Date('2026-02-02T13:00Z') };
      await prepaid.promote(ledger, { id: 'g1', user: 'ann', amount: 5_00n, expiresAt: new Date('2026-03-01') }, prefix);
      return [
        await prepaid.reserve(ledger, { ...reservation, id: 'r1', amount: 12_00n }, prefix),
        await prepaid.settle(ledger, { id: 's1', reservation: 'r1', amount: 3_00n }, prefix),
        await prepaid.reserve(ledger, { ...reservation, id: 'r2', amount: 13_00n }, prefix),
      ];
    },
  },
  escrow: {
    setUp: funded({ 'wallets:alice': 100_00n, 'sellers:ann': 0n, escrow: 0n }),
    run: async (ledger, _scope, prefix) => {
      await escrow.fundOrder(ledger, { id: 'f1', order: 'o1', buyer: 'alice', amount: 50_00n }, prefix);
      await escrow.payFromOrder(ledger, { id: 'p1', order: 'o1', seller: 'ann', amount: 30_00n }, prefix);
      await escrow.refundOrder(ledger.accounts(), { id: 'r1', order: 'o1', amount: 5_00n }, prefix);
      await escrow.refundOrder(ledger.accounts(), { id: 'r2', order: 'o1' }, prefix);
    },
  },
  'currency-exchange': {
    setUp: funded({ 'wallets:alice:EUR': 50_00n, 'wallets:alice:JPY': 0n, 'liquidity:EUR': 0n, 'liquidity:JPY': 3_000n }),
    run: (ledger, _scope, prefix) => {
      const amounts = { sell: { currency: 'EUR', amount: 12_34n }, buy: { currency: 'JPY', amount: 1_991n } };
      return exchange(ledger.accounts(), { id: 'q1', user: 'alice', ...amounts, expiresAt: new Date(RUN_AT + 30_000) }, prefix);
    },
  },
  'credit-line': {
    setUp: funded({ 'wallets:alice': 500_00n, 'loans:alice': -400_00n }, { 'loans:alice': { max: 0n } }),
    run: async (ledger, _scope, prefix) => {
      const [accounts, user] = [ledger.accounts(), 'alice'];
      await credit.openCreditLine(accounts, user);
      await credit.setLimit(accounts, { id: 'l1', user, amount: 500_00n }, prefix);
      await credit.draw(accounts, { id: 'd1', user, amount: 50_00n }, prefix);
      await credit.chargeInterest(accounts, user, FEBRUARY, prefix);
      await credit.repay(accounts, { id: 'r1', user, amount: 104_00n }, prefix);
    },
  },
  reconciliation: {
    setUp: funded({ 'wallets:bob': 52_00n }),
    run: async (ledger) => {
      const accounts = ledger.accounts();
      const lines = await reconcile(accounts, { since: new Date('2026-01-01'), until: FEBRUARY }, []);
      return [
        lines.map((line) => [line.reference, line.ledger]),
        await expectedAtBank(accounts, FEBRUARY),
        await owedToCustomers(accounts),
      ];
    },
    resultOf: ([statement, bank, totals]) => [
      statement.items.map(({ key, amount }: Json) => [key, -BigInt(amount)]),
      -BigInt(bank.balance),
      BigInt(totals.assets['EUR/2'].balance),
    ],
  },
  'merchant-webhooks': {
    setUp: funded({ 'sellers:ann': 9_00n, 'sellers:ben': 18_00n }),
    run: async (ledger) => bodiesOf((await ledger.get(2)) ?? assert.fail()),
    resultOf: ([{ items }]) => bodiesOf({ ...items[0], legs: items[0].legs.map((leg: Json) => ({ ...leg, amount: BigInt(leg.amount) })) }),
  },
  'month-end-close': {
    setUp: funded({ 'merchants:ann': 70_00n }),
    run: async (ledger) => {
      const sheet = await closeMonth(ledger.accounts(), FEBRUARY, await balanceSheet(ledger.accounts(), FEBRUARY));
      await postLine(ledger.accounts(), 'c', { id: '3', merchant: 'ann', amount: 45_00n, settledAt: new Date('2026-01-31') });
      return JSON.parse(JSON.stringify(sheet.children.map(({ name, assets }) => [name, assets])));
    },
    resultOf: ([, , , sheet]) => sheet.items.map(({ name, assets }: Json) => [name, assets]),
  },
  erasure: {
    setUp: funded({ 'wallets:u7': 100_00n, shop: 0n }),
    run: async (ledger, _scope, prefix) => {
      const payment = { id: 'p1', person: 'u7', amount: 30_00n, details: '1 Sample Street' };
      const keys = (secret: Uint8Array | 'erased') => ({ get: async () => secret, insert: assert.fail, erase: assert.fail });
      await erasure.pay(ledger, keys(new Uint8Array(32)), payment, prefix);
      return (await erasure.pay(ledger, keys('erased'), payment, prefix)) === 'paid';
    },
    resultOf: ([, resolved]) => resolved.kind === 'committed',
  },
  'postgres-migration': {
    setUp: async () => undefined,
    run: async (ledger, scope) => {
      // Imported on demand, because the other scenarios also run in many short-lived processes.
      const { TestPostgres } = await import('./postgres.ts');
      const pool = (await TestPostgres.start(scope)).pool();
      await pool.query(`${/```sql\n(.*?)```/s.exec(readFileSync('docs/recipes/postgres-migration.md', 'utf8'))?.[1]}
        INSERT INTO accounts VALUES ('bank', 'EUR/2', NULL, 'open'), ('alice', 'EUR/2', 0, 'frozen');
        INSERT INTO transfers (key, debit, credit, amount, booked_at) VALUES ('pay-1', 'bank', 'alice', 100, '2021-03-04Z')`);
      await migration.prepare(pool);
      await migration.finish(pool, ledger);
      await migration.pay(ledger.accounts(), { key: 'pay-1', from: 'bank', to: 'alice', amount: 100n });
    },
  },
};
