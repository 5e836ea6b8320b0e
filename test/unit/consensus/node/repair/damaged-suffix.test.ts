// A node with damaged entries near the end of its log, found at startup or while it runs. Either they are unrecoverable
// and the leader's entries replace them, or a peer repairs them later.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Entry, EntryBody } from '../../../../../consensus/vocabulary/types.ts';
import { testDigest } from '../../../../support/entries.ts';
import type { MemoryLog } from '../../../../support/memory-log.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

/** A no-op after the end of this log. */
function noOpAfter(log: MemoryLog, term: number): Entry {
  const last = log.at(log.lastIndex);
  const firstOffset = last.firstOffset + last.count;
  const body = { type: 'no-op', term, timestamp: last.timestamp, firstOffset, count: 0, payload: new Uint8Array(0) } as const;
  const index = last.index + 1;
  return { ...body, index, previousDigest: last.digest, digest: testDigest(last.digest, index, body) };
}

/** Appends no-ops in a separate term while the node is down. */
async function appendNoOps(log: MemoryLog, { term, count }: { readonly term: number; readonly count: number }): Promise<void> {
  log.isOpen = true;
  log.hardState = { term, votedFor: undefined };
  for (let number = 0; number < count; number++) await log.append([noOpAfter(log, term)]);
}

/** Three stopped nodes with some entries. `damaged` is the node to damage, and `from` is the next index. */
async function stoppedCluster() {
  const cluster = await TestCluster.withCommitted(6);
  for (const host of cluster.hosts) await cluster.stop(host);
  const [damaged, ...others] = cluster.hosts;
  assert.ok(damaged !== undefined);
  const { term } = damaged.log.hardState;
  const from = damaged.log.lastIndex + 1;
  return { cluster, damaged, others, term, from };
}

/** Silently corrupts the entries. The other nodes start and elect a leader before this one rejoins. */
async function corruptAndRejoin(cluster: TestCluster, damaged: Host, from: number, to = from): Promise<void> {
  damaged.log.corrupt(from, to, { noticed: false });
  // The leader of the newest term had the votes of other nodes, so that term cannot have a leader again.
  const term = Math.max(...cluster.hosts.map(({ log }) => log.hardState.term));
  for (const { log } of cluster.hosts) log.hardState = { term, votedFor: undefined };
  cluster.isolated.add(damaged.id);
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.leading();
  cluster.isolated.delete(damaged.id);
  await cluster.caughtUp();
}

// No repair of that entry is possible, so the node must not drop the appends and wait for one.
test('an append after a damaged entry of another term is rejected, and the leader’s entries replace it', async () => {
  const { cluster, damaged, others, term, from } = await stoppedCluster();
  for (const { log } of others) await appendNoOps(log, { term: term + 1, count: 1 });
  await appendNoOps(damaged.log, { term: term + 2, count: 2 });
  // While a peer does not respond, the node cannot conclude that the damaged entry is unrecoverable.
  for (const { id } of others) cluster.peerStubs.set(id, { entries: () => Promise.reject(new Error('not now')) });
  await corruptAndRejoin(cluster, damaged, from);
  assert.equal(cluster.logged(damaged, 'damage-found').length, 1, 'it was met');
  assert.deepEqual(damaged.log.damage, []);
  assert.deepEqual(damaged.log.lastDigest, others[0]?.log.lastDigest);
  await cluster.close();
});

test('an append after a damaged entry that matches the leader’s waits for the repair', async () => {
  const { cluster, damaged, others, term, from } = await stoppedCluster();
  for (const { log } of cluster.hosts) await appendNoOps(log, { term: term + 1, count: 1 });
  await appendNoOps(damaged.log, { term: term + 2, count: 1 });
  await corruptAndRejoin(cluster, damaged, from);
  assert.deepEqual(damaged.log.calls, [`repair ${from}..${from}`]);
  assert.deepEqual(damaged.log.lastDigest, others[0]?.log.lastDigest);
  await cluster.close();
});

test('if damage starts at an entry of the leader and the rest is unrecoverable, the partition restarts before it', async () => {
  const { cluster, damaged, others, term, from } = await stoppedCluster();
  for (const { log } of cluster.hosts) await appendNoOps(log, { term: term + 1, count: 1 });
  await appendNoOps(damaged.log, { term: term + 2, count: 2 });
  await corruptAndRejoin(cluster, damaged, from, from + 1);
  assert.deepEqual(
    cluster.logged(damaged, 'began-anew').map(({ lastIndex }) => lastIndex),
    [from - 1],
  );
  assert.ok(damaged.log.calls.includes(`raise claim ${from + 2}^${term + 2}`), 'what it held is claimed');
  assert.deepEqual(damaged.log.damage, []);
  assert.deepEqual(damaged.log.lastDigest, others[0]?.log.lastDigest);
  assert.equal(damaged.log.claim, undefined);
  await cluster.close();
});

// The others have claims on entries that this node holds after the damage.
test('a partition that started with a shortened log restarts with the full log once the damage is repaired', async () => {
  const { cluster, damaged, others, term, from } = await stoppedCluster();
  const [helper] = others;
  assert.ok(helper !== undefined);
  await appendNoOps(helper.log, { term: term + 1, count: 1 });
  await appendNoOps(damaged.log, { term: term + 1, count: 3 });
  damaged.log.corrupt(from, from, { noticed: true });
  for (const { id, log } of others) {
    // They have lost acknowledged entries, and vote for no candidate with a shorter log.
    log.hardState = { term: term + 1, votedFor: undefined };
    log.claim = { index: from + 2, term: term + 1 };
    cluster.peerStubs.set(id, { entries: async () => [], snapshots: async () => [], logEnd: () => Promise.reject(new Error('not now')) });
  }
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.time.until(() => damaged.log.claim !== undefined);
  await cluster.time.pass(10_000);
  assert.equal(cluster.partition(damaged).status().lastIndex, from - 1, 'it takes part with the beginning');
  cluster.peerStubs.clear();
  assert.equal(await cluster.leading(), damaged);
  assert.deepEqual(
    cluster.logged(damaged, 'began-anew').map(({ lastIndex }) => lastIndex),
    [from + 2],
  );
  await cluster.caughtUp();
  for (const { log } of others) assert.deepEqual(log.lastDigest, damaged.log.lastDigest);
  await cluster.close();
});

/**
 * n1 has `count` entries after `from`. Those in `corrupted` are damaged, and it participates with the log before them.
 * n2 has the first `helps` of the entries and serves them as far as `gives` allows. n3 has none. Both claim `from +
 * claims`, so no leader can be elected without that entry. They do not report their log ends until `answers`.
 */
async function shortened(options: {
  readonly count: number;
  readonly helps: number;
  readonly claims: number;
  readonly corrupted: readonly number[];
}) {
  const scene = await stoppedCluster();
  const { cluster, damaged, others, term, from } = scene;
  const [helper] = others;
  assert.ok(helper !== undefined);
  await appendNoOps(helper.log, { term: term + 1, count: options.helps });
  await appendNoOps(damaged.log, { term: term + 1, count: options.count });
  for (const at of options.corrupted) damaged.log.corrupt(from + at, from + at, { noticed: true });
  const given = { through: 0 };
  const bodies = async (request: { readonly from: number }): Promise<EntryBody[]> =>
    request.from <= given.through ? [helper.log.at(request.from)] : [];
  for (const { id, log } of others) {
    log.hardState = { term: term + 1, votedFor: undefined };
    log.claim = { index: from + options.claims, term: term + 1 };
    const entries = id === helper.id ? bodies : async () => [];
    cluster.peerStubs.set(id, { entries, snapshots: async () => [], logEnd: () => Promise.reject(new Error('not now')) });
  }
  const answers = () => {
    for (const { id } of others)
      cluster.peerStubs.set(id, { entries: id === helper.id ? bodies : async () => [], snapshots: async () => [] });
  };
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.time.until(() => damaged.log.claim !== undefined);
  await cluster.time.pass(10_000);
  assert.equal(cluster.partition(damaged).status().lastIndex, from - 1, 'it takes part with the beginning');
  return { ...scene, helper, given, answers };
}

test('a repair that completes during a partition restart takes effect', async () => {
  const { cluster, damaged, from, given } = await shortened({ count: 3, helps: 2, claims: 2, corrupted: [0, 1] });
  const { keyIndex } = damaged.ports;
  const { appliedOffset } = keyIndex;
  let isFirst = true;
  // The restart is slow, and the second entry becomes repairable in the meantime.
  keyIndex.appliedOffset = async (partition) => {
    if (isFirst) {
      isFirst = false;
      given.through = from + 1;
      await new Promise<void>((resume) => void cluster.time.after(500, resume));
    }
    return appliedOffset(partition);
  };
  given.through = from;
  await cluster.time.until(() => damaged.log.damage.length === 0);
  cluster.peerStubs.clear();
  assert.equal(await cluster.leading(), damaged);
  assert.deepEqual(cluster.logged(damaged, 'began-anew').at(-1)?.lastIndex, from + 2);
  await cluster.close();
});

// Entry from + 1 is committed, n2 has lost it, and only n1 has it.
test('if only the first of two damaged ranges is repaired, the entries between them count, and no claim is lowered below them', async () => {
  const { cluster, damaged, from, given, answers } = await shortened({ count: 3, helps: 1, claims: 1, corrupted: [0] });
  const { digest } = damaged.log.at(from + 1);
  damaged.log.corrupt(from + 2, from + 2, { noticed: true });
  await cluster.time.pass(10_000);
  given.through = from;
  await cluster.time.pass(10_000);
  answers();
  // No leader can be elected: n1 votes by its last entry, which no node has. Any node with an entry at that index must
  // have the committed one.
  await cluster.time.pass(30_000);
  assert.equal(cluster.partition(damaged).status().lastIndex, from + 1);
  for (const { log, id } of cluster.hosts) if (log.lastIndex > from) assert.deepEqual(log.at(from + 1).digest, digest, id);
  await cluster.close();
});

// A reset to the leader's snapshot would drop the valid entries after the damage, and leave one copy fewer of them.
for (const covers of ['all', 'the beginning']) {
  test(`a leader’s snapshot that covers ${covers} of the damage keeps the entries after it`, async () => {
    const cluster = await TestCluster.started(3, { retention: { keep: 'snapshot' } });
    const [damaged, ...others] = cluster.hosts;
    assert.ok(damaged !== undefined);
    damaged.log.compact = async () => undefined;
    for (let number = 0; number < 2; number++) {
      await cluster.commitMany(12);
      await cluster.snapshot();
    }
    await cluster.commitMany(3);
    await cluster.caughtUp();
    for (const host of cluster.hosts) await cluster.stop(host);
    const end = damaged.log.lastIndex;
    const point = damaged.snapshots.list()[0]?.index ?? 0;
    damaged.log.corrupt(2, covers === 'all' ? 2 : point + 2, { noticed: true });
    damaged.snapshots.kept.length = 0;
    for (const { id, log } of others) {
      assert.ok(log.base.index > 2, 'the others have compacted what is damaged');
      cluster.peerStubs.set(id, { entries: async () => [], snapshots: async () => [] });
    }
    for (const host of cluster.hosts) await cluster.start(host);
    await cluster.time.until(() => cluster.logged(damaged, 'install-failed').length > 0);
    assert.equal(cluster.partition(damaged).status().lastIndex, 1, 'it takes part with the beginning');
    cluster.peerStubs.clear();
    await cluster.caughtUp();
    await cluster.time.until(() => cluster.logged(damaged, 'began-anew').at(-1)?.lastIndex === end);
    assert.deepEqual(
      damaged.log.calls.filter((call) => call.startsWith('re')),
      covers === 'all' ? [] : [`repair ${point + 1}..${point + 2}`],
    );
    await cluster.close();
  });
}

// A previously unknown leader sends the locally damaged entries as far as its own log is valid. The entries after them
// may be the last copy of committed entries.
test('entries after damage are not truncated until the leader was asked for the damaged entries', async () => {
  const { cluster, damaged, others, term, from } = await stoppedCluster();
  for (const { log } of cluster.hosts) await appendNoOps(log, { term: term + 1, count: 3 });
  damaged.log.corrupt(from, from, { noticed: true });
  for (const { id } of others) cluster.peerStubs.set(id, { entries: async () => [], snapshots: async () => [] });
  cluster.delivers = (_, to) => to !== damaged;
  const append = damaged.log.append.bind(damaged.log);
  damaged.log.append = (entries) => {
    assert.ok((entries[0]?.index ?? 0) > damaged.log.lastIndex, 'nothing is cut off');
    return append(entries);
  };
  for (const host of cluster.hosts) await cluster.start(host);
  await cluster.time.until(() => damaged.log.claim !== undefined);
  assert.equal(cluster.partition(damaged).status().lastIndex, from - 1, 'it takes part with the beginning');
  cluster.delivers = () => true;
  await cluster.time.pass(300);
  cluster.peerStubs.clear();
  await cluster.caughtUp();
  assert.deepEqual(damaged.log.calls.at(-1), 'drop claim');
  assert.ok(damaged.log.calls.includes(`repair ${from}..${from}`));
  assert.equal(cluster.logged(damaged, 'began-anew').length, 1);
  await cluster.close();
});
