// Account operations count toward the limits of admission, although they are not part of a transaction's bytes.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { LEG_BYTES } from '../../../../../consensus/accounts/effects.ts';
import { Ledger } from '../../../../../consensus/ledger/ledger.ts';
import type { AccountOperation } from '../../../../../consensus/vocabulary/accounts.ts';
import { DEFAULT_CLUSTER_LIMITS, ITERATION_BYTES_MAX, PENDING_BYTES_MAX } from '../../../../../consensus/vocabulary/limits.ts';
import type { Submission, SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';

function open(id: string, min: bigint | null): AccountOperation {
  return { kind: 'open', id, asset: 'EUR/2', min, max: null, metadata: '' };
}

function legs(count: number, from: string, to: string): AccountOperation[] {
  return new Array(count).fill({ kind: 'leg', from, to, amount: 1n, upTo: false });
}

async function leaderOf(t: TestContext) {
  const cluster = await TestCluster.started(1, {}, { limits: DEFAULT_CLUSTER_LIMITS });
  t.after(() => cluster.close());
  const host = await cluster.leading();
  const request = (operations: readonly AccountOperation[]): Submission => {
    const submission = cluster.submission();
    return { ...submission, accounts: { operations, keyBytes: submission.key.id } };
  };
  /** Submits all messages in one event-loop iteration. Returns the code of each refusal, or `committed`. */
  const submit = async (...messages: readonly (readonly Submission[])[]): Promise<string[]> => {
    const results: SubmitResult[] = [];
    const stream = cluster.partition(host).openSubmitStream();
    for (const message of messages) stream.submit(message, (_, result) => void results.push(result));
    await cluster.time.until(() => results.length === messages.flat().length);
    return results.map((result) => (result.kind === 'refused' ? result.code : result.kind));
  };
  /** The largest transaction count of an entry. One entry holds all small transactions of an event-loop iteration. */
  const largestEntry = (): number => Math.max(...host.log.entries.map(({ count }) => count));
  return { request, submit, largestEntry };
}

/** More than 512 KiB of operations, which are declined at the first one. */
const LARGE = legs(1024, 'a'.repeat(256), 'b'.repeat(256));

test('waiting account operations count toward the pending bytes, until they are answered', async (t) => {
  const { request, submit } = await leaderOf(t);
  const count = PENDING_BYTES_MAX / (512 * 1024) + 1;
  const codes = await submit(...Array.from({ length: count }, () => [request(LARGE)]));
  assert.deepEqual(new Set(codes), new Set(['OVERLOADED', 'DECLINED']));
  assert.deepEqual(await submit([request(LARGE)]), ['DECLINED']);
});

test('an idle leader admits a message of many small operations, whatever memory they take', async (t) => {
  const { request, submit } = await leaderOf(t);
  const operations = legs(65_535, 'a', 'b');
  const codes = await submit(Array.from({ length: 16 }, () => request(operations)));
  assert.deepEqual(new Set(codes), new Set(['DECLINED']));
});

test('declined operations count toward the size limit of an admission round, although only voids are logged', async (t) => {
  const { request, submit, largestEntry } = await leaderOf(t);
  await submit(Array.from({ length: 8 }, () => request(LARGE)));
  assert.equal(largestEntry(), ITERATION_BYTES_MAX / (512 * 1024));
});

test('declined reversals count toward the limit of an admission round by the legs that were checked', async (t) => {
  const { request, submit, largestEntry } = await leaderOf(t);
  const count = 4096;
  const payment = request([open('bank', null), open('shop', 0n), ...legs(count, 'bank', 'shop')]);
  await submit([payment]);
  await submit([request(legs(1, 'shop', 'bank'))]);
  const codes = await submit(
    Array.from({ length: 12 }, () => request([{ kind: 'reverse', of: { ...payment.key, bytes: payment.key.id } }])),
  );
  assert.deepEqual(new Set(codes), new Set(['DECLINED']));
  assert.equal(largestEntry(), Math.ceil(ITERATION_BYTES_MAX / (count * LEG_BYTES)));
});

test('a message of large reversals keeps few originals in memory, and all of them commit', async (t) => {
  const { request, submit } = await leaderOf(t);
  await submit([request([open('bank', null), open('shop', 0n)])]);
  const payments = Array.from({ length: 8 }, () => request(legs(10_000, 'bank', 'shop')));
  await submit(payments);
  let cachedMax = 0;
  const { admit } = Ledger.prototype;
  t.mock.method(Ledger.prototype, 'admit', function (this: Ledger, ...parameters: Parameters<Ledger['admit']>) {
    cachedMax = Math.max(cachedMax, parameters[3]?.postings.size ?? 0);
    return admit.apply(this, parameters);
  });
  const codes = await submit(payments.map(({ key }) => request([{ kind: 'reverse', of: { ...key, bytes: key.id } }])));
  assert.deepEqual(new Set(codes), new Set(['committed']));
  assert.equal(cachedMax, 4);
});
