// Account operations count toward the limits of admission, although they are not part of a transaction's bytes.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { LEG_BYTES } from '#model/effects-layout.js';
import { encodeTags } from '#protocol';
import { PendingAccounts } from '../../../../../consensus/accounts/pending-accounts.ts';
import { Ledger } from '../../../../../consensus/ledger/ledger.ts';
import { ReplicaCore } from '../../../../../consensus/node/core/replica-core.ts';
import type { AccountOperation, AccountRequest, HoldId } from '../../../../../consensus/vocabulary/accounts.ts';
import { DEFAULT_CLUSTER_LIMITS, ITERATION_BYTES_MAX, PENDING_BYTES_MAX } from '../../../../../consensus/vocabulary/limits.ts';
import type { Submission, SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';

function open(id: string, min: bigint | null): AccountOperation {
  return { kind: 'open', id, asset: 'EUR/2', min, max: null, metadata: '' };
}

function legs(count: number, from: string, to: string): AccountOperation[] {
  return new Array(count).fill({ kind: 'leg', from, to, amount: 1n, upTo: false });
}

function holdId(number: number): HoldId {
  return { id: `${number}`, digest: createHash('sha256').update(`${number}`).digest().subarray(0, 16) };
}

function hold(number: number, expiresInMs?: number): AccountOperation {
  return { kind: 'hold', hold: holdId(number), from: 'bank', to: 'shop', amount: 1n, expiresInMs };
}

function release(number: number): AccountOperation {
  return { kind: 'release', hold: holdId(number) };
}

function clearing(number: number): AccountOperation {
  return { kind: 'capture', hold: holdId(number), amount: 1n, keepRest: false, excess: 'forced' };
}

function times<T>(length: number, make: (at: number) => T): T[] {
  return Array.from({ length }, (_, at) => make(at));
}

async function leaderOf(t: TestContext) {
  const cluster = await TestCluster.started(1, {}, { limits: DEFAULT_CLUSTER_LIMITS });
  t.after(() => cluster.close());
  const host = await cluster.leading();
  const request = (operations: readonly AccountOperation[], annotations?: AccountRequest['annotations']): Submission => {
    const submission = cluster.submission();
    return { ...submission, accounts: { operations, annotations, keyBytes: submission.key.id } };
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
  return { cluster, host, request, submit, largestEntry };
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

test('accepted partial refunds count toward the limit of an admission round by the mutations of their original', async (t) => {
  const { request, submit, largestEntry } = await leaderOf(t);
  const count = 4096;
  const padding = times(count, (): AccountOperation => ({ kind: 'closePeriod', before: 0 }));
  const payment = request([open('bank', null), open('shop', 0n), ...legs(20, 'bank', 'shop'), ...padding]);
  await submit([payment]);
  const codes = await submit(times(12, () => request([{ kind: 'reverse', of: { ...payment.key, bytes: payment.key.id }, amount: 1n }])));
  assert.deepEqual(new Set(codes), new Set(['committed']));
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
    cachedMax = Math.max(cachedMax, parameters[3]?.mutations.size ?? 0);
    return admit.apply(this, parameters);
  });
  const codes = await submit(payments.map(({ key }) => request([{ kind: 'reverse', of: { ...key, bytes: key.id } }])));
  assert.deepEqual(new Set(codes), new Set(['committed']));
  assert.equal(cachedMax, 4);
});

test('the settings in the original of a reversal are not kept in memory', async (t) => {
  const { request, submit } = await leaderOf(t);
  const payment = request([open('bank', null), open('shop', 0n), ...legs(1, 'bank', 'shop')]);
  await submit([payment]);
  const { mock } = t.mock.method(Ledger.prototype, 'admit');
  assert.deepEqual(await submit([request([{ kind: 'reverse', of: { ...payment.key, bytes: payment.key.id } }])]), ['committed']);
  assert.equal(mock.calls.at(-1)?.arguments[3]?.mutations.get(1)?.length, 1);
});

const CLOSED = { effectiveAt: -1, tags: '' };
const OPEN_AND_CLOSE: AccountOperation[] = [open('bank', null), open('shop', 0n), { kind: 'closePeriod', before: 0 }];

test('a reversal in a closed period counts toward the limit of an admission round by the legs of its original', async (t) => {
  const { request, submit, largestEntry } = await leaderOf(t);
  const count = 4096;
  const payment = request([...OPEN_AND_CLOSE, ...legs(count, 'bank', 'shop')]);
  await submit([payment]);
  const codes = await submit(times(12, () => request([{ kind: 'reverse', of: { ...payment.key, bytes: payment.key.id } }], CLOSED)));
  assert.deepEqual(new Set(codes), new Set(['DECLINED']));
  assert.equal(largestEntry(), Math.ceil(ITERATION_BYTES_MAX / (count * LEG_BYTES)));
});

test('a decline in a closed period decodes a bounded number of mutations for its details', async (t) => {
  const { request, submit } = await leaderOf(t);
  const decoded = t.mock.method(PendingAccounts.prototype, 'mutationsAt');
  const placement = request([...OPEN_AND_CLOSE, ...times(4096, (at) => hold(at)), release(0)]);
  const repeated = request([...times(100, () => release(0)), ...legs(1, 'bank', 'shop')], CLOSED);
  assert.deepEqual((await submit([placement, repeated])).sort(), ['DECLINED', 'committed']);
  assert.equal(decoded.mock.callCount(), 8);
});

test('declines for ended holds and repeated reversals share their reads of the log', async (t) => {
  const { request, submit } = await leaderOf(t);
  await submit([request(OPEN_AND_CLOSE)]);
  const payments = times(32, () => request(legs(1, 'bank', 'shop')));
  await submit([...payments, ...times(32, (at) => request([hold(at)]))]);
  const undo = () =>
    payments.flatMap(({ key }, at) => [request([release(at)]), request([{ kind: 'reverse', of: { ...key, bytes: key.id } }])]);
  assert.deepEqual(new Set(await submit(undo())), new Set(['committed']));
  const { mock } = t.mock.method(Ledger.prototype, 'admit');
  assert.deepEqual(new Set(await submit(undo())), new Set(['DECLINED']));
  assert.ok(mock.calls.filter(({ result }) => result?.kind === 'lookup-needed').length <= 1);
});

test('the tags that expiries and declines inherit count toward the limit of an admission round', async (t) => {
  const { cluster, host, request, submit } = await leaderOf(t);
  const tags = encodeTags(times(256, (at) => ({ name: `${1000 + at}`, value: 'x'.repeat(128) })));
  const count = 48;
  await submit([request([...OPEN_AND_CLOSE, ...times(count, (at) => hold(at, 100))], { effectiveAt: undefined, tags })]);
  const rounds = t.mock.method(ReplicaCore.prototype, 'propose');
  await cluster.time.until(() => cluster.partition(host).status().appliedOffset === 1 + count);
  assert.deepEqual(new Set(await submit(times(count, (at) => request([release(at)])))), new Set(['DECLINED']));
  const sizes = rounds.mock.calls.map(({ arguments: [proposals] }) => proposals.reduce((sum, { payload }) => sum + payload.length, 0));
  assert.ok(Math.max(...sizes) < ITERATION_BYTES_MAX + 3 * tags.length, `the rounds have ${sizes} bytes`);
});

test('one transaction clears a thousand holds that were placed and released together', async (t) => {
  const { request, submit } = await leaderOf(t);
  await submit([request([...OPEN_AND_CLOSE, ...times(2000, (at) => hold(at))])]);
  const decoded = t.mock.method(PendingAccounts.prototype, 'mutationsAt');
  const whilePending = [request(times(2000, release)), request(times(1000, clearing))];
  assert.deepEqual(await submit(whilePending), ['committed', 'committed']);
  assert.deepEqual(await submit([request(times(1000, (at) => clearing(1000 + at)))]), ['committed']);
  assert.equal(decoded.mock.callCount(), 0);
});

test('late clearings do not decode the pending transaction that placed their holds', async (t) => {
  const { request, submit } = await leaderOf(t);
  const decoded = t.mock.method(PendingAccounts.prototype, 'mutationsAt');
  const placement = request([...OPEN_AND_CLOSE, ...times(8, (at) => hold(at)), ...times(8, release)]);
  assert.deepEqual(new Set(await submit([placement, ...times(8, (at) => request([clearing(at)]))])), new Set(['committed']));
  assert.equal(decoded.mock.callCount(), 0);
});

test('the late clearings of one transaction keep a bounded number of earlier mutations in memory', async (t) => {
  const { request, submit } = await leaderOf(t);
  await submit([request([...OPEN_AND_CLOSE, ...times(4, (at) => hold(at))])]);
  await submit(times(4, (at) => request([release(at), ...legs(12_000, 'bank', 'shop')])));
  assert.deepEqual(await submit([request(times(4, clearing))]), ['TOO_LARGE']);
  assert.deepEqual(await submit([request(times(3, clearing))]), ['committed']);
});

test('one late clearing is accepted however many mutations the placement of its hold has', async (t) => {
  const { request, submit } = await leaderOf(t);
  await submit([request([...OPEN_AND_CLOSE, hold(0), ...times(33_000, (): AccountOperation => ({ kind: 'closePeriod', before: 0 }))])]);
  await submit([request([release(0)])]);
  assert.deepEqual(await submit([request([clearing(0)])]), ['committed']);
});

test('a refusal counts toward the limit of an admission round by the legs that were checked before it', async (t) => {
  const { request, submit, largestEntry } = await leaderOf(t);
  const count = 4096;
  const payment = request([...OPEN_AND_CLOSE, ...legs(count, 'bank', 'shop'), hold(0), release(0)]);
  await submit([payment]);
  const incomplete = { kind: 'capture', hold: holdId(0), keepRest: false, excess: 'forced' } as const;
  const refused = () => request([{ kind: 'reverse', of: { ...payment.key, bytes: payment.key.id } }, incomplete]);
  const codes = await submit(times(12, () => [refused(), request(legs(1, 'bank', 'shop'))]).flat());
  assert.deepEqual(new Set(codes), new Set(['INVALID', 'committed']));
  assert.ok(largestEntry() <= Math.ceil(ITERATION_BYTES_MAX / (count * LEG_BYTES)), `an entry has ${largestEntry()} transactions`);
});
