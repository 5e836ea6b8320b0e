// The in-doubt keys that a client remembers, and the responses that resolve such a key.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import type { WireRefusal } from '@ledgerline/client/internal';
import { InDoubtKeys } from '#client-sdk/dist/src/submit/in-doubt-keys.js';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

test('in-doubt named keys are remembered in any representation until they are settled', () => {
  const keys = new InDoubtKeys();
  for (let key = 0; key <= 3; key++) keys.note({ named: `k${key}` }, 'unknown');
  assert.ok(keys.has({ named: Buffer.from('k1'), partition: 1 }));
  keys.note({ named: 'k1' }, 'committed');
  keys.note({ named: 'k2' }, 'none');
  assert.deepEqual([keys.has({ named: 'k1' }), keys.has({ named: 'k2' }), keys.has({ named: 'k3' })], [false, false, true]);
});

test('a key stays in doubt however many follow it, and can still be settled', () => {
  const keys = new InDoubtKeys();
  for (let key = 0; key < 41_000; key++) keys.note({ named: `k${key}` }, 'unknown', 50);
  for (let key = 0; key < 1_000; key++) assert.deepEqual([keys.has({ named: `k${key}` }), keys.has({ named: `new${key}` })], [true, false]);
  keys.note({ named: 'k0' }, 'unknown', 10);
  assert.ok(keys.mayCommitAt({ named: 'k0' }, 20), 'the earlier call had a later time limit');
  keys.note({ named: 'k1' }, 'committed');
  assert.equal(keys.has({ named: 'k1' }), false);
  keys.note({ named: 'k1' }, 'unknown');
  assert.equal(keys.has({ named: 'k1' }), true);
});

describe('a key that an earlier call has left in doubt', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });

  const payment = { type: 'pay', data: 'x', key: 'order-1' };
  const refused = (code: WireRefusal['code']): WireRefusal => ({ kind: 'refused', code, outcome: 'none', offset: 1 });
  const outcomeOfUnsent = async () => (await failureOf(ledger.submit(payment, { signal: AbortSignal.abort() }))).outcome;

  /** Returns a function that delivers the delayed transaction. Later submits get `results`, and then commit. */
  async function leaveInDoubt(...results: WireRefusal[]): Promise<() => unknown> {
    const node = cluster.node('n1');
    // The rejections refer to this transaction.
    await ledger.submit({ type: 'other', data: 'y' });
    const controller = new AbortController();
    let deliver: () => unknown = assert.fail;
    node.submitScript = ({ commit }) => {
      deliver = commit;
      node.submitScript = () => results.shift();
      controller.abort();
      return 'lost';
    };
    assert.equal((await failureOf(ledger.submit(payment, { signal: controller.signal }))).outcome, 'unknown');
    return deliver;
  }

  for (const code of ['CONFLICT', 'STALE', 'INVALID', 'TOO_LARGE', 'TOO_MANY_LOCKS'] as const) {
    test(`stays in doubt after ${code}, because the earlier call can still commit`, async () => {
      const deliver = await leaveInDoubt(refused(code));
      const error = await failureOf(ledger.submit({ ...payment, seen: 0 }));
      const later = await outcomeOfUnsent();
      deliver();
      assert.equal((await ledger.lookup(payment.key)).kind, 'committed');
      assert.deepEqual([error.code, error.outcome, later], [code, 'unknown', 'unknown']);
    });
  }

  for (const code of ['VOID', 'KEY_REUSED'] as const) {
    test(`is resolved by ${code}, because another transaction holds it`, async () => {
      await leaveInDoubt(refused(code));
      const error = await failureOf(ledger.submit(payment));
      assert.deepEqual([error.code, error.outcome, await outcomeOfUnsent()], [code, 'none', 'none']);
    });
  }

  test('stays in doubt after the conflict of a call that was already in flight', async () => {
    const controller = new AbortController();
    let submits = 0;
    cluster.node('n1').submitScript = () => {
      if (submits++ === 0) return 'lost';
      controller.abort();
      return refused('CONFLICT');
    };
    const calls = [ledger.submit(payment, { signal: controller.signal }), ledger.submit({ ...payment, seen: 0 })];
    const outcomes = (await Promise.all(calls.map(failureOf))).map(({ outcome }) => outcome);
    assert.deepEqual([...outcomes, await outcomeOfUnsent()], ['unknown', 'unknown', 'unknown']);
  });

  test('stays in doubt if a retry cannot be sent', async () => {
    const abortAfterSend = (key: string | undefined) => {
      // Aborts only after the node has received the submit, however slow the machine is.
      const sent = new AbortController();
      cluster.node('n1').submitScript = () => {
        sent.abort();
        return 'lost';
      };
      return failureOf(ledger.submit({ ...payment, key }, { signal: sent.signal }));
    };
    const first = await abortAfterSend(undefined);
    const named = await abortAfterSend('k');
    assert.ok(first.key !== undefined && named.key !== undefined);
    for (const repeat of [
      ledger.submit({ ...payment, key: first.key }, { deadlineMs: 0 }),
      ledger.submit({ ...payment, key: 'k' }, { deadlineMs: -5 }),
      ledger.transact({ type: 't', key: 'k', deadlineMs: 0 }, () => 1),
    ]) {
      const error = await failureOf(repeat);
      assert.deepEqual([error.code, error.outcome], ['INVALID', 'unknown']);
    }
    const other = await failureOf(ledger.submit({ ...payment, key: 'another' }, { deadlineMs: 0 }));
    assert.deepEqual([other.code, other.outcome], ['INVALID', 'none']);
  });

  test('does not keep transact from running again after CONFLICT or STALE', async () => {
    await leaveInDoubt(refused('CONFLICT'), refused('STALE'));
    let runs = 0;
    await ledger.transact({ type: 'pay', key: payment.key }, (decision) => void decision.put('paid', `${++runs}`));
    assert.deepEqual([runs, await outcomeOfUnsent()], [3, 'none']);
  });
});
