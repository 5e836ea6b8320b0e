// A row with `reverses` counts against its payment, so that no later refund returns the same money again.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Ledgerline, LedgerlineError } from '@ledgerline/client';
import { openBank } from '../../cli/accounts/bank.ts';
import { runImporter } from './run-importer.ts';

/** Each transaction is `ID [ORIGINAL...]: FROM TO UNITS, ...`. */
function postings(...transactions: readonly string[]): string {
  const rows = transactions.flatMap((text) => {
    const [head = '', legs = ''] = text.split(': ');
    const [id, ...reverses] = head.split(' ');
    return legs.split(', ').flatMap((leg) => {
      const [from, to, units] = leg.split(' ');
      const common = { id, other: `other-${id}`, date: '2020-01-01', reverses };
      return [JSON.stringify({ ...common, account: from, units: `-${units}` }), JSON.stringify({ ...common, account: to, units })];
    });
  });
  return rows.join('\n');
}

const PAY = 'p: bank shop 100';
const WITH_FEE = `${PAY}, shop fees 10`;
const PARALLEL = `${PAY}, bank shop 50`;
const CSV = 'id,from,to,units,reverses\np,bank,shop,100,\nr,shop,bank,60,p\n';

interface Case {
  readonly rows: readonly string[];
  /** What `p` can still return. */
  readonly left: readonly bigint[];
  readonly declined?: readonly string[];
  readonly warning?: RegExp;
}

const MISMATCH = { declined: ['UNKNOWN_TRANSFER'], warning: /not sent, because it does not match/ };
const EXCESS = /not sent, because it exceeds/;
const CASES: Readonly<Record<string, Case>> = {
  'a part': { rows: [PAY, 'r p: shop bank 60'], left: [40n] },
  'a part before its payment, and the rest': { rows: ['r p: shop bank 60', PAY, 's p: shop bank 40'], left: [0n] },
  'too much': { rows: [PAY, 'r p: shop bank 60', 's p: shop bank 41'], left: [40n], declined: ['EXCEEDS_ORIGINAL'], warning: EXCESS },
  'a part after the whole': {
    rows: [PAY, 'r p: shop bank 100', 's p: shop bank 1'],
    left: [0n],
    declined: ['ALREADY_REVERSED'],
    warning: EXCESS,
  },
  'one of two legs': { rows: [WITH_FEE, 'r p: shop bank 60'], left: [40n, 10n] },
  'all legs in the order of the payment': { rows: [WITH_FEE, 'r p: shop bank 100, fees shop 10'], left: [0n, 0n] },
  'legs that need their own order': {
    rows: ['in: bank shop 10', 'p: shop fees 10, bank shop 100', 'out: shop bank 10', 'r p: fees shop 9, shop bank 99'],
    left: [1n, 1n],
  },
  'parallel legs, one at a time': { rows: [PARALLEL, 'r p: shop bank 50', 's p: shop bank 50', 't p: shop bank 20'], left: [30n, 0n] },
  'parallel legs, in one sum': { rows: [PARALLEL, 'r p: shop bank 120'], left: [0n, 30n] },
  'parallel legs, after a decline': {
    rows: [PARALLEL, 'out: shop bank 100', 'r p: shop bank 90', 's p: shop bank 40'],
    left: [60n, 50n],
    declined: ['INSUFFICIENT_FUNDS'],
  },
  'parts of two payments': { rows: [PAY, 'q: bank fees 9', 'r p q: shop bank 60, fees bank 2'], left: [40n] },
  'two payments in one sum': { rows: [PAY, 'q: bank shop 9', 'r p q: shop bank 109'], left: [0n] },
  'unknown shares of two payments': { rows: [PAY, 'q: bank shop 9', 'r p q: shop bank 5'], left: [100n], ...MISMATCH },
  'a part that is undone': { rows: [PAY, 'r p: shop bank 60', 'u r: bank shop 60', 's p: shop bank 70'], left: [30n] },
  'a part that is partly undone': { rows: [PAY, 'r p: shop bank 60', 'u r: bank shop 10'], left: [40n], ...MISMATCH },
  'another account': { rows: [PAY, 'r p: shop alice 60'], left: [100n], ...MISMATCH },
  'the wrong direction': { rows: [PAY, 'r p: bank shop 60'], left: [100n], ...MISMATCH },
  'an unknown payment': {
    rows: [PAY, 'r q: shop bank 60'],
    left: [100n],
    declined: ['UNKNOWN_TRANSFER'],
    warning: /not sent.*cannot be found/,
  },
};

async function setUp(context: TestContext) {
  const bank = await openBank(context);
  const load = (flags: string, content: string) => runImporter(bank.testing.ledger, flags, content);
  return { ...bank, load, left: async (key = 'p') => (await bank.accounts.transaction(key))?.reversible };
}

for (const [name, { rows, left: expected, declined = [], warning }] of Object.entries(CASES))
  for (const [flags, key] of [
    ['--postings --key-prefix a:', 'a:p'],
    ['--postings --column id=other', 'other-p'],
  ] as const)
    test(`a refund of ${name} is predicted, imported and rerun: ${flags}`, async (context) => {
      const { load, left, offset } = await setUp(context);
      const content = postings(...rows);
      const results = [await load(`${flags} --dry-run`, content), await load(flags, content)];
      for (const { notes } of results) assert.ok(warning?.test(notes) ?? !notes.includes('warning'), notes);
      assert.equal(results[0]?.check.mismatched, declined.filter((reason) => reason !== 'INSUFFICIENT_FUNDS').length);
      const before = await offset();
      const rerun = await load(flags, content);
      assert.deepEqual([await left(key), await offset(), rerun.duplicates], [expected, before, rows.length - declined.length]);
      assert.deepEqual([rerun.declined.map(({ reason }) => reason), rerun.declined], [declined, results[1]?.declined]);
    });

test('a refund of the rest returns only what the imported refund has left, and a changed row is a conflict', async (context) => {
  const { load, accounts, balance } = await setUp(context);
  await load('--transfers', CSV);
  await accounts.reverse({ key: 'rest', of: 'p', force: true });
  assert.deepEqual([(await load('--transfers', CSV)).duplicates, await balance('shop')], [2, 0n]);
  await assert.rejects(load('--transfers', CSV.replace('60', '61')), { code: 'KEY_REUSED' });
});

test('a dry run does not announce a transfer for a row whose original is not sent', async (context) => {
  const { load } = await setUp(context);
  const content = postings(PAY, 'r p: shop bank 101', 'u r: bank shop 101', 'v u: shop bank 1');
  for (const flags of ['--postings --dry-run', '--postings']) {
    const { notes } = await load(flags, content);
    assert.deepEqual(notes.match(/\d+(?=: it is not sent)/g), ['3', '5', '7'], notes);
  }
});

test('a dry run counts each declined refund once and fails, and the import names the reasons to retry', async (context) => {
  const { run, file } = await setUp(context);
  const path = await file(`${CSV}s,shop,bank,41,p\nt,shop,nobody,41,s\nq,bank,shop,5,\nu,shop,bank,5,q\nv,shop,bank,5,q\n`);
  const dry = await run('import --transfers --dry-run', path);
  assert.match(`${dry.code} ${dry.out}`, /^1 .* 3 would be declined/);
  const { out, err } = await run('import --transfers', path);
  assert.match(out, / 3 declined/);
  assert.match(err, /2 of the declined rows were not sent.* with EXCEEDS_ORIGINAL, UNKNOWN_ACCOUNT under the same ids/);
});

test('`leg` is an ignored column only outside an export', async (context) => {
  const { load, out } = await setUp(context);
  await load('--transfers', CSV);
  for (const format of ['csv', 'ndjson'])
    assert.doesNotMatch(
      (await load('--postings --dry-run --key-prefix copy:', await out(`accounts export -o ${format}`))).notes,
      /ignored.*\bleg\b/,
    );
  assert.match(
    (await load('--postings --dry-run --key-prefix copy:', postings(PAY).replaceAll('"other"', '"leg"'))).notes,
    /ignored fields: leg/,
  );
});

test('a scoped caller imports a refund', async (context) => {
  const { testing, accounts, left } = await setUp(context);
  const ids = ['bank', 'shop'];
  await accounts.grant({ key: 'grant', name: 'job', keyPrefix: 'job:', debit: ids, credit: ids, read: ids });
  await using scoped = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'job', role: 'scoped' } });
  for (const flag of [' --dry-run', '', ''])
    assert.doesNotMatch((await runImporter(scoped, `--transfers --key-prefix job:${flag}`, CSV)).notes, /warning/);
  assert.deepEqual(await left('job:p'), [40n]);
});

test('a rerun succeeds although the history can no longer be read', async (context) => {
  const { load, testing, accounts } = await setUp(context);
  const content = postings(WITH_FEE, 'r p: shop bank 60', 'u r: bank shop 60');
  await load('--postings', content);
  const transaction = () => Promise.reject(new LedgerlineError('COMPACTED', 'the log is compacted'));
  context.mock.method(testing.ledger, 'accounts', () => accounts);
  context.mock.method(accounts, 'transaction', transaction);
  assert.equal((await load('--postings', content)).duplicates, 3);
});

test('a file whose refunds were imported as plain transfers moves nothing', async (context) => {
  const { load, offset } = await setUp(context);
  const content = `${CSV}s,shop,bank,160,p\nu,bank,shop,60,r\n`;
  await load('--transfers --force', content.replace(/,[a-z]*$/gm, ''));
  const before = await offset();
  assert.match((await load('--transfers --force --dry-run', content)).notes, /line 3: .*plain transfer.*an earlier import/);
  const { duplicates, declined } = await load('--transfers --force', content);
  assert.deepEqual([duplicates, declined, await offset()], [4, [], before]);
});

test('a row that does not match its payment is a duplicate if it was imported as a plain transfer', async (context) => {
  const { load, offset } = await setUp(context);
  const content = CSV.replace('shop,bank,60', 'shop,alice,60');
  await load('--transfers', content.replace(/,p$/m, ','));
  const before = await offset();
  const { duplicates, declined } = await load('--transfers', content);
  assert.deepEqual([duplicates, declined, await offset()], [2, [], before]);
});

test('a refund that a grant forbids is not posted as a plain transfer', async (context) => {
  const { testing, accounts, balance } = await setUp(context);
  const ids = ['bank', 'shop'];
  await accounts.grant({ key: 'grant', name: 'job', keyPrefix: 'job:', debit: ids, credit: ids, read: ids });
  await accounts.transfer({ key: 'job:p', from: 'bank', to: 'shop', amount: 100n });
  await using scoped = await Ledgerline.connect(testing.url, { onBehalfOf: { name: 'job', role: 'scoped' } });
  const view = scoped.accounts();
  context.mock.method(scoped, 'accounts', () => view);
  context.mock.method(view, 'reverse', () => Promise.reject(new LedgerlineError('FORBIDDEN', 'the grant does not cover it')));
  await assert.rejects(runImporter(scoped, '--transfers --key-prefix job:', CSV.replace('p,bank,shop,100,\n', '')), /does not cover it/);
  assert.equal(await balance('shop'), 100n);
});
