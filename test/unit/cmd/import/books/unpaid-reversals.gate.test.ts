// An exported reversal refunds nothing unless the import has paid each of its originals that the file has.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { openBank } from '../../cli/accounts/bank.ts';
import { runImporter } from './run-importer.ts';

const BY_OFFSET = ' --column id=offset';

interface Reversal {
  /** What the reversal lists in `reverses`. */
  readonly ids?: readonly string[];
}

/** What `accounts export` prints for `other`, `pay` and the reversal of `pay`. */
async function exportOfSource(context: TestContext) {
  const { accounts, out } = await openBank(context);
  await accounts.transfer({ key: 'other', from: 'bank', to: 'fees', amount: 1n });
  await accounts.transfer({ key: 'pay', from: 'alice', to: 'bank', amount: 100n, force: true });
  await accounts.reverse({ key: 'refund', of: 'pay' });
  return { csv: await out('accounts export'), ndjson: await out('accounts export -o ndjson') };
}

let source: ReturnType<typeof exportOfSource> | undefined;

/** The NDJSON rows of each exported transaction, and an empty ledger to import them into. */
async function exported(context: TestContext, { ids = ['pay'] }: Reversal = {}) {
  source ??= exportOfSource(context);
  const { csv, ndjson } = await source;
  const copy = await openBank(context);
  const text = ndjson.replaceAll('"reverses":["pay"]', `"reverses":${JSON.stringify(ids)}`);
  const lines = text.trimEnd().split('\n');
  const [other, pay, refund] = [lines.slice(0, 2), lines.slice(2, 4), lines.slice(4)];
  const keyOf = (rows: readonly string[], flags: string): string =>
    String(JSON.parse(rows[0] ?? '')[flags.includes(BY_OFFSET) ? 'offset' : 'id']);
  const load = async (flags: string, ...transactions: readonly (readonly string[])[]) => {
    const content = `${transactions.flat().join('\n')}\n`;
    const { committed, duplicates, declined } = await runImporter(copy.testing.ledger, `--postings${flags}`, content);
    const reasons = declined.map(({ reason }) => reason);
    return { committed, duplicates, reasons, alice: await copy.balance('alice') };
  };
  return { csv, copy, other, pay, refund, keyOf, load };
}

const withBadDate = (rows: readonly string[]): string[] => rows.map((row) => row.replace(/"date":"[^"]*"/, '"date":"never"'));

for (const [name, flag, ids] of [
  ['by id', '', ['pay']],
  ['by offset', BY_OFFSET, ['pay']],
  ['with several originals', '', ['other', 'pay']],
] as const) {
  test(`the reversal of a bad transaction waits under its id for the correction, ${name}`, async (context) => {
    const { other, pay, refund, load } = await exported(context, { ids });
    const flags = `${flag} --force --skip-bad --key-prefix a:`;
    const skipped = await load(flags, other, withBadDate(pay), refund);
    assert.deepEqual(skipped, { committed: 1, duplicates: 0, reasons: ['UNKNOWN_TRANSFER'], alice: 0n });
    assert.deepEqual(await load(flags, other, pay, refund), { committed: 2, duplicates: 1, reasons: [], alice: 0n });
    assert.deepEqual(await load(flags, other, pay, refund), { committed: 0, duplicates: 3, reasons: [], alice: 0n });
  });

  test(`the reversal of a transaction whose id is taken refunds nothing, ${name}`, async (context) => {
    // The second amount makes the unrelated transaction look like the original.
    for (const amount of [7n, 100n]) {
      const { copy, other, pay, refund, keyOf, load } = await exported(context, { ids });
      await copy.accounts.transfer({ key: keyOf(pay, flag), from: 'alice', to: 'bank', amount, force: true });
      const result = await load(`${flag} --skip-bad`, other, pay, refund);
      assert.deepEqual(result, { committed: 1, duplicates: 0, reasons: ['UNKNOWN_TRANSFER'], alice: -amount });
    }
  });

  test(`the reversal of a declined transaction refunds nothing, ${name}`, async (context) => {
    const { other, pay, refund, load } = await exported(context, { ids });
    const reasons = ['INSUFFICIENT_FUNDS', 'UNKNOWN_TRANSFER'];
    assert.deepEqual(await load(flag, other, pay, refund), { committed: 1, duplicates: 0, reasons, alice: 0n });
    assert.deepEqual(await load(flag, other, pay, refund), { committed: 0, duplicates: 1, reasons, alice: 0n });
  });

  test(`a reversal that precedes its original is sent after it, ${name}`, async (context) => {
    const { other, pay, refund, load } = await exported(context, { ids });
    const reasons = ['UNKNOWN_TRANSFER', 'INSUFFICIENT_FUNDS'];
    assert.deepEqual(await load(flag, refund, pay, other), { committed: 1, duplicates: 0, reasons, alice: 0n });
    const flags = `${flag} --force --skip-bad --key-prefix a:`;
    const skipped = await load(flags, refund, withBadDate(pay), other);
    assert.deepEqual(skipped, { committed: 1, duplicates: 0, reasons: ['UNKNOWN_TRANSFER'], alice: 0n });
    assert.deepEqual(await load(flags, refund, pay, other), { committed: 2, duplicates: 1, reasons: [], alice: 0n });
  });

  test(`a reversal without its original waits for it, ${name}`, async (context) => {
    const { other, pay, refund, load } = await exported(context, { ids });
    assert.deepEqual(await load(flag, refund), { committed: 0, duplicates: 0, reasons: ['UNKNOWN_TRANSFER'], alice: 0n });
    const skipped = await load(`${flag} --skip-bad`, other, withBadDate(pay), refund);
    assert.deepEqual(skipped, { committed: 1, duplicates: 0, reasons: ['UNKNOWN_TRANSFER'], alice: 0n });
    assert.deepEqual(await load(`${flag} --force`, pay, refund), { committed: 2, duplicates: 0, reasons: [], alice: 0n });
  });
}

test('the reversal of a declined transaction refunds nothing in CSV either', async (context) => {
  const { csv, copy } = await exported(context);
  const { code, err } = await copy.run(`import --postings${BY_OFFSET}`, await copy.file(csv));
  assert.deepEqual([code, await copy.balance('alice')], [8, 0n]);
  assert.match(err, /line 6: it is not sent, because it reverses line 4, which this import has not paid/);
});

test('an original that lacks a field of the export is still found, so its reversal refunds nothing', async (context) => {
  for (const field of ['date', 'account']) {
    const { other, pay, refund, load } = await exported(context);
    const incomplete = pay.map((row) => JSON.stringify({ ...JSON.parse(row), [field]: undefined }));
    const result = await load(' --force --skip-bad', other, incomplete, refund);
    assert.deepEqual(result, { committed: 1, duplicates: 0, reasons: ['UNKNOWN_TRANSFER'], alice: 0n }, field);
  }
});

test('a reversal that lacks a field which the import ignores still waits for its original', async (context) => {
  const { other, pay, refund, load } = await exported(context);
  const incomplete = refund.map((row) => JSON.stringify({ ...JSON.parse(row), timestamp: undefined }));
  const result = await load(' --force --skip-bad', other, withBadDate(pay), incomplete);
  assert.deepEqual(result, { committed: 1, duplicates: 0, reasons: ['UNKNOWN_TRANSFER'], alice: 0n });
  assert.deepEqual(await load(' --force', other, pay, incomplete), { committed: 2, duplicates: 1, reasons: [], alice: 0n });
});

test('such a reversal refunds nothing if its original was declined in an earlier file', async (context) => {
  const { pay, refund, load } = await exported(context);
  assert.deepEqual((await load('', pay)).reasons, ['INSUFFICIENT_FUNDS']);
  const incomplete = refund.map((row) => JSON.stringify({ ...JSON.parse(row), timestamp: undefined }));
  assert.deepEqual(await load('', incomplete), { committed: 0, duplicates: 0, reasons: ['UNKNOWN_TRANSFER'], alice: 0n });
});

const POSTED = 'p,2026-01-01,alice,-5.00,\np,2026-01-01,bank,5.00,';
/** The flags, the header, a payment of 5.00 by alice, and its refund. */
const HANDWRITTEN = [
  ['--transfers', 'id,from,to,amount,reverses', 'p,alice,bank,5.00,', 'r,bank,alice,5.00,p'],
  ['--transfers --key-prefix a:', 'ID,From,To,Amount,Reverses', '17,alice,bank,5.00,', 'r,bank,alice,5.00, 17'],
  ['--transfers --column id=no --column reverses=of', 'no,from,to,amount,of', 'p,alice,bank,5.00,', 'r,bank,alice,5.00,"[""p""]"'],
  ['--postings', 'id,date,account,amount,reverses', POSTED, 'r,2026-01-02,bank,-5.00,\nr,2026-01-02,alice,5.00,"[""p""]"'],
  [
    '--transfers',
    '',
    '{"id":12345678901234567891,"from":"alice","to":"bank","units":500}',
    '{"id":2,"from":"bank","to":"alice","units":500,"reverses":12345678901234567891}',
  ],
] as const;

for (const [flags, header, payment, refund] of HANDWRITTEN)
  test(`a refund is paid only if its payment is, in one file or two: ${flags} ${header}`, async (context) => {
    const { testing, balance } = await openBank(context);
    const load = (more: string, ...rows: string[]) => runImporter(testing.ledger, flags + more, [header, ...rows].join('\n'));
    assert.match((await load(' --dry-run', payment, refund)).notes, /a reversal may be withheld/);
    for (const rows of [[refund, payment], [payment, refund], [refund]]) {
      const { committed, declined } = await load('', ...rows);
      assert.deepEqual([committed, declined.length, await balance('alice')], [0, rows.length, 0n]);
    }
    const { committed } = await load(' --force --key-prefix b:', refund, payment);
    assert.deepEqual([committed, await balance('alice')], [2, 0n]);
  });

test('a refund waits if its payment may be an unreadable line, or is nowhere', async (context) => {
  const { testing, balance } = await openBank(context);
  const load = (rows: string) => runImporter(testing.ledger, '--transfers --force --skip-bad', `id,from,to,amount,reverses\n${rows}\n`);
  assert.equal((await load('r,bank,alice,5.00,p\np,alice,bank,5,00,x,y')).committed, 0);
  assert.equal((await load('r,bank,alice,5.00,p\np,alice,bank,5.00,')).committed, 2);
  assert.equal(await balance('alice'), 0n);
  assert.match((await load('s,bank,alice,5.00,q')).notes, /not sent, because its original 'q' cannot be found/);
  assert.equal(await balance('alice'), 0n);
  assert.equal((await load('s,bank,alice,5.00,')).committed, 1);
  assert.equal((await load('s,bank,alice,5.00,q')).duplicates, 1);
});

test('a full refund in a file of transfers is a reversal, so it cannot be repeated', async (context) => {
  const { testing, balance } = await openBank(context);
  const load = (rows: string) => runImporter(testing.ledger, '--transfers --force --column id=no', `no,from,to,amount,reverses\n${rows}\n`);
  const { declined } = await load('p,alice,bank,5.00,\nr,bank,alice,5.00,p\ns,bank,alice,5.00,p');
  assert.deepEqual([declined.map(({ reason }) => reason), await balance('alice')], [['ALREADY_REVERSED'], 0n]);
  // Earlier releases ignored the column.
  await load('q,alice,bank,5.00,\nt,bank,alice,5.00,');
  assert.deepEqual([(await load('t,bank,alice,5.00,q')).duplicates, await balance('alice')], [1, 0n]);
});
