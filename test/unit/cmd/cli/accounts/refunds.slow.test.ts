// Partial refunds and reinstatements on the command line.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { openBank } from './bank.ts';

/** `pay`, at offset 2, has moved 10.00 to the shop, and a fee of 0.30 from it. */
async function paidBank(context: TestContext) {
  const bank = await openBank(context);
  await bank.out('transfer --key pay --from bank --to shop --amount 10.00 --from shop --to fees --amount 0.30');
  return bank;
}

test('the examples of refunds and sources in docs/commands.md run', async (context) => {
  const { out, balance } = await openBank(context);
  const sections = /### Refunds\n.*### Month-end/s.exec(await readFile('docs/commands.md', 'utf8'))?.[0] ?? '';
  for (const line of sections.match(/(?<=^ledgerline ).*/gm) ?? []) await out(line);
  assert.deepEqual(await Promise.all(['alice', 'shop', 'fees'].map(balance)), [100n, 600n, 20n]);
});

test('a payment is refunded in parts, and a retry is a duplicate even when nothing is left', async (context) => {
  const { posted, json } = await paidBank(context);
  const refunds = [
    ['reverse pay --key r1 --amount 3.33', ['fees>shop 9', 'shop>bank 333']],
    ['reverse pay --key r2 --leg 0=2.00 --require shop:status=open', ['shop>bank 200']],
    ['reverse pay --key r3 --leg 1=0.01 --leg 0=0', ['fees>shop 1']],
    ['reverse r1 --key undo --reinstate', ['bank>shop 333', 'shop>fees 9']],
    ['reverse pay --key r4 --units 400', ['fees>shop 14', 'shop>bank 400']],
    ['reverse pay --key r5', ['fees>shop 15', 'shop>bank 400']],
  ] as const;
  for (const [line, legs] of refunds) assert.deepEqual(await posted(line), legs, line);
  for (const [line] of refunds) assert.equal((await json(line)).duplicate, true, line);
  assert.equal((await json('reverse pay --key r1 --units 333')).duplicate, true);
});

test('--amount has the decimals of the first leg, and --leg those of its own', async (context) => {
  const { out, posted, assertRefused } = await openBank(context);
  await out('accounts open __proto__ wallet --asset BTC/8 --min none');
  await out('transfer --key swap --from __proto__ --to wallet --amount 2.0 --from bank --to shop --amount 8.00');
  assert.deepEqual(await posted('reverse swap --key a --amount 0.5'), ['shop>bank 200', 'wallet>__proto__ 50000000']);
  assert.deepEqual(await posted('reverse swap --key b --leg 0=0.5 --leg 1=0.5'), ['shop>bank 50', 'wallet>__proto__ 50000000']);
  await out('accounts open x y --asset EUR/100 --min none');
  await out('transfer --key odd --from x --to y --units 500');
  await assertRefused('reverse odd --key c', [
    ['--amount 2', /cannot be converted/],
    ['--leg 0=2', /cannot be converted/],
  ]);
});

test('an empty, zero or malformed amount is refused, and never refunds the rest', async (context) => {
  const { out, assertRefused } = await paidBank(context);
  const empty = ['amount', 'units', 'leg'].flatMap((flag) => [
    `--${flag}`,
    `--${flag} `,
    `--${flag}=`,
    `--${flag} --force`,
    `--no-${flag}`,
  ]);
  await assertRefused('reverse pay --key k', [
    ...empty.map((flags) => [flags, /USAGE/] as const),
    ...['--amount 0.00', '--units 0', '--leg 0=0', '--leg 0=0.00 --leg 1=0'].map((flags) => [flags, /refund is zero.*--leg N=/s] as const),
    ...['--leg 0=', '--leg =1.00', '--leg 1.00', '--leg=-1=1.00'].map((flags) => [flags, /not the number of a leg/] as const),
    ...['--amount 1.00', '--leg 0=1.00', '--reinstate'].map((flags) => [`--units 0 ${flags}`, /mutually exclusive/] as const),
    ['--leg 0=1.00 --reinstate', /mutually exclusive/],
    ['--reinstate=', /is a switch/],
    ['--amount 0', /needs a decimal point/],
    ['--amount 1.00 --amount 2.00', /given 2 times/],
    ['--leg 0=2', /needs a decimal point/],
    ['--leg 0=0.001', /more decimals/],
    ['--leg 0=-1.00', /negative/],
    ['--leg 0=1.00 --leg 00=2.00', /leg 0 twice/],
    ['--leg 2=0.01', /no leg 2: its last leg is 1/],
  ]);
  await out('hold --key auth --from bank --to shop --units 5');
  await assertRefused('reverse --key k', [
    ['unknown --amount 1.00', /UNKNOWN_TRANSFER/],
    ['auth --leg 0=0.01', /UNKNOWN_TRANSFER/],
  ]);
});

test('the hint of a declined refund names commands and flags', async (context) => {
  const { run, out } = await paidBank(context);
  await out('reverse pay --key part --amount 1.00');
  for (const [line, expected] of [
    ['reverse pay --key a --amount 9.01 --force', /EXCEEDS_ORIGINAL.*`ledgerline accounts transaction KEY`/s],
    ['reverse part --key b', /UNKNOWN_TRANSFER.*`--reinstate`/s],
  ] as const) {
    const { code, err } = await run(line);
    assert.equal(code, 8, err);
    assert.match(err, expected);
  }
});

test('reads show the links of refunds, and what is reversible', async (context) => {
  const { out, json } = await paidBank(context);
  assert.match(await out('accounts transaction pay'), /reversible +10.00 EUR\/2 of leg 0\n reversible +0.30 EUR\/2 of leg 1\n/);
  for (const flags of ['pay --key r1 --amount 3.33', 'pay --key r2 --leg 0=2.00', 'r1 --key undo --reinstate'])
    await out(`reverse ${flags}`);
  for (const line of ['accounts transaction pay', 'accounts transactions'])
    assert.match(await out(line), /reversible +8.00 EUR\/2 of leg 0\W+reversible +0.30 EUR\/2 of leg 1\W+reversal offsets +3 4 5/, line);
  assert.doesNotMatch(await out('accounts transaction r2'), /reversible/);
  assert.match(await out('get 3'), /partly reverses +pay at offset 2/);
  for (const line of ['tail', 'accounts transactions'])
    assert.match(await out(line), /partly reverses pay at offset 2.*reinstates r1 at offset 3/s);
  const { reversible, reversalOffsets } = await json('accounts transaction pay');
  assert.deepEqual({ reversible, reversalOffsets }, { reversible: ['800', '30'], reversalOffsets: [3, 4, 5] });
  for (const line of ['tail', 'accounts transactions', 'accounts statement bank'])
    assert.match(
      await out(`${line} -o ndjson`),
      /"partlyReverses":\[{"key":"pay","offset":2}\].*"reinstates":\[{"key":"r1","offset":3}\]/s,
      line,
    );
  assert.match(await out('accounts statement bank'), / r2 .* pay\n.* undo .* r1\n$/);
});
