// The table of pending counters against a map that never drops anything.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../cmd/shared/random.ts';
import { PendingCounters } from '../../../../consensus/accounts/pending-counters.ts';

const NUMBERINGS: Readonly<Record<string, (at: number) => number>> = {
  'consecutive account numbers': (at) => at,
  'account numbers that share their first slot': (at) => at * 2 ** 16,
  'the highest account numbers': (at) => 2 ** 31 - 1 - at,
};

interface Counters {
  debits: number;
  credits: number;
  lastOffset: number;
}

const UNUSED: Counters = { debits: 0, credits: 0, lastOffset: 0 };

for (const [name, numberOf] of Object.entries(NUMBERINGS)) {
  test(`pending counters follow the newest transfer while the table grows and shrinks, with ${name}`, () => {
    const random = new Random(64_005);
    const table = new PendingCounters(random.next());
    const [applied, newest] = [new Map<number, Counters>(), new Map<number, Counters>()];
    const pending: [number, Counters][] = [];
    let offset = 2 ** 32 - 1000;
    for (const accounts of [3, 40, 1500, 10, 400, 1500, 2]) {
      for (let step = 0; step < 3000; step++) {
        const account = numberOf(random.integer(0, accounts - 1));
        const read = { ...(applied.get(account) ?? UNUSED) };
        const expected = newest.get(account) ?? UNUSED;
        const isPending = expected.lastOffset > read.lastOffset;
        assert.deepEqual([table.maybeRead(account, read), read], [isPending, expected]);
        const counters = { debits: random.next(), credits: 2 ** 52 - random.next(), lastOffset: ++offset };
        // The general rules decide some transactions, which reach the table only through a later `lastOffset`.
        if (!isPending && random.chance(0.1)) applied.set(account, counters);
        else {
          table.set(account, offset, counters);
          pending.push([account, counters]);
        }
        newest.set(account, counters);
        if (!random.chance(1 / accounts)) continue;
        for (const [number, state] of pending.splice(0, random.integer(0, pending.length))) {
          applied.set(number, state);
          table.appliedOffset = state.lastOffset;
        }
      }
    }
  });
}
