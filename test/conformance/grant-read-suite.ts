// The part of the ledger suite that covers what `readTags` and `readKeys` let a scoped caller read.
import assert from 'node:assert/strict';
import { type AccountTransactionsOptions, type Decision, Ledgerline } from '@ledgerline/client';
import { listOf } from '../support/account-history.ts';

type On = (behaviour: string, run: (ledger: Ledgerline, underTest: { readonly url: string }) => Promise<void>) => void;

const FORBIDDEN = { code: 'FORBIDDEN', outcome: 'none' };

/** The caller `name` has no grant yet. Searches start after the accounts were opened. */
async function setUp(ledger: Ledgerline, url: string, name: string) {
  const [bank, shop, other] = [`${name}/bank`, `${name}/shop`, `${name}/other`];
  const admin = ledger.accounts();
  const opened = await admin.open([bank, shop, other].map((id) => ({ id, asset: 'EUR/2', min: id === bank ? null : 0n })));
  const scoped = await Ledgerline.connect(url, { onBehalfOf: { name, role: 'scoped' } });
  const accounts = scoped.accounts();
  const search = (options?: AccountTransactionsOptions) => listOf(accounts.transactions({ since: opened.offset + 1, ...options }));
  const offsets = async (options: AccountTransactionsOptions) => (await search(options)).map(({ offset }) => offset);
  return { admin, scoped, accounts, bank, shop, other, search, offsets, [Symbol.asyncDispose]: () => scoped.close() };
}

export function grantReadTests(on: On): void {
  tagTests(on);
  keyTests(on);
  ownershipTests(on);
}

function tagTests(on: On): void {
  on('`readTags` shows and searches only those tags, on the transactions of a readable account', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'tags');
    const { admin, accounts, bank, shop, other, search, offsets } = world;
    await admin.grant({ key: 'grant/tags', name: 'tags', keyPrefix: 'tags:', read: [shop], readTags: ['order'] });
    const tags = { order: 'tags-17', orders: 'x', customer: 'ann' };
    const paid = await admin.transfer({ key: 'paid/tags', from: bank, to: shop, amount: 5n, tags, data: 'secret' });
    await admin.transfer({ key: 'plain/tags', from: bank, to: shop, amount: 5n, tags: { customer: 'ann' } });
    await admin.transfer({ key: 'elsewhere/tags', from: bank, to: other, amount: 5n, tags });
    await assert.rejects(admin.transfer({ key: 'declined/tags', from: shop, to: other, amount: 99n, tags }), { code: 'DECLINED' });
    const refund = await admin.reverse({ key: 'refund/tags', of: 'paid/tags' });
    const order = { order: 'tags-17' };
    const statements = [await listOf(accounts.statement(shop)), await listOf(accounts.statement(shop, { by: 'effectiveAt' }))];
    for (const items of [await search({ declined: true }), ...statements]) {
      assert.deepEqual(
        items.map((item) => ('tags' in item ? item.tags : 'absent')),
        [order, 'absent', order],
      );
      for (const item of items) for (const name of ['key', 'data', 'caller']) assert.ok(!(name in item), name);
    }
    assert.deepEqual(await offsets({ tags: order, declined: true }), [paid.offset, refund.offset]);
    for (const hidden of [{ customer: 'ann' }, { orders: 'x' }, { ...order, customer: 'ann' }])
      assert.deepEqual(await offsets({ tags: hidden, declined: true }), []);
    await admin.grant({ key: 'narrow/tags', name: 'tags', keyPrefix: 'tags:', read: [shop] });
    assert.deepEqual(await offsets({ tags: order }), []);
  });

  on('a search by hold does not match a transaction whose change of that hold is hidden', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'hidden');
    const { admin, bank, shop, other, offsets } = world;
    await admin.grant({ key: 'grant/hidden', name: 'hidden', keyPrefix: 'hidden:', read: [shop] });
    const placed = await admin.hold({ key: 'hidden:1', from: bank, to: other, amount: 5n });
    const both = ledger.begin({ type: 'both.v1', key: 'both/hidden' });
    const { offset } = await both.release({ hold: 'hidden:1' }).transfer({ from: bank, to: shop, amount: 1n }).commit();
    assert.deepEqual([await offsets({}), await offsets({ hold: 'hidden:1' })], [[placed.offset, offset], [placed.offset]]);
  });
}

function keyTests(on: On): void {
  on('`readKeys` reads transactions by key and by tag, with data and declines, but without balances', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'keys');
    const { admin, scoped, accounts, bank, shop, other, search } = world;
    await admin.grant({ key: 'grant/keys', name: 'keys', readKeys: ['keys-pay:'] });
    const tags = { order: 'keys-17' };
    const { offset } = await admin.transfer({ key: 'keys-pay:1', from: bank, to: shop, amount: 5n, tags, data: 'note' });
    await assert.rejects(admin.transfer({ key: 'keys-pay:2', from: shop, to: other, amount: 9n, tags }), { code: 'DECLINED' });
    await admin.transfer({ key: 'keys-pay', from: bank, to: shop, amount: 5n, tags });
    await admin.reverse({ key: 'keys-pay:3', of: 'keys-pay:1' });
    await admin.reverse({ key: 'keys-pay:4', of: 'keys-pay' });
    const found = await search({ tags, declined: true });
    assert.equal(found.length, 4);
    for (const [at, transaction] of found.entries()) {
      const key = `keys-pay:${at + 1}`;
      const whole = (await admin.transaction(key)) ?? assert.fail(key);
      const reverses = at === 3 ? [{ offset: offset + 2 }] : whole.reverses;
      assert.deepEqual({ ...transaction }, { ...whole, cursor: transaction.cursor, balances: {}, reverses });
      assert.deepEqual(await accounts.transaction(key), transaction);
      assert.deepEqual(await scoped.lookup(key, { partition: 1 }), await ledger.lookup(key, { partition: 1, linearizable: true }));
    }
    assert.equal(await accounts.transaction('keys-pay:5'), undefined);
    for (const read of [() => accounts.transaction('keys-pay'), () => scoped.lookup('keys-pay', { partition: 1 })])
      await assert.rejects(read(), { ...FORBIDDEN, message: /must begin with one of its `readKeys`/ });
    await assert.rejects(accounts.get(shop), FORBIDDEN);
  });

  on('`readKeys` reads holds without a right on their accounts, and shows their ids and keys in lists', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'held');
    const { admin, accounts, bank, shop, other, search } = world;
    await admin.grant({ key: 'grant/held', name: 'held', keyPrefix: 'held:', read: [shop], readKeys: ['held-pay:'] });
    await admin.hold({ key: 'held-pay:1', from: bank, to: other, amount: 5n });
    await admin.capture({ key: 'held-pay:2', hold: 'held-pay:1' });
    assert.deepEqual(await accounts.getHold('held-pay:1'), await admin.getHold('held-pay:1'));
    assert.deepEqual(
      (await search({ hold: 'held-pay:1' })).map(({ key }) => key),
      ['held-pay:1', 'held-pay:2'],
    );
    for (const key of ['held-pay:3', 'foreign/held']) await admin.hold({ key, from: bank, to: shop, amount: 5n });
    assert.deepEqual(
      (await listOf(accounts.holds(shop))).map(({ id }) => id),
      ['held-pay:3', undefined],
    );
    await admin.capture({ key: 'capture/held', hold: 'held-pay:3' });
    await admin.capture({ key: 'held-pay:4', hold: 'foreign/held' });
    assert.deepEqual(
      (await search()).slice(-2).map(({ key, holds }) => [key, holds[0]?.id]),
      [
        [undefined, 'held-pay:3'],
        ['held-pay:4', undefined],
      ],
    );
    assert.deepEqual(
      (await listOf(accounts.statement(shop))).map(({ key }) => key),
      [undefined, 'held-pay:4'],
    );
    for (const read of [() => accounts.getHold('foreign/held'), () => search({ hold: 'foreign/held' })])
      await assert.rejects(read(), { ...FORBIDDEN, message: /its `keyPrefix` or one of its `readKeys`/ });
  });
}

function ownershipTests(on: On): void {
  on('`readKeys` allows no write, no retry of a write and no `resolve`', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'only');
    const { admin, scoped, accounts, bank, shop, other } = world;
    await admin.grant({ key: 'grant/only', name: 'only', keyPrefix: 'only:', debit: ['*'], credit: ['*'], readKeys: ['only-pay:'] });
    const leg = { from: bank, to: shop, amount: 5n };
    const pay = (decision: Decision) => void decision.transfer(leg);
    await admin.transfer({ key: 'only-pay:paid', ...leg });
    await admin.hold({ key: 'only-pay:held', ...leg });
    await ledger.transact({ key: 'only-pay:transacted', type: 'pay.v1' }, pay);
    await assert.rejects(admin.transfer({ key: 'only-pay:declined', from: other, to: shop, amount: 1n }), { code: 'DECLINED' });
    const before = await ledger.committedOffset();
    for (const key of ['only-pay:paid', 'only-pay:transacted', 'only-pay:declined', 'only-pay:unused']) {
      await assert.rejects(accounts.transfer({ key, ...leg }), FORBIDDEN, key);
      await assert.rejects(scoped.transact({ key, type: 'pay.v1' }, pay), FORBIDDEN, key);
      await assert.rejects(scoped.resolve(key, { partition: 1 }), { code: 'FORBIDDEN' }, key);
    }
    await assert.rejects(accounts.reverse({ key: 'only:1', of: 'only-pay:paid' }), FORBIDDEN);
    await assert.rejects(accounts.release({ key: 'only:2', hold: 'only-pay:held' }), FORBIDDEN);
    assert.equal(await ledger.committedOffset(), before);
  });

  on('`readKeys` allows no `resolve` without a partition either', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'any');
    const { scoped } = world;
    const commits = [];
    for (const partition of [1, 2]) {
      await ledger.accounts({ partition }).grant({ key: 'grant/any', name: 'any', keyPrefix: 'any:', readKeys: ['any-pay:'] });
      await ledger.submit({ key: `any-pay:${partition}`, type: 'note.v1', data: '', partition });
      commits.push(await ledger.submit({ key: `any:${partition}`, type: 'note.v1', data: '', partition }));
    }
    for (const { partition, offset } of commits) {
      assert.equal((await scoped.lookup(`any-pay:${partition}`)).kind, 'committed');
      await assert.rejects(scoped.resolve(`any-pay:${partition}`), { code: 'FORBIDDEN', denial: 'scope' });
      assert.deepEqual(await scoped.resolve(`any:${partition}`), await ledger.resolve(`any:${partition}`));
      assert.equal(await ledger.committedOffset({ partition }), offset);
    }
  });

  on('a grant without a key prefix owns nothing, not even the generated keys of its name', async (ledger, { url }) => {
    await using world = await setUp(ledger, url, 'none');
    const { admin, scoped, accounts, bank, shop, offsets } = world;
    await admin.grant({ key: 'grant/none', name: 'none', keyPrefix: 'none:', manage: ['none/*'] });
    const { key, offset } = await accounts.open({ id: 'none/new', asset: 'EUR/2' });
    assert.deepEqual([(await accounts.transaction(key))?.offset, await offsets({})], [offset, [offset]]);
    await admin.grant({ key: 'narrow/none', name: 'none' });
    await admin.hold({ key: 'none:1', from: bank, to: shop, amount: 1n });
    assert.deepEqual(await offsets({ declined: true }), []);
    for (const used of [key, 'none:1']) {
      await assert.rejects(accounts.transaction(used), FORBIDDEN);
      await assert.rejects(scoped.lookup(used, { partition: 1 }), FORBIDDEN);
      await assert.rejects(scoped.resolve(used, { partition: 1 }), { code: 'FORBIDDEN' });
    }
  });
}
