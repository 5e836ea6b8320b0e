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
