// The sums of a past report: exact beyond 2^53, within their memory, and without a gap in the offsets.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ByteWriter } from '#model/bytes.js';
import { LEG_BYTES, writeLeg } from '#model/effects-layout.js';
import { UndonePostings } from '../../../../consensus/accounts/undone-postings.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import { named, submission } from '../../../support/submissions.ts';

const EVERYTHING = { asOf: 0, effectiveBefore: Number.POSITIVE_INFINITY };
const ZERO = { debits: 0n, credits: 0n };

/** One transaction, in which account 0 pays each amount to another account. */
function payouts(firstOffset: number, amounts: readonly bigint[]): Entry {
  const writer = new ByteWriter();
  writer.u32(amounts.length * LEG_BYTES);
  writer.u32(0);
  const links = { isReversal: false, previousOfFrom: 0, previousOfTo: 0, checkOfFrom: 0, checkOfTo: 0 };
  for (const [at, amount] of amounts.entries()) writeLeg(writer, { ...links, from: 0, to: at + 1, amount });
  const payload = encodeBatch([submission({ key: named(1), effects: writer.take() })]);
  return { payload, count: 1, firstOffset, timestamp: 0 } as Entry;
}

test('an account whose sum exceeds 2^53 takes no memory for its counterparties', () => {
  const amounts = [2n ** 53n - 1n, ...Array<bigint>(1000).fill(3n), 2n ** 53n + 1n, 2n ** 64n];
  const undone = new UndonePostings(EVERYTHING, 1);
  undone.add(payouts(1, amounts), { lastOffset: 1, accountCount: amounts.length + 1 });
  assert.equal(undone.subtractFrom(0, ZERO).debits, -amounts.reduce((sum, amount) => sum + amount));
  for (const [at, amount] of amounts.entries()) assert.deepEqual(undone.subtractFrom(at + 1, ZERO), { debits: 0n, credits: -amount });
  assert.ok(undone.memoryBytes < 20 * amounts.length, `the sums take ${undone.memoryBytes} bytes`);
});

test('an entry that begins after the next offset is not added', () => {
  const undone = new UndonePostings(EVERYTHING, 1);
  assert.throws(() => undone.add(payouts(2, [5n]), { lastOffset: 2, accountCount: 2 }), /skip no offset/);
});

test('entries that committed after the last offset of the report are ignored', () => {
  const undone = new UndonePostings(EVERYTHING, 1);
  for (const offset of [1, 2, 3]) undone.add(payouts(offset, [5n]), { lastOffset: 1, accountCount: 2 });
  assert.deepEqual([undone.nextOffset, undone.subtractFrom(0, ZERO).debits], [2, -5n]);
});
