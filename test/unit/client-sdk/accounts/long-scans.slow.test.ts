// Reads of more accounts than a node scans in one step, against a real node in memory.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Account } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../../../cmd/shared/random.ts';
import { collect, openUnlimited } from '../../../support/account-journal.ts';

const sumOf = (accounts: readonly (Account | undefined)[]): bigint => accounts.reduce((sum, one) => sum + (one?.balance ?? 0n), 0n);

test('list, totals and a long get each read at one offset while transfers and openings continue', async () => {
  await using memory = await memoryLedger();
  const accounts = memory.ledger.accounts();
  const random = new Random(2);
  const ids = Array.from({ length: 9_000 }, (_, at) => `a${at}`);
  await openUnlimited(accounts, ids);
  let isLoading = true;
  const load = async (name: number): Promise<void> => {
    for (let count = 0; isLoading; count++) {
      const legs = Array.from({ length: 10 }, () => ({
        from: `a${random.integer(0, 999)}`,
        to: `a${random.integer(8_000, 8_999)}`,
        amount: 1,
      }));
      await accounts.transfer({ key: `${name}-${count}`, legs });
      if (name === 0) await accounts.open({ id: `new${count}`, asset: 'EUR/2' });
    }
  };
  const loads = [0, 1, 2, 3].map(load);
  try {
    const offsets = new Set<number | undefined>();
    for (let round = 0; round < 2; round++) {
      for (const read of [await collect(accounts.list()), await accounts.get(ids)]) {
        assert.equal(sumOf(read), 0n);
        assert.equal(new Set(read.map((account) => account?.offset)).size, 1);
        offsets.add(read[0]?.offset);
      }
      assert.equal((await accounts.totals()).assets['EUR/2']?.balance, 0n);
    }
    assert.equal(offsets.size, 4, 'the load ran during the reads');
  } finally {
    isLoading = false;
    await Promise.all(loads);
  }
  const found = await accounts.get(['nobody', ...ids, 'nobody']);
  assert.deepEqual(
    found.map((account) => account?.id),
    [undefined, ...ids, undefined],
  );
});
