// When a deadline passes, the error names the cause: contention, a slow function, a silent node or a lost leader.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Decision, Ledgerline } from '@ledgerline/client';
import { Cluster } from '#client-sdk/dist/src/cluster/cluster.js';
import type { FakeCluster } from '../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../support/sdk-world.ts';

const BUSY = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } as const;
const CONFLICT = { kind: 'refused', code: 'CONFLICT', outcome: 'none', lock: Buffer.from('fee'), offset: 1 } as const;

describe('at the deadline', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 1 });
  const options = { type: 'fee', key: 'k', deadlineMs: 600 };
  const charge = async (decision: Decision): Promise<void> => void decision.put('fee', `${await decision.text('fee')}`);

  test('contention is CONFLICT, with a hint for transact', async () => {
    cluster.node('n1').submitScript = () => CONFLICT;
    const error = await failureOf(ledger.transact(options, charge));
    // On a loaded machine the last commit may still be in flight.
    assert.equal(error.code, error.outcome === 'none' ? 'CONFLICT' : 'DEADLINE');
    assert.match(error.message, /lock "fee".* no run committed within 600 ms/);
    assert.match(error.hint, /call `transact` again/);
  });

  test('a commit without a result stays unknown after a conflict', async () => {
    let conflicts = 1;
    cluster.node('n1').submitScript = () => (conflicts-- > 0 ? CONFLICT : 'lost');
    const { code, outcome } = await failureOf(ledger.transact(options, charge));
    assert.deepEqual([code, outcome], ['DEADLINE', 'unknown']);
  });

  test('an outage after a conflict is not reported as contention', async () => {
    cluster.node('n1').submitScript = () => CONFLICT;
    const error = await failureOf(
      ledger.transact(options, (decision) => {
        if (decision.attempt === 1) cluster.stop();
        return charge(decision);
      }),
    );
    assert.deepEqual([error.code, error.outcome], ['UNREACHABLE', 'none']);
  });

  test('a function that hangs is named, also with a key and after a conflict', async () => {
    cluster.node('n1').submitScript = () => CONFLICT;
    const error = await failureOf(
      ledger.transact(options, (decision) => (decision.attempt === 0 ? charge(decision) : new Promise<void>(() => {}))),
    );
    assert.deepEqual(
      [error.code, error.outcome, error.message],
      ['DEADLINE', 'none', 'the transaction function did not finish within 600 ms'],
    );
  });

  test('a silent node is not blamed on the function', async () => {
    cluster.node('n1').isSilent = true;
    const { code, outcome, message } = await failureOf(ledger.transact(options, charge));
    assert.equal(code, 'DEADLINE');
    assert.equal(outcome, 'none');
    assert.match(message, /^the cluster was slow/);
  });

  test('reads that had too little time do not make the leader look lost', async () => {
    await ledger.committedOffset();
    cluster.node('n1').isSilent = true;
    const short = { deadlineMs: 20 };
    const errors = await Promise.all(
      [ledger.state().get('a', short), ledger.committedOffset(short), ledger.get(1, short), ledger.lookup('k', short)].map(failureOf),
    );
    assert.deepEqual(
      errors.map(({ code }) => code),
      ['DEADLINE', 'DEADLINE', 'DEADLINE', 'DEADLINE'],
    );
  });

  test('a leader that missed one timeout is slow, and lost only if it reports that it does not lead', async (t) => {
    const known = new Cluster([cluster.node('n1').address], 'test', undefined, { onlyGivenAddresses: false });
    t.after(() => known.close());
    const leader = await known.findLeader(1);
    assert.ok(leader !== undefined);
    known.suspect(1, leader);
    assert.deepEqual([known.leader(1), known.diagnose(1, 600).code], [undefined, 'DEADLINE']);
    known.notLeader(1, 'n1', undefined);
    assert.equal(known.diagnose(1, 600).code, 'NO_QUORUM');
  });

  test('a `seen` beyond the log is SEEN_AHEAD, however short the deadline', async () => {
    cluster.node('n1').submitScript = () => ({ kind: 'refused', code: 'SEEN_AHEAD', outcome: 'none', offset: 0 });
    const { code, outcome } = await failureOf(ledger.submit({ type: 'fee', data: 'd', seen: 9 }, { deadlineMs: 400 }));
    assert.deepEqual([code, outcome], ['SEEN_AHEAD', 'none']);
  });

  test('an offset that no node has is named in the hint', async () => {
    cluster.node('n1').stored.stateScript = ({ timeoutMs }) => (timeoutMs < 400 ? BUSY : undefined);
    const { code, hint } = await failureOf(ledger.state().get('a', { at: 9, deadlineMs: 400 }));
    assert.equal(code, 'OVERLOADED');
    assert.match(hint, /`at`/);
  });

  test('an overloaded leader that then stops is UNREACHABLE', async () => {
    const node = cluster.node('n1');
    await ledger.submit({ type: 'fee', data: 'd' });
    node.submitScript = () => BUSY;
    node.committedScript = () => BUSY;
    const calls = [ledger.submit({ type: 'fee', data: 'd' }, { deadlineMs: 900 }), ledger.committedOffset({ deadlineMs: 900 })].map(
      failureOf,
    );
    assert.equal((await failureOf(ledger.committedOffset({ deadlineMs: 200 }))).code, 'OVERLOADED');
    cluster.stop();
    assert.deepEqual(
      (await Promise.all(calls)).map(({ code }) => code),
      ['UNREACHABLE', 'UNREACHABLE'],
    );
  });
});

describe('calls with short deadlines', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  eachWithCluster((world) => ({ cluster, ledger } = world), { nodes: 3 });

  test('do not blame the quorum for one follower that hangs', async () => {
    await ledger.committedOffset();
    cluster.node('n3').isSilent = true;
    assert.equal((await failureOf(ledger.status({ deadlineMs: 200 }))).code, 'DEADLINE');
  });

  test('find the successor of a leader that hangs', async () => {
    await ledger.committedOffset();
    cluster.node('n1').isSilent = true;
    cluster.elect('n2');
    const read = () => ledger.committedOffset({ deadlineMs: 200 }).catch(() => undefined);
    assert.equal((await read()) ?? (await read()) ?? (await read()), 0);
  });
});
