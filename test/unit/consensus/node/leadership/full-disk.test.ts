// Leadership while disks are full: a node with free space leads if there is one, and clients barely notice the change.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

const RESERVE = { spaceReserveBytes: 1_000_000 };
const ROOM = Number.MAX_SAFE_INTEGER;
/** Longer than the free-space check interval plus the election timeout within which the peers learn the result. */
const KNOWN_MS = 1_000;

async function started(transactions = 3): Promise<{ cluster: TestCluster; leader: Host; followers: [Host, Host] }> {
  const cluster = await TestCluster.withCommitted(transactions, RESERVE);
  const leader = await cluster.leading();
  const [one, other] = cluster.hosts.filter((host) => host !== leader);
  assert.ok(one !== undefined && other !== undefined);
  return { cluster, leader, followers: [one, other] };
}

async function fill(cluster: TestCluster, ...hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) host.freeBytes = 0;
  await cluster.time.pass(KNOWN_MS);
}

/** The current leader, without waiting for one. */
function leaderNow(cluster: TestCluster): Host | undefined {
  return cluster.hosts.find((host) => host.node !== undefined && cluster.partition(host).status().role === 'leader');
}

test('a leader whose disk fills transfers leadership immediately, and rejects nothing for lack of space meanwhile', async () => {
  const { cluster, leader, followers } = await started();
  leader.freeBytes = 0;
  const answers: SubmitResult[] = [];
  const stream = cluster.partition(leader).openSubmitStream();
  await cluster.time.until(() => {
    stream.submit([cluster.submission()], (_, answer) => answers.push(answer));
    return leaderNow(cluster) !== leader;
  });
  assert.ok(followers.includes(await cluster.leading()));
  const codes = answers.map((answer) => (answer.kind === 'refused' ? `${answer.code} ${answer.outcome}` : answer.kind));
  assert.deepEqual([...new Set(codes)].sort(), ['NOT_LEADER none', 'committed']);
  await cluster.commit();
  await cluster.close();
});

test('a leader that cannot write at all still transfers leadership, and its successor answers waiting transactions', async () => {
  const { cluster, leader } = await started();
  leader.freeBytes = 0;
  leader.log.isFull = true;
  const answer = await cluster.submitTo(leader, []);
  assert.deepEqual([answer.kind === 'refused' && answer.code, leaderNow(cluster) === leader], ['LEADERSHIP_LOST', false]);
  assert.ok(!cluster.logged(leader, 'core').some(({ event }) => event.kind === 'stepped-down' && event.reason !== 'higher-term'));
  await cluster.commit();
  leader.log.isFull = false;
  leader.freeBytes = ROOM;
  await cluster.time.pass(KNOWN_MS);
  await cluster.caughtUp();
  await cluster.close();
});

test('a full, stopping or explicitly asked leader chooses the follower with free space as its successor', async () => {
  for (const leave of ['full', 'stop', 'transfer'] as const) {
    for (const at of [0, 1] as const) {
      const { cluster, leader, followers } = await started();
      const full = followers[at];
      const roomy = followers[1 - at];
      await fill(cluster, full);
      await cluster.commitMany(2);
      if (leave === 'full') await fill(cluster, leader);
      else if (leave === 'stop') await cluster.resolved(leader.node?.transferAllLeadership() ?? assert.fail());
      else await cluster.resolved(cluster.partition(leader).transferLeadership(undefined));
      assert.equal(await cluster.leading(), leave === 'full' ? leader : roomy, `${leave}: ${full.id} is full`);
      await cluster.close();
    }
  }
});

test('leadership is never transferred to a node with a full disk, even on request', async () => {
  const { cluster, leader, followers } = await started();
  const [full] = followers;
  await fill(cluster, full);
  assert.deepEqual(await cluster.resolved(cluster.partition(leader).transferLeadership(full.id)), { kind: 'not-taken', to: full.id });
  await cluster.close();
});

test('while no majority has free space, transactions are rejected with the names of the full nodes, and later succeed', async () => {
  const { cluster, leader, followers } = await started();
  const [full, roomy] = followers;
  await fill(cluster, leader, full);
  const refused = await cluster.submitTo(leaderNow(cluster) ?? assert.fail(), []);
  const names = [leader.id, full.id].sort().join(', ');
  const detail = `the disks of ${names} are full, ${roomy.id} has free space`;
  assert.deepEqual(refused, { kind: 'refused', code: 'NO_SPACE', outcome: 'none', detail });
  full.freeBytes = ROOM;
  await cluster.time.pass(KNOWN_MS);
  assert.notEqual(await cluster.leading(), leader, 'now it can hand over');
  await cluster.commit();
  await cluster.close();
});

test('a leader with free space also rejects transactions that no majority can write', async () => {
  const { cluster, leader, followers } = await started();
  await fill(cluster, ...followers);
  const refused = await cluster.submitTo(leader, []);
  assert.deepEqual([refused.kind === 'refused' && refused.code, leaderNow(cluster)], ['NO_SPACE', leader]);
  await cluster.close();
});

test('a full leader keeps leading if no other node could commit, and rejects transactions with a known outcome', async () => {
  const { cluster, leader, followers } = await started();
  cluster.isolated.add(followers[0].id);
  await cluster.time.pass(KNOWN_MS);
  await fill(cluster, leader);
  const refused = await cluster.submitTo(leader, []);
  assert.ok(refused.kind === 'refused' && refused.outcome === 'none');
  assert.equal(refused.detail, `the disk of ${leader.id} is full, ${followers[1].id} has free space, ${followers[0].id} does not respond`);
  await cluster.close();
});

test('a full node lets the others campaign first', async () => {
  for (const at of [0, 1] as const) {
    const { cluster, leader, followers } = await started();
    await fill(cluster, followers[at]);
    await cluster.stop(leader);
    assert.equal(await cluster.leading(), followers[1 - at]);
    await cluster.close();
  }
});

test('a full node that alone has all committed entries leads, and transfers leadership once another has caught up', async () => {
  const { cluster, leader, followers } = await started();
  const [full, behind] = followers;
  cluster.isolated.add(behind.id);
  const last = await cluster.commitMany(3);
  full.freeBytes = 0;
  await cluster.time.pass(KNOWN_MS);
  await cluster.stop(leader);
  cluster.isolated.delete(behind.id);
  await cluster.time.until(() => full.events.some((event) => event.kind === 'core' && event.event.kind === 'became-leader'));
  await cluster.time.until(() => leaderNow(cluster) === behind);
  await cluster.time.until(() => cluster.partition(behind).status().appliedOffset === last);
  await cluster.close();
});

test('followers whose reports of a full disk have not arrived count as having free space', async () => {
  const { cluster, leader, followers } = await started();
  const { node } = leader;
  assert.ok(node !== undefined);
  const receive = node.receive.bind(node);
  node.receive = (from, message) => {
    if ('entries' in message) return receive(from, message);
    const { isFull: _, ...unmarked } = message;
    receive(from, unmarked);
  };
  await fill(cluster, ...followers);
  const answers: SubmitResult[] = [];
  cluster
    .partition(leader)
    .openSubmitStream()
    .submit([cluster.submission()], (_, answer) => answers.push(answer));
  await cluster.time.pass(100);
  assert.deepEqual(answers, [], 'it is appended, and waits for space');
  for (const host of followers) host.freeBytes = ROOM;
  await cluster.time.until(() => answers.length === 1);
  assert.deepEqual(
    answers.map(({ kind }) => kind),
    ['committed'],
  );
  await cluster.close();
});
