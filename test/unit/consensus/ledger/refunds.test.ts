// Refunds in the ledger: their sequences, their races with lookups, and their limits. `ModelLeader` also compares each
// decision with the naive model.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RequiredLookups } from '../../../../consensus/ledger/account-lookup.ts';
import type { Operation } from '../../../support/account-books.ts';
import { sized } from '../../../support/property-runs.ts';
import { envelopeOf, leg, ModelLeader, NOW, reverse, STAGES, type Stage, unlimited } from './model-leader.ts';

const SEQUENCE_LENGTH = sized({ quick: 2, full: 3 });
const PAYMENT = [leg('ann', 'shop', 1000n), leg('shop', 'fees', 30n)];
const OTHER_LEG = leg('shop', 'bank', 1n);

/** A key, which describes the whole sequence so far, and its operations. */
type Call = readonly [string, readonly Operation[]];

const refund = (amount: bigint) => reverse('pay', { amount });
const reinstate = (of: string) => reverse(of, { reinstate: true });

function paid(legs = PAYMENT, stage: Stage = 'flushed'): ModelLeader {
  const leader = new ModelLeader();
  leader.post('pay', [...unlimited('ann', 'shop', 'fees', 'bank'), ...legs], stage);
  return leader;
}

function callsAfter(earlier: readonly Call[]): Call[] {
  const calls = [
    [refund(1n)],
    [refund(3n)],
    [reverse('pay', { amounts: [2n, 0n] })],
    [reverse('pay', { amounts: [0n, 2n], force: true })],
    [reverse('pay')],
    [reverse('pay'), OTHER_LEG],
    [OTHER_LEG, refund(2n)],
    [refund(1n), refund(2n)],
    [refund(1n), reverse('pay')],
    [reinstate('pay')],
    ...earlier.flatMap(([key]) => [
      [reverse(key)],
      [reverse(key, { amount: 1n })],
      [reinstate(key)],
      [reinstate(key), OTHER_LEG],
      [reinstate(key), refund(2n)],
      [reinstate(key), reinstate(key)],
    ]),
  ];
  return calls.map((operations, at) => [`${earlier.at(-1)?.[0] ?? 'calls'} ${at}`, operations]);
}

/** Tries every call after `earlier`, and extends the sequences whose last call is accepted. Returns all results. */
function explore(earlier: readonly Call[], stage: Stage): string[] {
  let leader: ModelLeader | undefined;
  return callsAfter(earlier).flatMap((call) => {
    if (leader === undefined) {
      leader = paid([leg('ann', 'shop', 4n), leg('shop', 'fees', 3n)], stage);
      for (const [key, operations] of earlier) leader.post(key, operations, stage);
    }
    const result = leader.submit(...call);
    if (result !== 'accepted') return result.replace(' once applied', '');
    leader.submit('rest', [reverse('pay')]);
    leader.advance('flushed');
    assert.deepEqual([leader.balanceOf('ann'), leader.balanceOf('fees')], [0n, 0n], call[0]);
    leader = undefined;
    return [result, ...(earlier.length + 1 < SEQUENCE_LENGTH ? explore([...earlier, call], stage) : [])];
  });
}

for (const stage of STAGES) {
  test(`every short sequence of ${stage} refunds, reversals and reinstatements returns the payment once`, (context) => {
    const results = explore([], stage);
    context.diagnostic(`${results.length} sequences`);
    assert.deepEqual(new Set(results), new Set(['accepted', 'EXCEEDS_ORIGINAL', 'ALREADY_REVERSED', 'UNKNOWN_TRANSFER', 'INVALID']));
  });
}

test('a refund counts the steps that become pending, applied or flushed during any round of its lookups', () => {
  const race = ({ steps, stage, other, round }: { steps: number; stage: Stage; other: Operation; round: number }): boolean => {
    const leader = paid();
    for (let step = 0; step < steps; step++) leader.post(`r${step}`, [refund(7n)]);
    let hasRaced = false;
    const duringLookup = (current: number): void => {
      if (current !== round) return;
      leader.post('other', [other], stage);
      hasRaced = true;
    };
    leader.submit('rest', [reverse('pay')], { duringLookup });
    leader.advance('flushed');
    assert.deepEqual([leader.balanceOf('ann'), leader.balanceOf('fees')], [0n, 0n]);
    return hasRaced;
  };
  for (const steps of sized({ quick: [0, 2], full: [0, 1, 2, 3, 4, 5] })) {
    for (const other of [refund(100n), reverse('pay'), ...(steps > 0 ? [reinstate('r0')] : [])]) {
      for (const stage of STAGES) {
        let round = 0;
        while (race({ steps, stage, other, round })) round++;
        assert.ok(round >= 2, 'the key and the steps need separate rounds');
      }
    }
  }
});

test('a refund is decided although the key index is flushed during every round of its lookups', () => {
  const leader = paid();
  for (let step = 0; step < 5; step++) leader.post(`r${step}`, [refund(100n)]);
  const duringLookup = (round: number): void => {
    leader.advance('flushed');
    leader.post(`other-${round}`, [OTHER_LEG], 'applied');
  };
  assert.equal(leader.submit('rest', [reverse('pay')], { duringLookup }), 'accepted');
  assert.deepEqual(leader.posted, [15n, 500n]);
});

test('a pending refund still counts after an earlier one is applied', () => {
  const leader = paid();
  for (const key of ['r1', 'r2']) leader.post(key, [refund(400n)], 'pending');
  leader.advance('flushed', 1);
  assert.equal(leader.submit('r3', [refund(201n)]), 'EXCEEDS_ORIGINAL');
});

test('after a change of leader, only the steps that committed count', () => {
  for (const [committed, left] of [1000n, 900n, 700n, 800n].entries()) {
    const leader = paid();
    for (const [at, step] of [refund(100n), refund(200n), reinstate('r0')].entries()) leader.post(`r${at}`, [step], 'pending');
    leader.loseLeadership(committed);
    assert.equal(leader.post('rest', [reverse('pay')]).at(-1), left);
  }
});

test('small refunds return the fee in proportion to their total', () => {
  const leader = paid();
  assert.deepEqual(
    ['r1', 'r2', 'r3', 'r4'].map((key) => leader.post(key, [refund(20n)])),
    [[20n], [1n, 20n], [20n], [1n, 20n]],
  );
});

test('an invalid refund waits for its pending original, and leaves its key unused', () => {
  const leader = paid([leg('ann', 'shop', 9n), leg('shop', 'ann', 1n)], 'pending');
  const invalid = [refund(1n), reverse('pay', { amounts: [1n] }), reverse('pay', { amounts: [1n, 0n, 0n] })];
  for (const operation of invalid) assert.equal(leader.submit('r', [operation]), 'INVALID once applied');
  leader.advance('applied');
  for (const operation of invalid) assert.equal(leader.submit('r', [operation]), 'INVALID');
  assert.deepEqual(leader.post('r', [reverse('pay', { amounts: [1n, 0n] })]), [1n]);
});

test('a zero leg on a closed account blocks no reversal, and an original of only zeros reverses once', () => {
  const leader = paid([leg('ann', 'shop', 0n)]);
  leader.post('close', [{ kind: 'update', id: 'ann', status: 'closed' }]);
  assert.equal(leader.submit('part', [refund(1n)]), 'EXCEEDS_ORIGINAL');
  assert.deepEqual(leader.post('whole', [reverse('pay')]), [0n]);
  assert.equal(leader.submit('again', [reverse('pay')]), 'ALREADY_REVERSED');
});

test('a leg that moved nothing does not change who the payers are, but one that was returned still does', () => {
  const unsponsored = paid([leg('bank', 'ann', 0n), leg('ann', 'shop', 900n), leg('fees', 'shop', 100n), leg('shop', 'ann', 0n)]);
  assert.deepEqual(unsponsored.post('r', [refund(100n)]), [10n, 90n]);
  const returned = paid();
  returned.post('r', [reverse('pay', { amounts: [1000n, 0n] })]);
  assert.equal(returned.submit('fee', [refund(1n)]), 'EXCEEDS_ORIGINAL');
});

test('a mixture cannot be reversed if the original of its whole reversal had been refunded before', () => {
  const leader = paid();
  leader.post('part', [refund(1n)]);
  leader.post('undo', [reinstate('part')]);
  leader.post('mixed', [reverse('pay'), OTHER_LEG]);
  assert.equal(leader.submit('again', [reverse('mixed')]), 'UNKNOWN_TRANSFER');
});

test('the originals of a large refund are looked up together, and only for a reinstatement that needs them', () => {
  const leader = paid();
  const keys = Array.from({ length: 50 }, (_, at) => `pay-${at}`);
  for (const key of keys) leader.post(key, PAYMENT, 'pending');
  leader.post(
    'batch',
    keys.map((key) => reverse(key, { amount: 1n })),
  );
  const lookupsOf = (key: string, result: string): number[] => {
    const counts: number[] = [];
    const duringLookup = (round: number, { ids }: RequiredLookups): void => {
      counts.push(ids.size);
      // This expires the negative results of the first two rounds, which adds a round after `batch` has been read.
      if (round < 2) leader.post(`${key} ${round}`, [leg('ann', 'bank', 1n)]);
    };
    assert.equal(leader.submit(key, [reinstate('batch')], { duringLookup }), result);
    return counts;
  };
  assert.ok(lookupsOf('undo', 'accepted').length <= 6);
  assert.ok(Math.max(...lookupsOf('again', 'ALREADY_REVERSED')) <= 2);
});

test('of many steps, a refund reads only the first and the last from the log', () => {
  const leader = paid();
  for (let step = 1; step <= 11; step++) leader.post(`r${step}`, [refund(1n)]);
  const read: number[] = [];
  leader.submit('rest', [reverse('pay')], { duringLookup: (_, { offsets }) => read.push(...offsets) });
  assert.deepEqual(read, [1, 2, 12]);
});

test('a transaction whose partial refunds read too many mutations is refused with the advice to split it', () => {
  const { ledger } = paid([...PAYMENT, ...Array(300).fill({ kind: 'closePeriod', before: 0 })], 'pending');
  const decision = ledger.admit(envelopeOf('many', Array(250).fill(refund(1n))), ledger.absentFromIndex(), NOW);
  assert.match(JSON.stringify(decision), /TOO_LARGE.*originals.*split it/);
});

test('a reversal from cluster format 2 can be reinstated, and its payment then refunded in parts', () => {
  const leader = new ModelLeader();
  leader.format = 2;
  leader.post('pay', [...unlimited('ann', 'shop', 'fees'), ...PAYMENT]);
  leader.post('old', [reverse('pay')]);
  leader.format = 5;
  assert.deepEqual(leader.post('undo', [reinstate('old')]), [1000n, 30n]);
  assert.deepEqual(leader.post('part', [refund(333n)]), [9n, 333n]);
});

test('an original of 256 legs can be refunded in part, and a larger one only whole', () => {
  for (const [count, result] of [
    [256, 'accepted'],
    [257, 'TOO_LARGE'],
  ] as const) {
    const leader = paid(Array(count).fill(leg('ann', 'shop', 3n)));
    assert.equal(leader.submit('r1', [refund(1n)]), result);
    assert.equal(leader.submit('r2', [reverse('pay', { amounts: Array(count).fill(1n) })]), result);
    leader.post('rest', [reverse('pay')]);
    leader.post('undo', [reinstate('rest')]);
    leader.post('rest by amount', [refund(-leader.balanceOf('ann'))]);
    assert.equal(leader.balanceOf('ann'), 0n);
  }
});

test('after 255 steps, only the rest can be refunded, and refunds can still be reinstated', () => {
  const leader = paid();
  leader.post('many', Array(254).fill(refund(1n)));
  assert.equal(leader.submit('r255', [refund(1n), refund(1n)]), 'TOO_LARGE');
  leader.post('r255', [refund(1n)]);
  for (const part of [refund(1n), reverse('pay', { amounts: [1n, 0n] })]) assert.equal(leader.submit('rest', [part]), 'TOO_LARGE');
  assert.deepEqual(leader.post('rest', [reverse('pay')]), [23n, 745n]);
  leader.post('undo', [reinstate('many')]);
  assert.deepEqual(leader.post('last', [refund(254n)]), [7n, 254n]);
});

test('refunded payments take no account memory, and a leader keeps no state of applied refunds', () => {
  const leader = paid();
  const keys = Array.from({ length: sized({ quick: 20, full: 300 }) }, (_, at) => `pay-${at}`);
  for (const key of keys) leader.post(key, PAYMENT);
  const before = leader.ledger.accountsBytes;
  for (const key of keys) leader.post(`refund of ${key}`, [reverse(key, { amount: 1n })]);
  assert.deepEqual([leader.ledger.accountsBytes, leader.ledger.namedKeysPending], [before, 0]);
  const rounds: number[] = [];
  leader.submit('rest', [reverse('pay-0')], { duringLookup: (round) => rounds.push(round) });
  assert.ok(rounds.length > 2, 'after the key and the original, it reads the last step from the log');
});
