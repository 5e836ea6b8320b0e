// Decoding transfer rows into columns, from valid and from corrupted batches.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PostedColumns } from '#model/posted-columns.js';
import { TransferRow } from '#model/transfer-row.js';
import { Random } from '../../../../cmd/shared/random.ts';
import { batchRows, encodeBatch, RowCursor } from '../../../../consensus/vocabulary/batch.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { COLUMNS, MessageLeader, randomHistory } from '../../../support/transfer-messages.ts';

let cachedRows: readonly TransferRow[] | undefined;

function transferRows(): readonly TransferRow[] {
  const leader = new MessageLeader(COLUMNS, 0);
  cachedRows ??= [...randomHistory(new Random(1), 20)].flatMap((event) => {
    const { batch } = leader.play(event);
    return batch === undefined ? [] : batchRows(batch.payload, batch.count).filter((row) => row instanceof TransferRow);
  });
  return cachedRows;
}

function between(starts: Int32Array, row: number): number[] {
  const first = starts[row] as number;
  return Array.from({ length: (starts[row + 1] as number) - first }, (_, at) => first + at);
}

/** The values of a row. Its ranges are relative to its start, and its legs to its first account. */
function valuesOf(posted: PostedColumns, row: number) {
  const { numbers, previousOffsets, balances, idAt, idEnd, from, to, amounts } = posted;
  const accounts = between(posted.firstAccount, row);
  const positions = [
    ...accounts.flatMap((account) => [idAt[account], idEnd[account]]),
    ...[posted.tagsAt, posted.tagsEnd, posted.fieldsAt, posted.fieldsEnd].map((column) => column[row]),
  ];
  return {
    flags: posted.flags[row],
    effectiveAt: posted.effectiveAt(row),
    positions: positions.map((position) => (position as number) - (posted.rowAt[row] as number)),
    accounts: accounts.map((account) => [numbers[account], previousOffsets[account], balances[account]]),
    legs: between(posted.firstLeg, row).map((leg) => ({
      sides: [from[leg], to[leg]].map((account) => accounts.indexOf(account as number)),
      amount: amounts[leg],
    })),
  };
}

test('a row is decoded in a group as it is alone, also if its legs fill the columns', () => {
  const rows = transferRows();
  const long = rows.find((row) => valuesOf(row.decode(), 0).legs.length >= 30) ?? assert.fail('no row has many legs');
  const items = [...rows.slice(0, 300), ...Array.from({ length: 100 }, () => long), ...rows.slice(300, 400)];
  const cursor = new RowCursor(encodeBatch(items));
  const decoded: unknown[] = [];
  const sizes: number[] = [];
  while (decoded.length < items.length) {
    const group = cursor.takeGroup(items.length - decoded.length);
    assert.ok(group instanceof PostedColumns);
    for (let row = 0; row < group.count; row++) decoded.push(valuesOf(group, row));
    sizes.push(group.count);
  }
  assert.deepEqual(
    decoded,
    items.map((row) => valuesOf(row.decode(), 0)),
  );
  assert.ok(sizes.includes(128) && sizes.slice(0, -1).some((size) => size < 20), `groups of ${sizes}`);
});

test('a corrupted row is rejected or stays within its bytes, and does not affect the rows before it', () => {
  const random = new Random(64_006);
  const rows = transferRows().map(({ payload, at, length }) => payload.subarray(at, at + length));
  const posted = new PostedColumns();
  const counts = { rejected: 0, decoded: 0 };
  for (let round = 0; round < runsOf(6000); round++) {
    const [valid, row] = [random.pick(rows), Uint8Array.from(random.pick(rows))];
    for (let changes = random.integer(1, 3); changes > 0; changes--) {
      const at = random.integer(0, Math.min(row.length, 70) - 1);
      row.fill(random.pick([0, 0x7f, 0x80, 0xff, random.integer(0, 255)]), at, at + random.pick([1, 1, 1, 12, 200]));
    }
    posted.reset(Buffer.concat([valid, row, random.chance(0.5) ? valid : Uint8Array.of()]));
    const rowAt = posted.add(0);
    const before = valuesOf(posted, 0);
    let end: number | undefined;
    try {
      end = posted.add(rowAt);
    } catch (error) {
      assert.match(`${error}`, /a transfer row is complete|a leg refers to accounts of its row|has at most 31 bits/);
    }
    counts[end === undefined ? 'rejected' : 'decoded']++;
    assert.deepEqual([posted.count, valuesOf(posted, 0)], [end === undefined ? 1 : 2, before]);
    if (end === undefined) continue;
    const { positions, legs, accounts } = valuesOf(posted, 1);
    assert.deepEqual(
      positions,
      positions.toSorted((left, right) => left - right),
    );
    assert.ok((positions[0] as number) > 0 && positions.at(-1) === end - rowAt && end <= posted.bytes.length);
    assert.ok(legs.every(({ sides }) => !sides.includes(-1)));
    assert.ok(accounts.every(([number = -1]) => number >= 0));
  }
  for (const [name, count] of Object.entries(counts)) assert.ok(count > runsOf(500), `only ${count} rows were ${name}`);
});
