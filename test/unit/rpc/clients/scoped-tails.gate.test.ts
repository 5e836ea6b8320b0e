// What real nodes send on the tail of a scoped caller, and when they end it.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import * as sdk from '@ledgerline/client/internal';
import type { PartitionService } from '../../../../consensus/ports/service.ts';
import { CALLER_SCOPED_TAILS_MAX, SCOPED_TAILS_MAX } from '../../../../consensus/vocabulary/limits.ts';
import { BoundedWriter } from '../../../../rpc/bounded-stream.ts';
import { ScopedTails } from '../../../../rpc/clients/scoped-tails.ts';
import { worldOf } from '../../../support/account-cluster.ts';
import { collect } from '../../../support/account-journal.ts';
import { HELLO } from '../../../support/client-world.ts';
import type { Host } from '../../../support/node-cluster.ts';
import { RecordedArchive } from '../../../support/recorded-archive.ts';
import { NO_CONDITION, portOf } from '../../../support/scoped-streams.ts';
import { until } from '../../../support/until.ts';

const SHOP = { name: 'shop', role: 'scoped' } as const;
const NO_GRANT = /^the scoped caller 'shop' is refused: it has no grant in partition 1/;

/** The shop may read the account b. */
async function shopWorld(t: TestContext, ...settings: [Parameters<typeof worldOf>[1]?, Parameters<typeof worldOf>[2]?]) {
  const world = await worldOf(t, ...settings);
  const { run, accounts, cluster } = world;
  let keys = 0;
  const grant = async (read: string[], name = 'shop') =>
    (await run(accounts.grant({ key: `grant-${++keys}`, name, keyPrefix: `${name}:`, debit: ['*'], credit: ['*'], read }))).offset;
  const revoke = async () => (await run(accounts.revoke({ key: `revoke-${++keys}`, name: 'shop' }))).offset;
  /** Advances virtual time while it waits for something that takes real time. `pauseMs` saves CPU in a long wait. */
  const wait = async (condition: () => boolean, { pauseMs = 0 } = {}) => {
    const end = performance.now() + 30_000;
    while (!condition()) {
      assert.ok(performance.now() < end, String(condition));
      if (pauseMs > 0) await sleep(pauseMs);
      await cluster.time.pass(1 + pauseMs);
    }
  };
  await grant(['b']);
  return { ...world, grant, revoke, wait };
}

/** Makes the reads of a partition return only after `resume`. They are performed before it. */
function delayReads(t: TestContext, partition: PartitionService) {
  const read = partition.readApplied.bind(partition);
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  const delayed: PartitionService['readApplied'] = (range) => resumed.then(() => read(range));
  const { mock } = t.mock.method(partition, 'readApplied', delayed);
  return { resume, isWaiting: () => mock.callCount() > 0 };
}

test('a scoped tail has the transactions that a search shows, and its own declines, without digests', async (t) => {
  const { follower, leader, accounts, run, pay, connectLedger } = await shopWorld(t);
  const shop = (await connectLedger([leader], undefined, SHOP)).accounts();
  await pay('c');
  await run(accounts.transfer({ key: 'secret', from: 'a', to: 'b', amount: 1n, tags: { secret: 'secret' }, data: 'secret' }));
  await run(shop.transfer({ key: 'shop:own', from: 'a', to: 'c', amount: 2n, data: 'own data' }));
  await assert.rejects(run(shop.transfer({ key: 'shop:declined', from: 'a', to: 'none', amount: 2n })), { code: 'DECLINED' });
  await assert.rejects(run(accounts.transfer({ key: 'secret-2', from: 'b', to: 'none', amount: 2n })), { code: 'DECLINED' });
  await run(accounts.hold({ key: 'secret-3', from: 'a', to: 'b', amount: 3n }));
  const toOffset = await pay('c');
  const tail = (await portOf(t, follower)).open('shop', { toOffset });
  assert.equal(await run(tail.ended), undefined);
  const found = await run(collect(shop.transactions({ declined: true })));
  assert.equal(found.length, 5);
  assert.deepEqual(
    tail.offsets(),
    found.map(({ offset }) => offset),
  );
  assert.equal(tail.progress(), toOffset);
  const rights = { name: 'shop', grant: { keyPrefix: 'shop:', read: ['b'], readTags: [], readKeys: [] } };
  for (const [at, { digest, scope }] of tail.batches().entries())
    assert.deepEqual([digest, scope], [Buffer.alloc(32), { keyPrefix: 'shop:', ...(at === 0 && { rights }) }]);
  const bytes = Buffer.concat(tail.batches().flatMap(({ transactions, outcomes = [] }) => [transactions, ...outcomes])).toString('latin1');
  assert.match(bytes, /shop:own.*own data/s);
  assert.doesNotMatch(bytes, /secret/);
});

test('live tails with different rights at the same position each get their own messages', async (t) => {
  const { leader, grant, pay, wait } = await shopWorld(t);
  const fromOffset = await grant(['c'], 'other');
  const { open } = await portOf(t, leader);
  // There are enough of them to be paced.
  const names = [undefined, 'shop', 'other', undefined, 'shop', 'other', 'shop', 'other'];
  const tails = names.map((name) => open(name, { fromOffset }));
  await wait(() => tails.every(({ progress }) => progress() === fromOffset));
  const paid = [await pay('b'), await pay('c'), await pay('b'), await pay('late')] as const;
  await wait(() => tails.every(({ progress }) => progress() === paid[3]));
  for (const [at, tail] of tails.entries()) {
    if (names[at] === undefined) assert.ok(tail.batches().every(({ selection, scope }) => selection === undefined && scope === undefined));
    else assert.deepEqual(tail.offsets(), names[at] === 'shop' ? [paid[0], paid[2]] : [paid[1]]);
  }
});

test('a tail without a grant, with an unreadable account or of an earlier protocol is refused and audited', async (t) => {
  const { follower, cluster, run } = await shopWorld(t);
  const { open, events } = await portOf(t, follower);
  const cases: [string, Partial<sdk.TailRequest>, RegExp][] = [
    ['nobody', {}, /'nobody' is refused: it has no grant in partition 1/],
    ['shop', { filter: { ...NO_CONDITION, accounts: ['b', 'c'] } }, /lacks the right `read` on account "c" in partition 1/],
    ['shop', { hello: { ...HELLO, protocolMax: 2 } }, /version 0\.4\.0 or later/],
  ];
  // No finalization is needed for the refusal, or for the tail below.
  cluster.clusterFormat = () => 3;
  for (const [name, request, detail] of cases) {
    const tail = open(name, { toOffset: 1, ...request });
    const failure = await run(tail.ended);
    assert.equal(failure?.code, 'FORBIDDEN');
    assert.match(failure.details, detail);
    assert.deepEqual(tail.batches(), []);
    const audited = { kind: 'client-refused', onBehalfOf: name, role: 'scoped', call: 'Tail', code: 'FORBIDDEN', detail: failure.details };
    assert.deepEqual(
      events.splice(0).map((event) => ({ ...event, remote: '' })),
      [{ ...audited, remote: '' }],
    );
  }
  assert.equal(await run(open('shop', { toOffset: 1 }).ended), undefined);
});

test("a follower that has missed a revocation sends nothing until it has the leader's commit index", async (t) => {
  const { follower, cluster, run, pay, revoke } = await shopWorld(t);
  await pay('b');
  await cluster.caughtUp();
  cluster.isolated.add(follower.id);
  await revoke();
  const { open } = await portOf(t, follower);
  const cutOff = open('shop');
  assert.equal((await run(cutOff.ended))?.code, 'OVERLOADED');
  cluster.isolated.clear();
  const rejoined = open('shop');
  assert.match((await run(rejoined.ended))?.details ?? '', NO_GRANT);
  assert.deepEqual([...cutOff.batches(), ...rejoined.batches()], []);
});

test('a revocation ends an idle tail, also after a failover', async (t) => {
  const { follower, leader, cluster, run, pay, wait, connect } = await shopWorld(t);
  const fromOffset = await pay('b');
  const { open } = await portOf(t, follower);
  const tails = [open('shop', { fromOffset }), open('shop', { fromOffset: fromOffset + 1_000 })];
  await wait(() => tails[0]?.progress() === fromOffset && tails[1]?.messages.length !== 0);
  await cluster.stop(leader);
  const accounts = await connect([await cluster.leading()]);
  await run(accounts.revoke({ key: 'revoke', name: 'shop' }));
  await run(accounts.transfer({ key: 'later', from: 'a', to: 'b', amount: 1n }));
  for (const tail of tails) assert.match((await run(tail.ended))?.details ?? '', NO_GRANT);
  assert.deepEqual(
    tails.map(({ offsets }) => offsets()),
    [[fromOffset], []],
  );
});

test('a revocation ends a tail that is blocked by backpressure', async (t) => {
  const { leader, accounts, run, revoke, wait } = await shopWorld(t);
  const data = new Uint8Array(200_000);
  for (let at = 0; at < 120; at++) await run(accounts.transfer({ key: `shop:${at}`, from: 'a', to: 'b', amount: 1n, data }));
  const { open, server } = await portOf(t, leader);
  const writes = t.mock.method(BoundedWriter.prototype, 'write');
  const tail = open('shop');
  await wait(() => tail.messages.length > 0);
  tail.call.pause();
  // The log is larger than all buffers, so the stream is blocked once the node stops sending its entries.
  let last = { count: -1, at: 0 };
  const isBlocked = () => {
    const count = writes.mock.calls.filter(({ arguments: [message] }) => message.length > data.length).length;
    if (count !== last.count) last = { count, at: performance.now() };
    return performance.now() - last.at > 3 * sdk.HEARTBEAT_MS;
  };
  await wait(isBlocked, { pauseMs: 20 });
  const revoked = await revoke();
  await wait(() => server.openStreams().length === 0);
  tail.call.resume();
  assert.match((await run(tail.ended))?.details ?? '', NO_GRANT);
  assert.ok(tail.progress() < revoked);
});

test('a read on a follower that spans a narrower grant is sent under the new rights, also for history', async (t) => {
  const { follower, cluster, run, grant, pay, wait } = await shopWorld(t);
  await grant(['b', 'c']);
  const fromOffset = await pay('c');
  const reads = delayReads(t, cluster.partition(follower));
  const { open } = await portOf(t, follower);
  const [tail, filtered] = [open('shop', { fromOffset }), open('shop', { fromOffset, filter: { ...NO_CONDITION, accounts: ['c'] } })];
  await wait(() => reads.isWaiting() && tail.messages.length > 0 && filtered.messages.length > 0);
  await grant(['b']);
  await pay('c');
  const last = await pay('b');
  await cluster.caughtUp();
  reads.resume();
  await wait(() => tail.progress() === last);
  assert.deepEqual(tail.offsets(), [last]);
  assert.equal((await run(filtered.ended))?.code, 'FORBIDDEN');
  assert.deepEqual(filtered.batches(), []);
});

test('a filter that becomes unreadable ends the tail before any batch passes the change', async (t) => {
  const { leader, run, grant, pay, wait } = await shopWorld(t);
  const fromOffset = await pay('b');
  const tail = (await portOf(t, leader)).open('shop', { fromOffset, filter: { ...NO_CONDITION, accounts: ['b'] } });
  await wait(() => tail.progress() === fromOffset);
  await Promise.all([grant(['c']), pay('b')]);
  assert.match((await run(tail.ended))?.details ?? '', /lacks the right `read` on account "b"/);
  assert.equal(tail.progress(), fromOffset);
});

test('a wider grant applies to later transactions, and repeats none', async (t) => {
  const { leader, grant, pay, wait } = await shopWorld(t);
  const fromOffset = await pay('c');
  const tail = (await portOf(t, leader)).open('shop', { fromOffset });
  await wait(() => tail.progress() === fromOffset);
  await grant(['b', 'c']);
  const last = await pay('c');
  await wait(() => tail.progress() === last);
  assert.deepEqual(tail.offsets(), [last]);
});

for (const change of ['revoked', 'narrowed'] as const) {
  test(`a tail that waits for the archive while its grant is ${change} sends nothing under the old rights`, async (t) => {
    const archives = new Map<Host, RecordedArchive>();
    const world = await shopWorld(t, { retention: { keep: 'snapshot' } }, (cluster) => {
      cluster.archiveOf = (host) => {
        const archive = archives.get(host) ?? new RecordedArchive(() => world.leader.log, cluster.time);
        archives.set(host, archive);
        return { history: archive, progress: archive };
      };
    });
    const { cluster, follower, run, load, pay, grant, revoke, wait } = world;
    const archive = archives.get(follower) ?? assert.fail();
    const fromOffset = await pay('b');
    const kept = await pay('late');
    await grant(['b', 'late']);
    await load(100);
    await cluster.snapshot();
    await cluster.snapshot();
    archive.advanceTo(follower.log.lastIndex);
    await cluster.time.until(() => follower.log.base.nextOffset > kept);
    // A restart empties the entry cache.
    await cluster.stop(follower);
    await cluster.start(follower);
    await cluster.caughtUp();
    archive.store = 'hung';
    const { requests } = archive;
    const tail = (await portOf(t, follower)).open('shop', { fromOffset, toOffset: kept });
    await wait(() => archive.requests > requests);
    await (change === 'revoked' ? revoke() : grant(['late']));
    await cluster.caughtUp();
    archive.recover();
    assert.equal((await run(tail.ended))?.code, change === 'revoked' ? 'FORBIDDEN' : undefined);
    assert.deepEqual(tail.offsets(), change === 'revoked' ? [] : [kept]);
  });
}

test('a follower that learns of a revocation from a snapshot sends nothing that follows it', async (t) => {
  const { follower, leader, cluster, run, pay, load, revoke, wait } = await shopWorld(t, { retention: { keep: 'snapshot' } });
  const fromOffset = await pay('b');
  const { open } = await portOf(t, follower);
  const tail = open('shop', { fromOffset });
  await wait(() => tail.progress() === fromOffset);
  cluster.isolated.add(follower.id);
  await revoke();
  await load(100);
  const others = cluster.hosts.filter((host) => host !== follower);
  await cluster.snapshot(others);
  await cluster.snapshot(others);
  await cluster.time.until(() => leader.log.base.index > follower.log.lastIndex, 600_000);
  cluster.isolated.clear();
  await pay('b');
  assert.match((await run(tail.ended))?.details ?? '', /no grant in partition 1|restoring a snapshot/);
  assert.equal(tail.progress(), fromOffset);
  await cluster.caughtUp();
  assert.match((await run(open('shop', { fromOffset }).ended))?.details ?? '', NO_GRANT);
});

test('`assets` adds the assets of the visible legs and holds, for any role', async (t) => {
  const { leader, accounts, run } = await shopWorld(t);
  await run(accounts.open(['x', 'y'].map((id) => ({ id, asset: 'USD/2', min: null }))));
  const legs = [
    { from: 'a', to: 'b', amount: 1n },
    { from: 'x', to: 'y', amount: 1n },
  ];
  const { offset: fromOffset } = await run(accounts.transfer({ key: 'two', legs }));
  const { offset: toOffset } = await run(accounts.hold({ key: 'held', from: 'b', to: 'c', amount: 1n }));
  const { open } = await portOf(t, leader);
  const assetsOf = async (name: string | undefined, request: Partial<sdk.TailRequest>) => {
    const tail = open(name, { fromOffset, toOffset, ...request });
    assert.equal(await run(tail.ended), undefined);
    return tail.batches().map(({ assets }) => assets?.map(({ id, asset }) => `${id} ${asset}`).join(', '));
  };
  assert.deepEqual(await assetsOf(undefined, { assets: true }), ['a EUR/2, b EUR/2, x USD/2, y USD/2', 'b EUR/2, c EUR/2']);
  assert.deepEqual(await assetsOf(undefined, { assets: true, filter: { ...NO_CONDITION, accounts: ['c'] } }), [
    undefined,
    'b EUR/2, c EUR/2',
  ]);
  assert.deepEqual(await assetsOf('shop', { assets: true, omitData: true }), ['a EUR/2, b EUR/2', 'b EUR/2, c EUR/2']);
  assert.deepEqual(await assetsOf('shop', {}), [undefined, undefined]);
});

test('`callers`, `accountPrefixes` and `declined` are further conditions of a filter', async (t) => {
  const { leader, accounts, run, connectLedger } = await shopWorld(t);
  const shop = (await connectLedger([leader], undefined, SHOP)).accounts();
  const tags = { order: '1' };
  const { offset: first } = await run(accounts.transfer({ key: 'other', from: 'a', to: 'late', amount: 1n, tags }));
  await run(shop.transfer({ key: 'shop:paid', from: 'a', to: 'b', amount: 1n }));
  await assert.rejects(run(shop.transfer({ key: 'shop:declined', from: 'late', to: 'none', amount: 1n, tags })), { code: 'DECLINED' });
  const { open } = await portOf(t, leader);
  const order = sdk.encodeTags([{ name: 'order', value: '1' }]);
  const cases: [Partial<sdk.WireFilter>, number[]][] = [
    [{ callers: ['shop', 'nobody'] }, [1, 2]],
    [{ callers: ['sho'] }, []],
    [{ accountPrefixes: ['la', 'z'] }, [0]],
    [{ accountPrefixes: ['la'], declined: true }, [0, 2]],
    [{ accountPrefixes: ['la'], accounts: ['b'] }, []],
    [{ accountPrefixes: ['la'], callers: ['shop'], declined: true }, [2]],
    [{ accounts: ['none'] }, []],
    [{ accounts: ['none'], declined: true }, [2]],
    [{ tags: order }, [0]],
    [{ tags: order, declined: true }, [0, 2]],
  ];
  for (const [filter, expected] of cases) {
    const tail = open(undefined, { fromOffset: first, toOffset: first + 2, filter: { ...NO_CONDITION, ...filter } });
    assert.equal(await run(tail.ended), undefined);
    assert.deepEqual(
      tail.offsets().map((offset) => offset - first),
      expected,
      JSON.stringify(filter),
    );
  }
});

test('a tail beyond the limit of its caller is refused with the limit, until another one ends', async (t) => {
  const { leader, run, grant, wait } = await shopWorld(t);
  await grant(['c'], 'other');
  const { open, server } = await portOf(t, leader);
  const tails = Array.from({ length: CALLER_SCOPED_TAILS_MAX }, () => open('shop'));
  await wait(() => tails.every(({ progress }) => progress() > 0));
  const failure = await run(open('shop').ended);
  assert.equal(failure?.code, 'OVERLOADED');
  assert.match(failure.details, /'shop' has 256 open tails on this node, which is the maximum/);
  assert.equal(await run(open('other', { toOffset: 1 }).ended), undefined);
  tails[0]?.call.cancel();
  await until(() => server.openStreams().length < CALLER_SCOPED_TAILS_MAX);
  assert.equal(await run(open('shop', { toOffset: 1 }).ended), undefined);
});

test('a node limits the scoped tails of all callers together, and pauses longer as their number grows', () => {
  const tails = new ScopedTails();
  const pauses: number[] = [];
  const releases = Array.from({ length: SCOPED_TAILS_MAX }, (_, at) => {
    pauses.push(tails.pauseMs);
    return tails.admit(`caller-${at}`);
  });
  assert.throws(() => tails.admit('next'), { code: 'OVERLOADED', message: /has 1024 open scoped tails, which is the maximum/ });
  releases[0]?.();
  tails.admit('next');
  assert.deepEqual([pauses[4], pauses[5], pauses[1_000]], [0, 15, 100]);
});
