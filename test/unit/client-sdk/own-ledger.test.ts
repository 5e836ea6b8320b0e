// Programs implement the ledger interface themselves, as test doubles or wrappers, and infer the types from the client.
// This file must compile as it did before 0.1.0.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';

test("an application's own ledger implementation infers the client's types", async () => {
  const submitted: string[] = [];
  const own: Pick<Ledgerline, 'submit' | 'tail'> = {
    submit: async (input, options) => {
      submitted.push(`${input.type} ${options?.deadlineMs}`);
      return { partition: 1, offset: 1, duplicate: false, durable: true, key: { named: 'a', partition: 1 }, place: undefined };
    },
    tail: (options) => {
      options?.onState?.({ kind: 'live', offset: options.from ?? 1 });
      throw new Error('no tail');
    },
  };
  const submit = (input: Parameters<Ledgerline['submit']>[0]) => own.submit(input, { deadlineMs: 5 });
  assert.equal((await submit({ type: 'a', data: '' })).offset, 1);
  assert.deepEqual(submitted, ['a 5']);
  const states: unknown[] = [];
  assert.throws(() => own.tail({ from: 7, onState: (state) => states.push(state) }), /no tail/);
  assert.deepEqual(states, [{ kind: 'live', offset: 7 }]);
});
