// Holds that change, conditions and time limits on the command line.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { openBank } from './bank.ts';

const FUTURE = '2100-01-01T00:00:00.000Z';
const HOLD = 'hold --key auth --from alice --to shop';

/** `alice` has 50.00. The second asset has other decimals, so that no command can guess those of a hold. */
async function fundedBank(context: TestContext) {
  const bank = await openBank(context);
  await bank.out('accounts open other --asset BTC/8');
  await bank.out('transfer --key deposit --from bank --to alice --amount 50.00');
  return {
    ...bank,
    /** Returns the receipt, after checking that the same command is then a duplicate. */
    async twice(line: string) {
      const [first, second] = [await bank.json(line), await bank.json(line)];
      assert.deepEqual([first.duplicate, second.duplicate, second.offset], [false, true, first.offset], line);
      return first;
    },
    async declined(line: string): Promise<string> {
      const { code, err } = await bank.run(`${line} -o json`);
      assert.equal(code, 8, `${line}: ${err}`);
      const { reason, leg } = JSON.parse(err).error;
      return `${reason} ${leg}`;
    },
  };
}

test('hold --up-to reserves what is available, unless that is below --at-least', async (context) => {
  const { twice, declined } = await fundedBank(context);
  assert.equal(await declined('hold --key low --from alice --to shop --amount 80.00 --up-to --at-least 50.01'), 'INSUFFICIENT_FUNDS 0');
  const { holds } = await twice(`${HOLD} --amount 80.00 --up-to --at-least 50.00 --expires-at 2100-01-01`);
  assert.deepEqual(holds, [{ id: 'auth', from: 'alice', to: 'shop', state: 'open', amount: '5000', expiresAt: Date.parse(FUTURE) }]);
  assert.equal((await twice('hold --key empty --from alice --to shop --units 1 --up-to --at-least 0')).holds[0].amount, '0');
});

test('adjust takes a signed difference or an expiry, and the hold and its history can be read', async (context) => {
  const { run, out, json, twice } = await fundedBank(context);
  const { offset } = await json(`${HOLD} --id h --amount 20.00`);
  const changes = ['--by 5.00', '--by -0.50', '--by=+1.00', '--units -50', `--expires-at ${FUTURE}`];
  const amounts: string[] = [];
  for (const [at, change] of changes.entries()) amounts.push((await twice(`adjust ${change} h --key a${at}`)).holds[0].amount);
  assert.deepEqual(amounts, ['2500', '2450', '2550', '2500', '2500']);
  await out('capture h --key part --amount 4.00 --keep-rest');
  assert.match(await out('accounts hold h'), /\nh +alice +shop +21\.00 +2100-\S+ +open +4\.00 +EUR\/2 +\d+\n$/);
  await twice('adjust h --key rest --by -21.00');
  const expected = { id: 'h', from: 'alice', to: 'shop', state: 'released', amount: '0', captured: '400' };
  assert.deepEqual(await json('accounts hold h'), { ...expected, expiresAt: Date.parse(FUTURE), offset });
  const keys = (await json('accounts transactions --hold h')).map(({ key }: { key: string }) => key);
  assert.deepEqual(keys, ['auth', 'a0', 'a1', 'a2', 'a3', 'a4', 'part', 'rest']);
  const missing = await run('accounts hold auth -o json');
  assert.deepEqual([missing.code, JSON.parse(missing.err).error.code], [1, 'UNKNOWN_HOLD']);
});

test('capture --excess posts a tip, and a late clearing at most once', async (context) => {
  const { run, out, twice, declined, balance } = await fundedBank(context);
  await out(`${HOLD} --id h --amount 20.00`);
  assert.equal(await declined('capture h --key plain --amount 23.00'), 'EXCEEDS_HOLD 0');
  assert.match((await run('capture h --key plain --amount 23.00')).err, /capture with `--excess`/);
  assert.equal(await declined('capture h --key large --amount 50.01 --excess checked'), 'INSUFFICIENT_FUNDS 0');
  await twice('capture h --key tip --amount 23.00 --excess checked');
  await out('hold ended --key second --from alice --to shop --amount 1.00');
  await out('release ended --key release');
  await twice('capture ended --key late --amount 30.00 --excess forced');
  assert.equal(await declined('capture ended --key again --amount 30.00 --excess forced'), 'HOLD_CAPTURED 0');
  assert.equal(await balance('alice'), -300n);
});

test('--require closes an account only at zero, and its id may contain colons', async (context) => {
  const { run, accounts, out, twice, declined } = await fundedBank(context);
  await out('accounts open w:1,a=b --asset EUR/2');
  await out('hold --key in --from alice --to w:1,a=b --amount 1.00');
  const close = 'accounts update --require w:1,a=b:balance=0,heldDebits=0,heldCredits=0 w:1,a=b --status closed';
  assert.equal(await declined(`${close} --key early`), 'CONDITION_FAILED 2');
  assert.match((await run(`${close} --key early`)).err, /the `--require` condition at the index in `leg`/);
  await out('release in --key release');
  await twice(`${close} --key close`);
  assert.equal((await accounts.get('w:1,a=b'))?.status, 'closed');
});

test('conditions see the state before the write, which keeps its type, data, tags and value date', async (context) => {
  const { json, twice, declined } = await fundedBank(context);
  const pay = 'transfer --from alice --to shop --amount 10.00';
  for (const [at, condition] of ['alice:available>=50.01', 'alice:balance<=49.99', 'bank:balance=-49.00', 'shop:status=frozen'].entries())
    assert.equal(await declined(`${pay} --key k${at} --require fees:balance=0 --require ${condition}`), 'CONDITION_FAILED 1');
  await twice(
    `${pay} --key pay --require alice:available>=50.00,status=open --require bank:balance<=-50.00 --data memo --tag a=1 --effective-at 2020-01-01`,
  );
  const { type, data, tags, effectiveAt } = await json('accounts transaction pay');
  assert.deepEqual([type, data, tags, effectiveAt], ['ledgerline.account.transfer', 'memo', { a: '1' }, Date.UTC(2020, 0)]);
  const writes = [
    `${HOLD} --units 9`,
    'adjust auth --key a --units 1',
    'capture auth --key c --units 1 --keep-rest',
    'release auth --key r',
    'reverse c --key v',
  ];
  for (const line of writes) await twice(`${line} --require alice:status=open --require shop:status=open`);
});

test('after --commit-before, no write commits and its key stays unused', async (context) => {
  const { run, out } = await fundedBank(context);
  for (const line of [
    'accounts open carol --asset EUR/2',
    'accounts update carol --key u --status frozen',
    'transfer --key t --from alice --to shop --units 1 --require alice:status=open',
    'reverse t --key v',
    `${HOLD} --units 9`,
    'adjust auth --key a --units 1',
    'capture auth --key c --units 1 --keep-rest',
    'release auth --key r',
    'accounts close-period --key p --before 2020-01-01',
  ]) {
    assert.match((await run(`${line} --commit-before 2020-01-01T00:00Z`)).err, /TOO_LATE.*\n.*do not extend.*`ledgerline resolve/, line);
    await out(`${line} --commit-before ${FUTURE}`);
  }
});

test('malformed differences, times and conditions are usage errors, and write nothing', async (context) => {
  const { run, out, offset } = await fundedBank(context);
  await out(`${HOLD} --units 9`);
  const before = await offset();
  for (const [line, message] of [
    ['adjust auth', /no change/],
    ['adjust auth --by -5', /needs a decimal point.*-5\.00/s],
    ['adjust auth --by 1.00 --units 1', /mutually exclusive/],
    ['adjust auth --units -1.0', /not a whole number/],
    ['adjust auth --expires-at 7d', /has no date/],
    ['adjust missing --by 1.00', /--units/],
    ['capture auth --excess yes', /checked.*forced/s],
    ['hold --from alice --to shop --units 9 --at-least 0.01', /needs --up-to/],
    [`hold --from alice --to shop --units 9 --expires-in 1h --expires-at ${FUTURE}`, /mutually exclusive/],
    ['release auth --commit-before 5s', /has no date/],
    ...['alice', 'balance=0', 'alice:balance', 'alice:balance>0', 'alice:balance=0,', 'alice:status>=open', 'alice:debits=0'].map(
      (condition) => [`release auth --require ${condition}`, /not an account and its conditions/] as const,
    ),
    ['release auth --require alice:status=locked', /open, frozen, closed/],
    ['release auth --require alice:balance=50', /needs a decimal point/],
    ['accounts close-period --before 2020-01-01 --require alice:balance=0', /require/],
  ] as const) {
    const { code, err } = await run(`${line} --key k`);
    assert.equal(code, 2, `${line}: ${err}`);
    assert.match(err, message, `${line}: ${err}`);
  }
  assert.equal(await offset(), before);
});
