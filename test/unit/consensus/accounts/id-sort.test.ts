// The order of the ids of a loaded table, compared with a comparison sort, and the size of the steps that build it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytesOf } from '#model/bytes.js';
import { Random } from '../../../../cmd/shared/random.ts';
import { AccountBook } from '../../../../consensus/accounts/account-book.ts';
import type { AccountTable } from '../../../../consensus/accounts/account-table.ts';
import { prefixRange } from '../../../../consensus/accounts/ordered-ids.ts';
import { settingsOf } from '../../../../consensus/accounts/settings.ts';

const FIELDS = { status: 'open', min: null, max: null, minAtOpening: null, maxAtOpening: null, metadata: '', asset: 'X' } as const;

/** Adds rows as a snapshot does, which leaves them out of the ordered index. */
function load(table: AccountTable, ids: readonly string[]): void {
  const row = { words: new Uint32Array(0), idStart: 0, settings: settingsOf(FIELDS).encoded };
  for (const id of ids) table.addRow({ ...row, idBytes: bytesOf(id), idEnd: id.length });
}

/** Returns the number of steps. */
function complete({ order }: AccountTable): number {
  let steps = 0;
  for (; !order.isComplete; steps++) order.buildStep();
  return steps;
}

function idsOf(table: AccountTable): string[] {
  return [...table.order.batches(prefixRange(''))].flatMap((batch) => Array.from(batch, (account) => table.idOf(account)));
}

const numbered = (from: number, length: number): string[] => Array.from({ length }, (_, at) => `wallet/${(from + at) % 1000}/${from + at}`);

const random = new Random(1);
const drawn = (symbols: readonly string[], count: number): string[] => {
  const id = (): string => Array.from({ length: random.integer(1, 16) }, () => random.pick(symbols)).join('');
  return [...new Set(Array.from({ length: count }, id))];
};

const CASES = {
  'one id': ['a'],
  'ids that differ only in their number of zero bytes': Array.from({ length: 60 }, (_, at) => `a${'\0'.repeat((7 * at) % 60)}`),
  'ids of the lowest, the middle and the highest bytes': drawn(['\0', '\x01', '\x7f', '\x80', '\xff'], 5_000),
  'ids with long common parts': drawn(['a', 'b', 'a-shared-part'], 5_000),
  'more ids than one slice has': numbered(0, 40_000),
};

for (const [name, ids] of Object.entries(CASES)) {
  test(`the index orders ${name}`, () => {
    const { table } = new AccountBook();
    load(table, ids);
    complete(table);
    assert.deepEqual(idsOf(table), ids.toSorted());
  });
}

test('accounts that are added during or after a sort are ordered too, and many of them are sorted instead of inserted', () => {
  const stepsAfter = ({ steps, added }: { readonly steps: number; readonly added: number }): number => {
    const { table } = new AccountBook();
    load(table, numbered(0, 40_000));
    for (let step = 0; step < steps; step++) table.order.buildStep();
    assert.equal(table.order.isComplete, steps > 1);
    load(table, numbered(40_000, added));
    const taken = complete(table);
    assert.deepEqual(idsOf(table), numbered(0, 40_000 + added).sort());
    return taken;
  };
  const ofAll = stepsAfter({ steps: 0, added: 20_000 });
  assert.deepEqual([stepsAfter({ steps: 1, added: 20_000 }), stepsAfter({ steps: 100, added: 20_000 })], [ofAll, ofAll]);
  assert.equal(stepsAfter({ steps: 100, added: 100 }), 1);
  assert.ok(stepsAfter({ steps: 1, added: 100 }) < ofAll);
});
