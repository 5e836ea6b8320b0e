// The data structures of accounts against plain arrays and maps: the table with its index and views, the open holds,
// and their records in a snapshot.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteReader, ByteWriter, bytesOf } from '#model/bytes.js';
import { AccountBook } from '../../../../consensus/accounts/account-book.ts';
import { PAGE_ROWS } from '../../../../consensus/accounts/account-row.ts';
import { declineOfParts, declinePartCount, declineParts } from '../../../../consensus/accounts/derived-records.ts';
import { type Hold, HoldTable } from '../../../../consensus/accounts/holds.ts';
import { IdIndex } from '../../../../consensus/accounts/id-index.ts';
import { itemsOf } from '../../../../consensus/accounts/record-store.ts';
import { decodeSettings, settingsOf } from '../../../../consensus/accounts/settings.ts';
import { AccountsReader, copyAccounts, encodeAccounts } from '../../../../consensus/accounts/snapshot-records.ts';
import { AMOUNT_MAX } from '../../../../consensus/vocabulary/accounts.ts';

const EURO = settingsOf({ asset: 'EUR/2', status: 'open', min: 0n, max: null, minAtOpening: 0n, maxAtOpening: null, metadata: '' });

function idOf(number: number): string {
  return `${'\xff'.repeat((number * 7) % 251)}${number}`.slice(-256);
}

function bookOf(count: number): AccountBook {
  const book = new AccountBook(7);
  for (let number = 0; number < count; number++) {
    book.table.add({ id: idOf(number), settings: EURO.encoded, debits: 0n, credits: 0n, lastOffset: 0, transactions: 0, openedAt: 1 });
  }
  return book;
}

/** Shared, because each writer allocates a slab. */
const writer = new ByteWriter();

function u128(amount: bigint): Uint8Array {
  writer.u128(amount);
  return writer.take();
}

function move({ table }: AccountBook, from: number, to: number, amount: bigint): void {
  const bytes = u128(amount);
  table.post(from, 'debit', bytes, 0);
  table.post(to, 'credit', bytes, 0);
}

function holdOf(number: number, expiresAt: number | undefined): Hold {
  return {
    digest: String(number).padStart(16),
    id: `hold-${number}`,
    from: 0,
    to: 1 + (number % 2),
    amount: 10n,
    expiresAt,
    placedAt: 1,
    tags: '',
  };
}

function restored(records: Iterable<Uint8Array>): AccountBook {
  const reader = new AccountsReader(11);
  for (const record of records) reader.add(record);
  return reader.finish();
}

test('accounts with ids of every length are found across pages, and absent ids are not', () => {
  const { table } = bookOf(9000);
  for (let number = 0; number < 9000; number++) {
    assert.equal(table.find(idOf(number)), number);
    assert.equal(table.idOf(number), idOf(number));
    assert.equal(table.find(`${idOf(number)}x`), undefined);
  }
});

test('the hash index finds an account with a high number in a nearly empty shard', () => {
  const ids: string[] = [];
  const hashOf = (id: string): number => index.hashOfBytes(new DataView(bytesOf(id).buffer), 0, id.length);
  const idAt = (account: number): string => ids[account] as string;
  const hasId = (account: number, id: string): boolean => idAt(account) === id;
  const index: IdIndex = new IdIndex({ idOf: idAt, hashOf: (account) => hashOf(idAt(account)), hasId, hasIdBytes: () => false }, 7);
  // Half of the shards stay empty until the numbers no longer fit in the slots of a small shard.
  for (let next = 0; ids.length < 9000; next++) if (hashOf(`${next}`) < 0 || ids.length >= 2047) ids.push(`${next}`);
  for (const [account, id] of ids.entries()) {
    index.extend(account + 1);
    assert.equal(index.find(id), account);
  }
  for (const [account, id] of ids.entries()) assert.equal(index.find(id), account);
});

test('a snapshot that has an id twice is not loaded', () => {
  const records = [...encodeAccounts(copyAccounts(bookOf(3)))];
  assert.throws(() => restored([...records, ...records.slice(1)]), /opened once/);
});

test('counters carry across every word, and throw beyond 128 bits', () => {
  const book = bookOf(2);
  let sum = 0n;
  for (const bits of [32n, 53n, 64n, 96n, 127n]) {
    for (const amount of [2n ** bits - 1n - sum, 1n]) {
      assert.equal(new ByteReader(u128(amount)).u128(), amount);
      move(book, 0, 1, amount);
      sum += amount;
      assert.deepEqual([book.table.read(0).debits, book.table.read(1).credits], [sum, sum]);
    }
  }
  move(book, 0, 1, AMOUNT_MAX - sum);
  assert.throws(() => move(book, 0, 1, 1n), /at most 128 bits/);
});

test('a view shows counters, settings and held amounts as of its opening', () => {
  const book = bookOf(3);
  const before = [0, 1, 2].map((number) => book.table.read(number));
  const view = book.table.openView();
  move(book, 0, 1, 5n);
  book.addHold(holdOf(1, undefined), { placedAt: 2, tags: '' });
  book.table.update(1, settingsOf({ ...EURO, status: 'closed' }).encoded);
  assert.deepEqual([view.read(0), view.read(1), view.read(2)], before);
  view.releaseBelow(2);
  move(book, 0, 2, 5n);
  assert.deepEqual(view.read(2), before[2]);
  assert.throws(() => view.read(1), /open part of a view/);
  view.close();
  move(book, 1, 2, 5n);
  assert.equal(view.memoryBytes, 0);
});

test('a view takes 50 bytes for each account that transfers change, and frees the pages that a scan has passed', () => {
  const count = 2 * PAGE_ROWS;
  const book = bookOf(count);
  const moveAll = (): void => {
    for (let number = 0; number < count; number++) move(book, number, (number + 1) % count, BigInt(number + 1) << 40n);
  };
  moveAll();
  const before = Array.from({ length: count }, (_, number) => book.table.read(number));
  const view = book.table.openView();
  moveAll();
  assert.equal(view.memoryBytes, 50 * count);
  for (const account of before) assert.deepEqual(view.read(account.number), account);
  view.releaseBelow(PAGE_ROWS + 1);
  moveAll();
  assert.equal(view.memoryBytes, 50 * PAGE_ROWS);
  assert.deepEqual(view.read(PAGE_ROWS + 1), before[PAGE_ROWS + 1]);
});

test('an id cannot be added twice', () => {
  const { table } = bookOf(100);
  assert.throws(() => table.add({ ...table.read(42), settings: EURO.encoded }), /opened once/);
});

test('a snapshot restores the largest numbers, and shared and unshared settings as of its point', () => {
  const book = new AccountBook();
  const large = 2 ** 48 - 1;
  const expected = Array.from({ length: 5000 }, (_, number) => {
    const settings = settingsOf({ ...EURO, metadata: number % 3 === 0 ? '' : `{"n":${number}}` });
    const amount = AMOUNT_MAX >> BigInt((number >> 1) % 129);
    const [debits, credits] = number % 2 === 0 ? [amount, 0n] : [0n, amount];
    const numbers = { debits, credits, lastOffset: large - number, transactions: 2 ** (number % 48), openedAt: large - 5000 + number };
    book.table.add({ ...numbers, id: idOf(number), settings: settings.encoded });
    return { ...numbers, number, id: idOf(number), settings, heldDebits: 0n, heldCredits: 0n };
  });
  const copy = copyAccounts(book);
  const { memoryBytes } = book;
  book.table.update(4999, EURO.encoded);
  book.table.update(0, settingsOf({ ...EURO, status: 'frozen' }).encoded);
  assert.deepEqual([book.table.read(4999).settings, book.table.read(0).settings.status], [EURO, 'frozen']);
  const { table } = restored(encodeAccounts(copy));
  for (const account of expected) assert.deepEqual(table.read(table.find(account.id) ?? -1), account);
  assert.equal(table.memoryBytes, memoryBytes);
});

test('the holds that are due equal those of a plain list, while holds come and go', () => {
  const table = new HoldTable();
  const open = new Map<string, Hold>();
  for (let number = 1; number <= 600; number++) {
    const hold = holdOf(number, number % 5 === 0 ? undefined : (number * 7919) % 101);
    table.add(hold);
    open.set(hold.digest, hold);
    const victim = holdOf((number * 31) % (number + 1), 0).digest;
    if (number % 3 !== 0 && open.delete(victim)) table.remove(victim);
    const times = [...open.values()].flatMap(({ expiresAt }) => expiresAt ?? []);
    assert.equal(table.nextExpiry, times.length === 0 ? undefined : Math.min(...times));
    assert.equal(table.due(50, 1000).length, times.filter((time) => time <= 50).length);
    assert.equal(table.heldOn(0).debits, BigInt(10 * open.size));
  }
  assert.deepEqual([...itemsOf(table.all())], [...open.values()]);
  for (const digest of open.keys()) table.remove(digest);
  assert.deepEqual([table.memoryBytes, [...itemsOf(table.of(0))]], [0, []]);
});

test('a snapshot holds the accounts of its point although transfers continue, and restores to the same bytes', () => {
  const book = bookOf(2000);
  move(book, 1999, 0, 2n ** 100n);
  for (let number = 1; number <= 1500; number++)
    book.addHold(holdOf(number, number % 2 === 0 ? number : undefined), { placedAt: number, tags: '' });
  const expected = [...encodeAccounts(copyAccounts(book))];
  const records: Uint8Array[] = [];
  for (const record of encodeAccounts(copyAccounts(book))) {
    records.push(record);
    move(book, 0, 1999, 1n);
  }
  assert.deepEqual(records, expected);
  assert.ok(records.length > 4 && records.every(({ length }) => length < 64 * 1024));
  const copy = restored(records);
  assert.deepEqual([...encodeAccounts(copyAccounts(copy))], expected);
  assert.deepEqual([copy.table.read(0).heldDebits, copy.holds.nextExpiry, copy.memoryBytes], [15_000n, 2, book.memoryBytes]);
  assert.throws(() => restored(records.slice(0, -1)), /all its accounts and holds/);
});

test('a snapshot fails if debits and credits differ in an asset, even if the differences cancel out', () => {
  const book = bookOf(2);
  book.table.update(1, settingsOf({ ...EURO, asset: 'USD/2' }).encoded);
  move(book, 0, 1, 3n);
  assert.throws(() => [...encodeAccounts(copyAccounts(book))], /debits equal credits in "EUR\/2", but they differ by -3/);
});

test('a partition without accounts adds nothing to a snapshot', () => {
  assert.deepEqual([...encodeAccounts(copyAccounts(new AccountBook()))], []);
});

test('settings and declines are decoded as they were encoded', () => {
  const fields = { asset: 'x'.repeat(32), min: -AMOUNT_MAX, max: AMOUNT_MAX, minAtOpening: null, maxAtOpening: 0n, metadata: '{"a":1}' };
  const settings = settingsOf({ ...fields, status: 'frozen' });
  assert.deepEqual(decodeSettings(settings.encoded), settings);
  for (const length of [0, 8, 9, 256]) {
    const decline = { reason: 'ALREADY_REVERSED', leg: 70_000, account: '\xe9'.repeat(length) } as const;
    const parts = declineParts(decline);
    assert.equal(declinePartCount(parts[0] as Uint8Array), parts.length);
    assert.deepEqual(declineOfParts(parts), decline);
  }
});
