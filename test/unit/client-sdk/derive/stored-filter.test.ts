// The stored filter of a view, and the comparisons that decide whether its tables may lack a transaction.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommittedTransaction } from '@ledgerline/client';
import fc from 'fast-check';
import { commonFilter, includesFilter, parseFilter, selects, storedFilter } from '#client-sdk/dist/src/derive/view/stored-filter.js';
import { runsOf } from '../../../support/property-runs.ts';

const optional = (...values: string[]) => fc.option(fc.subarray(values, { minLength: 1 }), { nil: undefined });
const filters = fc.record({
  accounts: optional('a:1', 'b'),
  accountPrefixes: optional('a', 'a:', 'a:1', 'b'),
  callers: optional('x', 'y'),
});
const TRANSACTIONS = ['a', 'a:1', 'a:2', 'b', 'c'].flatMap((from) =>
  ['x', 'y', undefined].map((caller) => ({ type: 't', caller, legs: [{ from, to: 'c', amount: 1n }] }) as unknown as CommittedTransaction),
);

test('a filter without `callers` and `accountPrefixes` has the record of version 0.3.0', () => {
  assert.deepEqual([{}, { types: ['t'] }, { types: ['t'], accounts: ['a'] }, { accounts: ['a'], tags: { b: 'c' } }].map(storedFilter), [
    undefined,
    ['t'],
    ['ledgerline.filter {"types":["t"],"accounts":["a"]}'],
    ['ledgerline.tagged {"accounts":["a"],"tags":{"b":"c"}}'],
  ]);
});

test('a stored filter keeps its conditions, and no comparison claims a transaction that it rejects', () => {
  fc.assert(
    fc.property(filters, filters, (one, other) => {
      assert.ok(includesFilter(one, one));
      for (const transaction of TRANSACTIONS) {
        const [isOfOne, isOfOther] = [selects(one, transaction), selects(other, transaction)];
        assert.equal(selects(parseFilter(storedFilter(one)), transaction), isOfOne);
        assert.equal(selects(commonFilter(one, other), transaction), isOfOne && isOfOther);
        if (includesFilter(one, other) && isOfOther) assert.ok(isOfOne);
      }
    }),
    { numRuns: runsOf(500) },
  );
});
