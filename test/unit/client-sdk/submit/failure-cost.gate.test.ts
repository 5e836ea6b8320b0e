// A list that fails costs about as much memory and traffic as one that commits.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { FakeCluster } from '../../../support/fake-server.ts';
import { startLoadBalancer } from '../../../support/load-balancer.ts';

const ACCOUNTS = ['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null }));

function payouts(length: number, fields = {}) {
  return Array.from({ length }, (_, at) => ({ key: `payout-${at}`, from: 'bank', to: 'shop', amount: 1n, type: 'pay.v1', ...fields }));
}

test('only the first errors of a list have stack traces, and each keeps its own key', async () => {
  await using testing = await memoryLedger();
  const { stackTraceLimit } = Error;
  for (const [code, fields, options, traces] of [
    ['ABORTED', {}, { signal: AbortSignal.abort() }, 1],
    ['INVALID', { amount: -1n }, {}, 100],
    ['DECLINED', {}, {}, 100],
  ] as const) {
    const list = payouts(150, fields);
    const errors = (await testing.ledger.accounts().transferMany(list, options)).map((result) =>
      result.ok ? assert.fail() : result.error,
    );
    assert.deepEqual(
      errors.map((error) => [error.code, error.outcome, error.key?.toString()]),
      list.map(({ key }) => [code, 'none', code === 'INVALID' ? undefined : key]),
    );
    assert.equal(errors.filter(({ stack }) => stack?.includes('\n    at ')).length, traces, code);
  }
  assert.equal(Error.stackTraceLimit, stackTraceLimit);
});

for (const role of ['writer', 'scoped'] as const)
  test(`${role}: reused keys share one read of their log entry, and a single one does not download it`, async (t) => {
    await using testing = await memoryLedger();
    await testing.ledger.accounts().open(ACCOUNTS);
    const data = 'x'.repeat(500);
    await testing.ledger.accounts().transferMany(payouts(200, { data }));
    await testing.ledger.accounts().grant({ key: 'grant', name: 'job', keyPrefix: 'payout-', debit: ['bank'], credit: ['shop'] });
    const balancer = await startLoadBalancer(t, () => new URL(testing.url).host);
    await using ledger = await Ledgerline.connect(balancer.url, { onlyGivenAddresses: true, onBehalfOf: { name: 'job', role } });
    const accounts = ledger.accounts();
    const changed = payouts(100, { data, amount: 2n });
    await assert.rejects(accounts.transfer(changed[50] ?? assert.fail()), { code: 'KEY_REUSED', outcome: 'none' });
    await assert.rejects(
      ledger.transact({ key: 'payout-51', type: 'a' }, () => 1),
      { code: 'KEY_REUSED' },
    );
    assert.ok(balancer.bytesToClients() < 20 * data.length, `${balancer.bytesToClients()} bytes`);

    // Every other item is a retry with a later version of the type.
    const results = await accounts.transferMany(changed.map((item, at) => (at % 2 === 0 ? item : { ...item, amount: 1n, type: 'pay.v2' })));
    assert.deepEqual(
      results.map((result) => (result.ok ? result.receipt.offset : result.error.code)),
      changed.map((_, at) => (at % 2 === 0 ? 'KEY_REUSED' : at + 2)),
    );
    assert.ok(balancer.bytesToClients() < 600 * data.length, `${balancer.bytesToClients()} bytes`);
  });

test('a retry is recognized from the log if the read by key does not finish', async (t) => {
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  cluster.node('n1').accountReadScript = () => ({ kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
  await using ledger = await Ledgerline.connect(cluster.url);
  await ledger.submit({ key: 'a', type: 'pay.v1', data: '' });
  const { offset, duplicate } = await ledger.submit({ key: 'a', type: 'pay.v2', data: '' }, { deadlineMs: 3_000 });
  assert.deepEqual([offset, duplicate], [1, true]);
});
