// What an import reports about rows whose ids are used.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from '../accounts/bank.ts';

const HEADER = 'id,from,to,amount,description\n';

for (const kind of ['--transfers --column description=description', '--no-transfers'])
  test(`import ${kind} names another encoding as a cause of KEY_REUSED, and advises no other key`, async (context) => {
    const { run, out, file } = await openBank(context);
    const path = await file(`${HEADER}a,bank,shop,1.00,Müller\n`);
    await out(`import ${kind} --encoding windows-1252`, path);
    const { err } = await run(`import ${kind}`, path);
    assert.match(err, /KEY_REUSED.*`ledgerline get 2 --partition 1`.*same --encoding/s);
    assert.doesNotMatch(err, /use another key/);
  });

test('a file whose rows were all imported in another encoding is not called empty', async (context) => {
  const { run, out, file } = await openBank(context);
  const path = await file(`${HEADER}Müller,bank,shop,1.00,\n`);
  await out('import --transfers --encoding windows-1252', path);
  const { code, err } = await run('import --transfers', path);
  assert.equal(code, 0, err);
  assert.doesNotMatch(err, /has no rows/);
  assert.match((await run('import --transfers', await file(HEADER))).err, /has no rows/);
});

test('a dry run reports the conflicts and the recorded declines of the real run, and writes nothing', async (context) => {
  const { run, json, file, testing } = await openBank(context);
  const paid = () => file(`${HEADER}a,bank,shop,1.00,tea\n`);
  await json('import --transfers', await paid());
  const declined = () => file(`${HEADER}b,alice,shop,1.00,\n`);
  assert.equal((await run('import --transfers', await declined())).code, 8);
  const before = await testing.ledger.committedOffset();
  const changed = () => file(`${HEADER}new,bank,shop,1.00,\na,bank,shop,2.00,\n`);
  const conflict = await run('import --transfers --dry-run', await changed());
  assert.equal(conflict.code, 5, conflict.out);
  assert.match(conflict.err, /KEY_REUSED.*line 3/s);
  assert.equal((await run('import --transfers --dry-run --force', await paid())).code, 5);
  assert.deepEqual(await json('import --transfers --dry-run --skip-bad', await changed()), { rows: 1, bad: 1, mismatched: 0 });
  assert.deepEqual(await json('import --transfers --dry-run', await paid()), { rows: 1, bad: 0, mismatched: 0 });
  const again = await run('import --transfers --dry-run -o json', await declined());
  assert.deepEqual([again.code, JSON.parse(again.out).mismatched], [1, 1]);
  assert.equal(await testing.ledger.committedOffset(), before);
});
