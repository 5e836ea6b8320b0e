// An export with refunds, imported into another ledger, keeps what each payment can still return.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { parse } from 'csv-parse/sync';
import { runsOf } from '../../../../support/property-runs.ts';
import { commitRefunds, postedTransactions } from '../../../../support/refund-history.ts';
import { runImporter } from '../../import/books/run-importer.ts';
import { openBank } from '../accounts/bank.ts';

type Bank = Awaited<ReturnType<typeof openBank>>;

const LEG = { from: 'bank', to: 'shop', amount: 100n };
const FEE = { from: 'bank', to: 'fees', amount: 5n };

/** Without the legs of zero, which an import drops. */
async function books({ testing }: Bank) {
  return (await postedTransactions(testing.ledger)).map(
    ({ key, legs, reversible, reverses, partlyReverses, reinstates, reversedBy, tags }) => ({
      key,
      tags,
      legs: legs.map((leg, at) => ({ ...leg, left: reversible?.[at] })).filter(({ amount }) => amount > 0n),
      links: [reverses, partlyReverses, reinstates, [reversedBy]].map((list) => list?.map((link) => link?.key)),
    }),
  );
}

/**
 * The log does not mark the legs of a reinstatement. Among equal legs, the import takes the first, which can move it
 * before a refund of the same transaction. That refund then no longer empties its original for a moment.
 */
function withoutAmbiguousOrder(transaction: Awaited<ReturnType<typeof books>>[number]) {
  const { legs, links } = transaction;
  const [reverses = [], partlyReverses = [], reinstates, reversedBy] = links;
  const hasEqualLegs = new Set(legs.map(({ from, to, amount }) => `${from} ${to} ${amount}`)).size < legs.length;
  if (reinstates === undefined || !hasEqualLegs) return transaction;
  return { ...transaction, links: [new Set([...reverses, ...partlyReverses]), reinstates, reversedBy] };
}

async function setUp(context: TestContext) {
  const [source, copy] = [await openBank(context), await openBank(context)];
  await source.accounts.transfer({ key: 'pay', legs: [{ ...LEG, amount: 0n }, LEG, LEG, FEE] });
  await source.accounts.reverse({ key: 'part', of: 'pay', amounts: [0n, 30n, 0n, 1n], tags: { month: '2' }, type: 'shop.refund' });
  /** The NDJSON of these transactions. */
  const rows = async (...ids: string[]): Promise<string> =>
    (await source.out('accounts export -o ndjson'))
      .split('\n')
      .filter((line) => line && ids.includes(JSON.parse(line).id))
      .join('\n');
  const load = async (content: string, flags = '') => {
    const { committed, duplicates, declined, notes } = await runImporter(copy.testing.ledger, `--postings --force${flags}`, content);
    return { totals: [committed, duplicates, ...declined.map(({ reason }) => reason)], notes };
  };
  const left = async (key = 'pay') => (await copy.accounts.transaction(key))?.reversible;
  return { source, copy, rows, load, left };
}

for (const [at, format] of ['csv', 'ndjson'].entries())
  test(`random histories keep their legs, links and remainders as ${format}, and a rerun changes nothing`, async (context) => {
    const [source, copy] = [await openBank(context), await openBank(context)];
    const first = 10_000 * Number(process.env.PROPERTY_SEED ?? 1) + at;
    for (let run = 0; run < runsOf(10); run++) await commitRefunds(source.testing.ledger, { seed: first + 2 * run, steps: 30 });
    const [expected, content] = [await books(source), await source.out(`accounts export -o ${format}`)];
    for (const kind of [0, 1, 2]) assert.ok(expected.some(({ links }) => links[kind]?.length));
    for (const counted of ['committed', 'duplicates'] as const) {
      const result = await runImporter(copy.testing.ledger, '--postings --open-accounts', content);
      assert.deepEqual([result[counted], result.declined], [expected.length, []], result.notes);
      assert.doesNotMatch(result.notes, /plain transfer/);
    }
    assert.deepEqual((await books(copy)).map(withoutAmbiguousOrder), expected.map(withoutAmbiguousOrder));
  });

test('equal legs are told apart although a leg of zero precedes them, and the original is in an earlier file', async (context) => {
  const { source, rows, load, left } = await setUp(context);
  await load(await rows('pay'));
  await load(await source.out('accounts export --tag month=2'));
  assert.deepEqual(await left(), [70n, 100n, 4n]);
});

test('combined operations keep their links and description, also with other keys', async (context) => {
  const { source, copy, load, left } = await setUp(context);
  const described = { type: 'shop.step', data: 'note' };
  const begin = (key: string) => source.testing.ledger.begin({ key, ...described });
  await begin('again').reverse({ of: 'part', reinstate: true }).transfer(FEE).reverse({ of: 'pay' }).commit();
  const { offset } = await source.accounts.transfer({ key: 'second', legs: [LEG, FEE] });
  await begin('halves')
    .reverse({ of: 'second', amounts: [0n, 5n] })
    .reverse({ of: 'second', amounts: [100n, 0n] })
    .commit();
  await source.accounts.reverse({ key: 'failed', of: 'halves', reinstate: true });
  await source.accounts.reverse({ key: 'whole', of: 'second' });
  const content = await source.out('accounts export');
  await copy.out('import --postings --column description=description', await copy.file(content));
  assert.deepEqual(await books(copy), await books(source));
  assert.equal(String(Buffer.from((await copy.accounts.transaction('again'))?.data ?? [])), 'note');
  await load(content, ' --column id=offset --key-prefix x:');
  assert.deepEqual(await left(`x:${offset}`), [0n, 0n]);
});

test('a refund without its original is not sent, and a complete export then links it', async (context) => {
  const { source, copy, rows, load, left } = await setUp(context);
  await source.accounts.transfer({ key: 'second', ...LEG });
  await source.testing.ledger
    .begin({ key: 'both', type: 'shop.step' })
    .reverse({ of: 'pay' })
    .reverse({ of: 'second', amount: 1n })
    .commit();
  await source.accounts.reverse({ key: 'undo', of: 'part', reinstate: true });
  const { totals, notes } = await load(await rows('part', 'second', 'both', 'undo'));
  const withheld = ['UNKNOWN_TRANSFER', 'UNKNOWN_TRANSFER', 'UNKNOWN_TRANSFER'];
  assert.deepEqual([totals, await left('second')], [[1, 0, ...withheld], [100n]], notes);
  assert.deepEqual([(await load(await source.out('accounts export'))).totals, await left('second')], [[4, 1], [99n]]);
  assert.equal(await copy.balance('shop'), await source.balance('shop'));
});

test('a refund that needs a missing reinstatement keeps its id, and does not return the rest instead', async (context) => {
  const { source, copy, rows, load, left } = await setUp(context);
  await source.accounts.reverse({ key: 'undo', of: 'part', reinstate: true });
  await source.accounts.reverse({ key: 'whole', of: 'pay' });
  assert.deepEqual((await load(await rows('pay', 'part', 'whole'))).totals, [2, 0, 'EXCEEDS_ORIGINAL']);
  assert.deepEqual((await load(await rows('whole'), ' --column refundedLeg=')).totals, [0, 0, 'EXCEEDS_ORIGINAL']);
  assert.deepEqual(await left(), [70n, 100n, 4n]);
  await load(await rows('undo', 'whole'));
  assert.deepEqual(await books(copy), await books(source));
});

test('a refund of a skipped or different payment is not sent, and a taken id is a conflict', async (context) => {
  const { copy, rows, load } = await setUp(context);
  const skipped = (await rows('pay', 'part')).replace(/"date":"[^"]*"/, '"date":"never"');
  assert.deepEqual((await load(skipped, ' --skip-bad')).totals, [0, 0, 'UNKNOWN_TRANSFER']);
  await copy.accounts.transfer({ key: 'pay', ...LEG });
  assert.deepEqual((await load(await rows('part'))).totals, [0, 0, 'UNKNOWN_TRANSFER']);
  await copy.accounts.transfer({ key: 'part', ...LEG });
  await assert.rejects(load(await rows('part')), { code: 'KEY_REUSED' });
});

test('a refund of another payment with the same id, date and legs is a conflict', async (context) => {
  const { rows, load, left } = await setUp(context);
  await load(await rows('pay'));
  await load((await rows('pay', 'part')).replaceAll('"pay"', '"other"'));
  await assert.rejects(load(await rows('part')), { code: 'KEY_REUSED' });
  assert.deepEqual(
    [await left(), await left('other')],
    [
      [100n, 100n, 5n],
      [70n, 100n, 4n],
    ],
  );
});

test('damaged links are bad lines, and the columns of a file that is no export are not links', async (context) => {
  const { rows, load, left } = await setUp(context);
  const content = await rows('pay', 'part');
  for (const [from, to] of [
    ['"refundedLeg":', '"refundedLeg":null,"other":'],
    ['"leg":0', '"leg":-1'],
    ['"refundedLeg"', '"other"'],
    ['"partlyReverses"', '"other"'],
  ] as const)
    await assert.rejects(load(content.replaceAll(from, to)), { code: 'BAD_LINE', message: /refundedLeg/ });
  assert.match((await load(content, ' --column refundedLeg=')).notes, /can be reversed again/);
  assert.deepEqual((await load('id,date,account,units,reinstates\nx,2020-01-01,bank,-1,pay\nx,2020-01-01,shop,1,pay\n')).totals, [1, 0]);
  assert.deepEqual(await left(), [100n, 100n, 5n]);
});

test('statements and journals show the links', async (context) => {
  const { source } = await setUp(context);
  await source.accounts.reverse({ key: 'undo', of: 'part', reinstate: true });
  const lines: string[][] = parse(await source.out('accounts statement fees -o csv'), { bom: true });
  assert.deepEqual(
    lines.map((cells) => cells.slice(11).join()),
    ['reverses,partlyReverses,reinstates', ',,', ',pay,', ',,part'],
  );
  assert.match(await source.out('accounts export -o hledger --signs credit-positive'), /; partlyReverses:pay\n.*; reinstates:part\n/s);
});

test('an export with refunds has the marker on which an importer without them fails', async (context) => {
  const { source } = await setUp(context);
  for (const format of ['csv', 'ndjson']) assert.match(await source.out(`accounts export -o ${format}`), /import:needs-0\.6\.0/);
});
