// A node encodes a `CommittedRun` exactly as the generated code does.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { ledgerline } from '#client-sdk/gen/client.js';
import { ByteWriter } from '#model/bytes.js';
import { encodeSubmitResponse, type ResultRun } from '../../../../rpc/protocol/submit-codec.ts';
import { decodeSubmitRequest } from '../../../support/submit-request.ts';

const { SubmitRequest, SubmitResponse } = ledgerline.client.v1;
const COMMON = { hello: undefined, partition: 1, appliedOffset: 9, leader: undefined };
const ENTRY = { index: 3, digest: Buffer.alloc(16, 7) };

const position = fc.constantFrom(1, 127, 128, 2 ** 31, 2 ** 32, 2 ** 52);
const run = fc.record({
  firstId: position,
  firstOffset: position,
  count: fc.integer({ min: 1, max: 4096 }),
  balances: fc.array(fc.oneof(position, fc.constant(0), fc.maxSafeNat()), { maxLength: 60, size: 'max' }),
});

function resultOf(one: { firstId: number; firstOffset: number; count: number; balances: readonly number[] }): ResultRun {
  const writer = new ByteWriter();
  for (const value of one.balances) writer.varint(value);
  const result = { kind: 'committed', offset: one.firstOffset, duplicate: false, entry: ENTRY } as const;
  return { id: one.firstId, count: one.count, result, balances: writer.take() };
}

test('runs have the bytes of the generated code', () => {
  fc.assert(
    fc.property(fc.array(run, { minLength: 1, maxLength: 3 }), (runs) => {
      const message = { partition: 1, appliedOffset: 9, entries: [ENTRY], runs: runs.map((one) => ({ ...one, entry: 1 })) };
      assert.deepEqual(
        encodeSubmitResponse({ ...COMMON, results: runs.map(resultOf) }),
        Buffer.from(SubmitResponse.encode(message).finish()),
      );
    }),
    { seed: 43_002 },
  );
});

test('the generated code reads runs and results that alternate', () => {
  const first = { firstId: 1, firstOffset: 5, count: 1, balances: [2, 0, 11] };
  const last = { firstId: 3, firstOffset: 6, count: 2, balances: [] };
  const duplicate = { id: 2, result: { kind: 'committed', offset: 4, duplicate: true } } as const;
  const { runs, results } = SubmitResponse.decode(
    encodeSubmitResponse({ ...COMMON, results: [resultOf(first), duplicate, resultOf(last)] }),
  );
  assert.deepEqual(
    runs.map((one) => ({
      firstId: Number(one.firstId),
      firstOffset: Number(one.firstOffset),
      count: one.count,
      balances: one.balances?.map(Number),
    })),
    [first, last],
  );
  assert.deepEqual(
    results.map((one) => [Number(one.id), one.duplicate]),
    [[2, true]],
  );
});

test('a request accepts runs only if it sets the field', () => {
  const requests = [{}, { acceptsRuns: false }, { acceptsRuns: true }].map((one) =>
    decodeSubmitRequest(SubmitRequest.encode(one).finish()),
  );
  assert.deepEqual(
    requests.map(({ acceptsRuns }) => acceptsRuns === true),
    [false, false, true],
  );
});
