// A problem that the user can correct fails the dry run, and uses up no id in the import.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from '../accounts/bank.ts';

/** Each kind of file, from rows of the form `id,date,from,to,units`. */
const KINDS = {
  '--transfers --column date=date': (rows: string) => `id,date,from,to,units\n${rows}`,
  '--postings': (rows: string) => `id,date,account,units\n${rows.replace(/(.+),(\w+),(\w+),(\d+)/g, '$1,$2,-$4\n$1,$3,$4')}`,
};
const OPEN = '2020-02-01';

for (const [flags, contentOf] of Object.entries(KINDS)) {
  test(`import ${flags} sends neither a row that would be declined, nor one that needs its money`, async (context) => {
    const { accounts, run, json, file, balance } = await openBank(context);
    await accounts.open({ id: 'dollars', asset: 'USD/2' });
    await accounts.closePeriod({ key: 'january', before: new Date(OPEN) });
    const problems = {
      PERIOD_CLOSED: '2020-01-31T23:59:59.999Z,bank',
      ...(flags === '--postings' ? {} : { ASSET_MISMATCH: `${OPEN},dollars` }),
      UNKNOWN_ACCOUNT: `${OPEN},absent`,
    };
    const fileWith = (sources: readonly string[]) => {
      const deposits = sources.map((source, at) => `in-${at},${source},alice,10\n`).join('');
      return file(contentOf(`${deposits}own,${OPEN},bank,alice,5\ncovered,${OPEN},alice,shop,5\nshort,${OPEN},alice,shop,1\n`));
    };
    const faulty = await fileWith(Object.values(problems));
    const dry = await run(`import ${flags} --dry-run -o json`, faulty);
    assert.deepEqual([dry.code, JSON.parse(dry.out).mismatched], [1, Object.keys(problems).length]);
    const first = await run(`import ${flags} -o json`, faulty);
    const reasons = JSON.parse(first.out).declined.map(({ reason }: { reason: string }) => reason);
    assert.deepEqual([first.code, reasons, await balance('shop')], [8, [...Object.keys(problems), 'UNKNOWN_ACCOUNT'], 5n]);
    assert.match(first.err, new RegExp(`${reasons.length} of the declined rows.*pays twice`));

    const corrected = await fileWith(Object.values(problems).map(() => `${OPEN},bank`));
    const { committed, submitted } = await json(`import ${flags}`, corrected);
    assert.deepEqual([committed, await balance('shop')], [reasons.length, 6n]);
    await accounts.closePeriod({ key: 'february', before: new Date('2020-03-01') });
    assert.equal((await json(`import ${flags}`, corrected)).duplicates, submitted);
  });

  for (const status of ['frozen', 'closed'] as const)
    test(`import ${flags} pays the row of a ${status} account once if it is retried under a new id`, async (context) => {
      const { accounts, run, json, file, balance } = await openBank(context);
      await accounts.update({ key: 'block', id: 'bank', status });
      const path = await file(contentOf(`a,${OPEN},bank,shop,5\n`));
      assert.equal((await run(`import ${flags} --dry-run`, path)).code, 1);
      assert.equal((await run(`import ${flags}`, path)).code, 8);
      await accounts.update({ key: 'unblock', id: 'bank', status: 'open' });
      await json(`import ${flags} --key-prefix retry:`, path);
      assert.deepEqual([(await run(`import ${flags}`, path)).code, await balance('shop')], [8, 5n]);
    });
}

test('a deposit that would exceed the maximum without an unsent withdrawal keeps its id', async (context) => {
  const { accounts, run, file } = await openBank(context);
  await accounts.open({ id: 'card', asset: 'EUR/2', max: 6n });
  await run('import --transfers', await file('id,from,to,units\na,bank,card,5\nb,card,absent,5\nc,bank,card,1\nd,bank,card,1\n'));
  assert.deepEqual([(await accounts.transaction('c'))?.status, await accounts.transaction('d')], ['committed', undefined]);
});

test('an import that stops after it has committed rows has the outcome partial', async (context) => {
  const { run, file } = await openBank(context);
  const outcomeOf = async (flag: string, content: string) => {
    const { err } = await run(`import ${flag} -o json`, await file(content, 'rows'));
    const { code, outcome } = JSON.parse(err.trim().split('\n').at(-1) ?? '').error;
    return `${code} ${outcome}`;
  };
  assert.equal(await outcomeOf('--no-transfers', '{"id":"a"}\n{}\n'), 'BAD_LINE partial');
  assert.equal(await outcomeOf('--transfers', 'id,from,to,units\nb,bank,shop,1\na,bank,shop,1\n'), 'KEY_REUSED partial');
  assert.equal(await outcomeOf('--transfers', 'id,from,to,units\nc,bank,shop,1\nd,bank,shop,x\n'), 'BAD_LINE none');
});
