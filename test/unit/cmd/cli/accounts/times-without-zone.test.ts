// A time of day that would be read as UTC is refused on a machine whose clock shows another time.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandInProcess } from '../../../../support/processes.ts';
import { openBank } from './bank.ts';

const LEG = '--from bank --to shop --units 1';
const WRITES = [
  `transfer --key a ${LEG} --commit-before 2099-01-01T14:00`,
  `transfer --key b ${LEG} --effective-at 2020-01-01T14:00`,
  `hold --key c ${LEG} --expires-at 2099-01-01T14:00`,
  'adjust c --key d --expires-at 2099-01-02T14:00',
  'grants set cards --key e --key-prefix c: --commit-before 2099-01-01T14:00',
  'accounts close-period --key f --before 2019-01-01T14:00',
];

test('a write is refused with an unknown outcome, and Z repeats the request that was read as UTC', async (context) => {
  const { run, out, json, offset } = await openBank(context);
  process.env.TZ = 'UTC';
  for (const line of WRITES) await out(line);
  const before = await offset();
  process.env.TZ = 'Europe/Berlin';
  for (const line of WRITES) {
    const { code, err } = await run(line);
    assert.equal(code, 7, line);
    assert.match(err.replace(/\s+/g, ' '), /has no time zone.*Keep the key.*adding Z repeats/, line);
    assert.equal((await json(`${line}Z`)).duplicate, true, line);
  }
  assert.equal(await offset(), before);
});

test('a read, or a write without a key, is a usage error', async (context) => {
  const { run } = await openBank(context);
  process.env.TZ = 'America/New_York';
  for (const line of [
    'accounts list --effective-before 2020-01-01T14:00',
    'accounts movements --since 2020-01-01 --until 2020-02-01T00:00',
    'accounts statement bank --by effective-at --since 2020-01-01T14:00',
    'accounts open other --asset EUR/2 --commit-before 2099-01-01T14:00',
  ]) {
    const { code, err } = await run(line);
    assert.equal(code, 2, line);
    assert.match(err, /has no time zone/, line);
  }
});

test('a date alone, a chosen zone, and a zone that equals UTC at that time are accepted', async (context) => {
  const { testing, accounts, run, out } = await openBank(context);
  const dated = (key: string, time: string) => `transfer --key ${key} ${LEG} --effective-at ${time}`;
  process.env.TZ = 'Europe/London';
  assert.equal((await run(dated('summer', '2020-07-01T14:00'))).code, 7);
  await out(dated('winter', '2020-01-01T14:00'));
  await out(dated('date', '2020-07-01'));
  await out(dated('flag', '2020-07-01T14:00 --time-zone UTC'));
  const env = { LEDGERLINE_TIME_ZONE: 'Europe/Berlin' };
  await commandInProcess(dated('variable', '2020-07-01T14:00').split(' '), { url: testing.url, env });
  const expected = { winter: '2020-01-01T14:00Z', date: '2020-07-01T00:00Z', flag: '2020-07-01T14:00Z', variable: '2020-07-01T12:00Z' };
  for (const [key, time] of Object.entries(expected)) assert.equal((await accounts.transaction(key))?.effectiveAt, Date.parse(time), key);
});
