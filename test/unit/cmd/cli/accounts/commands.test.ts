// The account commands against an in-memory node: what they commit, what they print, and their exit codes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { parse } from 'csv-parse/sync';
import { repeatedCommand } from '../../../../../cmd/cli/common/printed-commands.ts';
import { describeError } from '../../../../../cmd/shared/exit.ts';
import { literally } from '../../../../support/literally.ts';
import { blockIn } from '../../../../support/page.ts';
import { commandInProcess } from '../../../../support/processes.ts';
import { sized } from '../../../../support/property-runs.ts';
import { useSteadyTime } from '../../../../support/steady-time.ts';
import { openBank } from './bank.ts';

const DEPOSIT = 'transfer --key deposit --from bank --to alice --amount 50.00';

test('the example of docs/commands.md runs', async (context) => {
  const { out } = await openBank(context);
  const example = blockIn('docs/commands.md#accounts', 'sh').trimEnd();
  for (const line of example.split('\n')) await out(line.replace('ledgerline ', ''), '--partition', '2');
  assert.deepEqual((await out('accounts list --partition 2')).split('\n'), [
    'ID     ASSET  BALANCE  AVAILABLE      MIN   MAX  STATUS',
    'alice  EUR/2    35.00      35.00  -100.00  none  open',
    'bank   EUR/2   -30.00     -30.00     none  none  open',
    'fees   EUR/2     0.00       0.00     0.00  none  open',
    'shop   EUR/2    -5.00      -5.00     0.00  none  open',
    '',
  ]);
});

test('a transfer prints decimals in a table and units in JSON, and a retry is a duplicate', async (context) => {
  const { out, json, balance } = await openBank(context);
  assert.deepEqual((await out(DEPOSIT)).split('\n').slice(1), [
    'moved 50.00 EUR/2 from bank to alice',
    'ACCOUNT       BALANCE',
    'bank     -50.00 EUR/2',
    'alice     50.00 EUR/2',
    '',
  ]);
  const { duplicate, key, legs, balances } = await json('transfer --key deposit --from bank --to alice --units 5000');
  assert.deepEqual(
    { duplicate, key, legs, balances },
    { duplicate: true, key: 'deposit', legs: [{ from: 'bank', to: 'alice', amount: '5000' }], balances: { bank: '-5000', alice: '5000' } },
  );
  assert.equal(await balance('alice'), 5000n);
});

test('ids, keys and amounts that look like numbers arrive as they were typed', async (context) => {
  const { out, json } = await openBank(context);
  const max = String(2n ** 128n - 1n);
  assert.deepEqual((await json('accounts open 007 1e3 0x10 --id 1.0 --asset 010 --min none')).created, ['007', '1e3', '0x10', '1.0']);
  const { key, legs } = await json(`transfer --key 007 --from 007 --to 1e3 --amount ${max}`);
  assert.deepEqual([key, legs], ['007', [{ from: '007', to: '1e3', amount: max }]]);
  await out('reverse 007 --key 08');
  await out('hold 1e3 --key 09 --from 0x10 --to 1.0 --units 010');
  assert.deepEqual((await json('capture 1e3 --key 1e3')).legs, [{ from: '0x10', to: '1.0', amount: '10' }]);
  assert.equal((await json('accounts show 007'))[0].debits, max);
  assert.equal((await json('accounts statement 007')).length, 2);
});

test('a decline exits with 8 and names the reason, the leg and the account, also on a retry', async (context) => {
  const { run, out, balance } = await openBank(context);
  const line = 'transfer --key k --from bank --to alice --amount 1.00 --from alice --to shop --amount 1.01';
  const first = await run(line);
  assert.deepEqual([first.code, first.out], [8, '']);
  assert.match(first.err, /DECLINED: .*alice.*INSUFFICIENT_FUNDS/);
  await out(DEPOSIT);
  const { code, reason, leg, account, duplicate, exit, outcome } = JSON.parse((await run(`${line} -o json`)).err).error;
  assert.deepEqual([code, reason, leg, account, duplicate, exit, outcome], ['DECLINED', 'INSUFFICIENT_FUNDS', 1, 'alice', true, 8, 'none']);
  const other = await run('transfer --key k --from alice --to shop --amount 1.00');
  assert.equal(other.code, 5, other.err);
  assert.doesNotMatch(other.err, /it is done/);
  assert.equal(await balance('shop'), 0n);
});

test('refusals that leave the key unused exit with 1 and name the next step', () => {
  for (const [code, hint] of [
    ['NOT_FINALIZED', /ledgerline upgrade finalize/],
    ['ACCOUNTS_FULL', /accounts\.memory/],
    ['FORBIDDEN', /ledgerline-admin/],
  ] as const) {
    const report = describeError(new LedgerlineError(code, 'refused'));
    assert.equal(report.exit, 1, code);
    assert.match(report.hint, hint, `${code}: ${report.hint}`);
  }
});

test('wrong arguments exit with 2 and write nothing', async (context) => {
  const { run, offset } = await openBank(context);
  const before = await offset();
  const pay = 'transfer --key k --from bank --to alice';
  const cases = [
    [`${pay} --amount 12`, /needs a decimal point.*--amount 12\.00, or --units 12 for 0\.12/s],
    [`${pay} --amount 12.001`, /more decimals than EUR\/2/],
    [`${pay} --amount -1.00`, /negative/],
    [`${pay} --units 12.00`, /not a whole number/],
    [`${pay} --amount 1.00 --units 100`, /are mutually exclusive/],
    [`${pay} --amount 1.00 --amount 2.00`, /incomplete/],
    [`${pay} --amount 1.00 --from alice --to shop --units 5`, /incomplete/],
    [`${pay} --amount 1.00 --from alice --to shop --amount 1.00 --up-to`, /single leg/],
    [`${pay} --amount 1.00 --key other`, /given 2 times/],
    [pay, /amount is missing/],
    ['transfer --from bank --to alice --amount 1.00', /key/],
    ['transfer --key k --from bank --to bank --amount 1.00', /INVALID/],
    ['transfer --key k --from x --to y --amount 1.00', /UNKNOWN_ACCOUNT: partition 1 has no account 'x' or 'y'/],
    ['transfer --key k --legs [{"from":"bank","to":"alice","amount":1200}]', /needs a decimal point/],
    ['transfer --key k --legs [{"from":"bank","to":"alice","units":1,"upto":true}]', /unknown field 'upto'/],
    ['transfer --key k --legs [', /--legs/],
    ['hold --key k --from bank --to alice --units 1 --expires-in 3600000', /not a duration/],
    ['hold --key k --from bank --to alice --units 1 --expires-in 0', /at once.*omit --expires-in/s],
    ['hold --key k --from bank --to alice --units 1 --expires-in 0s', /at once.*omit --expires-in/s],
    ['capture h1 --hold h2 --key k', /both 'h1' and --hold 'h2'/],
    ['release --key k', /hold id is missing/],
    ['accounts open --asset EUR/2', /id is missing/],
    ['accounts open x --asset EUR/2 --min -100', /needs a decimal point/],
    ['accounts open x --asset EUR/2 --metadata []', /not an object/],
    ['accounts open x --asset EUR/2 --metadata {"n":12345678901234567890}', /lose digits/],
    ['accounts update alice --key k', /no change/],
    ['accounts update alice --key k --status locked', /open, frozen, closed/],
    ['accounts totals -o csv', /unknown output format/],
    ['accounts transactions -o csv', /unknown output format/],
  ] as const;
  for (const [line, message] of cases) {
    const { code, err } = await run(line);
    assert.equal(code, 2, `${line}: ${err}`);
    assert.match(err, message, `${line}: ${err}`);
  }
  assert.equal(await offset(), before);
});

test('with one unknown account, --amount is declined as --units is', async (context) => {
  const { run } = await openBank(context);
  for (const line of ['transfer --key a --from x --to alice --amount 1.00', 'transfer --key b --from bank --to x --units 1']) {
    const { code, err } = await run(line);
    assert.equal(code, 8, err);
    assert.match(err, /UNKNOWN_ACCOUNT.*--partition/s);
  }
});

test('each leg is converted with its own asset, and --up-to moves what is available', async (context) => {
  const { out, json } = await openBank(context);
  await out('accounts open yen-bank yen --asset JPY --min none');
  await out(DEPOSIT);
  const legs = '[{"from":"alice","to":"shop","amount":0.10},{"from":"yen-bank","to":"yen","amount":"16","upTo":true}]';
  const amounts = (receipt: { legs: { amount: string }[] }) => receipt.legs.map(({ amount }) => amount);
  assert.deepEqual(amounts(await json('transfer --key exchange', '--legs', legs)), ['10', '16']);
  assert.deepEqual(amounts(await json('transfer --key sweep --from alice --to shop --amount 99.00 --up-to')), ['4990']);
});

test('open is idempotent, and update changes only what is given', async (context) => {
  const { run, out, json } = await openBank(context);
  assert.equal(await out('accounts open alice bob --asset EUR/2'), 'alice already exists and was not changed\nopened bob (EUR/2)\n');
  assert.equal((await run('accounts open alice --asset USD/2')).code, 8);
  await out('accounts update bob --key u1 --min -1.50 --max 9.00 --metadata {"tier":1}');
  await out('accounts update --id bob --key u2 --status frozen --max none');
  const [{ min, max, status, metadata }] = await json('accounts show --id bob');
  assert.deepEqual({ min, max, status, metadata }, { min: '-150', max: null, status: 'frozen', metadata: { tier: 1 } });
});

test('capture --amount finds the asset of an open hold, and of an ended one on a retry', async (context) => {
  const { run, out, json, balance } = await openBank(context);
  await out('accounts open other --asset BTC/8');
  await out(DEPOSIT);
  await out('hold --key auth-1 --from alice --to shop --amount 20.00');
  await out('hold --key auth-2 --from alice --to shop --amount 20.00 --id', 'h'.repeat(100));
  for (const [at, hold] of ['auth-1', 'h'.repeat(100)].entries()) {
    const line = `capture --key capture-${at} --hold ${hold} --amount 15.00`;
    assert.deepEqual([(await json(line)).duplicate, (await json(line)).duplicate], [false, true]);
  }
  assert.equal(await balance('shop'), 3000n);
  assert.match((await run('capture auth-1 --key late --amount 1.00')).err, /HOLD_CAPTURED/);
  const unknown = await run('capture missing --key unused --amount 1.00');
  assert.equal(unknown.code, 2, unknown.err);
  assert.match(unknown.err, /--units/);
});

test('capture --amount of an unknown hold is declined if all assets have the same decimals', async (context) => {
  const { run } = await openBank(context);
  const { code, err } = await run('capture missing --key k --amount 1.00');
  assert.equal(code, 8, err);
  assert.match(err, /UNKNOWN_HOLD/);
});

test('--as-of is a usage error in a command that cannot print the past, and when it is misspelled', async (context) => {
  const { run } = await openBank(context);
  for (const command of [
    'transactions --as-of 1',
    'totals --asof 1',
    'statement alice --as-of 1',
    'show alice --asof 1',
    'show alice --as_of=1',
  ]) {
    const { code, out } = await run(`accounts ${command}`);
    assert.deepEqual([code, out], [2, ''], command);
  }
});

test('show prints open holds and past balances, and exits with 1 for an unknown account', async (context) => {
  const { run, out, json } = await openBank(context);
  const { offset } = await json(DEPOSIT);
  await out('hold h --key auth --from alice --to shop --amount 20.00');
  await out('capture h --key part --amount 5.00 --keep-rest');
  assert.match(await out('accounts show alice shop'), /\nalice +EUR\/2 +45\.00 +30\.00 .*\n\nHOLD.*\nh +alice +shop +15\.00 +never\n$/s);
  assert.deepEqual(await json(`accounts show alice --as-of ${offset}`), [
    { id: 'alice', asset: 'EUR/2', balance: '5000', offset, final: true },
  ]);
  assert.equal((await json('accounts show alice --as-of now'))[0].balance, '4500');
  assert.match(await out('release --hold h --key free'), /hold h is released, 15\.00 EUR\/2 freed/);
  const { code, out: found, err } = await run('accounts show alice missing -o json');
  assert.deepEqual([code, JSON.parse(found)[0].holds, JSON.parse(err).error.code], [1, [], 'UNKNOWN_ACCOUNT']);
  assert.equal((await run('accounts statement missing')).code, 1);
});

test('list and totals select by prefix, and a long list has one header', async (context) => {
  const { accounts, out, json } = await openBank(context);
  for (let page = 0; page < 11; page++)
    await accounts.open(Array.from({ length: 100 }, (_, at) => ({ id: `users:${page}:${at}`, asset: 'EUR/2' })));
  await out('transfer --key k --from bank --to users:0:0 --amount 0.05');
  assert.equal((await out('accounts list --prefix users:')).trimEnd().split('\n').length, 1_101);
  assert.deepEqual((await json('accounts totals --prefix users:')).assets, { 'EUR/2': { debits: '0', credits: '5', balance: '5' } });
  assert.equal(await out('accounts totals'), 'ASSET  DEBITS  CREDITS  BALANCE\nEUR/2    0.05     0.05     0.00\n');
});

test('a statement selects by time, offset, cursor and limit', async (context) => {
  const { json } = await openBank(context);
  const offsets: number[] = [];
  for (const units of [1, 2, 3]) offsets.push((await json(`transfer --key k${units} --from bank --to alice --units ${units}`)).offset);
  const keys = async (flags: string) => (await json(`accounts statement alice ${flags}`)).map(({ key }: { key: string }) => key).join();
  assert.equal(await keys('--since 1h --until 2999-01-01'), 'k1,k2,k3');
  assert.equal(await keys('--until 1h'), '');
  assert.equal(await keys(`--since ${offsets[1]} --until ${offsets[2]}`), 'k2');
  assert.equal(await keys('--newest-first --limit 2'), 'k3,k2');
  assert.equal(await keys(`--after ${(await json('accounts statement --id alice --limit 1'))[0].cursor}`), 'k2,k3');
});

test('a CSV statement has a byte-order mark, CRLF, no formulas and negative numbers', async (context) => {
  const { accounts, out } = await openBank(context);
  const id = '=HYPERLINK("x","é")';
  await accounts.open({ id, asset: 'EUR/2' });
  assert.equal(
    await out('accounts statement bank -o csv'),
    '\ufeffoffset,timestamp,key,type,counterparty,amount,balance,asset,cursor,effectiveAt,tags,reverses,partlyReverses,reinstates\r\n',
  );
  await accounts.transfer({ key: '-2+3', type: '@type', from: 'bank', to: id, amount: 1250n });
  const csv = await out('accounts statement bank -o csv');
  const [{ key, type, counterparty, amount, balance } = {}] = parse<Record<string, string>>(csv, { bom: true, columns: true });
  assert.deepEqual([key, type, counterparty, amount, balance], ["'-2+3", "'@type", `'${id}`, '-12.50', '-12.50']);
  assert.match(csv, /^[^\n]*\r\n[^\n]*,-12\.50,-12\.50,[^\n]*\r\n$/);
});

test('tables escape control characters', async (context) => {
  const { out } = await openBank(context);
  const id = 'a\n\u001b[2Jb';
  const printed = [
    await out('accounts open --asset EUR/2', id),
    await out('transfer --from bank --units 1 --to', id, '--key', id),
    await out('hold --from bank --units 1 --to', id, '--key', `${id}h`),
    await out('accounts show', id),
    await out('accounts list'),
    await out('accounts statement bank'),
  ];
  for (const text of printed) {
    assert.match(text, /a\\n\\u001b\[2Jb/);
    assert.doesNotMatch(text, /a\n\\u001b/);
    assert.doesNotMatch(text, literally('\u001b'));
  }
});

test('an unknown outcome exits with 7 and prints a command that pays only once', async (context) => {
  useSteadyTime(context);
  const { testing, run, balance } = await openBank(context);
  const { code, err } = await testing.dropResponses(() => run('transfer --key k --from bank --to alice --units 5 --timeout 1s'));
  const [, url, line = ''] = /: LEDGERLINE_URL=(\S+) ledgerline (.*)\n$/.exec(err) ?? [];
  assert.deepEqual([code, url], [7, testing.url], err);
  assert.match((await commandInProcess(line.split(' '), { url: testing.url })).out, /^was committed before/);
  assert.equal(await balance('alice'), 5n);
});

test('the command for a retry has absolute paths, no key material, and its literal arguments last', () => {
  const tlsKey = '-----BEGIN PRIVATE KEY-----';
  const args = ['release', '--tls-ca', 'ca.pem', `--tls-key=${tlsKey}`, '--key', 'a b', '--', '-h1'];
  const command = repeatedCommand(args, { tlsCa: 'ca.pem', tlsKey }, {});
  assert.match(command, /^ledgerline release --key 'a b' --tls-ca '?\/.*\/ca\.pem'? --tls-key FILE -- -h1$/);
});

test('show prints many accounts in the given order, each with its own holds, even one of zero', async (context) => {
  const { out, json } = await openBank(context);
  const ids = Array.from({ length: 10 }, (_, at) => `card-${9 - at}`);
  await out('accounts open --asset EUR/2', ...ids);
  for (const id of ids) await out(`hold for-${id} --key ${id} --from ${id} --to shop --units 0`);
  const shown: { id: string; holds: { id: string }[] }[] = await json(`accounts show ${ids.join(' ')}`);
  assert.deepEqual(
    shown.map(({ id, holds }) => [id, ...holds.map((hold) => hold.id)]),
    ids.map((id) => [id, `for-${id}`]),
  );
});

test('show --as-of names the instant that a time means', async (context) => {
  const { run, out, json } = await openBank(context);
  const instant = new Date(Date.now() + 30_000).toISOString();
  assert.match(await out(`accounts show alice --as-of ${instant}`), new RegExp(`AS OF +FINAL\\nalice .* ${instant}  no\\n$`));
  assert.equal((await json(`accounts show alice --as-of ${instant}`))[0].asOf, instant);
  assert.ok((await run('accounts show alice --as-of 2020-03-01')).err.includes(`as of ${new Date(2020, 2, 1).toISOString()}`));
});

test('a decimal amount is refused for an asset whose suffix is not understood', async (context) => {
  const { accounts, run, out, file, balance } = await openBank(context);
  const assets = ['EUR/2\r', 'EUR/2 ', 'EUR/100', 'EUR/', 'EUR/two', 'EUR/2.0', 'EUR／2'];
  for (const [at, asset] of sized({ quick: assets.slice(0, 2), full: assets }).entries()) {
    await accounts.open([`a${at}`, `b${at}`].map((id) => ({ id, asset, min: null })));
    const leg = `--from a${at} --to b${at}`;
    await out(`hold --key h${at} ${leg} --units 20`);
    for (const line of [`transfer ${leg}`, `hold ${leg}`, `capture h${at}`]) {
      const { code, err } = await run(`${line} --key k${at} --amount 12`);
      assert.equal(code, 2, `${asset}: ${err}`);
      assert.match(err, /not a number of decimals.*--units/s, `${asset}: ${err}`);
    }
    const { code, err } = await run('import --transfers', await file(`id,from,to,amount\nk${at},a${at},b${at},12\n`));
    assert.equal(code, 1, err);
    assert.match(err, /line 2: .*not a number of decimals/);
    await out(`transfer --key k${at} ${leg} --units 12`);
    assert.equal(await balance(`b${at}`), 12n);
  }
  for (const asset of ['JPY', 'JPY/0', 'BTC/USD']) {
    await out(`accounts open a${asset} b${asset} --asset ${asset} --min none`);
    await out(`transfer --key ${asset} --from a${asset} --to b${asset} --amount 12`);
  }
});

test('open refuses an asset with control characters or outer white space, and warns about other likely typos', async (context) => {
  const { run, accounts } = await openBank(context);
  for (const asset of ['EUR/2\r', 'EUR/2 ', ' EUR/2', 'EUR\u00a0', 'E\tUR/2', '\ufeffEUR/2', 'EUR\u200f/2'])
    assert.equal((await run('accounts open new --asset', asset)).code, 2, asset);
  assert.equal(await accounts.get('new'), undefined);
  const { code, err } = await run('accounts open --asset EUR/100', 'new\r');
  assert.equal(code, 0, err);
  assert.match(err, /warning: the id 'new\\r'.*warning: the suffix of 'EUR\/100'/s);
  assert.deepEqual((await run('accounts open miles --asset', 'air miles')).err, '');
});

test('the hint for a limit keeps its sign and its digits', async (context) => {
  const { run } = await openBank(context);
  assert.match((await run('accounts open credit --asset EUR/2 --min -250')).err, /write the limit like -250\.00/);
});
