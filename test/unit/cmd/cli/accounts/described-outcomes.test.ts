// The text of a hold or a decline must agree with what happened.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from './bank.ts';

test('the transaction that placed a hold shows what has become of it, and no listing calls it open', async (context) => {
  const { out, json } = await openBank(context);
  await out('hold --key auth --from bank --to shop --amount 20.00');
  assert.match(await out('accounts transaction auth'), /\n hold now +auth open: 20\.00 EUR\/2 reserved, 0\.00 EUR\/2 captured\n/);
  await out('capture auth --key part --amount 4.00 --keep-rest');
  assert.match(await out('accounts transaction auth'), /\n hold now +auth open: 16\.00 EUR\/2 reserved, 4\.00 EUR\/2 captured\n/);
  await out('capture auth --key rest --amount 11.00');
  for (const key of ['auth', 'part'])
    assert.match(await out(`accounts transaction ${key}`), /\n hold now +auth captured: 15\.00 EUR\/2 captured\n/);
  assert.doesNotMatch(await out('accounts transaction rest'), /hold now/);
  const { offset } = await json('accounts transaction auth');
  for (const line of ['accounts transaction auth', 'accounts transactions --hold auth', `get ${offset}`]) {
    const text = await out(line);
    assert.match(text, /hold +auth: bank -> shop \S+ \S+ reserved/, line);
    assert.doesNotMatch(text, /open/, line);
  }
});

test('a decline names a leg only if its transaction consists of legs', async (context) => {
  const { run, accounts } = await openBank(context);
  const pay = 'transfer --from alice --to shop --amount 1.00 --require alice:status=open,balance>=0.00';
  assert.match((await run(`${pay},balance>=5.00 --key unmet`)).err, /\(CONDITION_FAILED, position 2\)/);
  assert.match((await run(`${pay} --key unfunded`)).err, /\(INSUFFICIENT_FUNDS, position 2\)/);
  assert.match((await run('accounts transaction unmet')).out, /CONDITION_FAILED at position 2, account alice/);
  const legs = ['bank', 'alice'].map((from) => ({ from, to: 'shop', amount: 1n }));
  await assert.rejects(accounts.transfer({ key: 'legs', legs }), /\(INSUFFICIENT_FUNDS, leg 1\)/);
});
