// `strict: true` refuses no more than it did in version 0.4.0.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { listOf } from '../../support/account-history.ts';
import { level2Inputs } from '../../support/level-2-inputs.ts';
import { needs } from '../../support/prerequisites.ts';
import { releasedVersion } from '../../support/released.ts';
import { collectWarnings } from '../../support/warnings.ts';

async function runProgram(client: typeof Ledgerline) {
  await using testing = await memoryLedger();
  await using ledger = await client.connect(testing.url, { strict: true });
  const { keys, times } = await level2Inputs(ledger);
  for (const call of [...Object.values(keys), ...Object.values(times)]) await call();
  const { offset: to } = await ledger
    .accounts()
    .grant({ key: 'grant', name: 'shop', keyPrefix: 'shop:', read: ['shop'], readKeys: ['pay:*'] });
  await using scoped = await client.connect(testing.url, { strict: true, onBehalfOf: { name: 'shop', role: 'scoped' } });
  const tails = [
    ledger.tail({ to, accounts: ['sh*'] }),
    ledger.tail({ to, types: ['transaction.committed'] }),
    scoped.tail({ to, tags: { hidden: '1' } }),
    scoped.tail({ to, callers: ['cards'] }),
  ];
  for (const tail of tails) assert.deepEqual(await listOf(tail), []);
  return (await listOf(ledger.accounts().statement('shop'))).map(({ key, amount }) => [key, amount]);
}

test('a strict program of 0.4.0 works with each input that only level 2 refuses', { skip: needs('the release history') }, async (t) => {
  collectWarnings(t);
  assert.deepEqual(await runProgram(Ledgerline), await runProgram((await releasedVersion('2f08052')).Ledgerline));
});
