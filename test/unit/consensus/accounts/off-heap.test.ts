// The structures that keep settings and holds outside the JavaScript heap, against plain maps.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesOf } from '#model/bytes.js';
import { AccountBook } from '../../../../consensus/accounts/account-book.ts';
import { encodeCounts, NO_BUDGETS } from '../../../../consensus/accounts/budgets.ts';
import { type Hold, HoldTable } from '../../../../consensus/accounts/holds.ts';
import { itemsOf, RecordStore } from '../../../../consensus/accounts/record-store.ts';
import { settingsOf } from '../../../../consensus/accounts/settings.ts';
import { hashWord } from '../../../../consensus/vocabulary/key-rows.ts';

const HOLD: Hold = { digest: '', id: '', from: 0, to: 1, amount: 1n, expiresAt: undefined, placedAt: 1, tags: '' };

function randomBelow(): (end: number) => number {
  let count = 0;
  return (end) => (hashWord(1, count++) >>> 0) % end;
}

test('the hold table equals a map while it grows and shrinks, and its lists keep their moment', () => {
  const below = randomBelow();
  const table = new HoldTable(7);
  const model = new Map<string, Hold>();
  const frozen = [];
  for (let step = 1; step <= 12_000; step++) {
    const digest = `${below(2_000)}`.padStart(16, '\xff');
    const before = model.get(digest);
    assert.equal(table.get(digest)?.amount, before?.amount);
    const change = { amount: 3n ** BigInt(below(70)) - 1n, expiresAt: below(3) === 0 ? before?.expiresAt : below(99) * 3 ** below(29) };
    const isShrinking = step > 5_000 && step <= 10_000;
    if (before === undefined && !isShrinking) {
      const hold = { digest, id: `${step}`, from: below(40), to: below(400), ...change, placedAt: step, tags: 't'.repeat(below(50)) };
      table.add(hold);
      model.set(digest, hold);
    } else if (before !== undefined && (isShrinking || below(3) === 0)) {
      table.remove(digest);
      model.delete(digest);
    } else if (before !== undefined) {
      table.change(digest, change);
      model.set(digest, { ...before, ...change });
    }
    if (step % 2_000 !== 0) continue;
    const holds = [...model.values()];
    frozen.push({ list: table.all(), holds });
    for (let account = 0; account < 400; account += 13) {
      const own = holds.filter(({ from, to }) => from === account || to === account);
      const sum = (side: 'from' | 'to') => own.reduce((total, hold) => total + (hold[side] === account ? hold.amount : 0n), 0n);
      assert.deepEqual(table.heldOn(account), { debits: sum('from'), credits: sum('to') });
      frozen.push({ list: table.of(account), holds: own });
    }
    const ids = (some: Hold[]) => some.map(({ id }) => id).sort();
    assert.deepEqual(ids(table.due(2 ** 40, step)), ids(holds.filter(({ expiresAt = 2 ** 41 }) => expiresAt <= 2 ** 40)));
    const prefixed = holds.filter(({ id }) => id.startsWith('11')).length;
    assert.deepEqual([table.countWithPrefix('11'), table.scanForPrefix('11')], [prefixed, prefixed]);
  }
  for (const { list, holds } of frozen) assert.deepEqual([...itemsOf(list)], holds);
});

test('holds whose digests have the same hash stay apart', () => {
  const table = new HoldTable(0);
  const [first, second] = ['15298'.padStart(16), '44138'.padStart(16)] as const;
  table.add({ ...HOLD, digest: first });
  assert.equal(table.get(second), undefined);
  table.add({ ...HOLD, digest: second, amount: 2n });
  assert.deepEqual([table.get(first)?.amount, table.get(second)?.amount], [1n, 2n]);
  table.remove(first);
  assert.deepEqual([table.get(first)?.amount, table.get(second)?.amount], [undefined, 2n]);
});

test('replaced and deleted records give their memory back', () => {
  const below = randomBelow();
  const store = new RecordStore();
  const record = bytesOf('x'.repeat(200));
  for (let number = 0; number <= 2_048; number++) store.set(number, record);
  const { memoryBytes } = store;
  assert.ok(memoryBytes < 1.1 * 2_048 * record.length);
  for (let step = 0; step < 4_000; step++) store.set(below(2_048), record);
  assert.ok(store.memoryBytes < 1.13 * memoryBytes);
  for (let number = 0; number <= 2_048; number++) store.delete(number);
  assert.ok(store.memoryBytes < memoryBytes / 10);
});

/** Two full pages, followed by one record. */
function storeOf(record: Uint8Array): RecordStore {
  const store = new RecordStore();
  for (let number = 0; number <= 2_048; number++) store.set(number, record);
  return store;
}

// The limit admits new accounts in place of erased metadata, so its memory must really be free.
test('deleting half of the records frees their memory', () => {
  const store = storeOf(new Uint8Array(1000));
  const { memoryBytes } = store;
  for (let number = 0; number < 2_048; number += 2) store.delete(number);
  assert.ok(store.memoryBytes < 0.7 * memoryBytes);
});

test('a few changes copy neither a full page nor a nearly empty one', () => {
  const record = new Uint8Array(100);
  const store = storeOf(record);
  const copiesOver = (changes: number): number => {
    const buffers = new Set([store.get(0)?.bytes]);
    for (let change = 0; change < changes; change++) {
      store.set(0, record);
      buffers.add(store.get(0)?.bytes);
    }
    return buffers.size - 1;
  };
  assert.equal(copiesOver(20), 0);
  for (let number = 1; number < 2_048; number++) store.delete(number);
  assert.ok(copiesOver(200) <= 20);
});

test('a view needs little memory for changes that are far apart, and frees them after a scan has passed', () => {
  const { table } = new AccountBook();
  table.count = 200_000;
  const view = table.openView();
  for (let account = 0; account < view.count; account += 500) {
    view.saveHeld(account, { debits: 1n, credits: 2n });
    view.saveSettings(account, `${account}`);
  }
  assert.ok(view.memoryBytes < 400 * 300);
  view.releaseBelow(1_000);
  view.saveSettings(1_001, 'first');
  view.saveSettings(1_001, 'second');
  assert.deepEqual([view.encodedSettingsOf(1_000), view.encodedSettingsOf(1_001)], ['1000', 'first']);
  view.releaseBelow(view.count);
  assert.equal(view.memoryBytes, 0);
});

test('a record is overwritten in place, but only within its own bytes', () => {
  const store = new RecordStore();
  for (const number of [0, 1]) store.set(number, bytesOf('abcd'));
  const record = store.get(0) ?? assert.fail('the record is missing');
  record.advance(2);
  store.overwrite(record, bytesOf('.XY.'), 1, 3);
  assert.throws(() => store.overwrite(record, bytesOf('Z'), 0, 1), /record is complete/);
  assert.deepEqual([store.get(0)?.raw(4), store.get(1)?.raw(4)], ['abXY', 'abcd']);
});

test('lazy settings and views keep their values after the account is updated', () => {
  const { table } = new AccountBook();
  const limits = { min: -7n, max: null, minAtOpening: 7n, maxAtOpening: 2n ** 127n };
  const versionOf = (number: number) =>
    settingsOf({ asset: 'EUR/2', status: 'frozen', ...limits, metadata: `${number}`.padEnd(1024, '\xe4') });
  table.add({ id: 'a', settings: versionOf(0).encoded, debits: 0n, credits: 0n, lastOffset: 0, transactions: 0, openedAt: 1 });
  const { settings } = table.readLazily(0, 'a');
  const view = table.openView();
  for (let number = 1; number <= 20; number++) table.update(0, versionOf(number).encoded);
  assert.deepEqual({ ...settings, metadata: settings.metadata, encoded: settings.encoded }, versionOf(0));
  assert.deepEqual([view.read(0).settings, table.read(0).settings, table.assetOf(0)], [versionOf(0), versionOf(20), 'EUR/2']);
});

test('lazy settings and views keep their counts after the table overwrites them, and other lengths are refused', () => {
  const { table } = new AccountBook();
  const fields = { asset: 'EUR/2', status: 'open', min: 0n, max: null, minAtOpening: 0n, maxAtOpening: null, metadata: '{}' } as const;
  // The amounts are on both sides of the largest safe integer.
  const budget = { day: 2n ** 53n - 1n, month: 2n ** 53n + 1n, timeZone: 'Asia/Tokyo' };
  const countsOf = (used: bigint) => (['day', 'month'] as const).map((period) => ({ period, start: 1, since: 2, used }));
  const versionOf = (used: bigint) => settingsOf({ ...fields, budgets: { ...NO_BUDGETS, budget, counts: countsOf(used) } });
  const versions = [versionOf(0n), settingsOf(fields), settingsOf({ ...fields, metadata: 'x'.repeat(200) })];
  for (const [at, { encoded }] of versions.entries())
    table.add({ id: `${at}`, settings: encoded, debits: 0n, credits: 0n, lastOffset: 0, transactions: 0, openedAt: 1 });
  const [settings, view, memoryBytes] = [table.settingsOf(0), table.openView(), table.memoryBytes];
  const setCounts = (account: number, counts: string) => table.setCounts(account, bytesOf(`.${counts}.`), 1, 1 + counts.length);
  for (const used of [1n, 2n ** 128n - 1n]) setCounts(0, encodeCounts(countsOf(used)));
  for (const account of [1, 2]) setCounts(account, '');
  for (const account of [0, 1, 2]) assert.throws(() => setCounts(account, encodeCounts(countsOf(3n).slice(1))), /the counts of its budget/);
  assert.deepEqual({ ...settings, metadata: settings.metadata, encoded: settings.encoded }, versionOf(0n));
  assert.deepEqual([view.read(0).settings, table.read(0).settings], [versionOf(0n), versionOf(2n ** 128n - 1n)]);
  assert.equal(table.memoryBytes, memoryBytes);
});
