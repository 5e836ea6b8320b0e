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

  test(`a reversal without its original is posted, and only once, ${name}`, async (context) => {
    const { other, pay, refund, load } = await exported(context, { ids });
    assert.deepEqual(await load(flag, refund), { committed: 1, duplicates: 0, reasons: [], alice: 100n });
    const skipped = await load(`${flag} --skip-bad`, other, withBadDate(pay), refund);
    assert.deepEqual(skipped, { committed: 1, duplicates: 1, reasons: [], alice: 100n });
    assert.deepEqual(await load(flag, other, pay, refund), { committed: 1, duplicates: 2, reasons: [], alice: 0n });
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
