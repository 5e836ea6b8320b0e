// An import opens its accounts in rounds that overlap. The files have more rows than one round.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { runImporter } from './run-importer.ts';

const ROWS = 5_000;

test('a repeated id is compared with its account in the same round or the next, and a rerun writes nothing', async (context) => {
  const testing = await memoryLedger();
  context.after(() => testing.close());
  const { ledger } = testing;
  const rows = Array.from({ length: ROWS }, (_, at) => `a${at},EUR/2`);
  const repeats = rows.toSpliced(4_500, 0, 'a4000,USD/2', 'a4001,EUR/2').toSpliced(300, 0, 'a0,USD/2', 'a1,EUR/2');
  const run = async () => {
    const { submitted, committed, duplicates, declined } = await runImporter(
      ledger,
      '--accounts --skip-bad',
      `id,asset\n${repeats.join('\n')}\n`,
    );
    return { submitted, committed, duplicates, declined: declined.map(({ id }) => id) };
  };
  const declined = ['a0', 'a4000'];
  assert.deepEqual(await run(), { submitted: ROWS + 4, committed: ROWS, duplicates: 2, declined });
  const offset = await ledger.committedOffset();
  const { duplicates } = await runImporter(ledger, '--accounts', `id,asset\n${rows.join('\n')}\n`);
  assert.deepEqual([duplicates, await ledger.committedOffset()], [ROWS, offset]);
});
