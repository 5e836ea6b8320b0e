// A keyed request has one answer, regardless of the caller, lost messages and earlier uses of the key.
import assert from 'node:assert/strict';
import { beforeEach, describe, test } from 'node:test';
import type { Decision, Ledgerline, TransactOptions } from '@ledgerline/client';
import { LIMITS } from '../../../support/fake-log.ts';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { sized } from '../../../support/property-runs.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

async function readMany(decision: Decision, count: number): Promise<void> {
  await Promise.all(Array.from({ length: count }, (_, at) => decision.get(`invoice/${at}`)));
}

describe('a request with a key', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 2 });
  beforeEach(async () => {
    await ledger.submit({ type: 'open', deltas: [{ put: 'alice', value: '100' }] });
  });

  const OPTIONS = { type: 'pay.v1', key: 'invoice-1' };
  const balance = async (): Promise<string> => Buffer.from((await ledger.state().get('alice')).value ?? '').toString();
  const pay = async (decision: Decision): Promise<string> => {
    const alice = Number(await decision.text('alice'));
    if (alice < 70) return 'declined';
    decision.put('alice', `${alice - 70}`);
    return 'paid';
  };
  const payOrThrow = async (decision: Decision): Promise<string> => {
    if ((await pay(decision)) === 'declined') throw new Error('too little money');
    return 'paid';
  };

  /** Runs a call that is aborted when `giveUp` is called. */
  async function givenUp(arrange: (giveUp: () => void) => void, decide = pay, options: TransactOptions = OPTIONS) {
    const controller = new AbortController();
    arrange(() => controller.abort());
    return failureOf(ledger.transact({ ...options, signal: controller.signal }, decide));
  }

  /** The caller dies or aborts before the response. Its transaction either commits or is lost in transit. */
  async function payWithoutAnswer(isCommitted: boolean, options?: TransactOptions) {
    const node = cluster.node('n1');
    const arrange = (giveUp: () => void): void => {
      node.submitScript = ({ commit }) => {
        if (isCommitted) commit();
        giveUp();
        return 'lost';
      };
    };
    const error = await givenUp(arrange, pay, options);
    node.submitScript = () => undefined;
    assert.equal(error.outcome, 'unknown');
    return error;
  }

  test('gets the same answer for any JSON value', async () => {
    for (const [at, value] of [null, undefined, 0, '', false, { nothing: null }, 5n].entries()) {
      const options = { ...OPTIONS, key: `invoice-${at}` };
      const first = await ledger.transact(options, () => value);
      const second = await ledger.transact(options, () => 'other');
      assert.deepEqual([first.value, second.value], [value, value]);
      assert.deepEqual(second.receipt, { ...first.receipt, duplicate: true });
    }
  });

  test('that was declined does not appear as a payment to readers of the log', async () => {
    await ledger.submit({ type: 'spend', deltas: [{ put: 'alice', value: '0' }] });
    assert.equal((await ledger.transact({ ...OPTIONS, header: 7 }, pay)).value, 'declined');
    const answer = await ledger.get(3);
    assert.deepEqual([answer?.type, answer?.header], ['transact.answer', 0]);
    assert.equal((await ledger.transact(OPTIONS, pay)).value, 'declined');
    const error = await failureOf(ledger.transact({ ...OPTIONS, request: { at: 2 } }, pay));
    assert.equal(error.code, 'KEY_REUSED');
    assert.match(error.hint, /^a retry needs the `type` and the `request` of the first call/);
  });

  test('of another type is a different request, and is not reported as done', async () => {
    await ledger.transact(OPTIONS, pay);
    const error = await failureOf(ledger.transact({ ...OPTIONS, type: 'refund.v1' }, () => 'refunded'));
    assert.deepEqual([error.code, error.offset], ['KEY_REUSED', 2]);
  });

  test('gets the first answer from any version of its type, but only for the same request', async () => {
    const versions = ['pay', 'pay.v1', 'pay.v2', 'pay.v20240101'];
    for (const [outcome, decide] of Object.entries({ paid: (d: Decision) => d.log('r') && 'paid', declined: () => 'declined' })) {
      for (const first of sized({ quick: ['pay.v1'], full: versions })) {
        const options = { key: `${outcome} ${first}`, request: { cents: 1n } };
        await ledger.transact({ ...options, type: first }, decide);
        for (const type of versions) assert.equal((await ledger.transact({ ...options, type }, () => 'again')).value, outcome);
        for (const other of [{ type: 'pay.v3', request: { cents: 2n } }, { type: 'pay.v1x' }, { type: 'pay.v1.eu' }, { type: 'payout.v1' }])
          assert.equal((await failureOf(ledger.transact({ ...options, ...other }, decide))).code, 'KEY_REUSED');
      }
    }
  });

  test('can be retried with the key of its error', async () => {
    const { key } = await payWithoutAnswer(true);
    assert.deepEqual(key, { named: 'invoice-1', partition: 1 });
    assert.equal((await ledger.transact({ ...OPTIONS, key }, pay)).value, 'paid');
    assert.equal((await ledger.transact({ ...OPTIONS, key }, payOrThrow)).value, 'paid');
    assert.equal(await balance(), '30');
  });

  test('that the SDK generated has no stored answer, and does not run again', async () => {
    const { key } = await payWithoutAnswer(true, { type: 'pay.v1' });
    const error = await failureOf(ledger.transact({ ...OPTIONS, key } as TransactOptions, pay));
    assert.equal(error.code, 'INVALID');
    assert.match(error.message, /resolve/);
    assert.equal(await balance(), '30');
  });

  test('stays unknown until there is a response, despite later failures', async () => {
    const node = cluster.node('n1');
    const busy = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } as const;
    const key = { named: 'invoice-1', partition: 1 };
    await payWithoutAnswer(true);
    const unread = await givenUp((giveUp) => {
      node.stored.stateScript = () => {
        giveUp();
        return busy;
      };
    });
    assert.deepEqual([unread.code, unread.outcome, unread.key], ['ABORTED', 'unknown', key]);
    node.stored.stateScript = undefined;
    for (const decide of [pay, payOrThrow, pay]) {
      const unanswered = await givenUp((giveUp) => {
        node.committedScript = () => {
          giveUp();
          return busy;
        };
      }, decide);
      assert.deepEqual([unanswered.code, unanswered.outcome, unanswered.key], ['ABORTED', 'unknown', key]);
    }
    node.committedScript = undefined;
    assert.equal((await ledger.transact(OPTIONS, pay)).value, 'paid');
  });

  test('is not reported as failed while an earlier attempt may still commit', async () => {
    await payWithoutAnswer(false);
    const closed = () => Promise.reject(new Error('we are closed'));
    const error = await failureOf(ledger.transact(OPTIONS, closed));
    assert.equal(error.outcome, 'unknown');
    assert.match(String(error.cause), /we are closed/);
    assert.equal((await ledger.resolve(error.key ?? '')).kind, 'void');
    await assert.rejects(ledger.transact(OPTIONS, closed), /we are closed/);
    assert.equal((await failureOf(ledger.transact(OPTIONS, pay))).code, 'VOID');
  });

  test('that was paid is never reported as failed by a new leader that has not applied the payment yet', async () => {
    await ledger.transact(OPTIONS, pay);
    const successor = cluster.node('n2');
    let hasAll = false;
    successor.lookupScript = () => (hasAll ? cluster.log.lookup({ kind: 'named', bytes: Buffer.from('invoice-1') }) : { kind: 'not-yet' });
    successor.committedScript = () => {
      hasAll = true;
      return { kind: 'offset', offset: 2 };
    };
    const { value } = await ledger.transact(OPTIONS, async (decision) => {
      await decision.text('alice');
      cluster.elect('n2');
      return payOrThrow(decision);
    });
    assert.equal(value, 'paid');
  });

  test('whose answer was compacted pays nothing, and reports that', async () => {
    await ledger.transact(OPTIONS, pay);
    for (const node of cluster.nodes.values()) node.firstOffset = 3;
    for (const decide of [pay, payOrThrow]) {
      const error = await failureOf(ledger.transact(OPTIONS, decide));
      assert.deepEqual([error.code, error.outcome], ['COMPACTED', 'none']);
      assert.match(error.message, /offset 2/);
    }
  });

  // The result of a run depends on the state, and on the program, which may be a later version.
  for (const [what, decide, code] of [
    ['reads too many keys', (decision: Decision) => readMany(decision, LIMITS.locksMax + 1), 'TOO_MANY_LOCKS'],
    ['reads more than one read can', (decision: Decision) => readMany(decision, 1_025), 'INVALID'],
    ['writes too much', (decision: Decision) => void decision.log(Buffer.alloc(LIMITS.transactionBytesMax)), 'TOO_LARGE'],
    ['returns a value that JSON cannot represent', () => new Date(), 'INVALID'],
  ] as const) {
    test(`that was paid is not reported as failed by a retry that ${what}`, async () => {
      assert.equal((await failureOf(ledger.transact<unknown>(OPTIONS, decide))).code, code);
      await ledger.transact(OPTIONS, pay);
      assert.equal((await ledger.transact<unknown>(OPTIONS, decide)).value, 'paid');
    });
  }

  test('is rejected if the key was used for something else', async () => {
    await ledger.submit({ ...OPTIONS, deltas: [{ record: '{"answer":1,"' }] });
    assert.equal((await failureOf(ledger.transact(OPTIONS, pay))).code, 'KEY_REUSED');
    assert.equal((await failureOf(ledger.transact(OPTIONS, payOrThrow))).code, 'KEY_REUSED');
    await ledger.resolve('void');
    assert.equal((await failureOf(ledger.transact({ ...OPTIONS, key: 'void' }, pay))).code, 'VOID');
  });

  test('keeps its key if the options inherit it from their class, or if its buffer is reused', async () => {
    class Payment {
      readonly type = 'pay.v1';
      get key(): string {
        return 'invoice-1';
      }
    }
    await ledger.transact(new Payment(), pay);
    assert.equal((await ledger.lookup('invoice-1')).kind, 'committed');
    const key = Buffer.of(0xff, 1);
    await ledger.transact({ ...OPTIONS, key }, (decision) => {
      key.fill(0);
      decision.log('r');
    });
    assert.equal((await ledger.lookup({ named: Buffer.of(0xff, 1) })).kind, 'committed');
  });

  test('that returns the decision object has no answer', async () => {
    const write = (decision: Decision) => decision.put('alice', '1');
    assert.equal((await ledger.transact(OPTIONS, write)).value, undefined);
    assert.equal((await ledger.transact({ type: 'pay.v1' }, write)).value, undefined);
  });
});
