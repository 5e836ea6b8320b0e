// `members` against one fake node over real gRPC: output, waiting and exit codes, and how the leaders' reports are
// combined.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClusterMembers, Ledgerline, type PartitionMembers } from '@ledgerline/client';
import { runStatus, statusText } from '../../../../../cmd/cli/client/status.ts';
import { runCommandLine } from '../../../../../cmd/cli/command-line.ts';
import { runAdd, runList, runPromote, runRemove, runReplace } from '../../../../../cmd/cli/members/members.ts';
import { memberLines, membersText, slowestText, stragglerText } from '../../../../../cmd/cli/members/members-text.ts';
import { describeError } from '../../../../../cmd/shared/exit.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, hostOf } from '../command-host.ts';

const N4 = { id: 'n4', peer: 'n4:1', client: 'n4:2', wait: true };
const kinds = ({ world }: Host): string[] => world.node.changes.map(({ kind }) => kind);

test('add prints the intended set once all partitions have converged, and is idempotent', async (t) => {
  const host = await hostOf(t);
  const added = await host.run(runAdd, N4);
  assert.deepEqual([added.code, added.out], [0, 'changed: voters n1; learners n4\nall 2 partitions have converged\n']);
  const again = await host.run(runAdd, { ...N4, output: 'json' });
  assert.deepEqual(JSON.parse(again.out), {
    changed: false,
    intended: { voters: ['n1'], learners: ['n4'] },
    converged: true,
    stragglers: [],
  });
  const promoted = await host.run(runPromote, { id: 'n4', wait: true });
  assert.deepEqual([promoted.code, promoted.out.split('\n')[0]], [0, 'changed: voters n1, n4']);
  assert.match((await host.run(runAdd, { ...N4, output: 'json' })).out, /"changed":false/);
  assert.match((await host.run(runPromote, { id: 'n4', wait: true, output: 'json' })).out, /"changed":false/);
  assert.deepEqual(kinds(host), ['add', 'promote', 'promote']);
});

test('--timeout extends the time in which the leader waits for the new node', async (t) => {
  const host = await hostOf(t);
  for (const [timeout, seconds] of [
    [undefined, 6],
    ['30s', 21],
    ['10m', 60],
  ] as const) {
    await host.run(runAdd, { ...N4, id: `n${seconds}`, timeout });
    const { probeTimeoutMs = 0 } = host.world.node;
    assert.ok(Math.abs(probeTimeoutMs - seconds * 1000) < 2_000, `${timeout}: ${probeTimeoutMs} ms`);
  }
});

const notResponding = (reason: string) =>
  ({
    kind: 'members-refused',
    code: 'UNREACHABLE',
    detail: `no node responds at n4:1 (${reason}): start it with cluster.join first`,
  }) as const;

// A closed port fails the leader's probe at once, so the commands must retry until a starting node has opened it.
test('add and replace wait for a new node that does not listen yet', async (t) => {
  for (const [reason, start] of [
    ['does not respond at n4:1', (host: Host) => host.run(runAdd, { ...N4, timeout: '60s' })],
    ['n4:1 cannot be resolved', (host: Host) => host.run(runReplace, { ...N4, id: 'n1', discardHistory: false, by: 'n4', timeout: '60s' })],
  ] as const) {
    const host = await hostOf(t);
    const { node } = host.world;
    const accept = node.membersAnswer;
    node.membersAnswer = () => {
      node.membersAnswer = accept;
      return notResponding(reason);
    };
    const { code, err } = await start(host);
    assert.deepEqual([code, err], [0, `waiting: ${notResponding(reason).detail}\n`]);
  }
});

test('the wait for a new node ends at --timeout, and at once without it or if waiting cannot help', async (t) => {
  const host = await hostOf(t);
  const failure = { code: 'MEMBER_UNREACHABLE', outcome: 'none' };
  host.world.node.membersAnswer = () => notResponding('is not trusted at n4:1: its certificate has expired');
  await assert.rejects(host.run(runAdd, { ...N4, timeout: '60s' }), failure);
  host.world.node.membersAnswer = () => notResponding('does not respond at n4:1');
  await assert.rejects(host.run(runAdd, { ...N4, timeout: undefined }), failure);
  assert.deepEqual(kinds(host), ['add', 'add']);
  const startedAt = performance.now();
  await assert.rejects(host.run(runAdd, { ...N4, timeout: '2s' }), failure);
  assert.ok(performance.now() - startedAt >= 2_000);
});

test('adding a member with a different address is a change that the node must decide', async (t) => {
  const host = await hostOf(t);
  await host.run(runAdd, N4);
  host.world.node.membersAnswer = () => ({ kind: 'members-refused', code: 'ALREADY_A_MEMBER', detail: 'n4 is at n4:1' });
  await assert.rejects(host.run(runAdd, { ...N4, peer: 'other:1' }), { code: 'ALREADY_A_MEMBER', message: 'n4 is at n4:1' });
});

test('a change waits for lagging partitions, and lists them on timeout', async (t) => {
  const host = await hostOf(t);
  const { node } = host.world;
  node.convergesAtOnce = false;
  const late = await host.run(runAdd, { ...N4, timeout: '3s' });
  assert.deepEqual([late.error?.exit, late.error?.code, late.out], [1, 'NOT_CONVERGED', 'changed: voters n1; learners n4\n']);
  assert.equal(
    late.error?.message,
    'not converged within 3s: partition 1, leader n1: n4 has not joined yet; partition 2, leader n1: n4 has not joined yet',
  );
  const running = host.run(runAdd, N4);
  setTimeout(() => node.converge(), 300);
  assert.deepEqual([(await running).code, (await running).out.split('\n')[0]], [0, 'nothing to change: voters n1; learners n4']);
});

test('a promoted node must be able to serve, even if the partitions have converged', async (t) => {
  const host = await hostOf(t);
  host.world.partition.unfit = { reason: 'loading', forMs: 0, hasFitterPeer: true };
  const { error, err } = await host.run(runPromote, { id: 'n1', wait: true, timeout: '3s' });
  assert.equal(err, 'waiting: n1 is loading its keys or a snapshot\n');
  assert.equal(error?.message, 'not converged within 3s: n1 is loading its keys or a snapshot');
  host.world.partition.unfit = { reason: 'slow-disk', forMs: 0, hasFitterPeer: true };
  assert.equal((await host.run(runPromote, { id: 'n1', wait: true })).code, 0);
});

test('an interrupted wait for an accepted change exits with 130', async (t) => {
  const host = await hostOf(t);
  host.world.node.convergesAtOnce = false;
  const interrupt = new AbortController();
  const { changeMembers } = Ledgerline.prototype;
  t.mock.method(Ledgerline.prototype, 'changeMembers', function (this: Ledgerline, ...args: Parameters<typeof changeMembers>) {
    return changeMembers.apply(this, args).finally(() => interrupt.abort());
  });
  const streams = { out: () => undefined, err: () => undefined };
  const env = { LEDGERLINE_URL: `ledgerline://127.0.0.1:${host.world.server.port}`, XDG_CONFIG_HOME: '/nonexistent' };
  const args = ['members', 'add', 'n4', '--peer', 'n4:1', '--client', 'n4:2'];
  assert.equal(await runCommandLine(args, { env, streams, signal: interrupt.signal, isTerminal: false }), 130);
});

test('--no-wait does not wait', async (t) => {
  const host = await hostOf(t);
  host.world.node.convergesAtOnce = false;
  const { code, out } = await host.run(runAdd, { ...N4, wait: false, output: 'json' });
  assert.deepEqual(
    [code, JSON.parse(out)],
    [0, { changed: true, intended: { voters: ['n1'], learners: ['n4'] }, converged: null, stragglers: [] }],
  );
});

test('remove waits until no partition has the member', async (t) => {
  const host = await hostOf(t);
  await host.run(runAdd, N4);
  const { node } = host.world;
  const removed = await host.run(runRemove, { id: 'n4', force: false, wait: true });
  assert.deepEqual([removed.code, removed.out.split('\n')[0]], [0, 'changed: voters n1']);
  await host.run(runAdd, N4);
  const book = node.book;
  node.converge = () => {
    for (const partition of node.partitions) partition.membership = { ...partition.membership, learners: [] };
    node.book = book;
  };
  const late = await host.run(runRemove, { id: 'n4', force: true, wait: true, timeout: '3s' });
  assert.match(late.error?.message ?? '', /still lists the removed member/);
  assert.deepEqual(node.changes.at(-1), { kind: 'remove', id: 'n4', force: true });
});

test('replace is one change under another id', async (t) => {
  const host = await hostOf(t);
  await host.run(runAdd, N4);
  const replaced = await host.run(runReplace, { ...N4, id: 'n1', discardHistory: false, by: 'n5', peer: 'n5:1', client: 'n5:2' });
  assert.deepEqual([replaced.code, replaced.out.split('\n')[0]], [0, 'changed: voters n5; learners n4']);
  assert.deepEqual(kinds(host), ['add', 'replace']);
});

test('the order in which a node lists the intended members does not matter', async (t) => {
  const host = await hostOf(t);
  const { node } = host.world;
  await host.run(runAdd, { ...N4, id: 'a4' });
  // Real nodes respond to a change with the unsorted set, but describe themselves with the sorted one.
  node.membersAnswer = (change) => {
    const { voters, learners } = node.intended;
    if (change.kind !== 'promote') return undefined;
    node.intended = { ...node.intended, voters: [change.id, ...voters].sort(), learners: learners.filter((id) => id !== change.id) };
    node.converge();
    return { kind: 'members-changed', changed: true, intended: { ...node.intended, voters: [...node.intended.voters].reverse() } };
  };
  const promoted = await host.run(runPromote, { id: 'a4', wait: true });
  assert.deepEqual([promoted.code, promoted.out.split('\n')[0]], [0, 'changed: voters a4, n1']);
});

test('a node cannot replace itself, because ids are never reused', async (t) => {
  const host = await hostOf(t);
  const { error } = await host.run(runReplace, { ...N4, discardHistory: false, by: 'n4' });
  assert.deepEqual([error?.exit, kinds(host)], [2, []]);
});

test('refusals have their exit codes', async (t) => {
  const host = await hostOf(t);
  const { node } = host.world;
  for (const [code, exit] of [
    ['UNKNOWN_MEMBER', 2],
    ['UNREACHABLE', 3],
    ['NO_QUORUM', 4],
    ['LAST_VOTER', 1],
  ] as const) {
    node.membersAnswer = () => ({ kind: 'members-refused', code, detail: code });
    const error = await host.run(runRemove, { id: 'n9', force: false, wait: true }).catch((cause: unknown) => cause);
    assert.deepEqual([describeError(error).exit, describeError(error).outcome, describeError(error).message], [exit, 'none', code]);
  }
});

test('list shows every member in each format', async (t) => {
  const host = await hostOf(t);
  const { node, partition } = host.world;
  node.convergesAtOnce = false;
  await host.run(runAdd, { ...N4, wait: false });
  partition.membership = {
    ...partition.membership,
    learners: ['n4' as NodeId],
    members: node.book.map((one) => ({ ...one, memberSince: 0 })),
  };
  partition.followers = [{ id: 'n4' as NodeId, matchIndex: 0, isActive: true }];
  const table = await host.run(runList, {});
  assert.equal(table.code, 0);
  assert.match(table.out, /n1 +voter +aaaaaaaa +h:1 +h:2 +2\/2 +0 +yes\n/);
  assert.match(table.out, /n4 +coming +00000000 +n4:1 +n4:2 +1\/2 +0 +yes\n/);
  assert.match(table.out, /\n! partition 2, leader n1: n4 has not joined yet\n/);
  const json = JSON.parse((await host.run(runList, { output: 'json' })).out) as ClusterMembers;
  assert.deepEqual(json.intended, { voters: ['n1'], learners: ['n4'] });
  assert.deepEqual(json.stragglers, [{ partition: 2, why: 'partition 2, leader n1: n4 has not joined yet' }]);
  assert.equal((await host.run(runList, { output: 'ndjson' })).out.split('\n').length, 2);
});

test('status shows a joint membership', async (t) => {
  const host = await hostOf(t);
  assert.doesNotMatch((await host.run(runStatus, { check: false })).out, /joint/);
  host.world.partition.membership = { ...host.world.partition.membership, outgoing: ['n1' as NodeId, 'n2' as NodeId] };
  assert.match((await host.run(runStatus, { check: false })).out, /\njoint membership: from n1, n2 to n1\n/);
  const nodes = [{ id: 'n4', role: 'learner' as const, last: 1, applied: 1, digest: '', storage: undefined }];
  const common = { leader: 'n1', term: 1, committed: 1, digestIndex: 1, joint: undefined };
  assert.match(statusText({ cluster: 'c', acknowledge: 'durable', partitions: [{ partition: 1, ...common, nodes }] }), /n4 +learner/);
});

// ---- Leader reports

const AT = { index: 1, isCommitted: true, lastIndex: 100, outgoing: [], learners: [] };
const there = (id: string, matchIndex = 100, isActive = true) => ({ id, matchIndex, isActive });

function membersOf(...partitions: Partial<PartitionMembers>[]): ClusterMembers {
  const all = partitions.map((changes, at): PartitionMembers => {
    const voters = ['n1', 'n2'];
    const common = { partition: at + 1, leader: 'n1', voters, ...AT, isConverged: true, missing: [], leaving: [] };
    return { ...common, progress: [there('n1'), there('n2')], ...changes };
  });
  const members = ['n1', 'n2', 'n3', 'n9'].map((id) => ({
    id,
    incarnation: id.repeat(16),
    peerAddress: `${id}:1`,
    clientAddress: `${id}:2`,
  }));
  const intended = { voters: ['n1', 'n2'], learners: ['n3'] };
  return { intended, members, partitions: all, stragglers: all.filter(({ isConverged }) => !isConverged) };
}

test('roles, lag and activity are aggregated over all partitions', () => {
  const lines = memberLines(
    membersOf(
      { missing: ['n3'], leaving: ['n9'], progress: [there('n1'), there('n2', 90), there('n9', 5, false)] },
      { progress: [there('n1'), there('n2', 99, false), there('n3', 40)] },
      { leader: '', progress: [], lastIndex: 0 },
    ),
  );
  assert.deepEqual(
    lines.map(({ id, role, converged, lag, active, followed }) => [id, role, converged, lag, active, followed]),
    [
      ['n1', 'voter', 3, 0, 2, 2],
      ['n2', 'voter', 3, 10, 1, 2],
      ['n3', 'coming', 2, 60, 1, 1],
      ['n9', 'leaving', 2, 95, 0, 1],
    ],
  );
  assert.deepEqual(memberLines(membersOf({ progress: [there('n3')] })).map(({ role, lag }) => [role, lag])[2], ['learner', 0]);
  assert.match(membersText(membersOf({ leader: '', progress: [] })), /n1 +voter +n1n1n1n1 +n1:1 +n1:2 +1\/1 +unknown$/m);
});

test('a straggler reports what it is waiting for', () => {
  const text = (changes: Partial<PartitionMembers>) => stragglerText(membersOf(changes).partitions[0] ?? assert.fail());
  assert.equal(text({ leader: '' }), 'partition 1 has no reachable leader');
  assert.equal(
    text({ missing: ['n2', 'n3'], leaving: ['n9'], progress: [there('n2', 7), there('n3', 9, false)] }),
    'partition 1, leader n1: n2 has not joined yet (at index 7 of 100), n3 has not joined yet (it does not respond, and is at index 9 of 100), n9 has not left yet',
  );
  assert.equal(text({ outgoing: ['n1'] }), 'partition 1, leader n1: its membership is still joint');
  assert.equal(text({ isCommitted: false }), 'partition 1, leader n1: its membership is not committed yet');
});

test('the slowest member is the one furthest behind its own leader', () => {
  assert.equal(slowestText(membersOf({})), undefined);
  assert.equal(slowestText(membersOf({ progress: [there('n2', 90)] }, { progress: [there('n3', 40)] })), 'n3 at index 40 of 100');
});
