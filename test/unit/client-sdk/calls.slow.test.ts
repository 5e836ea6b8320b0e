// Connecting, and all calls other than submit and tail.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { encodeTransaction, isOutdatedNode } from '@ledgerline/client/internal';
import { VERSION } from '../../../rpc/version.ts';
import { LIMITS } from '../../support/fake-log.ts';
import { FakeCluster } from '../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../support/sdk-world.ts';
import { useSteadyTime } from '../../support/steady-time.ts';
import { until } from '../../support/until.ts';

const PAYMENT = { type: 'payment.v1', data: 'ten euros' };

/** A generated key with creation offset 0 that no client has used. */
const FOREIGN_KEY = Buffer.concat([Buffer.alloc(7), Buffer.alloc(9, 1)]);

describe('connect', () => {
  test('learns cluster, partitions and limits', async () => {
    const cluster = await FakeCluster.start();
    cluster.partitions = 3;
    await using ledger = await Ledgerline.connect(cluster.url);
    assert.deepEqual([ledger.cluster, ledger.partitions, ledger.limits], [cluster.id, 3, LIMITS]);
    cluster.stop();
  });

  test('waits for a cluster that starts late', async () => {
    const cluster = await FakeCluster.start(1);
    const { address } = cluster.node('n1');
    cluster.stop();
    const connecting = Ledgerline.connect(`ledgerline://${address}`);
    const late = await FakeCluster.start(0);
    const { FakeNode } = await import('../../support/fake-server.ts');
    const node = new FakeNode('n1', late);
    late.nodes.set('n1', node);
    setTimeout(() => node.start(Number(address.split(':')[1])), 300);
    const ledger = await connecting;
    assert.equal(ledger.partitions, 1);
    await ledger.close();
    late.stop();
  });

  test('fails at the deadline, and on an aborted signal', async (t) => {
    useSteadyTime(t);
    const cluster = await FakeCluster.start(1);
    const { url } = cluster;
    cluster.stop();
    const error = await failureOf(Ledgerline.connect(url, { deadlineMs: 300 }));
    assert.deepEqual([error.code, error.outcome], ['UNREACHABLE', 'none']);
    assert.match(String(error.cause), /ECONNREFUSED/);
    assert.equal((await failureOf(Ledgerline.connect(url, { signal: AbortSignal.abort() }))).code, 'ABORTED');
  });

  test('rejects a malformed URL', async () => {
    for (const url of [
      '',
      'localhost:1',
      'http://localhost:1',
      'ledgerline://',
      'ledgerline://a',
      'ledgerline://a:0',
      'ledgerline://a:65536',
      'ledgerline://a:1,,b:2',
      'ledgerline://a b:1',
    ]) {
      assert.equal((await failureOf(Ledgerline.connect(url))).code, 'INVALID', url);
    }
  });

  test('never uses nodes of another cluster', async (t) => {
    useSteadyTime(t);
    const ours = await FakeCluster.start(1);
    const theirs = await FakeCluster.start(1);
    theirs.id = 'd'.repeat(64);
    theirs.leader = '';
    const ledger = await Ledgerline.connect(`ledgerline://${ours.node('n1').address}`);
    ours.advertise = () => theirs.node('n1').address;
    assert.equal((await ledger.submit(PAYMENT)).offset, 1);
    ours.stop();
    ours.leader = '';
    const error = await failureOf(ledger.submit(PAYMENT, { deadlineMs: 500 }));
    assert.equal(error.code, 'UNREACHABLE');
    assert.equal(theirs.node('n1').submits, 0);
    await ledger.close();
    theirs.stop();
  });

  test('retries an incompatible node until the deadline while another seed is down', async (t) => {
    const cluster = await FakeCluster.start(2);
    t.after(() => cluster.stop());
    cluster.protocol = 99;
    cluster.node('n2').stop();
    const connecting = Ledgerline.connect(cluster.url, { deadlineMs: 60_000 });
    await until(() => cluster.node('n1').hellos >= 4, 'the client has retried');
    cluster.protocol = 3;
    await using ledger = await connecting;
    assert.equal(ledger.cluster, cluster.id);
  });

  test('compares the versions of nodes by their numbers', () => {
    for (const version of [undefined, '', 'next', '0.1.0', '0.7.9', '0.7.10']) assert.equal(isOutdatedNode(version), true, version);
    for (const version of ['0.8.0', '0.9.0-rc.1', '0.10.0', '1.0.0']) assert.equal(isOutdatedNode(version), false, version);
  });

  test('sends no write to a leader of 0.7.0, and names the next step', async (t) => {
    const cluster = await FakeCluster.start(3);
    t.after(() => cluster.stop());
    cluster.node('n1').version = '0.7.0';
    await using ledger = await Ledgerline.connect(cluster.url);
    const refund = ledger.accounts().reverse({ key: 'refund', of: 'pay', amount: 1n }, { deadlineMs: 1_500 });
    await assert.rejects(refund, { code: 'VERSION_SKEW', message: /n1 at .* runs version 0\.7\.0: upgrade every node to 0\.8\.0/ });
    assert.equal(cluster.node('n1').submits, 0);
  });

  test('rejects a cluster with an incompatible protocol version', async () => {
    const cluster = await FakeCluster.start(1);
    cluster.protocol = 99;
    assert.equal((await failureOf(Ledgerline.connect(cluster.url))).code, 'VERSION_SKEW');
    cluster.stop();
  });
});

describe('calls', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster((world) => {
    ({ cluster, ledger } = world);
  });

  test('committedOffset follows the leader', async () => {
    await ledger.submit(PAYMENT);
    assert.equal(await ledger.committedOffset(), 1);
    cluster.elect('n2');
    assert.equal(await ledger.committedOffset(), 1);
    cluster.leader = '';
    assert.equal((await failureOf(ledger.committedOffset({ deadlineMs: 200 }))).code, 'NO_QUORUM');
  });

  test('lookup returns committed or not-yet', async () => {
    const { key } = await ledger.submit(PAYMENT);
    assert.deepEqual(await ledger.lookup(key), { kind: 'committed', offset: 1, isVoid: false });
    assert.deepEqual(await ledger.lookup({ named: 'nobody' }), { kind: 'not-yet' });
  });

  test('resolve settles a key permanently', async () => {
    const { key } = await ledger.submit(PAYMENT);
    assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset: 1 });
    assert.deepEqual(await ledger.resolve({ generated: FOREIGN_KEY }), { kind: 'void' });
    assert.deepEqual(await ledger.resolve({ generated: FOREIGN_KEY }), { kind: 'void' });
    assert.deepEqual(await ledger.lookup({ generated: FOREIGN_KEY }), { kind: 'void', offset: 2, isVoid: true });
  });

  test('resolve and lookup settle an expired key by reading the log', async () => {
    const { key } = await ledger.submit(PAYMENT);
    const expired = { kind: 'refused', code: 'KEY_EXPIRED', outcome: 'unknown', offset: 1 } as const;
    cluster.node('n1').resolveScript = () => expired;
    cluster.node('n1').lookupScript = () => expired;
    assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset: 1 });
    assert.deepEqual(await ledger.lookup(key), { kind: 'committed', offset: 1, isVoid: false });
    assert.deepEqual(await ledger.resolve({ generated: FOREIGN_KEY }), { kind: 'void' });
    assert.deepEqual(await ledger.lookup({ generated: FOREIGN_KEY }), { kind: 'not-yet' });
    for (const node of cluster.nodes.values()) node.tailStatus = { code: 'COMPACTED', offset: 9 };
    const error = await failureOf(ledger.resolve(key));
    assert.deepEqual([error.code, error.outcome, error.key], ['KEY_EXPIRED', 'unknown', key]);
  });

  test('resolve retries if only the node that responded is behind the creation offset of the key', async () => {
    await ledger.submit(PAYMENT);
    const { key } = await ledger.submit(PAYMENT);
    let refusals = 2;
    cluster.node('n1').resolveScript = () =>
      refusals-- > 0 ? { kind: 'refused', code: 'SEEN_AHEAD', outcome: 'none', offset: 0 } : { kind: 'committed', offset: 2 };
    assert.deepEqual(await ledger.resolve(key), { kind: 'committed', offset: 2 });
  });

  test('a resolve without a response has an unknown outcome', async () => {
    cluster.node('n1').resolveScript = () => ({ kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown' });
    const error = await failureOf(ledger.resolve({ named: 'k' }, { deadlineMs: 300 }));
    assert.equal(error.outcome, 'unknown');
    cluster.node('n1').resolveScript = () => {
      cluster.leader = '';
      return { kind: 'refused', code: 'NOT_LEADER', outcome: 'none' };
    };
    assert.equal((await failureOf(ledger.resolve({ named: 'k' }, { deadlineMs: 300 }))).outcome, 'none');
  });

  test('a resolve whose response has an incompatible protocol version has an unknown outcome', async () => {
    cluster.protocol = 99;
    const { code, outcome } = await failureOf(ledger.resolve({ named: 'k' }));
    assert.deepEqual([code, outcome], ['VERSION_SKEW', 'unknown']);
  });

  for (const outcome of ['none', 'unknown'] as const) {
    test(`a resolve whose retry cannot be decoded keeps the outcome ${outcome} of its first attempt`, async () => {
      const leader = cluster.node('n1');
      leader.resolveScript = () => {
        leader.invalidReason = 'cannot decode the request';
        return { kind: 'refused', code: 'OVERLOADED', outcome };
      };
      const error = await failureOf(ledger.resolve({ named: 'k' }));
      assert.deepEqual([error.code, error.outcome], ['INVALID', outcome]);
    });
  }

  /** Otherwise a caller that fails to resolve a payment would conclude that it was not made. */
  test('no call reports the outcome none for an in-doubt payment until one gets a response', async () => {
    // Aborts only after the node has received the submit, however slow the machine is.
    const sent = new AbortController();
    cluster.node('n1').submitScript = () => {
      sent.abort();
      return 'lost';
    };
    const { key } = await failureOf(ledger.submit(PAYMENT, { signal: sent.signal }));
    assert.ok(key !== undefined);
    cluster.leader = '';
    const options = { deadlineMs: 100 };
    const calls = [ledger.resolve(key, options), ledger.lookup(key, options), ledger.resolve(key, { deadlineMs: 0 })];
    for (const { outcome } of await Promise.all(calls.map(failureOf))) assert.equal(outcome, 'unknown');
    assert.equal((await failureOf(ledger.resolve({ generated: FOREIGN_KEY }, options))).outcome, 'none');
    cluster.elect('n2');
    assert.deepEqual(await ledger.resolve(key), { kind: 'void' });
    await ledger.close();
    const closed = await failureOf(ledger.resolve(key));
    assert.deepEqual([closed.code, closed.outcome], ['CLOSED', 'none']);
  });

  test('a call that is aborted during leader discovery fails immediately', async () => {
    cluster.leader = '';
    await failureOf(ledger.lookup({ named: 'k' }, { deadlineMs: 1 }));
    for (const node of cluster.nodes.values()) node.isSilent = true;
    const call = new AbortController();
    let code: string | undefined;
    failureOf(ledger.lookup({ named: 'k' }, { signal: call.signal })).then((error) => {
      code = error.code;
    });
    const turn = () => new Promise((resolve) => setImmediate(resolve));
    await turn();
    call.abort();
    await turn();
    assert.equal(code, 'ABORTED');
  });

  test('a resolve that a full leader rejects until the deadline has the outcome none', async () => {
    cluster.node('n1').resolveScript = () => ({ kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
    const error = await failureOf(ledger.resolve({ named: 'k' }, { deadlineMs: 400 }));
    assert.deepEqual([error.code, error.outcome], ['OVERLOADED', 'none']);
  });

  test('rejects invalid keys', async () => {
    for (const key of [{ named: '' }, { named: 'k'.repeat(65) }, { generated: Buffer.alloc(15) }, { generated: Buffer.alloc(16, 255) }]) {
      assert.equal((await failureOf(ledger.lookup(key))).code, 'INVALID');
      assert.equal((await failureOf(ledger.resolve(key))).code, 'INVALID');
    }
  });

  test('get returns the transaction at an offset, or nothing beyond the end of the log', async () => {
    const key = { kind: 'named', bytes: Buffer.from('k') } as const;
    for (const header of [1, 2, 3, 4]) {
      cluster.log.append(
        encodeTransaction({ type: 't', header, locks: [], key: { ...key, bytes: Buffer.of(header) }, seen: undefined, data: Buffer.of(0) }),
      );
    }
    assert.equal((await ledger.get(3))?.header, 3);
    assert.equal(await ledger.get(5), undefined);
    assert.equal((await failureOf(ledger.get(0))).code, 'INVALID');
  });

  test('status compares all nodes at an index that all have applied', async () => {
    for (let count = 0; count < 5; count++) await ledger.submit(PAYMENT);
    cluster.node('n2').appliedMax = 4;
    cluster.node('n3').isSilent = true;
    const digest = '04'.repeat(32);
    assert.deepEqual(await ledger.status(), {
      cluster: cluster.id,
      acknowledge: 'durable',
      partitions: [
        {
          partition: 1,
          leader: 'n1',
          term: 1,
          committed: 5,
          digestIndex: 4,
          joint: undefined,
          nodes: [
            { id: 'n1', role: 'leader', last: 5, applied: 5, digest, storage: cluster.node('n1').storage, version: VERSION },
            { id: 'n2', role: 'follower', last: 4, applied: 4, digest, storage: cluster.node('n2').storage, version: VERSION },
            { id: 'n3', role: 'unreachable', last: 0, applied: 0, digest: '', storage: undefined },
          ],
        },
      ],
    });
  });

  test('status reports that a cluster acknowledges early', async () => {
    cluster.acknowledge = 'received';
    assert.equal((await ledger.status()).acknowledge, 'received');
  });

  test('status reports each clock warning of the nodes once', async () => {
    const wrong = { node: 'n3', aheadMs: 5_000, than: undefined };
    const ahead = { partition: 1, aheadMs: 2_000, until: 9_000 };
    cluster.node('n1').clocks = { differences: [wrong], ahead: [ahead] };
    cluster.node('n2').clocks = {
      differences: [
        { ...wrong, aheadMs: 5_001 },
        { node: 'n3', aheadMs: 5_000, than: 'n2' },
      ],
      ahead: [],
    };
    const { clocks } = await ledger.status();
    assert.deepEqual(clocks, { differences: [{ ...wrong, aheadMs: 5_001 }], ahead: [ahead] });
  });

  test('status reports skew between two clocks once, whichever node measured it', async () => {
    cluster.node('n1').clocks = { differences: [{ node: 'n2', aheadMs: 5_000, than: 'n1' }], ahead: [] };
    cluster.node('n2').clocks = { differences: [{ node: 'n1', aheadMs: -5_000, than: 'n2' }], ahead: [] };
    assert.equal((await ledger.status()).clocks?.differences.length, 1);
  });

  test('status reports a node that rejects this client, and does not advise starting it', async () => {
    cluster.node('n2').forbiddenReason = 'the certificate is not valid yet';
    cluster.node('n3').stop();
    const nodes = (await ledger.status()).partitions[0]?.nodes.map(({ role, refusal }) => [role, refusal?.replace(/^\S+ /, '')]);
    assert.deepEqual(nodes?.slice(1), [
      ['unreachable', 'the certificate is not valid yet'],
      ['unreachable', undefined],
    ]);
  });

  test('status reports a missing leader', async () => {
    cluster.leader = '';
    const { partitions } = await ledger.status();
    assert.deepEqual([partitions[0]?.leader, partitions[0]?.committed], ['', undefined]);
  });

  test('a paused leader delays a call by at most one attempt', async () => {
    cluster.node('n1').isSilent = true;
    cluster.elect('n2');
    const startedAt = performance.now();
    assert.equal(await ledger.committedOffset(), 0);
    assert.ok(performance.now() - startedAt < 2_500);
  });
});
