// Tags, value dates, forced postings, closed periods and past reports on the command line.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from './bank.ts';

const DEPOSIT = 'transfer --key deposit --from bank --to alice --amount 50.00';
const JANUARY_30 = '2020-01-30T00:00:00.000Z';
const FEBRUARY = '2020-02-01T00:00:00.000Z';
const keysOf = (records: readonly { key: unknown }[]) => records.map(({ key }) => key);

test('the exit status of `accounts transaction` distinguishes paid, declined, void and unused', async (context) => {
  const { testing, run, out, json } = await openBank(context);
  await out(DEPOSIT, '--data', 'memo');
  assert.equal((await json('accounts transaction deposit')).data, 'memo');
  await run('transfer --key declined --from alice --to shop --amount 50.01');
  await out('resolve void --partition 1');
  for (const [key, code, status] of [
    ['deposit', 0, 'committed'],
    ['declined', 8, 'declined'],
    ['void', 5, 'void'],
  ] as const) {
    const result = await run(`accounts transaction ${key} -o json`);
    assert.deepEqual([result.code, JSON.parse(result.out).status], [code, status]);
  }
  for (const line of ['unused', 'deposit --partition 2']) {
    const unused = await run(`accounts transaction ${line} -o json`);
    assert.deepEqual([unused.code, unused.out, JSON.parse(unused.err).error.code], [7, '', 'NOT_FOUND']);
  }
  assert.match((await run('accounts transaction declined')).out, /declined +INSUFFICIENT_FUNDS at position 0.*alice -> shop/);
  const { key } = await json('accounts open carol --asset EUR/2');
  assert.equal((await json(`accounts transaction --generated ${key.generated}`)).changed[0].id, 'carol');

  await out('reverse deposit --key refund');
  assert.match(await out('accounts transaction deposit'), /leg +bank -> alice 50\.00 EUR\/2\n.*reversed by +refund at offset 6/s);
  assert.deepEqual((await json('accounts transaction refund')).reverses, [{ key: 'deposit', offset: 2 }]);
  await testing.ledger.transact({ type: 'order.v1', key: 'refused', partition: 1 }, async (decision) => decision.refuse('sold out'));
  assert.equal((await run('accounts transaction refused')).code, 8);
});

test('every write takes tags, by which searches and tails find it', async (context) => {
  const { run, out, json } = await openBank(context);
  const writes = [
    'accounts open carol --asset EUR/2',
    'accounts update --key update --min -1.00 alice',
    'transfer --key transfer --from bank --to alice --units 9',
    'hold --key hold --from alice --to shop --units 2',
    'capture --key capture --units 1 --keep-rest hold',
    'release --key release hold',
    'reverse --key reverse capture',
    `accounts close-period --key close --before ${FEBRUARY}`,
  ];
  for (const [at, line] of writes.entries()) await out(line.replace(' --', ` --tag step=${at} --tag __proto__=a=b --`));
  await run('transfer --key declined --from fees --to shop --units 1 --tag step=2');
  await out(DEPOSIT);
  const found = await json('accounts transactions --tag __proto__=a=b');
  assert.deepEqual(
    found.map(({ tags }: { tags: { step: string } }) => Number(tags.step)),
    [...writes.keys()],
  );
  assert.deepEqual(keysOf(await json('accounts transactions --tag step=2')), ['transfer']);
  assert.deepEqual(keysOf(await json('accounts transactions --tag step=2 --declined --newest-first')), ['declined', 'transfer']);
  assert.deepEqual(keysOf(await json('accounts transactions --tag step=2 --declined --tag __proto__=a=b')), ['transfer']);
  assert.deepEqual(keysOf(await json('accounts transactions --limit 2', '--after', found[1].cursor)), ['transfer', 'hold']);
  assert.deepEqual(keysOf(await json('tail --tag step=2 --last 1')), ['transfer']);
  assert.match(
    await out('tail --tag step=1'),
    /account alice {3}set alice EUR\/2 min -1\.00 max none open \{\}, .*tag step=1 {3}key update\n$/,
  );
  assert.match(await out('accounts transactions --tag step=7'), new RegExp(`committed .* closed before ${FEBRUARY}`));
  assert.match(await out('get 8'), /reverses +capture at offset 6/);
});

test('reports by value date are final once the period is closed', async (context) => {
  const { run, out, json } = await openBank(context);
  await out(DEPOSIT);
  await out(`transfer --key late --from alice --to shop --amount 12.00 --effective-at ${JANUARY_30}`);
  await out('hold --key hold --from alice --to shop --amount 1.00');
  await out(`capture hold --key capture --effective-at ${Date.parse(JANUARY_30)}`);
  await out(`reverse capture --key reverse --effective-at ${FEBRUARY}`);
  for (const by of ['effective-at', 'effectiveAt'])
    assert.deepEqual(keysOf(await json(`accounts statement alice --by ${by}`)), ['late', 'capture', 'reverse', 'deposit']);
  assert.match(await out('tail --from 3 --to 3'), new RegExp(`effective ${JANUARY_30}`));

  const reports = ['show alice', 'list --prefix a', 'totals --prefix a', 'tree --prefix a'];
  const row = (balance: string, rest: string) => new RegExp(`EUR/2 .* ${balance} +\\d+ +${rest}\n$`);
  for (const report of reports) {
    assert.match(await out(`accounts ${report} --effective-before ${FEBRUARY}`), row('-13.00', `${FEBRUARY} +no`));
    assert.match(await out(`accounts ${report} --as-of 3`), row('38.00', 'yes'));
    assert.match(await out(`accounts ${report} --as-of 3 --effective-before ${FEBRUARY}`), row('-12.00', `${FEBRUARY} +yes`));
  }
  assert.match(await out(`accounts close-period --key close --before ${FEBRUARY}`), new RegExp(`closed before ${FEBRUARY}`));
  for (const report of reports) {
    const [{ final, effectiveBefore }] = [await json(`accounts ${report} --effective-before ${FEBRUARY}`)].flat();
    assert.deepEqual([final, effectiveBefore], [true, FEBRUARY], report);
  }
  const tooLate = await run(`transfer --key too-late --from bank --to shop --units 1 --force --effective-at ${JANUARY_30} -o json`);
  assert.deepEqual([tooLate.code, JSON.parse(tooLate.err).error.reason], [8, 'PERIOD_CLOSED']);
});

test('--force applies to every leg and to a reversal, and `force` in --legs to one leg', async (context) => {
  const { run, out, balance } = await openBank(context);
  await out('transfer --key a --force --from alice --to shop --units 5 --from fees --to bank --units 1');
  const legs = (force: boolean) =>
    JSON.stringify([
      { from: 'alice', to: 'shop', units: '1', force: true },
      { from: 'fees', to: 'shop', units: '1', force },
    ]);
  assert.equal((await run('transfer --key b --legs', legs(false))).code, 8);
  await out('transfer --key c --legs', legs(true));
  await out('accounts update shop --key freeze --status frozen');
  assert.equal((await run('reverse a --key d')).code, 8);
  await out('reverse a --key e --force');
  assert.deepEqual([await balance('alice'), await balance('fees')], [-1n, -1n]);
});

test('a tree that fills its page names the flag that continues it', async (context) => {
  const { accounts, run, json } = await openBank(context);
  await accounts.open(Array.from({ length: 1_001 }, (_, at) => ({ id: `users:${1000 + at}`, asset: 'EUR/2' })));
  assert.equal((await run('accounts tree --partition 1')).err, '');
  assert.match((await run('accounts tree --prefix users:')).err, /continue with '?--after=users:1999/);
  assert.equal((await json('accounts tree --prefix users: --after=users:1999')).children[0].name, 'users:2000');
});

test('a malformed tag or value date exits with 2, and writes nothing', async (context) => {
  const { run, offset } = await openBank(context);
  const nineTags = Array.from({ length: 9 }, (_, at) => `--tag t${at}=1`).join(' ');
  for (const [line, message] of [
    [`${DEPOSIT} --tag order`, /NAME=VALUE/],
    [`${DEPOSIT} --tag order=`, /INVALID/],
    [`${DEPOSIT} --tag =1`, /NAME=VALUE/],
    [`${DEPOSIT} --tag a=1 --tag a=2`, /twice/],
    [`${DEPOSIT} --tag a:b=1`, /INVALID/],
    [`${DEPOSIT} ${nineTags}`, /8/],
    [`${DEPOSIT} --effective-at yesterday`, /has no date/],
    [`${DEPOSIT} --effective-at 1000h`, /has no date/],
    [`${DEPOSIT} --effective-at 00:00Z`, /has no date/],
    [`${DEPOSIT} --effective-at 20200130`, /not a time/],
    [`${DEPOSIT} --effective-at 0020-01-30`, /not a time/],
    [`${DEPOSIT} --effective-at 2999-01-01`, /INVALID/],
    [`${DEPOSIT} --force --up-to`, /INVALID/],
    ['hold --key h --from bank --to shop --units 1 --effective-at 2020-01-30', /Unknown argument/],
    ['accounts close-period --key c --before now', /has no date/],
    ['accounts close-period --key c --before 2999-01-01', /INVALID/],
    ['accounts statement alice --by date', /--by effective-at/],
    ['accounts statement alice --by effective-at --since 2', /INVALID/],
    ['accounts totals --effective-before 2', /not a time/],
  ] as const) {
    const { code, err } = await run(line);
    assert.equal(code, 2, `${line}: ${err}`);
    assert.match(err, message, `${line}: ${err}`);
  }
  assert.equal(await offset(), 1);
});

test('a value date without a time of day is UTC, as in an import, whatever the time zone of the machine', async (context) => {
  const { TZ } = process.env;
  context.after(() => {
    if (TZ === undefined) delete process.env.TZ;
    else process.env.TZ = TZ;
  });
  const { file, out, json } = await openBank(context);
  process.env.TZ = 'Asia/Tokyo';
  await out(`${DEPOSIT} --effective-at 2020-01-31T23:00Z`);
  process.env.TZ = 'America/New_York';
  assert.equal((await json(`${DEPOSIT} --effective-at 2020-01-31T23:00Z`)).duplicate, true);
  await out('accounts close-period --key close --before 2020-02-01');
  await out('import --transfers --column date=date', await file('id,from,to,amount,date\nfebruary,bank,alice,1.00,2020-02-01\n'));
  const [{ balance, final }] = [await json('accounts show alice --effective-before 2020-02-01')].flat();
  assert.deepEqual([balance, final], ['5000', true]);
  assert.deepEqual(keysOf(await json('accounts statement alice --by effective-at --since 2020-02-01 --until 2020-02-02')), ['february']);
});

test('a transaction marks its forced legs, and only those', async (context) => {
  const { out, json } = await openBank(context);
  const legs = [false, true, false].map((force) => ({ from: 'bank', to: 'alice', units: '32', force }));
  const { offset } = await json('transfer --key mixed', '--legs', JSON.stringify(legs));
  for (const read of ['accounts transaction mixed', `get ${offset}`]) {
    const found = await json(read);
    assert.deepEqual([found.forcedLegs, found.legs[1]], [[1], { from: 'bank', to: 'alice', amount: '32' }]);
    assert.deepEqual((await out(read)).match(/(?<=^ )(forced )?leg(?= )/gm), ['leg', 'forced leg', 'leg']);
  }
  await out(DEPOSIT);
  assert.equal((await json('accounts transaction deposit')).forcedLegs, undefined);
});
