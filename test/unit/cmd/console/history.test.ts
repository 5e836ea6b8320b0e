// How the console accumulates the activity of the nodes, and derives the timeline, its events and the clients.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConnectedClient, NodeActivity } from '@ledgerline/client';
import { clientGroups } from '../../../../cmd/console/cluster/clients.ts';
import { EMPTY_HISTORY, type History, withPoll } from '../../../../cmd/console/cluster/history.ts';
import { eventsOf, timelineOf } from '../../../../cmd/console/cluster/history-timeline.ts';

/** The helpers take times in seconds. */
function node(id: string, now: number, fields: Partial<NodeActivity> = {}): NodeActivity {
  return { id, now: now * 1000, startedAt: 0, roleChanges: [], intervals: [], clients: [], ...fields };
}
const became = (role: string, at: number, term = 1) => ({ at: at * 1000, partition: 1, role, term });
const wrote = (at: number, acknowledged: number, p99Ms = 4) => ({ at: at * 1000, acknowledged, failed: 0, p50Ms: 1, p99Ms });

function polled(history: History, at: number, nodes: NodeActivity[], unreachable: string[] = []): History {
  return withPoll(history, { activity: { nodes }, unreachable, sentAt: at * 1000, receivedAt: at * 1000 });
}

function lanesOf(history: History): string[] {
  const { lanes } = timelineOf(history, { partition: 1, windowMs: 300_000 });
  return lanes.map(({ name, roles }) => `${name}: ${roles.map(({ role, from, to }) => `${role} ${from}-${to}`).join(', ')}`);
}

test('a killed leader keeps its history, and its outage lasts until it restarts', () => {
  const follower = [became('follower', 0)];
  const elected = [...follower, became('candidate', 11, 2), became('leader', 11, 2)];
  let history = polled(EMPTY_HISTORY, 10, [
    node('n1', 10, { roleChanges: [became('leader', 1)] }),
    node('n2', 10, { roleChanges: follower }),
  ]);
  assert.equal(history.since, 7000);
  history = polled(history, 12, [node('n2', 12, { roleChanges: elected })]);
  history = polled(history, 14, [node('n2', 14, { roleChanges: elected })], ['n1']);
  assert.ok(eventsOf(history, 1).some(({ text }) => text === 'n1 is not responding, for at least 4 s'));
  const restarted = node('n1', 16, { startedAt: 15_000, roleChanges: [became('follower', 15, 2)] });
  history = polled(history, 16, [restarted, node('n2', 16, { roleChanges: elected.slice(2) })], ['n1']);
  assert.deepEqual(lanesOf(history), [
    'n1: leader 1-10, follower 15-16, unreachable 10-15',
    'n2: follower 0-11, candidate 11-11, leader 11-16',
  ]);
  assert.deepEqual(
    eventsOf(history, 1)
      .slice(0, 3)
      .map(({ text }) => text),
    ['n1 started', 'n2 was elected leader in term 2', 'n1 did not respond for 5 s'],
  );
  assert.equal(history.since, undefined, 'the next poll fetches what the returning node reported before `since`');
});

test('the time in which the page did not poll is not shown as an outage', () => {
  const history = polled(EMPTY_HISTORY, 10, [node('n1', 10, { roleChanges: [became('leader', 1)] })]);
  assert.deepEqual(lanesOf(polled(polled(history, 100, [], ['n1']), 101, [], ['n1'])), ['n1: leader 1-10, unreachable 100-101']);
});

test('an outage stays one across a gap and an outdated status, and is a minimum if its start was not seen', () => {
  let history = polled(polled(EMPTY_HISTORY, 10, [], ['n1']), 30, [], ['n1']);
  history = polled(history, 31, []);
  history = polled(history, 33, [node('n1', 33, { startedAt: 32_000 })]);
  assert.deepEqual(eventsOf(history, 1), [
    { at: 32_000, text: 'n1 started' },
    { at: 10_000, isEarlier: true, text: 'n1 did not respond for at least 22 s' },
  ]);
  assert.equal(polled(history, 34, []).outages.length, 2, 'the next outage is another');
});

test('repeated seconds count once, nodes add up, and a second that only a follower observed is a gap', () => {
  const nodes = (now: number) => [
    node('n1', now, { startedAt: 5000, roleChanges: [became('leader', 6)], intervals: [wrote(7, 10)] }),
    node('n2', now, { roleChanges: [became('follower', 0)], intervals: [wrote(7, 5, 9)] }),
  ];
  assert.deepEqual(timelineOf(polled(polled(EMPTY_HISTORY, 9, nodes(9)), 10, nodes(10)), { partition: 1, windowMs: 6000 }).series, {
    time: [4, 5, 6, 7, 8],
    acknowledgedPerSecond: [null, null, 0, 15, 0],
    failedPerSecond: [null, null, 0, 0, 0],
    p50Ms: [null, null, null, 1, null],
    p99Ms: [null, null, null, 9, null],
  });
});

test("a node's times are converted to the browser's clock", () => {
  const history = polled(EMPTY_HISTORY, 10, [node('n1', 3610, { roleChanges: [became('leader', 3604)] })]);
  assert.deepEqual(lanesOf(history), ['n1: leader 4-10']);
  assert.equal(history.since, 3_607_000);
});

test('history older than five minutes is dropped, except for the current role', () => {
  const roleChanges = [became('follower', 0), became('leader', 1)];
  let history = polled(EMPTY_HISTORY, 10, [node('n1', 10, { roleChanges, intervals: [wrote(7, 1)] }), node('n2', 10)]);
  history = polled(polled(history, 11, [node('n1', 11)]), 400, [node('n1', 400)]);
  assert.deepEqual(history.runs, [{ ...node('n1', 400, { roleChanges: roleChanges.slice(1) }), skewMs: 0 }]);
  assert.deepEqual([history.outages, eventsOf(history, 1)], [[], []]);
});

test("a client's connections to all nodes form one row, with its highest lag and earliest expiry", () => {
  const client = (remote: string, fields: Partial<ConnectedClient> = {}): ConnectedClient => ({
    ...{ name: 'shop', remote, who: 'shop', role: 'writer', onBehalfOf: undefined },
    ...{ connectedAt: 0, certificateExpiresAt: 9, tails: [], ...fields },
  });
  const groups = clientGroups([
    node('n1', 0, { clients: [client('10.0.0.1:1', { tails: [{ partition: 1, lag: 7 }] }), client('10.0.0.2:1')] }),
    node('n2', 0, { clients: [client('10.0.0.1:2', { certificateExpiresAt: 5 })] }),
  ]);
  assert.deepEqual(
    groups.map(({ host, nodes, connections, lag, certificateExpiresAt }) => [host, nodes, connections, lag, certificateExpiresAt]),
    [
      ['10.0.0.1', ['n1', 'n2'], 2, 7, 5],
      ['10.0.0.2', ['n1'], 1, undefined, 9],
    ],
  );
});
