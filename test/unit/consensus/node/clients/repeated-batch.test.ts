// A resent batch whose keys are on disk is recognized from the log, with the results that the key index would give.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { REPEATED_ENTRIES_MAX, REPEATED_SUBMISSIONS_MIN } from '../../../../../consensus/node/clients/repeated-batch.ts';
import { LOOKUP_ROUND_KEYS_MAX } from '../../../../../consensus/vocabulary/limits.ts';
import type { Submission } from '../../../../../consensus/vocabulary/types.ts';
import { envelopeOf, leg, unlimited } from '../../ledger/model-leader.ts';
import { withSlowKeys } from './slow-keys.ts';

const payment = (at: number, amount = 5n): Submission => envelopeOf(`pay-${at}`, [leg('a', 'b', amount)]);
const payments = (from: number, length: number): Submission[] => Array.from({ length }, (_, at) => payment(from + at));

/** Commits each batch as one entry, and flushes the keys. `resend` returns the results and the reads of the index. */
async function withHistory(t: TestContext, batches: readonly (readonly Submission[])[]) {
  const { cluster, connect, disk } = await withSlowKeys(t, { keyMs: 0.01 });
  const { send } = connect();
  for (const batch of [[envelopeOf('open', unlimited('a', 'b'))], ...batches]) await send(batch).all();
  await cluster.snapshot();
  // Makes the node forget the reads that it would share with a resend.
  for (const from of [10_000, 20_000]) await send(payments(from, 600)).all();
  return async (submissions: readonly Submission[]) => {
    const before = disk.reads;
    const results = (await send(submissions).all()).map(({ result }) => result);
    return { results, reads: disk.reads - before };
  };
}

test('a resent batch reads one round of keys for several entries, and gets the offsets of its originals', async (t) => {
  const sizes = [LOOKUP_ROUND_KEYS_MAX, ...new Array<number>(REPEATED_ENTRIES_MAX + 3).fill(50)];
  const batches = sizes.map((size, at) => payments(100 * at, size));
  const resend = await withHistory(t, batches);
  const { results, reads } = await resend(batches.flat());
  assert.ok(results.every((result, at) => result.kind === 'committed' && result.duplicate && result.offset === at + 2));
  assert.equal(reads, 2 * LOOKUP_ROUND_KEYS_MAX);
});

test('the log gives the same results as the index for transfers, declines, changed requests and new keys', async (t) => {
  const declined = envelopeOf('declined', [leg('a', 'missing', 1n)]);
  const general = envelopeOf('general', unlimited('c'));
  const original = [...payments(0, 100), declined, general, ...payments(100, 100)];
  const resent = original.with(90, payment(90, 6n)).with(150, payment(5_000));
  const inOrder = await (await withHistory(t, [original]))(resent);
  const reversed = await (await withHistory(t, [original]))(resent.toReversed());
  const withoutDigests = inOrder.results.map((result) => ({ ...result, entry: undefined }));
  assert.deepEqual(withoutDigests, reversed.results.map((result) => ({ ...result, entry: undefined })).reverse());
  const outcomes = inOrder.results.map((result) => (result.kind === 'refused' ? result.code : result.duplicate));
  assert.deepEqual(
    [90, 100, 101, 150, 151].map((at) => outcomes[at]),
    ['KEY_REUSED', 'DECLINED', true, false, true],
  );
  assert.deepEqual([inOrder.reads, reversed.reads], [LOOKUP_ROUND_KEYS_MAX + resent.length - 150, resent.length]);
});

test('the log gives the same results as the index for plain records and voids, and proves no generated key', async (t) => {
  const record = (at: number): Submission => {
    const id = new Uint8Array(16).fill(at + 1);
    return { key: { kind: 'named', id }, content: id, seen: undefined, locks: [], isVoid: false, hasDeltas: false, bytes: id };
  };
  const resent = Array.from({ length: 200 }, (_, at) => record(at));
  const generated = { ...record(150), key: { kind: 'generated', id: record(150).key.id, creationOffset: 0 } } as const;
  const original = resent.with(100, { ...record(100), isVoid: true }).with(150, generated);
  const inOrder = await (await withHistory(t, [original]))(resent);
  const reversed = await (await withHistory(t, [original]))(resent.toReversed());
  const outcomesOf = ({ results }: typeof inOrder) =>
    results.map((result) => `${result.kind === 'refused' ? result.code : result.duplicate} ${result.offset}`);
  assert.deepEqual(outcomesOf(inOrder), outcomesOf(reversed).reverse());
  assert.deepEqual(
    [99, 100, 150, 151].map((at) => outcomesOf(inOrder)[at]),
    ['true 101', 'VOID 102', 'false 1402', 'true 153'],
  );
  assert.equal(inOrder.reads, LOOKUP_ROUND_KEYS_MAX + resent.length - 150);
});

for (const [rest, reads] of [
  [REPEATED_SUBMISSIONS_MIN - 1, LOOKUP_ROUND_KEYS_MAX + REPEATED_SUBMISSIONS_MIN - 1],
  [REPEATED_SUBMISSIONS_MIN, LOOKUP_ROUND_KEYS_MAX],
] as const) {
  test(`a resend with ${rest} payments after its first round reads ${reads} keys`, async (t) => {
    const batch = payments(0, LOOKUP_ROUND_KEYS_MAX + rest);
    assert.equal((await (await withHistory(t, [batch]))(batch)).reads, reads);
  });
}
