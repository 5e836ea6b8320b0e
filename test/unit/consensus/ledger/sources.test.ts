// Legs with `sources` or `atLeast`. `ModelLeader` also compares each decision with the naive model.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Operation, OperationOf } from '../../../support/account-books.ts';
import { leg, ModelLeader, unlimited } from './model-leader.ts';

const [PROMO, CASH, CREDIT] = [{ account: 'promo' }, { account: 'cash' }, { account: 'credit' }];

/** Each wallet has 10, and `credit` may go down to -5. Returns the posted amounts, or the reason for the decline. */
function pay(fields: Partial<OperationOf<'leg'>>, ...before: Operation[]): bigint[] | string {
  const leader = new ModelLeader();
  const wallets = ['promo', 'cash', 'credit'].flatMap((id): Operation[] => [
    { kind: 'open', id, asset: 'EUR/2', min: id === 'credit' ? -5n : 0n },
    leg('bank', id, 10n),
  ]);
  leader.post('setup', [...unlimited('bank', 'shop'), ...wallets, ...before], 'pending');
  const result = leader.submit('pay', [{ ...leg('', 'shop', 12n), ...(!fields.from && { sources: [PROMO, CASH, CREDIT] }), ...fields }]);
  leader.advance('applied');
  return result === 'accepted' ? leader.posted : result;
}

test('sources give in order, within `atMost`, `keep`, `min` and their holds', () => {
  assert.deepEqual(pay({}), [10n, 2n]);
  assert.deepEqual(pay({ amount: 0n }), []);
  assert.deepEqual([pay({ amount: 35n }), pay({ amount: 36n })], [[10n, 10n, 15n], 'INSUFFICIENT_FUNDS']);
  assert.deepEqual(pay({ sources: [{ ...PROMO, atMost: 3n }, { ...CASH, keep: 6n }, CREDIT] }), [3n, 4n, 5n]);
  assert.deepEqual(pay({ sources: [{ ...PROMO, keep: -9n }, { ...CASH, keep: 11n }, CREDIT] }), [10n, 2n]);
  assert.deepEqual(pay({ sources: [{ account: 'bank', keep: -33n }, CASH] }), [3n, 9n]);
  assert.deepEqual(pay({}, { kind: 'hold', id: 'hold', from: 'promo', to: 'bank', amount: 7n }), [3n, 9n]);
});

test('a frozen or closed source gives nothing, and an unknown or foreign one declines even if it is not needed', () => {
  assert.deepEqual(pay({}, { kind: 'update', id: 'promo', status: 'frozen' }, { kind: 'update', id: 'cash', status: 'closed' }), [12n]);
  const sources = [CREDIT, { account: 'points' }];
  assert.equal(pay({ sources }), 'UNKNOWN_ACCOUNT');
  assert.equal(pay({ sources }, { kind: 'open', id: 'points', asset: 'PTS' }), 'ASSET_MISMATCH');
  assert.equal(pay({ to: 'unknown' }), 'UNKNOWN_ACCOUNT');
  assert.equal(pay({}, { kind: 'update', id: 'shop', status: 'closed' }), 'ACCOUNT_CLOSED');
});

test('with `upTo`, the limit of the payee counts, and the total must reach `atLeast`', () => {
  const limit = (max: bigint): Operation => ({ kind: 'update', id: 'shop', max });
  const upTo = true;
  assert.deepEqual([pay({}, limit(11n)), pay({ upTo }, limit(11n))], ['LIMIT_EXCEEDED', [10n, 1n]]);
  assert.deepEqual([pay({ upTo }, limit(0n)), pay({ upTo, atLeast: 0n }, limit(0n))], ['LIMIT_EXCEEDED', []]);
  assert.equal(pay({ upTo, sources: [{ ...CREDIT, keep: 10n }] }), 'INSUFFICIENT_FUNDS');
  assert.deepEqual(pay({ upTo, from: 'cash' }, limit(0n)), [0n]);
  for (const payer of [{ from: 'cash' }, { sources: [CASH] }])
    assert.deepEqual([pay({ ...payer, upTo, atLeast: 10n }), pay({ ...payer, upTo, atLeast: 11n })], [[10n], 'INSUFFICIENT_FUNDS']);
});
