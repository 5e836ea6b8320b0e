// Clients of this build and of the last release leave a node that sends heartbeats, but cannot do its job.
// The nodes are real, with storage in memory.
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ConnectOptions, Ledgerline, type TailOptions, type TailState } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import type { UnfitReason } from '../../../../consensus/vocabulary/fitness.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import { collect, openUnlimited } from '../../../support/account-journal.ts';
import { type Host, TestCluster } from '../../../support/node-cluster.ts';
import { needs } from '../../../support/prerequisites.ts';
import { LAST_RELEASE, releasedVersion } from '../../../support/released.ts';
import { portOf } from '../../../support/scoped-streams.ts';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';
import { collectWarnings } from '../../../support/warnings.ts';

const STEP_MS = 20;
/** With this many readers, each on a random node, the sick node has none in fewer than 1 of 100 runs. */
const READERS = 12;
const never = (): Promise<never> => new Promise(() => undefined);
const each = <T>(make: (at: number) => T): T[] => Array.from({ length: READERS }, (_, at) => make(at));

/** Three nodes with two partitions, whose virtual time passes at most as fast as real time. */
async function worldOf(t: TestContext, Client = Ledgerline) {
  useSteadyTime(t);
  const cluster = await TestCluster.started(3, {}, { limits: DEFAULT_CLUSTER_LIMITS, partitions: 2 });
  const [leader, follower] = [await cluster.leading(), await cluster.follower()];
  const clients: Ledgerline[] = [];
  let isOver = false;
  const clock = (async () => {
    while (!isOver) await Promise.all([cluster.time.pass(STEP_MS), sleep(STEP_MS)]);
  })();
  t.after(async () => {
    isOver = true;
    await Promise.all([clock, ...clients.map((client) => client.close())]);
  });
  // On a loaded machine, a wait in virtual time would outlast the client's attempt.
  const readState = cluster.partition(follower).readState.bind(cluster.partition(follower));
  cluster.partition(follower).readState = (query, at, _, schedule) => readState(query, at, STEP_MS, schedule);
  const ports = await Promise.all(cluster.hosts.map((host) => portOf(t, host)));
  const connect = async (hosts: readonly Host[], options: ConnectOptions = {}): Promise<Ledgerline> => {
    const url = `ledgerline://${hosts.map((host) => ports[cluster.hosts.indexOf(host)]?.address).join(',')}`;
    const client = await Client.connect(url, { onlyGivenAddresses: true, deadlineMs: 60_000, defaultDeadlineMs: 60_000, ...options });
    clients.push(client);
    return client;
  };
  const ledger = await connect(cluster.hosts);
  await openUnlimited(ledger.accounts(), ['a', 'b']);
  await ledger.accounts().grant({ key: 'grant', name: 'shop', read: ['b'] });
  let payments = 0;
  const pay = async () => (await ledger.accounts().transfer({ key: `pay-${++payments}`, from: 'a', to: 'b', amount: 1n })).offset;
  const first = await pay();
  await until(() => cluster.hosts.every((host) => cluster.partition(host).status().appliedOffset === first));
  await ledger.status();
  /** For the faults that storage and links in memory cannot have. */
  const declareUnfit = (host: Host, reason: UnfitReason): void => {
    const partition = cluster.partition(host);
    const status = partition.status.bind(partition);
    partition.status = () => ({ ...status(), unfit: { reason, forMs: 1, hasFitterPeer: true } });
  };
  const follow = (client: Ledgerline, options: TailOptions = {}) => {
    const [offsets, states]: [number[], TailState[]] = [[], []];
    const onState = (state: TailState) => void (state.partition === 2 || states.push(state));
    const read = async () => {
      for await (const { offset } of client.tail({ ...options, onState })) if (offset >= first) offsets.push(offset);
    };
    read().catch((error: unknown) => assert.ok(isOver, String(error)));
    return {
      offsets,
      isLiveAt: (offset: number) => offsets.at(-1) === offset && states.at(-1)?.kind === 'live',
      isWaiting: () => states.slice(-1).some((state) => state.kind === 'catching-up' && state.waitsFor?.what === 'leader'),
      redirects: () => states.filter((state) => state.kind === 'reconnecting' && /unfit|cut off/.test(String(state.cause))).length,
    };
  };
  const fillDisks = (hosts: readonly Host[]): Promise<void> => {
    for (const host of hosts) host.freeBytes = 0;
    return until(() => hosts.every((host) => cluster.partition(host).status().unfit?.reason === 'full-disk'));
  };
  return { cluster, leader, follower, ledger, first, connect, pay, declareUnfit, follow, fillDisks };
}

type World = Awaited<ReturnType<typeof worldOf>>;

const FAULTS: Record<string, (world: World) => unknown> = {
  'a full disk': ({ follower, fillDisks }) => fillDisks([follower]),
  'hung writes in one partition': ({ follower }) => Object.assign(follower.log, { append: never }),
  'no link to its peers': ({ cluster, follower }) => cluster.isolated.add(follower.id),
  'hung reads': ({ cluster, follower, declareUnfit }) => {
    const hang = () => {
      declareUnfit(follower, 'stalled-disk');
      return never();
    };
    Object.assign(cluster.partition(follower), { readApplied: hang, readEntries: hang, scanAccounts: hang });
  },
};

/** Makes the leader ignore submits. Resolves with a payment that it has received `times` times. */
async function strandPayment({ cluster, leader, connect }: World, times: number) {
  let received = 0;
  cluster.partition(leader).openSubmitStream = () => ({ submit: () => void received++, close() {} });
  const client = await connect(cluster.hosts);
  const payment = client.submit({ type: 'paid', data: '' });
  await until(() => received >= times);
  return { payment };
}

/** After its fourth attempt, a submit waits 16 s for a result. */
async function assertFollowsNewLeader(world: World): Promise<void> {
  const { cluster, leader, follower, first } = world;
  const { payment } = await strandPayment(world, 4);
  await cluster.partition(leader).transferLeadership(follower.id);
  assert.equal((await Promise.race([payment, sleep(12_000, undefined, { ref: false })]))?.offset, first + 1);
}

for (const release of [undefined, LAST_RELEASE] as const) {
  const skip = release !== undefined && needs('the release history');
  describe(release === undefined ? 'the current client' : `the client of ${release}`, { skip, concurrency: 3 }, () => {
    let released: ReturnType<typeof releasedVersion> | undefined;
    const open = async (t: TestContext) => {
      released ??= release && releasedVersion(release);
      return worldOf(t, (await released)?.Ledgerline);
    };

    test('resends a submit to the new leader, if the old one cannot redirect it', async (t) => {
      await assertFollowsNewLeader(await open(t));
    });

    for (const [name, inject] of Object.entries(FAULTS)) {
      test(`continues every kind of read beside a follower with ${name}`, { timeout: 300_000 }, async (t) => {
        const world = await open(t);
        const { cluster, ledger, first, connect, pay, follow } = world;
        const shop = await connect(cluster.hosts, { onBehalfOf: { name: 'shop', role: 'scoped' } });
        const kinds: TailOptions[] = [{}, { accounts: ['b'] }, { to: 1_000 }, { partitions: 'all' }];
        const tails = [...each((at) => follow(ledger, kinds[at % kinds.length])), ...each(() => follow(shop))];
        await until(() => tails.every((tail) => tail.isLiveAt(first)));
        const unaware = await connect(cluster.hosts);
        await unaware.status();
        await inject(world);
        const [second, last] = [await pay(), await pay()];
        const to = Math.max(...cluster.hosts.map((host) => cluster.partition(host).status().appliedIndex));
        const read = () =>
          Promise.all([
            unaware.get(last).then((found) => found?.offset),
            unaware.offsetAt(Date.now()),
            collect(unaware.entries({ to })).then((pieces) => pieces.flat().length),
            collect(unaware.accounts().statement('b')).then(({ length }) => length),
            unaware
              .state()
              .get('key', { at: last })
              .then(({ offset }) => offset),
          ]);
        for (const results of await Promise.all(each(read))) assert.deepEqual(results, [last, last + 1, to, 3, last]);
        assert.equal((await collect(unaware.accounts().list({ asOf: last }))).length, 2);
        await until(() => tails.every((tail) => tail.isLiveAt(last)));
        for (const { offsets } of tails) assert.deepEqual(offsets, [first, second, last]);
      });
    }

    test('gets what an unfit node has if it cannot move, and waits there without being live', async (t) => {
      const { follower, ledger, first, connect, pay, follow, fillDisks } = await open(t);
      await fillDisks([follower]);
      const last = await pay();
      const [named, confined] = [follow(ledger, { node: follower.id }), follow(await connect([follower]))];
      await until(() => named.isWaiting() && confined.isWaiting());
      assert.equal((await ledger.get(first, { node: follower.id }))?.offset, first);
      assert.equal((await ledger.state().get('key', { node: follower.id, at: 'local' })).value, undefined);
      await assert.rejects(ledger.state().get('key', { node: follower.id, deadlineMs: 5_000 }), {
        code: 'OVERLOADED',
        message: /full-disk/,
      });
      for (const tail of [named, confined]) {
        assert.deepEqual(tail.offsets, [first]);
        // After a stall of the test process, the client replaces its connection, which is then redirected too.
        assert.ok(tail.redirects() <= 3, `${tail.redirects()} redirects`);
      }
      follower.freeBytes = Number.MAX_SAFE_INTEGER;
      await until(() => named.isLiveAt(last) && confined.offsets.length === 2);
    });

    test('is redirected by a node with a slow disk, but is live there if it names the node', async (t) => {
      const { follower, ledger, pay, follow, declareUnfit } = await open(t);
      declareUnfit(follower, 'slow-disk');
      const named = follow(ledger, { node: follower.id });
      const last = await pay();
      await until(() => named.redirects() > 0 && named.isLiveAt(last));
    });

    test('keeps its node and is live if all disks are full', async (t) => {
      const { cluster, ledger, first, follow, fillDisks } = await open(t);
      await fillDisks(cluster.hosts);
      await until(() => cluster.hosts.every((host) => cluster.partition(host).status().unfit?.hasFitterPeer === false));
      const tails = each(() => follow(ledger));
      const end = cluster.time.now + 4_000;
      await until(() => cluster.time.now > end && tails.every((tail) => tail.isLiveAt(first)));
      for (const tail of tails) assert.equal(tail.redirects(), 0);
    });

    test('reads the applied log without a quorum', async (t) => {
      const { cluster, follower, ledger, first } = await open(t);
      for (const { id } of cluster.hosts) cluster.isolated.add(id);
      await until(() => cluster.hosts.every((host) => cluster.partition(host).status().leader === undefined));
      assert.equal((await collect(ledger.tail({ to: first }))).length, first);
      assert.equal((await ledger.get(first, { node: follower.id }))?.offset, first);
    });
  });
}

test('a retried read abandons a leader that was replaced', async (t) => {
  const { cluster, leader, follower, ledger, first } = await worldOf(t);
  let received = 0;
  cluster.partition(leader).readState = () => {
    received++;
    return never();
  };
  // The fourth attempt starts after about 6 s, and would run until this deadline.
  const read = ledger.state().get('key', { deadlineMs: 10_000 });
  await until(() => received === 4);
  await cluster.partition(leader).transferLeadership(follower.id);
  assert.equal((await read).offset, first);
});

test('a consumer that reaches only a node that has stopped applying yields its lease', async (t) => {
  collectWarnings(t);
  const { follower, ledger, first, connect, pay, fillDisks } = await worldOf(t);
  const shared = { name: 'mail', store: memoryStore(), takeoverMs: 1_500, from: 'beginning' } as const;
  const [confined, healthy]: [number[], number[]] = [[], []];
  (await connect([follower])).consume({ ...shared, handle: ({ offset }) => confined.push(offset) });
  await until(() => confined.includes(first));
  ledger.consume({ ...shared, handle: ({ offset }) => healthy.push(offset) });
  await fillDisks([follower]);
  const last = await pay();
  await until(() => healthy.includes(last));
  assert.equal(confined.at(-1), first);
});

test('status reports a broken link at both followers', async (t) => {
  const { cluster, leader, ledger } = await worldOf(t);
  const [one = assert.fail(), other = assert.fail()] = cluster.hosts.filter((host) => host !== leader);
  cluster.stalls = (from, to, lane) => from === one.id && to === other.id && lane === 'bulk';
  await until(() => cluster.partition(one).status().brokenLinks !== undefined);
  const { nodes } = (await ledger.status()).partitions[0] ?? assert.fail();
  assert.deepEqual(
    [leader, one, other].map((host) => nodes.find(({ id }) => id === host.id)?.brokenLinks),
    [undefined, [other.id], [one.id]],
  );
});

test('a scan that its only node keeps aborting fails, even if that node is slow', { timeout: 60_000 }, async (t) => {
  const { cluster, follower, connect, declareUnfit } = await worldOf(t);
  declareUnfit(follower, 'slow-disk');
  const partition = cluster.partition(follower);
  const open = partition.scanAccounts.bind(partition);
  partition.scanAccounts = async (...request) => {
    const scan = await open(...request);
    if (scan.kind !== 'scan') return scan;
    const parts = [{ ...(await scan.next()), accounts: [], isLast: false }];
    return {
      ...scan,
      next: async () => parts.shift() ?? ({ kind: 'refused', code: 'OVERLOADED', outcome: 'none', detail: 'too many scans' } as const),
    };
  };
  await assert.rejects(collect((await connect([follower])).accounts().list()), { code: 'OVERLOADED', message: /too many scans/ });
});
