// Pages of accounts, holds and the tree through the SDK, against a real node in memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AccountHold } from '@ledgerline/client';
import { decodeScanAccountsRequest, encodeScanAccountsRequest } from '@ledgerline/client/internal';
import { memoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../../../cmd/shared/random.ts';
import { collect, openUnlimited } from '../../../support/account-journal.ts';

const byBytes = (left: string, right: string): number => Buffer.compare(Buffer.from(left), Buffer.from(right));

test('pages of the list follow the UTF-8 order of the ids', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  await openUnlimited(accounts, ['u:😀', 'u:\uffee', 'u:é', 'u:z', 'u:', 'u', 'v']);
  const page = async (after: string | undefined, limit: number) =>
    (await collect(accounts.list({ prefix: 'u:', after, limit }))).map(({ id }) => id);
  assert.deepEqual(await page(undefined, 3), ['u:', 'u:z', 'u:é']);
  assert.deepEqual(await page('u:é', 3), ['u:\uffee', 'u:😀']);
  assert.deepEqual(await page('u:missing', 1), ['u:z']);
  assert.deepEqual(await page('u:ü', 2 ** 40), ['u:\uffee', 'u:😀']);
  assert.deepEqual([await page('u:😀', 3), await page(undefined, 0)], [[], []]);
});

test('the tree groups ids at the first delimiter after the prefix', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  assert.deepEqual(await accounts.tree(), { offset: 0, children: [] });
  await accounts.open(['bank', 'zoë', 'zoë:', 'zoë:a/b', 'zoë:a/c', 'zoë/x'].map((id) => ({ id, asset: 'EUR', min: null })));
  const { offset } = await accounts.transfer({ key: 'deposit', from: 'bank', to: 'zoë:a/b', amount: 5n });
  const outline = async (options = {}) =>
    (await accounts.tree(options)).children.map(({ name, isGroup, accounts }) => (isGroup ? `${name} (${accounts})` : name));
  assert.deepEqual(await outline(), ['bank', 'zoë', 'zoë/ (1)', 'zoë: (3)']);
  assert.deepEqual(await outline({ prefix: 'zoë:' }), ['zoë:', 'zoë:a/ (2)']);
  assert.deepEqual(await outline({ delimiters: '/', after: 'zoë', limit: 2 }), ['zoë/ (1)', 'zoë:']);
  assert.deepEqual(JSON.parse(JSON.stringify(await accounts.tree({ after: 'zoë/' }))), {
    offset,
    children: [{ name: 'zoë:', isGroup: true, accounts: 3, assets: { EUR: { debits: '0', credits: '5', balance: '5' } } }],
  });
});

test('a group has all its assets, even if they span several messages', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const ids = ['a', 'z', ...Array.from({ length: 1_100 }, (_, at) => `g:${at}`)];
  await Promise.all(ids.map((id, at) => accounts.open({ id, asset: `A${at}` })));
  const { children } = await accounts.tree({ limit: 1_000 });
  assert.deepEqual(
    children.map(({ name, accounts, assets }) => `${name} ${accounts} ${Object.keys(assets).length}`),
    ['a 1 1', 'g: 1100 1100', 'z 1 1'],
  );
  assert.deepEqual(children[1]?.assets, (await accounts.totals({ prefix: 'g:' })).assets);
  assert.equal((await accounts.tree({ prefix: 'g:' })).children.length, 100);
});

test('a node rejects a tree request whose limit or delimiters are out of range', () => {
  const valid = { kind: 'tree', prefix: 'a', delimiters: '12345678', after: 'b', limit: 1_000 } as const;
  const decode = (change: object) =>
    decodeScanAccountsRequest(encodeScanAccountsRequest({ hello: undefined, partition: 1, timeoutMs: 1, query: { ...valid, ...change } }));
  assert.deepEqual(decode({}).query, valid);
  for (const limit of [0, 1_001]) assert.throws(() => decode({ limit }), /must be 1 to 1000/);
  for (const delimiters of ['', '123456789', 'é']) assert.throws(() => decode({ delimiters }), /1 to 8 ASCII/);
});

for (const seed of [1, 2, 3, 4]) {
  test(`pages of holds neither skip nor repeat while holds are placed and released (seed ${seed})`, async () => {
    const random = new Random(seed);
    await using memory = await memoryLedger();
    const accounts = memory.ledger.accounts();
    await openUnlimited(accounts, ['a', 'b']);
    /** Every hold that was placed, in the order of the listing. */
    const placed: string[] = [];
    const released = new Set<string>();
    const place = async (): Promise<void> => {
      const ids = Array.from(
        { length: random.integer(1, 12) },
        (_, at) => `${random.pick(['z', 'é', '-', '😀', '\uffee'])}${placed.length + at}`,
      );
      await memory.ledger.transact({ type: 'holds', key: `holds-${placed.length}` }, async (decision) => {
        for (const id of ids) decision.hold({ id, from: 'a', to: 'b', amount: 1n });
      });
      placed.push(...ids.sort(byBytes));
    };
    for (let count = 0; count < 8; count++) await place();
    let last: AccountHold | undefined;
    for (;;) {
      const limit = random.integer(1, 5);
      const page = await collect(accounts.holds('b', { after: last?.cursor, limit }));
      const next = placed.indexOf(last?.id ?? '') + 1;
      const remaining = placed.slice(next).filter((id) => !released.has(id));
      assert.deepEqual(
        page.map(({ id }) => id),
        remaining.slice(0, limit),
      );
      last = page.at(-1);
      if (last === undefined) break;
      // These include the hold of the cursor, and its neighbours on both sides.
      for (const hold of placed.slice(next, next + limit + 2)) {
        if (released.has(hold) || random.chance(0.5)) continue;
        await accounts.release({ key: `release ${hold}`, hold });
        released.add(hold);
      }
      if (random.chance(0.2)) await place();
    }
  });
}
