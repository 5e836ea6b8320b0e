// With `--partition`, a key that is committed elsewhere must not read as unpaid everywhere.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { commandInProcess } from '../../../support/processes.ts';

test('lookup and resolve name the partition to which their answer is limited', async () => {
  await using testing = await memoryLedger({ partitions: 2 });
  const out = async (line: string) => (await commandInProcess(line.split(' '), { url: testing.url })).out;
  assert.match(await out('lookup pay --partition 2'), /^not-yet: .* in partition 2/);
  assert.match(await out('resolve pay --partition 2'), /^void: it did not commit in partition 2,/);
  assert.match(await out('lookup pay --partition 2'), /^void at .* in partition 2/);
  assert.equal(await out('resolve other'), 'void: it did not commit and never will\n');
});

test('no command reports a decline or a refusal as committed', async () => {
  await using testing = await memoryLedger();
  const run = (line: string) => commandInProcess(line.split(' '), { url: testing.url });
  await assert.rejects(testing.ledger.accounts().transfer({ key: 'declined', from: 'a', to: 'b', amount: 1n }), { code: 'DECLINED' });
  await testing.ledger.transact({ type: 'order', key: 'refused' }, (decision) => decision.refuse('sold out'));
  for (const key of ['declined', 'refused'])
    for (const command of ['lookup', 'resolve']) {
      assert.equal(JSON.parse((await run(`${command} ${key} -o json`)).out).state, 'void');
      assert.match((await run(`${command} ${key}`)).out, new RegExp(`^void.* \\(${key}`));
    }
  assert.equal(JSON.parse((await run('accounts transaction refused -o json')).out).status, 'void');
});
