// Membership in the client: interpreting the nodes' reports, changing the intended set, and node discovery when all
// nodes are replaced.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Ledgerline, type Member, type MembersChange } from '@ledgerline/client';
import type { ChangeMembersAnswer, WireMembersRefusalCode } from '@ledgerline/client/internal';
import { AddressBook } from '#client-sdk/dist/src/cluster/address-book.js';
import { Cluster } from '#client-sdk/dist/src/cluster/cluster.js';
import { FakeCluster, FakeNode } from '../../../support/fake-server.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';

const PAYMENT = { type: 'payment.v1', data: 'ten euros' };
const ADD: MembersChange = { kind: 'add', id: 'n4', peerAddress: 'n4:1', clientAddress: 'n4:2' };

async function join(cluster: FakeCluster, id: string): Promise<FakeNode> {
  const node = new FakeNode(id, cluster);
  await node.start();
  cluster.nodes.set(id, node);
  return node;
}

function leave(cluster: FakeCluster, id: string): void {
  cluster.node(id).stop();
  cluster.nodes.delete(id);
}

describe('members', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster(
    (world) => {
      ({ cluster, ledger } = world);
    },
    { partitions: 2 },
  );

  test('come from the leader, and converged partitions are not stragglers', async () => {
    await ledger.submit({ ...PAYMENT, partition: 2 });
    const { intended, members, partitions, stragglers } = await ledger.members();
    assert.deepEqual(intended, { voters: ['n1', 'n2', 'n3'], learners: [] });
    assert.deepEqual(
      members.map(({ id, peerAddress, clientAddress }) => [id, peerAddress, clientAddress]),
      ['n1', 'n2', 'n3'].map((id) => [id, `${id}:1`, cluster.node(id).address]),
    );
    assert.deepEqual(stragglers, []);
    assert.deepEqual(partitions[1], {
      partition: 2,
      leader: 'n1',
      voters: ['n1', 'n2', 'n3'],
      outgoing: [],
      learners: [],
      index: 0,
      isCommitted: true,
      lastIndex: 1,
      progress: ['n1', 'n2', 'n3'].map((id) => ({ id, matchIndex: 1, isActive: true })),
      isConverged: true,
      missing: [],
      leaving: [],
    });
  });

  test('a partition lags while a member is missing, leaving or has another incarnation, and while its configuration is joint or uncommitted', async () => {
    const leader = cluster.node('n1');
    const straggling = async (script: ReturnType<FakeNode['membershipScript']>) => {
      leader.membershipScript = (partition) => (partition === 2 ? script : {});
      const { stragglers } = await ledger.members();
      return stragglers.map(({ partition, missing, leaving }) => [partition, missing, leaving]);
    };
    assert.deepEqual(await straggling({ membership: { voters: ['n1', 'n2'], learners: ['n3'] } }), [[2, ['n3'], []]]);
    assert.deepEqual(await straggling({ membership: { learners: ['n4'] } }), [[2, [], ['n4']]]);
    assert.deepEqual(await straggling({ membership: { outgoing: ['n1', 'n2', 'n9'] } }), [[2, [], ['n9']]]);
    assert.deepEqual(await straggling({ membership: { outgoing: ['n1', 'n2'] } }), [[2, [], []]]);
    assert.deepEqual(await straggling({ membership: { isCommitted: false } }), [[2, [], []]]);
    const reborn = leader.members.map((member) => (member.id === 'n2' ? { ...member, incarnation: '9'.repeat(32) } : member));
    assert.deepEqual(await straggling({ membership: { members: reborn } }), [[2, ['n2'], []]]);
    const moved = leader.members.map((member) => (member.id === 'n3' ? { ...member, peerAddress: 'old:1' } : member));
    assert.deepEqual(await straggling({ membership: { members: moved } }), [[2, ['n3'], []]]);
    assert.deepEqual(await straggling({}), []);
  });

  test('without a leader no partition has converged', async () => {
    cluster.leader = '';
    const { stragglers } = await ledger.members();
    assert.deepEqual(
      stragglers.map(({ leader, lastIndex, progress }) => [leader, lastIndex, progress]),
      [
        ['', 0, []],
        ['', 0, []],
      ],
    );
  });

  test('the intended set is not taken from a lagging node', async () => {
    cluster.node('n3').membersScript = { intended: { voters: ['n3'], learners: [] } };
    assert.deepEqual((await ledger.members()).intended.voters, ['n1', 'n2', 'n3']);
  });

  test('a newly discovered leader is queried too', async () => {
    await join(cluster, 'n4');
    cluster.elect('n4');
    const { partitions } = await ledger.members();
    assert.deepEqual(
      partitions.map(({ leader, isConverged }) => [leader, isConverged]),
      [
        ['n4', true],
        ['n4', true],
      ],
    );
  });

  test('fails if no node responds', async () => {
    cluster.stop();
    assert.equal((await failureOf(ledger.members())).code, 'UNREACHABLE');
  });

  test('status shows a learner as one, and a joint membership', async () => {
    const leader = cluster.node('n1');
    leader.membershipScript = () => ({ membership: { voters: ['n1', 'n2'], learners: ['n3'] } });
    const [first] = (await ledger.status()).partitions;
    assert.deepEqual([first?.nodes.map(({ role }) => role), first?.joint], [['leader', 'follower', 'learner'], undefined]);
    leader.membershipScript = () => ({ membership: { outgoing: ['n1', 'n2'] } });
    const joint = { outgoing: ['n1', 'n2'], voters: ['n1', 'n2', 'n3'] };
    assert.deepEqual((await ledger.status()).partitions[0]?.joint, joint);
  });
});

describe('changeMembers', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster((world) => {
    ({ cluster, ledger } = world);
  });

  test('sends the requested change to the leader of partition 1', async () => {
    const changes: MembersChange[] = [
      ADD,
      { kind: 'promote', id: 'n4' },
      { kind: 'remove', id: 'n1', force: true },
      { kind: 'replace', id: 'n2', by: { id: 'n5', peerAddress: 'n5:1', clientAddress: 'n5:2' } },
      { kind: 'update', id: 'n2', peerAddress: 'm2:1', clientAddress: 'm2:2' },
    ];
    for (const change of changes)
      assert.deepEqual(await ledger.changeMembers(change), { changed: true, intended: { voters: ['n1', 'n2', 'n3'], learners: [] } });
    await ledger.changeMembers({ kind: 'remove', id: 'n1' });
    assert.deepEqual(cluster.node('n1').changes, [...changes, { kind: 'remove', id: 'n1', force: false }]);
  });

  test('follows a leader change', async () => {
    cluster.elect('n3');
    await ledger.changeMembers(ADD);
    assert.equal(cluster.node('n3').changes.length, 1);
  });

  test("is rejected with a specific code and the node's message, and changes nothing", async () => {
    const codes: readonly (readonly [WireMembersRefusalCode, string, boolean])[] = [
      ['NO_QUORUM', 'QUORUM_AT_RISK', false],
      ['UNKNOWN_MEMBER', 'UNKNOWN_MEMBER', false],
      ['ALREADY_A_MEMBER', 'ALREADY_A_MEMBER', false],
      ['ID_USED', 'ID_USED', false],
      ['LAST_VOTER', 'LAST_VOTER', false],
      ['TOO_MANY_MEMBERS', 'TOO_MANY_MEMBERS', false],
      ['UNREACHABLE', 'MEMBER_UNREACHABLE', true],
      ['ALREADY_FORMED', 'ALREADY_FORMED', false],
    ];
    for (const [code, expected, retryable] of codes) {
      cluster.node('n1').changeScript = () => ({ kind: 'members-refused', code, detail: `${code} it is` });
      const error = await failureOf(ledger.changeMembers(ADD));
      assert.deepEqual([error.code, error.outcome, error.retryable, error.message], [expected, 'none', retryable, `${code} it is`]);
      assert.notEqual(error.hint, '');
    }
    assert.equal(cluster.node('n1').changes.length, codes.length);
  });

  test('waits for the previous change, and reports a timeout', async () => {
    const busy: ChangeMembersAnswer = { kind: 'members-refused', code: 'CHANGE_UNDER_WAY', detail: 'entry 7 is not committed' };
    const node = cluster.node('n1');
    const done: ChangeMembersAnswer = { kind: 'members-changed', changed: false, intended: node.intended };
    node.changeScript = () => (node.changes.length < 3 ? busy : done);
    assert.equal((await ledger.changeMembers(ADD)).changed, false);
    node.changeScript = () => busy;
    const error = await failureOf(ledger.changeMembers(ADD, { deadlineMs: 200 }));
    assert.deepEqual([error.code, error.outcome, error.message], ['CHANGE_UNDER_WAY', 'none', 'entry 7 is not committed']);
    assert.equal((await failureOf(ledger.changeMembers(ADD, { signal: AbortSignal.abort() }))).code, 'ABORTED');
  });

  test('reports a change as its own if its response was lost, but not if the change was made earlier', async () => {
    const node = cluster.node('n1');
    const lost: ChangeMembersAnswer = { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown' };
    const made = { voters: ['n1', 'n2', 'n5'], learners: ['n4'] };
    const replace: MembersChange = { kind: 'replace', id: 'n3', by: { id: 'n5', peerAddress: 'n5:1', clientAddress: 'n5:2' } };
    const changes: MembersChange[] = [ADD, { kind: 'promote', id: 'n5' }, { kind: 'remove', id: 'n3' }, replace];
    for (const change of changes) {
      for (const changed of [true, false]) {
        const intended = changed ? { voters: ['n1', 'n2', 'n3'], learners: ['n5'] } : made;
        for (const each of cluster.nodes.values()) each.membersScript = { intended };
        const first = node.changes.length;
        node.changeScript = () => (node.changes.length === first + 1 ? lost : { kind: 'members-changed', changed: false, intended: made });
        assert.equal((await ledger.changeMembers(change)).changed, changed, `${change.kind}, ${changed ? 'now' : 'before'}`);
      }
    }
  });

  test('reports a move as its own if its response was lost, unless the member was already at that address', async () => {
    const node = cluster.node('n1');
    const [{ peerAddress = '', clientAddress = '' } = {}] = node.members.filter(({ id }) => id === 'n2');
    const lost: ChangeMembersAnswer = { kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown' };
    const done: ChangeMembersAnswer = { kind: 'members-changed', changed: false, intended: node.intended };
    for (const [place, changed] of [
      [peerAddress, false],
      ['m2:1', true],
    ] as const) {
      const first = node.changes.length;
      node.changeScript = () => (node.changes.length === first + 1 ? lost : done);
      assert.equal((await ledger.changeMembers({ kind: 'update', id: 'n2', peerAddress: place, clientAddress })).changed, changed);
    }
  });

  test('a change without a response has an unknown outcome and a specific hint', async () => {
    for (const node of cluster.nodes.values()) node.changeScript = () => ({ kind: 'refused', code: 'LEADERSHIP_LOST', outcome: 'unknown' });
    const error = await failureOf(ledger.changeMembers(ADD, { deadlineMs: 300 }));
    assert.equal(error.outcome, 'unknown');
    assert.match(error.hint, /repeat the call/);
    cluster.leader = '';
    const refused = await failureOf(ledger.changeMembers(ADD, { deadlineMs: 300 }));
    assert.deepEqual([refused.code, refused.outcome], ['NO_QUORUM', 'none']);
  });

  test('an invalid change is not sent', async () => {
    for (const wrong of [
      { kind: 'demote', id: 'n1' },
      { kind: 'promote' },
      { kind: 'add', id: 'n4', peerAddress: '', clientAddress: 'a:1' },
    ])
      assert.equal((await failureOf(ledger.changeMembers(wrong as never))).code, 'INVALID');
    assert.equal(cluster.node('n1').changes.length, 0);
  });
});

describe('node discovery', () => {
  test('a client keeps working after all its seed nodes were replaced while it was idle', async (t) => {
    useSteadyTime(t);
    const cluster = await FakeCluster.start();
    const known = new Cluster(
      [...cluster.nodes.values()].map(({ address }) => address),
      'test',
    );
    t.after(() => {
      known.close();
      cluster.stop();
    });
    await Promise.all(known.probe());
    for (const [old, id] of [
      ['n1', 'n4'],
      ['n2', 'n5'],
      ['n3', 'n6'],
    ] as const) {
      await join(cluster, id);
      cluster.elect(id);
      leave(cluster, old);
      await known.refresh();
    }
    assert.deepEqual(known.members, ['n4', 'n5', 'n6']);
    assert.equal((await known.findLeader(1))?.address, cluster.node('n6').address);
    assert.deepEqual(
      new Set(known.nodes().map(({ address }) => address)),
      new Set([...cluster.nodes.values()].map(({ address }) => address)),
    );
  });

  /** One response describes all partitions. A request per partition overloaded clients when a node was lost. */
  test('a client sends few requests to a node to find the leaders of many partitions', async (t) => {
    useSteadyTime(t);
    const cluster = await FakeCluster.start(1);
    cluster.partitions = 64;
    cluster.leader = '';
    const { address } = cluster.node('n1');
    const known = new Cluster([address], 'test');
    await Promise.all(Array.from({ length: cluster.partitions }, (_, at) => known.findLeader(at + 1)));
    const { hellos } = cluster.node('n1');
    cluster.leader = 'n1';
    const leaders = await Promise.all(Array.from({ length: cluster.partitions }, (_, at) => known.findLeader(at + 1)));
    known.close();
    cluster.stop();
    assert.equal(hellos, 5);
    assert.ok(leaders.every((leader) => leader?.address === address));
  });

  test('a client refreshes the member list automatically', async (t) => {
    useSteadyTime(t);
    const cluster = await FakeCluster.start(1);
    const ledger = await Ledgerline.connect(cluster.url);
    await join(cluster, 'n2');
    cluster.elect('n2');
    const hellos = (): number => cluster.node('n1').hellos + cluster.node('n2').hellos;
    const before = hellos();
    // When the second refresh arrives, the client has the response to the first.
    await until(() => hellos() >= before + 2);
    leave(cluster, 'n1');
    assert.equal((await ledger.submit(PAYMENT)).offset, 1);
    await ledger.close();
    cluster.stop();
  });

  test('a removed node that keeps running is no longer used, unless it is in the URL', async (t) => {
    useSteadyTime(t);
    const cluster = await FakeCluster.start(2);
    const seed = cluster.node('n1').address;
    const known = new Cluster([seed], 'test');
    await known.describeAll();
    const removed = cluster.node('n2');
    assert.deepEqual(known.nodes().length, 2);
    cluster.nodes.delete('n2');
    await known.refresh();
    await known.refresh();
    assert.deepEqual([known.members, known.nodes().map(({ address }) => address)], [['n1'], [seed]]);
    assert.deepEqual(
      known.endpoints().map(({ address }) => address),
      [seed],
    );
    known.close();
    removed.stop();
    cluster.stop();
  });
});

describe('the address book', () => {
  const member = (id: string, address: string, incarnation = 'a'): Member => ({
    id,
    incarnation,
    peerAddress: 'p:1',
    clientAddress: address,
  });
  const never = (): boolean => false;
  const always = (): boolean => true;

  test('accepts a description that is at least as new as the current one', () => {
    const book = new AddressBook();
    book.learn([member('n1', 'a:1')], 7);
    book.learn([member('n2', 'b:1')], 6);
    assert.deepEqual(book.ids, ['n1']);
    book.learn([member('n2', 'b:1')], 7);
    assert.deepEqual([book.ids, book.addressOf('n1'), book.addressOf('n2')], [['n2'], undefined, 'b:1']);
  });

  test('prefers the address where a node responded to its advertised address, until its incarnation changes', () => {
    const book = new AddressBook();
    book.learn([member('n1', 'inside:1')], 1);
    book.identify('n1', 'outside:1', never);
    assert.deepEqual(
      [book.addressOf('n1'), book.addresses(always), book.addresses(never)],
      ['outside:1', ['outside:1'], ['outside:1', 'inside:1']],
    );
    book.identify('n1', 'inside:1', always);
    assert.equal(book.addressOf('n1'), 'outside:1');
    book.learn([member('n1', 'inside:2', 'b')], 2);
    assert.equal(book.addressOf('n1'), 'inside:2');
  });

  test('an address belongs to the node that last responded there', () => {
    const book = new AddressBook();
    book.learn([member('n1', 'a:1'), member('n2', 'b:1')], 1);
    book.identify('n1', 'x:1', never);
    book.identify('n2', 'x:1', never);
    assert.deepEqual([book.addressOf('n1'), book.addressOf('n2'), book.identifiedAddresses()], ['a:1', 'x:1', ['x:1']]);
    assert.deepEqual([book.isUsed('x:1'), book.isUsed('a:1'), book.isUsed('c:1')], [true, true, false]);
  });
});
