// Ordered sources and `--at-least` of `ledgerline transfer`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from './bank.ts';

test('sources give in order within their limits, whatever characters their ids have', async (context) => {
  const { accounts, posted } = await openBank(context);
  const ids = ['a', 'a=1.00', 'a,atMost=1.00', '{"account":"a"}', '-x y\n=', '007', '__proto__'];
  await accounts.open(ids.map((id) => ({ id, asset: 'EUR/2', min: -1000n })));
  const sources = ids.map((id) => `--source=${id}`);
  const maximums = ids.map((id, at) => `--at-most=${id}=0.0${at + 1}`).reverse();
  assert.deepEqual(
    await posted('transfer --key a --to shop --units 28', ...maximums, ...sources),
    ids.map((id, at) => `${id}>shop ${at + 1}`),
  );
  const kept = ids.map((id) => `--keep=${id}=-0.10`);
  assert.deepEqual(
    await posted('transfer --key b --to shop --amount 9.00 --up-to', ...sources, ...kept),
    ids.map((id, at) => `${id}>shop ${9 - at}`),
  );
});

test('a limit of zero applies, and --legs sends the same request as the flags', async (context) => {
  const { out, json, posted } = await openBank(context);
  await out('transfer --key deposit --from bank --to alice --amount 5.00 --from bank --to fees --amount 5.00');
  const flags = '--source bank --keep bank=0 --source fees --at-most fees=0 --source alice --keep alice=1.00';
  assert.deepEqual(await posted(`transfer --key k --to shop --amount 9.00 --up-to --at-least 4.00 ${flags}`), ['alice>shop 400']);
  const sources = [
    { account: 'bank', keep: 0 },
    { account: 'fees', atMost: '0' },
    { account: 'alice', keep: '1.00' },
  ];
  const leg = { sources, to: 'shop', units: 900, upTo: true, atLeast: '4.00' };
  assert.equal((await json('transfer --key k', '--legs', JSON.stringify([leg]))).duplicate, true);
  await out('accounts open mint wallet --asset BTC/8 --min none');
  const legs = [
    { from: 'shop', to: 'fees', amount: '0.5' },
    { sources: [{ account: 'mint', atMost: '0.5' }], to: 'wallet', amount: '1.0', upTo: true },
  ];
  assert.deepEqual(await posted('transfer --key two', '--legs', JSON.stringify(legs)), ['shop>fees 50', 'mint>wallet 50000000']);
});

test('--up-to is declined below --at-least, which by default allows nothing only with --from', async (context) => {
  const { run, out, posted } = await openBank(context);
  await out('transfer --key deposit --from bank --to alice --amount 5.00');
  const sweep = 'transfer --to shop --amount 9.00 --up-to';
  assert.equal((await run(`${sweep} --key a --from alice --at-least 5.01`)).code, 8);
  assert.deepEqual(await posted(`${sweep} --key b --from alice --at-least 5.00`), ['alice>shop 500']);
  assert.deepEqual(await posted(`${sweep} --key c --from alice`), ['alice>shop 0']);
  assert.equal((await run(`${sweep} --key d --source alice`)).code, 8);
  assert.deepEqual(await posted(`${sweep} --key e --source alice --at-least 0`), []);
});

test('a limit that cannot apply is refused instead of ignored', async (context) => {
  const { assertRefused } = await openBank(context);
  await assertRefused('transfer --key k --to shop --units 500 --source bank', [
    ...['--source=', '--at-most=', '--keep ', '--keep bank=', '--up-to --at-least='].map((flags) => [flags, /USAGE/] as const),
    ['--at-most bank=100', /could be in units/],
    ['--at-most 1.00', /names no --source/],
    ['--keep alice=1.00', /names no --source/],
    ['--keep bank=1.00 --keep bank=2.00', /twice/],
    ['--at-most bank=-1.00', /negative/],
    ['--at-least 1.00', /needs --up-to/],
    ['--up-to --at-least 5.01', /is above/],
    ['--from alice', /single leg/],
    ['--to fees --units 1', /single leg/],
    ['--source bank', /twice/],
    ['--force', /cannot be combined/],
  ]);
  const legs = (fields: string): string => `--legs [{"to":"shop","units":1,${fields}}]`;
  await assertRefused('transfer --key k', [
    ['--from bank --to shop --units 1 --keep bank=0', /names no --source/],
    ...['--source a', '--at-most a=0', '--keep a=0', '--at-least 0'].map(
      (flags) => [`${legs('"from":"bank"')} ${flags}`, /excludes/] as const,
    ),
    [legs('"from":"bank","sources":[{"account":"alice"}]'), /needs either/],
    [legs('"sources":[]'), /has 0 accounts/],
    [legs('"sources":["bank"]'), /source 0 of leg 0 is not an object/],
    [legs('"sources":[{}]'), /needs an account/],
    [legs('"sources":[{"account":"bank","atmost":0}]'), /unknown field 'atmost'/],
    [legs('"sources":[{"account":"bank","keep":null}]'), /keep 'null' is not a decimal/],
  ]);
});

test('a plain or forced transfer is a duplicate of the same call of the SDK', async (context) => {
  const { accounts, json } = await openBank(context);
  for (const force of [false, true]) {
    await accounts.transfer({ key: `k-${force}`, legs: [{ from: 'bank', to: 'shop', amount: 1n }], force });
    assert.equal((await json(`transfer --key k-${force} --from bank --to shop --units 1 --force=${force}`)).duplicate, true);
  }
});
