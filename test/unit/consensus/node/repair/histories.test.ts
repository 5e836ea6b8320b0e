// Nodes with a rolled-back log or a diverged history. Such a node is distinguished from healthy ones, and halts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OthersRolledBackError } from '../../../../../consensus/node/background/events.ts';
import { checkedMessage } from '../../../../../consensus/node/log/log-checks.ts';
import type { LogEnds } from '../../../../../consensus/ports/log-ends.ts';
import { ACKNOWLEDGEMENTS_SAVE_MS } from '../../../../../consensus/vocabulary/limits.ts';
import type { PeerMessage } from '../../../../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

const RUN = '0'.repeat(16);

function judged(by: Host, sender: Host, ends: LogEnds) {
  assert.ok(by.node !== undefined);
  return by.node.checkPeerLogs(sender, ends);
}

function endsOf({ node }: Host): LogEnds {
  assert.ok(node !== undefined);
  return { run: RUN, indexes: node.logEnds() };
}

test('a leader records the committed index that each peer acknowledged, and a follower records nothing', async () => {
  const cluster = await TestCluster.withCommitted(5, {}, { partitions: 2 });
  const leader = await cluster.leading();
  const [follower, other] = cluster.hosts.filter((host) => host !== leader);
  assert.ok(follower !== undefined && other !== undefined);
  await cluster.time.pass(100);
  const { run, indexes } = endsOf(follower);
  const [last = 0, second = 0] = indexes;
  assert.ok(last >= 6);
  assert.deepEqual(judged(leader, follower, { run, indexes: [last - 1, second] }), {
    partition: 1,
    lastIndex: last - 1,
    acknowledgedIndex: last,
  });
  assert.equal(judged(leader, follower, { run, indexes }), undefined);
  assert.equal(judged(other, follower, { run, indexes: [0, second] }), undefined);
  await cluster.close();
});

test('a very recent acknowledgement is known to the leader immediately, and to a leader that was just replaced', async () => {
  for (const isReplaced of [false, true]) {
    const cluster = await TestCluster.started(3);
    await cluster.caughtUp();
    await cluster.time.pass(1_000);
    const leader = await cluster.leading();
    const [follower, successor] = cluster.hosts.filter((host) => host !== leader);
    assert.ok(follower !== undefined && successor !== undefined);
    await cluster.commit();
    const { lastIndex } = follower.log;
    await cluster.time.until(() => cluster.partition(leader).status().appliedIndex === lastIndex);
    await cluster.time.pass(2);
    if (isReplaced) {
      await cluster.resolved(cluster.partition(leader).transferLeadership(successor.id));
      assert.equal(cluster.partition(leader).status().role, 'follower');
    }
    assert.equal(judged(leader, follower, { run: RUN, indexes: [lastIndex - 1] })?.acknowledgedIndex, lastIndex, `${isReplaced}`);
    await cluster.close();
  }
});

test('acknowledgements are saved at shutdown and periodically, and survive a restart', async () => {
  for (const isCrash of [false, true]) {
    const cluster = await TestCluster.withCommitted(5);
    const leader = await cluster.leading();
    const follower = await cluster.follower();
    await cluster.time.pass(100);
    const last = follower.log.lastIndex;
    if (isCrash) await cluster.time.pass(ACKNOWLEDGEMENTS_SAVE_MS);
    const written = leader.state.note;
    assert.equal(written !== undefined, isCrash);
    for (const host of cluster.hosts) await cluster.stop(host);
    if (isCrash) leader.state.note = written;
    await cluster.start(leader);
    assert.deepEqual(judged(leader, follower, { run: RUN, indexes: [last - 1] }), {
      partition: 1,
      lastIndex: last - 1,
      acknowledgedIndex: last,
    });
    assert.equal(judged(leader, follower, { run: RUN, indexes: [last] }), undefined);
    await cluster.close();
  }
});

test('an uncommitted acknowledgement is not recorded, because the entry may legitimately be truncated', async () => {
  const cluster = await TestCluster.started(5);
  await cluster.caughtUp();
  await cluster.time.pass(100);
  const leader = await cluster.leading();
  const [follower, ...others] = cluster.hosts.filter((host) => host !== leader);
  assert.ok(follower !== undefined);
  const committed = follower.log.lastIndex;
  for (const { id } of others) cluster.isolated.add(id);
  cluster
    .partition(leader)
    .openSubmitStream()
    .submit([cluster.submission()], () => undefined);
  await cluster.time.until(() => follower.log.lastIndex > committed);
  await cluster.time.pass(100);
  assert.equal(cluster.partition(leader).status().role, 'leader', 'and would remember');
  assert.equal(judged(leader, follower, { run: RUN, indexes: [committed] }), undefined);
  assert.ok(judged(leader, follower, { run: `${RUN.slice(1)}1`, indexes: [committed - 1] }) !== undefined);
  cluster.isolated.clear();
  await cluster.leading();
  await cluster.close();
});

test('the reported log end includes the claim and damaged entries, and an unbounded claim never counts as a rollback', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(5);
  const host = await cluster.follower();
  await cluster.stop(host);
  const last = host.log.lastIndex;
  host.log.claim = { index: Number.MAX_SAFE_INTEGER, term: 9 };
  host.log.corrupt(2, 3, { noticed: true });
  await cluster.start(host);
  assert.deepEqual(host.node?.logEnds(), [Number.MAX_SAFE_INTEGER]);
  host.log.claim = undefined;
  host.log.corrupt(last - 1, last, { noticed: true });
  assert.deepEqual(host.node?.logEnds(), [host.log.lastIndex]);
  assert.ok(host.log.lastIndex >= last);
});

function heartbeat(commit: number, term = 3): PeerMessage {
  return { partition: 2, message: { kind: 'heartbeat', from: 'n1' as NodeId, to: 'n3' as NodeId, term, commit, round: 0 } };
}

test('a heartbeat that commits beyond the log reveals a rollback, unless its term is stale or the node has a claim', () => {
  const own = { term: 3, lastIndex: 7, claim: undefined };
  for (const term of [3, 4]) {
    assert.throws(() => checkedMessage(heartbeat(8, term), () => own), {
      name: 'RolledBackError',
      message: /partition 2: the log of this node ends at entry 7, but it acknowledged committed entries to n1, up to index 8/,
    });
  }
  for (const [message, status] of [
    [heartbeat(7), own],
    [heartbeat(8, 2), own],
    [heartbeat(8), { ...own, claim: { index: 9, term: 3 } }],
  ] as const)
    assert.equal(
      checkedMessage(message, () => status),
      message.message,
    );
});

test('a node whose log is an old copy fails on the next heartbeat from a leader that kept running', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(3);
  const host = await cluster.follower();
  const old = [...host.log.entries];
  const oldState = host.state.clone();
  await cluster.commitMany(3);
  await cluster.caughtUp();
  await cluster.time.pass(100);
  await cluster.stop(host);
  host.log.entries = old;
  host.state.restore(oldState);
  host.keyIndex.clear();
  await cluster.start(host);
  await cluster.time.until(() => host.failure !== undefined);
  assert.ok(host.failure instanceof Error);
  assert.equal(host.failure.name, 'RolledBackError', String(host.failure));
});

/** Replaces the last `count` entries of the log with entries that have different digests. */
function rewrite({ log }: Host, count: number): number {
  const from = log.lastIndex - count + 1;
  for (let index = from; index <= log.lastIndex; index++) {
    const entry = log.at(index);
    log.entries[index - log.base.index - 1] = {
      ...entry,
      previousDigest: log.at(index - 1).digest,
      digest: entry.digest.map((byte) => byte ^ 1),
    };
  }
  return from;
}

test('a follower with a diverged history halts on contact with an idle leader, even if only its last entry differs', async () => {
  for (const count of [1, 3]) {
    const cluster = await TestCluster.started(3);
    await cluster.commitMany(5);
    await cluster.caughtUp();
    const host = await cluster.follower();
    await cluster.stop(host);
    const from = rewrite(host, count);
    // The transport reports this when the stream to the node breaks.
    (await cluster.leading()).node?.unreachable(host.id);
    await cluster.start(host);
    await cluster.time.until(() => host.failure !== undefined);
    assert.ok(host.failure instanceof Error && host.failure.name === 'DivergenceError', String(host.failure));
    const pattern =
      /^partition 1: the log of this node differs from that of (n\d) at index (\d+), term 1: the chain digest is [0-9a-f]{64} here and [0-9a-f]{64} there/;
    const [, leader, index] = pattern.exec(host.failure.message) ?? [];
    assert.equal(leader, (await cluster.leading()).id);
    assert.ok(Number(index) >= from, host.failure.message);
    assert.ok(cluster.hosts.every((other) => other === host || other.failure === undefined));
  }
});

/** Copies the disk of a host, and returns a function that restores the copy. */
function copyOf({ log, state, keyIndex, snapshots }: Host): () => void {
  const files = { entries: [...log.entries], base: log.base, hardState: log.hardState };
  const [savedState, savedKeys, kept] = [state.clone(), keyIndex.disk.clone(), [...snapshots.kept]];
  return () => {
    Object.assign(log, files);
    state.restore(savedState);
    keyIndex.restore(savedKeys);
    Object.assign(snapshots, { kept });
  };
}

function clearStores({ state, keyIndex }: Host): void {
  state.clear();
  keyIndex.clear();
}

/**
 * Of three nodes, one leads, one has its disk rolled back, and one was down. The last two have lost, or never had,
 * entries that the first committed with the second, and they continue without it. Returns the first node, which is
 * down, and its entry count.
 */
async function forgottenByOthers(
  cluster: TestCluster,
  commit: () => Promise<unknown>,
): Promise<{ readonly host: Host; readonly others: readonly Host[]; readonly common: number }> {
  await cluster.commitMany(3);
  await cluster.caughtUp();
  const host = await cluster.leading();
  const [forgetful, absent] = cluster.hosts.filter((other) => other !== host);
  assert.ok(forgetful !== undefined && absent !== undefined);
  await cluster.time.pass(200);
  const putBack = copyOf(forgetful);
  const common = forgetful.log.lastIndex;
  await cluster.stop(absent);
  await commit();
  await cluster.caughtUp([host, forgetful]);
  await cluster.time.pass(200);
  await cluster.stop(forgetful);
  await cluster.stop(host);
  putBack();
  const others = [forgetful, absent];
  for (const other of others) await cluster.start(other);
  await cluster.commitMany(9);
  await cluster.caughtUp(others);
  return { host, others, common };
}

test('a node whose state, key index or snapshot has entries that its leader lacks halts before its log is truncated', async () => {
  const puts = (cluster: TestCluster) => cluster.commit([['put', 'paid', 'yes']]);
  const names = (cluster: TestCluster) => cluster.commit([], { named: true });
  const snaps = (cluster: TestCluster) => cluster.snapshot(cluster.hosts.filter(({ node }) => node !== undefined));
  for (const commit of [puts, names, snaps]) {
    const cluster = await TestCluster.started(3);
    const { host, others, common } = await forgottenByOthers(cluster, () => commit(cluster));
    // An operator deletes the stores, so that they are rebuilt.
    if (commit === snaps) clearStores(host);
    const before = [...host.log.entries];
    await cluster.start(host);
    await cluster.time.until(() => host.failure !== undefined);
    assert.ok(host.failure instanceof OthersRolledBackError, String(host.failure));
    assert.equal(host.failure.index, common + 1);
    assert.match(
      host.failure.message,
      new RegExp(
        `^partition 1: this node knows that entries up to ${common + 1} are committed, but the leader n\\d has a different entry ${common + 1}, so other nodes`,
      ),
    );
    assert.deepEqual(host.log.entries, before, 'nothing is cut');
    assert.ok(others.every(({ failure }) => failure === undefined));
  }
});

test('entries that are in no state, key index or snapshot are truncated with the log, and never served afterwards', async () => {
  const cluster = await TestCluster.started(3);
  // If earlier keys were still unflushed, the shutdown would record the last offset in the key index.
  for (const { keyIndex } of cluster.hosts) keyIndex.batching = { keysMax: 1 };
  const submission = cluster.submission();
  const { host } = await forgottenByOthers(cluster, async () => {
    let isDone = false;
    const leader = await cluster.leading();
    const stream = cluster.partition(leader).openSubmitStream();
    stream.submit([submission], (_, { kind }) => {
      isDone = kind === 'committed';
    });
    await cluster.time.until(() => isDone);
  });
  await cluster.start(host);
  await cluster.caughtUp();
  assert.equal((await cluster.resolved(cluster.partition(host).lookup(submission.key))).kind, 'not-yet');
  const [own, ...others] = [host, ...cluster.hosts.filter((other) => other !== host)].map(({ log }) =>
    log.entries.map(({ digest }) => digest),
  );
  for (const other of others) assert.deepEqual(own, other);
  await cluster.close();
});

test('a leader that has forgotten leading its term before is detected by the first entry that differs', async () => {
  const cluster = await TestCluster.started(3);
  await cluster.commitMany(3);
  const host = await cluster.follower();
  await cluster.caughtUp();
  await cluster.time.pass(100);
  await cluster.stop(host);
  const from = rewrite(host, 2);
  await cluster.start(host);
  const leader = await cluster.leading();
  const { term } = cluster.partition(leader).status();
  // As after a probe before the divergence, the first entries of the append match the log by index and term.
  const entries = [leader.log.at(from), leader.log.at(from + 1)];
  const message = { from: leader.id, to: host.id, term, previousIndex: from - 1, previousTerm: leader.log.at(from - 1).term, commit: 0 };
  const sent = { kind: 'append', ...message, terms: entries.map((entry) => entry.term), sizes: [1, 1] } as const;
  host.node?.receive(leader.id, { partition: 1, message: sent, entries, digestBefore: leader.log.at(from - 1).digest });
  await cluster.time.until(() => host.failure !== undefined);
  assert.ok(host.failure instanceof Error && host.failure.name === 'DivergenceError', String(host.failure));
  assert.match(host.failure.message, new RegExp(`at index ${from + 1}, `));
});
