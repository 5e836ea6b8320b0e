// Runs the recipes as a scoped caller, with the rights and the alternatives that docs/recipes/README.md states.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { RUN_AT, SCENARIOS, SET_UP_AT } from '../../support/recipe-scenarios.ts';

const PREFIX = 'service:';
const SECTION = /## Scoped services\n(.*?)\n## /s.exec(readFileSync('docs/recipes/README.md', 'utf8'))?.[1] ?? assert.fail();
const RECIPES = [...SECTION.matchAll(/^- \[.*?\]\((\S+)\): (.*?)\.$/gms)];

/** Parses clauses such as "debit, credit `a` `b`; read `a`". */
function rightsOf(text: string): Record<string, string[]> {
  const rights: Record<string, string[]> = {};
  for (const clause of text.split(';')) {
    const [names = '', ...patterns] = clause.split('`').filter((part) => part.trim() !== '');
    for (const name of names.trim().split(/,\s+/)) rights[name] = [...(rights[name] ?? []), ...patterns];
  }
  return rights;
}

function prefixed(method: string | symbol, input: unknown): unknown {
  if (method === 'resolve') return PREFIX + input;
  if (Object(input).key === undefined) return input;
  const names = method === 'hold' ? ['key', 'id'] : ['key', 'hold'];
  return Object.fromEntries(Object.entries(Object(input)).map(([name, value]) => [name, names.includes(name) ? PREFIX + value : value]));
}

/** Puts the prefix before the keys and hold ids that a recipe passes. */
function withPrefix<Client extends object>(client: Client): Client {
  return new Proxy(client, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== 'function') return member;
      return (input: unknown, ...rest: unknown[]) => {
        const result = member.call(target, prefixed(name, input), ...rest);
        return name === 'accounts' ? withPrefix(result) : result;
      };
    },
  });
}

async function ledgerWith(context: TestContext, rights: Record<string, string[]>) {
  const testing = await memoryLedger({ strict: 2, startTime: new Date(SET_UP_AT) });
  const scoped = await Ledgerline.connect(testing.url, { strict: 2, onBehalfOf: { name: 'service', role: 'scoped' } });
  context.after(async () => {
    await scoped.close();
    await testing.close();
  });
  const admin = testing.ledger.accounts();
  await admin.grant({ key: 'grant', name: 'service', keyPrefix: PREFIX, ...rights });
  return { testing, admin, scoped };
}

test('each listed recipe has the same result with its rights as with all rights', async (context) => {
  assert.equal(RECIPES.length, 5);
  for (const [, page = '', rights = ''] of RECIPES) {
    const { setUp, run } = SCENARIOS[page] ?? assert.fail(page);
    const results = [];
    for (const isScoped of [false, true]) {
      const { testing, admin, scoped } = await ledgerWith(context, rightsOf(rights));
      await setUp(admin);
      await testing.clock.advance(RUN_AT - testing.clock.now());
      const result = await run(isScoped ? withPrefix(scoped) : testing.ledger, context);
      const balances = [];
      for await (const { id, balance, available, status } of admin.list()) balances.push({ id, balance, available, status });
      results.push({ result, balances });
    }
    assert.deepEqual(results[1], results[0], page);
  }
});

test('counting accounts keep an order from being paid twice, and refunds from exceeding the payment', async (context) => {
  const { admin, scoped } = await ledgerWith(context, { debit: ['*'], credit: ['*'], manage: ['paid:*', 'refundable:*'] });
  await admin.open([...['alice', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })), { id: 'counter', asset: 'COUNT/0', min: null }]);
  const accounts = scoped.accounts();
  await accounts.open([
    { id: 'paid:o1', asset: 'COUNT/0', max: 1n },
    { id: 'refundable:o1', asset: 'COUNT/0' },
  ]);
  const post = (key: string, ...legs: [from: string, to: string, amount: bigint][]) =>
    accounts.transfer({ key: PREFIX + key, legs: legs.map(([from, to, amount]) => ({ from, to, amount })) });
  const pay = (key: string) => post(key, ['alice', 'shop', 10n], ['counter', 'paid:o1', 1n], ['counter', 'refundable:o1', 10n]);
  const refund = (key: string, amount: bigint) => post(key, ['shop', 'alice', amount], ['refundable:o1', 'counter', amount]);
  await pay('t1');
  await assert.rejects(pay('t2'), { reason: 'LIMIT_EXCEEDED', account: 'paid:o1' });
  await refund('r1', 4n);
  await assert.rejects(refund('r2', 7n), { reason: 'INSUFFICIENT_FUNDS', account: 'refundable:o1' });
  assert.equal((await admin.get('shop'))?.balance, 6n);
});
