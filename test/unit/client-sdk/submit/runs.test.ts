// Compact results from a scripted node: the receipts that the SDK builds from a run, and malformed runs.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import { ledgerline } from '#client-sdk/gen/client.js';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

const PAY = { from: 'a', to: 'b', amount: 5n };
const ENTRY = { index: 3, digest: Buffer.alloc(32, 0xab) };

describe('runs', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });

  /** Answers the next message with one run from offset 7, and later ones with a duplicate at offset 99. */
  function answerWith(fields: object): void {
    const node = cluster.node('n1');
    node.submitScript = () => ({ kind: 'committed', offset: 99, duplicate: true });
    node.responseScript = (results) => {
      node.responseScript = () => undefined;
      const run = { firstId: results[0]?.id ?? 0, firstOffset: 7, count: results.length, entry: 1, ...fields };
      return Buffer.from(ledgerline.client.v1.SubmitResponse.encode({ partition: 1, entries: [ENTRY], runs: [run] }).finish());
    };
  }

  test('a receipt has the requested legs, and the readable balances in order of first use', async () => {
    const legs = [PAY, { from: 'b', to: 'é', amount: 2n }, { from: '__proto__', to: 'a', amount: 0n }, { ...PAY, to: 'toJSON' }];
    answerWith({ balances: [2, 10, 11, 5, 1, 0, 2 ** 53 - 1, 2 ** 53 - 2, 3] });
    const accounts = ledger.accounts();
    const [first, second] = await Promise.all([accounts.transfer({ key: 'k', ...PAY }), accounts.transfer({ key: 'l', legs })]);
    assert.deepEqual(first, {
      partition: 1,
      offset: 7,
      place: `p1-${'c'.repeat(16)}-1-7-3-${'ab'.repeat(16)}`,
      duplicate: false,
      durable: true,
      key: { named: 'k', partition: 1 },
      legs: [PAY],
      balances: { a: -5n, b: 5n },
      holds: [],
      created: [],
    });
    assert.match(JSON.stringify({ ...first }), /"amount":"5"}\],"balances":{"a":"-5","b":"5"}/);
    assert.deepEqual([second.offset, second.legs], [8, legs]);
    assert.deepEqual(Object.entries(second.balances ?? {}), [
      ['a', 0n],
      ['é', 2n ** 52n - 1n],
      ['__proto__', 1n - 2n ** 52n],
      ['toJSON', 1n],
    ]);
  });

  test('a run without balances acknowledges transactions without account operations', async () => {
    answerWith({ entry: 0 });
    const receipts = await Promise.all(['k', 'l'].map((key) => ledger.submit({ type: 't', data: '', key })));
    assert.deepEqual(receipts[1], { partition: 1, offset: 8, duplicate: false, durable: true, key: { named: 'l', partition: 1 } });
  });

  test('the offsets of a run skip the invalid items of a list', async () => {
    answerWith({ balances: [2, 1, 1, 2, 1, 1] });
    const results = await ledger.accounts().transferMany(
      ['k', '', 'l'].map((key) => ({ key, ...PAY })),
      { receipts: false },
    );
    assert.deepEqual(
      results.map((one) => (one.ok ? one.offset : one.error.code)),
      [7, 'INVALID', 8],
    );
  });

  for (const fields of [
    { count: 0 },
    { firstId: 0 },
    { firstOffset: 0 },
    { entry: 2 },
    { count: 2, balances: [2, 1, 1, 2, 1, 1] },
    { balances: [2, 1] },
    { balances: [2, 1, 1, 0] },
    { balances: [2, 1, 2 ** 53] },
  ]) {
    test(`a run with ${JSON.stringify(fields)} acknowledges nothing, and its call is retried`, async () => {
      answerWith({ balances: [2, 1, 1], ...fields });
      const results = await ledger.accounts().transferMany([{ key: 'k', ...PAY }], { receipts: false });
      assert.deepEqual(results, [{ ok: true, offset: 99, duplicate: true }]);
    });
  }

  test('balances that do not match the request leave the outcome unknown', async () => {
    const transfer = (key: string) => ledger.accounts().transfer({ key, ...PAY });
    const cases = [
      [[], transfer],
      [[1, 1], transfer],
      [[3, 1, 1, 1], transfer],
      [[2, 1, 1], (key: string) => ledger.accounts().hold({ key, ...PAY })],
      [[2, 1, 1], (key: string) => ledger.submit({ type: 't', data: '', key })],
    ] as const;
    for (const [at, [balances, call]] of cases.entries()) {
      answerWith({ balances });
      const { code, outcome } = await failureOf(call(`k${at}`));
      assert.deepEqual([code, outcome], ['PROTOCOL', 'unknown']);
    }
  });
});
