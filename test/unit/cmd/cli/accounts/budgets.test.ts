// Budgets in the commands: their flags, what `show` and `list` print, and a round trip through `import --accounts`.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { zoneAtNoon } from '../../../../support/zone-at-noon.ts';
import { runImporter } from '../../import/books/run-importer.ts';
import { openBank } from './bank.ts';

type Bank = Awaited<ReturnType<typeof openBank>>;
const timeZone = zoneAtNoon();

async function settingsOf({ accounts }: Bank) {
  const settings = [];
  for await (const { id, budget, budgetGroups } of accounts.list()) settings.push({ id, budget, budgetGroups });
  return JSON.parse(JSON.stringify(settings));
}

/** Each account sorts before its groups. The card has spent 0.80. */
async function openFamily(context: TestContext): Promise<Bank> {
  const bank = await openBank(context);
  await bank.out('accounts open z,org --asset EUR/2 --budget week=0');
  await bank.out(`accounts open family --asset EUR/2 --budget month=9.00,timeZone=${timeZone} --budget-groups ["z,org"]`);
  await bank.out(
    `accounts open card --asset EUR/2 --min none --budget day=1.00,week=3.00,timeZone=${timeZone} --budget-groups family,fees`,
  );
  await bank.accounts.transfer({ key: 'lunch', from: 'card', to: 'shop', amount: 80n });
  return bank;
}

test('show prints what is used and left, and an update replaces or removes each setting', async (context) => {
  const { out, json, run } = await openFamily(context);
  const tables = async () => (await out('accounts show card')).trimEnd().replace(/ +/g, ' ').split('\n').slice(2);
  const [header, groups] = ['ACCOUNT PERIOD BUDGET USED LEFT TIME ZONE', ['', 'ACCOUNT BUDGET GROUPS', 'card family,fees']];
  assert.deepEqual(await tables(), ['', header, `card day 1.00 0.80 0.20 ${timeZone}`, `card week 3.00 0.80 2.20 ${timeZone}`, ...groups]);
  assert.deepEqual((await json('accounts show family'))[0].budgetUsed, { month: '80' });
  const { err } = await run('transfer --key dinner --from card --to shop --amount 0.21');
  assert.match(err, /BUDGET_EXCEEDED.*`ledgerline accounts show ID`/s);

  await out(`accounts update card --key lower --budget day=0.50,week=none,timeZone=${timeZone}`);
  assert.deepEqual(await tables(), ['', header, `card day 0.50 0.80 0.00 ${timeZone}`, ...groups]);
  assert.match(await out('accounts transaction lower'), /budget day=0\.50,timeZone=\S+ budget groups family,fees/);
  await out('accounts update card --key no-budget --budget none');
  assert.deepEqual(await tables(), groups);
  await out('accounts update card --key no-groups --budget-groups none');
  assert.deepEqual(await tables(), []);
});

test('an update must name every period and the zone that the account has, and prints the budget', async (context) => {
  const { out, json, assertRefused, accounts } = await openBank(context);
  await out('accounts open card --asset EUR/2 --budget day=1.00,week=3.00,timeZone=Asia/Tokyo');
  const complete = /--budget day=1\.50,week=3\.00,timeZone=Asia\/Tokyo /;
  await assertRefused('accounts update card --key k --budget', [
    ['day=1.50', complete],
    ['day=1.50,week=3.00', complete],
    ['day=1.50,timeZone=Asia/Tokyo', complete],
    ['day=1.50,week=none', /--budget day=1\.50,week=none,timeZone=Asia\/Tokyo /],
  ]);
  assert.match(await out('accounts update card --key k --budget day=1.50,week=none,timeZone=UTC'), /^budget day=1\.50,timeZone=UTC$/m);
  assert.deepEqual((await accounts.get('card'))?.budget, { day: 150n, timeZone: 'UTC' });
  assert.deepEqual((await json('accounts update card --key raise --budget day=2.00')).budget, { day: '200', timeZone: 'UTC' });
});

test('a retry of an update returns its first result, although the account has more periods by then', async (context) => {
  const { json, accounts } = await openBank(context);
  const update = () => json('accounts update alice --key first --budget day=1.00');
  const first = await update();
  const budget = { day: 5n, month: 9n, timeZone: 'Asia/Tokyo' };
  await accounts.update({ key: 'later', id: 'alice', budget });
  assert.deepEqual([await update(), (await accounts.get('alice'))?.budget], [{ ...first, duplicate: true }, budget]);
});

test('--time-zone does not stand in for the zone of a budget', async (context) => {
  const { out, assertRefused } = await openBank(context);
  const flags = '--time-zone America/Los_Angeles --budget day=10.00';
  for (const command of ['open card --asset EUR/2', 'update alice --key k'])
    await assertRefused(`accounts ${command}`, [[flags, /--budget day=10\.00,timeZone=America\/Los_Angeles\b/]]);
  await out(`accounts open card --asset EUR/2 ${flags},timeZone=UTC`);
});

test('hints name the asset of a group, the format of a list, and a forgotten --transfers', async (context) => {
  const { run, out, file } = await openBank(context);
  for (const command of ['open yen --asset JPY', 'update coin --key k']) {
    await out('accounts open coin --asset XAU/0');
    const { err } = await run(`accounts ${command} --budget-groups shop`);
    assert.match(err, /ASSET_MISMATCH.*a budget group needs the asset of its members/s);
  }
  assert.match((await run('import --accounts', await file(await out('accounts list'), 'list.txt'))).err, /accounts list -o csv/);
  const path = await file('id,payer,to,amount\nrow-1,bank,shop,1.00\n');
  await out('import --transfers --column from=payer', path);
  assert.match((await run('import', path)).err, /KEY_REUSED.*--transfers/s);
});

test('a malformed budget or list of groups is a usage error', async (context) => {
  await (await openBank(context)).assertRefused('accounts update alice --key k', [
    ['--budget 5.00', /has '5.00' instead of day, week, month or timeZone/],
    ['--budget day=1,50', /has '50' instead of/],
    ['--budget day=', /has no text for day/],
    ['--budget day=100', /needs a decimal point/],
    ['--budget day=-1.00', /is negative/],
    ['--budget day=1.00,day=2.00', /has day twice/],
    ['--budget timeZone=UTC', /has no amount/],
    ['--budget day=none', /has no amount/],
    ['--budget day=1.00,day=none', /has day twice/],
    ['--no-budget', /--budget takes a value.*--budget none/s],
    ['--no-budget-groups', /--budget-groups none/],
    ['--budget day=1.00,timeZone=Mars/Olympus', /'Mars\/Olympus', which is not recognized/],
    ['--budget day=1.00,timeZone=+01:00', /is not an IANA name/],
    ['--budget-groups shop,', /is not a list of account ids/],
    ['--budget-groups shop,shop', /has an account twice/],
    ['--budget-groups a,b,c,d,e', /has more than 4 accounts/],
  ]);
});

for (const format of ['csv', 'json', 'ndjson']) {
  test(`both settings survive a list in ${format} and its import, which can be repeated`, async (context) => {
    const [source, copy] = [await openFamily(context), await openBank(context)];
    const list = await source.out(`accounts list -o ${format}`);
    const { committed, declined, notes } = await runImporter(copy.testing.ledger, '--accounts', list);
    assert.deepEqual([committed, declined, await settingsOf(copy)], [3, [], await settingsOf(source)]);
    assert.match(notes, /what is used of a budget is not imported/);
    const offset = await copy.offset();
    assert.deepEqual([(await runImporter(copy.testing.ledger, '--accounts', list)).duplicates, await copy.offset()], [7, offset]);
  });
}

test('an import declines only the rows with another budget, a missing group or a cycle of groups', async (context) => {
  const { testing, accounts } = await openBank(context);
  const rows = ['alice,EUR/2,day=1.00,', 'lost,EUR/2,,absent', 'a,EUR/2,,b', 'b,EUR/2,,a', 'fine,EUR/2,none,shop'];
  const { declined } = await runImporter(testing.ledger, '--accounts', ['id,asset,budget,budgetGroups', ...rows].join('\n'));
  assert.deepEqual(declined.map(({ id, reason }) => `${id} ${reason}`).sort(), [
    'a UNKNOWN_ACCOUNT',
    'alice ACCOUNT_EXISTS',
    'b UNKNOWN_ACCOUNT',
    'lost UNKNOWN_ACCOUNT',
  ]);
  assert.deepEqual((await accounts.get('fine'))?.budgetGroups, ['shop']);
});

test('an import sends nothing if a budget is malformed, unless its column is turned off', async (context) => {
  const { testing, accounts } = await openBank(context);
  for (const [row, message] of [
    ['{"id": "x", "asset": "EUR/2", "budget": {"day": "100"}}', /day=100, which needs a decimal point/],
    ['{"id": "x", "asset": "EUR/2", "budget": {"day": null, "week": "1.00"}}', /has no text for day/],
    ['{"id": "x", "asset": "EUR/2", "budgetGroups": ["x"]}', /has the account itself/],
    ['{"id": "x", "asset": "EUR/2", "budget": 5000}', /--column budget=/],
  ] as const)
    await assert.rejects(runImporter(testing.ledger, '--accounts', row), { code: 'BAD_LINE', message });
  assert.equal(await accounts.get('x'), undefined);
  assert.equal((await runImporter(testing.ledger, '--accounts --column budget=', 'id,asset,budget\nx,EUR/2,5000')).committed, 1);
});
