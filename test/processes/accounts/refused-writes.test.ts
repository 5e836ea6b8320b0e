// The gateway and the commands refuse refunds after a top-up, and empty limits.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { startGateway } from '../../support/gateway.ts';
import { commandInProcess } from '../../support/processes.ts';
import { toppedUp, WALLETS } from '../../support/refused-refunds.ts';
import { collectWarnings } from '../../support/warnings.ts';

async function paidLedger(t: TestContext): Promise<string> {
  const { url, ledger, close } = await memoryLedger();
  t.after(close);
  await ledger.accounts().open(WALLETS);
  await ledger.accounts().transfer(toppedUp('pay'));
  return url;
}

test('a gateway refuses the refund and every empty limit, and accepts omitted limits', async (t) => {
  const { http } = await startGateway(t, await paidLedger(t), { args: ['--timeout', '60s'] });
  let keys = 0;
  const post = async (path: string, body: object) => {
    const headers = { 'content-type': 'application/json', 'idempotency-key': `key-${keys++}` };
    const response = await fetch(`${http}/v1/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
    return `${response.status} ${await response.text()}`;
  };
  const reverse = { of: 'pay', amount: '200' };
  assert.match(await post('reversals', reverse), /^400 .*pass `amounts`/);
  assert.match(await post('transactions', { type: 't', operations: [{ reverse }] }), /^400 .*pass `amounts`/);
  const leg = { to: 'shop', amount: '1' };
  const requests = (value: unknown) => ({
    accounts: { id: 'new', asset: 'EUR/2', max: value },
    transfers: { ...leg, sources: [{ account: 'ann', keep: value }] },
    'transfer-batches': { transfers: [{ key: 'item', ...leg, from: 'ann', atLeast: value }] },
    holds: { ...leg, id: 'hold', from: 'ann', upTo: true, atLeast: value },
    captures: { hold: 'hold', amount: value },
    reversals: { of: 'pay', amounts: value },
    transactions: { type: 't', operations: [{ require: { account: 'shop', balance: { gte: '0', lte: value } } }] },
  });
  for (const empty of [null, '', []])
    for (const request of Object.entries(requests(empty))) assert.match(await post(...request), /"INVALID"/);
  for (const request of Object.entries(requests(undefined))) assert.match(await post(...request), /^20\d (?!.*"error")/);
});

test('the commands refuse the refund and empty limits, and accept omitted limits', async (t) => {
  const warnings = collectWarnings(t);
  const LEDGERLINE_URL = await paidLedger(t);
  const run = async (line: string) => {
    const { code, err } = await commandInProcess(line.split(' '), { env: { LEDGERLINE_URL } });
    return `${code} ${err}`;
  };
  const lines = {
    'accounts open new --asset EUR/2': ['--min', '--max='],
    'accounts update new --key a --status frozen': ['--min=', '--max '],
    'transfer --key b --source ann --to shop --units 1 --up-to': ['--keep', '--keep ann=', '--at-most ann=', '--at-least=', '--require'],
    'hold --key c --from ann --to shop --units 1 --up-to': ['--at-least=', '--require ann:balance>='],
    'capture c --key d': ['--amount', '--amount=', '--units ', '--no-amount'],
    'reverse b --key e': ['--amount=', '--leg', '--leg=', '--leg 0='],
  };
  for (const [line, flags] of Object.entries(lines)) {
    for (const flag of flags) assert.match(await run(`${line} ${flag}`), /^2 /, `${line} ${flag}`);
    assert.match(await run(line), /^0 /, line);
  }
  assert.equal(warnings.length, 0);
  const refund = 'reverse pay --key refund --amount 1.00';
  assert.match(await run(refund), /^2 .*--leg/s);
  assert.match(await run(`${refund} --require shop:status=open`), /^2 .*--leg/s);
  assert.match(await run('reverse pay --key rest-undefined'), /^7 .*resolve/s);
});
