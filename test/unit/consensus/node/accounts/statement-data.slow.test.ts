// The pages of a statement with much data, as a node returns them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { worldOf } from '../../../../support/account-cluster.ts';
import { collect } from '../../../../support/account-journal.ts';

const QUARTER = 256 * 1024;

test('a page ends after the line that reaches 1 MiB of data, in every order, and the next page continues there', async (t) => {
  const { accounts, leader, connect, run } = await worldOf(t);
  const leg = { from: 'a', to: 'b', amount: 1n };
  const sizes: number[] = [];
  const pay = async (size: number, { legs = 1, isDated = false } = {}): Promise<void> => {
    const data = Buffer.alloc(size, sizes.length);
    // The value date is the timestamp of an earlier payment, so that all orders agree.
    const [last] = await run(collect(accounts.statement('a', { newestFirst: true, limit: 1 })));
    const dated = isDated ? { effectiveAt: new Date(last?.timestamp ?? 0) } : {};
    await run(accounts.transfer({ key: `pay-${sizes.length}`, legs: Array(legs).fill(leg), data, ...dated }));
    sizes.push(...Array(legs).fill(size));
  };
  for (const size of [QUARTER, QUARTER, QUARTER, QUARTER, QUARTER, QUARTER, QUARTER, QUARTER - 1, 0, 1]) await pay(size);
  await pay(QUARTER, { legs: 9 });
  for (let count = 0; count < 40; count++) await pay(count % 2 === 0 ? 10 : QUARTER / 2, { isDated: count % 7 === 0 });

  let pages: number[][] = [];
  const reader = await connect([leader], (real) => ({
    async readAccounts(query, options) {
      const answer = await real.readAccounts(query, options);
      if (answer.kind === 'statement' && answer.lines.length > 0) pages.push(answer.lines.map(({ data }) => data?.length ?? -1));
      return answer;
    },
  }));
  for (const by of [undefined, 'effectiveAt'] as const) {
    for (const newestFirst of [false, true]) {
      const expected: number[][] = [[]];
      for (const size of newestFirst ? sizes.toReversed() : sizes) {
        if ((expected.at(-1) ?? []).reduce((sum, one) => sum + one, 0) >= 4 * QUARTER) expected.push([]);
        expected.at(-1)?.push(size);
      }
      pages = [];
      const lines = await run(collect(reader.statement('a', { by, newestFirst, withData: true })));
      assert.deepEqual(pages, expected, `by ${by}, newestFirst ${newestFirst}`);
      for (const { key, data = assert.fail() } of lines) assert.ok(Buffer.alloc(data.length, Number(String(key).slice(4))).equals(data));
      pages = [];
      const plain = await run(collect(reader.statement('a', { by, newestFirst })));
      assert.deepEqual(
        lines.map(({ data: _, ...line }) => line),
        plain,
      );
      assert.deepEqual(pages, [sizes.map(() => -1)]);
    }
  }
});
