// `transact`: the function reads one consistent state, commits only if it is still current, and has one result per
// request.
import assert from 'node:assert/strict';
import { beforeEach, describe, test } from 'node:test';
import type { Decision, Ledgerline } from '@ledgerline/client';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

describe('transact', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world));
  beforeEach(async () => {
    await ledger.submit({ type: 'open', deltas: [{ put: 'alice', value: '100' }] });
  });

  const number = async (decision: Decision, key: string): Promise<number> => Number((await decision.text(key)) ?? '0');
  const balance = async (key: string): Promise<string> => Buffer.from((await ledger.state().get(key)).value ?? '').toString();

  async function pay(decision: Decision, amount = 70): Promise<'paid' | 'declined'> {
    const [alice, bob] = await Promise.all([number(decision, 'alice'), number(decision, 'bob')]);
    if (alice < amount) return 'declined';
    decision.put('alice', `${alice - amount}`).put('bob', `${bob + amount}`);
    return 'paid';
  }

  /** A concurrent blind write. */
  const rival = (key: string, value: string) => ledger.submit({ type: 'rival', deltas: [{ put: key, value }] });

  test('commits the writes, with locks on everything that was read', async () => {
    const { value, receipt } = await ledger.transact({ type: 'transfer' }, pay);
    assert.deepEqual([value, receipt?.offset, await balance('alice'), await balance('bob')], ['paid', 2, '30', '70']);
    const transaction = await ledger.get(2);
    assert.deepEqual(
      [transaction?.seen, transaction?.locks.map(({ mode, name }) => `${mode} ${Buffer.from(name)}`)],
      [1, ['write alice', 'write bob']],
    );
  });

  test('a decision can be destructured', async () => {
    const { value } = await ledger.transact({ type: 'transfer' }, async ({ text, put, log, delete: remove }) => {
      put('bob', (await text('alice')) ?? '');
      remove('alice');
      log('moved');
      return text('bob');
    });
    assert.deepEqual([value, await balance('alice'), await balance('bob')], ['100', '', '100']);
  });

  test('of two transfers of the same money, one pays and the other runs again and declines', async () => {
    const results = await Promise.all([ledger.transact({ type: 'transfer' }, pay), ledger.transact({ type: 'transfer' }, pay)]);
    assert.deepEqual(results.map(({ value }) => value).sort(), ['declined', 'paid']);
    assert.deepEqual([await balance('alice'), await balance('bob')], ['30', '70']);
  });

  test('prevents write skew: only one of two doctors on call may leave', async () => {
    await ledger.submit({ type: 'open', deltas: ['ann', 'ben'].map((put) => ({ put, value: 'on call' })) });
    const leave = (own: string, other: string) =>
      ledger.transact({ type: 'leave' }, async (decision) => {
        if ((await decision.text(other)) !== 'on call') return false;
        decision.put(own, 'off');
        return true;
      });
    const left = await Promise.all([leave('ann', 'ben'), leave('ben', 'ann')]);
    assert.deepEqual(left.map(({ value }) => value).sort(), [false, true]);
  });

  test('reads at different times are consistent, or the decision runs again', async () => {
    const seen: string[] = [];
    await ledger.submit({ type: 'open', deltas: [{ put: 'bob', value: '0' }] });
    await ledger.transact({ type: 'read' }, async (decision) => {
      const alice = await number(decision, 'alice');
      if (decision.attempt === 0)
        await ledger.submit({
          type: 'move',
          deltas: [
            { put: 'alice', value: '0' },
            { put: 'bob', value: '100' },
          ],
        });
      seen.push(`${alice} ${await number(decision, 'bob')}`);
    });
    assert.deepEqual(seen, ['0 100']);
  });

  test('a decision that catches a stale-read error still runs again', async () => {
    const { value } = await ledger.transact({ type: 'read' }, async (decision) => {
      await decision.get('alice');
      if (decision.attempt === 0) await rival('alice', '1');
      return (await decision.text('bob').catch(() => 'hidden')) ?? 'nothing';
    });
    assert.equal(value, 'nothing');
  });

  test('a decision reads its own writes, and its blind writes do not conflict', async () => {
    const { value } = await ledger.transact({ type: 'write' }, async (decision) => {
      decision.put('carol', '5').delete('alice');
      await rival('carol', '9');
      return [await decision.text('carol'), await decision.text('alice'), decision.attempt];
    });
    assert.deepEqual(value, ['5', undefined, 0]);
  });

  test('a key that is read after its put conflicts like any other read, so it can be a guard', async () => {
    const { value } = await ledger.transact({ type: 'write' }, async (decision) => {
      const own = await decision.put('guard', 'own').text('guard');
      if (decision.attempt === 0) await rival('guard', 'other');
      return [own, decision.attempt];
    });
    assert.deepEqual(value, ['own', 1]);
  });

  test('a request always gets its first answer, even a refusal', async () => {
    const options = { type: 'transfer', key: 'invoice-1', request: { amount: 170, to: 'bob' } };
    const first = await ledger.transact(options, (decision) => pay(decision, 170));
    assert.deepEqual([first.value, first.receipt?.duplicate], ['declined', false]);
    await rival('alice', '1000');
    const second = await ledger.transact({ ...options, request: { to: 'bob', amount: 170 } }, (decision) => pay(decision, 170));
    assert.deepEqual([second.value, second.receipt?.duplicate, second.receipt?.offset], ['declined', true, first.receipt?.offset]);
    assert.equal(await balance('alice'), '1000');
    const other = await failureOf(ledger.transact({ ...options, request: { amount: 171, to: 'bob' } }, (decision) => pay(decision, 171)));
    assert.deepEqual([other.code, other.outcome, other.offset], ['KEY_REUSED', 'none', first.receipt?.offset]);
  });

  test('a payment whose response was lost is paid once, and the retry reports success although the money is spent', async () => {
    let lost = 0;
    cluster.node('n1').submitScript = ({ commit }) => {
      if (lost++ > 0) return 'lost';
      commit();
      return 'lost';
    };
    const options = { type: 'transfer', key: 'invoice-2' };
    const error = await failureOf(ledger.transact({ ...options, deadlineMs: 300 }, pay));
    assert.equal(error.outcome, 'unknown');
    cluster.node('n1').submitScript = () => undefined;
    assert.equal((await ledger.transact(options, pay)).value, 'paid');
    const throwing = async (decision: Decision): Promise<string> => {
      if ((await pay(decision)) === 'declined') throw new Error('too little money');
      return 'paid';
    };
    assert.equal((await ledger.transact(options, throwing)).value, 'paid');
    assert.deepEqual([await balance('alice'), await balance('bob')], ['30', '70']);
  });

  test('an error in the decision ends it, writes nothing, and leaves the key unused', async () => {
    const broken = () => Promise.reject(new Error('too little money'));
    await assert.rejects(ledger.transact({ type: 'transfer', key: 'k' }, broken), /too little money/);
    assert.equal((await ledger.transact({ type: 'transfer', key: 'k' }, pay)).value, 'paid');
  });

  test('continuous contention is a conflict at the deadline, and a signal aborts it', async () => {
    const restless = async (decision: Decision): Promise<void> => {
      await decision.get('alice');
      await rival('alice', `${Math.random()}`);
      await decision.get('bob');
    };
    const error = await failureOf(ledger.transact({ type: 't', deadlineMs: 1_000 }, restless));
    assert.deepEqual([error.code, error.outcome, error.retryable], ['CONFLICT', 'none', true]);
    const aborted = await failureOf(ledger.transact({ type: 't', signal: AbortSignal.timeout(100) }, restless));
    assert.deepEqual([aborted.code, aborted.outcome], ['ABORTED', 'none']);
  });

  test('invalid arguments are rejected', async () => {
    const noFunction = undefined as unknown as () => void;
    assert.equal((await failureOf(ledger.transact({ type: 't' }, noFunction))).code, 'INVALID');
    assert.equal((await failureOf(ledger.transact({ type: 't', key: 'k' }, () => new Date(0)))).code, 'INVALID');
    assert.equal((await failureOf(ledger.transact({ type: '' }, (decision) => void decision.log('r')))).code, 'INVALID');
  });
});
