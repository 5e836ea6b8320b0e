// `chaosHistory` records the outcomes of real calls, in the format that the checker reads.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { LedgerlineError } from '@ledgerline/client';
import { chaosHistory, memoryLedger } from '@ledgerline/client/testing';
import { callSchema } from '../../../../cmd/chaos/record/calls.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

async function openHistory(context: TestContext) {
  const path = join(await temporaryDirectory(context), 'service-1.2.ndjson');
  const lines = () =>
    readFileSync(path, 'utf8')
      .trim()
      .split('\n')
      .map((line) => callSchema.parse(JSON.parse(line)));
  return { history: chaosHistory(path), lines };
}

test('a write is recorded as unknown before the call, and again with its receipt', async (context) => {
  const { history, lines } = await openHistory(context);
  const receipt = { offset: 7, duplicate: false };
  const call = async () => {
    assert.equal(lines().length, 1);
    return receipt;
  };
  assert.equal(await history.record({ op: 'capture', key: 'k', intent: 'order-1', hold: 'h', amount: 2n ** 64n }, call), receipt);
  const [before, after] = lines();
  const line = {
    id: before?.id,
    client: `service-1.2:${process.pid}`,
    start: before?.start,
    op: 'capture',
    key: 'k',
    intent: 'order-1',
    hold: 'h',
  };
  assert.deepEqual(before, { ...line, amount: '18446744073709551616', outcome: 'unknown' });
  assert.deepEqual(after, { ...before, ...receipt, end: after?.end, outcome: 'ok' });
  assert.ok((after?.end ?? 0) >= (before?.start ?? 1));
});

test('an adjustment is recorded with its signed amount', async (context) => {
  const { history, lines } = await openHistory(context);
  await history.record({ op: 'adjust', key: 'k', hold: 'h', by: -5n }, async () => ({ offset: 1, duplicate: false }));
  assert.deepEqual(
    lines().map((line) => line.op === 'adjust' && line.by),
    ['-5', '-5'],
  );
});

test('errors are rethrown, and recorded as declined, refused or unknown', async (context) => {
  const { history, lines } = await openHistory(context);
  const testing = await memoryLedger();
  context.after(() => testing.close());
  const accounts = testing.ledger.accounts();
  await accounts.open(['a', 'b'].map((id) => ({ id, asset: 'EUR/2' })));
  const leg = { from: 'a', to: 'b', amount: 1n };
  const record = (call: () => Promise<{ offset: number; duplicate: boolean }>) =>
    history.record({ op: 'transfer', key: 'k', legs: [leg] }, call);
  const bug = (): never => {
    throw new TypeError('a bug');
  };
  await assert.rejects(
    record(() => accounts.transfer({ key: 'k', ...leg })),
    { code: 'DECLINED' },
  );
  await assert.rejects(
    record(() => accounts.transfer({ key: 'k', ...leg, amount: 2n })),
    LedgerlineError,
  );
  await assert.rejects(
    record(() => Promise.reject(new LedgerlineError('DEADLINE', 'no response', { outcome: 'unknown' }))),
    LedgerlineError,
  );
  await assert.rejects(record(bug), TypeError);
  const finished = lines().filter(({ end }) => end !== undefined);
  assert.deepEqual(
    finished.map((line) => [
      line.outcome,
      line.error,
      'offset' in line ? line.offset : undefined,
      'reason' in line ? line.reason : undefined,
    ]),
    [
      ['declined', 'DECLINED', 2, 'INSUFFICIENT_FUNDS'],
      ['refused', 'KEY_REUSED', undefined, undefined],
      ['unknown', 'DEADLINE', undefined, undefined],
      ['unknown', 'TypeError', undefined, undefined],
    ],
  );
  assert.equal(new Set(finished.map(({ id }) => id)).size, 4);
});

test('the line with the result has the partition in which the call ran', async (context) => {
  const { history, lines } = await openHistory(context);
  await using testing = await memoryLedger({ partitions: 2 });
  const submit = (data: string) =>
    history.record({ op: 'submit', key: 'k' }, () => testing.ledger.submit({ type: 't', key: 'k', data, partition: 2 }));
  await submit('a');
  await assert.rejects(submit('b'), { code: 'KEY_REUSED' });
  assert.deepEqual(
    lines().map(({ partition }) => partition),
    [undefined, 2, undefined, 2],
  );
});

test('without a path, the history only runs the call', async () => {
  const receipt = { offset: 1, duplicate: false };
  assert.equal(await chaosHistory('').record({ op: 'submit', key: 'k' }, async () => receipt), receipt);
});
