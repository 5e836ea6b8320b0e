// What a command exports is imported with the same meaning, or the import names the difference.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stubBooks } from '../../import/books/stub-books.ts';
import { openBank } from '../accounts/bank.ts';

const PAYMENT = { from: 'bank', to: 'shop', amount: 100n, effectiveAt: new Date('2020-01-05') };

test('a list of accounts keeps its limits, and a status that is lost gets a warning', async (context) => {
  const [source, copy] = [await openBank(context), await openBank(context)];
  await source.accounts.open({ id: 'card', asset: 'EUR/2', min: -10_000n, max: 500n });
  await source.accounts.update({ key: 'freeze', id: 'card', status: 'frozen' });
  for (const [format, flags] of Object.entries({ ndjson: '--accounts --decimal-separator point', json: '--accounts' })) {
    const { code, err } = await copy.run(`import ${flags}`, await copy.file(await source.out(`accounts list -o ${format}`), 'list'));
    const card = await copy.accounts.get('card');
    assert.deepEqual([code, card?.min, card?.max], [0, -10_000n, 500n]);
    assert.match(err, /warning: .*frozen/);
  }
  const { err } = await copy.run('import --accounts', await copy.file('id,asset,min\nother,EUR/2,-10000\n'));
  assert.match(err, /limits are decimals/);
  assert.doesNotMatch(err, /column 'units'/);
});

for (const format of ['csv', 'ndjson']) {
  test(`reversals and descriptions survive an export as ${format}`, async (context) => {
    const [source, copy] = [await openBank(context), await openBank(context)];
    const data = '=Rent, "May";\nsecond line ';
    await source.accounts.transfer({ key: 'pay', ...PAYMENT, data, tags: { order: '1' } });
    await source.accounts.reverse({ key: 'refund', of: 'pay', data: Uint8Array.of(0xff) });
    const exported = await source.run(`accounts export -o ${format}`);
    assert.match(exported.err, /warning: the data of 1 transactions is not exported/);
    const path = await copy.file(exported.out, 'export');
    assert.match((await copy.run('import --postings --dry-run', path)).err, /descriptions are dropped/);
    for (const duplicates of [0, 2])
      assert.equal((await copy.json('import --postings --key-prefix a: --column description=description', path)).duplicates, duplicates);
    assert.equal(Buffer.from((await copy.accounts.transaction('a:pay'))?.data ?? []).toString(), data);
    await assert.rejects(copy.accounts.reverse({ key: 'again', of: 'a:pay' }), { reason: 'ALREADY_REVERSED' });
  });
}

test('a reversal without its original is not sent, and one that lost its link is not posted again', async (context) => {
  const [source, copy] = [await openBank(context), await openBank(context)];
  await source.accounts.transfer({ key: 'pay', ...PAYMENT });
  await source.accounts.reverse({ key: 'refund', of: 'pay' });
  const whole = await source.out('accounts export -o ndjson');
  const later = await copy.file(await source.out('accounts export --since 2020-02-01'), 'export');
  assert.deepEqual([(await copy.run('import --postings --force', later)).code, await copy.balance('shop')], [8, 0n]);
  for (const content of [whole.replace(/,"reverses":\[.*?\]/g, ''), whole]) {
    const { code, err } = await copy.run('import --postings --force', await copy.file(content, 'export'));
    assert.equal(code, 0, err);
    assert.match(err, /warning: .*can be reversed again/);
  }
  assert.equal(await copy.balance('shop'), 0n);
});

test('ids that trimming would merge are refused, but the rows of one transaction may differ in padding', async (context) => {
  const [source, copy] = [await openBank(context), await openBank(context)];
  for (const key of ['pay', 'pay  ']) await source.accounts.transfer({ key, ...PAYMENT });
  const transfers = 'id,from,to,units\npay,bank,shop,1\npay ,bank,shop,1\n';
  assert.match((await copy.run('import --postings', await copy.file(await source.out('accounts export')))).err, /BAD_LINE: .*white space/);
  assert.match((await copy.run('import --transfers', await copy.file(transfers))).err, /BAD_LINE: .*\n.*--equal-rows/);
  assert.equal(await copy.balance('shop'), 0n);
  await copy.out('import --transfers --equal-rows once', await copy.file(transfers));
  await copy.out('import --postings', await copy.file('id,date,account,units\na,2020-01-05,bank,-1\na ,2020-01-05,shop,1\n'));
  assert.equal(await copy.balance('shop'), 2n);
});

test('--real omits virtual postings, which otherwise get a warning', async (context) => {
  const { run, out, file, balance } = await openBank(context);
  const rows = ['bank,-5', 'alice,5', '[alice],-2', '[shop],2'].map((row) => `1,2020-01-05,${row},EUR\n`);
  const content = `txnidx,date,account,amount,commodity\n${rows.join('')}`;
  assert.match((await run('import --postings --dry-run', await file(content))).err, /warning: .*virtual postings .*--real/);
  await out('import --postings --real --open-accounts', await file(`${content}1,2020-01-05,(budget),1,EUR\n`));
  assert.deepEqual([await balance('alice'), await balance('shop'), await balance('budget')], [500n, 0n, undefined]);
});

test('--open-accounts keeps the assets of an export, whichever column has the amount', async (context) => {
  const { accounts, file, out } = await openBank(context);
  await accounts.open(['HUF', 'huf'].flatMap((asset) => ['from', 'to'].map((side) => ({ id: `${asset}:${side}`, asset, min: null }))));
  await out('import --transfers', await file('id;from;to;amount;currency\na;HUF:from;HUF:to;7;\nb;huf:from;huf:to;7;\n'));
  for (const [format, column] of Object.entries({ csv: 'units', ndjson: 'amount' })) {
    const { imports, holding } = stubBooks();
    await imports(`--postings --open-accounts --column ${column}=${column}`, await out(`accounts export -o ${format}`));
    assert.deepEqual([holding('HUF:to'), holding('huf:to')], ['7 HUF', '7 huf']);
  }
});

test('the reversal of a payment that was declined refunds nothing', async (context) => {
  const [source, copy] = [await openBank(context), await openBank(context)];
  await source.accounts.transfer({ key: 'pay', from: 'alice', to: 'bank', amount: 100n, force: true });
  await source.accounts.reverse({ key: 'refund', of: 'pay' });
  const path = await copy.file(await source.out('accounts export'));
  for (const _ of ['first run', 'rerun']) {
    const { declined } = JSON.parse((await copy.run('import --postings -o json', path)).out);
    const reasons = declined.map(({ reason }: { reason: string }) => reason);
    assert.deepEqual([reasons, await copy.balance('alice')], [['INSUFFICIENT_FUNDS', 'UNKNOWN_TRANSFER'], 0n]);
  }
  assert.equal((await copy.json('import --postings --force --key-prefix retry:', path)).committed, 2);
  assert.equal(await copy.balance('alice'), 0n);
});

test('the journal of an export has the description of each transaction', async (context) => {
  const { accounts, out } = await openBank(context);
  await accounts.transfer({ key: 'pay', type: 'rent.v1', from: 'bank', to: 'shop', amount: 100n, data: 'May; late' });
  assert.match(await out('accounts export -o hledger --signs credit-positive'), /^\S+ \(pay\) rent\.v1 \| May%3B late$/m);
});

test('equal legs of an export are not copies, but those of overlapping exports are', async (context) => {
  const [source, copy] = [await openBank(context), await openBank(context)];
  const leg = { from: 'bank', to: 'shop', amount: 5n };
  await source.accounts.transfer({ key: 'pay', legs: [leg, leg] });
  const [csv, ndjson] = [await source.out('accounts export'), await source.out('accounts export -o ndjson')];
  const unnumbered = ndjson.replace(/,"leg":\d/g, '');
  const load = async (content: string, flags = '') => copy.run(`import --postings${flags}`, await copy.file(content, 'export'));
  const once = ' --equal-rows once';
  for (const [content = '', flags] of [[csv], [ndjson], [unnumbered, ' --equal-rows count'], [csv, once], [ndjson + ndjson, once]]) {
    const { code, err } = await load(content, flags);
    assert.deepEqual([code, await copy.balance('shop')], [0, 10n], err);
    assert.doesNotMatch(err, /--equal-rows/);
  }
  assert.match((await load(unnumbered)).err, /BAD_LINE: .*count to post them as equal legs/);
  assert.match((await load(ndjson + ndjson)).err, /BAD_LINE: .*--equal-rows once/);
  assert.match((await load(unnumbered + ndjson, once)).err, /BAD_LINE: .*two exports/);
  assert.match((await load(unnumbered, `${once} --dry-run`)).err, /may be equal legs, and only one is posted/);
  assert.match(
    await source.out('accounts export -o hledger --signs credit-positive'),
    /shop {2}0.05 EUR\n.*\n {4}shop {2}0.05 EUR {2}; leg 1\n/,
  );
});
