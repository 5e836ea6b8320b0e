// The commands of a month-end, in the time zone of the books.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { repeatedCommand } from '../../../../../cmd/cli/common/printed-commands.ts';
import { commandInProcess } from '../../../../support/processes.ts';
import { openBank } from './bank.ts';

const BERLIN = '--time-zone Europe/Berlin';
/** Daylight saving time begins in this month, so its bounds have different offsets. */
const MARCH = '--since 2020-03-01 --until 2020-04-01';
const csv = (...lines: string[]): string => `\ufeff${lines.join('\r\n')}\r\n`;

async function openBooks(context: TestContext) {
  const bank = await openBank(context);
  await bank.accounts.open([
    ...['costs:rent', 'costs:travel:air', 'costs:travel:rail', '=1+1'].map((id) => ({ id, asset: 'EUR/2' })),
    ...['yen', 'costs:travel:tokyo'].map((id) => ({ id, asset: 'JPY', min: null })),
  ]);
  for (const [key, words] of Object.entries({
    february: '--from bank --to costs:rent --units 100 --effective-at 2020-02-29T23:59',
    first: '--from bank --to costs:travel:air --units 200 --effective-at 2020-03-01',
    last: '--from bank --to costs:travel:rail --units 400 --effective-at 2020-03-31T23:59',
    april: '--from bank --to costs:rent --units 800 --effective-at 2020-04-01',
    tokyo: '--from yen --to costs:travel:tokyo --units 7 --effective-at 2020-03-15',
  }))
    await bank.out(`transfer --key ${key} ${words} ${BERLIN}`);
  return bank;
}

test('movements use the time zone of the flag or the variable, and sum groups by asset', async (context) => {
  const { out, testing } = await openBooks(context);
  const line = `accounts movements ${MARCH} --prefix costs: --depth 2 -o csv`;
  const header = 'id,asset,opening,debits,credits,closing';
  const yen = 'costs:travel:,JPY,0,0,7,7';
  const inBerlin = csv(header, 'costs:rent,EUR/2,1.00,0.00,0.00,1.00', 'costs:travel:,EUR/2,0.00,0.00,6.00,6.00', yen);
  assert.equal(await out(`${line} ${BERLIN}`), inBerlin);
  const env = { LEDGERLINE_TIME_ZONE: 'Europe/Berlin' };
  assert.equal((await commandInProcess(line.split(' '), { url: testing.url, env })).out, inBerlin);
  assert.equal(await out(line), csv(header, 'costs:rent,EUR/2,1.00,0.00,8.00,9.00', 'costs:travel:,EUR/2,2.00,0.00,4.00,6.00', yen));
  assert.match(repeatedCommand(['transfer'], {}, env), /^LEDGERLINE_TIME_ZONE=Europe\/Berlin ledgerline transfer$/);
});

test('text shows times in the zone, and JSON does not change', async (context) => {
  const { out } = await openBooks(context);
  for (const line of ['accounts statement costs:rent', 'accounts statement costs:rent -o csv', 'accounts transaction april', 'tail']) {
    assert.match(await out(`${line} ${BERLIN}`), /2020-04-01T00:00:00.000\+02:00/, line);
    assert.match(await out(line), /2020-03-31T22:00:00.000Z/, line);
  }
  assert.equal(await out(`accounts statement costs:rent -o json ${BERLIN}`), await out('accounts statement costs:rent -o json'));
});

test('list and tree write CSV that contains no formula', async (context) => {
  const { out } = await openBooks(context);
  assert.equal(
    await out('accounts list --prefix = -o csv'),
    csv('id,asset,balance,available,min,max,status,budget,budgetGroups', "'=1+1,EUR/2,0.00,0.00,0.00,none,open,,"),
  );
  assert.equal(
    await out('accounts tree --prefix costs:r -o csv'),
    csv('name,asset,debits,credits,balance', 'costs:rent,EUR/2,0.00,9.00,9.00'),
  );
});

test('the CSV of a tree has all of its pages', async (context) => {
  const { out, accounts } = await openBank(context);
  const ids = Array.from({ length: 1_001 }, (_, at) => ({ id: `many:${at}`, asset: 'X' }));
  for (let at = 0; at < ids.length; at += 200) await accounts.open(ids.slice(at, at + 200));
  assert.equal((await out('accounts tree --prefix many: -o csv')).match(/many:/g)?.length, 1_001);
});

test('close-period prints the boundary in force, and a dry run closes nothing', async (context) => {
  const { out, json, offset } = await openBank(context);
  const before = await offset();
  assert.match(
    await out(`accounts close-period --before 2020-04-01 --dry-run ${BERLIN}`),
    /^would be closed before 2020-04-01T00:00:00.000\+02:00\n/,
  );
  assert.equal(await offset(), before);
  await out('accounts close-period --key march --before 2020-04-01');
  for (const flags of ['--dry-run', '--key february'])
    assert.match(await out(`accounts close-period --before 2020-03-01 ${flags}`), /closed before 2020-04-01T00:00:00.000Z, which is later/);
  assert.equal((await json('accounts close-period --key february --before 2020-03-01')).closedBefore, Date.parse('2020-04-01'));
});

test('invalid periods and zones are usage errors', async (context) => {
  const { run } = await openBank(context);
  for (const [line, message] of [
    ['accounts movements --since 2020-03-01', /until/],
    ['accounts movements --since 2020-03-02 --until 2020-03-01', /swap them/],
    [`accounts movements ${MARCH} --depth 0`, /--depth/],
    [`accounts movements ${MARCH} --time-zone Berlin`, /such as Europe\/Berlin/],
    [`accounts list --effective-before 2020-03-29T02:30 ${BERLIN}`, /skips it/],
    [`tail --since 2020-10-25T02:30 ${BERLIN}`, /is ambiguous/],
    ['accounts close-period --before 2020-03-01', /--key is missing/],
    ['accounts close-period --before 2999-03-01 --dry-run', /in the future/],
  ] as const) {
    const { code, err } = await run(line);
    assert.equal(code, 2, line);
    assert.match(err, message);
  }
});
