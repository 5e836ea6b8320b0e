// The rights that a tail reports, and their comparison. `scoped-tail` checks the comparison against real tails.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline, type TailFilter } from '@ledgerline/client';
import { compareRights, isSameRights, presentRights, type ReadRights, rightsOf } from '@ledgerline/client/internal';
import { memoryLedger } from '../../../../cmd/testkit/memory-ledger.ts';

type Fields = Partial<NonNullable<ReadRights['grant']>> | undefined;

const rights = (fields: Fields, name = 'café'): ReadRights => ({
  name,
  ...(fields && { grant: { keyPrefix: '', read: [], readTags: [], readKeys: [], ...fields } }),
});

test('a caller of any role learns its name and its present rights', async ({ signal }) => {
  await using testing = await memoryLedger();
  const present = async (role: 'scoped' | 'reader') => {
    await using ledger = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'café', role } });
    return await presentRights(ledger, { partition: 1, signal });
  };
  const accounts = testing.ledger.accounts();
  assert.equal(await present('reader'), undefined);
  const fields = { keyPrefix: 'é:', readTags: ['größe'], readKeys: ['€'] };
  await accounts.grant({ key: 'grant', name: 'café', ...fields, read: ['ü', 'a*'], debit: ['b'] });
  assert.deepEqual(await present('scoped'), rights({ ...fields, read: ['a*', 'ü'] }));
  assert.deepEqual(await present('reader'), rights(undefined));
  await accounts.revoke({ key: 'revoke', name: 'café' });
  await assert.rejects(present('scoped'), { code: 'FORBIDDEN' });
});

test('a page that skips a payment has the narrower rights, even if they were restored before it was read', async () => {
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR', min: null })));
  const first = await accounts.grant({ key: 'grant', name: 'café', read: ['shop'] });
  await using scoped = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'café', role: 'scoped' } });
  await using tail = scoped.tail({ from: first.offset });
  const pages = tail.pages();
  await pages.next();
  const expected = [];
  for (const [step, id] of ['shop', 'other', 'shop', 'other', 'shop'].entries()) {
    await accounts.grant({ key: `grant-${step}`, name: 'café', read: [id] });
    const { offset } = await accounts.transfer({ key: `pay-${step}`, from: 'bank', to: 'shop', amount: 1n });
    expected.push({ offset, id });
  }
  let page = (await pages.next()).value ?? assert.fail();
  for (const { offset, id } of expected) {
    while (page.offset < offset) page = (await pages.next()).value ?? assert.fail();
    assert.deepEqual([rightsOf(page), page.transactions.length], [rights({ read: [id] }), id === 'shop' ? 1 : 0]);
  }
});

test('a comparison reports only what a filter can lose, and the reverse change as a gain', () => {
  const shop = { read: ['shops:*'] };
  const tagged = { ...shop, readTags: ['order'] };
  const cases: readonly (readonly [Fields, Fields, TailFilter, 'nothing' | 'content' | 'transactions'])[] = [
    [undefined, undefined, {}, 'nothing'],
    [{ read: ['shops:*', 'shops:1', 'shops:2*'] }, shop, {}, 'nothing'],
    [{ keyPrefix: 'a', readKeys: ['ab'] }, { keyPrefix: 'a' }, {}, 'nothing'],
    [{ readKeys: ['a'], ...tagged }, { readKeys: ['a'], ...shop }, { callers: ['cards'] }, 'nothing'],
    [undefined, shop, {}, 'transactions'],
    [undefined, shop, { accounts: ['shops:1'] }, 'content'],
    [undefined, shop, { accounts: ['shops:1'], declined: true }, 'transactions'],
    [undefined, shop, { accounts: ['shops:1'], callers: ['cards'] }, 'transactions'],
    [undefined, shop, { accountPrefixes: ['shops:'] }, 'content'],
    [undefined, shop, { accountPrefixes: ['shops'] }, 'transactions'],
    [shop, { read: ['shops:1'] }, { accountPrefixes: ['shops:1'] }, 'transactions'],
    [shop, { read: ['shops:1'] }, { accounts: ['shops:1'] }, 'content'],
    [{ read: ['a*'] }, { read: ['a**'] }, {}, 'transactions'],
    [tagged, shop, {}, 'content'],
    [tagged, shop, { accounts: ['shops:1'], tags: { order: '1' } }, 'transactions'],
    [{ ...shop, keyPrefix: 'a' }, shop, {}, 'transactions'],
    [{ ...shop, keyPrefix: 'a' }, shop, { accounts: ['shops:1'] }, 'content'],
    [{ keyPrefix: 'a' }, { readKeys: ['a'] }, { lockPrefixes: ['x'] }, 'transactions'],
  ];
  for (const [wide, narrow, filter, lost] of cases) {
    const forward = compareRights(rights(wide), rights(narrow), filter);
    const backward = compareRights(rights(narrow), rights(wide), filter);
    const [selection, content] = [lost === 'transactions', lost !== 'nothing'];
    assert.deepEqual(
      [forward.selection, forward.content, backward.selection, backward.content].map(({ narrowed, widened }) => [narrowed, widened]),
      [selection, content].map((one) => [one, false]).concat([selection, content].map((one) => [false, one])),
      JSON.stringify([wide, narrow, filter]),
    );
  }
});

test('a new name is no change of rights, and the summary names each changed right', () => {
  const [before, renamed] = [rights({ read: ['a'] }), rights({ read: ['a'] }, 'new')];
  const same = { narrowed: false, widened: false };
  assert.deepEqual(compareRights(before, renamed, {}), { isRenamed: true, selection: same, content: same, summary: '' });
  assert.deepEqual([isSameRights(before, renamed), isSameRights(before, structuredClone(before))], [false, true]);
  assert.equal(compareRights(before, rights({ readKeys: ['b'] }), {}).summary, "lost `read` on 'a', gained `readKeys` 'b'");
});
