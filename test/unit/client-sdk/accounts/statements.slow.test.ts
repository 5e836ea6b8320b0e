// Statements and past balances through the SDK, against a real node in memory and a naive recomputation.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AccountStatementLine } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../../../cmd/shared/random.ts';
import { AccountJournal, collect, journalLines, openUnlimited } from '../../../support/account-journal.ts';

test('a line has the offset, cursor, time, key and type of its transaction, and only posted legs produce lines', async () => {
  await using memory = await memoryLedger();
  const { ledger } = memory;
  const accounts = ledger.accounts();
  await accounts.open([
    { id: 'bank', asset: 'EUR/2', min: null },
    { id: 'zoë', asset: 'EUR/2' },
  ]);
  const binary = Buffer.of(0xff, 0);
  await accounts.transfer({ key: 'dépôt', type: 'deposit.v1', from: 'bank', to: 'zoë', amount: 100n });
  await assert.rejects(accounts.transfer({ key: 'declined', from: 'zoë', to: 'bank', amount: 101n }), { code: 'DECLINED' });
  await accounts.hold({ key: 'hold', from: 'zoë', to: 'bank', amount: 30n });
  await accounts.capture({ key: binary, hold: 'hold', amount: 20n });
  await accounts.reverse({ key: 'refund', of: binary });
  await accounts.transfer({ key: 'all', legs: [{ from: 'zoë', to: 'bank', amount: 999n, upTo: true }] });

  const lines = await collect(accounts.statement('zoë'));
  assert.deepEqual(
    lines.map(({ offset, key, type, counterparty, amount, balance }) => [offset, key, type, counterparty, amount, balance]),
    [
      [2, 'dépôt', 'deposit.v1', 'bank', 100n, 100n],
      [5, { named: binary, partition: 1 }, 'ledgerline.account.capture', 'bank', -20n, 80n],
      [6, 'refund', 'ledgerline.account.reverse', 'bank', 20n, 100n],
      [7, 'all', 'ledgerline.account.transfer', 'bank', -100n, 0n],
    ],
  );
  for (const { offset, place, timestamp } of lines) {
    const transaction = await ledger.get(offset);
    assert.deepEqual([place, timestamp], [transaction?.place, transaction?.timestamp]);
  }
});

test('statements and past balances equal a naive recomputation, for hot and cold accounts', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const random = new Random(26);
  const journal = new AccountJournal();
  const names = ['hot', 'warm', 'other', 'cool', 'cold'];
  await openUnlimited(accounts, names);
  const ids = [...Array(60).fill('hot'), ...Array(20).fill('warm'), ...Array(20).fill('other'), 'cool'];
  await journal.transfer(accounts, [{ from: 'hot', to: 'cold', amount: 1n }]);
  await journal.transferRandomly(accounts, { random, ids, count: 1_300, waveMax: 60 });
  const end = await journal.transfer(accounts, [{ from: 'cold', to: 'hot', amount: 1n }]);
  const transactionsOf = (id: string) => new Set(journal.linesOf(id).map(({ offset }) => offset)).size;
  assert.ok(transactionsOf('hot') > 1_000 && transactionsOf('cool') > 32);

  const times = (await collect(memory.ledger.tail({ from: 1, to: end }))).map(({ timestamp }) => timestamp);
  const bound = () => (random.chance(0.5) ? random.integer(0, end + 1) : new Date(random.pick(times) + random.integer(-1, 1)));
  const isBefore = (line: AccountStatementLine, limit: Date | number) =>
    typeof limit === 'number' ? line.offset < limit : line.timestamp < limit.getTime();
  for (const id of names) {
    const all = await collect(accounts.statement(id));
    assert.deepEqual(journalLines(all), journal.linesOf(id));
    assert.deepEqual(await collect(accounts.statement(id, { newestFirst: true })), all.toReversed());
    for (let round = 0; round < 20; round++) {
      const newestFirst = random.chance(0.5);
      const ordered = newestFirst ? all.toReversed() : all;
      const skipped = random.chance(0.5) ? random.integer(1, all.length) : 0;
      const [since, until] = [random.chance(0.4) ? bound() : undefined, random.chance(0.4) ? bound() : undefined];
      const limit = random.pick([Number.POSITIVE_INFINITY, 0, 1, 33, 100, 1_001]);
      const options = { since, until, limit, newestFirst, after: ordered[skipped - 1]?.cursor };
      const expected = ordered
        .slice(skipped)
        .filter((line) => (since === undefined || !isBefore(line, since)) && (until === undefined || isBefore(line, until)));
      assert.deepEqual(await collect(accounts.statement(id, options)), expected.slice(0, limit), `${id} ${JSON.stringify(options)}`);
    }
  }
  for (let round = 0; round < 30; round++) {
    const asOf = bound();
    const offset = typeof asOf === 'number' ? Math.min(asOf, end) : times.findLastIndex((time) => time <= asOf.getTime()) + 1;
    const found = await accounts.get(names, { asOf: typeof asOf === 'number' ? offset : asOf });
    // After the last transaction, it depends on later entries without transactions.
    const final = typeof asOf === 'number' || offset < end || found[0]?.final;
    const balanceOf = (id: string) => ({ id, asset: 'EUR/2', balance: journal.balanceAt(id, offset), offset, final });
    assert.deepEqual(
      found,
      names.map((id) => (offset === 0 ? undefined : balanceOf(id))),
    );
  }
});

test('every offset is read correctly on both sides of a checkpoint', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const journal = new AccountJournal();
  await openUnlimited(accounts, ['a', 'b']);
  for (let count = 1; count <= 65; count++) {
    await journal.transfer(accounts, [{ from: 'a', to: 'b', amount: BigInt(count) }]);
    if (count % 32 < 2) assert.deepEqual(journalLines(await collect(accounts.statement('b'))), journal.linesOf('b'));
  }
  const first = async (options: object) => (await collect(accounts.statement('b', { ...options, limit: 1 })))[0]?.offset;
  for (let offset = 2; offset <= 66; offset++) {
    assert.equal((await accounts.get('b', { asOf: offset }))?.balance, journal.balanceAt('b', offset));
    assert.deepEqual([await first({ since: offset }), await first({ until: offset + 1, newestFirst: true })], [offset, offset]);
  }
});

test('a cursor continues in the middle of a transaction with more legs than a page, in both directions', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const journal = new AccountJournal();
  await openUnlimited(accounts, ['a', 'b', 'c']);
  const legs = Array.from({ length: 3_300 }, (_, at) => ({ from: 'abc'.charAt(at % 3), to: 'bca'.charAt(at % 3), amount: BigInt(at) }));
  await journal.transfer(accounts, legs);
  const all = await collect(accounts.statement('a'));
  assert.deepEqual(journalLines(all), journal.linesOf('a'));
  const after = all[1_100]?.cursor;
  assert.deepEqual(await collect(accounts.statement('a', { after })), all.slice(1_101));
  assert.deepEqual(await collect(accounts.statement('a', { after, newestFirst: true })), all.slice(0, 1_100).reverse());
});

test('a statement ends at the offset of its first page, and its last cursor continues with what came later', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const journal = new AccountJournal();
  await openUnlimited(accounts, ['a', 'b']);
  await journal.transfer(accounts, Array(1_001).fill({ from: 'a', to: 'b', amount: 1n }));
  const lines: AccountStatementLine[] = [];
  for await (const line of accounts.statement('b')) {
    if (lines.push(line) === 1) await journal.transfer(accounts, [{ from: 'a', to: 'b', amount: 5n }]);
  }
  assert.equal(lines.length, 1_001);
  assert.deepEqual(journalLines(await collect(accounts.statement('b', { after: lines.at(-1)?.cursor }))), journal.linesOf('b').slice(-1));
});

test('asOf is undefined before the opening, and a long list is read at one offset', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const ids = Array.from({ length: 1_500 }, (_, at) => `a${at}`);
  await openUnlimited(accounts, ['bank']);
  const opened = await openUnlimited(accounts, ids);
  const paid = await accounts.transfer({ key: 'pay', legs: ids.map((to, at) => ({ from: 'bank', to, amount: at })) });
  assert.equal(await accounts.get('a1', { asOf: opened - 1 }), undefined);
  assert.equal(await accounts.get('bank', { asOf: new Date(-5) }), undefined);
  assert.deepEqual(await accounts.get('a1', { asOf: opened }), { id: 'a1', asset: 'EUR/2', balance: 0n, offset: opened, final: true });
  assert.deepEqual(
    await accounts.get(ids, { asOf: new Date(Date.now() + 60_000) }),
    ids.map((id, at) => ({ id, asset: 'EUR/2', balance: BigInt(at), offset: paid.offset, final: false })),
  );
});
