// Unclear log ends: a node keeps a claim on entries that it may have acknowledged but does not have, until the claim is
// settled.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LostEntriesError } from '../../../../../consensus/node/background/events.ts';
import { type Host, TestCluster } from '../../../../support/node-cluster.ts';

test('a single node drops an unclear end immediately, and reports it', async () => {
  const cluster = await TestCluster.started(1);
  const last = await cluster.commitMany(3);
  const host = cluster.host(1);
  await cluster.stop(host);
  host.log.claim = { index: host.log.lastIndex + 4, term: host.log.hardState.term };
  await cluster.start(host);
  await cluster.leading();
  assert.deepEqual(host.log.calls, ['drop claim']);
  assert.equal(cluster.logged(host, 'claim').length, 1);
  assert.equal(cluster.logged(host, 'claim-dropped').length, 1);
  assert.equal(await cluster.commit(), last + 1);
  await cluster.close();
});

test('if all nodes have unclear ends, they drop them only once all have responded', async () => {
  const cluster = await TestCluster.started(3);
  const last = await cluster.commitMany(3);
  await cluster.caughtUp();
  for (const host of cluster.hosts) {
    await cluster.stop(host);
    host.log.claim = { index: host.log.lastIndex + 2, term: host.log.hardState.term };
  }
  await cluster.start(cluster.host(1));
  await cluster.start(cluster.host(2));
  await cluster.time.pass(5_000);
  assert.ok(cluster.hosts.every((host) => host.log.claim !== undefined));
  assert.ok(cluster.hosts.every((host) => host.node?.partition(1)?.status().role !== 'leader'));
  await cluster.start(cluster.host(3));
  await cluster.leading();
  assert.equal(await cluster.commit(), last + 1);
  await cluster.caughtUp();
  assert.ok(cluster.hosts.every((host) => host.log.claim === undefined));
  await cluster.close();
});

test('an unclear end is settled by the appends of a leader that the others elected', async () => {
  const cluster = await TestCluster.withCommitted(3);
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.claim = { index: host.log.lastIndex + 1, term: host.log.hardState.term };
  await cluster.commitMany(2);
  await cluster.start(host);
  await cluster.time.until(() => host.log.claim === undefined);
  await cluster.caughtUp();
  assert.deepEqual(cluster.logged(host, 'claim-dropped'), []);
  await cluster.close();
});

test('a response from a leader lowers no claim, because the leader may commit using the lost acknowledgement', async () => {
  const cluster = await TestCluster.withCommitted(3);
  const host = await cluster.follower();
  await cluster.stop(host);
  host.log.claim = { index: host.log.lastIndex + 3, term: host.log.hardState.term };
  // The node can send, but receives only responses to its queries.
  cluster.delivers = (_, to) => to !== host;
  await cluster.start(host);
  await cluster.time.pass(10_000);
  assert.ok(host.log.claim !== undefined);
  assert.deepEqual(cluster.logged(host, 'claim-dropped'), []);
  cluster.delivers = () => true;
  await cluster.time.until(() => host.log.claim === undefined);
  await cluster.caughtUp();
  await cluster.close();
});

/** Shortens the node's log by `entries` entries, as an unclear last write does. Its key index and state stay ahead. */
function loseEnd(host: Host, entries: number): void {
  const { log } = host;
  const claim = { index: log.lastIndex, term: log.entries.at(-1)?.term ?? 0 };
  log.entries.length -= entries;
  log.claim = claim;
}

// The last write is acknowledged and applied to the state before one of its bits flips. The others have all the
// entries.
test('a node starts with an unclear end whose entries it had applied, as long as it has the claim', async () => {
  const cluster = await TestCluster.withCommitted(12);
  await cluster.time.pass(200);
  const host = await cluster.follower();
  await cluster.stop(host);
  assert.ok(host.state.progress.index === host.log.lastIndex && (await host.keyIndex.stored()).appliedOffset === 12);
  loseEnd(host, 3);
  await cluster.start(host);
  await cluster.time.until(() => host.log.claim === undefined);
  const last = await cluster.commit([['put', 'k', '1']], { named: true });
  await cluster.caughtUp();
  assert.equal((await cluster.get(host, ['k'], last)).kind, 'values');
  const leader = await cluster.leading();
  for (const node of [host, leader]) await cluster.stored(node, last);
  assert.deepEqual([...host.state.pairs].sort(), [...leader.state.pairs].sort());
  await cluster.close();
});

for (const known of ['state', 'key index'] as const) {
  test(`a node halts instead of lowering its claim below what the ${known} shows to be committed`, async () => {
    const cluster = await TestCluster.started(3);
    await cluster.commitMany(12);
    await cluster.caughtUp();
    await cluster.time.pass(200);
    for (const host of cluster.hosts) await cluster.stop(host);
    const [host, ...others] = cluster.hosts;
    assert.ok(host !== undefined);
    const { index, offset } = { index: host.log.lastIndex - 3, offset: 9 };
    for (const { log, state, keyIndex } of others) {
      log.entries.length -= 3;
      state.progress = { index, offset };
      await keyIndex.truncate(offset);
    }
    if (known === 'key index') host.state.progress = { index, offset };
    else await host.keyIndex.truncate(offset);
    loseEnd(host, 3);
    for (const one of cluster.hosts) await cluster.start(one);
    await cluster.time.until(() => host.failure !== undefined);
    assert.ok(host.failure instanceof LostEntriesError);
    assert.match(host.failure.message, known === 'state' ? /state was written when entry 1[0-9]/ : /key index was written when offset 12/);
    assert.ok(host.log.claim !== undefined, 'the next start knows of it, too');
    await cluster.stop(host);
    host.failure = undefined;
    await cluster.close();
  });
}

// A claim is lowered once all peers report their log ends, so a peer must report a damaged end without a restart.
test('a claim is also lowered if a participating peer finds unrecoverable damage at the end of its log', async () => {
  const cluster = await TestCluster.withCommitted(6);
  const host = await cluster.leading();
  const others = cluster.hosts.filter((other) => other !== host);
  for (const { id } of others) cluster.isolated.add(id);
  cluster
    .partition(host)
    .openSubmitStream()
    .submit([cluster.submission()], () => undefined);
  const before = host.log.lastIndex;
  await cluster.time.until(() => host.log.lastIndex > before);
  for (const one of cluster.hosts) await cluster.stop(one);
  cluster.isolated.clear();
  const [claimant] = others;
  assert.ok(claimant !== undefined);
  claimant.log.claim = { index: Number.MAX_SAFE_INTEGER, term: claimant.log.hardState.term };
  cluster.isolated.add(host.id);
  for (const one of cluster.hosts) await cluster.start(one);
  host.log.corrupt(host.log.lastIndex, host.log.lastIndex, { noticed: false });
  await host.node?.entries({ partition: 1, from: host.log.lastIndex, to: host.log.lastIndex, bytesMax: 1 });
  assert.equal(host.log.damage.length, 1);
  cluster.isolated.clear();
  await cluster.leading();
  await cluster.commitMany(1);
  await cluster.caughtUp();
  assert.deepEqual(host.log.damage, []);
  assert.equal(claimant.log.claim, undefined);
  await cluster.close();
});
