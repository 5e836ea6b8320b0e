// The recipes and the example service of version 0.5.0, and an implementation of that version's advice for scoped
// services.
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import type { Ledgerline } from '@ledgerline/client';
import { transform } from 'esbuild';
import type { Order } from '../../client-sdk/examples/recipes/marketplace-checkout.ts';
import { PREFIX } from './recipe-scenarios.ts';

/** Loads a file of client-sdk/examples from the fixture of that version. It uses the SDK of this build. */
export async function legacyExample<Module>(name: string): Promise<Module> {
  const source = await readFile(`test/fixtures/release-e106efe/examples/${basename(name)}.ts.txt`, 'utf8');
  const { code } = await transform(source.replace('@ledgerline/client', import.meta.resolve('@ledgerline/client')), { loader: 'ts' });
  return import(`data:text/javascript;base64,${Buffer.from(code).toString('base64')}`);
}

/** It needs the account `counter`. Every payment is from `alice` to `shop`. */
export const scopedAdvice = {
  async checkout(ledger: Ledgerline, attempt: string, { id, buyer, items }: Order) {
    await ledger.accounts().open({ id: `paid:${id}`, asset: 'COUNT/0', max: 1n });
    const legs = items.flatMap(({ seller, price }) => [
      { from: `wallets:${buyer}`, to: `sellers:${seller}`, amount: price },
      { from: `wallets:${buyer}`, to: 'tax', amount: (price * 19n + 50n) / 100n },
      { from: `sellers:${seller}`, to: 'fees', amount: (price * 10n + 50n) / 100n },
    ]);
    await ledger
      .accounts()
      .transfer({ key: `${PREFIX}checkout:${attempt}`, legs: [...legs, { from: 'counter', to: `paid:${id}`, amount: 1n }] });
  },
  async pay(ledger: Ledgerline, { id, amount }: { id: string; amount: bigint }) {
    await ledger.accounts().open({ id: `refundable:${id}`, asset: 'COUNT/0' });
    await ledger.accounts().transfer({ key: `${PREFIX}payment:${id}`, legs: paymentLegs(id, amount) });
  },
  async refund(ledger: Ledgerline, { id, payment, amount }: { id: string; payment: string; amount?: bigint }) {
    const key = `${PREFIX}refund:${id}`;
    const legs = paymentLegs(payment, amount ?? 0n).map((leg) => ({ ...leg, from: leg.to, to: leg.from }));
    if (amount === undefined) await ledger.accounts().reverse({ key, of: `${PREFIX}payment:${payment}` });
    else await ledger.accounts().transfer({ key, legs: legs.reverse() });
  },
};

function paymentLegs(id: string, amount: bigint) {
  return [
    { from: 'alice', to: 'shop', amount },
    { from: 'shop', to: 'fees', amount: (amount * 3n) / 100n },
    { from: 'counter', to: `refundable:${id}`, amount },
  ];
}
