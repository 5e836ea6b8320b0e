// `decision.refuse` discards the writes of a run and fixes its answer, whatever the function does afterwards.
import assert from 'node:assert/strict';
import { beforeEach, describe, test } from 'node:test';
import type { Decision, Ledgerline } from '@ledgerline/client';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

async function add(decision: Decision, account: string, cents: number): Promise<void> {
  const balance = (await decision.text(account)) ?? decision.refuse('declined');
  decision.put(account, `${Number(balance) + cents}`).log(account);
}

const REFUSING: Record<string, (decision: Decision) => unknown> = {
  'after a write': async (decision) => {
    await add(decision, 'alice', -40);
    await add(decision, 'closed', 40);
  },
  synchronously: ({ put, refuse }) => put('alice', '0') && refuse('declined'),
  'inside Promise.all': (decision) => Promise.all([add(decision, 'alice', -40), add(decision, 'closed', 20), add(decision, 'bob', 20)]),
  'inside Promise.allSettled': (decision) => Promise.allSettled([add(decision, 'alice', -40), add(decision, 'closed', 40)]),
  'while a read is pending': (decision) => Promise.all([add(decision, 'alice', -40), (async () => decision.refuse('declined'))()]),
  'while a branch that is not awaited yet goes on to write': async (decision) => {
    const [first, second] = [add(decision, 'closed', 40), add(decision, 'alice', -40)];
    await first;
    await second;
  },
  'and caught, with more writes': async (decision) => {
    await add(decision, 'closed', 40).catch(() => {});
    decision.put('alice', '0');
    return 'paid';
  },
  'and caught, with more reads': (decision) => add(decision, 'closed', 40).catch(() => add(decision, 'alice', -40)),
  'and wrapped in another error': (decision) =>
    add(decision, 'closed', 40).catch((cause) => Promise.reject(new Error('failed', { cause }))),
  'and followed by another refusal': (decision) => add(decision, 'closed', 40).catch(() => decision.refuse('second')),
  'and caught by a function that never returns': (decision) => add(decision, 'closed', 40).catch(() => new Promise(() => {})),
};

describe('a refusal', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });
  beforeEach(async () => {
    await ledger.submit({ type: 'open', deltas: ['alice', 'bob'].map((put) => ({ put, value: '100' })) });
  });
  const OPTIONS = { type: 'pay.v1', key: 'order-1', header: 7 };

  for (const [how, decide] of Object.entries(REFUSING)) {
    test(`made ${how} commits only the answer`, async () => {
      assert.deepEqual(await ledger.transact({ type: 'pay.v1' }, decide), { value: 'declined', receipt: undefined });
      assert.equal((await ledger.transact(OPTIONS, decide)).value, 'declined');
      const stored = await ledger.get(2);
      assert.deepEqual([stored?.type, stored?.header, stored?.deltas.map(({ kind }) => kind)], ['transact.answer', 0, ['record']]);
      assert.equal((await ledger.transact(OPTIONS, (decision) => add(decision, 'alice', -1))).value, 'declined');
      assert.equal(await ledger.committedOffset(), 2);
    });
  }

  test('is decided again if a key that it read changes before the commit', async () => {
    const { value } = await ledger.transact(OPTIONS, async (decision) => {
      await decision.text('carol');
      if (decision.attempt === 0) await ledger.submit({ type: 'open', deltas: [{ put: 'carol', value: '0' }] });
      await add(decision, 'carol', 1);
      return 'paid';
    });
    assert.equal(value, 'paid');
  });

  test('does not replace the answer of a request that was paid', async () => {
    await ledger.transact(OPTIONS, (decision) => add(decision, 'alice', -1).then(() => 'paid'));
    assert.equal((await ledger.transact(OPTIONS, (decision) => decision.refuse('declined'))).value, 'paid');
  });

  test('that follows a failed read is not stored', async () => {
    cluster.node('n1').stored.stateScript = () => ({ kind: 'refused', code: 'TOO_LARGE', outcome: 'none' });
    const error = await failureOf(ledger.transact(OPTIONS, (decision) => decision.text('alice').catch(() => decision.refuse('declined'))));
    assert.equal(error.code, 'TOO_LARGE');
    assert.equal((await ledger.lookup('order-1')).kind, 'not-yet');
  });

  test('can be returned while a read is pending, unless the abandoned branch writes', async () => {
    const early = (branch: Promise<unknown>) => Promise.all([branch, Promise.reject(new Error('currency'))]).catch(() => 'declined');
    const error = await failureOf(ledger.transact(OPTIONS, (decision) => early(add(decision, 'alice', -1))));
    assert.match(error.message, /decision\.refuse/);
    assert.equal((await ledger.transact(OPTIONS, (decision) => early(decision.text('alice')))).value, 'declined');
  });
});
